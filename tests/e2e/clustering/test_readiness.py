"""A node is ready, or alive, because of what it has seen and not because a time-out has passed."""

import json
import shutil
import time

import pki
from harness import SceneTest, eventually, eventually_equal, main, wait_running
from support.health import MONITORED, alarms, get, local, not_ready, wait_alarm, wait_no_alarm
from test_discovery import WithEtcd
from test_dist_tls import TlsScene, optfile
from test_k8s import WithApiServer


def start_copy(scene, original, **options):
    """Starts a backup of `original`, which is stopped for it and runs again, on a host of its own."""
    original.stop()
    copy = scene.node(**options)
    shutil.copytree(original.directory / "data", copy.directory / "data")
    original.start()
    return copy.start()


def comes_in(node, client_id):
    client = node.open(client_id)
    client.start_connect()
    return client.wait_connack() == 0


class Refused(SceneTest):
    def test_a_member_with_the_wrong_cookie_is_not_ready_and_its_peer_raises_an_alarm(self):
        first, second = nodes = self.scene.cluster(2)
        second.stop()
        second.cookie = "mistyped"
        self.assertRegex(not_ready(second.start()), rf"refused by {first.name}: cookie refused")
        self.assertEqual(local(second, "meshmq", "ping").returncode, 0)
        self.assertIn(f"{second.name}: cookie refused", wait_alarm(first, "cluster_links"))
        self.assertEqual(not_ready(first), "")
        second.ctl("conf", "set", "cluster.autoclean=1s")
        wait_alarm(second, "nodes_missing")
        self.assertIn("cookie refused", not_ready(second), "cluster.autoclean is no evidence")
        first.stop()
        first.cookie = second.cookie
        first.start()
        wait_running(nodes)
        eventually_equal(lambda: not_ready(second), "", "readiness")

    def test_a_new_node_that_the_discovered_ones_refuse_is_not_ready(self):
        hosts = [self.scene.host(), self.scene.host()]
        seeds = ",".join(f"meshmq@{host.address}" for host in hosts)
        settings = {"cluster.discovery": "static", "cluster.static.seeds": seeds, "cluster.discovery_interval": "1s"}
        first = self.scene.node(hosts[0], settings=settings).start()
        second = self.scene.node(hosts[1], cookie="another", settings=settings).start()
        self.assertIn("cookie refused", not_ready(second))
        self.assertIn(f"{second.name}: cookie refused", wait_alarm(first, "discovery"))
        self.assertEqual(not_ready(first), "")


class RefusedByDiscovery(WithApiServer):
    def test_a_starting_node_is_not_ready_and_a_serving_one_raises_an_alarm(self):
        rights = self.state["rights"]
        node = self.node(**{"cluster.start_wait": "3s"})
        self.control(pods=self.pods([node]), rights=[])
        self.start_api()
        eventually(lambda: self.server.connect(self.server.address, 6443).close() is None, "the API server listens")
        self.assertIn("HTTP 403", not_ready(node.start()))
        self.control(rights=[right for right in rights if right != "watch"])
        eventually_equal(lambda: not_ready(node), "", "readiness")
        wait_no_alarm(node, "discovery")
        self.control(rights=[])
        self.assertIn("HTTP 403", wait_alarm(node, "discovery"))
        self.assertEqual(not_ready(node), "")


class RefusedByEtcd(WithEtcd):
    def test_a_starting_node_is_not_ready_and_a_serving_one_raises_an_alarm(self):
        server = self.scene.host()
        self.etcd(server, "etcd")
        self.require_login(server)
        login = '{"name": "root", "password": "%s"}'

        def change_password(old, new):
            token = json.loads(self.etcd_says(server, "/v3/auth/authenticate", "POST", login % old))["token"]
            answer = self.etcd_says(server, "/v3/auth/user/changepw", "POST", login % new, token=token)
            self.assertNotIn("error", answer)

        etcd = {"server": f"http://{server.address}:2379", "user": "root", "password": "next"}
        settings = {"cluster.discovery": "etcd", "cluster.discovery_interval": "1s", "cluster.start_wait": "3s"}
        node = self.scene.node(settings=settings | {f"cluster.etcd.{key}": value for key, value in etcd.items()})
        self.assertIn("authentication failed", not_ready(node.start()))
        change_password("secret", "next")
        eventually_equal(lambda: not_ready(node), "", "readiness")
        wait_no_alarm(node, "discovery")
        change_password("next", "secret")
        self.assertIn("authentication failed", wait_alarm(node, "discovery"))
        self.assertEqual(not_ready(node), "")


