"""A Debian in a directory with nothing in it but itself, for the tests of what `make package` makes."""

import contextlib
import pathlib
import shutil
import subprocess
import sys
import tempfile

ENVIRONMENT = {"PATH": "/usr/sbin:/usr/bin:/sbin:/bin", "DEBIAN_FRONTEND": "noninteractive", "LANG": "C.UTF-8"}
# `ip` would be one more package to install.
LOOPBACK_UP = "import socket,fcntl,struct; s=socket.socket(); fcntl.ioctl(s,0x8914,struct.pack('16sH14x',b'lo',0x49))"


def run(*command, **options):
    return subprocess.run(command, check=True, text=True, **options)


def expect(value, wanted, what):
    if value != wanted:
        sys.exit(f"{what}: {value!r}, not {wanted!r}")
    print(f"{what}: {value}")


def need_tools(packages):
    """Ends the program if a command is missing; `packages` says which package has it."""
    missing = [package for command, package in packages.items() if not shutil.which(command)]
    if missing:
        sys.exit("missing: apt-get install " + " ".join(missing))


@contextlib.contextmanager
def clean_debian(root, release):
    """A Debian in `root`, which stays for the next time; without it in a directory that goes afterwards."""
    directory = root or tempfile.mkdtemp(prefix="meshmq-debian-")
    try:
        yield Debian(directory, release)
    finally:
        if not root:
            shutil.rmtree(directory)


class Debian:
    """Programs in it have a network of their own, unless they are given the machine's."""

    def __init__(self, root, release):
        self.root = pathlib.Path(root).resolve()
        if not (self.root / "etc/debian_version").exists():
            run("debootstrap", "--variant=minbase", release, self.root)
        # A temporary directory is closed to the system's other users.
        self.root.chmod(0o755)

    def run(self, *command, network=False, **options):
        alone = [] if network else ["unshare", "--net"]
        command = [*alone, "chroot", str(self.root), *command]
        return run(*command, capture_output=True, env=ENVIRONMENT, **options).stdout

    def run_script(self, text, timeout, beside="true"):
        """Runs a shell script with the loopback for a network; `beside` is run before it outside of the directory."""
        (self.root / "tmp/check.sh").write_text(text)
        inner = f'{sys.executable} -c "{LOOPBACK_UP}" && {beside} && exec chroot {self.root} sh /tmp/check.sh'
        alone = ["unshare", "--net", "--pid", "--fork", "--kill-child", f"--mount-proc={self.root}/proc"]
        done = subprocess.run(
            [*alone, "sh", "-c", inner], capture_output=True, text=True, check=False, env=ENVIRONMENT, timeout=timeout
        )
        print(done.stdout + done.stderr)
        return done

    def has(self, path):
        return (self.root / path.lstrip("/")).exists()

    def owner(self, path):
        return self.run("stat", "-c", "%U:%G %a", path).strip()
