#!/usr/bin/env python3
"""What a login and a createClient cost in dynamic security with few and with many clients, beside mosquitto.

Both brokers start from the same mosquitto.conf and file, and hash with mosquitto 2.0's 101 iterations. One client
works at a time. The figures are the median latency and the broker's mean CPU time.
"""

import argparse
import base64
import glob
import hashlib
import json
import pathlib
import socket
import statistics
import subprocess
import tempfile
import time
from collections.abc import Callable

from brokers import BenchError, Broker, free_port, wait_until
from restart import ROOT, packet, text

CONTROL = b"$CONTROL/dynamic-security/v1"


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


def login(port: int, name: bytes) -> socket.socket:
    link = socket.create_connection(("127.0.0.1", port), 120)
    link.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    link.sendall(packet(0x10, text(b"MQTT") + bytes([4, 0xC2, 0, 0]) + text(name) * 2 + text(b"pw")))
    if link.recv(4) != b"\x20\2\0\0":
        raise BenchError(f"{name!r} was refused")
    return link


def cost(broker: Broker, work: Callable[[int], None], seconds: float) -> str:
    """At most 500 rounds, so that the small table stays small."""
    times: list[float] = []
    before = broker.cpu_seconds()
    while len(times) < 500 and sum(times) < seconds:
        began = time.perf_counter()
        work(len(times))
        times.append(time.perf_counter() - began)
    return f"{statistics.median(times) * 1000:.3f} | {(broker.cpu_seconds() - before) * 1000 / len(times):.3f}"


def measure(broker: Broker, count: int, seconds: float) -> str:
    def visit(number: int) -> None:
        with login(broker.port, b"d%07d" % (number * 7919 % count)) as link:
            link.sendall(packet(0xE0, b""))

    def create(number: int) -> None:
        new = {"command": "createClient", "username": f"n{number}", "password": "pw", "roles": [{"rolename": "device"}]}
        admin.sendall(packet(0x30, text(CONTROL) + json.dumps({"commands": [new]}).encode()))
        if not (response := admin.recv(4096)).endswith(b'[{"command":"createClient"}]}'):
            raise BenchError(f"createClient failed: {response!r}")

    with login(broker.port, b"admin") as admin:
        admin.sendall(packet(0x82, b"\0\1" + text(CONTROL + b"/response") + b"\0"))
        admin.recv(5)
        time.sleep(2)
        return f"{cost(broker, visit, seconds)} | {cost(broker, create, seconds)} | {broker.private_bytes() >> 20}"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--bin", type=pathlib.Path, default=ROOT / "build/release/bin")
    parser.add_argument("--clients", type=int, nargs="+", default=[1000, 100_000])
    parser.add_argument("--seconds", type=float, default=5, help="the time limit of each measurement")
    options = parser.parse_args()
    print("| Broker | Clients | Login, ms | CPU ms | createClient, ms | CPU ms | Memory, MB |\n" + "|---" * 7 + "|")
    for count in options.clients:
        for name in "MeshMQ", "mosquitto":
            with tempfile.TemporaryDirectory(prefix="meshmq-dynsec-") as directory:
                with Secured(pathlib.Path(directory) / "b", name, options.bin, count) as broker:
                    print(f"| {name} | {count:,} | {measure(broker, count, options.seconds)} |", flush=True)


if __name__ == "__main__":
    main()
