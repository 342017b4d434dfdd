"""With auth.revocation = enforce, a denial follows the session and can be undone, and a failure destroys nothing."""

import json
import ssl

from harness import PATIENCE, eventually, eventually_equal, main
from mqtt_client import Client
from pki import Authority
from support.findings import cure
from support.live_access import LiveTest
from support.web_service import NOT_AUTHORIZED, BackendTest

ENFORCE = {"auth.revocation": "enforce"}
TYPO = '{deny, all, subscribe, ["plant/#"]}.\n{allow, all}.'
ANN = {"clean": False, "username": "ann", "password": "pw"}


def suspended(node):
    return sum(row.get("suspended", 0) for row in json.loads(node.ctl("--json", "auth", "review").out))


def wait_suspended(node, count):
    eventually_equal(lambda: suspended(node), count, "the suspended subscriptions")


def leave_backlog(node, name="reader"):
    reader = node.client(name, **ANN)
    reader.subscribe("plant/#", "open", qos=1)
    reader.disconnect()
    node.client("writer").publish("plant/1", "before", 1)


def next_payload(node, reader):
    """`open` if nothing of plant/# arrives."""
    writer = node.client("writer")
    writer.publish("plant/1", "meanwhile", 1)
    writer.publish("open", "open", 1)
    return reader.receive_payloads(1)[0]


class Typos(LiveTest):
    def test_a_long_backlog_is_withheld_through_a_move_and_a_crash(self):
        first, second = self.scene.cluster(2, settings=ENFORCE)
        leave_backlog(first)
        writer, more = first.client("writer"), [f"{number:2000}" for number in range(300)]
        for payload in more:
            writer.publish("plant/1", payload, 1)
        first.ctl("conf", "acl", "set", TYPO)
        wait_suspended(first, 1)
        self.assertNotIn("plant", first.ctl("subscriptions", "list").out)
        for node in (first, second):
            reader = node.client("reader", **ANN)
            self.assertEqual(next_payload(first, reader), "open")
            reader.unsubscribe("open")
            reader.subscribe("open", qos=1)
        second.kill()
        reader = second.start().client("reader", **ANN)
        cure(second, "suspended_subscriptions", "conf", "acl", "set", "{allow, all}.")
        second.client("writer").publish("plant/1", "after", 1)
        self.assertEqual(reader.receive_payloads(302), ["before", *more, "after"])

    def test_a_queue_keeps_its_jobs_for_a_suspended_consumer(self):
        node = self.scene.node(settings=ENFORCE).start()
        node.ctl("queues", "create", "jobs", "plant/#")
        worker = node.client("worker", **ANN)
        worker.subscribe("$queue/jobs", "open", qos=1)
        node.ctl("acl", "add", "username", "ann", "plant/#", "sub", "deny")
        wait_suspended(node, 1)
        self.assertEqual(next_payload(node, worker), "open")
        worker.ping()
        node.ctl("acl", "del", "username", "ann", "plant/#")
        self.assertEqual(worker.receive_payloads(1), ["meanwhile"])

    def test_a_member_on_another_node_takes_the_backlog_of_a_suspended_one(self):
        first, second = self.scene.cluster(2, settings=ENFORCE)
        reader = first.client("reader", **ANN)
        reader.subscribe("$share/g/plant/#", qos=1)
        reader.disconnect()
        first.client("writer").publish("plant/1", "before", 1)
        first.ctl("acl", "add", "username", "ann", "plant/#", "sub", "deny")
        wait_suspended(first, 1)
        other = second.client("other")
        other.subscribe("$share/g/plant/#", qos=1)
        self.assertEqual(other.receive_payloads(1), ["before"])

    def test_acl_nomatch_can_be_undone(self):
        node = self.scene.node(settings=ENFORCE).start()
        leave_backlog(node)
        node.ctl("conf", "apply", "acl_nomatch=deny")
        reader = node.client("reader", **ANN)
        wait_suspended(node, 2)
        node.ctl("conf", "apply", "acl_nomatch=allow")
        reader.wait_closed()
        self.assertEqual(node.client("reader", **ANN).receive_payloads(1), ["before"])


class AclService(BackendTest):
    status = 200

    def answer(self, request):
        return self.status if request.params["topic"] == "plant/#" else 200, ""

    def test_a_moved_session_waits_for_the_service_and_follows_it(self):
        service = {"auth.http.acl_req.url": self.url, "auth.http.on_error": "ignore", "acl_cache_ttl": "1s"}
        first, second = self.scene.cluster(2, settings=ENFORCE | service | {"acl_nomatch": "deny"})
        leave_backlog(first)
        self.status = 503
        reader = second.client("reader", **ANN)
        eventually(lambda: "503" in second.ctl("auth", "status").out, "the failure")
        self.assertEqual(suspended(first), 0)
        self.status = 403
        wait_suspended(first, 1)
        self.assertEqual(next_payload(first, reader), "open")
        self.status = 200
        first.ctl("auth", "forget", "all")
        self.assertEqual(reader.receive_payloads(1), ["before"])


