"""A rolling upgrade from the last release, whose programs are in MESHMQ_EARLIER_BIN. Run by `make upgrade-test`."""

import json
import os
import pathlib
import subprocess
import unittest

from harness import BIN, SceneTest, eventually, eventually_equal, main, wait_running
from pki import Authority
from access.test_built_in_access import connack, login, publishes, rule
from durability.test_durable import sleeper, waiting
from durability.test_failover import wait_for_replica
from operating.test_operations import SETTINGS, api_of, log_in
from access.test_tls_tickets import FULL, MAIN, Ticket, listener
from support.workload import UNLIMITED_QUEUES, Workload
from upgrades.test_pins import EMPTY_SITE, TENANTS, discovering, meshmq, rights

EARLIER = pathlib.Path(os.environ["MESHMQ_EARLIER_BIN"])
VERSION = subprocess.check_output([EARLIER / "meshmq", "version"], text=True).split()[-1]
FROM_0_1, BEFORE_0_3 = VERSION.startswith("0.1."), VERSION.startswith(("0.1.", "0.2."))
BEFORE_0_4 = BEFORE_0_3 or VERSION.startswith("0.3.")
BEFORE_0_5 = BEFORE_0_4 or VERSION.startswith("0.4.")
only_from_0_1 = unittest.skipUnless(FROM_0_1, "concerns a feature that only 0.1 lacks")
only_before_0_3 = unittest.skipUnless(BEFORE_0_3, "concerns a feature that 0.3 has")


class MixedCluster(SceneTest):
    def cluster_of(self, programs, settings):
        nodes = [self.scene.node(settings=settings) for _ in programs]
        for node, directory in zip(nodes, programs, strict=True):
            node.programs = directory
            node.start()
        for node in nodes[1:]:
            node.ctl("cluster", "join", nodes[0].name)
        wait_running(nodes)
        return nodes

    def switch(self, node, programs):
        node.stop()
        node.programs = programs
        node.start()


