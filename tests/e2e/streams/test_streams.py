"""Streams: reading, managing, lack of space, and the loss of their node."""

import json
import pathlib
import re

from harness import SceneTest, eventually, eventually_equal, main
from rest_api import Api
from support.fake_clock import fake_clock
from support.findings import found
from support.manual_pages import Machine
from support.stream_checks import numbered, reader, stamped, stats
from upgrades.test_pins import meshmq

API = {"dashboard.listener.http": "127.0.0.1:0"}
LOG = {"stream.log.topic_filter": "log/#"}


class Reading(SceneTest):
    def test_the_example_of_the_manual(self):
        Machine(self.scene).with_programs().read("docs/integrate/streams.md")

    def test_a_configured_stream_keeps_its_times_through_a_crash(self):
        node = self.scene.node(settings=LOG).start()
        node.client().publish_all("log/a", numbered(300))
        history = stamped(reader(node), 300)
        self.assertIn("stream.log.*", node.ctl("streams", "delete", "log", code=1).out)
        node.kill()
        node.start().client().publish("log/b", "new", qos=1)
        resumed = node.client(version=5)
        resumed.subscribe("$stream/log", properties={"user": [("stream-offset", str(history[99][0] + 1))]})
        self.assertEqual(stamped(resumed, 200), history[100:])
        self.assertEqual(reader(node, "$stream/log@-1h/log/b", version=4).receive_payloads(1), ["new"])

    def test_other_filters_of_the_packet_and_earlier_subscriptions_stay_ordinary(self):
        node = self.scene.node().start()
        earlier, source = reader(node, "$stream/log"), node.client()
        node.ctl("streams", "create", "log", "log/#")
        source.publish("log/a", "past", qos=1)
        source.publish("$stream/other", "retained", qos=1, retain=True)
        mixed = node.client(version=5)
        self.assertEqual(mixed.try_subscribe("$stream/log@0", "$stream/other", "$stream/log@x", qos=2), [1, 2, 0x8F])
        self.assertEqual(mixed.receive_payloads(2), ["retained", "past"])
        earlier.subscribe("$stream/log")
        source.publish("log/a", "live", qos=1)
        source.publish("$stream/log", "plain")
        self.assertEqual(earlier.receive_payloads(1), ["plain"])

    def test_a_reader_continues_through_a_move_and_a_failover(self):
        nodes = self.scene.cluster(3)
        nodes[0].ctl("streams", "create", "log", "log/#")
        nodes[0].client().publish_all("log/a", numbered(5000), window=200)
        for count, end in (5000, "stop"), (5100, "kill"):
            name = stats(nodes[0])["node"]
            owner, other, _ = sorted(nodes, key=lambda node: node.name != name)
            eventually(lambda: "session_copies_missing" not in owner.ctl("doctor", code=None).out, "a replica")
            client = reader(other)
            seen = client.receive_payloads(700)
            getattr(owner, end)()
            other.client().publish_all("log/a", numbered(100, count))
            self.assertEqual(seen + client.receive_payloads(count + 100 - 700), numbered(count + 100))
            owner.start()

    def test_a_stream_stays_when_its_node_leaves(self):
        nodes = self.scene.cluster(2)
        name = json.loads(nodes[0].ctl("--json", "streams", "create", "log", "log/#").out)["stats"]["node"]
        owner, other = sorted(nodes, key=lambda node: node.name != name)
        owner.client().publish_all("log/a", numbered(20))
        owner.ctl("cluster", "leave")
        self.assertEqual(reader(other).receive_payloads(20), numbered(20))


