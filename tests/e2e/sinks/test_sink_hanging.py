"""A record that hangs in a batch delays the other keys of its lane by one timeout only."""

import threading

from harness import SceneTest, eventually_equal, main
from sinks.test_sink_blocking import blocking, queue_backlog
from sinks.test_sink_recovery import Recovery
from support import sink_servers as servers


class HangingRecord(Recovery):
    def check_other_keys_pass(self):
        """The record 0-0 hangs until release(). hangs() counts the attempts at it."""

        def by_device():
            return sorted(b" ".join(self.server.stored()).split(), key=lambda payload: payload[0])

        sent = queue_backlog(self.node, 5, 6)
        eventually_equal(by_device, sent[6:], "the records of the other keys", seconds=60)
        self.assertLessEqual(self.hangs(), 2)
        eventually_equal(lambda: [one["clientid"] for one in blocking(self.node)], ["d0"], "the blocked keys")
        self.release()
        eventually_equal(by_device, sent, "all records")


class WebHook(HangingRecord, SceneTest):
    kind = servers.WebServer

    def test_a_request_with_several_keys(self):
        def answer(request):
            if b"0-0" not in request.body or released.is_set():
                return 200
            attempts.append(request)
            released.wait(120)
            return 503

        self.server.answer, released, attempts = answer, threading.Event(), []
        self.hangs, self.release = lambda: len(attempts), released.set
        self.addCleanup(self.release)
        self.sink({"body": "${payload}", "batch": "lines"}, lanes=1, request_timeout="4s", batch_retries=0)
        self.check_other_keys_pass()


class PostgreSql(HangingRecord, SceneTest):
    kind = servers.Postgres

    def hangs(self):
        return int(self.server.query("select last_value from attempts")[0])

    def release(self):
        self.server.query("select setval('attempts', 1000)")

    def test_a_transaction_with_several_keys(self):
        self.server.query(
            "create sequence attempts; create function hang() returns trigger language plpgsql security definer as "
            "$$ begin if nextval('attempts') < 1000 then perform pg_sleep(120); end if; return new; end $$; "
            "create trigger hang before insert on sunk for each row when (new.payload = '0-0') execute function hang()"
        )
        self.sink(lanes=1, request_timeout="4s")
        self.check_other_keys_pass()


if __name__ == "__main__":
    main()
