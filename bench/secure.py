#!/usr/bin/env python3
"""The cluster of `meshmq init`, beside mosquitto with TLS, passwords and an ACL. Updates RESULTS.md."""

import argparse
import asyncio
import contextlib
import functools
import pathlib
import resource
import sys
import tempfile
from collections.abc import Callable, Iterator

from brokers import Mosquitto
from lib.secure_brokers import SecureMosquitto, generated, mosquitto_version, start_all
from lib.secure_loads import Nodes, everyday
from lib.secure_storm import TIMEOUT_SECONDS, storm
from lib.workload_brokers import MESHMQ, kill
from report import ROOT, Report, add_out, place
from workloads import name_and_value, spread

CACHED = f"{MESHMQ} with the login cache"
HASHES_PER_DEVICE_MAX = 1.3
Setup = Callable[[pathlib.Path], Nodes]


def setups(options: argparse.Namespace) -> dict[str, Setup]:
    builds = [(MESHMQ, options.bin, ""), (CACHED, options.bin, "auth.login_cache.ttl = 1h\n")]
    builds += [(name, pathlib.Path(path), "") for name, path in options.build]
    found: dict[str, Setup] = {}
    for size in options.nodes:
        for name, programs, more in builds:
            if name in (options.only or [name]):
                found[name + (", 3 nodes" if size == 3 else "")] = functools.partial(generated, programs, more, size)
    if options.mosquitto and "mosquitto" in (options.only or ["mosquitto"]):
        name = f"mosquitto {mosquitto_version(options.mosquitto)}"
        found[name] = lambda directory: [SecureMosquitto(options.mosquitto, directory)]
    return found


@contextlib.contextmanager
def running(setup: Setup, users: int) -> Iterator[Nodes]:
    with tempfile.TemporaryDirectory(prefix="meshmq-secure-") as directory:
        nodes = setup(pathlib.Path(directory))
        try:
            start_all(nodes)
            nodes[0].add_users([f"d{number}" for number in range(users)])
            yield nodes
        finally:
            for node in nodes:
                kill(node)


def measure_everyday(report: Report, options: argparse.Namespace) -> None:
    count, users = options.devices, options.devices * options.rounds
    report.section(
        "Logins, telemetry and waking devices",
        f"""{count:,} new devices connect at up to 100 per second, and publish 1,000 messages per second in total to one
        subscriber. They disconnect, and then each wakes: it connects, publishes and disconnects. The figures are CPU
        microseconds: the median of {options.rounds} alternating rounds, with their minimum and maximum.""",
    )
    with contextlib.ExitStack() as stack:
        sites = {name: stack.enter_context(running(one, users)) for name, one in setups(options).items()}
        rounds: dict[str, list[tuple[float, ...]]] = {name: [] for name in sites}
        for first in range(0, users, count):
            for name, nodes in sites.items():
                load = everyday(nodes, range(first, first + count))
                rounds[name].append(asyncio.run(asyncio.wait_for(load, options.timeout)))
    report.table("broker", "hash", "first login", "message", "wake, publish, sleep")
    for name, nodes in sites.items():
        report.row(name, nodes[0].hash_name, *map(spread, zip(*rounds[name])))


def measure_storms(report: Report, options: argparse.Namespace) -> bool:
    """Returns whether MeshMQ has admitted all devices with few enough hashes."""
    count, passed = options.fleet, True
    report.section(
        "A fleet reconnects",
        f"""All nodes are killed and restarted. Then {count:,} devices return at once, each from its own address to a
        random node. They wait {TIMEOUT_SECONDS} s for CONNACK and retry at once, for at most {options.timeout:g} s.
        The last three columns are per device.""",
    )
    report.table("broker", "connected", "seconds", "CPU, µs", "attempts", "hashes")
    for name, setup in setups(options).items():
        if name.startswith(CACHED):  # a restart empties the cache
            continue
        with running(setup, count) as nodes:
            result = storm(nodes, count, options.timeout)
        hashes = sum(filter(None, result.hashes)) / count
        each = f"{1e6 * result.cpu_seconds / count:,.0f}", f"{result.attempts / count:.2f}"
        shown = "not counted" if None in result.hashes else f"{hashes:.2f}"
        report.row(name, f"{result.connected:,}", f"{result.seconds:.0f}", *each, shown)
        if name.partition(",")[0] == MESHMQ:
            passed = passed and result.connected == count and 1 <= hashes <= HASHES_PER_DEVICE_MAX
    return passed


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    add = parser.add_argument
    add("--bin", type=pathlib.Path, default=ROOT / "build/release/bin")
    add("--build", type=name_and_value, action="append", default=[], metavar="NAME=DIR", help="another MeshMQ")
    add("--mosquitto", default=Mosquitto.program(), metavar="PROGRAM")
    add("--only", nargs="+", metavar="BROKER")
    add("--nodes", type=int, nargs="+", choices=(1, 3), default=[1, 3])
    add("--devices", type=int, default=500, help="of one round of the everyday loads; 0 skips them")
    add("--rounds", type=int, default=3)
    add("--fleet", type=int, default=20_000, help="devices of the reconnect storm; 0 skips it")
    add("--timeout", type=float, default=300, help="seconds after which a load is given up")
    add_out(parser)
    options = parser.parse_args()
    names = [MESHMQ, CACHED, "mosquitto", *dict(options.build)]
    if not set(options.only or ()) <= set(names):
        parser.error(f"--only: choose from {', '.join(names)}")
    return options


def main() -> int:
    options = parse_options()
    _, descriptors = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (descriptors, descriptors))
    report = Report(
        "The generated cluster",
        """MeshMQ runs what `meshmq init` writes, and mosquitto has TLS, a password file and the same ACL. Each uses its
        default hash, and only MeshMQ fsyncs its sessions. MQTT 5, persistent sessions, QoS 1, 100-byte payloads, and
        full TLS 1.3 handshakes with P-256. CPU time is the sum over all nodes.""",
    )
    if options.devices:
        measure_everyday(report, options)
    passed = not options.fleet or measure_storms(report, options)
    report.write(place(options, options.devices and options.fleet and not options.only and len(options.nodes) == 2))
    return 0 if passed else 1


if __name__ == "__main__":
    sys.exit(main())
