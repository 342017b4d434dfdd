"""Sinks that are changed while they write, and sinks at the limits of their servers."""

import json
import threading

from harness import PATIENCE, SceneTest, eventually, main
from sinks.test_sink_recovery import Recovery
from support import sink_servers as servers
from support.sink_checks import numbered
from support.sink_servers import GOOD
from support.sink_situations import figure, wait_figure


class WebHook(Recovery, SceneTest):
    kind = servers.WebServer

    def hold_the_third_request(self):
        sent, held, may_end = numbered("n", 200), threading.Event(), threading.Event()

        def answer(request):
            if request.body == sent[2] and not held.is_set():
                held.set()
                may_end.wait(PATIENCE)
            return 200

        self.server.answer = answer
        self.addCleanup(may_end.set)
        self.sink(request_timeout="60s")
        self.enable(False)
        self.device.publish_all(GOOD, sent)
        self.enable(True)
        eventually(held.is_set, "the request")
        return sent, may_end

    def test_disabling_awaits_the_running_request_and_begins_no_other(self):
        sent, may_end = self.hold_the_third_request()
        self.enable(False)
        wait_figure(self.node, "state", "stopped")
        may_end.set()
        self.assert_stored_once(sent[:3])
        self.enable(True)
        self.assert_stored_once(sent)

    def test_a_change_repeats_only_a_request_that_hangs(self):
        sent, _ = self.hold_the_third_request()
        self.node.ctl("resources", "update", "out", "-c", json.dumps(self.server.config))
        self.assert_stored_once(sent)

    def test_a_fallback_that_is_added_later_takes_parked_records(self):
        self.server.answer = lambda request: 502 if request.path == "/in/2" else 200
        self.sink()
        auditor, stuck = self.node.client("auditor"), ["a", "b", "c"]
        auditor.subscribe("rejected", qos=1)
        self.node.client("stuck").publish_all("t/2", stuck)
        eventually(lambda: figure(self.node, "parked")["messages"] == 3, "the parked key")
        (action,) = json.loads(self.actions(self.server.action["params"]))
        params = {"target_topic": "rejected", "payload_tmpl": "${clientid} ${payload}"}
        action["fallbacks"] = [{"name": "republish", "params": params}]
        self.node.ctl("rules", "update", "out", "-a", json.dumps([action]))

        def are_taken():
            self.device.publish(GOOD, "passes", qos=1)
            return figure(self.node, "rejected") == 3

        eventually(are_taken, "the fallback")
        self.assertEqual(auditor.receive_payloads(3), [f"stuck {one}" for one in stuck])
        wait_figure(self.node, "dead_letters", 0)

    def test_a_request_above_a_rate_limit_is_repeated_within_its_batch(self):
        statuses, sent = [200, 429, 200, 503], numbered("n", 5)
        self.server.answer = lambda request: statuses.pop(0) if statuses else 200
        self.sink()
        self.enable(False)
        self.device.publish_all(GOOD, sent)
        self.enable(True)
        self.assert_stored_once(sent)
        self.assertLess(figure(self.node, "retried"), 2)  # a stalled machine can make one look like an outage


class Redis(Recovery, SceneTest):
    kind = servers.Redis

    def test_a_pool_of_one_awaits_a_late_write_without_a_second_connection(self):
        relay = self.relay()
        self.sink(server=f"127.0.0.1:{relay.port}", request_timeout="1s", pool_size=1)
        self.device.publish(GOOD, "first", qos=1)
        wait_figure(self.node, "written", 1)
        before = len(relay.sockets)
        with self.server.frozen():
            self.device.publish(GOOD, "once", qos=1)
            self.wait_alarm(True)
            self.assertEqual(len(relay.sockets), before)
            self.enable(False)
        self.enable(True)
        self.assert_stored_once([b"first", b"once"])


if __name__ == "__main__":
    main()
