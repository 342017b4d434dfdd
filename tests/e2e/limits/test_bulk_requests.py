"""Large API requests and imports of the wrong file stay within a bounded amount of memory."""

import gzip
import json
import os
import pathlib
import re
import subprocess

from harness import SceneTest, main
from rest_api import Api

SETTINGS = {"dashboard.listener.http": "0"}
NO_ACL = {"zone.external.enable_acl": "off"}
# AddressSanitizer would otherwise hold on to freed memory.
NO_QUARANTINE = {"ASAN_OPTIONS": os.environ.get("ASAN_OPTIONS", "") + ":quarantine_size_mb=1"}
MB = 1 << 20


def upload(node, name, contents):
    form = f'--b\r\nContent-Disposition: form-data; name="filename"; filename="{name}"\r\n\r\n{contents}\r\n--b--\r\n'
    return Api(node).raw("POST", "/api/v5/data/files", form, {"Content-Type": "multipart/form-data; boundary=b"})


def export_of(size):
    return json.dumps({"padding": ["x" * 1000] * (size // 1000), "product": "meshmq"})


class WithNode(SceneTest):
    def setUp(self):
        super().setUp()
        self.node = self.scene.node(settings=SETTINGS | NO_ACL, environment=NO_QUARANTINE).start()
        self.api = Api(self.node)
        self.first_peak = self.peak()

    def peak(self):
        with open(f"/proc/{self.node.process.pid}/status") as status:
            return int(re.search(r"VmHWM:\s*(\d+)", status.read())[1]) * 1024

    def assert_grew_less_than(self, megabytes):
        self.assertLess((self.peak() - self.first_peak) // MB, megabytes)


class BulkRoutes(WithNode):
    def test_kicking_many_clients(self):
        first, last = self.node.client("0", version=5), self.node.client("29999", version=5)
        answer = self.api.raw("POST", "/api/v5/clients/kickout/bulk", [str(n) for n in range(30_000)])
        self.assertEqual(answer.status, 204)
        self.assertEqual((first.wait_closed(), last.wait_closed()), (0x98, 0x98))
        self.assert_grew_less_than(60)

    def test_one_payload_for_many_topics(self):
        reader = self.node.client("reader")
        reader.subscribe("t/999")
        body = {"topics": ",".join(f"t/{n}" for n in range(1000)), "payload": "x" * 300_000}
        self.assertEqual(self.api.raw("POST", "/api/v4/mqtt/publish", body).json, {"code": 0})
        self.assertEqual(len(reader.receive().payload), 300_000)
        # AddressSanitizer's process grows by a fifth of each large block that has been freed.
        if "libasan" in pathlib.Path(f"/proc/{self.node.process.pid}/maps").read_text():
            self.skipTest("a sanitizer has a heap of its own")
        self.assert_grew_less_than(60)

    def test_a_batch_keeps_its_order_across_slices(self):
        reader = self.node.client("reader")
        reader.subscribe("t")
        batch = [{"topic": "t", "payload": str(n)} for n in range(1500)]
        self.assertEqual(self.api.raw("POST", "/api/v5/publish/bulk", [*batch, {"topic": "+"}]).status, 400)
        self.assertEqual(len(self.api.raw("POST", "/api/v5/publish/bulk", batch).json), 1500)
        outcomes = self.api.raw("POST", "/api/v4/mqtt/publish_batch", [{"topics": "t,+"}, *batch]).json["data"]
        self.assertEqual([outcome["code"] == 0 for outcome in outcomes], [False] + [True] * 1500)
        self.assertEqual([int(reader.receive().payload) for _ in range(3000)], [*range(1500)] * 2)

    def test_a_publisher_key_cannot_imitate_the_broker(self):
        secret = self.node.ctl("mgmt", "insert", "feeder", "Feeder", "--role", "publisher").out.split()[-1]
        feeder, event = Api(self.node, "feeder", secret), "$SYS/brokers/n/clients/pump/disconnected"
        reader = self.node.client("reader")
        reader.subscribe(event, "$SYS/plant")
        for route in ("v4/mqtt/publish", "v4/mqtt/publish_batch", "v5/publish", "v5/publish/bulk"):
            for topic in (event, f"$delayed/1/{event}"):
                message = {"topic": topic, "payload": "false"}
                answer = feeder.raw("POST", f"/api/{route}", message if route.endswith("publish") else [message])
                self.assertIn("role publisher", str(answer.json))
        feeder.raw("POST", "/api/v5/publish", {"topic": "$SYS/plant", "payload": "own"})
        self.api.raw("POST", "/api/v5/publish", {"topic": event, "payload": "administrator"})
        self.assertEqual({reader.receive().payload, reader.receive().payload}, {b"own", b"administrator"})


class WrongFiles(WithNode):
    def assert_refused(self, command, name, contents, error):
        path = self.scene.directory / name
        path.write_bytes(contents)
        self.assertIn(error, str(self.node.ctl(command, "import", path, code=1)))
        path.unlink()
        self.assert_grew_less_than(60)

    def test_json_of_another_program(self):
        values = b"[" + b"0," * 1_500_000 + b"0]"
        self.assert_refused("data", "a.json", b'{"series": {"values": %s}}' % values, "Unsupported version")
        self.assert_refused("data", "b.json", b'{"version": "4.1", "rules": [%s]}' % values, "1000000 values")
        self.assert_refused("data", "c.json", b'{"settings": {"a": %s}}' % values, "not an export")
        self.assert_refused("user", "d.json", b"[%s]" % values, "too large to be a user")

    def test_large_files_of_other_kinds(self):
        lines = b'{"reading": 123}\n' * 3_000_000
        self.assert_refused("data", "lines.json", lines, "line 2: invalid JSON")
        self.assert_refused("data", "logs.tar.gz", gzip.compress(lines, 1), "not an EMQX 5 export")
        self.assert_refused("user", "lines.csv", lines, "user_id")

    def test_a_large_export_with_a_byte_order_mark_is_no_wrong_file(self):
        rule = {"type": "all", "topic": "t", "action": "pub", "access": "deny"}
        path = self.scene.directory / "saved.json"
        path.write_text(json.dumps({"version": "4.3", "notes": "x" * 17 * MB, "acl_mnesia": [rule]}), "utf-8-sig")
        self.assertIn("acl_mnesia: 1", self.node.ctl("data", "import", path).out)


class Uploads(SceneTest):
    def test_only_what_can_be_imported_may_exceed_the_import_limit(self):
        node = self.scene.node(settings=SETTINGS | {"management.max_import_size": "64KB"}).start()
        self.assertIn("management.max_import_size", upload(node, "a.json", "x" * 100_000).json["message"])
        self.assertEqual(upload(node, "b.json", export_of(MB)).status, 204)
        self.assertEqual([path.name for path in node.directory.glob("data/backup/*.json")], ["b.json"])

    def test_an_upload_leaves_room_for_the_stores(self):
        node = self.scene.node(settings=SETTINGS)
        backups = node.directory / "data/backup"
        backups.mkdir(parents=True)
        if subprocess.run(["mount", "-t", "tmpfs", "-o", "size=2m", "tmpfs", backups], check=False).returncode != 0:
            self.skipTest("no right to mount")
        try:
            self.assertEqual(upload(node.start(), "a.json", export_of(850_000)).status, 204)
            self.assertIn("not enough free space", upload(node, "b.json", export_of(MB + 1000)).json["message"])
        finally:
            subprocess.run(["umount", "--lazy", backups], check=True)


if __name__ == "__main__":
    main()
