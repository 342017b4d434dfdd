"""`data import` of the archives that EMQX 5 exports."""

import hashlib
import hmac
import json
import tarfile

from support.emqx5_archive import account_hash, export_files, pack, retained, user
from support.emqx5_deployment import BAD_PASSWORD, NOT_AUTHORIZED, SAMPLES, DeploymentTest
from harness import BIN, main
from pki import Authority
from scram import Scram
from support.web_service import PORT, WebService

SAMPLE = next(SAMPLES.glob("16-*/*.tar.gz"))
BANNED = 0x8A
USERS = "authentication = [{mechanism = password_based, backend = built_in_database}]\n"
ACL = "authorization.sources = [{type = built_in_database}]\n"
RULE = """rule_engine.rules.copy {sql = "SELECT * FROM \\"in\\"",
                                  actions = [{function = republish, args.topic = out}]}\n"""
ANN = {"emqx_authn_mnesia": [user("ann")]}


class ExportTest(DeploymentTest):
    def started(self, config="", **options):
        node = self.deploy(16, **options)
        with (node.home / "etc/emqx.conf").open("a") as file:
            file.write(config)
        node.start()
        return node

    def load(self, node, content, *words, code=0):
        """`content` is an archive, or its files. Returns the output."""
        path = node.directory / "export.tar.gz"
        path.write_bytes(content if isinstance(content, bytes) else pack(content))
        done = node.ctl("data", "import", str(path), *words, code=code)
        return done.out + done.err

    def assert_mentions(self, text, *parts):
        for part in parts:
            self.assertIn(part, text)


class Sample16(ExportTest):
    def check(self, node):
        self.assertEqual(node.connack(), BAD_PASSWORD)
        self.assertEqual(node.connack("ann", "wrong"), BAD_PASSWORD)
        self.assertEqual(node.connack("eve", "eve-pass"), BANNED)
        self.assertEqual(node.connack("ann", "ann-pass", source="127.0.0.9"), BANNED)
        self.assertEqual(node.connack("ann", "ann-pass", "scan-1"), BANNED)
        ann = node.login("ann", "ann-pass")
        ann.subscribe("plant/+/state")
        message = ann.receive()
        self.assertEqual((message.topic, message.payload), ("plant//state", b"running"))
        self.assertEqual(message.properties, {"content_type": "text/plain"})
        self.assert_rights(ann, ["notes/ann"], ["time"], ["panel/a"], ["plant/#"])
        self.assertEqual(ann.puback_code("notes/ann", "x", retain=True), NOT_AUTHORIZED)
        self.assert_rights(node.login("meter-7", "meter-pass-7"), ["plant/meter-7/kwh"], [], ["plant/meter-8/kwh"])
        self.assert_rights(node.login("chief", "chief-pass"), ["any"], ["#"])
        self.assert_rights(node.login("ann", "ann-pass", "panel"), ["panel/a"], ["panel/#"])
        self.assertEqual(node.request("GET", "/api/v5/rules", login="sample-key:sample-secret").status, 200)
        self.assertEqual(node.request("GET", "/api/v5/rules", login="sample-key:wrong").status, 401)
        login = {"username": "admin", "password": "sample-admin-1"}
        self.assertEqual(node.request("POST", "/api/v5/login", login).status, 200)

    def test_it_applies_at_once_and_after_a_restart_and_can_be_repeated(self):
        node = self.started()
        self.assertIn("auth_mnesia: 303", self.load(node, SAMPLE.read_bytes()))
        self.check(node)
        node.stop()
        node.start()
        self.check(node)
        self.assertNotIn("settings", self.load(node, SAMPLE.read_bytes()))

    def test_it_reaches_all_nodes_of_a_cluster_without_files_of_emqx(self):
        first, second = self.scene.cluster(2)
        self.load(first, SAMPLE.read_bytes())
        second.client("a", 5, expect=BAD_PASSWORD)
        ann = second.client("a", 5, username="ann", password="ann-pass")
        self.assert_rights(ann, ["notes/ann"], ["time"], ["other"], ["plant/#"])


