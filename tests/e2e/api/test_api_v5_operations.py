"""Operating a cluster through /api/v5. Every response is checked against the OpenAPI document."""

import time

from harness import eventually, eventually_equal, main
from rest_api import Api
from api.test_api_v5 import BUILT_IN, V5Test


class TwoNodes(V5Test):
    def setUp(self):
        super().setUp()
        self.here, self.there = self.start(2)

    def test_subscribing_for_a_client_of_another_node(self):
        gateway = self.there.client("g.w", version=5)
        others = [self.here.client(name) for name in ("gxw", "g.w2", "near")]
        query = [("clientid", "g.w"), ("clientid", "near")]
        self.assertEqual([row["clientid"] for row in self.call("list_clients", query=query)["data"]], ["near", "g.w"])
        self.assert_refused("POST clients/g.w/subscribe/bulk", "topic", [{"topic": "never"}, {"topic": "a/#/b"}])
        self.call("subscribe", 404, {"topic": "t"}, clientid="nobody")
        for topic in ("a", "b"):
            gateway.publish(topic, topic, qos=1, retain=True)
        wanted = [{"topic": "a", "qos": 1, "nl": 1, "rap": 1}, {"topic": "b", "rh": 2}]
        self.assert_has(self.call("subscribe_bulk", body=wanted, clientid="g.w")[1], node=self.there.name, rh=2)
        listed = self.call("list_client_subscriptions", clientid="g.w")
        self.assertEqual([(one["topic"], one["nl"], one["rap"]) for one in listed], [("a", 1, 1), ("b", 0, 0)])
        eventually_equal(lambda: self.column("list_topics", "topic"), ["a", "b"], "the routes are known")
        self.assertEqual(self.call("show_topic", topic="a"), self.call("list_topics", query={"topic": "a"})["data"])
        self.call("publish", body={"topic": "b", "payload": "live"})
        self.assertEqual(gateway.receive().payload, b"live")
        self.call("unsubscribe", 204, {"topic": "a"}, clientid="g.w")
        self.call("unsubscribe_bulk", 204, wanted, clientid="g.w")
        self.assertEqual(self.call("list_client_subscriptions", clientid="g.w"), [])
        self.call("clean_client_acl_cache", 204, clientid="g.w")
        self.assertIn("all nodes", self.here.ctl("authz", "cache-clean", "all").out)
        self.call("kick_clients", 204, ["g.w", "nobody", "near"])
        gateway.wait_closed()
        others[2].wait_closed()
        others[0].ping()

    def test_figures_listeners_and_members(self):
        clients = [self.here.client("near"), self.there.client("far")]
        clients[0].subscribe("t")
        total = self.call("list_stats", query={"aggregate": "true"})
        self.assertEqual((total["live_connections.count"], total["topics.count"]), (2, 1))
        self.assertEqual(self.call("node_stats", node=self.there.name)["subscriptions.count"], 0)
        self.assertEqual([one["authentication.success"] for one in self.call("list_metrics")], [1, 1])
        self.call("node_metrics", 404, node="no@node")
        listener = self.call("show_listener", id="tcp:default")
        self.assertIn(listener, self.call("list_listeners", query={"type": "tcp"}))
        self.assert_has(listener["status"], running=True, current_connections=2)
        self.there.ctl("listeners", "stop", "mqtt:tcp:external")
        self.assertEqual(self.call("show_listener", id="tcp:default")["status"]["running"], "inconsistent")
        for action in ("start", "stop", "stop", "start", "restart"):
            changed = self.call("control_listener", id="tcp:default", action=action)
            self.assertIs(changed["status"]["running"], action != "stop")
        self.call("control_listener", 404, id="http:dashboard", action="stop")
        self.call("force_leave", 400, node=self.here.name)
        self.call("force_leave", 204, node=self.there.name)
        eventually_equal(lambda: self.call("show_cluster")["nodes"], [self.here.name], "the other node has left")


