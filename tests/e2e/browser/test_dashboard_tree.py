"""The topic tree in a real browser; the steps are in tests/dashboard/tree.mjs."""

from support.browser_steps import BrowserTest
from harness import main


class DashboardTree(BrowserTest):
    def test_a_tree_of_100_000_topics(self):
        node = self.node().start()
        fleet = node.client("fleet", keepalive=0)
        for number in range(1, 100_001):
            fleet.publish(f"meters/{number}", f"{number} kWh", qos=int(number % 2000 == 0), retain=True)
        fleet.publish("plant/manual", "long " * 60 + "end", qos=1, retain=True)
        self.follow("tree", node)


if __name__ == "__main__":
    main()
