#!/usr/bin/env python3
"""What stuck keys and many queues cost. The cases:

queue     the rate of the other keys of a queue while one in ten is rejected
postgres  the same for a sink at 20 ms, while one row in ten is locked; needs what sinks.py needs
memory    the growth of a node that parks --messages messages
many      the CPU time to declare and show a queue, beside one and beside 1,000
"""

import argparse
import asyncio
import contextlib
import json
import pathlib
import socket
import struct
import subprocess
import tempfile
import threading
import time
from collections.abc import Iterator

from brokers import BenchError, MeshNode, free_port, wait_until
from restart import ROOT, packet, publish_all, text
from sinks import Program, start_servers

KEYS = 100


def delayed(target: int, rtt: float) -> int:
    """The port of a proxy for `target`."""
    loop, port = asyncio.new_event_loop(), free_port()

    async def copy(source: asyncio.StreamReader, to: asyncio.StreamWriter) -> None:
        with contextlib.suppress(OSError):
            while data := await source.read(1 << 20):
                loop.call_later(rtt / 2, to.write, data)
        loop.call_later(rtt, to.close)

    async def serve(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        far_reader, far_writer = await asyncio.open_connection("127.0.0.1", target)
        await asyncio.gather(copy(reader, far_writer), copy(far_reader, writer))

    loop.run_until_complete(asyncio.start_server(serve, "127.0.0.1", port))
    threading.Thread(target=loop.run_forever, daemon=True).start()
    return port


@contextlib.contextmanager
def new_node(programs: pathlib.Path, settings: dict[str, object]) -> Iterator[MeshNode]:
    with tempfile.TemporaryDirectory(prefix="meshmq-parking-") as directory:
        node = MeshNode(pathlib.Path(directory) / "m", programs, "m", free_port())
        node.settings = settings
        with node:
            yield node


def fill(node: MeshNode, count: int) -> None:
    heads = (text(b"k/%02d" % (n % KEYS)) + struct.pack(">H", n % 65535 + 1) for n in range(count))
    publish_all(node.port, [packet(0x32, head + b"x" * 80) for head in heads], 500)


def consume(node: MeshNode, stuck: bytes, wanted: int) -> None:
    """Rejects the topics whose last character is in `stuck`, until it has accepted `wanted` messages."""
    with socket.create_connection(("127.0.0.1", node.port), 120) as link:
        link.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        link.sendall(packet(0x10, text(b"MQTT") + bytes([5, 2, 0, 0, 0]) + text(b"worker")))
        link.sendall(packet(0x82, b"\0\1\0" + text(b"$queue/jobs") + b"\1"))
        data = b""
        while wanted > 0:
            if not (more := link.recv(1 << 16)):
                raise BenchError("the consumer was disconnected")
            data, answers = data + more, []
            while len(data) > 1 and len(data) >= 2 + data[1]:  # every packet is below 128 bytes
                if data[0] >> 4 == 3:
                    answers.append(b"\x40\3" + data[8:10] + (b"\x80" if data[7] in stuck else b"\0"))
                    wanted -= data[7] not in stuck
                data = data[2 + data[1] :]
            link.sendall(b"".join(answers))


@contextlib.contextmanager
def filled_queue(programs: pathlib.Path, count: int) -> Iterator[MeshNode]:
    with new_node(programs, {}) as node:
        node.ctl("queues", "create", "jobs", "k/#", "dispatch_strategy=hash_topic", "max_deliveries=0")
        fill(node, count)
        yield node


def compare(seconds: list[float]) -> str:
    """Both times are those in which the nine healthy keys in ten were served."""
    return f"{seconds[0]:.1f} s without and {seconds[1]:.1f} s with stuck keys: {seconds[0] / seconds[1]:.0%}"


def queue_case(programs: pathlib.Path, count: int) -> str:
    seconds, cpu = [], []
    for stuck, wanted in (b"", count), (b"0", count // 10 * 9):
        with filled_queue(programs, count) as node:
            began, cpu_before = time.monotonic(), node.cpu_seconds()
            consume(node, stuck, wanted)
            seconds.append(time.monotonic() - began)
            cpu.append(node.cpu_seconds() - cpu_before)
    return f"{compare(seconds)}; in CPU time, {compare(cpu)}"


def memory_case(programs: pathlib.Path, count: int) -> str:
    with filled_queue(programs, count) as node:
        publish_all(node.port, [packet(0x32, text(b"k/ok") + b"\0\1")], 1)
        before = node.private_bytes()
        consume(node, b"0123456789", 1)
        time.sleep(2)
        parked = json.loads(node.ctl("--json", "queues", "parked", "jobs"))["messages"]
        return f"parking {parked:,} messages adds {(node.private_bytes() - before) / 1e6:.0f} MB to the queued ones"


def sink_seconds(programs: pathlib.Path, port: int, count: int, wanted: int) -> float:
    config = {"server": f"127.0.0.1:{port}", "database": "postgres", "username": "postgres", "ordering_key": "${topic}"}
    action = {"name": "data_to_pgsql", "params": {"$resource": "out", "sql": "insert into m values (${topic})"}}
    with new_node(programs, {}) as node:
        node.ctl("resources", "create", "backend_pgsql", "-i", "out", "-c", json.dumps(config), "-e", "false")
        node.ctl("rules", "create", 'SELECT topic FROM "k/#"', json.dumps([action]))
        fill(node, count)
        node.ctl("resources", "update", "out", "-e", "true")
        began = time.monotonic()
        show = "--json", "sinks", "show", "out"
        wait_until(lambda: json.loads(node.ctl(*show))["written"] >= wanted, "rows", 300, 0.2)
        return time.monotonic() - began


def postgres_case(programs: pathlib.Path, count: int) -> str:
    with tempfile.TemporaryDirectory(prefix="meshmq-parking-") as name, contextlib.ExitStack() as stack:
        root = pathlib.Path(name)
        root.chmod(0o755)
        port = start_servers(stack, root)["postgres"].split(":")[1]
        psql, far = ["psql", "-q", "-h", "127.0.0.1", "-p", port, "-U", "postgres", "-c"], delayed(int(port), 0.02)
        tables = "create table d (id text primary key); create table m (id text references d);"
        devices = f"insert into d select 'k/' || to_char(n, 'FM00') from generate_series(0, {KEYS - 1}) n"
        subprocess.run([*psql, tables + devices], check=True)
        healthy = sink_seconds(programs, far, count, count)
        lock = "set client_connection_check_interval = 200; select from d where id like '%0' for update"
        stack.enter_context(Program(root / "lock", [*psql, f"begin; {lock}", "-c", "select pg_sleep(600)"]))
        stuck = sink_seconds(programs, far, count, count // 10 * 9)
    return compare([healthy, stuck])


def many_case(programs: pathlib.Path, _: int) -> str:
    results, rounds = [], 50
    for count in 1, 1000:
        settings: dict[str, object] = {f"queue.q{n}.topic_filter": f"q{n}/#" for n in range(count)}
        with new_node(programs, settings | {"mq.max_queue_count": 2000}) as node:
            time.sleep(5)
            before = node.cpu_seconds()
            for n in range(rounds):
                node.ctl("queues", "create", f"new{n}", f"new{n}/#")
                node.ctl("queues", "show", f"new{n}")
            results.append(f"{(node.cpu_seconds() - before) * 1000 / rounds:.1f} ms beside {count}")
    return ", ".join(results) + ", including the idle time between the commands"


def main() -> None:
    cases = {"queue": queue_case, "postgres": postgres_case, "memory": memory_case, "many": many_case}
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--bin", type=pathlib.Path, default=ROOT / "build/release/bin")
    parser.add_argument("--messages", type=int, default=1_000_000)
    parser.add_argument("--only", nargs="+", choices=list(cases), default=list(cases))
    options = parser.parse_args()
    for name in options.only:
        print(f"{name}: {cases[name](options.bin, options.messages)}", flush=True)


if __name__ == "__main__":
    main()
