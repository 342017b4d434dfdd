"""Mistakes of an operator: `doctor` reports each until it is corrected, and `meshmq init` is not misled."""

import os
import shutil
import signal
import subprocess

from harness import BIN, SceneTest, main, wait_running
from pki import Authority
from support.findings import bundle_of, cleared, cure, findings_of, found
from support.manual_pages import Machine
from test_dist_tls import optfile


class Mistakes(SceneTest):
    def severity(self, node, finding):
        return findings_of(node)[finding]["severity"]

    def test_the_certificate_of_another_host(self):
        authority = Authority(self.scene.directory / "pki")
        first, second, third = nodes = [self.scene.node() for _ in range(3)]

        def certify(node, address):
            files = authority.issue(node.address, f"IP:{address}")
            return str(optfile(node.directory / "ssl_dist.conf", *files, authority.cert))

        for node in nodes:
            options = certify(node, node.address)
            node.environment = {"MESHMQ_CLUSTER__PROTO_DIST": "inet_tls", "MESHMQ_NODE__SSL_DIST_OPTFILE": options}
            node.settings = {"cluster.redial_max": "200ms"}
            node.start()
        for node in (second, third):
            node.ctl("cluster", "join", first.name)
        wait_running(nodes)
        self.assertNotIn("link_certificate", findings_of(first))

        # The links that are open keep working, so nothing else shows the mistake yet.
        certify(second, first.address)
        self.assertIn(f"['{second.name}']", found(first, "link_certificate"))
        self.assertEqual(self.severity(first, "link_certificate"), "serious")

        second.process.send_signal(signal.SIGHUP)
        second.wait_text("certificates reloaded")
        third.stop()
        third.start()
        self.assertIn("not valid for the host", found(third, "cluster_links"))
        self.assertEqual(self.severity(third, "cluster_links"), "serious")

        certify(second, second.address)
        second.process.send_signal(signal.SIGHUP)
        cleared(third, "link_certificate", "cluster_links")

    def test_check_config_judges_a_certificate_as_peers_would(self):
        authority = Authority(self.scene.directory / "pki")
        files = authority.issue("shared", "DNS:cluster.test")
        path = self.scene.directory / "ssl_dist.conf"
        check = [BIN / "meshmq", "check-config", "--set", "cluster.proto_dist=inet_tls"]
        check += ["--set", f"node.ssl_dist_optfile={path}"]
        for name, warns in ((None, True), ("disable", False), ('"cluster.test"', False), ('"other.test"', True)):
            optfile(path, *files, authority.cert, f",{{server_name_indication,{name}}}" if name else "")
            done = subprocess.run(check, capture_output=True, text=True, cwd=self.scene.directory, check=True)
            self.assertEqual("cannot open new links" in done.stderr, warns, name)
        foreign = Authority(self.scene.directory / "foreign", "Another CA").issue("node", "IP:127.0.0.1")
        optfile(path, *foreign, authority.cert)
        done = subprocess.run(check, capture_output=True, text=True, cwd=self.scene.directory, check=True)
        self.assertIn("unknown CA", done.stderr)

    def test_files_with_which_the_node_would_not_start(self):
        authority = Authority(self.scene.directory / "pki")
        cert, key = authority.issue("node")
        acl, conf = self.scene.directory / "acl.conf", self.scene.directory / "meshmq.conf"
        acl.write_text("{deny, all}.\n")
        tls = "listener.ssl.external"
        conf.write_text(f"acl_file = {acl}\n{tls} = 127.0.0.1:0\n{tls}.certfile = {cert}\n{tls}.keyfile = {key}\n")
        node = self.scene.node()
        command = node.command()
        node.command = lambda: [*command, "--config", conf]
        self.assertNotIn("invalid_files", findings_of(node.start()))
        secret = "typed-in-the-wrong-place"
        mistakes = (
            (conf, conf.read_text() + "allow_anonymus = false\n"),
            (conf, conf.read_text() + f"auth.user.1.password: {secret}\n"),
            (acl, "{deny all}.\n"),
            (cert, authority.issue("other")[0].read_text()),
        )
        for path, text in mistakes:
            correct = path.read_text()
            path.write_text(text)
            self.assertNotIn(secret, found(node, "invalid_files") + str(bundle_of(node)))
            self.assertEqual(self.severity(node, "invalid_files"), "serious")
            path.write_text(correct)
            cleared(node, "invalid_files")
        self.assertEqual(node.log().count(f"The next start would fail: {conf}:5: unknown key"), 1)
        self.assertNotIn(secret, node.log())

    def test_a_new_name_and_damaged_saved_settings(self):
        machine = Machine(self.scene).with_programs()
        machine.run("meshmq init --hosts 127.0.0.1 --out out; meshmq start --config out/127.0.0.1/meshmq.conf")
        doctor = "meshmq_ctl --data-dir out/127.0.0.1/data doctor || true"
        machine.run("echo 'retainer.max_retained_messages = banana' > out/127.0.0.1/data/conf-set.conf")
        self.assertIn("invalid_files", machine.run(doctor))
        machine.run("rm out/127.0.0.1/data/conf-set.conf")
        self.assertNotIn("invalid_files", machine.run(doctor))
        machine.run("echo 'node.name = other@127.0.0.1' >> out/127.0.0.1/meshmq.conf")
        self.assertIn("invalid_files", machine.run(doctor))

    def test_a_read_that_hangs_blocks_neither_doctor_nor_a_stop(self):
        acl = self.scene.directory / "acl.conf"
        acl.write_text("{deny, all}.\n")
        node = self.scene.node(settings={"acl_file": acl}).start()
        acl.unlink()
        os.mkfifo(acl)
        for _ in range(2):
            self.assertIn("could not be read in time", findings_of(node)["not_checked"]["message"])
        node.stop()

    def test_a_piped_configuration_is_refused_and_a_piped_acl_is_no_mistake(self):
        machine = Machine(self.scene).with_programs()
        start = "meshmq start --data-dir piped"
        self.assertIn("it is a pipe", machine.run(f"{start} --config <(echo 'allow_anonymous = false') 2>&1 || true"))
        machine.run(f"{start} --config /dev/null --set acl_file=<(echo '{{deny, all}}.')")
        findings = machine.run("meshmq_ctl --data-dir piped doctor || true")
        self.assertIn("Checked 1 node", findings)
        self.assertNotIn("invalid_files", findings)

    def test_stopped_listeners(self):
        node = self.scene.node(settings={"listener.ws.external": "127.0.0.1:0"}).start()
        node.ctl("listeners", "stop", "mqtt:ws:external")
        self.assertIn("mqtt:ws:external", found(node, "listener_stopped"))
        self.assertEqual(self.severity(node, "listener_stopped"), "warning")
        node.ctl("listeners", "stop", "mqtt:tcp:external")
        self.assertEqual(self.severity(node, "listener_stopped"), "serious")
        # As in earlier releases: scripts use this check as a liveness probe too.
        node.ctl("status", "ready")
        node.ctl("listeners", "start", "mqtt:tcp:external")
        cure(node, "listener_stopped", "listeners", "start", "mqtt:ws:external")

    def test_status_and_the_log_report_unverified_names(self):
        cert, key = Authority(self.scene.directory / "pki").issue("node")
        tls = "listener.ssl.devices"
        settings = {tls: "0.0.0.0:0", f"{tls}.certfile": cert, f"{tls}.keyfile": key}
        node = self.scene.node(settings=settings | {f"{tls}.peer_cert_as_username": "cn"}).start()
        text = "{message}. {remedy}".format(**findings_of(node)["unverified_names"])
        self.assertIn(f"Warning: {text}\n", node.ctl("status").out)
        self.assertEqual(node.log().count(text), 1)

    def test_a_stopped_node_is_not_taken_for_its_neighbor(self):
        machine = Machine(self.scene).with_programs()
        machine.run("meshmq init --hosts 127.0.0.1,127.0.0.2 --out out")
        machine.run("meshmq start --config out/127.0.0.1/meshmq.conf")
        answer = machine.run("meshmq_ctl --config out/127.0.0.2/meshmq.conf doctor 2>&1 || true")
        self.assertIn("It is not running on this machine.", answer)


class InitMistakes(SceneTest):
    def init(self, *words):
        command = [BIN / "meshmq", "init", "--out", "out", *words]
        return subprocess.run(command, cwd=self.scene.directory, capture_output=True, text=True, check=False)

    def test_a_backup_of_a_folder_is_no_node(self):
        out = self.scene.directory / "out"
        self.init("--hosts", "10.0.0.1,10.0.0.2").check_returncode()
        shutil.copytree(out / "10.0.0.1", out / "10.0.0.1.bak")
        self.init("--add", "10.0.0.3").check_returncode()
        seeds = "cluster.static.seeds = meshmq@10.0.0.1,meshmq@10.0.0.2,meshmq@10.0.0.3\n"
        self.assertIn(seeds, (out / "10.0.0.3/meshmq.conf").read_text())

    def test_host_names_that_differ_in_case_are_one_host(self):
        self.assertIn("twice", self.init("--hosts", "Node1.test,node1.test").stderr)


if __name__ == "__main__":
    main()
