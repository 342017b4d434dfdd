"""The pause for decompressed payloads depends on their compression ratio."""

import gzip
import json

from harness import SceneTest, main

READINGS = json.dumps([{"meter": n % 80, "at": 1_700_000_000 + n, "watts": n * 13 % 900} for n in range(12_000)])


class CompressedBatches(SceneTest):
    def test_only_an_extreme_ratio_pauses_the_publisher(self):
        node = self.scene.node().start()
        action = {"name": "republish", "params": {"target_topic": "sizes", "target_qos": 0, "payload_tmpl": "${n}"}}
        node.ctl("rules", "create", 'SELECT strlen(gunzip(payload)) AS n FROM "batches"', json.dumps([action]))
        reader, gateway = node.client("reader"), node.client("gateway")
        reader.subscribe("sizes")
        gateway.publish_all("batches", [gzip.compress(READINGS.encode())] * 10)
        self.assertEqual(reader.receive_payloads(10), [str(len(READINGS))] * 10)
        self.assertEqual(node.metric("rate_limit.inflated_bytes"), 0)
        gateway.publish_all("batches", [gzip.compress(b"0" * len(READINGS))] * 10)
        gateway.ping()
        self.assertGreater(node.metric("rate_limit.inflated_bytes"), 0)


if __name__ == "__main__":
    main()
