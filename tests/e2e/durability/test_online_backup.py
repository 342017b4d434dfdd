"""`data backup` and `meshmq restore`: what they keep, and how they fail."""

import json
import os
import shutil
import signal
import subprocess
import time
import zlib

from harness import BIN, PATIENCE, SceneTest, eventually, eventually_equal, main, wait_running
from support.findings import cleared, cure, found
from support.health import MONITORED, gauge, wait_alarm
from support.web_service import PORT, WebService


def contents(directory):
    return {path: path.read_bytes() for path in directory.rglob("*") if path.is_file()}


def checkpoints(node):
    return list(node.directory.rglob("*.checkpoint-*"))


class BackupTest(SceneTest):
    def setUp(self):
        super().setUp()
        self.backup = self.scene.directory / "backup"

    def store(self, node, *payloads):
        reader = node.client("reader", clean=False)
        reader.subscribe("t", qos=1)
        reader.disconnect()
        node.client().publish_all("t", payloads)

    def assert_stored(self, node, *payloads):
        self.assertEqual(node.client("reader", clean=False).receive_payloads(len(payloads)), list(payloads))

    def restore(self, node, *words, code=0, before=()):
        command = [*before, BIN / "meshmq", "restore", self.backup, *node.command()[2:], *words]
        done = node.host.run(command, timeout=PATIENCE, check=False, env=self.scene.environment)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout + done.stderr


