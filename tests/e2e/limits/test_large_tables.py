"""Requests that read large tables leave the node responsive."""

import re
import select
import time
from pathlib import Path

from harness import SceneTest, eventually, main
from mqtt_client import SUBSCRIBE, binary
from rest_api import Api


class LargeTables(SceneTest):
    def setUp(self):
        super().setUp()
        self.node = self.scene.node(settings={"dashboard.listener.http": "0"}).start()
        self.api = Api(self.node)

    def control_thread_sleeps(self):
        for _ in range(10):
            if ") S " not in Path(f"/proc/{self.node.process.pid}/stat").read_text():
                return False
            time.sleep(0.01)
        return True

    def test_an_expensive_subscribe_takes_turns_and_ends_with_its_client(self):
        writer, heavy = self.node.client("writer"), self.node.client("heavy")
        for n in range(1, 30_001):
            writer.publish(f"dev/{n}/state", "on", qos=int(n % 5000 == 0), retain=True)
        heavy.send_packet(SUBSCRIBE, 2, b"\0\1" + (binary("dev/+/alarm") + b"\0") * 50_000)
        heavy.ping()  # answered when all filters are subscribed
        writer.subscribe("dev/7/+")
        self.assertEqual(writer.receive().topic, "dev/7/state")
        self.assertEqual(self.api.call("list_retained", query={"_limit": 1})["meta"]["count"], 30_000)
        self.assertFalse(select.select([heavy.socket], [], [], 0)[0], "its SUBACK is still to come")
        self.assertFalse(self.control_thread_sleeps())
        heavy.drop()
        eventually(self.control_thread_sleeps, "the end of the lookup")
        self.assertEqual(self.node.ctl("retainer", "clean").out, "Cleaned 30000 retained messages\n")
        metrics = self.api.raw("GET", "/metrics").body
        steps = dict(re.findall(r'meshmq_loop_longest_step_seconds\{.*loop="(\w+)"\} (.*)', metrics))
        self.assertGreater(float(steps.pop("control")), 0)
        self.assertGreater(max(map(float, steps.values())), 0)

    def test_a_packet_of_many_filters_is_acknowledged_when_the_cluster_has_them(self):
        first, second = self.scene.cluster(2)
        filters = [f"t/{n}" if n % 3 else f"$share/g{n}/shared" for n in range(9000)]
        writer, reader = second.client("writer"), first.client("reader")
        reader.publish("t/1", "old", qos=1, retain=True)
        reader.subscribe(*filters)
        writer.publish(filters[-1], "new")
        self.assertEqual(reader.receive_payloads(2), ["old", "new"])
        reader.unsubscribe(*filters[:3000])
        self.assertEqual(len(first.ctl("subscriptions", "show", "reader").lines), 6000)
        second.ctl("cluster", "leave")
        eventually(lambda: not second.routes(), "no routes of the other node")
        second.ctl("cluster", "join", first.name)
        self.assertEqual(len(second.ctl("topics", "list").lines), 4001)

    def test_pages_of_clients_and_subscriptions_span_the_workers(self):
        clients = [self.node.client(f"c{n:02}", clean=n % 2 == 0) for n in range(20)]
        for client in clients:
            client.subscribe("b", "a", "$share/g/c")

        def page(operation, **query):
            answer = self.api.call(operation, query={"_limit": 2, "_page": 2, **query})
            return [row["clientid"] + row.get("topic", "") for row in answer["data"]], answer["meta"]["count"]

        self.assertEqual(page("list_clients"), (["c02", "c03"], 20))
        self.assertEqual(page("list_clients", clean_start="false")[0], ["c05", "c07"])
        self.assertEqual(page("list_subscriptions"), (["c00b", "c01$share/g/c"], 60))
        self.assertEqual(page("list_subscriptions", topic="a")[0], ["c02a", "c03a"])
        self.assertEqual(page("list_subscriptions", clientid="c19")[0], ["c19b"])


if __name__ == "__main__":
    main()
