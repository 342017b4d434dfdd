"""Managing rules, resources and sinks on real nodes: commands, both APIs, configuration, exports and roles."""

import base64
import json
import urllib.parse

from harness import eventually, eventually_equal, main
from support.health import scrape
from rest_api import RULE_OPERATIONS, Api
from support.web_service import BackendTest

SETTINGS = {"dashboard.listener.http": "0"}
HOT = 'SELECT clientid, payload.temp AS temp FROM "t/#" WHERE temp > 30'


def republish(topic, payload="${temp}"):
    return {"name": "republish", "params": {"target_topic": topic, "target_qos": 1, "payload_tmpl": payload}}


def post(resource, **params):
    return {"name": "data_to_webserver", "params": {"$resource": resource, **params}}


def total(rows, name):
    return sum(row[name] for row in rows)


def listen(node, topic):
    client = node.client(f"listener-{len(topic)}", version=5)
    client.subscribe(topic, qos=1)
    return client


class RulesTest(BackendTest):
    status = 200

    def answer(self, request):
        return self.status, ""

    def node_with(self, settings=None):
        return self.scene.node(settings=SETTINGS | (settings or {})).start()

    def refused(self, answer, code, text):
        self.assertEqual(answer["code"], code, answer)
        self.assertIn(text, answer["message"])