class Managing(SceneTest):
    def test_declarations_exports_and_downgrades(self):
        node = self.scene.node(settings=API | {"mq.max_stream_count": "1"}).start()
        api, wanted = Api(node), {"name": "log", "topic_filter": "log/#"}
        for bad in {"is_lastvalue": True}, {"topic_filter": "$SYS/#"}, {"name": "a@b"}:
            self.assertIn(next(iter(bad)), api.call("v5_create_stream", wanted | bad, status=400)["message"])
        api.call("v5_update_stream", api.call("v5_create_stream", wanted), name="log")
        self.assertIn("mq.max_stream_count", node.ctl("streams", "create", "more", "x", code=1).out)
        for bad in "overflow=refuse", "topic_filter=x":
            node.ctl("streams", "update", "log", bad, code=1)
        declared = api.call("v5_update_stream", {"limits": {"max_shard_message_bytes": "900000GB"}}, name="log")
        found(node, "disk_below_limits")
        node.client().publish("log/a", "deleted with its stream", qos=1)
        self.assertIn("'log' stores it", node.ctl("trace", "explain", "--rules", "log/a").out)
        export, client = pathlib.Path(re.search(r"\S+\.json", node.ctl("data", "export").out)[0]), reader(node)
        api.call("v5_delete_stream", name="log", status=204)
        self.assertEqual(client.wait_closed(), 0x83)
        self.assertIn("Would add in streams (1): log", node.ctl("data", "import", export.name, "--dry-run").out)
        api.call("v5_get_stream", name="log", status=404)
        node.ctl("data", "import", export.name)
        eventually_equal(lambda: api.call("v5_list_streams")["data"], [declared], "the same stream, empty")
        node.stop()
        self.assertIn("stream log: version 0.4.0 does not", meshmq(node, "downgrade", "--to", "0.4.0").stderr)

    def test_time_ranges_and_pages(self):
        node = self.scene.node(settings=API | LOG).start()
        api, source = Api(node), node.client()
        source.publish_all("log/a", numbered(1500), window=200)
        source.publish("log/raw", b"\x1b[2J\n\xff", qos=1)
        rows = [json.loads(line) for line in node.ctl("streams", "read", "log", "format=jsonl").out.splitlines()]
        self.assertEqual([row["payload"] for row in rows], numbered(1500) + ["G1sySgr/"])
        self.assertRegex(node.ctl("streams", "read", "log", "topic=log/raw").out, r"\A\S+ log/raw \\x1b[ -~]*\n\Z")
        between = node.ctl("--json", "streams", "read", "log", f"since={rows[5]['ts']}", f"until={rows[9]['ts']}")
        self.assertEqual(json.loads(between.out), rows[5:10])
        self.assertIn(f"since={rows[1]['ts'] + 1}", node.ctl("streams", "read", "log", "limit=2").err)
        first = api.call("v5_read_stream", name="log", query={"since": "2020-01-01T00:00:00Z"})
        second = api.call("v5_read_stream", name="log", query={"since": first["next"]})
        self.assertEqual((first["data"] + second["data"], first["hasnext"], second["hasnext"]), (rows, True, False))
        for field, value in ("since", "soon"), ("topic", "#"), ("limit", 10_001):
            self.assertIn(field, api.call("v5_read_stream", name="log", query={field: value}, status=400)["message"])
        node.ctl("streams", "read", "log", "from=-1h", code=2)
        sample = r'meshmq_stream_messages\{.*stream="log"\} 1501'
        eventually(lambda: re.search(sample, api.raw("GET", "/metrics").body), "the metric")

    def test_long_output_says_how_to_continue(self):
        node = self.scene.node(settings=API | LOG).start()
        node.client().publish_all("log/a", ["x" * 600_000] * 30)
        self.assertEqual(len(Api(node).call("v5_read_stream", name="log")["data"]), 2)
        first = node.ctl("streams", "read", "log", "format=jsonl")
        rest = node.ctl("streams", "read", "log", re.search(r"since=\d+", first.err)[0])
        self.assertEqual((first.out.count("\n"), rest.out.count("\n"), rest.err), (28, 2, ""))

    def test_keys_that_contradict_a_declaration_raise_an_alarm(self):
        node = self.scene.node().start()
        node.ctl("streams", "create", "log", "log/#")
        node.ctl("conf", "set", "stream.log.topic_filter=other/#")
        found(node, "stream/log/conflict")

    def test_a_clock_that_was_ahead_raises_an_alarm(self):
        node = self.scene.node(settings=LOG, environment=fake_clock(self.scene.directory, FAKETIME="+2h")).start()
        node.client().publish("log/a", "first", qos=1)
        node.stop()
        node.environment = {}
        node.start().client().publish("log/a", "second", qos=1)
        self.assertEqual(reader(node).receive_payloads(2), ["first", "second"])
        found(node, "stream/log/clock")


class Space(SceneTest):
    def test_the_largest_history_gives_way_to_sessions_and_publishers(self):
        settings = LOG | {"stream.small.topic_filter": "small", "node.session_store_max": "4MB"}
        node = self.scene.node(settings=settings).start()
        device, source = node.client("device", clean=False), node.client(version=5)
        device.subscribe("commands", qos=1)
        device.disconnect()
        source.publish("small", "kept", qos=1)
        source.publish_all("commands", numbered(2000), window=200)
        for topic, count in ("log/a", 200), ("commands", 40):
            self.assertEqual({source.puback_code(topic, "x" * 50_000) for _ in range(count)}, {0})
        found(node, "stream/log/trimmed")
        eventually(lambda: 800_000 < stats(node)["bytes"] < 1_400_000, "a history that fills the remaining room")
        self.assertEqual(reader(node, "$stream/small@0").receive_payloads(1), ["kept"])
        self.assertEqual(node.client("device", clean=False).receive_payloads(2000), numbered(2000))


if __name__ == "__main__":
    main()
