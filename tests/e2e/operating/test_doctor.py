"""Each finding of `meshmq_ctl doctor` is provoked, and then cleared by its remedy."""

import json
import resource
import shutil
import signal
import subprocess

from harness import COOKIE, SceneTest, eventually, main
from pki import Authority
from rest_api import Api
from support.findings import bundle_of, findings_of

PUBLIC_COOKIE = "meshmqsecretcookie"


class Doctor(SceneTest):
    def found(self, node, *ids):
        """Returns the first one, as text."""
        rows = eventually(lambda: (rows := findings_of(node)).keys() >= set(ids) and rows, f"the findings {ids}")
        return str(rows[ids[0]])

    def cleared(self, node, *ids):
        eventually(lambda: findings_of(node).keys().isdisjoint(ids), f"the end of {ids}")

    def cure(self, node, finding, *command):
        text = self.found(node, finding)
        node.ctl(*command)
        self.cleared(node, finding)
        return text

    def test_public_secrets(self):
        settings = {"dashboard.listener.http": "0", "allow_anonymous": "false"}
        node = self.scene.node(cookie=PUBLIC_COOKIE, settings=settings).start()
        node.ctl("conf", "apply", "auth.jwt.secret=emqxsecret")
        rows = {row["id"]: row for row in Api(node, address="127.0.0.1").call("v5_list_findings")["findings"]}
        status = node.ctl("status").out
        for name in ("public_cookie", "default_password", "public_jwt_secret"):
            text = "{message}. {remedy}".format(**rows[name])
            self.assertIn(f"Warning: {text}\n", status)
            node.wait_text(text)
            self.assertEqual(node.log().count(text), 1)
        self.cure(node, "public_jwt_secret", "conf", "apply", "auth.jwt.secret=another")
        self.cure(node, "public_api_secret", "conf", "set", "management.default_application.secret=another")
        self.cure(node, "default_password", "admins", "passwd", "admin", "another")
        node.ctl("doctor", code=1)
        self.assertNotIn("recommended", node.ctl("doctor", "--ignore", "public_cookie,recommended").out)
        node.stop()
        node.cookie, settings["node.previous_cookie"] = COOKIE, PUBLIC_COOKIE
        self.found(node.start(), "public_cookie", "previous_cookie", "plaintext_management")
        node.stop()
        node.settings = {"dashboard.listener.http": "127.0.0.1:0"}
        self.cleared(node.start(), "public_cookie", "previous_cookie", "plaintext_management")

    def test_open_access(self):
        node = self.scene.node().start()
        node.client("anonymous")
        self.assertIn("anonymous clients", json.loads(node.ctl("status", "--json").out)["warning"])
        self.cure(node, "anonymous_access", "conf", "set", "allow_anonymous=false")
        self.cure(node, "revoked_access", "auth", "revoke")
        node.ctl("conf", "acl", "set", '{allow, {ipaddr, "0.0.0.0/0"}, pubsub, ["#"]}.\n{deny, all}.')
        self.cure(node, "open_acl", "conf", "acl", "set", "{deny, all}.")
        node.ctl("acl", "add", "_all", "#", "sub", "allow")
        self.found(node, "open_acl")
        key = "listener.tcp.external"
        node.ctl("conf", "set", f"{key}.proxy_protocol=on", f"{key}.access.1=allow all", f"{key}.access.2=deny all")
        rules = f"{key}.access.1=allow 127.0.0.1", f"{key}.access.2=deny all"
        self.cure(node, "open_proxy_protocol", "conf", "set", *rules)
        node.ctl("conf", "apply", "listener.tcp.old=0.0.0.0:1884")
        self.assertIn("(listener.tcp.old)", self.cure(node, "plaintext_clients", "conf", "disable", "listener.tcp.old"))

    def test_names_from_certificates_that_are_not_requested(self):
        node, key = self.scene.node().start(), "listener.ssl.devices"
        certificate, private = Authority(self.scene.directory / "ca").issue("node")
        files = f"{key}.certfile={certificate}", f"{key}.keyfile={private}", f"{key}.cacertfile={certificate}"
        node.ctl("conf", "apply", f"{key}=0.0.0.0:8883", f"{key}.peer_cert_as_username=cn", *files)
        remedy = f"{key}.verify=verify_peer", f"{key}.fail_if_no_peer_cert=true"
        self.cure(node, "unverified_names", "conf", "apply", *remedy)

    def test_members(self):
        first, second, third = nodes = [self.scene.node() for _ in range(3)]
        for node in nodes:
            seeds = ",".join(one.name for one in nodes)
            node.settings = {"cluster.discovery": "static", "cluster.static.seeds": seeds, "node.net_ticktime": "120s"}
            node.settings["cluster.discovery_interval"] = "200ms"
        self.assertIn(third.name, self.found(first.start(), "seeds_missing", "single_node"))
        second.start()
        third.start()
        self.cleared(first, "seeds_missing", "single_node")
        # The clusters of test_init.py have the remedies of these two.
        self.found(first, "plaintext_links", "keep_serving")
        second.ctl("conf", "set", "cluster.session_copies=0")
        self.assertIn(f"['{second.name}']", self.found(first, "no_replicas", "config_drift"))
        second.ctl("conf", "set", "cluster.session_copies=1")
        self.cleared(first, "no_replicas", "config_drift")
        third.process.send_signal(signal.SIGSTOP)
        try:
            files = bundle_of(first)
        finally:
            third.process.send_signal(signal.SIGCONT)
        self.assertIn(f"[serious] not_checked on {third.name}", files["findings.txt"])
        self.assertIn(f"Missing: {third.name}", files["README.txt"])
        self.cleared(first, "not_checked")
        first.ctl("conf", "set", "cluster.session_copies=2", "--cluster")
        first.client("durable", clean=False).subscribe("t", qos=1)
        third.kill()
        self.assertIn(third.name, self.found(first, "node_down", "session_copies_missing"))
        third.start()
        self.cleared(first, "node_down", "session_copies_missing")
        third.ctl("cluster", "evacuate", "start")
        self.cure(third, "not_ready", "cluster", "evacuate", "stop")

    def test_limits_and_certificates(self):
        authority = Authority(self.scene.directory / "pki")
        cert, key = authority.issue("node", dates=("-days", 2))
        tls = "listener.ssl.external"
        settings = {tls: "127.0.0.1:0", f"{tls}.certfile": cert, f"{tls}.keyfile": key}
        settings |= {"os_mon.mem_check_interval": "1s", "os_mon.fd_high_watermark": "10%", "node.workers": 1}
        node = self.scene.node(settings=settings).start()
        self.assertIn(str(cert), self.found(node, "certificate_expiry"))
        authority.issue("node", dates=("-days", 20))
        node.process.send_signal(signal.SIGHUP)
        limits = resource.prlimit(node.process.pid, resource.RLIMIT_NOFILE)
        resource.prlimit(node.process.pid, resource.RLIMIT_NOFILE, (128, limits[1]))
        self.found(node, "descriptor_limit", "too_many_descriptors")
        resource.prlimit(node.process.pid, resource.RLIMIT_NOFILE, limits)
        self.cure(node, "unlimited_retained", "conf", "set", "retainer.max_retained_messages=1000")
        node.ctl("conf", "set", "zone.external.session_store=memory", "node.rack=a")
        self.cure(node, "not_durable", "conf", "unset", "zone.external.session_store")
        self.cleared(node, "descriptor_limit", "too_many_descriptors", "certificate_expiry")
        self.assertIn("node.rack", self.found(node, "restart_pending"))
        node.stop()
        self.cleared(node.start(), "restart_pending")

    def test_disk(self):
        node = self.scene.node()
        data = node.directory / "data"
        data.mkdir()
        if subprocess.run(["mount", "-t", "tmpfs", "-o", "size=600m", "tmpfs", data], check=False).returncode:
            self.skipTest("no right to mount")
        try:
            self.found(node.start(), "low_disk_space")
            node.ctl("queues", "create", "jobs", "jobs/#")
            self.cure(node, "disk_below_limits", "conf", "set", "node.session_store_max=100MB")
            node.ctl("conf", "set", "node.session_store_max=1GB")
            self.found(node, "disk_below_limits")
            subprocess.run(["mount", "-o", "remount,size=2g", data], check=True)
            self.cleared(node, "low_disk_space", "disk_below_limits")
            node.stop()
        finally:
            subprocess.run(["umount", "--lazy", data], check=True)

    def test_a_lost_store(self):
        node = self.scene.node().start()
        node.stop()
        shutil.rmtree(node.directory / "data/store")
        self.assertIn("All clients are refused: ", node.start().ctl("status").out)
        self.cure(node, "store_damaged", "alarms", "deactivate", "store_damaged")

    def test_clients(self):
        node = self.scene.node().start()
        twins = [node.client("twin") for _ in range(4)]
        self.assertIn("twin", self.found(node, "duplicate_client_ids"))
        twins[-1].disconnect()
        node.client("twin")
        node.client("twin-2")
        self.cleared(node, "duplicate_client_ids")

        def connect_consumers(window):
            node.client("far", clean=False).subscribe("t", qos=1)
            properties = {"receive_maximum": window, "session_expiry": 600}
            node.client("modest", version=5, clean=False, properties=properties).subscribe("t", qos=1)

        connect_consumers(2)
        publisher = node.client("publisher")
        publisher.publish_all("t", ["x"] * 150)
        self.assertIn("far", self.found(node, "inflight_window"))
        self.assertIn("modest", self.found(node, "receive_maximum"))
        node.ctl("conf", "set", "zone.external.max_inflight=1000")
        connect_consumers(1000)
        publisher.publish_all("t", ["x"] * 150)
        self.cleared(node, "inflight_window", "receive_maximum")

        node.ctl("conf", "set", "zone.external.session_expiry_interval=1s")
        sleeper = node.client("sleeper", clean=False)
        sleeper.subscribe("s", qos=1)
        publisher.publish("s", "x", qos=1)
        sleeper.drop()
        longer = "zone.external.session_expiry_interval=1d"
        self.assertIn("sleeper", self.cure(node, "sessions_expired", "conf", "set", longer))

    def test_recommended_settings(self):
        node = self.scene.node().start()
        self.assertEqual([name for name in findings_of(node) if "recommended" in name], ["recommended/auth.revocation"])
        node.ctl("conf", "acl", "set", '{allow, all, pubsub, ["${client_attrs.site}/#"]}.')
        node.ctl("conf", "apply", "auth.jwt.secret=s", "exhook.server.h.url=http://127.0.0.1:1")
        for key in ("auth.revocation", "mqtt.client_attrs_allow_empty", "exhook.rule_and_bridge_messages",
                    "management.publish_sender"):
            setting = findings_of(node)[f"recommended/{key}"]["remedy"].removeprefix("Set ")[:-1].replace(" ", "")
            self.cure(node, f"recommended/{key}", "conf", "set", setting)
        node.ctl("queues", "create", "jobs", "jobs/#")
        update = "queues", "update", "jobs", "dead_letter_overflow=refuse"
        self.assertIn("queues: jobs.", self.cure(node, "recommended/queue.*.dead_letter_overflow", *update))
        config = {"server": "127.0.0.1:1", "database": "d"}
        node.ctl("resources", "create", "backend_mongo", "-i", "db", "-e", "false", "-c", json.dumps(config))
        for name, value in {"dead_letter_overflow": "refuse", "native_dates": True, "literal_payloads": True}.items():
            config[name] = value
            self.cure(node, f"recommended/resource.*.{name}", "resources", "update", "db", "-c", json.dumps(config))


class History(SceneTest):
    def test_connections_to_all_nodes_outlive_the_session(self):
        first, second = self.scene.cluster(2, settings={"dashboard.listener.http": "127.0.0.1:0"})
        first.client("a/b")
        second.client("a/b")
        second.ctl("clients", "kick", "a/b")
        rows = Api(first).call("v5_list_ended_connections", clientid="a/b")["connections"]
        expected = [(second.name, "kicked"), (first.name, "discarded")]
        self.assertEqual([(row["node"], row["reason"]) for row in rows], expected)
        self.assertIn("same client ID", second.ctl("clients", "history", "a/b").lines[1])
        self.assertIn("kicked by an operator", first.ctl("--table", "clients", "history", "a/b").out)


if __name__ == "__main__":
    main()
