"""The page of queues in a real browser; the steps are in tests/dashboard/queues.mjs."""

from support.browser_steps import BrowserTest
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
        node.ctl("queues", "create", "large", "big", "max_deliveries=1")
        node.client().publish_all("big", ["x" * 300] * 23)
        small = node.client(version=5, properties={"maximum_packet_size": 200})
        small.subscribe("$queue/large", qos=1)
        eventually(lambda: "dead_letters=23" in node.ctl("queues", "list").out, "two pages of dead letters")
        small.disconnect()
        self.follow("queues", node)


if __name__ == "__main__":
    main()
