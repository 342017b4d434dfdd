"""Why a message is denied, on three nodes and in a real browser; the steps are in tests/dashboard/refusals.mjs."""

from support.browser_steps import PASSWORD, BrowserTest
from harness import main

# A machine that is busy with Chromium must not cause a failover.
SETTINGS = {"dashboard.listener.http": "0", "dashboard.default_user.password": PASSWORD, "node.net_ticktime": "30s"}


class DashboardRefusals(BrowserTest):
    def test_why_a_message_is_denied(self):
        first, second, third = self.scene.cluster(3, settings=SETTINGS)
        first.ctl("acl", "add", "username", "ann", "plant/closed", "pub", "deny")
        first.ctl("acl", "add", "_all", "office/#", "sub", "deny")
        first.ctl("user", "add", "ann", "right")
        reader = second.client("reader", keepalive=0)
        self.assertEqual(reader.try_subscribe("plant/#", "office/#"), [0, 0x80])
        writer = third.client("writer", keepalive=0, username="ann", password="right")
        writer.publish_all("plant/closed", "abc")
        second.open("hall/7", version=5).connect(expect=0x86, username="ann", password="mistyped")
        self.follow("refusals", first, writerNode=third.name)


if __name__ == "__main__":
    main()
