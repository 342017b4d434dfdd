"""Values and defaults of an EMQX 5 configuration mean here what they mean there."""

import shutil
import time

from support.emqx5_deployment import DeploymentTest
from harness import eventually, main
from pki import Authority
from access.test_security_keys_logins import token


class Meanings(DeploymentTest):
    def configured(self, text, acl=None):
        node = self.deploy(None)
        (node.home / "etc/emqx.conf").write_text("node {}\n" + text)
        if acl:
            (node.home / "etc/acl.conf").write_text(acl)
        return node

    def test_a_retained_size_of_zero_is_no_limit(self):
        client = self.configured("retainer.max_payload_size = 0KB").start().login("c")
        client.publish("state", "on", qos=1, retain=True)
        client.subscribe("state")
        self.assertEqual(client.receive_payloads(1), ["on"])

    def test_a_certificate_at_the_default_path_opens_the_tls_listeners(self):
        node = self.configured("authorization.include_mountpoint = false")
        (node.home / "etc/certs").mkdir()
        for made, name in zip(Authority(self.scene.directory / "ca", "ca").issue("server"), ("cert.pem", "key.pem")):
            shutil.copy(made, node.home / "etc/certs" / name)
        node.start()
        self.assertTrue(node.listens(8883) and node.listens(8084))

    def test_automatic_subscriptions_need_no_rule_and_reach_no_other_client(self):
        topics = 'auto_subscribe.topics = [{topic = "${clientid}/#"}, {topic = "at/${host}"}]'
        node = self.configured(topics, acl="{deny, all}.").start()
        for name in ("a", "a/b", "$SYS"):
            self.assert_rights(node.login(name, source="127.0.0.1"), cannot_subscribe=["b/#", "#"])
        filters = {line.split(" -> ")[1] for line in node.ctl("subscriptions", "list").out.splitlines()}
        self.assertEqual(filters, {"a/#", "at/127.0.0.1"})

    def test_annotations_of_a_rule_are_ignored_and_unknown_conditions_refused(self):
        jwt = 'authentication = [{mechanism = jwt, use_jwks = false, algorithm = "hmac-based", secret = key}]'
        node = self.configured(jwt).start()
        rule = {"permission": "deny", "action": "all", "topic": "a"}
        annotated = node.login("u", token(acl=[rule | {"id": 4, "createdAt": 0}]))
        self.assert_rights(annotated, publishes=["b"], cannot_publish=["a"])
        self.assertNotEqual(node.connack("u", token(acl=[rule | {"ipaddr": "10.0.0.1"}])), 0)

    def test_without_a_cache_a_publish_waits_for_the_current_rules(self):
        node = self.configured(
            """authorization {no_match = deny, cache.enable = false,
            sources = [{type = redis, redis_type = single, server = "127.0.0.1:6379", cmd = "HGETALL ${username}"}]}"""
        )
        self.scene.spawn(node.host, ["redis-server", "--bind", "127.0.0.1", "--save", "", "--logfile", "/dev/null"])
        grant = ["redis-cli", "hset", "u", "t", "all"]
        eventually(lambda: node.host.run(grant, check=False).returncode == 0, "Redis")
        client = node.start().login("u")
        # Not by a PUBLISH, which could leave a refresh running in the background.
        self.assert_rights(client, subscribes=["t"])
        node.host.run(["redis-cli", "del", "u"])
        time.sleep(1.1)  # the minimum time between two queries
        self.assert_rights(client, cannot_publish=["t"])

    def test_a_hook_server_that_was_ignored_stays_off_until_it_is_enabled(self):
        for more, code in (({}, 0), ({"exhook.server.old.enable": "true"}, 0x88)):
            node = self.configured('exhook.servers = [{name = old, url = "http://127.0.0.1:1"}]')
            node.settings |= more | {"migration.unsupported_emqx_settings": "ignore"}
            self.assertEqual(node.start().connack(), code)
            self.assertEqual("this hook server is not called" in node.log(), not more)

    def test_an_mqtt_action_forwards_the_properties(self):
        node = self.configured(
            """connectors.mqtt.self {server = "127.0.0.1:1883", proto_ver = v5}
            actions.mqtt.out {connector = self, parameters {topic = far, payload = "${payload}", qos = 1}}
            rule_engine.rules.r {sql = "SELECT * FROM 'ask'", actions = ["mqtt:out"]}"""
        )
        client = node.start().login("c")
        client.subscribe("far")
        sent = {"response_topic": "reply", "correlation_data": b"\xff\0", "user": [("k", "1"), ("k", "2")]}
        client.publish("ask", "x", qos=1, properties=sent)
        self.assertEqual(client.receive().properties, sent)


if __name__ == "__main__":
    main()
