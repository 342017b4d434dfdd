"""A node serves clients when it has met its cluster; what is in its way is named; links work both ways."""

import json
import shutil
import signal
import time

from support.fake_clock import fake_clock
from harness import BIN, PATIENCE, SceneTest, eventually, eventually_equal, main, wait_running
from rest_api import Api

REFUSED = 1
EXPIRY = {"session_expiry": 300}
# New connections to the ports between nodes vanish; those that are open stay.
DEAF = """table inet test {
  chain in {
    type filter hook input priority 0
    iif lo accept
    ct state established,related accept
    tcp dport { 4369, 6369-7369 } drop
  }
}
"""


class ClusterStart(SceneTest):
    def fixed(self, **settings):
        """A node with a port that is known before it is open."""
        host = self.scene.host()
        return self.scene.node(host, settings={"listener.tcp.external": f"{host.address}:1883", **settings})

    def first_messages(self, node, topic, seconds):
        """One client after the other from the moment the port opens; returns what was acknowledged."""
        node.ports = {"listener.tcp.external": 1883}
        acknowledged = []
        deadline = time.monotonic() + PATIENCE
        while time.monotonic() < deadline:
            try:
                client = node.client(f"first{len(acknowledged)}")
            except OSError:
                time.sleep(0.002)
                continue
            if not acknowledged:
                deadline = time.monotonic() + seconds
            acknowledged.append(f"{node.name} {len(acknowledged)}")
            client.publish(topic, acknowledged[-1], qos=1)
            client.disconnect()
        return acknowledged

    def test_what_a_node_takes_in_its_first_second_reaches_everybody(self):
        first, second = self.fixed().start(), self.fixed().start()
        second.ctl("cluster", "join", first.name)
        wait_running([first, second])
        reader = first.client("reader")
        reader.subscribe("first", qos=1)
        stays = second.client("stays out")
        second.stop()
        stays.drop()
        first.ctl("banned", "add", "clientid", "stays out")
        second.launch()
        expected = self.first_messages(second, "first", 1.5)
        self.assertGreater(len(expected), 5)
        self.assertCountEqual([reader.receive().payload.decode() for _ in expected], expected)
        second.open("stays out").connect(expect=5)
        # Found by discovery: it is in the cluster before it serves anybody.
        names = f"{first.name},{second.name}"
        new = self.fixed(**{"cluster.discovery": "static", "cluster.static.seeds": names}).launch()
        expected = self.first_messages(new, "first", 1.5)
        self.assertCountEqual([reader.receive().payload.decode() for _ in expected], expected)

    def test_a_client_that_is_banned_does_not_stay(self):
        first, second = self.scene.cluster(2)
        banned, other = second.client("banned"), second.client("other")
        first.ctl("banned", "add", "clientid", "banned")
        banned.wait_closed()
        other.ping()
        first.ctl("banned", "add", "peerhost", second.address)
        other.wait_closed()

    def test_a_node_that_cannot_be_called_does_not_join(self):
        first, second = self.scene.node().start(), self.scene.node().start()
        second.host.run(["nft", "-f", "-"], input=DEAF, stdin=None)
        answer = second.ctl("cluster", "join", first.name, code=REFUSED)
        self.assertRegex(answer.out + answer.err, rf"connect back to this node: timed out .*{second.address}:4369")
        self.assertEqual(second.status(), ([second.name], []))
        nameless = self.scene.node(name="meshmq@127.0.0.1").start()
        answer = nameless.ctl("cluster", "join", first.name, code=REFUSED)
        self.assertIn("set node.name on that node", answer.out + answer.err)
        answer = nameless.ctl("cluster", "join", "meshmq@127.0.0.1", code=REFUSED)
        self.assertIn("give each its own node.name", answer.out + answer.err)

    def test_a_member_out_of_reach_is_named_with_the_reason(self):
        first, second = self.scene.cluster(2)
        second.stop()
        second.cookie = "another"
        second.start()
        lines = eventually(lambda: [w for w in second.ctl("cluster", "status").lines if "Unreachable" in w], "a line")
        line = lines[0]
        self.assertRegex(line, rf"{first.name}.*cookie refused.*{first.address}")
        second.wait_log(rf"Cannot connect to member {first.name}: cookie refused")
        answer = second.ctl("cluster", "join", first.name, code=REFUSED)
        self.assertRegex(answer.out + answer.err, "already_in_cluster.*cookie refused")
        self.assertRegex(second.ctl("alarms", "list").out, rf"cluster_links.*{first.name}: cookie refused")

    def test_a_cloned_machine_is_told_that_its_name_is_taken(self):
        first, second = self.scene.cluster(2)
        second.stop()
        clone = self.scene.node(name=second.name)
        shutil.copytree(second.directory / "data", clone.directory / "data")
        wait_running([first, second.start()])
        clone.start().wait_log(rf"Cannot connect to member {first.name}: duplicate node name")
        ask = [BIN / "meshmq_ctl", "--data-dir", clone.directory / "data", "cluster", "status"]
        eventually(lambda: "duplicate node name" in clone.host.run(ask).stdout, "the reason in the status")
        wait_running([first, second])

    def test_clocks_that_differ_are_an_alarm_and_a_ban_holds_all_the_same(self):
        behind = fake_clock(self.scene.directory, FAKETIME="-2h")
        first, second = self.scene.node().start(), self.scene.node(environment=behind).start()
        second.environment = {}
        second.ctl("cluster", "join", first.name)
        eventually(lambda: "clocks" in first.ctl("alarms", "list", "activated").out, "the alarm")
        self.assertRegex(first.ctl("cluster", "status").out, rf"Clock skew .*{second.name} is 7\d\d\d s behind")
        second.ctl("banned", "add", "clientid", "bad", "3600")
        first.open("bad").connect(expect=5)

    def test_readiness_and_whom_a_join_leaves(self):
        first, second = self.scene.cluster(2, settings={"dashboard.listener.http": "0"})
        api = Api(first)

        def probes():
            paths = ("/status", "/api/v4/readyz", "/api/v4/healthz")
            return [api.raw("GET", path, credentials=False).status for path in paths]

        self.assertIn("is ready", first.ctl("status", "ready").out)
        first.ctl("cluster", "evacuate", "start")
        self.assertEqual(probes(), [503, 503, 200])
        answer = first.ctl("status", "ready", code=REFUSED)
        self.assertIn("the node is being evacuated", answer.out + answer.err)
        self.assertIn("is not ready: the node is being evacuated", api.raw("GET", "/status", credentials=False).body)
        first.ctl("cluster", "evacuate", "stop")
        self.assertEqual(probes(), [200, 200, 200])
        first.ctl("status", "ready")
        second.ctl("cluster", "force-leave", first.name)
        eventually_equal(first.status, ([first.name], []), "status")
        first.ctl("status", "ready", code=REFUSED)
        first.ctl("cluster", "leave")
        first.ctl("status", "ready")
        other = self.scene.node().start()
        first.ctl("cluster", "join", second.name)
        lines = first.ctl("cluster", "join", other.name).lines
        self.assertEqual(lines[0], "Join the cluster successfully.")
        self.assertIn(f"left its previous cluster ({second.name})", lines[1])
        wait_running([first, other])

    def test_nodes_that_stop_together_do_not_wait_for_each_other(self):
        nodes = self.scene.cluster(3)
        for number, node in enumerate(nodes):
            for n in range(20):
                node.client(f"c{number}.{n}", version=5, clean=False, properties=EXPIRY).drop()
        began = time.monotonic()
        for node in nodes:
            node.process.send_signal(signal.SIGTERM)
        for node in nodes:
            self.assertEqual(node.process.wait(PATIENCE), 0)
        self.assertLess(time.monotonic() - began, 5)
        for node in nodes:
            node.start()
        wait_running(nodes)
        sessions = [json.loads(node.ctl("--json", "broker", "stats").out)["sessions.count"] for node in nodes]
        self.assertEqual(sum(sessions), 60)


if __name__ == "__main__":
    main()
