"""A queue whose consumers fail in part, and queues during maintenance."""

import struct

from harness import SceneTest, eventually, eventually_equal, main
from rest_api import Api
from support.queue_checks import consumer, ctl_json, jobs, wait_queue, work_off

PUBACK = 4


def judging(node, verdict, topic_filter="$queue/jobs", window=1):
    """It answers each message with the reason code verdict(message), or not at all. `ids` has the packet IDs."""

    def answer(_, packet_id):
        client.ids.append(packet_id)
        if (code := verdict(client.messages[-1])) is not None:
            client.send_packet(PUBACK, 0, struct.pack(">HB", packet_id, code))

    client = node.client(version=5, properties={"receive_maximum": window})
    client.ids, client._acknowledge = [], answer
    client.subscribe(topic_filter, qos=1)
    return client


class Consumers(SceneTest):
    def begin(self, *fields, **settings):
        self.node = self.scene.node(settings={"dashboard.listener.http": "0", **settings}).start()
        self.node.ctl("queues", "create", "jobs", "in/#", *fields)
        self.source = self.node.client("source", version=5)

    def test_a_stuck_key_is_parked_and_keeps_its_order_through_a_restart(self):
        self.begin("dispatch_strategy=hash_topic", "max_deliveries=0")
        self.source.publish_all("in/stuck", jobs(2100), window=100)
        self.source.publish("in/sound", "passes", qos=1)
        worker = judging(self.node, lambda job: 0x80 if job.topic == "in/stuck" else 0)
        work_off([worker], ["passes"])
        wait_queue(self.node, messages=2100)
        self.assertRegex(self.node.ctl("queues", "parked", "jobs").out, r"in/stuck, messages=2\d{3}, .*error=rejected")
        self.assertEqual(Api(self.node).call("v5_get_queue", name="jobs")["stats"]["parked"]["keys"], 1)
        self.node.stop()
        self.node.start()
        self.assertEqual(consumer(self.node, "heir").receive_payloads(2100), jobs(2100))

    def test_a_purge_ends_the_delay_of_a_key(self):
        self.begin("dispatch_strategy=hash_topic", "redispatch_interval=1h")
        self.source.publish("in/a", "bad", qos=1)
        worker = judging(self.node, lambda job: 0x80)
        worker.receive()
        eventually(lambda: "rejected" in self.node.ctl("queues", "parked", "jobs").out, "a parked key")
        self.node.ctl("queues", "purge", "jobs")
        wait_queue(self.node, messages=0)
        self.source.publish("in/a", "new", qos=1)
        work_off([worker], ["new"])

    def test_a_requeue_works_while_the_queue_and_its_dead_letters_are_full(self):
        self.begin("max_deliveries=1", "dead_letter_overflow=refuse", "limits.max_shard_message_count=2")
        worker = judging(self.node, lambda job: 0x80)
        for count, job in enumerate(jobs(4), 1):
            self.source.publish("in/a", job, qos=1)
            worker.receive()
            wait_queue(self.node, messages=max(count - 2, 0), dead_letters=min(count, 2), inflight=0)
            if alarm := {2: "jobs.dead/full", 4: "jobs/full"}.get(count):
                eventually(lambda: alarm in self.node.ctl("alarms", "list").out, alarm)
        worker.disconnect()
        self.node.ctl("queues", "requeue", "jobs.dead")
        work_off([consumer(self.node, "repaired")], jobs(2))

    def test_a_clean_disconnect_is_no_failure(self):
        self.begin("max_deliveries=1")
        self.source.publish("in/a", "job", qos=1)
        leaving = judging(self.node, lambda job: None)
        leaving.receive()
        leaving.disconnect()
        work_off([consumer(self.node, "heir")], ["job"])

    def test_connections_do_not_begin_with_the_same_packet_id(self):
        self.begin()
        self.source.publish_all("in/a", jobs(3))
        workers = [judging(self.node, lambda job: None) for _ in range(3)]
        work_off(workers, jobs(3))
        self.assertGreater(len({worker.ids[0] for worker in workers}), 1)

    def test_jobs_wait_for_the_consumer_that_may_receive_them(self):
        self.begin("max_deliveries=1", acl_filter_delivery="on")
        allowed, _ = judging(self.node, lambda job: 0), consumer(self.node, "revoked")
        self.node.ctl("acl", "add", "clientid", "revoked", "in/#", "sub", "deny")
        self.source.publish_all("in/a", jobs(100))
        work_off([allowed], jobs(100))

    def test_full_dead_letters_can_refuse(self):
        self.begin("limits.max_shard_message_count=5", "dead_letter_overflow=refuse")
        worker, sent = judging(self.node, lambda job: 0x80, "$share/jobs/in/#"), []

        def is_full():
            worker.drain(0.05)
            if self.source.puback_code("in/a", str(len(sent))) == 0:
                sent.append(str(len(sent)))
                return False
            return "the dead letters are full" in self.node.ctl("queues", "parked", "jobs").out

        eventually(is_full, "a refusal")
        worker.disconnect()
        work_off([consumer(self.node, name, f"$queue/{name}") for name in ("jobs", "jobs.dead")], sent)

    def test_retention_is_logged(self):
        self.begin("data_retention_period=100ms")
        self.source.publish("in/a", "old", qos=1)
        self.node.wait_text("queue 'jobs' has deleted 1 messages")

    def test_a_new_node_adds_its_backlog_to_a_queue_that_was_declared_again(self):
        self.begin()
        self.node.ctl("queues", "delete", "jobs")
        self.node.ctl("queues", "create", "jobs", "in/#")
        self.source.publish_all("in/a", jobs(10))
        new = self.scene.node(settings={"queue.jobs.topic_filter": "in/#"}).start()
        new.client().publish_all("in/a", jobs(10, 10))
        new.ctl("cluster", "join", self.node.name)
        work_off([consumer(self.node, "worker")], jobs(20))
        self.assertEqual([queue["name"] for queue in ctl_json(new, "queues", "list")], ["jobs"])

    def test_rebalancing_spreads_queues(self):
        self.begin(**{f"queue.q{n}.topic_filter": f"q{n}" for n in range(12)})
        new = self.scene.node().start()
        new.ctl("cluster", "join", self.node.name)
        eventually(lambda: new.ctl("cluster", "rebalance", "start", code=None).code == 0, "the start")
        owners = lambda: {queue.get("stats", {}).get("node") for queue in ctl_json(new, "queues", "list")}
        eventually_equal(owners, {self.node.name, new.name}, "the nodes with queues")


if __name__ == "__main__":
    main()
