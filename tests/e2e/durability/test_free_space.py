"""Backlogs on a small disk: the longest are refused while there is room, and space and service return."""

import contextlib
import json
import os
import shutil
import subprocess

from harness import SceneTest, eventually, main, wait_running
from mqtt_client import MqttError
from support.health import not_ready, wait_alarm, wait_no_alarm
from support.queue_checks import consumer
from support.web_service import PORT, WebService

ALARM = "session_store_full"
MB = 1 << 20
UNLIMITED = {"zone.external.max_mqueue_len": 0}


class Volumes(SceneTest):
    def start(self, *megabytes, settings=None):
        """A cluster with a volume of each size, and an offline device on its first node."""
        nodes = [self.scene.node(settings=settings) for _ in megabytes]
        for node, size in zip(nodes, megabytes):
            node.data = node.directory / "data"
            node.data.mkdir()
            if subprocess.run(["mount", "-t", "tmpfs", "-o", f"size={size}m", "tmpfs", node.data]).returncode:
                self.skipTest("no right to mount")
            self.mounted.append(node)
            node.start()
        for node in nodes[1:]:
            node.ctl("cluster", "join", nodes[0].name)
        wait_running(nodes)
        consumer(nodes[0], "device", "commands", clean=False).disconnect()
        self.publisher = nodes[-1].client("publisher", version=5, keepalive=0)
        self.nodes = nodes
        # A store allocates its reserve after its first write, and would compete with the test for space.
        for reserve in [node.data / name for node in nodes for name in ("reserve", "sessions/reserve")]:
            eventually(lambda: reserve.exists() and reserve.stat().st_size != 0, str(reserve))
        return nodes

    def setUp(self):
        super().setUp()
        self.mounted = []

    def tearDown(self):
        for node in self.mounted:
            node.kill()
            subprocess.run(["umount", "-l", node.data], check=False)
        super().tearDown()

    def fill(self):
        """Publishes until a message is refused, and returns the number of those before it."""
        filler = os.urandom(100_000).hex()
        for count in range(3000):
            if self.publisher.puback_code("jobs/a", f"{count} {filler}") == 0x97:
                break
        self.assertIn(count, range(80, 2999))
        self.assertEqual(self.publisher.puback_code("commands", "other traffic goes on"), 0)
        for node in self.nodes:
            self.assertEqual(not_ready(node), "")
            self.assertNotIn("Changes are not durable", node.log())
        return count

    def expect_named(self, backlog):
        eventually(lambda: any(f"are rejected: {backlog}" in node.log() for node in self.nodes), "the alarm")

    def expect_messages(self, client, count):
        self.assertEqual([int(client.receive().payload.split()[0]) for _ in range(count)], list(range(count)))

    def expect_recovery(self):
        for node in self.nodes:
            wait_no_alarm(node, ALARM)
            store = node.data / "sessions" / "store"
            size = lambda: int(subprocess.run(["du", "-sb", store], capture_output=True).stdout.split()[0])
            eventually(lambda: size() < 25 * MB, f"the space on {node.name}")
        eventually(lambda: self.publisher.puback_code("jobs/a", "0 again") < 0x80, "a publish is accepted")

    def take_space(self, node, leave):
        with open(node.data / "filler", "wb", buffering=0) as filler, contextlib.suppress(OSError):
            while shutil.disk_usage(node.data).free > leave:
                filler.write(bytes(MB))

    def resume(self, node, client_id):
        def connect():
            with contextlib.suppress(MqttError):  # refused while its queue is being promoted
                return node.client(client_id, clean=False)

        return eventually(connect, "the session", 180)


class SmallDisk(Volumes):
    def queue_is_drained(self, *megabytes):
        node = self.start(*megabytes)[0]
        node.ctl("queues", "create", "jobs", "jobs/#")
        count = self.fill()
        self.expect_named("queue 'jobs'")
        self.expect_messages(consumer(node, "worker"), count)
        self.expect_recovery()

    def sink_catches_up(self, *megabytes):
        node = self.start(*megabytes)[0]
        service = WebService(self.scene.host(), lambda request: (200,))
        self.addCleanup(service.stop)
        config = json.dumps({"url": f"http://{service.host.address}:{PORT}"})
        node.ctl("resources", "create", "web_hook", "-i", "hook", "-c", config)
        params = {"$resource": "hook", "body": '{"p": "${payload}"}'}
        action = json.dumps([{"name": "data_to_webserver", "params": params}])
        node.ctl("rules", "create", 'SELECT payload FROM "jobs/#"', action)
        count = self.fill()
        self.expect_named("sink 'hook'")
        service.start()
        numbers = lambda: {int(params["p"][:9].split()[0]) for params in service.asked("/") if params}
        eventually(lambda: numbers() == set(range(count)), "all records", 180)
        self.expect_recovery()

    def test_a_queue_on_one_node(self):
        self.queue_is_drained(260)

    def test_a_queue_on_three_nodes(self):
        self.queue_is_drained(260, 260, 260)

    def test_a_sink_on_one_node(self):
        self.sink_catches_up(230)

    def test_a_sink_on_three_nodes(self):
        self.sink_catches_up(230, 230, 230)

    def test_deleting_a_queue_frees_a_completely_full_disk(self):
        (node,) = self.start(260)
        node.ctl("queues", "create", "jobs", "jobs/#")
        self.fill()
        self.take_space(node, 0)
        node.ctl("queues", "delete", "jobs")
        self.expect_recovery()

    def test_a_connected_client_that_acknowledges_nothing(self):
        (node,) = self.start(260, settings=UNLIMITED)
        stuck = consumer(node, "backend", "jobs/#", acknowledges=False, clean=False, keepalive=0)
        count = self.fill()
        self.expect_named("client 'backend'")
        stuck.drop()
        self.expect_messages(node.client("backend", clean=False), count)
        self.expect_recovery()

    def test_a_node_starts_on_a_completely_full_disk(self):
        (node,) = self.start(260, settings=UNLIMITED)
        consumer(node, "backend", "jobs/#", clean=False).disconnect()
        count = self.fill()
        node.kill()
        self.take_space(node, 0)
        self.expect_messages(node.start().client("backend", clean=False), count)

    def test_a_short_replica_node_makes_the_primary_refuse_until_its_volume_grows(self):
        primary, *others = self.start(900, 260, 260, settings=UNLIMITED)
        consumer(primary, "backend", "jobs/#", clean=False).disconnect()
        count = self.fill()
        for node in others:
            self.take_space(node, 20 * MB)
        # A flush may have ended the first shortage, and an idle node measures its space only when it writes.
        self.publisher.puback_code("commands", "to be replicated")
        self.assertRegex(wait_alarm(primary, ALARM), "of the replica node .*client 'backend'")
        for node in others:
            subprocess.run(["mount", "-o", "remount,size=900m", node.data], check=True)
        wait_no_alarm(primary, ALARM)
        primary.kill()
        self.expect_messages(self.resume(others[0], "backend"), count)


if __name__ == "__main__":
    main()
