#!/usr/bin/env python3
"""Everyday workloads with shipped settings, on one node and on three, beside other brokers. Updates RESULTS.md."""

import argparse
import contextlib
import dataclasses
import os
import pathlib
import resource
import shutil
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Sequence

from lib.durable_brokers import installed
from report import ROOT, Report, Steal, add_out, place
from lib.workload_brokers import MESHMQ, Certificates, Product, Site, debian_peers, given, kill, meshmq
from lib.workload_loads import WORKLOADS, Load, Round, Workload

# A round that takes less than this many times --seconds is repeated even when the time is up.
SHORT_ROUND = 1.5


class Deployment:
    """The nodes of one product, started on demand."""

    def __init__(self, product: Product, files: Certificates, options: argparse.Namespace) -> None:
        self.product, self.files, self.options = product, files, options
        self.load: Load | None = None

    def started(self, workload: Workload, size: int) -> Load:
        tls, mutual = "tls" in workload.needs, "mutual" in workload.needs
        if self.load and (self.load.site.size, self.load.site.tls, self.load.site.mutual) == (size, tls, mutual):
            return self.load
        self.stop()
        site = Site(pathlib.Path(tempfile.mkdtemp(dir=self.files.directory)), size, self.files, tls, mutual)
        nodes = [self.product.make(site, index) for index in range(size)]
        o = self.options
        self.load = Load(o.bin / "meshmq_bench", site, nodes, o.seconds, o.scale, o.timeout, o.tls_group)
        for node in nodes:
            node.start()
        self.load.wait_until_serving()
        return self.load

    def stop(self) -> None:
        if self.load is None:
            return
        for node in reversed(self.load.nodes):
            kill(node)
            node.stop()
        shutil.rmtree(self.load.site.directory, ignore_errors=True)
        self.load = None


@dataclasses.dataclass
class Cell:
    deployment: Deployment
    size: int
    note: str = ""  # why it gets no further round
    rounds: list[Round] = dataclasses.field(default_factory=list)
    last_seconds: float = 0

    def label(self) -> str:
        return self.deployment.product.name + (f", {self.size} nodes" if self.size > 1 else "")

    def run_round(self, workload: Workload) -> None:
        try:
            load = self.deployment.started(workload, self.size)
            began = time.monotonic()
            self.rounds.append(workload.run(load))
            self.last_seconds = time.monotonic() - began
        except subprocess.TimeoutExpired as error:
            self.note = f"failed: unfinished after {error.timeout:.0f} s"
        except Exception as error:  # whatever one broker does, the other cells are still measured
            print(f"{self.deployment.product.name}: {error!r}", file=sys.stderr)
            self.note = "failed: " + str(error).partition("\n")[0].rstrip(":")
        if self.note:
            self.deployment.stop()


def obstacle(product: Product, workload: Workload, size: int) -> str:
    needs = ["program", *(["cluster"] if size > 1 else []), *workload.needs]
    return next((product.lacks[need] for need in needs if need in product.lacks), "")


def measure(cells: list[Cell], workload: Workload, options: argparse.Namespace, deadline: float) -> None:
    """Brokers take turns, so that a noisy minute affects all alike. Slow ones get fewer rounds if time is short."""
    for _ in range(options.rounds):
        for cell in cells:
            fits = time.monotonic() + cell.last_seconds < deadline
            if not cell.note and (fits or cell.last_seconds < SHORT_ROUND * options.seconds):
                cell.run_round(workload)
    for cell in cells:
        # The queues that a storm leaves behind would keep a broker busy.
        if not cell.deployment.product.starts_slowly or "tls" in workload.needs:
            cell.deployment.stop()


def spread(values: Sequence[float]) -> str:
    figures = (statistics.median(values), min(values), max(values))
    median, low, high = (f"{value:,.0f}" if value >= 100 else f"{value:.3g}" for value in figures)
    return median if low == high else f"{median} ({low} to {high})"


def notes(cells: list[Cell]) -> list[str]:
    """Each TLS suite, missing feature and failure, once. The table of brokers has what applies to all workloads."""
    subjects: dict[str, list[str]] = {}
    for cell in cells:
        product = cell.deployment.product
        for suite in sorted({one.tls for one in cell.rounds if one.tls}):
            subjects.setdefault(suite, []).append(product.name)
        if cell.note not in ("", product.lacks.get("program"), product.lacks.get("cluster")):
            subject = product.name if cell.note in product.lacks.values() else cell.label()
            subjects.setdefault(cell.note, []).append(subject)
    return [f"- {'; '.join(dict.fromkeys(names))}: {note}" for note, names in subjects.items()]


def add_table(report: Report, workload: Workload, cells: list[Cell]) -> None:
    equals = f"Same guarantee on one node: {', '.join(workload.equals)}." if workload.equals else ""
    report.section(workload.title, f"{workload.about} {equals}")
    measured = [cell for cell in cells if cell.rounds]
    more = measured[0].rounds[0].more if measured else {}
    report.table("broker", f"CPU per {workload.unit}, µs", "per second", "p50, ms", "p99, ms", *more, "rounds")
    for cell in measured:
        rows = [(one.cpu_us, one.per_second, one.p50_ms, one.p99_ms, *one.more.values()) for one in cell.rounds]
        report.row(cell.label(), *(spread(values) for values in zip(*rows)), len(rows))
    report.add("", *notes(cells))


