"""Alarms are findings of `doctor`, and their remedies clear them. Those of clusters are in clustering/."""

import json
import os
import subprocess

from harness import SceneTest, eventually, main
from support.findings import cleared, cure, findings_of, found
from support.web_service import PORT, WebService

SERVICE = f"http://127.0.0.1:{PORT}/"


class Alarms(SceneTest):
    def test_limits_of_the_machine(self):
        limit = "listener.tcp.external.max_connections"
        settings = {"os_mon.mem_check_interval": "1s", "os_mon.procmem_high_watermark": "100%"}
        node = self.scene.node(settings=settings).start()
        node.client("only")
        node.ctl("conf", "set", f"{limit}=1", "os_mon.sysmem_high_watermark=1%", "node.memory_mark=1MB")
        found(node, "listener_full/mqtt:tcp:external", "high_system_memory_usage", "memory_mark")
        # The watermark stands in for a larger machine.
        node.ctl("conf", "set", f"{limit}=100", "os_mon.sysmem_high_watermark=100%", "node.memory_mark=10GB")
        cleared(node, "listener_full/mqtt:tcp:external", "high_system_memory_usage", "memory_mark")

    def test_limits_of_queues(self):
        node = self.scene.node().start()
        node.ctl("conf", "set", "zone.external.max_mqueue_len=2")
        sleeper = node.client("sleeper", clean=False)
        sleeper.subscribe("t", qos=1)
        sleeper.disconnect()
        publisher = node.client("publisher", version=5)
        publisher.publish_all("t", ["x"] * 3)
        found(node, "messages_evicted")
        self.assertIn("max_mqueue_len", node.ctl("clients", "refusals").out)
        node.ctl("conf", "set", "zone.external.max_mqueue_len=1000")
        node.client("sleeper", clean=False).disconnect()
        publisher.publish_all("t", ["x" * 10_000] * 50)
        self.assertEqual(node.metric("messages.evicted.acknowledged"), 1)
        # This saves the five minutes after which it ends by itself.
        cure(node, "messages_evicted", "alarms", "deactivate", "messages_evicted")
        node.ctl("conf", "set", "node.session_store_max=512KB")
        cure(node, "session_store_full", "conf", "set", "node.session_store_max=100MB")

    def test_services_that_are_down(self):
        node = self.scene.node(settings={"allow_anonymous": "true"}).start()
        publisher = node.client("publisher")
        node.ctl("conf", "apply", f"auth.http.auth_req.url={SERVICE}")
        node.ctl("resources", "create", "web_hook", "-i", "web", "-c", json.dumps({"url": SERVICE}))
        action = json.dumps([{"name": "data_to_webserver", "params": {"$resource": "web"}}])
        node.ctl("rules", "create", 'SELECT * FROM "t"', action)
        publisher.publish("t", "x", qos=1)

        def login_code():
            client = node.open("device", version=5)
            client.start_connect(username="ann", password="secret")
            return client.wait_connack()

        for _ in range(6):
            login_code()
        found(node, "auth_backend_down/http", "resource/web_hook/web/down")
        service = WebService(node.host, lambda _: (200,))
        service.start()
        self.addCleanup(service.stop)
        eventually(lambda: login_code() == 0, "a login")
        cleared(node, "auth_backend_down/http", "resource/web_hook/web/down")

    def test_a_full_disk(self):
        node = self.scene.node()
        data = node.directory / "data"
        data.mkdir()
        if subprocess.run(["mount", "-t", "tmpfs", "-o", "size=50m", "tmpfs", data], check=False).returncode:
            self.skipTest("no right to mount")
        try:
            publisher = node.start().client("publisher")
            (data / "reserve").unlink(missing_ok=True)
            # The node writes too, so the free space cannot be measured beforehand.
            with open(data / "filler", "wb", buffering=0) as filler, self.assertRaisesRegex(OSError, "No space"):
                for _ in range(100):
                    filler.write(bytes(1 << 20))
            for number in range(90):
                publisher.start_publish(f"t/{number}", os.urandom(500_000), qos=1, retain=True)
            found(node, "store_failing")
            subprocess.run(["mount", "-o", "remount,size=2g", data], check=True)
            cleared(node, "store_failing")
            node.stop()
        finally:
            subprocess.run(["umount", "--lazy", data], check=True)

    def test_any_other_alarm_refers_to_the_manual(self):
        node = self.scene.node().start()
        node.ctl("rules", "create", 'SELECT int(payload) AS n FROM "t"', "[]", "-i", "broken")
        node.client("device").publish("t", "text", qos=1)
        found(node, "rule/broken/failing")
        self.assertIn("in the manual", findings_of(node)["rule/broken/failing"]["remedy"])
        cure(node, "rule/broken/failing", "rules", "delete", "broken")


if __name__ == "__main__":
    main()
