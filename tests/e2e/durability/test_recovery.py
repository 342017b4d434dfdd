"""Long faults and long backlogs: nothing is lost, bystanders are spared, and the operator sees the progress."""

import json
import os
import signal
import socket
import time
import unittest

from durability.test_acknowledged import leave_session, wait_down, wait_replicated
from harness import PATIENCE, eventually, eventually_equal, main
from support.browser_steps import BrowserTest
from support.findings import bundle_of
from support.health import local, not_ready

COUNT = 200
SESSIONS_STAY = {"cluster.handover_wait": "0s"}


def status(node):
    return json.loads(node.ctl("--json", "cluster", "status").out)


def tasks(node):
    found = status(node).get("recovery", [])
    return {(task["node"], task["task"], task["peer"]): task for task in found}


def throttle(node):
    slow = ["tc", "qdisc", "add", "dev", "eth0", "root", "tbf", "rate", "4mbit", "burst", "16k", "latency", "50ms"]
    if node.host.run(slow, check=False).returncode != 0:
        raise unittest.SkipTest("this kernel cannot limit the rate of a link")


def unthrottle(node):
    node.host.run(["tc", "qdisc", "del", "dev", "eth0", "root"])


class Recovery(BrowserTest):
    def leave_backlog(self, node):
        """It needs 40 seconds on a throttled link."""
        leave_session(node, "sleeper", "jobs")
        wait_replicated(node, "sleeper")
        node.client("publisher").publish_all("jobs", [f"{n} {os.urandom(50_000).hex()}" for n in range(COUNT)])

    def assert_backlog(self, node, count=COUNT):
        payloads = node.client("sleeper", clean=False).receive_payloads(count)
        self.assertEqual([int(payload.split()[0]) for payload in payloads], list(range(count)))

    def test_a_stop_leaves_a_slow_backlog_and_hands_over_the_rest(self):
        owner, other = self.scene.cluster(2)
        self.leave_backlog(owner)
        leave_session(owner, "small", "other")
        throttle(owner)
        owner.stop()
        self.assertIn("1 backlogs cannot be copied within cluster.handover_wait", owner.log())
        self.assertTrue(other.client("small", clean=False).session_present)
        unthrottle(owner)
        self.assert_backlog(owner.start())
        self.assertNotIn("Failover", other.log())

    def test_a_returning_node_waits_for_its_failover_and_reports_the_progress(self):
        # Commits wait for a replica, so the throttled link limits the failover.
        settings = {"cluster.start_wait": "1s", "cluster.session_copies_min": 1}
        owner, replica, third = self.scene.cluster(3, settings=settings)
        self.leave_backlog(owner)
        manager = self.enterContext(socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM))
        manager.bind(str(self.scene.directory / "notify"))
        manager.settimeout(PATIENCE)
        throttle(replica)
        owner.kill()
        eventually(lambda: (replica.name, "promoting", owner.name) in tasks(third), "the failover")
        owner.environment = {**owner.environment, "NOTIFY_SOCKET": manager.getsockname()}
        owner.launch()
        progress = set()
        while len(progress) < 3:
            if "waiting for a failover:" in (notice := manager.recv(4096).decode()):
                self.assertIn("EXTEND_TIMEOUT_USEC=", notice)
                progress.add(notice)
        manager.close()
        self.assertIn(f"{replica.name} takes over the sessions of {owner.name}", not_ready(owner))
        self.assertEqual(local(owner, "meshmq", "ping").returncode, 0, "the startup and liveness probes")
        third.client("late").publish("jobs", f"{COUNT} late", qos=1)
        unthrottle(replica)
        eventually(owner.read_ports, "the owner is ready")
        self.assertIn("1 sessions on this disk have failed over", owner.log())
        self.assert_backlog(replica, COUNT + 1)

    def test_local_messages_stay_local_while_a_returning_node_has_not_heard_of_its_failover(self):
        settings = {"cluster.start_wait": "60s", "cluster.session_copies_min": 1, "node.net_ticktime": "60s"}
        owner, replica, third = self.scene.cluster(3, settings=settings)
        self.leave_backlog(owner)
        publisher = third.client("local")
        throttle(replica)
        owner.kill()
        eventually(lambda: (replica.name, "promoting", owner.name) in tasks(third), "the failover")
        replica.process.send_signal(signal.SIGSTOP)
        try:
            owner.launch()
            eventually(lambda: owner.name in status(third)["running_nodes"], "the owner is running")
            time.sleep(2)  # for its routes
            for _ in range(20):
                publisher.start_publish("local", "x" * 100_000, qos=1)
            publisher.start_publish("jobs", f"{COUNT} late", qos=1)
            buffer = eventually(lambda: tasks(third).get((third.name, "buffering", owner.name)), "the buffer")
        finally:
            replica.process.send_signal(signal.SIGCONT)
            unthrottle(replica)
        self.assertLess(buffer["bytes_left"], 100_000)
        eventually(owner.read_ports, "the owner is ready")
        self.assert_backlog(replica, COUNT + 1)

    def test_a_restarted_node_buffers_only_what_a_stopped_member_needs(self):
        witness, restarted, away = self.scene.cluster(3, settings=SESSIONS_STAY)
        sleeper = away.client("sleeper", clean=False)
        # More filters than fit into one page.
        for number in range(300):
            sleeper.subscribe(f"{number}/{'x' * 1000}", qos=1)
        sleeper.disconnect()
        wait_replicated(away, "sleeper")
        away.stop()
        restarted.stop()
        publisher = restarted.start().client("publisher")
        time.sleep(3)
        publisher.publish_all("local", ["x" * 100_000] * 20)
        for number in range(300):
            publisher.publish(f"{number}/{'x' * 1000}", str(number), qos=1)
        buffering = (restarted.name, "buffering", away.name)
        self.assertLess(eventually(lambda: tasks(witness).get(buffering), "the buffer")["bytes_left"], 1_000_000)
        self.assertEqual(witness.status()[1], [away.name])
        self.assertIn(f"{restarted.name} buffers messages for {away.name}", witness.ctl("cluster", "status").err)
        self.assertIn("buffers messages for", bundle_of(witness)[f"{witness.name}/cluster.txt"])
        self.assert_backlog(away.start(), 300)
        eventually_equal(lambda: tasks(witness), {}, "the end of the recovery")

    def test_the_dashboard_shows_a_buffer(self):
        node, away = self.node().start(), self.scene.node(settings=SESSIONS_STAY).start()
        away.ctl("cluster", "join", node.name)
        leave_session(away, "sleeper", "jobs")
        away.stop()
        wait_down(node, away)
        node.client("publisher").publish("jobs", "x" * 100_000, qos=1)
        self.follow("recovery", node, text=f"{node.name} buffers messages for {away.name}")


if __name__ == "__main__":
    main()
