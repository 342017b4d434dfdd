"""What keeps the failover of a node with many sessions short."""

import re

from harness import BIN, SceneTest, main
from test_failover_store import leave_sessions, wait_for_replica

OFFLINE = 4500


class FailoverWaves(SceneTest):
    def test_recently_connected_sessions_resume_before_their_clients_ask(self):
        nodes = self.scene.cluster(2, settings={"node.workers": 1})
        primary, replica = sorted(nodes, key=lambda node: node.name)
        for first in range(0, OFFLINE, 500):
            options = ["--host", primary.address, "-p", primary.mqtt_port, "-c", 500, "--clean", "false"]
            primary.host.run([BIN / "meshmq_bench", "connect", *options, "--id-prefix", f"old{first}-"], timeout=120)
        device = primary.client("device", clean=False)
        device.subscribe("command", qos=1)
        wait_for_replica(primary, replica, "device")
        primary.kill()
        replica.client("controller").publish("command", "reboot", qos=1)

        replica.wait_log(f"promoted {OFFLINE + 1} sessions", 60)
        waves = [int(count) for count in re.findall(r"(\d+) sessions of \S+ have resumed", replica.log())]
        self.assertEqual(len(waves), 1)
        self.assertLess(waves[0], OFFLINE / 4)
        self.assertEqual(replica.client("device", clean=False).receive_payloads(1), ["reboot"])

    def test_a_node_that_was_stopped_does_not_merge_the_sessions_that_have_failed_over(self):
        nodes = self.scene.cluster(2, settings={"cluster.handover_wait": "0s"})
        primary, replica = sorted(nodes, key=lambda node: node.name)
        leave_sessions(primary, ["awake", "asleep"], "command")
        wait_for_replica(primary, replica, "asleep")
        primary.client("controller").publish("command", "reboot", qos=1)
        primary.stop()
        self.assertEqual(replica.client("awake", clean=False).receive_payloads(1), ["reboot"])
        replica.wait_log("promoted 2 sessions")

        primary.start()
        self.assertIn("2 sessions on this disk have failed over", primary.log())
        self.assertEqual(primary.client("asleep", clean=False).receive_payloads(1), ["reboot"])


if __name__ == "__main__":
    main()
