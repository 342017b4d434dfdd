#!/usr/bin/env python3
"""The CPU time that rules, sinks and bridges cost, beside an offline durable session and mosquitto.

usage: sinks.py [--rounds N] [--seconds N] [--messages N] [--bin DIRECTORY] [--out FILE]

One node with shipped settings (the session's queue limit is lifted); QoS 1 messages of 200 bytes of JSON. The rows take
turns, so that background load affects them alike. Needs root, PostgreSQL, InfluxDB, mosquitto and paho-mqtt.
Installs Apache Kafka, and runs one broker. Updates RESULTS.md.
"""

import argparse
import contextlib
import dataclasses
import glob
import json
import pathlib
import re
import socket
import statistics
import struct
import subprocess
import sys
import tempfile
import time
import urllib.request
from collections.abc import Callable

from backlog import subscribe_and_leave
from brokers import Broker, MeshNode, Mosquitto, free_port, wait_until
from kafka_cluster import KafkaCluster
from report import Report, add_out, place
from restart import ROOT, connect, packet, publish_all, text

RATE = 2000
CLIENTS = 100
SQL = 'SELECT clientid, payload.temp AS temp, payload.hum AS hum, payload.n AS n FROM "plant/#" WHERE temp > 0'
BASELINE = "offline durable session"
# What people put between mosquitto and InfluxDB.
SCRIPT = """
import json, sys, time, urllib.request
import paho.mqtt.client as mqtt
lines = []
def on_message(client, _, message):
    value = json.loads(message.payload)
    lines.append(f"script temp={value['temp']},hum={value['hum']},n={value['n']} {time.time_ns()}")
    if len(lines) == 500:
        urllib.request.urlopen(sys.argv[2], "\\n".join(lines).encode()).close()
        lines.clear()
client = mqtt.Client()
client.on_message = on_message
client.connect("127.0.0.1", int(sys.argv[1]))
client.subscribe("plant/#", 1)
client.loop_forever()
"""


class Program(Broker):
    def __init__(self, directory: pathlib.Path, command: list[str], env: dict[str, str] | None = None) -> None:
        super().__init__(directory)
        self.name, self.words, self.env = command[0], command, env

    def start(self) -> None:
        with open(self.log_path, "ab") as log:
            self.process = subprocess.Popen(self.words, stdin=subprocess.PIPE, stdout=log, stderr=log, env=self.env)

    def stop(self) -> None:
        if self.process is not None:
            self.process.stdin.close()
        super().stop()


@dataclasses.dataclass
class Row:
    name: str
    programs: list[Broker]  # the first one serves MQTT
    has_sink: bool = False
    costs: dict[str, list[float]] = dataclasses.field(default_factory=dict)

    def cpu(self) -> float:
        return sum(program.cpu_seconds() for program in self.programs)


def message(number: int) -> bytes:
    payload = json.dumps({"temp": 21.5, "hum": 40, "n": number, "site": "x" * 150}).encode()
    return packet(0x32, text(b"plant/%d" % (number % CLIENTS)) + struct.pack(">H", number % 65535 + 1) + payload)


def publish_paced(links: list[socket.socket], packets: list[bytes]) -> None:
    """Each client has one message in flight at most."""
    began = time.monotonic()
    for number, one in enumerate(packets):
        time.sleep(max(0.0, began + number / RATE - time.monotonic()))
        link = links[number % CLIENTS]
        if number >= CLIENTS:
            link.recv(4)
        link.sendall(one)
    for link in links:
        link.recv(4)


def measure(row: Row, load: str, count: int, publish: Callable[[], object]) -> None:
    """Includes the work that follows the last PUBACK."""
    node, before = row.programs[0], row.cpu()
    publish()
    while True:
        busy = row.cpu()
        time.sleep(0.25)
        if row.cpu() - busy < 0.005:
            break
    row.costs.setdefault(load, []).append((row.cpu() - before) / count * 1e6)
    if row.has_sink and isinstance(node, MeshNode):
        # The size of the backlog is reported with a delay.
        unfinished = re.compile(r'"(backlog|rejected|dropped)":\s*[1-9]|"written":\s*0')
        ctl = node.ctl
        wait_until(lambda: not unfinished.search(ctl("--json", "sinks", "show", "out")), f"the delivery of {row.name}")


