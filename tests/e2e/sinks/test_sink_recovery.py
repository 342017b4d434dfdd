"""Sinks after a timeout, with a read-only server in their list, and with a device whose records are all bad."""

import contextlib
import json
import time

from access.test_databases import WithServer
from harness import SceneTest, eventually, eventually_equal, main
from sinks.test_sink_servers_bridge import Broker
from sinks.test_sinks_mongodb import MongoDb, needs_mongod
from sinks.test_sinks_postgresql import PgBouncer
from support import sink_servers as servers
from support.sink_checks import SinkChecks, numbered
from support.sink_servers import BAD, GOOD
from support.sink_situations import SinkScene, wait_figure
from support.tcp_relay import Relay


class Recovery(SinkScene):
    another_server = WithServer.another_server

    def relay(self):
        relay = Relay(self.host, self.server.port)
        self.addCleanup(relay.close)
        return relay

    def enable(self, on):
        self.node.ctl("resources", "update", "out", "-e", json.dumps(on))

    def assert_stored_once(self, payloads):
        wait_figure(self.node, "written", len(payloads))
        self.assertEqual(self.server.stored(), payloads)

    def outlast_timeouts(self):
        """With request_timeout = 1s, this gives a faulty sink the time to repeat its write."""
        self.device.publish(GOOD, "once", qos=1)
        self.wait_alarm(True)
        time.sleep(6)

    def mix_in_bad_records(self, count, *action, **config):
        self.sink(*action, lanes=1, **config)
        self.enable(False)
        faulty, good = self.node.client("faulty"), numbered("n", count * 9)
        for n in range(count):
            self.device.publish_all(GOOD, good[n * 9 : n * 9 + 9])
            faulty.publish(BAD, "bad", qos=1)
        self.enable(True)
        wait_figure(self.node, "dead_letters", count)
        self.assert_stored_once(good)


class StatementPooler(PgBouncer):
    def write(self, name, text):
        return super().write(name, text.replace("= transaction", "= statement"))


class PostgreSql(Recovery, SceneTest):
    kind = servers.Postgres

    def require_standby(self, name):
        change = f"-calter system set synchronous_standby_names = '{name}'"
        self.server.psql("postgres", change, "-cselect pg_reload_conf()", "-ccheckpoint")

    def test_a_slow_batch_is_cancelled(self):
        self.sink({"sql": "insert into sunk select ${level}, ${payload} from pg_sleep(0.1)"}, request_timeout="1s")
        self.enable(False)
        self.device.publish_all(GOOD, numbered("n", 40))
        self.enable(True)
        self.assert_stored_once(numbered("n", 40))

    def test_a_commit_that_waits_for_a_standby_is_awaited(self):
        self.sink(request_timeout="1s")
        self.require_standby("absent")
        self.addCleanup(self.require_standby, "")
        self.outlast_timeouts()
        waiting = "select count(*) from pg_stat_activity where wait_event = 'SyncRep'"
        eventually_equal(lambda: self.server.query(waiting), ["1"], "waiting commits")
        self.require_standby("")
        self.assert_stored_once([b"once"])

    def test_bad_rows_take_few_transactions(self):
        self.server.query("alter table sunk add if not exists xact xid8 default pg_current_xact_id()")
        self.mix_in_bad_records(30)
        self.assertLess(len(self.server.query("select distinct xact from sunk")), 20)

    def test_a_second_device_turns_bad(self):
        self.mix_in_bad_records(9, pool_size=1, batch_size=30, batch_time="500ms")
        for topic, payload in (GOOD, "a"), (GOOD, "b"), (BAD, "bad"), (GOOD, "c"):
            self.device.publish(topic, payload, qos=1)
        wait_figure(self.node, "dead_letters", 10)
        self.assert_stored_once([*numbered("n", 81), b"a", b"b", b"c"])

    def test_bad_rows_behind_a_transaction_pooler(self):
        self.another_server(PgBouncer, 6432)
        self.mix_in_bad_records(8, server="127.0.0.1:6432")

    def test_bad_rows_behind_a_statement_pooler(self):
        self.another_server(StatementPooler, 6432)
        self.mix_in_bad_records(3, server="127.0.0.1:6432")

    def test_rows_that_violate_a_deferred_constraint(self):
        self.server.query("create table levels (n int primary key); insert into levels values (1)")
        self.server.query("alter table sunk add foreign key (level) references levels initially deferred")
        self.addCleanup(self.server.query, "drop table levels cascade")
        self.mix_in_bad_records(3, {"sql": "insert into sunk values (length(${level}::text), ${payload})"})


