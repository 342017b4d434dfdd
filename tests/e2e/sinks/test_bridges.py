"""MQTT bridges, with mosquitto and with another MeshMQ cluster at the far end."""

import json
import shutil
import signal
import subprocess

from harness import BIN, SceneTest, eventually, eventually_equal, main
from mqtt_client import Client
from pki import Authority

MOSQUITTO = shutil.which("mosquitto") or "/usr/sbin/mosquitto"
WATCHER_PORT, BRIDGE_PORT = 1883, 1884
RETAIN_AS_PUBLISHED = 0x08


def numbers(first, end):
    return [str(n) for n in range(first, end)]
OPEN_LISTENER = "allow_anonymous true\n"


class Mosquitto:
    """`listener` configures the port for the bridge; watchers have an open one. Sessions survive stop()."""

    def __init__(self, scene, listener=OPEN_LISTENER, broker=""):
        self.scene, self.host = scene, scene.host()
        self.directory = scene.directory / f"mosquitto-{self.host.address}"
        self.directory.mkdir()
        # With settings per listener, mosquitto 2.0.21 queues nothing for offline clients.
        per_listener = "false" if listener == OPEN_LISTENER else "true"
        (self.directory / "conf").write_text(
            f"per_listener_settings {per_listener}\nuser root\nmax_queued_messages 0\n{broker}"
            f"persistence true\npersistence_location {self.directory}/\n"
            f"listener {WATCHER_PORT}\nallow_anonymous true\nlistener {BRIDGE_PORT}\n{listener}"
        )
        self.address = f"{self.host.address}:{BRIDGE_PORT}"
        self.start()

    def start(self):
        with open(self.directory / "log", "a") as log:
            command = [MOSQUITTO, "-c", self.directory / "conf"]
            self.process = self.scene.spawn(self.host, command, stdout=log, stderr=subprocess.STDOUT)
        eventually(lambda: self.client("probe"), "mosquitto listens").disconnect()

    def stop(self):
        self.process.terminate()
        self.process.wait()

    def client(self, client_id, **options):
        client = Client(self.host.connect(self.host.address, WATCHER_PORT), client_id, 5, timeout=30)
        self.scene.clients.append(client)
        return client.connect(**options)

    def watcher(self, *filters):
        client = self.client("watcher", clean=False, properties={"session_expiry": 3600})
        if not client.session_present:
            client.subscribe(*filters, qos=2, options=RETAIN_AS_PUBLISHED)
        return client

    def connections(self, client_id):
        return (self.directory / "log").read_text().count(f" as {client_id} (")


def keys(name="b", **settings):
    """Keys of a bridge; `__` stands for a dot."""
    settings = {"clientid": name, "reconnect_interval": "200ms", **settings}
    return {f"bridge.mqtt.{name}.{key.replace('__', '.')}": value for key, value in settings.items()}


class BridgeTest(SceneTest):
    def near(self, far, **settings):
        node = self.scene.node(settings=keys(address=far.address, **settings)).start()
        self.wait_status(node, "Running")
        return node

    def wait_status(self, node, status):
        eventually_equal(lambda: node.ctl("bridges", "list").out, f"name: b     status: {status}\n", "the bridge")

    def assert_all_in_order(self, client, expected, received=()):
        """Duplicates are allowed, also of the messages that the client has `received` before."""
        seen = dict.fromkeys(received, True)
        while len(seen) < len(expected):
            seen[client.receive().payload.decode()] = True
        self.assertEqual(list(seen), expected)

    def echo(self, far, node, topic):
        """Waits until the bridge's subscription is in place."""
        publisher, subscriber = far.client("echo"), node.client("echo")
        subscriber.subscribe(topic)
        eventually(lambda: publisher.publish(topic, "echo", qos=1) or subscriber.drain(0.1), "the subscription")
        subscriber.disconnect()


