"""A small volume that another program has filled returns to service without a restart."""

import os
import shutil
import time

from durability import test_free_space as free_space
from harness import eventually, main
from support.health import wait_alarm, wait_no_alarm
from support.queue_checks import consumer

MB = 1 << 20


def free(node):
    return shutil.disk_usage(node.data).free


class ReserveRecovery(free_space.Volumes):
    def queue(self, node, name, megabytes):
        consumer(node, name, name, clean=False).disconnect()
        for number in range(4 * megabytes):
            self.assertEqual(self.publisher.puback_code(name, b"%d " % number + os.urandom(MB // 4)), 0)

    def test_the_reserve_returns_with_a_little_less_room_than_at_first(self):
        (node,) = self.start(200, settings=free_space.UNLIMITED)
        self.take_space(node, 0)
        self.queue(node, "backend", 14)
        self.assertIn("the disk is full", wait_alarm(node, free_space.ALARM))
        os.truncate(node.data / "filler", 4 * MB)
        self.expect_messages(self.resume(node, "backend"), 4 * 14)
        wait_no_alarm(node, free_space.ALARM)

    def test_a_deleted_backlog_frees_space_after_the_reserve_is_used_up(self):
        (node,) = self.start(255, settings=free_space.UNLIMITED)
        self.queue(node, "unwanted", 23)
        self.queue(node, "wanted", 10)
        time.sleep(2)  # for the flushes, whose end frees space
        for reserve in node.data.glob("**/reserve"):
            reserve.unlink()
        self.take_space(node, 0)
        node.ctl("clients", "kick", "unwanted")
        eventually(lambda: free(node) > 20 * MB, "the space of the backlog")
        self.expect_messages(self.resume(node, "wanted"), 4 * 10)


if __name__ == "__main__":
    main()
