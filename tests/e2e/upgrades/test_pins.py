"""Data of an earlier release keeps its behavior through pinned settings, which new members take over."""

import json
import shutil

from access.test_security_keys_logins import token
from harness import BIN, PATIENCE, eventually, eventually_equal, main, wait_running
from operating.test_operations import SETTINGS as API, api_of
from pki import Authority
from support.emqx5_deployment import DeploymentTest
from support.findings import follow_advice
from support.queue_checks import ctl_json
from support.web_service import PORT, WebService
from upgrades import test_earlier_data

TENANTS = {
    "client_attrs.quoted": 'lower("username")',
    "client_attrs.joined": "concat(cn, clientid)",
    "auth.jwt.secret": "key",
    "auth.jwt.client_claims": "on",
    "acl_file": '{allow, all, all, ["${client_attrs.quoted}", "${client_attrs.joined}", "${client_attrs.site}/t"]}. '
    '{allow, {client_attr, "site", {re, ".*"}}, all, ["any"]}. {deny, all}.',
}
OLD_RIGHTS, NEW_RIGHTS = ["ann", "device"], ["username", "/t", "any"]
JWT = 'authentication = [{mechanism = jwt, use_jwks = false, algorithm = "hmac-based", secret = key}]\n'
EMPTY_SITE = token(client_attrs={"site": ""})
IMAGE_LISTENERS = {"listener.tcp.external": "0.0.0.0:1883", "listener.ws.external": "0.0.0.0:8083"}


def written_by(version, node):
    """Stops the node, and marks its data as that of another release."""
    (node if node.running else node.start()).stop()
    (node.directory / "data/release").write_text(f"version = {version}\n")
    node.log_path.unlink()
    return node


def meshmq(node, verb, *words):
    """Another command with the node's options."""
    command = [BIN / "meshmq", verb, *node.command()[2:], *words]
    return node.host.run(command, timeout=PATIENCE * 3, check=False, env=node.scene.environment | node.environment)


def rights(node):
    client = node.client("device", username="Ann", password=EMPTY_SITE)
    return [topic for topic in OLD_RIGHTS + NEW_RIGHTS if client.try_subscribe(topic) == [0]]


class Identification(DeploymentTest):
    unpack = test_earlier_data.Samples.unpack

    def sample(self, archive, directory="n1"):
        node = self.scene.node(self.scene.host(alone=True), "n1@127.0.0.1", settings={"cluster.start_wait": "1ms"})
        return self.unpack(node, archive, directory)

    def test_check_config_names_the_pins_of_old_samples_and_changes_nothing(self):
        samples = (("store-format-1", "stopped"), ("journal-format-2",), ("integrations-0.2.0",), ("queues-0.3.0",))
        for sample in samples:
            node = self.sample(*sample)
            files = lambda: {path: path.stat().st_mtime_ns for path in node.directory.rglob("*")}
            before = files()
            is_pinned = "mqtt.client_attrs_language = sql is pinned" in meshmq(node, "check-config").stderr
            self.assertEqual(is_pinned, sample != samples[-1], sample)
            self.assertEqual(files(), before)

    def test_a_daemon_records_the_release_and_its_pins(self):
        node = self.sample("integrations-0.2.0")
        try:
            self.assertEqual(meshmq(node, "start").returncode, 0)
        finally:
            self.assertEqual(meshmq(node, "stop").returncode, 0)
        self.assertIn("upgraded_from = 0.2.0", (node.directory / "data/release").read_text())
        self.assertIn("sql", node.start().ctl("conf", "get", "mqtt.client_attrs_language").out)

    def test_unidentified_data_gets_a_warning_and_no_pins(self):
        node = self.scene.node(settings=TENANTS | {"retainer.storage_type": "ram"}).start()
        node.stop()
        (node.directory / "data/release").unlink()
        node.start().wait_text("nothing is pinned")
        self.assertEqual(rights(node), NEW_RIGHTS)

    def test_the_store_is_examined_only_after_another_program_opened_it(self):
        node = self.scene.node(settings={"retainer.storage_type": "ram"}).start()
        node.kill()
        self.assertNotIn("nothing is pinned", node.start().log())
        node.stop()
        self.assertEqual(meshmq(node, "adopt").returncode, 0)
        node.start().wait_text("nothing is pinned")

    def test_a_version_message_that_was_never_overwritten_counts_once(self):
        node = self.sample("integrations-0.2.0")
        store, copy = node.directory / "data/store", node.directory / "copy"
        shutil.copytree(store, copy)
        node.start().stop()
        shutil.rmtree(store)
        copy.rename(store)
        self.assertNotIn("is pinned", meshmq(node, "check-config").stderr)