class ToMosquitto(BridgeTest):
    def test_down_hanging_and_back(self):
        far = Mosquitto(self.scene)
        far.watcher("#").disconnect()
        node = self.near(far, forwards="t", keepalive="2s")
        publisher = node.client("publisher")
        far.stop()
        self.wait_status(node, "Stopped")
        publisher.publish("t", "dropped", qos=0)
        publisher.publish_all("t", numbers(0, 600), qos=2)
        far.start()
        watcher = far.watcher("#")
        self.assertEqual(watcher.receive_payloads(600), numbers(0, 600))

        far.process.send_signal(signal.SIGSTOP)
        publisher.publish_all("t", numbers(600, 700))
        self.wait_status(node, "Stopped")
        far.process.send_signal(signal.SIGCONT)
        # mosquitto may have been stopped before it acknowledged the last messages, which are then sent again.
        self.assert_all_in_order(watcher, numbers(0, 700), received=numbers(0, 600))

    def assert_one_rejected(self, far, topic, payload, **settings):
        watcher = far.watcher("#")
        client = self.near(far, forwards="#", dead_letter_topic="$dead", **settings).client("publisher")
        client.subscribe("$dead", qos=1)
        for message in ("open", "before"), (topic, payload), ("open", "after"):
            client.publish(*message, qos=1)
        self.assert_all_in_order(watcher, ["before", "after"])
        letter = client.receive().payload.decode()
        self.assertIn(json.dumps(payload), letter)
        return letter

    def test_refused_message_goes_to_the_dead_letter_topic(self):
        acl = self.scene.directory / "acl"
        acl.write_text("topic write open\n")
        far = Mosquitto(self.scene, f"allow_anonymous true\nacl_file {acl}\n")
        self.assertIn("not_authorized", self.assert_one_rejected(far, "closed", "secret", proto_ver="mqttv5"))

    def test_message_that_ends_the_connection_does_not_block(self):
        far = Mosquitto(self.scene, broker="max_packet_size 500\n")
        self.assertIn("the connection ended 3 times", self.assert_one_rejected(far, "open", "x" * 1000))

    def test_inbound_backlog_and_source(self):
        far = Mosquitto(self.scene)
        rule = {
            "rule.r.sql": 'SELECT payload FROM "$bridges/mqtt:feed"',
            "rule.r.action.1": "republish",
            "rule.r.action.1.target_topic": "in/from-rule",
        }
        topics = {"subscription__1__topic": "far/#", "subscription__1__qos": 2, "subscription__1__strip": "far/"}
        topics |= {"subscription__2__topic": "in/feed", "subscription__2__source": "feed", "receive_mountpoint": "in/"}
        node = self.scene.node(settings=keys(address=far.address, clean_start="false", **topics) | rule).start()
        subscriber, publisher = node.client("subscriber"), far.client("publisher")
        subscriber.subscribe("in/#", qos=2)
        first = eventually(lambda: publisher.publish("in/feed", "x") or subscriber.drain(0.1), "the source")
        self.assertEqual({message.topic for message in first + subscriber.drain()}, {"in/from-rule"})

        node.ctl("bridges", "stop", "b")
        self.wait_status(node, "Stopped")
        publisher.publish_all("far/t", numbers(0, 300), qos=2)
        node.ctl("bridges", "start", "b")
        self.assertEqual(subscriber.receive_payloads(300), numbers(0, 300))

    def test_second_address_and_return_to_the_first(self):
        first, second = Mosquitto(self.scene), Mosquitto(self.scene)
        first.stop()
        watcher = second.watcher("state")
        settings = keys(address=f"{first.address},{second.address}", notifications="on", notification_topic="state")
        local = self.scene.node(settings=settings).start().client("local")
        self.assertEqual(watcher.receive_payloads(1), ["1"])
        local.subscribe("state")
        eventually(lambda: local.receive().payload == b"1", "the local notification")
        first.start()
        self.assertEqual(watcher.receive_payloads(1), ["0"])
        self.assertEqual(first.watcher("state").receive_payloads(1), ["1"])

    def test_rule_action(self):
        far = Mosquitto(self.scene)
        watcher = far.watcher("#")
        node = self.scene.node().start()
        config = {"address": far.address, "mountpoint": "site/", "pool_size": 8, "disk_cache": "off"}
        node.ctl("resources", "test", "bridge_mqtt", "-c", json.dumps(config))
        node.ctl("resources", "create", "bridge_mqtt", "-i", "b", "-c", json.dumps(config))
        params = {"$resource": "b", "forward_topic": "hot/${clientid}", "payload_tmpl": "${t}", "retain": True}
        actions = json.dumps([{"name": "data_to_mqtt_broker", "params": params}])
        node.ctl("rules", "create", 'SELECT clientid, payload.t AS t FROM "t" WHERE t > 20', actions)
        node.client("oven").publish_all("t", ['{"t": 3}', '{"t": 21.5}'])
        self.assertEqual(watcher.receive()[:4], ("site/hot/oven", b"21.5", 1, True))
        node.ctl("bridges", "stop", "b")

    def test_commands_change_the_topics(self):
        far = Mosquitto(self.scene)
        watcher = far.watcher("out/#")
        settings = keys(address=far.address, forwards="out/a", forward__1__topic="out/b", subscription__1__topic="in/a")
        conf = self.scene.directory / "meshmq.conf"
        conf.write_text("".join(f"{key} = {value}\n" for key, value in settings.items()))
        node = self.scene.node()
        command = node.command()
        node.command = lambda: [*command, "--config", conf]
        node.start()
        for words in ("add-forward", "out/c"), ("del-forward", "out/a"), ("del-forward", "out/b"):
            node.ctl("bridges", words[0], "b", words[1])
        node.ctl("bridges", "add-subscription", "b", "in/b", "1")
        node.ctl("bridges", "del-subscription", "b", "in/a")
        node.ctl("bridges", "del-subscription", "b", "in/a", code=1)
        node.ctl("bridges", "add-forward", "b", "out/#/x", code=1)
        node.stop()
        node.start()
        self.assertEqual(node.ctl("bridges", "forwards", "b").lines, ["topic:   out/c"])
        self.assertEqual(node.ctl("bridges", "subscriptions", "b").lines, ["topic: in/b, qos: 1"])
        self.echo(far, node, "in/b")
        publisher = node.client("publisher")
        for topic in "out/a", "out/b", "out/c":
            publisher.publish(topic, "x", qos=1)
        self.assertEqual(watcher.receive().topic, "out/c")


