"""People who come from another broker: its variables, its files, its retained messages."""

import os
import select
import subprocess
import threading

from harness import BIN, SceneTest, eventually, main
from mqtt_client import PUBACK, Client
from pki import Authority

SHOWN = "%t %q %r %p"


def retain(client, messages, qos=1, **options):
    """Publishes (topic, payload) and waits until the broker has them all."""
    ids = [client.start_publish(topic, payload, qos=qos, retain=True, **options) for topic, payload in messages]
    for packet_id in ids:
        client.wait_for(PUBACK, packet_id)


def serve_old_versions(listening, host):
    """Stands before the broker on port 1884 and refuses MQTT 5, as brokers do that do not know it."""
    level = len(b"\x10\x00\x00\x04MQTT")
    while True:
        try:
            client, _ = listening.accept()
        except OSError:
            return
        with client, host.connect(host.address, 1884) as broker:
            first = client.recv(65536)
            if first[level] == 5:
                client.sendall(b"\x20\x02\x00\x01")
                continue
            broker.sendall(first)
            while True:
                ready = select.select([client, broker], [], [])[0][0]
                data = ready.recv(65536)
                if not data:
                    break
                (broker if ready is client else client).sendall(data)


class ContainersOfEmqx(SceneTest):
    def start(self, **environment):
        host = self.scene.host()
        node = self.scene.node(host, settings={"listener.tcp.external": f"{host.address}:0"}, environment=environment)
        return node.start()

    def refuses_strangers(self, node):
        return node.open("stranger").connect(expect=5).connack_code == 5

    def test_variables_count(self):
        node = self.start(EMQX_ALLOW_ANONYMOUS="false", EMQX_RPC__MODE="async", EMQX_ZONE__EXTERNAL__MAX_INFLIGHT="7")
        self.assertTrue(self.refuses_strangers(node))
        node.wait_log("environment: ignored variables: EMQX_RPC__MODE$")
        self.assertIn("7", node.ctl("conf", "get", "zone.external.max_inflight").out)

    def test_a_plugin_that_decided_leaves_the_door_shut(self):
        node = self.start(EMQX_LOADED_PLUGINS="emqx_management,emqx_auth_http", EMQX_ALLOW_ANONYMOUS="true")
        node.wait_log("!!!! .*emqx_auth_http.*allow_anonymous = false")
        self.assertTrue(self.refuses_strangers(node))
        node.ctl("user", "add", "ann", "secret")
        node.client("ann", username="ann", password="secret")


class FilesOfEmqx(SceneTest):
    def translate(self, text, files=()):
        home = self.scene.directory / "emqx"
        for name, content in [("etc/emqx.conf", text), *files]:
            path = home / name
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text(content)
        command = [BIN / "meshmq", "check-config", "--from-emqx", home / "etc/emqx.conf"]
        return self.scene.host(alone=True).run(command, check=False, env=self.scene.environment, cwd=home)

    def test_an_authentication_plugin_comes_first(self):
        done = self.translate(
            "node.process_limit = 2097152\nallow_anonymous = true\nlistener.tcp.external = 127.0.0.1:1883\n"
            "plugins.loaded_file = data/loaded_plugins\n",
            [("data/loaded_plugins", "{emqx_auth_pgsql, true}.\n")],
        )
        self.assertEqual(done.returncode, 1)
        self.assertRegex(done.stderr.splitlines()[0], "emqx_auth_pgsql.*allow_anonymous = false")
        self.assertIn("\nallow_anonymous = false\n", done.stdout)

    def test_it_is_tried(self):
        text = "allow_anonymous = true\nacl_file = etc/acl.conf\nlistener.tcp.external = 127.0.0.1:1883\n"
        done = self.translate(text)
        self.assertEqual(done.returncode, 1, "there are no such rules")
        self.assertIn("etc/acl.conf", done.stderr)
        done = self.translate(text, [("etc/acl.conf", "{allow, all}.\n")])
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertIn("valid address", self.translate("listener.tcp.external = no.such.host.invalid:1883\n").stderr)
        five = self.translate("node {\n  name = \"emqx@127.0.0.1\"\n}\nlisteners.tcp.default {\n  bind = 1883\n}\n")
        self.assertEqual(five.returncode, 0, five.stderr)
        self.assertIn("listener.tcp.external = 0.0.0.0:1883", five.stdout.splitlines())


