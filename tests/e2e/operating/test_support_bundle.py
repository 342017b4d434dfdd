"""The support bundle has what a bug report needs, and no payload. Planted secrets are in access/test_secrets.py."""

import json
import subprocess

from harness import SceneTest, eventually, main, wait_running
from operating.test_crash_report import crash
from support.findings import bundle_of
from support.web_service import PORT, WebService


class SupportBundle(SceneTest):
    def test_credentials_inside_other_settings_are_masked(self):
        bridge = {"address": "127.0.0.1:1", "start_type": "manual", "username": "u?signature=hush"}
        settings = {f"bridge.mqtt.b.{key}": value for key, value in bridge.items()}
        settings |= {"resource.a.type": "web_hook", "resource.a.url": "http://127.0.0.1:1"}
        settings |= {"rule.r.sql": 'SELECT * FROM "t"', "rule.r.action.1": "data_to_webserver"}
        settings |= {"rule.r.action.1.resource": "a", "rule.r.action.1.body": '{"routing_key":"hush"}'}
        node = self.scene.node(settings=settings).start()
        saved = bundle_of(node)[f"{node.name}/settings.conf"]
        self.assertIn("rule.r.action.1.body", saved)
        self.assertNotIn("hush", saved)

    def test_a_secret_that_a_client_sends_as_its_name_is_masked_in_both_formats(self):
        passwords = ['quote"and\\hush', "common-stem", "common-stem-hush"]
        for formatter in ("text", "json"):
            settings = {"log.formatter": formatter, "allow_anonymous": "false"}
            for number, password in enumerate(passwords, 1):
                settings |= {f"auth.user.{number}.username": f"u{number}", f"auth.user.{number}.password": password}
            node = self.scene.node(settings=settings).start()
            for number, password in enumerate(passwords, 1):
                client = node.open(f"swapped-{number}")
                client.start_connect(username=password, password=f"u{number}")
                node.wait_log(f"swapped-{number}.*{password[-4:]}")
            self.assertNotIn("hush", str(bundle_of(node)))

    def test_all_nodes_contribute_and_a_stopped_one_is_named(self):
        first = self.scene.node().start()
        host = self.scene.host()
        second = self.scene.node(host, f"{'long' * 25}@{host.address}", settings={"log.to": "file"}).start()
        crash(second, "control")
        (second.directory / "data/log/meshmq.log.1").write_text(f"rule 'r': {'x' * 2_000_000}\nthe last line\n")
        second.start().ctl("cluster", "join", first.name)
        wait_running([first, second])
        second.ctl("conf", "set", "zone.external.max_inflight=77")
        files = bundle_of(first)
        self.assertNotIn("Missing", files["README.txt"])
        self.assertIn("Checked 2 nodes", files["findings.txt"])
        for node in (first, second):
            self.assertRegex(files[f"{node.name}/version.txt"], r"MeshMQ \d.*\ncommit ")
            self.assertIn("anonymous clients can connect", files[f"{node.name}/log.txt"])
            self.assertIn("\nmessages.received ", files[f"{node.name}/metrics.txt"])
        self.assertIn("max_inflight = 77 ## conf set", files[f"{second.name}/settings.conf"])
        self.assertNotIn("max_inflight", files[f"{first.name}/settings.conf"])
        self.assertIn("crashed in thread control", files[f"{second.name}/last-crash.txt"])
        self.assertRegex(files[f"{second.name}/log.1.txt"], r"^\[\d+ earlier bytes are left out]\nthe last line\n$")

        second.stop()
        wait_running([first], [second])
        path = self.scene.directory / "bundle.tar.gz"
        self.assertIn(f"Missing: {second.name}", first.ctl("support-bundle", path).err)
        self.assertEqual(path.stat().st_mode & 0o777, 0o600)
        self.assertIn("File exists", first.ctl("support-bundle", path, code=1).out)
        readme = subprocess.check_output(["tar", "xzOf", path, "meshmq-support/README.txt"], text=True)
        self.assertIn(f"Missing: {second.name}: stopped", readme)

    def test_payloads_in_the_log_stay_out(self):
        for formatter in ("text", "json"):
            node = self.scene.node(settings={"log.level": "debug", "log.formatter": formatter}).start()
            service = WebService(node.host, lambda _: (400, "bad value c0ffee"))
            service.start()
            self.addCleanup(service.stop)
            config = json.dumps({"url": f"http://127.0.0.1:{PORT}/"})
            node.ctl("resources", "create", "web_hook", "-i", "web", "-c", config)
            actions = [{"name": "inspect"}, {"name": "data_to_webserver", "params": {"$resource": "web"}}]
            node.ctl("rules", "create", 'SELECT payload FROM "t"', json.dumps(actions), "-i", "shown")
            node.ctl("rules", "create", 'SELECT int(payload) AS n FROM "t"', "[]", "-i", "broken")
            node.client("device").publish("t", "c0ffee", qos=1, retain=True)
            for line in ("rule 'shown'.*c0ffee", "sink 'web' rejected.*c0ffee", "rule 'broken' failed"):
                node.wait_log(line)
            eventually(lambda: "rule/broken/failing" in node.ctl("alarms", "list").out, "the alarm")
            files = bundle_of(node)
            self.assertNotIn("c0ffee", str(files))
            self.assertIn("rule/broken/failing (active)", files[f"{node.name}/alarms.txt"])
            self.assertIn("rejected a record of client 'device': ***", files[f"{node.name}/log.txt"])
        for line in files[f"{node.name}/log.txt"].splitlines():
            json.loads(line)


if __name__ == "__main__":
    main()
