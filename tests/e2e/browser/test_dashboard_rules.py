"""The dashboard's pages for rules and sinks in a real browser; the steps are in tests/dashboard/rules.mjs."""

from support.browser_steps import BrowserTest
from harness import main


class DashboardRules(BrowserTest):
    def test_a_webhook_and_its_rule(self):
        self.follow("rules", self.node().start())


if __name__ == "__main__":
    main()