class Tls(BridgeTest):
    def test_certificates_and_keys(self):
        ca, other = (Authority(self.scene.directory / name, name) for name in ("ca", "other"))
        cert, key = ca.issue("far", "DNS:far.example")
        own_cert, own_key = ca.issue("near")
        psk_file = ca.write("psk", "near:00ff10\n")
        far = Mosquitto(
            self.scene,
            f"allow_anonymous true\ncafile {ca.cert}\ncertfile {cert}\nkeyfile {key}\nrequire_certificate true\n"
            f"listener 1885\nallow_anonymous true\npsk_hint h\npsk_file {psk_file}\n",
        )
        common = {"address": far.address, "ssl": "on", "cacertfile": ca.cert, "certfile": own_cert, "keyfile": own_key}
        psk = {"address": f"{far.host.address}:1885", "ssl": "on", "psk_identity": "near"}
        accepted = {
            "named": {**common, "server_name_indication": "far.example", "alpn": "mqtt"},
            "any_name": {**common, "verify_name": "false", "tls_versions": "tlsv1.2"},
            "unverified": {**common, "cacertfile": other.cert, "verify": "false"},
            "psk": {**psk, "psk": "00ff10"},
        }
        refused = {
            "wrong_name": (common, "IP address mismatch"),
            "wrong_ca": ({**common, "cacertfile": other.cert, "verify_name": "false"}, "certificate"),
            "wrong_psk": ({**psk, "psk": "00ff11"}, ""),
        }
        watcher, settings = far.watcher("#"), {}
        for name, bridge in (accepted | {name: bridge for name, (bridge, _) in refused.items()}).items():
            settings |= keys(name, forwards="t", forward_mountpoint=f"{name}/", reconnect_interval="30s", **bridge)
        node = self.scene.node(settings=settings).start()
        node.client("publisher").publish("t", "x" * 100_000, qos=1)
        self.assertEqual({watcher.receive().topic for _ in accepted}, {f"{name}/t" for name in accepted})
        for name, (_, reason) in refused.items():
            node.wait_log(f"{name}.*TLS handshake failed: .*{reason}")
            self.assertEqual(far.connections(name), 0)
        self.assertNotIn("00ff10", node.ctl("conf", "show", "bridge").out)


