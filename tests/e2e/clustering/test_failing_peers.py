"""A member that crashes or whose disk hangs is reported, and holds up only the traffic that needs it."""

import subprocess

from harness import SceneTest, eventually, eventually_equal, main, wait_running
from support.health import MONITORED, alarms, not_ready, wait_alarm, wait_no_alarm

HANGING_SYNC = """
#include <stdlib.h>
#include <sys/syscall.h>
#include <unistd.h>
int fdatasync(int fd) {
  while (access(getenv("HANG_WHILE"), F_OK) == 0) usleep(20000);
  return syscall(SYS_fdatasync, fd);
}
"""


class Crash(SceneTest):
    def test_a_crash_raises_an_alarm_and_a_stop_does_not(self):
        first, crashed, stopped = self.scene.cluster(3)
        stopped.stop()
        crashed.kill()
        wait_alarm(first, f"node_unreachable/{crashed.name}")
        self.assertNotIn("node_unreachable/" + stopped.name, first.log())
        self.assertNotIn("node_unreachable", stopped.log())
        crashed.start()
        first.wait_text(f"Node {crashed.name} is reachable again")
        wait_no_alarm(first, f"node_unreachable/{crashed.name}")


class HungDisk(SceneTest):
    def cluster(self, settings):
        """The disk of the first node hangs while the file `self.hang` exists."""
        shim, self.hang = self.scene.directory / "sync.so", self.scene.directory / "hang"
        subprocess.run(["cc", "-shared", "-fPIC", "-xc", "-o", shim, "-"], input=HANGING_SYNC, text=True, check=True)
        hooks = {"LD_PRELOAD": str(shim), "HANG_WHILE": str(self.hang), "ASAN_OPTIONS": "verify_asan_link_order=0"}
        settings = {**MONITORED, "node.workers": 1, **settings}
        hung = self.scene.node(settings=settings, environment=hooks).start()
        healthy = self.scene.node(settings=settings).start()
        healthy.ctl("cluster", "join", hung.name)
        wait_running([hung, healthy])
        archive = hung.client("archive", clean=False)
        archive.subscribe("t", qos=1)
        archive.disconnect()
        return hung, healthy

    def test_only_the_publishers_of_a_congested_link_wait(self):
        hung, healthy = self.cluster({"cluster.link_high_watermark": "64KB", "cluster.disk_stall_timeout": 0})
        neighbour = healthy.client("neighbour")
        neighbour.subscribe("local", qos=1)
        self.hang.touch()
        bulk, payloads = healthy.client("bulk"), ["x" * 70_000, "pauses", "waits"]
        for payload in payloads:
            bulk.start_publish("t", payload, 1)
        self.assertIn(healthy.name, wait_alarm(healthy, f"link_congested/{hung.name}"))
        bulk.start_publish("local", "held up", 1)

        other = healthy.client("other")
        for _ in range(5):
            other.publish("t", "dropped")
            other.publish("local", "flows", qos=1)
        self.assertEqual(neighbour.receive_payloads(5), ["flows"] * 5)
        self.assertEqual(healthy.metric("messages.forward.dropped"), 5)

        self.hang.unlink()
        self.assertEqual(neighbour.receive_payloads(1), ["held up"])
        self.assertEqual(hung.client("archive", clean=False).receive_payloads(3), payloads)
        eventually(lambda: f"link_congested/{hung.name}" not in alarms(healthy), "the end of the alarm", 40)

    def test_its_sessions_fail_over_and_the_node_rejoins(self):
        hung, healthy = self.cluster({"cluster.disk_stall_timeout": "3s", "cluster.autoclean": "2s"})
        device, plant = hung.client("device"), healthy.client("plant")
        plant.publish("t", "before", qos=1)
        self.hang.touch()
        plant.publish("t", "during", qos=1)
        device.wait_closed()
        healthy.wait_text("Failover: promoted 1 sessions")
        self.assertTrue(not_ready(hung))
        hung.client("refused", expect=3)
        archive = healthy.client("archive", clean=False)
        self.assertEqual(archive.receive_payloads(2), ["before", "during"])
        wait_alarm(healthy, "nodes_missing")

        self.hang.unlink()
        wait_running([hung, healthy])
        eventually(lambda: not not_ready(hung), "the node is ready")
        hung.client("device").publish("t", "after", qos=1)
        eventually_equal(lambda: archive.receive_payloads(1), ["after"], "a message from the node")
        self.assertNotIn("Removed node", hung.log())

    def test_without_a_replica_the_node_keeps_its_clients(self):
        hung, healthy = self.cluster({"cluster.session_copies": 0})
        device = hung.client("device")
        self.assertIn("at least 1s", hung.ctl("conf", "set", "cluster.disk_stall_timeout=30", code=1).out)
        hung.ctl("conf", "set", "cluster.disk_stall_timeout=1s")
        self.hang.touch()
        healthy.client("plant").publish("t", "acknowledged after cluster.forward_ack_wait", qos=1)
        device.ping()
        self.hang.unlink()


if __name__ == "__main__":
    main()
