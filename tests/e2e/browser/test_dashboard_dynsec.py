"""The view of dynamic security in a real browser; the steps are in tests/dashboard/dynsec.mjs."""

from harness import main
from support.browser_steps import BrowserTest
from support.dynsec import settings, write_file


class DashboardDynsec(BrowserTest):
    def test_clients_groups_and_roles(self):
        node = self.node()
        node.settings |= settings(write_file(self.scene.directory / "dynamic-security.json"))
        self.follow("dynsec", node.start())


if __name__ == "__main__":
    main()
