#!/usr/bin/env python3
"""MeshMQ and other brokers under the same load, from the same generator, in turns.

usage: compare.py --bin DIR [--broker TITLE=COMMAND]... [--build TITLE=DIR]... [--only mosquitto|meshmq]
                  [--rounds N] [--seconds S] [--parts PART,...] [--skip PART,...] [--out FILE]

The measure is messages delivered per CPU-second of the broker: what one core could carry, whatever else the machine
does. Updates RESULTS.md.
"""

import argparse
import contextlib
import functools
import json
import pathlib
import re
import shlex
import shutil
import signal
import statistics
import subprocess
import sys
import tempfile
import textwrap
import time

import loads
import retained_lookup
from brokers import AnyBroker, BenchError, MeshNode, Mosquitto, free_port, link_bytes, wait_until
from report import COLUMNS, Report, Steal, add_out, place
from turns import spread, table, tables, take_turns

TLS_IDLE_CONNECTIONS = 2_000
REST_SECONDS = 8
IDLE_CONNECTIONS = 15_000
JOIN_SUBSCRIPTIONS = 100_000
JOIN_CONNECTIONS = 100
HELD_SUBSCRIPTIONS = JOIN_SUBSCRIPTIONS // 2
REPLICATED_ROUTES = 5 * HELD_SUBSCRIPTIONS


class Bench:
    def __init__(self, options, directory):
        self.options, self.directory = options, pathlib.Path(directory)
        self.generator = pathlib.Path(options.bin) / "meshmq_bench"
        self.epmd_port = free_port()
        self.started = 0

    # ---------------------------------------------------------------- brokers

    def _new_directory(self, name):
        self.started += 1
        return self.directory / f"{self.started}-{name}"

    def mosquitto(self):
        return Mosquitto(self._new_directory("mosquitto"))

    def node(self, name, dist_tls=None, programs=None):
        return MeshNode(self._new_directory(name), programs or self.options.bin, name, self.epmd_port, dist_tls)

    def any_broker(self, title: str, line: str) -> AnyBroker:
        return AnyBroker(self._new_directory("broker"), title, line)

    def bare_relay(self) -> AnyBroker:
        return self.any_broker("bare relay", f"{shlex.quote(str(self.generator.with_name('bare_relay')))} {{port}}")

    def dist_tls(self):
        """Path of an ssl_dist_optfile whose nodes verify each other; None without the openssl command."""
        certificate = self.certificate()
        if certificate is None:
            return None
        cert, key = certificate
        options = f'[{{certfile,"{cert}"}},{{keyfile,"{key}"}},{{cacertfile,"{cert}"}}]'
        path = self.directory / "ssl_dist.conf"
        path.write_text(f"[{{server,{options}}},{{client,{options}}}].\n")
        return path

    def certificate(self):
        """Paths of a certificate for localhost and its key; None without the openssl command."""
        if shutil.which("openssl") is None:
            return None
        cert, key = self.directory / "cert.pem", self.directory / "key.pem"
        command = ["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes"]
        command += ["-subj", "/CN=localhost", "-addext", "subjectAltName=DNS:localhost,IP:127.0.0.1"]
        command += ["-days", "2", "-keyout", key, "-out", cert]
        subprocess.run(list(map(str, command)), check=True, capture_output=True)
        return cert, key

    def contenders(self, tcp=True):
        """What is compared, as (title, maker). Brokers of --broker take part over plain TCP alone."""
        both = (("MeshMQ", lambda: self.node("b1")), ("mosquitto", self.mosquitto))
        makers = [one for one in both if self.options.only in (None, one[0].lower())]
        for number, (title, programs) in enumerate(self.options.build):
            makers.append((title, functools.partial(self.node, f"other{number}", programs=programs)))
        return makers + [(one[0], functools.partial(self.any_broker, *one)) for one in self.options.broker if tcp]

    # ---------------------------------------------------------------- load

    def run(self, words, publish_to, subscribe_to=None, pids=()):
        """One run of the generator; its JSON as a dictionary."""
        port = "tls_port" if publish_to.certificate else "ws_port" if "--ws" in words else "port"
        command = [self.generator, *words, "--json", "--settle", "0.3"]
        command += ["--pub-to", f"127.0.0.1:{getattr(publish_to, port)}"] if words[0] != "connect" else []
        command += ["--sub-to", f"127.0.0.1:{getattr(subscribe_to or publish_to, port)}"]
        command += ["--pid", ",".join(map(str, pids or [publish_to.pid]))]
        done = subprocess.run(list(map(str, command)), capture_output=True, text=True)
        if done.returncode not in (0, 1):
            raise BenchError(f"{' '.join(map(str, command))}: exit {done.returncode}\n{done.stderr}")
        result = json.loads(done.stdout)
        if done.returncode != 0 or result["lost"]:
            say(f"  ! {words[0]} at {publish_to.name}: lost {result['lost']}, doubled {result['duplicates']}, "
                f"disconnected {result['disconnects']} {result['failure']}")
        return result

    def traffic(self, publish_to, subscribe_to, seconds):
        """A function that runs a load between these two."""
        pids = sorted({publish_to.pid, subscribe_to.pid})
        return lambda words: self.run((*words.split(), "--duration", seconds), publish_to, subscribe_to, pids)


