"""What a test needs from the system. A test that lacks something is skipped, and tools/run_ctest.py names it."""

import os
import re
import shutil
import subprocess
import sys
import unittest

# Servers and tools that not every distribution has. A missing program that is not listed here is an error.
OPTIONAL_PROGRAMS = {
    *("initdb", "pgbouncer", "mariadb-install-db", "redis-server", "slapadd", "influxd", "kcat"),
    *("etcd", "dnsmasq", "haproxy", "mosquitto", "erl", "promtool", "chromium", "paho_c", "paho_cpp"),
}
SKIPPED_STATUS = 77  # SKIP_RETURN_CODE in tests/CMakeLists.txt


def need_program(program):
    if not shutil.which(program, path=os.environ.get("PATH", "") + ":/usr/sbin:/sbin"):
        raise unittest.SkipTest(f"{os.path.basename(program)} is not installed")


def skip_if_optional_and_missing(program):
    if os.path.basename(program) in OPTIONAL_PROGRAMS:
        need_program(program)


def need_system_module(name):
    """A module of the distribution's Python, which need not be the one that runs the tests."""
    if subprocess.run(["/usr/bin/python3", "-c", f"import {name}"], capture_output=True).returncode != 0:
        raise unittest.SkipTest(f"the Python module {name} is not installed")


def mosquitto_psk_versions(test):
    """The TLS versions in which mosquitto_pub can use a pre-shared key."""
    usage = subprocess.run(["mosquitto_pub", "--help"], capture_output=True, text=True).stdout
    if tuple(map(int, re.search(r"version (\d+)\.(\d+)\.(\d+)", usage).groups())) < (2, 0, 12):
        return ("tlsv1.2", "tlsv1.3")
    with test.subTest("tlsv1.3"):
        test.skipTest("mosquitto 2.0.12 and later have no pre-shared keys in TLS 1.3")
    return ("tlsv1.2",)


def need_namespaces():
    """Exits unless this user can configure a network namespace. Ubuntu 24.04 and Docker forbid that by default."""
    as_root = [] if os.geteuid() == 0 else ["--map-root-user"]
    probe = ["unshare", *as_root, "--net", "ip", "link", "set", "lo", "up"]
    done = subprocess.run(probe, capture_output=True, text=True)
    if done.returncode != 0:
        print(f"skipped all cases: network namespaces need root ({done.stderr.strip()})")
        sys.exit(SKIPPED_STATUS)


def run_tests():
    """Like unittest.main(), which does not name a class that is skipped as a whole."""
    result = unittest.main(verbosity=2, exit=False).result
    for test, reason in result.skipped:
        print(f"skipped {test.id().replace('__main__.', '')}: {reason}")
    sys.exit(0 if result.wasSuccessful() else 1)
