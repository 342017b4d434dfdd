"""`meshmq downgrade` names what an earlier release cannot use."""

from harness import SceneTest, main
from upgrades import test_earlier_data
from upgrades.test_pins import meshmq, written_by


class Downgrade(SceneTest):
    unpack = test_earlier_data.Samples.unpack

    def sample(self, archive):
        return self.unpack(self.scene.node(name="n1@127.0.0.1"), archive, "n1")

    def obstacles(self, node, version):
        done = meshmq(node, "downgrade", "--to", version)
        lines = [line.replace(f" version {version} does not support", "") for line in done.stderr.splitlines()[:-1]]
        self.assertEqual(done.returncode, 1 if lines else 0, done.stderr)
        return lines

    def test_keys_and_values_are_obstacles_but_pins_are_not(self):
        node = written_by("0.2.0", self.scene.node(settings={"node.store_commit_delay": "0ms"})).start()
        node.ctl("conf", "set", "--cluster", "broker.shared_redeliver_after=false", "cluster.handover_wait=0")
        node.stop()
        self.assertEqual(self.obstacles(node, "0.3.0"), ["--set: this value of node.store_commit_delay"])
        node.settings = {}
        expected = ["the key broker.shared_redeliver_after", "this value of cluster.handover_wait"]
        self.assertEqual(self.obstacles(node, "0.2.0"), [f"conf set --cluster: {what}" for what in expected])
        self.assertTrue((node.directory / "data/release").exists())
        done = meshmq(node, "downgrade", "--to", "0.3")
        self.assertEqual(done.returncode, 0)
        self.assertIn("does not read pinned.conf", done.stderr)
        self.assertFalse((node.directory / "data/release").exists())

    def test_a_release_supports_its_own_sample(self):
        self.assertEqual(self.obstacles(self.sample("integrations-0.2.0"), "0.2.0"), [])
        self.assertEqual(self.obstacles(self.sample("queues-0.3.0"), "0.3.0"), [])

    def test_stored_definitions(self):
        node = self.sample("queues-0.3.0")
        found = self.obstacles(node, "0.2.0")
        self.assertIn("resource picky: the setting reject_after", found)
        self.assertIn("API key feeder: the role publisher", found)
        self.assertIn("queue jobs: queues", found)
        self.assertNotIn("queue gone: queues", found)
        lenient = meshmq(node, "downgrade")
        self.assertEqual((lenient.returncode, lenient.stderr.count("warning:")), (0, len(found)))
        self.assertNotIn("can now read", lenient.stdout)

    def test_an_unknown_version_is_refused(self):
        self.assertIn("expected a released version", meshmq(self.scene.node(), "downgrade", "--to", "0.1").stderr)


if __name__ == "__main__":
    main()
