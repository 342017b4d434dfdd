"""The built-in database and the ACL file: bootstrap files, imported hashes, superusers, ACL lists, QoS and retain."""

import base64
import hashlib
import itertools
import json

from harness import SceneTest, eventually_equal, main, wait_running
from support.key_rows import BAD_PASSWORD, BANNED, DENIED, OK
from mqtt_client import Message
from rest_api import Api

CLIENT_IDS = (f"client-{number}" for number in itertools.count())
# Of the password `U*U`, from the test vectors of crypt_blowfish.
BCRYPT = "$2a$05$CCCCCCCCCCCCCCCCCCCCC.E5YPO9kmyuRGyh0XouQYb4YMJKvyOeW"
CLOSED_NODE = {"allow_anonymous": "false", "acl_nomatch": "deny", "node.workers": 1}


def begin(node, username=None, password="pw", client_id=None, **options):
    client = node.open(client_id or next(CLIENT_IDS), version=5)
    client.start_connect(username=username, password=password, **options)
    return client


def connack(node, *login, **options):
    return begin(node, *login, **options).wait_connack()


def login(node, *login, **options):
    return begin(node, *login, **options).connected()


def publishes(client, topic, retain=False):
    return client.puback_code(topic, "x", retain) < 0x80


def subscribes(client, topic, qos=0):
    return client.try_subscribe(topic, qos=qos)[0] < 0x80


def rule(permission, action, topic, **conditions):
    return {"permission": permission, "action": action, "topic": topic, **conditions}


class WithFiles(SceneTest):
    def file(self, content, name="file"):
        path = self.scene.directory / name
        path.write_bytes(content if isinstance(content, bytes) else content.encode())
        return path

    def node(self, settings):
        return self.scene.node(settings=CLOSED_NODE | settings).start()

    def with_users(self, *names, **settings):
        lines = [f"{name},pw,{name == 'chief'}" for name in names]
        users = self.file("\n".join(["user_id,password,is_superuser", *lines]), "users.csv")
        return self.node({"auth.mnesia.bootstrap_file": users, "auth.mnesia.password_hash": "sha256", **settings})

    def refusal(self, settings):
        node = self.scene.node()
        words = [word for key, value in settings.items() for word in ("--set", f"{key}={value}")]
        done = node.host.run([node.programs / "meshmq", "check-config", *words], check=False)
        self.assertNotEqual(done.returncode, 0)
        return done.stdout + done.stderr


