"""A queue whose only consumer cannot finish some of its jobs."""

from harness import SceneTest, eventually, main
from queues import test_queue_consumers
from queues.test_queue_consumers import judging
from support.queue_checks import consumer, jobs, wait_queue, work_off


class Parking(SceneTest):
    begin = test_queue_consumers.Consumers.begin

    def test_jobs_wait_until_a_lost_right_returns(self):
        self.begin("max_deliveries=1", "dispatch_strategy=hash_topic", acl_filter_delivery="on")
        worker = consumer(self.node, "worker")
        self.node.ctl("acl", "add", "clientid", "worker", "in/#", "sub", "deny")
        self.source.publish_all("in/a", jobs(100))
        eventually(lambda: "not_authorized" in self.node.ctl("queues", "parked", "jobs").out, "a parked key")
        wait_queue(self.node, messages=100, dead_letters=0)
        self.assertEqual(worker.drain(0.05), [])
        self.node.ctl("acl", "del", "clientid", "worker", "in/#")
        self.assertEqual(worker.receive_payloads(100), jobs(100))

    def test_a_topic_that_nobody_may_receive_does_not_block_its_publisher(self):
        self.begin("max_deliveries=1", "dispatch_strategy=hash_clientid", acl_filter_delivery="on")
        worker = consumer(self.node, "worker")
        self.node.ctl("acl", "add", "clientid", "worker", "in/secret", "sub", "deny")
        self.source.publish("in/secret", "denied", qos=1)
        wait_queue(self.node, dead_letters=1)
        self.source.publish("in/a", "next", qos=1)
        self.assertEqual(worker.receive_payloads(1), ["next"])

    def test_a_hanging_key_leaves_room_for_the_others(self):
        self.begin("dispatch_strategy=hash_topic")
        self.source.publish_all("in/hangs", ["long"] * 50)
        self.source.publish_all("in/sound", jobs(40))
        work_off([judging(self.node, lambda job: None if job.topic == "in/hangs" else 0, window=32)], jobs(40))

    def test_acknowledgements_behind_too_many_parked_messages_are_counted(self):
        self.begin("dispatch_strategy=hash_topic", "redispatch_interval=1h", **{"node.workers": 1})
        self.node.ctl("queues", "create", "shares_the_row", "in/sound")  # only within one worker
        worker = judging(self.node, lambda job: 0x80 if job.topic == "in/stuck" else 0)
        parked = 0
        for more, overflow in (65_536, 0), (1, 1):
            self.source.publish_all("in/stuck", [""] * more, window=1000)
            self.source.publish("in/sound", str(more), qos=1)
            work_off([worker], [str(more)])
            wait_queue(self.node, messages=(parked := parked + more))
            eventually(lambda: self.node.metric("session.dedup.overflow") == overflow, "the counter")
        self.node.stop()
        self.node.start()
        wait_queue(self.node, messages=parked + 1)


if __name__ == "__main__":
    main()
