"""The WebSocket /api/v4/live sends what the OpenAPI document describes; the dashboard's types come from there."""

import json

from harness import PATIENCE, SceneTest, main
from rest_api import Api
from websocket import TEXT, WebSocket, frame

SETTINGS = {"dashboard.listener.http": "0", "dashboard.default_user.password": "hush-admin", "node.workers": 1}


class LiveFeed(SceneTest):
    def test_updates_match_the_openapi_document(self):
        here, there = self.scene.cluster(2, settings=SETTINGS)
        api = Api(here)
        login = api.data("auth_user", body={"username": "admin", "password": "hush-admin"})
        feed = WebSocket(here.host.connect("127.0.0.1", here.ports["dashboard.listener.http"]))
        self.addCleanup(feed.socket.close)
        feed.settimeout(PATIENCE)
        self.assertEqual(feed.shake_hands(path="/api/v4/live", protocol=None)[0], 101)
        feed.socket.sendall(frame(TEXT, json.dumps({"token": login["token"]}).encode()))

        # A round trip is measured during the first update and reported in a later one.
        history, *updates = (json.loads(feed.read_frame()[1]) for _ in range(3))
        self.assertEqual(history.pop("type"), "history")
        api.check({"$ref": "#/components/schemas/RateHistory"}, history, "history")
        for update in updates:
            api.check({"$ref": "#/components/schemas/LiveUpdate"}, update, "update")
        self.assertEqual({row["node"] for row in updates[-1]["nodes"]}, {here.name, there.name})


if __name__ == "__main__":
    main()
