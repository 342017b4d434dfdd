#!/usr/bin/env python3
"""What backends of access cost: a storm of clients against a slow PostgreSQL, PUBLISH with acl_req, memory.

usage: access.py [--bin DIRECTORY] [--out FILE]

Updates RESULTS.md.
"""

import argparse
import collections
import concurrent.futures
import contextlib
import dataclasses
import http.server
import json
import math
import os
import pathlib
import resource
import selectors
import socket
import statistics
import struct
import subprocess
import tempfile
import threading
import time
from collections.abc import Iterator
from multiprocessing import Event, Process, SimpleQueue, synchronize

from brokers import BenchError, MeshNode, free_port, wait_until
from report import ROOT, Report, add_out, place
from restart import connect, packet, text

CLIENTS, QUERY_SECONDS, RETRY_SECONDS = 10_000, 0.05, 1
DEFAULT_CONN_RATE, DEFAULT_POOL, LARGE_POOL = 10_000, 8, 64
ROUNDS, STORM_ROUNDS, LONG_STORM_SECONDS = 3, 5, 30
SO_TIMESTAMPNS, TIMESPEC = 35, struct.Struct("ll")
*OTHER_CORES, NODE_CORE = sorted(os.sched_getaffinity(0))
Settings = dict[str, object]
ONE_WORKER: Settings = {"node.workers": 1}


@contextlib.contextmanager
def node_with(programs: pathlib.Path, settings: Settings) -> Iterator[MeshNode]:
    with tempfile.TemporaryDirectory(prefix="meshmq-access-") as name:
        node = MeshNode(pathlib.Path(name) / "node", programs, "access", free_port())
        node.settings = {"listener.tcp.external.max_conn_rate": DEFAULT_CONN_RATE, **settings}
        with node:
            yield node


def pin(pid: int, cores: list[int]) -> None:
    """Threads and processes that are started later inherit the cores."""
    for thread in os.listdir(f"/proc/{pid}/task"):
        with contextlib.suppress(ProcessLookupError):
            os.sched_setaffinity(int(thread), cores or [NODE_CORE])


def give_way() -> None:
    """The calling thread runs only when no other wants its core."""
    os.sched_setscheduler(0, os.SCHED_IDLE, os.sched_param(0))


@contextlib.contextmanager
def slow_postgres() -> Iterator[Settings]:
    """Keys for a database in which each user's password is the name."""
    programs, port = max(pathlib.Path("/usr/lib/postgresql").glob("*/bin")), str(free_port())
    as_user = ["unshare", "--map-user=65534", "--map-group=65534"] if os.geteuid() == 0 else []
    with tempfile.TemporaryDirectory(prefix="meshmq-access-") as data:
        subprocess.run([*as_user, programs / "initdb", "--no-sync", "-Ubench", data], capture_output=True, check=True)
        where = ["-h", "127.0.0.1", "-p", port]
        command = [*as_user, str(programs / "postgres"), "-D", data, "-k", data, "-N", str(3 * LARGE_POOL), *where]
        with subprocess.Popen(command, stderr=subprocess.DEVNULL) as server:
            try:
                wait_until(lambda: subprocess.call([programs / "pg_isready", "-q", *where]) == 0, "PostgreSQL answers")
                pin(server.pid, OTHER_CORES)
                yield {
                    "auth.pgsql.server": f"127.0.0.1:{port}",
                    "auth.pgsql.username": "bench",
                    "auth.pgsql.database": "postgres",
                    "auth.pgsql.password_hash": "plain",
                    "auth.pgsql.auth_query": f"select cast('%u' as text) from pg_sleep({QUERY_SECONDS})",
                }
            finally:
                server.terminate()


