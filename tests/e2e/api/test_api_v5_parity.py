"""Settings, members and files through /api/v5, and the routes of /api/v4 that EMQX 5 lacks."""

import io
import json
import zipfile

from harness import eventually, eventually_equal, main
from rest_api import Api
from api.test_api_v5 import SETTINGS, V5Test


class Parity(V5Test):
    def curl(self, path, *options, login="admin:own-secret"):
        node, saved = self.api.node, self.scene.directory / "response"
        url = f"http://127.0.0.1:{node.ports['dashboard.listener.http']}/api/v5/{path}"
        saved.write_bytes(b"")
        node.host.run(["curl", "-s", "--noproxy", "*", "-u", login, "-o", saved, *options, url])
        return saved.read_bytes()

    def test_settings_change_on_all_nodes_or_not_at_all(self):
        zoned = {"listener.tcp.b": "127.0.0.1:0", "listener.tcp.b.zone": "b", "mqtt.max_topic_levels": 9}
        here, there = self.start(2, zoned)
        everything = self.call("show_configs")
        self.assertEqual(self.api.raw("PUT", "/api/v5/configs", everything).json, everything)
        self.assertNotIn("conf set", here.ctl("conf", "show").out)
        zone = self.call("show_config_root", root="global_zone")
        zone["mqtt"] |= {"max_inflight": 7, "retain_available": False}
        self.assertEqual(self.call("update_config_root", body=zone, root="global_zone"), zone)
        other = Api(there, secret="own-secret")
        eventually_equal(lambda: other.data("get_config", key="zone.b.max_inflight")["value"], "7", "the other zone")
        for more, words in (
            ("mqtt.max_infligth = 1", "mqtt.max_infligth"),
            ("authentication = []", "authentication"),
            ("mqtt.max_qos_allowed = 3", "max_qos_allowed"),
            ("mqtt.max_topic_levels = 3", "takes precedence"),
            ("mqtt {", "request:"),
        ):
            self.assert_refused("PUT configs", words, f"mqtt.max_inflight = 8\n{more}")
        self.assertEqual(self.call("show_configs", query={"key": "mqtt"}), {"mqtt": zone["mqtt"]})
        self.assertEqual(self.call("update_retainer", body={"max_payload_size": 0})["max_payload_size"], "256MB")
        self.assertEqual(self.call("update_slow_settings", body={"threshold": 900})["threshold"], "900ms")
        settings = self.call("show_acl_settings") | {"no_match": "deny"}
        self.assertEqual(self.call("update_acl_settings", body=settings), settings)
        eventually_equal(lambda: there.client("c", version=5).puback_code("t", "x"), 0x87, "the denial")

    def test_a_cluster_invites_a_node_and_evacuates_it(self):
        here, there = self.start(2)
        new = self.scene.node(settings=SETTINGS).start()
        self.assertCountEqual(self.call("invite_node", node=new.name)["nodes"], [here.name, there.name, new.name])
        self.assert_refused(f"PUT cluster/{new.name}/invite", "already_in_cluster")
        self.assert_refused(f"PUT cluster/nobody@{there.address}/invite", "nobody@")
        self.assert_refused("PUT cluster/nonsense/invite", "nonsense")
        client, api = new.client("c"), Api(new, secret="own-secret")
        start = f"POST load_rebalance/{new.name}/evacuation/start"
        self.assert_refused(start, "migrate_to", {"migrate_to": [here.name]})
        self.assert_refused(start, "redirect_to", {"redirect_to": "other:1883"})
        self.call("start_evacuation", 404, node="nobody@here")
        options = {"conn_evict_rate": 50, "migrate_to": [here.name, there.name], "wait_takeover": 5}
        started = self.call("start_evacuation", body=options, node=new.name)
        self.assertEqual(started, {"warnings": ["wait_takeover has no effect"]})
        client.wait_closed()
        eventually_equal(lambda: api.call("v5_rebalance_status")["state"], "prohibiting", "the end")
        (row,) = self.call("rebalance_global_status")["evacuations"]
        self.assert_has(row, node=new.name, connection_eviction_rate=50)
        api.call("v5_availability_check", status=503)
        self.call("stop_evacuation", node=new.name)
        self.call("stop_evacuation", 400, node=new.name)
        eventually_equal(lambda: api.raw("GET", "/api/v5/load_rebalance/availability_check").status, 200, "readiness")
        for number in range(30):
            here.client(f"c{number}")
        self.call("start_rebalance", body={"conn_evict_rate": 1}, node=here.name)
        self.assert_has(self.call("rebalance_status"), status="enabled", process="rebalance")
        self.call("stop_rebalance", node=here.name)
        self.assertEqual(self.call("rebalance_status"), {"status": "disabled"})

    def test_an_export_above_the_body_limit_goes_down_and_up(self):
        (node,) = self.start(settings={"management.max_body_size": "64KB"})
        node.client("c").publish("big", "x" * 400_000, qos=1, retain=True)
        copy = self.scene.directory / "copy.json"
        copy.write_bytes(self.curl(f"data/files/{self.call('export')['filename']}?node={node.name}"))
        self.assertEqual(self.curl("data/files", "-F", f"filename=@{copy}"), b"")
        self.assertEqual(self.curl("data/files/copy.json"), copy.read_bytes())
        self.call("import", 204, {"filename": "copy.json"})
        self.call("delete_export", 204, filename="copy.json")
        self.call("download_export", 404, filename="copy.json")
        copy.write_text("{}")
        for name, words in (("../up.json", "file name"), ("emqx.tar.gz", "meshmq_ctl")):
            refusal = self.curl("data/files", "-F", f"filename=@{copy};filename={name}")
            self.assertIn(words, json.loads(refusal)["message"])
        self.assert_refused("POST data/files", "form", {})

    def test_a_trace_is_an_archive_that_viewers_get_redacted(self):
        url = "http://127.0.0.1:1"  # as a client ID, it gets into every line
        nodes = self.start(2, {"auth.http_2.auth_req.url": url})
        self.api.data("add_app", body={"app_id": "look", "secret": "s", "role": "viewer"})
        self.api.data("create_trace", body={"name": "t", "type": "clientid", "clientid": url})
        self.call("download_trace", 404, name="other")

        def logs(query="", **options):
            data = io.BytesIO(self.curl(f"trace/t/download{query}", **options))
            archive = zipfile.ZipFile(data) if zipfile.is_zipfile(data) else None
            return {name: archive.read(name).decode() for name in archive.namelist()} if archive else {}

        def both_have_logged():
            for node in nodes:
                node.client(url, version=5, expect=0x88)
            return sum(url in text for text in logs().values()) == 2

        eventually(both_have_logged, "the logs of both nodes")
        ((name, text),) = logs(f"?node={nodes[1].name}", login="look:s").items()
        self.assertEqual(name, f"{nodes[1].name}-trace_t.log")
        self.assertEqual(("******" in text, url in text), (True, False))

    def test_routes_that_emqx_lacks_and_unknown_parameters(self):
        (node,) = self.start()
        for name in "abc":
            node.client(name, clean=False)
        page = self.call("meshmq_list_sessions", query={"page": 2, "limit": 2})
        self.assertEqual((len(page["data"]), page["meta"]["hasnext"]), (1, False))
        self.call("meshmq_set_configs", body={"changes": {"auth.timeout": "9s"}})
        self.assertEqual(self.call("meshmq_get_config", key="auth.timeout")["value"], "9s")
        self.call("meshmq_cluster_leave", 400)
        for path, methods in self.api.document["paths"].items():
            for method, operation in methods.items() if path.startswith("/api/v5/") else ():
                self.assert_refused(f"{method.upper()} {path[8:]}?mistyped=1", "unknown parameter 'mistyped'")
                needs_input = "{" in path or any(one["name"] == "topic" for one in operation["parameters"])
                if method == "get" and "/meshmq/" in path and not needs_input and not path.endswith(".json"):
                    self.api.call(operation["operationId"])


if __name__ == "__main__":
    main()
