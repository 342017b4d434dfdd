"""Hook servers on real gRPC libraries, and what the tests of ExHook share."""

import json
import pathlib

from harness import PATIENCE, SceneTest, eventually
from requirements import need_system_module

HERE = pathlib.Path(__file__).resolve().parents[1]
GRPCIO = ["/usr/bin/python3", HERE / "hooks/server.py"]
GRPC_JS = ["node", HERE / "js/hook_server.cjs"]
V1_NAMES = {"OnClientAuthorize": "OnClientCheckAcl", "Takenover": "Takeovered", "int64 uptime": "string uptime"}
LOGIN = {"username": "ann", "password": "pw"}
NO_SUBSCRIBERS, NOT_AUTHORIZED, UNAVAILABLE, BUSY, REFUSED = 0x10, 0x87, 0x88, 0x89, 0x97


class HookServer:
    """Runs on a host of its own. `hooks` are names; message hooks get the filters `topics`."""

    def __init__(self, scene, program, hooks, topics=(), version=2, mark="!", options=None):
        self.scene, self.program, self.host = scene, program, scene.host()
        self.directory = scene.directory / f"hooks-{self.host.address}"
        self.directory.mkdir()
        proto = (HERE.parents[1] / "docs/integrate/exhook.proto").read_text().replace(".v2;", f".v{version};")
        for new, old in V1_NAMES.items() if version == 1 else ():
            proto = proto.replace(new, old)
        (self.directory / "exhook.proto").write_text(proto)
        self.address = f"{self.host.address}:9000"
        self.url = f"http://{self.address}"
        specs = [{"name": name, "topics": topics} for name in hooks.split()]
        self.settings = {"address": self.address, "hooks": specs, "mark": mark, "tls": [], "options": options or {}}

    def start(self):
        (self.directory / "calls").unlink(missing_ok=True)
        with open(self.directory / "calls", "a") as calls, open(self.directory / "errors", "a") as errors:
            command = [*self.program, json.dumps(self.settings)]
            self.process = self.scene.spawn(self.host, command, cwd=self.directory, stdout=calls, stderr=errors)
        self.wait_for("ready")
        return self

    def kill(self):
        self.process.kill()
        self.process.wait()

    def release(self):
        """Lets the handlers of `hold` respond."""
        (self.directory / "release").touch()

    def calls(self):
        return [json.loads(line) for line in (self.directory / "calls").read_text().split("\n")[:-1]]

    def seen(self, method):
        return [request for name, request in self.calls() if name == method]

    def wait_for(self, method, count=1):
        eventually(lambda: len(self.seen(method)) >= count, f"{count} calls of {method}")
        return self.seen(method)


def connack(node, **login):
    client = node.open("probe", 5)
    client.start_connect(**login)
    return client.wait_connack()


def wait_alarm(node, active):
    eventually(lambda: ("exhook/a" in node.ctl("alarms", "list", "activated").out) == active, f"alarm: {active}")


def subscriber(node, topic_filter="t/#", **options):
    client = node.client("reader", 5, **options)
    client.subscribe(topic_filter, qos=2)
    return client


class HookTest(SceneTest):
    program = GRPCIO

    @classmethod
    def setUpClass(cls):
        need_system_module("grpc, grpc_tools")

    def server(self, hooks, **options):
        return HookServer(self.scene, self.program, hooks, **options)

    def settings(self, server, more=None, **keys):
        """`keys` are those of the server, whose name is `a`."""
        own = {f"exhook.server.a.{key}": value for key, value in {"url": server.url, **keys}.items()}
        common = {"exhook.request_timeout": f"{PATIENCE}s", "dashboard.listener.http": "127.0.0.1:0"}
        return common | own | (more or {})

    def node(self, server, more=None, **keys):
        return self.scene.node(settings=self.settings(server, more, **keys)).start()
