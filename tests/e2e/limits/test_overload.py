"""Clients that do not keep up, and a node whose memory is short: nothing acknowledged is lost."""

import pathlib
import re
import threading
import time

from harness import SceneTest, eventually, main

QUOTA_EXCEEDED = 0x97


def private_bytes(node):
    with open(f"/proc/{node.process.pid}/statm") as statm:
        _, resident, shared = statm.read().split()[:3]
    return (int(resident) - int(shared)) * 4096


class Overload(SceneTest):
    def test_a_burst_to_subscribers_that_lag_arrives_whole(self):
        """With the shipped configuration; one of them is on another node."""
        node1, node2 = self.scene.cluster(2)
        readers = [node1.client("near"), node2.client("far")]
        for reader in readers:
            reader.subscribe("burst", qos=1)
        count = 50_000
        payloads = [f"{number:0100}" for number in range(count)]
        publisher = node1.client("publisher")
        burst = threading.Thread(target=publisher.publish_all, args=("burst", payloads), kwargs={"window": 2000})
        burst.start()
        time.sleep(3)
        for reader in readers:
            got = reader.receive_payloads(count)
            self.assertEqual([int(payload) for payload in got], list(range(count)), reader.client_id)
        burst.join()
        self.assertEqual(node1.metric("delivery.dropped") + node2.metric("delivery.dropped"), 0)

    def test_publishers_wait_for_a_slow_client_but_not_for_ever(self):
        settings = {"zone.external.max_mqueue_bytes": "100KB", "zone.external.slow_client_wait": "2s"}
        node1, node2 = self.scene.cluster(2, settings=settings)
        reader = node2.client("stuck", version=5, clean=False, properties={"session_expiry": 600})
        reader.subscribe("slow", qos=1)
        reader.auto_ack = False
        publisher, other = node1.client("publisher"), node1.client("other")
        witness = node2.client("witness")
        witness.subscribe("fine", qos=1)
        sent = 100
        publisher.publish_all("slow", [f"{n:01000}" for n in range(sent)], window=50)
        while node2.metric("client.too_slow") == 0:
            # One at a time: a message behind the client's end would find it away, and its queue full.
            publisher.publish("slow", f"{sent:<20000}", qos=1)
            sent += 1
            other.publish("fine", "x", qos=1)
            self.assertEqual(witness.receive().payload, b"x")
            self.assertLess(sent, 1000, "the client is waited for without end")
        self.assertEqual(reader.wait_closed(), QUOTA_EXCEEDED)
        node2.wait_text("zone.*.slow_client_wait")
        self.assertEqual(node2.metric("delivery.dropped"), 0)
        reader = node2.client("stuck", version=5, clean=False, properties={"session_expiry": 600})
        self.assertTrue(reader.session_present)
        self.assertEqual([int(payload) for payload in reader.receive_payloads(sent)], list(range(sent)))

    def test_memory_that_is_short_is_refused_to_those_who_take_most(self):
        node = self.scene.node().start()
        good = node.client("good", clean=False)
        good.subscribe("orders", qos=1)
        shop = node.client("shop")
        node.ctl("conf", "set", f"node.memory_mark={private_bytes(node) + 30_000_000}")
        greedy = node.client("greedy", version=5)
        codes = []
        while QUOTA_EXCEEDED not in codes:
            codes.append(greedy.puback_code(f"junk/{len(codes)}", b"x" * 900_000, retain=True))
            self.assertLess(len(codes), 300, "900 KB each, and 30 MB are left")
        eventually(lambda: "memory_mark" in node.ctl("alarms", "list", "activated").out, "the alarm")
        self.assertGreater(node.metric("memory.refused"), 0)
        shop.publish("orders", "one", qos=1)
        self.assertEqual(good.receive().payload, b"one")
        good.disconnect()
        shop.publish("orders", "two", qos=1)
        good = node.client("good", clean=False)
        self.assertEqual(good.receive().payload, b"two")

    def node_for_a_peak(self):
        settings = {"zone.external.max_mqueue_bytes": "200MB", "zone.external.session_store": "memory"}
        node = self.scene.node(settings=settings | {"mqtt.max_packet_size": "32MB"}).start()
        if re.search(r"lib[at]san", pathlib.Path(f"/proc/{node.process.pid}/maps").read_text()):
            self.skipTest("a sanitizer has a heap of its own")
        return node

    def test_the_free_end_of_a_workers_heap_comes_back(self):
        """One large block makes glibc keep twice its size from then on."""
        node = self.node_for_a_peak()
        publisher, before = node.client("publisher"), private_bytes(node)
        for _ in range(3):
            publisher.publish("nobody", b"x" * 25_000_000, qos=1)
        eventually(lambda: private_bytes(node) < before + 15_000_000, "the memory is back", seconds=30)

    def test_memory_of_a_peak_comes_back(self):
        node = self.node_for_a_peak()
        for name in ("peak", "stays"):
            sleeper = node.client(name, clean=False)
            sleeper.subscribe(name, qos=1)
            sleeper.disconnect()
        publisher, before = node.client("publisher"), private_bytes(node)
        # Messages that stay lie between the others, so that the heap cannot simply shrink at its end.
        for _ in range(50):
            publisher.publish_all("peak", [b"x" * 100_000] * 16)
            publisher.publish("stays", b"x" * 100_000, qos=1)
        self.assertGreater(private_bytes(node), before + 70_000_000)
        node.client("peak").disconnect()
        eventually(lambda: private_bytes(node) < before + 30_000_000, "the memory is back", seconds=90)


if __name__ == "__main__":
    main()
