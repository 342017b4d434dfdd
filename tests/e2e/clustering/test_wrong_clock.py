"""One wrong system clock destroys nothing: in a running node, at a start, in a failover, and on a standalone node."""

import base64
import json
import os
import time

from harness import SceneTest, eventually, eventually_equal, main, wait_running
from rest_api import Api
from support.fake_clock import fake_clock
from support.findings import cleared, found
from support.health import wait_alarm, wait_no_alarm
from support.stream_checks import reader, stamped, stats

DAY = 86400


def set_clock(node, days):
    (node.directory / "time.new").write_text(f"{days * DAY:+d}")
    os.replace(node.directory / "time.new", node.directory / "time")


def wait_complete(*nodes):
    """Like wait_running, which does not expect a line about clock skew."""
    for node in nodes:
        eventually(lambda: "stopped_nodes => []" in node.ctl("cluster", "status").out, f"all members at {node.name}")


def declare(node):
    node.ctl("streams", "create", "log", "t/#")
    node.ctl("queues", "create", "jobs", "t/#")


def write(node, name):
    """Leaves something of each kind that expires within a week."""
    sleeper = node.client(name, version=5, clean=False, properties={"session_expiry": DAY})
    sleeper.subscribe(f"t/{name}", qos=1)
    sleeper.disconnect()
    source = node.client(version=5)
    source.publish(f"t/{name}", name, qos=1, retain=True, properties={"message_expiry": DAY})
    source.publish("$delayed/86400/later", name, qos=1)
    node.ctl("banned", "add", "clientid", f"banned-{name}", str(DAY))


class ClockTest(SceneTest):
    def node(self, days=0, **settings):
        node = self.scene.node(settings=settings)
        set_clock(node, days)
        file = str(node.directory / "time")
        node.environment = fake_clock(self.scene.directory, FAKETIME_TIMESTAMP_FILE=file, FAKETIME_CACHE_DURATION="1")
        return node.start()

    def cluster(self, *days):
        """The node that serves the stream comes first."""
        nodes = [self.node(error) for error in days]
        for node in nodes[1:]:
            node.ctl("cluster", "join", nodes[0].name)
        wait_running(nodes)
        declare(nodes[0])
        owner = stats(nodes[0])["node"]
        return sorted(nodes, key=lambda node: node.name != owner)

    def assert_kept(self, node, name):
        self.assertEqual(reader(node, f"$stream/log@earliest/t/{name}").receive_payloads(1), [name])
        self.assertEqual(reader(node, "$queue/jobs").receive_payloads(1), [name])
        self.assertEqual(node.client(name, version=5, clean=False).receive_payloads(1), [name])
        self.assertEqual(reader(node, f"t/{name}").receive_payloads(1), [name])
        self.assertIn(f"banned-{name}", node.ctl("banned", "list").out)

    def assert_stamps_real_time(self, node):
        client = reader(node, "$stream/log@latest/t/now")
        before = time.time()
        node.client().publish("t/now", "now", qos=1)
        ((ts, _),) = stamped(client, 1)
        self.assertTrue(before - 5 < ts / 1e6 < time.time() + 5, f"ts is {ts / 1e6 - before} s ahead")


