"""Operators always get in: without a resolver, beside strangers who hold ports, without descriptors, from the package.

And the log says who was turned away, however many try.
"""

import json
import os
import pathlib
import shutil
import signal
import socket
import struct
import subprocess
import time

from harness import BIN, COOKIE, PATIENCE, SceneTest, eventually, main, wait_running

DEFAULT_LOG = {"log.level": "warning"}
UNREACHABLE = 3
# An address of this machine that is nobody's.
STRANGER = "127.0.0.99"


def connect_packet(client_id, username=None):
    texts = [client_id] + ([username, "guess"] if username else [])
    payload = b"".join(struct.pack("!H", len(text)) + text.encode() for text in texts)
    body = b"\0\4MQTT\4" + (b"\xc2" if username else b"\2") + b"\0\0" + payload
    length, rest = b"", len(body)
    while not length or rest:
        rest, low = divmod(rest, 128)
        length += bytes([low | (128 if rest else 0)])
    return b"\x10" + length + body


class Reaching(SceneTest):
    """The node on this machine is asked on this machine, whatever its name leads to."""

    def run_here(self, node, *command, code=0):
        done = node.host.run([*command], check=False, timeout=PATIENCE, env=self.scene.environment)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def test_another_address_changes_nothing(self):
        node = self.scene.node().start()
        data = node.directory / "data"
        config = node.directory / "meshmq.conf"
        config.write_text(f"node.name = {node.name}\nnode.cookie = {COOKIE}\nnode.data_dir = {data}\n")
        node.host.run(["ip", "address", "flush", "dev", "eth0"])
        self.assertEqual(self.run_here(node, BIN / "meshmq", "ping", "--data-dir", data), "pong\n")
        self.assertIn("is started", self.run_here(node, BIN / "meshmq_ctl", "--data-dir", data, "status"))
        self.assertIn("is started", self.run_here(node, BIN / "meshmq_ctl", "--config", config, "status"))
        # What the node says about itself is missing: the configuration does.
        for content in ("", None):
            (data / "meshmq.run").write_text(content) if content is not None else (data / "meshmq.run").unlink()
            self.assertIn("is started", self.run_here(node, BIN / "meshmq_ctl", "--config", config, "status"))
        # A mistake that somebody makes meanwhile is no reason to restart a node.
        config.write_text(config.read_text() + "no.such.key = 1\n")
        self.assertEqual(self.run_here(node, BIN / "meshmq", "pid", "--config", config), f"{node.process.pid}\n")

    def test_of_two_nodes_each_answers_for_itself(self):
        host = self.scene.host(alone=True)
        nodes = [self.scene.node(host, name=f"n{i}@127.0.0.1").start() for i in (1, 2)]
        for node in nodes:
            said = self.run_here(node, BIN / "meshmq_ctl", "--data-dir", node.directory / "data", "status")
            self.assertIn(node.name, said)
        nodes[1].kill()
        said = self.run_here(nodes[1], BIN / "meshmq_ctl", "--data-dir", nodes[1].directory / "data", "status", code=3)
        self.assertIn("not running on this machine", said)
        said = self.run_here(nodes[1], BIN / "meshmq", "ping", "--data-dir", nodes[1].directory / "data", code=1)
        self.assertIn("no node is running in", said)

    def test_who_may_not_look_is_told_so(self):
        node = self.scene.node().start()
        data = node.directory / "data"
        data.chmod(0o700)
        node.directory.chmod(0o755)
        self.scene.directory.chmod(0o755)
        nobody = ["setpriv", "--reuid=65534", "--regid=65534", "--clear-groups"]
        if subprocess.run([*nobody, "true"], check=False, capture_output=True).returncode:
            self.skipTest("needs root")
        for command in ([BIN / "meshmq", "stop"], [BIN / "meshmq", "pid"], [BIN / "meshmq", "ping"]):
            said = self.run_here(node, *nobody, *command, "--data-dir", data, code=1)
            self.assertIn("permission denied reading", said)
        said = self.run_here(node, *nobody, BIN / "meshmq_ctl", "--data-dir", data, "status", code=UNREACHABLE)
        self.assertIn("permission denied reading", said)


