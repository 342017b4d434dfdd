"""Backlogs of every kind are listed to their ends, and dead letters are picked from any page."""

import base64

from harness import SceneTest, eventually_equal, main
from support.queue_checks import consumer, ctl_json, jobs, wait_queue
from rest_api import Api
from support.sink_servers import GOOD, WebServer, create_sink
from support.sink_situations import wait_figure


def payloads(backlog):
    return [base64.b64decode(one["payload"]).decode().strip() for one in backlog["messages"]]


class BacklogPages(SceneTest):
    def setUp(self):
        super().setUp()
        self.node, other = self.scene.cluster(2, settings={"dashboard.listener.http": "0"})
        self.api = Api(other)

    def publish(self, topic):
        """Enough bytes that the later half is paged out."""
        self.node.client().publish_all(topic, [job.ljust(10_000) for job in jobs(600)])

    def test_a_queue_its_dead_letters_and_a_session(self):
        node, api = self.node, self.api
        node.ctl("queues", "create", "jobs", "t", "max_deliveries=1")
        consumer(node, "sleeper", "t", clean=False).disconnect()
        self.publish("t")
        self.assertEqual(payloads(ctl_json(node, "clients", "peek", "sleeper", "7", "86")), jobs(5, 595))
        self.assertEqual(payloads(api.call("v5_peek_queue", name="jobs", query={"page": 59})), jobs(10, 580))
        for query in {"page": 0}, {"limit": 501}:
            api.call("v5_peek_queue", name="jobs", query=query, status=400)
        for query in {"id": ""}, {"id": "1"}:
            api.call("v5_purge_queue", name="jobs", query=query, status=400)

        too_small = consumer(node, "small", version=5, properties={"maximum_packet_size": 200})
        wait_queue(node, messages=0, dead_letters=600)
        too_small.disconnect()
        wait_queue(node, consumers=0)
        page = ctl_json(node, "queues", "peek", "jobs.dead", "2", "290")
        first, second = (one["id"] for one in page["messages"])
        node.ctl("queues", "requeue", "jobs", first)
        api.call("v5_purge_queue", name="jobs.dead", query={"id": second})
        wait_queue(node, messages=1, dead_letters=598)
        self.assertEqual(payloads(ctl_json(node, "queues", "peek", "jobs")), payloads(page)[:1])
        api.call("v5_requeue_dead_letters", name="jobs", query={"id": second}, status=404)
        node.ctl("queues", "requeue", "jobs")
        wait_queue(node, messages=599, dead_letters=0)
        node.ctl("queues", "purge", "jobs")
        wait_queue(node, messages=0)

    def test_the_dead_letters_of_a_sink(self):
        server = WebServer(self.scene.host())
        server.config = {"url": f"http://{server.host.address}:{WebServer.port}"}
        server.answer = lambda request: 422
        server.start()
        self.addCleanup(server.stop)
        create_sink(self.node, server, reject_after="0s")
        self.assertEqual(ctl_json(self.node, "sinks", "dead-letters", "out"), [])
        self.publish(GOOD)
        wait_figure(self.node, "dead_letters", 600)
        letters = self.api.data("list_sink_dead_letters", id="out", query={"_limit": 500})
        letters += ctl_json(self.node, "sinks", "dead-letters", "out", "100", "6")
        self.assertEqual(len({letter["id"] for letter in letters}), 600)
        server.answer = lambda request: 200
        self.node.ctl("sinks", "replay", "out", letters[-2]["id"])
        eventually_equal(lambda: len(set(server.stored())), 1, "the replayed record")
        wait_figure(self.node, "dead_letters", 599)
        last = self.api.data("list_sink_dead_letters", id="out", query={"_limit": 2, "_page": 300})
        self.assertEqual(last, letters[-1:])


if __name__ == "__main__":
    main()
