#!/usr/bin/env python3
"""A long offline queue in a cluster of three is filled, failed over, moved and drained: time and resident memory.

usage: backlog.py [--messages N] [--payload BYTES] [--shared] [--no-move] [--limit MB] [--bin DIRECTORY] [--out FILE]

The queue limits are lifted. The queue's node is killed, its replica is promoted, and the client reconnects at the third
node (with --no-move: at the promoted one). The disk needs room for about five times the queue.
Exits with 1 if a message is lost or out of order, or a node grows by more than --limit.
"""

import argparse
import contextlib
import pathlib
import random
import re
import socket
import struct
import sys
import tempfile
import time
from collections.abc import Callable

from brokers import BenchError, MeshNode, free_port, wait_until
from report import Report, add_out
from restart import ROOT, connect, disk_bytes, kill, packet, text, timed

PATIENCE = 3600
WINDOW = 1000
SETTINGS = {"zone.external.max_mqueue_len": 0, "zone.external.max_inflight": WINDOW}
NOISE = random.Random(1).randbytes(8 << 20)  # which the store cannot compress


def status_bytes(node: MeshNode, field: str) -> int:
    return 1024 * int(re.findall(rf"{field}:\s*(\d+)", pathlib.Path(f"/proc/{node.pid}/status").read_text())[0])


def growth(node: MeshNode, baseline: int) -> int:
    """Of the peak since the last call."""
    peak = status_bytes(node, "VmHWM")
    pathlib.Path(f"/proc/{node.pid}/clear_refs").write_text("5")
    return peak - baseline


def subscribe_and_leave(node: MeshNode, topic_filter: bytes) -> None:
    with connect(node.port, b"consumer", clean=False) as client:
        client.sendall(packet(0x82, b"\0\1" + text(topic_filter) + b"\1"))
        client.recv(5)
        client.sendall(b"\xe0\0")
        client.recv(1)


def message(number: int, size: int) -> bytes:
    start = number * size % (len(NOISE) - size)
    head = text(b"plant/%d" % (number % 10_000)) + struct.pack(">HQ", number % 65535 + 1, number)
    return packet(0x32, head + NOISE[start : start + size - 8])


