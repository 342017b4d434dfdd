"""GET /api/v4/taps/ID, which feeds the dashboard's topic tree and Tools page."""

import base64

from harness import SceneTest, main
from rest_api import Api

SETTINGS = {"dashboard.listener.http": "0", "retainer.max_payload_size": "1KB"}


def read(api, **query):
    return sorted(
        (row["topic"], row["count"], base64.b64decode(row["payload"]) if "payload" in row else None)
        for batch in api.data("read_tap", id="tab", query=query)
        for row in batch["samples"]
    )


def viewer_of(node):
    Api(node).data("add_app", body={"app_id": "graphs", "secret": "graphs-secret", "role": "viewer"})
    return Api(node, "graphs", "graphs-secret")


class Taps(SceneTest):
    def test_each_message_of_the_cluster_counts_once_and_viewers_get_only_retained_payloads(self):
        first, second = self.scene.cluster(2, settings=SETTINGS)
        admin, viewer = Api(first), viewer_of(first)
        self.assertEqual((read(admin), read(viewer), admin.data("list_routes")), ([], [], []))
        first.client("reader").subscribe("live")
        device = second.client("device", version=5)
        device.publish_all("live", [b"1", b"2"])
        device.publish("stored", b"s" * 200, qos=1, retain=True)
        device.puback_code("too-large", b"x" * 2000, retain=True)
        admin.data("mqtt_publish", body={"topic": "api", "payload": "a", "qos": 1})
        stored = ("stored", 1, b"s" * 200)
        self.assertEqual(read(viewer), [("api", 1, None), ("live", 2, None), stored, ("too-large", 1, None)])
        self.assertEqual(read(admin), [("api", 1, b"a"), ("live", 2, b"2"), stored, ("too-large", 1, b"x" * 2000)])
        (preview,) = Api(second).data("list_retained", query={"preview": "true"})
        self.assertEqual(base64.b64decode(preview["payload"]), b"s" * 128)

        events = {"topic": "$SYS/brokers/+/clients/late/#", "per": "message"}
        read(admin, **events)
        second.client("late").ping()
        topics = [row[0] for row in read(admin, **events)]
        self.assertEqual(topics, [f"$SYS/brokers/{second.name}/clients/late/connected"])

    def test_limits_and_bad_requests(self):
        node = self.scene.node(settings=SETTINGS).start()
        admin = Api(node)
        for api, places in ((viewer_of(node), 6), (admin, 2)):
            states = [api.data("read_tap", id=number)[0]["state"] for number in range(places + 1)]
            self.assertEqual(states, ["opened"] * places + ["refused"])
        self.assertIn("invalid topic filter", admin.call("read_tap", id=0, query={"topic": "a/#/b"})["message"])
        self.assertIn("cannot join", admin.call("read_tap", id=0, query={"topic": "$share/g/a"})["message"])
        self.assertIn("topic or message", admin.call("read_tap", id=0, query={"per": "hour"})["message"])
        self.assertIn("64 bytes", admin.call("read_tap", id="x" * 65)["message"])
        self.assertEqual(admin.raw("GET", "/api/v4/taps/0", credentials=False).status, 401)


if __name__ == "__main__":
    main()
