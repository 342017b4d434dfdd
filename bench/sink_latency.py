#!/usr/bin/env python3
"""Rows per second with which a backlog drains into PostgreSQL and MariaDB over a link with latency.

usage: sink_latency.py [--bin DIRECTORY] [--rows N] [--rtt MILLISECONDS]

Default settings, 40 clients. The time includes connecting. Needs MariaDB, and what sinks.py needs.
"""

import argparse
import asyncio
import contextlib
import json
import pathlib
import subprocess
import tempfile
import threading
import time

from brokers import MeshNode, free_port, wait_until
from restart import ROOT, connect
from sinks import SQL, Program, message, start_servers

CLIENTS = 40
INSERT = "insert into r (c, t, h, n) values (${clientid}, ${temp}, ${hum}, ${n})"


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


def start_mariadb(stack: contextlib.ExitStack, root: pathlib.Path) -> int:
    port = free_port()
    options = ["--no-defaults", f"--datadir={root}/mariadb-data", f"--tmpdir={root}", "--user=root"]
    install = ["mariadb-install-db", *options, "--force", "--auth-root-authentication-method=normal"]
    subprocess.run(install, check=True, capture_output=True)
    listen = [f"--port={port}", "--bind-address=127.0.0.1", "--socket=socket", "--skip-name-resolve"]
    stack.enter_context(Program(root / "mariadb", ["/usr/sbin/mariadbd", *options, *listen]))
    table = "create database mqtt; create table mqtt.r (c text, t real, h real, n int)"
    create = ["mariadb", "--no-defaults", "-h127.0.0.1", f"-P{port}", "-uroot", "-e", table]
    wait_until(lambda: subprocess.run(create, capture_output=True, check=False).returncode == 0, "MariaDB")
    return port


def rows_per_second(node: MeshNode, driver: str, config: dict[str, str], each: int) -> float:
    node.ctl("resources", "create", f"backend_{driver}", "-i", "out", "-c", json.dumps(config))
    node.ctl("resources", "update", "out", "-e", "false")
    action = {"name": f"data_to_{driver}", "params": {"$resource": "out", "sql": INSERT}}
    node.ctl("rules", "create", SQL, json.dumps([action]))
    for client in range(CLIENTS):
        with connect(node.port, b"device-%d" % client) as link, link.makefile("rb") as acknowledgements:
            link.sendall(b"".join(map(message, range(each))))
            acknowledgements.read(4 * each)
    node.ctl("resources", "update", "out", "-e", "true")
    began, written = time.monotonic(), 0
    while written < each * CLIENTS and time.monotonic() < began + 30:
        time.sleep(0.1)
        written = json.loads(node.ctl("--json", "sinks", "show", "out"))["written"]
    return written / (time.monotonic() - began)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--bin", type=pathlib.Path, default=ROOT / "build/release/bin")
    parser.add_argument("--rows", type=int, default=60_000)
    parser.add_argument("--rtt", type=float, default=50)
    options = parser.parse_args()
    with tempfile.TemporaryDirectory(prefix="meshmq-sinks-") as name, contextlib.ExitStack() as stack:
        root = pathlib.Path(name)
        root.chmod(0o755)
        postgres = int(start_servers(stack, root)["postgres"].split(":")[1])
        servers = ("pgsql", postgres, "postgres", "postgres"), ("mysql", start_mariadb(stack, root), "mqtt", "root")
        for driver, port, database, user in servers:
            address = f"127.0.0.1:{delayed(port, options.rtt / 1000)}"
            config = {"server": address, "database": database, "username": user}
            with MeshNode(root / driver, options.bin, driver, free_port()) as node:
                print(f"{driver}: {rows_per_second(node, driver, config, options.rows // CLIENTS):,.0f} rows/s")


if __name__ == "__main__":
    main()
