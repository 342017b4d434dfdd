"""A cluster that 0.2.0 left with rules, sink backlogs, a bridge and zones opens whole (samples/README.md)."""

import unittest.mock

from upgrades import test_earlier_data
from harness import SceneTest, eventually_equal, main
from support.sink_servers import WebServer
from durability.test_history import start_together

SETTINGS = {
    "cluster.start_wait": "3s",
    "listener.tcp.external.zone": "plant",
    "zone.plant.mountpoint": "plant/",
    "zone.plant.max_mqueue_len": 0,
    "listener.tcp.plain": "127.0.0.1:0",
}
RESUME = {"version": 5, "clean": False, "properties": {"session_expiry": 0xFFFFFFFF}}


def counting(end):
    return [str(number) for number in range(end)]


class IntegrationsSample(SceneTest):
    unpack = test_earlier_data.Samples.unpack

    def start_destinations(self, host):
        self.webhook = WebServer(host)
        with unittest.mock.patch("support.web_service.PORT", 24080):
            self.webhook.start()
        self.addCleanup(self.webhook.stop)
        remote = self.scene.node(host, "remote@127.0.0.1", settings={"listener.tcp.external": "127.0.0.1:21009"})
        self.behind_bridge = remote.start().client("reader")
        self.behind_bridge.subscribe("site/up/#", qos=1)

    def records_by_path(self):
        records = {}
        for path, body in dict.fromkeys((request.path, request.body) for request in self.webhook.accepted()):
            records.setdefault(path, []).append(body.decode())
        return records

    def assert_whole(self, *names):
        host = self.scene.host(alone=True)
        self.start_destinations(host)
        nodes = [self.scene.node(host, f"{name}@127.0.0.1", "relcookie", SETTINGS) for name in names]
        start_together([self.unpack(node, "integrations-0.2.0", name) for node, name in zip(nodes, names)])
        backlog = {f"/{api}/sender{number}": counting(50) for api in ("four", "five") for number in range(8)}
        eventually_equal(self.records_by_path, backlog, "the webhooks' backlogs", seconds=90)
        self.assertEqual(self.behind_bridge.receive_payloads(150), counting(150))
        for number in (1, 2, 3):
            self.assertEqual(nodes[-1].client(f"zoned{number}", **RESUME).receive_payloads(1500), counting(1500))
        self.assert_tables(nodes[-1])

    def assert_tables(self, node):
        node.ports["listener.tcp.external"] = node.ports["listener.tcp.plain"]
        node.ctl("conf", "set", "allow_anonymous=false")
        for user in ("salted", "derived", "blowfish", "ann"):
            client = node.client(user, username=user, password=f"{user}-secret")
        self.assertEqual(client.try_subscribe("closed/a", "room/bob", "room/ann", "sample/bytes"), [0x80, 0x80, 0, 0])
        self.assertEqual(client.receive().payload, bytes(range(256)))
        for table, row in {"rules": "dialect5", "banned": "^barred-", "mgmt": "graphs", "delayed": "later/far"}.items():
            self.assertIn(row, node.ctl(table, "list").out)

    def test_all_nodes(self):
        self.assert_whole("n1", "n2", "n3")

    def test_from_the_replicas_of_a_missing_node(self):
        self.assert_whole("n2", "n3")


if __name__ == "__main__":
    main()
