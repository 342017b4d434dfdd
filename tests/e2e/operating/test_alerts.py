"""Every shipped Prometheus alert fires when its condition is caused on real nodes, and none fires without one.

The rules wait for up to 15 minutes. So two scrapes are taken while the condition holds, and promtool evaluates the
rules on 20 minutes in which gauges keep their value and counters keep their rate.
"""

import json
import os
import pathlib
import re
import resource
import signal
import subprocess
import time
import unittest

import pki
from harness import SceneTest, eventually, eventually_equal, main
from support.health import MONITORED, gauge, get, not_ready, scrape
from mqtt_client import binary, varint
from requirements import need_program

RULES = pathlib.Path(__file__).resolve().parents[3] / "packaging/monitoring/alerts.yml"
COUNTER = re.compile(r"\w+_(total|bucket|sum|count)\{")
CAUSED = set()


def causes(*alerts):
    CAUSED.update(alerts)
    return lambda test: test


def publish_packet(topic, retain=False):
    body = binary(topic) + b"x"
    return bytes([0x30 | retain]) + varint(len(body)) + body


class Alerts(SceneTest):
    def node(self, **settings):
        return self.scene.node(settings={**MONITORED, **settings})

    def series(self, node, during):
        try:
            before, began = scrape(node), time.monotonic()
            during()
            after, seconds = scrape(node), time.monotonic() - began
        except ConnectionRefusedError:
            return {'up{job="meshmq"}': "0+0x20"}
        series = {'up{job="meshmq"}': "1+0x20"}
        for name, value in after.items():
            step = (value - before.get(name, 0)) * 60 / seconds if COUNTER.match(name) else 0
            # promtool's clock starts at 0.
            start = value - time.time() if "_timestamp_seconds{" in name else value
            series[name] = f"{start:f}+{step:f}x20"
        return series

    def firing(self, node, during=lambda: None):
        """The names of the alerts that fire."""
        series = [{"series": name, "values": values} for name, values in self.series(node, during).items()]
        # promtool prints the samples that it finds instead of the expected ones.
        query = {"expr": 'ALERTS{alertstate="firing"}', "eval_time": "20m", "exp_samples": []}
        test = {"interval": "1m", "input_series": series, "promql_expr_test": [query]}
        path = self.scene.directory / "rules-test.json"
        path.write_text(json.dumps({"rule_files": [str(RULES)], "evaluation_interval": "1m", "tests": [test]}))
        need_program("promtool")
        done = subprocess.run(["promtool", "test", "rules", path], capture_output=True, text=True, check=False)
        names = set(re.findall(r'alertname=\\?"(\w+)', done.stdout + done.stderr))
        self.assertEqual(done.returncode != 0, bool(names), done.stdout + done.stderr)
        return names

    def expect(self, node, *alerts, during=lambda: None):
        eventually_equal(lambda: set(alerts) - self.firing(node, during), set(), "the alerts that do not fire")

    @causes("MeshmqNodeDown", "MeshmqMemberStopped", "MeshmqMemberMissing", "MeshmqAlarm", "MeshmqForwardsDropped")
    def test_a_node_crashes(self):
        settings = {**MONITORED, "cluster.forward_keep_bytes": 0, "zone.external.session_store": "memory"}
        first, second = self.scene.cluster(2, settings=settings)
        second.client("away", clean=False).subscribe("t", qos=1)
        self.assertEqual(self.firing(first), set())
        second.kill()
        self.expect(second, "MeshmqNodeDown")
        publisher = first.client("publisher", version=5)
        self.expect(first, "MeshmqMemberStopped")
        self.expect(first, "MeshmqForwardsDropped", during=lambda: publisher.puback_code("t", "x"))
        first.ctl("conf", "set", "cluster.autoclean=1s")
        self.expect(first, "MeshmqMemberMissing", "MeshmqAlarm")

    @causes("MeshmqClusterSplit", "MeshmqConfigDrift", "MeshmqNotReady")
    def test_a_cluster_drifts_is_evacuated_and_partitioned(self):
        first, second = self.scene.cluster(2, settings={**MONITORED, "node.net_ticktime": "3s"})
        second.ctl("conf", "set", "allow_anonymous=false")
        second.ctl("cluster", "evacuate", "start")
        self.expect(second, "MeshmqConfigDrift", "MeshmqNotReady")
        second.host.unplug()
        self.expect(first, "MeshmqClusterSplit")

    @causes("MeshmqCertificateExpiring", "MeshmqCertificateExpired", "MeshmqRevocationListExpired")
    def test_certificates_expire(self):
        authority = pki.Authority(self.scene.directory / "pki")
        cert, key = authority.issue("server")
        crl = authority.revocations()
        files = {"certfile": cert, "keyfile": key, "cacertfile": authority.cert, "crlfile": crl}
        files["verify"] = "verify_peer"
        listener = {f"listener.ssl.external.{name}": value for name, value in files.items()}
        node = self.node(**listener, **{"listener.ssl.external": "127.0.0.1:0"}).start()
        self.assertEqual(self.firing(node), set())
        authority.issue("server", dates=["-days", "3"])
        node.process.send_signal(signal.SIGHUP)
        self.expect(node, "MeshmqCertificateExpiring")
        self.assertNotIn("MeshmqCertificateExpired", self.firing(node))
        authority.issue("server", dates=pki.LONG_AGO)
        authority.openssl("ca", "-config", authority.config, "-gencrl", "-crlsec", 1, "-out", crl)
        node.process.send_signal(signal.SIGHUP)
        self.expect(node, "MeshmqCertificateExpired", "MeshmqRevocationListExpired")

    @causes("MeshmqStoreFailing", "MeshmqStoreBehind")
    def test_the_disk_is_full(self):
        node = self.node()
        data = node.directory / "data"
        data.mkdir()
        if subprocess.run(["mount", "-t", "tmpfs", "-o", "size=50m", "tmpfs", data], check=False).returncode != 0:
            self.skipTest("no right to mount")
        try:
            publisher = node.start().client("publisher")
            (data / "reserve").unlink(missing_ok=True)
            subprocess.run(["dd", "if=/dev/zero", f"of={data}/filler", "bs=4k"], capture_output=True, check=False)
            for number in range(90):
                publisher.publish(f"large/{number}", os.urandom(500_000), retain=True)
            self.expect(node, "MeshmqStoreFailing")
            eventually(lambda: not_ready(node), "the node is not ready")
            self.assertEqual(get(node, "/status")[0], 503)
            publisher.socket.sendall(b"".join(publish_packet(f"{n}", retain=True) for n in range(101_000)))
            eventually(lambda: gauge(node, "meshmq_store_waiting_rows") > 100_000, "rows pile up", 120)
            self.expect(node, "MeshmqStoreBehind")
            for _ in range(10):
                self.assertGreater(gauge(node, "meshmq_store_waiting_rows"), 100_000, "a dip would reset the alert")
                time.sleep(0.15)
        finally:
            node.kill()
            subprocess.run(["umount", "-l", data], check=False)

    @causes("MeshmqListenerNearlyFull", "MeshmqDescriptorsNearlyExhausted")
    def test_connections_approach_the_limits(self):
        node = self.node(**{"listener.tcp.external.max_connections": 160}).start()
        for number in range(150):
            node.client(f"c{number}")
        limits = resource.prlimit(node.process.pid, resource.RLIMIT_NOFILE)
        tight = int(gauge(node, "meshmq_open_fds")) + 12
        resource.prlimit(node.process.pid, resource.RLIMIT_NOFILE, (tight, limits[1]))
        self.expect(node, "MeshmqListenerNearlyFull", "MeshmqDescriptorsNearlyExhausted")
        resource.prlimit(node.process.pid, resource.RLIMIT_NOFILE, limits)

    @causes("MeshmqQueuesOverflow")
    def test_a_queue_overflows(self):
        node = self.node(**{"zone.external.max_mqueue_len": 2, "zone.external.mqueue_store_qos0": "true"}).start()
        away = node.client("away", clean=False)
        away.subscribe("t", qos=1)
        away.disconnect()
        publisher = node.client("publisher")

        def publish():
            publisher.socket.sendall(publish_packet("t") * 10)
            publisher.ping()

        self.expect(node, "MeshmqQueuesOverflow", during=publish)

    @causes("MeshmqSinkStalled")
    def test_a_sink_is_down(self):
        settings = {"resource.api.type": "web_hook", "resource.api.url": "http://127.0.0.1:1"}
        settings["rule.r.sql"] = 'SELECT * FROM "t"'
        node = self.node(**settings, **{"rule.r.action.1": "data_to_webserver", "rule.r.action.1.resource": "api"})
        self.assertNotIn("MeshmqSinkStalled", self.firing(node.start()))
        node.client("publisher").publish("t", "x", qos=1)
        self.expect(node, "MeshmqSinkStalled")

    @causes("MeshmqLogins")
    def test_clients_have_wrong_passwords(self):
        node = self.node(**{"auth.user.1.username": "ann", "auth.user.1.password": "right"}).start()

        def guess():
            clients = [node.open(f"c{number}") for number in range(50)]
            for client in clients:
                client.start_connect(username="ann", password="wrong")
            for client in clients:
                client.wait_connack()
                client.drop()

        self.expect(node, "MeshmqLogins", during=guess)

    @causes("MeshmqSlow")
    def test_a_subscriber_is_slow(self):
        node = self.node(**{"zone.external.max_inflight": 1}).start()
        slow, publisher = node.client("slow"), node.client("publisher")
        slow.subscribe("t", qos=1)

        def deliver_late():
            publisher.publish_all("t", [b"x"] * 20)
            time.sleep(1.5)
            slow.receive_payloads(20)

        self.expect(node, "MeshmqSlow", during=deliver_late)

    @causes("MeshmqLoopStalls")
    def test_a_busy_worker_is_denied_the_processor(self):
        node = self.node(**{"node.workers": 1}).start()
        publisher = node.client("publisher")
        burst = publish_packet("t") * 100_000

        def stall():
            publisher.socket.sendall(burst)
            for _ in range(3):
                node.process.send_signal(signal.SIGSTOP)
                time.sleep(0.3)
                node.process.send_signal(signal.SIGCONT)
                time.sleep(0.001)
            publisher.ping()

        self.expect(node, "MeshmqLoopStalls", during=stall)


class Coverage(unittest.TestCase):
    def test_every_alert_has_a_test(self):
        self.assertEqual(set(re.findall(r"- alert: (\w+)", RULES.read_text())), CAUSED)


if __name__ == "__main__":
    main()