class Agreeing(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_POST(self) -> None:
        self.rfile.read(int(self.headers["content-length"]))
        body = b'{"acl": {"all": ["bench/#"]}}' if self.path == "/rules" else b""
        self.wfile.write(b"HTTP/1.1 200 OK\r\nContent-Length: %d\r\n\r\n%s" % (len(body), body))


def echo_until(port: int, stop: synchronize.Event, results: "SimpleQueue[list[float]]") -> None:
    """A connected client's messages to itself, in a process of its own; tells their times in ms.

    The kernel says when an echo came: this process may have to wait for its core, which is no delay of the node's.
    """
    times: list[float] = []
    message = packet(0x30, text(b"echo"))
    with connect(port, b"echo") as client:
        client.sendall(packet(0x82, b"\0\1" + text(b"echo") + b"\0"))
        client.recv(5)
        client.setsockopt(socket.SOL_SOCKET, SO_TIMESTAMPNS, 1)
        results.put([])
        while not stop.wait(0.001):
            start = time.time_ns()
            client.sendall(message)
            for _, _, arrival in client.recvmsg(len(message), socket.CMSG_SPACE(TIMESPEC.size))[1]:
                seconds, nanoseconds = TIMESPEC.unpack(arrival)
                times.append((seconds * 10**9 + nanoseconds - start) / 1e6)
    results.put(times)


@contextlib.contextmanager
def probing(port: int, times: list[float]) -> Iterator[None]:
    stop = Event()
    results: SimpleQueue[list[float]] = SimpleQueue()
    Process(target=echo_until, args=(port, stop, results), daemon=True).start()
    results.get()
    yield
    stop.set()
    times += results.get()


def all_come_in(port: int, names: int, sockets: contextlib.ExitStack) -> int:
    """Returns how often a client was told to try again."""
    due, refusals = collections.deque((0.0, number) for number in range(CLIENTS)), 0
    waiting = sockets.enter_context(selectors.DefaultSelector())
    while due or waiting.get_map():
        while due and due[0][0] <= time.monotonic():
            number = due.popleft()[1]
            name = text(b"u%d" % (number % names))
            client = sockets.enter_context(socket.create_connection(("127.0.0.1", port), 60))
            client.sendall(packet(0x10, text(b"MQTT") + b"\4\xc2\0\0" + text(b"c%d" % number) + name + name))
            waiting.register(client, selectors.EVENT_READ, (client, number))
        for key, _ in waiting.select(0.01):
            client, number = waiting.unregister(key.fd).data
            if (answer := client.recv(4)) == b"\x20\2\0\0":
                continue
            refusals += 1
            if answer != b"\x20\2\0\3" or refusals > 20 * CLIENTS:
                raise BenchError(f"refusal {refusals}: {answer!r}")
            client.close()
            due.append((time.monotonic() + RETRY_SECONDS, number))
    return refusals


@dataclasses.dataclass
class Storm:
    seconds: float = 0
    refusals: int = 0
    queries: int = 0
    here: list[float] = dataclasses.field(default_factory=list)
    beside: list[float] = dataclasses.field(default_factory=list)


def storm(programs: pathlib.Path, settings: Settings, names: int) -> Storm:
    """Without names nobody comes."""
    seen = Storm()
    with contextlib.ExitStack() as sockets:
        node = sockets.enter_context(node_with(programs, settings | ONE_WORKER))
        idle = sockets.enter_context(node_with(programs, {}))
        pin(node.pid, [NODE_CORE])
        for pid in (idle.pid, os.getpid()):
            pin(pid, OTHER_CORES)
        sockets.callback(pin, os.getpid(), [*OTHER_CORES, NODE_CORE])
        script = sockets.enter_context(concurrent.futures.ThreadPoolExecutor(1, initializer=give_way))
        with probing(node.port, seen.here), probing(idle.port, seen.beside):
            start = time.perf_counter()
            if names:
                seen.refusals = script.submit(all_come_in, node.port, names, sockets).result()
            else:
                time.sleep(2)
            seen.seconds = time.perf_counter() - start
        seen.queries = node.number("metrics", "auth.pgsql.queries") if settings else 0
    return seen


def p99_of(rounds: list[list[float]]) -> str:
    each = [statistics.quantiles(times, n=100, method="inclusive")[98] for times in rounds]
    spread = f" ({min(each):.2f} to {max(each):.2f})" if len(each) > 1 else ""
    return f"{statistics.median(each):.2f}{spread}; {max(max(times) for times in rounds):.1f}"


def storm_row(programs: pathlib.Path, settings: Settings, names: int, needed: float = 0) -> list[str]:
    """A storm of a second has a thousand echoes, so one pause of the machine decides its p99: it is repeated."""
    rounds = [storm(programs, settings, names) for _ in range(STORM_ROUNDS if needed < LONG_STORM_SECONDS else 1)]
    middle = sorted(rounds, key=lambda one: one.seconds)[len(rounds) // 2]
    return [
        *([f"{middle.queries:,}", f"{needed:.2f} s"] if settings else ["", ""]),
        *([f"{middle.seconds:.2f} s", f"{middle.refusals:,}"] if names else ["", ""]),
        p99_of([one.here for one in rounds]),
        p99_of([one.beside for one in rounds]),
    ]


def storms(report: Report, programs: pathlib.Path) -> None:
    report.section(
        f"A storm of {CLIENTS:,} clients",
        f"""Each PostgreSQL query sleeps {QUERY_SECONDS * 1000:.0f} ms. Settings are the defaults, with a pool of
        {DEFAULT_POOL} unless the row says otherwise. Clients connect as fast as one script can; a refused client
        retries after {RETRY_SECONDS} s. The node has one core to itself, and one worker. Everything else shares the
        other cores, with the script at the lowest priority. The last two columns show the latency of a client that
        repeatedly sends itself a message with a pause of 1 ms (and costs one query), and of a control client that does
        the same on an idle node. Both are timed until the kernel has the echo. The values, in ms, are the median p99 of
        {STORM_ROUNDS} rounds (with minimum and maximum), and the slowest echo. A storm of {LONG_STORM_SECONDS} s or
        more has one round.""",
    )
    report.table("storm", "queries", "database time", "all connected after", "retries", "connected client", "control")
    report.row("none", *storm_row(programs, {}, 0))
    report.row("without a backend", *storm_row(programs, {}, 1))
    with slow_postgres() as keys:
        for names, pool in ((10, 0), (1000, 0), (CLIENTS, LARGE_POOL), (CLIENTS, 0)):
            title = f"{names:,} user names" + (f", pool of {pool}" if pool else "")
            needed = math.ceil(names / (pool or DEFAULT_POOL)) * QUERY_SECONDS
            report.row(title, *storm_row(programs, keys | ({"auth.pgsql.pool": pool} if pool else {}), names, needed))


def load(programs: pathlib.Path, settings: Settings, *words: object) -> dict[str, float]:
    with node_with(programs, settings) as node:
        command = [programs / "meshmq_bench", *words, "-p", node.port, "--pid", node.pid, "--topic-prefix", "bench"]
        return json.loads(subprocess.check_output([*map(str, command), "--json"]))


def publishing(report: Report, programs: pathlib.Path, url: str) -> None:
    asked: Settings = {"auth.http.acl_req.url": url}
    kinds: dict[str, Settings] = {
        "no backend": {},
        "ACL returned at CONNECT": {"auth.http.auth_req.url": f"{url}/rules"},
        "`acl_req`": asked,
        "`acl_req`, `enable_acl_cache = off`": asked | {"enable_acl_cache": "off"},
    }
    report.section("PUBLISH", f"20 pairs at QoS 0, median of {ROUNDS} rounds. The HTTP service is in Python.")
    report.table("access", "messages per CPU-second of the node", "against no backend", "bytes of an idle client")
    pairs = ("p2p", "-c", 20, "-q", 0, "--window", 100, "-d", 1.5)
    rounds = [[load(programs, one, *pairs) for one in kinds.values()] for _ in range(ROUNDS)]
    speeds = [statistics.median(run["deliveries_per_cpu_second"] for run in runs) for runs in zip(*rounds, strict=True)]
    for (title, settings), speed in zip(kinds.items(), speeds, strict=True):
        idle = load(programs, settings | {"auth.cache.max_entries": 0}, "connect", "-c", 3000)
        report.row(title, f"{speed:,.0f}", f"{speed / speeds[0]:.3f}", f"{idle['broker_bytes_per_connection']:,.0f}")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--bin", type=pathlib.Path, default=ROOT / "build/release/bin")
    add_out(parser)
    options = parser.parse_args()
    files_max = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (files_max, files_max))
    report = Report("Authentication backends", "One node shares the machine with its backends and its clients.")
    storms(report, options.bin)
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Agreeing) as service:
        service.socket.listen(128)
        threading.Thread(target=service.serve_forever, daemon=True).start()
        publishing(report, options.bin, f"http://127.0.0.1:{service.server_port}")
        service.shutdown()
    report.write(place(options))


if __name__ == "__main__":
    main()
