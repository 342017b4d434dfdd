"""Partitions, missing nodes, configuration drift, racks, clocks and the machine's limits."""

import json
import os
import pathlib
import time

from support.fake_clock import fake_clock
from harness import SceneTest, eventually, eventually_equal, main, wait_running
from support.findings import cleared, found
from support.health import MONITORED, alarms, gauge, wait_alarm, wait_no_alarm


class Absences(SceneTest):
    def test_a_partition_stays_visible_after_autoclean_and_is_logged_when_it_heals(self):
        settings = {**MONITORED, "node.net_ticktime": "3s", "cluster.autoclean": "2s", "node.net_setuptime": "2s"}
        first, second = nodes = self.scene.cluster(2, settings=settings)
        second.host.unplug()
        for node, other in (nodes, nodes[::-1]):
            self.assertIn(other.name, wait_alarm(node, "nodes_missing"))
            self.assertIn("partition", alarms(node))
            self.assertEqual(gauge(node, "meshmq_cluster_partitions"), 2)
        found(first, "partition")
        second.host.plug()
        wait_running(nodes)
        cleared(first, "partition")
        eventually(lambda: json.loads(first.ctl("cluster", "heal-log", "--json").out), "the heal is logged")
        eventually_equal(lambda: alarms(first), {}, "the alarms")
        self.assertEqual(gauge(first, "meshmq_cluster_partitions"), 0)

    def test_a_crashed_node_is_reported_until_it_is_removed_and_a_stopped_one_is_not(self):
        first, crashed, scaled_away = self.scene.cluster(3, settings={"node.net_setuptime": "1s"})
        scaled_away.stop()
        crashed.kill()
        first.stop()
        # Its address is silent, as that of a deleted pod.
        first.host.run(["ip", "neigh", "replace", scaled_away.address, "lladdr", "02:00:00:00:00:01", "dev", "eth0"])
        first.start()
        eventually(lambda: f"{scaled_away.name}': timed out" in first.ctl("cluster", "status").out, "dials time out")
        self.assertNotIn("cluster_links", alarms(first))
        first.ctl("conf", "set", "cluster.autoclean=1s")
        wait_alarm(first, "nodes_missing")
        first.stop()
        message = wait_alarm(first.start(), "nodes_missing")
        self.assertIn(crashed.name, message)
        self.assertNotIn(scaled_away.name, message)
        first.ctl("cluster", "force-leave", crashed.name)
        wait_no_alarm(first, "nodes_missing")


class Drift(SceneTest):
    def test_an_explicit_queue_length_differs_from_the_default(self):
        key = "zone.external.max_mqueue_len"
        first, second = self.scene.node(settings={key: "1000"}).start(), self.scene.node().start()
        second.ctl("cluster", "join", first.name)
        eventually(lambda: key in second.ctl("cluster", "verify", code=None).out, "the drift")
        second.ctl("conf", "set", f"{key}=1000")
        eventually(lambda: key not in second.ctl("cluster", "verify", code=None).out, "the end of the drift")

    def test_settings_and_acl_files_that_differ_are_reported(self):
        rules = [self.scene.directory / name for name in ("a.conf", "b.conf")]
        rules[0].write_text("{allow, all}.\n")
        rules[1].write_bytes(b"%% the same rules\r\n{allow, all}.\r\n")
        first, second = nodes = [
            self.scene.node(settings={**MONITORED, "acl_file": path, "mqtt.max_packet_size": size}).start()
            for path, size in zip(rules, ("2MB", "2048KB"))
        ]
        second.ctl("cluster", "join", first.name)
        first.ctl("cluster", "verify")
        rules[1].write_text('{deny, all, publish, ["x"]}.\n{allow, all}.\n')
        second.ctl("acl", "reload")
        second.ctl("conf", "set", "allow_anonymous=false", "zone.external.max_inflight=5")
        keys = "acl_file, allow_anonymous, zone.external.max_inflight"
        for node in nodes:
            self.assertIn(keys, wait_alarm(node, "config_drift"))
            self.assertIn(keys, node.ctl("cluster", "verify", code=1).out)
            self.assertEqual(gauge(node, "meshmq_cluster_config_drift"), 3)
        first.ctl("conf", "set", "allow_anonymous=false", "cluster.drift_ignore=acl_file,zone.**", "--cluster")
        wait_no_alarm(first, "config_drift")
        first.ctl("cluster", "verify")