class Rows(ExportTest):
    def test_what_is_skipped_is_named_and_grants_nothing(self):
        node = self.started()
        rules = [("allow", "all", b"a/%u"), ("allow", ("all", [("new", 1)]), b"b"), ("deny", "all", b"${new}")]
        files = export_files(
            USERS + "authorization.sources = [{type = built_in_database, max_rules = 3}]\ngateway.coap {}",
            emqx_authn_mnesia=[user("ann"), user("bob"), *(user(f"g{i}", "coap:global") for i in range(102))],
            emqx_acl=[((1, b"ann"), rules), ((1, b"bob"), [("deny", "all", b"c")] * 4)],
            emqx_banned_rules=[(("clientid_re", ((), b"(?!a)")), b"", b"", 1, "infinity")],
            emqx_psk=[(b"lamp", b"hidden")],
            emqx_new=[(b"hidden", 1)],
        )
        text = self.load(node, files, code=1)
        self.assert_mentions(text, "g0: skipped", "2 more skipped", "rule 2 of ann", "rule 3 of ann", "(?!a): skipped")
        self.assert_mentions(text, "acl_list_max_rules (3)", "lamp: skipped", "emqx_new, row 1", "gateway.coap")
        self.assertNotIn("hidden", text)
        self.assertEqual(node.connack("g0", "g0"), NOT_AUTHORIZED)
        self.assert_rights(node.login("ann", "ann"), ["a/%u"], cannot_publish=["a/ann", "b"])
        self.assert_rights(node.login("bob", "bob"), cannot_publish=["c"])

    def test_accounts_keep_their_restrictions(self):
        def key(name, role=b"administrator", enable="true", expires="infinity"):
            return name, name, account_hash(b"s"), enable, {"role": role}, expires, 1

        node = self.started("dashboard.default_password = own-password")
        keys = [key(b"view", b"viewer"), key(b"pub", b"publisher"), key(b"off", enable="false"), key(b"old", expires=0)]
        keys.append(key(b"odd", b"owner"))
        admin = (b"admin", account_hash(b"public"), b"", "undefined", [])
        text = self.load(node, export_files(emqx_app=keys, emqx_admin=[admin]), code=1)
        self.assert_mentions(text, "odd: skipped, the role 'owner'", "admin was not imported")
        for name, status in {"view": 403, "pub": 403, "odd": 401, "off": 401, "old": 401}.items():
            self.assertEqual(node.request("DELETE", "/api/v5/rules/x", login=f"{name}:s").status, status, name)
        login = {"username": "admin", "password": "own-password"}
        self.assertEqual(node.request("POST", "/api/v5/login", login).status, 200)

    def test_retained_messages_networks_and_rules(self):
        node = self.started()
        large = retained(b"r", b"x" * 70000, 4102444800000, {"User-Property": [(b"k", b"v")]})
        bans = [("peerhost_net", ((127, 1, 0, 0), (127, 1, 0, 255), 24)), ("peerhost", (0xFD00, *[0] * 6, 26))]
        files = export_files(
            RULE,
            emqx_retainer_message=[large, retained(b"old", b"x", 1750000001000), retained(b"$SYS/brokers", b"x")],
            emqx_banned_rules=[(who, b"", b"", 1, "infinity") for who in bans],
        )
        imported = json.loads(self.load(node, files, "--json"))["imported"]
        self.assertEqual(imported, {"retained": 1, "blacklist": 2, "rules": 1})
        self.assertEqual(node.connack(source="127.1.0.5"), BANNED)
        self.assertIn("fd00::1a", node.ctl("banned", "list").out)
        client = node.login()
        client.subscribe("r", "out")
        message = client.receive()
        self.assertEqual((len(message.payload), len(message.properties)), (70000, 2))
        client.publish("in", "copied")
        self.assertEqual(client.receive().payload, b"copied")

    def test_scram_users(self):
        salted = hashlib.pbkdf2_hmac("sha256", b"secret", b"salt", 5000)
        stored = hashlib.sha256(hmac.digest(salted, b"Client Key", "sha256")).digest()
        row = (("mqtt:global", b"ann"), stored, hmac.digest(salted, b"Server Key", "sha256"), b"salt", "false")
        config = "authentication = [{mechanism = scram, backend = built_in_database, iteration_count = 5000}]"
        node = self.started()
        self.load(node, export_files(config, emqx_authn_scram_mnesia=[row]))
        client, exchange, method = node.open("a"), Scram("ann", "secret"), "SCRAM-SHA-256"
        client.start_connect(properties={"auth_method": method, "auth_data": exchange.first()})
        client.send_auth(0x18, method, exchange.final(client.receive_auth()[1]))
        client.connected()

    def test_many_users(self):
        # Under a sanitizer on a busy machine, more would come close to the timeout of a command.
        count = 100_000 if BIN.parent.name == "release" else 10_000
        node = self.started()
        files = export_files(USERS, emqx_authn_mnesia=[user(f"u{i}") for i in range(count)])
        self.assertIn(f"auth_mnesia: {count}", self.load(node, pack(files, mode="w")))
        node.login(f"u{count - 1}", f"u{count - 1}")


