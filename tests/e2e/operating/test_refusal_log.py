"""What a client is denied appears in the default log, and in the API and the commands of every node."""

import json
import ssl

from harness import SceneTest, main
from rest_api import Api

SETTINGS = {"log.level": "warning", "dashboard.listener.http": "0"}


class RefusalLog(SceneTest):
    def test_another_node_reports_them(self):
        near, far = self.scene.cluster(2, settings=SETTINGS)
        far.ctl("acl", "add", "_all", "plant/#", "pubsub", "deny")
        far.ctl("user", "add", "ann", "right")
        meter = far.client("meter")
        meter.publish_all("plant/1", ["hush-payload"] * 300)
        meter.try_subscribe("plant/#")
        far.open("hall/7", version=5).connect(expect=0x86, username="ann", password="hush-password")
        far.wait_log(r"client 'meter' .* cannot subscribe to 'plant/#': not authorized: rule 1 \(deny 'plant/#'\)")
        far.wait_log("client 'hall/7' .* wrong password")
        self.assertEqual(far.log().count("cannot publish to 'plant/1'"), 1)

        api = Api(near)
        rows = api.data("list_refusals")
        self.assertCountEqual(
            [(row["clientid"], row["kind"], row["count"]) for row in rows],
            [("meter", "publish", 300), ("meter", "subscribe", 1), ("hall/7", "connect", 1)],
        )
        (login,) = api.data("list_refusals", query={"clientid": "hall/7"})
        self.assertEqual((login["node"], login["username"]), (far.name, "ann"))
        self.assertEqual(json.loads(far.ctl("--json", "clients", "refusals").out), rows)
        self.assertRegex(near.ctl("clients", "refusals", "hall/7").out, r"^Refusal\(hall/7, .*wrong password.*\n$")
        self.assertIn("wrong password", near.ctl("trace", "explain", "hall/7", "t").out)
        self.assertNotIn("hush", far.log() + str(rows))

    def test_a_viewer_does_not_see_the_errors_of_a_backend(self):
        node = self.scene.node(settings={**SETTINGS, "auth.http.auth_req.url": "http://127.0.0.1:1/hush"}).start()
        node.open("meter", version=5).connect(expect=0x88, username="ann", password="right")
        admin = Api(node)
        admin.data("add_app", body={"app_id": "looks", "secret": "its-own", "role": "viewer"})
        self.assertRegex(admin.data("list_refusals")[0]["reason"], r"http failed: \w")
        (row,) = Api(node, "looks", "its-own").data("list_refusals")
        self.assertEqual(row["reason"], "authentication failed: http failed: ******")

    def test_tls_on_a_plain_listener(self):
        node = self.scene.node(settings={**SETTINGS, "listener.ws.external": "0"}).start()
        for port in (node.mqtt_port, node.ports["listener.ws.external"]):
            with node.host.connect(node.address, port) as connection, self.assertRaises(OSError):
                ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT).wrap_socket(connection, server_hostname="broker")
        for kind in ("ssl", "wss"):
            node.wait_text(f"TLS handshake on a plain listener; TLS needs a listener.{kind}.*")

    def test_retained_messages_that_are_not_stored(self):
        node = self.scene.node(settings={**SETTINGS, "retainer.max_payload_size": "2"}).start()
        meter = node.client("meter")
        for topic in ("a", "a", "a", "b"):
            meter.publish(topic, "large", qos=1, retain=True)
        node.wait_log("client 'meter' on 'b' not stored.*retainer.max_payload_size")
        self.assertEqual(node.log().count("on 'a' not stored"), 1)


if __name__ == "__main__":
    main()