class Copies(SceneTest):
    def test_a_restored_backup_stays_out_while_the_original_runs(self):
        first, second = nodes = self.scene.cluster(2)
        first.ctl("user", "add", "ann", "secret")
        copy = start_copy(self.scene, first)
        self.assertIn(f"a copy of those of {first.name}", not_ready(copy))
        copy.stop()
        self.assertIn(first.name, wait_alarm(copy.start(), "restored_copy"))
        self.assertIn("ann", copy.ctl("user", "list").out)
        copy.ctl("user", "del", "ann")
        wait_running(nodes)
        self.assertIn("ann", second.ctl("user", "list").out)
        copy.ctl("cluster", "leave")
        self.assertEqual(not_ready(copy), "")
        wait_no_alarm(copy, "restored_copy")

    def test_a_peer_tells_that_the_original_runs_where_the_copy_cannot_reach_it(self):
        first, _ = self.scene.cluster(2, settings={"node.net_ticktime": "3s"})
        spare = self.scene.host()
        spare.run(["ip", "route", "add", "unreachable", first.address])
        copy = start_copy(self.scene, first, host=spare, settings=first.settings)
        self.assertIn(f"a copy of those of {first.name}", not_ready(copy))

    def test_a_clone_of_the_same_name_does_not_take_the_place_of_a_restarting_original(self):
        first, second = self.scene.cluster(2)
        second.stop()
        clone = self.scene.node(name=second.name)
        shutil.copytree(second.directory / "data", clone.directory / "data")
        wait_running([first, second.start()])
        clone.start().wait_log("stays out of the cluster until it is restarted")
        second.stop()
        time.sleep(6)  # longer than cluster.redial_max
        self.assertEqual(first.status(), ([first.name], [second.name]))
        self.assertIn("another node with this name", not_ready(clone))


class Certificates(TlsScene):
    def test_an_expired_certificate_is_an_alarm_and_fails_no_probe(self):
        host = self.scene.host()
        cert, key = self.authority.issue("node", f"IP:{host.address}", pki.LONG_AGO)
        node = self.tls_node(host, optfile(self.scene.directory / "dist.conf", cert, key, self.authority.cert))
        node.settings = MONITORED
        self.assertEqual(local(node.start(), "meshmq", "ping").stdout, "pong\n")
        self.assertEqual(not_ready(node), "")
        self.assertRegex(wait_alarm(node, "certificate_expiry"), rf"{cert} expired on 2020-0[12]-")
        self.assertNotEqual(node.ctl("status", code=None).code, 0, "by name and cookie, TLS is still required")
        self.authority.issue("node", f"IP:{host.address}")
        wait_no_alarm(node, "certificate_expiry")
        key.unlink()
        self.assertEqual(local(node, "meshmq", "ping").stdout, "pong\n")

    def test_the_ca_of_a_backend_is_watched_too(self):
        settings = {
            "auth.http.auth_req.url": "https://127.0.0.1:1/",
            "auth.http.ssl.cacertfile": self.authority.cert,
        }
        node = self.scene.node(settings=settings).start()
        self.assertNotIn("certificate_expiry", alarms(node))
        node.ctl("conf", "set", "os_mon.certificate_warning=40d")
        self.assertIn("auth.http.ssl.cacertfile", wait_alarm(node, "certificate_expiry"))


class StaleAddress(SceneTest):
    def test_a_connection_that_works_wins_over_a_dial_that_hangs(self):
        settings = {"node.net_setuptime": "120s", "cluster.start_wait": "3s"}
        lesser, greater = self.scene.cluster(2, settings=settings)
        session = lesser.client("device", clean=False)
        session.subscribe("t", qos=1)
        session.disconnect()
        lesser.stop()
        # Dials to its EPMD vanish from now on, as those to an old address do.
        greater.host.run(["ip", "link", "add", "void", "type", "veth", "peer", "name", "void-end"])
        for device in ("void", "void-end"):
            greater.host.run(["ip", "link", "set", device, "arp", "off", "up"])
        greater.host.run(["ip", "route", "add", "default", "dev", "void", "table", "7"])
        greater.host.run(["ip", "rule", "add", "to", lesser.address, "dport", "4369", "table", "7"])
        eventually(lambda: greater.host.run(["ss", "-Htn", "state", "syn-sent"]).stdout, "a dial hangs")
        self.assertEqual(lesser.start().status(), ([lesser.name, greater.name], []))
        self.assertTrue(lesser.client("device", clean=False).session_present)


class Rebalancing(SceneTest):
    def test_a_node_that_sheds_clients_is_not_ready_and_it_ends_although_they_come_back(self):
        full, empty = self.scene.cluster(2, settings=MONITORED)
        for number in range(16):
            full.client(f"c{number}")
        full.ctl("cluster", "rebalance", "start", "--rate", "2")
        eventually_equal(lambda: get(full, "/api/v4/readyz")[0], 503, "readiness while shedding")
        self.assertEqual(not_ready(empty), "")
        eventually_equal(lambda: get(full, "/api/v4/readyz")[0], 200, "readiness afterwards")
        for number in range(8):
            eventually(lambda n=number: comes_in(full, f"back{n}"), "a client returns")
        for node in (full, empty):
            eventually(lambda n=node: ": off" in n.ctl("cluster", "rebalance", "status").out, "the end")


if __name__ == "__main__":
    main()
