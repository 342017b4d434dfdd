"""A client named `..` in a real browser; the steps are in tests/dashboard/names.mjs."""

from support.browser_steps import BrowserTest
from harness import main


class DashboardNames(BrowserTest):
    def test_a_client_named_like_a_parent_directory(self):
        node = self.node().start()
        client = node.client("..", keepalive=0)
        client.subscribe("its/filter")
        self.follow("names", node)
        client.wait_closed()


if __name__ == "__main__":
    main()