class Restore(BackupTest):
    def test_a_single_node_under_another_name(self):
        old, new = self.scene.node().start(), self.scene.node(name="other@127.0.0.1")
        self.store(old, "1", "2")
        old.client("brief", 5, properties={"session_expiry": 3}).disconnect()
        old.client().publish("kept", "x", qos=1, retain=True)
        old.ctl("conf", "set", "zone.external.max_inflight=7")
        self.assertIn("Copied", old.ctl("data", "backup", self.backup).err)
        self.assertEqual({path.stat().st_mode & 0o077 for path in [self.backup, *self.backup.rglob("*")]}, {0})
        written = contents(self.backup)
        self.assertIn("is not empty", old.ctl("data", "backup", self.backup, code=1).out)
        self.assertIn("stop the node first", self.restore(old, code=1))
        old.stop()
        self.assertIn("is not empty", self.restore(old, code=1))
        eventually(lambda: "sessions: 2, of which 1 have expired" in self.restore(new, "--check"), "the expiry")
        self.assertFalse((new.directory / "data").exists())
        self.assertRegex(self.restore(new), "(?s)sinks: 2\nretained messages: 1\n.*warning: 1 sessions have expired")
        self.assertEqual(contents(self.backup), written)
        self.assert_stored(new.start(), "1", "2")
        self.assertIn("7", new.ctl("conf", "get", "zone.external.max_inflight").out)

    def test_a_large_part_arrives_over_several_connections(self):
        old, new = self.scene.node().start(), self.scene.node()
        payloads = [os.urandom(250_000).hex() for _ in range(60)]
        self.store(old, *payloads)
        old.ctl("data", "backup", self.backup)
        self.restore(new)
        self.assert_stored(new.start(), *payloads)

    def test_a_bad_backup_is_refused_by_name_before_anything_is_written(self):
        old, new = self.scene.node().start(), self.scene.node()
        self.store(old, "1")
        old.ctl("data", "backup", self.backup)
        manifest, log = self.backup / "backup.manifest", next(self.backup.glob("nodes/*/sessions/store/*.log"))
        text, data = manifest.read_bytes(), log.read_bytes()
        newer = text[: text.rindex(b"end ")].replace(f"{old.name} ".encode(), f"{old.name} 9".encode())
        for path, content, message in [
            (log, data[:-1], f"{log} is damaged"),
            (log, data[:-1] + bytes([data[-1] ^ 1]), f"{log} is damaged"),
            (log, None, f"{log} is missing"),
            (manifest, None, "incomplete"),
            (manifest, text[:-20], "truncated"),
            (manifest, bytes(65 << 20), "larger than 64 MB"),
            (manifest, text.replace(b"backup 1", b"backup 2"), "format 2"),
            (manifest, newer + b"end %08x\n" % zlib.crc32(newer), "newer than this one"),
        ]:
            path.write_bytes(content) if content else path.unlink()
            for words in [], ["--check"]:
                self.assertIn(message, self.restore(new, *words, code=1))
            self.assertFalse((new.directory / "data").exists())

    def test_a_failed_or_interrupted_restore_can_be_repeated(self):
        old, new = self.scene.node().start(), self.scene.node()
        self.store(old, "x" * 100_000)
        old.ctl("data", "backup", self.backup)
        self.assertIn("File too large", self.restore(new, code=1, before=["prlimit", "--fsize=50000"]))
        self.assertEqual(os.listdir(new.directory / "data"), ["meshmq.lock"])
        self.restore(new)
        (new.directory / "data/restore-incomplete").touch()
        self.assertEqual(new.launch().process.wait(PATIENCE), 1)
        new.wait_text("run `meshmq restore` again")
        self.restore(new)
        self.assert_stored(new.start(), "x" * 100_000)

    def test_a_copy_serves_clients_and_reaches_neither_sink_nor_original(self):
        settings = {"cluster.partition_handling": "pause_minority"}
        nodes = self.scene.cluster(2, settings=settings)
        copy = self.scene.node(settings=settings)
        service = WebService(copy.host, lambda request: (200,))
        service.start()
        nodes[0].ctl("resources", "create", "web_hook", "-i", "hook", "-c", f'{{"url":"http://127.0.0.1:{PORT}"}}')
        actions = '[{"name":"data_to_webserver","params":{"$resource":"hook"}}]'
        nodes[0].ctl("rules", "create", 'SELECT * FROM "t"', actions)
        self.store(nodes[1], "1")
        nodes[0].ctl("data", "backup", self.backup)
        self.assertIn("--rename", self.restore(copy, code=1))
        self.assertIn("list all nodes", self.restore(copy, "--rename", f"{nodes[1].name}={copy.name}", code=1))
        self.assertIn("--from", self.restore(copy, "--copy", code=1))
        self.restore(copy, "--copy", "--from", nodes[1].name)
        copy.start().client().publish("t", "2", qos=1)
        self.assert_stored(copy, "1", "2")
        wait_alarm(copy, "restored_copy")
        wait_running([copy])
        wait_running(nodes)
        self.assertEqual(service.requests, [])
        copy.ctl("cluster", "leave", code=None)
        eventually(lambda: service.requests, "the sink of the former copy writes")


