"""The situations of sink_situations.py for a bridge to mosquitto."""

import json
import signal

from support import database_servers
from harness import SceneTest, eventually, main
from mqtt_client import Client
from rest_api import Api
from support.sink_servers import GOOD
from support.sink_situations import ServerSituations, Situations, wait_figure
from sinks.test_bridges import MOSQUITTO
from rules.test_rules import SETTINGS


class Broker(database_servers.Server):
    """It has no QoS 2, and accepts only in/1."""

    name, type, port, reader = "mosquitto", "bridge_mqtt", 1884, None
    config = {"address": "127.0.0.1:1884", "proto_ver": "mqttv5", "mountpoint": "", "reconnect_interval": "1s"}
    action = {"name": "data_to_mqtt_broker", "params": {"forward_topic": "in/${level}", "payload_tmpl": "${payload}"}}

    def command(self):
        self.write("acl", "topic in/1\n")
        lines = ["user root", "allow_anonymous true", "acl_file acl", f"listener {self.port} 127.0.0.1", "max_qos 1\n"]
        return [MOSQUITTO, "-c", self.write("conf", "\n".join(lines))]

    def allow(self, access):
        def reloads():
            return (self.directory / "log").read_text().count("Reloading config")

        before = reloads()
        self.write("acl", f"topic {access} in/1\n")
        self.process.send_signal(signal.SIGHUP)
        eventually(lambda: reloads() > before, "the reload")

    def fill(self):
        self.reader = Client(self.host.connect("127.0.0.1", self.port), "reader", 5, timeout=30).connect(keepalive=600)
        self.reader.subscribe("in/1", qos=0)

    def stop(self):
        if self.reader:
            self.reader.disconnect()
        super().stop()

    def clear(self):
        self.reader.drain()
        self.messages = []

    def stored(self):
        self.messages += self.reader.drain()
        return [message.payload for message in self.messages]


class Mistakes(Situations, SceneTest):
    kind, broken = Broker, {"forward_topic": "forbidden"}


class Server(ServerSituations, SceneTest):
    kind, address_key, short_timeout = Broker, "address", {"retry_interval": "1s"}
    # A broker has no schema, and acknowledges each message of the window by itself.
    test_a_schema_that_rejects_everything_for_a_while = test_a_backlog_takes_few_round_trips = None

    def set_read_only(self, on):
        self.server.allow("read" if on else "readwrite")

    def test_a_broker_without_qos_2(self):
        self.begin({**Broker.action["params"], "qos": 2})
        self.assert_all_arrive()

    def test_the_list_tells_a_bridge_that_retries_from_a_stopped_one(self):
        self.sink(**self.config_for(1))
        for verb, state in (("start", "failing"), ("stop", "stopped")):
            self.node.ctl("bridges", verb, "out")
            wait_figure(self.node, "state", state)
            self.assertEqual(json.loads(self.node.ctl("--json", "bridges", "list").out)[0]["state"], state)
            self.assertEqual("keeps trying" in self.node.ctl("bridges", "list").err, state == "failing")

    def test_a_corrected_record_keeps_its_mqtt_properties(self):
        def save(method, path, body):
            self.assertLess(Api(node).raw(method, f"/api/v5/{path}", body).status, 300)

        self.node.stop()
        node = self.scene.node(self.host, settings=SETTINGS).start()
        name = {"type": "mqtt", "name": "up"}
        save("POST", "connectors", name | {"server": "127.0.0.1:1"})
        save("POST", "actions", name | {"connector": "up", "parameters": {"topic": "typo", "payload": "${payload}"}})
        save("POST", "rules", {"sql": 'SELECT * FROM "t/#"', "actions": ["mqtt:up"]})
        # More than a record keeps of the columns that its action does not name.
        properties = {"content_type": "x" * 2000, "correlation_data": b"\xff\0", "message_expiry": 600}
        node.client("five", version=5).publish(GOOD, "queued", qos=1, properties=properties)
        save("PUT", "actions/mqtt:up", {"connector": "up", "parameters": {"topic": "in/1", "payload": "<${payload}>"}})
        save("PUT", "connectors/mqtt:up", {"server": Broker.config["address"], "proto_ver": "v5"})
        self.wait_stored([b"<queued>"])
        arrived = self.server.messages[0].properties
        self.assertEqual(arrived | {"message_expiry": 600}, properties)
        self.assertIn(arrived["message_expiry"], range(300, 601))


if __name__ == "__main__":
    main()