class Logins(BackendTest):
    def answer(self, request):
        if request.path == "/down":
            return 503, ""
        if request.path == "/typo":
            return 404, ""
        return 200 if request.params["username"] in request.path else 403, ""

    def test_a_new_url_decides_again_unless_it_fails(self):
        key = "auth.http.auth_req.url"
        node = self.start(ENFORCE | {"auth.http.on_error": "ignore"})
        node.ctl("conf", "apply", f"{key}={self.url}/ann-bob")
        ann, bob = (node.client(name, 5, username=name, password="pw") for name in ("ann", "bob"))
        node.ctl("conf", "apply", f"{key}={self.url}/down")
        eventually(lambda: len(self.service.asked("/down")) > 2, "the second attempt")
        bob.ping()
        node.ctl("conf", "apply", f"{key}={self.url}/ann")
        self.assertEqual(bob.wait_closed(), NOT_AUTHORIZED)
        ann.subscribe("open")

    def test_a_wrong_url_disconnects_only_at_the_request_of_an_operator(self):
        key = "auth.http.auth_req.url"
        node = self.start(ENFORCE | {"auth.cache.negative_ttl": "0"})
        for command in ("revoke",), ("forget", "all"):
            node.ctl("conf", "apply", f"{key}={self.url}/ann")
            ann = node.client("ann", 5, username="ann", password="pw")
            before = len(self.service.asked("/typo"))
            node.ctl("conf", "apply", f"{key}={self.url}/typo")
            eventually(lambda: len(self.service.asked("/typo")) > before + 1, "the second attempt")
            ann.subscribe("open")
            node.ctl("auth", *command)
            self.assertEqual(ann.wait_closed(), NOT_AUTHORIZED)

    def test_only_the_logins_that_would_fail_now_are_ended(self):
        configured = {"auth.user.1.username": "ann", "auth.user.1.password": "configured"}
        node = self.scene.node(settings=ENFORCE | configured).start()
        node.ctl("clientid", "add", "meter", "own")
        node.ctl("user", "add", "ann", "stored")
        meter, stored, kept = (
            node.client(name, 5, username="ann", password=password)
            for name, password in (("meter", "own"), ("a", "stored"), ("b", "configured"))
        )
        node.ctl("conf", "apply", "auth.protect_usernames=on")
        self.assertEqual(meter.wait_closed(), NOT_AUTHORIZED)
        stored.ping()
        node.ctl("user", "del", "ann")
        self.assertEqual(stored.wait_closed(), NOT_AUTHORIZED)
        kept.ping()

    def test_a_borrowed_name_becomes_an_account(self):
        node = self.scene.node(settings=ENFORCE | {"auth.protect_usernames": "on"}).start()
        node.ctl("clientid", "add", "meter", "own")
        node.ctl("user", "add", "ann", "pw")
        ann = node.client("ann", 5, username="ann", password="pw")
        node.ctl("sasl", "scram", "add", "ann", "pw")
        for kind in ("user",), ("clientid",), ("sasl", "scram"):
            meter = node.client("meter", 5, username=kind[0], password="own")
            node.ctl(*kind, "add", kind[0], "secret")
            self.assertEqual(meter.wait_closed(), NOT_AUTHORIZED)
        ann.ping()

    def test_a_listener_requires_revokes_and_distrusts_certificates(self):
        ca, group = Authority(self.scene.directory / "ca"), "listener.ssl.devices"
        cert, key = ca.issue("server")
        node = self.scene.node(settings=ENFORCE).start()
        keys = (f"={node.address}:8885", f".certfile={cert}", f".keyfile={key}", f".cacertfile={ca.cert}")
        node.ctl("conf", "apply", f"{group}.verify=verify_peer", *(group + rest for rest in keys))

        def connect(name, certificate=None):
            context = ssl.create_default_context(cafile=ca.cert)
            context.check_hostname = False
            if certificate:
                context.load_cert_chain(*certificate)
            client = Client(context.wrap_socket(node.host.connect(node.address, 8885)), name, 5, timeout=PATIENCE)
            self.addCleanup(client.drop)
            return client.connect()

        device, other = connect("device", ca.issue("device")), connect("other")
        node.ctl("conf", "apply", f"{group}.fail_if_no_peer_cert=true")
        self.assertEqual(other.wait_closed(), NOT_AUTHORIZED)
        node.ctl("auth", "revoke")
        device.ping()
        stolen = ca.issue("stolen")
        thief = connect("thief", stolen)
        node.ctl("conf", "apply", f"{group}.crlfile={ca.revocations()}")
        node.ctl("auth", "revoke")
        thief.ping()
        node.ctl("conf", "apply", f"{group}={node.address}:8886")
        ca.revocations(stolen[0])
        node.ctl("listeners", "reload")
        self.assertEqual(thief.wait_closed(), NOT_AUTHORIZED)
        device.ping()
        successor = Authority(self.scene.directory / "successor", "Next CA")
        node.ctl("conf", "apply", f"{group}.cacertfile={successor.cert}", f"{group}.crlfile={successor.revocations()}")
        self.assertEqual(device.wait_closed(), NOT_AUTHORIZED)


if __name__ == "__main__":
    main()
