"""`data backup` beside a node of an earlier release."""

from harness import BIN, main, wait_running
from upgrades.test_upgrade import EARLIER, MixedCluster


class Backup(MixedCluster):
    def test_the_older_node_is_named(self):
        old, new = nodes = self.cluster_of([EARLIER, BIN], {})
        backup = self.scene.directory / "backup"
        if "data backup" not in old.ctl("data", code=2).out:
            self.assertIn(f"{old.name} runs a version without", new.ctl("data", "backup", backup, code=1).out)
            self.switch(old, BIN)
            wait_running(nodes)
        self.assertIn("Backed up 2 nodes", new.ctl("data", "backup", backup).out)


if __name__ == "__main__":
    main()
