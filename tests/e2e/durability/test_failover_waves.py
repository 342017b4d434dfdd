"""What keeps the failover of a node with many sessions short."""

import re

from harness import BIN, SceneTest, main
from mqtt_client import Message
from durability.test_failover_store import leave_sessions, wait_for_replica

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

    def test_a_short_handover_takes_the_sessions_of_connected_clients_so_that_none_causes_a_failover(self):
        nodes = self.scene.cluster(2, settings={"cluster.handover_wait": "5s", "cluster.handover_rate": 1})
        primary, replica = sorted(nodes, key=lambda node: node.name)
        leave_sessions(primary, [f"asleep{number}" for number in range(10)], "command")
        primary.client("online", clean=False).subscribe("command", qos=1)
        wait_for_replica(primary, replica, "online")
        primary.stop()
        replica.client("controller").publish("command", "reboot", qos=1)
        self.assertIn("online", replica.ctl("clients", "list").out)
        self.assertEqual(replica.client("online", clean=False).receive_payloads(1), ["reboot"])
        self.assertNotIn("Failover", replica.log())

    def stop_and_fail_over(self):
        """The handover takes connected clients in alphabetical order, and does not get beyond the fillers."""
        nodes = self.scene.cluster(2, settings={"cluster.handover_wait": "3s", "cluster.handover_rate": 1})
        primary, replica = sorted(nodes, key=lambda node: node.name)
        leave_sessions(primary, ["returning", "sleeping"], "command")
        for number in range(10):
            primary.client(f"filler{number}", clean=False)
        watcher = replica.client("watcher")
        watcher.subscribe("status", qos=1)
        watcher.timeout = 60
        will = Message("status", "offline", 1, False, False, {"will_delay": 8})
        primary.client("vanishing", version=5, clean=False, properties={"session_expiry": 600}, will=will)
        wait_for_replica(primary, replica, "vanishing")
        primary.client("controller").publish("command", "reboot", qos=1)
        primary.stop()
        self.assertEqual(replica.client("returning", clean=False).receive_payloads(1), ["reboot"])
        replica.wait_log("Failover: promoted")
        return primary, watcher

    def test_a_stopped_node_discards_the_sessions_that_have_failed_over_instead_of_merging_them(self):
        primary, watcher = self.stop_and_fail_over()
        primary.start()
        primary.wait_log("sessions on this disk have failed over")
        self.assertEqual(primary.client("sleeping", clean=False).receive_payloads(1), ["reboot"])
        self.assertEqual(watcher.receive_payloads(1), ["offline"])

    def test_a_delayed_will_of_a_stopped_node_fails_over_with_its_session(self):
        _, watcher = self.stop_and_fail_over()
        self.assertEqual(watcher.receive_payloads(1), ["offline"])


if __name__ == "__main__":
    main()
