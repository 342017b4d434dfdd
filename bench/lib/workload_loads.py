"""The workloads of workloads.py. Each function runs one round against started nodes."""

import contextlib
import dataclasses
import json
import pathlib
import re
import signal
import subprocess
import tempfile
from collections.abc import Callable, Iterator, Sequence

from brokers import BenchError, Broker, wait_until
from turns import Result
from lib.workload_brokers import Site, kill

PERSISTENT = "--clean false --sub-qos 1"


@dataclasses.dataclass
class Round:
    cpu_us: float
    per_second: float
    p50_ms: float
    p99_ms: float
    tls: str = ""
    more: dict[str, float] = dataclasses.field(default_factory=dict)  # further columns


@dataclasses.dataclass
class Load:
    """Runs meshmq_bench against one deployment."""

    program: pathlib.Path
    site: Site
    nodes: list[Broker]
    seconds: float
    scale: float
    timeout: float
    tls_group: str

    def count(self, full: int) -> int:
        return max(2, round(full * self.scale))

    def command(self, words: str, nodes: Sequence[Broker]) -> list[str]:
        """In a cluster, the two clients of a pair are on different nodes."""
        places = [f"127.0.0.1:{node.tls_port if self.site.tls else node.port}" for node in nodes]
        command = [str(self.program), *words.split(), "--json", "--pid", ",".join(str(node.pid) for node in nodes)]
        command += ["--pub-to", ",".join(places), "--sub-to", ",".join(places[1:] + places[:1])]
        if self.site.tls:
            command += ["--tls", "--tls-group", self.tls_group]
        if self.site.mutual:
            command += ["--cert", self.site.files.client_cert, "--key", self.site.files.client_key]
        return command

    def run(self, words: str, nodes: Sequence[Broker] = ()) -> Result:
        command = self.command(words, nodes or self.nodes)
        return checked(subprocess.run(command, stdout=subprocess.PIPE, text=True, timeout=self.timeout).stdout)

    @contextlib.contextmanager
    def background(self, words: str, nodes: Sequence[Broker]) -> Iterator[Callable[[], str]]:
        """Waits until the clients are connected. Yields a function that ends the load and returns its output."""
        with tempfile.TemporaryDirectory() as directory:
            ready = pathlib.Path(directory) / "ready"
            command = [*self.command(words, nodes), "--ready-file", str(ready)]
            process = subprocess.Popen(command, stdout=subprocess.PIPE, text=True)

            def finish() -> str:
                process.send_signal(signal.SIGINT)
                return process.communicate(timeout=self.timeout)[0]

            try:
                wait_until(lambda: ready.exists() or process.poll() is not None, "clients connect", self.timeout)
                if not ready.exists():
                    checked(finish())
                yield finish
            finally:
                process.kill()
                process.wait()

    def wait_until_serving(self, nodes: Sequence[Broker] = ()) -> None:
        """An open port is not enough: a cluster may still be electing its leaders."""

        def delivers() -> bool:
            with contextlib.suppress(BenchError):
                return bool(self.run("p2p -c 3 -q 1 -n 1 --settle 0.1 --stall 1 --connect-timeout 2", nodes))
            return False

        wait_until(delivers, "all nodes deliver messages", self.timeout, pause=0.2)


def checked(output: str) -> Result:
    result: Result = json.loads(output)
    if result["failure"]:
        raise BenchError(re.sub(r".*127\.0\.0\.1:\d+: ", "", result["failure"]))
    if result["lost"]:
        raise BenchError(f"{result['lost']:,} of {result['lost'] + result['delivered']:,} messages did not arrive")
    if result["exit_code"]:
        raise BenchError("messages were duplicated or not acknowledged")
    return result


def per_delivery(result: Result) -> Round:
    cpu_us, times = 1e6 * result["broker_cpu_seconds"] / result["delivered"], result["latency_ns"]
    return Round(cpu_us, result["delivered_per_second"], times["p50"] / 1e6, times["p99"] / 1e6)


def per_connection(result: Result) -> Round:
    count, times = result["clients"], result["connect_ns"]
    cpu_us = 1e6 * result["connect_cpu_seconds"] / count
    return Round(cpu_us, count / result["connect_seconds"], times["p50"] / 1e6, times["p99"] / 1e6, result["tls"])


def named(name: str) -> str:
    """Later rounds reuse the sessions and topics of the first, so that state does not pile up."""
    return f"--id-prefix {name} --topic-id {name}"


def telemetry(load: Load) -> Round:
    words = f"fan-in -P {load.count(10_000)} -S 6 --shared -q 1 --window 1 --rate 0.5 -d {load.seconds}"
    return per_delivery(load.run(f"{words} {PERSISTENT} {named('telemetry')} --settle 0.5"))


