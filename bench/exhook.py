#!/usr/bin/env python3
"""The CPU time that a publish hook adds to a node, beside a bare nghttp2 call at the same rate.

usage: exhook.py [--rounds N] [--seconds N] [--bin DIRECTORY] [--out FILE]

Needs the build target bare_grpc, and the npm packages of tests/e2e/js. Updates RESULTS.md, and exits with 1 if the hook
adds more than twice the bare call.
"""

import argparse
import contextlib
import os
import pathlib
import resource
import socket
import statistics
import struct
import subprocess
import sys
import tempfile
import time

from brokers import MeshNode, free_port, wait_until
from report import Report, add_out, place
from restart import ROOT, connect
from sinks import CLIENTS, RATE, Program, message

ABOUT = """100 clients publish QoS 1 messages of 200 bytes, first paced and then each as fast as it is acknowledged. The
hook server returns every message. The figures are the CPU time per message of the node, and of a bare nghttp2 call at
the same rate, as medians of {rounds} rounds."""
PATH = "/emqx.exhook.v2.HookProvider/"
# The message is the last field of a request. Changing its tag makes it the value of a response.
SERVER = r"""
const grpc = require("@grpc/grpc-js"), server = new grpc.Server(), same = (bytes) => bytes;
const serve = (name, respond) =>
  server.register(process.argv[2] + name, (call, done) => done(null, respond(call.request)), same, same, "unary");
serve("OnProviderLoaded", () => Buffer.from("\n\x11\n\x0fmessage.publish"));
serve("OnMessagePublish", (request) => request.subarray(2 + request[1]).fill(0x22, 0, 1));
server.bindAsync(process.argv[1], grpc.ServerCredentials.createInsecure(), () => console.log("ready"));
"""
REQUEST = b"\x12\x30" + bytes(400)  # as large as the node's


def publish(node: MeshNode, links: list[socket.socket], count: int, rate: float) -> tuple[float, float]:
    """Returns the node's microseconds per message, and the rate that was reached."""
    packets = [message(number) for number in range(count)]
    before, began = node.cpu_seconds(), time.monotonic()
    for number, one in enumerate(packets):
        if (early := began + number / rate - time.monotonic()) > 0:
            time.sleep(early)
        if number >= CLIENTS:
            links[number % CLIENTS].recv(4)
        links[number % CLIENTS].sendall(one)
    for link in links:
        link.recv(4)
    return (node.cpu_seconds() - before) / count * 1e6, count / (time.monotonic() - began)


def bare_call(program: pathlib.Path, port: int, count: int, rate: float) -> float:
    """Returns bare_grpc's microseconds per call."""
    command = [program, port, f"{PATH}OnMessagePublish", count, rate, CLIENTS]
    before = sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2])
    subprocess.run(list(map(str, command)), input=struct.pack(">BI", 0, len(REQUEST)) + REQUEST, check=True)
    return (sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2]) - before) / count * 1e6


def start(stack: contextlib.ExitStack, root: pathlib.Path, programs: pathlib.Path, address: str) -> list[MeshNode]:
    """Returns a node without the hook, and one with it."""
    env = {**os.environ, "NODE_PATH": str(ROOT / "tests/e2e/js/node_modules")}
    server = stack.enter_context(Program(root / "server", ["node", "-e", SERVER, address, PATH], env))
    wait_until(lambda: "ready" in server.log_path.read_text(), "the hook server")
    nodes = [MeshNode(root / name, programs, name, free_port()) for name in ("plain", "hooked")]
    nodes[1].settings = {"exhook.server.a.url": f"http://{address}"}
    return [stack.enter_context(node) for node in nodes]


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--seconds", type=int, default=5)
    parser.add_argument("--bin", type=pathlib.Path, default=ROOT / "build/release/bin")
    add_out(parser)
    options = parser.parse_args()
    report = Report("ExHook", ABOUT.format(rounds=options.rounds))
    port, count, ratios = free_port(), RATE * options.seconds, []
    with contextlib.ExitStack() as stack:
        root = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory()))
        plain, hooked = nodes = start(stack, root, options.bin, f"127.0.0.1:{port}")
        links = {node: [connect(node.port, b"device-%d" % number) for number in range(CLIENTS)] for node in nodes}
        report.table("messages/s", "no hook, µs", "hook, µs", "bare call, µs", "added / bare")
        for wanted in (RATE, float("inf")):
            rounds = []
            for _ in range(options.rounds):
                cost, rate = publish(hooked, links[hooked], count, wanted)
                bare = bare_call(options.bin / "bare_grpc", port, count, rate)
                rounds.append((rate, publish(plain, links[plain], count, rate)[0], cost, bare))
            rate, without, cost, bare = (statistics.median(column) for column in zip(*rounds))
            ratios.append((cost - without) / bare)
            report.row(f"{rate:.0f}", f"{without:.1f}", f"{cost:.1f}", f"{bare:.1f}", f"{ratios[-1]:.2f}")
        if f"publish.succeed: {2 * count * options.rounds}" not in hooked.ctl("exhook", "stats"):
            raise SystemExit("not every message has passed the hook")
    report.write(place(options))
    return int(max(ratios) > 2)


if __name__ == "__main__":
    sys.exit(main())
