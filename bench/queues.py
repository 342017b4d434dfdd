#!/usr/bin/env python3
"""A work queue is filled and drained in MeshMQ, RabbitMQ and NATS JetStream: CPU time per message, and memory.

The peers need Debian's rabbitmq-server, python3-pika and nats-server. For the memory of a long queue, use
--only MeshMQ --messages 5000000. A run with all brokers and cluster sizes updates RESULTS.md.
"""

import argparse
import contextlib
import json
import pathlib
import select
import socket
import sys
import tempfile
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor

from backlog import message, split_publishes
from brokers import BenchError, MeshNode, free_port
from lib.queue_peers import BATCH, PAYLOAD_BYTES, WINDOW, NatsQueue, RabbitQueue, WorkQueue
from report import Report, add_out, place
from restart import ROOT, connect, packet, text


class MeshQueue:
    def __init__(self, stack: contextlib.ExitStack, directory: pathlib.Path, size: int, programs: str) -> None:
        epmd_port = free_port()
        self.nodes = [MeshNode(directory / f"m{i}", programs, f"m{i}", epmd_port) for i in range(size)]
        for node in self.nodes:
            node.settings = {"cluster.session_copies": size - 1, "zone.external.max_inflight": WINDOW}
            stack.enter_context(node)
        for node in self.nodes[1:]:
            node.ctl("cluster", "join", self.nodes[0].name)
        owner = json.loads(self.nodes[0].ctl("--json", "queues", "create", "jobs", "plant/#"))["stats"]["node"]
        self.nodes.sort(key=lambda node: node.name != owner)

    def fill(self, batches: int) -> None:
        with connect(self.nodes[1 % len(self.nodes)].port, b"publisher") as client:
            for first in range(0, batches * BATCH, BATCH):
                client.sendall(b"".join(message(first + i, PAYLOAD_BYTES) for i in range(BATCH)))
                if len(client.recv(4 * BATCH, socket.MSG_WAITALL)) < 4 * BATCH:
                    raise BenchError("the publisher was disconnected")

    def drain(self, count: int, consumers: int = 1, work_seconds: float = 0) -> None:
        missing = set(range(count))
        with ThreadPoolExecutor(consumers) as pool:
            list(pool.map(lambda _: self.consume(missing, work_seconds), range(consumers)))

    def consume(self, missing: set[int], work_seconds: float) -> None:
        with connect(self.nodes[-1].port, b"") as client:
            client.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            client.sendall(packet(0x82, b"\0\1" + text(b"$queue/jobs") + b"\1"))
            client.recv(5, socket.MSG_WAITALL)
            rest, heard_at = b"", time.monotonic()
            while missing:
                if time.monotonic() > heard_at + 60:
                    raise BenchError(f"{len(missing)} messages did not arrive")
                if not select.select([client], [], [], 0.02)[0]:
                    continue
                publishes, rest = split_publishes(rest + client.recv(1 << 16))
                for packet_id, number in publishes:
                    if work_seconds:
                        time.sleep(work_seconds)
                    client.sendall(b"\x40\2" + packet_id)
                    missing.discard(number)
                    heard_at = time.monotonic()


def costs(queue: WorkQueue, batches: int) -> list[str]:
    def microseconds() -> float:
        return sum(node.cpu_seconds() for node in queue.nodes) * 1e6 / (batches * BATCH)

    memory = [node.private_bytes() for node in queue.nodes]
    start = microseconds()
    queue.fill(batches)
    filled = microseconds()
    growth = max(node.private_bytes() - before for node, before in zip(queue.nodes, memory))
    queue.drain(batches * BATCH)
    end = microseconds()
    return [f"{value:.0f}" for value in (filled - start, end - filled, end - start, growth / 1e6)]


def slow_drain_seconds(queue: MeshQueue, consumers: int) -> float:
    queue.fill(10)
    start = time.monotonic()
    queue.drain(10 * BATCH, consumers, 0.01)
    return time.monotonic() - start


def main() -> int:
    kinds: dict[str, Callable[..., WorkQueue]] = {"MeshMQ": MeshQueue, "RabbitMQ": RabbitQueue, "NATS": NatsQueue}
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--messages", type=int, default=50_000)
    parser.add_argument("--nodes", type=int, nargs="+", choices=[1, 3], default=[1, 3])
    parser.add_argument("--only", nargs="+", choices=list(kinds), default=list(kinds))
    parser.add_argument("--bin", dest="MeshMQ", metavar="DIRECTORY", default=ROOT / "build/release/bin")
    parser.add_argument("--rabbitmq", dest="RabbitMQ", default="/usr/lib/rabbitmq/bin/rabbitmq-server")
    parser.add_argument("--nats", dest="NATS", default="/usr/sbin/nats-server")
    add_out(parser)
    options = parser.parse_args()
    if options.messages < BATCH:
        parser.error(f"--messages must be at least {BATCH}")
    report = Report(
        "Work queues",
        f"{options.messages:,} messages of {PAYLOAD_BYTES} bytes, published in batches of {BATCH} and acknowledged "
        f"singly with a window of {WINDOW}. Every node has a copy. CPU time is per message, summed over the nodes.",
    )
    report.table("Broker", "Nodes", "Fill (µs)", "Drain (µs)", "Total (µs)", "Largest growth of a node (MB)")
    speedups = {}
    for size in options.nodes:
        for name in options.only:
            with tempfile.TemporaryDirectory(prefix="meshmq-queues-") as directory, contextlib.ExitStack() as stack:
                queue = kinds[name](stack, pathlib.Path(directory), size, getattr(options, name))
                report.row(name, size, *costs(queue, options.messages // BATCH))
                if isinstance(queue, MeshQueue):
                    speedups[size] = slow_drain_seconds(queue, 1) / slow_drain_seconds(queue, 4)
    report.add("")
    for size, speedup in speedups.items():
        report.text(f"With jobs of 10 ms on {size} node(s), four consumers are {speedup:.1f} times as fast as one.")
    report.write(place(options, set(options.only) == set(kinds) and set(options.nodes) == {1, 3}))
    return 0


if __name__ == "__main__":
    sys.exit(main())
