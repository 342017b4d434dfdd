"""Login tokens in a cluster, and names and lengths that the command line and the API treat alike."""

from harness import SceneTest, eventually_equal, main
from rest_api import Api

SETTINGS = {"dashboard.listener.http": "0", "management.default_application.secret": "own-secret"}


def api_of(node):
    return Api(node, secret="own-secret")


def log_in(api, password):
    token = api.data("auth_user", body={"username": "vera", "password": password})["token"]
    return {"Authorization": f"Bearer {token}"}


class Logins(SceneTest):
    def expect(self, apis, login, status):
        for api in apis:
            eventually_equal(lambda: api.raw("GET", "/api/v5/nodes", headers=login).status, status, api.node.name)

    def test_a_token_is_valid_and_revoked_on_every_node(self):
        first, second = self.scene.cluster(2, settings=SETTINGS)
        both = here, there = api_of(first), api_of(second)
        first.ctl("admins", "add", "vera", "one")
        ended, lasting = log_in(here, "one"), log_in(here, "one")
        self.expect(both, ended, 200)
        self.expect(both, lasting, 200)
        first.stop()
        self.assertEqual(there.raw("DELETE", "/api/v4/auth", headers=ended).status, 200)
        first.start()
        self.expect(both, ended, 401)
        self.expect(both, lasting, 200)
        second.ctl("admins", "passwd", "vera", "two")
        self.expect(both, lasting, 401)


class Input(SceneTest):
    def setUp(self):
        super().setUp()
        self.node = self.scene.node(settings=SETTINGS).start()
        self.api = api_of(self.node)

    def test_text_that_no_row_can_hold_is_refused(self):
        long = "x" * 65536
        for route, body in (
            ("add_app", {"app_id": "a", "name": long}),
            ("add_app", {"app_id": "a", "secret": long}),
            ("create_user", {"username": "u", "password": "p", "tags": long}),
        ):
            self.assertIn("65535 bytes", str(self.api.call(route, body=body))[:200], route)
        for words in (
            ("mgmt", "insert", "a", long),
            ("admins", "add", "u", "p", long),
            ("acl", "add", "username", long, "t", "pub", "allow"),
        ):
            self.assertIn("65535 bytes", self.node.ctl(*words, code=1).out, words[0])
        self.assertEqual((len(self.api.data("list_apps")), len(self.api.data("list_users"))), (1, 1))

    def test_a_path_can_name_a_client_of_dots(self):
        clients = {level: self.node.client(name) for level, name in ((";..", ".."), (";.", "."), ("%3B..", ";.."))}
        for level, client in clients.items():
            client.ping()
            self.assertEqual(self.api.raw("DELETE", f"/api/v4/clients/{level}").json["code"], 0)
            client.wait_closed()


if __name__ == "__main__":
    main()
