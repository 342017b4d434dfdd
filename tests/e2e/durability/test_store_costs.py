"""Shared messages stay shared in memory and on disk, and survive a crash, as do those whose commit was delayed."""

import os
import pathlib
import re
import time

from harness import SceneTest, eventually, main
from support.queue_checks import consumer

MB = 1 << 20
DEVICES = [f"device{number}" for number in range(40)]


def private_bytes(node):
    return 1024 * int(re.search(r"RssAnon:\s*(\d+)", pathlib.Path(f"/proc/{node.process.pid}/status").read_text())[1])


def stored_bytes(node):
    return sum(file.stat().st_size for file in (node.directory / "data/sessions/store").iterdir())


def wait_for_replica(primary, replica, client_id):
    eventually(lambda: replica.name in primary.ctl("--json", "clients", "show", client_id).out, "the replica")


class StoreCosts(SceneTest):
    def test_devices_that_return_to_the_same_firmware_share_it(self):
        node = self.scene.node(settings={"node.workers": 2}).start()
        for name in DEVICES:
            consumer(node, name, "firmware", clean=False).disconnect()
        parts = [os.urandom(MB // 4) for _ in range(16)]
        node.client().publish_all("firmware", parts)
        before, devices = private_bytes(node), []
        for name in DEVICES:
            devices.append(consumer(node, name, "firmware", acknowledges=False, clean=False, keepalive=0))
            self.assertTrue([devices[-1].receive().payload for _ in parts] == parts)
        if b"san.so" in pathlib.Path(f"/proc/{node.process.pid}/maps").read_bytes():
            self.skipTest("a sanitizer has a heap of its own")
        self.assertLess(private_bytes(node) - before, 80 * MB)

    def test_a_retained_image_is_stored_once_and_outlives_its_first_delivery_and_its_node(self):
        primary, replica = self.scene.cluster(2)
        image = os.urandom(MB // 2)
        primary.client().publish("firmware", image, qos=1, retain=True)
        for name in DEVICES:
            device = consumer(primary, name, "firmware", acknowledges=False, clean=False)
            device.receive()
            device.unsubscribe("firmware")  # waits for the commit
            device.disconnect()
        wait_for_replica(primary, replica, DEVICES[-1])
        self.assertLess(max(stored_bytes(primary), stored_bytes(replica)), 3 * MB)
        primary.client(DEVICES[0], clean=True)
        primary.kill()
        for name in DEVICES[1:]:
            self.assertTrue(replica.client(name, clean=False).receive().payload == image)

    def test_messages_of_occasional_publishers_are_committed_before_their_acknowledgements(self):
        nodes = self.scene.cluster(2, settings={"node.store_commit_delay": "100ms"})
        consumer(nodes[0], "device", "t", clean=False).disconnect()
        wait_for_replica(*nodes, "device")
        publishers = [nodes[number % 2].client(f"sensor{number}") for number in range(8)]
        for publisher in publishers:
            publisher.publish("first", "", qos=1)
        time.sleep(1.1)  # makes them occasional
        for number, publisher in enumerate(publishers):
            publisher.publish("t", str(number), qos=1)
        nodes[0].kill()
        device = nodes[1].client("device", clean=False)
        self.assertEqual([int(device.receive().payload) for _ in publishers], list(range(8)))


if __name__ == "__main__":
    main()
