"""The dashboard shows the age of the last backup, and previews an import."""

from harness import main
from support.browser_steps import BrowserTest


class Backups(BrowserTest):
    def test_age_and_preview(self):
        node = self.node().start()
        for name in "needed", "leaked":
            node.ctl("user", "add", name, "old")
        node.ctl("data", "export")
        node.ctl("user", "del", "needed")
        node.ctl("user", "update", "leaked", "new")
        self.follow("backups", node, backup=str(self.scene.directory / "backup"))
        node.client(username="needed", password="old")
        node.client(username="leaked", password="new")


if __name__ == "__main__":
    main()
