"""A bridge that is created as a resource behaves like one from a configuration file."""

import json

from harness import SceneTest, eventually, main


class BridgeResource(SceneTest):
    def begin(self, far_settings=None, **config):
        self.near = self.scene.node().start()
        self.far = self.scene.node(settings={"listener.tcp.external": "0.0.0.0:1883", **(far_settings or {})}).start()
        self.config = {"address": f"{self.far.host.address}:1883", **config}
        self.near.ctl("resources", "create", "bridge_mqtt", "-i", "up", "-c", json.dumps(self.config))

    def test_forwards_obeys_commands_and_corrects_its_backlog(self):
        self.begin(forwards="a/#")
        reader, device = self.far.client("reader"), self.near.client("device")
        reader.subscribe("a/#", "site/#", qos=1)
        device.publish("a/1", "x", qos=1)
        self.assertEqual(reader.receive().topic, "a/1")
        eventually(lambda: "written=1" in self.near.ctl("sinks", "list").out, "the acknowledgement")
        self.near.ctl("bridges", "stop", "up")
        self.near.ctl("bridges", "add-forward", "up", "b/#")
        self.near.ctl("bridges", "add-forward", "up", "b/#", code=1)
        self.near.ctl("bridges", "del-forward", "up", "a/#")
        for topic in ("a/2", "b/2"):
            device.publish(topic, "queued", qos=1)
        corrected = {**self.config, "forwards": [{"topic": "b/#", "add": "site/"}]}
        self.near.ctl("resources", "update", "up", "-c", json.dumps(corrected))
        self.near.ctl("bridges", "start", "up")
        message = reader.receive()
        self.assertEqual((message.topic, message.payload), ("site/b/2", b"queued"))
        self.assertIn("bridge:up", self.near.ctl("trace", "explain", "--rules", "b/1").out)

    def test_a_rule_of_its_own_replaces_the_implied_one(self):
        self.begin(forwards="a")
        action = {"name": "bridge_forward", "params": {"$resource": "up"}}
        self.near.ctl("rules", "create", "SELECT * FROM \"a\" WHERE payload != 'no'", json.dumps([action]))
        reader = self.far.client("reader")
        reader.subscribe("a", qos=1)
        self.near.client("device").publish_all("a", ["no", "yes"])
        self.assertEqual(reader.receive().payload, b"yes")

    def test_a_refused_subscription_raises_an_alarm_and_is_repeated(self):
        def is_degraded():
            return "sink/up/degraded" in self.near.ctl("alarms", "list", "activated").out

        acl = self.scene.directory / "acl"
        acl.write_text("{deny, all}.\n")
        self.begin({"acl_file": acl}, subscriptions=[{"topic": "in", "qos": 1}], retry_interval="1s")
        eventually(is_degraded, "the alarm")
        acl.write_text("{allow, all}.\n")
        self.far.ctl("acl", "reload")
        eventually(lambda: not is_degraded(), "the subscription")
        reader = self.near.client("reader")
        reader.subscribe("in", qos=1)
        self.far.client("office").publish("in", "order", qos=1)
        self.assertEqual(reader.receive().payload, b"order")


if __name__ == "__main__":
    main()
