#!/usr/bin/env python3
"""The Debian package in a clean Debian: installed, started by itself and by systemd, removed, purged; lintian agrees.

usage: test_package.py PACKAGE.deb [--root DIR]

As root. Needs debootstrap, lintian, systemd-container and a mirror; --root keeps the clean Debian for the next time.
Not part of `make test`.
"""

import argparse
import pathlib
import platform
import shutil
import subprocess
import sys

from clean_debian import clean_debian, expect, need_tools
from production_checks import check_cluster, check_crash_report, check_hardening

RELEASE = platform.freedesktop_os_release()["VERSION_CODENAME"]
PATIENCE = 60
TOOLS = {"debootstrap": "debootstrap", "lintian": "lintian", "systemd-nspawn": "systemd-container"}
# The least that makes a node load each driver.
DRIVERS = {
    "pgsql": "--set auth.pgsql.acl_query=select --set auth.pgsql.database=mqtt",
    "mysql": "--set auth.mysql.acl_query=select",
    "ldap": "--set auth.ldap.servers=127.0.0.1",
    "mongo": "--set auth.mongo.acl_query.selector=username",
}
# Run by systemd in the booted Debian, as root; the last line says that all went well.
SERVICE_SCRIPT = """set -ex
trap "journalctl --no-pager --unit=meshmq | tail -n 40" EXIT
systemctl is-active meshmq
systemctl show meshmq --property=Type,NotifyAccess,SubState,User,WatchdogUSec
meshmq_ctl --config /etc/meshmq/meshmq.conf status
# Dashboard and API, of a file that meshmq.conf includes.
timeout 5 bash -c '</dev/tcp/127.0.0.1/18083'
first=$(systemctl show meshmq --property=MainPID --value)
sed -i 's/^#*log.level *=.*/log.level = info/' /etc/meshmq/meshmq.conf
systemctl reload meshmq
journalctl --boot --unit=meshmq | grep 'log.level: changed'
test "$(systemctl show meshmq --property=MainPID --value)" = "$first"
# A process that does not answer is replaced by the watchdog.
kill -STOP "$first"
for i in $(seq 200); do
  now=$(systemctl show meshmq --property=MainPID --value)
  if [ "$now" != "$first" ] && [ "$now" != 0 ] && systemctl -q is-active meshmq; then break; fi
  sleep 0.1
done
test "$now" != "$first"
meshmq_ctl --config /etc/meshmq/meshmq.conf status
systemctl stop meshmq
systemctl show meshmq --property=Result,ExecMainStatus
test "$(systemctl show meshmq --property=Result --value)" = success
echo 'the service is as it should be'
"""


def check_files(debian):
    for file in ("meshmq.conf", "plugins/meshmq_dashboard.conf"):
        expect(debian.owner(f"/etc/meshmq/{file}"), "root:meshmq 640", "the configuration belongs to")
    expect(debian.owner("/var/lib/meshmq"), "meshmq:meshmq 750", "the data belong to")
    expect(debian.owner("/var/log/meshmq"), "meshmq:meshmq 750", "the log belongs to")
    for path in (
        "/lib/systemd/system/meshmq.service",
        "/usr/share/man/man1/meshmq.1.gz",
        "/usr/share/man/man5/meshmq.conf.5.gz",
        "/usr/share/bash-completion/completions/meshmq_ctl",
        "/usr/share/zsh/vendor-completions/_meshmq_ctl",
        "/usr/share/meshmq/dashboard/index.html",
    ):
        expect(debian.has(path), True, path)
    expect(
        sorted(debian.run("dpkg-query", "-W", "-f", "${Conffiles}", "meshmq").split()[::2]),
        sorted(
            f"/etc/meshmq/{file}"
            for file in ("acl.conf", "meshmq.conf", "ssl_dist.conf")
            + tuple(f"plugins/meshmq_{name}.conf" for name in ("dashboard", "management", "prometheus", "retainer"))
        ),
        "configuration files",
    )


def check_node(debian):
    """As the unit starts it, but without systemd: the user, the file, a network with nothing but the loopback."""
    script = """set -e
runuser -u meshmq -- meshmq check-config --config /etc/meshmq/meshmq.conf
runuser -u meshmq -- meshmq start --config /etc/meshmq/meshmq.conf --set log.to=file
meshmq_ctl status
meshmq_ctl --config /etc/meshmq/meshmq.conf conf set log.level=info
meshmq_ctl conf unset log.level
runuser -u meshmq -- meshmq stop
"""
    done = debian.run_script(script, PATIENCE)
    if done.returncode or "is started\n" not in done.stdout or "log.level: changed" not in done.stdout:
        sys.exit("the node does not run as it should")
    expect(debian.has("/var/log/meshmq/meshmq.log"), True, "it has written its log")


def driver_package(package, driver):
    return package.with_name(package.name.replace("meshmq_", f"meshmq-{driver}_"))


