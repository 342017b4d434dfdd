"""Retained traffic during a rolling upgrade from the programs in MESHMQ_EARLIER_BIN. Run by `make upgrade-test`."""

import concurrent.futures
import itertools
import threading
import unittest

from durability.test_second_copy import PAUSE, retained
from harness import BIN, eventually, main, wait_running
from mqtt_client import PUBACK, MqttError
from upgrades.test_upgrade import BEFORE_0_3, EARLIER, MixedCluster

TOPICS = 20


class RetainedTraffic(MixedCluster):
    def publish_until(self, done, client, expected):
        """Sets and clears topics, and fails on any refusal. Some messages exceed the budget of an idle link."""
        for number in itertools.count():
            if done.is_set() and number >= TOPICS:
                return
            topic = f"state/{client.client_id}/{number % TOPICS}"
            payload = b"" if number % 7 == 3 else b"%d " % number * (10_000 if number % 11 == 0 else 1)
            self.assertLess(client.puback_code(topic, payload, retain=True), 0x80)
            expected[topic] = payload
            done.wait(0.01)

    def upgrade_in_turn(self, settings):
        nodes = self.cluster_of([EARLIER] * 3, settings)
        expected = {}
        for node in nodes:
            clients = [other.client(f"at{nodes.index(other)}", version=5) for other in nodes if other is not node]
            done = threading.Event()
            with concurrent.futures.ThreadPoolExecutor() as pool:
                publishers = [pool.submit(self.publish_until, done, client, expected) for client in clients]
                try:
                    self.switch(node, BIN)
                    wait_running(nodes)
                finally:
                    done.set()
                for publisher in publishers:
                    publisher.result()
            for client in clients:
                client.disconnect()
            stored = {topic: payload for topic, payload in expected.items() if payload}
            for other in nodes:
                eventually(lambda other=other, stored=stored: retained(other, "state/#") == stored, "equal messages")

    def test_keep_serving(self):
        self.upgrade_in_turn({})

    @unittest.skipIf(BEFORE_0_3, "that release has no pause_minority")
    def test_pause_minority(self):
        self.upgrade_in_turn(PAUSE)

    @unittest.skipIf(BEFORE_0_3, "that release has no pause_minority")
    def test_an_earlier_peer_has_the_second_copy(self):
        first, _, upgraded = self.cluster_of([EARLIER, EARLIER, BIN], PAUSE)
        publisher = upgraded.client("publisher")
        publisher.publish("state", "copied", qos=1, retain=True)
        upgraded.host.unplug()
        with self.assertRaisesRegex(MqttError, "closed"):
            publisher.wait_for(PUBACK, publisher.start_publish("state", "alone", 1, True))
        upgraded.kill()
        self.assertEqual(retained(first, "state"), {"state": b"copied"})


if __name__ == "__main__":
    main()
