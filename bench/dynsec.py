#!/usr/bin/env python3
"""What a login and a createClient cost in dynamic security with few and with many clients, beside mosquitto.

Updates RESULTS.md.
"""

import argparse
import base64
import contextlib
import glob
import hashlib
import itertools
import json
import pathlib
import socket
import statistics
import subprocess
import tempfile
import time
from collections.abc import Callable
from functools import partial
from typing import NamedTuple

from brokers import BenchError, Broker, free_port, wait_until
from report import Report, add_out, place
from restart import ROOT, packet, text

CONTROL = b"$CONTROL/dynamic-security/v1"
BURST = 30
ABOUT = """One node and Debian's mosquitto with its plugin start from the same `mosquitto.conf` and file, and hash with
mosquitto 2.0's 101 iterations. A login is a TCP connection with CONNECT and DISCONNECT. One client works at a time,
or {burst} in a burst. The brokers take turns, in {rounds} rounds of logins and 3 of `createClient`. The figures are the
medians of the rounds, in milliseconds: the CPU time of all the broker's threads for one operation, and its latency."""


class Cost(NamedTuple):
    cpu_ms: float
    latency_ms: float


def document(count: int) -> dict[str, object]:
    salt = b"twelve bytes"
    password = base64.b64encode(hashlib.pbkdf2_hmac("sha512", b"pw", salt, 101)).decode()
    login: dict[str, object] = {"password": password, "salt": base64.b64encode(salt).decode(), "iterations": 101}
    kinds = "publishClientSend", "publishClientReceive", "subscribePattern"
    # In descending order, which mosquitto inserts into its sorted lists in constant time.
    users = [(f"d{n:07}", "device") for n in reversed(range(count))] + [("admin", "admin")]
    return {
        "clients": [dict(login, username=name, roles=[{"rolename": role}]) for name, role in users],
        "roles": [
            {"rolename": name, "acls": [{"acltype": kind, "topic": topic, "allow": True} for kind in kinds]}
            for name, topic in (("admin", "$CONTROL/#"), ("device", "devices/#"))
        ],
    }


class Secured(Broker):
    def __init__(self, directory: pathlib.Path, name: str, programs: pathlib.Path, count: int) -> None:
        super().__init__(directory)
        self.name, self.program, self.port = name, programs / "meshmq", free_port()
        plugins = glob.glob("/usr/lib/*/mosquitto_dynamic_security.so")
        if not plugins:
            raise BenchError("mosquitto's dynamic security plugin is not installed")
        (directory / "dynsec.json").write_text(json.dumps(document(count)))
        self.conf = directory / "mosquitto.conf"
        self.conf.write_text(
            f"user root\nlistener {self.port} 127.0.0.1\nset_tcp_nodelay true\nlog_type error\n"
            f"plugin {plugins[0]}\nplugin_opt_config_file {directory}/dynsec.json\n"
        )

    def start(self) -> None:
        if self.name == "mosquitto":
            self._spawn(["/usr/sbin/mosquitto", "-c", self.conf])
        else:
            translate = [str(self.program), "check-config", "--from-mosquitto", str(self.conf)]
            settings = subprocess.run(translate, capture_output=True, text=True, check=True).stdout
            own = self.directory / "meshmq.conf"
            own.write_text(settings + "auth.dynsec.hash_iterations = 101\nnode.epmd = off\n")
            self._spawn([self.program, "foreground", "--config", own, "--data-dir", self.directory / "data"])
        wait_until(self._answers, f"{self.name} listens", 600)


def begin_login(port: int, name: bytes) -> socket.socket:
    link = socket.create_connection(("127.0.0.1", port), 120)
    link.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    link.sendall(packet(0x10, text(b"MQTT") + bytes([4, 0xC2, 0, 0]) + text(name) * 2 + text(b"pw")))
    return link


def accepted(link: socket.socket) -> socket.socket:
    if link.recv(4) != b"\x20\2\0\0":
        raise BenchError("a login was refused")
    return link


def cost(broker: Broker, work: Callable[[], None], times_max: int, seconds: float) -> Cost:
    times: list[float] = []
    before = broker.cpu_seconds()
    while len(times) < times_max and sum(times) < seconds:
        began = time.perf_counter()
        work()
        times.append(time.perf_counter() - began)
    return Cost((broker.cpu_seconds() - before) * 1000 / len(times), statistics.median(times) * 1000)


