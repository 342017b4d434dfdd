"""The bounds of rules and sinks on real nodes: a full backlog, and republish loops."""

import json

from harness import eventually, eventually_equal, main
from mqtt_client import PUBACK
from support.web_service import BackendTest

QUOTA_EXCEEDED = 0x97
FILLER = "x" * 1000


def republish(node, name, source, target):
    action = {"name": "republish", "params": {"target_topic": target, "target_qos": 1, "payload_tmpl": "again"}}
    node.ctl("rules", "create", f'SELECT * FROM "{source}"', json.dumps([action]), "-i", name)


def refuses(client, topic, payload):
    body = client.wait_for(PUBACK, client.start_publish(topic, payload, 1)).body
    return body[2:3] == bytes([QUOTA_EXCEEDED])


class Limits(BackendTest):
    status = 503

    def setUp(self):
        super().setUp()
        self.written = []

    def answer(self, request):
        if self.status == 200:
            self.written.append(request.params["n"])
        return self.status, ""

    def test_a_full_backlog_refuses_its_publishers_on_every_node_and_loses_nothing(self):
        nodes = self.scene.cluster(2)
        config = {"url": self.url, "lanes": 1, "max_backlog_bytes": "64KB"}
        nodes[0].ctl("resources", "create", "web_hook", "-i", "out", "-c", json.dumps(config))
        action = {"name": "data_to_webserver", "params": {"$resource": "out"}}
        sql = 'SELECT payload.n AS n, payload.filler AS filler FROM "t" WHERE n >= 0'
        nodes[0].ctl("rules", "create", sql, json.dumps([action]))
        clients = [node.client(f"device-{index}", version=5) for index, node in enumerate(nodes)]
        accepted = []

        def is_refused(client):
            if refuses(client, "t", json.dumps({"n": len(accepted), "filler": FILLER})):
                return True
            accepted.append(len(accepted))
            return False

        for _ in range(64):
            is_refused(clients[0])
        for client in clients:
            eventually(lambda: is_refused(client), "a refusal")
            self.assertFalse(refuses(client, "t", '{"n": -1}'), "the rule has no result for it")
        self.assertNotIn("sink/", nodes[0].ctl("clients", "list").out + nodes[0].ctl("routes", "list").out)
        self.status = 200
        eventually(lambda: not is_refused(clients[1]), "room in the backlog")
        eventually_equal(lambda: list(dict.fromkeys(self.written)), accepted, "what has arrived")

    def test_republish_loops_end(self):
        node = self.scene.node().start()
        listener = node.client("listener")
        listener.subscribe("loop/#", qos=1)
        republish(node, "there", "loop/a", "loop/b")
        republish(node, "back", "loop/b", "loop/a")
        node.client("device").publish("loop/a", "first", qos=1)
        self.assertEqual(len(listener.drain()), 1 + 16)
        eventually(lambda: "at most 16 times" in node.log(), "the limit in the log")
        republish(node, "echo", "$events/message_delivered", "loop/echo")
        node.client("device").publish("loop/c", "first", qos=1)
        self.assertEqual([listener.receive().topic for _ in range(2)], ["loop/c", "loop/echo"])
        eventually(lambda: "that an event caused" in node.log(), "the end of the loop")
        self.assertEqual(listener.drain(), [])


if __name__ == "__main__":
    main()