class Package(SceneTest):
    """Programs that were installed know where the configuration is."""

    def test_programs_find_their_node(self):
        root = self.scene.directory / "usr"
        (root / "bin").mkdir(parents=True)
        (root / "etc/meshmq").mkdir(parents=True)
        for program in ("meshmq", "meshmq_ctl"):
            shutil.copy(BIN / program, root / "bin" / program)
        config = root / "etc/meshmq/meshmq.conf"
        config.write_text(
            f"node.name = packaged@127.0.0.1\nnode.cookie = my-own\nnode.data_dir = {root}/var\n"
            "listener.tcp.external = 127.0.0.1:0\n"
        )
        host = self.scene.host(alone=True)

        def run(*words, code=0):
            done = host.run([root / "bin" / words[0], *words[1:]], check=False, timeout=90, cwd="/", env=environment)
            self.assertEqual(done.returncode, code, done.stdout + done.stderr)
            return done.stdout + done.stderr

        environment = self.scene.environment
        self.assertIn(f"{config} is ok", run("meshmq", "check-config"))
        run("meshmq", "start")
        try:
            self.assertIn("packaged@127.0.0.1", run("meshmq_ctl", "status"))
            self.assertIn("cookie refused", run("meshmq_ctl", "--cookie", "another", "status", code=UNREACHABLE))
            self.assertEqual(run("meshmq", "ping"), "pong\n")
            self.assertIn("no node is running in", run("meshmq", "ping", "--data-dir", root / "elsewhere", code=1))
        finally:
            self.assertEqual(run("meshmq", "stop"), "ok\n")
        self.assertIn("not running", run("meshmq_ctl", "status", code=UNREACHABLE))


class Strangers(SceneTest):
    def hold(self, host, port, count, first):
        """Connections that say next to nothing; they end with the test."""
        held = []
        for _ in range(count):
            connection = host.socket()
            self.addCleanup(connection.close)
            connection.settimeout(PATIENCE)
            connection.bind((STRANGER, 0))
            connection.connect(("127.0.0.1", port))
            connection.sendall(first)
            held.append(connection)
        return held

    def test_silent_ones_lock_nobody_out(self):
        host = self.scene.host(alone=True)
        settings = {"dashboard.listener.http": "127.0.0.1:0", "dashboard.listener.http.max_clients": 50, **DEFAULT_LOG}
        nodes = [self.scene.node(host, name=f"n{i}@127.0.0.1", settings=settings).start() for i in (1, 2)]
        nodes[1].ctl("cluster", "join", nodes[0].name)
        wait_running(nodes)
        self.hold(host, 4369, 300, b"\0")
        self.hold(host, nodes[0].dist_port, 300, b"\0")
        web = nodes[0].ports["dashboard.listener.http"]
        self.hold(host, web, 60, b"GET /")
        for _ in range(3):
            nodes[0].ctl("status")
            with host.connect("127.0.0.1", web) as connection:
                connection.sendall(b"GET /status HTTP/1.1\r\nHost: a\r\n\r\n")
                self.assertIn(b"200 OK", connection.recv(4096))
        nodes[1].kill()
        nodes[1].start()
        wait_running(nodes)

    def test_clients_leave_descriptors_for_others(self):
        host = self.scene.host(alone=True)
        nodes = [self.scene.node(host, name=f"n{i}@127.0.0.1", settings=DEFAULT_LOG) for i in (1, 2)]
        plain = nodes[0].command
        nodes[0].command = lambda: ["prlimit", "--nofile=256:256", *plain()]
        for node in nodes:
            node.start()
        nodes[1].ctl("cluster", "join", nodes[0].name)
        wait_running(nodes)
        clients = []
        for i in range(300):
            connection = host.connect("127.0.0.1", nodes[0].mqtt_port)
            self.addCleanup(connection.close)
            connection.sendall(connect_packet(f"c{i}"))
            clients.append(connection)
        nodes[0].wait_log("reserved for administration")

        def used():
            fields = pathlib.Path(f"/proc/{nodes[0].process.pid}/stat").read_text().rsplit(")", 1)[1].split()
            return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")

        before = used()
        time.sleep(2)
        self.assertLess(used() - before, 1, "who waits costs nothing")
        nodes[0].ctl("status")
        nodes[1].kill()
        nodes[1].start()
        wait_running(nodes)
        # The last one waits; it comes in when others go.
        clients[-1].settimeout(0.3)
        self.assertRaises(socket.timeout, clients[-1].recv, 4)
        for connection in clients[:-20]:
            connection.close()
        clients[-1].settimeout(PATIENCE)
        self.assertEqual(clients[-1].recv(4), b"\x20\2\0\0")


