"""The situations of sink_situations.py for webhooks, InfluxDB, Redis and Kafka."""

import json

from support import sink_servers as servers
from harness import SceneTest, eventually_equal, main
from support.sink_checks import numbered
from support.sink_servers import GOOD
from support.sink_situations import Situations, wait_figure


class StrictWebServer(servers.WebServer):
    def fill(self):
        usual = self.answer
        self.answer = lambda request: 500 if request.path == "/wrong" or b"poison" in request.body else usual(request)


class WebHook(Situations, SceneTest):
    kind, broken = StrictWebServer, {"path": "/wrong"}

    def test_a_failing_record_is_found_in_a_batch(self):
        self.sink({"body": "${payload}", "batch": "lines"}, batch_time="300ms")
        self.device.publish_all(GOOD, numbered("a", 20) + [b"poison"] + numbered("b", 20))
        wait_figure(self.node, "written", 40)
        wait_figure(self.node, "dead_letters", 1)
        self.assertEqual(b"".join(self.server.stored()).split(), numbered("a", 20) + numbered("b", 20))

    def test_a_record_that_makes_no_request_is_rejected(self):
        self.sink({"path": "/?q=${payload}", "body": "${payload}"})
        self.device.publish_all(GOOD, [b"%" * 400_000, b"short"])
        self.wait_stored([b"short"])
        wait_figure(self.node, "dead_letters", 1)

    def test_the_order_of_two_republishing_rules_changes_the_record_id(self):
        self.sink({"body": "${record_id}"})
        for own, other in ("xy", "yx"):
            action = {"name": "republish", "params": {"target_topic": "${topic}/" + own}}
            self.node.ctl("rules", "create", f'SELECT * FROM "t/1", "t/1/{other}"', json.dumps([action]))
        self.device.publish(GOOD, "once", qos=1)
        eventually_equal(lambda: len(set(self.server.stored())), 5, "different IDs")

    def test_warnings_on_saving(self):
        for verify in (False, True):
            config = json.dumps({"url": "https://127.0.0.1:1", "verify": verify})
            saved = self.node.ctl("resources", "create", "web_hook", "-c", config)
            self.assertEqual("not verified" in saved.err, not verify)
        self.sink()
        saved = self.node.ctl("rules", "update", "out", "-a", self.actions({"body": "${paylod}"}))
        self.assertEqual(saved.out, "Rule out updated\n")
        self.assertIn("does not select paylod", saved.err)


class InfluxDb(Situations, SceneTest):
    kind, broken = servers.Influx, {"measurement": "mx y", "fields": {"v": "${payload}"}}

    def test_the_results_of_foreach_keep_their_order(self):
        self.sink(self.at_level("1"), 'FOREACH payload.all DO item AS payload FROM "t/#"')
        sent = numbered("n", 2000)
        self.device.publish(GOOD, json.dumps({"all": [one.decode() for one in sent]}), qos=1)
        self.wait_stored(sent)


class Redis(Situations, SceneTest):
    kind, broken = servers.Redis, {"cmd": "FCALL absent 0 ${payload}"}


class Kafka(Situations, SceneTest):
    kind, broken = servers.Kafka, {"topic": "in-1", "timestamp": "${payload}"}


if __name__ == "__main__":
    main()
