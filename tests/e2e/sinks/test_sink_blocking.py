"""Only the key of a failing record waits, an operator can free it, and a lane that leaves repeats no request."""

import json
import threading

from api.test_roles import log_in
from harness import PATIENCE, SceneTest, eventually, eventually_equal, main
from rest_api import Api
from rules.test_rule_limits import refuses
from rules.test_rules import SETTINGS
from support.sink_checks import numbered
from support.sink_servers import GOOD, RULE, WebServer, create_sink
from support.sink_situations import dead_letters, figure, wait_figure


def blocking(node, *client):
    return json.loads(node.ctl("--json", "sinks", "blocking", "out", *client).out)["records"]


def queue_backlog(node, devices, count):
    """Returns the payloads. The sink is disabled meanwhile, so that they leave in full batches."""
    node.ctl("resources", "update", "out", "-e", "false")
    sent = [numbered(f"{device}-", count) for device in range(devices)]
    for device, payloads in enumerate(sent):
        node.client(f"d{device}").publish_all(GOOD, payloads)
    node.ctl("resources", "update", "out", "-e", "true")
    return sum(sent, [])


class WebScene(SceneTest):
    def setUp(self):
        super().setUp()
        self.server = WebServer(self.scene.host())
        self.server.config = {"url": f"http://{self.server.host.address}:{WebServer.port}"}
        self.server.start()
        self.addCleanup(self.server.stop)
        self.held, self.may_end = threading.Event(), threading.Event()
        self.addCleanup(self.may_end.set)

    def hold(self, status=200):
        self.held.set()
        self.may_end.wait(4 * PATIENCE)
        return status


class Operator(WebScene):
    def block(self, node):
        self.server.answer = lambda request: 502 if request.body == b"poison" else 200
        create_sink(node, self.server)
        for name in ("gateway", "other"):
            node.client(name).publish_all(GOOD, ["poison", name])
        eventually_equal(lambda: len(blocking(node)), 2, "the blocking records")

    def test_commands_on_any_node(self):
        nodes = self.scene.cluster(2)
        self.block(nodes[0])
        for node in nodes:
            (record,) = blocking(node, "gateway")
            self.assertEqual((record["error"], record["record"]["body"]), ("HTTP 502", "poison"))
        for wrong in (["out", "nobody"], ["out", ""], ["absent", "gateway"], ["out", "gateway", "0" * 16]):
            nodes[0].ctl("sinks", "skip", *wrong, code=1)
        self.assertNotEqual(nodes[0].ctl("sinks", "skip", "out", code=None).code, 0)
        self.assertIn("Retrying 2 records", nodes[0].ctl("sinks", "retry", "out").out)
        self.assertIn("Skipping 1 records", nodes[1].ctl("sinks", "skip", "out", "gateway").out)
        eventually_equal(self.server.stored, [b"gateway"], "what has arrived")
        (letter,) = eventually(lambda: dead_letters(nodes[0]), "the dead letter")
        self.assertEqual((letter["id"], letter["record"]), (record["id"], record["record"]))
        self.assertEqual([one["clientid"] for one in blocking(nodes[0])], ["other"])

    def test_routes(self):
        node = self.scene.node(settings=SETTINGS).start()
        self.block(node)
        api, query = Api(node), {"clientid": "gateway"}
        (record,) = api.call("v5_show_blocking_records", id="out", query=query)["records"]
        node.ctl("admins", "add", "vera", "her-password")
        node.ctl("admins", "role", "vera", "viewer")
        seen = api.raw("GET", "/api/v5/meshmq/sinks/out/blocking", None, log_in(api, "vera", "her-password"))
        self.assertEqual(set(seen.json["records"][0]), {"id", "clientid", "timestamp", "attempts"})
        self.assertEqual(api.call("v5_retry_blocking_records", id="out")["count"], 2)
        api.call("v5_skip_blocking_records", id="out", status=400)
        api.call("v5_skip_blocking_records", id="out", query=query | {"record": ""}, status=400)
        api.call("v5_skip_blocking_records", id="out", query=query | {"record": record["id"]})
        eventually_equal(self.server.stored, [b"gateway"], "what has arrived")
        api.call("v5_skip_blocking_records", id="out", query=query, status=404)