def discovering(nodes):
    seeds = ",".join(node.name for node in nodes)
    for node in nodes:
        node.settings = node.settings | {"cluster.discovery": "static", "cluster.static.seeds": seeds}
    return nodes


class Joins(DeploymentTest):
    def nodes(self, count):
        return [self.scene.node(settings=TENANTS) for _ in range(count)]

    def test_established_members_keep_their_behavior(self):
        busy, idle, old = self.nodes(3)
        self.assertEqual(rights(busy.start()), NEW_RIGHTS)
        idle.start().ctl("cluster", "join", busy.name)
        written_by("0.2.0", old).start().ctl("cluster", "join", idle.name)
        for node in (busy, idle):
            node.wait_text("The members differ")
            node.stop()
            self.assertEqual(rights(node.start()), NEW_RIGHTS)
        self.assertEqual(rights(old), OLD_RIGHTS)

    def test_empty_nodes_take_the_pins_of_a_node_that_joins_them(self):
        first, second, old = self.nodes(3)
        second.start().ctl("cluster", "join", first.start().name)
        written_by("0.2.0", old).start().ctl("cluster", "join", first.name)
        for node in (first, second):
            node.wait_text("is pinned")
            self.assertEqual(rights(node), OLD_RIGHTS)

    def test_discovery_pins_before_the_first_client(self):
        for order in (1, -1):
            old, new = discovering(self.nodes(2))[::order]
            written_by("0.2.0", old).start()
            self.assertEqual(rights(new.start()), OLD_RIGHTS)

    def test_a_node_that_was_tried_out_is_new_to_the_cluster_that_it_joins(self):
        old, new = self.nodes(2)
        self.assertEqual(rights(new.start()), NEW_RIGHTS)
        new.ctl("cluster", "join", written_by("0.2.0", old).start().name)
        eventually_equal(lambda: rights(new), OLD_RIGHTS, "the rights on the new member")


