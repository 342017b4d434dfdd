#!/usr/bin/env python3
"""What durable sessions cost: on disk, in memory, and with mosquitto that saves after every change.

usage: durable.py [--bin DIRECTORY] [--out FILE]

Writes bench/DURABLE.md.
"""

import argparse
import concurrent.futures
import contextlib
import json
import pathlib
import re
import socket
import struct
import subprocess
import tempfile
import time
from collections.abc import Callable, Iterator

from brokers import Broker, MeshNode, Mosquitto, free_port
from report import ROOT, Report, add_out, place
from restart import PAYLOAD, connect, kill, packet, publish_all, text, timed

KINDS = ("disk", "memory", "mosquitto")
RESTORED_SESSIONS = 100_000
LOST_SESSIONS = 10_000
LOST_MESSAGES = 5


@contextlib.contextmanager
def started(kind: str, programs: pathlib.Path) -> Iterator[MeshNode | Mosquitto]:
    broker: MeshNode | Mosquitto
    with tempfile.TemporaryDirectory(prefix="meshmq-durable-") as name:
        directory = pathlib.Path(name) / kind
        if kind == "mosquitto":
            broker = Mosquitto(directory)
            broker.persistence = (
                f"persistence true\npersistence_location {directory}/\nautosave_on_changes true\nautosave_interval 1"
            )
        else:
            broker = MeshNode(directory, programs, kind, free_port())
            broker.settings = {"zone.external.session_store": kind, "zone.external.max_mqueue_len": 0}
        with broker:
            yield broker


def put_to_sleep(broker: Broker, topics: list[bytes]) -> None:
    """A session for each topic; a hundred share one write of the disk."""
    for first in range(0, len(topics), 100):
        clients = [connect(broker.port, b"c%d" % n, clean=False) for n in range(first, min(first + 100, len(topics)))]
        for client, topic in zip(clients, topics[first : first + 100], strict=True):
            client.sendall(packet(0x82, b"\0\1" + text(topic) + b"\1"))
        for client in clients:
            client.recv(5)
            client.sendall(b"\xe0\0")
        for client in clients:
            client.recv(1)
            client.close()


def publishes(topics: list[bytes]) -> list[bytes]:
    return [packet(0x32, text(topic) + struct.pack(">H", n % 65535 + 1) + PAYLOAD) for n, topic in enumerate(topics)]


def written(broker: Broker) -> int:
    return int(re.findall(r"\nwrite_bytes: (\d+)", pathlib.Path(f"/proc/{broker.pid}/io").read_text())[0])


def sleeping(broker: Broker, sessions: int, count: int, window: int) -> tuple[float, float]:
    put_to_sleep(broker, [b"t"] * sessions)
    before = written(broker)
    seconds = publish_all(broker.port, publishes([b"t"] * count), window)
    return count / seconds, (written(broker) - before) / count


def connected(broker: Broker, programs: pathlib.Path, qos: int, clean: bool) -> tuple[float, float]:
    put_to_sleep(broker, [b"elsewhere"])
    before = written(broker)
    command = [programs / "meshmq_bench", "p2p", "-c", 20, "-q", qos, "--window", 20, "-d", 2, "--clean", int(clean)]
    done = subprocess.run([*map(str, command), "-p", str(broker.port), "--json"], capture_output=True, check=True)
    result = json.loads(done.stdout)
    return result["delivered"] / result["seconds"], (written(broker) - before) / result["delivered"]


def compare(report: Report, programs: pathlib.Path) -> None:
    loads: dict[str, Callable[[Broker], tuple[float, float]]] = {
        "QoS 1 to a sleeping session, window 1": lambda broker: sleeping(broker, 1, 2000, 1),
        "QoS 1 to a sleeping session, window 100": lambda broker: sleeping(broker, 1, 4000, 100),
        "QoS 1 to 1,000 sleeping sessions, window 1": lambda broker: sleeping(broker, 1000, 100, 1),
        "20 connected pairs, QoS 1, window 20": lambda broker: connected(broker, programs, 1, False),
        "20 connected pairs, QoS 2, window 20": lambda broker: connected(broker, programs, 2, False),
        "20 clean pairs beside a sleeping session, QoS 1": lambda broker: connected(broker, programs, 1, True),
    }
    report.table("messages a second (bytes written for each)", *KINDS, "disk / memory", "disk / mosquitto")
    for title, load in loads.items():
        figures = []
        for kind in KINDS:
            with started(kind, programs) as broker:
                figures.append(load(broker))
        ratios = [f"{figures[0][0] / rate:.2f}" for rate, _ in figures[1:]]
        report.row(title, *(f"{rate:,.0f} ({size:,.0f})" for rate, size in figures), *ratios)


def restore(report: Report, programs: pathlib.Path) -> None:
    report.section("Start after kill -9")
    report.table(f"{RESTORED_SESSIONS:,} sessions", "until clients are accepted")
    topics = [b"s/%d" % n for n in range(RESTORED_SESSIONS)]
    with started("disk", programs) as node:
        put_to_sleep(node, topics)
        for messages in (0, 10):
            publish_all(node.port, publishes(topics * messages), 100)
            kill(node)
            report.row(f"with {messages} messages each", f"{timed(node.start):.2f} s")


def time_to_queue(port: int, number: int) -> float:
    """Seconds from connecting until the whole queue has come; infinite without the session."""
    began = time.monotonic()
    with socket.create_connection(("127.0.0.1", port), 20) as client:
        client.sendall(packet(0x10, text(b"MQTT") + bytes([4, 0, 0, 0]) + text(b"c%d" % number)))
        stream = client.makefile("rb")
        if stream.read(4)[2:] != b"\1\0":
            return float("inf")
        size = sum(map(len, publishes([b"s/%d" % number] * LOST_MESSAGES)))
        return time.monotonic() - began if len(stream.read(size)) == size else float("inf")


def lose_node(report: Report, programs: pathlib.Path) -> None:
    report.section("A node of three is lost")
    topics = [b"s/%d" % n for n in range(LOST_SESSIONS)]
    with contextlib.ExitStack() as stack:
        directory, epmd = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory())), free_port()
        *others, home = nodes = [MeshNode(directory / name, programs, name, epmd) for name in "abc"]
        for node in nodes:
            stack.enter_context(node)
        for node in others:
            node.ctl("cluster", "join", home.name)
        put_to_sleep(home, topics)
        publish_all(home.port, publishes(topics * LOST_MESSAGES), 100)
        kill(home)
        with concurrent.futures.ThreadPoolExecutor(200) as clients:
            times = sorted(clients.map(lambda n: time_to_queue(others[n % 2].port, n), range(LOST_SESSIONS)))
    report.table("from CONNECT to the whole queue, 200 clients at a time", "median", "99 %", "all")
    shares = (f"{times[int(share * LOST_SESSIONS) - 1]:.2f} s" for share in (0.5, 0.99, 1))
    report.row(f"{LOST_SESSIONS:,} sessions with {LOST_MESSAGES} messages each, right after the kill", *shares)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--bin", type=pathlib.Path, default=ROOT / "build/release/bin")
    add_out(parser)
    options = parser.parse_args()
    about = f"One node, one round, 100 bytes, MQTT 3.1.1; mosquitto {Mosquitto.version()} with `autosave_on_changes`."
    report = Report("Durable sessions", about)
    compare(report, options.bin)
    restore(report, options.bin)
    lose_node(report, options.bin)
    report.write(place(options, "DURABLE.md"))


if __name__ == "__main__":
    main()