class Racks(SceneTest):
    def test_sessions_survive_the_loss_of_a_rack(self):
        nodes = [self.scene.node(settings={**MONITORED, "node.rack": rack}).start() for rack in "aabb"]
        for node in nodes[1:]:
            node.ctl("cluster", "join", nodes[0].name)
        wait_running(nodes)
        for number, node in enumerate(nodes):
            client = node.client(f"c{number}", clean=False)
            client.subscribe("t", qos=1)
            client.disconnect()
            eventually_equal(lambda n=node: gauge(n, "meshmq_session_copies"), 1, "replicas")
        nodes[3].client("publisher").publish("t", "kept", qos=1)
        for node in nodes[:2]:
            node.process.kill()
        for node in nodes[2:]:
            eventually_equal(lambda n=node: gauge(n, "meshmq_sessions_woken_total"), 1, "sessions failed over")
        for number in range(4):
            self.assertEqual(nodes[3].client(f"c{number}", clean=False).receive().payload, b"kept")


class Clocks(SceneTest):
    def set_clock(self, offset):
        (self.scene.directory / "clock.new").write_text(offset)
        os.replace(self.scene.directory / "clock.new", self.scene.directory / "clock")

    def start_pair(self):
        """A node whose clock the test sets, and one with the right time that has a ban and a retained message."""
        self.set_clock("+0")
        clock = str(self.scene.directory / "clock")
        faked = fake_clock(self.scene.directory, FAKETIME_TIMESTAMP_FILE=clock, FAKETIME_CACHE_DURATION="1")
        jumping, right = self.scene.node(environment=faked).start(), self.scene.node().start()
        right.ctl("cluster", "join", jumping.name)
        right.ctl("banned", "add", "clientid", "unwanted", "7200")
        right.client("p", version=5).publish("state", "on", qos=1, retain=True, properties={"message_expiry": 7200})
        right.ctl("cluster", "verify")
        return jumping, right

    def assert_nothing_ended(self, node):
        node.open("unwanted").connect(expect=5)
        self.assertIn("state", node.ctl("retainer", "topics").out)

    def test_a_jump_forward_and_back_ends_nothing(self):
        nodes = jumping, right = self.start_pair()
        self.set_clock("+3h")
        wait_alarm(right, "clocks")
        found(right, "clocks")
        self.assert_nothing_ended(jumping)
        self.set_clock("+0")
        wait_no_alarm(right, "clocks")
        cleared(right, "clocks")
        right.ctl("cluster", "verify")
        for node in nodes:
            self.assert_nothing_ended(node)

    def test_nor_does_a_run_with_a_wrong_clock_while_the_others_are_away(self):
        nodes = jumping, right = self.start_pair()
        for node in nodes:
            node.stop()
        self.set_clock("+3h")
        self.assertNotIn("unwanted", jumping.start().ctl("banned", "list").out)
        jumping.stop()
        self.set_clock("+0")
        jumping.start()
        wait_running([jumping, right.start()])
        time.sleep(1)  # a wrong deletion would be on its way
        for node in nodes:
            self.assert_nothing_ended(node)


class Machine(SceneTest):
    def test_a_node_with_a_loopback_name_listens_for_nodes_on_loopback_only(self):
        host = self.scene.host()
        node = self.scene.node(host, name="meshmq@127.0.0.1").start()
        host.connect("127.0.0.1", node.dist_port).close()
        with self.assertRaises(ConnectionRefusedError):
            host.connect(host.address, node.dist_port).close()

    def test_workers_follow_the_cpu_quota(self):
        if len(os.sched_getaffinity(0)) < 2:
            self.skipTest("one core")
        # The node sees a directory of this test in place of the control groups, in either version's layout.
        groups = pathlib.Path(self.scene.directory / "cgroup")
        (groups / "cpu").mkdir(parents=True)
        (groups / "cpu/cpu.cfs_period_us").write_text("100000\n")
        node = self.scene.node(settings=MONITORED)
        command = node.command()
        mount = f'mount --bind {groups} /sys/fs/cgroup && exec "$@"'
        node.command = lambda: ["unshare", "--mount", "sh", "-c", mount, "sh", *command]
        for quota, workers in ((50_000, 1), (150_000, 2)):
            (groups / "cpu.max").write_text(f"{quota} 100000\n")
            (groups / "cpu/cpu.cfs_quota_us").write_text(f"{quota}\n")
            self.assertEqual(gauge(node.start(), "meshmq_workers"), workers)
            node.stop()


if __name__ == "__main__":
    main()
