"""Dynamic security: what a cluster adds to mosquitto's behavior, and where commands must not go."""

import json

from harness import SceneTest, eventually, eventually_equal, main, wait_running
from mqtt_client import Message
from rest_api import Api
from support.dynsec import CONTROL, PATTERN, RECEIVE, SEND, Admin, acl, command, everything, settings, write_file
from support.hook_servers import HookTest
from support.live_access import login_code, may_publish
from support.manual_pages import Machine

DENIED, KICKED = 0x87, 0x98
SECRET = "hush-hush"


def creation(name):
    return json.dumps({"commands": [command("createClient", username=name, password=SECRET)]})


def login(node, name, client_id=None, **options):
    return node.open(client_id or name, 5).connect(username=name, password="pw", **options)


class DynsecTest(SceneTest):
    def setUp(self):
        super().setUp()
        self.file = write_file(self.scene.directory / "dynamic-security.json")
        self.settings = settings(self.file)

    def start(self, more=None):
        self.node = self.scene.node(settings=self.settings | (more or {})).start()
        self.admin = Admin(self.node.open("admin", 5))
        return self.node


class Cluster(DynsecTest):
    def test_a_node_that_has_read_the_file_alone_undoes_no_change(self):
        first = self.start()
        self.admin.do("deleteClient", username="ann")
        self.admin.do("setClientPassword", username="bob", password="new")
        other_file = settings(write_file(self.scene.directory / "other.json", ["ann", "eve"]))
        nodes = [first, *(self.scene.node(settings=one).start() for one in (self.settings, other_file))]
        ann = login(nodes[1], "ann")
        for node in nodes[1:]:
            node.ctl("cluster", "join", first.name)
        wait_running(nodes)
        ann.wait_closed()
        self.admin.do("createClient", username="cy", password="pw")
        first.kill()
        first.start()
        logins = ("ann", "pw"), ("eve", "pw"), ("bob", "pw"), ("bob", "new"), ("cy", "pw")
        for node in nodes:
            self.assertEqual([login_code(node, *one) for one in logins], [DENIED] * 3 + [0, 0])

    def test_a_node_with_another_file_and_earlier_changes_adopts_the_file_of_the_cluster(self):
        other_file = settings(write_file(self.scene.directory / "other.json", ["eve"]))
        late, its_peer = self.scene.cluster(2, settings=other_file)
        Admin(late.open("admin", 5)).do("createClient", username="cy", password="pw")
        its_peer.ctl("cluster", "leave")
        its_peer.ctl("cluster", "join", late.name)
        nodes = [self.start(), late]
        self.admin.do("createClient", username="dan", password="pw")
        ann = login(self.node, "ann")
        late.ctl("cluster", "join", self.node.name)
        wait_running(nodes)
        for node in nodes:
            self.assertEqual([login_code(node, name, "pw") for name in ("ann", "cy", "dan", "eve")], [0, 0, 0, DENIED])
        self.assertTrue(may_publish(ann, "room/1"))
        late.wait_text("entries that only the former file has no longer apply")

    def test_a_membership_of_a_deleted_role_is_none_of_its_successor(self):
        one, two = nodes = self.scene.cluster(2, settings=self.settings | {"cluster.suback_wait": "200ms"})
        here, there = (Admin(node.open(node.name, 5)) for node in nodes)
        here.do("createRole", rolename="guest")
        one.host.unplug()
        here.do("deleteRole", rolename="guest")
        here.do("createRole", rolename="guest", acls=everything("vault/#"))
        here.do("addClientRole", username="bob", rolename="guest")
        there.do("addClientRole", username="ann", rolename="guest")
        there.do("createClient", username="last", password="pw")
        one.host.plug()
        eventually(lambda: login_code(one, "last", "pw") == 0, "one has the changes of two")
        eventually(lambda: may_publish(login(two, "bob"), "vault/1"), "two has those of one")
        one.stop()
        for node in one.start(), two:
            self.assertEqual([may_publish(login(node, name), "vault/1") for name in ("ann", "bob")], [False, True])
        there.do("addClientRole", username="ann", rolename="guest")
        self.assertTrue(may_publish(login(two, "ann"), "vault/1"))

    def test_commands_that_another_node_has_routed_are_dropped(self):
        # While the cluster has no such clients, a node with the feature off routes commands as version 0.3 does.
        secured = self.scene.node(settings={"auth.dynsec.enable": "true", "zone.external.enable_acl": "off"}).start()
        unaware = self.scene.node().start()
        unaware.ctl("cluster", "join", secured.name)
        wait_running([secured, unaware])
        watcher, sender = secured.client("watcher", 5), unaware.client("sender", 5)
        watcher.subscribe(CONTROL, f"$share/g/{CONTROL}", "end")
        for qos in range(3):
            sender.publish(CONTROL, creation("eve"), qos)
        sender.publish("end", "x", 1)
        self.assertEqual(watcher.receive().topic, "end")

    def test_changes_reach_the_clients_of_other_nodes(self):
        one, two = self.scene.cluster(2, settings=self.settings)
        admin, watcher = Admin(one.open("admin", 5)), login(two, "admin", "watcher")
        watcher.subscribe("room/#")
        ann = login(two, "ann", will=Message("room/will", "gone", 0, False, False))
        admin.do("modifyRole", rolename="room", textname="only a text")
        admin.do("setDefaultACLAccess", acls=[{"acltype": "publishClientSend", "allow": True}])
        eventually(lambda: may_publish(ann, "hall"), "the default applies without a reconnect")
        admin.do("deleteRole", rolename="room")
        self.assertEqual(ann.wait_closed(), KICKED)
        login(two, "ann").publish("room/after", "x")
        self.assertEqual(watcher.receive().topic, "room/after")

    def test_a_node_with_the_feature_off_routes_no_commands(self):
        self.start()
        off = self.scene.node().start()
        self.assertTrue(may_publish(off.client("alone", 5), CONTROL))
        off.ctl("cluster", "join", self.node.name)
        wait_running([self.node, off])
        self.assertEqual(login(off, "admin", "there").puback_code(CONTROL, creation("eve")), DENIED)

    def test_export_and_import(self):
        self.start()
        self.admin.do("createClient", username="cy", password="c", groups=[{"groupname": "site", "priority": 3}])
        self.admin.do("setAnonymousGroup", groupname="site")
        self.node.ctl("data", "export")
        (exported,) = self.node.directory.rglob("meshmq-export-*.json")
        other = self.scene.node().start()
        self.assertIn("auth.dynsec.enable", other.ctl("data", "import", self.file).out)
        ann = login(other, "ann")
        ann.subscribe("room/#")
        other.ctl("conf", "set", "auth.dynsec.enable=true")
        for topic in "room/secret", "room/1":
            ann.publish(topic, "x", 1)
        self.assertEqual(ann.receive().topic, "room/1")
        other.ctl("data", "import", exported)
        names = "listClients listGroups listRoles getAnonymousGroup getDefaultACLAccess".split()
        state = [command(name, verbose=True) for name in names]
        self.assertEqual(Admin(other.open("admin", 5)).ask(*state), self.admin.ask(*state))
        self.assertEqual(login_code(other, "cy", "c"), 0)


