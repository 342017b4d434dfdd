"""Sparkplug births as cluster state."""

import gzip
import json

from harness import SceneTest, eventually, eventually_equal, main, wait_running

SQL = 'FOREACH spb_decode(payload) AS p, p.metrics AS m DO m.name AS n, spb_value(m) AS v FROM "+/+/+/NDATA/+"'
ACTION = {"name": "republish", "params": {"target_topic": "site/out", "payload_tmpl": "${n}=${v}"}}
MOUNTED = {"zone.external.mountpoint": "site/"}
UNRESOLVED = "undefined=251"


def field(number, content):
    return bytes([number << 3 | 2, len(content)]) + content


def add_rule(node):
    node.ctl("rules", "create", SQL, json.dumps([ACTION]), "-i", "r")


class Edge:
    """Its one metric is an Int8 with the alias 1."""

    def __init__(self, node, client_id="edge"):
        self.client = node.client(client_id)
        self.client.subscribe("out")

    def birth(self, name, edge_node="n", wrap=bytes):
        metric = field(2, field(1, name.encode()) + b"\x10\x01\x20\x01")
        self.client.publish(f"spBv1.0/g/NBIRTH/{edge_node}", wrap(metric), 1)

    def reading(self, edge_node="n", wrap=bytes):
        self.client.publish(f"spBv1.0/g/NDATA/{edge_node}", wrap(field(2, b"\x10\x01\x50\xfb\x01")))
        return self.client.receive_payloads(1)[0]


class Births(SceneTest):
    def node(self, settings=None):
        node = self.scene.node(settings=MOUNTED | (settings or {})).start()
        add_rule(node)
        return node

    def test_the_newest_birth_applies_on_every_node_and_after_restarts(self):
        first, second = nodes = self.scene.cluster(2, settings=MOUNTED)
        add_rule(first)
        for born, used, name in ((first, second, "pressure"), (second, first, "heat")):
            Edge(born).birth(name)
            eventually_equal(Edge(used).reading, f"{name}=-5", "the reading")
        first.kill()
        wait_running([second], [first])
        Edge(second).birth("level")
        first.start()
        wait_running(nodes)
        eventually_equal(Edge(first).reading, "level=-5", "the reading")

    def test_births_stay_current_without_their_rule_and_survive_a_restart(self):
        node = self.node()
        edge = Edge(node)
        edge.birth("pressure")
        node.ctl("rules", "delete", "r")
        edge.birth("heat")
        add_rule(node)
        self.assertEqual(edge.reading(), "heat=-5")
        node.stop()
        self.assertEqual(Edge(node.start()).reading(), "heat=-5")

    def test_an_unresolved_metric_is_reported_and_can_request_a_rebirth(self):
        node = self.node()
        edge, commands = Edge(node), node.client("commands")
        commands.subscribe("spBv1.0/g/NCMD/+")
        self.assertEqual(edge.reading("early"), UNRESOLVED)
        node.wait_text("rule_engine.sparkplug_rebirth = on")
        self.assertIn("sparkplug_unresolved", node.ctl("alarms", "list", "activated").out)
        node.ctl("conf", "set", "rule_engine.sparkplug_rebirth=on")
        for number in (0, 1):
            edge.reading(number)
        requests = [commands.receive() for _ in range(2)]
        self.assertEqual([one.topic for one in requests], [f"spBv1.0/g/NCMD/{number}" for number in range(2)])
        self.assertIn(b"Node Control/Rebirth", requests[0].payload)
        eventually_equal(lambda: node.metric("sparkplug.metrics.unresolved"), 3, "unresolved metrics")

    def test_a_full_table_evicts_the_births_of_former_client_ids_and_then_idle_ones(self):
        node = self.node({"rule_engine.sparkplug_max_bytes": "2KB"})  # three births

        def born(client_id, edge_node):
            edge = Edge(node, client_id)
            edge.birth("heat", edge_node)
            edge.client.disconnect()

        for names in (("edge", "busy"), ("edge", "idle"), ("former", "moved"), ("edge", "moved")):
            born(*names)
        eventually(lambda: "sparkplug_births_dropped" in node.ctl("alarms", "list", "activated").out, "the alarm")
        self.assertEqual([Edge(node, "former").reading("moved"), Edge(node).reading("busy")], [UNRESOLVED, "heat=-5"])
        born("edge", "new")
        eventually_equal(lambda: node.metric("sparkplug.births.dropped"), 2, "evicted births")
        edge = Edge(node)
        evicted = [name for name in ("busy", "idle", "moved", "new") if edge.reading(name) == UNRESOLVED]
        self.assertEqual(evicted, ["idle"])

    def test_births_and_data_may_be_compressed(self):
        def wrap(payload):
            return field(4, b"SPBV1.0_COMPRESSED") + field(5, gzip.compress(payload))

        edge = Edge(self.node())
        edge.birth("heat", wrap=wrap)
        self.assertEqual(edge.reading(wrap=wrap), "heat=-5")


if __name__ == "__main__":
    main()
