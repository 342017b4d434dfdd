#!/usr/bin/env python3
"""What durable sessions cost: on disk, in memory, and with Debian's mosquitto, RabbitMQ and NATS.

usage: durable.py [--bin DIRECTORY] [--rounds N] [--patience SECONDS] [--only SECTION] [--out FILE]

Updates RESULTS.md. The packages rabbitmq-server and nats-server are measured if they are installed.
"""

import argparse
import concurrent.futures
import contextlib
import itertools
import pathlib
import resource
import signal
import socket
import statistics
import subprocess
import tempfile
import time
import traceback
from collections.abc import Callable, Sequence
from functools import partial
from typing import TypeVar

from brokers import BenchError, MeshNode, free_port
from lib.durable_brokers import UNMODERATED, AnyDurable, installed, started
from lib.durable_loads import (
    connected,
    kills,
    prompt_reader,
    publishes,
    put_to_sleep,
    restart_time,
    sleeping,
    slow_reader,
)
from report import ROOT, Report, add_out, place
from restart import kill, packet, publish_all, text

KILLS = 10
ENOUGH_SECONDS = 25
LOST_SESSIONS = 10_000
LOST_MESSAGES = 5
AT_A_TIME = 200
WITHOUT_QOS_2 = ("RabbitMQ", "NATS")
Figure = TypeVar("Figure")


class TooSlow(Exception):
    """A load has taken longer than --patience."""


def give_up(*_: object) -> None:
    raise TooSlow


def measure(
    kind: str, options: argparse.Namespace, load: Callable[[AnyDurable], Figure], starts: int = 1
) -> Figure | str:
    """The figure of a fresh broker, or why there is none. Each of its starts brings new patience."""
    signal.signal(signal.SIGALRM, give_up)
    try:
        with started(kind, options.bin) as broker, contextlib.ExitStack() as afterwards:
            afterwards.callback(kill, broker)
            afterwards.callback(signal.alarm, 0)
            signal.alarm(options.patience * starts)
            return load(broker)
    except TooSlow:
        return "unfinished"
    except (OSError, AssertionError, IndexError, BenchError, subprocess.CalledProcessError):
        traceback.print_exc()
    return "failed"


def in_turns(
    kinds: Sequence[str], options: argparse.Namespace, load: Callable[[AnyDurable], Figure], starts: int = 1
) -> dict[str, list[Figure] | str]:
    """Each broker's rounds (A B A B), or why one of them has no figure. A slow one gets fewer."""
    rounds: dict[str, list[Figure] | str] = {kind: [] for kind in kinds}
    seconds = dict.fromkeys(kinds, 0.0)
    for _, kind in itertools.product(range(options.rounds), kinds):
        earlier = rounds[kind]
        if isinstance(earlier, str) or seconds[kind] > ENOUGH_SECONDS:
            continue
        began = time.monotonic()
        figure = measure(kind, options, load, starts)
        seconds[kind] += time.monotonic() - began
        rounds[kind] = figure if isinstance(figure, str) else [*earlier, figure]
    return rounds


def spread(values: Sequence[float] | str, digits: int = 0) -> str:
    if isinstance(values, str):
        return values
    median, least, most = (f"{one:,.{digits}f}" for one in (statistics.median(values), min(values), max(values)))
    return median if len(values) == 1 else f"{median} ({least} to {most})"


def ratio(above: Sequence[float] | str, below: Sequence[float] | str) -> str:
    if isinstance(above, str) or isinstance(below, str):
        return ""
    return f"{statistics.median(above) / statistics.median(below):.2f}"


def column(rounds: Sequence[Sequence[float]] | str, index: int) -> list[float] | str:
    return rounds if isinstance(rounds, str) else [figures[index] for figures in rounds]


def compare(report: Report, options: argparse.Namespace) -> None:
    loads: dict[str, Callable[[AnyDurable], tuple[float, float]]] = {
        "QoS 1 to an offline session, window 1": lambda broker: sleeping(broker, 1, 2000, 1),
        "QoS 1 to an offline session, window 100": lambda broker: sleeping(broker, 1, 4000, 100),
        "QoS 1 to a client that answers in 1 ms, 32 at a time": slow_reader,
        "QoS 1 to 1,000 offline sessions, window 1": lambda broker: sleeping(broker, 1000, 100, 1),
        "20 connected pairs, QoS 1, window 20": lambda broker: connected(broker, options.bin, 1, False),
        "20 connected pairs, QoS 2, window 20": lambda broker: connected(broker, options.bin, 2, False),
        "20 clean pairs beside an offline session, QoS 1": lambda broker: connected(broker, options.bin, 1, True),
    }
    kinds = ["disk", "memory", *installed()]
    report.table("messages a second", *kinds, *(f"disk / {kind}" for kind in kinds[1:]))
    written = {}
    for title, load in loads.items():
        unable = WITHOUT_QOS_2 if "QoS 2" in title else ()
        measured = in_turns([kind for kind in kinds if kind not in unable], options, load)
        rates, written[title] = ([column(measured.get(kind, "no QoS 2"), i) for kind in kinds] for i in (0, 1))
        cells = [spread(one, 1 if isinstance(one, list) and min(one) < 100 else 0) for one in rates]
        report.row(title, *cells, *(ratio(rates[0], rate) for rate in rates[1:]))
    report.add("")
    report.table("bytes written per message", *kinds)
    for title, sizes in written.items():
        report.row(title, *(one if isinstance(one, str) else f"{statistics.median(one):,.0f}" for one in sizes))


