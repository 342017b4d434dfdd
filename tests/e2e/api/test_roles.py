"""Viewers and administrators: every route, on all nodes, through restarts and back-ups."""

import json
import re

from harness import SceneTest, eventually_equal, main
from rest_api import Api

# Every secret of the scene has this word in it.
MARK = "hush"
SETTINGS = {
    "dashboard.listener.http": "0",
    "management.default_application.secret": "hush-app",
    "dashboard.default_user.password": "hush-admin",
    "auth.user.1.username": "known",
    "auth.user.1.password": "hush-client",
    "cluster.etcd.server": "http://etcd:hush-url@127.0.0.1:1",
    "auth.http.auth_req.url": "http://127.0.0.1:1/auth?key=hush-query",
    "auth.http.auth_req.params": "username=%u,key=hush-parameter",
    "auth.http.auth_req.headers.x-key": "hush-header",
}
# Said once more here, so that a route cannot be opened to viewers unnoticed.
OPEN_BESIDES_GET = {"auth_user", "logout_user", "change_pwd", "explain_delivery", "v5_login", "v5_change_pwd"}
SHUT_GETS = {"list_apps", "lookup_app", "list_exported_data", "download_data", "list_audit", "list_sink_dead_letters"}
SHUT_GETS |= {"v5_download_export"}
OPEN_BESIDES_GET |= {"v5_logout"}
SHUT_GETS |= {"v5_list_api_keys", "v5_show_api_key", "v5_list_exports", "v5_peek_queue", "v5_peek_session"}
SHUT_GETS |= {"v5_read_stream"}


def admin_of(node):
    return Api(node, secret="hush-app")


def log_in(api, username, password):
    token = api.data("auth_user", body={"username": username, "password": password})["token"]
    return {"Authorization": f"Bearer {token}"}


def exported(api):
    return api.data("download_data", filename=api.data("export_data")["filename"])["file"]


def roles(api):
    users = {row["username"]: row["role"] for row in api.data("list_users")}
    return users, {row["app_id"]: row["role"] for row in api.data("list_apps")}