class Upgrade(MixedCluster):
    def test_under_load_there_and_back(self):
        nodes = self.cluster_of([EARLIER] * 3, UNLIMITED_QUEUES)
        load = Workload(self, nodes)
        for programs in (BIN, EARLIER):
            for number, node in enumerate(nodes):
                load.publish()
                load.subscribers[number].offline = load.members[number].offline = True
                load.publish()
                self.switch(node, programs)
                wait_running(nodes)
                for device in load.devices:
                    device.roam = True
                load.publish()
                load.check(exactly_once=True)
            nodes[0].ctl("cluster", "verify")
        load.stop()
        self.assertEqual({device.sessions_begun for device in load.devices}, {1})
        print(f"{len(load.checked)} acknowledged messages, none lost")

    @unittest.skipIf(FROM_0_1, "0.1 has no client attributes")
    def test_clients_keep_their_rights_there_and_back(self):
        first, second = nodes = self.cluster_of([EARLIER] * 2, TENANTS)
        before = rights(first)
        self.switch(second, BIN)
        wait_running(nodes)
        self.assertEqual(rights(second), before)
        eventually(lambda: first.ctl("cluster", "verify", code=None).code == 0, "equal tables, and no drift")
        second.stop()
        self.assertEqual(meshmq(second, "downgrade", "--to", VERSION).returncode, 0)
        second.programs = EARLIER
        self.assertEqual(rights(second.start()), before)
        self.assertNotIn("Cannot restore the membership", second.log())
        wait_running(nodes)

    @unittest.skipIf(FROM_0_1, "0.1 has no client attributes")
    def test_clients_keep_their_rights_when_empty_nodes_replace_the_members(self):
        earlier, second = self.cluster_of([EARLIER, BIN], TENANTS)
        before = rights(earlier)
        self.assertEqual(rights(second), before)
        earlier.ctl("cluster", "leave")
        third = self.scene.node(settings=TENANTS).start()
        third.ctl("cluster", "join", second.name)
        eventually(lambda: third.ctl("cluster", "verify", code=None).code == 0, "equal tables")
        eventually_equal(lambda: rights(third), before, "the rights on the third node")

    @unittest.skipIf(FROM_0_1, "0.1 has no client attributes")
    def test_the_first_client_of_a_discovered_node_keeps_its_rights(self):
        earlier, new = discovering([self.scene.node(settings=TENANTS) for _ in range(2)])
        earlier.programs = EARLIER
        self.assertEqual(rights(earlier.start()), rights(new.start()))

    @unittest.skipIf(FROM_0_1, "0.1 has no client attributes")
    def test_clients_keep_the_rights_of_a_rollback_without_the_downgrade_command(self):
        (node,) = self.cluster_of([BIN], TENANTS)
        rights(node)
        self.switch(node, EARLIER)
        before = rights(node)
        topic = f"$SYS/brokers/{node.name}/version"
        node.settings = TENANTS | {"acl_file": "{allow, all}."}
        self.switch(node, EARLIER)
        reader = node.client("reader", username="Ann", password=EMPTY_SITE)
        reader.subscribe(topic)
        eventually_equal(lambda: reader.receive_payloads(1), [VERSION], "the published version")
        node.settings = TENANTS
        self.switch(node, BIN)
        self.assertEqual(rights(node), before)

    def test_a_session_from_an_earlier_node_keeps_its_long_queue(self):
        settings = {"listener.tcp.external.zone": "fleet", "zone.fleet.max_mqueue_len": 100}
        earlier, later = self.cluster_of([EARLIER, BIN], settings | {"zone.external.max_mqueue_len": 5})
        sleeper(earlier)
        earlier.stop()
        payloads = [str(n) for n in range(50)]
        later.client("publisher").publish_all("q", payloads)
        self.assertEqual(waiting(later, 50), payloads)

    @only_from_0_1
    def test_tls_tickets_fall_back_to_a_full_handshake_between_the_versions(self):
        certificate = Authority(self.scene.directory / "ca").issue("server")
        earlier, later, other = self.cluster_of([EARLIER, BIN, BIN], listener(MAIN, certificate))
        Ticket(later).wait_until_resumed(other)
        self.assertEqual((Ticket(later).at(earlier), Ticket(earlier).at(later)), (FULL, FULL))

    def test_an_earlier_node_stores_login_tokens_for_its_upgrade(self):
        earlier, current = self.cluster_of([EARLIER, BIN], SETTINGS)
        current.ctl("admins", "add", "vera", "one")
        bearer = log_in(api_of(current), "one")
        eventually(lambda: earlier.ctl("cluster", "verify", code=None).code == 0, "the tables are equal")
        self.switch(earlier, BIN)
        eventually(lambda: api_of(earlier).raw("GET", "/api/v4/nodes", headers=bearer).status == 200, "it is valid")

    def test_sessions_fail_over_between_the_versions(self):
        for programs in ([EARLIER, BIN], [BIN, EARLIER]):
            primary, replica = self.cluster_of(programs, {})
            sleeper(primary)
            wait_for_replica(primary)
            primary.client("publisher").publish("q", "one", qos=2)
            primary.kill()
            self.assertEqual(waiting(replica, 1), ["one"])
            replica.kill()

    @only_from_0_1
    def test_an_earlier_node_fails_closed_on_acl_lists_and_superusers(self):
        first, second = nodes = self.cluster_of([BIN, BIN], {})
        for name in ("ann", "bob", "chief"):
            first.ctl("user", "add", name, "pw")
        first.ctl("user", "superuser", "chief", "on")
        first.ctl("acl", "add", "_all", "secret", "pub", "deny")
        rules = json.dumps([rule("deny", "publish", "t", retain=True)])
        first.ctl("acl", "set", "username", "ann", rules)
        self.switch(second, EARLIER)
        wait_running(nodes)
        self.assertEqual(connack(second, "chief"), 0)
        probes = ("ann", "t"), ("bob", "t"), ("chief", "secret")
        self.assertEqual([publishes(login(second, name), topic) for name, topic in probes], [False, True, False])
        self.assertIn("upgrade it first", str(first.ctl("acl", "set", "_all", rules, code=1)))
        self.assertIn("upgrade it first", str(first.ctl("banned", "add", "clientid_re", "^x", code=1)))
        self.switch(second, BIN)
        self.assertEqual([publishes(login(second, name), topic) for name, topic in probes], [True, True, True])

    @only_from_0_1
    def test_rules_wait_for_all_members_and_survive_a_downgrade(self):
        first, second = nodes = self.cluster_of([BIN, EARLIER], {})
        create = ("rules", "create", 'SELECT * FROM "t"', '[{"name": "do_nothing"}]', "-i", "kept")
        self.assertIn("upgrade all members first", str(first.ctl(*create, code=1)))
        self.switch(second, BIN)
        wait_running(nodes)
        first.ctl(*create)
        self.switch(second, EARLIER)
        eventually(lambda: "rules_unsupported" in first.ctl("alarms", "list", "activated").out, "the alarm")
        first.stop()
        self.switch(second, BIN)
        self.assertIn("kept", second.ctl("rules", "list").out)


if __name__ == "__main__":
    main()
