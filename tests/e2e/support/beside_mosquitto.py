"""mosquitto and the translation of its configuration, side by side: what a client gets at every port.

What is different must have been said by the command, in the words that DIFFERENT has for it. Configurations name files
in DIR: certificates, `passwd` with ann and her password `secret`, and `acl`.
"""

import concurrent.futures
import functools
import os
import pathlib
import re
import shutil
import socket
import ssl
import subprocess
import tempfile

from harness import BIN, Failed, Node, SceneTest, eventually
from mqtt_client import Client, MqttError
from pki import Authority
from websocket import WebSocket

MOSQUITTO = shutil.which("mosquitto", path=os.environ.get("PATH", "") + ":/usr/sbin:/usr/local/sbin")
TLS = "certfile DIR/server.pem\nkeyfile DIR/server.key\ncafile DIR/ca/ca.pem\n"
ACL = "topic read public/#\nuser ann\ntopic readwrite #\ntopic deny secret/#\npattern write dev/%c/#\n"
LARGE = 2_000_000
# mosquitto sends 4 KB of it in a tenth of a second.
LARGE_BY_WEBSOCKET = 20_000
# For an answer that may never come.
WAIT = 5
# Where mosquitto has no WebSocket without subprotocol, it does not say so.
WAIT_WITHOUT_SUBPROTOCOL = 0.5
# What may be different, and the words by which the command says so.
DIFFERENT = (
    (r"subscribes to #$", "rejects a subscription that is broader than the ACL allows"),
    (r"large message$", "disconnects a client that exceeds the limit"),
    (r"message to \$SYS/x$", "topics that begin with \\$SYS remain inaccessible"),
    (r"", "`listener .*` denies all clients"),
    (r"a stranger|a guest", "applies it only if there is a `listener`"),
)


class Translated(Node):
    """A node with the translation as its only configuration."""

    def command(self):
        return [
            *(BIN / "meshmq", "foreground", "--data-dir", self.directory / "data"),
            *("--config", self.directory / "m.conf"),
            *("--set", f"node.name={self.name}", "--set", f"node.cookie={self.cookie}"),
            *("--ports-file", self.ports_path),
        ]


class Visitor:
    """What clients of one machine get from the broker there, port by port."""

    def __init__(self, test, host, address):
        self.test, self.host, self.address = test, host, address

    def dial(self, port):
        connection = self.host.socket(socket.AF_INET6 if ":" in self.address else socket.AF_INET)
        try:
            connection.settimeout(WAIT)
            connection.connect((self.address, port))
        except OSError:
            connection.close()
            raise
        return connection

    def connection(self, port, tls, certificate=False, path=None, protocol="mqtt"):
        connection = self.dial(port)
        if tls:
            context = ssl.create_default_context(cafile=self.test.files / "ca" / "ca.pem")
            context.check_hostname = False
            if certificate:
                context.load_cert_chain(self.test.files / "thing.pem", self.test.files / "thing.key")
            connection = context.wrap_socket(connection)
        if path is None:
            return connection
        upgraded = WebSocket(connection)
        if upgraded.shake_hands(path=path, protocol=protocol)[0] != 101:
            raise ConnectionError
        return upgraded

    def client(self, port, tls, username=None, password=None, client_id=None, **how):
        wait = WAIT_WITHOUT_SUBPROTOCOL if how.get("protocol", "mqtt") is None else WAIT
        client = Client(self.connection(port, tls, **how), client_id or f"c{port}", timeout=wait)
        self.test.scene.clients.append(client)
        return client.connect(username=username, password=password)

    def opens(self, port):
        try:
            self.dial(port).close()
        except OSError:
            return False
        return True

    def gets(self, port, tls, websocket):
        """By the words of what was tried."""
        how = {"path": "/"} if websocket else {}
        found = {}

        def attempt(what, action):
            try:
                found[what] = action()
            except (MqttError, OSError, ValueError, TypeError):
                found[what] = "refused"

        def enters(**who):
            return lambda: self.client(port, tls, **{**how, **who}) and "in"

        attempt("a stranger", enters())
        attempt("an unknown user", enters(username="eve", password="x"))
        attempt("a user", enters(username="ann", password="secret"))
        attempt("a user with another password", enters(username="ann", password="Secret"))
        attempt("a user without password", enters(username="ann"))
        if tls:
            attempt("a thing with its certificate", enters(certificate=True))
        if websocket:
            attempt("a browser at /mqtt", enters(path="/mqtt"))
            attempt("a browser at /x/y", enters(path="/x/y"))
            attempt("a browser without subprotocol", enters(protocol=None))
        guest = {"certificate": tls}
        for whose, who in (("a guest", guest), ("ann", {"username": "ann", "password": "secret", **guest})):
            who = {**how, **{key: value for key, value in who.items() if value}}
            for topic in ("public/x", "secret/x", f"dev/c{port}", "users/ann/x", "$SYS/x"):
                echo = functools.partial(self.echo, port, tls, topic, b"hi", who)
                attempt(f"{whose}'s message to {topic}", echo)
            large = b"x" * (LARGE_BY_WEBSOCKET if websocket else LARGE)
            attempt(f"{whose}'s large message", functools.partial(self.echo, port, tls, "public/large", large, who))
            attempt(f"{whose} subscribes to #", functools.partial(self.subscribes, port, tls, who))
        return found

    def subscribes(self, port, tls, who):
        return "yes" if self.client(port, tls, **who).try_subscribe("#")[0] < 128 else "refused"

    def echo(self, port, tls, topic, payload, who):
        # Others look at other ports.
        topic = f"{topic}/{port}"
        client = self.client(port, tls, **who)
        if client.try_subscribe(topic)[0] >= 128:
            return "nothing comes"
        client.publish(topic, payload)
        client.ping()
        client.ping()
        return "comes back" if [message.payload for message in client.messages] == [payload] else "nothing comes"


