"""Imports name what they change, and have --dry-run and --add-only for every kind of file."""

import json
import pathlib

from harness import SceneTest, main
from rest_api import Api
from support import dynsec, emqx5_archive
from support.health import MONITORED


class ImportPreview(SceneTest):
    def setUp(self):
        super().setUp()
        self.seed = self.scene.directory / "dynsec.json"
        dynsec.write_file(self.seed)
        self.node = self.scene.node(settings=MONITORED).start()

    def state(self):
        path = pathlib.Path(json.loads(self.node.ctl("--json", "data", "export").out)["path"])
        return {name: rows for name, rows in json.loads(path.read_text()).items() if not isinstance(rows, (str, int))}

    def file(self, content):
        path = self.node.directory / "data/backup/given.json"
        path.parent.mkdir(exist_ok=True)
        if isinstance(content, dict):
            content = json.dumps({"product": "meshmq", **content}).encode()
        path.write_bytes(content)
        return path

    def changes(self, *words):
        rows = json.loads(self.node.ctl("--json", "data", "import", *words).out)["changes"]
        return {(row["action"], row["section"]): row["names"] for row in rows}

    def export(self, variant):
        """An entry in every section. The variants have the same names."""
        word, access = f"value-{variant}", ["allow", "deny"][variant]
        secret = dynsec.stored_client("x")
        password_hash = f"$7${100 + variant}${secret['salt']}${secret['password']}"
        rules = [{"topic": "t", "action": "all", "permission": access}]
        config = {"url": f"http://127.0.0.1:1/{word}"}
        keys = {name: "AAAA" for name in ("salt", "stored_key", "server_key")}
        return {
            "settings": {"zone.external.max_inflight": str(7 + variant)},
            "blacklist": [{"who": {"clientid": "c"}, "reason": word, "until": "infinity"}],
            "apps": [{"id": "key", "secret": word, "expired": "undefined"}],
            "users": [{"username": "boss", "password_hash": password_hash}],
            "auth_mnesia": [{"type": "username", "login": "u", "password_hash": password_hash}],
            "auth_scram": [{"username": "s", "mechanism": "SCRAM-SHA-256", "iterations": 4096 + variant, **keys}],
            "acl_mnesia": [{"type": "all", "topic": "t", "action": "pub", "access": access, "created_at": 1}],
            "acl_lists": [{"type": "username", "type_value": "u", "rules": rules}],
            "resources": [{"id": "hook", "type": "web_hook", "config": config, "created_at": 1}],
            "queues": [{"name": "jobs", "topic_filter": "jobs/#", "max_deliveries": 3 + variant}],
            "dynsec": [{"username": "d", "disabled": bool(variant)}],
        }

    def test_every_section_of_an_export(self):
        def all_of(action):
            return {(action, section) for section in self.export(0)}

        empty, path = self.state(), self.file(self.export(0))
        self.assertEqual(set(self.changes("--dry-run", path)), all_of("add"))
        self.assertEqual(self.state(), empty)
        self.assertEqual(set(self.changes(path, "--add-only")), all_of("add"))
        first = self.state()
        self.assertIn("would change nothing", self.node.ctl("data", "import", self.file(first), "--dry-run").out)
        path = self.file(self.export(1))
        preview = self.changes(path, "--dry-run")
        self.assertEqual(set(preview), all_of("replace"))
        self.assertEqual(set(self.changes(path, "--add-only")), all_of("keep"))
        api, body = Api(self.node), {"filename": path.name, "dry_run": True}
        self.assertEqual(len(api.data("import_data", body=body)["changes"]), len(preview))
        self.assertEqual(api.raw("POST", "/api/v5/data/import", body).status, 400)
        self.assertEqual(self.state(), first)
        self.assertEqual(self.changes(path), preview)
        told = self.node.ctl("data", "import", self.file(first)).err
        self.assertIn("Replaced in auth_mnesia (1): username u\n", told)
        self.assertEqual(self.state(), first)

    def test_add_only_keeps_messages_and_the_settings_of_files(self):
        self.node.client().publish("t", "old", qos=1, retain=True)
        settings = {"log.level": "debug", "listener.tcp.external.max_connections": "5"}
        path = self.file({**self.state(), "settings": settings})
        self.node.client().publish("t", "new", qos=1, retain=True)
        before = self.state()
        kept = {("keep", "retained"): ["t"], ("keep", "settings"): sorted(settings)}
        self.assertEqual(self.changes(path, "--add-only"), kept)
        self.assertEqual(self.state(), before)

    def test_files_of_other_brokers(self):
        config = "authentication = [{mechanism = password_based, backend = built_in_database}]"
        archive = emqx5_archive.pack(emqx5_archive.export_files(config, emqx_authn_mnesia=[emqx5_archive.user("e")]))
        password_hash = self.export(0)["users"][0]["password_hash"]
        passwords = "".join(f"m{n}:{password_hash}\n" for n in range(1002)).encode()
        empty, seed = self.state(), self.seed.read_bytes()
        for content, named in (archive, "username e"), (passwords, "m999 and 2 more"), (seed, "client ann"):
            self.assertIn(named, self.node.ctl("data", "import", self.file(content), "--dry-run").out)
            self.assertEqual(self.state(), empty)
        self.assertIn("only to files", self.node.ctl("data", "import", "--dry-run", "mqtt://127.0.0.1:1", code=2).err)
        self.node.ctl("conf", "apply", "allow_anonymous=true")
        refusal = self.node.ctl("data", "import", self.file(archive), "--add-only", code=1).out
        self.assertIn("would keep other values of allow_anonymous", refusal)

    def test_queues_and_streams_that_the_import_skips(self):
        def outcome(*options):
            lines = self.node.ctl("data", "import", path, *options, code=1).out.splitlines()
            return [line for line in lines if ": skipped, " in line], [line for line in lines if "Would" in line]

        settings = {"queue.fixed.topic_filter": "a", "stream.fixed.topic_filter": "a"}
        self.node = self.scene.node(settings=settings).start()
        for kind in "queues", "streams":
            self.node.ctl(kind, "create", "moved", "b")
        rows = [{"name": "moved", "topic_filter": "c"}, {"name": "fixed", "topic_filter": "d"}, {"name": "invalid"}]
        path = self.file({"queues": rows, "streams": rows})
        skipped, invalid = outcome()[0], outcome("--add-only")[0]
        self.assertEqual((len(skipped), len(invalid)), (6, 2))
        self.assertEqual(outcome("--dry-run"), (skipped, []))
        kept = [f"Would keep in {kind} (2): moved, fixed" for kind in ("queues", "streams")]
        self.assertEqual(outcome("--dry-run", "--add-only"), (invalid, kept))

    def test_a_preview_knows_that_no_more_queues_and_streams_fit(self):
        self.node = self.scene.node(settings={"mq.max_queue_count": "1", "mq.max_stream_count": "1"}).start()
        for kind in "queue", "stream":
            self.node.ctl(f"{kind}s", "create", "first", "a")
            path = self.file({f"{kind}s": [{"name": "second", "topic_filter": "b"}]})
            self.assertIn(f"mq.max_{kind}_count", self.node.ctl("data", "import", path, "--dry-run", code=1).out)

    def test_clients_that_only_the_bootstrap_file_has_are_named(self):
        self.node = self.scene.node(settings=dynsec.settings(self.seed)).start()
        export = self.state()
        self.assertNotIn("bootstrap_file", self.node.ctl("data", "import", self.file(export)).out)
        export["dynsec"] = [row for row in export["dynsec"] if row.get("username") != "bob"]
        self.assertRegex(self.node.ctl("data", "import", self.file(export)).out, "auth.dynsec.bootstrap_file.*: bob\n")


if __name__ == "__main__":
    main()
