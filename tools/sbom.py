#!/usr/bin/env python3
"""Prints what MeshMQ is made of, as CycloneDX 1.5: Debian libraries it is linked with, npm packages of the dashboard.

usage: sbom.py [--licences DIRECTORY] VERSION [BINARY...]

Libraries are those that the binaries ask the dynamic linker for or were linked with (BINARY.archives, written by
tools/link_archives.py), and those that are headers alone; without binaries, all of tools/deps.txt. DIRECTORY gets the
texts of the libraries' licences. The same for the same commit: no serial number, and the time is SOURCE_DATE_EPOCH.
"""

import argparse
import datetime
import json
import os
import pathlib
import platform
import re
import subprocess
import sys

from sources import ROOT

# Of Debian's source packages, in SPDX's words. Where there is a choice, it is the licence that is chosen here.
LICENCES = {
    "abseil": "Apache-2.0",
    "argon2": "CC0-1.0",
    "boost": "BSL-1.0",
    "boost-defaults": "BSL-1.0",
    "brotli": "MIT",
    "bzip2": "bzip2-1.0.6",
    "c-ares": "MIT",
    "cli11": "BSD-3-Clause",
    "curl": "curl",
    "cyrus-sasl2": "BSD-3-Clause-Attribution",
    "e2fsprogs": "MIT",
    "fmtlib": "MIT",
    "gcc": "GPL-3.0-or-later WITH GCC-exception-3.1",
    "gflags": "BSD-3-Clause",
    "glibc": "LGPL-2.1-or-later",
    "gmp": "LGPL-3.0-or-later",
    "gnutls28": "LGPL-2.1-or-later",
    "googletest": "BSD-3-Clause",
    "keyutils": "LGPL-2.1-or-later",
    "krb5": "MIT",
    "libffi": "MIT",
    "libidn": "LGPL-3.0-or-later",
    "libidn2": "LGPL-3.0-or-later",
    "libpsl": "MIT",
    "libsodium": "ISC AND BSD-2-Clause AND CC0-1.0",
    "libssh2": "BSD-3-Clause",
    "libtasn1-6": "LGPL-2.1-or-later",
    "libunistring": "LGPL-3.0-or-later",
    "liburing": "MIT",
    "libxcrypt": "LGPL-2.1-or-later",
    "libzstd": "BSD-3-Clause",
    "lz4": "BSD-2-Clause",
    "nettle": "LGPL-3.0-or-later",
    "nghttp2": "MIT",
    "nghttp3": "MIT",
    "ngtcp2": "MIT",
    "openldap": "OLDAP-2.8",
    "openssl": "Apache-2.0",
    "p11-kit": "BSD-3-Clause",
    "protozero": "BSD-2-Clause",
    "re2": "BSD-3-Clause",
    "rocksdb": "Apache-2.0 AND BSD-3-Clause",
    "rtmpdump": "LGPL-2.1-or-later",
    "snappy": "BSD-3-Clause",
    "tl-expected": "CC0-1.0",
    "xxhash": "BSD-2-Clause",
    "zlib": "Zlib",
}
COMMON = pathlib.Path("/usr/share/common-licenses")


def output(*command):
    return subprocess.run(command, capture_output=True, text=True, check=True).stdout


def packages_of_file(path):
    """The Debian packages that have this file; /lib is /usr/lib."""
    for candidate in (path, path.removeprefix("/usr"), os.path.realpath(path)):
        done = subprocess.run(["dpkg-query", "-S", candidate], capture_output=True, text=True, check=False)
        if done.returncode == 0:
            return {line.split(":")[0] for line in done.stdout.splitlines()}
    return set()


