"""ExHook against two gRPC libraries: TLS, and servers that are down, hang, restart or respond with nonsense."""

import itertools
import signal

from support.device import Device
from harness import eventually, eventually_equal, main
from support.hook_servers import BUSY, GRPC_JS, LOGIN, NOT_AUTHORIZED, REFUSED, UNAVAILABLE
from support.hook_servers import HookTest, connack, subscriber, wait_alarm
from pki import Authority
from rest_api import Api


class Grpcio(HookTest):
    def test_access_fails_closed_while_the_server_is_down(self):
        server = self.server("client.authenticate client.authorize client.disconnected")
        node = self.node(server)
        self.assertEqual(connack(node, **LOGIN), UNAVAILABLE)
        wait_alarm(node, True)
        server.start()
        wait_alarm(node, False)
        client = node.client("meter", 5, **LOGIN)
        self.assertEqual(list(client.try_subscribe("t/1", "$share/g/secret")), [0, NOT_AUTHORIZED])
        self.assertEqual(connack(node, username="ann", password="wrong"), NOT_AUTHORIZED)
        self.assertEqual(connack(node, username="error", password="pw"), UNAVAILABLE)
        server.kill()
        wait_alarm(node, True)
        self.assertEqual(connack(node, **LOGIN), UNAVAILABLE)
        client.start_publish("t/1", "x", 1)
        self.assertEqual(client.wait_closed(), BUSY)
        (buffered,) = server.start().wait_for("OnClientDisconnected")
        self.assertEqual(buffered["clientinfo"]["clientid"], "meter")
        self.assertEqual(connack(node, **LOGIN), 0)

    def test_a_hanging_server_raises_the_alarm_and_affects_only_its_topics(self):
        server = self.server("message.publish", topics=["t/hooked"]).start()
        node = self.node(server, request_timeout="1s", publish_failed_action="refuse")
        wait_alarm(node, False)
        reader = subscriber(node)
        server.process.send_signal(signal.SIGSTOP)
        stuck = [node.client(f"stuck{number}") for number in range(5)]
        for client in stuck:
            client.start_publish("t/hooked", "refused", 1)
        self.assertEqual(reader.puback_code("t/free", "free"), 0)
        for client in stuck:
            client.wait_closed()
        wait_alarm(node, True)
        explain = ("trace", "explain", "reader", "t/hooked")
        eventually(lambda: "hook server a is down" in node.ctl(*explain, code=None).out, "an explanation")
        self.assertEqual(reader.puback_code("t/hooked", "refused"), REFUSED)
        server.process.send_signal(signal.SIGCONT)
        eventually_equal(lambda: reader.puback_code("t/hooked", "again"), 0, "PUBACK")
        self.assertEqual(reader.receive_payloads(2), ["free", "again!"])
        wait_alarm(node, False)

    def test_bad_responses_are_counted_and_size_does_not_bypass_the_hook(self):
        server = self.server("message.publish", options={"grpc.max_receive_message_length": 300_000}).start()
        node = self.node(server)
        client = subscriber(node)
        cases = (("t/error", "a"), ("t/garbage", "b"), ("t/huge", "c"), ("t/1", "d" * 900_000), ("t/1", "e" * 200_000))
        self.assertEqual([client.puback_code(*case) for case in cases], [0, 0, REFUSED, REFUSED, 0])
        self.assertEqual(client.receive_payloads(3), ["a", "b", "e" * 200_000 + "!"])
        eventually_equal(lambda: node.metric("exhook.a.message.publish.failed"), 4, "failed calls")
        node.wait_text("message.publish failed: gRPC status 13: no database")

    def test_a_server_that_recycles_connections_fails_no_call(self):
        options = {"grpc.max_connection_age_ms": 700, "grpc.max_connection_age_grace_ms": 60_000}
        server = self.server("message.publish", options=options).start()
        client = subscriber(self.node(server))
        received = set()

        def publish():
            client.publish_all("t/1", ["x"] * 100)
            received.update(client.receive_payloads(100))
            return len(server.seen("OnProviderLoaded")) >= 3

        eventually(publish, "two new connections")
        self.assertEqual(received, {"x!"})

    def test_three_nodes_lose_nothing_when_the_server_restarts_under_load(self):
        server = self.server("message.publish").start()
        settings = self.settings(server, {"zone.external.max_mqueue_len": 0}, publish_failed_action="refuse")
        nodes = self.scene.cluster(3, settings=settings)
        devices = [Device([node], f"d{number}", 1 + number % 2) for number, node in enumerate(nodes)]
        for device in devices:
            self.addCleanup(setattr, device, "over", True)
            device.publishing = True
            device.start()
        eventually(lambda: all(len(device.acknowledged) > 30 for device in devices), "traffic")
        server.kill()
        for node in nodes:
            wait_alarm(node, True)
        before = {device: len(device.acknowledged) for device in devices}
        server.start()
        eventually(lambda: all(len(device.acknowledged) > before[device] + 30 for device in devices), "more traffic")
        for device in devices:
            device.publishing = False
        eventually(lambda: not any(device.in_flight for device in devices), "all acknowledgements")

        def expected():
            return {payload + "!" for payload in itertools.chain(*(set(device.acknowledged) for device in devices))}

        eventually(lambda: all(set(device.got) == expected() for device in devices), "every message, changed once")
        for device in devices:
            device.over = True
            device.join()
            self.assertEqual({count for payload, count in device.got.items() if payload[0] == "2"}, {1})
        (listed,) = Api(nodes[0], address="127.0.0.1").call("v5_list_exhooks")
        self.assertCountEqual(listed["node_status"], [{"node": node.name, "status": "connected"} for node in nodes])

    def test_mutual_tls(self):
        authority, server = Authority(self.scene.directory / "ca"), self.server("client.authenticate")
        files = (authority.cert, *authority.issue("hooks", f"IP:{server.host.address}"))
        server.settings["tls"] = [path.read_text() for path in files]
        server.start().url = f"https://{server.address}"
        trust = {"ssl.cacertfile": authority.cert}
        own = dict(zip(("ssl.certfile", "ssl.keyfile"), authority.issue("node")))
        for keys, code in (
            (trust | own, 0),
            (own | {"ssl.verify": "false"}, 0),
            (own, UNAVAILABLE),
            (trust, UNAVAILABLE),
            (trust | own | {"ssl.server_name_indication": "other.example"}, UNAVAILABLE),
        ):
            self.assertEqual(connack(self.node(server, **keys), **LOGIN), code, keys)


class GrpcJs(Grpcio):
    program = GRPC_JS


if __name__ == "__main__":
    main()
