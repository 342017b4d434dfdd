"""The server situations of sink_situations.py for Redis and Kafka."""

from support import sink_servers as servers
from harness import SceneTest, main
from support.sink_situations import ServerSituations


class Redis(ServerSituations, SceneTest):
    kind = servers.Redis

    def set_read_only(self, on):
        self.server.cli("REPLICAOF", *(("127.0.0.1", 1) if on else ("NO", "ONE")))

    def set_incompatible(self, on):
        self.server.cli("RENAME", *(("list:1", "saved") if on else ("saved", "list:1")))
        if on:
            self.server.cli("SET", "list:1", "no list")


class Kafka(ServerSituations, SceneTest):
    kind, address_key = servers.Kafka, "servers"
    # The mock has neither state.
    test_a_server_that_takes_no_writes_for_a_while = test_a_schema_that_rejects_everything_for_a_while = None

    def setUp(self):
        super().setUp()
        advertised, proxy = (b"127.0.0.1" + port.to_bytes(4, "big") for port in (self.server.port, self.relay.port))
        self.relay.rewrite = lambda response: response.replace(advertised, proxy)


if __name__ == "__main__":
    main()
