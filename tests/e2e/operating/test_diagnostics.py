"""The programs tell an operator what is wrong, and give help without a running node."""

import os

from harness import BIN, COOKIE, SceneTest, main


class Diagnostics(SceneTest):
    def setUp(self):
        super().setUp()
        self.host = self.scene.host(alone=True)
        self.data = self.scene.directory / "data"

    def tearDown(self):
        self.meshmq("stop")
        super().tearDown()

    def run_program(self, *command):
        return self.host.run(command, timeout=90, check=False, env=self.scene.environment)

    def meshmq(self, verb, *more, data=None, launcher=()):
        settings = ["--set", f"node.cookie={COOKIE}", "--set", "listener.tcp.external=127.0.0.1:0"]
        return self.run_program(*launcher, BIN / "meshmq", verb, "--data-dir", data or self.data, *settings, *more)

    def ctl(self, *words):
        return self.run_program(BIN / "meshmq_ctl", "--data-dir", self.data, *words)

    def test_help_needs_no_running_node(self):
        known, unknown = (self.run_program(BIN / "meshmq_ctl", "help", name) for name in ("cluster", "clutser"))
        self.assertEqual((known.returncode, unknown.returncode), (0, 2))
        self.assertIn("cluster join", known.stdout)
        self.assertIn("unknown command clutser", unknown.stdout)

    def test_start_reports_a_damaged_store(self):
        self.assertNotIn("damaged", self.meshmq("start").stderr)
        self.meshmq("stop")
        (self.data / "store" / "CURRENT").unlink()
        started = self.meshmq("start")
        self.assertEqual(started.returncode, 0)
        self.assertIn("The store is damaged, and the node refuses all clients", started.stderr)

    def test_a_node_whose_name_is_taken_starts_under_another_one(self):
        self.meshmq("start")
        second = self.scene.directory / "second"
        self.assertIn("is taken", self.meshmq("foreground", data=second).stderr)
        renamed = ("--set", "node.name=second@127.0.0.1", "--set", "dashboard.listener.http=0")
        started = self.meshmq("start", *renamed, data=second)
        self.meshmq("stop", *renamed, data=second)
        self.assertEqual(started.returncode, 0, started.stderr)

    def test_a_refused_flag_names_the_accepted_values(self):
        self.meshmq("start")
        refused = self.ctl("conf", "set", "module.presence=true")
        self.assertEqual(refused.returncode, 1)
        self.assertIn("expected on or off", refused.stdout)

    def test_adopt_refuses_the_store_of_another_user(self):
        self.meshmq("start")
        self.meshmq("stop")
        store = self.data / "store"
        try:
            os.chown(store, 65534, -1)
        except OSError:
            self.skipTest("needs root")
        before = sorted(store.iterdir())
        refused = self.meshmq("adopt")
        self.assertEqual(refused.returncode, 1)
        self.assertIn("belongs to user ID 65534", refused.stderr)
        self.assertEqual(sorted(store.iterdir()), before)


if __name__ == "__main__":
    main()
