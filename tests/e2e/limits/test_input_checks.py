"""Input at its limits is refused, and no client's data opens a reserved topic."""

import json
import os
import subprocess

from harness import BIN, PATIENCE, SceneTest, eventually, main
from mqtt_client import Message
from rest_api import Api
from support.web_service import BackendTest

API = {"dashboard.listener.http": "127.0.0.1:0"}


def topics_until(client, last):
    topics = []
    while (topic := client.receive().topic) != last:
        topics.append(topic)
    return topics


def add_rule(node, sql, action, params):
    node.ctl("rules", "create", sql, json.dumps([{"name": action, "params": params}]))


class Limits(SceneTest):
    def test_a_will_that_is_too_long_with_its_mountpoint(self):
        node = self.scene.node(settings={"zone.external.mountpoint": "tenant/"}).start()
        node.client("device", version=5, will=Message("w" * 65530, "gone", 0, False, False), expect=0x90)
        node.client("other").ping()

    def test_a_scram_nonce_that_leaves_no_room_for_the_challenge(self):
        node = self.scene.node().start()
        client = node.open("device", version=5)
        client.start_connect(properties={"auth_method": "SCRAM-SHA-256", "auth_data": "n,,n=ann,r=" + "n" * 65520})
        self.assertGreaterEqual(client.wait_connack(), 0x80)
        node.client("other").ping()

    def test_settings_that_are_sent_to_clients(self):
        node = self.scene.node().start()
        for key in ("mqtt.response_information", "zone.external.response_information", "cluster.server_reference"):
            self.assertIn("at most 65535 bytes", str(node.ctl("conf", "set", f"{key}={'x' * 65536}", code=1)))
            node.ctl("conf", "set", f"{key}={'x' * 65535}")

    def test_the_api_refuses_what_a_client_may_not_publish(self):
        api = Api(self.scene.node(settings=API).start())
        for topic, key in (("a\uffff", "mqtt.strict_mode"), ("a/" * 128, "mqtt.max_topic_levels")):
            for path in ("/api/v4/mqtt/publish", "/api/v5/publish"):
                self.assertIn(key, api.raw("POST", path, {"topic": topic, "payload": "x"}).body)

    def test_a_line_break_in_a_property(self):
        node = self.scene.node().start()
        broken = {"user": [("note", "a\nb")]}
        node.client("before", version=5).publish("t", "x", qos=1, properties=broken)
        node.ctl("conf", "set", "mqtt.check_property_text=true")
        node.client("will", version=5, will=Message("w", "gone", 0, False, False, broken), expect=0x81)
        client = node.client("after", version=5)
        client.publish("t", "x", qos=1, properties={"user": [("note", "ab")], "correlation_data": b"\n"})
        client.start_publish("t", "x", properties=broken)
        client.wait_closed()
        self.assertEqual(client.disconnect_code, 0x81)

    def test_the_retained_limit_follows_the_packet_limit_unless_it_is_set(self):
        node = self.scene.node().start()
        for setting, size in (("mqtt.max_packet_size=2MB", 1_500_000), ("retainer.max_payload_size=1MB", 1_600_000)):
            node.ctl("conf", "set", setting)
            client = node.client("c")
            client.publish("t", "x" * size, qos=1, retain=True)
            client.subscribe("t")
            self.assertEqual(len(client.receive().payload), 1_500_000)

    def test_a_ban_that_ends_in_the_past_lifts_nothing(self):
        node = self.scene.node(settings=API).start()
        node.ctl("banned", "add", "clientid", "c", "0")
        answer = Api(node).raw("POST", "/api/v4/banned", {"as": "clientid", "who": "c", "until": 3600})
        self.assertEqual(answer.json["code"], 108)
        node.client("c", version=5, expect=0x8A)


