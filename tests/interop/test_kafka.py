"""The Kafka sink against Apache Kafka, counted with Kafka's own consumer."""

import contextlib
import ctypes
import json
import time

from harness import eventually, main
from kafka_cluster import installed
from kafka_scene import Devices, KafkaTest, numbers_by_key
from pki import Authority


class MainPath(KafkaTest):
    def test_keys_reach_the_partitions_of_the_java_producer(self):
        for topic in (self.topic, f"{self.topic}-java"):
            self.create_topic(topic, [(1 + n % 3, 1 + (n + 1) % 3) for n in range(7)])
        self.create_sink({"headers": {"origin": "${topic}"}}, **self.sasl())
        began = time.time() * 1000
        # The hash reads four bytes at a time, and treats bytes above 127 as unsigned.
        groups = [Devices(self.node, self.topic, 11, prefix) for prefix in ("a", "bb", "Küche", "温度計")]
        for devices in groups:
            devices.publish(5)
        for devices in groups:
            records = self.assert_delivered(devices)
        partitions = self.kafka.call("produce", topic=f"{self.topic}-java", keys=list(numbers_by_key(records)))
        self.assertEqual({(record.key, record.partition) for record in records}, set(partitions.items()))
        self.assertEqual(len(set(partitions.values())), 7)
        self.assertEqual({record.headers["origin"] for record in records}, {f"in/{self.topic}"})
        self.assertTrue(all(began - 1 <= record.timestamp <= time.time() * 1000 for record in records))

    def test_a_killed_leader(self):
        self.create_topic(self.topic)
        self.create_sink(**self.sasl())
        devices = Devices(self.node, self.topic)
        with devices.publishing():
            self.wait_sink(lambda sink: sink["written"] > 100, "records are written")
            self.kafka.kill(self.kafka.call("describe", topic=self.topic)[0]["leader"])
            self.wait_in_sync(self.topic, 2)
        self.assert_delivered(devices, duplicates=True)


class Security(KafkaTest):
    def check_login(self, right, *mistakes):
        """Each mistake is a change to the settings, with words of the error that it must cause."""
        self.create_topic(self.topic)
        self.create_sink(**right)
        devices = Devices(self.node, self.topic, 2)
        devices.publish()
        self.assert_delivered(devices)
        for number, (change, error) in enumerate(mistakes, 1):
            with self.subTest(change):
                self.update_sink(**{**right, **change})
                devices.publish()
                self.wait_sink(lambda sink: error in sink["last_error"], f"the sink reports {error!r}")
                sink = self.wait_sink(lambda sink: sink["backlog"] == 2 * number, "the records stay in the backlog")
                self.assertEqual(sink["dead_letters"], 0)
        self.update_sink(**right)
        self.assert_delivered(devices)

    def test_tls(self):
        other = Authority(self.scene.directory / "other")
        by_name = self.kafka.servers("TLS").replace("127.0.0.1", "localhost")
        self.check_login(
            self.tls(),
            ({"cacertfile": other.cert}, "certificate verify failed"),
            ({"servers": by_name}, "ssl://localhost:"),
        )

    def test_mutual_tls(self):
        files = lambda authority: dict(zip(("certfile", "keyfile"), authority.issue("sink")))  # noqa: E731
        self.check_login(
            {**self.tls("MUTUAL"), **files(self.authority)},
            (files(Authority(self.scene.directory / "other", "Other CA")), "alert certificate"),
        )

    def test_sasl_plain(self):
        self.check_login(self.sasl(), ({"password": "wrong"}, "Invalid username or password"))

    def check_scram(self, mechanism):
        self.node.stop()
        self.node.environment = {"LD_LIBRARY_PATH": str(installed("librdkafka") / "lib")}
        self.node.start()
        self.check_login(self.sasl(mechanism), ({"password": "wrong"}, "invalid credentials"))
        self.assertNotIn("needs librdkafka", self.sink()["last_error"])

    def test_scram_sha_256(self):
        self.check_scram("scram_sha_256")

    def test_scram_sha_512(self):
        self.check_scram("scram_sha_512")

    def test_scram_with_the_library_of_the_system_works_or_names_the_version_that_does(self):
        config = self.config_text(self.sasl("scram_sha_256"))
        done = self.node.ctl("resources", "test", "bridge_kafka", "-c", config, code=None)
        if ctypes.CDLL("librdkafka.so.1").rd_kafka_version() >= 0x020601FF:
            self.assertEqual(done.code, 0, done)
        else:
            self.assertIn("SCRAM with Kafka 4 needs librdkafka 2.6.1", done.out + done.err)


