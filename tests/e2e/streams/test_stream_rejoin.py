"""A node joins with a lane of its own for a stream that the cluster serves."""

import threading

from harness import SceneTest, eventually, main, wait_running
from support.stream_checks import numbered, reader, stamped, stats

LOG = {"stream.log.topic_filter": "log/#"}


class Joining(SceneTest):
    def join(self, node, member):
        node.ctl("cluster", "join", member.name)
        self.wait_merged(node, member)

    def wait_merged(self, *nodes):
        wait_running(nodes)
        local = ("--json", "streams", "local", "stats")
        eventually(lambda: sum("log" in one.ctl(*local).out for one in nodes) == 1, "one lane")

    def test_a_reader_continues_while_a_former_owner_rejoins_under_load(self):
        nodes = self.scene.cluster(2)
        nodes[0].ctl("streams", "create", "log", "log/#")
        name = stats(nodes[0])["node"]
        former, member = sorted(nodes, key=lambda node: node.name != name)
        former.ctl("cluster", "leave")
        eventually(lambda: stats(former)["node"] == former.name, "a second lane")
        client, source, sent, joined = reader(member), member.client(), [], threading.Event()

        def publish():
            while not joined.wait(0.005):
                sent.append(str(len(sent)))
                source.publish("log/a", sent[-1], qos=1)

        publisher = threading.Thread(target=publish)
        publisher.start()
        try:
            self.join(former, member)
        finally:
            joined.set()
            publisher.join()
        source.publish("log/a", "last", qos=1)
        seen = stamped(client, len(sent) + 1)
        self.assertEqual([payload for _, payload in seen], sent + ["last"])
        self.assertEqual(stamped(reader(former), len(seen)), seen)

    def test_a_reader_follows_a_long_history_into_an_older_empty_lane(self):
        idle, busy = [self.scene.node(settings=LOG).start() for _ in range(2)]
        busy.client().publish_all("log/a", numbered(6000), window=200)
        client = reader(busy, "$stream/log")
        self.join(idle, busy)
        busy.client().publish("log/a", "next", qos=1)
        self.assertEqual(client.receive_payloads(1), ["next"])
        self.assertEqual(stats(busy)["node"], idle.name)

    def test_the_lanes_of_two_new_members_merge_although_sessions_are_bound_to_users(self):
        bound = {"auth.bind_sessions": "true"}
        seed = self.scene.node(settings=bound).start()
        first, second = [self.scene.node(settings=bound | LOG).start() for _ in range(2)]
        first.client().publish("log/a", "kept", qos=1)
        for node in first, second:
            node.ctl("cluster", "join", seed.name)
        self.wait_merged(seed, first, second)
        self.assertEqual(reader(second).receive_payloads(1), ["kept"])

    def test_a_reader_is_disconnected_if_the_node_brings_earlier_messages(self):
        member, newcomer = [self.scene.node(settings=LOG).start() for _ in range(2)]
        newcomer.client().publish("log/a", "missed", qos=1)
        client = reader(member)
        member.client().publish("log/a", "read", qos=1)
        self.assertEqual(client.receive_payloads(1), ["read"])
        self.join(newcomer, member)
        self.assertEqual(client.wait_closed(), 0x83)
        self.assertEqual(reader(member).receive_payloads(2), ["missed", "read"])


if __name__ == "__main__":
    main()
