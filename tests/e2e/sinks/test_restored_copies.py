"""A restored copy writes to no sink and joins no cluster until an operator releases it."""

import shutil

from harness import SceneTest, eventually, eventually_equal, main
from support.health import local, wait_alarm
from support.sink_servers import GOOD, WebServer, create_sink
from support.sink_situations import figure, wait_figure


class RestoredCopies(SceneTest):
    def setUp(self):
        """Leaves a stopped node with a backlog of one record."""
        super().setUp()
        self.server = WebServer(self.scene.host())
        self.server.config = {"url": f"http://{self.server.host.address}:{WebServer.port}"}
        self.server.start()
        self.addCleanup(self.server.stop)
        self.server.answer = lambda request: 503
        self.original = self.scene.node().start()
        create_sink(self.original, self.server)
        self.original.client("device").publish(GOOD, "old", qos=1)
        self.original.stop()
        self.server.answer = lambda request: 200

    def restore(self):
        copy = self.scene.node()
        shutil.copytree(self.original.directory / "data", copy.directory / "data")
        return copy

    def mark(self, node):
        done = local(node, "meshmq", "adopt", "--copy", "--set", f"node.name={node.name}")
        self.assertEqual(done.returncode, 0, done.stderr)

    def check_held_until_released(self, copy, written):
        copy.start().client("tester").publish(GOOD, "test", qos=1)
        copy.stop()
        wait_alarm(copy.start(), "restored_copy")
        wait_figure(copy, "backlog", 2)
        self.assertEqual((figure(copy, "state"), self.server.stored()), ("stopped", written))
        self.assertIn("restored_copy", figure(copy, "last_error"))
        copy.ctl("cluster", "leave")
        eventually_equal(lambda: sorted(self.server.stored()), [*written, b"old", b"test"], "what has arrived")

    def test_a_copy_that_sees_its_original(self):
        copy = self.restore()
        self.original.start()
        eventually(self.server.stored, "the original's record")
        self.check_held_until_released(copy, [b"old"])

    def test_a_marked_copy_that_cannot_see_its_original(self):
        copy = self.restore()
        self.mark(copy)
        self.check_held_until_released(copy, [])

    def test_a_marked_copy_with_the_name_of_its_original(self):
        self.mark(self.original)
        self.check_held_until_released(self.original, [])

    def test_a_real_restore_needs_no_release(self):
        self.restore().start()
        eventually_equal(self.server.stored, [b"old"], "what has arrived")


if __name__ == "__main__":
    main()
