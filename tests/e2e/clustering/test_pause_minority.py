"""cluster.partition_handling = pause_minority: partitions."""

import json

from harness import SceneTest, eventually, eventually_equal, main, wait_running
from support.findings import cleared, found
from support.health import MONITORED, gauge, get, local, not_ready, wait_alarm, wait_no_alarm
from mqtt_client import Message
from rest_api import Api

SETTINGS = {**MONITORED, "cluster.partition_handling": "pause_minority", "cluster.redial_max": "1s"}


def wait_ready(*nodes):
    for node in nodes:
        eventually_equal(lambda: not_ready(node), "", f"why {node.name} is not ready")


def leave_session(node, client_id, *topics):
    client = node.client(client_id, clean=False)
    client.subscribe(*topics, qos=2)
    client.disconnect()


class Partitions(SceneTest):
    def test_an_isolated_node_pauses_and_its_sessions_fail_over_without_a_merge(self):
        first, second, isolated = nodes = self.scene.cluster(3, settings=SETTINGS)
        leave_session(isolated, "reader", "jobs", "dropped")
        leave_session(first, "watcher", "wills")
        eventually_equal(lambda: gauge(isolated, "meshmq_session_copies"), 1, "replicas")
        devices = [isolated.client(name, will=Message("wills", name, 1, False, False, {})) for name in ("back", "gone")]
        devices[0].publish("jobs", "before", qos=2)
        isolated.host.unplug()

        for device in devices:
            device.wait_closed()
        wait_alarm(isolated, "minority_paused")
        self.assertIn("1 of 3 voting members", not_ready(isolated))
        self.assertEqual(get(isolated, "/api/v4/readyz")[0], 503)
        self.assertEqual(local(isolated, "meshmq", "ping").returncode, 0)
        isolated.open("late", version=5).connect(expect=0x88)
        answer = Api(isolated).raw("POST", "/api/v4/mqtt/publish", {"topic": "jobs", "payload": "no", "qos": 1}).json
        self.assertIn("cluster.partition_handling", answer["message"])
        isolated.ctl("banned", "add", "clientid", "nobody", code=1)
        found(isolated, "minority_paused")

        eventually_equal(lambda: gauge(first, "meshmq_sessions_woken_total"), 1, "sessions failed over")
        reader = second.client("reader", clean=False)
        self.assertEqual(reader.receive().payload, b"before")
        reader.unsubscribe("dropped")
        second.client("back")
        isolated.host.plug()

        wait_ready(*nodes)
        wait_no_alarm(isolated, "minority_paused")
        cleared(isolated, "minority_paused")
        watcher = first.client("watcher", clean=False)
        self.assertEqual(watcher.receive().payload, b"gone")
        publisher = isolated.client("publisher")
        for topic in ("dropped", "jobs", "wills"):
            publisher.publish(topic, topic, qos=2)
        self.assertEqual([reader.receive().payload, watcher.receive().payload], [b"jobs", b"wills"])
        heals = eventually(lambda: json.loads(first.ctl("cluster", "heal-log", "--json").out), "the heal is logged")
        self.assertEqual({merged["sessions"] for merged in heals[-1]["merged"].values()}, {0})

    def test_one_end_of_a_broken_link_pauses_and_keeps_a_session_that_has_no_replica(self):
        first, second, third = nodes = self.scene.cluster(3, settings={**SETTINGS, "cluster.session_copies": 0})
        leave_session(second, "reader", "jobs")
        ends = ((first, second), (second, first))
        for node, other in ends:
            node.host.run(["ip", "route", "add", "blackhole", other.address])
        wait_alarm(second, "minority_paused")
        wait_running([first, third], [second])
        first.client("publisher").publish("jobs", "during", qos=1)
        third.open("reader", version=5).connect(expect=0x89, clean=False)
        second.ctl("cluster", "recover", "--force", code=1)
        for node, other in ends:
            node.host.run(["ip", "route", "del", "blackhole", other.address])
        wait_ready(*nodes)
        self.assertEqual(third.client("reader", clean=False).receive().payload, b"during")


if __name__ == "__main__":
    main()
