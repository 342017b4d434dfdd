"""The ledger of one load process: which acknowledged messages have not reached their subscriber."""

import collections
import math

BUCKETS_PER_DOUBLING = 8
LATENCY = "latency "
BYSTANDERS, MOVED, WOKEN = "bystanders", "moved", "woken"


class Ledger:
    """Forgets a message once it is delivered, so that its memory does not grow with the run."""

    def __init__(self) -> None:
        self.counts: collections.Counter[str] = collections.Counter()
        self.owed: set[int] = set()
        self._undelivered: dict[int, tuple[bytes, float]] = {}
        self._latencies: collections.Counter[tuple[str, int]] = collections.Counter()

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

    def deliver(self, serial: int, recipient: bytes, now: float, group: str = BYSTANDERS, woke: float = 0) -> None:
        """For a device that was offline by choice, latency counts from when it `woke`."""
        entry = self._undelivered.get(serial)
        if entry is None:
            self.counts["duplicates"] += 1
        elif entry[0] != recipient:
            self.counts["misdelivered"] += 1
        else:
            del self._undelivered[serial]
            self.owed.discard(serial)
            self.counts["delivered"] += 1
            waited = max(now - max(entry[1], woke), 1e-6)
            self._latencies[group, math.ceil(math.log2(waited) * BUCKETS_PER_DOUBLING)] += 1

    def totals(self) -> dict[str, int]:
        """Flat, so that the totals of processes can be added and those of two moments subtracted."""
        latencies = {f"{LATENCY}{group} {bucket}": count for (group, bucket), count in self._latencies.items()}
        return {**self.counts, **latencies, "owed": len(self.owed)}

    def oldest_owed(self, count: int) -> list[tuple[bytes, float]]:
        """Their recipients, and when they were published."""
        return [self._undelivered[serial] for serial in sorted(self.owed)[:count]]


def latency(totals: collections.Counter[str], quantile: float, group: str = "") -> float:
    """Of one group of recipients or of all, in seconds, rounded up by less than a tenth; NaN without deliveries."""
    buckets = sorted((int(key.split()[-1]), count) for key, count in totals.items() if key.startswith(LATENCY + group))
    rest = quantile * sum(count for _, count in buckets)
    for bucket, count in buckets:
        rest -= count
        if rest <= 0:
            return 2 ** (bucket / BUCKETS_PER_DOUBLING)
    return math.nan
