"""Home Assistant behind HAProxy, set up as the manual says. Test clients take the part of Zigbee2MQTT."""

import json
import shlex
import subprocess

from generated_cluster import ADDRESSES, PORT, GeneratedCluster
from harness import PATIENCE, Failed, SceneTest, eventually, eventually_equal, main
from kafka_cluster import ROOT, installed
from mqtt_client import Message
from support.manual_pages import BLOCK

BALANCER, PASSWORD = "127.0.0.10", "home-secret"
HAPROXY = f"""
listen mqtt
    bind {BALANCER}:{PORT}
    balance first
    retries 3
    option redispatch 1
    timeout connect 30s
    timeout client 5m
    timeout server 5m
""" + "".join(f"    server {address} {address}:{PORT}\n" for address in ADDRESSES)


class HomeAssistant(SceneTest):
    def setUp(self):
        python = installed("homeassistant") / "bin/python"
        super().setUp()
        self.cluster = GeneratedCluster(self.scene, "--names", BALANCER)
        host, home = self.cluster.host, self.scene.directory / "home"
        (home / "haproxy.cfg").write_text(HAPROXY)
        self.scene.spawn(host, ["haproxy", "-db", "-f", home / "haproxy.cfg"])
        (home / "configuration.yaml").touch()
        self.log = home / "log.txt"
        with open(self.log, "w") as log:
            command = [python, ROOT / "tests/interop/home_assistant.py", home]
            self.process = self.scene.spawn(host, command, stdin=subprocess.PIPE, stderr=log)
        self.add_users()

    def add_users(self):
        commands = BLOCK.search((ROOT / "docs/get-started/applications.md").read_text())[3]
        ctl = f'meshmq_ctl() {{ {shlex.join(map(str, self.cluster.nodes[0].ctl_command()))} "$@"; }}'
        environment = {**self.scene.environment, "PASSWORD": PASSWORD}
        self.cluster.host.run(["bash", "-ec", f"{ctl}\n{commands}"], PATIENCE, env=environment)

    def call(self, *words):
        print(json.dumps(words), file=self.process.stdin, flush=True)
        line = self.process.stdout.readline()
        if not line:
            raise Failed(f"Home Assistant has ended\n{self.log.read_text()}")
        return json.loads(line)

    def add_integration(self, password):
        form = {"broker": BALANCER, "port": PORT, "username": "homeassistant", "password": password}
        return self.call("add_mqtt", form, str(self.cluster.authority))

    def wait_states(self, **expected):
        states = lambda: {key.partition(".")[2]: value for key, value in self.call("states").items()}  # noqa: E731
        eventually_equal(states, expected, "the states", 2 * PATIENCE)

    def connect_device(self, node, name):
        will = Message(f"zigbee2mqtt/{name}/availability", "offline", qos=1, retain=True, dup=False)
        device = node.open(name).connect(username="zigbee", password=PASSWORD, will=will, keepalive=0)
        device.subscribe(f"zigbee2mqtt/{name}/set", qos=1)
        device.publish(will.topic, "online", qos=1, retain=True)
        return device

    def announce(self, node, kind, name, state):
        device, topic = self.connect_device(node, name), f"zigbee2mqtt/{name}"
        config = {"name": name, "unique_id": name, "state_topic": topic, "availability_topic": f"{topic}/availability"}
        config |= {"command_topic": f"{topic}/set"} if kind == "switch" else {}
        device.publish(f"homeassistant/{kind}/{name}/config", json.dumps(config), qos=1, retain=True)
        device.publish(topic, state, qos=1, retain=True)
        return device

    def test_discovered_devices_keep_their_state_and_availability_through_a_crash(self):
        first, second, third = self.cluster.nodes
        self.announce(first, "switch", "plug", "OFF")
        self.announce(first, "sensor", "attic", "30")
        cellar = self.announce(third, "sensor", "cellar", "12")
        self.assertEqual(self.add_integration("wrong"), {"base": "cannot_connect"})
        # The dialog waits only five seconds for the connection.
        eventually(lambda: self.add_integration(PASSWORD) is None, "the integration is added")
        self.wait_states(plug="off", attic="30", cellar="12")
        self.assertIn("username=homeassistant", first.ctl("clients", "list").out)

        # The plug returns on another node. The sensor in the attic does not, so its will is published.
        first.kill()
        plug = eventually(lambda: self.connect_device(second, "plug"), "the plug reconnects")
        cellar.publish("zigbee2mqtt/cellar", "13", qos=1, retain=True)
        self.wait_states(plug="off", attic="unavailable", cellar="13")
        self.call("turn_on", "switch.plug")
        plug.publish("zigbee2mqtt/plug", plug.receive().payload, qos=1, retain=True)
        self.wait_states(plug="on", attic="unavailable", cellar="13")

        # The node returns with its old retained messages and stored wills.
        first.launch()
        self.cluster.wait_healthy()
        self.connect_device(first, "attic")
        self.wait_states(plug="on", attic="30", cellar="13")


if __name__ == "__main__":
    main()