def start_servers(stack: contextlib.ExitStack, root: pathlib.Path) -> dict[str, str]:
    """Returns their addresses."""
    influx, postgres = f"127.0.0.1:{free_port()}", free_port()
    env = {f"INFLUXDB_{name}_DIR": str(root / name) for name in ("META", "DATA", "DATA_WAL")}
    env |= {"INFLUXDB_HTTP_BIND_ADDRESS": influx, "INFLUXDB_BIND_ADDRESS": f"127.0.0.1:{free_port()}"}
    env |= {"INFLUXDB_REPORTING_DISABLED": "true", "INFLUXDB_HTTP_LOG_ENABLED": "false"}
    stack.enter_context(Program(root / "influx", ["/usr/bin/influxd", "run", "-config", "/dev/null"], env))
    kafka = stack.enter_context(contextlib.closing(KafkaCluster(root / "kafka", 1, free_port)))
    kafka.format()
    kafka.start()
    kafka.call("create", topic="plant", replicas=[[1]] * 4, config={})
    tools, data = glob.glob("/usr/lib/postgresql/*/bin")[0], str(root / "pg")
    as_postgres = ["setpriv", "--reuid=postgres", "--regid=postgres", "--clear-groups"]
    subprocess.run(["install", "-d", "-o", "postgres", data], check=True)
    subprocess.run([*as_postgres, f"{tools}/initdb", "-NA", "trust", data], check=True, capture_output=True)
    server = [*as_postgres, f"{tools}/postgres", "-D", data, "-k", data, "-p", str(postgres)]
    stack.enter_context(Program(root / "postgres", server))
    table = "create table r (c text, t real, h real, n int)"
    create = ["psql", "-h", "127.0.0.1", "-p", str(postgres), "-U", "postgres", "-c", table]
    wait_until(lambda: subprocess.run(create, capture_output=True, check=False).returncode == 0, "PostgreSQL")
    wait_until(lambda: "Listening on HTTP" in (root / "influx/log.txt").read_text(), "InfluxDB")
    urllib.request.urlopen(f"http://{influx}/query", b"q=create+database+mqtt").close()
    far = stack.enter_context(Mosquitto(root / "far"))
    return {"influx": f"http://{influx}", "postgres": f"127.0.0.1:{postgres}", "far": f"127.0.0.1:{far.port}",
            "kafka": kafka.servers()}


def sink_settings(kind: str, config: dict[str, str], action: str, params: dict[str, str]) -> dict[str, object]:
    settings: dict[str, object] = {"resource.out.type": kind, "rule.r.sql": SQL, "rule.r.action.1": action}
    settings |= {f"resource.out.{key}": value for key, value in config.items()}
    return settings | {f"rule.r.action.1.{key}": value for key, value in {"resource": "out", **params}.items()}


def node_settings(at: dict[str, str]) -> dict[str, dict[str, object]]:
    fields = json.dumps({name: f"${{{name}}}" for name in ("temp", "hum", "n")})
    insert = "insert into r values (${clientid}, ${temp}, ${hum}, ${n})"
    database = {"server": at["postgres"], "database": "postgres", "username": "postgres"}
    influx, point = {"url": at["influx"], "database": "mqtt"}, {"measurement": "m", "fields": fields}
    kafka = {"servers": at["kafka"]}
    return {
        BASELINE: {"zone.external.max_mqueue_len": 0},
        "rule and InfluxDB": sink_settings("influxdb", influx, "data_to_influxdb", point),
        "rule and PostgreSQL": sink_settings("backend_pgsql", database, "data_to_pgsql", {"sql": insert}),
        "rule and Kafka": sink_settings("bridge_kafka", kafka, "data_to_kafka", {"topic": "plant"}),
        "bridge": {"bridge.mqtt.out.address": at["far"], "bridge.mqtt.out.forwards": "plant/#"},
    }


