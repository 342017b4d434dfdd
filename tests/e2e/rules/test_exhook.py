"""What hook servers are told and what they can decide. emqx#N names a report in EMQX's issue tracker."""

import concurrent.futures
import contextlib
import json
import shutil
import signal
import ssl

from harness import BIN, eventually, eventually_equal, main
from support.hook_servers import (
    LOGIN, NO_SUBSCRIBERS, NOT_AUTHORIZED, UNAVAILABLE, HookTest, connack, subscriber, wait_alarm,
)
from support.manual_pages import ROOT, Machine
from mqtt_client import DISCONNECT, Client, Message
from pki import Authority
from rest_api import Api

EVENTS = """client.connect client.connack client.connected client.disconnected client.subscribe client.unsubscribe
    session.created session.subscribed session.unsubscribed session.resumed session.discarded session.takenover
    session.terminated message.delivered message.acked message.dropped"""
DURABLE = {"clean": False, "properties": {"session_expiry": 600}}


def will(topic):
    return Message(topic, "gone", 1, False, False)


class Events(HookTest):
    def test_every_event_of_a_client_arrives_in_order(self):
        server = self.server(EVENTS).start()
        node = self.node(server)
        first = node.client("c", 5, **DURABLE, **LOGIN)
        first.subscribe("t/1", "$share/g/t/2", qos=1)
        first.publish("t/1", "x", 1)
        first.receive()
        first.unsubscribe("t/1")
        first.publish("t/1", "y", 1)
        node.client("c", 5, **DURABLE)
        node.client("c", 5).disconnect()
        server.wait_for("OnSessionTerminated")
        node.stop()
        connected = "ClientConnect Session{} ClientConnack ClientConnected".format
        expected = f"""ProviderLoaded {connected('Created')} ClientSubscribe SessionSubscribed SessionSubscribed
            MessageDelivered MessageAcked ClientUnsubscribe SessionUnsubscribed MessageDropped
            ClientDisconnected SessionTakenover {connected('Resumed')} ClientDisconnected SessionDiscarded
            {connected('Created')} ClientDisconnected SessionTerminated ProviderUnloaded"""
        eventually_equal(lambda: [name[2:] for name, _ in server.calls()[1:]], expected.split(), "the calls")
        self.assertEqual({request["meta"]["node"] for _, request in server.calls()[1:]}, {node.name})
        connect = server.seen("OnClientConnect")[0]
        self.assertEqual(connect["props"], [{"name": "Session-Expiry-Interval", "value": "600"}])
        self.assertEqual([connect["conninfo"][key] for key in ("proto_ver", "keepalive")], ["5", 60])
        (subscribe,) = server.seen("OnClientSubscribe")
        filters = [(one["name"], one["subopts"]["qos"]) for one in subscribe["topic_filters"]]
        self.assertEqual(filters, [("t/1", 1), ("$share/g/t/2", 1)])
        info = [subscribe["clientinfo"][key] for key in ("username", "password", "peerhost", "sockport")]
        self.assertEqual(info, ["ann", "", node.address, node.mqtt_port])
        self.assertEqual([one["reason"] for one in server.seen("OnClientDisconnected")[:2]], ["takenover", "discarded"])

    def test_a_tls_client_is_named_and_loses_nothing_by_closing_early(self):
        server = self.server("message.publish client.disconnected").start()
        authority = Authority(self.scene.directory / "ca")
        cert, key = authority.issue("node", "DNS:node")
        tls = {"": "0", ".certfile": cert, ".keyfile": key, ".cacertfile": authority.cert, ".verify": "verify_peer"}
        node = self.node(server, {f"listener.ssl.external{name}": value for name, value in tls.items()})
        reader = subscriber(node)
        context = ssl.create_default_context(cafile=authority.cert)
        context.load_cert_chain(*authority.issue("meter"))
        plain = node.host.connect(node.address, node.ports["listener.ssl.external"])
        client = Client(context.wrap_socket(plain, server_hostname="node"), "c").connect()
        for number in range(20):
            client.publish("t/hold", str(number))
        client.send_packet(DISCONNECT, 0, b"")
        client.socket.setblocking(False)
        with contextlib.suppress(ssl.SSLWantReadError):
            client.socket.unwrap()
        client.drop()
        server.release()
        self.assertEqual(reader.receive_payloads(20), [f"{number}!" for number in range(20)])
        (gone,) = server.wait_for("OnClientDisconnected")
        self.assertEqual((gone["clientinfo"]["cn"], gone["reason"]), ("meter", "normal"))


