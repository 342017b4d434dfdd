"""With every driver, other keys pass a write that hangs, long before it times out."""

import threading

from harness import SceneTest, eventually, eventually_equal, main
from sinks import test_sink_outcomes as outcomes
from sinks.test_sink_blocking import blocking
from sinks.test_sink_recovery import Recovery
from sinks.test_sinks_mongodb import MongoDb, needs_mongod
from support import sink_servers as servers
from support.sink_servers import GOOD
from support.sink_situations import ServerSituations, figure, wait_figure


class Stall(Recovery):
    address_key, settings, action = "server", {}, None
    config_for = ServerSituations.config_for

    def test_other_keys_pass_a_write_without_a_response(self):
        def withhold_once(response):
            if armed.is_set():
                armed.clear()
                released.wait(120)
            # Kafka advertises its own port.
            return response.replace(*(b"127.0.0.1" + one.port.to_bytes(4, "big") for one in (self.server, relay)))

        relay, armed, released = self.relay(), threading.Event(), threading.Event()
        relay.rewrite = withhold_once
        self.addCleanup(released.set)
        self.sink(self.action, **self.config_for(relay.port), lanes=1, request_timeout="120s")
        wait_figure(self.node, "state", "connected")
        self.device.publish(GOOD, "first", qos=1)
        wait_figure(self.node, "written", 1)
        armed.set()
        self.device.publish(GOOD, "hanging", qos=1)
        eventually(lambda: not armed.is_set(), "the withheld response")
        self.device.publish(GOOD, "behind", qos=1)
        self.node.client("healthy").publish(GOOD, "other", qos=1)
        eventually_equal(lambda: figure(self.node, "written"), 2, "the record of the other key")
        released.set()
        wait_figure(self.node, "written", 4)
        stored = b" ".join(self.server.stored()).split()
        stored.remove(b"other")
        self.assertEqual(stored, [b"first", b"hanging", b"behind"])


class WebHook(Stall, SceneTest):
    kind, address_key, action = servers.WebServer, "url", {"body": "${payload}", "batch": "lines"}


class InfluxDb(Stall, SceneTest):
    kind, address_key = servers.Influx, "url"


class PostgreSql(Stall, SceneTest):
    kind = servers.Postgres


class MySql(Stall, SceneTest):
    kind = servers.MariaDb


class Redis(Stall, SceneTest):
    kind = servers.Redis


class Kafka(Stall, SceneTest):
    kind, address_key, settings = outcomes.KafkaWithElections, "servers", {"pool_size": 2}


@needs_mongod
class Mongo(Stall, SceneTest):
    kind = MongoDb


class RedisCluster(Recovery, SceneTest):
    kind = outcomes.OneShard

    def test_a_command_that_blocks_in_a_batch_parks_only_its_key(self):
        self.server.cli("RPUSH", "{q}healthy", *range(10))
        self.sink({"cmd": "BLPOP {q}${clientid} 0"}, redis_type="cluster", lanes=1, request_timeout="2s")
        self.enable(False)
        self.node.client("stuck").publish_all(GOOD, ["x"] * 10)
        self.node.client("healthy").publish_all(GOOD, ["x"] * 10)
        self.enable(True)
        wait_figure(self.node, "written", 10)
        eventually_equal(lambda: [one["clientid"] for one in blocking(self.node)], ["stuck"], "the blocked keys")


if __name__ == "__main__":
    main()