def fill(node: MeshNode, count: int, size: int) -> None:
    with connect(node.port, b"publisher") as publisher:
        sent = answer_bytes = 0
        while answer_bytes < 4 * count:
            end = min(count, answer_bytes // 4 + WINDOW)
            publisher.sendall(b"".join(message(number, size) for number in range(sent, end)))
            sent = end
            if not (answers := publisher.recv(1 << 16)):
                raise BenchError("the publisher was disconnected")
            answer_bytes += len(answers)


def split_publishes(data: bytes) -> tuple[list[tuple[bytes, int]], bytes]:
    """The packet id and number of each whole PUBLISH, and the rest."""
    found, at = [], 0
    while len(data) - at > 5:
        length, body, shift = 0, at + 1, 0
        while True:
            length, body, shift = length | (data[body] & 0x7F) << shift, body + 1, shift + 7
            if data[body - 1] < 0x80:
                break
        if body + length > len(data):
            break
        behind_topic = body + 2 + data[body + 1]
        packet_id, number = struct.unpack_from(">2sQ", data, behind_topic)
        found.append((packet_id, number))
        at = body + length
    return found, data[at:]


def drain(client: socket.socket, count: int) -> None:
    expected, rest = 0, b""
    client.settimeout(60)
    while expected < count:
        if not (data := client.recv(1 << 20)):
            raise BenchError(f"disconnected after {expected} messages")
        publishes, rest = split_publishes(rest + data)
        for _, number in publishes:
            if number != expected:
                raise BenchError(f"message {number} came in place of {expected}")
            expected += 1
        client.sendall(b"".join(b"\x40\2" + packet_id for packet_id, _ in publishes))


def replica_of(node: MeshNode) -> str:
    """Empty: the node has no session of the consumer, or that has no complete replica."""
    with contextlib.suppress(BenchError):
        if found := re.search(r'"copies_at":\s*"([^"]+)"', node.ctl("--json", "clients", "show", "consumer")):
            return found[1]
    return ""


def measure(options: argparse.Namespace, nodes: list[MeshNode], report: Report) -> int:
    """Returns the largest growth of any node."""
    primary, replica, third = nodes
    subscribe_and_leave(primary, b"$share/g/plant/#" if options.shared else b"plant/#")
    wait_until(lambda: replica_of(primary) == replica.name, "a replica")
    baselines = {node.name: status_bytes(node, "VmRSS") for node in nodes}
    report.table("step", "seconds", *(f"peak growth of {name} (MB)" for name in "abc"), "on disk (MB)")
    peaks: list[int] = []
    clients: list[socket.socket] = []

    def step(name: str, action: Callable[[], object]) -> None:
        seconds = timed(action)
        running = [node for node in nodes if node.process.poll() is None]
        grown = {node.name: growth(node, baselines[node.name]) for node in running}
        peaks.extend(grown.values())
        cells = [f"{grown[node.name] / 1e6:,.0f}" if node in running else "-" for node in nodes]
        disk = " / ".join(f"{disk_bytes(node.directory / 'data/sessions/store') / 1e6:,.0f}" for node in running)
        report.row(name, f"{seconds:.1f}", *cells, disk)

    def fail_over() -> None:
        kill(primary)
        wait_until(lambda: replica_of(replica) == third.name, "the failover", PATIENCE, 0.5)

    reader = replica if options.no_move else third
    step("fill at a", lambda: fill(primary, options.messages, options.payload))
    step("kill a; fail over to b, with a replica at c", fail_over)
    step(f"CONNECT at {reader.name[0]}", lambda: clients.append(connect(reader.port, b"consumer", clean=False)))
    step("drain", lambda: drain(clients[0], options.messages))
    step("idle", lambda: time.sleep(options.idle))
    step("afterwards", lambda: None)
    return max(peaks)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--messages", type=int, default=5_000_000)
    parser.add_argument("--payload", type=int, default=400, help="bytes, from 8 to 1,000,000")
    parser.add_argument("--shared", action="store_true", help="the client is a member of a shared group")
    parser.add_argument("--no-move", action="store_true")
    parser.add_argument("--idle", type=float, default=70, help="seconds to wait for memory and disk space at the end")
    parser.add_argument("--limit", type=float, default=200, help="MB by which a node may grow")
    parser.add_argument("--bin", type=pathlib.Path, default=ROOT / "build/release/bin")
    add_out(parser)
    options = parser.parse_args()
    if not 8 <= options.payload <= 1_000_000 or options.messages < 1:
        parser.error("--payload must be from 8 to 1,000,000, and --messages at least 1")
    about = f"""{options.messages:,} QoS 1 messages of {options.payload:,} bytes on 10,000 topics, for one client,
    without queue limits. Growth is a node's peak resident memory during a step, less its resident memory before the
    fill. The last column is the size of the session store of each running node."""
    report = Report("A long offline queue", about)
    with tempfile.TemporaryDirectory(prefix="meshmq-backlog-") as name, contextlib.ExitStack() as stack:
        epmd_port = free_port()
        # The last one starts first: it serves EPMD, and is not killed.
        nodes = [MeshNode(pathlib.Path(name) / short, options.bin, short, epmd_port) for short in "abc"]
        for node in reversed(nodes):
            node.settings = SETTINGS
            stack.enter_context(node)
        for node in nodes[1:]:
            node.ctl("cluster", "join", nodes[0].name)
        largest = measure(options, nodes, report)
    report.add("")
    exceeded = largest > options.limit * 1e6
    verdict = f"{'above' if exceeded else 'within'} this benchmark's limit of {options.limit:g} MB"
    report.text(f"The largest growth of a node's resident memory is {largest / 1e6:,.0f} MB, {verdict}.")
    report.write(options.out)
    return int(exceeded)


if __name__ == "__main__":
    sys.exit(main())