def start_rows(stack: contextlib.ExitStack, root: pathlib.Path, programs: pathlib.Path) -> list[Row]:
    at, rows = start_servers(stack, root), []
    others = root / "others.conf"
    rule = 'rule.r{0}.sql = SELECT * FROM "other/{0}/+"\nrule.r{0}.action.1 = do_nothing\n'
    others.write_text("".join(rule.format(number) for number in range(10_000)))
    crowded = f"{BASELINE}, 10,000 rules on other topics"
    settings = node_settings(at)
    for index, name in enumerate([BASELINE, crowded, *list(settings)[1:]]):
        node = (CrowdedNode if name == crowded else MeshNode)(root / f"n{index}", programs, f"n{index}", free_port())
        node.settings = settings.get(name, settings[BASELINE])
        stack.enter_context(node)
        if name.startswith(BASELINE):
            subscribe_and_leave(node, b"plant/#")
        rows.append(Row(name, [node], name.startswith("rule")))
    plain, near = stack.enter_context(Mosquitto(root / "plain")), Mosquitto(root / "near")
    near.persistence += f"\nconnection far\naddress {at['far']}\ntopic plant/# out 1"
    script = Program(root / "script", [sys.executable, "-c", SCRIPT, str(plain.port), at["influx"] + "/write?db=mqtt"])
    rows.append(Row("mosquitto and a batching script (no disk)", [plain, stack.enter_context(script)]))
    return [*rows, Row("mosquitto's bridge (no disk)", [stack.enter_context(near)])]


class CrowdedNode(MeshNode):
    def command(self) -> list[object]:
        return [*super().command(), "--config", self.directory.parent / "others.conf"]


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--seconds", type=int, default=2, help="of a paced round")
    parser.add_argument("--messages", type=int, default=20_000, help="of a round at full speed")
    parser.add_argument("--bin", type=pathlib.Path, default=ROOT / "build/release/bin")
    add_out(parser)
    options = parser.parse_args()
    report = Report(
        "Rules, sinks and bridges",
        f"""µs of CPU per message in the broker (and the script), without the destination: median and range of
        {options.rounds} rounds, and the ratio of the median to the first row. Paced: {CLIENTS} clients, {RATE:,} a
        second for {options.seconds} s. Full speed: one client, {options.messages:,} messages, 1,000 in flight.""",
    )
    paced = [message(number) for number in range(RATE * options.seconds)]
    burst = [message(number) for number in range(options.messages)]
    with tempfile.TemporaryDirectory(prefix="meshmq-sinks-") as name, contextlib.ExitStack() as stack:
        pathlib.Path(name).chmod(0o755)
        rows = start_rows(stack, pathlib.Path(name), options.bin)
        for row in rows * options.rounds:
            port = row.programs[0].port
            with contextlib.ExitStack() as clients:
                links = [clients.enter_context(connect(port, b"device-%d" % n)) for n in range(CLIENTS)]
                measure(row, "paced", len(paced), lambda: publish_paced(links, paced))
            measure(row, "full speed", len(burst), lambda: publish_all(port, burst, 1000))
    report.table("", "paced", "ratio", "full speed", "ratio")
    for row in rows:
        cells = []
        for load, costs in row.costs.items():
            median = statistics.median(costs)
            cells.append(f"{median:.1f} ({min(costs):.1f} to {max(costs):.1f})")
            cells.append(f"{median / statistics.median(rows[0].costs[load]):.2f}")
        report.row(row.name, *cells)
    report.write(place(options))
    return 0


if __name__ == "__main__":
    sys.exit(main())
