"""A destination's quota for one device or topic, and the operator's ways past it."""

import json

from harness import SceneTest, eventually, eventually_equal, main
from rules.test_rule_limits import refuses
from sinks.test_sink_blocking import blocking
from sinks.test_sink_recovery import Recovery
from support.sink_checks import numbered
from support.sink_servers import GOOD, WebServer, create_sink
from support.sink_situations import dead_letters, figure, wait_figure


class RetryAfter(Recovery, SceneTest):
    kind = WebServer

    def limit(self, *devices):
        self.server.answer = lambda request: 429 if request.body == b"limited" else 200
        relay = self.relay()
        relay.rewrite = lambda response: response.replace(b"429 X", b"429 X\r\nRetry-After: 600")
        self.sink(url=f"http://127.0.0.1:{relay.port}", lanes=1, retry_after_scope="key")
        for count, name in enumerate(devices, 1):
            self.node.client(name).publish(GOOD, "limited", qos=1)
            eventually_equal(lambda: len(blocking(self.node)), count, "the parked keys")
        self.server.answer = lambda request: 200
        self.device.publish(GOOD, "other", qos=1)
        age = figure(self.node, "oldest_age_ms")
        eventually(lambda: figure(self.node, "oldest_age_ms") > age + 3000, "the end of the usual back-off")

    def test_only_the_limited_devices_wait(self):
        self.limit("a", "b")
        self.assert_stored_once([b"other"])
        self.node.ctl("sinks", "retry", "out", "a")
        self.assert_stored_once([b"other", b"limited"])
        self.node.ctl("resources", "restart", "out")
        self.assert_stored_once([b"other", b"limited", b"limited"])

    def test_a_third_refusal_in_a_row_pauses_the_sink(self):
        self.limit("a", "b", "c")
        self.assertEqual(self.server.stored(), [])
        self.node.ctl("sinks", "retry", "out")
        wait_figure(self.node, "written", 4)


class Bridge(SceneTest):
    def bridge(self, **settings):
        """Returns both nodes. The remote one refuses what is published to `full`."""
        node, remote = self.scene.node().start(), self.scene.node().start()
        create_sink(remote, WebServer, {"body": "${payload}"}, 'SELECT * FROM "t/full"', max_backlog_bytes="64KB")
        filler = remote.client("filler", version=5)
        eventually(lambda: refuses(filler, "t/full", "x" * 40_000), "a full backlog")
        address = f"{remote.address}:{remote.mqtt_port}"
        config = {"address": address, "proto_ver": "mqttv5", "mountpoint": "t/", **settings}
        node.ctl("resources", "create", "bridge_mqtt", "-i", "out", "-c", json.dumps(config))
        action = {"name": "data_to_mqtt_broker", "params": {"$resource": "out", "payload_tmpl": "${payload}"}}
        node.ctl("rules", "create", 'SELECT payload FROM "+"', json.dumps([action]))
        return node, remote

    def exceed_quota(self, count, **settings):
        """Queues a refused message and `count` more of its client, then one of another client."""
        self.node, self.remote = self.bridge(**settings)
        self.copies = self.remote.client("copies")
        self.copies.subscribe("t/free", qos=0)
        self.node.ctl("resources", "update", "out", "-e", "false")
        limited = self.node.client("limited")
        limited.publish("full", "refused", qos=1)
        limited.publish_all("free", numbered("n", count))
        self.node.client("healthy").publish("free", "other", qos=1)
        self.node.ctl("resources", "update", "out", "-e", "true")
        eventually(lambda: figure(self.node, "retried") > 6, "several refusals")

    def lift_quota(self, total):
        """Returns all that the remote broker has received on `free`."""
        self.remote.ctl("sinks", "discard", "out")
        wait_figure(self.node, "written", total)
        self.node.client("last").publish("free", "end", qos=1)
        return list(iter(lambda: self.copies.receive().payload, b"end"))

    def test_retries_do_not_multiply_later_messages(self):
        self.exceed_quota(1)
        self.assertEqual(self.lift_quota(3), [b"n0", b"other"] * 2)
        self.assertEqual(self.node.log().count("park_over_quota = true"), 1)

    def test_other_clients_pass_a_parked_one(self):
        self.exceed_quota(1200, park_over_quota=True)
        wait_figure(self.node, "written", 1)
        received = self.lift_quota(1202)
        self.assertEqual(received[received.index(b"other") + 1 :], numbered("n", 1200))
        self.assertNotIn("park_over_quota = true", self.node.log())

    def test_a_message_over_the_remote_quota_can_be_skipped(self):
        node, _ = self.bridge()
        node.client("limited").publish("full", "refused", qos=1)
        node.client("healthy").publish("free", "accepted", qos=1)
        eventually(lambda: "quota" in figure(node, "last_error").lower(), "the refusal")
        (record,) = eventually(lambda: blocking(node), "the blocking record")
        node.ctl("sinks", "skip", "out", "limited")
        wait_figure(node, "written", 1)
        (letter,) = eventually(lambda: dead_letters(node), "the dead letter")
        self.assertEqual((letter["id"], letter["record"]["topic"]), (record["id"], "t/full"))
        self.assertEqual(blocking(node), [])


if __name__ == "__main__":
    main()