class Clusters(BridgeTest):
    def test_two_clusters_linked_both_ways(self):
        far = self.scene.cluster(2)
        address = f"{far[0].address}:{far[0].mqtt_port}"
        settings = {}
        for name, mode in ("v5", {"proto_ver": "mqttv5"}), ("v3", {"bridge_mode": "true"}):
            both = {"forwards": f"$share/g/{name}/#", "subscription__1__topic": f"{name}/#", "subscription__1__qos": 2}
            settings |= keys(name, address=address, clean_start="false", **mode, **both)
        near = self.scene.cluster(2, settings=settings)
        eventually_equal(lambda: [len(node.routes()) for node in far], [2, 2], "the bridges' routes")
        eventually(lambda: near[1].ctl("bridges", "list").out.count("Running") == 2, "both bridges")
        clients = [node.client(f"c{n}") for n, node in enumerate(near + far)]
        for client in clients:
            client.subscribe("v5/#", "v3/#", qos=2)
        sent = []
        for client in clients:
            for topic in "v5/t", "v3/t":
                sent.append((topic, client.client_id.encode()))
                client.publish(*sent[-1], qos=2)
        for client in clients:
            received = [client.receive()[:2] for _ in sent]
            self.assertEqual(sorted(received), sorted(sent))
        self.assertEqual([client.drain() for client in clients], [[]] * 4)

    def test_backlog_survives_the_loss_of_the_bridges_node(self):
        far = Mosquitto(self.scene)
        far.watcher("#").disconnect()
        nodes = self.scene.cluster(3, settings=keys(address=far.address, forwards="t", clean_start="false"))

        def holders():
            sockets = [node.host.run(["ss", "-Htn", "state", "established", "dst", far.address]) for node in nodes]
            return [node for node, found in zip(nodes, sockets) if found.stdout]

        eventually(lambda: len(holders()) == 1, "one connection for the cluster")
        self.wait_status(nodes[2], "Running")
        [holder] = holders()
        far.stop()
        publisher = next(node for node in nodes if node is not holder).client("publisher")
        publisher.publish_all("t", numbers(0, 1500))
        holder.kill()
        publisher.publish_all("t", numbers(1500, 1600))
        far.start()
        self.assert_all_in_order(far.watcher("#"), numbers(0, 1600))
        self.assertEqual(len(holders()), 1)


class Translation(SceneTest):
    def translate(self, option, text, code=0):
        path = self.scene.directory / "other.conf"
        path.write_text(text)
        done = subprocess.run([BIN / "meshmq", "check-config", option, path], capture_output=True, text=True)
        self.assertEqual(done.returncode, code, done.stderr)
        return [line.removeprefix("bridge.mqtt.") for line in done.stdout.splitlines()], done.stderr

    def test_mosquitto(self):
        lines, _ = self.translate(
            "--from-mosquitto",
            "connection a.b\naddress 127.0.0.1 ::1:1999 # two\nremote_username u\nremote_password p #1\n"
            'restart_timeout 2 9\ntopic # BOTH 1 "" far/ # all\ntopic "" in 2 here there\n',
        )
        expected = {
            "a_b.address = 127.0.0.1:1883, [::1]:1999",
            "a_b.clientid = ${host}.a.b",
            "a_b.password := p #1",
            "a_b.reconnect_interval = 9s",
            "a_b.forward.1.topic := #",
            "a_b.forward.1.add = far/",
            "a_b.subscription.1.topic = far/#",
            "a_b.subscription.1.strip = far/",
            "a_b.subscription.2.topic = there",
            "a_b.subscription.2.add = here",
        }
        self.assertEqual(expected - set(lines), set())

    def test_mosquitto_option_without_equivalent_stops_the_bridge(self):
        text = "connection c\naddress 127.0.0.1\ntopic t\nbridge_require_ocsp true\n"
        lines, said = self.translate("--from-mosquitto", text, code=1)
        self.assertIn("c.start_type = manual", lines)
        self.assertIn("OCSP", said)

    def test_emqx(self):
        settings = "address = 127.0.0.1:8883", "ssl = on", "forwards = a/#,b/#", "queue.max_total_size = 5GB"
        lines, _ = self.translate("--from-emqx", "".join(f"bridge.mqtt.aws.{line}\n" for line in settings))
        self.assertLessEqual({f"aws.{line}" for line in (*settings, "verify = false")}, set(lines))
        for line, reason in ("address = emqx2@127.0.0.1", "RPC"), ("keep_alive = 5s", "keepalive"):
            text = f"bridge.mqtt.aws.address = 127.0.0.1:1883\nbridge.mqtt.aws.{line}\n"
            self.assertIn(reason, self.translate("--from-emqx", text, code=1)[1])


if __name__ == "__main__":
    main()
