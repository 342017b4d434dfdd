"""Access settings are applied or refused, never ignored: files, placeholders, EMQX 5 variables, file sizes."""

import json
import os
import pathlib
import re
import resource
import shutil
import unittest

from harness import BIN, PATIENCE, SceneTest, eventually, main, wait_running
from mqtt_client import Message
from pki import Authority
from requirements import mosquitto_psk_versions
from rest_api import Api
from support.web_service import BackendTest

NOT_AUTHORIZED, BAD_CLIENT_ID = 0x87, 0x85
OLD_RULES = {
    "acl_mnesia": [
        {"type": "all", "topic": "state/${tenant}/x", "action": "pub", "access": "deny", "created_at": 2},
        {"type": "all", "topic": "open/${tenant}", "action": "pub", "access": "allow", "created_at": 1},
    ],
    "version": "4.3",
}


def may_publish(client, topic):
    return client.puback_code(topic, "x") < 0x80


class SettingsTest(SceneTest):
    def write(self, name, text):
        path = self.scene.directory / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
        return path

    def start(self, environment=None, **settings):
        settings = {key.replace("__", "."): value for key, value in settings.items()}
        return self.scene.node(settings=settings, environment=environment).start()

    def check(self, *words, environment=None, prefix=()):
        """Exit status and output of check-config."""
        command = [*prefix, BIN / "meshmq", "check-config", *words]
        env = self.scene.environment | (environment or {})
        done = self.scene.host(alone=True).run(command, timeout=PATIENCE * 2, check=False, env=env)
        return done.returncode, done.stdout + done.stderr

    def assert_refused(self, text, *words, **options):
        code, output = self.check(*words, **options)
        self.assertEqual(code, 1, output)
        self.assertIn(text, output)


class InstalledFiles(SettingsTest):
    def install(self, configuration):
        """A node whose program lies in PREFIX/bin. The harness starts it with --data-dir and no --config."""
        self.conf = self.write("prefix/etc/meshmq/meshmq.conf", configuration)
        node = self.scene.node(settings={"log.level": "error"})
        node.programs = self.scene.directory / "prefix/bin"
        node.programs.mkdir()
        shutil.copy(BIN / "meshmq", node.programs)
        return node

    def test_apply_with_a_data_directory_and_are_logged(self):
        rules = self.write("prefix/etc/meshmq/acl.conf", '{deny, all, publish, ["secret"]}.\n')
        users = self.write("prefix/etc/meshmq/users.conf", "auth.user.1.username = ann\nauth.user.1.password = pw\n")
        node = self.install("allow_anonymous = false\ninclude users.conf\nlog.level = debug\n").start()
        node.open("guest", version=5).connect(expect=NOT_AUTHORIZED)
        ann = node.client("ann", version=5, username="ann", password="pw")
        self.assertEqual([may_publish(ann, "secret"), may_publish(ann, "other")], [False, True])
        node.wait_text(f"Configuration files: {self.conf}, {users}")
        node.wait_text(f"ACL file: {rules}")
        node.wait_text(f"log.level: {self.conf}:3 is overridden by --set")

    def test_a_saved_value_that_overrides_the_file_is_named(self):
        node = self.install("allow_anonymous = true\n").start()
        node.ctl("conf", "set", "allow_anonymous=true")
        self.conf.write_text("allow_anonymous = false\n")
        told = f"{self.conf}:1 is overridden by conf set; `meshmq_ctl conf unset allow_anonymous`"
        self.assertIn(told, node.ctl("conf", "reload").out)
        self.assertIn(f"## overrides {self.conf}:1", node.ctl("conf", "show", "allow_anonymous").out)
        node.stop()
        node.start().wait_text(f"allow_anonymous: {told}")
        node.ctl("conf", "unset", "allow_anonymous")
        self.assertNotIn("overridden", node.ctl("conf", "reload").out)

    def test_a_misspelt_access_variable_is_refused(self):
        self.assert_refused("did you mean allow_anonymous?", environment={"MESHMQ_ALLOW_ANONYMUS": "false"})
        self.assertEqual(self.check(environment={"MESHMQ_PORT": "tcp://127.0.0.1:1883"})[0], 0)


