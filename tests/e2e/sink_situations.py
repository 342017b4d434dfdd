"""One table of operators' mistakes, which every kind of destination must survive."""

import json

from harness import eventually, eventually_equal
from sink_checks import SinkChecks, numbered
from sink_servers import BAD, GOOD, RULE


def figure(node, name):
    return json.loads(node.ctl("--json", "sinks", "show", "out").out)[name]


def dead_letters(node):
    return json.loads(node.ctl("--json", "sinks", "dead-letters", "out").out)


def wait_figure(node, name, value):
    eventually_equal(lambda: figure(node, name), value, name, seconds=60)


class SinkScene:
    """Mixed into a SceneTest: a node, and a server of `kind`."""

    setUpClass = classmethod(SinkChecks.setUpClass.__func__)
    sink, wait_alarm, wait_stored = SinkChecks.sink, SinkChecks.wait_alarm, SinkChecks.wait_stored

    def setUp(self):
        super().setUp()
        self.server.clear()
        self.node = self.scene.node(self.host).start()
        self.device = self.node.client("device")

    def actions(self, params):
        return json.dumps([{"name": self.server.action["name"], "params": {"$resource": "out", **params}}])

    def at_level(self, level):
        """The server's action, as if every topic were t/<level>."""
        return json.loads(json.dumps(self.server.action["params"]).replace("${level}", level))


class Situations(SinkScene):
    """With the params `broken`, every record fails with an error that does not blame it, where the server has one."""

    def test_a_wrong_action_keeps_the_backlog_until_it_is_corrected(self):
        self.sink(self.broken)
        self.node.ctl("resources", "update", "out", "-e", "false")
        sent = numbered("n", 100)
        self.device.publish_all(GOOD, sent)
        self.node.ctl("resources", "update", "out", "-e", "true")
        self.wait_alarm(True)
        self.node.ctl("rules", "update", "out", "-a", self.actions(self.server.action["params"]))
        eventually_equal(lambda: set(self.server.stored()), set(sent), "what has arrived")
        self.wait_alarm(False)

    def test_a_wrong_rule_does_not_hold_up_another(self):
        self.sink(lanes=1)
        self.node.ctl("rules", "create", RULE.replace("t/#", "other/#"), self.actions(self.broken))
        self.node.client("other").publish_all("other/1", numbered("aside", 5))
        self.device.publish_all(GOOD, numbered("n", 20))
        self.wait_stored(numbered("n", 20))
        wait_figure(self.node, "dead_letters", 5)
        wait_figure(self.node, "state", "connected")

    def test_a_rejected_record_is_replayed_with_the_corrected_action(self):
        self.sink()
        self.device.publish(BAD, "rejected", qos=1)
        (letter,) = eventually(lambda: dead_letters(self.node), "a dead letter")
        self.assertIn("rejected", json.dumps(letter["record"]))
        self.node.ctl("rules", "update", "out", "-a", self.actions(self.at_level("1")))
        self.node.ctl("sinks", "replay", "out")
        self.wait_stored([b"rejected"])
        wait_figure(self.node, "dead_letters", 0)
