"""An offline session keeps the limits of its zone wherever it goes."""

import json

from harness import SceneTest, eventually, main
from durability.test_durable import kept, sleeper, waiting

# A session that falls back to the default zone loses most of PAYLOADS, and is no longer durable.
DEFAULT_ZONE = {"zone.external.max_mqueue_len": 5, "zone.external.session_store": "memory"}
FLEET = DEFAULT_ZONE | {"listener.tcp.external.zone": "fleet", "zone.fleet.max_mqueue_len": 50}
# Listeners are numbered by name, so this one's zone takes the place of `fleet`.
ANOTHER_LISTENER = {"listener.tcp.a": "127.0.0.1:0", "listener.tcp.a.zone": "guests", "zone.guests.max_mqueue_len": 5}
PAYLOADS = [str(n) for n in range(60)]


def has_sleeper(node):
    return any(client["clientid"] == "sleeper" for client in json.loads(node.ctl("--json", "clients", "list").out))


class Zones(SceneTest):
    def pair(self, second):
        nodes = self.scene.node(settings=FLEET).start(), self.scene.node(settings=second).start()
        nodes[1].ctl("cluster", "join", nodes[0].name)
        sleeper(nodes[0])
        eventually(lambda: kept(nodes[0], "sleeper") == "copy", "the session has a replica")
        return nodes

    def assert_limit_holds(self, node):
        """Neither a smaller limit, nor none."""
        node.client("publisher").publish_all("q", PAYLOADS)
        self.assertEqual(waiting(node, 50), PAYLOADS[10:])

    def test_handover_at_a_stop(self):
        first, second = self.pair(FLEET | ANOTHER_LISTENER)
        first.stop()
        self.assertEqual(kept(second, "sleeper"), "disk")
        self.assert_limit_holds(second)

    def test_evacuation(self):
        first, second = self.pair(FLEET)
        first.ctl("cluster", "evacuate", "start")
        eventually(lambda: has_sleeper(second), "the session has moved")
        self.assert_limit_holds(second)

    def test_failover_to_a_node_with_other_listeners(self):
        first, second = self.pair(FLEET | ANOTHER_LISTENER)
        first.kill()
        eventually(lambda: has_sleeper(second), "the replica is promoted")
        self.assert_limit_holds(second)

    def test_a_node_without_that_zone_applies_the_saved_limits_also_after_a_crash(self):
        first, second = self.pair(DEFAULT_ZONE | {"cluster.start_wait": "1s"})
        first.stop()
        second.kill()
        self.assert_limit_holds(second.start())

    def test_a_restart_with_another_listener(self):
        for store in ("disk", "memory"):
            with self.subTest(store=store):
                node = self.scene.node(settings=FLEET | {"zone.fleet.session_store": store}).start()
                sleeper(node)
                node.stop()
                node.settings |= ANOTHER_LISTENER
                self.assert_limit_holds(node.start())

    def test_priorities_hold_after_a_restart(self):
        zone = {"max_mqueue_len": 2, "mqueue_priorities": "alarm=9", "mqueue_default_priority": "lowest"}
        node = self.scene.node(settings={f"zone.external.{key}": value for key, value in zone.items()})
        reader = node.start().client("sleeper", clean=False)
        reader.subscribe("alarm", "q", qos=1)
        reader.disconnect()
        node.client("publisher").publish("alarm", "fire", qos=1)
        node.kill()
        node.start().client("publisher").publish_all("q", ["1", "2", "3"])
        self.assertEqual(sorted(waiting(node, 3, "sleeper")), ["2", "3", "fire"])


if __name__ == "__main__":
    main()
