"""A marker is planted in every secret key, field, parameter and argument, and searched for in every output."""

import itertools
import json
import os
import re
import subprocess

from harness import BIN, SceneTest, eventually, main
from pki import Authority
from rest_api import Api
from support.findings import bundle_of

MARKER = "c0ffee"  # also valid as a pre-shared key
LOOKS_SECRET = re.compile(r"(password|pwd|secret|cookie|token)$")


def config_keys(*options):
    program = os.environ.get("MESHMQ_CONFIG_KEYS", BIN / "config_keys")
    return subprocess.run([program, *options], capture_output=True, text=True, check=True).stdout


class Secrets(SceneTest):
    def setUp(self):
        super().setUp()
        settings = {"dashboard.listener.http": "127.0.0.1:0", "log.level": "debug", "audit.max_entries": 5000}
        self.node = self.scene.node(settings=settings).start()
        Api(self.node).data("add_app", body={"app_id": "ops", "secret": MARKER})
        self.api = Api(self.node, "ops", MARKER)
        self.api.data("add_app", body={"app_id": "viewer", "secret": MARKER, "role": "viewer"})

    def ctl(self, *words):
        """A refused command is audited too."""
        self.node.ctl(*words, code=None)

    def assert_no_leak(self, *audited):
        outputs = {"audit": self.node.ctl("audit", "list").out}
        viewer = Api(self.node, "viewer", MARKER)
        for path, methods in self.api.document["paths"].items():
            if "get" in methods and "{" not in path:
                outputs[path] = viewer.raw("GET", path).body
        outputs |= bundle_of(self.node)
        self.node.stop()
        outputs["log"] = self.node.log()
        outputs |= {str(path): path.read_text() for path in self.node.directory.rglob("audit*")}
        leaks = [f"{name}: {text[max(found.start() - 150, 0) : found.end()]}"
                 for name, text in outputs.items() for found in re.finditer(MARKER, text)]
        self.assertFalse(leaks, "\n".join(leaks[:20]))
        for text in audited:
            self.assertIn(text, outputs["audit"])

    def test_settings(self):
        keys = {pattern.replace(".**", "").replace("*", "1") for pattern in config_keys("--secrets").split()}
        # A new key that nobody has declared.
        entries = self.api.data("list_configs")
        keys |= {entry["key"] for entry in entries if entry["type"] == "string" and LOOKS_SECRET.search(entry["key"])}
        for key in sorted(keys | {"auth.pgsql.pasword"}):
            self.ctl("conf", "set", f"{key}={MARKER}==")
            self.api.raw("PUT", "/api/v4/configs", {"changes": {key: MARKER}})
        for url in (f"http://u:{MARKER}@127.0.0.1:1/", f"127.0.0.1:1/{MARKER}", f"http://127.0.0.1:1/{MARKER}"):
            self.ctl("conf", "set", f"web.hook.url={url}")
            self.ctl("conf", "set", "resource.chat.type=web_hook", f"resource.chat.url={url}")
        self.node.ctl("conf", "set", "resource.chat.headers=" + json.dumps({"x-key": MARKER}))
        bridge = ("address=127.0.0.1:1", "ssl=on", "psk_identity=site", f"psk={MARKER}")
        self.node.ctl("conf", "set", *(f"bridge.mqtt.b.{line}" for line in bridge))
        self.node.ctl("conf", "set", "auth.mnesia.require_password=on")
        self.assertEqual(self.api.data("get_config", key="auth.mnesia.require_password")["value"], "on")
        self.assert_no_leak("node.cookie=***", "auth.mongo.password=***", "psk_identity=site",
                            "url=http://127.0.0.1:1/***", "require_password=on")

    def test_addresses_of_hook_servers_and_mongodb(self):
        """They have no field for a secret, but people paste URLs that contain one."""
        for address in (f"http://u:{MARKER}@127.0.0.1:1", f"http://127.0.0.1:1/?token={MARKER}"):
            self.ctl("conf", "set", f"exhook.server.hooks.url={address}")
            self.api.raw("POST", "/api/v5/exhooks", {"name": "hooks", "url": address})
        uri = f"mongodb://u:{MARKER}@127.0.0.1:1/db"
        self.ctl("conf", "set", f"auth.mongo.server={uri}")
        self.ctl("resources", "create", "backend_mongo", "-c", json.dumps({"server": uri, "database": "db"}))
        config = {"server": "127.0.0.1:1", "database": "db", "username": "u", "password": MARKER}
        self.ctl("resources", "create", "backend_mongo", "-c", json.dumps(config))
        self.assert_no_leak("exhook.server.hooks.url=", "auth.mongo.server=", '"password":"***')

    def test_arguments(self):
        forms = re.findall(r"^([a-z ]+) <\w+> <\w*Password>", self.node.ctl("help").out, re.MULTILINE)
        self.assertIn("sasl scram add", forms)
        for form, password in itertools.product(forms, (f"{MARKER}==", f"a={MARKER}")):
            self.ctl(*form.split(), "ann", password)
        self.ctl("admins", "add", "bob", "--role", "viewer", MARKER)
        self.ctl("auth", "try", "username=ann", f"password={MARKER}=")
        self.assert_no_leak("username=ann password=***", *(f"{form} ann ***" for form in forms))

    def test_fields(self):
        shapes = self.api.document["components"]["schemas"].values()
        names = {name for shape in shapes for name in shape.get("properties", {}) if LOOKS_SECRET.search(name)}
        body = {name: MARKER for name in names | {"passwrod"}} | {"username": "ann"}
        for path, methods in self.api.document["paths"].items():
            for method, operation in methods.items():
                # An evacuation would end the test.
                if "requestBody" in operation and "/cluster/" not in path:
                    for given in (body, [body]):
                        self.api.raw(method.upper(), re.sub(r"\{\w+\}", "x", path), given)
        self.assert_no_leak('"username":"ann"', '"new_pwd":"***"', "/api/v5/login")

    def test_parameters(self):
        def secrets_of(kind):
            return {name: MARKER for name, param in kind["params"].items() if param["secret"]}

        for kind in self.api.data("list_resource_types"):
            # The unknown parameter has it refused, so that nothing connects to a default address.
            config = secrets_of(kind) | {"unknown": 1}
            self.api.raw("POST", "/api/v4/resources", {"type": kind["name"], "config": config})
            self.ctl("resources", "create", kind["name"], "-c", json.dumps(config))
        for kind in self.api.data("list_actions"):
            actions = [{"name": kind["name"], "params": secrets_of(kind) | {"path": MARKER}}]
            self.api.raw("POST", "/api/v4/rules", {"rawsql": 'SELECT * FROM "t"', "actions": actions})
            self.ctl("rules", "create", 'SELECT * FROM "t"', json.dumps(actions))
        cert, key = Authority(self.scene.directory / "pki").issue("site", "DNS:site")
        combined = {"filename": "site.pem", "file": f"{MARKER}\n{key.read_text()}{cert.read_text()}"}
        config = {"url": f"https://127.0.0.1:1/{MARKER}", "certfile": combined, "keyfile": combined}
        self.api.data("create_resource", body={"id": "http:api", "type": "web_hook", "config": config})
        self.assert_no_leak('"psk":"***', "site.pem")


class Logins(SceneTest):
    def test_another_account_does_not_reset_the_throttle(self):
        api = Api(self.scene.node(settings={"dashboard.listener.http": "127.0.0.1:0"}).start())
        statuses = set()
        for _ in range(12):
            statuses.add(api.raw("POST", "/api/v5/login", {"username": "admin", "password": "typo"}).status)
            api.data("list_nodes")
        self.assertEqual(statuses, {401, 429})

    def test_the_default_password_on_a_network_raises_an_alarm(self):
        local = self.scene.node(settings={"dashboard.listener.http": "127.0.0.1:0"}).start()
        self.assertNotIn("default password", local.ctl("status").out)
        node = self.scene.node(settings={"dashboard.listener.http": "0"}).start()
        self.assertIn("default password", node.ctl("status").out)
        node.wait_text("has the default password")
        self.assertIn("default_password", node.ctl("alarms", "list", "activated").out)
        node.ctl("admins", "passwd", "admin", "another")
        eventually(lambda: "default_password" not in node.ctl("alarms", "list", "activated").out, "the alarm ends")


if __name__ == "__main__":
    main()
