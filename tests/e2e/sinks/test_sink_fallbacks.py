"""A record that no fallback has taken becomes a dead letter."""

import json

from harness import SceneTest, eventually, main
from support.sink_servers import GOOD, RULE, WebServer
from support.sink_situations import wait_figure


class Fallbacks(SceneTest):
    def test_a_fallback_to_the_same_resource_loses_nothing(self):
        server = WebServer(self.scene.host())
        server.start()
        self.addCleanup(server.stop)
        server.answer = lambda request: 422
        node = self.scene.node().start()
        config = {"url": f"http://{server.host.address}:{WebServer.port}"}
        node.ctl("resources", "create", server.type, "-i", "out", "-c", json.dumps(config))
        action = {"name": server.action["name"], "params": {"$resource": "out"}}
        node.ctl("rules", "create", RULE, json.dumps([{**action, "fallbacks": [action]}]), "-i", "out")
        node.client("device").publish(GOOD, "rejected", qos=1)
        wait_figure(node, "dead_letters", 1)
        eventually(lambda: "another resource" in node.ctl("rules", "show", "out").out, "the reason")


if __name__ == "__main__":
    main()
