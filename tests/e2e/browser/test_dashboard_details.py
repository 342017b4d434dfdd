"""Searching users, superusers and certificates in a real browser; the steps are in tests/dashboard/details.mjs."""

from harness import main
from pki import Authority
from support.browser_steps import BrowserTest


class DashboardDetails(BrowserTest):
    def test_users_and_certificates(self):
        node = self.node().start()
        cert, key = Authority(self.scene.directory / "ca").issue("server", "DNS:mqtt.example.com")
        group = "listener.ssl.devices"
        node.ctl("conf", "apply", f"{group}=127.0.0.1:0", f"{group}.certfile={cert}", f"{group}.keyfile={key}")
        for name in "pump-7", "chief":
            node.ctl("user", "add", name, "pw")
        node.ctl("user", "superuser", "chief", "on")
        self.follow("details", node)


if __name__ == "__main__":
    main()
