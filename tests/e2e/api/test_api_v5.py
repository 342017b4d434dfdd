"""/api/v5, checked against the OpenAPI document. test_rules.py has data integration, test_roles.py all roles."""

import datetime
import hashlib
import json
import subprocess
import time

from support.emqx5_deployment import BAD_PASSWORD, NOT_AUTHORIZED, DeploymentTest
from harness import eventually, eventually_equal, main, wait_running
from pki import Authority
from requirements import need_program
from rest_api import Api
from support.web_service import PORT, WebService

SETTINGS = {"dashboard.listener.http": "0", "management.default_application.secret": "own-secret"}
BUILT_IN = "password_based:built_in_database"
LISTS = "authorization/sources/built_in_database/rules"


def rule(permission, topic, **more):
    return {"topic": topic, "permission": permission, "action": "all"} | more


class V5Test(DeploymentTest):
    def start(self, count=1, settings=None):
        nodes = self.scene.cluster(count, settings=SETTINGS | (settings or {}))
        self.api = Api(nodes[0], secret="own-secret")
        return nodes

    def call(self, name, /, status=200, body=None, **options):
        return self.api.call(f"v5_{name}", body=body, status=status, **options)

    def column(self, name, field, path=None, **query):
        return [row[field] for row in self.call(name, query=query, **path or {})["data"]]

    def assert_refused(self, request, words, body=None, status=400):
        method, path = request.split()
        answer = self.api.raw(method, f"/api/v5/{path}", body)
        self.assertEqual(answer.status, status, f"{request}: {answer}")
        self.assertIn(words, answer.json["message"])

    def metrics(self, **query):
        page = self.call("prometheus_metrics", query=query)
        # Status 3 is about style: EMQX's counters do not end in _total.
        need_program("promtool")
        checked = subprocess.run(["promtool", "check", "metrics"], input=page, capture_output=True, text=True)
        self.assertIn(checked.returncode, (0, 3), checked.stderr)
        samples = (line.rsplit(" ", 1) for line in page.splitlines() if not line.startswith("#"))
        return {name.removeprefix("emqx_"): float(value) for name, value in samples}

    def assert_has(self, actual, **expected):
        self.assertEqual({name: actual.get(name) for name in expected}, expected)


