"""A graceful stop neither repeats nor loses a will."""

from harness import SceneTest, eventually_equal, main
from support.health import gauge, wait_alarm
from mqtt_client import Message
from clustering.test_pause_minority import SETTINGS, leave_session, wait_ready


def device(node, name, delay=0):
    will = Message("wills", name, 1, False, False, {"will_delay": delay})
    return node.client(name, version=5, will=will, properties={"session_expiry": 600})


def wills_before_marker(node, watcher):
    node.client("publisher").publish("wills", "marker", qos=1)
    return sorted(iter(lambda: watcher.receive().payload, b"marker"))


class WillsAtStop(SceneTest):
    def test_the_wills_of_a_stop_are_not_published_again_at_the_start(self):
        node = self.scene.node().start()
        leave_session(node, "watcher", "wills")
        devices = {name.encode(): device(node, name) for name in "abcd"}
        node.stop()
        node.start()
        self.assertEqual(wills_before_marker(node, node.client("watcher", clean=False)), sorted(devices))

    def test_a_delayed_will_outlasts_a_pause_and_a_stop(self):
        first, _, isolated = nodes = self.scene.cluster(3, settings=SETTINGS)
        watcher = first.client("watcher")
        watcher.subscribe("wills", qos=1)
        devices = [device(isolated, name, delay) for name, delay in (("back", 19), ("gone", 20))]
        eventually_equal(lambda: gauge(isolated, "meshmq_session_copies"), 1, "replicas")
        isolated.ctl("cluster", "verify")
        isolated.host.unplug()
        wait_alarm(isolated, "minority_paused")
        eventually_equal(lambda: gauge(first, "meshmq_sessions_woken_total"), len(devices), "sessions failed over")
        first.client("back", clean=False).disconnect()
        isolated.host.plug()
        wait_ready(*nodes)
        isolated.stop()
        self.assertEqual(watcher.receive(timeout=40).payload, b"gone")
        self.assertNotIn(b"back", wills_before_marker(first, watcher))


if __name__ == "__main__":
    main()