class Version4(RulesTest):
    def test_every_operation_on_a_cluster(self):
        self.first, self.second = self.scene.cluster(2, settings=SETTINGS)
        api = Api(self.first)
        self.catalogs(api)
        self.statements(api)
        self.rules(api)
        self.resources(api)
        self.backlogs(api)
        self.assertEqual(RULE_OPERATIONS - api.called, set())

    def catalogs(self, api):
        self.assertLessEqual({"republish", "data_to_webserver"}, {row["name"] for row in api.data("list_actions")})
        self.assertEqual(api.data("show_action", name="data_to_webserver")["types"], ["web_hook"])
        self.assertIn("backend_pgsql", [row["name"] for row in api.data("list_resource_types")])
        params = api.data("show_resource_type", type="web_hook")["params"]
        self.assertEqual((params["url"]["required"], params["lanes"]["default"]), (True, 4))
        self.assertIn("$events/client_connected", [row["event"] for row in api.data("list_events")])

    def statements(self, api):
        def tried(sql, payload):
            body = {"rawsql": sql, "ctx": {"topic": "t/1", "clientid": "c1", "payload": payload}}
            return api.call("create_rule", query={"test": "true"}, body=body)

        self.assertEqual(tried(HOT, '{"temp":31.5}')["data"], {"clientid": "c1", "temp": 31.5})
        self.refused(tried(HOT, '{"temp":3}'), 404, "SQL Not Match")
        self.assertEqual(tried('FOREACH payload.s DO item FROM "t/#"', '{"s":[7]}')["data"], [{"item": 7}])
        self.refused(tried('SELECT nope(1) FROM "t/#"', "{}"), 400, "column 8")
        self.assertEqual(api.data("list_rules"), [])
        self.assertNotIn("rules", json.dumps(api.data("list_audit")))

    def rules(self, api):
        made = api.data("create_rule", body={"rawsql": HOT, "actions": [republish("alerts")], "description": "hot"})
        self.assertRegex(made["id"], r"^rule:[0-9a-f]{8}$")
        event = 'SELECT clientid FROM "$events/client_connected" WHERE username = \'u\''
        api.data("create_rule", body={"id": "hello", "rawsql": event, "actions": [republish("alerts", "${clientid}")]})
        self.refused(api.call("create_rule", body={"id": "hello", "rawsql": HOT}), 400, "already exists")
        misspelt = {"rawsql": HOT, "actions": [{"name": "republsh"}]}
        self.refused(api.call("create_rule", body=misspelt), 400, "did you mean republish?")
        alerts = listen(self.first, "alerts")
        device = self.second.client("device", username="u")
        self.assertEqual(alerts.receive().payload, b"device")
        for temp in ("20", "31.5"):
            device.publish("t/1", '{"temp":%s}' % temp, qos=1)
        self.assertEqual(alerts.receive().payload, b"31.5")

        def matched():
            return {row["node"]: row["matched"] for row in api.data("show_rule", id=made["id"])["metrics"]}

        eventually_equal(matched, {self.first.name: 0, self.second.name: 2}, "the metrics of each node")
        self.assertEqual(total(api.data("show_rule", id=made["id"])["actions"][0]["metrics"], "success"), 1)
        api.data("reset_metrics", id=made["id"])
        eventually_equal(lambda: sum(matched().values()), 0, "the metrics are reset")
        self.assertFalse(api.data("update_rule", id="hello", body={"enabled": False})["enabled"])
        for query in ({"enabled": "true"}, {"_match_for": "t/9"}, {"_like_description": "ho"}, {"_limit": 1}):
            self.assertEqual([row["id"] for row in api.data("list_rules", query=query)], [made["id"]], query)
        self.assertTrue(api.call("list_rules", query={"_limit": 1})["meta"]["hasnext"])
        api.data("delete_rule", id=made["id"])
        self.refused(Api(self.second).call("show_rule", id=made["id"]), 404, "Not Found")

    def resources(self, api):
        # As the dashboard of EMQ X 4.3 sends it.
        config = {"url": self.url, "pool_size": "8", "certfile": {"filename": "", "file": ""}, "verify": "false"}
        request = {"id": "api", "type": "web_hook", "config": config}
        api.data("create_resource", query={"test": "true"}, body=request)
        closed = request | {"config": {"url": "http://127.0.0.1:1"}}
        self.assertEqual(api.call("create_resource", query={"test": "true"}, body=closed)["code"], 400)
        misspelt = request | {"config": config | {"pool_sise": 1}}
        self.refused(api.call("create_resource", body=misspelt), 400, "did you mean pool_size?")
        self.assertEqual(api.data("list_resources"), [])
        api.data("create_resource", body=request)
        action = post("api", path="/in", payload_tmpl='{"t":${temp}}')
        api.data("create_rule", body={"id": "out", "rawsql": HOT, "actions": [action]})
        self.second.client("device").publish("t/1", '{"temp":40}', qos=1)
        eventually_equal(lambda: self.service.asked("/in"), [{"t": 40}], "the request")
        eventually(lambda: api.data("get_resource_status", id="api")["is_alive"], "it is connected")
        self.assertEqual([row["is_alive"] for row in api.data("show_resource", id="api")["status"]], [True, True])
        self.assertEqual([row["status"] for row in api.data("list_resources_by_type", type="web_hook")], [True])
        self.refused(api.call("update_resource", id="api", body={"config": config | {"lanes": 2}}), 400, "lanes")
        self.refused(api.call("delete_resource", id="api"), 400, "used by rule out")

    def backlogs(self, api):
        def queue(count):
            for number in range(count):
                self.second.client(f"device{number}").publish("t/1", '{"temp":50}', qos=1)
            eventually_equal(lambda: api.data("show_sink", id="api")["backlog"], count, "the backlog")

        self.status = 503
        queue(8)
        eventually(lambda: "503" in api.data("list_sinks")[0]["last_error"], "the error is shown")
        self.assertEqual(sum(scrape(node)[f'meshmq_sink_backlog_records{{node="{node.name}",sink="api"}}']
                             for node in (self.first, self.second)), 8)
        told = self.first.ctl("trace", "explain", "--rules", "t/1").out
        self.assertRegex(told, r"(?s)rule +'out' reads.*sink +'api' is failing; 8 records")
        self.status = 200
        api.data("start_resource", id="api")
        eventually_equal(lambda: api.data("show_sink", id="api")["written"], 9, "all are written")
        self.assertEqual(api.data("list_sink_dead_letters", id="api"), [])
        for order in ("replay_sink_dead_letters", "drop_sink_dead_letters"):
            self.assertEqual(api.data(order, id="api"), {"count": 0})
        api.data("update_resource", id="api", body={"enabled": False})
        queue(3)
        self.assertEqual(api.data("discard_backlog", id="api"), {"discarded": 3})
        eventually_equal(lambda: api.data("show_sink", id="api")["backlog"], 0, "the backlog is discarded")
        queue(2)
        api.data("delete_rule", id="out")
        self.refused(api.call("delete_resource", id="api"), 400, "2 records have not been delivered")
        api.data("delete_resource", id="api", query={"force": "true"})
        eventually_equal(lambda: total(api.data("list_sinks"), "backlog"), 0, "no backlog is left")

    def test_secrets_stay_with_administrators(self):
        node = self.node_with({"resource.file.type": "web_hook", "resource.file.url": f"{self.url}/hush-1",
                               "resource.file.headers.x-key": "hush-2"})
        admin = Api(node)
        config = {"url": f"{self.url}/hush-3?key=hush-4", "headers": {"authorization": "hush-5"}}
        admin.data("create_resource", body={"id": "api", "type": "web_hook", "config": config})
        database = {"server": "127.0.0.1:1", "database": "d", "username": "u", "password": "hush-6"}
        node.ctl("resources", "create", "backend_pgsql", "-i", "pgsql:db", "-c", json.dumps(database))
        action = post("api", path="/hush-7", headers={"x-key": "hush-8"}) | {"fallbacks": [post("api", path="hush-9")]}
        admin.data("create_rule", body={"id": "r", "rawsql": HOT, "actions": [action]})
        admin.data("add_app", body={"app_id": "viewer", "secret": "look", "role": "viewer"})
        viewer = Api(node, "viewer", "look")
        for path in ("v4/rules", "v4/resources", "v4/sinks", "v4/configs", "v4/alarms", "v5/rules", "v5/connectors"):
            answer = viewer.raw("GET", f"/api/{path}")
            self.assertEqual(answer.status, 200, path)
            self.assertNotIn("hush", answer.body, path)
        self.assertEqual(viewer.raw("DELETE", "/api/v5/rules/r").json["code"], "FORBIDDEN")
        audit = admin.data("list_audit")
        self.assertLessEqual({"resources create", "POST /api/v4/rules"}, {row["action"] for row in audit})
        self.assertNotIn("hush", json.dumps(audit))

        shown = viewer.data("show_resource", id="api")["config"]
        self.assertEqual(admin.data("update_resource", id="api", body={"config": shown})["config"], config)
        shown["url"] = "http://127.0.0.1:1/******"
        self.refused(admin.call("update_resource", id="api", body={"config": shown}), 400, "hidden value")
        actions = viewer.data("show_rule", id="r")["actions"]
        kept = admin.raw("PUT", "/api/v4/rules/r", {"actions": actions}).json["data"]["actions"][0]
        self.assertEqual((kept["params"], kept["fallbacks"][0]["params"]["path"]), (action["params"], "hush-9"))