class Bootstrap(WithFiles):
    def test_files_as_editors_and_spreadsheets_save_them(self):
        excel = 'sep=;\r\nUser_ID;password;is_superuser\r\n;;\r\nzoë;"a;""b";FALSE\r\n\r\nchief;pw;TRUE;;\r\n'
        listed = json.dumps([{"user_id": "zoë", "password": 'a;"b'},
                             {"user_id": "chief", "password": "pw", "is_superuser": True}])
        for content in (excel.encode("utf-8-sig"), excel.encode("utf-16"), listed.encode("utf-8-sig")):
            node = self.node({"auth.mnesia.bootstrap_file": self.file(content)})
            self.assertEqual([connack(node, "zoë", password) for password in ('a;"b', "a")], [OK, BAD_PASSWORD])
            self.assertEqual(node.ctl("user", "list", "superusers").lines, ["chief"])
            node.stop()

    def test_a_bad_file_is_named_with_its_line_and_without_its_passwords(self):
        users, keys, bans = "auth.mnesia.bootstrap_file", "management.bootstrap_apps_file", "banned.bootstrap_file"
        for key, content, expected in (
            (users, "ann,hunter2\n", "the first row must name the columns"),
            (users, "user_id,password\n\nann,hunter2,x\n", "line 3: more cells"),
            (users, 'user_id,password\nann,"hunter2\n', "line 2: a quote is not closed"),
            (users, "user_id,password,is_superuser\nann,hunter2,WAHR\n", "line 2: is_superuser must be"),
            (users, "user_id,password_hash\nann,hunter2\n", "line 2: password is missing"),
            (users, "user_id,password\nzoë,hunter2\n".encode("latin-1"), "line 2: not UTF-8"),
            (users, '[\n{"user_id": "ann" "password": "hunter2"}]', "line 2: invalid JSON"),
            (users, '[{"password": "hunter2"}]', "entry 1: user_id must be"),
            (users, "Our users\nuser_id,password\n", "line 2: more cells than the first row has; remove any title"),
            (users, '// users\n[{"user_id": "ann"}]', "line 1: invalid JSON"),
            (keys, "# keys\nhunter2\n", "line 2: expected id:secret"),
            (keys, "app:hunter2:owner\n", "line 1: role must be"),
            (bans, "as,who\nclientid_re,(\n", "line 2: who is not a valid regular expression"),
            (bans, "as,who,until\nclientid,a,2031-02-30T00:00:00Z\n", "line 2: at and until must be"),
        ):
            said = self.refusal({key: self.file(content)})
            self.assertIn(f"{key}: {self.scene.directory}/file: {expected}", said)
            self.assertNotIn("hunter2", said)
        self.assertIn("cannot read", self.refusal({bans: self.scene.directory / "missing"}))
        self.assertIn("auth.mnesia.import_hash: expected", self.refusal({"auth.mnesia.import_hash": "sha3"}))

    def test_imported_hashes_survive_an_export(self):
        hashes = {
            "md5,salt": hashlib.md5(b"U*Unacl").hexdigest().upper(),
            "salt,sha512": hashlib.sha512(b"naclU*U").hexdigest(),
            "sha": hashlib.sha1(b"U*U").hexdigest(),
            "salt,plain": "naclU*U",
            "pbkdf2,sha256,64,20": hashlib.pbkdf2_hmac("sha256", b"U*U", b"nacl", 64, 20).hex(),
            "bcrypt": BCRYPT,
        }
        node = self.scene.node()
        for number, (scheme, text) in enumerate(hashes.items()):
            users = self.file(f"user_id,password_hash,salt,is_superuser\nu{number},{text},nacl,{number == 0}")
            node.settings = {"auth.mnesia.bootstrap_file": users, "auth.mnesia.bootstrap_type": "hash",
                             "auth.mnesia.import_hash": scheme, "node.workers": 1}
            node.start()
            if number < len(hashes) - 1:
                node.stop()
        node.ctl("acl", "set", "username", "u1", json.dumps([rule("allow", "all", "eq a/#", qos=[1], retain=False)]))
        node.ctl("banned", "add", "username_re", "^evil", "0")
        node.ctl("data", "export")
        other = self.node({})
        other.ctl("data", "import", next((node.directory / "data").rglob("meshmq-export-*.json")))
        for number, scheme in enumerate(hashes):
            self.assertEqual([connack(other, f"u{number}", word) for word in ("U*U", "x")], [OK, BAD_PASSWORD], scheme)
        self.assertEqual(other.ctl("user", "list", "superusers").lines, ["u0"])
        self.assertEqual(other.ctl("acl", "lists").lines, ["username u1:", "  allow qos 1 not retained eq 'a/#'"])
        self.assertEqual(connack(other, "evil-1"), BANNED)

    def test_it_overwrites_nobody_also_if_a_new_node_joins(self):
        first = self.with_users("ann", "bob")
        first.ctl("user", "update", "ann", "new")
        first.stop()
        first.start()
        second = self.with_users("ann", "bob")
        second.ctl("cluster", "join", first.name)
        wait_running([first, second])
        for node in (second, first):
            eventually_equal(lambda: [connack(node, "ann", word) for word in ("new", "pw")], [OK, BAD_PASSWORD], "ann")
            self.assertEqual(node.ctl("user", "list").lines, ["ann", "bob"])

    def test_many_passwords_get_a_fast_hash(self):
        users = self.file("user_id,password\n" + "".join(f"u{n},p{n}\n" for n in range(3000)))
        node = self.node({"auth.mnesia.bootstrap_file": users})
        self.assertEqual([connack(node, "u2999", word) for word in ("p2999", "p1")], [OK, BAD_PASSWORD])
        node.wait_log("3000 passwords are more than auth.mnesia.bulk_threshold")

    def test_a_running_node_imports_all_users_or_none(self):
        node = self.with_users("ann")
        wrong = self.file("user_id,password\nbob,pw\n,pw", "more.csv")
        self.assertIn("line 3: user_id", str(node.ctl("user", "import", wrong, code=1)))
        self.assertEqual(connack(node, "bob"), DENIED)
        more = self.file("user_id,password\nbob,pw\nann,new", "more.csv")
        self.assertEqual(node.ctl("user", "import", more).lines, ["1 added, 0 replaced, 1 skipped because they exist"])
        self.assertEqual([connack(node, name) for name in ("ann", "bob")], [OK, OK])
        node.ctl("user", "import", more, "overwrite")
        self.assertEqual(connack(node, "ann", "new"), OK)

    def test_an_imported_api_key_may_have_a_hash_for_its_secret(self):
        parts = (base64.b64encode(part).decode() for part in (b"nacl", hashlib.sha256(b"naclsecret").digest()))
        stored = "$".join(["sha256", *parts])
        node = self.node({"dashboard.listener.http": "127.0.0.1:0"})
        export = {"product": "meshmq", "apps": [{"id": "app", "secret_hash": stored, "status": True}]}
        node.ctl("data", "import", self.file(json.dumps(export), "export.json"))
        self.assertEqual([Api(node, "app", word).raw("GET", "/api/v4/nodes").status for word in ("secret", stored)],
                         [200, 401])

    def test_api_keys_are_overwritten_and_bans_are_added(self):
        keys = self.file("app:first\r\nreader:second:viewer\r\n", "keys")
        bans = self.file("as,who,until\nclientid,old,2001-01-01T00:00:00+01:00\nclientid,bad,2100-01-01T02:00:00+02:00")
        node = self.with_users("ann", **{"management.bootstrap_apps_file": keys, "banned.bootstrap_file": bans,
                                         "dashboard.listener.http": "127.0.0.1:0"})
        self.assertEqual([connack(node, "ann", client_id=name) for name in ("old", "bad")], [OK, BANNED])
        reader = Api(node, "reader", "second")
        self.assertEqual(reader.raw("GET", "/api/v4/banned").json["data"][0]["until"], 4102444800)
        self.assertEqual(reader.raw("DELETE", "/api/v4/banned/clientid/bad").status, 403)
        node.stop()
        keys.write_text("app:third")
        node.start()
        self.assertEqual([Api(node, "app", word).raw("GET", "/api/v4/nodes").status for word in ("first", "third")],
                         [401, 200])