class Access(HookTest):
    def test_each_version_has_its_names_and_its_rule_for_unknown_clients(self):
        for version, authorize, reason, anonymous in (
            (1, "client.check_acl", "takeovered", 0),
            (2, "client.authorize", "takenover", NOT_AUTHORIZED),
            (3, "client.authorize", "takenover", 0),
        ):
            with self.subTest(version):
                server = self.server(f"client.authenticate {authorize} client.disconnected", version=version).start()
                node = self.node(server)
                self.assertEqual(node.client("c", 5, **LOGIN).puback_code("secret", "x"), NOT_AUTHORIZED)
                node.client("c", 5, clean=False, **LOGIN)
                self.assertEqual(server.wait_for("OnClientDisconnected")[0]["reason"], reason)
                self.assertEqual(connack(node), anonymous)

    def test_ignore_skips_a_failing_server_but_not_a_password_that_cannot_be_sent(self):
        server = self.server("client.authenticate client.authorize", version=3)
        node = self.node(server, request_failed_action="ignore")
        early = node.client("early", 5)
        self.assertEqual(early.puback_code("secret", "x"), NO_SUBSCRIBERS)
        server.start()
        eventually_equal(lambda: early.puback_code("secret", "x"), NOT_AUTHORIZED, "PUBACK")
        self.assertEqual(connack(node, username="error"), 0)
        self.assertEqual(connack(node, username="ann", password=b"pw\xff"), UNAVAILABLE)

    def test_authorization_comes_first_on_listeners_with_and_without_a_mountpoint(self):
        """emqx#8779, emqx#9445, emqx#10531, emqx#12064"""
        server = self.server("client.authorize message.publish").start()
        variables = {
            "EMQX_EXHOOK__SERVERS": f'[{{name = a, url = "{server.url}", request_timeout = 30s}}]',
            "EMQX_AUTHORIZATION__SOURCES": "[]",
            "EMQX_LISTENERS__TCP__MOUNTED": '{bind = "1884", mountpoint = "${username}/"}',
        }
        node = self.scene.node(environment=variables).start()
        for port in (node.mqtt_port, 1884):
            client = Client(node.host.connect(node.address, port), "c", 5).connect(**LOGIN)
            codes = [client.puback_code(topic, "x") for topic in ("secret", "t")]
            self.assertEqual(codes, [NOT_AUTHORIZED, NO_SUBSCRIBERS])
            client.disconnect()
        methods = [name for name, _ in server.calls()[2:]]
        self.assertEqual(methods, ["OnClientAuthorize", "OnClientAuthorize", "OnMessagePublish"] * 2)
        self.assertEqual([one["message"]["topic"] for one in server.seen("OnMessagePublish")], ["t", "ann/t"])

    def test_a_node_starts_although_its_server_never_answers_the_load(self):
        """emqx#5326, emqx#8846"""
        server = self.server("client.connected").start()
        server.process.send_signal(signal.SIGSTOP)
        node = self.node(server, request_timeout="1s")
        self.assertEqual(connack(node), UNAVAILABLE)
        self.assertIn("no response within 1000 ms", node.ctl("exhook", "server", "list").out)
        server.process.send_signal(signal.SIGCONT)
        wait_alarm(node, False)
        server.kill()
        self.assertEqual(connack(node), 0, "a server without access hooks refuses nobody")

    def test_a_server_that_refuses_by_errors_still_accepts_others(self):
        """emqx-exhook#47. Also emqx#8725: a kicked client is reported, with its ID."""
        server = self.server("client.authenticate client.connect client.disconnected").start()
        node = self.node(server)
        self.assertEqual({connack(node, username="error") for _ in range(12)}, {UNAVAILABLE})
        node.client("c", 5, **LOGIN)
        node.ctl("clients", "kick", "c")
        (gone,) = server.wait_for("OnClientDisconnected")
        self.assertEqual((gone["clientinfo"]["clientid"], gone["reason"]), ("c", "kicked"))

    def test_priority_and_enable(self):
        server = self.server("client.authenticate").start()
        user = {"auth.user.1.username": "ann", "auth.user.1.password": "own"}
        for priority, enable, code in ((0, "true", 0), (1, "true", NOT_AUTHORIZED), (1, "false", 0)):
            node = self.node(server, user | {"exhook.hook_priority": priority}, enable=enable)
            self.assertEqual(connack(node, username="ann", password="own"), code)


