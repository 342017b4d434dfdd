"""Stored ACL rules, ordered ACL lists and user imports through /api/v4."""

import base64
import hashlib
import json

from harness import SceneTest, eventually_equal, main
from support.key_rows import BAD_PASSWORD
from rest_api import Api

SETTINGS = {"dashboard.listener.http": "0", "acl_nomatch": "deny", "node.workers": 1}
NAME = "zoë/?#%2F +"


def publishes(client, topic):
    return client.puback_code(topic, "x", False) < 0x80


def upload(content, **options):
    return {"file": base64.b64encode(content).decode(), **options}


class WithApi(SceneTest):
    def setUp(self):
        super().setUp()
        self.node = self.scene.node(settings=SETTINGS).start()
        self.api = Api(self.node)

    def assert_refused(self, why, method, target, body=None):
        answer = self.api.raw(method, f"/api/v4/{target}", body).json
        self.assertNotEqual(answer["code"], 0, body)
        self.assertIn(why, answer["message"])


class Acl(WithApi):
    def test_single_rules_apply_to_connected_clients(self):
        api, client = self.api, self.node.client(NAME, version=5, username=NAME)
        for kind in ("clientid", "username", "all"):
            who = {} if kind == "all" else {kind: NAME}
            rule = {**who, "topic": "a/+/#", "action": "pub", "access": "allow"}
            shown = rule if who else {"all": "$all", **rule}
            self.assertEqual(api.data("add_acl", body=rule), {**shown, "result": "ok"})
            eventually_equal(lambda: publishes(client, "a/b"), True, "the rule applies")
            page = {"code": 0, "data": [shown], "meta": {"page": 1, "limit": 5, "count": 1}}
            self.assertEqual(api.call(f"list_acl_{kind}", query={"_limit": 5}), page)
            if who:
                self.assertEqual(api.data(f"lookup_acl_{kind}", **who), [shown])
                self.assertEqual(api.data(f"lookup_acl_{kind}", **{kind: "zo"}), [])
                found = [api.data(f"list_acl_{kind}", query={f"_like_{kind}": part}) for part in ("/?", "x")]
                self.assertEqual(found, [[shown], []])
            api.data(f"delete_acl_{kind}", topic="a/+/#", **who)
            eventually_equal(lambda: publishes(client, "a/b"), False, "the rule is gone")
        self.assertIn(("POST /api/v4/acl", "ok"), [(row["action"], row["result"]) for row in api.data("list_audit")])

    def test_later_rules_take_precedence(self):
        allow = {"username": "ann", "action": "pub", "access": "allow"}
        batch = [{**allow, "topic": topic} for topic in (*map(str, range(2000)), "#")]
        answer = self.api.raw("POST", "/api/v4/acl", [*batch, {**allow, "topic": "x", "access": "deny"}]).json
        self.assertEqual(answer["data"][1], {**allow, "topic": "#", "result": "ok"})
        self.api.data("add_acl", body=[{**allow, "topic": "y", "access": "deny"}])
        client = self.node.client("c", version=5, username="ann")
        self.assertEqual([publishes(client, topic) for topic in "xyz"], [False, False, True])
        page = self.api.data("list_acl_username", query={"_page": 2, "_limit": 2})
        self.assertEqual([row["topic"] for row in page], ["#", "1999"])

    def test_a_mistake_stores_nothing(self):
        rule = {"topic": "#", "action": "pub", "access": "allow"}
        for mistake, why in (
            ({"user": "ann"}, "unknown parameter 'user'"),
            ({"username": ""}, "the name must be"),
            ({"username": None}, "username must be a string"),
            ({"username": "a", "clientid": "b"}, "give only one"),
            ({"all": False}, "all must be"),
            ({"topic": "a/#/b"}, "valid topic filter"),
            ({"topic": "${nobody}"}, "${nobody}"),
            ({"action": "read"}, "pub, sub or pubsub"),
            ({"access": "Allow"}, "allow or deny"),
        ):
            self.assert_refused(why, "POST", "acl", rule | mistake)
            self.assert_refused("rule 2: ", "POST", "acl", [rule, rule | mistake])
        self.assert_refused("unknown parameter 'username'", "POST", "acl?username=ann", rule)
        self.assert_refused("unknown parameter 'action'", "DELETE", "acl/$all/topic/a?action=pub")
        self.assertEqual(self.node.ctl("acl", "list").out, "")

    def test_ordered_lists(self):
        api, client = self.api, self.node.client(NAME, version=5, username=NAME)
        rules = [
            {"permission": "deny", "action": "publish", "topic": "a/b", "qos": [1], "retain": False},
            {"permission": "allow", "action": "all", "topic": "a/#"},
        ]
        for kind, name in (("clientid", NAME), ("username", NAME), ("all", "$all")):
            api.data("add_acl_list", body={kind: name, "rules": rules})
            eventually_equal(lambda: (publishes(client, "a/c"), publishes(client, "a/b")), (True, False), "in order")
            self.assert_refused("already exists", "POST", "acl_lists", {kind: name, "rules": rules[1:]})
            self.assert_refused("rules is missing", "PUT", "acl_lists", {kind: name})
            self.assert_refused("rule 1: qos", "PUT", "acl_lists", {kind: name, "rules": [rules[1] | {"qos": []}]})
            self.assertEqual(api.data(f"list_acl_lists_{kind}"), [{kind: name, "rules": rules}])
            api.data("set_acl_list", body={kind: name, "rules": rules[::-1]})
            eventually_equal(lambda: publishes(client, "a/b"), True, "the new order applies")
            api.data("set_acl_list", body={kind: name, "rules": []})
            self.assertEqual(api.data(f"list_acl_lists_{kind}"), [])