class Placeholders(SettingsTest):
    def test_deny_rules_match_in_every_form(self):
        rules = '''# Comments may look like this.
            {deny, all, publish, ["a/${clientid}/#", "b/dev-%c", "c/${username}-%c"]}.
            {deny, all, subscribe, ["eq plant/#"]}.'''
        node = self.start(acl_file=self.write("acl.conf", rules))
        node.ctl("acl", "add", "_all", "d/x-${username}", "pub", "deny")
        for client_id in ("d1", "site/d1"):
            client = node.client(client_id, version=5, username="ann")
            eventually(lambda: not may_publish(client, "d/x-ann"), "the stored rule applies")
            for topic in (f"a/{client_id}/t", f"b/dev-{client_id}", f"c/ann-{client_id}"):
                self.assertFalse(may_publish(client, topic), topic)
            self.assertTrue(may_publish(client, "b/dev-d2"))
            self.assertEqual(client.try_subscribe("plant/#", "plant/1"), [NOT_AUTHORIZED, 0])

    def test_a_name_does_not_widen_an_allow_rule(self):
        node = self.start(acl_file=self.write("acl.conf", '{allow, all, pubsub, ["%u/#"]}.\n{deny, all}.\n'))
        for name, wanted in (("$SYS", "$SYS/#"), ("+", "+/#"), ("ann/private", "ann/private/#")):
            self.assertEqual(node.client("c", version=5, username=name).try_subscribe(wanted), [NOT_AUTHORIZED])

    def test_a_mountpoint_separates_users(self):
        node = self.start(zone__external__mountpoint="t-${username}/")
        ann, bob = (node.client(name, version=5, username=name) for name in ("ann", "bob"))
        ann.subscribe("+")
        bob.publish("news", "of bob", qos=1)
        ann.publish("news", "of ann", qos=1)
        self.assertEqual(ann.receive_payloads(1), ["of ann"])
        node.open("c", version=5).connect(username="ann/inbox", expect=BAD_CLIENT_ID)

    def test_unknown_ones_are_errors(self):
        for setting in (
            "zone.external.mountpoint=${tenant}/",
            "module.subscription.1.topic=a/${tenant}",
            "module.rewrite.rule.1=a/# ^a/(.+)$ b/${tenant}/$1",
            "auth.http.auth_req.params=t=${tenant}",
            "auth.http.auth_req.headers.x=${tenant}",
            "auth.jwt.verify_claims.sub=${tenant}",
            "auth.pgsql.auth_query=select 1 where t = ${tenant}",
            "auth.redis.auth_cmd=GET ${tenant}",
            "auth.mongo.auth_query.selector=t=${tenant}",
            "auth.ldap.custom_base_dn=ou=${tenant}",
            "acl_file=" + str(self.write("acl.conf", '{deny, all, publish, ["a/${tenant}"]}.\n')),
        ):
            self.assert_refused("${tenant}", "--set", setting)
        refused = self.start().ctl("acl", "add", "_all", "a/${tenant}", "pub", "deny", code=1)
        self.assertIn("unknown placeholder ${tenant}", refused.out + refused.err)

    def test_stored_rules_with_unknown_ones_load_fail_closed_and_warn(self):
        node = self.start(acl_file=self.write("acl.conf", '{deny, all, publish, ["open/#"]}.\n'))
        backup = node.directory / "data/backup/rules.json"
        backup.parent.mkdir(exist_ok=True)
        backup.write_text(json.dumps(OLD_RULES))
        node.ctl("data", "import", "rules.json")
        node.stop()
        node.log_path.unlink()
        client = node.start().client("c", version=5)
        node.wait_log(r"stored ACL rule .*unknown placeholder \$\{tenant\}")
        self.assertEqual(len(node.ctl("acl", "list").lines), 2)
        topics = ("state/north/x", "open/${tenant}", "other")
        self.assertEqual([may_publish(client, topic) for topic in topics], [False, False, True])


