"""What the lanes of a sink share: its size limits and its ordering key. And what /api/v5 says on saving."""

import json
import threading

from harness import PATIENCE, SceneTest, eventually, eventually_equal, main
from rest_api import Api
from support.sink_checks import numbered
from support.sink_servers import GOOD, RULE, WebServer, create_sink
from support.sink_situations import figure, wait_figure
from rules.test_rule_limits import refuses
from rules.test_rules import SETTINGS


class Sinks(SceneTest):
    def setUp(self):
        super().setUp()
        self.server = WebServer(self.scene.host())
        self.server.config = {"url": f"http://{self.server.host.address}:{WebServer.port}"}
        self.server.start()
        self.addCleanup(self.server.stop)

    def test_the_lanes_of_all_nodes_share_the_backlog_limit(self):
        nodes = self.scene.cluster(2)
        self.server.answer = lambda request: 503
        create_sink(nodes[0], self.server, max_backlog_bytes="1MB")
        device = nodes[0].client("device", version=5)
        for count in range(1, 5):
            self.assertFalse(refuses(device, GOOD, "x" * 270_000), "one lane may take all of it")
            wait_figure(nodes[0], "backlog", count)
        eventually(lambda: all(row["full"] for row in figure(nodes[0], "nodes") if row["lanes"]), "every node is full")
        eventually(lambda: refuses(device, GOOD, "x"), "a refusal")
        self.assertEqual(json.loads(nodes[0].ctl("--json", "broker", "stats").out)["topics.count"], 0)
        self.server.answer = lambda request: 200
        wait_figure(nodes[0], "full", False)

    def test_at_the_limit_of_dead_letters_records_stay_in_the_backlog(self):
        node = self.scene.node().start()
        self.server.answer = lambda request: 422 if request.body.startswith(b"bad") else 200
        limit = {"max_dead_letter_bytes": "64KB", "dead_letter_overflow": "refuse"}
        create_sink(node, self.server, **limit, reject_after="0s", lanes=1)
        device, large = node.client("device"), numbered("bad" * 12_000, 2)
        device.publish_all(GOOD, large)
        eventually(lambda: "max_dead_letter_bytes" in node.ctl("alarms", "list", "activated").out, "the alarm")
        device.publish(GOOD, "bad too", qos=1)
        node.client("other").publish(GOOD, "good", qos=1)
        eventually(lambda: figure(node, "retried") > 2 and figure(node, "written") == 1, "retries")
        self.assertEqual([figure(node, name) for name in ("dead_letters", "dropped")], [2, 0])
        self.server.answer = lambda request: 422 if request.body == b"bad too" else 200
        node.ctl("sinks", "replay", "out")
        eventually_equal(lambda: set(self.server.stored()), {b"good", *large}, "what has arrived")
        wait_figure(node, "backlog", 0)
        wait_figure(node, "dead_letters", 1)

    def test_two_sinks_do_not_reject_each_others_dead_letters_for_ever(self):
        node = self.scene.node().start()
        self.server.answer = lambda request: 422
        for name, other in (("out", "back"), ("back", "out")):
            sql = f'SELECT * FROM "{name}"'
            create_sink(node, self.server, {"body": "x"}, sql, name, dead_letter_topic=other, reject_after="0s")
        node.client("device").publish("out", "x", qos=1)
        eventually(lambda: figure(node, "dead_letters") >= 3, "the last generation")
        wait_figure(node, "backlog", 0)
        self.assertEqual(len({request.headers["idempotency-key"] for _, request in self.server.requests}), 5)

    def test_an_ordering_key_lets_the_records_of_one_client_overlap(self):
        def answer(request):
            if request.body == b"0":
                all_topics.wait(PATIENCE)
            return 200

        node, all_topics = self.scene.node().start(), threading.Barrier(6)
        self.server.answer = answer
        create_sink(node, self.server, ordering_key="${level}", request_timeout="60s")
        node.ctl("resources", "update", "out", "-e", "false")
        gateway, sent = node.client("gateway"), numbered("", 10)
        for level in range(6):
            gateway.publish_all(f"t/{level}", sent)
        node.ctl("resources", "update", "out", "-e", "true")
        wait_figure(node, "written", 60)
        for level in range(6):
            self.assertEqual([one.body for one in self.server.accepted() if one.path == f"/in/{level}"], sent)

    def test_foreach_without_do_over_a_long_list(self):
        node = self.scene.node().start()
        create_sink(node, self.server, {"body": "${item.n}", "batch": "lines"}, 'FOREACH payload.all FROM "t/#"')
        readings = [{"n": n, "unit": "degrees"} for n in range(3000)]
        node.client("device").publish(GOOD, json.dumps({"all": readings}), qos=1)
        wait_figure(node, "written", 3000)

    def test_api_v5_warns_on_saving(self):
        def warnings(method, path, body):
            answer = api.raw(method, f"/api/v5/{path}", body)
            self.assertLess(answer.status, 300, answer)
            return " ".join(answer.json.get("warnings", []))

        api = Api(self.scene.node(settings=SETTINGS).start())
        name = {"type": "pgsql", "name": "db"}
        connector = {"server": "127.0.0.1:1", "database": "mqtt", "ssl": {"enable": True}}
        self.assertIn("not verified", warnings("POST", "connectors", name | connector))
        self.assertEqual(warnings("PUT", "connectors/pgsql:db", connector | {"ssl": {}}), "")
        action = {"connector": "db", "parameters": {"sql": "insert into t values (${paylod})"}}
        self.assertIn("statement of action pgsql:db could not be checked", warnings("POST", "actions", name | action))
        rule = {"id": "r", "sql": RULE, "actions": ["pgsql:db"]}
        self.assertIn("does not select paylod", warnings("POST", "rules", rule))
        self.assertIn("does not select paylod", warnings("PUT", "actions/pgsql:db", action))
        self.assertEqual(warnings("PUT", "rules/r", rule | {"actions": [], "warnings": ["sent back"]}), "")


if __name__ == "__main__":
    main()