class MySql(Recovery, SceneTest):
    kind = servers.MariaDb

    def await_slow_statement(self, **config):
        # Like MySQL, the server then does not limit the time of an INSERT.
        sql = "set statement max_statement_time = 0 for insert into sunk (level, payload) values (sleep(4), ${payload})"
        self.sink({"sql": sql}, request_timeout="2s", **config)
        self.device.publish(GOOD, "once", qos=1)
        self.assert_stored_once([b"once"])

    def test_a_running_statement_is_awaited(self):
        self.await_slow_statement()

    def test_a_running_statement_is_awaited_with_tls(self):
        self.await_slow_statement(ssl=True, cacertfile=str(self.server.ca), server_name_indication="localhost")

    def test_a_bad_device_takes_about_one_statement_per_row(self):
        def statements():
            return int(self.server.query("show global status like 'Com_stmt_execute'")[0].split()[1])

        before = statements()
        self.mix_in_bad_records(30)
        self.assertLess(statements() - before, 120)

    def test_a_read_only_server_is_skipped(self):
        # Connections through this relay come from another address, for which the sessions are read-only.
        relay = self.relay()
        relay.host = OtherSource(self.host)
        self.server.query("set global init_connect = 'set tx_read_only = user() like \"%.2\"'")
        self.addCleanup(self.server.query, "set global init_connect = ''")
        self.sink(server=f"127.0.0.1:{relay.port},127.0.0.1")
        self.device.publish_all(GOOD, numbered("n", 5))
        self.assert_stored_once(numbered("n", 5))


class OtherSource:
    def __init__(self, host):
        self.host = host

    def connect(self, *target):
        connection = self.host.socket()
        connection.bind(("127.0.0.2", 0))
        connection.connect(target)
        return connection


class Redis(Recovery, SceneTest):
    kind = servers.Redis

    def test_a_busy_server_is_awaited(self):
        self.sink(request_timeout="1s", pool_size=2)
        self.device.publish(GOOD, "first", qos=1)
        wait_figure(self.node, "written", 1)
        with self.server.frozen():
            self.outlast_timeouts()
        self.assert_stored_once([b"first", b"once"])

    def test_a_replica_is_skipped(self):
        self.another_server(servers.Redis, 6380, "replicaof 127.0.0.1 6379")
        self.sink(server="127.0.0.1:6380,127.0.0.1")
        self.device.publish_all(GOOD, numbered("n", 5))
        self.assert_stored_once(numbered("n", 5))


class InfluxDb(Recovery, SceneTest):
    kind = servers.Influx

    def test_a_bad_device_takes_few_requests(self):
        relay = self.relay()
        self.mix_in_bad_records(30, url=f"http://127.0.0.1:{relay.port}")
        self.assertLess(relay.round_trips, 60)

    def test_the_health_check_reads_the_error(self):
        def answered_with(message):
            body = json.dumps({"code": "invalid", "message": message}).encode()
            relay.rewrite = lambda _: b"HTTP/1.1 400 X\r\nContent-Length: %d\r\n\r\n%s" % (len(body), body)
            return SinkChecks.resource_test(self, url=f"http://127.0.0.1:{relay.port}")

        relay = self.relay()
        self.assertIn("orgID or org", answered_with("Please provide either orgID or org"))
        self.assertEqual(answered_with("incoming write was empty"), "ok")


class Bridge(Recovery, SceneTest):
    kind = Broker

    def test_a_message_that_has_ended_connections_is_sent_when_replayed(self):
        def close_at_puback(response):
            if response[0] == 0x40:
                raise ConnectionResetError
            return response

        relay = self.relay()
        relay.rewrite = close_at_puback
        self.sink(address=f"127.0.0.1:{relay.port}", proto_ver="mqttv4")
        self.device.publish(GOOD, "refused", qos=1)
        wait_figure(self.node, "dead_letters", 1)
        relay.rewrite = lambda response: response
        self.node.ctl("sinks", "replay", "out")
        wait_figure(self.node, "written", 1)


