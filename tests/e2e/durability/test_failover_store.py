"""What a failover copies, whom it keeps waiting, and where the sessions are afterwards."""

import json
import signal
import subprocess

from harness import SceneTest, eventually, eventually_equal, main, wait_running
from durability.test_durable import gauge

# While the file exists, a node cannot write a segment of its own messages, which only the archive fills.
HANGING_WRITE = """
#define _GNU_SOURCE
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>
ssize_t write(int fd, const void *data, size_t size) {
  if (memmem(data, size, "\\360\\3\\0\\0\\0\\0\\0\\0", 8) && lseek(fd, 0, SEEK_CUR) >= 0)
    while (access(getenv("HANG_WHILE"), F_OK) == 0) usleep(20000);
  return syscall(SYS_write, fd, data, size);
}
"""
SERVER_BUSY = 0x89


def leave_sessions(node, client_ids, topic):
    for client_id in client_ids:
        client = node.client(client_id, clean=False)
        client.subscribe(topic, qos=1)
        client.disconnect()


def wait_for_replica(primary, replica, client_id):
    def replica_node():
        shown = json.loads(primary.ctl("--json", "clients", "show", client_id).out)
        return (shown[0] if isinstance(shown, list) else shown)["copies_at"]

    eventually_equal(replica_node, replica.name, "the replica")


def stat(node, name):
    return json.loads(node.ctl("--json", "broker", "stats").out)[name]


class FailoverStore(SceneTest):
    def cluster(self, count, settings=None, **options):
        nodes = self.scene.cluster(count, settings={"node.workers": 1, **(settings or {})}, **options)
        return sorted(nodes, key=lambda node: node.name)

    def test_only_the_owner_of_a_long_queue_waits_for_its_copy_and_is_never_denied_its_session(self):
        shim, hang = self.scene.directory / "write.so", self.scene.directory / "hang"
        subprocess.run(["cc", "-shared", "-fPIC", "-xc", "-o", shim, "-"], input=HANGING_WRITE, text=True, check=True)
        hooks = {"LD_PRELOAD": str(shim), "HANG_WHILE": str(hang), "ASAN_OPTIONS": "verify_asan_link_order=0"}
        settings = {"cluster.disk_stall_timeout": 0, "zone.external.max_mqueue_len": 0}
        primary, replica, third = self.cluster(3, settings, environment=hooks)
        leave_sessions(primary, ["archive"], "bulk")
        leave_sessions(primary, ["device"], "command")
        bulk = [f"{number} " + "ARCHIVE" * 15_000 for number in range(100)]
        publisher = primary.client("publisher")
        publisher.publish_all("bulk", bulk)
        publisher.publish("command", "reboot", qos=1)
        wait_for_replica(primary, replica, "device")
        primary.ctl("cluster", "verify")  # it reads the replica from its disk
        hang.touch()
        primary.kill()

        self.assertEqual(replica.client("device", clean=False).receive_payloads(1), ["reboot"])
        third.client("newcomer", clean=False)
        archive = third.open("archive", version=5)
        archive.timeout = 60
        archive.connect(clean=False, expect=SERVER_BUSY)
        hang.unlink()
        replica.wait_log("promoted 2 sessions")
        self.assertEqual(replica.client("archive", clean=False).receive_payloads(len(bulk)), bulk)

    def test_a_broadcast_is_stored_once_after_a_failover_and_a_handover(self):
        primary, replica, third = self.cluster(3, {"dashboard.listener.http": "127.0.0.1:0"})
        devices = [f"device{number}" for number in range(20)]
        leave_sessions(primary, devices, "all")
        payloads = [f"{number} " + "x" * 5000 for number in range(10)]
        primary.client("publisher").publish_all("all", payloads)
        wait_for_replica(primary, replica, devices[0])
        primary.kill()
        replica.wait_log("promoted 20 sessions")
        self.assertLess(gauge(replica, "session_store_bytes"), 150_000)
        replica.stop()
        self.assertLess(gauge(third, "session_store_bytes"), 150_000)
        for device in devices:
            self.assertEqual(third.client(device, clean=False).receive_payloads(10), payloads)

    def test_a_replica_catches_up_after_a_pause_and_a_crash(self):
        primary, replica = self.cluster(2, {"log.level": "info"})
        leave_sessions(primary, ["device"], "t")
        wait_for_replica(primary, replica, "device")
        publisher = primary.client("publisher")
        replica.process.send_signal(signal.SIGSTOP)
        publisher.publish("t", "during the pause", qos=1)
        replica.process.send_signal(signal.SIGCONT)
        primary.wait_log("has caught up")
        wait_for_replica(primary, replica, "device")
        primary.ctl("cluster", "verify")
        replica.kill()
        publisher.publish("t", "during the outage", qos=1)
        replica.start()
        eventually(lambda: primary.log().count("has caught up") >= 2, "the second catch-up")
        wait_for_replica(primary, replica, "device")
        primary.kill()
        device = replica.client("device", clean=False)
        self.assertEqual(device.receive_payloads(2), ["during the pause", "during the outage"])

    def test_offline_sessions_spread_after_a_failover_and_by_rebalancing(self):
        primary, replica, third = nodes = self.cluster(3)
        devices = [f"device{number}" for number in range(120)]
        leave_sessions(primary, devices, "all")
        primary.client("publisher").publish("all", "hello", qos=1)
        wait_for_replica(primary, replica, devices[0])
        primary.kill()
        eventually_equal(lambda: [stat(node, "sessions.count") for node in nodes[1:]], [60, 60], "the spread")
        primary.start()
        wait_running(nodes)
        third.ctl("cluster", "rebalance", "start")
        eventually_equal(lambda: [stat(node, "sessions.count") for node in nodes], [40] * 3, "the rebalancing")
        for device in devices[::7]:
            self.assertEqual(third.client(device, clean=False).receive_payloads(1), ["hello"])

    def test_a_leaving_node_hands_over_the_sessions_of_a_silent_primary(self):
        primary, replica, third = self.cluster(3, {"node.net_ticktime": "4s", "cluster.dead_node_wills": 0})
        leave_sessions(primary, ["device"], "t")
        wait_for_replica(primary, replica, "device")
        primary.client("publisher").publish("t", "queued", qos=1)
        primary.process.send_signal(signal.SIGSTOP)
        wait_running([replica, third], [primary])
        replica.ctl("cluster", "leave")
        primary.kill()
        self.assertEqual(third.client("device", clean=False).receive_payloads(1), ["queued"])


if __name__ == "__main__":
    main()
