"""The page of queues in a real browser; the steps are in tests/dashboard/queues.mjs."""

from browser_steps import BrowserTest
from harness import eventually, main


class DashboardQueues(BrowserTest):
    def test_declare_inspect_requeue_and_purge(self):
        node = self.node().start()
        node.ctl("queues", "create", "jobs", "in/#", "max_deliveries=1")
        client = node.client("crashes", clean=False)
        client.auto_ack = False
        client.subscribe("$queue/jobs", "in/#", qos=1)
        client.publish("in/a", "<b>poison</b>", qos=1)
        client.receive_payloads(2)
        client.drop()
        eventually(lambda: "dead_letters=1" in node.ctl("queues", "list").out, "a dead letter")
        self.follow("queues", node)


if __name__ == "__main__":
    main()