class InACluster(ClockTest):
    def test_a_jump_of_any_one_clock(self):
        nodes = self.cluster(0, 0, 0)
        write(nodes[0], "kept")
        for node in nodes:
            set_clock(node, 30)
            self.assertRegex(found(node, "clock_in_doubt"), r"2592\d\d\d s ahead")
            self.assert_stamps_real_time(node)
            set_clock(node, 0)
            cleared(node, "clock_in_doubt")
        self.assert_kept(nodes[0], "kept")

    def test_a_start_with_a_wrong_clock_and_then_a_takeover(self):
        wrong, *others = self.cluster(0, 0, 0)
        write(wrong, "kept")
        wrong.kill()
        set_clock(wrong, 30)
        wait_complete(wrong.start(), *others)
        wait_alarm(wrong, "clock_in_doubt")
        for node in others:
            node.stop()
        eventually_equal(lambda: stats(wrong)["node"], wrong.name, "the stream's node")
        self.assert_kept(wrong, "kept")
        self.assert_stamps_real_time(wrong)

    def test_a_start_with_a_wrong_clock_before_the_other_nodes(self):
        nodes = self.cluster(0, 0)
        write(nodes[0], "kept")
        right, wrong = nodes
        for node in nodes:
            node.stop()
        set_clock(wrong, 30)
        wait_alarm(wrong.start(), "clock_in_doubt")
        self.assertEqual(reader(wrong).receive_payloads(1), ["kept"])
        wait_complete(wrong, right.start())
        eventually(lambda: "banned-kept" in wrong.ctl("banned", "list").out, "the ban")
        self.assert_kept(wrong, "kept")

    def test_a_new_member_takes_the_time_of_the_cluster(self):
        right, wrong = self.node(), self.node(30)
        declare(right)
        write(right, "kept")
        wrong.ctl("cluster", "join", right.name)
        wait_alarm(wrong, "clock_in_doubt")
        right.stop()
        self.assert_kept(wrong, "kept")
        self.assert_stamps_real_time(wrong)

    def test_downtime_counts_when_the_clocks_agree(self):
        nodes = self.cluster(0, 0)
        write(nodes[0], "gone")
        for node in nodes:
            node.stop()
            set_clock(node, 10)
        wait_running([node.start() for node in nodes])
        for node in nodes:
            self.assertNotIn("banned-gone", node.ctl("banned", "list").out)
            self.assertNotIn("t/gone", node.ctl("retainer", "topics").out)
            self.assertNotIn("clock_in_doubt", node.ctl("alarms", "list").out)
        eventually_equal(lambda: stats(nodes[0])["messages"], 0, "the messages in the stream")
        eventually(lambda: all("gone" not in node.ctl("clients", "list").out for node in nodes), "the session's end")


class Standalone(ClockTest):
    def test_a_first_start_in_the_past(self):
        node = self.node(-30)
        declare(node)
        write(node, "kept")
        set_clock(node, 0)
        node.wait_log("Moved the time of this node forward")
        self.assert_stamps_real_time(node)
        node.stop()
        self.assert_kept(node.start(), "kept")

    def test_only_older_data_count_the_downtime_once_the_clock_is_set(self):
        node = self.node(-10)
        declare(node)
        write(node, "gone")
        node.stop()
        set_clock(node, -400)
        wait_alarm(node.start(), "clock_in_doubt")
        write(node, "kept")
        self.assertIn("banned-gone", node.ctl("banned", "list").out)
        later = reader(node, "later")
        set_clock(node, 0)
        wait_no_alarm(node, "clock_in_doubt")
        self.assertEqual(later.receive_payloads(1), ["gone"])
        self.assertNotIn("banned-gone", node.ctl("banned", "list").out)
        eventually(lambda: "gone" not in node.ctl("clients", "list").out, "the session's end")
        eventually_equal(lambda: stats(node)["messages"], 1, "the messages in the stream")
        self.assert_kept(node, "kept")
        self.assertEqual(later.drain(), [])

    def test_an_api_key_is_not_extended(self):
        node = self.node(**{"dashboard.listener.http": "127.0.0.1:0"})
        api = Api(node)
        key = {"app_id": "ops", "name": "ops", "secret": "long-enough-secret", "expired": int(time.time()) + DAY}
        self.assertEqual(json.loads(api.raw("POST", "/api/v4/apps", key).body)["code"], 0)
        header = {"Authorization": "Basic " + base64.b64encode(b"ops:long-enough-secret").decode()}
        status = lambda: api.raw("GET", "/api/v4/nodes", headers=header, credentials=False).status
        self.assertEqual(status(), 200)
        set_clock(node, 2)
        wait_alarm(node, "clock_in_doubt")
        self.assertEqual(status(), 401)
        wait_no_alarm(node, "clock_in_doubt")
        self.assertEqual(status(), 401)


if __name__ == "__main__":
    main()