class Backup(BackupTest):
    def test_all_nodes_know_its_age(self):
        first, second = self.scene.cluster(2, settings=MONITORED)
        self.assertEqual(gauge(second, "meshmq_last_backup_timestamp_seconds"), 0)
        sleeper = first.client("sleeper", clean=False)
        sleeper.subscribe("t", qos=1)
        sleeper.disconnect()
        first.client().publish("t", "worth keeping", qos=1)
        cure(first, "no_backup", "data", "backup", self.backup)
        first.ctl("data", "record-backup", str(int(time.time() - 3.5 * 86400) * 1000))
        self.assertIn("3 days old", found(second, "backup_overdue"))
        self.assertIn("The last backup was taken 3 days", second.ctl("doctor", code=None).out)
        taken = json.loads(first.ctl("--json", "data", "backup", f"{self.backup}-2/").out)
        cleared(second, "backup_overdue")
        self.assertEqual(gauge(second, "meshmq_last_backup_timestamp_seconds"), taken["taken_at"])

    def test_a_stopped_member_is_left_out_unless_it_has_sessions(self):
        first, second = self.scene.cluster(2, settings={"cluster.session_copies": "0"})
        self.store(second, "1")
        second.kill()
        refusal = first.ctl("data", "backup", self.backup, code=1).out
        self.assertIn(f"the sessions of {second.name} are unreachable", refusal)
        second.ctl("data", "backup", self.backup, code=3)
        self.assertFalse(self.backup.exists())
        wait_running([first, second.start()])
        second.stop()
        self.assertIn(f"{second.name} is stopped", first.ctl("data", "backup", self.backup).err)
        first.kill()
        shutil.rmtree(first.directory / "data")
        self.assertIn(f"or remove them: {second.name}", self.restore(first))
        self.assert_stored(first.start(), "1")

    def slow_node(self, node):
        self.store(node.start(), *(os.urandom(500_000) for _ in range(10)))
        node.host.run("tc qdisc add dev eth0 root tbf rate 2mbit burst 32k latency 1s".split())
        self.operator = self.scene.host()
        return node

    def begin_transfer(self, node):
        command = self.scene.spawn(self.operator, [*node.ctl_command(), "data", "backup", self.backup])
        self.assertIn("Copied", command.stdout.readline())
        self.assertEqual(len(checkpoints(node)), 2)
        return command

    def assert_fails(self, command, message):
        self.assertEqual(command.wait(PATIENCE), 1)
        self.assertIn(message, command.stdout.read())
        self.assertFalse(self.backup.exists())

    def test_an_interrupted_transfer_leaves_nothing(self):
        node = self.slow_node(self.scene.node(settings=MONITORED))
        command = self.begin_transfer(node)
        node.client().publish("t", "during", qos=1)
        command.send_signal(signal.SIGINT)
        self.assert_fails(command, "interrupted")

        command = self.begin_transfer(node)
        command.send_signal(signal.SIGSTOP)
        self.assertIn("another backup is running", node.ctl("data", "backup", f"{self.backup}-2", code=1).out)
        command.kill()
        eventually_equal(lambda: checkpoints(node), [], "the checkpoints")
        self.assertEqual(os.listdir(self.backup), ["incomplete"])
        shutil.rmtree(self.backup)

        command = self.begin_transfer(node)
        node.kill()
        self.assert_fails(command, f"{node.name} is not responding")
        self.assertEqual(checkpoints(node.start()), [])
        self.assertEqual(gauge(node, "meshmq_last_backup_timestamp_seconds"), 0)

    def test_a_piece_may_take_longer_than_other_calls(self):
        node = self.slow_node(self.scene.node())
        command = self.begin_transfer(node)
        node.host.run("tc qdisc change dev eth0 root tbf rate 80kbit burst 32k limit 1m".split())
        for _ in range(4):  # ten seconds apart
            self.assertIn("Copied", command.stdout.readline())
        node.host.run("tc qdisc change dev eth0 root tbf rate 1gbit burst 1m limit 1m".split())
        self.assertEqual(command.wait(PATIENCE), 0)

    def mount(self, path, megabytes):
        path.mkdir()
        subprocess.run(["mount", "-t", "tmpfs", "-o", f"size={megabytes}m", "tmpfs", path], check=True)

    def test_a_full_disk_ends_the_backup(self):
        node, small = self.scene.node(), self.scene.directory / "small"
        data = node.directory / "data"
        self.mount(small, 4)
        self.mount(data, 400)
        try:
            self.slow_node(node)
            self.assertIn("not enough disk space", node.ctl("data", "backup", small, code=1).out)
            self.assertEqual(os.listdir(small), [])
            eventually_equal(lambda: checkpoints(node), [], "the checkpoints")
            command = self.begin_transfer(node)
            # The database replaces its write-ahead log, which then only the checkpoint keeps.
            node.client().publish_all("t", [os.urandom(500_000) for _ in range(40)])
            with open(data / "ballast", "wb") as ballast:
                os.posix_fallocate(ballast.fileno(), 0, shutil.disk_usage(data).free - (70 << 20))
            self.assert_fails(command, "nearly full")
            node.client().publish("t", "after", qos=1)
            node.stop()
        finally:
            subprocess.run(["umount", "--lazy", small, data], check=True)


if __name__ == "__main__":
    main()