def check_drivers(debian, package):
    """Each is missed by its name, and found with its libraries once its package is there."""
    for driver, settings in DRIVERS.items():
        check = f"meshmq check-config {settings} 2>&1"
        expect(f"meshmq-{driver}" in debian.run_script(check, PATIENCE).stdout, True, f"meshmq-{driver} is missed")
        shutil.copy(driver_package(package, driver), debian.root / "tmp/driver.deb")
        debian.run("apt-get", "install", "-y", "-qq", "--no-install-recommends", "/tmp/driver.deb", network=True)
        expect(debian.run_script(check, PATIENCE).returncode, 0, f"with meshmq-{driver} the check ends with")
        debian.run("dpkg", "--purge", f"meshmq-{driver}")
    # Only a running sink loads Kafka's driver, so this checks that its libraries come with the package.
    shutil.copy(driver_package(package, "kafka"), debian.root / "tmp/driver.deb")
    debian.run("apt-get", "install", "-y", "-qq", "--no-install-recommends", "/tmp/driver.deb", network=True)
    libraries = debian.run_script("ldd /usr/lib/meshmq/kafka.so", PATIENCE).stdout
    expect("librdkafka" in libraries and "not found" not in libraries, True, "kafka.so finds its libraries")
    debian.run("dpkg", "--purge", "meshmq-kafka")


def check_service(debian):
    """Booted by systemd in a container without network: started at boot, reloaded, watched, stopped."""
    debian.run("apt-get", "install", "-y", "-qq", "--no-install-recommends", "systemd-sysv", network=True)
    (debian.root / "srv/check.sh").write_text(SERVICE_SCRIPT)
    (debian.root / "etc/systemd/system/check.service").write_text(
        "[Unit]\nAfter=meshmq.service\n[Service]\nType=oneshot\nStandardOutput=file:/srv/check.out\n"
        "StandardError=inherit\nExecStart=sh /srv/check.sh\nExecStopPost=systemctl --no-block poweroff\n"
    )
    wanted = debian.root / "etc/systemd/system/multi-user.target.wants"
    wanted.mkdir(exist_ok=True)
    (wanted / "check.service").symlink_to("/etc/systemd/system/check.service")
    # A test has not the patience of a watchdog.
    drop_in = debian.root / "etc/systemd/system/meshmq.service.d"
    drop_in.mkdir()
    (drop_in / "quick.conf").write_text("[Service]\nWatchdogSec=3\nTimeoutAbortSec=1\n")
    output = debian.root / "srv/check.out"
    output.unlink(missing_ok=True)
    try:
        subprocess.run(
            ["systemd-nspawn", "--quiet", f"--directory={debian.root}", "--private-network", "--boot"]
            + ["--register=no", "--keep-unit", "--console=pipe"],
            stdin=subprocess.DEVNULL,
            stdout=subprocess.DEVNULL,
            timeout=2 * PATIENCE,
            check=False,
        )
    finally:
        shutil.rmtree(drop_in)
        (wanted / "check.service").unlink()
        said = output.read_text() if output.exists() else "nothing was run"
        print(said)
    if "\nthe service is as it should be\n" not in said:
        sys.exit("the service does not run as it should")


def main():
    parser = argparse.ArgumentParser()
    parser.add_argument("package", type=pathlib.Path)
    parser.add_argument("--root")
    arguments = parser.parse_args()
    need_tools(TOOLS)
    packages = [arguments.package, *(driver_package(arguments.package, driver) for driver in [*DRIVERS, "kafka"])]
    lintian = subprocess.run(["lintian", "--fail-on", "error", *packages], capture_output=True, text=True, check=False)
    print(lintian.stdout + lintian.stderr)
    if lintian.returncode:
        sys.exit("lintian finds errors")
    with clean_debian(arguments.root, RELEASE) as debian:
        # Nothing is started by packages: there is no systemd.
        policy = debian.root / "usr/sbin/policy-rc.d"
        policy.write_text("#!/bin/sh\nexit 101\n")
        policy.chmod(0o755)
        # A run before may have broken off.
        debian.run("sh", "-c", "apt-get purge -y meshmq >/dev/null 2>&1 || true")
        shutil.copy(arguments.package, debian.root / "tmp/meshmq.deb")
        debian.run("apt-get", "update", "-qq", network=True)
        debian.run("apt-get", "install", "-y", "-qq", "--no-install-recommends", "/tmp/meshmq.deb", network=True)
        check_files(debian)
        check_node(debian)
        check_hardening(debian)
        check_cluster(debian)
        check_crash_report(debian, arguments.package)
        check_drivers(debian, arguments.package)
        check_service(debian)
        debian.run("apt-get", "remove", "-y", "-qq", "meshmq")
        expect(debian.has("/etc/meshmq/meshmq.conf"), True, "removed, its configuration stays")
        expect(debian.has("/var/lib/meshmq"), True, "and its data")
        debian.run("apt-get", "purge", "-y", "-qq", "meshmq")
        for path in ("/etc/meshmq/meshmq.conf", "/var/lib/meshmq", "/var/log/meshmq"):
            expect(debian.has(path), False, f"purged, {path} stays")
    print("the package is as it should be")


if __name__ == "__main__":
    main()
