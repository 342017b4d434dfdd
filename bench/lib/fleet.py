"""What scale.py and soak.py share: nodes and load processes in network namespaces, and the checks of a run."""

import argparse
import collections
import contextlib
import json
import os
import pathlib
import re
import resource
import shutil
import signal
import subprocess
import sys
import time
import traceback
from collections.abc import Callable, Iterable, Iterator

from brokers import BenchError, wait_until
from fleet_load import PUBLISHERS
from lib.fleet_sockets import PORT
from report import ROOT, Report, add_out

sys.path[:0] = [str(ROOT / "tests/e2e"), str(ROOT / "tests/cluster")]

import chaos  # type: ignore[import]  # noqa: E402
import harness  # type: ignore[import]  # noqa: E402
import network  # type: ignore[import]  # noqa: E402

CLIENTS_PER_PROCESS = 15_000
PATIENCE = 180
STALL_SECONDS = 90
Totals = collections.Counter[str]


def cpu_seconds(pid: int) -> float:
    fields = pathlib.Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


def running_nodes(node: harness.Node) -> int:
    """0 if the node does not respond. Node.status() rejects the lines that describe a partition."""
    return node.ctl("cluster", "status", code=None).out.partition("stopped_nodes")[0].count("@")


class Fleet:
    """A cluster with shipped settings, and its clients."""

    def __init__(self) -> None:
        self.scene = harness.Scene("fleet")
        self.nodes: list[harness.Node] = []
        self.loads: list[subprocess.Popen[str]] = []
        self.checks: list[tuple[str, object, bool]] = []
        self._log_read: Totals = collections.Counter()
        self._false_downs = 0

    def start(self, nodes: int, clients: int, settings: dict[str, str] | None = None) -> None:
        self.nodes = self.scene.cluster(nodes, settings={"listener.tcp.external": f"0.0.0.0:{PORT}"} | (settings or {}))
        for number in range(-(-clients // CLIENTS_PER_PROCESS)):
            command = [sys.executable, ROOT / "bench/fleet_load.py", f"p{number}", *(n.address for n in self.nodes)]
            self.loads.append(self.scene.spawn(self.scene.host(), command, stdin=subprocess.PIPE, stderr=None))

    def count_traffic(self) -> None:
        """Counts the packets between nodes on the switch, behind the filter that makes partitions."""
        nodes = "{ " + ", ".join(node.address for node in self.nodes) + " }"
        chain = f"type filter hook forward priority 10; ip saddr {nodes} ip daddr {nodes} counter;"
        self.scene.network.switch.run(["nft", f"table bridge traffic {{ chain forward {{ {chain} }}; }}"])

    def bytes_between_nodes(self) -> int:
        listing = self.scene.network.switch.run(["nft", "list table bridge traffic"]).stdout
        return int(re.findall(r"bytes (\d+)", listing)[0])

    def command(self, method: str, *amounts: int) -> Totals:
        """Calls a method of every fleet_load.Load with its share of the amounts; returns the sum of their totals."""
        for number, load in enumerate(self.loads):
            shares = [(amount + number) // len(self.loads) for amount in amounts]
            print(json.dumps([method, *shares]), file=load.stdin, flush=True)
        totals: Totals = collections.Counter()
        for load in self.loads:
            if load.stdout is None or not (line := load.stdout.readline()):
                raise BenchError("a load process has ended")
            totals.update(json.loads(line))
        return totals

    def totals(self) -> Totals:
        return self.command("totals")

    def drain(self, key: str) -> int:
        """Waits until a total is zero, for as long as it falls; returns what is left."""
        lowest, since = sys.maxsize, time.monotonic()
        while (left := self.totals()[key]) and time.monotonic() < since + STALL_SECONDS:
            if left < lowest:
                lowest, since = left, time.monotonic()
            time.sleep(0.5)
        return left

    def wait_connected(self) -> None:
        if left := self.drain("connecting"):
            raise BenchError(f"{left:,} clients cannot connect")

    def wait_healthy(self) -> None:
        """The conditions under which the manual lets a rolling upgrade go on to the next node."""
        for node in self.nodes:
            wait_until(lambda: self._healthy(node), f"{node.name} is ready and has a replica", PATIENCE, 1)

    def _healthy(self, node: harness.Node) -> bool:
        if not node.running:
            raise BenchError(f"{node.name} ended with status {node.process.returncode}")
        if node.ctl("status", "ready", code=None).code != 0 or running_nodes(node) != len(self.nodes):
            return False
        alarms = node.ctl("alarms", "list", "activated", code=None)
        return alarms.code == 0 and "session_copies_missing" not in alarms.out

    def sessions(self) -> int:
        texts = (node.ctl("broker", "stats").out for node in self.nodes)
        return sum(int(re.findall(r"^sessions\.count\s*:\s*(\d+)", text, re.MULTILINE)[0]) for text in texts)

    @contextlib.contextmanager
    def partition(self, side: list[harness.Node]) -> Iterator[None]:
        """Drops the packets between these nodes and the others, at least until they have noticed."""
        switch = self.scene.network.switch
        chaos.filter_packets(switch, *chaos.both_ways(side, [node for node in self.nodes if node not in side]))
        try:
            yield
            wait_until(lambda: 0 < running_nodes(side[0]) <= len(side), "the partition is detected", PATIENCE, 1)
        finally:
            chaos.filter_packets(switch)

    @contextlib.contextmanager
    def separated(self, side: list[harness.Node], pauses: bool = False) -> Iterator[None]:
        """Meanwhile, these nodes and the others are right to declare each other down.

        A node that pauses closes all its links, also those to the nodes on its own side.
        """
        self._read_logs()
        try:
            yield
        finally:
            self._read_logs(side, pauses)

    def _read_logs(self, separated: Iterable[harness.Node] = (), pauses: bool = False) -> None:
        """Counts the nodes declared down since the last call, except between `separated` and the others."""
        names = {node.name for node in separated}
        for node in self.nodes:
            log = node.log()
            for match in re.finditer(r"^.*Node (\S+) down: .*", log[self._log_read[node.name] :], re.MULTILINE):
                if (node.name in names) == (match[1] in names) and not (pauses and match[1] in names):
                    self._false_downs += 1
                    print(f"{node.name}: {match[0]}", file=sys.stderr)
            self._log_read[node.name] = log.rfind("\n") + 1

    def check(self, what: str, figure: object, passed: bool) -> None:
        self.checks.append((what, figure, passed))

    def audit(self, sessions: int) -> None:
        """Ends the traffic and checks the outcome; `sessions` is the number of devices, connected or not."""
        self.command("set_rates", 0, 0)
        self.command("collect")
        self.wait_connected()
        unanswered, lost = self.drain("in flight"), self.drain("owed")
        totals = self.command("print_owed")
        self.check("Messages acknowledged", f"{totals['acknowledged']:,}", totals["acknowledged"] > 0)
        self.check("Of those, lost", f"{lost:,}", lost == 0)
        self.check("Delivered to the wrong client", totals["misdelivered"], totals["misdelivered"] == 0)
        self.check("Publishes left unanswered on an open connection", unanswered, unanswered == 0)
        self._check_tables(sessions + PUBLISHERS * len(self.loads))

    def _check_tables(self, expected: int) -> None:
        # Sessions may still be expiring, or being merged.
        deadline = time.monotonic() + STALL_SECONDS
        while (found := self.sessions()) != expected and time.monotonic() < deadline:
            time.sleep(2)
        self.check("Sessions at the end", f"{found:,} of {expected:,}", found == expected)
        # After a failover, offline sessions are spread for a while, and their tables cannot be compared yet.
        deadline = time.monotonic() + STALL_SECONDS
        while (verified := self.nodes[0].ctl("cluster", "verify", code=None)).code != 0:
            text = verified.out + verified.err
            if "changing too quickly" not in text or "Rows that differ" in text or time.monotonic() >= deadline:
                break
        self.check("`cluster verify`", (verified.out + verified.err).splitlines()[-1], verified.code == 0)

    def close(self) -> None:
        self._read_logs()
        self.check("Healthy nodes declared down", self._false_downs, self._false_downs == 0)
        # A graceful stop would hand all sessions from each node to the next.
        for node in self.scene.nodes:
            if node.running:
                node.kill()
        problems = self.scene.close()
        self.check("Nodes with a failed assertion", len(problems), not problems)


def parse_options(parser: argparse.ArgumentParser) -> argparse.Namespace:
    """Adds the common options. `whole` in the result tells whether the run has its default size."""
    defaults = vars(parser.parse_args([]))
    parser.add_argument("--bin", type=pathlib.Path, default=ROOT / "build/release/bin")
    add_out(parser)
    options = parser.parse_args()
    options.whole = all(getattr(options, key) == value for key, value in defaults.items())
    network.become_root()
    harness.BIN, harness.PATIENCE = options.bin.resolve(), PATIENCE
    limit = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (limit, limit))
    return options


def run(scenario: Callable[[Fleet], None], report: Report, path: pathlib.Path | None) -> None:
    """Writes the report however the scenario ends, and exits with status 1 unless every check passed."""
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    fleet = Fleet()
    try:
        scenario(fleet)
    except (Exception, KeyboardInterrupt) as error:
        traceback.print_exc()
        fleet.check("The run completed", str(error).partition("\n")[0] or "interrupted", False)
    fleet.close()
    report.section("Checks")
    report.table("Check", "Figure", "Result")
    for what, figure, passed in fleet.checks:
        report.row(what, figure, "passed" if passed else "**FAILED**")
    report.write(path)
    if not all(passed for _, _, passed in fleet.checks):
        sys.exit(f"The nodes' logs and data are in {fleet.scene.directory}")
    shutil.rmtree(fleet.scene.directory)
