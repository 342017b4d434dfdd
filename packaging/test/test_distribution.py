#!/usr/bin/env python3
"""The README's `make run` and `make test` in a fresh Debian, on a clone of HEAD. Needs root and a mirror.

It also passes the data directories of a cluster back and forth between that system's programs and those in --bin.
"""

import argparse
import pathlib
import shutil
import subprocess
import sys
import time

from clean_debian import ENVIRONMENT, LOOPBACK_UP, clean_debian, need_tools, run

ROOT = pathlib.Path(__file__).resolve().parents[2]
CLONE = "srv/meshmq"
# pivot_root, because a process in a chroot cannot create the user namespaces that the tests need.
ENTER = f"""set -e
mount --bind "$1" "$1"
cd "$1"
mount -t proc proc proc
mount --rbind /dev dev
mount --rbind /sys sys
pivot_root . mnt
umount --lazy /mnt
cd /{CLONE}
exec bash -ec "$2"
"""
MAKE_RUN = """make run &
until build/release/bin/meshmq_ctl status ready >/dev/null 2>&1; do kill -0 $!; sleep 1; done
mosquitto_pub -q 1 -r -t greetings/world -m hello
test "$(mosquitto_sub -t 'greetings/#' -v -C 1 -W 30)" = "greetings/world hello"
build/release/bin/meshmq stop --data-dir data
wait $!
"""
WITHOUT_NETWORK = ["unshare", "--net", "sh", "-c", f'{sys.executable} -c "{LOOPBACK_UP}" && exec "$@"', "sh"]
OWN_PROCESSES = ["unshare", "--mount", "--pid", "--fork", "--kill-child"]


class Trial:
    def __init__(self, debian, compilers):
        self.root = debian.root
        self.environment = {**ENVIRONMENT, "HOME": "/root", **compilers}
        self.times = []

    def clone(self):
        """The npm packages come from this checkout, so that only the Debian mirror is needed."""
        clone = self.root / CLONE
        shutil.rmtree(clone, ignore_errors=True)
        run("git", "clone", "--quiet", "--no-hardlinks", ROOT, clone)
        for project in ("dashboard", "tests/e2e/js", "tools/api_types"):
            run("cp", "-a", ROOT / project / "node_modules", clone / project)
        # The Debian installer writes this file, but debootstrap does not.
        (self.root / "etc/hosts").write_text("127.0.0.1 localhost\n::1 localhost\n")

    def step(self, name, script, network=False):
        print(f"== {name}", flush=True)
        began = time.monotonic()
        command = [*([] if network else WITHOUT_NETWORK), *OWN_PROCESSES, "sh", "-c", ENTER, "sh", self.root, script]
        status = subprocess.run(command, env=self.environment, stdin=subprocess.DEVNULL).returncode
        self.times.append(f"{time.monotonic() - began:6.0f} s  {name}")
        if status != 0:
            sys.exit("\n".join(self.times) + " FAILED")

    def exchange_data(self, programs):
        data, script = self.root / "srv/cluster", "packaging/test/three_nodes.sh"
        shutil.rmtree(data, ignore_errors=True)
        self.step("three nodes", f"{script} build/release/bin /srv/cluster 1")
        run(*WITHOUT_NETWORK, ROOT / script, programs, data, "2")
        self.step("three nodes, on data that the host has written", f"{script} build/release/bin /srv/cluster 3")


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--bin", type=pathlib.Path, required=True, help="the programs of the host")
    parser.add_argument("--release", default="trixie")
    parser.add_argument("--root", help="keeps the system, with its packages and compiler cache, in this directory")
    parser.add_argument("--clang", action="store_true")
    options = parser.parse_args()
    need_tools({"debootstrap": "debootstrap"})
    with clean_debian(options.root, options.release) as debian:
        trial = Trial(debian, {"CC": "clang", "CXX": "clang++"} if options.clang else {})
        trial.clone()
        packages = "make clang" if options.clang else "make"
        install = f"apt-get update -qq && apt-get install -y -qq --no-install-recommends {packages}"
        trial.step(f"install {packages}", install, network=True)
        # Each command's installation runs by itself, so that no node listens in the host's network.
        trial.step("make run: install", "make node-deps", network=True)
        trial.step("make run: build and start", MAKE_RUN)
        trial.exchange_data(options.bin.resolve())
        trial.step("make test: install", "make test-deps", network=True)
        trial.step("make test: build and run", "make test")
        print("\n".join(trial.times))


if __name__ == "__main__":
    main()
