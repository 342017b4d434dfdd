"""The chart on a real control plane, with real brokers as pods: `make kubernetes-test`. Needs root."""

import base64
import os
import re
import shutil
import sys
import time
import unittest

import yaml
from charts import CHART, released_chart

import check_chart
from control_plane import ControlPlane
from harness import Scene, eventually, eventually_equal
from kubelet import Kubelet
from load import Load, open_client
from mqtt_client import MqttError

ROLLOUT_SECONDS = 240
QUICK = {"replicaCount": 2, "preStopSeconds": 1, "readinessProbe": {"periodSeconds": 2}}
NOT_AUTHORIZED = 0x87


class Cluster(unittest.TestCase):
    """One control plane for all tests, and a release for each."""

    @classmethod
    def setUpClass(cls):
        cls.scene = Scene("kubernetes")
        cls.addClassCleanup(shutil.rmtree, cls.scene.directory)
        cls.addClassCleanup(cls.scene.close)
        cls.plane, cls.outside = ControlPlane(cls.scene), cls.scene.host()
        cls.plane.start()
        cls.kubelet = Kubelet(cls.plane, zones=["zone-a", "zone-b"])
        cls.addClassCleanup(cls.kubelet.stop)

    def tearDown(self):
        result = self._outcome.result
        if any(test is self for test, _ in result.failures + result.errors):
            for pod in self.kubelet.pods.values():
                if pod.name.startswith(getattr(self, "release", "none")):
                    print(f"---- {pod.directory.name}\n{pod.log()[-3000:]}", flush=True)

    def install(self, release, values, chart=CHART):
        self.release = release
        self.plane.run("helm", "install", release, chart, "--values", "-", text=yaml.safe_dump(values))
        self.addCleanup(self.uninstall)

    def uninstall(self):
        pods = self.pods()
        self.plane.run("helm", "uninstall", self.release)
        for pod in pods:
            pod.thread.join(ROLLOUT_SECONDS)
        problems, self.kubelet.problems = self.kubelet.problems, []
        self.assertFalse(problems, "\n".join(problems))

    def upgrade(self, values, reuse="--reuse-values"):
        return self.plane.run("helm", "upgrade", self.release, CHART, reuse, "-f", "-", text=yaml.safe_dump(values))

    def create_secret(self, name, content):
        secret = {"metadata": {"name": name}, "stringData": content}
        self.plane.request("POST", "/api/v1/namespaces/default/secrets", secret)

    def cookie(self):
        secret = self.plane.get(f"/api/v1/namespaces/default/secrets/{self.release}")
        return base64.b64decode(secret["data"]["cookie"]).decode()

    def pods(self):
        return self.kubelet.running(self.release)

    def ready_pods(self):
        return [pod for pod in self.pods() if pod.ready]

    def rolled_out(self, count):
        if self.kubelet.problems:
            raise AssertionError("\n".join(self.kubelet.problems))
        stateful = self.plane.get(f"/apis/apps/v1/namespaces/default/statefulsets/{self.release}")
        status = stateful["status"]
        counts = {status.get(name) for name in ("replicas", "readyReplicas", "updatedReplicas")}
        current = status.get("observedGeneration") == stateful["metadata"]["generation"]
        return current and counts == {count} and len(self.ready_pods()) == count

    def wait_for_cluster(self, count):
        """Waits for the rollout, after which the pods must be one cluster; returns them."""
        eventually(lambda: self.rolled_out(count), f"{count} up-to-date pods are ready", ROLLOUT_SECONDS)
        pods = self.pods()
        for pod in pods:
            eventually_equal(lambda pod=pod: self.members(pod), [one.name for one in pods], f"{pod.name}'s cluster")
        return pods

    def members(self, pod):
        running = pod.ctl("cluster", "status").partition("stopped_nodes")[0]
        return sorted(re.findall(r"meshmq@([\w-]+)", running))

    def roll(self, values):
        """An upgrade that must replace every pod."""
        before = self.pods()
        self.upgrade(values)
        after = self.wait_for_cluster(len(before))
        self.assertFalse(set(before) & set(after), f"{values} did not restart every pod")
        return after

    def start_load(self):
        load = Load(self.outside, self.ready_pods)
        self.addCleanup(load.stop)
        return load

    def assert_nothing_lost(self, load):
        load.finish()
        self.assertEqual(load.sessions_lost, 0)

    def wait_unready(self, name):
        def pod():
            return next((one for one in self.pods() if one.name == name and one.readiness_failures >= 5), None)

        return eventually(pod, f"{name} keeps failing its readiness probe", ROLLOUT_SECONDS)

    def test_the_api_server_accepts_the_examples_and_the_manifest(self):
        texts = [check_chart.MANIFEST.read_text()]
        texts += [self.plane.run("helm", "template", "example", CHART, "-f", path) for path in (CHART / "ci").iterdir()]
        for text in texts:
            # The Prometheus Operator is not installed.
            objects = [one for one in check_chart.objects_of(text) if one["kind"] != "ServiceMonitor"]
            command = ["kubectl", "create", "--dry-run=server", "--validate=strict", "-f", "-"]
            self.assertEqual(len(self.plane.run(*command, text=yaml.safe_dump_all(objects)).splitlines()), len(objects))

    def test_upgrading_the_released_chart_and_scaling_lose_nothing(self):
        values = {"cookie": {"value": "of-the-release"}, "replicaCount": 2, "preStopSeconds": 1}
        self.install("life", values, released_chart("0.1", self.scene.directory))
        self.wait_for_cluster(2)
        load = self.start_load()
        self.roll(QUICK | {"config": {"listener.tcp.external.max_connections": 1024000}})
        for count in (3, 2):
            self.upgrade({"replicaCount": count})
            self.wait_for_cluster(count)
        pods = self.roll({"config": {"mqtt.max_packet_size": "2MB"}})
        self.assert_nothing_lost(load)
        # Both pods restarted after life-2 was removed, and have tried to reach it.
        for _ in range(5):
            for pod in pods:
                self.assertNotIn("life-2", pod.ctl("alarms", "list", "activated"))
            time.sleep(1)

    def test_the_cookie_survives_upgrades_and_credentials_rotate_without_loss(self):
        self.install("keys", QUICK)
        pods, generated = self.wait_for_cluster(2), self.cookie()
        self.assertGreaterEqual(len(generated), 32)
        self.upgrade(QUICK, reuse="--reset-values")
        self.assertEqual((self.cookie(), self.wait_for_cluster(2)), (generated, pods))
        cert, key = self.plane.authority.issue("nodes", "DNS:*.keys-headless.default.svc.cluster.local")
        files = {"tls.crt": cert, "tls.key": key, "ca.crt": self.plane.authority.cert}
        self.create_secret("nodes", {name: path.read_text() for name, path in files.items()})
        load = self.start_load()
        self.roll({"cookie": {"value": "rotated", "previous": generated}})
        self.roll({"cookie": {"previous": ""}, "distTls": {"enabled": True, "secret": "nodes", "allowPlaintext": True}})
        for step in ({"allowPlaintext": False}, {"allowPlaintext": True}, {"enabled": False}):
            self.roll({"distTls": step})
        self.assert_nothing_lost(load)
        self.assertEqual(self.cookie(), "rotated")

    def test_a_changed_cookie_stops_the_rollout_until_it_is_rolled_back(self):
        self.install("wrong", QUICK | {"cookie": {"value": "first"}})
        first, _ = self.wait_for_cluster(2)
        self.assertIn("WARNING: the cookie has changed", self.upgrade({"cookie": {"value": "second"}}))
        self.wait_unready("wrong-1")
        self.assertEqual(self.ready_pods(), [first])
        self.plane.run("helm", "rollback", self.release)
        self.assertIs(self.wait_for_cluster(2)[0], first)

    def test_pods_are_not_ready_until_discovery_is_permitted(self):
        self.install("role", QUICK | {"rbac": {"create": False}})
        for name in ("role-0", "role-1"):
            self.assertFalse(self.wait_unready(name).ready)
        self.upgrade({"rbac": {"create": True}})
        self.wait_for_cluster(2)

    def test_files_secrets_listeners_and_racks_reach_the_broker(self):
        self.create_secret("users", {"MESHMQ_AUTH__USER__2__USERNAME": "bob", "MESHMQ_AUTH__USER__2__PASSWORD": "b #2"})
        self.create_secret("extra", {"file": "mounted"})
        spread = {"maxSkew": 1, "topologyKey": "topology.kubernetes.io/zone", "whenUnsatisfiable": "DoNotSchedule"}
        values = {
            "config": {
                "allow_anonymous": False,
                "cluster.autoheal": True,
                "auth.user.1": {"username": "ann", "password": "a-1"},
            },
            "acl": {"rules": '{allow, all, publish, ["open"]}.\n{deny, all}.\n'},
            "envFrom": [{"secretRef": {"name": "users"}}],
            "extraVolumes": [{"name": "extra", "secret": {"secretName": "extra"}}],
            "extraVolumeMounts": [{"name": "extra", "mountPath": "/etc/extra"}],
            "websocket": {"enabled": True},
            "rack": {"from": "zone"},
            "topologySpreadConstraints": [spread],
            "persistence": {"size": "1.5Gi"},
        }
        self.install("values", QUICK | values)
        pods = self.wait_for_cluster(2)
        racks = [re.search(r"zone-\w", pod.ctl("conf", "show", "node.rack"))[0] for pod in pods]
        self.assertEqual(sorted(racks), ["zone-a", "zone-b"])
        self.assertEqual(pods[0].execute("cat", "/etc/extra/file").stdout, "mounted")
        self.outside.connect(pods[0].host.address, 8083).close()
        for user, password in (("ann", "a-1"), ("bob", "b #2")):
            client = self.client(pods[0], user).connect(username=user, password=password)
            self.assertLess(client.puback_code("open", "x"), 0x80)
            self.assertEqual(client.puback_code("closed", "x"), NOT_AUTHORIZED)
        with self.assertRaisesRegex(MqttError, "CONNACK 0x8[67]"):
            self.client(pods[0], "anonymous").connect()

    def client(self, pod, client_id):
        client = open_client(self.outside, pod, client_id)
        self.addCleanup(client.drop)
        return client


if __name__ == "__main__":
    if os.geteuid() != 0:
        sys.exit("The Kubernetes test needs root: its pods run as other users.")
    os.umask(0o022)
    unittest.main(verbosity=2)