class Cluster(V5Test):
    def setUp(self):
        super().setUp()
        self.here, self.there = self.start(2)
        self.near = self.here.client("a.1", version=5)
        self.far = self.there.client("ab1", version=5, username="joe")
        self.far.subscribe("t/#", qos=1, options=0x04)
        self.near.subscribe("$share/g/s", options=0x08)
        self.there.client("offline", clean=False).disconnect()
        eventually(lambda: not self.call("show_client", clientid="offline")["connected"], "it is offline")

    def test_clients_and_subscriptions(self):
        for query, expected in (
            ({"username": "", "gte_connected_at": "2020-01-01T00:00:00+02:00"}, ["a.1", "ab1", "offline"]),
            ({"lte_created_at": 1600000000}, []),
            ({"like_clientid": "a."}, ["a.1"]),
            ({"like_username": "o"}, ["ab1"]),
            ({"node": self.there.name, "conn_state": "connected"}, ["ab1"]),
        ):
            self.assertEqual(self.column("list_clients", "clientid", **query), expected, query)
        page = self.call("list_clients", query={"page": 2, "limit": 1, "fields": "clientid,node"})
        self.assertEqual(page["data"], [{"clientid": "ab1", "node": self.there.name}])
        self.assertEqual(page["meta"], {"page": 2, "limit": 1, "count": 3, "hasnext": True})
        client = self.call("show_client", clientid="a.1")
        self.assertIsNone(client["username"])
        connected_at = datetime.datetime.fromisoformat(client["connected_at"])
        self.assertAlmostEqual(connected_at.timestamp(), time.time(), delta=1000)
        (subscription,) = self.call("list_client_subscriptions", clientid="ab1")
        self.assert_has(subscription, topic="t/#", qos=1, nl=1, rap=0, node=self.there.name)
        self.assertEqual(self.column("list_subscriptions", "rap", share_group="g"), [1])
        self.assertEqual(self.column("list_subscriptions", "clientid", match_topic="t/1"), ["ab1"])
        for query in ("user=joe", "node=a&node=b", "conn_state=on", "fields=x", "page=0", "gte_created_at=x"):
            self.assert_refused(f"GET clients?{query}", query.partition("=")[0])
        self.call("kick_client", 204, clientid="ab1")
        self.far.wait_closed()
        for name in ("kick_client", "show_client", "list_client_subscriptions"):
            self.assertEqual(self.call(name, 404, clientid="none")["code"], "CLIENTID_NOT_FOUND")

    def test_publishing(self):
        message = {"topic": "t/1", "payload": "x", "qos": 1}
        for wrong in ({"topic": "t/#"}, {"qos": 3}, {"payload": None}, {"payload_encoding": "hex"}, {"retian": True}):
            self.assert_refused("POST publish/bulk", next(iter(wrong)), [message, message | wrong])
        for wrong in ({"response_topic": "+"}, {"user_properties": {"a": "\0"}}, {"content_type": "x" * 65536}):
            self.assert_refused("POST publish", next(iter(wrong)), message | {"properties": wrong})
        self.assert_refused("POST publish", "not valid JSON", "{")
        common = {"response_topic": "r", "content_type": "text/plain"}
        properties = common | {"correlation_data": "c", "user_properties": {"k": "v"}, "message_expiry_interval": 900}
        self.assertRegex(self.call("publish", 200, message | {"properties": properties})["id"], "^[0-9A-F]{32}$")
        received = self.far.receive().properties
        self.assert_has(received, correlation_data=b"c", user=[("k", "v")], **common)
        self.assertLessEqual(received["message_expiry"], 900)
        bulk = [message | {"topic": "s"}, message | {"topic": "kept", "retain": True}]
        self.assertEqual([one.get("reason_code") for one in self.call("publish_bulk", 202, bulk)], [None, 16])
        self.assertEqual(self.near.receive().topic, "s")
        self.near.subscribe("kept")
        self.assertTrue(self.near.receive().retain)

    def test_figures(self):
        self.assert_has(self.call("show_node", node=self.there.name), connections=2, live_connections=1)
        self.call("show_node", 404, node="none@127.0.0.1")
        self.assertEqual(self.call("sessions_count"), 3)
        self.assert_has(self.call("monitor_current"), connections=3, live_connections=2, subscriptions=2, topics=2)
        of_cluster = {"cluster_sessions_count": 3, "cluster_nodes_running": 2, "topics_count": 2}
        self.assert_has(self.metrics(), connections_count=1, cluster_sessions_max=3, **of_cluster)
        sums = self.metrics(mode="all_nodes_aggregated")
        self.assert_has(sums, connections_count=3, live_connections_count=2, authentication_success=3, **of_cluster)
        labelled = {f'authentication_success_anonymous{{node="{self.there.name}"}}': 2}
        self.assert_has(self.metrics(mode="all_nodes_unaggregated"), **labelled, **of_cluster)
        self.assert_refused("GET prometheus/stats?mode=all", "all_nodes_aggregated")

        def rate():
            self.far.publish_all("nobody", ["x"] * 10)
            return self.call("monitor_current")["received_msg_rate"]

        eventually(rate, "the other node's messages count")
        self.there.kill()
        wait_running([self.here], [self.there])
        self.assertEqual([one["node_status"] for one in self.call("list_nodes")], ["running", "stopped"])


