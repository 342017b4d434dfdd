"""Clients and subscriptions that a change no longer allows are reported, and removed on request."""

import json

from harness import eventually, main
from support.live_access import LiveTest
from support.web_service import NOT_AUTHORIZED

RULES = '{deny, all, subscribe, ["secret/#"]}.\n{allow, all}.'
PERSISTENT = {"clean": False, "username": "ann", "password": "old"}


def found(node, verb):
    rows = json.loads(node.ctl("--json", "auth", verb).out)
    return [sum(row[name] for row in rows) for name in ("clients", "subscriptions")]


class Revocation(LiveTest):
    def test_subscriptions_of_connected_and_stored_sessions_on_another_node(self):
        first, second = self.scene.cluster(2, settings={"zone.external.mountpoint": "site/"})
        online, offline = (second.client(name, **PERSISTENT) for name in ("online", "offline"))
        online.subscribe("open", "$share/g/secret/1", *(f"secret/{number}" for number in range(1500)), qos=1)
        offline.subscribe("open", "secret/#", qos=1)
        offline.disconnect()
        first.ctl("conf", "acl", "set", RULES)
        eventually(lambda: "1502 subscriptions" in second.ctl("status").out, "the warning")
        writer = first.client("writer")
        writer.publish("secret/2", "still", 1)
        self.assertEqual(online.receive_payloads(1), ["still"])
        self.assertEqual([found(first, verb) for verb in ("review", "revoke", "review")], [[0, 1502]] * 2 + [[0, 0]])
        self.assertNotIn("subscriptions", second.ctl("status").out)
        writer.publish("secret/1", "revoked", 1)
        writer.publish("open", "allowed", 1)
        self.assertEqual(online.receive_payloads(1), ["allowed"])
        second.kill()
        self.assertEqual(second.start().client("offline", **PERSISTENT).receive_payloads(1), ["allowed"])

    def test_old_passwords_and_anonymous_clients(self):
        node = self.scene.node().start()
        node.ctl("user", "add", "ann", "old")
        node.ctl("conf", "set", "auth.user.1.username=bob", "auth.user.1.password=old")
        revoked = [node.client(name, 5, username=name, password="old") for name in ("ann", "bob", "unknown")]
        node.ctl("user", "update", "ann", "new")
        node.ctl("conf", "set", "auth.user.1.password=new", "allow_anonymous=false")
        current = node.client("current", 5, username="ann", password="new")
        eventually(lambda: "3 connected clients" in node.ctl("status").out, "the warning")
        for client in revoked:
            client.ping()
        node.ctl("conf", "set", "auth.revocation=enforce")
        self.assertEqual([client.wait_closed() for client in revoked], [NOT_AUTHORIZED] * 3)
        current.ping()
        node.ctl("conf", "set", "auth_order=-mnesia")
        self.assertEqual(current.wait_closed(), NOT_AUTHORIZED)

    def test_a_superuser_keeps_its_subscriptions_and_a_deleted_backend_loses_its_clients(self):
        node = self.scene.node().start()
        node.ctl("conf", "apply", f"auth.http.auth_req.url={self.url}/right")
        node.ctl("user", "add", "ann", "old")
        node.ctl("user", "superuser", "ann", "on")
        chief, other = node.client("chief", **PERSISTENT), node.client("other", 5, username="bob", password="right")
        chief.subscribe("secret/#", qos=1)
        chief.disconnect()
        node.ctl("conf", "acl", "set", RULES)
        node.ctl("conf", "delete", "auth.http")
        self.assertEqual(found(node, "revoke"), [1, 0])
        self.assertEqual(other.wait_closed(), NOT_AUTHORIZED)
        node.client("writer").publish("secret/1", "kept", 1)
        self.assertEqual(node.client("chief", **PERSISTENT).receive_payloads(1), ["kept"])


if __name__ == "__main__":
    main()