class NativeKeys(DeploymentTest):
    def test_attributes(self):
        node = written_by("0.3.0", self.scene.node(settings=TENANTS)).start()
        self.assertEqual(rights(node), NEW_RIGHTS)
        node.wait_text("mqtt.client_attrs_language = sql changes that")
        node.wait_text("mqtt.client_attrs_allow_empty = off changes that")
        self.assertEqual(rights(written_by("0.2.0", node).start()), OLD_RIGHTS)
        node.wait_text("mqtt.client_attrs_allow_empty = off is pinned")
        self.assertNotIn("changes that", node.log())
        node.ctl("conf", "set", "mqtt.client_attrs_language=variform", "mqtt.client_attrs_allow_empty=on")
        eventually_equal(lambda: rights(node), NEW_RIGHTS, "the rights by the operator's settings")

    def test_a_backend_is_not_asked_with_an_empty_attribute(self):
        settings = {key: value for key, value in TENANTS.items() if key.startswith("auth.")}
        settings |= {"auth.http.acl_req.url": f"http://127.0.0.1:{PORT}/acl"}
        settings |= {"auth.http.acl_req.params": "site=${client_attrs.site}"}
        node = written_by("0.2.0", self.scene.node(settings=settings))
        service = WebService(node.host, lambda request: (200, ""))
        service.start()
        self.addCleanup(service.stop)
        node.start()
        for name, password in (("empty", EMPTY_SITE), ("missing", token())):
            node.client(name, username=name, password=password).subscribe("t")
        empty, missing = (request.params for request in service.requests)
        self.assertEqual(empty, missing)

    def test_pins_reach_a_new_member_but_not_one_that_ran_0_3(self):
        old, later, new = nodes = [self.scene.node(settings=TENANTS) for _ in range(3)]
        written_by("0.2.0", old).start()
        for node in (written_by("0.3.0", later), new):
            node.start().ctl("cluster", "join", old.name)
        wait_running(nodes)
        eventually_equal(lambda: rights(new), OLD_RIGHTS, "the rights on the new member")
        eventually(lambda: old.ctl("cluster", "verify", code=None).code == 0, "equal tables, and no drift")
        self.assertEqual(rights(later), NEW_RIGHTS)
        self.assertIn("= sql", (new.directory / "data/pinned.conf").read_text())

    def test_topics_of_the_api(self):
        node = self.scene.node(settings=API).start()
        publish = lambda topic: api_of(node).raw("POST", "/api/v4/mqtt/publish", {"topic": topic, "payload": "x"})
        odd = ["t/\r", "t/" * 200]
        self.assertNotIn(0, [json.loads(publish(topic).body)["code"] for topic in odd])
        reader = written_by("0.2.0", node).start().client("reader")
        reader.subscribe("t/#")
        for topic in ("t/+", *odd):
            publish(topic)
        self.assertEqual([reader.receive().topic for _ in odd], odd)
        reader.start_publish(odd[0], "clients are still checked")
        reader.wait_closed()

    def test_forwards(self):
        node, remote = self.scene.node().start(), self.scene.node().start()
        reader = remote.client("reader")
        reader.subscribe("+/t", qos=1)

        def bridge(name, forwards):
            config = {"address": f"{remote.address}:{remote.mqtt_port}", "forwards": forwards, "mountpoint": ""}
            node.ctl("resources", "create", "bridge_mqtt", "-i", name, "-c", json.dumps(config | {"clientid": name}))

        bridge("old, 1", "old/t")
        action = {"name": "data_to_mqtt_broker", "params": {"$resource": "old, 1", "payload_tmpl": "${payload}"}}
        node.ctl("rules", "create", "SELECT * FROM \"old/t\" WHERE payload = 'public'", json.dumps([action]))
        written_by("0.3.0", node).start().wait_text("rule_engine.ignore_forwards_of")
        writer = written_by("0.2.0", node).start().client("writer")
        writer.publish_all("old/t", ["private", "public"])
        self.assertEqual(reader.receive_payloads(1), ["public"])
        bridge("new", "new/t")
        writer.publish("new/t", "forwarded", qos=1)
        self.assertEqual(reader.receive_payloads(1), ["forwarded"])
        node.ctl("conf", "set", "rule_engine.ignore_forwards_of=none")
        eventually(lambda: writer.publish("old/t", "private", qos=1) or reader.drain(), "the old forwards")


