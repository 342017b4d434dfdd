"""The session store in segments: promotion in place, reuse of replicas, and conversion between formats."""

import os
import pathlib
import re
import signal
import subprocess

from harness import BIN, PATIENCE, SceneTest, eventually, main, wait_running
from durability.test_failover_store import SERVER_BUSY, leave_sessions, wait_for_replica
from durability.test_history import start_together

SETTINGS = {"node.workers": 2, "zone.external.max_mqueue_len": 0}


def random_payloads(count, size):
    return [os.urandom(size // 2).hex() for _ in range(count)]


def bytes_logged(node):
    """What the journal's thread has written, which excludes flushes and compactions."""
    tasks = sorted(pathlib.Path(f"/proc/{node.process.pid}/task").iterdir(), key=lambda task: int(task.name))
    writer = next(task for task in tasks if (task / "comm").read_text() == "journal-writer\n")
    return int(re.search(r"wchar: (\d+)", (writer / "io").read_text())[1])


def bytes_received(node):
    lines = pathlib.Path(f"/proc/{node.process.pid}/net/dev").read_text().splitlines()[2:]
    return sum(int(line.split()[1]) for line in lines if line.split()[0] != "lo:")


def downgrade(node):
    return [BIN / "meshmq", "downgrade", "--data-dir", node.directory / "data"]


class Segments(SceneTest):
    def cluster(self, count, settings=None):
        return sorted(self.scene.cluster(count, settings=SETTINGS | (settings or {})), key=lambda node: node.name)

    def fill(self, primary, replica):
        payloads = random_payloads(300, 40_000)
        leave_sessions(primary, ["archive"], "bulk")
        primary.client("publisher").publish_all("bulk", payloads)
        wait_for_replica(primary, replica, "archive")
        primary.ctl("cluster", "verify")  # it waits for the replica's disk
        return payloads

    def test_a_promotion_does_not_write_the_messages_again(self):
        primary, replica = self.cluster(2, {"cluster.start_wait": "1s"})
        payloads = self.fill(primary, replica)
        before = bytes_logged(replica)
        primary.kill()
        replica.wait_log("promoted 1 sessions")
        self.assertLess(bytes_logged(replica) - before, 1_000_000)
        leave_sessions(replica, ["commits the end of the promotion"], "t")
        replica.kill()
        self.assertTrue(replica.start().client("archive", clean=False).receive_payloads(300) == payloads)

    def test_a_restarted_primary_sends_only_what_has_changed(self):
        primary, replica = nodes = self.cluster(2)
        payloads = self.fill(primary, replica)
        before = bytes_received(replica)
        primary.process.send_signal(signal.SIGSTOP)
        replica.kill()
        primary.kill()
        start_together(nodes)
        wait_for_replica(primary, replica, "archive")
        self.assertLess(bytes_received(replica) - before, 5_000_000)
        primary.ctl("cluster", "verify")
        primary.kill()
        self.assertTrue(replica.client("archive", clean=False).receive_payloads(300) == payloads)

    def test_a_handover_sends_a_broadcast_once(self):
        leaving, staying = self.cluster(2, {"cluster.session_copies": 0})
        devices, payloads = [f"device{number}" for number in range(30)], random_payloads(20, 10_000)
        leave_sessions(leaving, devices, "all")
        leaving.client("publisher").publish_all("all", payloads)
        before = bytes_received(staying)
        leaving.stop()
        self.assertLess(bytes_received(staying) - before, 1_500_000)
        for device in devices:
            self.assertTrue(staying.client(device, clean=False).receive_payloads(20) == payloads)

    def test_no_session_is_denied_after_a_restart_without_its_node(self):
        settings = {"cluster.start_wait": "1s", "cluster.handover_wait": "1ms", "cluster.dead_node_wills": "10m"}
        primary, replica, third = nodes = self.cluster(3, settings)
        leave_sessions(primary, ["device"], "t")
        wait_for_replica(primary, replica, "device")
        third.stop()
        replica.stop()
        primary.client("publisher").publish("t", "queued", qos=1)
        primary.stop()
        start_together([replica, third])
        wait_running([replica, third], [primary])
        self.assertFalse(third.client("newcomer", clean=False).session_present)
        device = third.open("device", version=5)
        device.timeout = 60
        device.connect(clean=False, expect=SERVER_BUSY)
        primary.start()
        wait_running(nodes)
        device = third.client("device", clean=False)
        self.assertEqual((device.session_present, device.receive_payloads(1)), (True, ["queued"]))

    def test_a_conversion_that_is_killed_loses_nothing(self):
        node = self.scene.node(settings=SETTINGS).start()
        payloads = random_payloads(3000, 3000)
        leave_sessions(node, ["archive"], "bulk")
        node.client("publisher").publish_all("bulk", payloads)
        self.assertEqual(subprocess.run(downgrade(node), capture_output=True).returncode, 1, "the node is running")
        node.kill()
        store = node.directory / "data/sessions/store"
        logs = set(store.glob("*.log"))
        conversion = self.scene.spawn(node.host, downgrade(node))
        eventually(lambda: set(store.glob("*.log")) - logs, "the store is open")
        conversion.kill()
        conversion.wait()
        subprocess.run(downgrade(node), check=True, capture_output=True, timeout=PATIENCE)
        # Each commit packs a portion of the rows again.
        node.start().client("publisher").publish("bulk", "last", qos=1)
        node.kill()
        self.assertTrue(node.start().client("archive", clean=False).receive_payloads(3001) == [*payloads, "last"])


if __name__ == "__main__":
    main()
