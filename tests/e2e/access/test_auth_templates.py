"""HTTP requests from templates, responses by their `result`, and client attributes."""

import urllib.parse

from harness import main
from support.key_rows import DENIED, OK, UNAVAILABLE
from access.test_built_in_access import connack, login, publishes, rule, subscribes
from support.web_service import BackendTest

ALLOW = 200, {"result": "allow"}
ODD = 'a/b?c&d="e" %u ${password}'


class WithService(BackendTest):
    reply = ALLOW

    def answer(self, _request):
        return self.reply

    def serve(self, keys, **settings):
        own = {"response_format": "result", "auth_req.url": self.url + "/login", **keys}
        uncached = {"auth.cache.ttl": 0, "auth.cache.negative_ttl": 0, "node.workers": 1}
        return self.start({f"auth.http.{key}": value for key, value in own.items()} | uncached | settings)


class Requests(WithService):
    def test_values_are_escaped_for_their_place(self):
        node = self.serve({
            "auth_req.url": self.url + "/users/${username}/login",
            "auth_req.headers.x_client": "id=${clientid}",
            "auth_req.body": '{"who": {"names": ["${username}", "%u"]}, "cn": "${cert_common_name}", "v": 5}',
        })
        login(node, ODD, client_id="c1")
        request = self.service.requests.pop()
        self.assertEqual(request.path, f"/users/{urllib.parse.quote(ODD, safe='')}/login")
        self.assertEqual(request.headers["x_client"], "id=c1")
        self.assertEqual(request.params, {"who": {"names": [ODD, "%u"]}, "cn": "", "v": 5})
        self.assertEqual([connack(node, ".."), connack(node, "ann", client_id="c1 ")], [UNAVAILABLE] * 2)
        self.assertEqual(self.service.requests, [])

    def test_a_get_has_the_body_in_its_query(self):
        node = self.serve({"auth_req.url": self.url + "?u=${username}", "auth_req.method": "get",
                           "auth_req.body": '{"p": "is ${password}", "zone": "${zone}"}'})
        login(node, ODD, "a&b")
        self.assertEqual(self.service.requests[0].params, {"u": ODD, "p": "is a&b", "zone": "external"})

    def test_each_qos_and_retain_flag_has_its_own_cached_result(self):
        denied = "publish 1 true", "subscribe 2 false"
        self.service.answer = lambda asked: (200, {"result": "deny"}) if asked.params.get("how") in denied else ALLOW
        node = self.serve({"acl_req.url": self.url + "/acl",
                           "acl_req.body": '{"topic": "${topic}", "how": "${action} ${qos} ${retain}"}'})
        ann = login(node, "ann")
        for _ in range(2):
            self.assertEqual([publishes(ann, "t", retain) for retain in (False, True)], [True, False])
            self.assertEqual([subscribes(ann, "s", qos) for qos in (1, 2)], [True, False])
        self.assertEqual(len(self.service.asked("/acl")), 4)

    def test_wrong_templates_are_refused(self):
        for key, value, expected in (
            ("url", "http://${username}.localhost/", "not in the host"),
            ("body", '{"a": "${cert_der}"}', "unknown placeholder ${cert_der}"),
            ("body", "a=b", "expected a JSON object"),
        ):
            settings = {"auth.http.auth_req.url": self.url, f"auth.http.auth_req.{key}": value}
            self.assertIn(expected, self.config_errors(settings))


class Responses(WithService):
    def test_only_an_explicit_result_accepts(self):
        node = self.serve({})
        form = {"Content-Type": "application/x-www-form-urlencoded"}
        for expected, replies in {
            OK: [ALLOW, (204,), (200, "result=allow", form)],
            DENIED: [(200, {"result": "deny"}), (200, {"result": "ignore"}), (200, {}), (200, {"ok": False}), (200,),
                     (200, "allow"), (201, ALLOW[1]), (401,), (*ALLOW, {"Content-Type": "text/html"})],
            UNAVAILABLE: [(500,), (200, '{"result": "allo')],
        }.items():
            for self.reply in replies:
                self.assertEqual(connack(node, "ann"), expected, self.reply)

    def test_rules_with_conditions_and_a_superuser(self):
        node = self.serve({}, acl_nomatch="deny")
        self.reply = 200, {"result": "allow", "acl": [
            rule("deny", "publish", "a", retain=True),
            {"permission": "allow", "action": "all", "topics": ["a", "b"], "qos": [1]},
        ]}
        ann = login(node, "ann")
        self.assertEqual([publishes(ann, "a"), publishes(ann, "a", True), publishes(ann, "c")], [True, False, False])
        self.assertEqual([subscribes(ann, "b", qos) for qos in (0, 1)], [False, True])
        self.reply = 200, {"result": "allow", "is_superuser": 1}
        self.assertTrue(publishes(login(node, "chief"), "c"))


class Attributes(WithService):
    def answer(self, request):
        tenant = request.params.get("username", "").partition("@")[2]
        if request.path == "/acl":
            return 200, {"result": "allow" if request.params["tenant"] == "red" else "deny"}
        return 200, {"result": "allow", "client_attrs": {"tenant": tenant}}

    def test_tenants_have_their_own_mountpoints(self):
        node = self.serve({}, **{"zone.external.mountpoint": "${client_attrs.tenant}/", "acl_file": "none"})
        ann, al, bob, nobody = (login(node, name) for name in ("ann@red", "al@red", "bob@blue", "nobody"))
        for client in (al, bob, nobody):
            client.subscribe("#")
        ann.publish("t", "of red", qos=1)
        bob.publish("t", "of blue", qos=1)
        self.assertEqual([al.receive_payloads(1), bob.receive_payloads(1)], [["of red"], ["of blue"]])
        self.assertEqual(nobody.drain(), [])
        self.assertIn("red/#", node.ctl("subscriptions", "list").out)
        self.assertEqual([connack(node, f"eve@{tenant}") for tenant in ("+", "red/sub", "$SYS")], [DENIED] * 3)

    def test_rules_and_later_requests_see_them(self):
        rules = ('{allow, {client_attr, "tenant", {re, "^bl"}}, publish, ["of/${client_attrs.tenant}"]}. '
                 '{deny, {client_attr, "tenant", "red"}, publish, ["locked"]}.')
        node = self.serve({"acl_req.url": self.url + "/acl", "acl_req.body": '{"tenant": "${client_attrs.tenant}"}'},
                          acl_file=rules, acl_order="file, http", acl_order_strict="on")
        ann, bob = login(node, "ann@red"), login(node, "bob@blue")
        self.assertEqual([publishes(ann, topic) for topic in ("t", "locked")], [True, False])
        self.assertEqual([publishes(bob, topic) for topic in ("t", "of/blue", "of/red")], [False, True, False])

    def test_expressions_compute_them_without_a_backend(self):
        node = self.start({"allow_anonymous": "true", "client_attrs.site": "nth(2, tokens(clientid, '-'))",
                           "acl_file": '{allow, all, publish, ["sites/${client_attrs.site}"]}. {deny, all}.'})
        meter = login(node, client_id="meter-north-7")
        self.assertEqual([publishes(meter, f"sites/{site}") for site in ("north", "south")], [True, False])
        self.assertFalse(publishes(login(node, client_id="meter"), "sites/"))
        for expression, expected in (("property.site", "unknown variable property"), ("nht(1)", "nht")):
            self.assertIn(expected, self.config_errors({"client_attrs.site": expression}))


if __name__ == "__main__":
    main()
