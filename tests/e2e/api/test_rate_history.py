"""The dashboard's seven days of history: /api/v4/history and its file."""

from harness import PATIENCE, SceneTest, eventually, eventually_equal, main
from rest_api import Api

SETTINGS = {"dashboard.listener.http": "0", "node.workers": 1}
# A node needs two samples, five seconds apart, for its first point, and saves it at the third.
SAMPLING = PATIENCE + 15


def series(node, figure, span="1h"):
    nodes = Api(node).data("show_rate_history", query={"span": span})["nodes"]
    return {row["node"]: [value for value in row[figure] if value is not None] for row in nodes}


def file_of(node):
    return node.directory / "data/history.v1"


def has_traffic(node):
    return any(series(node, "bytes_received")[node.name])


def make_traffic(node):
    client = node.client("sensor", version=5)

    def sampled():
        client.puback_code("t", "x" * 1000, False)
        return has_traffic(node)

    eventually(sampled, "the traffic is in the history", SAMPLING)


class RateHistory(SceneTest):
    def test_any_node_serves_the_history_of_all(self):
        here, there = self.scene.cluster(2, settings=SETTINGS)
        there.client("sensor")
        api = Api(here)
        for span, hours in {"1h": 1, "6h": 6, "24h": 24, "7d": 168}.items():
            eventually_equal(lambda: series(here, "connections", span)[there.name][-1:], [1], span, SAMPLING)
            data = api.data("show_rate_history", query={"span": span})
            self.assertEqual([len(row["sent"]) * data["interval_ms"] for row in data["nodes"]], [hours * 3600_000] * 2)
        self.assertIn("24h or 7d", api.call("show_rate_history", query={"span": "8d"})["message"])

    def test_it_survives_a_stop_and_a_damaged_file(self):
        node = self.scene.node(settings=SETTINGS)
        file_of(node).parent.mkdir(parents=True, exist_ok=True)
        file_of(node).write_bytes(b"garbage" * 100_000)
        node.start().wait_text("Skipped 10080 damaged records")
        self.assertFalse(has_traffic(node))
        make_traffic(node)
        node.stop()
        self.assertTrue(has_traffic(node.start()))

    def test_it_survives_a_crash(self):
        node = self.scene.node(settings=SETTINGS).start()
        make_traffic(node)

        def saved():
            """Whether a record's bytes_received is set; see docs/wire/history-v1.md."""
            return file_of(node).exists() and any(file_of(node).read_bytes()[36::52])

        eventually(saved, "the traffic is saved", SAMPLING + 60)
        node.kill()
        self.assertTrue(has_traffic(node.start()))

    def test_a_node_works_without_the_file(self):
        node = self.scene.node(settings=SETTINGS)
        file_of(node).mkdir(parents=True)
        node.start().wait_text("Cannot read the dashboard history")
        make_traffic(node)
        node.stop()
        self.assertEqual(node.log().count("Cannot save the dashboard history"), 1)


if __name__ == "__main__":
    main()
