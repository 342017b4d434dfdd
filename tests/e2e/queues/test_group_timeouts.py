"""Shared groups without a declared queue: the messages of hung and dead members move on."""

from harness import SceneTest, eventually, main, wait_running
from support.queue_checks import consumer, jobs, work_off

GROUP = "$share/g/+"


class GroupTimeouts(SceneTest):
    def test_a_hung_member_raises_an_alarm_and_yields_to_an_idle_one(self):
        a = self.scene.node(settings={"broker.shared_ack_timeout": "300ms"}).start()
        b = self.scene.node().start()
        b.ctl("cluster", "join", a.name)
        wait_running([a, b])
        hung = consumer(a, "hung", GROUP, acknowledges=False, clean=False)
        a.client().publish_all("t", jobs(100))
        alarms = lambda: a.ctl("alarms", "list", "activated").out
        eventually(lambda: f"'hung' of {GROUP}" in alarms(), "the alarm")
        hung.ping()
        work_off([consumer(b, "idle", GROUP)], jobs(100))
        hung.wait_closed()
        eventually(lambda: "shared_subscription_stalled" not in alarms(), "the end of the alarm")

    def test_a_hash_strategy_keeps_the_topics_of_a_dead_member_together(self):
        settings = {"broker.shared_subscription_strategy": "hash_topic", "broker.shared_redeliver_after": "500ms"}
        nodes = self.scene.cluster(2, settings=settings)
        dead = consumer(nodes[0], "dead", GROUP, acknowledges=False, clean=False)
        topics = [jobs(8, 8 * number) for number in range(4)]
        for number, payloads in enumerate(topics):
            nodes[0].client().publish_all(f"t{number}", payloads)
        dead.receive_payloads(32)
        members = [consumer(nodes[number % 2], f"m{number}", GROUP) for number in range(3)]
        dead.drop()
        shares = work_off(members, jobs(32))
        for payloads in topics:
            self.assertIn(payloads, [[job for job in share if job in payloads] for share in shares])


if __name__ == "__main__":
    main()
