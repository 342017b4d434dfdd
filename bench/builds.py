#!/usr/bin/env python3
"""Compares the costs of builds of MeshMQ. Each directory has meshmq and meshmq_ctl, and the first meshmq_bench too.

messages      CPU time per delivery, in alternating rounds, so that background load affects all builds alike
instructions  instructions per delivery or request, counted by callgrind
sinks         CPU time per record, in alternating rounds; needs what sinks.py needs
"""

import argparse
import base64
import contextlib
import http.client
import json
import pathlib
import re
import statistics
import subprocess
import tempfile
from collections.abc import Iterator

from backlog import subscribe_and_leave
from brokers import BenchError, MeshNode, free_port
from instructions import CountedNode
from restart import publish_all
from sinks import BASELINE, Row, measure, message, node_settings, start_servers

Costs = Iterator[tuple[str, list[list[float]]]]  # for each load, the cost of each build in each round

TIMED_LOADS = {
    "20 pairs, QoS 0": "p2p -c 20 -q 0 -n 400000",
    "20 pairs, QoS 1": "p2p -c 20 -q 1 -n 120000",
    "1 to 200, QoS 0": "fan-out -S 200 -n 80000",
}
COUNTED_LOADS = {
    "1 to 1, QoS 0": "p2p -q 0 -n 40000",
    "1 to 1, QoS 1": "p2p -q 1 -n 20000 --window 16",
    "1 to 50, QoS 1": "fan-out -S 50 -q 1 -n 3000 --window 16",
    "Retained update": "p2p -q 1 -n 2000 --retain --topics 100 --window 16",
    "Filling and draining an offline queue": "p2p -q 1 -c 4 -n 900 --clean 0 --catch-up",
}
REQUESTS = 100
RECORDS = 20_000


def nanoseconds(bench: pathlib.Path, programs: pathlib.Path, load: str) -> float:
    with tempfile.TemporaryDirectory(prefix="meshmq-builds-") as name:
        node = MeshNode(pathlib.Path(name) / "node", programs, "build", free_port())
        node.settings = {"dashboard.listener.http": "127.0.0.1:0"}
        with node:
            command = [bench / "meshmq_bench", *load.split(), "-p", node.port, "--pid", node.pid, "--json"]
            done = subprocess.run(list(map(str, command)), capture_output=True, text=True, check=True)
    result = json.loads(done.stdout)
    return float(1e9 * result["broker_cpu_seconds"] / result["delivered"])


def time_messages(options: argparse.Namespace) -> Costs:
    for name, load in TIMED_LOADS.items():
        if options.only not in name:
            continue
        costs: list[list[float]] = [[] for _ in options.builds]
        for number in range(options.rounds):
            for programs, rounds in list(zip(options.builds, costs))[:: 1 if number % 2 == 0 else -1]:
                rounds.append(nanoseconds(options.builds[0], programs, load))
        yield f"{name}, ns", costs


def count_request(node: CountedNode, path: str) -> float:
    port = json.loads((node.directory / "ports.json").read_text())["dashboard.listener.http"]
    headers = {"Authorization": "Basic " + base64.b64encode(b"admin:public").decode()}
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", port)) as connection:
        for number in range(REQUESTS + 1):
            connection.request("GET", path, headers=headers)
            response = connection.getresponse()
            if not response.read() or response.status != 200:
                raise BenchError(f"{path}: status {response.status}")
            if number == 0:  # the first request warms up
                node.tell("zero")
    return int(re.findall(r"^totals: (\d+)", node.profile(), re.MULTILINE)[0]) / REQUESTS


def count_build(programs: pathlib.Path, only: str) -> dict[str, float]:
    with tempfile.TemporaryDirectory(prefix="meshmq-builds-") as name:
        with CountedNode(pathlib.Path(name) / "node", programs, "counted", free_port()) as node:
            node.tell("instrumentation", "on")
            counts = {row: node.count(load) for row, load in COUNTED_LOADS.items() if only in row}
            return counts | {"GET /api/v4/metrics": count_request(node, "/api/v4/metrics")}


def count_instructions(options: argparse.Namespace) -> Costs:
    columns = [count_build(programs, options.only) for programs in options.builds]
    for name in columns[0]:
        yield name, [[column[name]] for column in columns]


def time_sink(name: str, settings: dict[str, object], options: argparse.Namespace) -> list[list[float]]:
    burst = [message(number) for number in range(RECORDS)]
    with tempfile.TemporaryDirectory(prefix="meshmq-sinks-") as root, contextlib.ExitStack() as stack:
        rows = []
        for number, programs in enumerate(options.builds):
            label = f"build{number}"
            node = MeshNode(pathlib.Path(root) / label, programs, label, free_port())
            node.settings = settings | ({"bridge.mqtt.out.clientid": label} if name == "bridge" else {})
            rows.append(Row(name, [stack.enter_context(node)], name.startswith("rule")))
            if name == BASELINE:
                subscribe_and_leave(node, b"plant/#")
        for row in rows * options.rounds:
            measure(row, "", len(burst), lambda: publish_all(row.programs[0].port, burst, 1000))
    return [row.costs[""] for row in rows]


def time_sinks(options: argparse.Namespace) -> Costs:
    with tempfile.TemporaryDirectory(prefix="meshmq-sinks-") as root, contextlib.ExitStack() as stack:
        pathlib.Path(root).chmod(0o755)
        for name, settings in node_settings(start_servers(stack, pathlib.Path(root))).items():
            if options.only in name:
                yield f"{name}, µs", time_sink(name, settings, options)


def cell(rounds: list[float], first: list[float]) -> str:
    ratios = [cost / base for cost, base in zip(rounds, first, strict=True)]
    spread = f" ({min(ratios):.2f} to {max(ratios):.2f})" if len(ratios) > 1 and rounds is not first else ""
    return f"{statistics.median(rounds):,.1f}; {statistics.median(ratios):.3f}{spread}"


def main() -> None:
    comparisons = {"messages": time_messages, "instructions": count_instructions, "sinks": time_sinks}
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("builds", type=pathlib.Path, nargs="+", metavar="DIRECTORY")
    parser.add_argument("--compare", choices=comparisons, default="messages")
    parser.add_argument("--rounds", type=int, default=9)
    parser.add_argument("--only", default="", help="the loads whose name contains this")
    options = parser.parse_args()
    print("| median; ratio to the first build | " + " | ".join(map(str, options.builds)) + " |")
    print("|---|" + "---:|" * len(options.builds), flush=True)
    for name, costs in comparisons[options.compare](options):
        print(f"| {name} | " + " | ".join(cell(rounds, costs[0]) for rounds in costs) + " |", flush=True)


if __name__ == "__main__":
    main()
