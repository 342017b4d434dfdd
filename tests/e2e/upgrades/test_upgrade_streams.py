"""A release without streams never shares a cluster with one."""

import unittest

from harness import BIN, main, wait_running
from upgrades.test_pins import meshmq
from upgrades.test_upgrade import BEFORE_0_5, EARLIER, FROM_0_1, VERSION, MixedCluster


@unittest.skipUnless(BEFORE_0_5, "later releases have streams")
class Streams(MixedCluster):
    def test_streams_need_all_members_and_must_go_before_a_downgrade(self):
        first, second = nodes = self.cluster_of([BIN, EARLIER], {})
        self.assertIn(second.name, first.ctl("streams", "create", "log", "log/#", code=1).out)
        self.switch(second, BIN)
        wait_running(nodes)
        first.ctl("streams", "create", "log", "log/#")
        first.client().publish("log/a", "x", qos=1)
        (older,) = self.cluster_of([EARLIER], {})
        self.assertIn("has streams", older.ctl("cluster", "join", first.name, code=1).out)
        first.ctl("streams", "delete", "log")
        for node in [] if FROM_0_1 else nodes:
            node.stop()
            self.assertEqual(meshmq(node, "downgrade", "--to", VERSION).returncode, 0)
            node.programs = EARLIER
            node.start()
            wait_running(nodes)
            self.assertEqual(node.client(version=5).puback_code("log/a", "no lane takes it"), 0x10)


if __name__ == "__main__":
    main()