class BackendPlaceholders(BackendTest):
    def answer(self, _request):
        return 200, {"result": "allow"}

    def test_have_both_forms_and_are_part_of_the_cache_key(self):
        params = "user=${username},device=dev-%c,password=${password},constant=5%P"
        self.start({"auth.http.auth_req.url": f"{self.url}/auth", "auth.http.auth_req.params": params})
        for client_id in ("c1", "c2"):
            self.node.client(client_id, username="ann", password="pw")
        asked = [{"user": "ann", "device": f"dev-{one}", "password": "pw", "constant": "5%P"} for one in ("c1", "c2")]
        self.assertEqual(self.service.asked("/auth"), asked)


class NoMatch(SettingsTest):
    def test_deny_applies_without_an_acl_file(self):
        node = self.scene.node(self.scene.host(alone=True), settings={"acl_nomatch": "deny"}).start()
        client = node.client("local", version=5)
        self.assertFalse(may_publish(client, "t"))
        self.assertEqual(client.try_subscribe("t", "#"), [NOT_AUTHORIZED] * 2)

    def test_a_rule_that_makes_it_unreachable_is_named(self):
        rules = self.write("acl.conf", "{allow, all}.\n")
        warning = f"acl_nomatch = deny has no effect, because {{allow, all}} in {rules}"
        self.assertIn(warning, self.check("--set", "acl_nomatch=deny", "--set", f"acl_file={rules}")[1])
        self.start(acl_nomatch="deny", acl_file=rules).wait_text(warning)


class Tls(SettingsTest):
    def setUp(self):
        super().setUp()
        self.host = self.scene.host()
        self.ca = Authority(self.scene.directory / "ca")
        cert, key = self.ca.issue("server", f"IP:{self.host.address}")
        self.listener = {"": f"{self.host.address}:0", ".certfile": cert, ".keyfile": key, ".cacertfile": self.ca.cert}

    def test_pre_shared_keys_identify_clients_next_to_a_certificate(self):
        options = self.listener | {
            ".psk_file": self.write("psk.txt", "thing:0123456789abcdef\n"),
            ".peer_cert_as_username": "cn",
            ".verify": "verify_peer",
            ".fail_if_no_peer_cert": "true",
        }
        settings = {f"listener.ssl.external{key}": value for key, value in options.items()}
        settings["acl_file"] = self.write("acl.conf", '{allow, all, publish, ["of/%u"]}.\n{deny, all}.\n')
        node = self.scene.node(self.host, settings=settings).start()
        common = ["-h", self.host.address, "-p", node.ports["listener.ssl.external"], "-V", "5", "-q", "1", "-m", "x"]

        def publishes(topic, *words):
            done = self.host.run(["mosquitto_pub", *common, "-u", "chief", "-t", topic, *words], check=False)
            return done.returncode == 0 and "Not authorized" not in done.stdout + done.stderr

        cert, key = self.ca.issue("laptop")
        self.assertTrue(publishes("of/laptop", "--cafile", self.ca.cert, "--cert", cert, "--key", key))
        for version in mosquitto_psk_versions(self):
            psk = ("--tls-version", version, "--psk-identity", "thing", "--psk")
            self.assertTrue(publishes("of/thing", *psk, "0123456789abcdef"), version)
            self.assertFalse(publishes("of/chief", *psk, "0123456789abcdef"), version)
            self.assertFalse(publishes("of/thing", *psk, "ffffffffffffffff"), version)
        tls12 = ["-tls1_2", "-psk_identity", "thing", "-psk", "0123456789abcdef"]
        address = f"{self.host.address}:{node.ports['listener.ssl.external']}"
        handshake = self.host.run(["openssl", "s_client", "-connect", address, *tls12]).stdout
        self.assertRegex(handshake, r"Cipher is \S*PSK")

    def test_a_revocation_list_that_nothing_checks_is_refused(self):
        options = self.listener | {".crlfile": self.ca.revocations()}
        words = [word for key, value in options.items() for word in ("--set", f"listener.ssl.external{key}={value}")]
        self.assert_refused("verify = verify_peer", *words)


