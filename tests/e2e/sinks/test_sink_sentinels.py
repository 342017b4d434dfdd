"""The Redis sink with Sentinels that are stale, or have lost their configuration."""

import signal

from harness import SceneTest, eventually, eventually_equal, main
from sinks.test_sink_switchover import WithReplica
from support import database_servers, sink_servers as servers
from support.sink_servers import GOOD


class WithSentinels(WithReplica):
    def sentinel(self, port, master, *more):
        lines = [f"sentinel monitor m 127.0.0.1 {master} 2", f"sentinel auth-pass m {servers.SECRET}", *more]
        return self.another_server(database_servers.Sentinel, port, *lines)

    def write_first(self, sentinels):
        self.sink(server=sentinels, redis_type="sentinel", sentinel="m", pool_size=1)
        self.device.publish(GOOD, "first", qos=1)
        self.assert_stored_once([b"first"])


class Stale(WithSentinels, SceneTest):
    def test_the_first_sentinel_names_a_server_that_is_gone(self):
        self.sentinel(26379, 6390)
        self.sentinel(26380, 6379)
        self.write_first("127.0.0.1:26379,127.0.0.1:26380")


class Reinstalled(WithSentinels, SceneTest):
    def test_a_failover_with_a_lower_epoch_than_before(self):
        replica = self.replica()
        old = self.sentinel(26379, 6379, "sentinel config-epoch m 5")
        self.write_first("127.0.0.1:26379")
        old.stop()
        new = self.sentinel(26379, 6379)
        eventually_equal(lambda: new.cli("SENTINEL", "FAILOVER", "m"), "OK", "the failover")
        eventually(lambda: "6380" in new.cli("SENTINEL", "get-master-addr-by-name", "m"), "the new master")
        self.device.publish(GOOD, "second", qos=1)
        eventually(lambda: b"second" in replica.stored(), "the record at the new master")


class Restricted(WithSentinels, SceneTest):
    def test_a_promotion_that_the_sentinel_announces_later(self):
        replica, sentinel = self.replica(), self.sentinel(26379, 6379)
        sentinel.cli("ACL", "SETUSER", "default", "-sentinel|master")
        self.write_first("127.0.0.1:26379")
        eventually_equal(replica.stored, [b"first"], "replication")
        replica.cli("REPLICAOF", "NO", "ONE")
        eventually(lambda: "connected_slaves:0" in self.server.cli("INFO"), "the promotion")
        self.device.publish(GOOD, "second", qos=1)
        self.wait_stored([b"first", b"second"])
        # The sink must not see the Sentinel without a master, so it is paused between the two commands.
        self.node.process.send_signal(signal.SIGSTOP)
        sentinel.cli("SENTINEL", "REMOVE", "m")
        sentinel.cli("SENTINEL", "MONITOR", "m", "127.0.0.1", "6380", "2")
        self.node.process.send_signal(signal.SIGCONT)
        eventually_equal(replica.stored, [b"first", b"second"], "the records at the new master")
        self.node.wait_log("denies SENTINEL MASTER")


class RestrictedWithoutFailover(WithSentinels, SceneTest):
    def test_a_replica_that_stops_repeats_nothing(self):
        replica = self.replica()
        self.sentinel(26379, 6379).cli("ACL", "SETUSER", "default", "-sentinel|master")
        self.write_first("127.0.0.1:26379")
        replica.stop()
        self.device.publish(GOOD, "second", qos=1)
        self.assert_stored_once([b"first", b"second"])


if __name__ == "__main__":
    main()