class SideBySide(SceneTest):
    """A test for each configuration that `add` is given."""

    @classmethod
    def setUpClass(cls):
        if MOSQUITTO is None:
            cls.skipTest(cls, "mosquitto is not installed")
        cls.files = pathlib.Path(tempfile.mkdtemp(prefix="meshmq-mosquitto-"))
        (cls.files / "conf.d").mkdir()
        authority = Authority(cls.files / "ca")
        for name in ("server", "thing"):
            certificate, key = authority.issue(name)
            shutil.copy(certificate, cls.files / f"{name}.pem")
            shutil.copy(key, cls.files / f"{name}.key")
        subprocess.run(["openssl", "rehash", cls.files / "ca"], check=True, capture_output=True)
        subprocess.run(["mosquitto_passwd", "-c", "-b", cls.files / "passwd", "ann", "secret"], check=True)
        (cls.files / "acl").write_text(ACL)

    @classmethod
    def tearDownClass(cls):
        shutil.rmtree(cls.files)

    @classmethod
    def add(cls, configurations):
        for name, text in configurations.items():
            setattr(cls, f"test_{name}", lambda self, name=name, text=text: self.compare(name, text))

    def compare(self, name, text):
        conf = self.files / f"{name}.conf"
        conf.write_text(text.replace("DIR", str(self.files)) + "user root\n")
        there, here = self.scene.host(), self.scene.host()
        mosquitto = self.scene.spawn(there, [MOSQUITTO, "-c", conf], stdout=subprocess.DEVNULL)
        done = here.run([BIN / "meshmq", "check-config", "--from-mosquitto", conf], check=False)
        said = done.stderr
        self.assertEqual(done.returncode, int("!!!! " in said), f"{name}: {said}")
        # Both brokers have the same files.
        node = self.start(here, done.stdout.replace("/m.sock", "/node.sock"))
        if "to import its users" in said:
            node.ctl("data", "import", self.files / "passwd")
        named = re.findall(r"^(?:listener|port) (\d+)", text, re.MULTILINE)
        ports = sorted({int(port) for port in named if port != "0"}) or [1883]
        self.wait_open(there, ports, mosquitto)
        # Both brokers at all their ports at once: they mostly wait.
        visits = [visit for port in ports for visit in self.visits(port, [there, here], text)]
        with concurrent.futures.ThreadPoolExecutor(len(visits)) as pool:
            seen = list(pool.map(lambda visit: visit(), visits))
        for port, *both in zip(ports, seen[::2], seen[1::2]):
            self.check(port, both, said)

    def start(self, host, translation):
        node = Translated(self.scene, host, f"meshmq@{host.address}", "e2e-cookie", {}, {})
        self.scene.nodes.append(node)
        (node.directory / "m.conf").write_text(translation)
        return node.start()

    def visits(self, port, hosts, text):
        """What looks at the port in mosquitto and here, from the first place from which it is open."""
        first = None
        part = re.search(rf"^(?:listener|port) {port}\b.*\n(?:(?!listener ).*\n)*", text, re.MULTILINE)
        own = part.group() if part else ""
        how = {"tls": "certfile" in own, "websocket": "protocol websockets" in own}
        for where in ("127.0.0.1", "::1", "network"):
            addresses = [host.address if where == "network" else where for host in hosts]
            visitors = [Visitor(self, host, one) for host, one in zip(hosts, addresses)]
            opens = [visitor.opens(port) for visitor in visitors]
            all_there = how["websocket"] and re.match(r"listener \d+ \S", own)
            if not all_there:
                self.assertEqual(opens[1], opens[0], f"port {port} at {where}: here and in mosquitto")
            if opens[1] and first is None:
                first = [functools.partial(visitor.gets, port, **how) for visitor in visitors]
        self.assertIsNotNone(first, f"nobody listens on {port}")
        return first

    def wait_open(self, there, ports, mosquitto):
        def listens():
            if mosquitto.poll() is not None:
                self.fail(f"mosquitto does not start: {mosquitto.args}")
            listening = there.run(["ss", "-ltnH"]).stdout
            return all(f":{port} " in listening for port in ports)

        eventually(listens, f"mosquitto listens on {ports}")

    def check(self, port, seen, said):
        def is_said(what):
            return any(re.search(kind, what) and re.search(words, said) for kind, words in DIFFERENT)

        wrong = [
            f"{what}: {there} in mosquitto, {seen[1][what]} here"
            for what, there in seen[0].items()
            if there != seen[1][what] and what != "a browser without subprotocol" and not is_said(what)
        ]
        if wrong:
            raise Failed(f"port {port}:\n" + "\n".join(wrong) + f"\n{said}")
