"""Imported queues and streams store what is published as soon as the import has returned."""

import json

from harness import SceneTest, main
from support.stream_checks import reader


class ImportRoutes(SceneTest):
    def declare(self, node, section, names):
        export = self.scene.directory / "export.json"
        rows = [{"name": name, "topic_filter": name} for name in names]
        export.write_text(json.dumps({"product": "meshmq", section: rows}))
        return node.ctl("data", "import", export)

    def check_first_messages(self, section, address):
        nodes = self.scene.cluster(3)
        writers = [node.client() for node in nodes]
        names = [f"n{number}" for number in range(30)]
        for name in names:
            self.declare(nodes[0], section, [name])
            for writer, packet_id in [(one, one.start_publish(name, "first", qos=1)) for one in writers]:
                writer.finish_publish(packet_id, 1)
        for name in names:
            self.assertEqual(reader(nodes[0], address.format(name)).receive_payloads(3), ["first"] * 3)

    def test_a_stream_stores_the_first_messages(self):
        self.check_first_messages("streams", "$stream/{0}@earliest")

    def test_a_queue_stores_the_first_messages(self):
        self.check_first_messages("queues", "$share/{0}/{0}")

    def test_more_queues_than_one_batch_of_queries(self):
        first, _ = self.scene.cluster(2)
        self.assertIn("queues: 130", self.declare(first, "queues", [f"n{number}" for number in range(130)]).out)


if __name__ == "__main__":
    main()
