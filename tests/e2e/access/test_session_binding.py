"""With auth.bind_sessions, no user can harm the session of another, wherever it is."""

from harness import SceneTest, eventually, eventually_equal, main, wait_running
from support.findings import follow_advice
from support.key_rows import DENIED, OK, UNAVAILABLE

BOUND = {"auth.bind_sessions": "on", "node.workers": 2}
OWNER = {"clean": False, "username": "backend"}


def attempt(node, username, clean=True, client_id="ingest"):
    client = node.open(client_id, 5)
    client.start_connect(username=username, clean=clean)
    code = client.wait_connack()
    client.drop()
    return code


def leave_backlog(node):
    owner = node.client("ingest", **OWNER)
    owner.subscribe("t", qos=1)
    owner.disconnect()
    node.client("writer").publish("t", "kept", 1)


class Binding(SceneTest):
    def assert_protected(self, *nodes):
        for node in nodes:
            codes = [attempt(node, name, clean) for name in ("device", None) for clean in (True, False)]
            self.assertEqual(codes, [DENIED] * 4, node.name)

    def resume(self, node):
        owner = node.client("ingest", **OWNER)
        self.assertEqual(owner.receive_payloads(1), ["kept"])
        return owner

    def test_one_node_through_a_restart_until_a_kick(self):
        node = self.scene.node(settings=BOUND).start()
        leave_backlog(node)
        self.assert_protected(node)
        node.kill()
        self.assert_protected(node.start())
        self.resume(node).disconnect()
        node.ctl("clients", "kick", "ingest")
        self.assertEqual(attempt(node, "device"), OK)

    def test_a_joining_node_brings_sessions_of_the_same_ids(self):
        first, second = self.scene.cluster(2, settings=BOUND)
        leave_backlog(first)
        first.client("own", **OWNER).subscribe("u", qos=1)
        for clean in True, False:
            second.ctl("cluster", "leave")
            intruder = second.client("ingest", 5, username="device", clean=clean)
            same_user = second.client("own", **OWNER)
            second.ctl("cluster", "join", first.name)
            intruder.wait_closed()
            eventually(lambda: "own -> u" in second.subscriptions(), "the merge")
            same_user.disconnect()
        self.resume(second)

    def test_two_joining_nodes_bring_sessions_of_the_same_id(self):
        seed, older, newer = [self.scene.node(settings=BOUND).start() for _ in range(3)]
        leave_backlog(older)
        intruder = newer.client("ingest", 5, username="device", clean=False)
        for node in older, newer:
            node.ctl("cluster", "join", seed.name)
        intruder.wait_closed()
        self.resume(seed)

    def test_the_owner_moves_and_stays_connected(self):
        nodes = self.scene.cluster(3, settings=BOUND)
        leave_backlog(nodes[0])
        self.assert_protected(*nodes)
        owner = self.resume(nodes[1])
        self.assert_protected(*nodes)
        owner.ping()
        self.assertEqual(attempt(nodes[2], "backend"), OK)
        eventually_equal(lambda: attempt(nodes[0], "device"), OK, "the end of the binding")

    def check_failover(self, settings):
        first, *others = nodes = self.scene.cluster(3, settings=BOUND | settings)
        leave_backlog(first)
        first.client("sensor", username="sensor")
        eventually(lambda: first.ctl("cluster", "verify", code=None).code == 0, "the replicas")
        first.kill()
        self.assertIn(attempt(others[0], "device"), (DENIED, UNAVAILABLE))
        self.assertEqual(attempt(others[0], "sensor", client_id="sensor"), OK)
        self.assert_protected(*others)
        first.start()
        wait_running(nodes)
        self.assert_protected(*nodes)
        self.resume(first)

    def test_a_failover_keeps_the_binding_and_frees_clean_sessions(self):
        self.check_failover({})

    def test_the_same_under_pause_minority(self):
        self.check_failover({"cluster.partition_handling": "pause_minority"})

    def test_a_power_loss_of_a_node_without_durable_sessions(self):
        first, second, _ = self.scene.cluster(3, settings=BOUND | {"cluster.partition_handling": "pause_minority"})
        leave_backlog(second)
        first.client("sensor", username="sensor")
        eventually(lambda: first.ctl("cluster", "verify", code=None).code == 0, "the replicas")
        first.host.unplug()
        first.kill()
        eventually_equal(lambda: attempt(second, "sensor", client_id="sensor"), OK, "the device's return")

    def test_a_graceful_stop_locks_nobody_out(self):
        first, second = self.scene.cluster(2, settings=BOUND)
        leave_backlog(first)
        first.client("sensor", username="sensor")
        first.stop()
        self.assertEqual(attempt(second, "sensor", client_id="sensor"), OK)
        self.assert_protected(second)
        self.resume(second)

    def test_a_session_without_a_replica_waits_for_its_node(self):
        first, second = self.scene.cluster(2, settings=BOUND | {"cluster.session_copies": 0})
        leave_backlog(first)
        first.kill()
        self.assertEqual(attempt(second, "device"), UNAVAILABLE)
        self.assertEqual(attempt(second, "device", client_id="unused"), OK)
        self.resume(first.start())

    def test_doctor_recommends_it_and_it_covers_existing_sessions(self):
        node = self.scene.node().start()
        leave_backlog(node)
        node.ctl("conf", "set", "allow_anonymous=false")
        follow_advice(node, "recommended/auth.bind_sessions")
        node.ctl("conf", "unset", "allow_anonymous")
        self.assert_protected(node)


if __name__ == "__main__":
    main()
