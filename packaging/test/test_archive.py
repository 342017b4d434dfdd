#!/usr/bin/env python3
"""The archive in the oldest Debian that its mirrors still have: unpacked by somebody who is not root, and used.

usage: test_archive.py ARCHIVE.tar.gz [--root DIR]

As root. Needs debootstrap, dnsmasq and a mirror; --root keeps the clean Debian for the next time.
Not part of `make test`.
"""

import argparse
import pathlib
import shutil
import sys

from clean_debian import clean_debian, need_tools, run

RELEASE = "bullseye"
PATIENCE = 120
TOOLS = {"debootstrap": "debootstrap", "dnsmasq": "dnsmasq-base", "openssl": "openssl"}
# A name that only a server of names knows.
DNSMASQ = (
    "dnsmasq --conf-file=/dev/null --no-resolv --no-hosts --user=root --pid-file= --listen-address=127.0.0.1"
    " --host-record=broker.example,127.0.0.1"
)
# What a reader of docs/get-started/install.md types, and some messages.
SCRIPT = """set -ex
cd /srv
tar xf meshmq.tar.gz
cd meshmq-*
bin/meshmq start --set listener.ssl.external=8883 \
    --set listener.ssl.external.certfile=/srv/server.pem --set listener.ssl.external.keyfile=/srv/server.key
bin/meshmq_ctl status
bin/meshmq_ctl cluster status
for connection in "" "--port 8883 --tls"; do
  bin/meshmq_bench p2p --host broker.example $connection --qos 1 --pairs 2 --messages 50
done
bin/meshmq restart
bin/meshmq_ctl status
bin/meshmq stop
test -d data/store
"""


def make_certificate(directory):
    run(
        *("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-days", "2"),
        *("-subj", "/CN=broker.example", "-keyout", directory / "server.key", "-out", directory / "server.pem"),
        capture_output=True,
    )


def main():
    parser = argparse.ArgumentParser()
    parser.add_argument("archive", type=pathlib.Path)
    parser.add_argument("--root")
    arguments = parser.parse_args()
    need_tools(TOOLS)
    with clean_debian(arguments.root, RELEASE) as debian:
        home = debian.root / "srv"
        shutil.rmtree(home)
        home.mkdir()
        shutil.copy(arguments.archive, home / "meshmq.tar.gz")
        make_certificate(home)
        (debian.root / "etc/resolv.conf").write_text("nameserver 127.0.0.1\n")
        debian.run("chown", "-R", "nobody", "/srv")
        (debian.root / "tmp/reader.sh").write_text(SCRIPT)
        debian.run("chmod", "755", "/tmp/reader.sh")
        done = debian.run_script("exec setpriv --reuid=nobody --clear-groups sh /tmp/reader.sh", PATIENCE, DNSMASQ)
        if done.returncode:
            sys.exit("the archive does not run as it should")
    size = arguments.archive.stat().st_size / 1e6
    print(f"the archive is as it should be: {size:.1f} MB, in Debian {RELEASE}")


if __name__ == "__main__":
    main()
