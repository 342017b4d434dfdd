"""Sink backlogs during a rolling upgrade from the programs in MESHMQ_EARLIER_BIN. Run by `make upgrade-test`."""

import unittest

from harness import BIN, eventually_equal, main, wait_running
from support.sink_servers import GOOD, WebServer, create_sink
from support.sink_situations import wait_figure
from upgrades.test_upgrade import BEFORE_0_4, BEFORE_0_5, EARLIER, FROM_0_1, MixedCluster, only_before_0_3

DEVICES = [f"device{number}" for number in range(8)]


@unittest.skipIf(FROM_0_1, "0.1 has no sinks")
class SinkBacklog(MixedCluster):
    def begin(self, programs):
        """The webhook is down until assert_delivered()."""
        self.server = WebServer(self.scene.host())
        self.server.config = {"url": f"http://{self.server.host.address}:{WebServer.port}"}
        self.sent = {device: [] for device in DEVICES}
        nodes = self.cluster_of([programs] * 3, {})
        create_sink(nodes[0], self.server)
        return nodes

    def publish(self, nodes):
        for number, (device, sent) in enumerate(self.sent.items()):
            payloads = [f"{device} {len(sent) + n}" for n in range(25)]
            nodes[number % len(nodes)].client(device).publish_all(GOOD, payloads)
            sent += payloads

    def assert_delivered(self):
        def by_device():
            arrived = dict.fromkeys(body.decode() for body in self.server.stored())
            return {device: [text for text in arrived if text.startswith(device)] for device in DEVICES}

        self.server.start()
        self.addCleanup(self.server.stop)
        eventually_equal(by_device, self.sent, "each device's records, in order", seconds=90)

    def roll(self, before, after):
        nodes = self.begin(before)
        for node in nodes:
            self.publish(nodes)
            self.switch(node, after)
            wait_running(nodes)
        self.publish(nodes)
        self.assert_delivered()

    def test_survives_an_upgrade(self):
        self.roll(EARLIER, BIN)

    def test_dead_letters_survive_a_downgrade_and_an_upgrade(self):
        nodes = self.begin(BIN)
        nodes[0].ctl("rules", "update", "out", "-s", 'SELECT payload, \'x y\' AS level FROM "t/#"')
        self.server.start()
        self.addCleanup(self.server.stop)
        nodes[0].client("device").publish(GOOD, "rejected", qos=1)
        wait_figure(nodes[0], "dead_letters", 1)
        wait_figure(nodes[0], "backlog", 0)
        for programs in (EARLIER, BIN):
            for node in nodes:
                self.switch(node, programs)
                wait_running(nodes)
        self.server.answer = lambda request: 200

        def replayed():
            nodes[0].ctl("sinks", "replay", "out", code=None)
            return set(self.server.stored())

        eventually_equal(replayed, {b"rejected"}, "what has arrived")

    @only_before_0_3
    def test_a_setting_that_an_older_member_cannot_read_is_refused(self):
        node = self.cluster_of([BIN, EARLIER], {})[0]
        config = '{"url": "http://127.0.0.1:1", "ordering_key": "${topic}"}'
        refused = node.ctl("resources", "create", "web_hook", "-c", config, code=1)
        self.assertRegex(refused.out + refused.err, "ordering_key: .* upgrade all members first")

    @unittest.skipUnless(BEFORE_0_5, "0.5 has these settings")
    def test_retry_limits_that_an_older_member_would_not_honor_are_refused(self):
        node, older = self.cluster_of([BIN, EARLIER], {})
        config = '{"url": "http://127.0.0.1:1", "give_up_after": "1m"}'
        self.assertIn(older.name, str(node.ctl("resources", "create", "web_hook", "-c", config, code=1)))
        self.assertIn(older.name, str(node.ctl("queues", "create", "jobs", "t", "clean_returns=1", code=1)))

    @unittest.skipUnless(BEFORE_0_4, "0.4 has this setting")
    def test_a_mongodb_setting_that_an_older_member_cannot_read_is_refused(self):
        node = self.cluster_of([BIN, EARLIER], {})[0]
        config = '{"server": "127.0.0.1:1", "database": "d", "native_dates": true}'
        refused = node.ctl("resources", "create", "backend_mongo", "-c", config, code=1)
        self.assertIn("upgrade all members first", refused.out + refused.err)

    def test_survives_a_downgrade(self):
        self.roll(BIN, EARLIER)


if __name__ == "__main__":
    main()
