"""A backup restores: exports of any size through the API, and snapshots of a cluster's data directories."""

import base64
import json
import os
import shutil
import signal

from harness import SceneTest, eventually, eventually_equal, main, wait_running
from rest_api import Api

SETTINGS = {"dashboard.listener.http": "0", "management.max_body_size": "2KB", "management.max_import_size": "256KB"}
UPLOAD = "/api/v4/data/file"


def files_of(node):
    return sorted(path.name for path in (node.directory / "data/backup").glob("*"))


def begin_upload(node, header, secret="public"):
    connection = node.host.connect("127.0.0.1", node.ports["dashboard.listener.http"])
    token = base64.b64encode(f"admin:{secret}".encode()).decode()
    lines = (f"POST {UPLOAD} HTTP/1.1", "Host: localhost", f"Authorization: Basic {token}", header, "", "")
    connection.sendall("\r\n".join(lines).encode())
    return connection


class Exports(SceneTest):
    def test_an_export_above_all_size_limits_moves_to_another_cluster(self):
        old, new = self.scene.node(settings=SETTINGS).start(), self.scene.cluster(2, settings=SETTINGS)
        payloads = {f"{root}/{n}": os.urandom(30_000) for root in ("image", "$aws") for n in range(20)}
        writer = old.client("writer")
        for topic, payload in payloads.items():
            writer.publish(topic, payload, qos=1, retain=True)
        source, target = Api(old), Api(new[0])
        name = source.data("export_data")["filename"]
        download = source.data("download_data", filename=name)
        self.assertTrue({r["topic"]: base64.b64decode(r["payload"]) for r in download["file"]["retained"]} == payloads)
        # Tools may reorder members and indent them.
        self.assertEqual(target.raw("POST", UPLOAD, json.dumps(download, sort_keys=True, indent=1)).json, {"code": 0})
        self.assertEqual(files_of(new[0]), [name])
        self.assertEqual((new[0].directory / "data/backup" / name).stat().st_mode & 0o777, 0o600)
        self.assertEqual(target.data("import_data", body={"filename": name})["imported"], {"retained": 40})
        reader = new[1].client("reader")
        reader.subscribe("image/#", "$aws/#")
        self.assertTrue({m.topic: m.payload for m in (reader.receive() for _ in payloads)} == payloads)

    def test_settings_that_raise_a_limit_apply_before_the_rows(self):
        old, new = self.scene.node().start(), self.scene.node().start()
        old.ctl("conf", "set", "acl_list_max_rules=1001", "--cluster")
        rules = [{"topic": f"t/{n}", "permission": "allow", "action": "all"} for n in range(1001)]
        path = self.scene.directory / "list.json"
        path.write_text(json.dumps({"product": "meshmq", "acl_lists": [{"type": "all", "rules": rules}]}))
        old.ctl("data", "import", path)
        new.ctl("data", "import", path, code=1)
        export = json.loads(old.ctl("--json", "data", "export").out)["path"]
        self.assertIn("acl_lists: 1", new.ctl("data", "import", export).out)

    def test_a_directory_that_the_node_lacks_means_its_backup_directory(self):
        node = self.scene.node().start()
        export = json.loads(node.ctl("--json", "data", "export").out)
        elsewhere = self.scene.directory / "elsewhere"
        said = node.ctl("data", "import", elsewhere / export["filename"]).out
        self.assertIn(f"{export['path']} was imported instead", said)
        self.assertIn(str(elsewhere), node.ctl("data", "import", elsewhere / "other.json", code=1).out)
        node.ctl("data", "import", shutil.copy(export["path"], self.scene.directory / "EXPORT.JSON"))

    def test_a_bad_upload_leaves_no_file(self):
        node = self.scene.node(settings=SETTINGS).start()
        api, file = Api(node), {"product": "meshmq", "retained": ["x" * 100] * 3000}
        for body, status, words in (
            (json.dumps({"filename": "a.json", "file": file})[:-1], 400, "invalid JSON"),
            ({"filename": "../a.json", "file": file}, 200, "the file name must"),
            ({"file": file}, 200, "filename is missing"),
            ({"filename": "a.json", "file": file["retained"]}, 200, "must be a JSON object"),
            ({"filename": "a.json", "file": file | {"product": "other"}}, 413, "management.max_import_size"),
        ):
            answer = api.raw("POST", UPLOAD, body)
            self.assertEqual(answer.status, status, answer.body)
            self.assertIn(words, answer.body)
        with begin_upload(node, "Content-Length: 1000000", secret="wrong") as connection:
            self.assertIn(b" 401 ", connection.recv(100))
        eventually_equal(lambda: files_of(node), [], "files after refusals")
        with begin_upload(node, "Content-Length: 1000000"):
            eventually(lambda: files_of(node), "a draft")
        eventually_equal(lambda: files_of(node), [], "files after the client has left")
        for end in (node.stop, node.kill):
            with begin_upload(node, "Content-Length: 1000000"):
                eventually(lambda: files_of(node), "a draft")
                end()
            self.assertEqual(files_of(node.start()), [])

    def test_an_upload_may_be_chunked(self):
        node = self.scene.node(settings=SETTINGS).start()
        file = {"product": "meshmq", "retained": ["x" * 100] * 3000}
        body = json.dumps({"filename": "a.json", "file": file}).encode()
        with begin_upload(node, "Transfer-Encoding: chunked") as connection:
            for chunk in (body[:7], body[7:], b""):
                connection.sendall(b"%x\r\n%s\r\n" % (len(chunk), chunk))
            self.assertIn(b" 200 ", connection.recv(100))
        self.assertTrue(Api(node).data("download_data", filename="a.json")["file"] == file)


class Snapshots(SceneTest):
    def test_snapshots_of_all_nodes_restore_the_sessions_of_a_cluster(self):
        nodes = self.scene.cluster(3)
        for number, node in enumerate(nodes):
            client = node.client(f"device{number}", clean=False)
            client.subscribe("orders", qos=1)
            client.disconnect()
        orders = [str(n) for n in range(20)]
        nodes[0].client("publisher").publish_all("orders", orders)
        for node in nodes:
            # A copy of a suspended node's directory stands in for an atomic snapshot.
            node.process.send_signal(signal.SIGSTOP)
            os.waitpid(node.process.pid, os.WUNTRACED)
            shutil.copytree(node.directory / "data", node.directory / "snapshot")
            node.process.send_signal(signal.SIGCONT)
        for node in nodes:
            node.kill()
        for node in reversed(nodes):
            shutil.rmtree(node.directory / "data")
            (node.directory / "snapshot").rename(node.directory / "data")
            node.start()
        wait_running(nodes)
        for number in range(3):
            self.assertEqual(nodes[1].client(f"device{number}", clean=False).receive_payloads(len(orders)), orders)


if __name__ == "__main__":
    main()
