"""The situations that every kind of destination must survive: mistakes in rules, and changes at the server."""

import json

from harness import eventually, eventually_equal
from support.sink_checks import SinkChecks, numbered
from support.sink_servers import BAD, GOOD, RULE
from support.tcp_relay import Relay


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


class ServerSituations(SinkScene):
    """The sink writes through a proxy. Where the server has such a state, set_read_only() makes it refuse writes as a
    standby does, and set_incompatible() gives it a schema that no record fits."""

    address_key, settings, short_timeout, bulk_action = "server", {}, {"request_timeout": "1s"}, None

    def setUp(self):
        super().setUp()
        self.relay = Relay(self.host, self.server.port)
        self.addCleanup(self.relay.close)
        self.sent = []

    def config_for(self, port):
        scheme = "http://" if self.address_key == "url" else ""
        return {**self.server.config, **self.settings, self.address_key: f"{scheme}127.0.0.1:{port}"}

    def begin(self, *action, **config):
        """Leaves a connection that has been used."""
        self.sink(*action, **self.config_for(self.relay.port), **config)
        self.send(1)
        wait_figure(self.node, "written", 1)

    def send(self, count, padding=0):
        payloads = numbered("x" * padding + f"n{len(self.sent)}-", count)
        self.device.publish_all(GOOD, payloads)
        self.sent += payloads

    def send_as_backlog(self, *what):
        self.node.ctl("resources", "update", "out", "-e", "false")
        self.send(*what)
        self.node.ctl("resources", "update", "out", "-e", "true")

    def assert_all_arrive(self):
        wait_figure(self.node, "written", len(self.sent))
        eventually_equal(lambda: set(b" ".join(self.server.stored()).split()), set(self.sent), "what has arrived")
        wait_figure(self.node, "state", "connected")

    def outlast(self, set_state):
        self.begin()
        set_state(True)
        try:
            self.send_as_backlog(30)
            self.wait_alarm(True)
        finally:
            set_state(False)
        # If the server recovers within a batch, the few records before that look like bad ones.
        eventually(lambda: figure(self.node, "written") + figure(self.node, "dead_letters") == 31, "an outcome", 60)
        if rejected := figure(self.node, "rejected"):
            self.assertLessEqual(rejected, 10)
            self.node.ctl("sinks", "replay", "out")
        self.assert_all_arrive()

    def test_a_server_that_takes_no_writes_for_a_while(self):
        self.outlast(self.set_read_only)

    def test_a_schema_that_rejects_everything_for_a_while(self):
        self.outlast(self.set_incompatible)

    def test_a_corrected_address_reaches_the_backlog(self):
        self.sink(**self.config_for(1), **self.short_timeout)
        self.send(30)
        wait_figure(self.node, "state", "failing")
        self.node.ctl("resources", "update", "out", "-c", json.dumps(self.config_for(self.relay.port)))
        self.wait_stored(self.sent)

    def test_a_proxy_closes_idle_connections_and_loses_a_response(self):
        self.begin()
        self.relay.disconnect()
        self.send(10)
        self.assert_all_arrive()
        self.relay.loses_responses = True
        self.send(10)
        eventually(lambda: self.relay.lost, "a lost response")
        self.relay.loses_responses = False
        self.assert_all_arrive()

    def test_an_uplink_that_is_too_slow_for_a_whole_batch(self):
        self.begin(self.bulk_action, **self.short_timeout)
        self.relay.bytes_per_second = 100_000
        self.send_as_backlog(130, 1000)
        self.assert_all_arrive()

    def test_a_backlog_takes_few_round_trips(self):
        self.begin(self.bulk_action)
        self.send_as_backlog(400)
        self.assert_all_arrive()
        self.assertLess(self.relay.round_trips, 100)