class Emqx5(SettingsTest):
    def test_variables_that_restrict_access_are_applied(self):
        variables = {
            "EMQX_DASHBOARD__DEFAULT_PASSWORD": "own-password-1",
            "EMQX_AUTHORIZATION__NO_MATCH": "deny",
            "EMQX_AUTHORIZATION__SOURCES": "[]",
            "EMQX_LISTENERS__WS__DEFAULT__ENABLE": "false",
            "EMQX_LISTENERS__TCP__DEFAULT__MOUNTPOINT": '"${username}/"',
            "EMQX_LISTENERS_SERVICE_HOST": "127.0.0.1",
        }
        node = self.start(variables, dashboard__listener__http="127.0.0.1:0")
        self.assertFalse(may_publish(node.client("c", version=5), "t"))
        api = Api(node)

        def login(password):
            body = {"username": "admin", "password": password}
            return "token" in api.raw("POST", "/api/v4/auth", body, credentials=False).body

        self.assertEqual([login("own-password-1"), login("public")], [True, False])
        for method, path in (("GET", "/api/v5/gateways"), ("POST", "/api/v5/plugins/install")):
            answer = api.raw(method, path, credentials=False)
            self.assertEqual((answer.status, answer.json["code"]), (501, "NOT_IMPLEMENTED"))
            self.assertIn("/api/v4", answer.json["message"])

    def test_variables_form_a_cluster(self):
        nodes = [self.scene.node(), self.scene.node()]
        seeds = "[" + ", ".join(f'"{node.name}"' for node in nodes) + "]"
        for node in nodes:
            node.environment = {"EMQX_CLUSTER__DISCOVERY_STRATEGY": "static", "EMQX_CLUSTER__STATIC__SEEDS": seeds}
            node.launch()
        wait_running(nodes)

    def test_what_cannot_be_applied_stops_the_start(self):
        for name, value in (
            ("EMQX_LISTENERS__TCP__DEFAULT__AUTHENTICATION", "[{mechanism = jwt}]"),
            ("EMQX_AUTHENTICATION__1__BACKEND", "http"),
            ("EMQX_AUTHORIZATION__SOURCES__1__TYPE", "ldap"),
            ("EMQX_CLUSTER__DISCOVERY_STRATEGY", "mcast"),
        ):
            self.assert_refused(name, environment={name: value})
        node = self.scene.node(environment={"EMQX_AUTHORIZATION__SOURCES__1__TYPE": "ldap"}).launch()
        self.assertEqual(node.process.wait(PATIENCE), 1)
        node.settings["migration.unsupported_emqx_settings"] = "ignore"
        node.start().wait_log("warning.*EMQX_AUTHORIZATION__SOURCES__1__TYPE: .* cannot be translated")

    def test_a_mounted_file_of_emqx_4_stops_the_start(self):
        self.write("opt/emqx/etc/emqx.conf", "acl_nomatch = deny\n")
        mounted = ["unshare", "-m", "sh", "-c", 'mount --bind "$0" /opt && exec "$@"', self.scene.directory / "opt"]
        if BIN.resolve().is_relative_to("/opt"):
            raise unittest.SkipTest("the mount would hide the programs")
        self.assert_refused("/opt/emqx/etc/emqx.conf", prefix=mounted)
        self.assertEqual(self.check("--set", "migration.unsupported_emqx_settings=ignore", prefix=mounted)[0], 0)


