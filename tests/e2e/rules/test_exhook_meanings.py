"""The order of a client's calls, and the options that give hooks the meanings of EMQX."""

import json

from harness import eventually, main
from rest_api import Api
from support.hook_servers import LOGIN, REFUSED, HookTest, connack, subscriber

HOOKED = {"exhook.rule_and_bridge_messages": "on"}


def republish(node, sql="SELECT topic(2) AS word, payload"):
    params = {"target_topic": "t/${word}", "payload_tmpl": "${payload}", "target_qos": 1}
    node.ctl("rules", "create", sql + ' FROM "in/#"', json.dumps([{"name": "republish", "params": params}]))


class Order(HookTest):
    def test_access_calls_follow_the_events_of_their_client(self):
        server = self.server("client.authenticate client.authorize client.connected client.disconnected")
        server.settings["delays"] = {"OnClientConnected": 0.1, "OnClientDisconnected": 0.1}
        node = self.node(server.start(), {"auth.timeout": "2m"})

        def in_order():
            """The wait is bounded, so an overloaded machine may need another attempt."""
            before = len(server.calls())
            client = node.open(f"c{before}", 5)
            client.start_connect(**LOGIN)
            client.publish("t", "x")
            client.connected()
            client.ping()
            client.disconnect()
            node.client(f"c{before}", 5, **LOGIN)
            eventually(lambda: len(server.calls()) == before + 6, "six calls")
            names = [name.removeprefix("OnClient") for name, _ in server.calls()[before:]]
            return names == "Authenticate Connected Authorize Disconnected Authenticate Connected".split()

        self.assertTrue(any(in_order() for _ in range(3)), server.calls())

    def test_a_backlog_of_events_neither_refuses_a_client_nor_lets_its_message_skip_the_hook(self):
        server = self.server("client.authorize session.subscribed message.publish")
        server.settings["delays"] = {"OnSessionSubscribed": 0.2}
        client = self.node(server.start(), request_timeout="5s").client("c", 5)
        client.subscribe(*(f"t/{number}" for number in range(60)))
        client.publish("t/1", "x", 1)
        self.assertEqual(client.receive_payloads(1), ["x!"])


class Options(HookTest):
    def test_the_log_names_each_option_when_its_case_arises(self):
        server = self.server("client.authenticate message.publish", version=1).start()
        options = HOOKED | {"exhook.v1_anonymous_result": "on", "management.publish_sender": "http_api"}
        for settings, expected in (({}, (False, "", "x!")), (options, (True, "http_api", "x!!"))):
            node = self.node(server, settings)
            self.assertEqual([key for key in options if key in node.log()], [])
            republish(node)
            reader, before = subscriber(node), len(server.seen("OnMessagePublish"))
            Api(node, address="127.0.0.1").call("v5_publish", {"topic": "in/1", "payload": "x"}, status=202)
            (payload,) = reader.receive_payloads(1)
            sender = server.seen("OnMessagePublish")[before]["message"]["from"]
            self.assertEqual((server.seen("OnClientAuthenticate")[-1]["result"], sender, payload), expected)
            for key in options.keys() - settings.keys():
                node.wait_text(f"{key} = {options[key]}")
        connack(self.node(server, options | {"allow_anonymous": "false"}), **LOGIN)
        self.assertFalse(server.seen("OnClientAuthenticate")[-1]["result"])

    def test_the_publisher_learns_what_became_of_a_republished_message(self):
        server = self.server("message.publish", topics=["t/#"]).start()
        node = self.node(server, HOOKED, publish_failed_action="refuse")
        republish(node)
        client = subscriber(node)
        self.assertEqual([client.puback_code(f"in/{word}", word) for word in ("drop", "error", "ok")], [0, REFUSED, 0])
        self.assertEqual(client.receive_payloads(1), ["ok!"])

    def test_publishers_are_paused_while_many_republished_messages_wait(self):
        server = self.server("message.publish", topics=["t/#"]).start()
        node = self.node(server, HOOKED)
        republish(node)
        reader, client = subscriber(node), node.client("c")
        for number in range(300):
            client.publish("in/hold", str(number))
        eventually(lambda: node.metric("messages.received") >= 256, "the limit")
        self.assertEqual(node.metric("messages.received"), 256)
        server.release()
        self.assertEqual(reader.receive_payloads(300), [f"{number}!" for number in range(300)])

    def test_unacknowledged_messages_beyond_the_memory_limit_are_dropped_and_counted(self):
        server = self.server("message.publish", topics=["t/#"]).start()
        node = self.node(server, HOOKED)
        republish(node, "FOREACH [" + ",".join("1" * 30) + "] DO 'drop' AS word, payload")
        node.client("c").publish("in/1", "x" * 900_000)
        node.wait_text("64 MB already wait for hook servers")
        eventually(lambda: node.metric("discards.hook") == 30, "all are counted")
        self.assertEqual(len(server.seen("OnMessagePublish")), 25)

    def test_the_messages_of_a_bridge_pass_the_hook(self):
        server, remote = self.server("message.publish").start(), self.scene.node().start()
        keys = {"address": f"{remote.address}:{remote.mqtt_port}", "subscription.1.topic": "t/#", "start_type": "auto"}
        node = self.node(server, HOOKED | {f"bridge.mqtt.site.{key}": value for key, value in keys.items()})
        reader = subscriber(node)
        eventually(lambda: any("t/#" in line for line in remote.subscriptions()), "the bridge")
        remote.client("c").publish("t/1", "x", 1)
        self.assertEqual(reader.receive_payloads(1), ["x!"])


if __name__ == "__main__":
    main()
