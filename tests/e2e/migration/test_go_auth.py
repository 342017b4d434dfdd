"""Translated configurations of mosquitto-go-auth, against unchanged services, files and databases."""

import base64
import hashlib
import os

from access.test_databases import WithServer
from harness import BIN, SceneTest, eventually, main
from support import database_servers as servers
from support.beside_mosquitto import Translated
from support.live_access import login_code, may_publish
from support.manual_pages import Machine
from support.web_service import NOT_AUTHORIZED, PORT, UNAVAILABLE, BackendTest

HASH = "PBKDF2$sha512$10$c2FsdA==$" + base64.b64encode(hashlib.pbkdf2_hmac("sha512", b"pw", b"salt", 10)).decode()


def translated(scene, host, options):
    conf = scene.directory / "mosquitto.conf"
    lines = "".join(f"auth_opt_{key} {value}\n" for key, value in options.items())
    conf.write_text("listener 1883 0.0.0.0\nallow_anonymous true\nauth_plugin /mosquitto/go-auth.so\n" + lines)
    node = Translated(scene, host, f"meshmq@{host.address or '127.0.0.1'}", "e2e-cookie", {}, {})
    scene.nodes.append(node)
    (node.directory / "m.conf").write_text(host.run([BIN / "meshmq", "check-config", "--from-mosquitto", conf]).stdout)
    return node.start()


def login(node, name, client_id=None):
    return node.open(client_id or name, 5).connect(username=name, password="pw")


def may_subscribe(client, *filters):
    return [code < 0x80 for code in client.try_subscribe(*filters)]


class HttpAndFiles(BackendTest):
    def answer(self, request):
        if request.path == "/moved":
            return 307, "", {"Location": self.location}
        if request.path == "/broken":
            return (500,)
        asked = request.params
        allowed = {
            "/user": asked.get("password") == "web",
            "/super": asked["username"] == "root",
            "/acl": f"{asked.get('acc')} {asked.get('topic')}" in ("2 own/web", "4 down", "1 down", "4 unread"),
        }[request.path]
        return self.replies[allowed]

    def begin(self, **more):
        self.users, rules = self.scene.directory / "users", self.scene.directory / "acl"
        self.users.write_text(f"ann:{HASH}\nroot:{HASH}\n")
        rules.write_text("topic own/#\ntopic deny own/web\ntopic deny own/secret\n")
        options = {"backends": "http, files", "files_password_path": self.users, "files_acl_path": rules}
        options |= {"http_host": self.service.host.address, "http_port": PORT, "http_getuser_uri": "/user"}
        options |= {"http_superuser_uri": "/super", "http_aclcheck_uri": "/acl"}
        self.node = translated(self.scene, self.scene.host(), options | more)
        logins = ("ann", "pw"), ("ann", "web"), ("ann", "no"), ("ann", None), (None, None)
        self.assertEqual([login_code(self.node, *one) for one in logins], [0, 0] + [NOT_AUTHORIZED] * 3)
        return self.node

    def test_any_backend_may_allow(self):
        self.replies = (200, {"Ok": False}), (200, {"Ok": True})
        node = self.begin(http_response_mode="json")
        ann, root = login(node, "ann"), login(node, "root")
        topics = "own/1", "own/web", "own/secret", "x"
        self.assertEqual([may_publish(ann, topic) for topic in topics], [True, True, False, False])
        self.assertIn({"username": "ann", "clientid": "ann", "topic": "x", "acc": 2}, self.service.asked("/acl"))
        self.assertEqual(may_subscribe(ann, "down", "own/1", "unread", "own/#"), [True, True, False, False])
        self.assertTrue(all(may_publish(root, topic) for topic in ("own/secret", "down")))
        self.assertEqual(ann.receive().topic, "down")
        self.assertFalse(may_publish(login(node, "ann", "+"), "own/web"))

    def test_the_files_work_while_the_service_fails(self):
        self.replies = (403, ""), (204, "")
        node = self.begin(http_method="GET")
        self.assertEqual(self.service.requests[0].method, "GET")
        self.replies = [(503, "")] * 2
        self.assertEqual(login_code(node, "ann", "web"), UNAVAILABLE)
        ann = login(node, "ann")
        self.assertTrue(may_publish(ann, "own/1"))
        ann.start_publish("own/web", "x", 1)
        self.assertEqual(ann.wait_closed(), 0x89)

    def test_a_redirect_and_a_failing_request_for_superusers(self):
        self.replies, self.location = [(403, ""), (200, "")], "/user"
        node = self.begin(http_getuser_uri="/moved", http_superuser_uri="/broken")
        client = node.open("web", 5).connect(username="root", password="web")
        self.assertEqual([may_publish(client, topic) for topic in ("own/web", "x")], [True, False])
        for self.location, code in (f"{self.url}/user", 0), ("/moved", NOT_AUTHORIZED):
            self.assertEqual(login_code(node, "ann", "web"), code)
        self.location = self.url.replace("http:", "https:") + "/user"
        self.assertEqual(login_code(node, "ann", "web"), NOT_AUTHORIZED)

    def test_forms_registered_checks_and_changed_files(self):
        self.replies = (200, "not ok"), (200, "ok")
        node = self.begin(http_response_mode="text", http_params_mode="form", http_register="user")
        self.assertFalse(may_publish(login(node, "root"), "own/web"))
        self.users.write_text(f"bob:{HASH}\n")
        os.utime(self.users, (1, 1))
        eventually(lambda: login_code(node, "bob", "pw") == 0, "the file is read again")
        self.users.write_text("typo\n")
        os.utime(self.users, (2, 2))
        eventually(lambda: login_code(node, "bob", "pw") == 0 and "line 1" in self.alarms(), "the alarm")