class Topics(KafkaTest):
    def setUp(self):
        super().setUp()
        self.create_topic(f"{self.topic}-other")
        self.create_sink(**self.sasl())
        self.devices = Devices(self.node, self.topic, 3)
        self.others = Devices(self.node, f"{self.topic}-other", prefix="other")

    @contextlib.contextmanager
    def in_one_batch(self, **config):
        update = ("resources", "update", "out", "-c", self.config_text({**self.sasl(), **config}), "-e")
        self.node.ctl(*update, "false")
        yield
        self.node.ctl(*update, "true")

    def assert_others_pass(self):
        self.others.publish(5)
        self.assert_delivered(self.others)

    def test_a_forbidden_topic(self):
        self.create_topic(self.topic)
        self.devices.publish(5)
        self.assert_delivered(self.devices)
        self.kafka.call("forbid", topic=self.topic)

        def is_refused():
            self.devices.publish()
            return self.sink()["parked"]["keys"] == 3

        eventually(is_refused, "the ACL applies")
        self.wait_parked(self.devices, "Topic authorization failed")
        self.assert_others_pass()
        self.kafka.call("permit", topic=self.topic)
        self.assert_delivered(self.devices)

    def test_a_missing_topic(self):
        self.devices.publish()
        with self.others.publishing():
            self.wait_sink(lambda sink: sink["dead_letters"] == 3, "the records become dead letters")
        self.assertIn("Unknown topic", self.node.ctl("sinks", "dead-letters", "out").out)
        self.assert_delivered(self.others)
        self.create_topic(self.topic)
        self.node.ctl("sinks", "replay", "out")
        self.assert_delivered(self.devices)

    def test_a_topic_that_is_deleted_and_created_again(self):
        self.create_topic(self.topic)
        self.devices.publish(20)
        self.assert_delivered(self.devices)
        self.kafka.call("delete", topic=self.topic)
        self.devices.publish(20)
        self.wait_sink(lambda sink: "Unknown topic" in sink["last_error"], "the sink misses the topic")
        self.create_topic(self.topic, [(3, 2), (1, 3)])
        self.devices.publish(20)
        self.assert_delivered(self.devices, first=20)

    def test_a_topic_that_is_replaced_between_two_writes(self):
        self.create_topic(self.topic)
        for first in (0, 20):
            self.devices.publish(20)
            self.assert_delivered(self.devices, first)
            self.kafka.call("delete", topic=self.topic)
            self.create_topic(self.topic, [(3, 2)])

    def test_a_topic_that_gains_partitions(self):
        self.create_topic(self.topic)
        self.create_topic(f"{self.topic}-java", [(1,)] * 8)
        devices = Devices(self.node, self.topic, prefix="moving")
        partitions = self.kafka.call("produce", topic=f"{self.topic}-java", keys=list(devices.expected()))
        with devices.publishing():
            self.wait_sink(lambda sink: sink["written"] > 100, "records are written")
            self.kafka.call("grow", topic=self.topic, partitions=8)
            used = lambda: {(record.key, record.partition) for record in self.read(self.topic)}  # noqa: E731
            eventually(lambda: used() >= set(partitions.items()), "the keys move to their new partitions")
        # Kafka has no order between partitions. A key's old partition must have its older records.
        records = sorted(self.wait_records(devices), key=lambda record: record.partition == partitions[record.key])
        self.assertEqual(numbers_by_key(records), devices.expected())

    def test_a_record_above_the_limit_of_the_topic(self):
        self.create_topic(self.topic, [(1, 2)], {"max.message.bytes": 50_000})
        with self.in_one_batch():
            self.devices.publish(10)
            self.devices.clients[0].publish(f"in/{self.topic}", "x" * 60_000, qos=1)
            self.devices.publish(10)
        self.assert_delivered(self.devices)
        self.wait_sink(lambda sink: sink["dead_letters"] == 1, "the large record becomes a dead letter")
        self.assertIn("Message size too large", self.node.ctl("sinks", "dead-letters", "out").out)

    def test_a_batch_above_the_limit_of_the_topic_keeps_its_order(self):
        # Of these records, 19 fill a message set that the topic refuses. It would accept a set with the rest.
        self.create_topic(self.topic, [(1, 2)], {"max.message.bytes": 50_000})
        device = Devices(self.node, self.topic, 1, "large")
        device.publish()
        self.assert_delivered(device)
        with self.in_one_batch(max_message_bytes=100_000):
            device.publish(22, size=5000)
        self.assert_delivered(device)

    def test_too_few_replicas_in_sync(self):
        self.create_topic(self.topic, config={"min.insync.replicas": 3})
        self.devices.publish(5)
        self.assert_delivered(self.devices)
        self.kafka.stop(3)
        self.wait_in_sync(self.topic, 2)
        self.devices.publish(5)
        self.wait_parked(self.devices, "Not enough in-sync replicas")
        self.assert_others_pass()
        self.kafka.call("configure", topic=self.topic, name="min.insync.replicas", value="2")
        self.assert_delivered(self.devices, duplicates=True)

    def test_a_quota(self):
        self.create_topic(self.topic, [(1, 2)])
        self.kafka.call("quota", user="meshmq", bytes_per_second=20_000)
        self.addCleanup(self.kafka.call, "quota", user="meshmq", bytes_per_second=None)
        began = time.monotonic()
        self.devices.publish(100, size=2000)
        self.wait_records(self.devices)
        self.devices.publish(5)
        self.assert_delivered(self.devices, duplicates=True)
        self.assertGreater(time.monotonic() - began, 10, "the quota had no effect")

    def test_each_kind_of_compression(self):
        self.create_topic(self.topic)
        for compression in ("gzip", "snappy", "lz4", "zstd"):
            self.update_sink(**self.sasl(), compression=compression)
            self.devices.publish(20, size=1000)
            self.assert_delivered(self.devices)


