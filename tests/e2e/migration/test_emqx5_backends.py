"""Several backends of one kind, client certificates in requests, and the figures that EMQX's exporter reads."""

import base64
import ssl

from support.emqx5_deployment import NOT_AUTHORIZED, UNAVAILABLE, DeploymentTest
from harness import PATIENCE, eventually, main
from mqtt_client import Client
from pki import Authority
from rest_api import Api
from support.web_service import PORT, WebService

URL = f"http://127.0.0.1:{PORT}"
RATES = ("rate", "rate_last5m", "rate_max")
# What the exporter's dashboards take from the broker itself.
DASHBOARD_METRICS = """bytes_received bytes_sent client_auth_anonymous client_authenticate client_authorize
    client_connected client_disconnected client_subscribe client_unsubscribe cluster_nodes_running
    cluster_nodes_stopped connections_count live_connections_count messages_dropped messages_qos0_received
    messages_qos1_received messages_qos2_received messages_received messages_sent packets_connack_auth_error
    packets_connack_error packets_connack_sent packets_connect packets_disconnect_received packets_disconnect_sent
    packets_publish_auth_error packets_publish_dropped packets_publish_error packets_publish_received
    packets_publish_sent packets_suback_sent packets_subscribe_auth_error packets_subscribe_error
    packets_subscribe_received packets_unsubscribe_error packets_unsubscribe_received sessions_count
    suboptions_count"""


def authenticator(path, more=""):
    body = 'body {name = "${username}", cert = "${cert_pem}"}'
    return f'{{mechanism = password_based, backend = http, url = "{URL}/{path}", {body}, {more}}}'


def answer(request):
    """A path knows the user of its own name, and /acl answers with the topic."""
    if request.params.get("name") == "broken":
        return 500, ""
    known = request.path[1:] == request.params.get("name")
    return 200, {"result": "allow" if known else request.params.get("topic", "ignore")}


class ServiceTest(DeploymentTest):
    def start(self, text):
        node = self.deploy(None, settings={"management.default_application.secret": "own"})
        (node.home / "etc/emqx.conf").write_text('api_key.bootstrap_file = "etc/keys"\n' + text)
        (node.home / "etc/keys").write_text("look:secret:viewer\nsend:secret:publisher\n")
        self.service = WebService(node.host, answer)
        self.service.start()
        self.addCleanup(self.service.stop)
        return node.start()


