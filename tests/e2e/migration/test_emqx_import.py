"""What comes from EMQ X 4 behaves as it did there, or the command fails and names the cause."""

import json
import time

from harness import BIN, main
from rest_api import Api
from access.test_auth_jwt import token
from support.web_service import BAD_PASSWORD, NOT_AUTHORIZED, BackendTest

EMQX_CONF = """allow_anonymous = false
listener.tcp.external = 127.0.0.1:1883
plugins.etc_dir = etc/plugins/
plugins.loaded_file = data/loaded_plugins
"""
SAMPLE_ACL_QUERY = (
    "select allow, ipaddr, username, clientid, access, topic from mqtt_acl"
    " where ipaddr = '%a' or username = '%u' or username = '$all' or clientid = '%c'"
)


class Translation(BackendTest):
    def answer(self, request):
        return (200,) if request.params.get("password", "right") == "right" else (401,)

    def translate(self, plugin, text, conf="acl_nomatch = allow\n", files=None):
        home = self.scene.directory / "emqx"
        own = {"data/loaded_plugins": f"{{emqx_auth_{plugin}, true}}.\n", f"etc/plugins/emqx_auth_{plugin}.conf": text}
        for name, content in {"etc/emqx.conf": EMQX_CONF + conf, **own, **(files or {})}.items():
            (home / name).parent.mkdir(parents=True, exist_ok=True)
            (home / name).write_text(content)
        command = [BIN / "meshmq", "check-config", "--from-emqx", home / "etc/emqx.conf"]
        return self.service.host.run(command, check=False, env=self.scene.environment, cwd=home)

    def start_translated(self, done):
        self.assertEqual(done.returncode, 0, done.stderr)
        self.node = self.scene.node()
        file = self.node.directory / "meshmq.conf"
        file.write_text(done.stdout)
        command = self.node.command()
        self.node.command = lambda: [*command, "--config", file]
        return self.node.start()

    def test_what_loaded_modules_leaves_out_has_no_effect(self):
        conf = "acl_nomatch = deny\nacl_file = etc/acl.conf\nmodules.loaded_file = data/loaded_modules\n"
        conf += "module.subscription.1.topic = forced\n"
        files = {"etc/acl.conf": "{allow, all}.\n"}
        done = self.translate("jwt", "auth.jwt.secret = s\n", conf, files)
        self.assertEqual(done.returncode, 1)
        self.assertIn("modules.loaded_file", done.stderr.splitlines()[0])
        for loaded, code in (("false", NOT_AUTHORIZED), ("true", 0)):
            files["data/loaded_modules"] = f"{{emqx_mod_acl_internal,{loaded}}}.\n{{emqx_mod_subscription,{loaded}}}.\n"
            node = self.start_translated(self.translate("jwt", "auth.jwt.secret = s\n", conf, files))
            client = node.client("c", version=5, username="ann", password=token({}, "s"))
            self.assertEqual(client.try_subscribe("any"), [code])
            self.assertEqual("forced" in node.ctl("subscriptions", "list").out, code == 0)

    def test_http_keys_before_4_3_in_a_file_and_in_variables(self):
        keys = f"auth_req = {self.url}/auth", "auth_req.content_type = json", "header.X-Key = a #1"
        keys += "request.timeout = 7s", "request.retry_times = 3"
        node = self.start_translated(self.translate("http", "".join(f"auth.http.{line}\n" for line in keys)))
        self.assertEqual([self.connack("ann", "right"), self.connack("ann", "wrong")], [0, BAD_PASSWORD])
        headers = self.service.requests[0].headers
        self.assertEqual((headers["content-type"], headers["x-key"]), ("application/json", "a #1"))
        self.assertIn("7s", node.ctl("conf", "get", "auth.http.timeout").out)
        variables = {"EMQX_LOADED_PLUGINS": "emqx_auth_http", "EMQX_AUTH__HTTP__AUTH_REQ": self.url}
        self.node = self.scene.node(environment=variables).start()
        self.assertEqual([self.connack("ann", "right"), self.connack("ann", "wrong")], [0, BAD_PASSWORD])

    def test_secrets_and_claims_stay_whole(self):
        claims = {"cognito:username": "ann", "https://example.org/tenant": "one"}
        lines = "verify_claims = on", "verify_claims.cognito:username = %u"
        lines += r"verify_claims.https://example\.org/tenant = one", "secret = key #1"
        self.start_translated(self.translate("jwt", "".join(f"auth.jwt.{line}\n" for line in lines)))
        self.assertEqual(self.connack("ann", token(claims, "key #1")), 0)
        for wrong in (token(claims, "key"), *(token(claims | {name: "other"}, "key #1") for name in claims)):
            self.assertEqual(self.connack("ann", wrong), NOT_AUTHORIZED)

    def test_a_sample_that_was_left_in_is_named(self):
        http = f"auth.http.auth_req.url = {self.url}\nauth.http.acl_req.url = http://127.0.0.1:80/mqtt/acl\n"
        mysql = f"auth.mysql.server = 127.0.0.1:3306\nauth.mysql.acl_query = {SAMPLE_ACL_QUERY}\n"
        for plugin, text, key in (("http", http, "acl_req.url"), ("mysql", mysql, "acl_query")):
            done = self.translate(plugin, text)
            self.assertEqual(done.returncode, 1)
            self.assertRegex(done.stderr, rf"!!!! .*auth\.{plugin}\.{key} is EMQ X's sample")

    def test_a_key_set_is_not_verified_and_the_translation_says_so(self):
        done = self.translate("jwt", "auth.jwt.jwks = https://localhost/keys\n")
        self.assertIn("\nauth.jwt.ssl.verify = false\n", done.stdout)
        self.assertIn("auth.jwt.ssl.verify", done.stderr)


