"""The jwt and mongo backends of mosquitto-go-auth, and the HTTP backend of mosquitto-auth-plug."""

import base64
import json
import unittest

from access.test_databases import WithServer
from harness import main
from migration.test_go_auth import HASH, login, may_subscribe, translated
from migration.test_mosquitto_2_1 import translate
from support import database_servers as servers
from support.live_access import login_code, may_publish
from support.web_service import NOT_AUTHORIZED, PORT, BackendTest

URIS = {"getuser_uri": "/user", "superuser_uri": "/super", "aclcheck_uri": "/acl", "port": PORT}
INSERT = """import json, pymongo, sys
database = pymongo.MongoClient("127.0.0.1", username="meshmq", password=sys.argv[1]).mqtt
for name, documents in json.loads(sys.argv[2]).items():
    database[name].insert_many(documents)
"""


def plugin(name, options):
    return f"listener 1883\nauth_plugin /{name}.so\n" + "".join(f"auth_opt_{k} {v}\n" for k, v in options.items())


class Http(BackendTest):
    def answer(self, request):
        scheme, credentials = request.headers["authorization"].split()
        who = base64.b64decode(credentials).decode() if scheme == "Basic" else credentials
        allowed = {
            "/user": who in ("ann", "root", "ann:pw", "root:pw", "ann:"),
            "/super": who.startswith("root"),
            "/acl": (request.params or {}).get("topic") == "own",
        }[request.path]
        return (200 if allowed else 403,)

    def assert_rights(self, node):
        self.assertEqual([login_code(node, "eve", "pw"), login_code(node)], [NOT_AUTHORIZED] * 2)
        ann = login(node, "ann", "c")
        self.assertEqual([may_publish(ann, "own"), may_publish(ann, "x")], [True, False])
        self.assertEqual(may_subscribe(ann, "own", "x"), [True, False])
        self.assertTrue(may_publish(login(node, "root"), "x"))

    def test_a_remote_jwt_service(self):
        options = {"backends": "jwt", "jwt_mode": "remote", "jwt_host": self.service.host.address}
        node = translated(self.scene, self.scene.host(), options | {f"jwt_{k}": v for k, v in URIS.items()})
        self.assert_rights(node)
        self.assertEqual(set(self.service.asked("/user")), {None})
        self.assertIn({"clientid": "c", "topic": "x", "acc": 2}, self.service.asked("/acl"))
        self.assertNotEqual(login_code(node, "ann ", "pw"), 0)

    def test_auth_plug(self):
        options = {"backends": "http", "http_ip": self.service.host.address, "http_hostname": "auth.example"}
        text = translate(self.scene, plugin("auth-plug", options | {f"http_{k}": v for k, v in URIS.items()})).stdout
        lines = [line for line in text.splitlines() if line.startswith(("a", "zone."))]
        node = self.start(dict(line.split(" = ") for line in lines))
        self.assert_rights(node)
        asked = {"username": "ann", "password": "pw", "topic": "", "acc": "-1", "clientid": ""}
        self.assertIn(asked, self.service.asked("/user"))
        self.assertIn(asked | {"password": "", "topic": "x", "acc": "2", "clientid": "c"}, self.service.asked("/acl"))
        self.assertEqual(self.service.requests[0].headers.get_all("host"), ["auth.example"])
        self.assertEqual(login_code(node, "ann", ""), NOT_AUTHORIZED)
        self.assertFalse(may_publish(login(node, "ann", "a/b"), "own"))

    def test_the_rest_is_refused_by_name(self):
        for name, options, cause in (
            ("go-auth", {"backends": "jwt", "jwt_mode": "local"}, "jwt_mode 'local'"),
            ("go-auth", {"backends": "jwt", "jwt_mode": "remote", "jwt_parse_token": "true"}, "jwt_parse_token"),
            ("auth-plug", {"backends": "http,mysql"}, "'mysql'"),
            ("auth-plug", {"backends": "http", "superusers": "S*"}, "auth_opt_superusers"),
        ):
            done = translate(self.scene, plugin(name, options))
            self.assertIn("access.0 = deny all", done.stdout)
            self.assertIn(cause, done.stderr)
        keys = {"auth.http.auth_req.url": self.url, "auth.http.request_format": "auth_plug"}
        self.assertIn("request_format", self.config_errors(keys))


@unittest.skipUnless(servers.MONGOD, "needs MESHMQ_MONGOD")
class Mongo(WithServer):
    kind = servers.Mongod

    def test_users_superusers_and_rules(self):
        acls = [{"topic": "no-acc"}, "junk", {"topic": "up", "acc": 2}, {"topic": "both/#", "acc": 3}]
        users = [{"username": "ann", "password": HASH, "superuser": "true", "acls": acls},
                 {"username": "root", "password": HASH, "superuser": True}]
        documents = {"people": users, "acls": [{"topic": "own/%u", "acc": 3}]}
        self.host.run(["/usr/bin/python3", "-c", INSERT, servers.SECRET, json.dumps(documents)])
        options = {"host": "127.0.0.1", "dbname": "mqtt", "users": "people", "username": "meshmq"}
        options |= {"password": servers.SECRET, "authsource": "admin"}
        node = translated(self.scene, self.host, {"backends": "mongo"} | {f"mongo_{k}": v for k, v in options.items()})
        self.assertNotIn(0, [login_code(node, "ann", "no"), login_code(node, "eve", "pw"), login_code(node)])
        ann = login(node, "ann")
        topics = "up", "both/1", "own/ann", "own/root", "no-acc"
        self.assertEqual([may_publish(ann, topic) for topic in topics], [True, True, True, False, False])
        self.assertEqual(may_subscribe(ann, *topics), [False, True, True, False, False])
        self.assertTrue(may_publish(login(node, "root"), "both/1"))
        self.assertEqual(ann.receive().topic, "both/1")


if __name__ == "__main__":
    main()
