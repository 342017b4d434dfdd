"""The retained wills of clean sessions survive a crash of all nodes."""

from harness import PATIENCE, SceneTest, eventually, main
from mqtt_client import Message


def connect(node, name, client_id=None):
    client = node.client(client_id or name, keepalive=0, will=Message(f"status/{name}", "offline", 1, True, False))
    client.publish(f"status/{name}", "online", 1, retain=True)
    return client


def has_stored(node, client_id):
    return any(f"will/{client_id}".encode() in file.read_bytes() for file in node.directory.rglob("store/*.log"))


class PowerCut(SceneTest):
    def test_only_dead_devices_go_offline(self):
        first, second = nodes = self.scene.cluster(2)
        connect(first, "left").disconnect()
        for name in "moved", "renamed", "unplugged":
            connect(first, name)
        eventually(lambda: has_stored(first, "unplugged"), "the wills on disk")
        for node in reversed(nodes):
            node.kill()
        for node in nodes:
            node.start()
        second.client("moved", keepalive=0)
        connect(second, "renamed", "another-id")
        watcher = second.client("watcher", keepalive=0)
        watcher.subscribe("status/#")
        self.assertEqual(watcher.receive_payloads(4), ["online"] * 4)
        self.assertEqual(watcher.receive(PATIENCE + 30).topic, "status/unplugged")
        self.assertEqual(watcher.drain(), [])


if __name__ == "__main__":
    main()