def export(*bans):
    rows = [{"who": {"clientid": name}, "until": until} for name, until in bans]
    return json.dumps({"version": "4.3", "blacklist": rows}, indent=1)


class Import(BackendTest):
    answer = None

    def setUp(self):
        super().setUp()
        self.start({"management.max_import_size": "64KB"} if "limit" in self.id() else {})
        self.backup = self.node.directory / "data/backup"
        self.backup.mkdir(exist_ok=True)

    def imported(self, text, code=0):
        (self.backup / "x.json").write_text(text)
        return self.node.ctl("data", "import", "x.json", code=code).out

    def bans(self):
        return {row["who"]: row["until"] for row in Api(self.node).data("list_banned")}

    def test_a_path_means_that_file(self):
        (self.backup / "x.json").write_text(export(("wrong", 0)))
        path = self.scene.directory / "x.json"
        self.assertIn(str(path), self.node.ctl("data", "import", path, code=1).out)
        path.write_text(export(("right", 0)))
        self.assertNotEqual(Api(self.node).call("import_data", body={"filename": str(path)})["code"], 0)
        self.node.host.run([*self.node.ctl_command(), "data", "import", "./x.json"], cwd=path.parent)
        self.assertEqual(list(self.bans()), ["right"])

    def test_the_end_of_a_ban_is_read_or_refused(self):
        end = int(time.time()) + 3600
        said = self.imported(export(("text", str(end)), ("decimal", end - 0.5), ("over", "1"), ("odd", "soon")), 1)
        self.assertRegex(said, "row 4: .*until")
        self.assertEqual(self.bans(), {"text": end, "decimal": end})

    def test_broken_json_and_misshapen_sections_are_located(self):
        self.assertIn("line 3: invalid JSON", self.imported('{\n"version": "4.3",\n"blacklist": [}\n}\n', 1))
        self.assertIn("blacklist: ", self.imported('{"version": "4.3", "blacklist": {"who": 1}}', 1))

    def test_a_file_past_the_limit_is_refused(self):
        self.assertIn("management.max_import_size", self.imported(export(("a", 0)) + " " * 65536, 1))
        self.assertEqual(self.bans(), {})


if __name__ == "__main__":
    main()
