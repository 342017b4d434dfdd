#!/usr/bin/env python3
"""Ten nodes with 100,000 connected clients and a million offline sessions under load, through one fault at a time.

Updates RESULTS.md, also if a step fails. Exit status 1: a check failed.
"""

import argparse
import contextlib
import math
import time
from collections.abc import Iterator

from brokers import BenchError
from lib.fleet import Fleet, Totals, cpu_seconds, parse_options, run
from lib.fleet_ledger import BYSTANDERS, MOVED, WOKEN, latency
from fleet_load import AWAKE_SECONDS, OFFLINE_SAMPLE
from report import Report, place
from restart import private_bytes

PARTITIONED_NODES = 3
ABOUT = """{nodes} nodes with shipped settings and `{mode}`, and their load processes, share one machine, each in a
network namespace. {clients:,} connected devices and {offline:,} offline ones each have a durable session and a
subscription to their own topic. Publishers offer {rate:,} QoS 1 messages of 100 bytes a second to random devices: the
connected ones, and one offline device in {sample}. Of these, up to {wake_rate:,} a second wake, connect to a random
node and stay for {awake} seconds; all connect at the end. A ledger compares every acknowledged message with the
deliveries. Publishers skip messages while their in-flight windows are full, so the acknowledged rate can be below the
offered one. A disconnected client reconnects to the node with the fewest connections and does not subscribe again; "no
session" counts those that got a new session, into which the old one must be merged. One that is refused with 0x89
(Server busy) tries again within a second. Clients reach all nodes during the partition. A recovery lasts until all
clients are connected and all nodes are ready and have a replica. Latency is from publish to delivery, and includes the
20 ms polling interval of the load processes. It is given as p50 / p99 in milliseconds for *bystanders*, which have kept
their connection so far in the step, for *moved* devices, which have had to reconnect, and for *woken* ones, where it
counts from waking at the earliest. Memory is the private anonymous memory of the largest node at the end of the
step. The traffic between nodes includes TCP and IP headers."""
GROUPS = (BYSTANDERS, MOVED, WOKEN)
COLUMNS = ("Step", "Seconds", "Acknowledged/s", *(f"{group.title()}, ms" for group in GROUPS), "Refused", "Duplicates")
COSTS = ("Between nodes, MB", "Memory, MB", "Load's CPU, cores")


def percentiles(counts: Totals, group: str) -> str:
    seconds = [latency(counts, quantile, group) for quantile in (0.5, 0.99)]
    return " / ".join(f"{one * 1e3:,.0f}" for one in seconds if not math.isnan(one))


class ScaleRun:
    def __init__(self, fleet: Fleet, report: Report, options: argparse.Namespace) -> None:
        self.fleet, self.report, self.options = fleet, report, options

    def run(self) -> None:
        self.fleet.start(self.options.nodes, self.options.clients, {"cluster.partition_handling": self.options.mode})
        self.fleet.count_traffic()
        self.report.table(*COLUMNS, "Disconnected", "No session", "Server busy", *COSTS)
        self.populate()
        self.fleet.command("set_rates", self.options.rate, 0)
        self.fleet.command("set_wake_rate", self.options.wake_rate)
        self.steady("Before the faults")
        try:
            self.kill()
            self.partition()
            self.restart_all()
            self.steady("After the faults")
        except (BenchError, AssertionError) as error:
            # Whether messages were lost matters all the more.
            self.fleet.check("All steps completed", str(error).partition("\n")[0], False)
        self.fleet.audit(self.options.clients + self.options.offline)

    def load_cpu(self) -> float:
        return sum(cpu_seconds(load.pid) for load in self.fleet.loads)

    @contextlib.contextmanager
    def step(self, name: str) -> Iterator[None]:
        """Adds a row, also for a step that fails."""
        begin, before, cpu = time.monotonic(), self.fleet.command("begin_step"), self.load_cpu()
        traffic = self.fleet.bytes_between_nodes()
        try:
            yield
        finally:
            counts, seconds = self.fleet.totals() - before, time.monotonic() - begin
            memory = max((private_bytes(node.process.pid) for node in self.fleet.nodes if node.running), default=0)
            self.report.row(
                name,
                f"{seconds:.0f}",
                f"{counts['acknowledged'] / seconds:,.0f}",
                *(percentiles(counts, group) for group in GROUPS),
                *(f"{counts[key]:,}" for key in ("refused", "duplicates", "disconnected", "not resumed")),
                f"{counts['told to retry']:,}",
                f"{(self.fleet.bytes_between_nodes() - traffic) / 1e6:,.0f}",
                f"{memory / 1e6:,.0f}",
                f"{(self.load_cpu() - cpu) / seconds:.2f}",
            )

    def recover(self) -> None:
        self.fleet.wait_healthy()
        self.fleet.wait_connected()

    def populate(self) -> None:
        with self.step(f"Create {self.options.offline:,} offline sessions"):
            self.fleet.command("add_offline", self.options.offline)
            self.fleet.wait_connected()
        with self.step(f"Connect {self.options.clients:,} clients from {len(self.fleet.loads)} processes"):
            self.fleet.command("add_connected", self.options.clients)
            self.recover()

    def steady(self, name: str) -> None:
        with self.step(name):
            time.sleep(self.options.hold)

    def kill(self) -> None:
        victim = self.fleet.nodes[-1]
        with self.fleet.separated([victim]):
            with self.step("One node is killed"):
                victim.kill()
                time.sleep(self.options.hold)
                self.fleet.wait_connected()
        with self.step("It starts and recovers"):
            victim.start()
            self.recover()

    def partition(self) -> None:
        minority = self.fleet.nodes[1 : 1 + min(PARTITIONED_NODES, (self.options.nodes - 1) // 2)]
        with self.fleet.separated(minority, pauses=self.options.mode == "pause_minority"):
            with self.step(f"A partition cuts off {len(minority)} of the nodes"), self.fleet.partition(minority):
                time.sleep(self.options.hold)
            with self.step("The partition heals"):
                self.recover()

    def restart_all(self) -> None:
        """In descending order of names."""
        for node in sorted(self.fleet.nodes, key=lambda node: node.name, reverse=True)[: self.options.restarts]:
            with self.step(f"Node {self.fleet.nodes.index(node) + 1} restarts and recovers"):
                with self.fleet.separated([node]):
                    node.stop()
                node.start()
                self.recover()


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--nodes", type=int, default=10, choices=range(3, 21), metavar="N")
    parser.add_argument("--clients", type=int, default=100_000, help="connected devices")
    parser.add_argument("--offline", type=int, default=1_000_000, help="offline sessions")
    parser.add_argument("--rate", type=int, default=5000, help="messages per second")
    parser.add_argument("--wake-rate", type=int, default=50, help="offline devices that wake per second")
    parser.add_argument("--mode", choices=("keep_serving", "pause_minority"), default="keep_serving")
    parser.add_argument("--restarts", type=int, help="restart only this many nodes")
    parser.add_argument("--hold", type=float, default=20, help="seconds of each fault and of each steady step")
    options = parse_options(parser)
    about = ABOUT.format(**vars(options), sample=OFFLINE_SAMPLE, awake=AWAKE_SECONDS)
    report = Report("A large cluster through faults", about)
    run(lambda fleet: ScaleRun(fleet, report, options).run(), report, place(options, options.whole))


if __name__ == "__main__":
    main()
