"""A will that crosses a healed partition does not mark a connected client as offline."""

from harness import SceneTest, eventually, eventually_equal, main, wait_running
from mqtt_client import Message


def device(node, name, topic="status", payload="offline", retain=False, **options):
    return node.client(name, version=5, will=Message(topic, payload, 1, retain, False, {}), **options)


def watch(node, name, topic="status"):
    watcher = node.client(name)
    watcher.subscribe(topic, qos=1)
    return watcher


def retained(node):
    reader = watch(node, "")
    payloads = [message.payload for message in reader.drain(0.5)]
    reader.disconnect()
    return payloads


class LateWills(SceneTest):
    def start(self, presumed_after="0", ticktime="4s"):
        settings = {"node.net_ticktime": ticktime, "cluster.dead_node_wills": presumed_after}
        self.left, self.right = self.scene.cluster(2, settings=settings)
        return self.left, self.right

    def unplug(self):
        self.left.ctl("cluster", "verify")
        self.left.host.unplug()

    def wait_split(self):
        wait_running([self.left], [self.right])
        wait_running([self.right], [self.left])

    def heal(self):
        self.left.host.plug()
        wait_running([self.left, self.right])

    def test_a_newer_connection_replaces_the_will(self):
        left, right = self.start()
        far, near = watch(left, "far"), watch(right, "near")
        old = {name: device(left, name, payload=name) for name in ("closed", "half-open", "gone")}
        self.unplug()
        self.wait_split()
        new = [device(right, name, payload="new") for name in ("closed", "half-open")]
        for name in ("closed", "gone"):
            old[name].drop()
            self.assertEqual(far.receive().payload, name.encode())
        self.heal()
        self.assertEqual(near.receive().payload, b"gone")
        self.assertEqual(near.drain(2), [])
        for node in (left, right):
            eventually(lambda: node.metric("discards.refuted_will"), f"a discarded will on {node.name}")
        new[0].drop()
        self.assertEqual([far.receive().payload, near.receive().payload], [b"new", b"new"])
        device(left, "closed", payload="back").drop()
        self.assertEqual(near.receive().payload, b"back")

    def test_empty_and_delayed_wills_of_open_connections_are_refuted(self):
        left, right = self.start(presumed_after="2s")
        clearing = device(right, "clearing", payload="", retain=True)
        delayed = device(right, "delayed", topic="$delayed/1/late")
        far, near = watch(left, "far", "late"), watch(right, "near", "late")
        clearing.publish("status", "online", qos=1, retain=True)
        self.unplug()
        self.wait_split()
        self.assertEqual(far.receive(30).payload, b"offline")
        eventually_equal(lambda: retained(left), [], "the status on the other side")
        self.heal()
        for node in (left, right):
            eventually_equal(lambda: retained(node), [b"online"], f"the status on {node.name}")
        delayed.publish("late", "end", qos=1)
        self.assertEqual([near.receive().payload, *near.drain(1)], [b"end"])

    def test_a_session_outlives_an_expiry_before_the_partition_is_detected(self):
        left, right = self.start(ticktime="8s")
        session = {"version": 5, "clean": False, "properties": {"session_expiry": 3}}
        publisher, old = left.client("publisher"), left.client("device", **session)
        old.subscribe("commands", qos=1)
        self.unplug()
        old.drop()
        self.wait_split()
        new = right.client("device", **session)
        publisher.publish("commands", "go", qos=1)
        self.heal()
        self.assertEqual(new.receive().payload, b"go")


if __name__ == "__main__":
    main()
