"""What a node does with its replicas if their primary is gone when it returns."""

from durability.test_failover import wait_for_replica
from durability.test_wills_at_stop import device
from clustering.test_pause_minority import leave_session
from harness import SceneTest, eventually_equal, main, wait_running
from support.health import MONITORED, gauge


class ReturnOrder(SceneTest):
    def test_a_will_is_published_if_its_node_stays_down_after_all_have_crashed(self):
        primary, other = self.scene.cluster(2, settings={"cluster.dead_node_wills": "3s"})
        leave_session(other, "watcher", "wills")
        connected = device(primary, "gone")
        wait_for_replica(primary, "gone")
        primary.ctl("cluster", "verify")
        other.kill()
        primary.kill()
        connected.drop()
        watcher = other.start().client("watcher", clean=False)
        self.assertEqual(watcher.receive().payload, b"gone")

    def test_the_replica_of_a_node_that_has_left_meanwhile_is_not_promoted(self):
        primary, replica, other = self.scene.cluster(3, settings=MONITORED)
        leave_session(primary, "ended", "t")
        leave_session(primary, "taken along", "t")
        wait_for_replica(primary, "taken along")
        primary.ctl("cluster", "verify")
        replica.kill()
        wait_running([primary, other], [replica])
        primary.ctl("clients", "kick", "ended")
        eventually_equal(lambda: gauge(primary, "meshmq_session_copies"), 1, "replicas")
        primary.ctl("cluster", "leave")
        replica.start()
        wait_running([replica, other])
        self.assertFalse(replica.client("ended", clean=False).session_present)


if __name__ == "__main__":
    main()
