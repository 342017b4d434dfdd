"""What replaced backends, zones and rules do to the clients of a running node."""

import json

from access.test_auth_jwt import token
from harness import eventually, main
from mqtt_client import Message
from rest_api import Api
from support.live_access import LiveTest, login_code, may_publish, opened
from support.web_service import NOT_AUTHORIZED


class ChangedBackends(LiveTest):
    def test_a_new_key_revokes_the_tokens_of_the_old_one(self):
        node = self.scene.node().start()
        node.ctl("conf", "apply", "auth.jwt.secret=old", "allow_anonymous=false")
        former = node.client("former", 5, username="ann", password=token({}, "old"))
        node.ctl("conf", "apply", "auth.jwt.leeway=5s")
        node.ctl("auth", "revoke")
        former.ping()
        node.ctl("conf", "apply", "auth.jwt.secret=new")
        eventually(lambda: "1 connected clients" in node.ctl("status").out, "the warning")
        current = node.client("current", 5, username="ann", password=token({}, "new"))
        node.ctl("auth", "revoke")
        self.assertEqual(former.wait_closed(), NOT_AUTHORIZED)
        current.ping()

    def test_a_silent_hook_server_whose_failures_are_ignored_refuses_nobody(self):
        node = self.scene.node().start()
        with node.host.socket() as silent:
            silent.bind(("127.0.0.1", 0))
            silent.listen()
            url = f"http://127.0.0.1:{silent.getsockname()[1]}"
            settings = (f"url={url}", "request_failed_action=ignore", "request_timeout=60s")
            node.ctl("conf", "apply", *(f"exhook.server.audit.{setting}" for setting in settings))
            self.assertEqual(login_code(node), 0)

    def test_a_backend_does_not_inherit_the_clients_of_a_deleted_one(self):
        node = self.scene.node().start()
        node.ctl("conf", "apply", f"auth.http.auth_req.url={self.url}/one")
        former = node.client("former", 5, username="ann", password="one")
        node.ctl("conf", "delete", "auth.http")
        node.ctl("conf", "apply", f"auth.http.auth_req.url={self.url}/two")
        current = node.client("current", 5, username="ann", password="two")
        node.ctl("auth", "revoke")
        self.assertEqual(former.wait_closed(), NOT_AUTHORIZED)
        current.ping()

    def test_a_listener_moves_to_a_closed_zone(self):
        node = self.scene.node().start()
        port = 1885
        node.ctl("conf", "apply", f"listener.tcp.guests={node.address}:{port}")
        guest, other = opened(node, port), node.client("other")
        guest.start_connect()
        self.assertEqual(guest.wait_connack(), 0)
        node.ctl("conf", "apply", "listener.tcp.guests.zone=closed", "zone.closed.allow_anonymous=false")
        node.ctl("auth", "revoke")
        self.assertEqual(guest.wait_closed(), NOT_AUTHORIZED)
        other.ping()

    def test_denied_wills_are_dropped(self):
        node = self.scene.node(settings={"zone.external.mountpoint": "site/"}).start()
        reader = node.client("reader")
        reader.subscribe("+", qos=1)
        wills = [Message(name, name, 1, False, False) for name in ("denied", "allowed")]
        denied, allowed = (node.client(will.topic, 5, will=will) for will in wills)
        node.ctl("conf", "acl", "set", '{deny, all, publish, ["denied"]}.\n{allow, all}.')
        self.assertIn("1 clients", node.ctl("auth", "revoke").out)
        self.assertEqual(denied.wait_closed(), NOT_AUTHORIZED)
        allowed.drop()
        self.assertEqual(reader.receive_payloads(1), ["allowed"])


class EditedObjects(LiveTest):
    def setUp(self):
        super().setUp()
        self.node = self.scene.node(settings={"dashboard.listener.http": "0"}).start()
        self.call = Api(self.node).call

    def test_a_backend_with_meshmq_keys_keeps_its_meaning(self):
        self.node.ctl("conf", "apply", f"auth.http.acl_req.url={self.url}/open", "auth.http.acl_req.params=topic=%t")
        shown = self.call("v5_show_acl_source", id="http")
        self.call("v5_update_acl_source", body=shown | {"request_timeout": "9s"}, status=204, id="http")
        self.assertIn("9s", self.node.ctl("conf", "get", "auth.http.timeout").out)
        client = self.node.client("c", 5)
        self.assertEqual([may_publish(client, topic) for topic in ("open", "secret")], [True, False])
        self.call("v5_update_acl_source", body=shown | {"url": f"{self.url}/v5/open"}, status=400, id="http")

    def test_the_queries_of_every_created_authenticator_can_be_edited(self):
        server = {"server": "127.0.0.1:1", "password": "hush"}
        sql = server | {"database": "d", "username": "u", "query": "SELECT password_hash FROM a WHERE u = ${username}"}
        by_name = {"u": "${username}"}
        kinds = {
            "postgresql": sql,
            "mysql": sql | {"password_hash_algorithm": {"name": "bcrypt"}},
            "redis": server | {"redis_type": "single", "cmd": "HMGET u:${username} password_hash salt"},
            "mongodb": server | {"mongo_type": "single", "database": "d", "collection": "c", "filter": by_name},
            "http": {"method": "get", "url": self.url + "/${clientid}?a=%20", "body": by_name},
        }
        bodies = [body | {"mechanism": "password_based", "backend": kind} for kind, body in kinds.items()]
        bodies.append({"mechanism": "jwt", "algorithm": "hmac-based", "secret": "s", "verify_claims": by_name})
        for body in bodies:
            with self.subTest(body.get("backend")):
                shown = self.call("v5_add_authenticator", body=body)
                edited = json.loads(json.dumps(shown).replace("${username}", "${clientid}"))
                self.assertNotEqual(edited, shown)
                self.call("v5_update_authenticator", body=edited, status=204, id=shown["id"])
                self.assertEqual(self.call("v5_show_authenticator", id=shown["id"]), edited)

    def test_a_rate_limit_does_not_change_the_zone_of_a_precondition(self):
        self.node.ctl("conf", "apply", "auth.jwt.secret=s", "auth.jwt.precondition=str_eq(zone, 'default')",
                      "allow_anonymous=false")
        self.call("v5_update_listener", body={"messages_rate": "100/s"}, id="tcp:default")
        self.assertEqual(login_code(self.node, "ann", token({}, "s")), 0)


if __name__ == "__main__":
    main()
