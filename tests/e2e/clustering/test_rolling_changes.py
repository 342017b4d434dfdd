"""Changes of a running installation: cookie and TLS by a rolling restart, `meshmq restart` with a mistake."""

from harness import BIN, COOKIE, SceneTest, main, wait_running
from support.health import not_ready
from test_dist_tls import TlsScene


class Rolling(TlsScene):
    def roll(self, nodes, change):
        """Restarts one node after the other; after each, a session moves through all nodes with its message."""
        for node in nodes:
            node.stop()
            change(node)
            self.assertEqual(not_ready(node.start()), "")
            wait_running(nodes)
            self.visit(nodes)

    def visit(self, nodes):
        for here, there in zip(nodes, nodes[1:] + nodes[:1]):
            publisher = there.client("publisher")
            publisher.publish("t", here.name, qos=1)
            publisher.disconnect()
            device = here.client("device", clean=False)
            self.assertTrue(device.session_present, f"at {here.name}")
            self.assertEqual(device.receive().payload.decode(), here.name)
            device.ping()
            device.disconnect()

    def cluster(self, count):
        nodes = self.scene.cluster(count)
        device = nodes[0].client("device", clean=False)
        device.subscribe("t", qos=1)
        device.disconnect()
        return nodes

    def test_the_cookie_is_changed(self):
        def add_new(node):
            node.cookie, node.settings = "new-cookie", {"node.previous_cookie": COOKIE}

        nodes = self.cluster(2)
        self.roll(nodes, add_new)
        self.assertNotIn(COOKIE, nodes[0].ctl("conf", "show", "node.previous_cookie").out)
        self.roll(nodes, lambda node: node.settings.clear())
        nodes[0].ctl("status", cookie=COOKIE, code=3)
        # A node that never knew the old cookie, and has sessions of its own when it joins.
        late = self.scene.node(cookie="new-cookie").start()
        late.client("resident", clean=False).subscribe("r", qos=1)
        late.ctl("cluster", "join", nodes[0].name)
        self.visit([*nodes, late])
        self.assertTrue(nodes[1].client("resident", clean=False).session_present)

    def test_tls_is_turned_on_and_off(self):
        def mode(proto, plaintext):
            def change(node):
                node.environment = {
                    "MESHMQ_CLUSTER__PROTO_DIST": proto,
                    "MESHMQ_CLUSTER__ALLOW_PLAINTEXT": plaintext,
                    "MESHMQ_NODE__SSL_DIST_OPTFILE": str(files[node.name]),
                }

            return change

        nodes = self.cluster(2)
        files = {node.name: self.certified(node.address, f"IP:{node.address}") for node in nodes}
        self.roll(nodes, mode("inet_tls", "on"))
        self.roll(nodes, mode("inet_tls", "off"))
        self.scene.node().start().ctl("cluster", "join", nodes[0].name, code=1)
        self.roll(nodes, mode("inet_tls", "on"))
        self.roll(nodes, mode("inet_tcp", "off"))


class Restart(SceneTest):
    GOOD = "node.name = one@127.0.0.1\nlistener.tcp.external = 127.0.0.1:1883\nacl_file = acl.conf\n"

    def meshmq(self, verb):
        command = [BIN / "meshmq", verb, "--config", "node.conf", "--data-dir", "data"]
        return self.host.run(command, timeout=90, check=False, env=self.scene.environment, cwd=self.scene.directory)

    def write(self, config, acl="{allow, all}.\n"):
        (self.scene.directory / "node.conf").write_text(config)
        (self.scene.directory / "acl.conf").write_text(acl)

    def tearDown(self):
        self.write(self.GOOD)
        self.meshmq("stop")
        super().tearDown()

    def test_a_node_that_could_not_start_again_is_not_stopped(self):
        self.host = self.scene.host(alone=True)
        self.write(self.GOOD)
        self.assertEqual(self.meshmq("start").returncode, 0)
        pid = self.meshmq("pid").stdout
        taken = self.host.socket()
        self.addCleanup(taken.close)
        taken.bind(("127.0.0.1", 1884))
        taken.listen()
        tls = "listener.ssl.a = 8883\nlistener.ssl.a.certfile = no.pem\nlistener.ssl.a.keyfile = no.key\n"
        for named, *files in (
            ("acl.conf", self.GOOD, "{allow, all}\n"),
            ("no.pem", self.GOOD + tls),
            ("Address already in use", self.GOOD.replace("1883", "1884")),
            ("10.77.0.9", self.GOOD.replace("127.0.0.1:", "10.77.0.9:")),
            ("meshmq adopt", self.GOOD.replace("one@", "two@")),
            ("cluster.mcast.addr", self.GOOD + "cluster.discovery = mcast\ncluster.mcast.addr = 127.0.0.1\n"),
            ("log.dir", self.GOOD + "log.dir = meshmq.lock/log\n"),
        ):
            self.write(*files)
            done = self.meshmq("restart")
            self.assertEqual((done.returncode, self.meshmq("pid").stdout), (1, pid), named)
            self.assertIn(named, done.stderr)
        self.write(self.GOOD)
        self.assertEqual(self.meshmq("restart").returncode, 0)
        self.assertNotEqual(self.meshmq("pid").stdout, pid)


if __name__ == "__main__":
    main()
