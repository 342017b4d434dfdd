"""The manual's example for each destination keeps every reading of several devices that send their buffers."""

import json

from harness import SceneTest, eventually_equal, main
from sinks.test_sink_servers_bridge import Broker
from sinks.test_sinks_mongodb import MongoDb, needs_mongod
from support import sink_servers as servers
from support.sink_checks import SinkChecks
from support.sink_situations import SinkScene


class Example(SinkScene):
    prelude = ""

    def setUp(self):
        SceneTest.setUp(self)
        self.node = self.scene.node(self.host, settings={"listener.tcp.external": "127.0.0.1:1883"}).start()

    def adapt(self, text):
        return text

    def test_equal_readings_in_a_burst(self):
        SinkChecks.follow_manual(self, self.page, self.prelude, self.adapt)
        for n in range(4):
            self.node.client(f"boiler{n}").publish_all("sensors/cellar", ['{"temp": 31.5, "starts": 7}'] * 100)
        eventually_equal(lambda: int(self.count()), 401, "the number of readings")


class WebHook(Example, SceneTest):
    kind, page = servers.WebServer, "webhooks"

    def adapt(self, text):
        return text.replace(":8080", f":{self.server.port}")

    def count(self):
        return len({request.headers["idempotency-key"] for request in self.server.accepted()})


class InfluxDb(Example, SceneTest):
    kind, page, prelude = servers.Influx, "influxdb", "curl() { command curl --noproxy '*' \"$@\"; }"

    def count(self):
        return len(self.server.query("select temp from readings"))


class PostgreSql(Example, SceneTest):
    kind, page = servers.Postgres, "postgresql"
    prelude = f"export PGHOST=127.0.0.1 PGUSER=meshmq PGPASSWORD={servers.SECRET}"

    def count(self):
        return self.server.query("select count(*) from readings")[0]


class MySql(PostgreSql):
    kind, page, prelude = servers.MariaDb, "mysql", 'mariadb() { command mariadb --no-defaults "$@"; }'


class Redis(Example, SceneTest):
    kind, page, prelude = servers.Redis, "redis", f"export REDISCLI_AUTH={servers.SECRET}"

    def count(self):
        return self.server.cli("XLEN", "readings")


class Kafka(Example, SceneTest):
    kind, page = servers.Kafka, "kafka"

    def adapt(self, text):
        return text.replace("127.0.0.1:9092", self.server.config["servers"])

    def count(self):
        return len(self.server.consume("readings", "x"))


@needs_mongod
class Mongo(Example, SceneTest):
    kind, page = MongoDb, "mongodb"

    def count(self):
        return len(self.server.documents("readings"))


class Bridge(SinkScene, SceneTest):
    kind = Broker

    def test_only_a_bridge_that_loses_the_retain_flag_warns(self):
        bridges = {"five": {"proto_ver": "mqttv5"}, "marked": {"bridge_mode": True}, "plain": {}}
        for name, settings in bridges.items():
            config = {**self.server.config, "proto_ver": "mqttv4", "bridge_mode": False, "clientid": name, **settings}
            config["subscriptions"] = [{"topic": "state/#"}]
            self.node.ctl("resources", "create", self.server.type, "-i", name, "-c", json.dumps(config))
            eventually_equal(lambda: "state=connected" in self.node.ctl("sinks", "show", name).out, True, name)
        self.node.wait_log("bridge plain: .*retain flag.*proto_ver")
        self.assertEqual(self.node.log().count("retain flag"), 1)


if __name__ == "__main__":
    main()