class Observers(HookTest):
    def test_commands_reach_no_hook_trace_or_queue(self):
        server = self.server("message.publish").start()
        node = self.node(server, settings(write_file(self.scene.directory / "dynamic-security.json")))
        node.ctl("queues", "create", "commands", CONTROL)
        node.ctl("trace", "start", "client", "admin", "by-client")
        node.ctl("trace", "start", "topic", "$CONTROL/#", "by-topic")
        admin = Admin(node.open("admin", 5))
        admin.do("createClient", username="cy", password=SECRET)
        admin.client.publish("ordinary", "x", 1)
        topics = [call["message"]["topic"] for call in server.wait_for("OnMessagePublish")]
        self.assertEqual(set(topics) - {CONTROL + "/response"}, {"ordinary"})
        self.assertIn("messages=0,", node.ctl("queues", "list").out)
        node.stop()
        traces = "".join(path.read_text() for path in node.directory.rglob("by-*.log"))
        self.assertIn("ordinary: PUBLISH received", traces)
        self.assertNotIn(f"{CONTROL}: PUBLISH", traces)


class Commands(DynsecTest):
    def test_commands_are_never_routed(self):
        node = self.start(
            {
                "module.rewrite.pub.rule.1": f"old ^old$ {CONTROL}",
                "rule.copy.sql": f'SELECT * FROM "{CONTROL}"',
                "rule.copy.action.1": "republish",
                "rule.copy.action.1.target_topic": "copy",
                "rule.forge.sql": 'SELECT * FROM "forge"',
                "rule.forge.action.1": "republish",
                "rule.forge.action.1.target_topic": CONTROL + "/response",
                "dashboard.listener.http": "127.0.0.1:0",
                "log.level": "debug",
            }
        )
        watcher = login(node, "admin", "watcher")
        watcher.subscribe("$CONTROL/#", "copy", "end")
        sender = login(node, "admin", "sender", will=Message(CONTROL, creation("will"), 1, True, False))
        for topic in f"$delayed/1/{CONTROL}", "old", CONTROL + "/response", CONTROL[:-1] + "2":
            self.assertEqual(sender.puback_code(topic, creation("indirect"), retain=True), DENIED, topic)
        sender.publish("forge", creation("rule"), 1)
        for qos in range(3):
            sender.publish(CONTROL, creation(f"qos{qos}"), qos, retain=True)
        answer = Api(node).raw("POST", "/api/v4/mqtt/publish", {"topic": CONTROL, "payload": SECRET})
        self.assertIn("reserved", answer.body)
        login(node, "admin", "sender").publish("end", "x")
        while (message := watcher.receive()).topic != "end":
            self.assertNotIn(SECRET.encode(), message.payload, message.topic)
        self.assertEqual(self.admin.do("listClients")["clients"], "admin ann bob qos0 qos1 qos2".split())
        self.assertRegex(node.ctl("audit", "list").out, r"admin.*dynsec createClient.*qos2")
        node.stop()
        files = [path for path in node.directory.rglob("*") if path.is_file()]
        self.assertEqual([path for path in files if SECRET.encode() in path.read_bytes()], [])

    def test_only_a_role_and_a_verified_name_allow_commands(self):
        node = self.start()
        node.ctl("user", "add", "local", "pw")
        node.ctl("clientid", "add", "device", "pw")
        self.assertEqual(login(node, "local").try_subscribe(CONTROL + "/response", "room/1"), [DENIED, 0])
        node.ctl("acl", "add", "username", "local", CONTROL, "pub", "allow")
        clients = [login(node, "local"), login(node, "admin", "device"), login(node, "ann"), node.client("nobody", 5)]
        zones = ("bypass_auth_plugins", "true", "false"), ("enable_acl", "off", "on"), ("mountpoint", "m/", "n/")
        for key, value, usual in zones:
            node.ctl("conf", "set", f"zone.external.{key}={value}")
            clients.append(login(node, "admin", key))
            node.ctl("conf", "set", f"zone.external.{key}={usual}")
        self.assertEqual([one.puback_code(CONTROL, creation("eve")) for one in clients], [DENIED] * 7)

    def test_limits(self):
        node = self.start({"mqtt.max_packet_size": "100MB", "dashboard.listener.http": "127.0.0.1:0"})
        self.assertIn("1000 commands", self.admin.raw(json.dumps({"commands": [{}] * 1001}))[0]["error"])
        self.assertIn("8 MB", self.admin.raw(" " * (8 << 20) + "{}")[0]["error"])
        self.admin.do("createRole", rolename="large", acls=[acl(PATTERN, "t")] * 10_000)
        self.admin.do("addClientRole", username="ann", rolename="large")
        self.assertEqual(login_code(node, "ann", "pw"), DENIED)
        node.wait_log("more than 10000 ACL rules")
        self.assertEqual(Api(node).call("v5_get_dynsec")["over_limit"], 3)


