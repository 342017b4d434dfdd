#!/usr/bin/env python3
"""How long a client waits for its session after a crash, depending on what else its node has stored.

usage: failover.py [--messages N] [--sessions N] [--bin DIRECTORY] [--out FILE]

Writes a section of bench/RESULTS.md. The disk needs room for about three times the queue.
"""

import argparse
import contextlib
import pathlib
import socket
import tempfile
import time
from collections.abc import Callable

from backlog import PATIENCE, SETTINGS, fill, replica_of, subscribe_and_leave
from brokers import BenchError, MeshNode, free_port, wait_until
from lib.fleet_sockets import connect_packet, publish_packet, subscribe_packet
from report import Report, add_out, place
from restart import ROOT, kill

ABOUT = """One node of three is killed. A device with one queued message at once connects to the node that does not have
the replica, and tries again if it is refused. Times are in seconds from the kill. The last two columns describe the
promoting node until all sessions run and have a new replica."""
EXPIRY_SECONDS = 86_400


def greet(node: MeshNode, packets: bytes) -> socket.socket:
    client = socket.create_connection(("127.0.0.1", node.port), PATIENCE)
    client.sendall(packets)
    return client


def read_packet(client: socket.socket) -> bytes:
    """The body of a short packet."""
    return client.recv(client.recv(2, socket.MSG_WAITALL)[1], socket.MSG_WAITALL)


def exchange(node: MeshNode, greetings: list[bytes]) -> None:
    """Each greeting is a CONNECT and one more request."""
    for client in [greet(node, greeting) for greeting in greetings]:
        with client:
            read_packet(client)
            read_packet(client)
            client.sendall(b"\xe0\0")


def leave_sessions(node: MeshNode, names: list[bytes]) -> None:
    for first in range(0, len(names), 200):
        exchange(node, [connect_packet(n, EXPIRY_SECONDS) + subscribe_packet(n) for n in names[first : first + 200]])


def resume(node: MeshNode, name: bytes) -> bool:
    """Returns Session Present."""
    while True:
        with greet(node, connect_packet(name, EXPIRY_SECONDS)) as client:
            present, code = read_packet(client)[:2]
            if code != 0:
                continue
            if present and not read_packet(client).endswith(b"queued"):
                raise BenchError("the device has lost its message")
            return bool(present)


def written_bytes(node: MeshNode) -> int:
    counters = dict(line.split(": ") for line in pathlib.Path(f"/proc/{node.pid}/io").read_text().splitlines())
    return int(counters["write_bytes"])


def fail_over(nodes: list[MeshNode], populate: Callable[[MeshNode], None]) -> list[str]:
    primary, replica, third = nodes
    subscribe_and_leave(primary, b"plant/#")
    leave_sessions(primary, [b"device"])
    populate(primary)
    exchange(primary, [connect_packet(b"sender", 0) + publish_packet(b"device", 1, b"queued")])
    wait_until(lambda: replica_of(primary) == replica.name, "a replica", PATIENCE)
    cpu, written, begin = replica.cpu_seconds(), written_bytes(replica), time.monotonic()
    kill(primary)
    present = resume(third, b"device")
    first = f"{time.monotonic() - begin:.2f}" + ("" if present else " (no session)")
    wait_until(lambda: "Failover: promoted" in replica.log_path.read_text(), "the failover", PATIENCE, 0.1)
    cost = f"{replica.cpu_seconds() - cpu:.1f}", f"{(written_bytes(replica) - written) / 1e6:,.0f}"
    return [first, f"{time.monotonic() - begin:.1f}", *cost]


def measure(programs: pathlib.Path, populate: Callable[[MeshNode], None]) -> list[str]:
    with tempfile.TemporaryDirectory(prefix="meshmq-failover-") as name, contextlib.ExitStack() as stack:
        epmd_port = free_port()
        # The last one starts first: it serves EPMD, and is not killed.
        nodes = [MeshNode(pathlib.Path(name) / short, programs, short, epmd_port) for short in "abc"]
        for node in reversed(nodes):
            node.settings = SETTINGS
            stack.enter_context(node)
        for node in nodes[1:]:
            node.ctl("cluster", "join", nodes[0].name)
        cells = fail_over(nodes, populate)
    return cells


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--messages", type=int, default=5_000_000, help="of 400 bytes, for one other client")
    parser.add_argument("--sessions", type=int, default=100_000)
    parser.add_argument("--bin", type=pathlib.Path, default=ROOT / "build/release/bin")
    add_out(parser)
    options = parser.parse_args()
    names = [b"offline%d" % number for number in range(options.sessions)]
    stores: dict[str, Callable[[MeshNode], None]] = {
        "nothing": lambda node: None,
        f"{options.messages:,} messages of 400 bytes": lambda node: fill(node, options.messages, 400),
        f"{options.sessions:,} sessions": lambda node: leave_sessions(node, names),
    }
    report = Report("Failover time", ABOUT)
    report.table("also stored", "CONNACK and message", "all sessions", "CPU seconds", "MB written")
    for name, populate in stores.items():
        report.row(name, *measure(options.bin, populate))
    whole = all(getattr(options, size) == parser.get_default(size) for size in ("messages", "sessions"))
    report.write(place(options, whole))


if __name__ == "__main__":
    main()
