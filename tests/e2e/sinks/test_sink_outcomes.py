"""One table of the outcomes of a write, run against every destination."""

import json
import pathlib
import subprocess
import sys
import threading
import urllib.parse

from harness import PATIENCE, SceneTest, eventually, main
from sinks.test_sink_servers_bridge import Broker
from sinks.test_sinks_mongodb import MongoDb, needs_mongod
from support import sink_servers as servers
from support.sink_checks import numbered
from support.sink_servers import BAD, GOOD
from support.sink_situations import ServerSituations, SinkScene, figure, wait_figure
from support.tcp_relay import Relay


class Outcomes(SinkScene):
    """set_overloaded() makes the server refuse all writes for now. set_partly_down() blocks those for t/2, with
    `partial_error`."""

    address_key, settings, action = "server", {}, None
    config_for, begin, send = ServerSituations.config_for, ServerSituations.begin, ServerSituations.send

    def setUp(self):
        super().setUp()
        self.relay, self.sent = self.make_relay(), []
        self.addCleanup(self.relay.close)
        self.begin(self.action, lanes=1)

    def make_relay(self):
        return Relay(self.host, self.server.port)

    def assert_all_arrive(self, dead_letters=0):
        self.wait_stored(self.sent)
        wait_figure(self.node, "backlog", 0)
        wait_figure(self.node, "dead_letters", dead_letters)
        wait_figure(self.node, "parked", {"keys": 0, "messages": 0, "listed": []})

    def test_written_and_rejected(self):
        self.device.publish(BAD, "bad", qos=1)
        self.send(5)
        self.assert_all_arrive(dead_letters=1)

    def test_unknown(self):
        self.relay.loses_responses = True
        self.send(5)
        eventually(lambda: self.relay.lost, "a lost response")
        self.relay.loses_responses = False
        self.assert_all_arrive()

    def test_overloaded(self):
        self.set_overloaded(True)
        try:
            self.send(1)
            eventually(lambda: figure(self.node, "retried") >= 3, "retries")
            self.send(20)
        finally:
            self.set_overloaded(False)
        self.assert_all_arrive()

    def test_partly_down(self):
        def parked():
            listed = json.loads(self.node.ctl("--json", "sinks", "parked", "out").out)["listed"]
            return [key for key in listed if key["attempts"] > 2 and key["messages"] >= 20]

        stuck, behind = self.node.client("stuck"), numbered("behind", 20)
        self.set_partly_down(True)
        try:
            stuck.publish("t/2", "blocked", qos=1)
            eventually(lambda: figure(self.node, "retried"), "a failure")
            stuck.publish_all(GOOD, behind)
            self.send(20)
            self.wait_stored(self.sent)
            (key,) = eventually(parked, "the parked key")
            self.assertEqual(key["key"], "stuck")
            self.assertIn(self.partial_error, key["error"])
        finally:
            self.set_partly_down(False)
        wait_figure(self.node, "written", 42)
        self.assertEqual(self.server.stored()[-20:], behind)


class Locks:
    """For SQL servers. session() gives a client's command, and `sleepers` lists the sessions that sleep."""

    def hold(self, statements):
        self.scene.spawn(self.host, self.session(statements))
        self.addCleanup(self.end_sleepers)
        eventually(lambda: self.server.query(self.sleepers), "the lock")

    def end_sleepers(self):
        for session in self.server.query(self.sleepers):
            self.server.query(self.end_session.format(session))

    def test_a_locked_table_parks_only_its_writers(self):
        self.server.query("create table other (n int)")
        self.node.ctl("rules", "create", 'select * from "other"', self.actions({"sql": "insert into other values (1)"}))
        self.hold(self.lock_other)
        for n in range(20):
            self.node.client(f"writer{n}").publish("other", "", qos=1)
        self.send(5)
        self.wait_stored(self.sent)
        listed = eventually(lambda: figure(self.node, "parked")["listed"], "parked keys")
        self.assertIn(self.partial_error, listed[0]["error"])
        self.end_sleepers()
        self.assert_all_arrive()
        self.assertEqual(self.server.query("select count(*) from other"), ["20"])

    def test_a_retry_queues_for_the_lock(self):
        self.set_partly_down(True)
        try:
            self.device.publish("t/2", "blocked", qos=1)
            eventually(lambda: figure(self.node, "retried"), "a failure")
            before = self.milliseconds_waited()
            eventually(lambda: abs(self.milliseconds_waited() - before) > 300, "a retry that waits")
        finally:
            self.set_partly_down(False)
        wait_figure(self.node, "written", 2)


