"""Configurations of mosquitto 2.1, with its bundled plugins."""

import json
import subprocess

from harness import BIN, SceneTest, main
from support import dynsec

USERS = "/lib/mosquitto_password_file.so\nplugin_opt_password_file /users\n"
RULES = "/lib/mosquitto_acl_file.so\nplugin_opt_acl_file /dev/null\n"
OPTIONS = "password_file /users\nacl_file /dev/null\n"
DYNSEC = "plugin /lib/mosquitto_dynamic_security.so\nplugin_opt_config_file {}\n"


def translate(scene, text):
    conf = scene.directory / "mosquitto.conf"
    conf.write_text(text)
    command = [BIN / "meshmq", "check-config", "--from-mosquitto", conf]
    return subprocess.run(command, capture_output=True, text=True, check=False)


class Translation(SceneTest):
    def test_plugins_mean_what_the_options_meant(self):
        harmless = "plugin /lib/mosquitto_persist_sqlite.so\nglobal_plugin /lib/mosquitto_sparkplug_aware.so\n"
        for new, old in (
            (f"listener 1883\nplugin {USERS}global_plugin {RULES}{harmless}", "listener 1883\n" + OPTIONS),
            (f"global_plugin {USERS}plugin_load r {RULES}listener 1883\nplugin_use r\n", "listener 1883\n" + OPTIONS),
            (f"plugin_load u {USERS}plugin_load r {RULES}listener 1\nplugin_use u\nplugin_use r\nlistener 2\n"
             "listener 3\nlistener_allow_anonymous true\n",
             f"per_listener_settings true\nlistener 1\n{OPTIONS}listener 2\nlistener 3\nallow_anonymous true\n"),
            ("listener 1883\nlistener 9883\nprotocol http_api\nhttp_dir /pages\n", "listener 1883\n"),
        ):
            with self.subTest(new):
                done = translate(self.scene, new)
                # This option only marks the file as one of 2.1.
                expected = translate(self.scene, old + "packet_buffer_size 4096\n").stdout
                self.assertEqual((done.returncode, done.stdout), (0, expected), done.stderr)
        self.assertIn("expiry_interval = 90s", translate(self.scene, "persistent_client_expiration 90s\n").stdout)

    def test_what_would_grant_more_is_refused(self):
        for text in (f"plugin {RULES}" + DYNSEC.format("/d"), f"plugin {USERS}password_file /other\n",
                     "plugin /lib/mosquitto_acl_file.so\n"):
            done = translate(self.scene, "listener 1883\nallow_anonymous true\n" + text)
            self.assertIn("access.0 = deny all", done.stdout)
            self.assertIn("only such file", done.stderr)

    def test_dynamic_security(self):
        file = dynsec.write_file(self.scene.directory / "dynsec.json")
        self.assertNotIn("strict_wildcards", translate(self.scene, DYNSEC.format(file)).stdout)
        file.write_text(json.dumps(json.loads(file.read_text()) | {"changeIndex": 1}))
        self.assertIn("strict_wildcards = true", translate(self.scene, DYNSEC.format(file)).stdout)
        node = self.scene.node(settings=dynsec.settings(file)).start()
        admin = dynsec.Admin(node.open("admin", 5))
        node.wait_text("auth.dynsec.strict_wildcards = true")
        before = admin.do("getDetails")
        self.assertEqual([before[f"{kind}Count"] for kind in ("client", "group", "role")], [3, 1, 2])
        admin.do("createRole", rolename="new")
        self.assertNotEqual(admin.do("getDetails")["changeIndex"], before["changeIndex"])
        node.ctl("conf", "set", "auth.dynsec.strict_wildcards=true")
        client = node.client("strict", 5, username="admin", password="pw")
        self.assertEqual(list(client.try_subscribe("#", "a/+", "$other/#", "$SYS/#")), [0, 0, 0, 0x87])


if __name__ == "__main__":
    main()
