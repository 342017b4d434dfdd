"""A join never silently overrides the cluster's access."""

from harness import SceneTest, eventually, eventually_equal, main, wait_running
from rest_api import Api
from support.findings import cleared, found
from support.key_rows import BAD_PASSWORD, OK
from support.live_access import login_code

CLOSED = {"allow_anonymous": "false", "auth.mnesia.password_hash": "sha256", "node.workers": 1}


class Joins(SceneTest):
    def lone_node(self, **passwords):
        node = self.scene.node(settings=CLOSED).start()
        for name, password in passwords.items():
            node.ctl("user", "add", name, password)
        return node

    def assert_password(self, nodes, name, right, wrong):
        for node in nodes:
            eventually_equal(lambda: [login_code(node, name, one) for one in (right, wrong)], [OK, BAD_PASSWORD], name)

    def test_a_lone_node_yields_to_several_members(self):
        nodes = self.scene.cluster(2, settings=CLOSED)
        for name in "ann", "gone":
            nodes[0].ctl("user", "add", name, "production")
        third, fourth = self.lone_node(ann="test", bob="first", gone="test"), self.lone_node(bob="second")
        third.ctl("user", "del", "gone")
        self.assertRegex(third.ctl("cluster", "join", nodes[0].name).err, r"replaced.*\(ann\)\n.*now apply.*\(bob\)")
        fourth.ctl("cluster", "join", nodes[0].name)
        third.kill()
        nodes += [third.start(), fourth]
        wait_running(nodes)
        self.assert_password(nodes, "ann", "production", "test")
        self.assert_password(nodes, "gone", "production", "test")
        self.assert_password(nodes, "bob", "first", "second")
        eventually(lambda: third.ctl("cluster", "verify", code=None).code == 0, "equal tables")

    def test_the_cluster_keeps_its_dashboard_password(self):
        settings = CLOSED | {"dashboard.listener.http": "127.0.0.1:0", "dashboard.default_user.password": "of-the-file"}
        nodes = self.scene.cluster(2, settings=settings)

        def accepted(node):
            logins = ({"username": "admin", "password": one} for one in ("of-the-file", "stored-one", "new-node"))
            return [one["password"] for one in logins if Api(node).raw("POST", "/api/v5/login", one).status == 200]

        for password in "of-the-file", "stored-one":
            nodes.append(new := self.scene.node(settings=settings).start())
            new.ctl("admins", "passwd", "admin", "new-node")
            self.assertRegex(new.ctl("cluster", "join", nodes[0].name).err, r"replaced or deleted.*admin")
            self.assertEqual([accepted(nodes[0]), accepted(new)], [[password]] * 2)
            eventually(lambda: new.ctl("cluster", "verify", code=None).code == 0, "equal tables")
            nodes[0].ctl("admins", "passwd", "admin", "stored-one")

    def test_a_former_member_yields_too(self):
        first, _, third = nodes = self.scene.cluster(3, settings=CLOSED)
        first.ctl("user", "add", "ann", "production")
        third.ctl("cluster", "leave")
        third.ctl("user", "update", "ann", "test")
        third.ctl("user", "add", "bob", "new")
        third.ctl("cluster", "join", first.name)
        self.assert_password(nodes, "ann", "production", "test")
        self.assert_password(nodes, "bob", "new", "test")

    def test_between_two_lone_nodes_the_later_entry_wins_and_is_named(self):
        nodes = self.lone_node(ann="earlier"), self.lone_node(ann="later")
        self.assertRegex(nodes[1].ctl("cluster", "join", nodes[0].name).err, r"now apply.*users: 1 \(ann\)")
        nodes[1].wait_text("After the join")
        self.assert_password(nodes, "ann", "later", "earlier")

    def test_a_bootstrap_file_changes_a_secret_but_enables_no_key(self):
        keys = self.scene.directory / "keys"
        keys.write_text("pipeline:old")
        first = self.scene.node(settings={"management.bootstrap_apps_file": keys}).start()
        first.ctl("mgmt", "update", "pipeline", "false")
        keys.write_text("pipeline:edited")
        second = self.scene.node(settings={"management.bootstrap_apps_file": keys}).start()
        second.ctl("cluster", "join", first.name)
        for node in second, first:
            wanted = {"secret: edited", "status: false"}
            eventually(lambda: wanted <= set(node.ctl("mgmt", "lookup", "pipeline").lines), "the disabled key")
        self.assertIn("management.bootstrap_apps_file", first.ctl("mgmt", "delete", "pipeline").err)

    def test_doctor_reports_files_that_are_open_alone(self):
        nodes = self.scene.cluster(2)
        nodes[0].ctl("conf", "apply", "allow_anonymous=false")
        self.assertIn("allow_anonymous", found(nodes[0], "open_without_data"))
        for node in nodes:
            node.stop()
            node.settings = node.settings | CLOSED
            node.start()
        cleared(nodes[0], "open_without_data")


if __name__ == "__main__":
    main()
