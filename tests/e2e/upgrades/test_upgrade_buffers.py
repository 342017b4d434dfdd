"""Messages for a stopped node, beside the programs in MESHMQ_EARLIER_BIN. Run by `make upgrade-test`."""

import unittest

from harness import BIN, main, wait_running
from durability.test_durable import sleeper
from durability.test_failover import wait_for_replica
from upgrades.test_upgrade import BEFORE_0_3, EARLIER, MixedCluster

PAYLOADS = [str(number) for number in range(100)]
SESSIONS_STAY = {"cluster.session_copies": 0} | ({} if BEFORE_0_3 else {"cluster.handover_wait": "0s"})


class BufferedMessages(MixedCluster):
    def stopped_subscriber(self, member, settings=None):
        (away,) = self.cluster_of([EARLIER], SESSIONS_STAY | (settings or {}))
        away.ctl("cluster", "join", member.name)
        sleeper(away)
        if BEFORE_0_3:
            # These releases cannot stop without handing over their sessions.
            away.kill()
        else:
            away.stop()
        return away

    def expect_each_once(self, away, other):
        reader = away.start().client("sleeper", clean=False)
        self.assertEqual(reader.receive_payloads(len(PAYLOADS)), PAYLOADS)
        other.client("last").publish("q", "end", qos=2)
        self.assertEqual(reader.receive_payloads(1), ["end"])
        away.kill()
        other.kill()

    def test_they_survive_an_upgrade_and_a_downgrade(self):
        for before, after in ((EARLIER, BIN), (BIN, EARLIER)):
            (holder,) = self.cluster_of([before], {})
            away = self.stopped_subscriber(holder)
            holder.client("publisher").publish_all("q", PAYLOADS, qos=2)
            self.switch(holder, after)
            self.expect_each_once(away, holder)

    def test_the_other_version_inherits_them_after_a_crash_or_a_stop(self):
        for programs, end in (([EARLIER, BIN], "kill"), ([BIN, EARLIER], "kill"), ([BIN, EARLIER], "stop")):
            holder, successor = self.cluster_of(programs, {})
            away = self.stopped_subscriber(holder)
            holder.client("resident", clean=False).disconnect()
            wait_for_replica(holder, "resident")
            holder.client("publisher").publish_all("q", PAYLOADS, qos=2)
            getattr(holder, end)()
            self.assertTrue(successor.client("resident", clean=False).session_present)
            if BEFORE_0_3 and end == "stop":
                # Handing over buffers needs 0.3, so they stay on the stopped node's disk until it returns.
                holder.start()
            self.expect_each_once(away, successor)

    def upgrade_in_turn(self, mode):
        """Each node buffers messages before and after its upgrade, also for a session that moves with them."""
        settings = {} if BEFORE_0_3 else {"cluster.partition_handling": mode}
        nodes = self.cluster_of([EARLIER] * 4, settings)
        away = self.stopped_subscriber(nodes[0], settings)
        sleeper(nodes[0], "mover")
        sent = []
        for number, node in enumerate(nodes):
            for upgraded in (False, True):
                if upgraded:
                    self.switch(node, BIN)
                    wait_running(nodes, [away])
                batch = [f"{number} {upgraded} {payload}" for payload in PAYLOADS]
                node.client(f"publisher {number} {upgraded}").publish_all("q", batch, qos=2)
                sent += batch
        away.programs = BIN
        readers = [away.start().client("sleeper", clean=False), nodes[1].client("mover", clean=False)]
        for reader in readers:
            self.assertCountEqual(reader.receive_payloads(len(sent)), sent)
        nodes[0].client("last").publish("q", "end", qos=2)
        for reader in readers:
            self.assertEqual(reader.receive_payloads(1), ["end"])

    def test_a_rolling_upgrade_with_keep_serving(self):
        self.upgrade_in_turn("keep_serving")

    @unittest.skipIf(BEFORE_0_3, "pause_minority needs 0.3")
    def test_a_rolling_upgrade_with_pause_minority(self):
        self.upgrade_in_turn("pause_minority")


if __name__ == "__main__":
    main()
