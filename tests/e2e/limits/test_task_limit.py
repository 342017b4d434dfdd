"""A node that cannot start a thread says so, and does not crash."""

import itertools
import subprocess

from harness import BIN, SceneTest, main
from upgrades.test_restored_setups import AS_USER


class TaskLimit(SceneTest):
    def test_every_limit_that_is_too_low_is_named(self):
        if subprocess.run([*AS_USER, "true"], capture_output=True).returncode != 0:
            self.skipTest("needs root")
        host = self.scene.host(alone=True)
        # RocksDB looks for its files with access(2), which ignores capabilities.
        self.scene.directory.chmod(0o755)
        # LeakSanitizer needs a task of its own at exit.
        environment = self.scene.environment | {"ASAN_OPTIONS": "detect_leaks=0"}

        def meshmq(launcher, *words):
            command = [*AS_USER, *launcher, BIN / "meshmq", *words, "--data-dir", self.scene.directory / "data"]
            return host.run(command, timeout=90, check=False, env=environment, cwd="/")

        for tasks in itertools.count(3):
            started = meshmq(["prlimit", f"--nproc={tasks}"], "start", "--set=node.workers=2")
            if started.returncode == 0:
                break
            console = self.scene.directory / "data/log/console.log"
            said = started.stdout + started.stderr + console.read_text()
            console.unlink()
            self.assertIn("ulimit -u", said, f"{tasks} tasks")
            self.assertNotIn("crashed in thread", said, f"{tasks} tasks")
        self.assertEqual(meshmq([], "stop").returncode, 0)
        self.assertGreater(tasks, 5)


if __name__ == "__main__":
    main()