class Log(SceneTest):
    def lines(self, node, part):
        return [line for line in node.log().splitlines() if part in line]

    def test_who_breaks_the_protocol_is_named_once(self):
        node = self.scene.node(settings={**DEFAULT_LOG, "mqtt.max_clientid_len": 100}).start()
        for _ in range(5):
            client = node.client("inverter-7")
            client.socket.sendall(b"\x32\x07\0\2a\xff\0\1x")
            client.wait_closed()
        node.wait_log(r"client 'inverter-7' \(.*\) disconnected: .*")
        client = node.open()
        client.socket.sendall(connect_packet("x" * 200))
        client.wait_closed()
        node.wait_log(r"client 'x+' \(.*\) is refused: .*max_clientid_len")
        self.assertEqual(len(self.lines(node, "inverter-7")), 1)
        node.stop()
        node.wait_text("4 similar messages were suppressed")

    def test_a_flood_of_long_names_leaves_the_log_as_it_is(self):
        node = self.scene.node(settings={**DEFAULT_LOG, "allow_anonymous": "false"}).start()
        for i in range(400):
            with node.host.connect(node.address, node.mqtt_port) as connection:
                connection.sendall(connect_packet(f"{i}" + "L" * 60000, "U" * 60000))
                connection.recv(4)
        node.wait_log("authentication failed: unknown user")
        self.assertLess(len(node.log()), 50_000)
        self.assertIn(node.address, self.lines(node, "LLLL")[0])

    def test_json_is_all_that_is_printed(self):
        node = self.scene.node(settings={"log.formatter": "json", "log.level": "warning"}).start()
        node.open("c1\u009b2J").start_connect(username="\u009b31m")
        node.stop()
        said = [json.loads(line) for line in node.log().splitlines()]
        self.assertIn("running now!", " ".join(line["msg"] for line in said))
        self.assertNotIn("\u009b", node.log())
        (node.directory / "data/meshmq.lock").unlink()
        node.settings["listener.tcp.external"] = "192.0.2.1:1883"
        node.launch().process.wait(PATIENCE)
        last = json.loads(node.log().splitlines()[-1])
        self.assertRegex(last["msg"], "Failed to start mqtt:tcp:external")

    def test_logrotate_takes_the_file_away(self):
        node = self.scene.node(settings={"log.to": "file", "allow_anonymous": "false", **DEFAULT_LOG}).start()
        log = node.directory / "data/log/meshmq.log"

        def refused(name):
            with node.host.connect(node.address, node.mqtt_port) as connection:
                connection.sendall(connect_packet(name))
                connection.recv(4)

        refused("first")
        eventually(lambda: "'first'" in log.read_text(), "the log has it")
        for name, hang_up in (
            ("second", lambda: node.process.send_signal(signal.SIGHUP)),
            ("third", lambda: node.ctl("conf", "reload")),
        ):
            log.rename(log.with_suffix(f".{name}"))
            hang_up()
            eventually(log.exists, "there is a new file")
            refused(name)
            eventually(lambda wanted=f"'{name}'": wanted in log.read_text(), f"the new file has {name}")
            self.assertNotIn(name, log.with_suffix(f".{name}").read_text())
        # Where it may not write a new one, the old one goes on.
        log.rename(log.with_suffix(".kept"))
        log.mkdir()
        node.process.send_signal(signal.SIGHUP)
        time.sleep(0.3)
        refused("fourth")
        eventually(lambda: "'fourth'" in log.with_suffix(".kept").read_text(), "nothing is lost")

    def test_names_stay_on_their_line(self):
        node = self.scene.node(settings={"mqtt.strict_mode": "false"}).start()
        name = "a\n2026-01-01 forged\x1b[31m"
        node.client(name)
        shown = node.ctl("clients", "list").out
        self.assertEqual(len(shown.splitlines()), 1)
        self.assertIn(r"a\x0a2026-01-01 forged\x1b[31m", shown)
        self.assertEqual(json.loads(node.ctl("--json", "clients", "list").out)[0]["clientid"], name)


if __name__ == "__main__":
    main()
