"""The programs in examples/ lose nothing, in either direction, while nodes crash and restart."""

import itertools
import subprocess
import threading
import time

from generated_cluster import ADDRESSES, GeneratedCluster
from harness import PATIENCE, Failed, SceneTest, eventually, main
from kafka_cluster import JVM_OPTIONS, ROOT, installed
from mqtt_client import MqttError

PASSWORD = "device-secret"


def example_commands():
    java, go = installed("java"), installed("go")
    jvm = [java / "java", *JVM_OPTIONS, "-cp", f"{java}/target/classes:{java}/target/dependency/*"]
    return {
        "java-hivemq": [*jvm, "HiveMqDevice"],
        "java-paho": [*jvm, "PahoDevice"],
        "go-mqtt3": [go / "mqtt3"],
        "go-mqtt5": [go / "mqtt5"],
        "python": [installed("python") / "bin/python", ROOT / "examples/python/device.py"],
    }


class Device:
    """One running example. The backend numbers its readings and commands alike."""

    def __init__(self, scene, cluster, name, command):
        self.name, self.sent, self.readings = name, 0, []
        self.output, self.errors = scene.directory / f"{name}.out", scene.directory / f"{name}.err"
        cluster.nodes[0].ctl("user", "add", name, PASSWORD)
        settings = {"HOSTS": ",".join(ADDRESSES), "CA": cluster.authority, "USER": name, "PASSWORD": PASSWORD}
        environment = {**scene.environment, **{f"MQTT_{key}": str(value) for key, value in settings.items()}}
        with open(self.output, "w") as output, open(self.errors, "w") as errors:
            streams = {"stdin": subprocess.PIPE, "stdout": output, "stderr": errors}
            self.process = scene.spawn(cluster.host, command, env=environment, **streams)

    @property
    def commands(self):
        return [int(line) for line in self.output.read_text().split("\n")[:-1]]

    def has_exchanged(self, count):
        arrived = len(set(self.readings)), len(set(self.commands))
        if min(arrived) < count:
            raise Failed(f"{self.name}: {arrived} of {count} readings and commands\n{self.errors.read_text()[-2000:]}")
        return True


class Backend(threading.Thread):
    """Keeps the devices busy, and collects their readings in a persistent session on any node."""

    def __init__(self, cluster, devices):
        super().__init__(daemon=True)
        self.nodes, self.password = itertools.cycle(reversed(cluster.nodes)), cluster.passwords["BACKEND_PASSWORD"]
        self.devices = {f"devices/{device.name}/readings": device for device in devices}
        self.sends, self.ends = True, False
        self.connect()
        self.client.subscribe("devices/+/readings", qos=1)

    def connect(self):
        self.client = next(self.nodes).open("backend", version=4)
        self.client.connect(clean=False, username="backend", password=self.password)

    def run(self):
        while not self.ends:
            try:
                self.client or self.connect()
                self.exchange()
            except (MqttError, OSError):
                self.collect()
                self.client = None
                time.sleep(0.2)

    def exchange(self):
        for device in self.devices.values() if self.sends else ():
            self.client.publish(f"devices/{device.name}/commands", str(device.sent), qos=1)
            print(device.sent, file=device.process.stdin, flush=True)
            device.sent += 1
        time.sleep(0.05)
        self.client.ping()
        self.collect()

    def collect(self):
        while self.client and self.client.messages:
            message = self.client.messages.popleft()
            self.devices[message.topic].readings.append(int(message.payload))


class Examples(SceneTest):
    def setUp(self):
        commands = example_commands()
        super().setUp()
        self.cluster = GeneratedCluster(self.scene)
        self.devices = [Device(self.scene, self.cluster, name, command) for name, command in commands.items()]
        for device in self.devices:
            listed = lambda: self.cluster.nodes[0].ctl("routes", "list").out  # noqa: E731
            eventually(lambda: f"devices/{device.name}/commands" in listed(), f"{device.name} subscribes")
        self.backend = Backend(self.cluster, self.devices)
        self.backend.start()
        self.wait_progress()

    def tearDown(self):
        self.stop_backend()
        super().tearDown()

    def stop_backend(self):
        self.backend.ends = True
        self.backend.join()

    def wait_progress(self):
        for device, count in [(device, device.sent + 10) for device in self.devices]:
            eventually(lambda: device.has_exchanged(count), "messages flow")

    def assert_nothing_lost(self):
        self.backend.sends = False
        for device in self.devices:
            eventually(lambda: device.has_exchanged(device.sent), "all messages arrive")
        self.stop_backend()
        for device in self.devices:
            with self.subTest(device.name):
                for numbers in (device.readings, device.commands):
                    self.assertEqual(list(dict.fromkeys(numbers)), list(range(len(set(numbers)))))
                device.process.communicate(timeout=PATIENCE)
                self.assertEqual(device.process.returncode, 0, device.errors.read_text())

    def test_a_crash(self):
        first = self.cluster.nodes[0]
        for device in self.devices:
            self.assertIn(device.name, first.ctl("clients", "list").out, "the examples begin with the first node")
        first.kill()
        self.wait_progress()
        self.assert_nothing_lost()

    def test_a_rolling_restart(self):
        for node in self.cluster.nodes:
            node.stop()
            self.wait_progress()
            node.launch()
            self.cluster.wait_healthy()
        self.assert_nothing_lost()


if __name__ == "__main__":
    main()
