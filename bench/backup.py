#!/usr/bin/env python3
"""An online backup of three nodes: the pause of PUBACKs, the memory of a node, and the time beside a plain copy.

Updates RESULTS.md. It needs about three times the cluster's data in TMPDIR.
"""

import argparse
import concurrent.futures
import contextlib
import os
import pathlib
import shutil
import subprocess
import tempfile
import threading
import time

from brokers import BenchError, MeshNode, free_port
from report import ROOT, Report, add_out, place
from restart import connect, disk_bytes, packet, publish_all, text, timed

MB = 1 << 20
PAYLOAD_BYTES = 16 * 1024
SETTINGS = {"zone.external.max_mqueue_len": 0, "node.session_store_max": "100GB"}


def publish_packet(node: MeshNode, payload_bytes: int, packet_id: int = 1) -> bytes:
    """The payload is random, so that the store cannot compress it."""
    return bytes(packet(0x32, text(node.name.encode()) + packet_id.to_bytes(2, "big") + os.urandom(payload_bytes)))


def fill(node: MeshNode, megabytes: int) -> None:
    """Queues that much for an offline session of the node."""
    with connect(node.port, node.name.encode(), clean=False) as reader:
        reader.sendall(packet(0x82, b"\0\1" + text(node.name.encode()) + b"\1"))
        reader.recv(5)
    for _ in range(megabytes):
        publish_all(node.port, [publish_packet(node, PAYLOAD_BYTES, n + 1) for n in range(MB // PAYLOAD_BYTES)], 32)


def heap_bytes(node: MeshNode) -> int:
    return int(pathlib.Path(f"/proc/{node.pid}/status").read_text().partition("RssAnon:")[2].split()[0]) * 1024


def watch(node: MeshNode, over: threading.Event) -> tuple[float, int]:
    """The longest wait for a durable PUBACK, and the largest growth of the node's memory."""
    longest, growth, before = 0.0, 0, heap_bytes(node)
    with connect(node.port, b"probe-" + node.name.encode()) as probe:
        while not over.wait(0.005):
            began = time.monotonic()
            probe.sendall(publish_packet(node, 100))
            if not probe.recv(4):
                raise BenchError(f"{node.name} has disconnected a client")
            longest = max(longest, time.monotonic() - began)
            growth = max(growth, heap_bytes(node) - before)
    return longest, growth


def measure(nodes: list[MeshNode], directory: pathlib.Path, report: Report) -> None:
    backup, copy, over = directory / "backup", directory / "copy", threading.Event()
    with concurrent.futures.ThreadPoolExecutor(len(nodes)) as pool:
        watches = [pool.submit(watch, node, over) for node in nodes]
        try:
            time.sleep(0.5)
            seconds = timed(lambda: nodes[0].ctl("data", "backup", str(backup)))
        finally:
            over.set()
        pause = max(one.result()[0] for one in watches)
        growth = max(one.result()[1] for one in watches)
    copying = timed(lambda: subprocess.run(["cp", "-r", "--reflink=never", backup, copy], check=True))
    durable = copying + timed(lambda: subprocess.run(["sync", *copy.rglob("*")], check=True))
    size = disk_bytes(backup) / len(nodes) / MB
    times = [f"{value:.2f} s" for value in (seconds, copying, durable)]
    report.row(f"{size:,.0f} MB", f"{pause * 1000:.0f} ms", f"{growth / MB:.0f} MB", *times, f"{seconds / durable:.1f}")
    shutil.rmtree(backup)
    shutil.rmtree(copy)


def run_cluster(options: argparse.Namespace, megabytes: int, report: Report) -> None:
    with tempfile.TemporaryDirectory(prefix="meshmq-backup-") as name, contextlib.ExitStack() as running:
        directory, epmd_port = pathlib.Path(name), free_port()
        nodes = [MeshNode(directory / f"n{n}", options.bin, f"n{n}", epmd_port) for n in range(3)]
        for node in nodes:
            node.settings = {**SETTINGS, "cluster.handover_wait": "0s"}
            running.enter_context(node)
        for node in nodes[1:]:
            node.ctl("cluster", "join", nodes[0].name)
        for node in nodes:
            fill(node, megabytes // 2)  # the other half is a replica
        for _ in range(options.runs):
            measure(nodes, directory, report)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--megabytes", type=int, nargs="+", default=[100, 1000], help="data of each node")
    parser.add_argument("--runs", type=int, default=3)
    parser.add_argument("--bin", type=pathlib.Path, default=ROOT / "build/release/bin")
    add_out(parser)
    options = parser.parse_args()
    report = Report("Online backup", "Three nodes and the backup share one disk. A backup includes its fsyncs.")
    report.table("per node", "longest PUBACK", "memory growth", "backup", "cp", "cp and fsync", "backup / cp and fsync")
    for megabytes in options.megabytes:
        run_cluster(options, megabytes, report)
    report.write(place(options))


if __name__ == "__main__":
    main()
