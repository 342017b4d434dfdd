"""ACL rules, user import and stored history in a real browser; the steps are in tests/dashboard/acl.mjs."""

import math
import struct
import time

from support.browser_steps import BrowserTest
from harness import main

WEEK = 7 * 24 * 60


def checksum(data):
    """hash_bytes() of src/base/hash.hpp."""
    state = len(data) * 0xA0761D6478BD642F % 2**64
    for at in range(0, len(data) + 1, 8):
        word = data[at : at + 8]
        product = (state ^ len(word) % 8 ^ 0x9E3779B97F4A7C15) * (int.from_bytes(word, "little") ^ 0xE7037ED1A0B428DB)
        state = product % 2**64 ^ product >> 64
    return struct.pack(">Q", state)


def week_with_an_outage():
    """As docs/wire/history-v1.md describes it. The node was down from four to three days ago."""
    records = [bytes(52)] * WEEK
    now = int(time.time() / 60)
    for minute in range(now - WEEK + 1, now):
        if (now - minute) // 1440 != 3:
            load = int(900 + 400 * math.sin(minute * math.tau / 1440))
            data = struct.pack(">5I6f", minute, 12, load, 2 * load, 40, load, 2 * load, 0, 0, 90 * load, 180 * load)
            records[minute % WEEK] = data + checksum(data)
    return b"".join(records)


class DashboardAcl(BrowserTest):
    def test_acl_import_and_history(self):
        node = self.node()
        (node.directory / "data").mkdir(parents=True, exist_ok=True)
        (node.directory / "data/history.v1").write_bytes(week_with_an_outage())
        self.follow("acl", node.start())


if __name__ == "__main__":
    main()
