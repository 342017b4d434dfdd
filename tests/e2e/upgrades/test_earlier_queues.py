"""A cluster that 0.3.0 left with queues, packed sessions, dead letters and tokens opens whole (samples/README.md)."""

import json
import unittest.mock

from durability.test_history import start_together
from harness import SceneTest, eventually, eventually_equal, main
from operating.test_operations import SETTINGS as API, api_of
from support.queue_checks import consumer, ctl_json, wait_queue, work_off
from support.sink_servers import WebServer
from upgrades import test_earlier_data
from upgrades.test_earlier_integrations import RESUME

SETTINGS = API | {
    "cluster.start_wait": "3s",
    "cluster.autoclean": 0,
    "listener.tcp.plant": "127.0.0.1:0",
    "listener.tcp.plant.zone": "plant",
    "zone.plant.mountpoint": "%u/",
}


def numbered(name, end, first=0):
    return [f"{name}:{number}" for number in range(first, end)]


def resume(node, client_id, **options):
    """A client is refused while its session fails over."""

    def attempt():
        client = node.open(client_id, 5)
        client.start_connect(clean=False, properties=RESUME["properties"], **options)
        return client.wait_connack() == 0 and client

    return eventually(attempt, f"{client_id} is accepted")


class QueuesSample(SceneTest):
    unpack = test_earlier_data.Samples.unpack

    def assert_whole(self, *names):
        host = self.scene.host(alone=True)
        webhook = WebServer(host)
        with unittest.mock.patch("support.web_service.PORT", 24080):
            webhook.start()
        self.addCleanup(webhook.stop)
        nodes = [self.scene.node(host, f"{name}@127.0.0.1", "relcookie", SETTINGS) for name in names]
        start_together([self.unpack(node, "queues-0.3.0", name) for node, name in zip(nodes, names)])
        self.assert_definitions(nodes[0])
        self.assert_tokens(nodes[0])
        self.assert_queues(nodes[0])
        self.assert_sinks(nodes[0], webhook)
        self.assert_sessions(nodes[0])

    def assert_definitions(self, node):
        self.assertEqual({one["name"] for one in ctl_json(node, "queues", "list")}, {"jobs", "small", "again", "keyed"})
        self.assertIn("feeder", node.ctl("mgmt", "list").out)
        ann = node.client("ann", username="ann", password="ann-secret")
        self.assertEqual(ann.try_subscribe("$queue/jobs", "$aws/things/1"), [0x80, 0])
        self.assertEqual(ann.receive().payload, bytes(range(256)))

    def assert_tokens(self, node):
        tokens, api = json.loads((node.directory / "tokens.json").read_text()), api_of(node)
        status = lambda name: api.raw("GET", "/api/v4/apps", headers={"Authorization": f"Bearer {tokens[name]}"}).status
        self.assertEqual([status(name) for name in ("operator", "observer", "revoked")], [200, 403, 401])

    def assert_queues(self, node):
        wait_queue(node, messages=1490, dead_letters=4)
        jobs = numbered(0, 500, 10) + numbered(1, 500) + numbered(2, 500)
        backlogs = {"jobs": jobs, "small": numbered("small", 5), "again": ["kept"], "keyed": ["kept"]}
        for name, backlog in backlogs.items():
            self.assertCountEqual(work_off([consumer(node, name, f"$queue/{name}")], backlog)[0], backlog)

    def assert_sinks(self, node, webhook):
        def written():
            node.ctl("sinks", "replay", "picky", code=None)
            return {body.decode() for body in webhook.stored()}

        records = {*numbered("odd", 5), *(record for device in range(3) for record in numbered(device, 40))}
        eventually_equal(written, records, "the backlog and the dead letters", seconds=90)

    def assert_sessions(self, node):
        for number in (1, 2, 3):
            for name, first in (("reader", 70), ("twin", 0)):
                news = numbered("news", 1100, first)
                self.assertEqual(resume(node, f"{name}{number}").receive_payloads(len(news)), news)
        node.ports["listener.tcp.external"] = node.ports["listener.tcp.plant"]
        self.assertEqual(resume(node, "tenant3", username="north").receive().payload, bytes(range(256)) * 300)

    def test_all_nodes(self):
        self.assert_whole("n1", "n2", "n3")

    def test_from_the_replicas_of_a_missing_node(self):
        self.assert_whole("n1", "n2")

    def test_the_export(self):
        export = self.unpack(self.scene.node(), "queues-0.3.0", "n1").directory / "export.json"
        node = self.scene.node().start()
        node.ctl("data", "import", str(export))
        eventually(lambda: "keyed" in node.ctl("queues", "list").out, "the queue of the imported settings")
        self.assert_definitions(node)


if __name__ == "__main__":
    main()