class ReplicaSet(MongoDb):
    """Two members on 27017 and 27018, of which the first is the primary."""

    OPTIONS = ["--replSet=plant", "--oplogSize=10"]
    config = {"server": "127.0.0.1", "database": "mqtt"}

    def __init__(self, host, authority):
        super().__init__(host, authority, more=self.OPTIONS)
        self.secondary = MongoDb(host, authority, 27018, self.OPTIONS)

    def start(self):
        super().start()
        self.secondary.start()

    def stop(self):
        super().stop()
        if hasattr(self.secondary, "process"):
            self.secondary.stop()

    def command_result(self, command, database="mqtt", port=27017):
        client = f"pymongo.MongoClient('127.0.0.1', {port}, directConnection=True)"
        script = f"import json, pymongo; print(json.dumps({client}.{database}.command({command!r}), default=repr))"
        return json.loads(self.run("/usr/bin/python3", "-c", script))

    def fill(self):
        members = [{"_id": n, "host": f"127.0.0.1:{27017 + n}"} for n in (0, 1)]
        manual = {"electionTimeoutMillis": 600_000, "heartbeatIntervalMillis": 500}
        self.command_result({"replSetInitiate": {"_id": "plant", "members": members, "settings": manual}}, "admin")
        self.promote(27017)

    def promote(self, port):
        def is_primary():
            with contextlib.suppress(RuntimeError):
                self.command_result({"replSetStepUp": 1}, "admin", port)
            return self.command_result({"isMaster": 1}, "admin", port)["ismaster"]

        eventually(is_primary, "the election", 120)


@needs_mongod
class Mongo(Recovery, SceneTest):
    kind = ReplicaSet

    def test_an_insert_that_waits_for_a_majority_is_awaited(self):
        self.server.command_result({"create": "points", "timeseries": {"timeField": "at"}})
        self.sink({"collection": "points", "payload_tmpl": '{"at": {"$date": 1000}}'}, request_timeout="1s")
        with self.server.secondary.frozen():
            self.outlast_timeouts()
        wait_figure(self.node, "written", 1)
        self.assertEqual(len(self.server.documents("points")), 1)

    def test_a_write_concern_of_one_does_not_wait(self):
        self.sink(write_concern=1)
        with self.server.secondary.frozen():
            self.device.publish(GOOD, "one", qos=1)
            self.assert_stored_once([b"one"])

    def test_the_same_document_with_its_own_id_counts_as_written(self):
        self.sink({"collection": "in1", "payload_tmpl": '{"v": "${payload}", "_id": 1}'})
        self.device.publish_all(GOOD, ["same", "other", "same"])
        wait_figure(self.node, "written", 2)
        wait_figure(self.node, "dead_letters", 1)

    def test_one_member_leads_to_the_new_primary(self):
        self.sink()
        self.device.publish(GOOD, "before", qos=1)
        wait_figure(self.node, "written", 1)
        self.server.promote(27018)
        self.addCleanup(self.server.promote, 27017)
        self.device.publish(GOOD, "after", qos=1)
        wait_figure(self.node, "written", 2)

    def test_srv_records(self):
        options = ["--keep-in-foreground", "--conf-file=/dev/null", "--no-resolv", "--no-hosts", "--user=root"]
        options += ["--pid-file=", "--local=/example/", "--host-record=two.db.example,127.0.0.1"]
        options += ["--srv-host=_mongodb._tcp.plant.db.example,two.db.example,27018"]
        self.scene.spawn(self.host, ["dnsmasq", *options, "--txt-record=plant.db.example,replicaSet=plant"])
        resolver = self.server.write("resolv.conf", "nameserver 127.0.0.1\n")
        mount = ["unshare", "-m", "sh", "-c", 'mount --bind "$0" /etc/resolv.conf && exec "$@"', resolver]
        command = mount + self.node.command()
        self.node.stop()
        self.node.command = lambda: command
        self.node.start()
        self.sink(server="plant.db.example", srv_record=True)
        self.node.client("late").publish(GOOD, "found", qos=1)
        self.assert_stored_once([b"found"])
        self.assertIn("SRV", SinkChecks.resource_test(self, server="typo.db.example", srv_record=True))
        self.assertIn("without a port", SinkChecks.resource_test(self, server="plant.db.example:1", srv_record=True))


if __name__ == "__main__":
    main()
