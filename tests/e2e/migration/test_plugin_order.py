"""A translation consults the plugins of mosquitto 2.1 in mosquitto's order, or closes the listener."""

from harness import SceneTest, main
from migration.test_mosquitto_2_1 import RULES, USERS, translate

DYNSEC = "/lib/mosquitto_dynamic_security.so\nplugin_opt_config_file /dynsec.json\n"
LOAD_DYNSEC, LOAD_USERS, LOAD_RULES = f"plugin_load d {DYNSEC}", f"plugin_load u {USERS}", f"plugin_load r {RULES}"


def listener(*names):
    return "listener 1883\n" + "".join(f"plugin_use {name}\n" for name in names)


class PluginOrder(SceneTest):
    def is_closed(self, text):
        return "access.0 = deny all" in translate(self.scene, text).stdout

    def test_the_order_of_loading_decides(self):
        for load_file, name in ((LOAD_USERS, "u"), (LOAD_RULES, "r")):
            for used in (("d", name), (name, "d")):
                with self.subTest(used):
                    self.assertTrue(self.is_closed(load_file + LOAD_DYNSEC + listener(*used)))
                    self.assertFalse(self.is_closed(LOAD_DYNSEC + load_file + listener(*used)))

    def test_a_plugin_line_takes_its_place_in_that_order(self):
        start = "per_listener_settings true\n"
        self.assertTrue(self.is_closed(f"{start}{LOAD_USERS}listener 1883\nplugin {DYNSEC}plugin_use u\n"))
        self.assertFalse(self.is_closed(f"{start}{LOAD_DYNSEC}listener 1883\nplugin {USERS}plugin_use d\n"))

    def test_a_global_file_precedes_the_plugins_of_a_listener(self):
        for file in ("password_file /users\n", "acl_file /dev/null\n"):
            with self.subTest(file):
                self.assertTrue(self.is_closed(file + LOAD_DYNSEC + listener("d")))
                self.assertTrue(self.is_closed(file + LOAD_DYNSEC + listener("d") + "listener_allow_anonymous false\n"))
                self.assertFalse(self.is_closed(f"{file}global_plugin {DYNSEC}" + listener()))
                self.assertFalse(self.is_closed("per_listener_settings true\n" + LOAD_DYNSEC + listener("d") + file))
        self.assertFalse(self.is_closed("acl_file /dev/null\n" + LOAD_USERS + listener("u")))

    def test_an_option_belongs_to_the_plugin_that_was_named_last(self):
        text = LOAD_USERS + LOAD_RULES + listener("r", "u") + "plugin_opt_password_file /fewer\n"
        self.assertIn("/fewer", translate(self.scene, text).stderr)


if __name__ == "__main__":
    main()