def commands(load: Load) -> Round:
    words = f"p2p -c {load.count(20)} --respond -q 1 --window 1 -d {load.seconds}"
    return per_delivery(load.run(f"{words} {PERSISTENT} {named('commands')} --settle 0.2"))


def home(load: Load) -> str:
    return f"fan-in -P {load.count(50)} --topics 100 --retain -q 1 {named('home')} --settle 0.3"


def home_updates(load: Load) -> Round:
    return per_delivery(load.run(f"{home(load)} -S 3 --window 1 --rate 10 -d {load.seconds}"))


def home_start(load: Load) -> Round:
    return per_delivery(load.run(f"{home(load)} -S 20 --window 10 --sub-qos 0 -n 100 --catch-up"))


def backlog(load: Load) -> Round:
    words = f"p2p -c {load.count(40)} -q 1 --window 20 -n 1000 --catch-up"
    return per_delivery(load.run(f"{words} {PERSISTENT} {named('backlog')} --settle 0.3"))


def connects(load: Load) -> Round:
    return per_connection(load.run(f"connect -c {load.count(1000)} --settle 0"))


def storm(load: Load) -> Round:
    *survivors, victim = load.nodes
    if victim.process.poll() is not None:
        victim.start()
        load.wait_until_serving()
    tickets = load.site.directory / "tickets"
    tickets.unlink(missing_ok=True)
    fleet = f"connect -c {load.count(1000)} {PERSISTENT} {named('storm')} --tls-sessions {tickets} --settle 0"
    with load.background(f"{fleet} --hold {load.timeout}", [victim]) as finish:
        kill(victim)
        finish()
    if not survivors:
        victim.start()
    serving = survivors or [victim]
    load.wait_until_serving(serving)
    with load.background(f"p2p -c 10 -q 1 --rate 40 -d {load.timeout} --settle 0.05", serving) as finish:
        result = load.run(f"{fleet} --connect-parallel 200", serving)
        connected = checked(finish())
    measured = per_connection(result)
    measured.more = {
        "connected clients' p99, ms": connected["latency_ns"]["p99"] / 1e6,
        "TLS resumed, %": 100 * result["tls_resumed"] / result["clients"],
        "session present, %": 100 * result["sessions_present"] / result["clients"],
    }
    return measured


@dataclasses.dataclass
class Workload:
    title: str
    run: Callable[[Load], Round]
    unit: str
    about: str
    needs: tuple[str, ...] = ()
    equals: tuple[str, ...] = ()  # the peers that give MeshMQ's guarantee on one node; on three there is none
    sizes: tuple[int, ...] = (1, 3)
    weight: float = 1  # its share of the run's time


ALL_PEERS = ("mosquitto", "RabbitMQ", "NATS")
CONNECTS = "1,000 clients with clean sessions make a full handshake and subscribe, 64 at a time."
STORM = """The node of 1,000 clients with persistent sessions is killed. As soon as the other nodes, or the restarted
    single node, deliver messages, the clients reconnect, 200 at a time, offer their session tickets, and subscribe.
    Meanwhile ten connected pairs exchange 400 messages per second, whose CPU time is included. No client retries."""
WORKLOADS = {
    "telemetry": Workload(
        "Telemetry", telemetry, "message",
        "10,000 devices publish every 2 s to a shared subscription of six consumers. All sessions are persistent.",
        needs=("shared",),
    ),
    "commands": Workload(
        "Commands", commands, "round trip",
        "20 controllers each send a request to a device and wait for its response. All sessions are persistent.",
        equals=("RabbitMQ",), weight=1.5,
    ),
    "home-updates": Workload(
        "Home: state updates", home_updates, "delivery",
        "50 devices publish 500 retained messages per second in total, to three subscribers with clean sessions.",
    ),
    "home-start": Workload(
        "Home: loading the state", home_start, "delivery",
        "20 clients connect and subscribe to 5,000 retained topics at QoS 0. Latency counts from the connect.",
        needs=("retained",), equals=("mosquitto", "NATS"),
    ),
    "backlog": Workload(
        "Offline backlog", backlog, "message",
        "40 clients reconnect to 1,000 queued messages each. Only the draining is measured, from the reconnect.",
        equals=("RabbitMQ",),
    ),
    "connect-tls": Workload("TLS connects", connects, "connection", CONNECTS, ("tls",), ALL_PEERS, sizes=(1,)),
    "storm-tls": Workload("Reconnect storm, TLS", storm, "connection", STORM, ("tls",), ("RabbitMQ",), weight=2),
    "storm-mtls": Workload(
        "Reconnect storm, mutual TLS", storm, "connection", "The reconnect storm with client certificates.",
        ("tls", "mutual"), ("RabbitMQ",), weight=2,
    ),
}
