"""Authenticators, ACL sources, listeners and hook servers change through the routes of EMQX 5."""

import json

from api.test_api_v5 import SETTINGS
from harness import eventually_equal, main
from rest_api import Api
from support.emqx5_deployment import DeploymentTest
from support.hook_servers import LOGIN, HookTest
from support.live_access import LiveTest, login_code, may_publish, opened
from support.web_service import BAD_PASSWORD, BUSY, NOT_AUTHORIZED

HTTP, BUILT_IN = "password_based:http", "password_based:built_in_database"


class TwoNodes:
    """Changes are made on the first node, and observed on `self.other`."""

    def setUp(self):
        super().setUp()
        self.first, self.other = self.scene.cluster(2, settings={"dashboard.listener.http": "0"})
        self.api = Api(self.first)

    def call(self, operation, status=200, body=None, **path):
        return self.api.call(f"v5_{operation}", body=body, status=status, **path)


class Chains(TwoNodes, LiveTest):
    def test_authenticators(self):
        def codes():
            return [login_code(self.other, "ann", password) for password in ("one", "two")]

        body = {"mechanism": "password_based", "backend": "http", "url": f"{self.url}/v5/one"}
        body |= {"headers": {"x-key": "hush"}, "body": {"password": "${password}"}}
        shown = self.call("add_authenticator", 200, body)
        self.assertEqual(codes(), [0, NOT_AUTHORIZED])
        self.call("add_authenticator", 200, body)
        shown["url"] = f"{self.url}/v5/two"
        self.call("add_authenticator", 409, shown)
        self.call("update_authenticator", 400, shown | {"method": "patch"}, id=HTTP)
        self.call("update_authenticator", 400, shown | {"headers": {"x-other-key": "******"}}, id=HTTP)
        self.assertEqual(codes(), [0, NOT_AUTHORIZED])
        self.call("update_authenticator", 204, shown, id=HTTP)
        self.assertEqual((codes(), self.service.requests[-1].headers["x-key"]), ([NOT_AUTHORIZED, 0], "hush"))
        self.assertIn("accepts 'ann'", self.first.ctl("conf", "test", "auth.http", "username=ann", "password=two").out)
        self.first.ctl("conf", "test", "auth.http", "auth.http.auth_req.url=http://127.0.0.1:1", code=1)
        self.first.ctl("user", "add", "ann", "one")
        self.assertEqual(codes(), [0, BAD_PASSWORD])
        self.call("move_authenticator", 204, id=HTTP, position=f"before:{BUILT_IN}")
        self.assertEqual(codes(), [NOT_AUTHORIZED, 0])
        self.call("update_authenticator", 204, shown | {"enable": False}, id=HTTP)
        self.assertEqual(codes(), [0, BAD_PASSWORD])
        self.call("order_authenticators", 204, [{"id": BUILT_IN}, {"id": HTTP}])
        self.assertEqual([one["enable"] for one in self.call("list_authenticators")], [True, False])
        self.call("delete_authenticator", 204, id=HTTP)
        self.call("show_authenticator", 404, id=HTTP)
        self.assertEqual(login_code(self.other), NOT_AUTHORIZED)
        audit = json.dumps(self.api.data("list_audit"))
        self.assertEqual(("headers.x-key" in audit, "hush" in audit + self.other.log()), (True, False))

    def test_sources_apply_to_connected_clients(self):
        def rights():
            return [topic for topic in ("one", "two") if may_publish(client, topic)]

        client = self.other.client("c", 5)
        http = {"type": "http", "url": f"{self.url}/v5/one", "body": {"topic": "${topic}"}}
        self.call("add_acl_source", 204, http)
        self.assertEqual(rights(), ["one"])
        rules = '%% a comment # too\n{allow, all, publish, ["two"]}.\n{deny, all}.\n'
        self.call("update_acl_source", 400, {"type": "file", "rules": "{deny"}, id="file")
        self.call("update_acl_source", 204, {"type": "file", "rules": rules}, id="file")
        self.assertEqual((self.call("show_acl_source", id="file")["rules"], rights()), (rules, ["one"]))
        self.call("move_acl_source", 204, {"position": "front"}, id="file")
        self.assertEqual(rights(), ["two"])
        self.call("update_acl_source", 204, {"type": "file", "enable": False}, id="file")
        self.assertEqual(rights(), ["one"])
        self.call("delete_acl_source", 204, id="http")
        self.first.ctl("acl", "add", "_all", "one", "pub", "deny")
        eventually_equal(rights, ["two"], "the stored rule")
        self.call("delete_all_acls", 400)
        for enable in (False, True):
            self.call("update_acl_source", 204, {"type": "built_in_database", "enable": enable}, id="built_in_database")
            self.assertEqual(rights(), ["one", "two"])
            self.call("delete_all_acls", 400 if enable else 204)
        self.call("add_acl_source", 204, http | {"url": "http://127.0.0.1:1"})
        client.ping()
        client.start_publish("one", "unchecked", 1)
        self.assertEqual(client.wait_closed(), BUSY)

    def test_a_listener_with_a_rate_limit_follows_its_zone(self):
        self.first.ctl("conf", "apply", "zone.external.allow_anonymous=true")
        self.call("add_named_listener", 200, {"bind": 1885, "messages_rate": "10/s"}, id="tcp:a")
        self.call("update_listener", 200, {"messages_rate": "20/s", "enable_authn": True}, id="tcp:a")
        self.assertEqual(login_code(self.other, port=1885), 0)
        self.call("add_authenticator", 200, {"mechanism": "password_based", "backend": "built_in_database"})
        self.assertEqual(login_code(self.other, "nobody", "x", port=1885), NOT_AUTHORIZED)

    def test_listeners(self):
        bystander = self.other.client("bystander", 5)
        bystander.subscribe("z/#", qos=1)
        self.first.ctl("conf", "apply", "zone.external.allow_anonymous=false")
        body = {"type": "tcp", "name": "z", "bind": "0.0.0.0:1884", "mountpoint": "z/", "enable_authn": False}
        self.assertEqual(self.call("add_listener", 200, body)["number"], 2)
        self.call("add_listener", 400, body | {"name": "same_port"})
        # Its zone would come first after a restart.
        self.call("add_named_listener", 200, {"bind": 1885, "messages_rate": "10/s"}, id="tcp:a")
        self.assertEqual(login_code(self.other, port=1885), NOT_AUTHORIZED)
        client = opened(self.other, 1884).connect()
        self.addCleanup(client.drop)
        changed = self.call("update_listener", 200, {"bind": "1886", "enable_authn": True}, id="tcp:z")
        self.assertEqual(changed["status"]["current_connections"], 1)
        self.assertEqual(login_code(self.other, port=1886), NOT_AUTHORIZED)
        self.assertRaises(OSError, opened, self.other, 1884)
        client.publish("t", "mounted", 1)
        self.assertEqual(bystander.receive_payloads(1), ["mounted"])
        self.assertFalse(self.call("update_listener", 200, {"enable": False}, id="tcp:z")["enable"])
        client.wait_closed()
        self.call("control_listener", id="tcp:z", action="start")
        self.call("delete_listener", 204, id="tcp:a")
        bystander.ping()
        self.other.stop()
        self.assertEqual(login_code(self.other.start(), port=1886), NOT_AUTHORIZED)
        self.assertRaises(OSError, opened, self.other, 1885)


