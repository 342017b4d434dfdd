#!/usr/bin/env python3
"""A stream is filled and replayed in MeshMQ and NATS JetStream, on one node. The figures are only printed.

MeshMQ fsyncs before it acknowledges a message. JetStream acknowledges first, and fsyncs in the background. Both
replay without acknowledgements. The peer needs Debian's nats-server. Memory is the growth during the second half of
the filling; caches distort it in a short run, so also use --only MeshMQ --messages 5000000.
"""

import argparse
import contextlib
import os
import pathlib
import socket
import struct
import sys
import tempfile
import time
from collections.abc import Callable

from brokers import BenchError, MeshNode, free_port
from lib.queue_peers import BATCH, PAYLOAD_BYTES, NatsClient, NatsQueue
from restart import ROOT, connect, packet, text

TOPICS = 1000


class MeshStream:
    command = "streams"

    def __init__(self, stack: contextlib.ExitStack, directory: pathlib.Path, programs: str) -> None:
        self.node = MeshNode(directory / "m", programs, "m", free_port())
        stack.enter_context(self.node)
        self.node.ctl(self.command, "create", "log", "plant/#", "limits.max_shard_message_bytes=infinity")

    @staticmethod
    def publish(number: int) -> bytes:
        head = text(b"plant/%03d" % (number % TOPICS)) + struct.pack(">H", number % 65535 + 1)
        return packet(0x32, head + os.urandom(PAYLOAD_BYTES))

    def fill(self, count: int) -> None:
        with connect(self.node.port, b"publisher") as client:
            for first in range(0, count, BATCH):
                client.sendall(b"".join(map(self.publish, range(first, first + BATCH))))
                if len(client.recv(4 * BATCH, socket.MSG_WAITALL)) < 4 * BATCH:
                    raise BenchError("the publisher was disconnected")

    def replay(self, count: int, topic: str | None) -> None:
        left = 5 + count * len(packet(0x30, text(b"plant/000") + bytes(PAYLOAD_BYTES)))
        with connect(self.node.port, b"reader") as client:
            client.settimeout(60)
            client.sendall(packet(0x82, b"\0\1" + text(f"$stream/log@earliest/plant/{topic or '#'}".encode()) + b"\0"))
            while left > 0 and (data := client.recv(1 << 20)):
                left -= len(data)
        if left != 0:
            raise BenchError(f"the replay differs from the history by {left} bytes")


class MeshQueue(MeshStream):
    """Only filled, for comparison."""

    command = "queues"


class NatsStream:
    def __init__(self, stack: contextlib.ExitStack, directory: pathlib.Path, program: str) -> None:
        self.server = NatsQueue(stack, directory, 1, program)
        self.node = self.server.nodes[0]
        self.server.call(b"STREAM.CREATE.log", {"name": "log", "subjects": ["plant.*"], "storage": "file"})

    def fill(self, count: int) -> None:
        client = NatsClient(self.node)
        form = b"PUB plant.%%03d %s %d\r\n%%s\r\n" % (client.inbox, PAYLOAD_BYTES)
        for first in range(0, count, BATCH):
            numbers = range(first, first + BATCH)
            client.socket.sendall(b"".join(form % (n % TOPICS, os.urandom(PAYLOAD_BYTES)) for n in numbers))
            if any(b"error" in client.receive()[1] for _ in numbers):
                raise BenchError("JetStream refused a message")

    def replay(self, count: int, topic: str | None) -> None:
        client = NatsClient(self.node)
        config = {"ack_policy": "none", "deliver_subject": client.inbox.decode()}
        if topic:
            config["filter_subject"] = f"plant.{topic}"
        self.server.call(b"CONSUMER.CREATE.log", {"stream_name": "log", "config": config})
        # Messages are counted without parsing them, because the server drops a slow consumer.
        marker, rest = b"MSG plant.", b""
        while count > 0:
            if not (data := client.socket.recv(1 << 20)):
                raise BenchError(f"{count} messages did not arrive")
            count -= (rest + data).count(marker)
            rest = (rest + data)[1 - len(marker) :]


def measure(store: MeshStream | NatsStream, count: int) -> str:
    def cpu_per_message(work: Callable[[], None]) -> float:
        before = store.node.cpu_seconds()
        work()
        return (store.node.cpu_seconds() - before) * 1e6 / count

    append = cpu_per_message(lambda: store.fill(count // 2))
    memory = store.node.private_bytes()
    append += cpu_per_message(lambda: store.fill(count // 2))
    line = f"append {append:.1f} µs of CPU, memory {(store.node.private_bytes() - memory) * 2 / count:.0f} bytes"
    if isinstance(store, MeshQueue):
        return f"{line} per message"
    start = time.monotonic()
    store.replay(count // TOPICS, "007")
    one_topic = time.monotonic() - start
    replay = cpu_per_message(lambda: store.replay(count, None))
    return f"{line}, replay {replay:.1f} µs of CPU per message; one topic of {TOPICS} in {one_topic * 1000:.0f} ms"


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--messages", type=int, default=500_000)
    parser.add_argument("--only", choices=["MeshMQ", "NATS"])
    parser.add_argument("--bin", metavar="DIRECTORY", default=ROOT / "build/release/bin")
    parser.add_argument("--nats", default="/usr/sbin/nats-server")
    options = parser.parse_args()
    if options.messages <= 0 or options.messages % (2 * TOPICS):
        parser.error(f"--messages must be a multiple of {2 * TOPICS}")
    runs: list[tuple[str, Callable[..., MeshStream | NatsStream], str]] = [
        ("MeshMQ queue, fsync before PUBACK", MeshQueue, options.bin),
        ("MeshMQ stream, fsync before PUBACK", MeshStream, options.bin),
        ("NATS JetStream, fsync in the background", NatsStream, options.nats),
    ]
    print(f"{options.messages:,} messages of {PAYLOAD_BYTES} bytes, published in batches of {BATCH}")
    for name, kind, program in runs:
        if name.startswith(options.only or ""):
            with tempfile.TemporaryDirectory(prefix="meshmq-streams-") as directory, contextlib.ExitStack() as stack:
                print(f"{name}: {measure(kind(stack, pathlib.Path(directory), program), options.messages)}", flush=True)
    return 0


if __name__ == "__main__":
    sys.exit(main())
