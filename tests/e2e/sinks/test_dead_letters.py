"""A sink's dead letters are durable and replicated, and can be listed, dropped and replayed."""

from harness import SceneTest, eventually, eventually_equal, main
from rest_api import Api
from support.sink_checks import numbered
from support.sink_servers import GOOD, WebServer, create_sink
from support.sink_situations import dead_letters, figure, wait_figure
from rules.test_rules import SETTINGS


class DeadLetters(SceneTest):
    def begin(self, node, payloads, **config):
        self.server = WebServer(self.scene.host())
        self.server.config = {"url": f"http://{self.server.host.address}:{WebServer.port}"}
        self.server.answer = lambda request: 422
        self.server.start()
        self.addCleanup(self.server.stop)
        create_sink(node, self.server, reject_after="0s", **config)
        node.client("device").publish_all(GOOD, payloads)
        eventually(lambda: figure(node, "dead_letters") + figure(node, "dropped") >= len(payloads), "the dead letters")
        wait_figure(node, "backlog", 0)

    def test_survive_the_loss_of_their_node_and_keep_their_ids(self):
        nodes = self.scene.cluster(3)
        sent = numbered("n", 700)
        self.begin(nodes[0], sent)
        (name,) = [row["node"] for row in figure(nodes[0], "nodes") if row["dead_letters"]]
        survivor = next(node for node in nodes if node.name != name)
        next(node for node in nodes if node.name == name).kill()
        eventually(lambda: figure(survivor, "dead_letters") >= 700, "the failover")
        listed = lambda: survivor.ctl("sinks", "dead-letters", "out", code=None).out.count("HTTP 422")
        eventually_equal(listed, 100, "the oldest")
        self.server.answer = lambda request: 200
        survivor.ctl("sinks", "replay", "out")
        eventually_equal(lambda: set(self.server.stored()), set(sent), "what has arrived")
        self.assertEqual(len({request.headers["idempotency-key"] for _, request in self.server.requests}), 700)

    def test_one_or_all_after_a_restart(self):
        node = self.scene.node(settings=SETTINGS).start()
        self.begin(node, ["a", "b", "c", "d"])
        node.stop()
        node.start()
        wait_figure(node, "dead_letters", 4)
        eventually(lambda: "sink/out/dead_letters" in node.ctl("alarms", "list", "activated").out, "the alarm")
        api = Api(node)
        eventually_equal(lambda: len(dead_letters(node)), 4, "the list")
        ids = {letter["record"]["body"]: letter["id"] for letter in api.data("list_sink_dead_letters", id="out")}
        self.server.answer = lambda request: 200 if request.body == b"c" else 422
        node.ctl("sinks", "replay", "out", ids["c"])
        api.data("drop_sink_dead_letters", id="out", query={"record": ids["b"]})
        eventually_equal(lambda: [one["id"] for one in dead_letters(node)], [ids["a"], ids["d"]], "the rest")
        node.ctl("sinks", "drop", "out", ids["b"], code=1)
        node.ctl("sinks", "replay", "absent", code=1)
        self.assertEqual(api.data("replay_sink_dead_letters", id="out"), {"count": 2})
        wait_figure(node, "rejected", 2)

        def drop_all():
            node.ctl("sinks", "drop", "out")
            return "dead_letters" not in node.ctl("alarms", "list", "activated").out

        eventually(drop_all, "the end of the alarm")
        eventually_equal(self.server.stored, [b"c"], "what has arrived")

    def test_the_oldest_are_dropped_at_the_limit_and_the_rest_outlive_the_resource(self):
        node = self.scene.node().start()
        self.begin(node, ["x" * 20_000] * 10, max_dead_letter_bytes="64KB")
        wait_figure(node, "dropped", 7)
        node.ctl("rules", "delete", "out")
        node.ctl("resources", "delete", "out")
        wait_figure(node, "dead_letters", 3)
        node.ctl("sinks", "drop", "out")
        eventually_equal(lambda: node.ctl("sinks", "list").out, "", "the sinks")


if __name__ == "__main__":
    main()