class Sql:
    def test_users_superusers_and_rules(self):
        self.sql(
            f"""create table people (name varchar(9), hash varchar(200), boss int);
            insert into people values ('ann', '{HASH}', 0), ('root', '{HASH}', 1), ('none', null, 0);
            create table acls (name varchar(9), topic varchar(40), rw int);
            insert into acls values ('ann', 'up/%u-%c', 2), ('ann', 'down/#', 4),
                                    ('ann', 'down/1', 1), ('ann', 'down/2', 1), ('ann', '$share/h/#', 4);"""
        )
        first, second = self.parameters
        options = {"host": "127.0.0.1", "port": self.server.port, "dbname": "mqtt", **self.options}
        options |= {
            "user": "meshmq",
            "password": servers.SECRET,
            "userquery": f"select hash from people where name = {first} limit 1",
            "superquery": f"select count(*) from people where name = {first} and boss = 1",
            "aclquery": f"select topic from acls where name = {first} and (rw & {second}) > 0",
        }
        options = {f"{self.prefix}_{key}": value for key, value in options.items()}
        node = translated(self.scene, self.server.host, {"backends": self.backend, **options})
        for one in ("ann", "no"), ("none", ""), ("eve", "pw"):
            self.assertEqual(login_code(node, *one), NOT_AUTHORIZED)
        ann, root = login(node, "ann", "c1"), login(node, "root")
        self.assertEqual([may_publish(ann, topic) for topic in ("up/ann-c1", "down/1")], [True, False])
        self.assertEqual(may_subscribe(ann, "down/#", "#", "$share/g/down/#"), [True, False, False])
        self.assertEqual(may_subscribe(ann, "$share/g/down/2", "$share/h/down/2"), [False, True])
        ann.unsubscribe("$share/h/down/2")

        def receives(topic):
            for one in topic, "down/2":
                root.publish(one, "x", 1)
            ann.ping()
            return bool(list(iter(lambda: ann.receive().topic, "down/2")))

        self.assertEqual([receives("down/1"), receives("down/3")], [True, False])
        self.sql("delete from acls where topic = 'down/1'")
        eventually(lambda: not receives("down/1"), "a client that only receives loses the right")
        node.ctl("conf", "set", f"auth.{self.backend.replace('postgres', 'pgsql')}.exact_names=on")
        self.assertEqual([login_code(node, name, "pw") for name in ("ann", "ANN")], [0, NOT_AUTHORIZED])


class Postgres(Sql, WithServer):
    kind, backend, prefix, parameters = servers.Postgres, "postgres", "pg", ("$1", "$2")

    @property
    def options(self):
        cert, key = self.authority.issue("node")
        return {"sslmode": "verify-ca", "sslrootcert": self.authority.cert, "sslcert": cert, "sslkey": key}

    def sql(self, text):
        self.server.psql("mqtt", "-c", text)


class MariaDb(Sql, WithServer):
    kind, backend, prefix, parameters = servers.MariaDb, "mysql", "mysql", "??"
    options = {}

    def sql(self, text):
        self.server.sql("use mqtt; " + text)


class Manual(SceneTest):
    def test_the_page(self):
        Machine(self.scene).with_programs().read("docs/migrate/go-auth.md")


if __name__ == "__main__":
    main()