class WebHook(Outcomes, SceneTest):
    kind, address_key, partial_error = servers.WebServer, "url", "HTTP 502"

    def answer_with(self, statuses):
        self.server.answer = lambda request: {"/in/x%20y": 400, **statuses}.get(request.path, 200)

    def set_overloaded(self, on):
        self.answer_with({"/in/1": 503} if on else {})

    def set_partly_down(self, on):
        self.answer_with({"/in/2": 502} if on else {})

    def test_a_rate_limit_for_one_device(self):
        self.partial_error = "HTTP 429"
        self.set_partly_down = lambda on: self.answer_with({"/in/2": 429} if on else {})
        self.test_partly_down()

    def test_a_restart_waits_for_a_running_write(self):
        started, may_end = [], threading.Event()
        config = {**self.config_for(self.relay.port), "lanes": 1, "request_timeout": "60s"}
        self.node.ctl("resources", "update", "out", "-c", json.dumps(config))
        self.server.answer = lambda request: started.append(request) or may_end.wait(PATIENCE) and 200
        self.addCleanup(self.answer_with, {})
        self.send(1)
        eventually(lambda: started, "the request")
        self.node.ctl("resources", "restart", "out")
        may_end.set()
        self.assert_all_arrive()
        self.assertEqual(len(started), 1)


class InfluxDb(Outcomes, SceneTest):
    kind, address_key = servers.Influx, "url"
    test_partly_down = None  # it has one URL

    def set_overloaded(self, on):
        full = b"HTTP/1.1 500 X\r\nContent-Length: 30\r\n\r\ncache-max-memory-size exceeded"
        self.relay.rewrite = lambda response: full if on else response


class PostgreSql(Locks, Outcomes, SceneTest):
    kind, partial_error = servers.Postgres, "lock timeout"
    action = {"sql": "insert into sunk select ${level}, ${payload} from pg_advisory_xact_lock(${level}::int)"}
    lock_other, end_session = "lock table other; select pg_sleep(600)", "select pg_terminate_backend({})"
    sleepers = "reset role; select pid from pg_stat_activity where wait_event = 'PgSleep'"

    def milliseconds_waited(self):
        longest = "select coalesce(1000 * extract(epoch from now() - min(waitstart)), 0) from pg_locks"
        return float(self.server.query(longest)[0])

    def session(self, statements):
        url = f"postgresql://meshmq@127.0.0.1/mqtt?password={urllib.parse.quote(servers.SECRET)}"
        return ["psql", url, "-c", statements]

    def set_overloaded(self, on):
        self.server.psql("postgres", f"-calter user meshmq connection limit {0 if on else -1}")
        self.relay.disconnect()

    def set_partly_down(self, on):
        self.hold("select pg_advisory_lock(2), pg_sleep(600)") if on else self.end_sleepers()


class MySql(Locks, Outcomes, SceneTest):
    kind, partial_error = servers.MariaDb, "Lock wait timeout"
    lock_other, end_session = "lock tables other write; do sleep(600)", "kill {}"
    sleepers = "select id from information_schema.processlist where state = 'User sleep'"

    def milliseconds_waited(self):
        return int(self.server.query("show global status like 'innodb_row_lock_time'")[0].split()[1])

    def session(self, statements):
        return ["mariadb", "--no-defaults", "-h127.0.0.1", "-uroot", "-e", statements, "mqtt"]

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.server.query("create table levels (n int primary key); insert into levels values (1), (2)")
        cls.server.query("alter table sunk add foreign key (level) references levels (n)")

    def set_overloaded(self, on):
        self.server.query(f"alter user meshmq with max_user_connections {-1 if on else 0}")
        self.relay.disconnect()

    def set_partly_down(self, on):
        lock = "xa start 'x'; delete from levels where n = 2; xa end 'x'; xa prepare 'x'"
        self.server.query(lock if on else "xa rollback 'x'")


