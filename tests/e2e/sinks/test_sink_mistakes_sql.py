"""The situations of sink_situations.py for PostgreSQL and MariaDB, and those that only SQL has."""

import json

from support import sink_servers as servers
from harness import SceneTest, eventually, main
from support.sink_checks import numbered
from support.sink_servers import GOOD, RULE
from support.sink_situations import Situations, wait_figure


class SqlSituations(Situations):
    broken = {"sql": "insert into sunk (paylod) values (${payload})"}

    def send_as_backlog(self, by_client):
        self.node.ctl("resources", "update", "out", "-e", "false")
        for client, payloads in by_client.items():
            self.node.client(client).publish_all(GOOD, payloads)
        self.node.ctl("resources", "update", "out", "-e", "true")

    def test_saving_checks_the_statement_without_running_it(self):
        def save(params):
            return self.node.ctl("rules", "update", "out", "-a", self.actions(params)).err

        self.sink()
        eventually(lambda: "paylod" in save(self.broken), "a warning")
        eventually(lambda: save({"sql": "insert into sunk (payload) values ('x')"}) == "", "no warning")
        self.assertEqual(self.server.stored(), [])

    def test_lanes_that_update_the_same_rows(self):
        self.server.query("create table tags (tag int primary key, n int)")
        self.sink({"sql": "insert into tags values (${payload}, 1) " + self.upsert + " n = tags.n + 1"})
        self.send_as_backlog({f"gateway{n}": numbered("", 200)[:: 1 if n % 2 else -1] for n in range(8)})
        wait_figure(self.node, "written", 1600)
        self.assertEqual(self.server.query("select distinct n from tags"), ["8"])


class PostgreSql(SqlSituations, SceneTest):
    kind, upsert = servers.Postgres, "on conflict (tag) do update set"


class MySql(SqlSituations, SceneTest):
    kind, upsert = servers.MariaDb, "on duplicate key update"

    def test_only_bit_columns_get_numbers(self):
        self.server.query("create table flags (a bit(1), b bit(8), c enum('5', '1'))")
        self.sink({"sql": "insert into flags (c, b, a) values (${payload.c}, ${payload.b}, ${payload.a})"})
        self.device.publish(GOOD, json.dumps({"a": True, "b": 5, "c": 1}), qos=1)
        wait_figure(self.node, "written", 1)
        self.assertEqual(self.server.query("select a + 0, b + 0, c from flags"), ["1\t5\t1"])

    def test_two_rules_insert_in_bulk_and_keep_a_foreign_key(self):
        def statements():
            return int(self.server.query("show global status like 'Com_stmt_execute'")[0].split()[1])

        self.server.query("create table parent (n int primary key)")
        self.server.query("create table child (n int, foreign key (n) references parent (n))")
        self.sink({"sql": "insert into parent values (${payload})"}, batch_size=301)
        second = self.actions({"sql": "insert into child values (${payload})"})
        self.node.ctl("rules", "create", RULE, second, "-i", "second")
        before = statements()
        self.send_as_backlog({"a": numbered("", 150)})
        wait_figure(self.node, "written", 300)
        self.assertLess(statements() - before, 10)
        # The second batch begins with a child.
        self.send_as_backlog({"b": numbered("", 350)[150:]})
        wait_figure(self.node, "written", 700)

    def test_a_table_without_transactions_gets_each_row_once(self):
        self.server.query("create table plain (n int) engine=MyISAM")
        self.sink({"sql": "insert into plain values (${payload})"})
        self.send_as_backlog({"a": ["1", "2", "bad", "3"]})
        wait_figure(self.node, "written", 3)
        self.assertEqual(self.server.query("select n from plain"), ["1", "2", "3"])


if __name__ == "__main__":
    main()
