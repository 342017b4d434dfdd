"""`trace explain` on each of three nodes, against what is then delivered. SEEDS=N runs more configurations."""

import os
import random

from harness import SceneTest, eventually, main
from rest_api import Api

SETTINGS = {"dashboard.listener.http": "0", "module.rewrite.pub.rule.1": "+/c/# ^(.+)/c/(.+)$ $1/a/$2"}
TOPICS = ("a/1", "a/2", "b/1", "b/2", "c/1")
FILTERS = ("#", "a/#", "+/1", "b/+", "a/2")
CHOICES = {
    "acl_nomatch": ("allow", "allow", "deny"),
    "acl_filter_delivery": ("on", "off"),
    "zone.external.mountpoint": ("site/", "other/site/"),
}
NO_LOCAL = 4


class Explain(SceneTest):
    def setUp(self):
        super().setUp()
        self.nodes = self.scene.cluster(3, settings=SETTINGS)
        self.apis = [Api(node) for node in self.nodes]

    def answers(self, **request):
        return [api.raw("POST", "/api/v4/trace_explain", request).json["data"] for api in self.apis]

    def verdict(self, **request):
        verdicts = {answer["verdict"] for answer in self.answers(**request)}
        self.assertEqual(len(verdicts), 1, verdicts)
        return verdicts.pop()

    def configure(self, chance, root):
        """Returns a publisher and a subscriber, which may be the same client. Their topics are below `root`."""
        first = self.nodes[0]
        first.ctl("conf", "set", "--cluster", *(f"{key}={chance.choice(among)}" for key, among in CHOICES.items()))
        subjects = (["_all"], ["clientid", f"{root}-reader"], ["username", f"{root}-user"])
        for _ in range(chance.randrange(5)):
            action, access = chance.choice(("pub", "sub", "pubsub")), chance.choice(("allow", "deny"))
            first.ctl("acl", "add", *chance.choice(subjects), f"{root}/{chance.choice(FILTERS)}", action, access)
        first.ctl("acl", "add", "_all", f"end/{root}", "pubsub", "allow")
        reader = chance.choice(self.nodes).client(f"{root}-reader", version=5)
        reader.subscribe(f"end/{root}", qos=1)
        for wanted in chance.sample(FILTERS, 2):
            prefix, options = chance.choice((("", 0), ("", NO_LOCAL), ("$share/g/", 0)))
            reader.try_subscribe(f"{prefix}{root}/{wanted}", qos=1, options=options)
        if chance.random() < 0.2:
            return reader, reader
        return chance.choice(self.nodes).client(f"{root}-writer", username=f"{root}-user"), reader

    def test_the_verdict_is_what_happens(self):
        outcomes = set()
        for seed in range(int(os.environ.get("SEEDS", 15))):
            root = f"s{seed}"
            writer, reader = self.configure(random.Random(seed), root)
            request = {"clientid": reader.client_id, "publisher": writer.client_id, "qos": 1}
            verdicts = {topic: self.verdict(topic=f"{root}/{topic}", **request) for topic in TOPICS}
            for topic in TOPICS:
                writer.publish(f"{root}/{topic}", topic, qos=1)
            writer.publish(f"end/{root}", "end", qos=1)
            expected = {"end"} | {topic for topic in TOPICS if verdicts[topic].startswith("delivered")}
            received = set()
            with self.subTest(seed=seed, verdicts=verdicts):
                while not expected <= received:
                    received.add(reader.receive().payload.decode())
                self.assertEqual(received, expected)
            outcomes.update(verdicts.values())
        for part in ("receives it", "its group", "may not publish", "may not receive", "was refused"):
            self.assertTrue(any(part in verdict for verdict in outcomes), f"no configuration led to: {part}")

    def test_it_finds_the_publisher_or_admits_that_it_cannot(self):
        first, second, third = self.nodes
        first.ctl("acl", "add", "clientid", "writer", "t/closed", "pub", "deny")
        reader, writer = second.client("reader"), third.client("writer", version=5)
        reader.subscribe("t/#")
        request = {"clientid": "reader", "publisher": "writer", "topic": "t/closed"}
        rule = "rule 1 (deny publish 't/closed') of the built-in ACL database for its client ID"
        denied = f"not delivered: access on {third.name}: 'writer' may not publish to 't/closed' ({rule})"
        self.assertEqual(self.verdict(**request), denied)
        self.assertEqual(self.verdict(**request, node=first.name), denied)
        allowed = {**request, "topic": "t/open"}
        eventually(lambda: len(set(map(str, self.answers(**allowed)))) == 1, "all nodes list the same steps")

        self.assertEqual(writer.puback_code("t/closed", "x"), 0x87)
        writer.disconnect()
        eventually(lambda: third.ctl("clients", "list").out == "", "the publisher has left")
        self.assertRegex(self.verdict(**request), "^undetermined: 'writer' is not connected.*its last refusal.*rule 1")
        self.assertIn("WARN access", first.ctl("trace", "explain", "reader", "t/1", "--publisher", "writer").out)
        self.assertIn("no running node has a session", self.verdict(clientid="nobody", topic="t"))
        self.assertIn("not a valid topic name", self.verdict(clientid="reader", topic="t/#"))


if __name__ == "__main__":
    main()
