"""The dashboard shows exact values and loses no input; the steps are in tests/dashboard/usability.mjs."""

from harness import main
from support.browser_steps import BrowserTest


class DashboardUsability(BrowserTest):
    def test_everyday_pages(self):
        node = self.node()
        node.settings["listener.tcp.local"] = "127.0.0.1:0"
        node.start()
        node.ctl("acl", "add", "_all", "closed", "pub", "deny")
        node.client("pump  7 ").disconnect()
        client = node.client("pump  7 ", keepalive=0, clean=False)
        for topic in ("closed", "closed", "closed", "unread"):
            client.publish(topic, "", qos=1)
        self.follow("usability", node)


if __name__ == "__main__":
    main()
