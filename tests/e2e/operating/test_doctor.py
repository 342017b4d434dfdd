"""Each finding of `meshmq_ctl doctor` is provoked, and then cleared by its remedy."""

import contextlib
import ctypes
import json
import os
import pathlib
import resource
import shutil
import signal
import subprocess

from harness import COOKIE, SceneTest, eventually, main, wait_running
from pki import Authority
from rest_api import Api
from support.findings import bundle_of, cleared, cure, findings_of, follow_advice, found
from test_dist_tls import optfile

PUBLIC_COOKIE = "meshmqsecretcookie"
PTRACE_SEIZE, PTRACE_INTERRUPT, PTRACE_DETACH, WAIT_ALL = 0x4206, 0x4207, 17, 0x40000000


@contextlib.contextmanager
def suspended(test, thread):
    """SIGSTOP would stop all threads of the node."""
    ptrace = ctypes.CDLL(None).ptrace
    if ptrace(PTRACE_SEIZE, thread, None, None) != 0:
        test.skipTest("no right to trace")
    ptrace(PTRACE_INTERRUPT, thread, None, None)
    os.waitpid(thread, WAIT_ALL)
    try:
        yield
    finally:
        ptrace(PTRACE_DETACH, thread, None, None)


class Doctor(SceneTest):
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
        cure(node, "public_jwt_secret", "conf", "apply", "auth.jwt.secret=another")
        cure(node, "public_api_secret", "conf", "set", "management.default_application.secret=another")
        cure(node, "default_password", "admins", "passwd", "admin", "another")
        node.ctl("doctor", code=1)
        self.assertNotIn("recommended", node.ctl("doctor", "--ignore", "public_cookie,recommended").out)
        node.stop()
        node.cookie, settings["node.previous_cookie"] = COOKIE, PUBLIC_COOKIE
        found(node.start(), "public_cookie", "previous_cookie", "plaintext_management")
        node.stop()
        node.settings = {"dashboard.listener.http": "127.0.0.1:0"}
        cleared(node.start(), "public_cookie", "previous_cookie", "plaintext_management")

    def test_the_default_password_set_by_a_command(self):
        settings = {"dashboard.listener.http": "0", "dashboard.default_user.password": "configured"}
        exposed = self.scene.node(settings=settings).start()
        local = self.scene.node().start()
        local.ctl("cluster", "join", exposed.name)
        wait_running([exposed, local])
        local.ctl("admins", "add", "vera", "public", "--role", "viewer")
        eventually(lambda: "user vera has" in exposed.ctl("status").out, "a warning before doctor has run")
        local.ctl("admins", "passwd", "admin", "public")
        row = findings_of(local)["default_password"]
        self.assertEqual((row["nodes"], row["remedy"]), ([exposed.name], "Run `meshmq_ctl admins passwd`."))
        self.assertIn("users admin, vera have", row["message"])
        local.ctl("admins", "passwd", "admin", "another")
        self.assertIn("user vera has", cure(local, "default_password", "admins", "passwd", "vera", "another"))

    def test_open_access(self):
        node = self.scene.node().start()
        node.client("anonymous")
        self.assertIn("anonymous clients", json.loads(node.ctl("status", "--json").out)["warning"])
        cure(node, "anonymous_access", "conf", "set", "allow_anonymous=false")
        cure(node, "revoked_access", "auth", "revoke")
        node.ctl("conf", "acl", "set", '{allow, {ipaddr, "0.0.0.0/0"}, pubsub, ["#"]}.\n{deny, all}.')
        cure(node, "open_acl", "conf", "acl", "set", "{deny, all}.")
        node.ctl("acl", "add", "_all", "#", "sub", "allow")
        found(node, "open_acl")
        key = "listener.tcp.external"
        node.ctl("conf", "set", f"{key}.proxy_protocol=on", f"{key}.access.1=allow all", f"{key}.access.2=deny all")
        rules = f"{key}.access.1=allow 127.0.0.1", f"{key}.access.2=deny all"
        cure(node, "open_proxy_protocol", "conf", "set", *rules)
        node.ctl("conf", "apply", "listener.tcp.old=0.0.0.0:1884")
        self.assertIn("(listener.tcp.old)", cure(node, "plaintext_clients", "conf", "disable", "listener.tcp.old"))

    def test_names_from_certificates_that_are_not_requested(self):
        node, key = self.scene.node().start(), "listener.ssl.devices"
        certificate, private = Authority(self.scene.directory / "ca").issue("node")
        files = f"{key}.certfile={certificate}", f"{key}.keyfile={private}", f"{key}.cacertfile={certificate}"
        node.ctl("conf", "apply", f"{key}=0.0.0.0:8883", f"{key}.peer_cert_as_username=cn", *files)
        remedy = f"{key}.verify=verify_peer", f"{key}.fail_if_no_peer_cert=true"
        cure(node, "unverified_names", "conf", "apply", *remedy)

    def test_members(self):
        first, second, third = nodes = [self.scene.node() for _ in range(3)]
        for node in nodes:
            seeds = ",".join(one.name for one in nodes)
            node.settings = {"cluster.discovery": "static", "cluster.static.seeds": seeds, "node.net_ticktime": "120s"}
            node.settings["cluster.discovery_interval"] = "200ms"
        self.assertIn(third.name, found(first.start(), "seeds_missing", "single_node"))
        second.start()
        third.start()
        cleared(first, "seeds_missing", "single_node")
        second.ctl("conf", "set", "cluster.session_copies=0")
        self.assertIn(f"['{second.name}']", found(first, "no_replicas", "config_drift"))
        second.ctl("conf", "set", "cluster.session_copies=1")
        cleared(first, "no_replicas", "config_drift")
        third.process.send_signal(signal.SIGSTOP)
        try:
            files = bundle_of(first)
        finally:
            third.process.send_signal(signal.SIGCONT)
        self.assertIn(f"[serious] not_checked on {third.name}", files["findings.txt"])
        self.assertIn(f"Missing: {third.name}", files["README.txt"])
        cleared(first, "not_checked")
        first.ctl("conf", "set", "cluster.session_copies=2", "--cluster")
        first.client("durable", clean=False).subscribe("t", qos=1)
        third.kill()
        self.assertIn(third.name, found(first, "node_down", "session_copies_missing"))
        third.start()
        cleared(first, "node_down", "session_copies_missing")
        third.ctl("cluster", "evacuate", "start")
        cure(third, "not_ready", "cluster", "evacuate", "stop")

    def test_rolling_restarts_bring_tls_and_pause_minority(self):
        nodes = first, _, _ = self.scene.cluster(3, settings={"cluster.redial_max": "200ms"})
        self.assertIn("unencrypted", found(first, "plaintext_links", "keep_serving"))
        authority = Authority(self.scene.directory / "pki")

        def restart(node, **variables):
            node.stop()
            # meshmq_ctl also needs the TLS settings, and reads the same variables.
            node.environment = node.environment | {f"MESHMQ_{name}": value for name, value in variables.items()}
            node.start()
            wait_running(nodes)

        for node in nodes:
            files = authority.issue(node.address, f"IP:{node.address}")
            options = str(optfile(node.directory / "ssl_dist.conf", *files, authority.cert))
            restart(node, CLUSTER__PROTO_DIST="inet_tls", NODE__SSL_DIST_OPTFILE=options,
                    CLUSTER__ALLOW_PLAINTEXT="on", CLUSTER__PARTITION_HANDLING="pause_minority")
            if node is first:
                found(first, "partition_handling_differs")
        cleared(first, "keep_serving", "partition_handling_differs")
        self.assertIn("allow_plaintext is on", found(first, "plaintext_links"))
        for node in nodes:
            restart(node, CLUSTER__ALLOW_PLAINTEXT="off")
        cleared(first, "plaintext_links")

    def test_limits_and_certificates(self):
        authority = Authority(self.scene.directory / "pki")
        cert, key = authority.issue("node", dates=("-days", 2))
        tls = "listener.ssl.external"
        settings = {tls: "127.0.0.1:0", f"{tls}.certfile": cert, f"{tls}.keyfile": key}
        settings |= {"os_mon.mem_check_interval": "1s", "os_mon.fd_high_watermark": "10%", "node.workers": 1}
        node = self.scene.node(settings=settings).start()
        self.assertIn(str(cert), found(node, "certificate_expiry"))
        authority.issue("node", dates=("-days", 20))
        node.process.send_signal(signal.SIGHUP)
        limits = resource.prlimit(node.process.pid, resource.RLIMIT_NOFILE)
        resource.prlimit(node.process.pid, resource.RLIMIT_NOFILE, (128, limits[1]))
        found(node, "descriptor_limit", "too_many_descriptors")
        resource.prlimit(node.process.pid, resource.RLIMIT_NOFILE, limits)
        cure(node, "unlimited_retained", "conf", "set", "retainer.max_retained_messages=1000")
        node.ctl("conf", "set", "zone.external.session_store=memory", "node.rack=a")
        cure(node, "not_durable", "conf", "unset", "zone.external.session_store")
        cleared(node, "descriptor_limit", "too_many_descriptors", "certificate_expiry")
        self.assertIn("node.rack", found(node, "restart_pending"))
        node.stop()
        cleared(node.start(), "restart_pending")

    def test_disk(self):
        node = self.scene.node()
        data = node.directory / "data"
        data.mkdir()
        if subprocess.run(["mount", "-t", "tmpfs", "-o", "size=600m", "tmpfs", data], check=False).returncode:
            self.skipTest("no right to mount")
        try:
            found(node.start(), "low_disk_space")
            node.ctl("queues", "create", "jobs", "jobs/#")
            cure(node, "disk_below_limits", "conf", "set", "node.session_store_max=100MB")
            node.ctl("conf", "set", "node.session_store_max=1GB")
            found(node, "disk_below_limits")
            subprocess.run(["mount", "-o", "remount,size=2g", data], check=True)
            cleared(node, "low_disk_space", "disk_below_limits")
            node.stop()
        finally:
            subprocess.run(["umount", "--lazy", data], check=True)

    def test_a_lost_store(self):
        node = self.scene.node().start()
        node.stop()
        shutil.rmtree(node.directory / "data/store")
        self.assertIn("All clients are refused: ", node.start().ctl("status").out)
        cure(node, "store_damaged", "alarms", "deactivate", "store_damaged")

    def test_clients(self):
        node = self.scene.node().start()
        twins = [node.client("twin") for _ in range(4)]
        self.assertIn("twin", found(node, "duplicate_client_ids"))
        twins[-1].disconnect()
        node.client("twin")
        node.client("twin-2")
        cleared(node, "duplicate_client_ids")

        def connect_consumers(window):
            node.client("far", clean=False).subscribe("t", qos=1)
            properties = {"receive_maximum": window, "session_expiry": 600}
            node.client("modest", version=5, clean=False, properties=properties).subscribe("t", qos=1)

        connect_consumers(2)
        publisher = node.client("publisher")
        publisher.publish_all("t", ["x"] * 150)
        self.assertIn("far", found(node, "inflight_window"))
        self.assertIn("modest", found(node, "receive_maximum"))
        node.ctl("conf", "set", "zone.external.max_inflight=1000")
        connect_consumers(1000)
        publisher.publish_all("t", ["x"] * 150)
        cleared(node, "inflight_window", "receive_maximum")

        node.ctl("conf", "set", "zone.external.session_expiry_interval=1s")
        sleeper = node.client("sleeper", clean=False)
        sleeper.subscribe("s", qos=1)
        publisher.publish("s", "x", qos=1)
        sleeper.drop()
        longer = "zone.external.session_expiry_interval=1d"
        self.assertIn("sleeper", cure(node, "sessions_expired", "conf", "set", longer))

    def test_recommended_settings(self):
        node = self.scene.node().start()
        self.assertEqual([name for name in findings_of(node) if "recommended" in name], ["recommended/auth.revocation"])
        node.ctl("conf", "acl", "set", '{allow, all, pubsub, ["${client_attrs.site}/#"]}.')
        node.ctl("conf", "apply", "auth.jwt.secret=s", "exhook.server.h.url=http://127.0.0.1:1")
        follow_advice(node, "recommended/auth.revocation")
        follow_advice(node, "recommended/mqtt.client_attrs_allow_empty")
        follow_advice(node, "recommended/exhook.rule_and_bridge_messages")
        follow_advice(node, "recommended/management.publish_sender")
        node.ctl("queues", "create", "jobs", "jobs/#")
        update = "queues", "update", "jobs", "dead_letter_overflow=refuse"
        self.assertIn("queues: jobs.", cure(node, "recommended/queue.*.dead_letter_overflow", *update))
        config = {"server": "127.0.0.1:1", "database": "d"}
        node.ctl("resources", "create", "backend_mongo", "-i", "db", "-e", "false", "-c", json.dumps(config))

        def update_with(**fields):
            config.update(fields)
            return "resources", "update", "db", "-c", json.dumps(config)

        cure(node, "recommended/resource.*.dead_letter_overflow", *update_with(dead_letter_overflow="refuse"))
        cure(node, "recommended/resource.*.native_dates", *update_with(native_dates=True))
        cure(node, "recommended/resource.*.literal_payloads", *update_with(literal_payloads=True))

    def test_a_worker_that_does_not_respond(self):
        node = self.scene.node(settings={"node.workers": 1}).start()
        tasks = pathlib.Path(f"/proc/{node.process.pid}/task").iterdir()
        (worker,) = [int(task.name) for task in tasks if (task / "comm").read_text().startswith("worker")]
        with suspended(self, worker):
            self.assertIn("a worker was too busy", found(node, "not_checked"))
        cleared(node, "not_checked")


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
