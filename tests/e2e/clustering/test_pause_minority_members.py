"""cluster.partition_handling = pause_minority: nodes that stop, start, are lost or lack the setting."""

from harness import SceneTest, eventually_equal, main
from support.health import gauge, not_ready, wait_alarm, wait_no_alarm
from clustering.test_pause_minority import SETTINGS, leave_session, wait_ready


class Members(SceneTest):
    def test_scale_in_to_one_node_and_a_restart_of_all(self):
        first, second, last = nodes = self.scene.cluster(3, settings=SETTINGS)
        leave_session(first, "reader", "jobs")
        first.stop()
        second.stop()
        last.client("publisher").publish("jobs", "alone", qos=1)
        last.stop()
        self.assertIn(last.name, not_ready(first.start()))
        first.open("early").connect(expect=3)
        last.start()
        second.start()
        wait_ready(*nodes)
        self.assertEqual(second.client("reader", clean=False).receive().payload, b"alone")

    def test_an_operator_recovers_from_a_lost_majority(self):
        survivor, *lost = self.scene.cluster(3, settings=SETTINGS)
        leave_session(lost[1], "reader", "jobs")
        eventually_equal(lambda: gauge(lost[1], "meshmq_session_copies"), 1, "replicas")
        survivor.client("publisher").publish("jobs", "kept", qos=1)
        survivor.ctl("cluster", "recover", "--force", code=1)
        for node in lost:
            node.kill()
        wait_alarm(survivor, "minority_paused")
        self.assertIn(lost[0].name, str(survivor.ctl("cluster", "recover", code=1)))
        survivor.ctl("cluster", "recover", "--force")
        wait_ready(survivor)
        self.assertEqual(survivor.client("reader", clean=False).receive().payload, b"kept")
        lost[0].start().open("stray").connect(expect=3)
        lost[0].ctl("cluster", "join", survivor.name)
        wait_ready(lost[0])

    def test_a_rolling_restart_turns_the_setting_on(self):
        first, second = self.scene.cluster(2)
        for node in (first, second):
            node.stop()
            node.settings.update(SETTINGS)
            wait_ready(node.start())
            if node is first:
                self.assertIn(second.name, wait_alarm(first, "partition_handling_differs"))
        wait_no_alarm(first, "partition_handling_differs")

    def test_a_new_node_waits_for_a_majority_of_its_seeds(self):
        nodes = [self.scene.node(settings={**SETTINGS, "cluster.start_wait": "2s"}) for _ in range(3)]
        for node in nodes:
            node.settings["cluster.discovery"] = "static"
            node.settings["cluster.static.seeds"] = ",".join(seed.name for seed in nodes)
        self.assertIn("cluster.discovery", not_ready(nodes[0].start()))
        wait_ready(nodes[1].start(), nodes[0])


if __name__ == "__main__":
    main()
