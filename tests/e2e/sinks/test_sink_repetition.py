"""A webhook repeats a batch with the same Idempotency-Key, and Retry-After pauses all its keys, as in 0.4.0."""

import json
import threading

from harness import SceneTest, eventually, eventually_equal, main
from sinks.test_sink_blocking import blocking, queue_backlog
from sinks.test_sink_recovery import Recovery
from support.sink_servers import GOOD, WebServer
from support.sink_situations import figure, wait_figure

LINES = {"body": "${payload}", "batch": "lines"}
HANG, RESET = "hang", "reset"


class Batches(Recovery, SceneTest):
    kind = WebServer

    def begin(self, answers, count=3, **config):
        """Requests with the record 0-0 get these answers, and then 200. The server stores each key's request once."""

        def answer(request):
            self.by_key[request.headers["idempotency-key"]] = request.body
            if b"0-0" not in request.body:
                return 200
            self.attempts.append(request.body)
            status = answers.pop(0) if answers else 200
            if status == HANG:
                ended.wait(120)
            if status in (HANG, RESET):
                raise ConnectionResetError
            return status

        self.server.answer, self.by_key, self.attempts, ended = answer, {}, [], threading.Event()
        self.addCleanup(ended.set)
        self.sink(LINES, lanes=1, request_timeout="2s", **config)
        self.sent = queue_backlog(self.node, 3, count)
        eventually(lambda: self.attempts, "the first attempt")
        self.node.client("d1").publish(GOOD, "1-later", qos=1)
        self.device.publish(GOOD, "other", qos=1)

    def assert_deduplicated(self):
        wait_figure(self.node, "written", len(self.sent) + 2)
        self.assertCountEqual(b"".join(self.by_key.values()).split(), self.sent + [b"1-later", b"other"])

    def test_three_timeouts(self):
        self.begin([HANG] * 3)
        self.assert_deduplicated()

    def test_a_timeout_of_a_large_batch(self):
        self.begin([HANG], count=100)
        self.assert_deduplicated()

    def test_a_lost_response_and_then_overload(self):
        self.begin([RESET] + [429] * 16)
        self.assert_deduplicated()

    def test_other_keys_pass_while_the_server_works_on_the_batch(self):
        answers = [504] + [409] * 100
        self.begin(answers)
        eventually(lambda: len(self.attempts) > 6, "more attempts than batch_retries")
        self.wait_stored([b"other\n"])
        answers.clear()
        self.assert_deduplicated()

    def test_a_changed_resource_repeats_the_same_batch(self):
        answers = [HANG] * 100
        self.begin(answers, batch_retries=100)
        self.wait_stored([b"other\n"])
        config = {**self.server.config, "lanes": 1, "batch_retries": 100}
        self.node.ctl("resources", "update", "out", "-c", json.dumps(config))
        answers.clear()
        self.assert_deduplicated()

    def test_a_batch_that_always_hangs_is_divided_after_its_retries(self):
        self.begin([HANG] * 100)
        wait_figure(self.node, "written", 8)
        self.assertEqual([body.split() for body in self.attempts].count(self.sent), 4)

    def test_a_skip_gets_past_a_batch(self):
        self.begin([HANG] * 100, batch_retries=100)
        eventually_equal(lambda: [one["clientid"] for one in blocking(self.node)], ["d0", "d1", "d2"], "the keys")
        self.wait_stored([b"other\n"])
        self.node.ctl("sinks", "skip", "out", "d0")
        wait_figure(self.node, "written", 10)
        wait_figure(self.node, "dead_letters", 1)
        self.assertEqual(blocking(self.node), [])

    def test_single_records_stay_alone(self):
        def answer(request):
            bodies.append(request.body)
            raise ConnectionResetError

        self.server.answer, bodies = answer, []
        self.sink(LINES, lanes=1)
        for name in "abc":
            self.node.client(name).publish(GOOD, name, qos=1)
            eventually(lambda name=name: b"".join(bodies).count(name.encode()) > 3, "retries")
        self.assertEqual(set(bodies), {b"a\n", b"b\n", b"c\n"})

    def test_a_negative_number_of_retries_is_refused(self):
        config = json.dumps({**self.server.config, "batch_retries": -1})
        refused = self.node.ctl("resources", "create", "web_hook", "-c", config, code=1)
        self.assertIn("batch_retries: expected", refused.out + refused.err)


class RetryAfter(Recovery, SceneTest):
    kind = WebServer

    def limit(self, seconds, *action):
        self.server.answer = lambda request: 429 if b"0-0" in request.body else 200
        relay = self.relay()
        relay.rewrite = lambda response: response.replace(b"429 X", b"429 X\r\nRetry-After: %d" % seconds)
        self.sink(*action, url=f"http://127.0.0.1:{relay.port}", lanes=1)

    def test_all_keys_wait(self):
        self.limit(600)
        queue_backlog(self.node, 2, 1)
        eventually(lambda: figure(self.node, "retried"), "the refusal")
        self.device.publish(GOOD, "other", qos=1)
        age = figure(self.node, "oldest_age_ms")
        eventually(lambda: figure(self.node, "oldest_age_ms") > age + 3000, "the end of the usual back-off")
        self.assertNotIn(b"other", self.server.stored())
        self.assertEqual(figure(self.node, "state"), "failing")

    def test_other_keys_pass_a_record_that_is_always_refused(self):
        self.limit(1)
        queue_backlog(self.node, 5, 40)
        wait_figure(self.node, "written", 160)
        self.node.wait_log("retry_after_scope = key")
        self.device.publish(GOOD, "other", qos=1)
        wait_figure(self.node, "written", 161)

    def test_other_keys_pass_such_a_record_in_a_batch(self):
        self.limit(1, LINES)
        queue_backlog(self.node, 3, 2)
        wait_figure(self.node, "written", 4)


if __name__ == "__main__":
    main()
