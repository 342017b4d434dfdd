"""The ledger of one load process: which acknowledged messages have not reached their subscriber."""

import collections
import math

BUCKETS_PER_DOUBLING = 8
LATENCY = "latency "


class Ledger:
    """Forgets a message once it is delivered, so that its memory does not grow with the run."""

    def __init__(self) -> None:
        self.counts: collections.Counter[str] = collections.Counter()
        self.owed: set[int] = set()
        self._undelivered: dict[int, tuple[bytes, float]] = {}
        self._latencies: collections.Counter[int] = collections.Counter()

    def publish(self, recipient: bytes, now: float) -> int:
        """Returns the serial number of a new message."""
        self.counts["published"] += 1
        serial = self.counts["published"]
        self._undelivered[serial] = (recipient, now)
        return serial

    def acknowledge(self, serial: int) -> None:
        self.counts["acknowledged"] += 1
        # The delivery may overtake the PUBACK.
        if serial in self._undelivered:
            self.owed.add(serial)

    def deliver(self, serial: int, recipient: bytes, now: float) -> None:
        entry = self._undelivered.get(serial)
        if entry is None:
            self.counts["duplicates"] += 1
        elif entry[0] != recipient:
            self.counts["misdelivered"] += 1
        else:
            del self._undelivered[serial]
            self.owed.discard(serial)
            self.counts["delivered"] += 1
            self._latencies[math.ceil(math.log2(max(now - entry[1], 1e-6)) * BUCKETS_PER_DOUBLING)] += 1

    def totals(self) -> dict[str, int]:
        """Flat, so that the totals of processes can be added and those of two moments subtracted."""
        latencies = {f"{LATENCY}{bucket}": count for bucket, count in self._latencies.items()}
        return {**self.counts, **latencies, "owed": len(self.owed)}

    def oldest_owed(self, count: int) -> list[tuple[bytes, float]]:
        """Their recipients, and when they were published."""
        return [self._undelivered[serial] for serial in sorted(self.owed)[:count]]


def latency(totals: collections.Counter[str], quantile: float) -> float:
    """In seconds, rounded up by less than a tenth; NaN if nothing was delivered."""
    buckets = sorted((int(key[len(LATENCY) :]), count) for key, count in totals.items() if key.startswith(LATENCY))
    rest = quantile * totals["delivered"]
    for bucket, count in buckets:
        rest -= count
        if rest <= 0:
            return 2 ** (bucket / BUCKETS_PER_DOUBLING)
    return math.nan