class RetainedMessages(SceneTest):
    def mosquitto(self, host, text, count=0):
        """Debian's broker on port 1884 of that host, with so many retained messages."""
        path = self.scene.directory / "mosquitto.conf"
        path.write_text(f"user root\npersistence false\nlistener 1884 {host.address}\n{text}")
        self.scene.spawn(host, ["mosquitto", "-c", path], stdout=subprocess.DEVNULL)
        connection = eventually(lambda: host.connect(host.address, 1884), "mosquitto listens")
        client = Client(connection, "device", 5)
        client.connect(username="ann", password="s:e")
        retain(client, [(f"site/{i % 50}/{i}", f"value {i}") for i in range(count)])
        return client

    def topics(self, node):
        return [line for line in node.ctl("retainer", "topics").lines if not line.startswith("$SYS")]

    def retained(self, node, topic):
        command = ["mosquitto_sub", "-h", node.address, "-p", node.mqtt_port, "-V", "5", "-q", "2", "-t", topic]
        shown = f"{SHOWN} %A %C %P"
        return node.host.run([*command, "-W", "2", "-F", shown], check=False).stdout.splitlines()

    def test_of_mosquitto_come_with_what_they_have(self):
        first, second = self.scene.cluster(2)
        host = self.scene.host()
        passwords = self.scene.directory / "passwords"
        subprocess.run(["mosquitto_passwd", "-b", "-c", passwords, "ann", "s:e"], check=True, capture_output=True)
        device = self.mosquitto(host, f"password_file {passwords}\n", 20_000)
        properties = {"message_expiry": 5000, "content_type": "text/plain", "user": [("a", "b")]}
        retain(device, [("special/é", "x")], properties=properties)
        device.start_publish("special/zero", "y", retain=True)
        retain(device, [("special/large", "z" * 2_000_000), ("special/gone", "z")])
        retain(device, [("special/gone", "")])
        done = first.ctl("data", "import", f"mqtt://ann:s%3Ae@{host.address}:1884", code=1)
        self.assertIn(f"20002 retained messages imported from mqtt://{host.address}:1884/#\n", done.out)
        self.assertIn("special/large: its 2000000 bytes exceed retainer.max_payload_size", done.out)
        self.assertEqual(len(done.lines), 3, done.out)
        for node in (first, second):
            self.assertEqual(len(self.topics(node)), 20_002)
        special = self.retained(second, "special/#")
        self.assertEqual(len(special), 2, special)
        self.assertRegex(special[0], r"^special/zero 0 1 y|^special/é 1 1 x .*text/plain a:b")
        self.assertEqual(self.retained(second, "site/7/19957"), ["site/7/19957 1 1 value 19957   "])
        for node in (first, second):
            self.assertNotIn("s:e", node.log())
            self.assertNotIn("s%3Ae", node.log())
        audit = first.ctl("audit", "list").out
        self.assertIn("data retain", audit)
        self.assertNotRegex(audit, "ann:|value 1")
        wrong = first.ctl("data", "import", f"mqtt://ann:other@{host.address}:1884", code=1)
        self.assertIn("the broker refused the connection", wrong.err)

    def test_of_another_node(self):
        old, new = self.scene.node().start(), self.scene.node().start()
        device = old.client("device", 5)
        retain(device, [(f"a/{i % 100}/{i}", str(i)) for i in range(30_000)])
        retain(device, [("b", "x")])
        done = new.ctl("data", "import", f"mqtt://{old.address}:{old.mqtt_port}/a/%23")
        self.assertIn("30000 retained messages", done.out)
        self.assertEqual(len(self.topics(new)), 30_000)

    def test_of_a_broker_without_mqtt_5(self):
        node, host = self.scene.node().start(), self.scene.host()
        retain(self.mosquitto(host, "allow_anonymous true\n"), [("a/1", "x"), ("a/2", "y")])
        listening = host.socket()
        listening.bind((host.address, 1885))
        listening.listen()
        threading.Thread(target=serve_old_versions, args=(listening, host), daemon=True).start()
        done = node.ctl("data", "import", f"mqtt://{host.address}:1885/a/+")
        listening.close()
        self.assertIn("2 retained messages", done.out)
        self.assertEqual(self.topics(node), ["a/1", "a/2"])

    def test_by_tls_only_from_the_right_broker(self):
        node, host = self.scene.node().start(), self.scene.host()
        authority = Authority(self.scene.directory / "ca")
        cert, key = authority.issue("broker", f"IP:{host.address}")
        self.mosquitto(host, f"allow_anonymous true\nlistener 8883 {host.address}\ncertfile {cert}\nkeyfile {key}\n", 5)
        url = f"mqtts://{host.address}"
        self.assertIn("certificate", node.ctl("data", "import", url, code=1).err)
        node.environment = {"SSL_CERT_FILE": os.fspath(authority.cert)}
        self.assertIn("5 retained messages", node.ctl("data", "import", url).out)


if __name__ == "__main__":
    main()