def add_bare_fsync(report: Report, seconds: float) -> None:
    """What a broker that keeps retained messages in memory would add to make them durable, one by one."""
    count, spent = round(500 * seconds), 0.0
    with tempfile.TemporaryFile(buffering=0) as file:
        for _ in range(count):
            began = time.thread_time()
            file.write(bytes(150))
            os.fdatasync(file)
            spent += time.thread_time() - began
            time.sleep(0.002)
    report.add("")
    report.text(f"A bare append and fsync of each update would add {spent / count / 3 * 1e6:.3g} µs per delivery.")


def start_report(products: list[Product], options: argparse.Namespace) -> Report:
    scaled = "" if options.scale == 1 else f"**The numbers of clients are scaled by {options.scale}.**"
    report = Report(
        "Workloads",
        f"""All brokers have their shipped settings and TCP_NODELAY, and share one machine with the load generator.
        `node.io_uring = off` is what Docker's default profile allows. MQTT 3.1.1, QoS 1, 100-byte payloads, P-256
        certificates. CPU time is the sum over all nodes. A figure is the median of alternating rounds, with their
        minimum and maximum; continuous loads run for {options.seconds:g} s per round. A peer gives the same
        guarantee as MeshMQ only where that is stated. {scaled}""",
    )
    own_version = subprocess.check_output([options.bin / "meshmq", "version"], text=True).split()[-1]
    versions = {MESHMQ: own_version, **installed()}
    report.table("broker", "version", "an acknowledged message for a persistent session is")
    for product in products:
        lack = product.lacks.get("program") or product.lacks.get("cluster")
        report.row(product.name + (f" ({lack})" if lack else ""), versions.get(product.name, ""), product.guarantee)
    return report


def name_and_value(text: str) -> tuple[str, str]:
    name, value = text.split("=", 1)
    return name, value


def parse_options() -> tuple[argparse.Namespace, list[Product]]:
    parser = argparse.ArgumentParser(description=__doc__)
    add = parser.add_argument
    add("--bin", type=pathlib.Path, default=ROOT / "build/release/bin")
    add("--broker", type=name_and_value, action="append", default=[], metavar="NAME=COMMAND", help="see README.md")
    add("--build", type=name_and_value, action="append", default=[], metavar="NAME=DIR", help="another MeshMQ")
    add("--only", nargs="+", metavar="BROKER")
    add("--workloads", nargs="+", choices=WORKLOADS)
    add("--nodes", type=int, choices=(1, 3))
    add("--rounds", type=int, default=3)
    add("--seconds", type=float, default=10, help="of one round of a continuous load")
    add("--minutes", type=float, default=60, help="slow brokers get fewer rounds to finish in about this time")
    add("--timeout", type=float, default=60, help="seconds after which a load counts as failed")
    add("--scale", type=float, default=1, help="factor for the numbers of clients")
    add("--tls-group", default="X25519", help="the only key-exchange group that the clients offer")
    add_out(parser)
    options = parser.parse_args()
    products = [meshmq(name, pathlib.Path(path)) for name, path in [(MESHMQ, options.bin), *options.build]]
    products.insert(1, meshmq(f"{MESHMQ}, io_uring off", options.bin, {"node.io_uring": "off"}))
    products += [*debian_peers(), *(given(name, line) for name, line in options.broker)]
    names = [product.name for product in products]
    if not set(options.only or ()) <= set(names):
        parser.error(f"--only: choose from {', '.join(names)}")
    return options, [product for product in products if product.name in (options.only or names)]


def run(deployments: list[Deployment], report: Report, options: argparse.Namespace) -> bool:
    """Returns whether MeshMQ has completed every workload."""
    whole = not (options.only or options.workloads or options.nodes) and options.scale == 1
    results: dict[str, list[Cell]] = {}
    chosen = [WORKLOADS[name] for name in options.workloads or WORKLOADS]
    plan = [(one, size) for size in (1, 3) for one in chosen if size in one.sizes and options.nodes in (None, size)]
    # Clusters take longer to start.
    weights = [workload.weight * (1 if size == 1 else 1.5) for workload, size in plan]
    began, steal = time.monotonic(), Steal()
    try:
        for done, (workload, size) in enumerate(plan, 1):
            print(f"{done} of {len(plan)}: {workload.title}", file=sys.stderr)
            cells = [Cell(one, size, obstacle(one.product, workload, size)) for one in deployments]
            results.setdefault(workload.title, []).extend(cells)
            measure(cells, workload, options, began + 60 * options.minutes * sum(weights[:done]) / sum(weights))
    finally:  # an interrupted run still prints its figures
        report.add("")
        report.text(f"The run took {time.monotonic() - began:.0f} s, with {steal.share():.1%} CPU steal.")
        for workload in (one for one in chosen if one.title in results):
            add_table(report, workload, results[workload.title])
            if workload is WORKLOADS["home-updates"]:
                add_bare_fsync(report, options.seconds)
    report.write(place(options, whole))
    return not any(cell.note for cells in results.values() for cell in cells if cell.deployment.product.name == MESHMQ)


def main() -> int:
    options, products = parse_options()
    _, descriptors = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (descriptors, descriptors))
    with tempfile.TemporaryDirectory(prefix="meshmq-workloads-") as directory, contextlib.ExitStack() as cleanup:
        files = Certificates(pathlib.Path(directory))
        deployments = [Deployment(product, files, options) for product in products]
        for deployment in deployments:
            cleanup.callback(deployment.stop)
        complete = run(deployments, start_report(products, options), options)
    return 0 if complete else 1


if __name__ == "__main__":
    sys.exit(main())
