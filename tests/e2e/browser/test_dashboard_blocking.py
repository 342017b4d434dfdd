"""Retrying and skipping a sink's record in a real browser; the steps are in tests/dashboard/blocking.mjs."""

from harness import eventually, eventually_equal, main
from sinks.test_sink_blocking import WebScene, blocking
from support.browser_steps import BrowserTest
from support.sink_servers import GOOD, create_sink


class DashboardBlocking(WebScene, BrowserTest):
    def test_a_record_that_always_fails(self):
        node = self.node().start()
        self.server.answer = lambda request: 502 if request.body == b"poison" else 200
        create_sink(node, self.server)
        node.client("gateway").publish_all(GOOD, ["poison", "good"])
        eventually(lambda: blocking(node), "the blocking record")
        self.follow("blocking", node)
        eventually_equal(self.server.stored, [b"good"], "what has arrived")


if __name__ == "__main__":
    main()
