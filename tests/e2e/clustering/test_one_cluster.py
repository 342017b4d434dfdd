"""Nodes that are meant to be one cluster become one: added nodes, reused data, and new addresses."""

import socket

from harness import eventually, main, wait_running
from clustering.test_pause_minority import SETTINGS, leave_session, wait_ready
from support.findings import found
from support.health import not_ready
from test_dist_tls import TlsScene


def seed(node, *seeds):
    node.settings = {**node.settings, "cluster.discovery": "static", "cluster.discovery_interval": "1s",
                     "cluster.static.seeds": ",".join(one.name for one in seeds)}
    return node


class OneCluster(TlsScene):
    def grow_while_apart(self, original):
        """Two added nodes form a cluster while the original is down, and get a user of the same name."""
        original.start().ctl("user", "add", "sensor", "original")
        original.stop()
        added = [self.scene.node(settings=SETTINGS) for _ in range(2)]
        for node in added:
            seed(node, original, *added).start()
        wait_running(added)
        wait_ready(*added)
        added[0].ctl("user", "add", "sensor", "later")
        original.start()
        wait_running([original, *added])
        for node in (original, *added):
            wait_ready(node)
            node.client("device", username="sensor", password="original").disconnect()
            node.open("device").connect(username="sensor", password="later", expect=4)

    def test_added_nodes_join_the_original_whose_passwords_win(self):
        original = self.scene.node(settings=SETTINGS)
        self.grow_while_apart(seed(original, original))

    def test_added_nodes_join_an_original_that_announces_no_seeds(self):
        self.grow_while_apart(self.scene.node(settings=SETTINGS))

    def test_a_node_leaves_the_cluster_of_its_reused_data(self):
        reused, other = self.scene.cluster(2)
        other.stop()
        reused.stop()
        original = self.scene.node()
        seed(original, original).start()
        wait_running([original, seed(reused, original, reused).start()])

    def test_an_added_node_is_not_ready_while_its_cluster_refuses_it(self):
        original, peer = self.scene.node(settings=SETTINGS), self.scene.node(settings=SETTINGS)
        wait_running([seed(original, original).start(), seed(peer, original, peer).start()])
        peer.kill()
        eventually(lambda: "paused" in not_ready(original), "the pause")
        added = self.scene.node(settings={"cluster.start_wait": "1s"})
        seed(added, original, added).start()
        eventually(lambda: f"could not join {original.name}" in not_ready(added), "the reason")
        self.assertIn("could not join", found(added, "discovery"))
        wait_running([original, peer.start(), added])
        wait_ready(added)

    def test_two_nodes_with_new_addresses_are_a_majority_after_a_crash_of_all_three(self):
        nodes = self.scene.cluster(3, settings=SETTINGS)
        wait_ready(*nodes)
        leave_session(nodes[0], "reader", "jobs")
        nodes[0].client("publisher").publish("jobs", "kept", qos=1)
        for node in nodes:
            node.host.unplug()
        for node in nodes:
            node.kill()
        *renamed, lost = nodes
        for number, node in enumerate(renamed):
            node.host.address = f"10.77.0.{77 + number}"
            node.host.run(["ip", "address", "flush", "dev", "eth0"])
            node.host.run(["ip", "address", "add", f"{node.host.address}/24", "dev", "eth0"])
            node.host.plug()
            node.name = f"meshmq@{node.host.address}"
        for node in renamed:
            seed(node, *renamed).launch()
        wait_running(renamed, stopped=[lost])
        wait_ready(*renamed)
        eventually(renamed[1].read_ports, "the listeners")
        self.assertEqual(renamed[1].client("reader", clean=False).receive().payload, b"kept")

    def test_a_caller_that_hangs_up_is_not_blamed_on_the_protocol(self):
        node = self.tls_node()
        node.settings["log.level"] = "debug"
        node.start()
        with self.scene.host().connect(node.address, node.dist_port) as caller:
            caller.shutdown(socket.SHUT_WR)
            node.wait_log("closed the connection during the TLS handshake")
        self.assertNotIn("must be the same", node.log())


if __name__ == "__main__":
    main()
