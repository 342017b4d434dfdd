"""cluster.replay_wait limits how long a restarting node waits for buffered messages on a slow link."""

import os
import time
import unittest

from durability.test_acknowledged import leave_session, wait_down
from harness import SceneTest, eventually, eventually_equal, main
from support.health import MONITORED, gauge

COUNT = 60


class SlowReplay(SceneTest):
    def setUp(self):
        """The owner is down. What `far` buffers for it needs over 20 seconds on its link."""
        super().setUp()
        self.owner, self.far = self.scene.cluster(2, settings={**MONITORED, "cluster.session_copies": 0})
        leave_session(self.owner, "sleeper", "jobs")
        self.owner.kill()
        wait_down(self.far, self.owner)
        self.far.client("publisher").publish_all("jobs", [f"{n} {os.urandom(50_000).hex()}" for n in range(COUNT)])
        slow = ["tc", "qdisc", "add", "dev", "eth0", "root", "tbf", "rate", "1mbit", "burst", "16k", "latency", "50ms"]
        if self.far.host.run(slow, check=False).returncode != 0:
            raise unittest.SkipTest("this kernel cannot limit the rate of a link")

    def receive_over_fast_link(self):
        self.far.host.run(["tc", "qdisc", "del", "dev", "eth0", "root"])
        eventually(self.owner.read_ports, "the owner is ready")
        payloads = self.owner.client("sleeper", clean=False).receive_payloads(COUNT)
        return [int(payload.split()[0]) for payload in payloads]

    def test_by_default_the_session_resumes_and_the_node_says_why_order_is_at_risk(self):
        self.owner.start().wait_log(f"without waiting further for {self.far.name}: cluster.replay_wait = 2000 ms")
        eventually_equal(lambda: gauge(self.owner, "meshmq_replay_timeouts_total"), 1, "timeouts")
        self.assertCountEqual(self.receive_over_fast_link(), range(COUNT))

    def test_with_a_longer_wait_the_node_is_ready_when_the_replay_has_arrived(self):
        self.owner.settings["cluster.replay_wait"] = "30s"
        self.owner.launch().wait_log("before accepting clients")
        time.sleep(5)
        self.assertFalse(self.owner.read_ports())
        self.assertEqual(self.receive_over_fast_link(), list(range(COUNT)))
        self.assertEqual(gauge(self.owner, "meshmq_replay_timeouts_total"), 0)


if __name__ == "__main__":
    main()
