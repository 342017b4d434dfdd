"""Declared queues: their interfaces, access control and life in a cluster. test_queue_failover.py has crashes."""

import base64
import json
import pathlib
import re

from harness import SceneTest, eventually, eventually_equal, main
from support.manual_pages import Machine
from rest_api import Api

SETTINGS = {"dashboard.listener.http": "0"}


def jobs(count):
    return [str(number) for number in range(count)]


class Queues(SceneTest):
    def start(self, count=1, settings=None):
        nodes = self.scene.cluster(count, settings=SETTINGS | (settings or {}))
        self.api = Api(nodes[-1])
        return nodes

    def declare(self, status=200, **fields):
        return self.api.call("v5_create_queue", {"name": "jobs", "topic_filter": "in/#"} | fields, status=status)

    def expect(self, node, /, **figures):
        def read():
            stats = json.loads(node.ctl("--json", "queues", "show", "jobs").out).get("stats", {})
            return {name: stats.get(name) for name in figures}

        eventually_equal(read, figures, "the figures of the queue")

    def consumer(self, node, client_id, topic_filter="$queue/jobs", acknowledges=True, **options):
        client = node.client(client_id, version=5, **options)
        client.auto_ack = acknowledges
        self.assertEqual(client.subscribe(topic_filter, qos=1), [1])
        return client

    def test_the_example_of_the_manual(self):
        Machine(self.scene).with_programs().read("docs/integrate/queues.md")

    def test_a_running_group_is_upgraded_and_outlives_its_queue(self):
        a, b = self.start(2)
        member = self.consumer(a, "member", "$share/jobs/in/#")
        plain = self.consumer(b, "plain", "$queue/in/#")
        self.declare()
        source = b.client("source")
        source.publish_all("in/a", jobs(50))
        self.assertEqual(plain.receive_payloads(50), jobs(50))
        self.assertEqual(member.receive_payloads(50), jobs(50))
        self.expect(a, messages=0, acked=50, consumers=1)
        self.api.call("v5_delete_queue", name="jobs", status=204)
        self.api.call("v5_get_queue", name="jobs", status=404)
        source.publish("in/a", "direct", qos=1)
        self.assertEqual(member.receive_payloads(1), ["direct"])
        self.declare()
        self.expect(a, messages=0, acked=0, consumers=1)

    def test_a_backlog_moves_when_its_node_leaves(self):
        nodes = self.start(2)
        owner = self.declare()["stats"]["node"]
        staying, leaving = sorted(nodes, key=lambda node: node.name == owner)
        staying.client("source").publish_all("in/a", jobs(300))
        holder = self.consumer(staying, "holder", acknowledges=False)
        holder.receive()
        leaving.ctl("cluster", "leave")
        holder.drop()
        self.expect(staying, messages=300, node=staying.name, consumers=0)
        self.assertEqual(self.consumer(staying, "reader").receive_payloads(300), jobs(300))

    def test_a_full_queue_refuses_on_every_node_until_it_is_purged(self):
        nodes = self.start(2)
        self.declare(limits={"max_shard_message_count": 5})
        sources = [node.client(version=5) for node in nodes]
        for source in sources:
            eventually_equal(lambda: source.puback_code("in/a", "x"), 0x97, "a refusal")
        eventually(lambda: any("queue/jobs/full" in node.ctl("alarms", "list").out for node in nodes), "the alarm")
        self.assertGreaterEqual(self.api.call("v5_purge_queue", name="jobs")["count"], 5)
        for source in sources:
            eventually_equal(lambda: source.puback_code("in/a", "x"), 0, "an acknowledgement")
        self.expect(nodes[0], messages=2)

    def test_dead_letters_are_shown_and_requeued(self):
        (node,) = self.start()
        self.declare(ack_timeout=200, max_deliveries=1)
        node.client("source").publish("in/a", b"\xff", qos=1)
        self.assertEqual(self.consumer(node, "hung", acknowledges=False).wait_closed(), 0x97)
        self.expect(node, messages=0, dead_letters=1)
        eventually(lambda: "queue/jobs/dead_letters" in node.ctl("alarms", "list").out, "the alarm")
        self.assertRegex(self.api.raw("GET", "/metrics").body, r'meshmq_queue_messages\{.*queue="jobs.dead".*\} 1\n')
        (letter,) = self.api.call("v5_peek_queue", name="jobs.dead")["messages"]
        self.assertEqual((letter["from_clientid"], letter["dead_reason"]), ("source", "timeout"))
        self.assertEqual(base64.b64decode(letter["payload"]), b"\xff")
        self.api.call("v5_update_queue", {"ack_timeout": "infinity"}, name="jobs")
        self.assertEqual(self.api.call("v5_requeue_dead_letters", name="jobs")["count"], 1)
        self.assertEqual(self.consumer(node, "sound").receive()[:2], ("in/a", b"\xff"))
        self.expect(node, messages=0, dead_letters=0)

    def test_the_backlog_of_a_session_on_another_node(self):
        a, _ = self.start(2)
        sleeper = a.client("sleeper", clean=False)
        sleeper.subscribe("t", qos=1)
        sleeper.disconnect()
        a.client("source").publish_all("t", jobs(20))
        backlog = self.api.call("v5_peek_session", clientid="sleeper", query={"limit": 2})
        self.assertEqual((backlog["count"], [one["payload"] for one in backlog["messages"]]), (20, ["MA==", "MQ=="]))
        self.assertIn("10 of 20 messages", a.ctl("clients", "peek", "sleeper").out)
        self.api.call("v5_peek_session", clientid="nobody", status=404)

    def test_acl_and_mountpoint_apply_to_the_filter(self):
        (node,) = self.start(settings={"zone.external.mountpoint": "%u/"})
        node.ctl("acl", "add", "clientid", "denied", "in/#", "sub", "deny")
        early = self.consumer(node, "denied", username="acme")
        self.declare(topic_filter="acme/in/#")
        node.wait_text("is not authorized for its topic filter")
        self.assertEqual(early.try_subscribe("$queue/jobs", "$queue/jobs.dead", "$share/$queue.jobs/in/#"), [0x87] * 3)
        node.client("stranger", username="other").subscribe("$queue/jobs", "$share/jobs/acme/in/#")
        node.client("source", username="acme").publish("in/a", "secret", qos=1)
        self.expect(node, messages=1, consumers=0)
        self.assertEqual(self.consumer(node, "own", username="acme").receive().topic, "in/a")

    def test_refusals_export_and_import(self):
        (node,) = self.start(settings={"mq.max_queue_count": "1"})
        self.assertIn("ack_timeout: expected", self.declare(400, ack_timeout="soon")["message"])
        declared = self.declare(dispatch_strategy="hash_topic", limits={"max_shard_message_bytes": "1MB"})
        self.assertEqual(self.declare(400)["code"], "ALREADY_EXISTS")
        self.assertEqual(self.declare(400, name="more")["code"], "MAX_QUEUE_COUNT_REACHED")
        self.api.call("v5_update_queue", declared, name="jobs")
        self.api.call("v5_update_queue", {"topic_filter": "other"}, name="jobs", status=400)
        node.ctl("queues", "delete", "jobs.dead", code=1)
        node.ctl("queues", "update", "jobs", "overflow", code=2)
        node.client("source").publish("in/a", "deleted with its queue", qos=1)
        export = pathlib.Path(re.search(r"\S+\.json", node.ctl("data", "export").out)[0])
        node.ctl("queues", "delete", "jobs")
        node.ctl("data", "import", export.name)
        eventually_equal(lambda: self.api.call("v5_list_queues")["data"], [declared], "the same queue, empty")

    def test_a_configured_queue_survives_restarts(self):
        (node,) = self.start(settings={"queue.jobs.topic_filter": "in/#", "queue.jobs.max_deliveries": "3"})
        source = node.client("source", version=5)
        self.assertEqual(source.puback_code("in/a", "first"), 0)
        source.publish_all("in/a", [job.ljust(2000) for job in jobs(1500)], window=100)
        node.ctl("queues", "delete", "jobs", code=1)
        for end in node.kill, node.stop:
            end()
            node.start()
            self.expect(node, messages=1501)
        self.assertIn("max_deliveries = 3", node.ctl("queues", "show", "jobs").out)
        received = self.consumer(node, "reader").receive_payloads(1501)
        self.assertEqual([payload.strip() for payload in received], ["first", *jobs(1500)])

    def test_an_undeclared_group_relieves_a_hung_member_while_a_node_is_stopped(self):
        a, b, c = self.start(3)
        c.stop()
        self.consumer(a, "hung", "$share/g/t", acknowledges=False, properties={"receive_maximum": 1})
        a.client("source").publish_all("t", jobs(100))
        self.assertCountEqual(self.consumer(b, "idle", "$share/g/t").receive_payloads(99), jobs(100)[1:])


if __name__ == "__main__":
    main()