class Roles(SceneTest):
    def test_a_viewer_changes_nothing_and_reads_no_secret_by_any_route(self):
        node = self.scene.node(settings=SETTINGS, cookie="hush-cookie").start()
        admin = admin_of(node)
        admin.data("create_user", body={"username": "vera", "password": "hush-vera", "role": "viewer"})
        admin.data("add_app", body={"app_id": "known", "secret": "hush-key", "role": "viewer"})
        admin.data("add_username", body={"username": "known", "password": "hush-client"})
        node.ctl("trace", "start", "client", "known", "known")
        node.client("known", username="known", password="hush-client")
        node.client("stranger", version=5, username="stranger", password="hush-guess", expect=0x88)
        before = exported(admin)
        viewer = Api(node, "known", "hush-key")
        names = {"node": node.name, "key": "cluster.etcd.server", "name": admin.data("list_traces")[0]["name"]}
        for headers in ({}, log_in(admin, "vera", "hush-vera")):
            for path, methods in viewer.document["paths"].items():
                target = re.sub(r"\{(\w+)\}", lambda found: names.get(found.group(1), "known"), path)
                for method, operation in methods.items():
                    self.check_route(viewer, method.upper(), target, operation, headers)
        self.assertEqual({**exported(admin), "date": ""}, {**before, "date": ""})
        self.assertIn(("vera", "status 403"), [(row["who"], row["result"]) for row in admin.data("list_audit")])

    def test_the_audit_log_names_the_user_of_a_successful_login_only(self):
        node = self.scene.node(settings={"dashboard.listener.http": "0"}).start()
        api = Api(node)
        api.data("create_user", body={"username": "vera", "password": "hush-vera"})
        log_in(api, "vera", "hush-vera")
        api.call("auth_user", body={"username": "vera", "password": "guess"})
        logins = [row for row in api.data("list_audit") if row["action"] == "POST /api/v4/auth"]
        self.assertEqual(sorted((row["who"], row["result"] == "ok") for row in logins), [("", False), ("vera", True)])

    def check_route(self, viewer, method, target, operation, headers):
        name = operation["operationId"].removeprefix("v5_meshmq_")
        is_open = name not in SHUT_GETS if method == "GET" else name in OPEN_BESIDES_GET
        self.assertEqual(operation.get("x-role") != "administrator", is_open, name)
        if name in ("logout_user", "v5_logout"):
            return
        answer = viewer.raw(method, target, None if method == "GET" else {}, headers)
        # The password in the path is not the viewer's own.
        self.assertEqual(answer.status == 403, not is_open or name.endswith("change_pwd"), f"{name}: {answer}")
        self.assertEqual(answer.status == 401, name == "v5_login", name)
        self.assertNotRegex(answer.body, rf"{MARK}|\$argon2|sha256\$", name)

    def test_a_role_counts_at_once_on_all_nodes_and_outlives_passwords_restarts_and_back_ups(self):
        first, second = self.scene.cluster(2, settings=SETTINGS)
        second.ctl("admins", "add", "vera", "one")
        second.ctl("mgmt", "insert", "graphs", "Graphs", "--role=viewer")
        api = admin_of(second)
        vera = log_in(api, "vera", "one")
        self.assertEqual(api.raw("GET", "/api/v4/apps", headers=vera).status, 200)
        eventually_equal(lambda: first.ctl("admins", "role", "vera", "viewer").out, "ok\n", "she is known")
        eventually_equal(lambda: api.raw("GET", "/api/v4/apps", headers=vera).status, 403, "her login lost rights")
        change = {"old_pwd": "one", "new_pwd": "two", "role": "administrator"}
        self.assertEqual(api.raw("PUT", "/api/v4/change_pwd/vera", change, vera).json, {"code": 0})
        api.data("update_user", username="vera", body={"tags": "t"})
        second.ctl("mgmt", "update", "graphs", "true")
        second.kill()
        api = admin_of(second.start())
        expected = ({"admin": "administrator", "vera": "viewer"}, {"admin": "administrator", "graphs": "viewer"})
        self.assertEqual(roles(api), expected)
        self.assertIn("username: vera, tags: t, role: viewer", second.ctl("admins", "list").lines)

        document = exported(api)
        self.assertEqual(document["users"] + document["apps"], [], "a version without roles reads these")
        api.data("delete_user", username="vera")
        second.ctl("mgmt", "role", "graphs", "administrator")
        self.assertEqual(json.loads(second.ctl("--json", "mgmt", "lookup", "graphs").out)["role"], "administrator")
        api.data("import_data", body={"filename": api.data("list_exported_data")[0]["filename"]})
        self.assertEqual(roles(api), expected)

    def test_somebody_keeps_all_rights_and_a_mistyped_role_makes_nobody(self):
        node = self.scene.node(settings=SETTINGS).start()
        api = admin_of(node)
        for words in (["--role"], ["--role", "Viewer"], ["tag", "--role="]):
            self.assertIn("administrator or viewer", str(node.ctl("admins", "add", "eve", "pw", *words, code=1)))
        for role in ("", "root", 1, ["viewer"]):
            body = {"username": "eve", "password": "pw", "app_id": "eve", "role": role}
            for path in ("users", "apps"):
                self.assertEqual(api.raw("POST", f"/api/v4/{path}", body).json["code"], 108)
        self.assertEqual(api.call("update_user", username="admin", body={"role": "viewer"})["code"], 106)
        self.assertEqual(api.call("update_app", appid="admin", body={"role": "viewer"})["code"], 106)
        backup = {"version": "4.3", "viewer_users": [{"username": "admin", "password_hash": "plain$$eA=="}]}
        api.data("upload_data", body={"filename": "b.json", "file": backup})
        self.assertIn("must remain an administrator", api.data("import_data", body={"filename": "b.json"})["notes"][0])
        self.assertEqual(roles(api), ({"admin": "administrator"},) * 2)

        # The configuration names a viewer: only ann has all rights.
        node.ctl("admins", "add", "vera", "pw", "--role", "viewer")
        node.ctl("admins", "add", "ann", "pw")
        node.stop()
        node.settings = {**SETTINGS, "dashboard.default_user.login": "vera"}
        node.start()
        self.assertIn("last administrator", str(node.ctl("admins", "role", "ann", "viewer", code=1)))
        self.assertEqual(api.call("delete_user", username="ann")["code"], 106)
        node.ctl("admins", "role", "vera", "administrator")
        api.data("delete_user", username="ann")


if __name__ == "__main__":
    main()