def moderation(report: Report, options: argparse.Namespace) -> None:
    report.section("A connected persistent subscriber", "One publisher at QoS 1; the subscriber acknowledges at once.")
    report.table("messages a second", "`node.wake_moderation = on`", "`off`", "on / off")
    for window in (1, 10):
        measured = in_turns(["disk", UNMODERATED], options, partial(prompt_reader, window=window))
        on, off = (column(rounds, 0) for rounds in measured.values())
        report.row(f"{window} in flight", spread(on), spread(off), ratio(on, off))


def crash(report: Report, options: argparse.Namespace) -> None:
    about = "A publisher sends 32 messages of QoS 1 to a connected session, waits for their PUBACKs and pauses 5 ms."
    report.section(f"{KILLS} times kill -9", about)
    report.table("messages", "acknowledged", "of these lost", "repeated")
    for kind, rounds in in_turns(["disk", *installed()], options, partial(kills, count=KILLS), KILLS + 1).items():
        report.row(kind, *(spread(column(rounds, i)) for i in range(3)))


def restore(report: Report, options: argparse.Namespace) -> None:
    report.section("Start after kill -9", "Each session has 10 messages.")
    kinds = ["disk", *installed()]
    report.table("seconds until a client has its queue", *kinds, *(f"{kind} / disk" for kind in kinds[1:]))
    times = list(in_turns(kinds, options, partial(restart_time, sessions=2000, messages=10)).values())
    report.row("2,000 sessions", *(spread(one, 2) for one in times), *(ratio(one, times[0]) for one in times[1:]))


def time_to_queue(port: int, number: int) -> float:
    """Seconds from connecting until the whole queue has come; infinite without the session."""
    began = time.monotonic()
    with socket.create_connection(("127.0.0.1", port), 20) as client:
        client.sendall(packet(0x10, text(b"MQTT") + bytes([4, 0, 0, 0]) + text(b"c%d" % number)))
        stream = client.makefile("rb")
        if stream.read(4)[2:] != b"\1\0":
            return float("inf")
        size = sum(map(len, publishes([b"s/%d" % number] * LOST_MESSAGES)))
        return time.monotonic() - began if len(stream.read(size)) == size else float("inf")


def times_after_loss(programs: pathlib.Path) -> list[float]:
    """Each client's time_to_queue(), ascending."""
    topics = [b"s/%d" % n for n in range(LOST_SESSIONS)]
    with contextlib.ExitStack() as stack:
        directory, epmd = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory())), free_port()
        *others, home = nodes = [MeshNode(directory / name, programs, name, epmd) for name in "abc"]
        for node in nodes:
            stack.enter_context(node)
        for node in others:
            node.ctl("cluster", "join", home.name)
        put_to_sleep(home, topics)
        publish_all(home.port, publishes(topics * LOST_MESSAGES), 100)
        kill(home)
        numbers = iter(range(LOST_SESSIONS))
        with concurrent.futures.ThreadPoolExecutor(AT_A_TIME) as clients:
            shares = clients.map(lambda _: [time_to_queue(others[n % 2].port, n) for n in numbers], range(AT_A_TIME))
            times = sorted(itertools.chain.from_iterable(shares))
    return times


def lose_node(report: Report, options: argparse.Namespace) -> None:
    report.section("A node of three is lost")
    rounds = [times_after_loss(options.bin) for _ in range(options.rounds)]
    report.table(f"seconds from CONNECT to the whole queue, {AT_A_TIME} clients at a time", "50 %", "99 %", "all")
    cells = (spread(column(rounds, int(share * LOST_SESSIONS) - 1), 2) for share in (0.5, 0.99, 1))
    report.row(f"{LOST_SESSIONS:,} sessions with {LOST_MESSAGES} messages each, right after the kill", *cells)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--bin", type=pathlib.Path, default=ROOT / "build/release/bin")
    parser.add_argument("--rounds", type=int, default=5, metavar="N")
    parser.add_argument("--patience", type=int, default=120, metavar="SECONDS", help="for one load on one broker")
    sections = {section.__name__: section for section in (compare, moderation, crash, restore, lose_node)}
    parser.add_argument("--only", choices=sections, help="one part, which is only printed")
    add_out(parser)
    options = parser.parse_args()
    files_max = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (files_max, files_max))
    report = Report(
        "Durable sessions",
        f"""One node, 100 bytes, MQTT 3.1.1. `disk` and `memory` are MeshMQ's `session_store`. The others:
        {", ".join(map(" ".join, installed().items()))}. mosquitto has `autosave_on_changes`. A load is unfinished
        if it takes more than {options.patience} s including the creation of its sessions. A figure is the median of
        {options.rounds} alternating rounds (with minimum and maximum). A broker gets no further round of a load after
        {ENOUGH_SECONDS} s.""",
    )
    for section in sections.values() if options.only is None else [sections[options.only]]:
        section(report, options)
    if options.only is None or options.out:
        report.write(place(options))


if __name__ == "__main__":
    main()
