"""Set-ups of 0.1 that work beside the behavior of 0.2.0, and nodes that run as an ordinary user."""

import os
import pathlib
import re
import shutil
import subprocess

from harness import BIN, SceneTest, eventually, main

ROOT = pathlib.Path(__file__).resolve().parents[3]
USER = 60000 + os.getpid() % 4000
# The capability lets the user reach the programs and the test's directory.
AS_USER = ["setpriv", f"--reuid={USER}", f"--regid={USER}", "--groups=4711"]
AS_USER += ["--inh-caps=+dac_override", "--ambient-caps=+dac_override"]


def identity_of(pid):
    return re.findall(r"^(?:Uid|Gid|Groups|CapEff):.*", pathlib.Path(f"/proc/{pid}/status").read_text(), re.MULTILINE)


class NodeOfAnotherUser(SceneTest):
    def setUp(self):
        if subprocess.run([*AS_USER, "true"], capture_output=True).returncode != 0:
            self.skipTest("needs root")
        super().setUp()
        self.host, self.data = self.scene.host(alone=True), self.scene.directory / "data"

    def tearDown(self):
        self.meshmq("stop", check=False)
        super().tearDown()

    def meshmq(self, *words, launcher=(), check=True):
        command = [*launcher, BIN / "meshmq", *words, "--data-dir", self.data]
        return self.host.run(command, timeout=90, check=check, env=self.scene.environment, cwd="/")

    def start(self, *settings):
        self.meshmq("start", *(f"--set={setting}" for setting in settings), launcher=AS_USER)
        # The checks before a restart ignore capabilities.
        self.scene.directory.chmod(0o755)
        return int(self.meshmq("pid").stdout)

    def test_root_restarts_it_as_that_user(self):
        pid = self.start()
        identity = identity_of(pid)
        for options in ([], ["--config", "/dev/null"]):
            self.meshmq("restart", *options)
            previous, pid = pid, int(self.meshmq("pid").stdout)
            self.assertNotEqual(pid, previous)
            self.assertEqual(identity_of(pid), identity)
        self.assertEqual({path.stat().st_uid for path in self.data.rglob("*")}, {USER})

    def test_a_wrong_lock_file_does_not_lend_it_the_rights_of_a_third_user(self):
        pid = self.start()
        third = self.scene.spawn(self.host, ["setpriv", "--reuid=65534", "sleep", "100"])
        eventually(lambda: "65534" in identity_of(third.pid)[0], "the third user's process")
        (self.data / "meshmq.lock").write_text(f"{third.pid}\n")
        refused = self.meshmq("restart", check=False)
        (self.data / "meshmq.lock").write_text(f"{pid}\n")
        self.assertIn("does not hold the lock", refused.stderr)
        self.assertIsNone(third.poll())

    def test_a_sink_waits_at_the_task_limit_and_then_starts(self):
        pid = self.start("log.to=file")
        limit = [*AS_USER, "prlimit", f"--pid={pid}"]
        ctl = [BIN / "meshmq_ctl", "--data-dir", self.data]
        self.host.run([*limit, "--nproc=1:"])
        self.host.run([*ctl, "resources", "create", "web_hook", "-c", '{"url": "http://127.0.0.1:1"}'])
        log = self.data / "log/meshmq.log"
        eventually(lambda: "cannot start the thread sinks" in log.read_text(), "the log line")
        self.host.run([*limit, "--nproc=500:"])
        tasks = pathlib.Path(f"/proc/{pid}/task")
        eventually(lambda: "sinks\n" in [name.read_text() for name in tasks.glob("*/comm")], "the thread")


class AclFileOfTheImage(SceneTest):
    def test_only_a_changed_file_overrides_the_default_rules_of_emqx(self):
        programs, settings = self.scene.directory / "bin", self.scene.directory / "etc/meshmq"
        for directory in (programs, settings):
            directory.mkdir(parents=True)
        shutil.copy(BIN / "meshmq", programs)
        (settings / "meshmq.conf").touch()
        for name in ("acl.conf", "acl.conf.stock"):
            shutil.copy(ROOT / "etc/acl.conf", settings / name)
        node = self.scene.node(environment={"EMQX_MQTT__MAX_INFLIGHT": "9", "EMQX_AUTHORIZATION__NO_MATCH": "allow"})
        node.programs = programs

        def verdicts():
            granted = node.start().client("reader").try_subscribe("+/#", "private")
            node.stop()
            return granted

        self.assertEqual(verdicts(), [0x80, 0])
        (settings / "acl.conf").write_text('{deny, all, subscribe, [{eq, "private"}]}.\n')
        self.assertEqual(verdicts(), [0, 0x80])


if __name__ == "__main__":
    main()