class Commands(RulesTest):
    def test_definitions_survive_a_restart_and_an_export(self):
        node = self.node_with()
        config = json.dumps({"url": self.url})
        self.assertIn("successfully", node.ctl("resources", "test", "web_hook", "-c", config).out)
        node.ctl("resources", "test", "web_hook", "-c", '{"url":"http://127.0.0.1:1"}', code=1)
        made = node.ctl("resources", "create", "web_hook", "-i", "api", "-c", config)
        self.assertEqual(made.out, "Resource api created\n")
        actions = json.dumps([post("api", path="/in")])
        sql = 'SELECT clientid FROM "t/#" WHERE payload.missing <> 1'
        self.assertEqual(node.ctl("rules", "create", sql, actions, "-i", "v4").out, "Rule v4 created\n")
        node.ctl("rules", "create", sql, actions, "--id=v5", "--dialect", "5")
        node.ctl("rules", "update", "v4", "-d", "changed")
        self.assertIn("line 1", node.ctl("rules", "create", "SELECT FROM", "[]", code=1).out)
        node.ctl("rules", "create", sql, code=2)
        self.assertRegex(node.ctl("rules", "show", "v4").out, r"^rule\(id='v4', .*'true', description='changed'\)")
        self.assertIn("action(name='republish'", node.ctl("rule-actions", "list").out)
        self.assertIn("name='web_hook'", node.ctl("resource-types", "show", "web_hook").out)
        self.assertEqual(node.ctl("resources", "list", "-t", "influxdb").out, "")
        exported = json.loads(node.ctl("--json", "data", "export").out)
        node.kill()
        node.start()
        other = self.node_with()
        other.ctl("data", "import", str(node.directory / "data/backup" / exported["filename"]))
        for count, one in enumerate((node, other), 1):
            one.client("c").publish("t/1", "{}", qos=1)
            eventually_equal(lambda: self.service.asked("/in"), [{"clientid": "c"}] * count, "only v4 matches")
            eventually(lambda: "written=1," in one.ctl("sinks", "show", "api").out, "the sink has counted it")
            self.assertEqual([row["dialect"] for row in Api(one).data("list_rules")], [4, 5])

    def test_an_export_of_emqx_4(self):
        def rule(number, name, args):
            action = {"id": f"a_{number}", "name": name, "args": args | {"$resource": f"resource:{number}"}}
            return {"id": f"rule:{number}", "rawsql": HOT, "enabled": True, "description": "", "actions": [action]}

        resources = [
            {"id": "resource:1", "type": "web_hook", "config": {"url": self.url, "method": "POST"}, "created_at": None},
            {"id": "resource:2", "type": "bridge_rpc", "config": {"address": "emqx2@127.0.0.1"}, "description": []},
        ]
        rules = [rule(1, "data_to_webserver", {"path": "/in"}), rule(2, "data_to_mqtt_broker", {})]
        path = self.scene.directory / "emqx-export.json"
        path.write_text(json.dumps({"version": "4.3", "rules": rules, "resources": resources}))
        node = self.node_with()
        told = node.ctl("data", "import", str(path), code=None).out
        self.assertRegex(told, r"(?s)resource:2: skipped, type: bridge_rpc.*rule:2: skipped")
        ids = [(row["id"], row["actions"][0]["id"]) for row in Api(node).data("list_rules")]
        self.assertEqual(ids, [("rule:1", "a_1")])
        node.client("c").publish("t/1", '{"temp":31}', qos=1)
        eventually_equal(lambda: self.service.asked("/in"), [{"clientid": "c", "temp": 31}], "the request")


