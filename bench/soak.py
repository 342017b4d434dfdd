#!/usr/bin/env python3
"""Three nodes under an hour of traffic and churn: do memory, disk usage and file descriptors stay flat?

Exit status 1: a check failed.
"""

import argparse
import contextlib
import os
import pathlib
import time
from typing import NamedTuple

from lib.fleet import Fleet, cpu_seconds, parse_options, run
from report import Report
from restart import private_bytes

ROWS = 12
SAMPLES_PER_ROW = 30
TOLERANCE = 1.1
ABOUT = """Three nodes with shipped settings run for {minutes:g} minutes. {clients:,} devices with durable sessions
receive {rate:,} QoS 1 messages a second in total. Every second, {churn} of them lose their connection and resume on a
random node up to 10 s later, and {churn} clients with new IDs visit. A visitor makes a wildcard and a shared
subscription, sets and deletes a retained message, and drops its connection, which publishes its will; half of these
sessions expire 30 s later. Each row has the range of {samples} samples, summed over the nodes. Memory is private
anonymous memory. Write buffers and write-ahead logs fill and empty in cycles, so a resource counts as flat if its peak
in the last third of the run is at most {tolerance} times its earlier peak."""


class Sample(NamedTuple):
    memory: float
    disk: float
    descriptors: float


TITLES = ("Memory, MB", "Disk, MB", "File descriptors")


def disk_bytes(directory: pathlib.Path) -> int:
    """Without the reserve files, whose constant size would hide growth."""
    total = 0
    for path in directory.rglob("*"):
        with contextlib.suppress(FileNotFoundError):  # deleted by a compaction
            total += 0 if path.name == "reserve" else path.stat().st_size
    return total


def take_sample(fleet: Fleet) -> Sample:
    return Sample(
        memory=sum(private_bytes(node.process.pid) for node in fleet.nodes) / 1e6,
        disk=sum(disk_bytes(node.directory / "data") for node in fleet.nodes) / 1e6,
        descriptors=sum(len(os.listdir(f"/proc/{node.process.pid}/fd")) for node in fleet.nodes),
    )


def nodes_cpu(fleet: Fleet) -> float:
    return sum(cpu_seconds(node.process.pid) for node in fleet.nodes)


def measure_row(fleet: Fleet, report: Report, number: int, seconds: float) -> list[Sample]:
    begin, before, cpu = time.monotonic(), fleet.totals(), nodes_cpu(fleet)
    samples = []
    for n in range(1, SAMPLES_PER_ROW + 1):
        time.sleep(max(0, begin + seconds * n / SAMPLES_PER_ROW - time.monotonic()))
        samples.append(take_sample(fleet))
    counts, elapsed = fleet.totals() - before, time.monotonic() - begin
    report.row(
        f"{number * seconds / 60:.3g}",
        *(f"{min(values):,.0f} to {max(values):,.0f}" for values in zip(*samples, strict=True)),
        *(f"{counts[key] / elapsed:,.1f}" for key in ("acknowledged", "resumed", "visits")),
        f"{(nodes_cpu(fleet) - cpu) / elapsed:.2f}",
    )
    return samples


def check_flat(fleet: Fleet, samples: list[Sample]) -> None:
    last_third = len(samples) * 2 // 3
    for title, values in zip(TITLES, zip(*samples, strict=True), strict=True):
        early, late = max(values[:last_third]), max(values[last_third:])
        figure = f"{early:,.0f} / {late:,.0f}"
        fleet.check(f"{title}: peak before / in the last third", figure, late <= early * TOLERANCE)


def soak(fleet: Fleet, report: Report, options: argparse.Namespace) -> None:
    fleet.start(3, options.clients)
    fleet.command("add_connected", options.clients)
    fleet.wait_connected()
    fleet.command("set_rates", options.rate, options.churn)
    report.table("Until minute", *TITLES, "Acknowledged/s", "Resumed/s", "Visits/s", "Nodes' CPU, cores")
    samples = []
    for number in range(1, ROWS + 1):
        samples += measure_row(fleet, report, number, options.minutes * 60 / ROWS)
    check_flat(fleet, samples)
    fleet.audit(options.clients)
    totals = fleet.totals()
    fleet.check("Reconnects that found no session", totals["not resumed"], totals["not resumed"] == 0)
    fleet.check("Connections closed by a node", totals["disconnected"], totals["disconnected"] == 0)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--minutes", type=float, default=60)
    parser.add_argument("--clients", type=int, default=3000, help="connected devices")
    parser.add_argument("--rate", type=int, default=200, help="messages per second")
    parser.add_argument("--churn", type=int, default=10, help="reconnects per second, and as many visitors")
    options = parse_options(parser)
    report = Report("Soak test", ABOUT.format(**vars(options), samples=SAMPLES_PER_ROW, tolerance=TOLERANCE))
    run(lambda fleet: soak(fleet, report, options), report, options.out)


if __name__ == "__main__":
    main()
