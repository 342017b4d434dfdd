"""A node serves clients only under the cluster's access policy, and settings report their problems."""

import json

from harness import eventually, eventually_equal, main
from pki import Authority
from support.findings import cleared, findings_of, found
from support.live_access import LiveTest, login_code, may_publish
from support.web_service import NOT_AUTHORIZED, UNAVAILABLE


class ClusterPolicy(LiveTest):
    def test_a_new_member_gets_the_backend_and_the_latest_acl_file(self):
        old, new = self.scene.node().start(), self.scene.node().start()
        rules = self.scene.directory / "acl.conf"
        rules.write_text("{allow, all}.\n")
        old.ctl("conf", "set", f"acl_file={rules}", f"auth.http.auth_req.url={self.url}/right", "--cluster")
        rules.write_text('%% edited # later\n{allow, all, publish, ["open"]}.\n{deny, all}.\n')
        old.ctl("acl", "reload")
        old.wait_log("cluster.acl_copy = .*edited")
        rules.unlink()
        new.ctl("cluster", "join", old.name)
        for restarts in (False, True):
            if restarts:
                old.stop()
                new.stop()
                new.start()
            self.assertEqual(login_code(new, "ann", "wrong"), NOT_AUTHORIZED)
            client = new.client("c", 5, username="ann", password="right")
            self.assertEqual([may_publish(client, topic) for topic in ("open", "closed")], [True, False])

    def test_a_member_that_lacks_a_file_is_closed_until_it_appears(self):
        old, new = self.scene.node().start(), self.scene.node().start()
        key = Authority(self.scene.directory / "ca").cert
        old.ctl("conf", "set", f"auth.jwt.pubkey={key}", "alarm.size_limit=7", "--cluster")
        hidden = key.rename(key.with_suffix(".away"))
        early = new.client("early", 5)
        new.ctl("cluster", "join", old.name)
        self.assertEqual(login_code(new), UNAVAILABLE)
        self.assertRegex(str(new.ctl("status", "ready", code=1)), "auth.jwt.pubkey.*conf set --cluster")
        self.assertIn("access_policy", new.ctl("alarms", "list", "activated").out)
        found(old, "access_policy")
        self.assertEqual(findings_of(old)["access_policy"]["nodes"], [new.name])
        self.assertIn("= 7", new.ctl("conf", "show", "alarm.size_limit").out)
        early.wait_closed()
        hidden.rename(key)
        eventually_equal(lambda: login_code(new), 0, "the node opens")
        new.ctl("status", "ready")
        self.assertNotIn("access_policy", findings_of(old))
        cleared(new, "access_policy")

    def test_an_acl_file_that_is_too_large_to_copy_closes_a_member_without_it(self):
        old, new = self.scene.node().start(), self.scene.node().start()
        rules = self.scene.directory / "acl.conf"
        rules.write_text("%" * 2**19 + "\n{deny, all}.\n")
        old.ctl("conf", "set", f"acl_file={rules}", "--cluster")
        rules.unlink()
        new.ctl("cluster", "join", old.name)
        self.assertEqual(login_code(new), UNAVAILABLE)
        old.ctl("conf", "acl", "set", "{deny, all}.")
        eventually(lambda: login_code(new) == 0, "the node opens")

    def test_an_import_skips_only_the_group_with_the_bad_key(self):
        node = self.scene.node().start()
        settings = {"allow_anonymous": "false", "listener.tcp.more": "1884", "listener.tcp.more.access.1": "deny al"}
        path = self.scene.directory / "export.json"
        path.write_text(json.dumps({"product": "meshmq", "settings": settings}))
        self.assertIn("listener.tcp.more.access.1: skipped", str(node.ctl("data", "import", path, code=1)))
        self.assertEqual(login_code(node), NOT_AUTHORIZED)
        self.assertNotIn("more", node.ctl("listeners").out)

    def test_warnings_reach_the_caller_and_a_failed_start_names_the_source(self):
        node = self.scene.node().start()
        for value in ("true", "false"):
            self.assertIn("no listener uses", node.ctl("conf", "set", f"zone.typo.allow_anonymous={value}").out)
        taken = f"listener.tcp.more={node.address}:1884"
        with node.host.socket() as other:
            other.bind((node.address, 1884))
            other.listen()
            self.assertIn("cannot listen", str(node.ctl("conf", "apply", taken, code=1)))
            self.assertIn("warning: cannot listen", node.ctl("conf", "set", taken).out)
            node.stop()
            self.assertEqual(node.launch().process.wait(60), 1)
        self.assertIn("(listener.tcp.more is set by conf set)", node.log())

    def test_a_backend_that_is_set_key_by_key_waits_until_it_is_enabled(self):
        nodes = self.scene.cluster(2)
        said = nodes[0].ctl("conf", "set", f"auth.http.auth_req.url={self.url}/right", "--cluster").out
        self.assertIn("auth.http.enable=true", said)
        nodes[0].ctl("conf", "set", "auth.http.timeout=30s")
        nodes[0].ctl("conf", "apply", "alarm.size_limit=7")
        self.assertEqual([login_code(node, "ann", "wrong") for node in nodes], [0, 0])
        nodes[0].ctl("conf", "apply", "auth.http.enable=true")
        self.assertEqual([login_code(node, "ann", "wrong") for node in nodes], [NOT_AUTHORIZED] * 2)

    def test_a_member_that_was_away_starts_the_backend(self):
        first, away = self.scene.cluster(2)
        away.stop()
        first.ctl("conf", "set", f"auth.http.auth_req.url={self.url}/right", "--cluster")
        self.assertEqual(login_code(away.start(), "ann", "wrong"), NOT_AUTHORIZED)

    def test_a_precondition_that_fails_lets_nobody_past(self):
        node = self.scene.node(settings={"listener.tcp.external": "0.0.0.0:1883"}).start()
        node.ctl("conf", "apply", f"auth.http.auth_req.url={self.url}/right", "client_attrs.who=username")
        for expression, code in (
            ("str_eq(listener, 'tcp:default')", NOT_AUTHORIZED),
            ("str_eq(listener, 'ssl:default')", 0),
            ("str_eq(client_attrs.who, 'ann')", NOT_AUTHORIZED),
            ("is_jwt(password)", 0),
            ("not(username)", NOT_AUTHORIZED),
        ):
            node.ctl("conf", "set", f"auth.http.precondition={expression}")
            self.assertEqual(login_code(node, "ann", "wrong"), code, expression)
        self.assertIn("unknown variable", str(node.ctl("conf", "set", "auth.http.precondition=usernme", code=1)))


if __name__ == "__main__":
    main()
