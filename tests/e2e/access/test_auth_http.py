"""Clients that an HTTP service knows, and with it the chain: cache, circuit breaker, forgetting, trials."""

import ssl
import time

from harness import eventually, eventually_equal, main
from mqtt_client import Message
from rest_api import Api
from scram import Scram
from support.web_service import BAD_PASSWORD, BANNED, BUSY, NOT_AUTHORIZED, SHUT, UNAVAILABLE, BackendTest

PASSWORD = "p&ß =+%"


def will(topic):
    return Message(topic, "gone", 0, False, False)


class Http(BackendTest):
    def setUp(self):
        super().setUp()
        self.users = {"ann": (200,), "chief": (200,)}
        self.superusers = {"chief": (200,)}
        self.topics = {"open": (200,), "fleeting": (200, "", {"Cache-Control": "no-store"}), "#": (200, "ignore")}

    def answer(self, request):
        if request.path == "/acl":
            return self.topics.get(request.params["topic"], (403,))
        name = request.params["username"]
        if request.path == "/super":
            return self.superusers.get(name, (403,))
        if name not in self.users:
            return 200, "ignore"
        return self.users[name] if request.params["password"] == PASSWORD else (401,)

    def keys(self, *requests):
        return {f"auth.http.{name}_req.url": f"{self.url}/{name}" for name in ("auth", *requests)}

    def client(self, name, client_id=None, **options):
        return self.node.client(client_id or name, version=5, username=name, password=PASSWORD, **options)

    def test_right_wrong_unknown_and_every_kind_of_answer(self):
        self.start(self.keys() | {"auth.cache.ttl": 0, "auth.user.1.username": "own", "auth.user.1.password": "x"})
        self.assertEqual(self.connack("own", "x"), 0)
        self.assertEqual(self.service.requests, [])
        self.assertEqual(self.connack("ann", PASSWORD), 0)
        self.assertEqual(self.connack("ann", "wrong"), BAD_PASSWORD)
        self.assertEqual(self.connack(None, None), NOT_AUTHORIZED)
        self.assertEqual(self.service.asked("/auth")[-1]["username"], "undefined")
        self.assertEqual([self.node.metric(f"auth.http.{name}") for name in ("allow", "deny", "unknown")], [1, 1, 1])
        nameless = self.node.client("", version=5, username="ann", password=PASSWORD)
        self.assertEqual(self.service.asked("/auth")[-1]["clientid"], nameless.client_id)
        answers = {
            0: [(200, {"result": "allow"}), (200, "welcome")],
            NOT_AUTHORIZED: [(403,), (200, {"result": "deny"}), (200, {"result": "ignore"}), (200, {"expire_at": 1})],
            UNAVAILABLE: [None, (204,), (302,), (500,), (200, '{"res'), (200, {"acl": 1}), (200, {"mountpoint": "+/"})],
            BUSY: [(504,)],
            BANNED: [(429,)],
        }
        answers[NOT_AUTHORIZED].append((200, {"result": False}))
        for code, said in answers.items():
            for self.users["ann"] in said:
                self.assertEqual(self.connack("ann", PASSWORD), code, self.users["ann"])

    def test_requests_are_as_configured(self):
        more = {
            "auth.http.auth_req.headers.content_type": "application/json",
            "auth.http.auth_req.headers.X-Api-Key": "sesame",
            "auth.http.auth_req.params": "username=%u, password=%P,cn=%C,port=%p,ip=%a,fixed=a=%u",
            "auth.http.super_req.url": self.url.removeprefix("http://") + "/super?key=1",
            "auth.http.super_req.method": "get",
        }
        node = self.start(self.keys() | more)
        self.client("ann")
        first, second = self.service.requests
        where = {"port": str(node.mqtt_port), "ip": node.address}
        sent = {"username": "ann", "password": PASSWORD, "cn": "null", "fixed": "a=ann"}
        self.assertEqual(first.params, sent | where)
        self.assertEqual(first.headers["x-api-key"], "sesame")
        self.assertEqual((second.method, second.params), ("GET", {"key": "1", "clientid": "ann", "username": "ann"}))
        self.assertNotIn("sesame", node.ctl("conf", "show").out)
        self.assertIn("auth_req.params: expected", self.config_errors(self.keys() | {"auth.http.auth_req.params": "a"}))
        self.assertIn("unknown backend 'htp'", self.config_errors({"auth_order": "jwt htp"}))

    def test_a_stopped_service_shuts_the_door_until_it_is_back(self):
        self.service.stop()
        self.start(self.keys() | {"allow_anonymous": "true"})
        self.assertEqual([self.connack("ann", PASSWORD) for _ in range(6)], [UNAVAILABLE] * 6)
        eventually(lambda: "auth_backend_down/http" in self.alarms(), "the alarm")
        backend = Api(self.node).data("list_access_chain")[0]["backends"][1]
        self.assertEqual((backend["state"], backend["failed"]), ("down", 6))
        self.assertIn("Connection refused", self.node.ctl("auth", "status").out)
        self.service.start()
        eventually_equal(lambda: self.connack("ann", PASSWORD), 0, "the service is asked again")
        eventually(lambda: "auth_backend_down" not in self.alarms(), "the alarm ends")

    def test_a_service_that_answers_with_errors_raises_the_alarm_and_is_asked_on(self):
        self.superusers["ann"] = (500,)
        self.start(self.keys("super"))
        self.assertEqual([self.connack("ann", PASSWORD) for _ in range(6)], [UNAVAILABLE] * 6)
        eventually(lambda: "auth_backend_down/http" in self.alarms(), "the alarm")
        self.assertEqual(self.connack("chief", PASSWORD), 0)
        eventually(lambda: "auth_backend_down" not in self.alarms(), "the alarm ends")

    def test_no_way_to_write_no_makes_a_superuser(self):
        self.start(self.keys("super") | {"auth.cache.ttl": 0})
        for said, code in ((1, 0), (False, NOT_AUTHORIZED), *((no, NOT_AUTHORIZED) for no in (0, "0", "false"))):
            self.superusers["ann"] = 200, {"is_superuser": said}
            self.assertEqual(self.client("ann").try_subscribe("$SYS/#"), [code], said)
        self.superusers["ann"] = 200, {"is_superuser": "no"}
        self.assertEqual(self.connack("ann", PASSWORD), UNAVAILABLE)

    def test_an_answer_is_kept_as_long_as_it_says(self):
        self.users["ann"] = 200, "", {"Cache-Control": "private, max-age=3600"}
        self.start(self.keys() | {"auth.cache.ttl": 0})
        self.assertEqual({self.connack(name, PASSWORD) for name in ("ann", "ann", "chief", "chief")}, {0})
        self.assertEqual([one["username"] for one in self.service.asked("/auth")], ["ann", "chief", "chief"])

    def test_forgetting_checks_those_who_came_in_unknown(self):
        self.start(self.keys() | {"allow_anonymous": "true"})
        bob, impostor = self.client("bob"), self.node.client("impostor", version=5, username="bob", password="guess")
        self.users["bob"] = 200, {"acl": {}}
        self.node.ctl("auth", "forget", "username", "bob")
        self.assertEqual(impostor.wait_closed(), NOT_AUTHORIZED)
        eventually_equal(lambda: bob.puback_code("t", "x"), NOT_AUTHORIZED, "bob stays, with his rules")

    def test_a_service_that_never_answers_over_tls(self):
        trust = {"auth.http.ssl.cacertfile": self.use_tls(f"IP:{self.service.host.address}").cert}
        self.start(self.keys() | trust | {"auth.http.timeout": "1s", "allow_anonymous": "true"})
        eventually_equal(lambda: self.connack("ann", PASSWORD), 0, "the answer")
        self.service.awake.clear()
        self.assertEqual(self.connack("chief", PASSWORD), UNAVAILABLE)

    def test_a_service_that_never_answers(self):
        self.service.awake.clear()
        for on_error, code in (("deny", UNAVAILABLE), ("ignore", 0)):
            keys = {"auth.http.timeout": 200, "auth.http.on_error": on_error, "allow_anonymous": "true"}
            self.start(self.keys() | keys)
            self.assertEqual(self.connack("ann", "wrong"), code)
            self.assertEqual(self.node.metric("auth.http.errors"), 1)

    def test_tls_is_verified(self):
        authority = self.use_tls("DNS:auth.example.org")
        self.service.tls.verify_mode = ssl.CERT_REQUIRED
        self.service.tls.load_verify_locations(authority.cert)
        own = dict(zip(("certfile", "keyfile"), authority.issue("node")))
        trust, name = {"cacertfile": authority.cert}, {"server_name_indication": "auth.example.org"}
        for keys, code in ((trust | name, 0), (trust, UNAVAILABLE), (name, UNAVAILABLE), ({"verify": "false"}, 0)):
            self.start(self.keys() | {f"auth.http.ssl.{key}": value for key, value in (own | keys).items()})
            self.assertEqual(self.connack("ann", PASSWORD), code, keys)

    def test_clients_that_ask_the_same_share_one_request(self):
        patient = {"auth.http.timeout": "2m", "auth.timeout": "2m"}
        self.start(self.keys() | patient | {"auth.http.auth_req.params": "username=%u,password=%P"})
        self.service.awake.clear()
        clients = [self.node.open(f"c{i}") for i in range(20)]
        for client in clients:
            client.start_connect(username="ann", password=PASSWORD)
        eventually_equal(lambda: self.node.metric("auth.http.coalesced"), 19, "all wait")
        self.service.awake.set()
        self.assertEqual({client.wait_connack() for client in clients} | {self.connack("ann", PASSWORD)}, {0})
        self.assertEqual(len(self.service.requests), 1)
        self.assertEqual(self.connack("ann", "wrong"), BAD_PASSWORD)

    def test_an_answer_brings_rules_a_mountpoint_and_an_end(self):
        rules = [{"permission": "deny", "action": "publish", "topic": "no/${username}"}]
        self.users["ann"] = 200, {"mountpoint": "tenant/", "acl": rules, "expire_at": time.time() + 3600}
        self.users["chief"] = 200, {"is_superuser": True}
        self.start(self.keys())
        chief, ann = self.client("chief"), self.client("ann")
        chief.subscribe("#")
        self.assertEqual([ann.puback_code(topic, "x") for topic in ("no/ann", "yes")], [NOT_AUTHORIZED, 0])
        self.assertEqual(chief.receive().topic, "tenant/yes")
        told = self.node.ctl("trace", "explain", "chief", "no/ann", "--publisher", "ann", code=None).out
        rule = r"rule 1 \(deny publish 'no/\${username}'\)"
        self.assertRegex(told, rule + r" of http, queried \d+ s ago: POST .*%u = 'ann'")
        trial = Api(self.node).data("try_access", body={"username": "ann", "password": PASSWORD})
        said = [(one["name"], one["says"], one["rules"]) for one in trial["backends"]]
        self.assertEqual(said, [("mnesia", "unknown", []), ("http", "allow", ["deny publish 'no/${username}'"])])
        self.assertIn("result: allow", self.node.ctl("auth", "try", "username=ann", f"password={PASSWORD}").out)
        self.assertNotIn("p&", told + str(trial) + self.node.log() + self.node.ctl("audit", "list").out)

    def test_each_new_topic_is_asked_about(self):
        self.start(self.keys("super", "acl"))
        self.node.ctl("acl", "add", "username", "ann", "own", "pub", "allow")
        chief, ann = self.client("chief"), self.client("ann", will=will("open"))
        chief.subscribe("#")
        topics = ["open", "shut", "fleeting", "own", "$delayed/1/shut"] * 2
        for number, topic in enumerate(topics):
            ann.start_publish(topic, str(number))
        self.assertEqual([int(chief.receive().payload) for _ in range(6)], [0, 2, 3, 5, 7, 8])
        self.assertEqual([one["topic"] for one in self.service.asked("/acl")], ["open", "shut", "fleeting", "fleeting"])
        self.assertEqual(ann.try_subscribe("$share/g/open", "shut", "#"), [0, NOT_AUTHORIZED, NOT_AUTHORIZED])
        self.assertEqual(self.connack("ann", PASSWORD, will=will("shut")), NOT_AUTHORIZED)
        self.topics["shut"] = (200,)
        self.node.ctl("acl", "cache-clean", "ann")
        eventually_equal(lambda: ann.puback_code("shut", "x"), 0, "the service is asked again")
        self.service.stop()
        self.assertEqual(ann.puback_code("shut", "x"), 0)
        ann.start_publish("new", "x", qos=1)
        self.assertEqual(ann.wait_closed(), BUSY)

    def test_a_message_outlives_a_client_that_leaves_while_it_is_asked_about(self):
        self.start(self.keys("super", "acl"))
        chief, ann = self.client("chief"), self.client("ann")
        chief.subscribe("#")
        self.service.awake.clear()
        ann.start_publish("open", "last words")
        ann.drop()
        eventually(lambda: self.service.asked("/acl"), "the question")
        chief.ping()
        self.service.awake.set()
        self.assertEqual(chief.receive().topic, "open")

    def test_topics_are_asked_about_under_the_name_that_scram_has_proven(self):
        self.start(self.keys("acl")).ctl("sasl", "scram", "add", "eve", "pencil")
        client, scram, method = self.node.open("c", version=5), Scram("eve", "pencil"), "SCRAM-SHA-256"
        client.start_connect(properties={"auth_method": method, "auth_data": scram.first()})
        code, challenge = client.receive_auth()
        client.send_auth(code, method, scram.final(challenge))
        self.assertEqual(client.connected().try_subscribe("open", "shut"), [0, NOT_AUTHORIZED])
        self.assertEqual([request.params["username"] for request in self.service.requests], ["eve", "eve"])

    def test_forgetting_reaches_all_nodes(self):
        other, self.node = self.scene.cluster(2, settings=self.keys() | SHUT)
        ann, chief = self.client("ann"), self.client("chief")
        self.users = {"ann": (404,), "chief": (200, {"acl": {}})}
        self.assertLess(chief.puback_code("t", "x"), 0x80)
        other.ctl("auth", "forget", "username", "ann")
        self.assertEqual(ann.wait_closed(), NOT_AUTHORIZED)
        self.client("ann", expect=UNAVAILABLE)
        self.assertLess(chief.puback_code("t", "x"), 0x80)
        Api(other).data("forget_access", body={"clientid": "chief"})
        eventually_equal(lambda: chief.puback_code("t", "x"), NOT_AUTHORIZED, "the new rules hold")

    def test_the_order_is_that_of_the_zone(self):
        self.start(self.keys() | {"auth_order": "http", "auth.user.1.username": "ann", "auth.user.1.password": "own"})
        self.assertEqual(self.connack("ann", "own"), BAD_PASSWORD)
        self.node.ctl("conf", "set", "zone.external.auth_order=-http")
        self.assertEqual([self.connack("ann", "own"), self.connack("chief", PASSWORD)], [0, NOT_AUTHORIZED])


if __name__ == "__main__":
    main()
