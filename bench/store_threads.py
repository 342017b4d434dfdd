#!/usr/bin/env python3
"""CPU time of durable traffic, and how it is divided among a node's threads. Only printed."""

import argparse
import collections
import pathlib
import statistics
import subprocess
import tempfile

from brokers import MeshNode, free_port
from report import ROOT, Report

COMMON = "p2p --clean 0 -c 64 --window 50"
LOADS = ("-q 1 -n 10000 --catch-up", "-q 2 -n 5000")
ABOUT = f"""One node with eight workers under `meshmq_bench {COMMON}`. The first load fills and drains offline queues.
A thread with a quarter of the CPU time limits the load to four cores. Figures are medians of alternating rounds."""

ThreadTimes = collections.Counter[int]


def thread_times(pid: int) -> ThreadTimes:
    """Nanoseconds by thread ID."""
    tasks = pathlib.Path(f"/proc/{pid}/task").iterdir()
    return ThreadTimes({int(task.name): int((task / "schedstat").read_text().split()[0]) for task in tasks})


def is_worker(thread: int) -> bool:
    return pathlib.Path(f"/proc/{thread}/comm").read_text().startswith("worker")


def measure(generator: pathlib.Path, programs: pathlib.Path, load: str) -> tuple[float, float, float]:
    """CPU seconds, and the shares of the busiest thread that is no worker, and of the control thread."""
    with tempfile.TemporaryDirectory(prefix="meshmq-store-") as name:
        node = MeshNode(pathlib.Path(name) / "node", programs, "store", free_port())
        node.settings = {"node.workers": "8", "zone.external.max_mqueue_len": "0"}
        with node:
            before = thread_times(node.pid)
            command = [str(generator), *f"{COMMON} {load} -p {node.port}".split()]
            subprocess.run(command, check=True, capture_output=True)
            used = thread_times(node.pid) - before
            busiest = max(time for thread, time in used.items() if not is_worker(thread))
            return used.total() / 1e9, busiest / used.total(), used[node.pid] / used.total()


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("builds", type=pathlib.Path, nargs="*", default=[ROOT / "build/release/bin"], metavar="BIN")
    parser.add_argument("--rounds", type=int, default=3)
    options = parser.parse_args()
    builds = [path.resolve() for path in options.builds]
    report = Report("Session store", ABOUT)
    report.table("Load", "Build", "CPU seconds", "Busiest thread but workers", "Control thread")
    for load in LOADS:
        rounds = [[measure(builds[0] / "meshmq_bench", one, load) for one in builds] for _ in range(options.rounds)]
        for build, results in zip(builds, zip(*rounds)):
            seconds, busiest, control = map(statistics.median, zip(*results))
            report.row(f"`{load}`", build.parent.name, f"{seconds:.1f}", f"{busiest:.0%}", f"{control:.0%}")


if __name__ == "__main__":
    main()