class Emqx5Files(DeploymentTest):
    def with_file(self, text, **options):
        node = self.deploy(None, **options)
        (node.home / "etc/emqx.conf").write_text(text)
        return node

    def test_automatic_subscriptions(self):
        node = self.with_file("auto_subscribe.topics = [{topic = news}]\nauthorization {no_match = deny, sources = []}")
        node.start().login("guest").ping()
        eventually_equal(node.subscriptions, ["guest -> news"], "the subscriptions")
        node.wait_text("module.subscription.1.check_acl = on changes that")
        written_by("0.2.0", node).start().login("guest").ping()
        self.assertEqual(node.subscriptions(), [])

    def test_mountpoint(self):
        node = self.with_file(JWT + 'listeners.tcp.default.mountpoint = "${client_attrs.site}"')
        node.start().login("guest", EMPTY_SITE).subscribe("t")
        self.assertEqual(node.subscriptions(), ["guest -> t"])
        node.wait_text("zone.external.mountpoint_allow_empty = off changes that")
        written_by("0.2.0", node).start().login("guest", EMPTY_SITE).subscribe("t")
        self.assertEqual(node.subscriptions(), ["guest -> ${client_attrs.site}t"])

    def test_doctor_recommends_the_strict_mountpoint(self):
        node = self.with_file(JWT + 'listeners.tcp.default.mountpoint = "${client_attrs.site}"').start()
        follow_advice(node, "recommended/zone.*.mountpoint_allow_empty")

    def test_tls_listeners(self):
        old, host = written_by("0.2.0", self.scene.node()).start(), self.scene.host()
        settings = IMAGE_LISTENERS | {"node.name": f"new@{host.address}", "node.cookie": old.cookie, "node.epmd": "on"}
        node = self.with_file("listeners.tcp.default." + JWT, host=host, settings=settings)
        authority = Authority(self.scene.directory / "ca")
        (node.home / "etc/certs").mkdir()
        for file, name in zip((*authority.issue("server"), authority.cert), ("cert", "key", "cacert")):
            shutil.copy(file, node.home / f"etc/certs/{name}.pem")
        ports = lambda: [port for port in (1883, 8883, 8084) if node.listens(port)]
        node.start().wait_text("migration.implied_tls_listeners = off changes that")
        self.assertEqual(ports(), [1883, 8883, 8084])
        node.ctl("cluster", "join", old.name)
        eventually_equal(ports, [1883], "the open ports")
        node.stop()
        node.start()
        self.assertEqual(ports(), [1883])

    def test_a_disabled_listener_stays_closed(self):
        text = 'listeners.tcp.spare {bind = "0.0.0.0:1885", enable = false}'
        node = self.with_file(text, settings={"listener.tcp.spare.enable": "true"}).start()
        self.assertTrue(node.listens(1885))
        self.assertFalse(written_by("0.4.0", node).start().listens(1885))

    def test_multi_tenancy(self):
        node = self.with_file("multi_tenancy {\n default_max_sessions = 9\n}\n" + JWT).start()
        node.wait_text("limits for each tenant are not enforced")
        (node.home / "etc/emqx.conf").write_text(JWT + "multi_tenancy.allow_only_managed_namespaces = true")
        self.assertEqual(written_by("0.3.0", node).check_config().code, 1)
        (node.directory / "data/release").write_text("version = 0.2.0\n")
        node.start().wait_text("ignored, because migration.emqx_multi_tenancy = ignore")

    def test_the_rule_of_a_connector_with_a_newer_member(self):
        node = self.with_file(JWT + """
            connectors.kafka_producer.k {bootstrap_hosts = "127.0.0.1:1", allow_auto_topic_creation = false}
            actions.kafka_producer.a {connector = k, parameters.topic = raw}
            rule_engine.rules.r {sql = "SELECT * FROM \\"t\\"", actions = ["kafka_producer:a"]}""")
        written_by("0.3.0", node).start()
        self.assertEqual([one["enabled"] for one in ctl_json(node, "rules", "list")], [False])

    def test_skipped_rules(self):
        rule = 'rule_engine.rules.%s {sql = "SELECT %s(payload) AS p FROM \\"t\\"", actions = [{function = console}]}\n'
        node = self.with_file(JWT + rule % ("newer", "spb_decode") + rule % ("older", "json_decode"))
        enabled = lambda: sorted(one["id"] for one in ctl_json(node, "rules", "list") if one["enabled"])
        written_by("0.3.0", node).start()
        self.assertEqual(enabled(), ["newer", "older"])
        written_by("0.2.0", node).start()
        self.assertEqual(enabled(), ["older"])
        node.ctl("conf", "set", "rule.newer.enable=on")
        self.assertEqual(enabled(), ["newer", "older"])


if __name__ == "__main__":
    main()