class Configuration(RulesTest):
    def test_a_file_is_checked_and_reloaded(self):
        path = self.scene.directory / "meshmq.conf"
        text = 'rule.r.sql = """\nSELECT payload.temp AS temp\nFROM "t/#"\n"""\nrule.r.action.1 = republish\n'
        path.write_text(text + "rule.r.action.1.target_topic = one\nrule_engine.events.message_delivered = on, qos1\n")
        node = self.scene.node(settings=SETTINGS)
        command = node.command()
        node.command = lambda: [*command, "--config", path]
        api = Api(node.start())
        self.assertTrue(api.data("show_rule", id="r")["configured"])
        self.refused(api.call("delete_rule", id="r"), 400, "configuration")
        everything, events = listen(node, "+"), listen(node, "$events/#")
        node.client("c").publish("t/1", '{"temp":1}', qos=1)
        self.assertEqual(everything.receive().topic, "one")
        self.assertEqual(json.loads(events.receive().payload)["topic"], "one")
        self.assertEqual(events.drain(), [])
        path.write_text(text + "rule.r.action.1.target_topik = two\n")
        self.assertRegex(node.ctl("conf", "reload", code=1).out, r"meshmq.conf:6: rule.r: .*target_topik")
        path.write_text(text + "rule.r.action.1.target_topic = two\n")
        node.ctl("conf", "reload")
        eventually_equal(lambda: len(api.data("list_rules")), 1, "the event rule is gone")
        node.client("c").publish("t/1", '{"temp":1}', qos=1)
        self.assertEqual(everything.receive().topic, "two")
        self.assertEqual(api.data("download_data", filename=api.data("export_data")["filename"])["file"]["rules"], [])

    def test_variables_and_the_store_serve_all_workers(self):
        sql = "SELECT getenv('SITE') AS site, kv_store_get('n', 0) + 1 AS n, kv_store_put('n', n) AS ok FROM \"t\""
        settings = {"node.workers": 4, "rule.r.sql": sql, "rule.r.dialect": 5, "rule.r.action.1": "republish"}
        settings |= {"rule.r.action.1.topic": "out", "rule.r.action.1.payload": "${site} ${n}"}
        node = self.scene.node(settings=settings, environment={"EMQXVAR_SITE": "north"}).start()
        out = listen(node, "out")
        for number in range(1, 9):
            node.client(f"c{number}").publish("t", "", qos=1)
            self.assertEqual(out.receive().payload.decode(), f"north {number}")

    def test_sys_messages_reach_rules_only_on_request(self):
        settings = {"broker.sys_heartbeat": "1s", "rule.r.sql": 'SELECT topic FROM "$SYS/#"'}
        node = self.node_with(settings | {"rule.r.action.1": "republish", "rule.r.action.1.target_topic": "out"})
        out = listen(node, "out")
        self.assertEqual(out.drain(1.5), [])
        node.ctl("conf", "set", "rule_engine.ignore_sys_message=off")
        self.assertEqual(out.receive().topic, "out")

    def test_the_webhook_verifies_its_server(self):
        authority = self.use_tls(f"IP:{self.service.host.address}")
        hook = {"web.hook.rule.client.connected.1": '{"action": "on_client_connected"}'}
        node = self.node_with(hook | {"web.hook.url": self.url, "web.hook.ssl.verify": "true"})
        node.client("c")
        eventually(lambda: "certificate" in node.ctl("sinks", "list").out, "the server is not trusted")
        self.assertEqual(self.service.requests, [])
        node.ctl("conf", "set", f"web.hook.ssl.cacertfile={authority.cert}")
        eventually_equal(lambda: [body["clientid"] for body in self.service.asked("/")], ["c"], "the kept event")

    def test_the_webhook_plugin(self):
        client = {"clientid": "c", "username": None}
        connection = client | {"ipaddress": ..., "keepalive": 60, "proto_ver": 4}
        subscription = client | {"topic": "a/1", "opts": {"qos": 1, "rh": 0, "rap": 0, "nl": 0}}
        message = {"from_client_id": "c", "from_username": None, "topic": "a/1", "qos": 1, "retain": False}
        message |= {"payload": base64.b64encode(b"\xff!").decode(), "ts": ...}
        expected = {
            "client_connect": connection,
            "client_connack": connection | {"connected_at": ..., "conn_ack": "success"},
            "client_connected": connection | {"connected_at": ...},
            "client_subscribe": subscription,
            "session_subscribed": subscription,
            "message_publish": message,
            "message_delivered": message | client,
            "message_acked": message | client,
            "client_unsubscribe": subscription | {"opts": ...},
            "session_unsubscribed": client | {"topic": "a/1"},
            "client_disconnected": client | {"reason": "normal", "connected_at": ..., "disconnected_at": ...},
            "session_terminated": client | {"reason": ...},
        }
        settings = {"web.hook.url": f"{self.url}/hook", "web.hook.body.encoding_of_payload_field": "base64"}
        for action in expected:
            hook = {"action": f"on_{action}", "topic": "a/+"}
            settings[f"web.hook.rule.{action.replace('_', '.')}.1"] = json.dumps(hook)
        node = self.node_with(settings | {"web.hook.headers.x-key": "k"})
        device = node.client("c")
        device.subscribe("a/1", "b", qos=1)
        for topic in ("b", "a/1"):
            device.publish(topic, b"\xff!", qos=1)
            device.receive()
        device.unsubscribe("a/1")
        device.disconnect()
        eventually_equal(
            lambda: sorted(body["action"] for body in self.service.asked("/hook")), sorted(expected), "all events"
        )
        for body in self.service.asked("/hook"):
            wanted = expected[body["action"]] | {"action": body["action"], "node": node.name}
            self.assertEqual(body, {name: body.get(name) if value is ... else value for name, value in wanted.items()})
        self.assertEqual(self.service.requests[-1].headers["x-key"], "k")
        eventually_equal(lambda: node.metric("webhook.message_publish"), 1, "the counter")


