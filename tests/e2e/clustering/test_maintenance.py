"""Stopping nodes is at least as safe as a crash, and leaves nothing in doubt."""

import shutil

from clustering.test_pause_minority import leave_session
from harness import SceneTest, eventually_equal, main, wait_running
from mqtt_client import Message
from support.findings import cleared, found
from support.health import MONITORED, gauge, wait_alarm, wait_no_alarm

SMALL_BUFFER = {**MONITORED, "node.workers": 1, "cluster.forward_keep_bytes": "64KB", "cluster.session_copies": 0}


class Stops(SceneTest):
    def test_sessions_survive_the_loss_of_the_disk_that_stopped_last(self):
        # The handover outlasts the time in which a primary learns that its replica node is stopping.
        first, last = self.scene.cluster(2, settings={**MONITORED, "cluster.handover_rate": 1})
        for name in ("a", "b", "c", "reader"):
            leave_session(first, name, "jobs")
        last.client("publisher").publish("jobs", "kept", qos=1)
        first.stop()
        last.stop()
        shutil.rmtree(last.directory / "data")
        wait_running([first.start(), last.start()])
        self.assertEqual(first.client("reader", clean=False).receive().payload, b"kept")

    def test_a_delayed_will_fails_over_from_a_node_that_stopped_without_a_handover(self):
        stopped, other = self.scene.cluster(2, settings={**MONITORED, "cluster.handover_wait": 0})
        watcher = other.client("watcher")
        watcher.subscribe("wills", qos=2)
        leave_session(stopped, "reader", "jobs")
        will = Message("wills", "gone", 2, False, False, {"will_delay": 6})
        device = stopped.client("device", version=5, will=will, properties={"session_expiry": 600})
        eventually_equal(lambda: gauge(stopped, "meshmq_session_copies"), 1, "replicas")
        stopped.stop()
        device.wait_closed()
        other.client("reader", clean=False)
        self.assertEqual(watcher.receive().payload, b"gone")

    def test_nothing_is_buffered_for_a_member_that_stopped_empty(self):
        restarted, empty, _ = self.scene.cluster(3, settings=SMALL_BUFFER)
        leave_session(empty, "reader", "jobs")
        empty.stop()
        restarted.stop()
        publisher = restarted.start().client("publisher")
        for _ in range(10):
            publisher.publish("unrelated", "x" * 30_000, qos=1)
        self.assertNotIn("forward_buffer_full", restarted.log())

    def test_a_full_buffer_names_its_link(self):
        sender, lost = self.scene.cluster(2, settings=SMALL_BUFFER)
        leave_session(lost, "reader", "jobs")
        lost.kill()
        sender.client("publisher").publish("jobs", "x" * 70_000, qos=1)
        self.assertIn(sender.name, wait_alarm(sender, f"forward_buffer_full/{lost.name}"))
        found(sender, f"forward_buffer_full/{lost.name}")
        lost.start()
        wait_no_alarm(sender, f"forward_buffer_full/{lost.name}")
        cleared(sender, f"forward_buffer_full/{lost.name}")


if __name__ == "__main__":
    main()
