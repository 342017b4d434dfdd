"""Something else fills the disk of a stream's node or replica."""

import os
import shutil

from durability import test_free_space
from harness import eventually, main
from support.findings import found
from support.stream_checks import reader, stats

MB = 1 << 20


class ForeignFiles(test_free_space.Volumes):
    def store(self, topic, megabytes):
        for _ in range(2 * megabytes):
            self.assertEqual(self.publisher.puback_code(topic, os.urandom(MB // 2)), 0)

    def leave_free(self, node, megabytes):
        with open(node.data / "filler", "wb") as filler:
            os.posix_fallocate(filler.fileno(), 0, shutil.disk_usage(node.data).free - megabytes * MB)

    def publish_until_rising(self, figure):
        def has_risen():
            self.assertEqual(self.publisher.puback_code("log/probe", "x"), 0)
            return stats(self.nodes[0])[figure] > before

        before = stats(self.nodes[0])[figure]
        eventually(has_risen, f"a rise of {figure}")

    def test_a_brief_shortage_on_either_disk_keeps_the_history(self):
        nodes = self.start(400, 400)
        nodes[0].ctl("streams", "create", "log", "log/#")
        self.publisher.publish("log/first", "first", qos=1)
        self.store("log/a", 20)
        for node in nodes:
            self.leave_free(node, 15)
            self.publish_until_rising("skipped")
            self.assertEqual(self.publisher.puback_code("commands", "x"), 0)
            (node.data / "filler").unlink()
            self.publish_until_rising("messages")
            self.assertEqual(stats(node)["trimmed"], 0)
            self.assertEqual(reader(node, "$stream/log@0/log/first").receive_payloads(1), ["first"])
        found(next(node for node in nodes if node.name == stats(node)["node"]), "stream/log/trimmed")

    def test_a_queue_gets_its_margin_and_the_stream_keeps_the_rest(self):
        (node,) = self.start(600)
        node.ctl("streams", "create", "log", "log/#")
        node.ctl("queues", "create", "jobs", "jobs/#")
        self.store("log/a", 100)
        self.store("jobs/a", 60)
        self.leave_free(node, 65)
        self.publish_until_rising("trimmed")
        eventually(lambda: shutil.disk_usage(node.data).free > 80 * MB, "a compaction")
        eventually(lambda: self.publisher.puback_code("jobs/a", "x") == 0, "room for the queue")
        self.assertGreater(stats(node)["bytes"], 30 * MB)


if __name__ == "__main__":
    main()