class Access(V5Test):
    def test_users_and_their_import(self):
        (node,) = self.start(settings={"allow_anonymous": "false"})
        hashed = {"user_id": "ann", "password_hash": hashlib.sha256(b"shush").hexdigest(), "salt": "s"}
        self.assert_has(self.call("import_users", 200, [hashed], id=BUILT_IN), total=1, success=1)
        node.client("c", username="ann", password="hush")
        path = f"authentication/{BUILT_IN}/import_users?type=plain"
        file = node.directory / "users.csv"
        file.write_text("\ufeffuser_id;password;is_superuser\r\nann;hush2;FALSE\r\nbob;hush3;TRUE\r\n", "utf-8")
        url = f"http://127.0.0.1:{node.ports[self.api.listener]}/api/v5/{path}"
        curl = ["curl", "-s", "--noproxy", "*", "-u", "admin:own-secret", "-F", f"filename=@{file}", url]
        self.assert_has(json.loads(node.host.run(curl).stdout), total=2, success=1, override=1)
        self.assertIn("exactly one part", node.host.run([*curl, "-F", "type=hash"]).stdout)
        self.assert_refused(f"POST {path}", "line 3", "user_id,password\ncy,hush\ndi,\n")
        node.client("c", version=5, username="ann", password="hush", expect=BAD_PASSWORD)
        for query, names in (({}, "ann bob"), ({"is_superuser": "true"}, "bob"), ({"like_user_id": "n"}, "ann")):
            self.assertEqual(self.column("list_users", "user_id", {"id": BUILT_IN}, **query), names.split())
        self.call("update_user", 200, {"is_superuser": True}, id=BUILT_IN, user_id="ann")
        self.assertTrue(self.call("show_user", id=BUILT_IN, user_id="ann")["is_superuser"])
        node.client("c", username="ann", password="hush2")
        self.call("update_user", 404, {"password": "hush"}, id=BUILT_IN, user_id="cy")
        self.call("update_user", 400, {"user_id": "bob"}, id=BUILT_IN, user_id="ann")
        self.call("list_users", 404, id="jwt")
        audit = json.dumps(self.api.data("list_audit"))
        self.assertIn("import_users", audit)
        self.assertNotIn("hush", audit)

    def test_acl_lists(self):
        _, other = self.start(2, {"acl_nomatch": "deny", "acl_list_max_rules": 2})
        own = {"clientid": "c", "rules": [rule("deny", "a/1", qos=[1]), rule("allow", "eq x/#")]}
        for rules, words in (([rule("maybe", "t")], "entry 2"), ([rule("deny", "t")] * 3, "acl_list_max_rules")):
            self.assert_refused(f"POST {LISTS}/clients", words, [own, {"clientid": "d", "rules": rules}])
        self.assert_refused(f"POST {LISTS}/all", "ipaddr", {"rules": [rule("allow", "#", ipaddr="10.0.0.1")]})
        self.call("show_client_acl", 404, name="c")
        self.call("add_client_acls", 204, [own])
        self.call("set_client_acl", 400, own, name="d")
        self.call("set_user_acl", 204, {"username": "u", "rules": [rule("deny", "a/2")]}, name="u")
        self.call("set_common_acl", 204, {"rules": [rule("allow", "a/#")]})
        self.call("clean_acl_cache", 204)
        client = other.client("c", version=5, username="u")
        eventually_equal(lambda: client.try_subscribe("a/3"), [0], "the last list applies")
        self.assert_rights(client, ["a/4"], ["x/#"], ["a/1", "a/2"], ["x/1"])
        self.assertEqual(self.call("list_client_acls")["data"], [own])
        self.assertEqual([self.column("list_user_acls", "username", like_username=part) for part in "ux"], [["u"], []])
        self.call("delete_common_acl", 204)
        self.assertEqual(self.call("show_common_acl"), {"rules": []})

    def test_bans(self):
        (node,) = self.start()
        ban = {"as": "clientid_re", "who": "^bad", "until": "2999-01-01T02:00:00+02:00"}
        self.assert_has(self.call("add_ban", 200, ban), until="2999-01-01T00:00:00.000+00:00", by="admin")
        self.assertEqual(self.call("add_ban", 400, ban)["code"], "ALREADY_EXISTS")
        self.call("add_ban", 200, {"as": "username", "who": "bad"})
        node.client("bad-1", version=5, expect=0x8A)
        self.assertEqual(self.column("list_bans", "who", like_clientid="ba"), ["^bad"])
        self.assertEqual(self.column("list_bans", "who", username="bad"), ["bad"])
        for wrong in ({"until": 5}, {"until": 0}, {"until": "soon"}, {"as": "ip"}, {"reason": "x" * 65536}):
            self.assert_refused("POST banned", next(iter(wrong)), {"as": "username", "who": "u"} | wrong)
        for status in (204, 404):
            self.call("delete_ban", status, **{"as": "clientid_re", "who": "^bad"})

    def test_a_script_can_ask_for_what_is_configured(self):
        http = {"method": "post", "url": "http://127.0.0.1:1/hush", "headers": {"X-Key": "hush"}, "body": {"k": "hush"}}
        jwt = {"mechanism": "jwt", "secret": "hush-jwt", "verify_claims": {"sub": "${username}"}}
        built_in = {"mechanism": "password_based", "backend": "built_in_database"}
        chain = [jwt, built_in, built_in | http | {"backend": "http"}]
        sources = [{"type": "built_in_database"}, http | {"type": "http"}]
        node = self.deploy(None, settings=SETTINGS)
        text = f"authentication = {json.dumps(chain)}\nauthorization.sources = {json.dumps(sources)}\n"
        (node.home / "etc/emqx.conf").write_text(text)
        self.api = Api(node.start(), secret="own-secret")
        self.assertEqual([self.call("add_authenticator", 200, one) for one in chain], self.call("list_authenticators"))
        for one in sources:
            self.call("add_acl_source", 204, one)
        self.assertEqual(self.call("show_authenticator", id="jwt")["secret"], "******")
        settings = self.call("show_acl_settings")
        for same in (settings, {"no_match": "allow", "cache": {"ttl": "60s"}}):
            self.assertEqual(self.call("update_acl_settings", 200, same), settings)
        self.assertNotIn("conf set", node.ctl("conf", "show").out)
        self.assert_refused("PUT authentication/jwt", "audience", jwt | {"audience": "a"}, 501)
        self.call("delete_acl_source", 404, id="redis")
        self.assertNotIn("hush", json.dumps(self.api.data("list_audit")))
        self.api.data("add_app", body={"app_id": "viewer", "secret": "s", "role": "viewer"})
        self.api = Api(node, "viewer", "s")
        self.assertNotIn("hush", json.dumps([self.call("list_authenticators"), self.call("list_acl_sources")]))
        self.call("add_authenticator", 403, jwt)

    def test_an_open_node_does_not_claim_to_authenticate(self):
        (node,) = self.start()
        self.assertEqual(self.call("list_authenticators"), [])
        built_in = {"mechanism": "password_based", "backend": "built_in_database"}
        self.assertEqual([self.call("add_authenticator", 200, built_in)], self.call("list_authenticators"))
        node.client("c", 5, username="unknown", password="x", expect=NOT_AUTHORIZED)
        self.assert_refused("GET configs/dashboard", "/api/v4/configs", status=501)

    def test_any_host_name_works_except_with_the_default_password(self):
        self.api = Api(self.scene.node(settings={"dashboard.listener.http": "0", "prometheus.auth": "on"}).start())
        service = {"Host": "emqx.iot.svc.cluster.local:18083"}

        def ask(method, path, body=None, token=None):
            bearer = {"Authorization": f"Bearer {token}"} if token else {}
            return self.api.raw(method, f"/api/v5/{path}", body, service | bearer)

        login = {"username": "admin", "password": "public"}
        self.assertEqual([ask("POST", "login", login).status, ask("GET", "nodes").status], [403, 401])
        first = self.call("login", 200, login)["token"]
        self.assertRegex(str(ask("GET", "nodes", token=first)), "^403 .*users/admin/change_pwd")
        for old, status in (("wrong", 400), ("public", 204)):
            change = {"old_pwd": old, "new_pwd": "own"}
            self.assertEqual(ask("POST", "users/admin/change_pwd", change, first).status, status)
        self.assertEqual(ask("GET", "nodes", token=first).json["code"], "BAD_TOKEN")
        second = ask("POST", "login", login | {"password": "own"}).json["token"]
        self.assertEqual([ask("GET", path, token=second).status for path in ("nodes", "prometheus/stats")], [200, 200])
        self.call("prometheus_metrics", 401)


