"""Situations from public bug reports about the queues and shared subscriptions of other brokers."""

from harness import SceneTest, eventually, main, wait_running
from support.queue_checks import consumer, jobs, wait_queue, work_off

GROUP = "$share/g/t"
ONE_AT_A_TIME = {"version": 5, "properties": {"receive_maximum": 1}}


class Groups(SceneTest):
    def test_offline_members_get_no_share(self):
        """eclipse-mosquitto/mosquitto#1747"""
        node = self.scene.node().start()
        for number in range(3):
            consumer(node, f"gone{number}", GROUP, clean=False).disconnect()
        last = consumer(node, "last", GROUP, clean=False)
        node.client().publish_all("t", jobs(40))
        work_off([last], jobs(40))

    def test_unacknowledged_messages_outlive_an_expiring_session(self):
        """eclipse-mosquitto/mosquitto#2662"""
        node = self.scene.node(settings={"zone.external.session_expiry_interval": "1s"}).start()
        closing = consumer(node, "closing", GROUP, acknowledges=False, clean=False)
        node.client().publish_all("t", jobs(5))
        closing.receive_payloads(5)
        other = consumer(node, "other", GROUP)
        closing.drop()
        work_off([other], jobs(5))

    def test_a_member_that_restarts_on_other_nodes_leaves_no_route(self):
        """emqx/emqx#5063"""
        nodes = self.scene.cluster(3)
        steady = consumer(nodes[0], "steady", GROUP)
        restarted = [consumer(node, "restarts", GROUP) for node in reversed(nodes)][-1]
        for number, node in enumerate(nodes):
            node.client().publish_all("t", jobs(30, 30 * number))
        work_off([steady, restarted], jobs(90))

    def test_a_restarted_node_knows_the_members_elsewhere(self):
        """vernemq/vernemq#595"""
        a, b = self.scene.cluster(2)
        member = consumer(a, "member", GROUP, qos=0)
        b.kill()
        b.start()
        wait_running([a, b])
        b.client().publish_all("t", jobs(10))
        work_off([member], jobs(10))


class Queues(SceneTest):
    def begin(self, count, *fields):
        node = self.scene.node().start()
        node.ctl("queues", "create", "jobs", "t", *fields)
        node.client().publish_all("t", jobs(count))
        return node

    def test_qos_0_erases_and_a_resumed_session_need_not_subscribe(self):
        """thingsboard/tbmq#69"""
        node = self.begin(5)
        first = consumer(node, "c", "$share/jobs/t", qos=0, clean=False)
        self.assertEqual(first.receive_payloads(5), jobs(5))
        wait_queue(node, messages=0, consumers=1)
        first.disconnect()
        wait_queue(node, consumers=0)
        node.client().publish("t", "new", qos=1)
        self.assertEqual(node.client("c", clean=False).receive_payloads(1), ["new"])

    def test_delivery_resumes_after_a_crash(self):
        """emqx/emqx#17958"""
        node = self.begin(5)
        node.kill()
        node.start()
        reader = consumer(node, "c", "$queue/jobs/t")
        node.client().publish_all("t", jobs(5, 5))
        self.assertEqual(work_off([reader], jobs(10)), [jobs(10)])

    def test_a_consumer_does_not_starve_when_its_queue_is_deleted(self):
        """rabbitmq/rabbitmq-server#13785"""
        node = self.begin(1)
        reader = consumer(node, "c", **ONE_AT_A_TIME)
        wait_queue(node, inflight=1)
        node.ctl("queues", "delete", "jobs")
        source = node.client()

        def is_served():
            source.publish("t", "later", qos=1)
            return b"later" in [message.payload for message in reader.drain(0.05)]

        eventually(is_served, "a message after the deletion")

    def test_messages_that_expire_in_flight_block_nothing(self):
        """nats-io/nats-server#2083"""
        node = self.begin(3)
        holder = consumer(node, "c", acknowledges=False, **ONE_AT_A_TIME)
        holder.receive()
        node.ctl("queues", "update", "jobs", "data_retention_period=1ms")
        wait_queue(node, messages=1, dropped=2)
        holder.drop()
        wait_queue(node, messages=0, inflight=0)
        node.ctl("queues", "update", "jobs", "data_retention_period=1d")
        reader = consumer(node, "c", **ONE_AT_A_TIME)
        node.client().publish("t", "new", qos=1)
        self.assertEqual(reader.receive_payloads(1), ["new"])

    def test_a_full_window_does_not_stall_a_durable_consumer_after_a_restart(self):
        """nats-io/nats-streaming-server#77"""
        node = self.begin(50)
        consumer(node, "c", acknowledges=False, clean=False).receive_payloads(32)
        node.stop()
        node.start()
        self.assertEqual(work_off([node.client("c", clean=False)], jobs(50)), [jobs(50)])

    def test_messages_are_available_again_after_their_timeout(self):
        """nats-io/nats-server#6905"""
        node = self.begin(13, "ack_timeout=200ms")
        consumer(node, "c", acknowledges=False).wait_closed()
        node.ctl("queues", "update", "jobs", "ack_timeout=5m")
        work_off([consumer(node, "c")], jobs(13))
        wait_queue(node, messages=0, dead_letters=0)


if __name__ == "__main__":
    main()
