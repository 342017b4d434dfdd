"""Each remedy in the upgrade notes since 0.2.0 is run: here, or by the test that PROOFS names."""

import pathlib
import re
import signal

from durability.test_durable import sleeper
from durability.test_failover import wait_for_replica
from durability.test_history import start_together
from harness import SceneTest, main, wait_running
from migration import test_emqx5_backends as emqx5
from support.queue_checks import consumer, jobs
from upgrades.test_earlier_queues import resume
from upgrades.test_pins import meshmq

E2E = pathlib.Path(__file__).resolve().parents[1]
PAGES = [E2E / f"../../docs/{folder}/upgrade-notes.md" for folder in ("operate", "archive")]
NOTES = "".join(page.read_text() for page in PAGES).partition("## From 0.1 to")[0]
REMEDIES = set(re.findall(r"^\| .* \| (.+) \|$", NOTES, re.MULTILINE)) - {"What to do", "Pin"}
# These ask nothing of the broker.
PROCEDURES = {"Rotate these secrets.", "Adjust alerts on the log.", "Pause the changes."}
# A part of the remedy -> the suite, and the beginning of the name of its test or row.
PROOFS = {
    "give_up_after": "setups_of_0_3 test_give_up_after",
    "clean_returns": "setups_of_0_3 test_clean_returns",
    "sparkplug_births": "setups_of_0_3 test_births",
    "client_attrs_language": "pins test_attributes",
    "client_attrs_allow_empty": "pins test_attributes",
    "mountpoint_allow_empty": "pins test_mountpoint",
    "check_acl": "pins test_automatic_subscriptions",
    "implied_tls_listeners": "pins test_tls_listeners",
    "emqx_multi_tenancy": "pins test_multi_tenancy",
    "check_internal_topics": "pins test_topics_of_the_api",
    "ignore_forwards_of": "pins test_forwards",
    "rule.ID.enable": "pins test_skipped_rules",
    "sso.oidc.enable": "sso test_an_upgrade",
    "max_mqueue_len": "remedies test_queue_length",
    "handover_wait": "departures test_a_leave_without_a_handover",
    "Repeat it": "departures test_a_leave_fails_until",
    "disk_stall_timeout": "failing_peers test_only_the_publishers_of_a_congested_link_wait",
    "Let clients reconnect": "failover_store test_only_the_owner_of_a_long_queue_waits",
    "Start or remove the node": "remedies test_a_missing_node",
    "store_commit_delay": "remedies test_no_commit_delay",
    "shared_dispatch_ack_enabled": "shared test_dispatch_ack",
    "shared_redeliver_after": "remedies test_messages_stay_with_their_member",
    "max_dead_letter_bytes": "dead_letters test_the_oldest_are_dropped_at_the_limit",
    "sinks replay": "earlier_queues test_all_nodes",
    "strict_mode": "remedies test_noncharacters",
    "acl_refresh_on_subscribe": "security_keys_backends acl_refresh_on_subscribe",
    "`headers`": "remedies test_own_headers",
    "user agent": "remedies test_another_user_agent",
    "Connect the publisher": "explain test_it_finds_the_publisher",
    "Write the prefix": "input_checks test_a_rule_must_name_a_reserved_prefix",
    "Log in with that password": "security_keys dashboard.default_user.password",
}
GROUP = "$share/g/t"


class Notes(SceneTest):
    def test_every_remedy_has_a_test(self):
        self.assertEqual({text for text in REMEDIES if not any(part in text for part in PROOFS)}, PROCEDURES)
        for part, proof in PROOFS.items():
            suite, name = proof.split()
            (file,) = [*E2E.glob(f"test_{suite}.py"), *E2E.glob(f"*/test_{suite}.py")]
            self.assertTrue(re.search(f'(def |Row."){name}', file.read_text()), proof)
            self.assertIn(part, " ".join(REMEDIES))

    def test_a_node_accepts_every_setting_as_it_is_written(self):
        settings = {"module.subscription.N.topic": "t", "rule.ID.sql": 'SELECT * FROM "t"'}
        settings |= {"resource.out.type": "web_hook", "resource.out.url": "http://127.0.0.1:1"}
        for remedy in REMEDIES:
            prefix = "resource.out." if remedy.startswith("In the resource") else ""
            for key, value in re.findall(r"`(\S+) = (\S+)`", remedy):
                settings[prefix + key.replace("*", "external")] = value
        self.assertIn("node.store_commit_delay", settings)
        done = meshmq(self.scene.node(settings=settings), "check-config")
        self.assertEqual(done.returncode, 0, done.stderr)


