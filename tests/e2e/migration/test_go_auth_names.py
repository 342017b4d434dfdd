"""As in mosquitto 2.1, go-auth gives no rights to a client whose names contain a slash."""

from harness import SceneTest, eventually, main
from migration.test_go_auth import HASH, login
from migration.test_mosquitto_2_1 import translate
from support import beside_mosquitto
from support.live_access import may_publish


class Names(SceneTest):
    def start(self, anonymous_option):
        users, rules = self.scene.directory / "users", self.scene.directory / "acl"
        users.write_text(f"ann:{HASH}\n")
        rules.write_text("pattern readwrite dev/%c/#\n")
        done = translate(self.scene, f"listener 1883 0.0.0.0\n{anonymous_option} false\n"
                         "auth_plugin /mosquitto/go-auth.so\nauth_opt_backends files\n"
                         f"auth_opt_files_password_path {users}\nauth_opt_files_acl_path {rules}\n")
        self.notes = done.stderr
        return beside_mosquitto.SideBySide.start(self, self.scene.host(), done.stdout)

    def test_a_file_of_2_1_denies_them(self):
        node = self.start("listener_allow_anonymous")
        self.assertTrue(may_publish(login(node, "ann", "k"), "dev/k/z/x"))
        self.assertFalse(may_publish(login(node, "ann", "k/z"), "dev/k/z/x"))

    def test_the_key_denies_them_while_they_are_connected(self):
        node = self.start("allow_anonymous")
        self.assertIn("set acl_strict_patterns = on", self.notes)
        nested = login(node, "ann", "k/z")
        self.assertTrue(may_publish(nested, "dev/k/z/x"))
        node.ctl("conf", "set", "acl_strict_patterns=on")
        eventually(lambda: not may_publish(nested, "dev/k/z/x"), "the denial")


if __name__ == "__main__":
    main()