class Messages(HookTest):
    def test_subscribers_rules_and_the_retained_store_see_the_result(self):
        """Also emqx#14075, and bytes that are not UTF-8 in a string field as in emqx#11738."""
        server = self.server("message.publish message.acked", topics=["t/#"], version=3).start()
        node = self.node(server)
        action = {"name": "republish", "params": {"target_topic": "t/copy", "payload_tmpl": "${payload}"}}
        node.ctl("rules", "create", 'SELECT payload FROM "t/1"', json.dumps([action]))
        client = subscriber(node, **LOGIN)
        client.publish("t/1", "x", 1, True, {"correlation_data": b"\xff"})
        self.assertEqual(client.receive().properties["correlation_data"], b"\xff")
        client.subscribe("t/1")
        self.assertEqual(client.receive_payloads(2), ["x!", "x!"])
        (request,) = server.seen("OnMessagePublish")
        self.assertEqual(request["message"]["headers"], dict(username="ann", protocol="mqtt", peerhost=node.address))
        self.assertEqual(request["props"], [{"name": "Correlation-Data", "value": "\ufffd"}])
        self.assertEqual(server.wait_for("OnMessageAcked")[0]["message"]["id"], request["message"]["id"])
        self.assertIn("hook server a gets the message first", node.ctl("trace", "explain", "reader", "t/1").out)
        api = Api(node, address="127.0.0.1")
        eventually(lambda: "exhook_a_message_publish_succeed_total" in api.raw("GET", "/metrics").body, "the metric")
        eventually_equal(lambda: api.call("v5_list_exhook_hooks", name="a")[0]["metrics"]["succeed"], 1, "calls")
        self.assertEqual(api.call("v5_show_exhook", name="a")["hooks"][0]["params"], {"topics": ["t/#"]})
        api.call("v5_show_exhook", name="b", status=404)
        self.assertRegex(node.ctl("exhook", "stats").out, r"exhook.a.message.publish.succeed *: 1\n")

    def test_any_qos_can_become_any_other_or_be_dropped(self):
        node = self.node(self.server("message.publish").start())
        reader = subscriber(node, **DURABLE)
        for client in (node.client("clean", 5), node.client("durable", 5, **DURABLE)):
            for bad in ("t/# 1", "$SYS/x 1", "$delayed/1/$SYS/x 1", "$delayed/x/t 1", "$\0sink/a/0 1", "t/1 3"):
                self.assertEqual(client.puback_code("move", bad), NO_SUBSCRIBERS, bad)
            for sent in range(3):
                client.publish("t/drop", "x", sent)
                for wanted in range(3):
                    client.publish("move", f"t/new {wanted}", sent)
                    message = reader.receive()
                    self.assertEqual((message.topic, message.qos), ("t/new", wanted))

    def test_servers_are_chained_and_see_mounted_and_delayed_topics(self):
        last = self.server("message.publish", mark="a").start()
        first = self.server("message.publish", topics=["m/t/both/#"], mark="b").start()
        node = self.node(last, {"exhook.server.b.url": first.url, "zone.external.mountpoint": "m/"}, order=1)
        client = subscriber(node)
        for topic in ("t/both", "t/both/stop", "t/1", "$delayed/1/t/both"):
            client.publish(topic, "", 1)
        self.assertEqual(client.receive_payloads(4), ["ba", "b", "a", "ba"])

    def test_a_held_message_blocks_neither_other_clients_nor_the_api(self):
        """emqx#9017, emqx#5268"""
        server = self.server("message.publish").start()
        node = self.node(server)
        reader, slow, api = subscriber(node), node.client("slow"), Api(node, address="127.0.0.1")

        def post(topic):
            api.call("v5_publish", body={"topic": topic, "payload": "api", "qos": 1})

        slow.publish("t/hold", "first")
        slow.publish("t/1", "second")
        with concurrent.futures.ThreadPoolExecutor() as pool:
            held = pool.submit(post, "t/hold")
            server.wait_for("OnMessagePublish", 2)
            post("t/1")
            reader.publish("t/1", "other", 1)
            self.assertCountEqual(reader.receive_payloads(2), ["api!", "other!"])
            self.assertFalse(held.done())
            server.release()
            held.result()
        self.assertEqual([text for text in reader.receive_payloads(3) if text != "api!"], ["first!", "second!"])

    def test_rules_still_know_the_client_of_a_will_whose_session_has_ended(self):
        server = self.server("message.publish").start()
        node = self.node(server, {"client_attrs.owner": "username"})
        action = {"name": "republish", "params": {"target_topic": "t/1", "payload_tmpl": "${username} ${payload}"}}
        node.ctl("rules", "create", 'SELECT * FROM "will"', json.dumps([action]))
        reader = subscriber(node)
        node.client("c", will=will("will"), **LOGIN).drop()
        self.assertEqual(reader.receive().payload, b"ann gone!")
        self.assertEqual(server.seen("OnMessagePublish")[0]["message"]["from"], "c")

    def test_wills_pass_the_hook_at_shutdown_and_survive_a_crash_while_they_wait(self):
        server = self.server("message.publish").start()
        node = self.node(server)
        subscriber(node, **DURABLE).disconnect()
        node.client("stopped", 5, will=will("t/1"))
        node.stop()
        node.start().client("crashed", 5, will=will("t/hold"), **DURABLE).drop()
        server.wait_for("OnMessagePublish", 2)
        node.client("crashed", 5, **DURABLE).subscribe("committed")
        node.kill()
        reader, received = node.start().client("reader", 5, **DURABLE), set()
        while len(received) < 2:
            received.add(reader.receive()[:2])
        self.assertEqual(received, {("t/1", b"gone!"), ("t/hold", b"gone")})


