"""A change of access counts whom it affects, and names what still grants a withdrawn right."""

from access.test_change_effects import CLOSED, RULES, warnings_of
from access.test_suspension import ANN, ENFORCE, TYPO, wait_suspended
from harness import SceneTest, eventually, main
from rest_api import Api
from support import dynsec

RULE = "username", "ann", "plant/#"


class Counts(SceneTest):
    def test_denied_and_resumed_on_all_nodes(self):
        first, second = self.scene.cluster(2, settings=CLOSED)
        first.ctl("user", "add", "ann", "pw")
        for node in first, second:
            node.client(node.name, **ANN).subscribe("plant/#", "open", qos=1)
        denied = first.ctl("acl", "add", *RULE, "sub", "deny")
        self.assertEqual(denied.out, "ok\n")
        self.assertIn("0 clients and 2 subscriptions are denied", denied.err)
        self.assertEqual(first.ctl("acl", "add", "username", "bob", "t", "sub", "deny").err, "", "only bob's sessions")
        self.assertEqual(first.ctl("acl", "del", *RULE).err, "")
        answer = Api(second).raw("PUT", "/api/v5/authorization/sources/file", {"type": "file", "rules": TYPO})
        self.assertIn("2 subscriptions are denied", warnings_of(answer)[0])
        self.assertIn("2 clients", first.ctl("user", "update", "ann", "new").err)

    def test_resumed_and_unchecked(self):
        node = self.scene.node(settings=ENFORCE).start()
        reader = node.client("reader", **ANN)
        reader.subscribe("plant/#", qos=1)
        node.ctl("acl", "add", *RULE, "sub", "deny")
        wait_suspended(node, 1)
        self.assertIn("1 suspended subscriptions resume", node.ctl("acl", "del", *RULE).err)
        wait_suspended(node, 0)
        reader.disconnect()
        applied = node.ctl("conf", "apply", "auth.http.acl_req.url=http://127.0.0.1:1")
        self.assertIn("1 subscriptions are unchecked", applied.err)

    def test_a_preview_warns_like_the_change(self):
        settings = CLOSED | dynsec.settings(dynsec.write_file(self.scene.directory / "dynsec.json"))
        settings |= {"auth.user.1.username": "backend", "auth.user.1.password": "x", "acl_order": "dynsec"}
        node = self.scene.node(settings=settings).start()
        node.ctl("conf", "acl", "set", RULES)
        for topic in "open/1", "closed", "common":
            node.ctl("acl", "add", "username", "ann", topic, "sub", "allow")
        node.ctl("acl", "add", "_all", "common", "sub", "allow")
        for command, warning in (
            ("user del backend", "is defined by auth.user.1"),
            ("user del ann", "as a client of dynamic security"),
            ("acl del username ann open/1", "acl_file still allows subscribing to open/1"),
            ("acl del username ann common", "a stored rule for all clients still allows"),
            ("acl del username ann closed", "can still allow closed (dynsec)"),
            ("acl del username ann typo", "nothing was deleted"),
            ("acl add username ann t pub deny", "acl_order lets dynsec"),
            ("acl reload", "no file was read"),
            ("conf acl set %nothing", "acl_file has no rules"),
        ):
            with self.subTest(command):
                previewed = node.ctl(*command.split(), "--dry-run").err
                self.assertIn(warning, previewed)
                self.assertNotIn(warning, node.log())
                self.assertEqual(node.ctl(*command.split()).err, previewed)

    def test_a_reload_names_members_with_other_rules(self):
        file = self.scene.directory / "acl.conf"
        file.write_text(RULES)
        first, second = self.scene.cluster(2, settings={"acl_file": file})
        file.write_text(TYPO)
        self.assertIn(f"different rules on {second.name}", first.ctl("acl", "reload").err)
        eventually(lambda: second.ctl("acl", "reload").err == "", "equal rules")


if __name__ == "__main__":
    main()
