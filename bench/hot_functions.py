#!/usr/bin/env python3
"""Lists the functions that a message runs through, for the linker to put together.

usage: hot_functions.py --bin DIR [--check]

Writes cmake/hot_functions.txt. A stale name does no harm, but gains nothing: --check fails if many are.
"""

import argparse
import collections
import contextlib
import pathlib
import re
import subprocess
import sys
import tempfile

from brokers import MeshNode, free_port
from instructions import CountedNode

LIST = pathlib.Path(__file__).resolve().parent.parent / "cmake" / "hot_functions.txt"
PAIRS, MESSAGES = 8, 500
# Functions that run for each connection, or with each tick, stay below this.
CALLS_MIN = PAIRS * MESSAGES // 8
KNOWN_SHARE_MIN = 0.8


class ProfiledNode(CountedNode):
    settings = {"node.workers": 2}
    flags = ("--demangle=no", "--compress-strings=no")


def defined_functions(program: pathlib.Path) -> set[str]:
    listing = subprocess.run(["nm", "--defined-only", program], capture_output=True, text=True, check=True).stdout
    return {line.split()[-1] for line in listing.splitlines()}


def often_called(profile: str) -> set[str]:
    calls: collections.Counter[str] = collections.Counter()
    for name, count in re.findall(r"^cfn=([^'\n]+).*\ncalls=(\d+)", profile, re.MULTILINE):
        calls[name] += int(count)
    return {name for name, count in calls.items() if count >= CALLS_MIN}


def send_messages(origin: MeshNode, destination: MeshNode, qos: int, retain: bool) -> None:
    command = [origin.programs / "meshmq_bench", "p2p", "--pairs", PAIRS, "-n", MESSAGES, "--rate", 50, "--qos", qos]
    command += ["--pub-to", f"127.0.0.1:{origin.port}", "--sub-to", f"127.0.0.1:{destination.port}"]
    command += ["--retain"] if retain else []
    subprocess.run([*map(str, command), "--connect-timeout", "60"], stdout=subprocess.DEVNULL, check=True)


def hot_functions(programs: pathlib.Path) -> list[str]:
    """Those of one node come first, then those of the hop, then those of retained updates."""
    names: list[str] = []
    epmd_port = free_port()
    with tempfile.TemporaryDirectory(prefix="meshmq-hot-") as directory, contextlib.ExitStack() as running:
        one, other = nodes = [ProfiledNode(pathlib.Path(directory, name), programs, name, epmd_port) for name in "ab"]
        for node in nodes:
            running.enter_context(node)
        other.ctl("cluster", "join", one.name)
        for node in nodes:
            node.tell("instrumentation", "on")
        loads = [(one, 1, False), (one, 0, False), (other, 1, False), (other, 0, False), (one, 1, True)]
        for destination, qos, retain in loads:
            send_messages(one, destination, qos, retain)
            for node in nodes:
                names += sorted(often_called(node.profile()).difference(names))
    defined = defined_functions(programs / "meshmq")
    return [name for name in names if name in defined]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--bin", required=True, type=pathlib.Path, help="directory of the release build's programs")
    parser.add_argument("--check", action="store_true")
    options = parser.parse_args()
    if not options.check:
        LIST.write_text("\n".join(["# Written by bench/hot_functions.py.", *hot_functions(options.bin), ""]))
        return
    listed = {line for line in LIST.read_text().splitlines() if not line.startswith("#")}
    known = listed & defined_functions(options.bin / "meshmq")
    if len(known) <= KNOWN_SHARE_MIN * len(listed):
        sys.exit(f"The program has {len(known)} of the {len(listed)} functions in {LIST}: run this without --check.")


if __name__ == "__main__":
    main()
