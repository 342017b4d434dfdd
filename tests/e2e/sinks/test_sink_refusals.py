"""Servers that refuse by record, key, batch size or altogether, with errors that a seed chooses (MESHMQ_SEED)."""

import os
import random
import subprocess
import sys

from harness import SceneTest, eventually, eventually_equal, main
from sinks.test_sink_blocking import blocking, queue_backlog
from sinks.test_sink_outcomes import KafkaWithElections
from sinks.test_sink_recovery import OtherSource, Recovery
from support import server_pairs, sink_servers as servers
from support.sink_checks import numbered
from support.sink_servers import GOOD
from support.sink_situations import dead_letters, figure, wait_figure

SEED = int(os.environ.get("MESHMQ_SEED", "1"))


class ArbitraryErrors(Recovery):
    """refuse() makes the server fail for the record 1-5, for all of device 0, and for batches above a size."""

    def stored(self):
        return self.server.stored()

    def check_seed(self, seed):
        def arrived():
            return sorted((one for one in self.stored() if one in wanted), key=lambda payload: payload[0])

        def skip_all():
            for record in blocking(self.node):
                if record["clientid"] in ("d0", "d1"):
                    self.node.ctl("sinks", "skip", "out", record["clientid"], record["id"], code=None)
            return figure(self.node, "backlog") == 0

        dice = random.Random(seed)
        errors, size = dice.sample(self.errors, 4), dice.randint(2, 12)
        with self.subTest(errors=errors, size=size):
            self.refuse(*errors, size)
            sent = queue_backlog(self.node, 8, 7)
            wanted = sent[7:12] + sent[14:]
            eventually_equal(arrived, wanted, "the records of the keys that are not blocked", seconds=120)
            eventually(skip_all, "an empty backlog", 120)
            eventually_equal(lambda: len(dead_letters(self.node)) + len(self.stored()), len(sent), "all records")

    def test_first_seed(self):
        self.check_seed(SEED)

    def test_second_seed(self):
        self.check_seed(SEED + 1000)

    def test_third_seed(self):
        self.check_seed(SEED + 2000)


class WebHook(ArbitraryErrors, SceneTest):
    kind, errors = servers.WebServer, [None, 400, 403, 413, 418, 429, 500, 502, 503, 507, 599]

    def stored(self):
        return b"".join(self.server.stored()).split()

    def refuse(self, by_record, by_key, by_size, _, size):
        def answer(request):
            lines = request.body.split()
            status = by_key if b"0-" in request.body else by_record if b"1-5" in lines else 200
            if status := by_size if len(lines) > size else status:
                return status
            raise ConnectionResetError

        self.server.answer = answer
        self.sink({"body": "${payload}", "batch": "lines"}, lanes=1)

    def test_a_500_is_retried_after_a_dead_letter(self):
        def answer(request):
            tried.append(request.body)
            return 500 if request.body == b"poison" or tried.count(b"passing") == 1 else 200

        self.server.answer, tried = answer, []
        self.sink()
        self.device.publish_all(GOOD, ["poison", "good"])
        wait_figure(self.node, "dead_letters", 1)
        self.device.publish_all(GOOD, ["passing", "poison", "last"])
        self.wait_stored([b"good", b"passing", b"last"])


class PostgreSql(ArbitraryErrors, SceneTest):
    kind = server_pairs.Postgres
    errors = ["crash", "08006", "0A000", "42501", "53100", "53400", "57014", "XX000", "ZZ123"]

    def on_insert(self, server, statements):
        server.query(
            "create or replace function refuse() returns trigger language plpgsql as $$ declare earlier int = "
            "(select count(*) from sunk where xmin = pg_current_xact_id()::xid); "
            f"begin {statements}; return new; end $$; "
            "create or replace trigger refuse before insert on sunk for each row execute function refuse()"
        )

    def refuse(self, by_record, by_key, by_size, by_server, size):
        def fail(state):
            return "perform pg_terminate_backend(pg_backend_pid())" if state == "crash" else f"raise sqlstate '{state}'"

        broken = self.another_server(self.kind, 5433)
        broken.fill()
        self.on_insert(broken, fail(by_server))
        cases = {"new.payload = '1-5'": by_record, "new.payload like '0-%'": by_key, f"earlier >= {size}": by_size}
        self.on_insert(self.server, "; ".join(f"if {case} then {fail(state)}; end if" for case, state in cases.items()))
        self.sink(server="127.0.0.1:5433,127.0.0.1", lanes=1)