class Remedies(SceneTest):
    def test_queue_length(self):
        for settings, first in (({}, "0"), ({"zone.external.max_mqueue_len": 1000}, "5")):
            node = self.scene.node(settings=settings).start()
            sleeper(node)
            node.client().publish_all("q", jobs(1005))
            self.assertEqual(node.client("sleeper", clean=False).receive_payloads(1), [first])

    def test_noncharacters(self):
        client = consumer(self.scene.node(settings={"mqtt.strict_mode": "false"}).start(), "device", "t/+")
        client.publish("t/\uffff", "x", qos=1)
        self.assertEqual(client.receive().topic, "t/\uffff")

    def test_no_commit_delay(self):
        node = self.scene.node(settings={"node.store_commit_delay": "0ms"}).start()
        node.client().publish("t", "stored", qos=1, retain=True)
        node.kill()
        self.assertEqual(consumer(node.start(), "reader", "t").receive_payloads(1), ["stored"])

    def test_messages_stay_with_their_member(self):
        keys = ("broker.shared_rebalance_after", "broker.shared_redeliver_after")
        node = self.scene.node(settings=dict.fromkeys(keys, "false")).start()
        control = self.scene.node(settings=dict.fromkeys(keys, "2s")).start()
        hung, idle = {}, {}
        for one in (node, control):
            hung[one] = consumer(one, "hung", GROUP, acknowledges=False, clean=False)
            one.client().publish_all("t", jobs(40))
            hung[one].receive_payloads(32)
            idle[one] = consumer(one, "idle", GROUP)
        idle[control].receive_payloads(8)
        self.assertEqual(idle[node].drain(), [])
        for client in hung.values():
            client.drop()
        idle[control].receive_payloads(32)
        self.assertCountEqual(idle[node].receive_payloads(8), jobs(8, 32), "only those that it was never sent")
        self.assertEqual(idle[node].drain(), [])

    def test_a_missing_node(self):
        settings = {"cluster.start_wait": "1s", "cluster.handover_wait": 0, "cluster.dead_node_wills": "1h"}
        primary, *others = self.scene.cluster(3, settings=settings)
        sleeper(primary)
        wait_for_replica(primary)
        for remedy in (primary.start, lambda: others[0].ctl("cluster", "force-leave", primary.name)):
            # A running primary would release its replica.
            primary.process.send_signal(signal.SIGSTOP)
            for node in others:
                node.stop()
            primary.kill()
            start_together(others)
            wait_running(others, [primary])
            others[0].client("sleeper", version=5, clean=False, expect=0x89)
            remedy()
            resume(primary if primary.running else others[0], "sleeper").disconnect()
            if primary.running:
                wait_for_replica(primary)


class Emqx5Remedies(emqx5.ServiceTest):
    def test_own_headers(self):
        self.start(f"authentication = [{emqx5.authenticator('ann', 'headers.x-key = k')}]").login("ann")
        self.assertNotEqual(self.service.requests[0].headers["accept"], "application/json")

    def test_another_user_agent(self):
        api = emqx5.Api(self.start("mqtt {\n max_inflight = 5\n}"), secret="own")
        status = lambda agent: api.raw("GET", "/api/v4/nodes", headers={"User-Agent": agent}).status
        self.assertEqual([status("EMQX-Exporter"), status("curl")], [404, 200])


if __name__ == "__main__":
    main()
