"""The EMQX 5 deployments of tests/emqx5 behave as their EXPECT.md says."""

import base64
import functools
import hashlib
import hmac
import json
import shutil

from support.database_servers import Postgres
from support.emqx5_deployment import BAD_PASSWORD, NOT_AUTHORIZED, ROOT, UNAVAILABLE, DeploymentTest
from harness import BIN, eventually, eventually_equal, main
from mqtt_client import MqttError
from pki import Authority
from support.web_service import WebService

USERS = "authentication/password_based:built_in_database/users"
JSON = {"Content-Type": "application/json"}


def token(secret):
    def encode(data):
        return base64.urlsafe_b64encode(data).rstrip(b"=")

    body = encode(b'{"alg":"HS256"}') + b"." + encode(b"{}")
    return (body + b"." + encode(hmac.new(secret.encode(), body, hashlib.sha256).digest())).decode()


class SampleTest(DeploymentTest):
    def serve(self, node, answer):
        service = WebService(node.host, answer)
        service.start()
        self.addCleanup(service.stop)
        return service

    def v5(self, node, login, request, status=200, body=None):
        """`request` is a method and a path below /api/v5."""
        method, path = request.split()
        answer = node.request(method, f"/api/v5/{path}", body, login)
        self.assertEqual(answer.status, status, f"{request}: {answer}")
        return answer.json if answer.body.startswith(("{", "[")) else answer.body

    def new_key(self, node):
        return "test:" + node.ctl("mgmt", "insert", "test", "Test").out.split()[-1]

    def assert_chains(self, node, authenticators, sources):
        """The API shows them, and accepts them back as they are."""
        key = self.new_key(node)
        shown = {f"authentication/{one['id']}": one for one in self.v5(node, key, "GET authentication")}
        for one in self.v5(node, key, "GET authorization/sources")["sources"]:
            shown[f"authorization/sources/{one['type']}"] = one
        self.assertEqual([path.rpartition("/")[2] for path in shown], authenticators + sources)
        for path, one in shown.items():
            self.v5(node, key, f"PUT {path}", 204, one)

    def start_together(self, nodes):
        for node in nodes:
            node.launch()
        for node in nodes:
            eventually_equal(lambda: len(node.status()[0]), 3, "running nodes")
            eventually(node.read_ports, "the node listens")


