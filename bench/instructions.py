#!/usr/bin/env python3
"""Instructions that a node spends on a delivery, counted by callgrind, against a budget.

usage: instructions.py --bin DIR [--keep DIR]

Counts do not mind a busy machine. The budgets hold for the release preset with Debian 12's g++ on x86-64.
"""

import argparse
import json
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile

from brokers import MeshNode, free_port

RETRIES = 9
# name, budget, arguments of meshmq_bench
PATHS = (
    ("1 to 1, QoS 0", 2_520, "p2p -q 0 -n 40000"),
    ("1 to 1, QoS 1", 3_580, "p2p -q 1 -n 20000 --window 16"),
    ("1 to 1, QoS 1, queued", 3_980, "p2p -q 1 -n 20000"),
    ("1 to 1, QoS 2", 5_200, "p2p -q 2 -n 20000 --window 16"),
    ("1 to 1, QoS 0, one in a turn", 5_150, "p2p -q 0 -n 2000 --window 1"),
    ("1 to 50, QoS 0", 424, "fan-out -S 50 -q 0 -n 8000 --window 32"),
    ("1 to 50, QoS 1", 980, "fan-out -S 50 -q 1 -n 3000 --window 16"),
    ("a connection's whole life", 39_000, "connect -c 500"),
)


class CountedNode(MeshNode):
    settings = {"node.workers": 1}
    ready_seconds = 120
    flags: tuple[str, ...] = ()

    def command(self) -> list[object]:
        out = f"--callgrind-out-file={self.directory}/counts"
        return ["valgrind", "--tool=callgrind", "--instr-atstart=no", *self.flags, out, *super().command()]

    def tell(self, *words: str) -> None:
        subprocess.run(["vgdb", f"--pid={self.pid}", "--max-invoke-ms=0", *words], check=True, capture_output=True)

    def profile(self) -> str:
        """What was counted since `zero`, in callgrind's format."""
        self.tell("dump")
        return max(self.directory.glob("counts.*"), key=lambda path: int(path.suffix[1:])).read_text()

    def count(self, load: str) -> float:
        self.tell("zero")
        command = [self.programs / "meshmq_bench", *load.split(), "-p", self.port, "--json", "--settle", 0]
        command += ["--connect-timeout", 60]
        result = json.loads(subprocess.run(list(map(str, command)), stdout=subprocess.PIPE, check=True).stdout)
        total = re.findall(r"^totals: (\d+)", self.profile(), re.MULTILINE)[0]
        return int(total) / int(result["delivered"] or result["ready"])


def count_all(options: argparse.Namespace) -> list[float]:
    """On a new node."""
    with tempfile.TemporaryDirectory(prefix="meshmq-instructions-") as name:
        with CountedNode(pathlib.Path(name) / "node", options.bin, "counted", free_port()) as node:
            node.tell("instrumentation", "on")
            counts = [node.count(load) for _, _, load in PATHS]
        if options.keep:
            shutil.copytree(name, options.keep, dirs_exist_ok=True)
    return counts


def over_budget(counts: list[float]) -> list[str]:
    return [path for (path, budget, _), counted in zip(PATHS, counts) if not 0 < counted <= budget]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--bin", required=True, help="directory of meshmq and meshmq_bench")
    parser.add_argument("--keep", metavar="DIR", help="where each row's profile is left, for callgrind_annotate")
    options = parser.parse_args()
    if shutil.which("valgrind") is None:
        parser.error("valgrind is not installed")
    counts = count_all(options)
    # Periodic maintenance falls into a count now and then, and can only add to it.
    for _ in range(RETRIES):
        if over_budget(counts):
            counts = [min(pair) for pair in zip(counts, count_all(options))]
    print("| instructions | counted | budget |\n|---|---:|---:|")
    for (path, budget, _load), counted in zip(PATHS, counts):
        print(f"| {path} | {counted:,.0f} | {budget:,} |")
    if over := over_budget(counts):
        sys.exit(f"Over the budget: {'; '.join(over)}. --keep shows where the instructions go.")


if __name__ == "__main__":
    main()