class MosquittoTranslation(SettingsTest):
    def test_clients_see_what_they_saw_at_mosquitto(self):
        rules = "user writer\ntopic #\nuser panel\ntopic deny house/locks/#\ntopic read house/#\n"
        original = f"listener 1883\nallow_anonymous true\nacl_file {self.write('acl', rules)}\n"
        bridge = "connection other\naddress 127.0.0.1:1\ntopic # both 0\n"
        output = self.check("--from-mosquitto", self.write("mosquitto.conf", original + bridge))[1]
        settings = dict(re.findall(r"^(?!bridge)([\w.]+) = (.*)$", output, re.MULTILINE))
        self.assertEqual(settings["zone.external.retry_interval"], "0")
        del settings["listener.tcp.external"]
        node = self.scene.node(settings=settings).start()
        writer = node.client("writer", username="writer")
        writer.subscribe("status")
        writer.publish("house/locks/back", "retained", qos=1, retain=True)
        panel = node.client("panel", clean=False, username="panel", will=Message("status", "gone", 1, False, False))
        self.assertEqual(panel.try_subscribe("#", "$share/g/#", qos=1), [1, 0x80])

        def publish_both(payload):
            for qos in (0, 1):
                writer.publish("house/locks/door", "secret", qos=qos)
            writer.publish("house/light", payload, qos=1)

        publish_both("live")
        self.assertEqual(panel.receive_payloads(1), ["live"])
        panel.ping()
        panel.drop()
        eventually(lambda: "connected=false" in node.ctl("clients", "show", "panel").out, "the panel is offline")
        publish_both("queued")
        self.assertEqual(node.client("panel", clean=False, username="panel").receive_payloads(1), ["queued"])
        writer.ping()
        self.assertEqual(writer.drain(0), [], "the will that the ACL denies is not published")


class LargeFiles(SettingsTest):
    def cpu_seconds(self, *words):
        before = resource.getrusage(resource.RUSAGE_CHILDREN)
        code, output = self.check(*words)
        after = resource.getrusage(resource.RUSAGE_CHILDREN)
        self.assertEqual(code, 0, output[:500])
        return after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime

    def test_load_in_linear_time(self):
        formats = {
            "acl.conf": '{{allow, {{user,\u00a0"u{0}"}}, pubsub, ["devices/{0}/#"]}}.\n',
            "mosquitto.acl": "user u{0}\ntopic readwrite devices/{0}/#\n",
            "meshmq.conf": "auth.user.{0}.username = u{0}\nauth.user.{0}.password = p{0}\n",
        }
        for name, line in formats.items():
            seconds = []
            for count in (500, 5000) if name == "meshmq.conf" else (2000, 20000):
                path = self.write(name, "".join(map(line.format, range(count))))
                words = ("--config", path) if name == "meshmq.conf" else ("--set", f"acl_file={path}")
                seconds.append(self.cpu_seconds(*words))
            self.assertLess(seconds[1], 20 * seconds[0], name)

    def test_are_refused_past_their_limit(self):
        path = self.write("large", "")
        os.truncate(path, 65 << 20)
        self.assert_refused("exceeds the limit of 16 MB", "--config", path)
        self.assert_refused("exceeds the limit of 32 MB", "--set", f"acl_file={path}")
        listener = ("--set", "listener.ssl.a=127.0.0.1:0", "--set", f"listener.ssl.a.psk_file={path}")
        self.assert_refused("exceeds the limit of 64 MB", *listener)

    def test_a_password_file_is_refused_without_being_parsed(self):
        line = f"user:$6${'A' * 16}${'A' * 86}==\r\n"
        path = self.write("passwd", line * ((70 << 20) // len(line)))
        node = self.scene.node().start()

        def user_seconds():
            ticks = pathlib.Path(f"/proc/{node.process.pid}/stat").read_text().split()[13]
            return int(ticks) / os.sysconf("SC_CLK_TCK")

        before = user_seconds()
        self.assertIn("exceeds the limit of 64 MB", node.ctl("data", "import", path, code=1).out)
        self.assertLess(user_seconds() - before, 0.5)


if __name__ == "__main__":
    main()
