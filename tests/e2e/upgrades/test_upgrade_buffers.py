"""Messages for a stopped node, beside the programs in MESHMQ_EARLIER_BIN. Run by `make upgrade-test`."""

from harness import BIN, main
from durability.test_durable import sleeper
from durability.test_failover import wait_for_replica
from upgrades.test_upgrade import EARLIER, MixedCluster

PAYLOADS = [str(number) for number in range(100)]
SESSIONS_STAY = {"cluster.handover_wait": "0s", "cluster.session_copies": 0}


class BufferedMessages(MixedCluster):
    def stopped_subscriber(self, member):
        (away,) = self.cluster_of([EARLIER], SESSIONS_STAY)
        away.ctl("cluster", "join", member.name)
        sleeper(away)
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
            self.expect_each_once(away, successor)


if __name__ == "__main__":
    main()