class Rights(WithFiles):
    def test_a_superuser_needs_its_own_password_and_loses_its_connection_with_the_flag(self):
        node = self.with_users("chief")
        node.ctl("clientid", "add", "meter", "of-meter")
        self.assertFalse(publishes(login(node, "chief", "of-meter", "meter"), "t"))
        chief = login(node, "chief")
        self.assertTrue(subscribes(chief, "#"))
        self.assertIn("a superuser of the built-in database", node.ctl("trace", "explain", chief.client_id, "t").out)
        node.ctl("user", "update", "chief", "new")
        self.assertTrue(publishes(login(node, "chief", "new"), "t"))
        node.ctl("user", "superuser", "chief", "off")
        self.assertEqual(chief.wait_closed(), DENIED)
        self.assertFalse(publishes(login(node, "chief", "new"), "t"))

    def test_rules_of_the_file_with_qos_and_retain(self):
        node = self.with_users("pump7", "viewer", acl_file=self.file("""
            {deny, all, publish, ["site/${username}/approved"]}.
            {deny, all, {publish, [{retain, true}]}, ["site/+/live"]}.
            {allow, {username, {re, "^pump[0-9]+$"}}, all, ["site/${username}/#", "zones/${zone}"]}.
            {deny, {username, "viewer"}, {all, [{qos, 2}]}, all}.
            {allow, {clientid, "v"}, {subscribe, [{qos, [1, 2]}]}, ["site/#"]}.
        """))
        pump = login(node, "pump7")
        topics = "site/pump7/live", "zones/external", "site/pump7/approved", "site/pump8/flow"
        self.assertEqual([publishes(pump, topic) for topic in topics], [True, True, False, False])
        self.assertEqual([publishes(pump, f"site/pump7/{last}", True) for last in ("live", "flow")], [False, True])
        wills = [Message("site/pump7/live", "x", 0, retain, False) for retain in (False, True)]
        self.assertEqual([connack(node, "pump7", will=will) for will in wills], [OK, DENIED])
        viewer = login(node, "viewer", client_id="v", properties={"session_expiry": 60})
        self.assertEqual([subscribes(viewer, "site/+/news", qos) for qos in (0, 2, 1)], [False, False, True])
        viewer.disconnect()
        # From another address, the subscription is authorized again, with its own QoS.
        resumed = node.client("v", 5, self.scene.host(), username="viewer", password="pw", clean=False)
        pump.publish("site/pump7/news", "kept", qos=1)
        self.assertEqual(resumed.receive_payloads(1), ["kept"])

    def test_wrong_conditions_in_the_file_are_refused(self):
        for action, expected in (("{publish, [{qos, 3}]}", "a QoS of 0, 1 or 2"), ("{all, [{qos, []}]}", "at least"),
                                 ("{publish, [{dup, true}]}", "{qos, _} or"), ("{all, [{retain, 1}]}", "true, false")):
            self.assertIn(f"expected {expected}", self.refusal({"acl_file": f'{{allow, all, {action}, ["t"]}}.'}))

    def test_lists_are_ordered_replicated_and_stored(self):
        first = self.with_users("ann", "bob", acl_list_max_rules=2)
        second = self.node({})
        second.ctl("cluster", "join", first.name)
        wait_running([first, second])
        lists = (
            (["clientid", "special"], [rule("allow", "publish", "room/locked")]),
            (["username", "ann"], [rule("deny", "publish", "room/locked"),
                                   rule("allow", "all", "room/#", retain=False)]),
            (["_all"], [rule("allow", "publish", "own/${username}")]),
        )
        for subject, rules in lists:
            first.ctl("acl", "set", *subject, json.dumps(rules))
        second.stop()
        second.start()
        ann = login(second, "ann")
        topics = "room/a", "own/ann", "room/locked", "own/bob"
        self.assertEqual([publishes(ann, topic) for topic in topics], [True, True, False, False])
        self.assertFalse(publishes(ann, "room/a", retain=True))
        self.assertTrue(publishes(login(second, "ann", client_id="special"), "room/locked"))
        self.assertEqual(second.ctl("acl", "list").out, "")
        second.ctl("acl", "add", "username", "ann", "room/a", "pub", "deny")
        self.assertEqual([publishes(ann, topic) for topic in ("room/a", "room/b")], [False, True])
        second.ctl("acl", "set", "username", "ann", "[]")
        self.assertFalse(publishes(ann, "room/b"))
        for rules, expected in (([rule("allow", "all", "t")] * 3, "more than acl_list_max_rules (2)"),
                                ([rule("allow", "all", "t", zone="z")], "rule 1: unknown field 'zone'"),
                                ([rule("allow", "all", "t", qos=[])], "rule 1: qos must be")):
            self.assertIn(expected, str(first.ctl("acl", "set", "_all", json.dumps(rules), code=1)))

    def test_bans_by_pattern_end_connections(self):
        node = self.with_users("ann", "bot-1")
        ann, bot = login(node, "ann"), login(node, "bot-1")
        node.ctl("banned", "add", "username_re", "^bot-")
        self.assertIn(bot.wait_closed(), (BANNED, DENIED))
        node.ctl("banned", "add", "clientid_re", "x$")
        self.assertEqual([connack(node, "bot-1"), connack(node, "ann", client_id="ax")], [BANNED, BANNED])
        ann.ping()
        network = f"{node.address}/24"
        node.ctl("banned", "add", "peerhost_net", network)
        self.assertEqual(connack(node, "ann"), BANNED)
        node.ctl("banned", "del", "peerhost_net", network)
        self.assertEqual(connack(node, "ann"), OK)


if __name__ == "__main__":
    main()