class OnlyTheKeyWaits(WebScene):
    def test_a_request_that_hangs(self):
        node = self.scene.node().start()
        self.server.answer = lambda request: self.hold() if request.body == b"slow0" else 200
        create_sink(node, self.server, lanes=1, request_timeout="300s")
        slow = numbered("slow", 1200)
        node.client("slow").publish_all(GOOD, slow)
        eventually(self.held.is_set, "the request")
        node.client("quick").publish(GOOD, "quick", qos=1)
        eventually_equal(self.server.stored, [b"quick"], "what has arrived")
        self.may_end.set()
        eventually_equal(self.server.stored, [b"quick", *slow], "what has arrived")

    def test_a_fallback_without_room(self):
        node = self.scene.node().start()
        self.server.answer = lambda request: 422 if request.path == "/in/2" else 200
        create_sink(node, self.server, {"body": "${payload}"}, 'SELECT * FROM "x"', "spare", max_backlog_bytes="64KB")
        node.ctl("resources", "update", "spare", "-e", "false")
        filler = node.client("filler", version=5)
        eventually(lambda: refuses(filler, "x", "x" * 40_000), "a full backlog")
        node.ctl("resources", "create", "web_hook", "-i", "out", "-c", json.dumps({**self.server.config, "lanes": 1}))
        fallback = {"name": "data_to_webserver", "params": {"$resource": "spare", "body": "${payload}"}}
        action = {**fallback, "params": {"$resource": "out", **self.server.action["params"]}, "fallbacks": [fallback]}
        node.ctl("rules", "create", RULE, json.dumps([action]))
        faulty, bad = node.client("faulty"), numbered("bad", 5)
        faulty.publish("t/2", bad[0], qos=1)
        eventually(lambda: "max_backlog_bytes" in figure(node, "last_error"), "the reason")
        faulty.publish_all("t/2", bad[1:])
        node.client("healthy").publish(GOOD, "good", qos=1)
        eventually_equal(self.server.stored, [b"good"], "what has arrived")
        eventually(lambda: blocking(node), "the parked key")
        refused = node.ctl("sinks", "skip", "out", "faulty", code=1)
        self.assertIn("max_backlog_bytes", refused.out + refused.err)
        node.ctl("resources", "update", "spare", "-e", "true")
        eventually_equal(lambda: [one for one in self.server.stored() if one in bad], bad, "the fallback's records")
        wait_figure(node, "backlog", 0)

    def test_a_409_is_retried_only_after_an_unanswered_attempt(self):
        node, statuses = self.scene.node().start(), [None, 409, 200, 409]
        self.server.answer = lambda request: statuses.pop(0) or self.hold(503)
        create_sink(node, self.server, request_timeout="2s")
        node.client("device").publish_all(GOOD, ["late", "conflict"])
        wait_figure(node, "dead_letters", 1)
        self.assertEqual(self.server.stored(), [b"late"])


class PlannedEvents(WebScene):
    def begin(self, nodes):
        """Returns the node whose lane waits for the response to its third request."""
        self.server.answer = lambda request: self.hold() if request.body == b"0-2" else 200
        create_sink(nodes[0], self.server, lanes=1, request_timeout="60s")
        self.sent = queue_backlog(nodes[0], 1, 50)
        eventually(self.held.is_set, "the request")
        (name,) = [row["node"] for row in figure(nodes[0], "nodes") if row["lanes"]]
        threading.Timer(2, self.may_end.set).start()
        return next(node for node in nodes if node.name == name)

    def assert_sent_once(self):
        eventually(lambda: self.sent[-1] in self.server.stored(), "the last record")
        self.assertEqual(self.server.stored(), self.sent)

    def test_a_restart_of_a_single_node(self):
        node = self.begin([self.scene.node().start()])
        node.stop()
        node.start()
        self.assert_sent_once()

    def test_a_stop_in_a_cluster(self):
        self.begin(self.scene.cluster(2)).stop()
        self.assert_sent_once()

    def test_an_evacuation(self):
        self.begin(self.scene.cluster(2)).ctl("cluster", "evacuate", "start")
        self.assert_sent_once()


if __name__ == "__main__":
    main()
