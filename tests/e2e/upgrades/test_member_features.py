"""A restarted node remembers what the members that are down support."""

from harness import SceneTest, main
from support.queue_checks import consumer, work_off

CREATE_RULE = ("rules", "create", 'SELECT * FROM "t"', '[{"name": "do_nothing"}]')


class MemberFeatures(SceneTest):
    def setUp(self):
        super().setUp()
        self.node, self.other = self.scene.cluster(2, settings={"cluster.start_wait": "1s"})

    def test_rules_and_queues_can_be_added(self):
        self.other.stop()
        self.node.stop()
        self.node.settings["queue.jobs.topic_filter"] = "t"
        self.node.start().client().publish("t", "job", qos=1)
        work_off([consumer(self.node, "worker")], ["job"])
        self.node.ctl(*CREATE_RULE)

    def test_features_that_are_older_than_the_membership_are_not_trusted(self):
        file = self.node.directory / "data/member-features"
        outdated = file.read_bytes()
        self.other.stop()
        self.node.stop()
        file.write_bytes(outdated)
        self.assertIn("is not known to support rules", str(self.node.start().ctl(*CREATE_RULE, code=1)))


if __name__ == "__main__":
    main()
