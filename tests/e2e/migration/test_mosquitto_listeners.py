"""The translation drops no restriction of a mosquitto listener silently."""

from harness import SceneTest, main
from migration.test_mosquitto_2_1 import translate
from mqtt_client import PUBACK, Client, MqttError
from support import beside_mosquitto

OPEN = "listener 1883\nallow_anonymous true\n"
OF_2_1 = "packet_buffer_size 4096\n"


class Listeners(SceneTest):
    def test_a_requirement_on_the_proxy_header_closes_the_listener(self):
        for option in "require_certificate", "proxy_protocol_v2_require_tls":
            for version, value, closed in (2, "true", True), (2, "false", False), (1, "true", False):
                with self.subTest(option=option, version=version, value=value):
                    done = translate(self.scene, f"{OPEN}enable_proxy_protocol {version}\n{option} {value}\n")
                    self.assertEqual("access.0 = deny all" in done.stdout, closed, done.stdout)
                    self.assertEqual(done.returncode, int(closed), done.stderr)
                    if closed:
                        self.assertRegex(done.stderr, f"!!!! .*{option} true")

    def test_unverified_usernames_are_noted(self):
        done = translate(self.scene, OPEN + "use_identity_as_username true\n")
        self.assertIn("no effect without certfile", done.stderr)

    def test_a_required_identity_without_tls_closes_the_listener(self):
        done = translate(self.scene, OPEN + "use_identity_as_username true\nrequire_certificate true\n")
        self.assertIn("access.0 = deny all", done.stdout)
        self.assertRegex(done.stderr, "!!!! .*use_identity_as_username true")

    def test_an_identity_from_a_certificate_that_is_not_requested(self):
        for option in "use_identity_as_username", "use_subject_as_username":
            text = f"{OPEN}certfile /c\nkeyfile /k\ncafile /a\n{option} true\n"
            self.assertIn("access.0 = deny all", translate(self.scene, text + OF_2_1).stdout)
            self.assertNotIn("access.0", translate(self.scene, f"{text}{OF_2_1}require_certificate true\n").stdout)
            older = translate(self.scene, text)
            self.assertNotIn("access.0", older.stdout)
            self.assertIn("mosquitto refuses all clients", older.stderr)

    def test_a_right_to_a_topic_includes_no_delayed_messages(self):
        rules = self.scene.directory / "acl"
        rules.write_text("topic readwrite lamp\n")
        done = translate(self.scene, f"{OPEN}{OF_2_1}acl_file {rules}\n")
        node = beside_mosquitto.SideBySide.start(self, self.scene.host(), done.stdout)
        with node.host.connect("127.0.0.1", 1883) as connection:
            client = Client(connection, "switch", 5).connect()
            client.subscribe("lamp")
            for topic, reason in ("lamp", 0), ("$delayed/1/lamp", 0x87):
                puback = client.wait_for(PUBACK, client.start_publish(topic, b"on", qos=1))
                self.assertEqual(puback.body[2:3] or b"\0", bytes([reason]))

    def test_anonymous_access_opens_only_its_listener(self):
        text = "password_file /users\nacl_file /dev/null\nlistener 1883\nlistener_allow_anonymous true\nlistener 1884\n"
        done = translate(self.scene, text)
        node = beside_mosquitto.SideBySide.start(self, self.scene.host(), done.stdout)

        def connect(port):
            with node.host.connect("127.0.0.1", port) as connection:
                Client(connection, "anonymous", 5).connect()

        connect(1883)
        self.assertRaisesRegex(MqttError, "CONNACK 0x87", connect, 1884)

    def test_each_listener_keeps_all_its_origins(self):
        first = "listener 9001\nprotocol websockets\nwebsockets_origin https://a\nwebsockets_origin https://b\n"
        done = translate(self.scene, first + "listener 9002\nprotocol websockets\nwebsockets_origin https://c\n")
        self.assertIn("listener.ws.external.check_origins = https://a,https://b\n", done.stdout)
        self.assertIn("listener.ws.external2.check_origins = https://c\n", done.stdout)


if __name__ == "__main__":
    main()
