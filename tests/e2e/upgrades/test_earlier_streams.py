"""The streams, suspensions, bindings and wills of 0.5.0 open whole, and so does its backup (samples/README.md)."""

import json
import shutil
import unittest.mock

from durability.test_history import start_together
from harness import SceneTest, eventually, eventually_equal, main
from support.queue_checks import ctl_json
from support.sink_servers import WebServer
from support.stream_checks import reader, stamped, stats
from upgrades import test_earlier_data
from upgrades.test_earlier_queues import numbered, resume
from upgrades.test_pins import meshmq

SAMPLE = "streams-0.5.0"
NAMES = ("n1", "n2", "n3")
SETTINGS = {"cluster.start_wait": "3s", "cluster.autoclean": 0}
ANN, BOB = ({"username": name, "password": f"{name}-secret"} for name in ("ann", "bob"))
NOT_AUTHORIZED = 0x87


def connack(node, client_id, **login):
    client = node.open(client_id, 5)
    client.start_connect(clean=False, **login)
    return client.wait_connack()


class StreamsSample(SceneTest):
    unpack = test_earlier_data.Samples.unpack

    def setUp(self):
        super().setUp()
        self.host = self.scene.host(alone=True)
        self.web = WebServer(self.host)
        with unittest.mock.patch("support.web_service.PORT", 24080):
            self.web.start()
        self.addCleanup(self.web.stop)

    def sample(self, name, directory=None):
        node = self.scene.node(self.host, f"{name}@127.0.0.1", "relcookie", SETTINGS)
        return self.unpack(node, SAMPLE, directory or name)

    def restored(self, name, *options):
        node = self.sample(name, "n1")
        shutil.rmtree(node.directory / "data")
        done = meshmq(node, "restore", node.directory / "backup", *options)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return node

    def assert_streams(self, node):
        def history(name, count):
            stats(node, name)
            return stamped(reader(node, f"$stream/{name}@earliest", **BOB), count)

        recorded = json.loads((node.directory / "recorded.json").read_text())
        for name in ("log", "capped"):
            expected = [(int(properties["ts"]), payload) for _, payload, properties in recorded[name]]
            self.assertEqual(history(name, len(expected)), expected)
        self.assertEqual(len(history("keyed", 1)[0][1].encode()), 76_800)
        self.assertEqual(history("again", 1)[0][1], "second")
        node.ctl("streams", "show", "gone", code=1)

    def assert_sessions(self, node):
        for name in ("desk1", "desk2", "desk3", "moved"):
            eventually_equal(lambda: connack(node, name, **BOB), NOT_AUTHORIZED, f"the binding of {name}")
            self.assertEqual(resume(node, name, **ANN).receive_payloads(1), ["memo"])
        self.assertEqual(resume(node, "probe", **ANN).try_subscribe("secret/#"), [NOT_AUTHORIZED])
        node.ctl("conf", "acl", "set", "{allow, all}.")
        for name in ("held1", "held2", "held3"):
            self.assertCountEqual(resume(node, name, **ANN).receive_payloads(21), [*numbered("secret", 20), "open"])

    def assert_wills(self, node, numbers):
        def status(number):
            return reader(node, f"status/{number}", **BOB).receive_payloads(1)

        for number in numbers:
            eventually_equal(lambda: status(number), ["offline"], f"the will of meter{number}", seconds=90)

    def assert_sink_and_queue(self, node):
        def written():
            return list(dict.fromkeys(one.body.decode() for one in self.web.accepted() if "stuck" in one.path))

        eventually_equal(written, numbered("stuck", 30), "the parked records", seconds=90)
        eventually(lambda: "skipped" in node.ctl("sinks", "dead-letters", "partly").out, "the skipped record")
        self.assertEqual(ctl_json(node, "queues", "show", "jobs")["clean_returns"], 3)

    def assert_whole(self, nodes, meters=(1, 2, 3)):
        start_together(nodes)
        self.assert_streams(nodes[-1])
        self.assert_sessions(nodes[-1])
        self.assert_wills(nodes[-1], meters)
        self.assert_sink_and_queue(nodes[-1])
        self.assertNotIn("is pinned", nodes[-1].log())

    def test_all_nodes(self):
        self.assert_whole([self.sample(name) for name in NAMES])

    def test_from_the_replicas_of_a_missing_node(self):
        self.assert_whole([self.sample("n2"), self.sample("n3")], meters=(2, 3))

    def test_the_backup_under_new_names(self):
        renames = [f"--rename={name}@127.0.0.1=new-{name}@127.0.0.1" for name in NAMES]
        self.assert_whole([self.restored(f"new-{name}", *renames) for name in NAMES])

    def test_the_release_supports_its_own_sample(self):
        done = meshmq(self.sample("n1"), "downgrade", "--to", "0.5.0")
        self.assertEqual(done.returncode, 0, done.stderr)


if __name__ == "__main__":
    main()
