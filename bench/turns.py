"""Loads against several brokers in turns (A B A B), so that a noisy minute hits all alike, and their table."""

import statistics
from collections.abc import Callable, Sequence
from typing import Any

Result = dict[str, Any]  # the JSON of meshmq_bench
Results = dict[str, dict[str, list[Result]]]  # by load, then by broker
SPEED = "deliveries_per_cpu_second"


def short(value: float) -> str:
    """Three digits: 1.84 M, 27.9 k."""
    if value < 999.5:
        return f"{value:.0f}"
    return f"{value / 1e6:.3g} M" if value >= 999_500 else f"{value / 1e3:.3g} k"


def spread(values: Sequence[float]) -> str:
    return f"{short(statistics.median(values))} ({short(min(values))} to {short(max(values))})"


def table(header: Sequence[str], rows: Sequence[Sequence[str]]) -> list[str]:
    lines = ["| " + " | ".join(header) + " |", "|---|" + "---:|" * (len(header) - 1)]
    return lines + ["| " + " | ".join(row) + " |" for row in rows]


def take_turns(loads: dict[str, str], sides: dict[str, Callable[[str], Result]], rounds: int) -> Results:
    results: Results = {load: {title: [] for title in sides} for load in loads}
    for number in range(rounds):
        for load, words in loads.items():
            for title, run in sides.items():
                one = run(words)
                results[load][title].append(one)
                print(f"  round {number + 1}  {load:28} {title:14} {short(one[SPEED]):>8} per CPU-second", flush=True)
    return results


def ratio(ours: list[Result], theirs: list[Result]) -> str:
    """Round by round, because the two runs of a round saw the same neighbours on the machine."""
    ratios = [a[SPEED] / b[SPEED] for a, b in zip(ours, theirs) if b[SPEED]]
    return f"{statistics.median(ratios):.2f}" if ratios else "-"


def speed_cell(runs: list[Result]) -> str:
    lost = sum(one["lost"] for one in runs)
    return spread([one[SPEED] for one in runs]) + (f", lost {lost:,}" if lost else "")


def latency_cell(runs: list[Result]) -> str:
    p50, p99 = (statistics.median(one["latency_ns"][key] for one in runs) / 1e6 for key in ("p50", "p99"))
    return f"{short(statistics.median(one['delivered_per_second'] for one in runs))}; {p50:.3f}, {p99:.3f}"


def tables(results: Results) -> list[str]:
    """Ratios are those of the first broker to each other one."""
    first, *others = titles = list(next(iter(results.values())))
    speeds = [
        [load, *map(speed_cell, runs.values()), *(ratio(runs[first], runs[other]) for other in others)]
        for load, runs in results.items()
    ]
    latencies = [[load, *map(latency_cell, runs.values())] for load, runs in results.items()]
    return [
        *table(["deliveries per CPU-second", *titles, *(f"ratio to {other}" for other in others)], speeds),
        "",
        *table(["deliveries per second; p50, p99 in ms", *titles], latencies),
    ]