def prose(text: str) -> list[str]:
    return textwrap.wrap(text, COLUMNS, break_on_hyphens=False)


def say(text=""):
    print(text, flush=True)


def count(value):
    return "-" if value is None else f"{value:,.0f}"


# -------------------------------------------------------------------- parts


def compare(bench, rows, makers, certificate=None):
    with contextlib.ExitStack() as running:
        sides = {}
        for title, maker in makers:
            broker = maker()
            broker.certificate = certificate
            running.enter_context(broker)
            sides[title] = bench.traffic(broker, broker, bench.options.seconds)
        return tables(take_turns(rows, sides, bench.options.rounds))


def paced(bench: Bench) -> list[str]:
    makers = [*bench.contenders(), ("bare relay", bench.bare_relay)]
    return ["### Everyday rates", "", "The bare relay makes the system calls of a message and little else: the floor.",
            "", *compare(bench, loads.PACED, makers)]


def throughput(bench):
    with_relay = [*bench.contenders(), ("bare relay", bench.bare_relay)]
    return ["### Full load", "", *compare(bench, loads.TO_MANY, bench.contenders()), "",
            *compare(bench, loads.TO_ONE, with_relay)]


def tls(bench):
    """The same over TLS 1.3 with an ECDSA certificate."""
    certificate = bench.certificate()
    if certificate is None:
        return ["openssl is not installed: TLS is not measured."]
    lines = ["### TLS", "", *compare(bench, loads.TLS, bench.contenders(tcp=False), certificate)]
    return [*lines, "", *idle(bench, TLS_IDLE_CONNECTIONS, certificate)]


def websocket(bench):
    return ["### WebSocket", "", *compare(bench, loads.WEBSOCKET, bench.contenders(tcp=False))]


def retained(bench):
    """Lookups among many retained messages."""
    rows = []
    for title, maker in bench.contenders():
        broker = maker()
        with broker:
            rows.append([title, *retained_lookup.measure(broker, say)])
    return ["### Retained messages", "",
            f"{retained_lookup.MESSAGES:,} retained messages of {retained_lookup.PAYLOAD_BYTES} bytes; CPU of the "
            "broker per SUBSCRIBE that finds them, and private memory per message.", "",
            *table(["broker", "stored per CPU-second", "bytes per message",
                    *(f"`{filter}` ({count(found)})" for filter, found in retained_lookup.LOOKUPS)], rows)]