class Settings(ExportTest):
    def test_emqx_conf_overrides_the_export(self):
        node = self.started(USERS + "authentication.1.user_id_type = clientid\nauthorization.no_match = deny")
        config = USERS + ACL + "authentication.1.password_hash_algorithm.name = md5\nauthorization.no_match = allow"
        self.load(node, export_files(config, **ANN))
        self.assert_rights(node.login("other", "ann", "ann"), cannot_publish=["a"])

    def test_an_embedded_acl_file_loses_only_its_comments(self):
        node = self.started()
        rules = json.dumps('%% it\'s\r\n{allow, all, all, % "b",\r\n["5%"]}. % {allow, all}.\r\n{deny, all}.\r\n')
        self.load(node, export_files(f"authorization.sources = [{{type = file, rules = {rules}}}]"))
        self.assert_rights(node.login(), ["5%"], cannot_publish=["b"])

    def test_tables_that_no_configuration_uses_are_skipped(self):
        node = self.started()
        text = self.load(node, export_files(emqx_acl=[(0, [("allow", "all", b"#")])], **ANN), code=1)
        self.assert_mentions(text, "auth.mnesia.import_hash", "no enabled built_in_database")
        self.assert_rights(node.login(), cannot_subscribe=["#"])

    def test_users_are_not_imported_without_their_restrictions(self):
        node = self.started(USERS, settings={"acl_nomatch": "allow"})
        tls = 'ssl {enable = true, keyfile = "-----BEGIN\\nhidden"}'
        for config, cause in {
            "authorization.sources = [{type = ldap}]": "cluster.hocon:1: authorization.sources.1",
            "authorization.no_match = deny": "--set sets another value",
            'authorization.sources = [{type = file, rules = "{deny, who}."}]': "acl_file:1",
            f'authorization.sources = [{{type = http, url = "https://127.0.0.1", {tls}}}]': "embedded files",
        }.items():
            text = self.load(node, export_files(config, **ANN), code=1)
            self.assert_mentions(text, "nothing was imported", cause)
            self.assertNotIn("hidden", text)
            self.assertEqual(node.connack("ann", "ann"), NOT_AUTHORIZED)
        self.load(node, export_files(config, **ANN), "--env", '{"settings":false}')
        node.login("ann", "ann")

    def test_a_backend_applies_at_once_and_listeners_are_named(self):
        node = self.started()
        service = WebService(node.host, lambda request: (204, ""))
        service.start()
        self.addCleanup(service.stop)
        config = f'authentication = [{{mechanism = password_based, backend = http, url = "http://127.0.0.1:{PORT}"}}]'
        text = self.load(node, export_files(config + "\nlisteners.tcp.more.bind = 1884"), code=1)
        self.assert_mentions(text, "listener.tcp.more")
        node.login("ann", "x")
        node.stop()
        node.start()
        node.login("ann", "x")

    def test_a_node_that_has_the_data_directory_changes_no_setting(self):
        def config(acl, cert, key):
            options = f"ssl_options {{certfile = {json.dumps(cert)}, keyfile = {json.dumps(key)}}}"
            listener = f'listeners.ssl.own {{bind = "127.0.0.1:8883", {options}}}\n'
            return USERS + RULE + listener + f"authorization.sources = [{{type = file, {acl}}}]"

        node = self.deploy(16)
        (node.home / "data/configs").mkdir(parents=True)
        (node.home / "data/acl.conf").write_text("{deny, all}.")
        pair = Authority(node.home / "data/certs").issue("server")
        mounted = config('path = "data/acl.conf"', *map(str, pair))
        (node.home / "data/configs/cluster.hocon").write_text(mounted)
        node.start()
        exported = config('rules = "{deny, all}."', *(file.read_text() for file in pair))
        report = json.loads(self.load(node, export_files(exported, **ANN), "--json"))
        self.assertEqual(report["imported"], {"auth_mnesia": 1})


class Archives(ExportTest):
    def test_an_archive_that_was_edited_and_packed_again(self):
        node = self.started()
        files = export_files("\ufeff" + USERS.replace("\n", "\r\n"), **ANN) | {"mnesia/._emqx_acl": b"x"}
        for form in (tarfile.USTAR_FORMAT, tarfile.GNU_FORMAT, tarfile.PAX_FORMAT):
            self.assertIn("auth_mnesia: 1", self.load(node, pack(files, "./" + "d" * 110, form=form)))

    def test_damage_and_limits_are_named_and_nothing_changes(self):
        node = self.started(settings={"management.max_import_size": "4MB"})
        good = export_files(USERS, **ANN)
        deep = ()
        for _ in range(70):
            deep = (deep,)
        for cause, content in {
            "gzip data is damaged": pack(good)[:-5],
            "tar archive is damaged": pack(good, mode="w")[:2048],
            "one META.hocon": {"cluster.hocon": b""},
            "the version is '6.0.0'": good | {"META.hocon": b'version = "6.0.0"'},
            "cluster.hocon:1": good | {"cluster.hocon": b"a {"},
            "mnesia/emqx_acl: row 1: damaged": good | {"mnesia/emqx_acl": good["mnesia/emqx_authn_mnesia"][:-1]},
            "management.max_import_size": good | {"large": bytes(5 << 20)},
            "more than 1000 entries": good | {str(i): b"" for i in range(1000)},
            "more than 64 levels": export_files(USERS, **ANN, emqx_acl=[(0, deep)]),
            "more than 1000000 values": export_files(USERS, **ANN, emqx_acl=[(0, [""] * 1_000_000)]),
        }.items():
            self.assertIn(cause, self.load(node, content, code=1))
        self.assertEqual(node.connack("ann", "not her password"), 0)


if __name__ == "__main__":
    main()
