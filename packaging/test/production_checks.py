"""Checks of an installed package: hardening, a cluster, and a crash report that its symbols resolve."""

import pathlib
import re
import shutil

from clean_debian import expect, run

PATIENCE = 240
CRASH = """set -e
ulimit -c 0
cd "$(mktemp -d)"
meshmq start --config /dev/null --data-dir .
kill -SEGV "$(meshmq pid --data-dir .)"
until grep -qs addr2line crash.txt; do sleep 0.1; done
cat crash.txt
eval "$(grep -o 'addr2line .*' crash.txt)"
"""


def install(debian, *packages):
    debian.run("apt-get", "install", "-y", "-qq", "--no-install-recommends", *packages, network=True)


def check_hardening(debian):
    headers = run("readelf", "-WdlS", "--dyn-syms", debian.root / "usr/bin/meshmq", capture_output=True).stdout
    for sign in ("BIND_NOW", "GNU_RELRO", " PIE", "__stack_chk_fail", "printf_chk"):
        expect(sign in headers, True, f"the program has {sign}")
    expect(".debug_line" in headers, False, "the program has line tables")


def check_cluster(debian):
    install(debian, "mosquitto-clients")
    shutil.copy(pathlib.Path(__file__).with_name("three_nodes.sh"), debian.root / "tmp")
    done = debian.run_script('/tmp/three_nodes.sh /usr/bin "$(mktemp -d)" 1', PATIENCE)
    expect(done.returncode, 0, "the test of three nodes ends with")


def check_crash_report(debian, package):
    symbols = package.parent / "symbols" / package.name.replace("meshmq_", "meshmq-dbgsym_")
    shutil.copy(symbols, debian.root / "tmp/symbols.deb")
    install(debian, "binutils", "/tmp/symbols.deb")
    trace = debian.run_script(CRASH, PATIENCE).stdout
    expect(bool(re.search(r"src/server/process/life_cycle\.cpp:\d+", trace)), True, "the trace has file and line")
    debian.run("dpkg", "--purge", "meshmq-dbgsym")