class Restarts(KafkaTest):
    def wait_progress(self):
        written = self.sink()["written"]
        self.wait_sink(lambda sink: sink["written"] > written + 100, "records are written")

    def test_a_rolling_restart_of_kafka(self):
        self.create_topic(self.topic)
        self.create_sink(**self.sasl())
        devices = Devices(self.node, self.topic)
        with devices.publishing():
            for broker in self.kafka.ids:
                self.wait_progress()
                self.kafka.stop(broker)
                self.wait_progress()
                self.kafka.start()
                self.wait_in_sync(self.topic, 3)
        self.assert_delivered(devices, duplicates=True)

    def test_a_partition_without_a_leader_holds_up_only_its_keys(self):
        self.create_topic(self.topic, [(1,), (2,)])
        self.create_sink(**self.sasl())
        devices = Devices(self.node, self.topic)
        devices.publish()
        stranded = {record.key for record in self.assert_delivered(devices) if record.partition == 1}
        self.kafka.stop(2)
        devices.publish(10)
        self.wait_sink(lambda sink: {one["key"] for one in sink["parked"]["listed"]} == stranded, "its keys are parked")
        devices.publish(10)
        passing = {key: numbers for key, numbers in devices.expected().items() if key not in stranded}
        eventually(lambda: numbers_by_key(self.read(self.topic)) == passing, "the other keys are written")
        self.assertIn("partition 1 has no leader", json.dumps(self.sink()["parked"]))
        self.kafka.start()
        self.assert_delivered(devices)

    def test_a_failover_of_the_node_that_writes(self):
        self.create_topic(self.topic)
        others = [self.start_node(name) for name in ("n2", "n3")]
        for node in others:
            node.ctl("cluster", "join", self.node.name)
        self.create_sink(**self.sasl())
        devices = Devices(self.node, self.topic)
        with devices.publishing():
            self.wait_progress()
            writer = max(others, key=lambda node: self.written_by(node))
            self.assertGreater(self.written_by(writer), 0)
            writer.kill()
            self.wait_progress()
        self.assert_delivered(devices, duplicates=True)

    def written_by(self, node):
        return next(one["written"] for one in self.sink()["nodes"] if one["node"] == node.name)


if __name__ == "__main__":
    main()
