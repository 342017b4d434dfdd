"""Rules write to Redis and to librdkafka's mock Kafka cluster, which also stop, hang and refuse records."""

import ctypes
import json

from support import sink_servers as servers
from harness import SceneTest, eventually, eventually_equal, main
from support.sink_checks import SinkChecks, numbered
from support.sink_servers import GOOD, RULE


class Redis(SinkChecks, SceneTest):
    kind, refusal = servers.Redis, "WRONGTYPE"

    def test_the_example_of_the_manual(self):
        self.follow_manual("redis", f"export REDISCLI_AUTH={servers.SECRET}")

    def test_a_full_server_is_waited_for(self):
        self.server.cli("CONFIG", "SET", "maxmemory", 1)
        self.sink()
        self.device.publish_all(GOOD, numbered("n", 20))
        self.wait_alarm(True)
        self.server.cli("CONFIG", "SET", "maxmemory", 0)
        eventually_equal(self.server.stored, numbered("n", 20), "the list")

    def test_a_command_that_can_never_run_is_rejected(self):
        self.sink({"command_template": ["RPUSH", "${payload}"]})
        self.device.publish(GOOD, "key", qos=1)
        self.assertIn("wrong number of arguments", json.dumps(self.dead_letter()))

    def test_a_cluster(self):
        nodes = [servers.Redis(self.host, self.authority, port, ["cluster-enabled yes"]) for port in (7001, 7002)]
        for node, slots in zip(nodes, [(0, 8191), (8192, 16383)]):
            node.start()
            self.addCleanup(node.stop)
            node.cli("CLUSTER", "ADDSLOTSRANGE", *slots)
        nodes[0].cli("CLUSTER", "MEET", "127.0.0.1", 7002)
        eventually(lambda: all("state:ok" in node.cli("CLUSTER", "INFO") for node in nodes), "a cluster")
        self.sink(server="127.0.0.1:7001", redis_type="cluster")
        for level in range(4):
            self.device.publish_all(f"t/{level}", numbered("n", 5))
        read = lambda: [nodes[0].stored(f"list:{level}") for level in range(4)]
        eventually_equal(read, [numbered("n", 5)] * 4, "the lists")
        self.assertNotIn("0", [node.cli("DBSIZE") for node in nodes])


class Kafka(SinkChecks, SceneTest):
    kind, refusal = servers.Kafka, "not a valid Kafka topic name"

    def test_the_example_of_the_manual(self):
        self.follow_manual("kafka", replace=lambda text: text.replace("127.0.0.1:9092", self.server.config["servers"]))

    def test_key_timestamp_headers_compression_and_size(self):
        action = {"topic": "all", "key": "k-${level}", "timestamp": "${at}", "headers": {"from": "${clientid}"}}
        sql = RULE.replace("SELECT", "SELECT 1700000000000 AS at,")
        self.sink({**action, "payload_tmpl": "${payload}"}, sql, compression="zstd", max_message_bytes=2000)
        self.device.publish_all(GOOD, [b"x" * 3000, b"y" * 500])
        record = eventually(lambda: self.server.consume("all", "%k %T %h %s"), "a record").decode()
        self.assertRegex(record, "^k-1 1700000000000 meshmq-record-id=[0-9a-f]{16},from=device y{500}$")
        self.assertIn("too large", json.dumps(self.dead_letter()))

    def test_a_resource_test_never_falls_back_to_plain_text(self):
        self.assertEqual(self.resource_test(), "ok")
        self.assertIn("Connection refused", self.resource_test(servers="127.0.0.1:1"))
        self.assertRegex(self.resource_test(ssl=True, request_timeout="1s"), "ssl://|timed out")
        self.assertIn("SASL", self.resource_test(sasl_mechanism="scram_sha_256", username="ann", password="public"))

    def test_a_failed_scram_login_names_a_library_that_is_too_old_for_kafka_4(self):
        too_old = ctypes.CDLL("librdkafka.so.1").rd_kafka_version() < 0x020601FF
        for mechanism, expected in (("scram_sha_512", too_old), ("plain", False)):
            error = self.resource_test(sasl_mechanism=mechanism, username="ann", password="public")
            self.assertEqual("needs librdkafka 2.6.1" in error, expected, error)


if __name__ == "__main__":
    main()
