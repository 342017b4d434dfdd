"""Offline queues on real nodes: eviction, expiry, disk space, and long queues that move and fail over."""

import json
import os
import pathlib
import re

from harness import SceneTest, eventually, eventually_equal, main

NO_LIMITS = {"zone.external.max_mqueue_len": 0}


def leave_session(node, topic_filter="q/#", client_id="device"):
    client = node.client(client_id, clean=False)
    client.subscribe(topic_filter, qos=1)
    client.disconnect()


def replica_of(node):
    shown = json.loads(node.ctl("--json", "clients", "show", "device").out)
    return (shown[0] if isinstance(shown, list) else shown)["copies_at"]


def numbered(first, end, size=0):
    return [f"{number} {os.urandom(size // 2).hex()}" for number in range(first, end)]


def numbers(payloads):
    return [int(payload.split()[0]) for payload in payloads]


def store_megabytes(node):
    files = list(node.directory.glob("**/sessions/store/*"))
    assert files
    return sum(path.stat().st_size for path in files) / 1e6


def peak_megabytes(node):
    return int(re.findall(r"VmHWM:\s*(\d+)", pathlib.Path(f"/proc/{node.process.pid}/status").read_text())[0]) / 1e3


def is_sanitized(node):
    """A sanitizer keeps freed memory."""
    program = (node.programs / "meshmq").read_bytes()
    return b"__asan_init" in program or b"__tsan_init" in program


class Limits(SceneTest):
    def test_qos0_is_evicted_first_and_an_acknowledged_message_raises_an_alarm(self):
        node = self.scene.node(settings={"zone.external.max_mqueue_len": 200}).start()
        leave_session(node)
        plant = node.client("plant")
        plant.publish_all("q/alarm", numbered(0, 150))
        plant.publish_all("q/reading", numbered(1000, 1300), qos=0)
        eventually_equal(lambda: node.metric("delivery.dropped.queue_full"), 250, "evictions")
        self.assertEqual(node.metric("messages.evicted.acknowledged"), 0)
        self.assertNotIn("messages_evicted", node.ctl("alarms", "list", "activated").out)
        plant.publish_all("q/alarm", numbered(150, 203))
        self.assertEqual(node.metric("messages.evicted.acknowledged"), 3)
        node.wait_log(r"evicted \d acknowledged .* client 'device' \(zone\.\*\.max_mqueue_len\)")
        self.assertIn("messages_evicted", node.ctl("alarms", "list", "activated").out)
        self.assertEqual(numbers(node.client("device", clean=False).receive_payloads(200)), list(range(3, 203)))

    def test_expired_messages_make_room_in_the_session_store(self):
        node = self.scene.node(settings={"node.session_store_max": "1MB"}).start()
        leave_session(node)
        plant = node.client("plant", version=5)
        for _ in range(150):
            plant.publish("q/old", "x" * 8000, 1, properties={"message_expiry": 3})
        eventually(lambda: node.metric("delivery.dropped.expired") > 100, "a sweep")
        eventually(lambda: plant.puback_code("q/new", "fresh") == 0, "room for a new message")

    def test_a_burst_of_qos0_waits_for_a_reader(self):
        node = self.scene.node().start()
        viewer = node.client("viewer")
        viewer.subscribe("pictures")
        camera = node.client("camera")
        camera.publish_all("pictures", numbered(0, 60, 300_000), qos=0)
        camera.ping()
        self.assertEqual(numbers(viewer.receive_payloads(60)), list(range(60)))


class LongQueues(SceneTest):
    def fill(self, node, first, end, size=50_000):
        node.client("plant").publish_all("q/t", numbered(first, end, size))

    def test_a_queue_fails_over_and_moves_in_pages_and_its_disk_space_returns(self):
        first, second, third = nodes = sorted(self.scene.cluster(3, settings=NO_LIMITS), key=lambda node: node.name)
        leave_session(first, "$share/g/q/#")
        eventually_equal(lambda: replica_of(first), second.name, "the replica")
        before = [peak_megabytes(node) for node in nodes]
        self.fill(first, 0, 3000)
        growth = [peak_megabytes(first) - before[0]]
        first.kill()
        second.wait_log(f"promoted 1 sessions of {first.name}", 120)
        device = third.open("device")
        device.timeout = 120
        device.connect(clean=False)
        self.assertEqual(numbers(device.receive_payloads(3000)), list(range(3000)))
        growth += [peak_megabytes(nodes[i]) - before[i] for i in (1, 2)]
        if not is_sanitized(third):
            self.assertLess(max(growth), 140, "a queue of 150 MB")
        eventually(lambda: store_megabytes(second) + store_megabytes(third) < 60, "disk space", 90)

    def test_a_queue_is_handed_over_while_it_grows_and_survives_a_kill(self):
        first, second = self.scene.cluster(2, settings=NO_LIMITS)
        leave_session(first)
        self.fill(first, 0, 400)
        first.process.terminate()
        self.fill(second, 400, 600, size=100)
        first.process.wait(120)
        second.kill()
        second.start()
        device = second.client("device", clean=False)
        self.assertEqual(list(dict.fromkeys(numbers(device.receive_payloads(600)))), list(range(600)))


if __name__ == "__main__":
    main()
