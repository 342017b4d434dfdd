"""Wills and queues that a stopped node has left on its disk."""

import shutil

from harness import SceneTest, main
from clustering.test_pause_minority import leave_session
from durability.test_failover import wait_for_replica
from durability.test_wills_at_stop import device, wills_before_marker
from support.queue_checks import consumer, jobs, work_off


class LeftBehind(SceneTest):
    def test_a_delayed_will_survives_a_return_with_an_empty_disk(self):
        home, other = self.scene.cluster(2, settings={"cluster.handover_wait": "0s"})
        watcher = other.client("watcher")
        watcher.subscribe("wills", qos=1)
        connected = device(home, "gone", 3)
        wait_for_replica(home, "gone")
        home.stop()
        connected.wait_closed()
        shutil.rmtree(home.directory / "data/sessions")
        home.start()
        self.assertEqual(watcher.receive().payload, b"gone")
        self.assertEqual(wills_before_marker(other, watcher), [])

    def test_queues_that_miss_the_handover_fail_over(self):
        settings = {"cluster.handover_wait": "100ms", "cluster.handover_rate": 1}
        home, other = (self.scene.node(settings=settings).start() for _ in range(2))
        for name in "abc":
            home.ctl("queues", "create", name, "t")
        home.client().publish_all("t", jobs(5))
        other.ctl("cluster", "join", home.name)
        leave_session(home, "sleeper", "u")
        wait_for_replica(home)
        home.stop()
        other.wait_text("Failover: promoted")
        for name in "abc":
            work_off([consumer(other, name, f"$queue/{name}")], jobs(5))


if __name__ == "__main__":
    main()