class OneNode(V5Test):
    def test_retained_and_delayed_messages_and_exports(self):
        (node,) = self.start()
        client = node.client("c")
        for topic in ("a/1", "a/2", "b"):
            client.publish(topic, "x", qos=1, retain=True)
        self.assertEqual(self.column("list_retained", "topic", topic="a/+", limit=1, page=2), ["a/2"])
        self.assert_has(self.call("show_retained", topic="a/1"), payload="eA==", from_clientid="c")
        name = self.call("export")["filename"]
        for status in (204, 404):
            self.call("delete_retained", status, topic="a/#")
        self.assertEqual(self.column("list_retained", "topic"), ["b"])
        self.call("clean_retained", 204)
        self.call("show_retained", 404, topic="b")
        self.assertEqual(self.column("list_exports", "filename"), [name])
        self.call("import", 204, {"filename": name})
        self.assertEqual(self.column("list_retained", "topic"), ["a/1", "a/2", "b"])
        self.call("delete_export", 204, filename=name)
        client.publish("$delayed/3600/later", "x", qos=1)
        (delayed,) = self.call("list_delayed")["data"]
        self.assert_has(delayed, topic="later", delayed_interval=3600)
        for status in (204, 404):
            self.call("delete_delayed", status, node=delayed["node"], msgid=delayed["msgid"])

    def test_accounts(self):
        (node,) = self.start()
        key = self.call("add_api_key", body={"name": "ops", "role": "viewer", "expired_at": "2099-01-01T00:00:00Z"})
        self.call("add_api_key", 400, {"name": "ops"})
        ops = Api(node, key["api_key"], key.pop("api_secret"))
        self.assertIn(key, self.call("list_api_keys"))
        self.assertEqual([ops.raw("GET", f"/api/v5/{path}").status for path in ("nodes", "api_key")], [200, 403])
        self.assertEqual(self.call("update_api_key", body={"enable": False}, name="ops"), key | {"enable": False})
        self.assertEqual(ops.raw("GET", "/api/v5/nodes").status, 401)
        self.call("delete_api_key", 204, name="ops")
        self.call("show_api_key", 404, name="ops")
        for name in ("one", "two"):
            node.ctl("mgmt", "insert", name, "same")
        self.assert_refused("DELETE api_key/same", "several")
        self.call("add_dashboard_user", body={"username": "vera", "password": "hush", "description": "QA"})
        self.call("update_dashboard_user", body={"role": "viewer"}, username="vera")
        self.assertIn({"username": "vera", "description": "QA", "role": "viewer"}, self.call("list_dashboard_users"))
        token = self.call("login", body={"username": "vera", "password": "hush"})["token"]
        for status in (204, 401):
            answer = self.api.raw("POST", "/api/v5/logout", {"username": "vera"}, {"Authorization": f"Bearer {token}"})
            self.assertEqual(answer.status, status)
        for name, status in (("admin", 400), ("vera", 204), ("vera", 404)):
            self.call("delete_dashboard_user", status, username=name)
        self.assertNotIn("hush", str(self.api.data("list_audit")))

    def test_traces_and_topic_metrics(self):
        (node,) = self.start()
        trace = {"name": "one", "type": "clientid", "clientid": "c"}
        self.assert_refused("POST trace", "end_at", trace | {"end_at": 1})
        self.assert_has(self.call("add_trace", body=trace | {"end_at": int(time.time()) + 300}), **trace)
        self.call("add_trace", 409, trace)
        self.call("add_topic_metrics", body={"topic": "t/1"})
        node.client("c").publish("t/1", "x", qos=1)
        self.assertEqual(self.call("show_topic_metrics", topic="t/1")["metrics"]["messages.in.count"], 1)
        eventually(lambda: "t/1" in self.call("read_trace", name="one")["items"], "the message is traced")
        self.call("stop_trace", name="one")
        self.assertEqual([one["status"] for one in self.call("list_traces")], ["stopped"])
        for status in (204, 404):
            self.call("delete_trace", status, name="one")
            self.call("delete_topic_metrics", status, topic="t/1")
        self.assertEqual(self.call("list_topic_metrics"), [])
        self.call("clear_slow_subscriptions", 204)
        self.assertEqual(self.column("list_slow_subscriptions", "clientid"), [])

    def test_alarms(self):
        (node,) = self.start(settings={"dashboard.listener.http": "0.0.0.0:0"})
        eventually(lambda: "default_password" in self.column("list_alarms", "name"), "the alarm is raised")
        node.ctl("admins", "passwd", "admin", "another")
        eventually(lambda: "default_password" in self.column("list_alarms", "name", activated="false"), "it is over")
        self.call("clear_alarms", 204)
        self.assertNotIn("default_password", self.column("list_alarms", "name", activated="false"))

    def test_the_requests_of_the_exporter(self):
        exporter = {"User-Agent": "EMQX-Exporter"}
        self.start()
        self.assertEqual(self.api.raw("GET", "/api/v4/nodes", headers=exporter).status, 200)
        variables = {"EMQX_AUTHENTICATION": "[{mechanism = password_based, backend = built_in_database}]"}
        node = self.scene.node(settings={"dashboard.listener.http": "0"}, environment=variables).start()
        self.api = Api(node)
        for headers, expected in ((exporter, 404), ({}, 200)):
            self.assertEqual(self.api.raw("GET", "/api/v4/nodes", headers=headers).status, expected)
        node.ctl("user", "add", "ann", "right")
        node.client("a", version=5, username="ann", password="right")
        node.client("b", version=5, username="ann", password="wrong", expect=0x86)
        status = self.call("authenticator_status", id=BUILT_IN)
        self.assert_has(status["node_metrics"][0]["metrics"], total=2, success=1, failed=1)
        for source in self.call("list_acl_sources")["sources"]:
            self.assertEqual(self.call("acl_source_status", id=source["type"])["status"], "connected")
        self.call("authenticator_status", 404, id="jwt")


if __name__ == "__main__":
    main()
