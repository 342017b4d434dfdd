"""The server situations of sink_situations.py for webhooks and InfluxDB."""

from support import sink_servers as servers
from harness import SceneTest, eventually, main
from support.sink_situations import ServerSituations, figure, wait_figure


class WebHook(ServerSituations, SceneTest):
    kind, address_key, bulk_action = servers.WebServer, "url", {"body": "${payload}", "batch": "lines"}

    def set_read_only(self, on):
        self.server.answer = lambda request: 503 if on else 200

    def set_incompatible(self, on):
        self.server.answer = lambda request: 400 if on else 200

    def test_retry_after_pauses_the_sink_until_it_is_restarted(self):
        self.begin(alarm_after="2s")
        self.relay.rewrite = lambda response: response.replace(b"200 X", b"429 X\r\nRetry-After: 600")
        self.send(1)
        wait_figure(self.node, "state", "failing")
        self.relay.rewrite = lambda response: response
        eventually(lambda: "sink/out/backlog" in self.node.ctl("alarms", "list", "activated").out, "an old record")
        self.assertEqual(figure(self.node, "retried"), 1)
        self.node.ctl("resources", "restart", "out")
        self.assert_all_arrive()


class InfluxDb(ServerSituations, SceneTest):
    kind, address_key, settings = servers.Influx, "url", {"username": "writer"}

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.server.query(f"create user writer with password '{servers.SECRET}'; grant write on mqtt to writer")

    def set_read_only(self, on):
        self.server.query(f"grant {'read' if on else 'write'} on mqtt to writer")

    def set_incompatible(self, on):
        """A field has its type per retention policy."""
        if on:
            self.server.query("create retention policy typed on mqtt duration inf replication 1 shard duration 5200w")
            self.server.post("/write?db=mqtt&rp=typed", "m1 v=1i")
        self.server.query(f"alter retention policy {'typed' if on else 'autogen'} on mqtt default")


if __name__ == "__main__":
    main()