class Configuration(SceneTest):
    def check(self, text, option="--config", code=0):
        path = self.scene.directory / "checked.conf"
        path.write_text(text)
        command = [BIN / "meshmq", "check-config", option, path]
        done = subprocess.run(command, capture_output=True, text=True, timeout=PATIENCE, check=False, cwd=path.parent)
        self.assertEqual(done.returncode, code, done.stderr)
        return done.stdout + done.stderr

    def test_a_mountpoint_that_runs_into_the_topic(self):
        for mountpoint, warns in (("%u", True), ("a/${clientid}-", True), ("%u-%c/x", False), ("site", False)):
            self.assertEqual("no / follows" in self.check(f"zone.external.mountpoint = {mountpoint}\n"), warns)

    def test_events_that_every_client_can_read(self):
        events = "rule_engine.events.client_connected = on\n"
        self.assertIn("read or forge", self.check(events))
        acl = self.scene.directory / "closed.acl"
        acl.write_text('{deny, all, pubsub, ["$events/#"]}.\n')
        self.assertNotIn("read or forge", self.check(f"{events}acl_file = {acl}\n"))

    def test_emqx5_files(self):
        pipe = self.scene.directory / "pipe.conf"
        os.mkfifo(pipe)
        start = "mqtt {\n  max_inflight = 5\n}\n"
        managed = "multi_tenancy.allow_only_managed_namespaces = "
        self.check(f"{start}{managed}false\n", "--from-emqx")
        for text, error in ((f"{managed}true\n", "may restrict access"), (f'include "{pipe}"\n', "it is a pipe"),
                            ("#" * 17_000_000, "exceeds the limit")):
            self.assertIn(error, self.check(start + text, "--from-emqx", code=1))


class ReservedTopics(BackendTest):
    def answer(self, request):
        return 400, ""

    def watcher(self, node):
        node.ctl("acl", "add", "clientid", "watcher", "$SYS/#", "sub", "allow")
        client = node.client("watcher")
        client.subscribe("$SYS/t/#", "$aws/#", "out/#")
        return client

    def test_a_rule_must_name_a_reserved_prefix(self):
        node = self.scene.node().start()
        add_rule(node, 'SELECT payload FROM "any"', "republish", {"target_topic": "${payload}"})
        add_rule(node, 'SELECT payload FROM "late"', "republish", {"target_topic": "$delayed/1/${payload}"})
        add_rule(node, """SELECT '$SYS/t/named' AS t FROM "sql" """, "republish", {"target_topic": "${t}"})
        watcher, device = self.watcher(node), node.client("device")
        for target in ("$SYS/t/forged", "$delayed/0/out/forged", "out/" * 200, "$aws/fine"):
            device.publish("any", target, qos=1)
        for topic, payload in (("sql", "x"), ("late", "$SYS/t/forged"), ("late", "out/end")):
            device.publish(topic, payload, qos=1)
        self.assertEqual(topics_until(watcher, "out/end"), ["$aws/fine", "$SYS/t/named"])

    def test_a_bridge_must_name_a_reserved_prefix(self):
        far = self.scene.node(settings={"mqtt.max_topic_levels": 0}).start()
        bridge = {"address": f"{far.address}:{far.mqtt_port}"}
        for number, (topic, strip) in enumerate((("site/#", "site/"), ("own/$SYS/#", "own/")), 1):
            bridge |= {f"subscription.{number}.topic": topic, f"subscription.{number}.strip": strip}
        near = self.scene.node(settings={f"bridge.mqtt.b.{key}": value for key, value in bridge.items()}).start()
        eventually(lambda: len(far.subscriptions()) == 2, "the bridge subscribes")
        watcher, device = self.watcher(near), far.client("device")
        for topic in ("site/$SYS/t/forged", "site/" + "out/" * 200, "own/$SYS/t/named", "site/out/end"):
            device.publish(topic, "x", qos=1)
        self.assertEqual(topics_until(watcher, "out/end"), ["$SYS/t/named"])

    def test_dead_letters_need_more_than_the_name_dashboard(self):
        node = self.scene.node().start()
        node.ctl("resources", "create", "web_hook", "-i", "api", "-c", json.dumps({"url": self.url}))
        add_rule(node, 'SELECT payload FROM "t"', "data_to_webserver", {"$resource": "api"})
        add_rule(node, 'SELECT payload FROM "end"', "republish", {"target_topic": "$SYS/t/end"})
        watcher, device, remote = self.watcher(node), node.client("device"), self.scene.host()
        watcher.subscribe("$SYS/sinks/#")

        def letters_for(**login):
            monitor = node.client("monitor", host=remote, username="dashboard", **login)
            monitor.subscribe("$SYS/sinks/#", "$share/g/$SYS/sinks/#", "$SYS/t/#", qos=1)
            self.assertEqual(monitor.try_subscribe("#"), [0x80])
            device.publish("t", "private", qos=1)
            topics_until(watcher, "$SYS/sinks/api/dead_letter")
            device.publish("end", "x", qos=1)
            return len(topics_until(monitor, "$SYS/t/end") + monitor.drain())

        self.assertEqual(letters_for(), 0)
        node.ctl("user", "add", "dashboard", "verified")
        self.assertEqual(letters_for(password="verified"), 2)


if __name__ == "__main__":
    main()