class Backends(ServiceTest):
    def test_each_listener_asks_only_its_own_service(self):
        node = self.start(
            f"""listeners.tcp.default.authentication = [{authenticator("ann")}]
            listeners.tcp.other {{bind = 1884, authentication = [{authenticator("bob", "headers.x-key = hush")}]}}
            listeners.tcp.open.bind = 1885"""
        )
        codes = [node.connack(name, port=port) for port in (1883, 1884, 1885) for name in ("ann", "bob")]
        self.assertEqual(codes, [0, NOT_AUTHORIZED, NOT_AUTHORIZED, 0, 0, 0])
        sent = [(request.path, request.headers["x-key"]) for request in self.service.requests]
        self.assertEqual(sent, [("/ann", None)] * 2 + [("/bob", "hush")] * 2)
        self.assertEqual(self.service.requests[0].headers["accept"], "application/json")
        self.assertEqual(node.connack("broken", port=1884), UNAVAILABLE)
        self.assertIn("http_2: up", node.ctl("auth", "status").out)
        shown = node.ctl("conf", "show").out
        self.assertIn("auth.http_2.auth_req.headers.x-key", shown)
        self.assertNotIn("hush", shown)

    def test_users_and_rules_in_different_databases(self):
        server = 'redis_type = single, server = "127.0.0.1:6379"'
        node = self.start(
            f"""authentication = [{{mechanism = password_based, backend = redis, {server}, database = 1,
                cmd = "HMGET ${{username}} password_hash", password_hash_algorithm.name = plain}}]
            authorization.no_match = deny
            authorization.sources = [{{type = redis, {server}, database = 2, cmd = "HGETALL ${{username}}"}}]"""
        )
        self.scene.spawn(node.host, ["redis-server", "--bind", "127.0.0.1", "--save", "", "--logfile", "/dev/null"])
        for words in ("-n 1 hset u password_hash pw", "-n 2 hset u t all"):
            eventually(lambda: node.host.run(["redis-cli", *words.split()], check=False).returncode == 0, "Redis")
        self.assert_rights(node.login("u", "pw"), publishes=["t"], cannot_publish=["other"])
        api, path = Api(node, secret="own"), "/api/v5/authorization/sources/redis"
        source = api.raw("GET", path).json
        self.assertEqual((source["database"], api.raw("PUT", path, source).status), (2, 204))
        self.assertEqual(api.raw("GET", f"{path}/status").json["metrics"]["allow"], 1)

    def test_mistakes_in_the_keys_of_a_numbered_backend_are_named(self):
        kinds = ("http", "jwt", "redis")
        too_many = {f"auth.{kind}_{number}.on_error": "deny" for kind in kinds for number in range(2, 9)}
        for settings, words in (
            ({"auth.http_x.timeout": "1s"}, "unknown key auth.http_x.timeout"),
            ({"auth.user_2.1.username": "a"}, "unknown key"),
            ({"auth.http_2.auth_req.url": URL + "/${nope}"}, "unknown placeholder"),
            ({"auth_order": "http_1"}, "unknown backend 'http_1'"),
            (too_many, "the limit is 20"),
        ):
            self.assertIn(words, self.deploy(None, settings=settings).check_config().err)

    def test_cert_pem_is_the_certificate_of_each_client(self):
        authority = Authority(self.scene.directory / "ca")
        cert, key = authority.issue("server")
        node = self.start(
            f"""authentication = [{authenticator("ann")}]
            authorization.sources = [{{type = http, url = "{URL}/acl", body.cert = "${{cert_pem}}"}}]
            listeners.ssl.default.ssl_options {{certfile = "{cert}", keyfile = "{key}", verify = verify_peer,
                                                cacertfile = "{authority.cert}"}}"""
        )
        expected = []
        for name in ("one", "two"):
            cert, key = authority.issue("device", file=name)
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
            context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
            context.load_cert_chain(cert, key)
            client = Client(context.wrap_socket(node.tcp(8883)), name, 5, timeout=PATIENCE)
            self.scene.clients.append(client)
            client.connect(username="ann").subscribe("t")
            pem = cert.read_text()
            expected.append(base64.b64encode(ssl.PEM_cert_to_DER_cert(pem[pem.index("-----BEGIN") :])).decode())
        node.login("ann").subscribe("t")
        for path in ("/ann", "/acl"):
            self.assertEqual([params["cert"] for params in self.service.asked(path)], [*expected, ""])

    def test_a_publisher_key_can_only_publish(self):
        node = self.start("")
        admin, publisher = Api(node, secret="own"), Api(node, "send", "secret")
        exported = admin.data("export_data")["filename"]
        node.ctl("mgmt", "delete", "send")
        admin.data("import_data", body={"filename": exported})
        self.assertIn("role: publisher", node.ctl("mgmt", "lookup", "send").out)
        allowed = {
            operation["operationId"]
            for path, methods in admin.document["paths"].items()
            for method, operation in methods.items()
            if "x-role" in operation and publisher.raw(method.upper(), path).status != 403
        }
        self.assertEqual(allowed, {"mqtt_publish", "mqtt_publish_batch", "v5_publish", "v5_publish_bulk"})
        reader = node.login("reader")
        reader.subscribe("t")
        publisher.call("v5_publish", body={"topic": "t", "payload": "sent"})
        self.assertEqual(reader.receive_payloads(1), ["sent"])
        user = {"username": "u", "password": "long-enough", "role": "publisher"}
        self.assertIn("role must be", admin.raw("POST", "/api/v5/users", user).body)
        self.assertEqual(admin.raw("PUT", "/api/v5/api_key/admin", {"role": "publisher"}).status, 400)
        node.ctl("mgmt", "role", "send", "viewer")
        publisher.call("v5_publish", body={"topic": "t", "payload": ""}, status=403)


