"""One mistake in a certificate or a setting neither opens the node nor locks out other clients."""

import shutil
import ssl

from harness import SceneTest, eventually, main
from mqtt_client import Client
from pki import Authority
from support import beside_mosquitto
from support.key_rows import OK

TLS = "listener.ssl.external"


class DeviceCertificates(SceneTest):
    def setUp(self):
        super().setUp()
        self.ca = Authority(self.scene.directory / "ca")
        self.devices = {name: self.ca.issue(name) for name in ("kept", "stolen")}
        self.cert, key = self.ca.issue("node")
        options = {"certfile": self.cert, "keyfile": key, "cacertfile": self.ca.cert, "crlfile": self.ca.revocations()}
        options |= {"verify": "verify_peer", "fail_if_no_peer_cert": "true", "peer_cert_as_username": "cn"}
        settings = {TLS: "127.0.0.1:8883", "auth.revocation": "enforce", "zone.external.require_cert_auth": "on"}
        settings |= {f"{TLS}.{name}": value for name, value in options.items()}
        self.node = self.scene.node(settings=settings).start()

    def handshake(self, name):
        context = ssl.create_default_context(cafile=self.ca.cert)
        context.check_hostname = False
        context.maximum_version = ssl.TLSVersion.TLSv1_2  # 1.3 reports a refusal only after the handshake
        context.load_cert_chain(*self.devices[name])
        return context.wrap_socket(self.node.host.connect("127.0.0.1", 8883))

    def connect(self, name):
        client = Client(self.handshake(name), name, 5)
        self.scene.clients.append(client)
        client.start_connect()
        self.assertEqual(client.wait_connack(), OK)
        return client

    def test_a_wrong_server_certificate_does_not_hold_up_a_revocation(self):
        self.connect("stolen")
        served = ssl.PEM_cert_to_DER_cert("-----BEGIN" + self.cert.read_text().split("-----BEGIN")[1])
        shutil.copy(self.devices["kept"][0], self.cert)
        self.ca.revocations(self.devices["stolen"][0])
        self.node.ctl("listeners", "reload", code=None)
        self.node.wait_log("reload failed")
        with self.assertRaisesRegex(ssl.SSLError, "REVOKED"):
            self.handshake("stolen")
        eventually(lambda: "stolen" not in self.node.ctl("clients", "list").out, "the device is disconnected")
        with self.handshake("kept") as connection:
            self.assertEqual(connection.getpeercert(binary_form=True), served)

    def test_strict_anonymous_accepts_the_names_from_certificates(self):
        connected = self.connect("kept")
        self.node.ctl("conf", "set", "zone.external.strict_anonymous=on")
        self.node.ctl("auth", "revoke")
        connected.ping()
        self.connect("kept")
        self.node.ctl("user", "add", "ann", "pw")
        self.connect("kept")


class Passwords(SceneTest):
    def test_an_empty_value_warns_that_the_configured_password_is_back(self):
        node = beside_mosquitto.SideBySide.start(
            self, self.scene.host(), "auth.user.1.username = app\nauth.user.1.password = leaked\n")
        self.assertNotIn("was unset", node.ctl("conf", "set", "--cluster", "auth.user.1.password=new").err)
        warning = node.ctl("conf", "set", "--cluster", "auth.user.1.password=").err
        self.assertRegex(warning, "auth.user.1.password was unset, so its value from .*conf:2 applies")
        self.assertNotIn("leaked", warning)


if __name__ == "__main__":
    main()
