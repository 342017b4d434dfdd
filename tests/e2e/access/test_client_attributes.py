"""Client attributes reach the ACL, mountpoints, and the rules of every event, also without their connection."""

from harness import SceneTest, eventually, main
from mqtt_client import Message
from access.test_security_keys_logins import token

NOT_AUTHORIZED = 0x87
SITE = {"client_attrs.site": "coalesce(user_property.site, cn, 'guest')"}
NORTH = {"user": [("site", "north")]}


def reporting(*sources):
    """A rule that tells on `seen` what the clients of the site `north` do."""
    names = ", ".join(f'"{source}"' for source in sources)
    return SITE | {
        "rule.r.dialect": 5,
        "rule.r.sql": f"SELECT clientid, coalesce(topic, event) AS what FROM {names} WHERE client_attrs.site = 'north'",
        "rule.r.action.1": "republish",
        "rule.r.action.1.topic": "seen",
        "rule.r.action.1.qos": 1,
        "rule.r.action.1.retain": "false",
        "rule.r.action.1.payload": "${clientid} ${what}",
    }


def watcher_on(node):
    client = node.client("watcher")
    client.subscribe("seen", qos=1)
    return client


def device_on(node, will_topic="status/will"):
    return node.client("device", version=5, properties=NORTH, will=Message(will_topic, "x", 1, False, False))


class Attributes(SceneTest):
    def test_a_fallback_value_cannot_bypass_a_deny_rule(self):
        rules = '{deny, {client_attr, "site", "guest"}, publish, ["valve"]}. {allow, all}.'
        node = self.scene.node(settings=SITE | {"acl_file": rules}).start()
        self.assertEqual(node.client("guest", version=5).puback_code("valve", "x"), NOT_AUTHORIZED)
        self.assertLess(device_on(node).puback_code("valve", "x"), 0x80)

    def test_an_expression_with_operators_is_sql(self):
        settings = {"client_attrs.a": "cn + clientid + '-x'", "zone.external.mountpoint": "${client_attrs.a}/"}
        node = self.scene.node(settings=settings).start()
        node.client("c").subscribe("t")
        self.assertIn("c-x/t", node.ctl("subscriptions", "list").out)

    def test_an_empty_attribute_inserts_nothing_if_allowed_and_an_unset_one_isolates(self):
        settings = {"auth.jwt.secret": "key", "auth.jwt.client_claims": "on"}
        node = self.scene.node(settings=settings | {"zone.external.mountpoint": "${client_attrs.root}"}).start()
        early = node.client("early", username="early", password=token(client_attrs={"root": ""}))
        early.subscribe("t")
        self.assertEqual(node.ctl("subscriptions", "list").out, "early -> ${client_attrs.root}t\n")
        early.unsubscribe("t")
        node.ctl("conf", "set", "zone.external.mountpoint_allow_empty=on")
        for name, attributes in (("empty", {"root": ""}), ("unset", {"other": ""})):
            node.client(name, username=name, password=token(client_attrs=attributes)).subscribe("t")
        listed = node.ctl("subscriptions", "list").out
        self.assertEqual(sorted(listed.splitlines()), ["empty -> t", "unset -> ${client_attrs.root}t"])

    def test_events_and_deferred_messages(self):
        settings = reporting("status/#", "$events/client_disconnected", "$events/session_subscribed")
        node = self.scene.node(settings=settings).start()
        watcher, device = watcher_on(node), device_on(node, "$delayed/1/status/will")
        device.subscribe("commands")
        device.publish("$delayed/1/status/delayed", "x", qos=1)
        device.publish("$delayed/600/status/waiting", "x", qos=1)
        device.drop()
        expected = ["client.disconnected", "commands", "status/delayed", "status/will"]
        self.assertEqual(sorted(watcher.receive_payloads(4)), [f"device {what}" for what in expected])
        self.assertNotIn("north", node.ctl("delayed", "list").out)

    def test_the_will_of_a_failed_nodes_client(self):
        first, second = self.scene.cluster(2, settings=reporting("status/#"))
        watcher = watcher_on(first)
        device_on(second).subscribe("after/the/will")
        eventually(lambda: "after/the/will" in str(first.routes()), "the replication")
        second.kill()
        self.assertEqual(watcher.receive_payloads(1), ["device status/will"])

    def test_a_stored_session_keeps_them(self):
        settings = reporting("$events/delivery_dropped") | {"zone.external.max_mqueue_len": 1}
        node = self.scene.node(settings=settings).start()
        device = node.client("device", version=5, properties=NORTH | {"session_expiry": 600})
        device.subscribe("t", qos=1)
        device.disconnect()
        eventually(lambda: "connected=false" in node.ctl("clients", "show", "device").out, "the disconnect")
        node.stop()
        watcher = watcher_on(node.start())
        watcher.publish_all("t", ["1", "2"])
        self.assertEqual(watcher.receive_payloads(1), ["device t"])


if __name__ == "__main__":
    main()