class Receiving(DynsecTest):
    def test_groups_need_both_rights(self):
        node = self.start({"acl_filter_delivery": "on"})
        lasting = {"clean": False, "properties": {"session_expiry": 600}}
        self.admin.do("addRoleACL", rolename="room", **acl(PATTERN, "$share/jobs/hall/#"))
        self.admin.do("addRoleACL", rolename="room", **acl(PATTERN, "$share/private/#", False))
        self.assertEqual(login(node, "ann").try_subscribe("$share/g/room/1", "$queue/room/1"), [DENIED] * 2)
        self.admin.do("addRoleACL", rolename="room", **acl(PATTERN, "$share/+/room/#"))
        ann = login(node, "ann", **lasting)
        ann.subscribe("$share/g/room/1", "$share/jobs/hall/1", "room/#", qos=1)
        denied = "$share/g/room/+", "$queue/room/#", "$share/private/room/1", "$share/g/hall/1", "hall/1"
        self.assertEqual(ann.try_subscribe(*denied), [DENIED] * 5)
        ann.disconnect()
        eventually(lambda: "connected=false" in node.ctl("clients", "show", "ann").out, "it is offline")
        for topic in "room/1", "room/2":
            self.admin.client.publish(topic, "queued", 1)
        self.admin.do("addRoleACL", rolename="room", **acl(RECEIVE, "room/1", False, 1))
        self.assertEqual(login(node, "ann", **lasting).receive().topic, "room/2")
        eventually_equal(lambda: str(node.subscriptions()).count("room/1"), 0, "it has left the group")

    def test_a_denied_filter_stays_denied_in_a_group(self):
        node = self.start()
        self.admin.do("setDefaultACLAccess", acls=[{"acltype": "subscribe", "allow": True}])
        self.admin.do("addRoleACL", rolename="room", **acl(PATTERN, "vault/#", False))
        self.admin.do("addRoleACL", rolename="room", **acl(PATTERN, "+/+/cellar", False))
        wanted = "$share/g/vault/1", "$share/g/cellar", "$share/g/hall"
        self.assertEqual(login(node, "ann").try_subscribe(*wanted), [DENIED, DENIED, 0])

    def test_a_review_keeps_the_groups_and_queues_that_were_granted(self):
        node = self.start({"auth.revocation": "enforce"})
        node.ctl("queues", "create", "jobs", "hall/1")
        for one in "$share/jobs/hall/1", "$share/+/room/1":
            self.admin.do("addRoleACL", rolename="room", **acl(PATTERN, one))
        lasting = {"clean": False, "properties": {"session_expiry": 600}}
        login(node, "ann", **lasting).subscribe("$queue/jobs", "$queue/room/1", "$share/g/room/1", "room/2")
        self.admin.do("removeRoleACL", rolename="room", **acl(PATTERN, "room/#"))
        ann = login(node, "ann", **lasting)
        eventually(lambda: "room/2" not in str(node.subscriptions()), "the review has run")
        self.assertEqual([str(node.subscriptions()).count(one) for one in ("room/1", "hall/1")], [2, 1])
        ann.ping()

    def test_placeholders_allow_only_by_the_key(self):
        node = self.start()
        self.admin.do("addRoleACL", rolename="room", **acl(SEND, "home/%u"))
        ann = login(node, "ann")
        self.assertEqual([may_publish(ann, topic) for topic in ("home/ann", "home/%u")], [False, True])
        node.wait_log("role 'room' .* set auth.dynsec.placeholders = true")
        for value, expected in ("true", [True, False]), ("false", [False, True]):
            node.ctl("conf", "set", f"auth.dynsec.placeholders={value}")
            eventually_equal(lambda: [may_publish(ann, one) for one in ("home/ann", "home/%u")], expected, value)

    def test_a_deleted_client_keeps_neither_subscription_nor_will(self):
        node = self.start({"acl_nomatch": "deny"})
        node.ctl("user", "add", "ann", "pw")
        lasting = {"clean": False, "properties": {"session_expiry": 600}}
        login(node, "ann", **lasting).subscribe("room/#")
        will = Message("room/will", "x", 0, False, False, {"will_delay": 500})
        login(node, "ann", "gone", will=will, **lasting).drop()
        eventually(lambda: "connected=false" in node.ctl("clients", "show", "gone").out, "it is offline")
        self.admin.do("deleteClient", username="ann")
        self.assertTrue(login(node, "ann", **lasting).session_present)
        self.assertNotIn("room/#", str(node.subscriptions()))
        self.admin.client.subscribe("room/#")
        # The end of the session would publish the will.
        login(node, "bob", "gone").publish("room/after", "x")
        self.assertEqual(self.admin.client.receive().topic, "room/after")


class Manual(SceneTest):
    def test_the_page(self):
        Machine(self.scene).with_programs().read("docs/secure/dynamic-security.md")


if __name__ == "__main__":
    main()
