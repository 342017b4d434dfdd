#!/usr/bin/env python3
"""A fleet's workloads beside mosquitto: CPU time, fsyncs, bytes written and memory. Updates RESULTS.md.

Needs a C compiler, and a temporary directory on a disk: tmpfs counts no written bytes.
Exits with 1 if MeshMQ fails a workload.
"""

import argparse
import asyncio
import contextlib
import dataclasses
import pathlib
import resource
import sys
import tempfile

from brokers import BenchError, Mosquitto
from lib.device_costs import Cost, FsyncCounter
from lib.device_loads import WORKLOADS, Fleet, Workload
from lib.workload_brokers import MESHMQ, Certificates, Product, Site, debian_peers, kill, meshmq
from report import ROOT, Report, add_out, place
from workloads import name_and_value, spread

ABOUT = """All sessions are persistent, all messages have QoS 1, and all brokers have their shipped settings. mosquitto
    keeps messages in memory, so a crash loses them. Bytes written are the file pages that a broker has dirtied. Figures
    are sums over the nodes, except for the growth of peak resident memory, which is that of the largest."""


def measure(product: Product, workload: Workload, options: argparse.Namespace) -> Cost:
    with tempfile.TemporaryDirectory(prefix="meshmq-devices-") as name, contextlib.ExitStack() as cleanup:
        directory = pathlib.Path(name)
        site = Site(directory, options.nodes, Certificates(directory), tls=False, mutual=False)
        nodes, fsyncs = [product.make(site, index) for index in range(site.size)], FsyncCounter(directory)
        for node in nodes:
            cleanup.callback(kill, node)
            fsyncs.attach(node)
            node.start()
        load = workload.run(Fleet(nodes, fsyncs, options.seconds, options.scale))
        cost = asyncio.run(asyncio.wait_for(load, options.timeout))
    return cost


def products(workload: Workload, options: argparse.Namespace) -> list[Product]:
    chosen = [meshmq(MESHMQ, options.bin)]
    if workload.varies_delay:
        chosen.append(meshmq(f"{MESHMQ}, commit delay 20 ms", options.bin, {"node.store_commit_delay": "20ms"}))
    chosen += [meshmq(name, pathlib.Path(path)) for name, path in options.build]
    if options.nodes == 1 and not options.no_peers:
        chosen += [peer for peer in debian_peers() if peer.name == Mosquitto.name and "program" not in peer.lacks]
    return chosen


def add_workload(report: Report, workload: Workload, options: argparse.Namespace) -> bool:
    """Returns whether MeshMQ has completed it."""
    report.section(workload.title, f"{workload.about} Per {workload.unit}:")
    report.table("broker", "CPU, µs", "fsyncs", "bytes written", "total growth, MB")
    failures = []
    for product in products(workload, options):
        try:
            rounds = [dataclasses.astuple(measure(product, workload, options)) for _ in range(options.rounds)]
            report.row(product.name, *(spread(values) for values in zip(*rounds)))
        except (BenchError, OSError, asyncio.TimeoutError) as error:
            failures.append(f"- {product.name} failed: {str(error) or 'timed out'}")
    report.add("", *failures)
    return not any(line.startswith(f"- {MESHMQ}") for line in failures)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    add = parser.add_argument
    add("--bin", type=pathlib.Path, default=ROOT / "build/release/bin")
    add("--build", type=name_and_value, action="append", default=[], metavar="NAME=DIR", help="another MeshMQ")
    add("--no-peers", action="store_true", help="leave mosquitto out")
    add("--workloads", nargs="+", choices=WORKLOADS)
    add("--nodes", type=int, choices=(1, 3), default=1)
    add("--rounds", type=int, default=1)
    add("--seconds", type=float, default=8, help="of a continuous load")
    add("--scale", type=float, default=1, help="factor for the devices that get broadcasts and firmware")
    add("--timeout", type=float, default=300, help="seconds after which a load counts as failed")
    add_out(parser)
    options = parser.parse_args()
    if options.seconds < 0.1 or options.rounds < 1:
        parser.error("--seconds must be at least 0.1, and --rounds at least 1")
    _, descriptors = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (descriptors, descriptors))
    report = Report("Devices" if options.nodes == 1 else "Devices on three nodes", ABOUT)
    completed = [add_workload(report, WORKLOADS[name], options) for name in options.workloads or WORKLOADS]
    report.write(place(options, not options.workloads and options.scale == 1))
    return 0 if all(completed) else 1


if __name__ == "__main__":
    sys.exit(main())
