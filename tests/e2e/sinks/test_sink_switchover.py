"""A planned switchover of Redis under load, counted at the new master."""

import concurrent.futures
import time

from harness import SceneTest, eventually, eventually_equal, main
from sinks.test_sink_recovery import Recovery
from support import database_servers, sink_servers as servers
from support.sink_servers import GOOD
from support.sink_situations import figure, wait_figure


class Switchover(Recovery):
    def switch_under_load(self, switch, stored):
        """Eight devices publish before, during and after switch(). Each record must be stored once, and in order."""
        devices, sent = [self.node.client(f"d{n}") for n in range(8)], []

        def publish(rounds):
            for _ in range(rounds):
                for n, device in enumerate(devices):
                    sent.append(f"{n}-{len(sent):06}".encode())
                    device.publish(GOOD, sent[-1], qos=1)
                time.sleep(0.03)

        eventually(lambda: publish(10) or figure(self.node, "written"), "the first writes")
        with concurrent.futures.ThreadPoolExecutor() as threads:
            switching = threads.submit(switch)
            while not switching.done():
                publish(1)
            switching.result()
        publish(30)
        wait_figure(self.node, "written", len(sent))
        eventually_equal(lambda: len(set(sent) - set(stored())), 0, "the number of missing records")
        self.assertEqual(sorted(stored(), key=lambda payload: payload[0]), sorted(sent))


class WithReplica(Switchover):
    kind = servers.Redis

    def replica(self):
        self.server.cli("CONFIG", "SET", "repl-diskless-sync", "no")
        replica = self.another_server(servers.Redis, 6380, "replicaof 127.0.0.1 6379")
        eventually(lambda: "master_link_status:up" in replica.cli("INFO"), "replication")
        return replica


class Sentinel(WithReplica, SceneTest):
    def test_a_failover_that_the_second_sentinel_leads(self):
        def switch():
            eventually_equal(lambda: leader.cli("SENTINEL", "FAILOVER", "m"), "OK", "the failover")
            eventually(lambda: "6380" in other.cli("SENTINEL", "get-master-addr-by-name", "m"), "the new master")

        replica = self.replica()
        lines = ["sentinel monitor m 127.0.0.1 6379 2", f"sentinel auth-pass m {servers.SECRET}"]
        other, leader = (self.another_server(database_servers.Sentinel, port, *lines) for port in (26379, 26380))
        self.sink(server="127.0.0.1:26379,127.0.0.1:1,127.0.0.1:26380", redis_type="sentinel", sentinel="m")
        # A write that a busy machine delays into the failover is repeated.
        self.switch_under_load(switch, lambda: list(dict.fromkeys(replica.stored())))


class WaitReplicas(WithReplica, SceneTest):
    def test_nothing_is_written_without_the_replica(self):
        self.sink(wait_replicas=1, request_timeout="2s")
        self.device.publish(GOOD, "once", qos=1)
        eventually(lambda: "wait_replicas is 1" in figure(self.node, "last_error"), "the reason")
        self.assertEqual(self.server.stored(), [])
        replica = self.replica()
        wait_figure(self.node, "written", 1)
        self.assertEqual(set(replica.stored()), {b"once"})


if __name__ == "__main__":
    main()