class Load:
    def __init__(self, broker: Broker, count: int) -> None:
        self.broker, self.count, self.numbers = broker, count, itertools.count()
        self.admin = accepted(begin_login(broker.port, b"admin"))
        self.admin.sendall(packet(0x82, b"\0\1" + text(CONTROL + b"/response") + b"\0"))
        self.admin.recv(5)

    def visit(self, clients: int = 1) -> None:
        names = [b"d%07d" % (next(self.numbers) * 7919 % self.count) for _ in range(clients)]
        for link in [begin_login(self.broker.port, name) for name in names]:
            with accepted(link):
                link.sendall(packet(0xE0, b""))

    def create(self) -> None:
        name = f"n{next(self.numbers)}"
        new = {"command": "createClient", "username": name, "password": "pw", "roles": [{"rolename": "device"}]}
        self.admin.sendall(packet(0x30, text(CONTROL) + json.dumps({"commands": [new]}).encode()))
        if not (response := self.admin.recv(4096)).endswith(b'[{"command":"createClient"}]}'):
            raise BenchError(f"createClient failed: {response!r}")


def in_turns(loads: list[Load], work: Callable[[Load], None], times_max: int, rounds: int) -> list[list[Cost]]:
    """The costs of each load. They alternate, so that the machine's other work disturbs all alike."""
    turns = [[cost(one.broker, partial(work, one), times_max, 0.5) for one in loads] for _ in range(rounds)]
    return [list(column) for column in zip(*turns, strict=True)]


def median(costs: list[Cost], field: str, per: int = 1) -> str:
    return f"{statistics.median(getattr(one, field) for one in costs) / per:.2f}"


def ratio(ours: list[Cost], theirs: list[Cost]) -> str:
    ratios = [here.cpu_ms / there.cpu_ms for here, there in zip(ours, theirs, strict=True)]
    return f"{statistics.median(ratios):.2f} ({min(ratios):.2f} to {max(ratios):.2f})"


def compare(report: Report, loads: list[Load], rounds: int) -> None:
    alone = in_turns(loads, Load.visit, 300, rounds)
    together = in_turns(loads, partial(Load.visit, clients=BURST), 300 // BURST, rounds)
    # Few enough for the small table to stay small.
    made = in_turns(loads, Load.create, 100, 3)
    report.table("Broker", "Clients", "Login", "Latency", "Login in a burst", "createClient", "Latency", "Memory, MB")
    for load, single, burst, new in zip(loads, alone, together, made, strict=True):
        logins = median(single, "cpu_ms"), median(single, "latency_ms"), median(burst, "cpu_ms", BURST)
        creations = median(new, "cpu_ms"), median(new, "latency_ms")
        report.row(load.broker.name, f"{load.count:,}", *logins, *creations, load.broker.private_bytes() >> 20)
    report.add("")
    report.text("MeshMQ's CPU time divided by mosquitto's, as the median and the range of the rounds:")
    report.table("Clients", "Login", "Login in a burst")
    for n in range(0, len(loads), 2):
        report.row(f"{loads[n].count:,}", ratio(*alone[n : n + 2]), ratio(*together[n : n + 2]))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--bin", type=pathlib.Path, default=ROOT / "build/release/bin")
    parser.add_argument("--clients", type=int, nargs="+", default=[1000, 100_000])
    parser.add_argument("--rounds", type=int, default=15, help="of 300 logins for each broker")
    add_out(parser)
    options = parser.parse_args()
    report = Report("Dynamic security", ABOUT.format(burst=BURST, rounds=options.rounds))
    with tempfile.TemporaryDirectory(prefix="meshmq-dynsec-") as directory, contextlib.ExitStack() as running:
        loads = []
        for count, name in itertools.product(options.clients, ("MeshMQ", "mosquitto")):
            broker = Secured(pathlib.Path(directory) / f"{name}-{count}", name, options.bin, count)
            loads.append(Load(running.enter_context(broker), count))
            running.enter_context(loads[-1].admin)
        time.sleep(2)
        compare(report, loads, options.rounds)
    report.write(place(options, options.clients == parser.get_default("clients")))


if __name__ == "__main__":
    main()
