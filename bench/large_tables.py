#!/usr/bin/env python3
"""The longest step of a node's event loops while it lists, exports, imports and replicates large tables.

usage: large_tables.py [--rows N] [--per-client N] [--only REGEX] [--bin DIRECTORY] [--out FILE]

A node gets --rows each of retained messages, users and subscriptions. The requests are every GET route of its OpenAPI
document and every listing command of its help. A step's CPU time is what the node logs, from 20 ms on.
Two more nodes then move, end, promote and discard sessions with a tenth of the rows (--only sessions).
Exits with 1 if a step takes 20 ms, or an export or import 100 MB beyond the data.
"""

import argparse
import base64
import collections
import concurrent.futures
import contextlib
import functools
import http.client
import json
import pathlib
import re
import socket
import sys
import tempfile
import time
import urllib.parse
from collections.abc import Callable, Iterator

from backlog import growth, status_bytes
from brokers import BenchError, MeshNode, free_port, wait_until
from report import Report, add_out
from restart import ROOT, connect, packet, text

PATIENCE = 600
BACKUP_BYTES_MAX = 100e6
TOPIC = "commands/0/0"
SLOW_STEP = re.compile(r"Slow step in the ([\w ]+) loop: (.*) took (\d+) ms")
LISTING_WORDS = {"list", "lists", "show", "match", "topics", "info", "stats", "metrics", "verify"}
Operation = tuple[str, Callable[[], object]]


def get(node: MeshNode, target: str) -> bytes:
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", node.api_port, timeout=PATIENCE)) as connection:
        login = base64.b64encode(b"admin:public").decode()
        connection.request("GET", target, headers={"Authorization": f"Basic {login}"})
        response = connection.getresponse()
        body = response.read()
    if response.status in (401, 403, 500, 503, 504) or b'"unanswered":["' in body:
        raise BenchError(f"GET {target}: {response.status} {body[:200]!r}")
    return body


def receive(client: socket.socket, size: int) -> None:
    client.settimeout(PATIENCE)
    while size > 0:
        piece = client.recv(min(size, 1 << 20))
        if not piece:
            raise BenchError("the node closed a connection")
        size -= len(piece)


def send_subscribe(client: socket.socket, filters: list[bytes]) -> None:
    client.sendall(packet(0x82, b"\0\1" + b"".join(text(one) + b"\0" for one in filters)))


def subscribe(client: socket.socket, filters: list[bytes]) -> None:
    send_subscribe(client, filters)
    receive(client, len(packet(0x90, bytes(2 + len(filters)))))


def retained(number: int) -> bytes:
    return packet(0x31, text(b"state/%09d/on" % number) + bytes(32))


def fill_retained(node: MeshNode, rows: int) -> None:
    with connect(node.port, b"publisher") as client:
        for first in range(0, rows, 1000):
            client.sendall(b"".join(map(retained, range(first, min(rows, first + 1000)))))
            subscribe(client, [b"barrier"])


def fill_users(node: MeshNode, rows: int) -> None:
    user = '{"login":"user%d","type":"username","password_hash":"plain$$c2VjcmV0"}'
    path = node.directory / "users.json"
    path.write_text('{"product":"meshmq","auth_mnesia":[' + ",".join(user % n for n in range(rows)) + "]}")
    node.ctl("data", "import", str(path))


