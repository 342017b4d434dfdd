"""Runs a deployment of tests/emqx5 unchanged, as a container would: mounted at EMQX_HOME, with the image's settings."""

import base64
import http.client
import json
import pathlib
import shutil

from harness import BIN, PATIENCE, Node, Output, SceneTest
from mqtt_client import Client
from rest_api import Answer
from websocket import WebSocket

ROOT = pathlib.Path(__file__).resolve().parents[3]
SAMPLES = ROOT / "tests/emqx5"
IMAGE_SETTINGS = ROOT / "packaging/docker/meshmq.conf"
# The default rules of EMQX allow more to 127.0.0.1.
ELSEWHERE = "127.0.0.77"
BAD_PASSWORD, NOT_AUTHORIZED, UNAVAILABLE = 0x86, 0x87, 0x88


def variables_of(path):
    lines = path.read_text().splitlines() if path.exists() else []
    return dict(line.split("=", 1) for line in lines if line)


class Emqx5Node(Node):
    """`config` is the argument of --config; `ip` is where the sample's listeners are."""

    config, ip = IMAGE_SETTINGS, "127.0.0.1"

    @property
    def home(self):
        return self.directory / "emqx"

    def options(self):
        words = [word for key, value in self.settings.items() for word in ("--set", f"{key}={value}")]
        return ["--config", self.config, "--data-dir", self.directory / "data", *words]

    def command(self):
        return [BIN / "meshmq", "foreground", *self.options(), "--ports-file", self.ports_path]

    def ctl_command(self, cookie=None, node=None):
        return [BIN / "meshmq_ctl", "--data-dir", self.directory / "data"]

    def check_config(self, *words):
        command = [BIN / "meshmq", "check-config", *(words or self.options())]
        done = self.host.run(command, timeout=PATIENCE * 2, check=False, env=self.scene.environment | self.environment)
        return Output(command, done.returncode, done.stdout, done.stderr)

    def tcp(self, port, source=ELSEWHERE):
        connection = self.host.socket()
        connection.settimeout(PATIENCE)
        try:
            connection.bind((source, 0))
            connection.connect((self.ip, port))
        except OSError:
            connection.close()
            raise
        return connection

    def listens(self, port):
        try:
            self.tcp(port).close()
        except ConnectionRefusedError:
            return False
        return True

    def open(self, client_id="", version=5, port=1883, source=ELSEWHERE, path=None):
        """With a `path`, over WebSocket."""
        connection = self.tcp(port, source)
        if path:
            connection = WebSocket(connection)
            connection.shake_hands(path=path)
        self.scene.clients.append(Client(connection, client_id, version, timeout=PATIENCE))
        return self.scene.clients[-1]

    def login(self, username=None, password=None, client_id=None, **where):
        """A connected client; its ID is the user name by default."""
        return self.open(client_id or username or "", **where).connect(username=username, password=password)

    def connack(self, username=None, password=None, client_id="tried", **where):
        client = self.open(client_id, **where)
        client.start_connect(username=username, password=password)
        code = client.wait_connack()
        client.drop()
        return code

    def request(self, method, path, body=None, login=None):
        """To port 18083. `login` is `key:secret` or a token."""
        connection = http.client.HTTPConnection(self.ip, 18083, timeout=PATIENCE)
        connection.sock = self.tcp(18083)
        headers = {"Content-Type": "application/json"}
        if login:
            basic = base64.b64encode(login.encode()).decode()
            headers["Authorization"] = f"Basic {basic}" if ":" in login else f"Bearer {login}"
        try:
            connection.request(method, path, None if body is None else json.dumps(body), headers)
            answer = connection.getresponse()
            return Answer(answer.status, answer.headers, answer.read().decode(errors="replace"))
        finally:
            connection.close()


class DeploymentTest(SceneTest):
    def deploy(self, number, variables="variables.env", host=None, settings=None, environment=None):
        """A node that is not started yet, with the sample of this number (None: no files)."""
        node = Emqx5Node(self.scene, host or self.scene.host(alone=True), "emqx", None, settings or {}, {})
        self.scene.nodes.append(node)
        if number is None:
            (node.home / "etc").mkdir(parents=True)
        else:
            shutil.copytree(next(SAMPLES.glob(f"{number:02}-*")), node.home / "etc")
        if (node.home / "etc/data").exists():
            (node.home / "etc/data").rename(node.home / "data")
        node.environment = {"EMQX_HOME": str(node.home)} | variables_of(node.home / "etc" / variables)
        node.environment |= environment or {}
        return node

    def assert_rights(self, client, publishes=(), subscribes=(), cannot_publish=(), cannot_subscribe=()):
        codes = {topic: client.puback_code(topic, "x") for topic in (*publishes, *cannot_publish)}
        self.assertEqual({topic for topic, code in codes.items() if code == NOT_AUTHORIZED}, set(cannot_publish))
        self.assertTrue(all(codes[topic] < 0x80 for topic in publishes), codes)
        codes = {one: client.try_subscribe(one, qos=1)[0] for one in (*subscribes, *cannot_subscribe)}
        self.assertEqual(codes, dict.fromkeys(subscribes, 1) | dict.fromkeys(cannot_subscribe, NOT_AUTHORIZED))
