#!/usr/bin/env python3
"""Instructions per delivery or request of several builds, side by side, counted by callgrind.

The table is only printed, unless --out names a file.
"""

import argparse
import base64
import contextlib
import http.client
import json
import pathlib
import re
import sys
import tempfile

from brokers import free_port
from instructions import CountedNode
from report import Report, add_out

LOADS = {
    "1 to 1, QoS 0": "p2p -q 0 -n 40000",
    "1 to 1, QoS 1": "p2p -q 1 -n 20000 --window 16",
    "1 to 50, QoS 1": "fan-out -S 50 -q 1 -n 3000 --window 16",
    "Retained update": "p2p -q 1 -n 2000 --retain --topics 100 --window 16",
    "Filling and draining an offline queue": "p2p -q 1 -c 4 -n 900 --clean 0 --catch-up",
}
REQUESTS = 100


def count_request(node: CountedNode, path: str) -> float:
    port = json.loads((node.directory / "ports.json").read_text())["dashboard.listener.http"]
    headers = {"Authorization": "Basic " + base64.b64encode(b"admin:public").decode()}
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", port)) as connection:
        for number in range(REQUESTS + 1):
            connection.request("GET", path, headers=headers)
            response = connection.getresponse()
            if not response.read() or response.status != 200:
                sys.exit(f"{path}: status {response.status}")
            if number == 0:  # the first request warms up
                node.tell("zero")
    return int(re.findall(r"^totals: (\d+)", node.profile(), re.MULTILINE)[0]) / REQUESTS


def measure(programs: str) -> dict[str, float]:
    with tempfile.TemporaryDirectory(prefix="meshmq-builds-") as name:
        with CountedNode(pathlib.Path(name) / "node", programs, "counted", free_port()) as node:
            node.tell("instrumentation", "on")
            counts = {row: node.count(load) for row, load in LOADS.items()}
            return counts | {"GET /api/v4/metrics": count_request(node, "/api/v4/metrics")}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("builds", nargs="+", metavar="BIN_DIRECTORY")
    add_out(parser)
    options = parser.parse_args()
    report = Report("Compiler flags", "Instructions in user space per delivery or request, counted by callgrind.")
    columns = [measure(programs) for programs in options.builds]
    report.table("Load", *(f"`{programs}`" for programs in options.builds))
    for row in columns[0]:
        report.row(row, *(f"{column[row]:,.0f}" for column in columns))
    report.write(options.out)


if __name__ == "__main__":
    main()
