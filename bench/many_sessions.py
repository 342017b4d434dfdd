#!/usr/bin/env python3
"""Fan-out to 10,000 durable sessions, and a restart with 100,000, beside the brokers of durable.py.

Updates RESULTS.md. Some brokers need minutes to create the sessions, so each load runs once.
"""

import argparse
import pathlib
import resource
from functools import partial

from durable import measure
from lib.durable_brokers import installed
from lib.durable_loads import half_asleep, restart_time
from report import ROOT, Report, add_out, place


def fan_out(report: Report, options: argparse.Namespace) -> None:
    report.section("Fan-out", "Ten messages go to 10,000 sessions, one at a time. Half of the sessions are offline.")
    report.table("broker", "messages a second", "bytes written per message")
    for kind in "disk", "memory", *installed():
        result = measure(kind, options, partial(half_asleep, sessions=10_000))
        report.row(kind, *((result, "") if isinstance(result, str) else (f"{result[0]:.2f}", f"{result[1]:,.0f}")))


def restart(report: Report, options: argparse.Namespace) -> None:
    report.section(
        "Start with 100,000 sessions",
        """Each session has 10 messages when the broker is killed. RabbitMQ is left out, because it already needs
        [many seconds for 2,000 sessions](#start-after-kill--9). So is NATS, whose version 2.9 does not complete this
        load and its set-up within ten minutes.""",
    )
    report.table("broker", "seconds until a client has its queue")
    for kind in "disk", "mosquitto":
        result = measure(kind, options, partial(restart_time, sessions=100_000, messages=10))
        report.row(kind, result if isinstance(result, str) else f"{result:.1f}")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--bin", type=pathlib.Path, default=ROOT / "build/release/bin")
    parser.add_argument("--patience", type=int, default=600, metavar="SECONDS", help="for one load on one broker")
    add_out(parser)
    options = parser.parse_args()
    files_max = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (files_max, files_max))
    report = Report(
        "Many durable sessions",
        f"""The brokers are set up as for [durable sessions](#durable-sessions):
        {", ".join(map(" ".join, installed().items()))}. Messages have QoS 1, and each figure is from one run.""",
    )
    fan_out(report, options)
    restart(report, options)
    report.write(place(options))


if __name__ == "__main__":
    main()
