"""management.publish_sender and the clientid of an API message."""

import json

from harness import SceneTest, main
from rest_api import Api


class Sender(SceneTest):
    def test_a_given_client_id(self):
        node = self.scene.node(settings={"dashboard.listener.http": "127.0.0.1:0"}).start()
        params = {"target_topic": "out", "target_qos": 0, "payload_tmpl": "${clientid}"}
        node.ctl("rules", "create", 'SELECT * FROM "in"', json.dumps([{"name": "republish", "params": params}]))
        reader = node.client("reader")
        reader.subscribe("out")
        for value, sender in ("http_api", "valve"), ("always_http_api", "http_api"):
            node.ctl("conf", "set", f"management.publish_sender={value}")
            Api(node).raw("POST", "/api/v5/publish", {"topic": "in", "payload": "x", "clientid": "valve"})
            self.assertEqual(reader.receive_payloads(1), [sender])
            node.wait_text("set management.publish_sender = always_http_api")


if __name__ == "__main__":
    main()