class Setup(HookTest):
    def test_the_manual(self):
        machine = Machine(self.scene).with_programs()
        shutil.copy(ROOT / "docs/integrate/exhook.proto", machine.home)
        machine.read("docs/integrate/exhook.md")

    def test_mistakes_are_named(self):
        host = self.scene.host(alone=True)
        for keys, error in (
            (["url=127.0.0.1:9000"], "exhook.server.a.url: expected http://"),
            (["request_timeout=1s"], "exhook.server.a.url: expected http://"),
            (["url=http://127.0.0.1:9000", "ssl.cacertfile=ca.pem"], "must begin with https://"),
            (["url=https://127.0.0.1:9000", "ssl.cacertfile=missing.pem"], "exhook.server.a.ssl.cacertfile"),
        ):
            words = [word for key in keys for word in ("--set", f"exhook.server.a.{key}")]
            done = host.run([BIN / "meshmq", "check-config", *words], check=False, env=self.scene.environment)
            self.assertEqual(done.returncode, 1)
            self.assertIn(error, done.stderr)
        server = self.server("message.published").start()
        self.assertIn("unknown hook 'message.published'", self.node(server).ctl("exhook", "server", "list").out)

    def test_the_variables_of_both_emqx_versions(self):
        server = self.server("client.authenticate client.authorize").start()
        v4 = {"EMQX_LOADED_PLUGINS": "emqx_exhook", "EMQX_EXHOOK__SERVER__DEFAULT__URL": server.url}
        v5 = {"EMQX_EXHOOK__SERVERS": f'[{{name = a, url = "{server.url}", auto_reconnect = false}}]'}
        for variables, code in ((v4, NOT_AUTHORIZED), (v5, NO_SUBSCRIBERS)):
            node = self.scene.node(environment=variables).start()
            self.assertEqual(connack(node, username="ann", password="wrong"), NOT_AUTHORIZED)
            self.assertEqual(node.client("c", 5, **LOGIN).puback_code("secret", "x"), code)
        node.wait_text("client.authorize decides nothing")  # emqx#9526


if __name__ == "__main__":
    main()