class Samples(SampleTest):
    def test_01_image_and_a_password(self):
        node = self.deploy(1).start()
        for where in ({}, {"port": 8083, "path": "/mqtt"}):
            self.assert_rights(node.login(**where), ["a/b"], ["a/b"], [], ["#", "+/#", "$SYS/#"])
        self.assert_rights(node.login(source="127.0.0.1"), subscribes=["#", "+/#", "$SYS/#"])
        self.assertEqual([node.listens(8883), node.listens(8084)], [False, False])
        node.wait_log("listeners.ssl.default, listeners.wss.default: not opened")
        for name, password, works in (("keeper", "sample-pass-01", True), ("admin", "public", False)):
            answer = node.request("POST", "/api/v4/auth", {"username": name, "password": password})
            self.assertEqual("token" in answer.body, works, answer)
        self.assertEqual(node.status()[0], ["emqx@127.0.0.1"])
        self.v5(node, None, "POST login", 401, {"username": "admin", "password": "public"})
        login = self.v5(node, None, "POST login", 200, {"username": "keeper", "password": "sample-pass-01"})
        self.assertEqual([one["node"] for one in self.v5(node, login["token"], "GET nodes")], ["emqx@127.0.0.1"])
        for path in ("/status", "/api/v5/status"):
            self.assertEqual(str(node.request("GET", path)), "200 Node emqx@127.0.0.1 is started\nemqx is running")
        self.assert_chains(node, [], ["built_in_database", "file"])

    def test_02_users_from_csv(self):
        node = self.deploy(2).start()
        codes = [node.connack("pump7", "wrong"), node.connack("pump7"), node.connack("stranger", "x")]
        self.assertEqual(codes, [BAD_PASSWORD, BAD_PASSWORD, NOT_AUTHORIZED])
        self.assertEqual([port for port in (8083, 8883, 8084) if node.listens(port)], [])
        pump = node.login("pump7", "pump7-pass", "p7")
        allowed = ["site/pump7/flow", "site/pump7/live", "log/by-p7"]
        self.assert_rights(pump, allowed, ["site/pump7/#"], ["site/pump7/approved", "site/pump8/flow"])
        self.assertEqual(pump.puback_code("site/pump7/live", "x", retain=True), NOT_AUTHORIZED)
        viewer = node.login("viewer", "viewer-pass")
        self.assert_rights(viewer, [], ["site/+/flow"], ["site/viewer/flow"], ["site/#"])
        self.assertEqual(viewer.try_subscribe("site/+/flow", qos=2), [NOT_AUTHORIZED])
        self.assert_rights(node.login("viewer", "viewer-pass", source="127.0.0.1"), cannot_subscribe=["site/+/flow"])
        self.assert_rights(node.login("chief", "chief-pass"), ["site/pump7/approved"], ["#"])
        self.assert_chains(node, ["password_based:built_in_database"], ["built_in_database", "file"])

    def test_03_operator_at_home(self):
        hosts = [self.scene.host() for _ in range(3)]
        seeds = ",".join(f"emqx@{host.address}" for host in hosts)
        discovery = {"EMQX_CLUSTER__DISCOVERY_STRATEGY": "static", "EMQX_CLUSTER__STATIC__SEEDS": seeds}
        nodes = [self.deploy(3, host=host, environment=discovery | {"EMQX_HOST": host.address}) for host in hosts]
        self.start_together(nodes)
        first, second, third = nodes
        self.assertEqual([first.connack(), first.connack("stranger", "x")], [BAD_PASSWORD, NOT_AUTHORIZED])
        radio = third.login("radio", "radio-pass")
        self.assert_rights(radio, ["radio/a", "discovery/a"], ["radio/#"], ["cam/door"], ["#"])
        cam = second.login("cam", "cam-pass")
        self.assert_rights(cam, ["cam/door"], cannot_subscribe=["cam/door"])
        cam.publish("cam/state", "kept", qos=1, retain=True)
        hub = first.login("hub", "hub-pass")
        hub.subscribe("#", qos=1)
        self.assertEqual(hub.receive_payloads(1), ["kept"])
        cam.publish("cam/door", "live", qos=1)
        eventually(lambda: hub.receive().payload == b"live", "the message crosses the cluster")
        self.assertEqual(len(third.ctl("user", "list").lines), 3)
        self.v5(first, self.new_key(first), f"PUT {USERS}/cam", 200, {"password": "new"})
        eventually_equal(lambda: [node.connack("cam", "new") for node in nodes], [0] * 3, "the new password")
        for node in nodes:
            node.stop()
        self.start_together(nodes)
        self.assertEqual([third.connack("cam", "new"), third.connack("cam", "cam-pass")], [0, BAD_PASSWORD])

    def test_04_three_nodes_static(self):
        host = self.scene.host(alone=True)
        nodes = [self.deploy(4, f"node{i}.env", host) for i in (1, 2, 3)]
        for i, node in enumerate(nodes):
            node.ip = f"127.0.0.1{i + 1}"
        self.start_together(nodes)
        self.assertEqual(nodes[0].connack("ann", "p"), NOT_AUTHORIZED)
        key = "deploy:deploy-secret"
        for node in nodes:
            self.assertEqual([one["node_status"] for one in self.v5(node, key, "GET nodes")], ["running"] * 3)
        self.v5(nodes[0], key, f"POST {USERS.replace(':', '%3A')}", 201, {"user_id": "ann", "password": "p"})
        eventually_equal(lambda: [node.connack("ann", "p") for node in nodes], [0] * 3, "the user on all nodes")
        self.v5(nodes[0], "admin:sample-pass-04", "GET nodes", 401)
        self.assertIn("emqx_cluster_nodes_running 3", self.v5(nodes[0], None, "GET prometheus/stats").splitlines())
        members = [nodes[2].login("ann", "p", f"member-{i}") for i in range(2)]
        for member in members:
            member.subscribe("$share/g/t", qos=1)
        nodes[1].login("ann", "p").publish_all("t", ["1", "2", "3", "4"], window=1)
        self.assertEqual(sorted(member.receive_payloads(2) for member in members), [["1", "3"], ["2", "4"]])

    def test_06_http_service(self):
        answers = {"/door": (200, {"result": "allow"}, JSON), "/topics/ann": (204,)}
        node = self.deploy(6)
        service = self.serve(node, lambda request: answers[request.path])
        node.start()
        self.assert_chains(node, ["password_based:http"], ["http", "built_in_database"])
        ann = node.login("ann", "p", "c")
        self.assertEqual(service.asked("/door"), [{"id": "c", "name": "ann", "secret": "p", "from": "ip:127.0.0.77"}])
        self.assertEqual(service.requests[0].headers["X-Broker-Key"], "from-the-environment")
        self.assert_rights(ann, ["a/b"], ["a/c"])
        ann.publish("a/b", "again", qos=1)
        publish = {"topic": "a/b", "action": "publish", "qos": "1"}
        subscribe = {"topic": "a/c", "action": "subscribe", "qos": "1"}
        self.assertEqual(service.asked("/topics/ann"), [publish, subscribe, publish])
        answers["/topics/ann"] = (200, {}, JSON)
        ann.start_publish("a/b", "x", 1)
        self.assertEqual(ann.wait_closed(), NOT_AUTHORIZED)
        answers["/door"] = (200, {"result": "allow", "is_superuser": True}, JSON)
        self.assert_rights(node.login("ann", "p"), ["a/b"], ["#"])
        answers["/door"] = (204,)
        self.assertEqual(node.connack(port=8083, path="/mqtt"), 0)
        self.assertEqual(service.asked("/door")[-1]["name"], "")
        bodies = ({"result": "deny"}, {"result": "ignore"}, {}, {"ok": False}, "")
        for answers["/door"] in (*((200, body, JSON) for body in bodies), (201,), (401,)):
            self.assertEqual(node.connack("ann", "p"), NOT_AUTHORIZED, answers["/door"])
        for answers["/door"] in ((500,), None):
            self.assertIn(node.connack("ann", "p"), (NOT_AUTHORIZED, UNAVAILABLE))

    def test_08_tenants_by_attribute(self):
        def who(request):
            tenant = {"ann": "red", "al": "red", "bob": "blue"}.get(request.params["username"])
            known = {"result": "allow", "client_attrs": {"tenant": tenant}}
            return 200, known if tenant else {"result": "ignore"}, JSON

        node = self.deploy(8)
        service = self.serve(node, who)
        node.start()
        self.assertNotRegex(node.check_config().err, "no effect|unknown")
        al, bob = node.login("al", "x", port=8083, path="/"), node.login("bob", "x")
        platform = node.login("platform", "platform-pass", port=1884, source="127.0.0.1")
        for client, topic in ((al, "t"), (bob, "#"), (platform, "red/t")):
            client.subscribe(topic, qos=1)
        node.login("ann", "x").publish("t", "red", qos=1)
        self.assertEqual([al.receive().topic, platform.receive().topic], ["t", "red/t"])
        bob.publish("t", "blue", qos=1)
        self.assertEqual(bob.receive_payloads(1), ["blue"])
        self.assertEqual(node.connack("stranger", "x"), NOT_AUTHORIZED)
        with self.assertRaises((MqttError, OSError)):
            node.connack("platform", "platform-pass", port=1884)
        service.stop()
        self.assertEqual(node.connack("platform", "platform-pass", port=1884, source="127.0.0.1"), 0)

    def test_10_postgresql(self):
        node = self.deploy(10)
        server = Postgres(node.host, Authority(self.scene.directory / "ca"))
        server.start()
        try:
            server.psql("postgres", "-c", "create user broker password 'db-pass'", "-c", "create database fleet")
            server.psql("fleet", "-f", node.home / "etc/tables.sql")
            node.start()
            codes = [node.connack("van1", "wrong"), node.connack("van2", "van2-pass"), node.connack("stranger", "x")]
            self.assertEqual(codes, [BAD_PASSWORD, NOT_AUTHORIZED, NOT_AUTHORIZED])
            self.assert_chains(node, ["password_based:postgresql"], ["postgresql", "built_in_database"])
            van = node.login("van1", "van1-pass")
            self.assert_rights(van, ["vans/van1/speed"], ["vans/van1/route"], ["vans/van1/route", "vans/van2/speed"])
            self.assert_rights(node.login("depot", "depot-pass"), ["vans/van1/route"], ["#"])
        finally:
            server.stop()
        self.assertIn(node.connack("van1", "van1-pass"), (NOT_AUTHORIZED, UNAVAILABLE))

    def test_11_what_stays_behind(self):
        node = self.deploy(11)
        checked = node.check_config()
        self.assertEqual(checked.code, 1)
        self.assertRegex(checked.err, r"!!!! \S+/emqx.conf:16: plugins.states.1: plugins are not supported")
        for word, count in (("QUIC", 1), ("gateway.mqttsn", 1), ("durable_sessions", 0)):
            self.assertEqual(sum(word in line for line in checked.err.splitlines()), count, checked)
        self.assertRegex(checked.err, "force_gc.*node.max_ports.*telemetry")
        self.assertEqual(node.launch().process.wait(), 1)
        node.settings["migration.unsupported_emqx_settings"] = "ignore"
        node.start().login().publish("readings/1", "x", qos=1)
        self.assertNotRegex(node.host.run(["ss", "-lun"]).stdout, ":(1884|14567) ")
        eventually(lambda: "backlog=1," in node.ctl("sinks", "list").out, "the record waits for Kafka")

    def test_13_four_layers(self):
        mounted, named, translated = (self.deploy(13) for _ in range(3))
        named.config = named.home / "etc/emqx.conf"
        del named.environment["EMQX_HOME"]
        output = translated.check_config("--from-emqx", translated.home / "etc/emqx.conf")
        self.assertEqual(output.code, 0, output)
        translated.config, translated.environment = translated.directory / "meshmq.conf", {}
        translated.config.write_text(output.out)
        for node in (mounted, named, translated):
            node.start()
            self.assertFalse(node.listens(1999))
            valve = node.login("anybody", "valve-pass", "valve-1")
            limits = valve.connack_properties
            self.assertEqual([limits["maximum_qos"], limits["maximum_packet_size"]], [1, 2048])
            self.assertEqual(limits.get("retain_available", 1), 1)
            self.assertGreaterEqual(valve.try_subscribe("a/b/c/d")[0], 0x80)
            self.assertEqual(node.connack("valve-1", "valve-pass"), NOT_AUTHORIZED)
            self.assertEqual(node.connack("x", token("replaced-by-the-next-layer")), NOT_AUTHORIZED)
            self.assertNotEqual(node.connack(), 0)
            inside = node.login("x", "wrong", "valve-1", port=1885)
            self.assertEqual([inside.try_subscribe("a/b/c/d"), inside.connack_properties["maximum_qos"]], [[0], 1])
        shown = mounted.ctl("--json", "conf", "show").out
        for origin in ("etc/base.hocon:1", "data/configs/cluster.hocon:1", "environment EMQX_MQTT__MAX_PACKET_SIZE"):
            self.assertIn(origin, shown)

    def test_14_application_with_api(self):
        node = self.deploy(14).start()
        login = self.v5(node, None, "POST login", 200, {"username": "admin", "password": "sample-pass-14"})
        self.assertEqual(self.v5(node, "shop:wrong", "GET clients", 401)["code"], "BAD_API_KEY_OR_SECRET")
        for credentials, users in (("shop:shop-secret", USERS), (login["token"], USERS.replace(":", "%3A"))):
            self.life_of_a_device(node, functools.partial(self.v5, node, credentials), users)

    def life_of_a_device(self, node, call, users):
        lists = "authorization/sources/built_in_database/rules/users"
        user = {"user_id": "d1", "password": "a"}
        self.assertEqual(call(f"POST {users}", 201, user), {"user_id": "d1", "is_superuser": False})
        self.assertEqual(call(f"POST {users}", 409, user)["code"], "ALREADY_EXISTS")
        device = node.login("d1", "a")
        self.assert_rights(device, cannot_publish=["d/d1/x"], cannot_subscribe=["d/d1/#"])
        rule = {"topic": "d/${username}/#", "permission": "allow", "action": "all"}
        for status in (204, 409):
            call(f"POST {lists}", status, [{"username": "d1", "rules": [rule]}])
        eventually_equal(lambda: device.try_subscribe("d/d1/#", qos=1), [1], "the rule applies")
        message = {"topic": "d/d1/x", "payload": "aGk=", "payload_encoding": "base64", "qos": 1}
        self.assertIn("id", call("POST publish", 200, message))
        self.assertEqual(device.receive_payloads(1), ["hi"])
        self.assertEqual(call("POST publish", 202, {"topic": "nobody", "payload": "x"})["reason_code"], 16)
        page = call("GET clients?conn_state=connected&page=1&limit=10")
        self.assertEqual((page["data"][0]["username"], page["meta"]["hasnext"]), ("d1", False))
        call("DELETE clients/d1", 204)
        device.wait_closed()
        self.assertEqual(call("GET clients/none", 404)["code"], "CLIENTID_NOT_FOUND")
        call(f"PUT {users}/d1", 200, {"password": "b"})
        self.assertEqual([node.connack("d1", "a"), node.connack("d1", "b")], [BAD_PASSWORD, 0])
        self.assertEqual(call("POST banned", 200, {"as": "username", "who": "d1"})["until"], "infinity")
        self.assertEqual(node.connack("d1", "b"), 0x8A)
        call("DELETE banned/username/d1", 204)
        self.assertEqual(node.connack("d1", "b"), 0)
        for path in (lists, users):
            call(f"DELETE {path}/d1", 204)
            self.assertEqual(call(f"DELETE {path}/d1", 404)["code"], "NOT_FOUND")
        self.assertEqual(node.connack("d1", "b"), NOT_AUTHORIZED)

    def test_15_rules_and_webhook(self):
        node = self.deploy(15)
        service = self.serve(node, lambda request: (200,))
        ports = {"listener.tcp.external": "127.0.0.1:2883", "node.dist_listen_min": 7000}
        upstream = self.scene.node(node.host, settings=ports)
        far = upstream.start().client("far")
        far.subscribe("site7/#", qos=1)
        client = node.start().login(client_id="c1")
        client.subscribe("alerts/#", qos=1)
        for state in ({"heat": 20, "mode": "live"}, {"heat": 35}, {"heat": 31.2, "mode": "live"}):
            client.publish("rooms/lab/state", json.dumps(state), qos=1)
        for receiver, topic in ((client, "alerts/lab"), (far, "site7/alerts/lab")):
            message = receiver.receive()
            self.assertEqual((message.topic, message.payload), (topic, b"lab: 31.2"))
        eventually_equal(lambda: service.asked("/chart"), [{"heat": 31.2, "room": "lab"}], "the chart's requests")
        client.disconnect()
        events = ["client.connected", "client.disconnected"]
        eventually_equal(lambda: [one["event"] for one in service.asked("/presence/c1")], events, "the events")
        self.assertEqual(service.asked("/presence/c1")[1]["reason"], "normal")
        self.assertEqual({one.headers["x-hook-key"] for one in service.requests if "presence" in one.path}, {"sample"})
        key = self.new_key(node)
        self.assertEqual(len(self.v5(node, key, "GET rules")["data"]), 2)
        self.v5(node, key, "GET actions/http:presence")
        self.v5(node, key, "GET connectors/http:none", 404)


