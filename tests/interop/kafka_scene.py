"""Three Kafka brokers that the tests of a file share, and devices whose messages are counted in Kafka."""

import atexit
import collections
import contextlib
import functools
import itertools
import json
import pathlib
import shutil
import tempfile
import threading

import network
from harness import PATIENCE, Failed, SceneTest, eventually, eventually_equal
from kafka_cluster import KafkaCluster
from pki import Authority

USER, PASSWORD = "meshmq", "kafka-secret"
LISTENERS = {"TLS": "SSL", "MUTUAL": "SSL", "SASL": "SASL_SSL"}
Record = collections.namedtuple("Record", "partition key value timestamp headers")


def security_settings(authority):
    certificate, key = authority.issue("broker", "IP:127.0.0.1")
    plain = f'org.apache.kafka.common.security.plain.PlainLoginModule required user_{USER}="{PASSWORD}";'
    scram = "org.apache.kafka.common.security.scram.ScramLoginModule required;"
    return {
        "ssl.keystore.type": "PEM",
        "ssl.keystore.location": authority.write("keystore.pem", key.read_text() + certificate.read_text()),
        "ssl.truststore.type": "PEM",
        "ssl.truststore.location": authority.cert,
        "listener.name.mutual.ssl.client.auth": "required",
        "listener.name.sasl.sasl.enabled.mechanisms": "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512",
        "listener.name.sasl.plain.sasl.jaas.config": plain,
        "listener.name.sasl.scram-sha-256.sasl.jaas.config": scram,
        "listener.name.sasl.scram-sha-512.sasl.jaas.config": scram,
        "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
        "allow.everyone.if.no.acl.found": "true",
        "super.users": "User:ANONYMOUS",
    }


@functools.cache
def shared_kafka():
    directory = pathlib.Path(tempfile.mkdtemp(prefix="meshmq-kafka-"))
    atexit.register(shutil.rmtree, directory)
    host, authority = network.Host(), Authority(directory / "ca")
    kafka = KafkaCluster(directory / "kafka", 3, itertools.count(9092).__next__, host.spawn, LISTENERS)
    atexit.register(kafka.close)
    users = [f"--add-scram=SCRAM-SHA-{bits}=[name={USER},password={PASSWORD}]" for bits in (256, 512)]
    kafka.format(security_settings(authority), *users)
    return host, authority, kafka


class Devices:
    """Clients that number their messages. The rule of KafkaTest writes those for `topic` to that Kafka topic."""

    def __init__(self, node, topic, count=12, prefix="device"):
        self.topic = topic
        self.clients = [node.client(f"{prefix}-{n}") for n in range(count)]
        self.acknowledged = 0

    def publish(self, count=1, size=0):
        """Each client publishes that many messages, padded to `size` bytes."""
        numbers = range(self.acknowledged, self.acknowledged + count)
        for client in self.clients:
            client.publish_all(f"in/{self.topic}", [str(number).ljust(size) for number in numbers])
        self.acknowledged += count

    @contextlib.contextmanager
    def publishing(self):
        """Keeps publishing in the background."""
        stop, errors = threading.Event(), []

        def run():
            try:
                while not stop.wait(0.1):
                    self.publish(2)
            except (AssertionError, OSError) as error:
                errors.append(error)

        thread = threading.Thread(target=run)
        thread.start()
        try:
            yield
        finally:
            stop.set()
            thread.join()
        if errors:
            raise errors[0]

    def expected(self, first=0):
        return {client.client_id: list(range(first, self.acknowledged)) for client in self.clients}


def numbers_by_key(records):
    numbers = collections.defaultdict(list)
    for record in records:
        numbers[record.key].append(int(record.value))
    return dict(numbers)