class Redis(Outcomes, SceneTest):
    kind = servers.Redis
    test_partly_down = None  # see RedisCluster

    def set_overloaded(self, on):
        self.server.cli("CONFIG", "SET", "maxmemory", int(on))

    def test_a_read_only_server_is_not_probed_with_later_records(self):
        self.server.cli("REPLICAOF", "127.0.0.1", self.server.port)
        try:
            self.node.ctl("resources", "update", "out", "-e", "false")
            self.send(200)
            self.node.ctl("resources", "update", "out", "-e", "true")
            # Probes would be single records, and these are whole batches.
            eventually(lambda: figure(self.node, "retried") >= 800, "retries")
        finally:
            self.server.cli("REPLICAOF", "NO", "ONE")
        self.assert_all_arrive()


class OneShard(servers.Redis):
    def __init__(self, host, authority):
        super().__init__(host, authority, 6379, ["cluster-enabled yes", "cluster-require-full-coverage no"])

    def fill(self):
        self.cli("CLUSTER", "ADDSLOTSRANGE", 0, 16383)
        eventually(lambda: "cluster_state:ok" in self.cli("CLUSTER", "INFO"), "the cluster")
        super().fill()


class RedisCluster(Redis):
    kind, settings, partial_error = OneShard, {"redis_type": "cluster"}, "CLUSTERDOWN"
    test_partly_down = Outcomes.test_partly_down
    test_unknown = None  # it names its own port, past the proxy
    test_a_read_only_server_is_not_probed_with_later_records = None  # a replica redirects

    def set_partly_down(self, on):
        slot = self.server.cli("CLUSTER", "KEYSLOT", "list:2").strip()
        self.server.cli("CLUSTER", "DELSLOTS" if on else "ADDSLOTS", slot)


class KafkaWithElections(servers.Kafka):
    def start(self):
        command = [sys.executable, pathlib.Path(servers.__file__).with_name("kafka_mock.py")]
        self.process = self.host.spawn(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        address = self.process.stdout.readline().strip()
        self.config, self.port = {"servers": address}, int(address.split(":")[1])
        self.set_leader("in-1", True)

    def stop(self):
        super().stop()
        self.process.stdout.close()

    def set_leader(self, topic, present):
        print(topic, 1 if present else -1, file=self.process.stdin, flush=True)
        assert self.process.stdout.readline() == "0\n"


class Kafka(Outcomes, SceneTest):
    kind, address_key, partial_error = KafkaWithElections, "servers", "topic in-2"
    test_overloaded = None  # a broker delays its responses instead of refusing

    def make_relay(self):
        relay = super().make_relay()
        advertised, proxy = (b"127.0.0.1" + port.to_bytes(4, "big") for port in (self.server.port, relay.port))
        relay.rewrite = lambda response: response.replace(advertised, proxy)
        return relay

    def set_partly_down(self, on):
        self.server.set_leader("in-2", not on)


class MongoWithFailPoints(MongoDb):
    def __init__(self, host, authority):
        super().__init__(host, authority, more=["--setParameter=enableTestCommands=1"])

    def fail_inserts(self, on, code, **scope):
        data = {"failCommands": ["insert"], "errorCode": code, **scope}
        command = {"configureFailPoint": "failCommand", "mode": "alwaysOn" if on else "off", "data": data}
        client = f"pymongo.MongoClient('mongodb://meshmq:{servers.SECRET}@127.0.0.1')"
        self.run("/usr/bin/python3", "-c", f"import pymongo; {client}.admin.command({command!r})")


@needs_mongod
class Mongo(Outcomes, SceneTest):
    kind, partial_error = MongoWithFailPoints, "failpoint"

    def set_overloaded(self, on):
        self.server.fail_inserts(on, 16500)

    def set_partly_down(self, on):
        self.server.fail_inserts(on, 133, namespace="mqtt.in2")


class Bridge(Outcomes, SceneTest):
    kind, address_key = Broker, "address"
    test_partly_down = None  # MQTT has no such answer

    def set_overloaded(self, on):
        def over_quota(response):
            if not on or response[:1] != b"\x40":
                return response
            return b"\x40\x03" + response[2:4] + b"\x97" + over_quota(response[2 + response[1] :])

        self.relay.rewrite = over_quota


if __name__ == "__main__":
    main()