class Prometheus(V5Test):
    def test_logins_decisions_and_certificates(self):
        dates = ["-startdate", "20200101000000Z", "-enddate", "21000101000000Z"]
        cert, key = Authority(self.scene.directory / "ca").issue("node", dates=dates)
        tls = {"listener.ssl.safe": "0", "listener.ssl.safe.certfile": cert, "listener.ssl.safe.keyfile": key}
        (node,) = self.start(settings=tls | {"acl_nomatch": "deny"})
        self.call("set_common_acl", 204, {"rules": [rule("allow", "yes/#"), rule("deny", "no/#")]})
        self.call("add_user", 201, {"user_id": "root", "password": "p", "is_superuser": True}, id=BUILT_IN)
        node.client("c", version=5, username="root", password="wrong", expect=BAD_PASSWORD)
        self.assert_rights(node.client("root", version=5, username="root", password="p"), ["no", "a"], ["b", "c"])
        self.assert_rights(node.client("c", version=5), ["yes"], [], ["no", "x", "y"], ["no", "z"])
        node.client("twice", clean=False)
        node.client("twice", clean=False).disconnect()
        closed = 'client_disconnected_reason{listener_type="tcp",listener_name="external",reason="normal"}'
        eventually_equal(lambda: self.metrics().get(closed), 1, "the disconnection is counted")
        metrics = self.metrics()
        decisions = {"allow": 5, "deny": 5, "matched_allow": 1, "matched_deny": 2, "nomatch": 3, "superuser": 4}
        self.assertEqual({name: metrics[f"authorization_{name}"] for name in decisions}, decisions)
        self.assert_has(metrics, client_authorize=10, session_takenover=1)
        self.assert_has(metrics, authentication_success=4, authentication_failure=1)
        self.assertEqual(metrics['cert_expiry_at{listener_type="ssl",listener_name="safe"}'], 4102444800)

    def test_the_acl_cache(self):
        host = self.scene.host(alone=True)
        service = WebService(host, lambda request: (403,))
        service.start()
        self.addCleanup(service.stop)
        url = f"http://127.0.0.1:{PORT}/acl"
        backend = {"auth.http.acl_req.url": url, "acl_cache_ttl": "1h", "auth.cache.negative_ttl": "1h"}
        node = self.scene.node(host, settings=SETTINGS | backend).start()
        self.api = Api(node, secret="own-secret")
        client = node.client("c", version=5)
        self.assertEqual([client.puback_code(topic, "x") for topic in "aabab"], [NOT_AUTHORIZED] * 5)
        self.assert_has(self.metrics(), authorization_cache_hit=3, authorization_cache_miss=2)


if __name__ == "__main__":
    main()
