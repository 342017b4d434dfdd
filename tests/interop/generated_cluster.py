"""The three nodes that `meshmq init` generates, on loopback addresses of one host."""

import ssl

from harness import BIN, PATIENCE, Node, eventually, wait_running
from mqtt_client import Client

ADDRESSES = ["127.0.0.1", "127.0.0.2", "127.0.0.3"]
PORT = 8883


class GeneratedNode(Node):
    def __init__(self, scene, host, folder):
        super().__init__(scene, host, f"meshmq@{folder.name}", None, {}, {})
        self.folder = folder
        scene.nodes.append(self)

    @property
    def address(self):
        return self.folder.name

    def command(self):
        return [BIN / "meshmq", "foreground", "--config", self.folder / "meshmq.conf", "--ports-file", self.ports_path]

    def ctl_command(self, cookie=None, node=None):
        return [BIN / "meshmq_ctl", "--config", self.folder / "meshmq.conf"]

    def open(self, client_id="", version=5, host=None, **options):
        context = ssl.create_default_context(cafile=self.folder.parent / "ca.pem")
        connection = self.host.connect(self.address, PORT, PATIENCE)
        client = Client(context.wrap_socket(connection, server_hostname=self.address), client_id, version, PATIENCE)
        self.scene.clients.append(client)
        return client


class GeneratedCluster:
    def __init__(self, scene, *options):
        self.host, out = scene.host(alone=True), scene.directory / "cluster"
        self.host.run([BIN / "meshmq", "init", "--hosts", ",".join(ADDRESSES), "--out", out, *options], PATIENCE)
        self.authority = out / "ca.pem"
        lines = (out / "passwords.txt").read_text().splitlines()
        self.passwords = dict(line.split("=", 1) for line in lines if "=" in line and not line.startswith("#"))
        self.nodes = [GeneratedNode(scene, self.host, out / address).launch() for address in ADDRESSES]
        self.wait_healthy()

    def wait_healthy(self):
        """As the manual's rolling upgrade does before it stops the next node."""
        wait_running(self.nodes)
        for node in self.nodes:
            eventually(lambda: node.ctl("status", "ready"), f"{node.name} is ready")
        alarms = lambda: self.nodes[0].ctl("alarms", "list", "activated").out  # noqa: E731
        eventually(lambda: "session_copies_missing" not in alarms(), "all sessions have their replicas")