class MariaDb(Recovery, SceneTest):
    kind = servers.MariaDb

    def test_an_error_of_a_compatible_server_parks_only_its_key(self):
        signal = "if new.payload = '0-0' then signal sqlstate 'HY000' set mysql_errno = 8004; end if"
        self.server.query(f"delimiter //\ncreate trigger refuse before insert on sunk for each row {signal}")
        self.sink(lanes=1)
        self.wait_stored(queue_backlog(self.node, 3, 5)[5:])
        self.server.query("drop trigger refuse")
        wait_figure(self.node, "written", 15)

    def test_a_member_that_is_out_of_service_is_left(self):
        # Connections through this relay come from another address, which gets Galera's error.
        relay = self.relay()
        relay.host = OtherSource(self.host)
        signal = "if user() like '%.2' then signal sqlstate '08S01' set mysql_errno = 1047; end if"
        self.server.query(f"delimiter //\ncreate trigger unready before insert on sunk for each row {signal}")
        self.addCleanup(self.server.query, "drop trigger unready")
        self.sink(server=f"127.0.0.1:{relay.port},127.0.0.1")
        self.assert_stored_once(queue_backlog(self.node, 1, 5))


class InfluxDb3(Recovery, SceneTest):
    kind = servers.WebServer

    def test_the_reported_line_spares_the_halving(self):
        def answer(request):
            bad[:] = [n for n, line in enumerate(request.body.splitlines(), 1) if b'-7"' in line]
            return 400 if bad else 204

        def with_line(response):
            body = b'{"data": {"line_number": %d}}' % bad[0] if bad else b""
            return response.replace(b"Length: 0", b"Length: %d" % len(body)) + body

        self.server.answer, bad, relay = answer, [], self.relay()
        relay.rewrite = with_line
        servers.create_sink(self.node, servers.Influx, url=f"http://127.0.0.1:{relay.port}", lanes=1)
        queue_backlog(self.node, 4, 20)
        wait_figure(self.node, "dead_letters", 4)
        self.assertEqual([len(body.splitlines()) for body in self.server.stored() if body], [76])


class KafkaWithTopicErrors(KafkaWithElections):
    def start(self):
        command = [sys.executable, os.path.join(os.path.dirname(servers.__file__), "kafka_topic_errors.py")]
        self.process = self.host.spawn(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        self.config = {"servers": self.process.stdout.readline().strip()}
        self.set_error("in-1", 0)

    def set_error(self, topic, code):
        print(topic, code, file=self.process.stdin, flush=True)
        assert self.process.stdout.readline() == "ok\n"


class Kafka(Recovery, SceneTest):
    kind = KafkaWithTopicErrors

    def outlast(self, code, reason):
        self.server.set_error(f"in-{code}", code)
        self.sink(lanes=1, request_timeout="60s")
        self.node.client("stuck").publish_all(f"t/{code}", ["a", "b"])
        self.device.publish_all(GOOD, numbered("n", 5))
        self.wait_stored(numbered("n", 5))
        eventually(lambda: reason in figure(self.node, "last_error"), "the reason")
        self.server.set_error(f"in-{code}", 0)
        wait_figure(self.node, "written", 7)
        self.assertEqual(self.server.consume(f"in-{code}", "%s"), b"ab")

    def test_a_forbidden_topic(self):
        self.outlast(29, "authorization failed")

    def test_a_missing_topic(self):
        self.outlast(3, "Unknown topic")

    def test_any_other_error_of_a_topic(self):
        self.outlast(56, "Disk error")


if __name__ == "__main__":
    main()