class KafkaTest(SceneTest):
    """Each test has a node beside Kafka, and the name `self.topic` for a topic of its own."""

    topics = itertools.count()

    def setUp(self):
        super().setUp()
        self.host, self.authority, self.kafka = shared_kafka()
        self.kafka.start()
        self.topic = f"topic-{next(self.topics)}"
        self.node = self.start_node("n1")

    def start_node(self, name, **options):
        return self.scene.node(self.host, name=f"{name}@127.0.0.1", **options).start()

    def create_topic(self, topic, replicas=((1, 2, 3), (2, 3, 1), (3, 1, 2)), config=None):
        """`replicas` lists the brokers of each partition, beginning with its leader."""
        config = {"min.insync.replicas": min(2, len(replicas[0])), **(config or {})}
        self.kafka.call("create", topic=topic, replicas=replicas, config=config)
        self.wait_in_sync(topic, len(replicas[0]))

    def wait_in_sync(self, topic, count):
        in_sync = lambda: {partition["in_sync"] for partition in self.kafka.call("describe", topic=topic)}  # noqa: E731
        eventually_equal(in_sync, {count}, f"the replicas of {topic} that are in sync")

    def tls(self, listener="TLS"):
        return {"servers": self.kafka.servers(listener), "ssl": True, "verify": True, "cacertfile": self.authority.cert}

    def sasl(self, mechanism="plain"):
        return {**self.tls("SASL"), "sasl_mechanism": mechanism, "username": USER, "password": PASSWORD}

    def config_text(self, config):
        return json.dumps({"servers": self.kafka.servers(), **config}, default=str)

    def create_sink(self, params=None, **config):
        self.node.ctl("resources", "create", "bridge_kafka", "-i", "out", "-c", self.config_text(config))
        params = {"$resource": "out", "topic": "${target}", "payload_tmpl": "${payload}", **(params or {})}
        sql = 'SELECT *, nth(2, split(topic, \'/\')) AS target FROM "in/+"'
        self.node.ctl("rules", "create", sql, json.dumps([{"name": "data_to_kafka", "params": params}]))

    def update_sink(self, **config):
        self.node.ctl("resources", "update", "out", "-c", self.config_text(config))

    def sink(self):
        return json.loads(self.node.ctl("--json", "sinks", "show", "out").out)

    def wait_sink(self, condition, what):
        def check():
            sink = self.sink()
            if not condition(sink):
                raise Failed(json.dumps(sink))
            return sink

        return eventually(check, what)

    def wait_parked(self, devices, error):
        """Exactly the keys of these devices are parked, with this error."""

        def check(sink):
            found = {one["key"]: error in one["error"] for one in sink["parked"]["listed"]}
            return found == dict.fromkeys(devices.expected(), True)

        self.wait_sink(check, f"the keys are parked with {error!r}")

    def read(self, topic):
        return [Record(*fields) for fields in self.kafka.call("read", topic=topic)]

    def wait_records(self, devices, first=0):
        """Returns the records of the topic, once they include every acknowledged message."""

        def complete():
            records = self.read(devices.topic)
            found = numbers_by_key(records)
            missing = {key: set(all) - set(found.get(key, ())) for key, all in devices.expected(first).items()}
            if any(missing.values()):
                raise Failed(f"missing: { {key: len(numbers) for key, numbers in missing.items()} }; {self.sink()}")
            return records

        return eventually(complete, f"all messages are in {devices.topic}", 2 * PATIENCE)

    def assert_delivered(self, devices, first=0, duplicates=False):
        """Nothing is lost, each key is in order, and a duplicate has the ID of its original."""
        records = self.wait_records(devices, first)
        originals = {}
        for record in records:
            originals.setdefault(record.headers["meshmq-record-id"], record)
        if duplicates:
            print(f"[{len(records) - len(originals)} duplicates among {len(records)} records]", end=" ", flush=True)
        found = numbers_by_key(originals.values() if duplicates else records)
        for key, numbers in devices.expected(first).items():
            self.assertEqual(" ".join(map(str, found[key])), " ".join(map(str, numbers)), key)
        return records
