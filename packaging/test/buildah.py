"""Builds and runs the container image with buildah, which needs neither a daemon nor a registry."""

import json
import os
import pathlib
import shutil
import subprocess
from typing import Any

from clean_debian import clean_debian

ROOT = pathlib.Path(__file__).resolve().parents[2]
BASE = "docker.io/library/debian:13-slim"
HOST_AUTHORITIES = "/etc/ssl/certs/ca-certificates.crt"


class Buildah:
    """Keeps images, layers and the compiler cache in one directory, apart from the machine's own images."""

    def __init__(self, directory: pathlib.Path) -> None:
        directory.mkdir(parents=True, exist_ok=True)
        self.command = ["env", f"TMPDIR={directory}", "BUILDAH_ISOLATION=chroot", "BUILDAH_FORMAT=docker", "buildah"]
        self.command += ["--storage-driver=vfs", f"--root={directory}/storage", f"--runroot={directory}/run"]

    def __call__(self, *words: str) -> str:
        return subprocess.check_output([*self.command, *words], text=True).strip()

    def make_base(self, root: str | None = None) -> None:
        """A stand-in for Debian's image. In it, npm trusts what the host trusts, such as a proxy."""
        with clean_debian(root, "trixie") as debian:
            debian.run("apt-get", "clean")
            shutil.copy(os.environ.get("SSL_CERT_FILE", HOST_AUTHORITIES), debian.root / "etc/host-ca.pem")
            container = self("from", "scratch")
            self("add", "--quiet", container, str(debian.root), "/")
        path = "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
        self("config", "--env", path, "--env", "NODE_EXTRA_CA_CERTS=/etc/host-ca.pem", container)
        self("commit", "--quiet", "--rm", container, BASE)

    def build(self, tag: str) -> None:
        if BASE not in self("images", "--format", "{{.Name}}:{{.Tag}}").split():
            self.make_base()
        jobs = os.environ.get("CMAKE_BUILD_PARALLEL_LEVEL", "")
        options = ["--layers", "--pull-never", f"--build-arg=JOBS={jobs}", "--file=packaging/docker/Dockerfile"]
        subprocess.run([*self.command, "build", *options, "--tag", tag, "."], cwd=ROOT, check=True)

    def configuration(self, image: str) -> dict[str, Any]:
        """Entrypoint, Cmd, User, Healthcheck and so on."""
        return dict(json.loads(self("inspect", "--type=image", image))["Docker"]["config"])