class Exporter(ServiceTest):
    """The requests and fields of emqx-exporter at 95f0913. It fails on a fraction in an integer field."""

    def get(self, path):
        got = self.api.raw("GET", f"/api/v5/{path}", headers={"User-Agent": "EMQX-Exporter"})
        self.assertEqual(got.status, 200, got)
        return got.json

    def integers(self, value, names):
        self.assertEqual({type(value[name]) for name in names.split()}, {int}, value)
        return [value[name] for name in names.split()]

    def figures(self, path):
        status = self.get(f"{path}/status")
        self.assertEqual(status["status"], "connected")
        (row,) = status["node_metrics"]
        self.assertIn("@", row["node"])
        self.assertLessEqual(set(RATES), set(row["metrics"]))
        return row["metrics"]

    def test_every_field_that_it_reads(self):
        node = self.start(
            f"""authentication = [{{mechanism = password_based, backend = built_in_database}}, {authenticator("ann")}]
            authorization.sources = [{{type = built_in_database}},
                {{type = file, rules = "{{deny, all, all, [\\"filed\\"]}}."}},
                {{type = http, url = "{URL}/acl", body.topic = "${{topic}}"}}]
            bridges.webhook.out.url = "{URL}/out"
            rule_engine.rules.r {{sql = "SELECT * FROM \\"stored\\"", actions = ["webhook:out"]}}"""
        )
        self.api = Api(node, "look", "secret")
        node.ctl("user", "add", "bob", "right")
        node.ctl("acl", "add", "username", "ann", "stored", "pub", "allow")
        node.connack("bob", "wrong")
        client = node.login("ann", "any")
        self.assert_rights(client, publishes=["stored", "allow", "other"], cannot_publish=["filed", "deny"])
        self.check_nodes()
        self.check_access()
        eventually(lambda: self.get("rules/r/metrics")["metrics"]["actions.success"], "the action")
        self.check_integration()

        def have_rates():
            node.connack("ann", "any")
            client.publish("stored", "x", qos=1)
            rows = [self.figures("authentication/password_based:http")]
            rows.append(self.get("bridges/webhook:out/metrics")["metrics"])
            rows.append(self.figures("authorization/sources/built_in_database"))
            return all(row[name] > 0 for row in rows for name in RATES)

        eventually(have_rates, "the rates")

    def check_nodes(self):
        (row,) = self.get("nodes")
        self.assertEqual((row["node_status"], row["edition"], type(row["version"])), ("running", "Opensource", str))
        self.integers(row, "uptime max_fds connections")
        self.assertGreaterEqual(row["load1"] + row["load5"] + row["load15"], 0)
        self.integers(self.get("monitor_current"), "sent_msg_rate received_msg_rate")
        page = self.api.call("v5_prometheus_metrics")
        self.assertEqual([name for name in DASHBOARD_METRICS.split() if f"\nemqx_{name} " not in page], [])

    def check_access(self):
        logins = {
            one["backend"]: self.integers(self.figures(f"authentication/{one['id']}"), "total success failed")
            for one in self.get("authentication")
            if one["enable"]
        }
        self.assertEqual(logins, {"built_in_database": [2, 0, 1], "http": [1, 1, 0]})
        checks = {
            one["type"]: self.integers(self.figures(f"authorization/sources/{one['type']}"), "total allow deny")
            for one in self.get("authorization/sources")["sources"]
            if one["enable"]
        }
        self.assertEqual(checks, {"built_in_database": [5, 1, 0], "file": [4, 0, 1], "http": [3, 1, 1]})
        page = self.api.call("v5_prometheus_auth").splitlines()
        self.assertIn('emqx_authz_nomatch{type="file"} 3', page)
        self.assertIn('emqx_authn_users_count{id="password_based:built_in_database"} 1', page)

    def check_integration(self):
        self.assertEqual([(one["id"], one["enable"]) for one in self.get("rules")["data"]], [("r", True)])
        counts = self.get("rules/r/metrics")["node_metrics"][0]["metrics"]
        self.assertEqual(self.integers(counts, "matched passed actions.total actions.success"), [1] * 4)
        self.assertEqual(self.integers(counts, "failed failed.exception failed.no_result actions.failed"), [0] * 4)
        self.assertLessEqual({"matched.rate", "matched.rate.last5m", "matched.rate.max"}, set(counts))
        (bridge,) = self.get("bridges")
        self.assertEqual(bridge["status"], "connected")
        counts = self.get(f"bridges/{bridge['type']}:{bridge['name']}/metrics")["metrics"]
        self.integers(counts, "queuing failed dropped")


if __name__ == "__main__":
    main()
