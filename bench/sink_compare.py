#!/usr/bin/env python3
"""The CPU time per record of two builds, which take turns so that background load affects them alike.

usage: sink_compare.py OLD_BIN [--bin DIRECTORY] [--rounds N] [--messages N] [--only TEXT]

The nodes, the load at full speed and the requirements are those of sinks.py.
"""

import argparse
import contextlib
import pathlib
import statistics
import tempfile

from backlog import subscribe_and_leave
from brokers import MeshNode, free_port
from restart import ROOT, publish_all
from sinks import BASELINE, Row, measure, message, node_settings, start_servers


def compare(name: str, settings: dict[str, object], options: argparse.Namespace) -> str:
    burst = [message(number) for number in range(options.messages)]
    with tempfile.TemporaryDirectory(prefix="meshmq-sinks-") as root, contextlib.ExitStack() as stack:
        rows = []
        for label, programs in (("old", options.old), ("new", options.bin)):
            node = MeshNode(pathlib.Path(root) / label, programs, label, free_port())
            node.settings = settings | ({"bridge.mqtt.out.clientid": label} if name == "bridge" else {})
            rows.append(Row(name, [stack.enter_context(node)], name.startswith("rule")))
            if name == BASELINE:
                subscribe_and_leave(node, b"plant/#")
        for row in rows * options.rounds:
            measure(row, "", len(burst), lambda: publish_all(row.programs[0].port, burst, 1000))
    old, new = (row.costs[""] for row in rows)
    ratios = [after / before for before, after in zip(old, new)]
    costs = f"{statistics.median(old):.1f} -> {statistics.median(new):.1f} µs"
    return f"{name}: {costs}, ratio {statistics.median(ratios):.2f} ({min(ratios):.2f} to {max(ratios):.2f})"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("old", type=pathlib.Path)
    parser.add_argument("--bin", type=pathlib.Path, default=ROOT / "build/release/bin")
    parser.add_argument("--rounds", type=int, default=7)
    parser.add_argument("--messages", type=int, default=20_000)
    parser.add_argument("--only", default="", help="the rows whose name contains this")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory(prefix="meshmq-sinks-") as root, contextlib.ExitStack() as stack:
        pathlib.Path(root).chmod(0o755)
        for name, settings in node_settings(start_servers(stack, pathlib.Path(root))).items():
            if options.only in name:
                print(compare(name, settings, options), flush=True)


if __name__ == "__main__":
    main()