class UserImport(WithApi):
    def test_files_as_windows_and_spreadsheets_save_them(self):
        sheet = 'User_ID;password\r\n;\r\nzoë;"a;""b"\r\n\r\n'
        listed = json.dumps([{"user_id": "zoë", "password": 'a;"b'}])
        self.api.data("add_username", body={"username": "zoë", "password": "old"})
        self.assertEqual(self.api.data("import_username", body=upload(sheet.encode()))["skipped"], 1)
        self.node.client("c", username="zoë", password="old")
        for content in (text.encode(encoding) for text in (sheet, listed) for encoding in ("utf-8-sig", "utf-16")):
            report = self.api.data("import_username", body=upload(content, overwrite=True))
            self.assertEqual(report, {"added": 0, "replaced": 1, "skipped": 0, "remark": ""})
            self.node.client("c", username="zoë", password='a;"b')
        details = [row["detail"] for row in self.api.data("list_audit") if row["action"].endswith("/import")]
        self.assertRegex("".join(details), r"^(\d+ bytes){5}$")

    def test_hashes_for_client_ids(self):
        content = f"user_id,password_hash,salt\nimport,{hashlib.sha512(b'NaClpw').hexdigest()},NaCl".encode()
        self.api.data("import_clientid", body=upload(content, type="hash", hash_format="salt,sha512"))
        self.assertEqual(self.api.data("lookup_clientid", clientid="import"), {"clientid": "import"})
        self.node.client("import", version=5, password="pw")
        self.node.client("import", version=5, password="other", expect=BAD_PASSWORD)

    def test_a_mistake_imports_nobody(self):
        good = b"user_id,password\nann,pw\n"
        for body, why in (
            (upload(good + b"bob,\n"), "line 3: password is missing"),
            (upload(good + "zoë,pw".encode("cp1252")), "line 3: not UTF-8"),
            (upload(good, type="md5"), "plain or hash"),
            (upload(good, hash_format="md5"), "requires the type hash"),
            (upload(good, type="hash", hash_format="crc"), "hash_format: expected"),
            (upload(good, replace=True), "unknown parameter 'replace'"),
            ({"file": good.decode()}, "base64"),
        ):
            self.assert_refused(why, "POST", "auth_username/import", body)
        self.assertEqual(self.api.data("list_username"), [])


if __name__ == "__main__":
    main()
