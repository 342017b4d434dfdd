"""meshmq_ctl for people: help, suggestions, tables, and warnings about listeners that close."""

import contextlib
import os
import pty
import re

from harness import BIN, PATIENCE, SceneTest, main, wait_running


def cells(output):
    return [re.split("  +", line) for line in output.out.splitlines()]


class CommandLine(SceneTest):
    def at_terminal(self, node, *words):
        master, slave = pty.openpty()
        child = self.scene.spawn(node.host, [*node.ctl_command(), *words], stdout=slave, stderr=slave)
        os.close(slave)
        text = b""
        with open(master, "rb", buffering=0) as terminal, contextlib.suppress(OSError):
            while piece := terminal.read(4096):
                text += piece
        self.assertEqual(child.wait(PATIENCE), 0, text)
        return text.decode().replace("\r", "")

    def test_a_beginners_guesses_work_or_get_a_hint(self):
        first, second = nodes = [self.scene.node().start() for _ in range(2)]
        with self.subTest("an address instead of a node"):
            second.ctl("cluster", "join", first.address)
            wait_running(nodes)
        with self.subTest("a key without its prefix"):
            refused = first.ctl("conf", "set", "max_inflight=5", code=1)
            self.assertIn("did you mean zone.external.max_inflight?", refused.out)
        with self.subTest("a product instead of a type"):
            self.assertIn("backend_pgsql", first.ctl("resources", "create", "postgres", "-c", "{}", code=1).out)
        with self.subTest("only the changed keys"):
            first.ctl("conf", "set", "zone.external.max_inflight=5", "node.rack=a")
            changed = first.ctl("conf", "show", "--changed").out
            self.assertRegex(changed, r"(?s)node\.rack.*after a restart: a.*max_inflight = 5")
            self.assertNotIn("max_packet_size", changed)

    def test_help_and_suggestions_need_no_node(self):
        absent = self.scene.node()
        overview = absent.ctl("--help").out
        self.assertLess(overview.count("\n"), 24)
        self.assertEqual([self.at_terminal(absent), self.at_terminal(absent, "help")], [overview] * 2)
        everything = absent.ctl("--config", self.scene.directory / "missing.conf", "help").out
        self.assertIn("cluster join <Node>", everything)
        self.assertEqual(self.at_terminal(absent, "help", "--all"), everything)
        self.assertIn("Did you mean `meshmq_ctl clients list`?", absent.ctl("client", "list", code=3).err)

    def test_tables_cover_the_cluster_and_plain_output_does_not(self):
        near, far = self.scene.cluster(2)
        clients = near.client("a"), far.client("a-longer-name")
        clients[1].subscribe("t/#", qos=1)
        header, *rows = cells(near.ctl("--table", "clients", "list"))
        self.assertEqual(header[:2], ["NODE", "CLIENTID"])
        self.assertCountEqual([row[:2] for row in rows], [[near.name, "a"], [far.name, "a-longer-name"]])
        subscriptions = cells(near.ctl("subscriptions", "list", "--table"))
        self.assertEqual(subscriptions[1:], [[far.name, "a-longer-name", "t/#", "1"]])
        shown = cells(near.ctl("--table", "clients", "show", "a-longer-name"))
        self.assertEqual(shown[:2], [["FIELD", far.name], ["clientid", "a-longer-name"]])
        self.assertEqual(near.ctl("--table", "clients", "show", "nobody", code=1).out, "Not Found.\n")
        self.assertEqual(cells(near.ctl("--table", "routes", "list"))[1:], [["t/#", far.name]])

        listed, missed = near.ctl("clients", "list"), near.ctl("clients", "show", "a-longer-name", code=1)
        self.assertEqual((listed.out.count("Client("), listed.err, missed.out), (1, "", "Not Found.\n"))
        self.assertIn(f"'a-longer-name' is on {far.name}", missed.err)
        self.assertIn("--table clients list", self.at_terminal(near, "clients", "list"))
        mistyped = near.ctl("clients", "lsit", code=2)
        self.assertEqual(mistyped.out, near.ctl("help", "clients").out)
        self.assertEqual(mistyped.err, "Did you mean `meshmq_ctl clients list`?\n")

        for prefix in (["--table"], ["on-node", far.name], ["on-node", far.name, "on-node", far.name]):
            self.assertIn("changes nothing", str(near.ctl(*prefix, "clients", "kick", "a-longer-name", code=2)))
        clients[1].ping()
        far.stop()
        wait_running([near], stopped=[far])
        self.assertIn(f"{far.name} is down", near.ctl("--table", "clients", "list").err)

    def start_with_file(self, text):
        """On a host of its own, because it uses the default ports."""
        node = self.scene.node(host=self.scene.host(alone=True))
        config = node.directory / "meshmq.conf"
        config.write_text(f"node.name = {node.name}\nnode.cookie = {node.cookie}\n{text}\n")
        files = ["--config", config, "--data-dir", node.directory / "data", "--ports-file", node.ports_path]
        node.command = lambda: [BIN / "meshmq", "foreground", *files]
        return node.start()

    def test_a_change_that_closes_the_default_listener_says_so(self):
        node = self.start_with_file("")
        self.assertIn("closes port 1883", node.ctl("conf", "set", "listener.ws.external=8083").out)
        node.wait_text("closes port 1883")
        self.assertNotIn("closes", node.ctl("conf", "set", "listener.tcp.external=0.0.0.0:1883").out)

    def test_the_dashboard_is_disabled_by_off_or_with_a_warning_by_a_comment(self):
        for line, warns in (("dashboard.listener.http = off", False), ("#dashboard.listener.http = 18083", True)):
            node = self.start_with_file(line)
            self.assertNotIn("dashboard.listener.http", node.ports)
            node.stop()
            self.assertEqual("disables the dashboard, the API and the health checks" in node.log(), warns)


if __name__ == "__main__":
    main()
