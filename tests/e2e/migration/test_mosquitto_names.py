"""After a translation, a client's names give it no more than they do in mosquitto 2.1."""

import ssl

from harness import SceneTest, eventually, main
from migration.test_mosquitto_2_1 import translate
from mqtt_client import Client
from pki import P256, Authority
from support import beside_mosquitto
from support.key_rows import DENIED, OK

OPEN = "listener 1883\nallow_anonymous true\n"


class Names(SceneTest):
    def start(self, text):
        done = translate(self.scene, text)
        self.assertEqual(done.returncode, 0, done.stderr)
        self.node = beside_mosquitto.SideBySide.start(self, self.scene.host(), done.stdout)

    def connect(self, client_id="c", tls=None, **options):
        connection = self.node.host.connect("127.0.0.1", 1883)
        client = Client(tls.wrap_socket(connection) if tls else connection, client_id, 5)
        self.scene.clients.append(client)
        client.start_connect(**options)
        client.code = client.wait_connack()
        return client

    def check_revocation(self, key, allowed, refused):
        self.node.ctl("conf", "set", f"zone.external.{key}=off", "auth.revocation=enforce")
        kept = self.connect("kept", **allowed)
        self.assertEqual(self.connect("revoked", **refused).code, OK)
        self.node.ctl("conf", "set", f"zone.external.{key}=on")
        eventually(lambda: "revoked" not in self.node.ctl("clients", "list").out, "the client is disconnected")
        kept.ping()

    def test_an_unknown_username_is_refused(self):
        self.start(OPEN + "password_file /users\n")
        self.assertEqual(self.connect().code, OK)
        self.assertEqual(self.connect(username="ann", password="pw").code, DENIED)
        self.node.ctl("user", "add", "ann", "pw")
        self.assertEqual(self.connect().code, OK)
        self.assertEqual(self.connect(username="ann", password="pw").code, OK)
        for password in "pw", None:
            self.assertEqual(self.connect(username="eve", password=password).code, DENIED)
        self.check_revocation("strict_anonymous", {}, {"username": "eve"})

    def test_a_certificate_without_a_common_name_is_refused(self):
        ca = Authority(self.scene.directory / "ca")

        def tls(subject):
            files = ca.directory / "client.pem", ca.directory / "client.key"
            ca.openssl("req", "-x509", *P256, "-subj", subject, "-out", files[0], "-keyout", files[1],
                       "-CA", ca.cert, "-CAkey", ca.directory / "ca.key")
            context = ssl.create_default_context(cafile=ca.cert)
            context.check_hostname = False
            context.load_cert_chain(*files)
            return context

        cert, key = ca.issue("server")
        self.start(f"listener 1883\ncertfile {cert}\nkeyfile {key}\ncafile {ca.cert}\n"
                   "require_certificate true\nuse_identity_as_username true\n")
        named, nameless = tls("/CN=thing"), tls("/O=Example")
        for username in "ann", None:
            self.assertEqual(self.connect(tls=named, username=username).code, OK)
            self.assertEqual(self.connect(tls=nameless, username=username).code, DENIED)
        self.check_revocation("require_cert_auth", {"tls": named}, {"tls": nameless, "username": "ann"})

    def test_a_name_in_a_pattern_is_one_whole_level(self):
        acl = self.scene.directory / "acl"
        acl.write_text("pattern dev/%c/#\npattern home-%u/#\npattern all/#\npattern deny all/not-%u\n")
        self.start(f"{OPEN}plugin /lib/mosquitto_acl_file.so\nplugin_opt_acl_file {acl}\n")
        plain, nested = self.connect("c", username="ann"), self.connect("c/d")

        def allowed(client):
            topics = "dev/c/d/x", "home-ann/x", "home-%u/x", "all/not-ann", "all/not-%u"
            return [topic for topic in topics if client.puback_code(topic, "x") != DENIED]

        self.assertEqual(allowed(plain), ["dev/c/d/x"])
        self.assertEqual(allowed(nested), ["all/not-ann"])
        self.node.ctl("conf", "set", "acl_strict_patterns=off")
        eventually(lambda: "home-ann/x" in allowed(plain) and "dev/c/d/x" in allowed(nested), "the rules of 2.0 apply")


if __name__ == "__main__":
    main()
