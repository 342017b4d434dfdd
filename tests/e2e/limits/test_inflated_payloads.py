"""What rules decompress is charged to the publisher."""

import json
import zlib

from harness import SceneTest, eventually, main
from mqtt_client import varint


def field(number, data):
    return bytes([number << 3 | 2]) + varint(len(data)) + data


def compressed(size):
    return field(4, b"SPBV1.0_COMPRESSED") + field(5, zlib.compress(field(4, b"x" * size)))


class Inflated(SceneTest):
    def test_a_pause_and_the_rate_limit(self):
        node = self.scene.node().start()
        action = {"name": "republish", "params": {"target_topic": "out", "target_qos": 0, "payload_tmpl": "x"}}
        node.ctl("rules", "create", 'SELECT 1 AS n FROM "in" WHERE is_map(spb_decode(payload))', json.dumps([action]))
        client = node.client("gateway")
        for size, pauses in (1000, 0), (2 << 20, 1), (17 << 20, 2):
            client.publish("in", compressed(size), 1)
            client.ping()
            self.assertEqual(node.metric("rate_limit.inflated_bytes"), pauses)
        node.ctl("conf", "set", "zone.external.rate_limit.conn_bytes_in=10KB,10s")
        client.publish("in", compressed(500_000), 1)
        client.publish("other", "x")
        eventually(lambda: node.metric("rate_limit.conn_bytes_in") == 1, "the throttled client")


if __name__ == "__main__":
    main()
