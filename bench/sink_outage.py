#!/usr/bin/env python3
"""A sink is down under load, and meanwhile the node with its backlog is killed for good.

usage: sink_outage.py [--seconds N] [--rate N] [--bin DIRECTORY] [--out FILE]

Three nodes with shipped settings; a rule sends every message to a webhook with one lane. Clients publish at QoS 1 on
all nodes, and reconnect to another when theirs dies. Exits with 1 if an acknowledged
message does not arrive, or if the messages of a client arrive out of order.
"""

import argparse
import contextlib
import dataclasses
import http.server
import json
import pathlib
import re
import socket
import sys
import tempfile
import threading
import time

from brokers import MeshNode, free_port, wait_until
from report import Report, add_out
from restart import ROOT, connect, kill, packet, text

CLIENTS = 30
BURST = 10
FILLER = "x" * 160


@dataclasses.dataclass
class Publisher:
    """Sends a burst and waits for its PUBACKs. After a broken connection it sends the same burst again."""

    name: str
    link: socket.socket | None = None
    acknowledged: int = 0

    def send(self, node: MeshNode) -> None:
        self.link = self.link or connect(node.port, self.name.encode())
        self.link.settimeout(60)
        for number in range(self.acknowledged, self.acknowledged + BURST):
            payload = json.dumps({"n": number, "filler": FILLER}).encode()
            head = text(b"plant/" + self.name.encode()) + bytes([0, number % 255 + 1])
            self.link.sendall(packet(0x32, head + payload))

    def confirm(self) -> None:
        missing = 4 * BURST
        while missing and self.link:
            if not (answers := self.link.recv(missing)):
                raise ConnectionError
            missing -= len(answers)
        self.acknowledged += BURST


class Receiver(http.server.ThreadingHTTPServer):
    """Expects each client's numbers in sequence."""

    def __init__(self, port: int) -> None:
        super().__init__(("127.0.0.1", port), Handler)
        self.expected: dict[str, int] = {}
        self.duplicates = self.out_of_order = 0
        self.first_at = 0.0


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    server: Receiver

    def do_POST(self) -> None:
        self.server.first_at = self.server.first_at or time.monotonic()
        for line in self.rfile.read(int(self.headers["Content-Length"])).splitlines():
            record = json.loads(line)
            expected = self.server.expected.get(record["clientid"], 0)
            self.server.duplicates += record["n"] < expected
            self.server.out_of_order += record["n"] > expected
            self.server.expected[record["clientid"]] = max(expected, record["n"] + 1)
        self.wfile.write(b"HTTP/1.1 204 No Content\r\n\r\n")

    def log_message(self, *_: object) -> None:
        pass


def lane_owner(nodes: list[MeshNode]) -> MeshNode | None:
    shown = nodes[0].ctl("--json", "sinks", "show", "out")
    owners = [one for one in re.findall(r"\{[^{}]*\}", shown) if re.search(r'"lanes":\s*1', one)]
    return next((node for node in nodes if any(node.name in one for one in owners)), None)


def publish_round(publishers: list[Publisher], nodes: list[MeshNode]) -> None:
    for index, publisher in enumerate(publishers):
        try:
            publisher.send(nodes[index % len(nodes)])
        except OSError:
            publisher.link = None
    for publisher in publishers:
        try:
            if publisher.link:
                publisher.confirm()
        except OSError:
            publisher.link = None


def run_outage(options: argparse.Namespace, nodes: list[MeshNode], report: Report) -> list[Publisher]:
    publishers = [Publisher(f"device-{index}") for index in range(CLIENTS)]
    running, victim = list(nodes), lane_owner(nodes)
    report.table("seconds", "acknowledged", *(f"{node.name[0]}: private MB" for node in nodes))
    began, samples = time.monotonic(), 0
    while (elapsed := time.monotonic() - began) < options.seconds:
        if victim is not None and victim in running and elapsed > options.seconds / 3:
            kill(victim)
            running.remove(victim)
        publish_round(publishers, running)
        acknowledged = sum(publisher.acknowledged for publisher in publishers)
        if elapsed > (samples + 0.95) * options.seconds / 10:
            samples += 1
            memory = (f"{node.private_bytes() / 1e6:.0f}" if node in running else "killed" for node in nodes)
            report.row(f"{elapsed:.0f}", f"{acknowledged:,}", *memory)
        time.sleep(max(0.0, began + acknowledged / options.rate - time.monotonic()))
    return publishers


def drain(port: int, publishers: list[Publisher], report: Report) -> bool:
    def missing() -> int:
        return sum(max(0, one.acknowledged - receiver.expected.get(one.name, 0)) for one in publishers)

    with Receiver(port) as receiver:
        began = time.monotonic()
        threading.Thread(target=receiver.serve_forever, daemon=True).start()
        while missing() and time.monotonic() < began + 180:
            time.sleep(0.1)
        receiver.shutdown()
    report.add("")
    report.text(
        f"Delivery resumed {receiver.first_at - began:.1f} s after the sink's return and ended after "
        f"{time.monotonic() - began:.0f} s. Missing: {missing()}. Gaps or reorderings: {receiver.out_of_order}. "
        f"Duplicates: {receiver.duplicates}."
    )
    return missing() == 0 and receiver.out_of_order == 0


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--seconds", type=int, default=600)
    parser.add_argument("--rate", type=int, default=1000, help="messages a second, of all clients")
    parser.add_argument("--bin", type=pathlib.Path, default=ROOT / "build/release/bin")
    add_out(parser)
    options = parser.parse_args()
    about = f"{CLIENTS} clients publish {options.rate:,} QoS 1 messages a second while the sink is down."
    about += " After a third of the time, the node with the backlog is killed."
    report = Report("A long outage of a sink", about)
    port = free_port()
    with tempfile.TemporaryDirectory(prefix="meshmq-outage-") as name, contextlib.ExitStack() as stack:
        epmd_port = free_port()
        nodes = [stack.enter_context(MeshNode(pathlib.Path(name) / one, options.bin, one, epmd_port)) for one in "abc"]
        for node in nodes[1:]:
            node.ctl("cluster", "join", nodes[0].name)
        config = {"url": f"http://127.0.0.1:{port}", "lanes": 1}
        nodes[0].ctl("resources", "create", "web_hook", "-i", "out", "-c", json.dumps(config))
        action = {"name": "data_to_webserver", "params": {"$resource": "out", "batch": "lines"}}
        sql = 'SELECT clientid, payload.n AS n, payload.filler AS filler FROM "plant/#"'
        nodes[0].ctl("rules", "create", sql, json.dumps([action]))
        wait_until(lambda: lane_owner(nodes), "a lane")
        passed = drain(port, run_outage(options, nodes, report), report)
    report.write(options.out)
    return int(not passed)


if __name__ == "__main__":
    sys.exit(main())
