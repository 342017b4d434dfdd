"""Rules write to PostgreSQL and MariaDB, which also stop, hang and refuse records."""

import json

from support import sink_servers as servers
from harness import SceneTest, eventually_equal, main
from support.sink_checks import SinkChecks
from support.sink_servers import GOOD


class SqlChecks(SinkChecks):
    def wait_rows(self, query, expected):
        eventually_equal(lambda: self.server.query(query), expected, query)

    def test_a_missing_table_is_waited_for_and_a_constraint_rejects(self):
        self.sink({"sql": "insert into late values (${payload.n}, '${payload.text}', ${payload.on})"})
        rows = [{"n": 1, "text": "it's", "on": True}, {"n": 1}, {"n": 2, "text": None}]
        self.device.publish_all(GOOD, map(json.dumps, rows))
        self.wait_alarm(True)
        self.server.query("create table late (n int primary key, text text, flag boolean)")
        query = "select coalesce(text, 'none') from late where flag or flag is null order by n"
        self.wait_rows(query, ["it's", "none"])
        self.assertIn("uplicate", json.dumps(self.dead_letter()))

    def test_a_statement_with_a_syntax_error_does_not_block_the_sink(self):
        self.sink({"sql": "insert unto sunk values (${payload})"})
        self.device.publish(GOOD, "kept", qos=1)
        self.assertRegex(json.dumps(self.dead_letter()), "syntax.*kept|kept.*syntax")

    def test_tls_and_a_resource_test(self):
        cert, key = self.authority.issue("node", "DNS:node")
        files = {"cacertfile": self.authority.cert, "certfile": cert, "keyfile": key}
        config = {"ssl": True, "server_name_indication": "db.example.org"}
        config |= {name: {"filename": path.name, "file": path.read_text()} for name, path in files.items()}
        self.assertEqual(self.resource_test(**config), "ok")
        self.assertIn("certificate", self.resource_test(**{**config, "server_name_indication": "other"}))
        self.assertIn("password", self.resource_test(password="wrong"))
        self.sink(**config)
        self.device.publish(GOOD, "secret", qos=1)
        self.wait_stored([b"secret"])


class PostgreSql(SqlChecks, SceneTest):
    kind, refusal = servers.Postgres, "22P02"

    def test_the_example_of_the_manual(self):
        self.follow_manual("postgresql", f"export PGHOST=127.0.0.1 PGUSER=meshmq PGPASSWORD={servers.SECRET}")

    def test_text_that_the_server_cannot_store_is_rejected(self):
        self.server.query("create table texts (text text)")
        self.sink({"sql": "insert into texts values (${payload})"})
        self.device.publish_all(GOOD, [b"one", b"nul\0", b"\xff", b"\\two"])
        self.wait_rows("select text from texts", ["one", "\\two"])
        letters = json.dumps([self.dead_letter(), self.dead_letter()])
        self.assertRegex(letters, 'NUL character.*"base64": "/w=="')

    def test_a_column_may_change_its_type(self):
        self.server.query("create table grows (n int)")
        self.sink({"sql": "insert into grows values (${payload})"}, pool_size=1)
        self.device.publish(GOOD, "1", qos=1)
        self.wait_rows("select n from grows", ["1"])
        self.server.query("alter table grows alter n type bigint")
        self.device.publish(GOOD, "5000000000", qos=1)
        self.wait_rows("select n from grows", ["1", "5000000000"])

    def test_a_batch_that_exceeds_the_timeout_is_divided(self):
        sql = "insert into sunk select ${level}, ${payload} from pg_sleep(0.05)"
        self.sink({"sql": sql}, request_timeout="1s", batch_time="300ms")
        payloads = [str(number).encode() for number in range(30)]
        self.device.publish_all(GOOD, payloads)
        self.wait_stored(payloads)


class MySql(SqlChecks, SceneTest):
    kind, refusal = servers.MariaDb, "Incorrect integer value"

    def test_the_example_of_the_manual(self):
        self.follow_manual("mysql", 'mariadb() { command mariadb --no-defaults -h127.0.0.1 -uroot "$@"; }')

    def test_a_row_beyond_the_packet_limit_is_rejected(self):
        self.server.query("set global max_allowed_packet = 65536")
        self.addCleanup(self.server.query, "set global max_allowed_packet = default")
        self.sink()
        self.device.publish_all(GOOD, [b"x" * 70_000, b"small"])
        self.wait_stored([b"small"])
        self.assertIn("max_allowed_packet", json.dumps(self.dead_letter()))


if __name__ == "__main__":
    main()
