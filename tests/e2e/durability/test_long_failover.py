"""While a failover copies a long queue, the sessions that it has already promoted are in service."""

import os
import time

from access.test_session_binding import attempt
from durability.test_acknowledged import leave_session, wait_replicated
from durability.test_recovery import tasks, throttle, unthrottle
from harness import PATIENCE, SceneTest, eventually, main
from support.health import alarms, not_ready
from support.key_rows import DENIED, OK

# Commits wait for a replica, so the throttled link limits the failover.
SETTINGS = {"cluster.start_wait": "1s", "cluster.session_copies_min": 1, "cluster.handover_wait": "100s"}
DEVICES = ("early", "near", "far", "kicked")


class LongFailover(SceneTest):
    def begin_failover(self, mode, binding="off", connected=()):
        settings = {**SETTINGS, "cluster.partition_handling": mode, "auth.bind_sessions": binding}
        owner, replica, _ = nodes = self.scene.cluster(3, settings=settings)
        self.connected = [owner.client(name) for name in connected]
        for name in (*DEVICES, "sleeper"):
            leave_session(owner, name, name)
        wait_replicated(owner, "sleeper")
        publisher = owner.client("publisher")
        for name in DEVICES:
            publisher.publish(name, "queued", qos=1)
        publisher.publish_all("sleeper", [os.urandom(50_000).hex() for _ in range(300)])
        throttle(replica)
        owner.kill()
        replica.wait_log("sessions of .* have resumed")
        return nodes

    def bring_back(self, owner):
        owner.launch()
        owner.wait_log("Waiting for the failover")

    def end_failover(self, owner, replica):
        self.assertIn("waiting for a failover", not_ready(owner))
        self.assertNotIn("session_copies_missing", alarms(owner))
        unthrottle(replica)
        # A node that loses a link opens its listeners while it is still paused.
        eventually(lambda: owner.read_ports() and not not_ready(owner), "the owner is ready")
        self.assertIn("sessions on this disk have failed over", owner.log())

    def resume(self, node, name, payload):
        client = node.client(name, clean=False)
        self.assertEqual(client.receive_payloads(1), [payload])
        client.disconnect()

    def test_the_promoting_node_accepts_the_client_of_a_promoted_session(self):
        _, replica, _ = self.begin_failover("pause_minority")
        self.resume(replica, "early", "queued")
        self.assertNotIn("Failover: promoted", replica.log())
        unthrottle(replica)

    def test_clients_without_a_durable_session_do_not_wait_for_the_failover(self):
        _, replica, third = self.begin_failover("pause_minority", "on", connected=("sensor", "meter"))
        self.assertEqual(attempt(third, "other", client_id="early"), DENIED)
        self.assertEqual(attempt(third, None, client_id="sensor"), OK)
        self.assertEqual(attempt(replica, None, clean=False, client_id="meter"), OK)
        self.assertNotIn("Failover: promoted", replica.log())
        self.assertNotEqual(attempt(third, "other", client_id="sleeper"), OK)
        unthrottle(replica)

    def test_a_waiting_node_does_not_block_its_former_clients(self):
        owner, replica, third = self.begin_failover("pause_minority")
        self.resume(third, "early", "queued")
        self.bring_back(owner)
        self.resume(replica, "near", "queued")
        self.resume(third, "far", "queued")
        third.client("late").publish("early", "new", qos=1)
        self.resume(third, "early", "new")
        third.ctl("clients", "kick", "kicked")
        self.end_failover(owner, replica)
        self.assertFalse(third.client("kicked", clean=False).session_present)

    def test_a_waiting_node_does_not_block_a_client_whose_promoted_session_has_ended(self):
        owner, replica, third = self.begin_failover("pause_minority", "on")
        self.bring_back(owner)
        third.ctl("clients", "kick", "kicked")
        self.assertFalse(third.client("kicked", clean=False).session_present)
        self.assertEqual(attempt(third, "other", client_id="sleeper"), DENIED)
        self.end_failover(owner, replica)

    def test_a_node_keeps_waiting_while_the_promoting_node_stops(self):
        owner, replica, third = self.begin_failover("keep_serving")
        self.bring_back(owner)

        def bytes_done():
            return tasks(third).get((replica.name, "promoting", owner.name), {}).get("bytes_done", 0)

        before = eventually(bytes_done, "the progress")
        replica.process.terminate()
        eventually(lambda: bytes_done() > before + 4_000_000, "a copy that outlasts cluster.start_wait")
        self.end_failover(owner, replica)
        self.assertEqual(replica.process.wait(PATIENCE), 0)


class PlannedRestart(SceneTest):
    def test_the_return_of_a_stopped_node_starts_no_failover(self):
        settings = {"cluster.handover_wait": "0s", "cluster.dead_node_wills": "1s"}
        owner, replica = self.scene.cluster(2, settings=settings)
        leave_session(owner, "sleeper", "jobs")
        # A slow link stays open for a while before the nodes have greeted each other.
        slow = ["tc", "qdisc", "add", "dev", "eth0", "root", "tbf", "rate", "16kbit", "burst", "500", "limit", "100k"]
        for _ in range(3):
            wait_replicated(owner, "sleeper")
            owner.stop()
            time.sleep(1)
            if owner.host.run(slow, check=False).returncode != 0:
                self.skipTest("this kernel cannot limit the rate of a link")
            meetings = replica.log().count(f"Node {owner.name} up")
            owner.launch()
            eventually(lambda: replica.log().count(f"Node {owner.name} up") > meetings, "the greeting")
            unthrottle(owner)
            eventually(owner.read_ports, "the owner is ready")
            self.assertNotIn("Failover", replica.log())


if __name__ == "__main__":
    main()
