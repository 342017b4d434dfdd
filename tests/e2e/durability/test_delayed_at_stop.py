"""Maintenance neither repeats nor loses the delayed messages that fall due meanwhile."""

import time

from durability.test_durable import sleeper
from harness import SceneTest, eventually, main


class DelayedAtStop(SceneTest):
    def publish_delayed(self, node, seconds, count):
        publisher = node.client("publisher")
        payloads = [str(number) for number in range(count)]
        for payload in payloads:
            publisher.publish(f"$delayed/{seconds}/q", payload, qos=2)
            time.sleep(0.005)
        return payloads

    def expect_each_once(self, node, reader, payloads):
        self.assertCountEqual(reader.receive_payloads(len(payloads)), payloads)
        # A repeated message is due before this one.
        node.client("last").publish("$delayed/1/q", "end", qos=2)
        self.assertEqual(reader.receive_payloads(1), ["end"])

    def depart_while_they_fall_due(self, depart):
        departing, lasting = self.scene.cluster(2)
        sleeper(lasting)
        # With a session to hand over, the node publishes another batch before it goes.
        departing.client("resident", clean=False).disconnect()
        watcher = lasting.client("watcher")
        watcher.subscribe("q")
        payloads = self.publish_delayed(departing, 6, 300)
        watcher.receive_payloads(50)
        depart(departing)
        self.expect_each_once(lasting, lasting.client("sleeper", clean=False), payloads)

    def test_a_stop(self):
        self.depart_while_they_fall_due(lambda node: node.stop())

    def test_a_leave(self):
        self.depart_while_they_fall_due(lambda node: node.ctl("cluster", "leave"))

    def test_the_first_node_to_start_waits_for_the_one_that_has_published_them(self):
        first, last = self.scene.cluster(2)
        sleeper(last)
        watcher = last.client("watcher")
        watcher.subscribe("q")
        payloads = self.publish_delayed(last, 6, 20)
        first.stop()
        watcher.receive_payloads(len(payloads))
        last.stop()
        first.start()
        time.sleep(7)  # longer than a node waits for the rows of the others
        last.start()
        eventually(lambda: len(first.status()[0]) == 2, "both nodes")
        self.expect_each_once(last, last.client("sleeper", clean=False), payloads)


if __name__ == "__main__":
    main()
