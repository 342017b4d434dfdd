"""A rule that republishes to `$delayed/` repeats no message when the table of delayed messages is full."""

import json

from harness import SceneTest, eventually_equal, main

LIMIT = "module.delayed.max_delayed_messages"


class DelayedCopies(SceneTest):
    def setUp(self):
        super().setUp()
        self.node = self.scene.node().start()
        self.node.ctl("conf", "set", f"{LIMIT}=1")
        action = {"name": "republish", "params": {"target_topic": "$delayed/600/copy", "target_qos": 1}}
        self.node.ctl("rules", "create", 'SELECT * FROM "in/rule"', json.dumps([action]))
        self.reader = self.node.client("reader", clean=False)
        self.reader.subscribe("in/+", qos=2)

    def assert_received(self, payloads):
        self.node.client("last").publish("in/other", "end", qos=2)
        self.assertEqual(self.reader.receive_payloads(len(payloads) + 1), [*payloads, "end"])

    def stored(self):
        return int(self.node.ctl("delayed", "info").out.split()[-1])

    def test_a_refused_message_reaches_no_subscriber(self):
        publisher = self.node.client("publisher", clean=False)
        publisher.publish("in/rule", "first", qos=2)
        publisher.start_publish("in/rule", "second", qos=2)
        publisher.wait_closed()
        self.assertEqual(self.node.client("five", version=5).puback_code("in/rule", "refused"), 0x97)
        self.assertEqual(self.stored(), 1)
        self.node.ctl("conf", "set", f"{LIMIT}=2")
        self.node.client("publisher", clean=False).publish("in/rule", "second", qos=2)
        self.assert_received(["first", "second"])
        self.assertEqual(self.stored(), 2)

    def test_the_copy_of_a_due_message_takes_its_place(self):
        self.node.client("publisher").publish("$delayed/1/in/rule", "due", qos=2)
        self.assertEqual(self.reader.receive_payloads(1), ["due"])
        eventually_equal(lambda: "in/rule" in self.node.ctl("delayed", "list").out, False, "the original is erased")
        self.assertEqual(self.stored(), 1)
        self.assert_received([])

    def test_unacknowledged_messages_do_not_exceed_the_limit(self):
        self.node.client("publisher").publish_all("in/rule", ["x"] * 5, qos=0)
        self.reader.receive_payloads(5)
        eventually_equal(self.stored, 1, "the first copy")


if __name__ == "__main__":
    main()