def fill_subscriptions(node: MeshNode, rows: int, per_client: int) -> None:
    """Of offline sessions. Every other filter has a wildcard. Concurrent clients share their commits."""

    def add(first: int) -> None:
        device, count = first // per_client, min(per_client, rows - first)
        with connect(node.port, b"device%d" % device, clean=False) as client:
            subscribe(client, [b"commands/%d/%d" % (device, n) + b"/#" * (n % 2) for n in range(count)])

    with concurrent.futures.ThreadPoolExecutor(max(1, min(100, 2500 // per_client))) as pool:
        list(pool.map(add, range(0, rows, per_client)))


def routes(node: MeshNode, rows: int) -> Iterator[Operation]:
    """Paged routes are also asked for their last page. An object that does not exist is a valid answer."""
    values = {"node": node.name, "clientid": "device0", "username": "user0", "topic": TOPIC}
    values["id"] = "password_based:built_in_database"
    for path, methods in json.loads(get(node, "/api/v4/openapi.json"))["paths"].items():
        if "get" not in methods:
            continue
        target = re.sub(r"\{(\w+)\}", lambda name: urllib.parse.quote(values.get(name[1], "none"), safe=""), path)
        names = {one["name"] for one in methods["get"].get("parameters", []) if one["in"] == "query"}
        queries = [""] + [f"?{name}={TOPIC}" for name in sorted(names) if re.search("topic|like", name)]
        queries += [f"?{p}limit=100&{p}page={max(1, rows // 100)}" for p in ("", "_") if f"{p}page" in names]
        for query in queries:
            yield f"GET {path}{query}", functools.partial(get, node, target + query)


def commands(node: MeshNode) -> Iterator[Operation]:
    for usage in re.findall(r"^(\w.*?) +# ", node.ctl("help"), re.MULTILINE):
        line = re.sub(r" \[.*", "", usage).replace("<Topic>", TOPIC).replace("<ClientId>", "device0")
        if "<" not in line and LISTING_WORDS.intersection(line.split()[1:]):
            yield line, functools.partial(node.ctl, *line.split())


def read_retained(node: MeshNode, filters: list[bytes], messages: int) -> None:
    with connect(node.port, b"reader") as client:
        subscribe(client, filters)
        receive(client, messages * len(retained(0)))


def abandon(node: MeshNode, filters: list[bytes]) -> None:
    with connect(node.port, b"impatient") as client:
        send_subscribe(client, filters)
        time.sleep(1)


def subscribe_and_unsubscribe(node: MeshNode, pattern: bytes) -> None:
    filters = [pattern % number for number in range(50_000)]
    with connect(node.port, b"greedy") as client:
        subscribe(client, filters)
        node.ctl("subscriptions", "show", "greedy")
        client.sendall(packet(0xA2, b"\0\2" + b"".join(map(text, filters))))
        receive(client, 4)


def wait_for_rows(node: MeshNode, rows: int, *counters: str) -> None:
    def complete() -> bool:
        return all(node.number("stats", f"{name}.count") >= rows for name in counters)

    wait_until(complete, f"{node.name} has all rows", PATIENCE, pause=0.5)


def import_export(source: MeshNode, target: MeshNode, rows: int) -> None:
    target.ctl("data", "import", str(max((source.directory / "data/backup").glob("*.json"))))
    wait_for_rows(target, rows, "retained")


def join(node: MeshNode, member: MeshNode, rows: int) -> None:
    node.ctl("cluster", "join", member.name)
    wait_for_rows(node, rows, "retained", "routes")


def fill_session(node: MeshNode, client_id: bytes, pattern: bytes, count: int) -> None:
    with connect(node.port, client_id, clean=False) as client:
        for first in range(0, count, 5000):
            subscribe(client, [pattern % number for number in range(first, min(count, first + 5000))])


def wait_for_count(node: MeshNode, name: str, count: int) -> None:
    wait_until(lambda: node.number("stats", f"{name}.count") == count, f"{count} {name}", PATIENCE, pause=0.5)


def session_operations(nodes: list[MeshNode], count: int) -> Iterator[Operation]:
    """A sequence on two empty nodes. `nodes` holds those that run."""
    stays, fails = nodes

    def reconnect(clean: bool, emptied: MeshNode) -> None:
        connect(stays.port, b"gateway", clean=clean).close()
        wait_for_count(emptied, "subscriptions", 0)

    def crash() -> None:
        nodes.remove(fails)
        fails.process.kill()
        fails.process.wait()

    def promote() -> None:
        crash()
        wait_until(lambda: "Failover: promoted" in stays.log_path.read_text(), "failover", PATIENCE, pause=0.5)

    def discard() -> None:
        fails.start()
        nodes.append(fails)

    def remove() -> None:
        crash()
        stays.ctl("cluster", "force-leave", fails.name)
        time.sleep(3)

    fails.ctl("cluster", "join", stays.name)
    yield "fill one session", lambda: fill_session(fails, b"gateway", b"device/%d/state", count)
    yield f"move a session with {count:,} subscriptions", lambda: reconnect(False, fails)
    yield "end that session", lambda: reconnect(True, stays)
    yield "fill one member", lambda: fill_session(fails, b"gateway", b"$share/g/device/%d", count)
    yield f"move a member of {count:,} groups", lambda: reconnect(False, fails)
    yield "end that member", lambda: reconnect(True, stays)
    yield "fill sessions", lambda: fill_subscriptions(fails, count, 1)
    yield f"promote {count:,} sessions", promote
    yield "restart and discard them", discard
    with connect(fails.port, b"member") as member:
        for first in range(0, count, 1000):
            subscribe(member, [b"$share/g/jobs/%d" % number for number in range(first, min(count, first + 1000))])
        yield f"remove a member with {count:,} groups", remove


class Meter:
    """Runs operations, and reports those that take noticeable time or memory."""

    def __init__(self, nodes: list[MeshNode], report: Report) -> None:
        self.nodes, self.report = nodes, report
        self.seen = collections.Counter[MeshNode]()
        self.count = self.failures = 0
        self.longest_ms = 0.0

    def slow_steps(self) -> Iterator[tuple[int, str]]:
        for node in self.nodes:
            peaks = re.findall(rb"^meshmq_loop_longest_step_seconds\S* (.*)", get(node, "/metrics"), re.MULTILINE)
            self.longest_ms = max(self.longest_ms, *(1000 * float(peak) for peak in peaks))
            steps = SLOW_STEP.findall(node.log_path.read_text())
            yield from ((int(ms), f"{node.name[0]}, {loop}: {name}") for loop, name, ms in steps[self.seen[node]:])
            self.seen[node] = len(steps)

    def run(self, name: str, operation: Callable[[], object]) -> None:
        for node in self.nodes:
            growth(node, 0)
        before = [status_bytes(node, "VmRSS") for node in self.nodes]
        began = time.monotonic()
        operation()
        seconds = time.monotonic() - began
        time.sleep(min(seconds, 0.5))  # the log is written by another thread
        adds_data = name.startswith(("fill", "data import", "cluster join", "move", "promote", "restart"))
        data = [status_bytes(node, "VmRSS") for node in self.nodes] if adds_data else before
        extra = max(map(growth, self.nodes, data))
        slow = sorted(self.slow_steps())
        self.count += 1
        self.failures += bool(slow) or (name.startswith("data ") and extra > BACKUP_BYTES_MAX)
        if slow or seconds >= 0.25 or extra >= 10e6:
            longest = "{} ms ({})".format(*slow[-1]) if slow else ""
            self.report.row(f"`{name}`", f"{seconds:.1f}", f"{extra / 1e6:.0f}", len(slow), longest)


def measure(options: argparse.Namespace, meter: Meter) -> None:
    (node, restored, joiner), rows = meter.nodes, options.rows
    meter.run("fill retained messages", lambda: fill_retained(node, rows))
    meter.run("fill users", lambda: fill_users(node, rows))
    meter.run("fill subscriptions", lambda: fill_subscriptions(node, rows, options.per_client))
    wait_for_rows(node, rows, "retained", "subscriptions")
    operations: list[Operation] = [
        *routes(node, rows),
        *commands(node),
        ("SUBSCRIBE to everything", lambda: read_retained(node, [b"#"], rows)),
        ("SUBSCRIBE with 10 scans that find nothing", lambda: read_retained(node, [b"state/+/off"] * 10, 0)),
        ("SUBSCRIBE to everything, then leave", lambda: read_retained(node, [b"#"] * 3, 1)),
        ("SUBSCRIBE with 50,000 scans, then leave", lambda: abandon(node, [b"state/+/off"] * 50_000)),
        ("SUBSCRIBE and UNSUBSCRIBE of 50,000 filters", lambda: subscribe_and_unsubscribe(node, b"new/%d/+")),
        ("SUBSCRIBE and UNSUBSCRIBE of 50,000 groups", lambda: subscribe_and_unsubscribe(node, b"$share/%d/t")),
        ("data export", lambda: node.ctl("data", "export")),
        ("data import", lambda: import_export(node, restored, rows)),
        ("cluster join", lambda: join(joiner, node, rows)),
        ("retainer clean", lambda: node.ctl("retainer", "clean")),
    ]
    for name, operation in operations:
        if re.search(options.only, name):
            meter.run(name, operation)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--rows", type=int, default=1_000_000)
    parser.add_argument("--per-client", type=int, default=50, help="subscriptions of each client")
    parser.add_argument("--only", default="", metavar="REGEX", help="the operations to run after filling")
    parser.add_argument("--bin", type=pathlib.Path, default=ROOT / "build/release/bin")
    add_out(parser)
    options = parser.parse_args()
    if options.rows < 1 or not 1 <= options.per_client <= 30_000:
        parser.error("--rows must be at least 1, and --per-client from 1 to 30,000")
    report = Report("Large tables", f"""Node a has {options.rows:,} each of retained messages, users and subscriptions
        ({options.per_client} per client). Node b imports its export, and node c joins it. Memory is the peak of
        resident memory beyond the data. Operations below 0.25 s and 10 MB without a slow step are omitted.""")
    report.table("Operation", "Seconds", "Memory, MB", "Steps of 20 ms or more", "Longest")
    with tempfile.TemporaryDirectory(prefix="meshmq-tables-") as name, contextlib.ExitStack() as stack:
        epmd_port = free_port()

        def start(short: str) -> MeshNode:
            node = MeshNode(pathlib.Path(name) / short, options.bin, short, epmd_port)
            node.settings = {"log.level": "info"}
            stack.enter_context(node)
            stack.callback(lambda: node.process.kill())  # a clean stop would hand all sessions over
            return node

        meter = Meter([], report)
        if options.only != "sessions":
            meter.nodes = [start(short) for short in "abc"]
            measure(options, meter)
        if re.search(options.only, "sessions"):
            meter.nodes = [start(short) for short in "de"]
            for title, operation in session_operations(meter.nodes, max(1, options.rows // 10)):
                meter.run(title, operation)
    report.add("")
    report.text(f"""{meter.failures} of {meter.count} operations exceed a limit. The longest step took
        {meter.longest_ms:.0f} ms of CPU time.""")
    report.write(options.out)
    return int(meter.failures > 0 or meter.longest_ms >= 20)


if __name__ == "__main__":
    sys.exit(main())
