"""Small disks: a short replica node keeps its replica, and shared images count once."""

import os
import pathlib
import re
import time

from durability import test_free_space as free_space
from durability.test_store_costs import wait_for_replica
from harness import eventually, main
from support.health import wait_alarm
from support.queue_checks import consumer

MB = 1 << 20
DEVICES = [f"device{number}" for number in range(40)]


def interrupt_downloads(node):
    """Every device is left with four retained images to acknowledge."""
    for number in range(4):
        node.client().publish(f"firmware/{number}", os.urandom(900_000), qos=1, retain=True)
    for name in DEVICES:
        device = consumer(node, name, "firmware/#", acknowledges=False, clean=False)
        for _ in range(4):
            device.receive()
        device.unsubscribe("firmware/#")  # waits for the commit
        device.disconnect()


def peak_memory(node):
    return 1024 * int(re.search(r"VmHWM:\s*(\d+)", pathlib.Path(f"/proc/{node.process.pid}/status").read_text())[1])


class ShortDisks(free_space.Volumes):
    def test_the_only_replica_stays_on_a_node_that_uses_its_reserve(self):
        primary, replica = self.start(900, 260, settings=free_space.UNLIMITED)
        consumer(primary, "backend", "jobs/#", clean=False).disconnect()
        wait_for_replica(primary, replica, "backend")
        self.take_space(replica, 0)
        publisher = primary.client("local", version=5, keepalive=0)
        for count in range(400):
            if publisher.puback_code("jobs/a", b"%d " % count + os.urandom(200_000)) == 0x97:
                break
        self.assertLess(count, 399)
        self.assertIn("the disk is full", wait_alarm(replica, free_space.ALARM))
        time.sleep(3)  # a withdrawal would follow a tick; a flush may end the refusal meanwhile
        count += publisher.puback_code("jobs/a", f"{count} late") == 0
        self.assertIn("of the replica node", primary.log())
        primary.kill()
        self.expect_messages(self.resume(replica, "backend"), count)

    def test_shared_images_evict_nothing(self):
        (node,) = self.start(300)
        node.client().publish_all("commands", [str(number) for number in range(1500)], window=90)
        interrupt_downloads(node)
        node.kill()
        self.expect_messages(node.start().client("device", clean=False), 1500)
        self.assertNotIn(free_space.ALARM, node.log())

    def test_shared_images_stay_shared_in_a_failover(self):
        primary, replica = self.start(900, 900, settings={"node.workers": 2})
        interrupt_downloads(primary)
        wait_for_replica(primary, replica, DEVICES[-1])
        before = peak_memory(replica)
        primary.kill()
        eventually(lambda: replica.ctl("clients", "list").out.count("Client(device") > len(DEVICES), "the failover")
        self.assertEqual(len(self.resume(replica, DEVICES[-1]).receive().payload), 900_000)
        if b"san.so" in pathlib.Path(f"/proc/{replica.process.pid}/maps").read_bytes():
            self.skipTest("a sanitizer has a heap of its own")
        self.assertLess(peak_memory(replica) - before, 90 * MB)


if __name__ == "__main__":
    main()
