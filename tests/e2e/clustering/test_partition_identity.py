"""After a partition, a will or an expiry from one side does not apply to a client that is connected on the other."""

from harness import SceneTest, eventually_equal, main, wait_running
from mqtt_client import Message

SETTINGS = {"node.net_ticktime": "4s", "cluster.dead_node_wills": "2s"}


def device(node, expiry=0, delay=0):
    will = Message("status", "offline", 1, True, False, {"will_delay": delay})
    return node.client("device", version=5, clean=False, will=will, properties={"session_expiry": expiry})


def watch(node, name, **options):
    watcher = node.client(name, **options)
    watcher.subscribe("status", qos=1)
    return watcher


def retained(node):
    reader = watch(node, "")
    payload = reader.receive().payload
    reader.disconnect()
    return payload


class PartitionIdentity(SceneTest):
    def split(self, left, right):
        left.ctl("cluster", "verify")
        left.host.unplug()
        wait_running([left], [right])
        wait_running([right], [left])

    def heal(self, left, right):
        left.host.plug()
        wait_running([left, right])

    def assert_online(self, nodes):
        for node in nodes:
            eventually_equal(lambda: retained(node), b"online", f"the retained status on {node.name}")

    def test_the_will_of_an_open_connection_stays_on_the_other_side(self):
        left, right = nodes = self.scene.cluster(2, settings=SETTINGS)
        far, near = watch(left, "far"), watch(right, "near", clean=False)
        connected = device(right)
        connected.publish("status", "online", qos=1, retain=True)
        self.assertEqual(near.receive().payload, b"online")
        self.split(left, right)
        self.assertEqual([far.receive().payload for _ in range(2)], [b"online", b"offline"])
        self.heal(left, right)
        self.assert_online(nodes)
        far.publish("status", "end", qos=1)
        self.assertEqual(near.receive().payload, b"end")
        self.assertEqual(near.drain(2), [])
        connected.drop()
        self.assertEqual(near.receive().payload, b"offline")

    def test_a_retained_will_loses_to_the_newer_connection(self):
        left, right = nodes = self.scene.cluster(2, settings=SETTINGS | {"cluster.dead_node_wills": "0"})
        watcher = watch(left, "watcher")
        old = device(left)
        self.split(left, right)
        new = device(right)
        new.publish("status", "online", qos=1, retain=True)
        old.drop()
        self.assertEqual(watcher.receive().payload, b"offline")
        self.heal(left, right)
        self.assert_online(nodes)

    def test_a_session_that_is_in_use_on_the_other_side_does_not_expire(self):
        left, right = self.scene.cluster(2, settings=SETTINGS | {"cluster.dead_node_wills": "0"})
        watcher = watch(left, "watcher")
        old = device(left, expiry=4, delay=60)
        old.subscribe("commands", qos=1)
        self.split(left, right)
        new = device(right, expiry=4)
        old.drop()
        watcher.publish("commands", "before", qos=1)
        self.assertEqual(watcher.receive().payload, b"offline", "the expiry ends the will delay")
        watcher.publish("commands", "after", qos=1)
        self.heal(left, right)
        self.assertEqual({new.receive().payload for _ in range(2)}, {b"before", b"after"})


if __name__ == "__main__":
    main()