class Version5(RulesTest):
    def setUp(self):
        super().setUp()
        self.node = self.node_with()
        self.api = Api(self.node)

    def call(self, method, path, status, body=None):
        answer = self.api.raw(method, "/api/v5/" + urllib.parse.quote(path, safe="/?="), body)
        self.assertEqual(answer.status, status, answer)
        return answer.json if answer.body else None

    def test_a_connector_an_action_and_a_rule(self):
        self.assertEqual(self.api.raw("GET", "/api/v5/rules", credentials=False).json["code"], "BAD_API_KEY_OR_SECRET")
        tried = {"sql": HOT, "context": {"topic": "t/1", "clientid": "c", "payload": '{"temp":31}'}}
        self.assertEqual(self.call("POST", "rule_test", 200, tried), {"clientid": "c", "temp": 31})
        self.assertEqual(self.call("POST", "rule_test", 412, tried | {"sql": HOT + "0"})["code"], "NOT_MATCH")
        connector = {"type": "http", "name": "web", "url": self.url, "pool_type": "hash"}
        connector["headers"] = {"Authorization": "key"}
        self.call("GET", "connectors/http:web", 404)
        self.call("POST", "connectors_probe", 204, connector)
        self.assertIn("pool_type", self.call("POST", "connectors", 201, connector)["warnings"][0])
        self.assertEqual(self.call("POST", "connectors", 400, connector)["code"], "ALREADY_EXISTS")
        self.assertIn("oracle", self.call("POST", "connectors", 400, connector | {"type": "oracle"})["message"])
        shown = self.call("GET", "connectors/http:web", 200)
        self.assertEqual(shown["headers"], {"Authorization": "******"})
        self.call("PUT", "connectors/http:web", 200, shown | {"description": "changed"})
        parameters = {"path": "/${clientid}", "method": "post", "body": "${.}"}
        action = {"type": "http", "name": "send", "connector": "web", "parameters": parameters}
        self.call("POST", "actions", 201, action)
        actions = ["http:send", {"function": "console"}]
        rule = self.call("POST", "rules", 201, {"id": "r", "name": "Hot", "sql": HOT, "actions": actions})
        self.assertEqual(self.call("GET", "rules/r", 200)["name"], "Hot")
        self.assertEqual((rule["from"], rule["actions"]), (["t/#"], actions))
        meta = self.call("GET", "rules", 200)["meta"]
        self.assertEqual(meta, {"page": 1, "limit": 100, "count": 1, "hasnext": False})
        self.node.client("c").publish("t/1", '{"temp":31}', qos=1)
        eventually_equal(lambda: self.service.asked("/c"), [{"clientid": "c", "temp": 31}], "the request")
        self.assertEqual(self.service.requests[-1].headers["authorization"], "key")
        eventually(lambda: self.call("GET", "actions/http:send/metrics", 200)["metrics"]["success"], "it counts")
        eventually_equal(lambda: self.call("GET", "rules/r/metrics", 200)["metrics"]["passed"], 1, "the counter")
        (listed,) = self.call("GET", "actions", 200)
        self.assertEqual((listed["status"], listed["rules"]), ("connected", ["r"]))
        self.call("PUT", "actions/http:send/enable/false", 204)
        self.assertFalse(self.call("GET", "actions/http:send", 200)["enable"])
        self.call("DELETE", "connectors/http:web", 400)
        self.call("DELETE", "actions/http:send", 400)
        self.call("DELETE", "actions/http:send?also_delete_dep_actions=true", 204)
        self.assertEqual(self.call("PUT", "rules/r", 200, {"enable": False})["actions"], [{"function": "console"}])
        eventually_equal(lambda: self.api.data("show_sink", id="http:web")["backlog"], 0, "the backlog is empty")
        for path in ("connectors/http:web", "rules/r"):
            self.call("DELETE", path, 204)
            self.call("DELETE", path, 404)

    def test_the_objects_of_databases_and_kafka(self):
        sql = {"server": "127.0.0.1:1", "database": "d", "username": "u", "password": "p", "ssl": {"enable": False}}
        insert = {"sql": "insert into t(a) values (${payload})"}
        redis = {"parameters": {"redis_type": "single", "server": "127.0.0.1:1", "database": 1}}
        influx = {"influxdb_type": "influxdb_api_v2", "bucket": "b", "org": "o", "token": "t"}
        message = {"key": "${.clientid}", "value": "${.}", "timestamp": "${.timestamp}"}
        kafka = {"bootstrap_hosts": "127.0.0.1:1", "authentication": "none"}
        for kind, connector, parameters in (
            ("pgsql", sql, insert),
            ("timescale", sql, insert),
            ("mysql", sql, insert),
            ("redis", redis, {"command_template": ["LPUSH", "k", "${payload}"]}),
            ("kafka_producer", kafka, {"topic": "t", "message": message}),
            ("influxdb", {"server": "127.0.0.1:1", "parameters": influx}, {"write_syntax": "m v=${payload.v}"}),
        ):
            name = {"type": kind, "name": "n"}
            shown = self.call("POST", "connectors", 201, name | connector)
            self.call("PUT", f"connectors/{kind}:n", 200, shown)
            action = self.call("POST", "actions", 201, name | {"connector": "n", "parameters": parameters})
            self.assertEqual(action["parameters"], parameters)
        self.assertEqual(self.api.data("show_resource", id="pgsql:n")["config"]["password"], "p")

    def test_a_token_of_login(self):
        self.api.data("create_user", body={"username": "ann", "password": "her-own-1"})
        self.assertIn("is started", self.api.raw("GET", "/api/v5/status", credentials=False).body)
        wrong = self.call("POST", "login", 401, {"username": "ann", "password": "wrong"})
        self.assertEqual(wrong["code"], "BAD_USERNAME_OR_PWD")
        token = self.call("POST", "login", 200, {"username": "ann", "password": "her-own-1"})["token"]
        for bearer, status in ((token, 200), ("stale", 401)):
            answer = self.api.raw("GET", "/api/v5/rules", headers={"Authorization": f"Bearer {bearer}"})
            self.assertEqual(answer.status, status)

    def test_bridges_and_sources(self):
        webhook = {"type": "webhook", "name": "w", "url": self.url + "/in", "local_topic": "t/#"}
        self.call("POST", "bridges", 201, webhook)
        self.assertEqual(self.call("GET", "bridges/webhook:w", 200)["url"], self.url + "/in")
        remote = self.node_with()
        server = f"{remote.address}:{remote.mqtt_port}"
        egress = {"local": {"topic": "t/#"}, "remote": {"topic": "up/${topic}", "payload": "${payload}"}}
        ingress = {"remote": {"topic": "down"}, "local": {"topic": "in/bridge", "payload": "${payload}"}}
        bridge = {"type": "mqtt", "name": "m", "server": server, "egress": egress, "ingress": ingress}
        self.call("POST", "bridges", 201, bridge)
        source = {"type": "mqtt", "name": "s", "connector": "m", "parameters": {"topic": "more"}}
        self.call("POST", "sources", 201, source)
        action = {"function": "republish", "args": {"topic": "in/source"}}
        self.call("POST", "rules", 201, {"id": "r", "sql": 'SELECT * FROM "$bridges/mqtt:s"', "actions": [action]})
        self.assertEqual([row["id"] for row in self.call("GET", "rules", 200)["data"]], ["r"])
        there, here = listen(remote, "up/#"), listen(self.node, "in/#")
        self.node.client("c").publish("t/1", "x", qos=1)
        self.assertEqual(there.receive()[:2], ("up/t/1", b"x"))
        eventually(lambda: self.service.asked("/in"), "the webhook is called")
        eventually(lambda: "more" in remote.ctl("subscriptions", "list").out, "the source has subscribed")
        for topic, local in (("down", "in/bridge"), ("more", "in/source")):
            there.publish(topic, "y", qos=1)
            self.assertEqual(here.receive()[:2], (local, b"y"))
        self.call("DELETE", "sources/mqtt:s", 400)
        for path in ("rules/r", "sources/mqtt:s", "bridges/mqtt:m?force=true", "bridges/webhook:w?force=true"):
            self.call("DELETE", path, 204)
        self.assertEqual((self.api.data("list_rules"), self.api.data("list_resources")), ([], []))


if __name__ == "__main__":
    main()