class Operation(SampleTest):
    def test_the_health_checks_of_emqx_work(self):
        node = self.deploy(1, environment={"MESHMQ_NODE__DATA_DIR": "data"})
        commands = node.home / "bin"
        commands.mkdir()
        shutil.copy(ROOT / "packaging/docker/emqx", commands)
        (commands / "emqx_ctl").symlink_to("emqx")
        variables = self.scene.environment | node.environment
        variables["PATH"] = f"{commands}:{BIN.resolve()}:{variables['PATH']}"

        def run(command):
            return node.host.run(command.split(), check=False, env=variables, cwd=node.directory)

        checks = {"emqx ctl status": "is started", "emqx_ctl status": "is started", "emqx ping": "pong"}
        self.assertNotIn(0, [run(command).returncode for command in checks])
        node.start()
        for command, expected in checks.items():
            done = run(command)
            self.assertEqual((done.returncode, expected in done.stdout), (0, True), done)

    def test_a_node_has_the_name_that_the_image_of_emqx_gives_it(self):
        for variables, name in (
            ({"EMQX_HOST": "127.0.0.5"}, "emqx@127.0.0.5"),
            ({"EMQX_NAME": "mq", "EMQX_HOST": "127.0.0.5"}, "mq@127.0.0.5"),
            ({"EMQX_NODE_NAME": "one@127.0.0.6", "EMQX_HOST": "127.0.0.5"}, "one@127.0.0.6"),
        ):
            node = self.deploy(1, environment=variables).start()
            self.assertEqual(self.v5(node, None, "GET status?format=json")["node_name"], name)
            self.assertRegex(node.ctl("status").out, f"{name}.* is started")

    def test_a_reload_applies_changes_and_opens_nothing(self):
        node = self.deploy(None)
        path = node.home / "etc/emqx.conf"
        closed = 'authentication = [{mechanism = jwt, secret = "s"}]\n'
        path.write_text(closed)
        node.start()
        path.write_text(closed + "mqtt.max_qos_allowed = 1\n")
        node.ctl("conf", "reload")
        self.assertEqual(node.login("x", token("s")).connack_properties["maximum_qos"], 1)
        for text in ("", "authentication = [", closed + "listeners.tcp.default.only_from = x"):
            path.write_text(text)
            node.ctl("conf", "reload", code=1)
            self.assertEqual(node.connack(), NOT_AUTHORIZED)

    def test_a_translation_that_lacks_a_restriction_accepts_no_client(self):
        node = self.deploy(11)
        output = node.check_config("--from-emqx", node.home / "etc/emqx.conf")
        self.assertEqual(output.code, 1)
        self.assertIn("listener.tcp.external.access.0 = deny all", output.lines)


if __name__ == "__main__":
    main()