def linked(binaries):
    """Debian packages of which something is in the programs, or is loaded with them."""
    # cmake/Sodium.cmake links a part of libsodium statically.
    names, suffixes = {"libsodium-dev"}, "a|so"
    for binary in binaries:
        archives = pathlib.Path(f"{binary}.archives")
        if archives.exists():
            suffixes = "a"
            libraries = [path for path in archives.read_text().split() if path.startswith("/usr")]
        else:
            libraries = re.findall(r"=> (/\S+)", output("ldd", binary))
        for library in libraries:
            names |= packages_of_file(library)
    # What has nothing to link with is in the programs by its headers.
    for name in listed():
        if not re.search(rf"\.({suffixes})$", output("dpkg-query", "-L", name), re.MULTILINE):
            names.add(name)
    return sorted(names)


def listed():
    text = (ROOT / "tools/deps.txt").read_text().partition("# libraries\n")[2].partition("\n\n")[0]
    installed = output("dpkg-query", "-W", "-f", "${db:Status-Status}:${Package}\n").split()
    choices = [line.split()[0].split("|") for line in text.splitlines() if line.strip()]
    return sorted({next(name for name in names if f"installed:{name}" in installed) for names in choices})


def debian(name):
    fields = output("dpkg-query", "-W", "-f", "${Version} ${source:Package}\n", name).splitlines()[0]
    version, source = fields.split()
    source = re.sub(r"^(boost|gcc)-?[\d.]+$", r"\1", source)
    system = platform.freedesktop_os_release()
    if source not in LICENCES:
        sys.exit(f"{name}: name the licence of {source} in tools/sbom.py")
    return {
        "type": "library",
        "name": name,
        "version": version,
        "licenses": [{"expression": LICENCES[source]}],
        "purl": f"pkg:deb/{system['ID']}/{name}@{version}?distro={system['ID']}-{system.get('VERSION_ID', 'sid')}",
    }


def write_licences(names, directory):
    """The texts as Debian has them, and those that they refer to."""
    directory.mkdir(parents=True, exist_ok=True)
    referred = set()
    for name in names:
        # Boost's licence wants no text beside a program, and Debian's is longer than all others together.
        if name.startswith("libboost"):
            continue
        text = pathlib.Path(f"/usr/share/doc/{name}/copyright").read_text(encoding="utf-8", errors="replace")
        (directory / name).write_text(text)
        referred |= set(re.findall(rf"{COMMON}/([\w.-]*\w)", text))
    for name in referred:
        if (COMMON / name).is_file():
            (directory / name).write_bytes((COMMON / name).read_bytes())


def npm():
    """What the dashboard is built of, if there is one; tools of development are not in it."""
    path = ROOT / "dashboard/package-lock.json"
    if not path.exists():
        return []
    found = []
    for place, package in json.loads(path.read_text())["packages"].items():
        if not place or package.get("dev"):
            continue
        name = place.rpartition("node_modules/")[2]
        found.append(
            {
                "type": "library",
                "name": name,
                "version": package["version"],
                "licenses": [{"expression": package["license"]}],
                "purl": f"pkg:npm/{name.replace('@', '%40')}@{package['version']}",
            }
        )
    return sorted(found, key=lambda component: (component["name"], component["version"]))


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--licences", type=pathlib.Path)
    parser.add_argument("version")
    parser.add_argument("binaries", nargs="*")
    arguments = parser.parse_args()
    libraries = linked(arguments.binaries) if arguments.binaries else listed()
    if arguments.licences:
        write_licences(libraries, arguments.licences)
    epoch = int(os.environ.get("SOURCE_DATE_EPOCH") or output("git", "-C", str(ROOT), "log", "-1", "--format=%ct"))
    document = {
        "bomFormat": "CycloneDX",
        "specVersion": "1.5",
        "version": 1,
        "metadata": {
            "timestamp": datetime.datetime.fromtimestamp(epoch, datetime.timezone.utc).strftime("%Y-%m-%dT%H:%M:%SZ"),
            "component": {
                "type": "application",
                "name": "meshmq",
                "version": arguments.version,
                "licenses": [{"license": {"id": "Apache-2.0"}}],
            },
        },
        "components": [debian(name) for name in libraries] + npm(),
    }
    print(json.dumps(document, indent=2))


if __name__ == "__main__":
    main()