class Hooks(TwoNodes, HookTest):
    def test_hook_servers(self):
        def marks():
            client.publish("t", "", 1)
            return client.receive_payloads(1)[0]

        client = self.other.client("c", 5)
        client.subscribe("t", qos=1)
        servers = {name: self.server("client.authenticate message.publish", mark=name).start() for name in "ab"}
        for name, server in servers.items():
            self.call("add_exhook", 200, {"name": name, "url": server.url, "request_timeout": "60s"})
            self.assertEqual([login_code(self.other, **LOGIN), login_code(self.other, "ann", "x")], [0, NOT_AUTHORIZED])
        self.assertIn("accepts connections", self.first.ctl("conf", "test", "exhook.server.a").out)
        self.assertEqual(marks(), "ab")
        self.call("move_exhook", 204, {"position": "front"}, name="b")
        eventually_equal(marks, "ba", "the new order")
        self.assertEqual(len(servers["a"].seen("OnProviderLoaded")), 2)
        self.call("update_exhook", 200, {"enable": False}, name="b")
        servers["b"].wait_for("OnProviderUnloaded", 2)
        self.assertEqual((marks(), self.call("show_exhook", name="b")["enable"]), ("a", False))
        for seconds in range(61, 66):
            self.call("update_exhook", 200, {"request_timeout": f"{seconds}s", "failed_action": "ignore"}, name="a")
            self.assertEqual((marks(), login_code(self.other, "ann", "x")), ("a", NOT_AUTHORIZED))
        self.assertEqual(servers["a"].seen("OnProviderUnloaded"), [])
        self.call("delete_exhook", 204, name="a")
        self.assertEqual((login_code(self.other, "ann", "x"), marks()), (0, ""))


class FromFiles(DeploymentTest, LiveTest):
    def test_a_backend_of_both_chains_changes_in_one(self):
        http = {"url": f"{self.url}/v5/one", "headers": {"x-key": "hush"}}
        login = http | {"mechanism": "password_based", "backend": "http", "body": {"password": "${password}"}}
        source = http | {"type": "http", "body": {"topic": "${topic}"}}
        node = self.deploy(None, host=self.service.host, settings=SETTINGS)
        text = f"authentication = [{json.dumps(login)}]\nauthorization.sources = [{json.dumps(source)}]\n"
        (node.home / "etc/emqx.conf").write_text(text)
        api = Api(node.start(), secret="own-secret")
        wanted = api.call("v5_show_authenticator", id=HTTP) | {"url": f"{self.url}/v5/two"}
        api.call("v5_update_authenticator", wanted, status=204, id=HTTP)
        self.assertEqual([one["url"] for one in api.call("v5_list_authenticators")], [wanted["url"]])
        self.assertEqual(node.connack("ann", "one"), NOT_AUTHORIZED)
        self.assert_rights(node.login("ann", "two"), publishes=["one"], cannot_publish=["two"])
        self.assertEqual({request.headers["x-key"] for request in self.service.requests}, {"hush"})
        self.assertIn("overrides", node.ctl("conf", "show", "auth_order").out)


if __name__ == "__main__":
    main()