def mesh(bench):
    """Publishers on one node, subscribers on the other; both nodes' CPU counts. Over TCP and TLS, in turns."""
    kinds = {"TCP": {}} | {f"TCP, {title}": {"programs": programs} for title, programs in bench.options.build}
    if (optfile := bench.dist_tls()) is not None:
        kinds["TLS"] = {"dist_tls": optfile}
    with contextlib.ExitStack() as running:
        alone = running.enter_context(bench.node("alone"))
        sides = {"one node": bench.traffic(alone, alone, bench.options.seconds)}
        for number, (title, how) in enumerate(kinds.items()):
            one, other = (running.enter_context(bench.node(f"{name}{number}", **how)) for name in "ab")
            other.ctl("cluster", "join", one.name)
            sides[title] = bench.traffic(one, other, bench.options.seconds)
        results = take_turns(loads.BETWEEN_NODES, sides, bench.options.rounds)
    return ["### Two nodes: published on one, delivered by the other", "",
            "CPU time is summed over both nodes.", "", *tables(results)]


def syscalls(bench):
    """System calls of our broker while it fans out bursts, the end of the 1000 connections included."""
    if shutil.which("strace") is None:
        return ["strace is not installed: no system calls counted."]
    with bench.node("b1") as broker:
        report = bench.directory / "strace.txt"
        command = [bench.generator, *loads.FAN_OUT.split(), "--port", broker.port]
        command += ["--duration", bench.options.seconds, "--settle", 2]
        with subprocess.Popen(list(map(str, command)), stdout=subprocess.PIPE, text=True) as load:
            load.stdout.readline()  # all are connected; from now on it counts
            strace = subprocess.Popen(["strace", "-c", "-f", "-o", str(report), "-p", str(broker.pid)],
                                      stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
            text = load.stdout.read()
        if strace.poll() is not None:
            return ["strace may not attach here: no system calls counted."]
        strace.send_signal(signal.SIGINT)
        strace.wait(30)
    delivered = int(re.search(r"delivered\s+([\d,]+)", text).group(1).replace(",", ""))
    calls = {}
    for line in report.read_text().splitlines():
        fields = line.split()
        if len(fields) >= 5 and fields[0].replace(".", "").isdigit():
            calls[fields[-1]] = int(fields[3])
    total = calls.pop("total", sum(calls.values()))
    share = ", ".join(f"{name} {n / delivered:.4f}"
                      for name, n in sorted(calls.items(), key=lambda one: -one[1])[:4])
    return ["### System calls", "", f"Fan-out of bursts of 32 messages to 1000 subscribers: "
            f"**{total / delivered:.4f} system calls per delivered message** ({share})."]


def memory(bench):
    return ["### Idle connections", "", *idle(bench, IDLE_CONNECTIONS, rounds=bench.options.rounds)]


def idle(bench, connections, certificate=None, rounds=1):
    makers = bench.contenders(tcp=False) if certificate else [*bench.contenders(), ("bare relay", bench.bare_relay)]
    words = ("connect", "--connections", connections, *(["--tls"] if certificate else []))
    results = {title: [] for title, _ in makers}
    for title, maker in makers * rounds:
        broker = maker()
        broker.certificate = certificate
        with broker:
            results[title].append(bench.run(words, broker))
    # workloads.py measures TLS handshakes, with a chosen key-exchange group.
    rates = {} if certificate else {"connects per CPU-second": "connect_cpu_seconds", "per second": "connect_seconds"}
    rows = [[title, count(statistics.median(one["broker_bytes_per_connection"] for one in runs)),
             *(spread([connections / one[key] for one in runs]) for key in rates.values())]
            for title, runs in results.items()]
    return [f"{connections:,} connections with one subscription each; private anonymous memory.", "",
            *table(["broker", "bytes per connection", *rates], rows)]


def rest(bench: Bench) -> list[str]:
    """What is left of a peak, and what a broker does when nobody is there."""
    with contextlib.ExitStack() as running:
        brokers = {title: running.enter_context(maker()) for title, maker in bench.contenders()}
        words = ("connect", "--connections", IDLE_CONNECTIONS)
        sizes = {title: (one.private_bytes(), bench.run(words, one)["broker_anonymous_bytes"])
                 for title, one in brokers.items()}
        time.sleep(REST_SECONDS)
        wakes = {title: one.wakes() for title, one in brokers.items()}
        time.sleep(REST_SECONDS)
        rows = [[title, *(f"{size / 1e6:.1f}" for size in (*sizes[title], one.private_bytes())),
                 f"{(one.wakes() - wakes[title]) / REST_SECONDS:.1f}"] for title, one in brokers.items()]
    return ["### At rest", "", f"{IDLE_CONNECTIONS:,} clients come and go.", "",
            *table(["broker", "MB at the start", "with them", f"{2 * REST_SECONDS} s later",
                    "wake-ups per second"], rows)]


def member(bench: Bench) -> list[str]:
    """What it costs a node to have a peer."""
    builds = [("MeshMQ", None), *bench.options.build]
    return ["### A member of a cluster", "",
            f"One of two nodes: at rest, then while the other has {REPLICATED_ROUTES:,} subscriptions of each kind. "
            "Filters have some 23 bytes; private anonymous memory.", "",
            *table(["broker", "wake-ups per second", "bytes per exact route", "per wildcard route",
                    "CPU ms per second at rest with them"],
                   [[title, *member_costs(bench, programs)] for title, programs in builds])]


def member_costs(bench: Bench, programs: str | None) -> list[str]:
    with contextlib.ExitStack() as running:
        origin, replica = (running.enter_context(bench.node(name, programs=programs)) for name in ("b1", "b2"))
        replica.ctl("cluster", "join", origin.name)
        time.sleep(REST_SECONDS)
        wakes = replica.wakes()
        time.sleep(REST_SECONDS)
        cells = [f"{(replica.wakes() - wakes) / REST_SECONDS:.1f}"]
        for kinds, extra in enumerate(((), ("--wildcard",)), 1):
            before = replica.private_bytes()
            for _ in range(REPLICATED_ROUTES // HELD_SUBSCRIPTIONS):
                running.callback(running.enter_context(subscribe_many(bench, [origin], extra)).terminate)
            wait_until(lambda: replica.number("stats", "routes.count") == kinds * REPLICATED_ROUTES, "all routes")
            time.sleep(REST_SECONDS)
            cells.append(count((replica.private_bytes() - before) / REPLICATED_ROUTES))
        used = replica.cpu_seconds()
        time.sleep(2 * REST_SECONDS)
        return [*cells, f"{1000 * (replica.cpu_seconds() - used) / (2 * REST_SECONDS):.1f}"]


def join(bench):
    """Three nodes share many subscriptions, a fourth joins: until its routes are complete, and the bytes it took."""
    nodes = [bench.node(f"b{number}") for number in range(1, 5)]
    clients = []
    try:
        for node in nodes:
            node.start()
        for node in nodes[1:3]:
            node.ctl("cluster", "join", nodes[0].name)
        begin = time.monotonic()
        clients = [subscribe_many(bench, nodes[:3], extra) for extra in ((), ("--wildcard",))]
        subscribed = time.monotonic() - begin
        joiner = nodes[3]
        begin = time.monotonic()
        joiner.ctl("cluster", "join", nodes[0].name)
        joined = time.monotonic() - begin
        wait_until(lambda: joiner.number("stats", "routes.count") == JOIN_SUBSCRIPTIONS, "all routes", 60)
        complete = time.monotonic() - begin
        received = link_bytes(joiner)
        wire = "bytes not counted (ss is not installed)"
        if received is not None:
            each = f"{received / JOIN_SUBSCRIPTIONS:.0f} per subscription"
            wire = f"{received:,} bytes received from the other nodes ({each})"
        tables = [sorted(node.ctl("routes", "list").splitlines()) for node in nodes]
        if any(one != tables[0] for one in tables) or len(tables[0]) != JOIN_SUBSCRIPTIONS:
            raise BenchError(f"the tables differ: {[len(one) for one in tables]} routes")
    finally:
        for client in clients:
            client.terminate()
            client.wait(20)
        for node in nodes:
            node.stop()
    return ["### A node joins", "",
            f"Three nodes with {JOIN_SUBSCRIPTIONS:,} subscriptions (half of them wildcards, made in "
            f"{subscribed:.1f} s), a fourth joins: `cluster join` answers after {joined:.2f} s, its routes are "
            f"**complete and equal after {complete:.2f} s**; {wire}."]


def subscribe_many(bench, nodes, extra):
    """Starts a generator that holds HELD_SUBSCRIPTIONS; returns when all are acknowledged."""
    per_connection = HELD_SUBSCRIPTIONS // JOIN_CONNECTIONS
    command = [bench.generator, "connect", "--connections", JOIN_CONNECTIONS, "--subscriptions", per_connection,
               "--hold", 3600, "--settle", 0, *extra]
    command += ["--sub-to", ",".join(f"127.0.0.1:{node.port}" for node in nodes)]
    client = subprocess.Popen(list(map(str, command)), stdout=subprocess.PIPE, text=True)
    if not client.stdout.readline().startswith("connect:"):
        raise BenchError("the subscriptions could not be made")
    return client


PARTS = {part.__name__: part
         for part in (paced, throughput, tls, websocket, retained, mesh, syscalls, memory, rest, member, join)}


def titled(text: str) -> tuple[str, str]:
    title, _, value = text.partition("=")
    if not title or not value or title in ("MeshMQ", "mosquitto"):
        raise argparse.ArgumentTypeError(f"'{text}' does not begin with a title of its own and '='")
    return title, value


def main():
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--bin", required=True, help="directory of meshmq, meshmq_ctl, meshmq_bench and bare_relay")
    parser.add_argument("--broker", type=titled, action="append", default=[], metavar="TITLE=COMMAND",
                        help="one more broker: a line for bash that ends in `exec PROGRAM` and listens on {port}")
    parser.add_argument("--build", type=titled, action="append", default=[], metavar="TITLE=DIR",
                        help="another build of MeshMQ")
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--seconds", type=float, default=1, help="of each run")
    parser.add_argument("--only", choices=("mosquitto", "meshmq"))
    parser.add_argument("--parts", default=",".join(PARTS), help="some of %(default)s")
    parser.add_argument("--skip", default="", help="parts to leave out")
    add_out(parser)
    options = parser.parse_args()
    skipped = set(filter(None, options.skip.split(","))) | (PARTS.keys() ^ set(options.parts.split(",")))
    if skipped - PARTS.keys():
        parser.error(f"no such part: {', '.join(sorted(skipped - PARTS.keys()))}")
    if options.only == "mosquitto":
        skipped |= {"mesh", "syscalls", "member", "join"}
    if options.only != "meshmq" and Mosquitto.program() is None:
        parser.error("mosquitto is not installed (--only meshmq does without)")

    about = f"""The figures are deliveries per second of the broker's own CPU time, which minimizes the effect of other
    load on the machine. mosquitto is {Mosquitto.version() if Mosquitto.program() else "not here"}. The generator runs
    on the same machine; each figure is the median of {options.rounds} rounds of {options.seconds:g} s (with minimum and
    maximum), with MQTT 3.1.1 and, unless a row says otherwise, payloads of 100 bytes."""
    report = Report("MeshMQ and other brokers", about)
    stolen = []
    with tempfile.TemporaryDirectory(prefix="meshmq-bench-") as directory:
        bench = Bench(options, directory)
        for name, part in PARTS.items():
            if name in skipped:
                continue
            say(f"{name} ...")
            steal = Steal()
            for line in (*part(bench), ""):
                report.add(*(prose(line) if line and not line.startswith("|") else [line]))
            stolen.append(f"{name} {100 * steal.share():.0f} %")
    report.add("### The host", "")
    report.text(f"CPU steal (time that the host withheld from the virtual machine), by part: {', '.join(stolen)}.")
    report.write(place(options, whole=not skipped and not options.only))


if __name__ == "__main__":
    try:
        main()
    except BenchError as error:
        sys.exit(f"compare.py: {error}")
