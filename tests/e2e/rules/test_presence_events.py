"""A table of who is online, kept from client events, stays true when a node fails."""

import json
import signal

from harness import SceneTest, eventually_equal, main

EVENTS = 'SELECT * FROM "$events/client_connected", "$events/client_disconnected" WHERE username = \'device\''


class Presence(SceneTest):
    def begin(self, **settings):
        self.stays, self.fails = self.scene.cluster(2, settings=settings)
        action = {"name": "republish", "params": {"target_topic": "events", "target_qos": 1, "payload_tmpl": "${.}"}}
        self.stays.ctl("rules", "create", EVENTS, json.dumps([action]))
        self.watcher, self.table = self.stays.client("watcher"), {}
        self.watcher.subscribe("events", qos=1)
        self.devices = {name: self.fails.client(name, username="device") for name in ("lost", "moved")}
        self.wait_table(lost="online", moved="online")
        self.devices["again"] = self.stays.client("moved", username="device")
        # The SUBACK comes once the other node has this node's earlier rows.
        self.devices["lost"].subscribe("barrier")

    def wait_table(self, **expected):
        def read():
            for message in self.watcher.drain():
                event = json.loads(message.payload)
                if event.get("reason") not in ("discarded", "takeovered"):
                    self.table[event["clientid"]] = event.get("reason", "online")
            return {name: self.table.get(name) for name in expected}

        eventually_equal(read, expected, "who is online", seconds=60)

    def test_the_clients_of_a_killed_node_disconnect(self):
        self.begin()
        self.fails.kill()
        self.wait_table(lost="node_down", moved="online")

    def test_they_connect_again_if_the_node_was_only_silent(self):
        self.begin(**{"cluster.dead_node_wills": "1s", "node.net_ticktime": "4s"})
        self.fails.process.send_signal(signal.SIGSTOP)
        try:
            self.wait_table(lost="node_down", moved="online")
        finally:
            self.fails.process.send_signal(signal.SIGCONT)
        self.wait_table(lost="online")


if __name__ == "__main__":
    main()
