"""result_format = named: columns count by name, and the first matching rule decides."""

import hashlib

from support import database_servers as servers
from harness import main
from support.key_rows import BAD_PASSWORD, DENIED, OK, UNAVAILABLE
from access.test_built_in_access import connack, login, publishes, subscribes
from access.test_databases import WithServer

HASH = hashlib.sha256(b"naclpw").hexdigest()
TABLES = f"""
create table accounts (login varchar(9), digest varchar(64), salt varchar(9), is_superuser boolean);
insert into accounts values ('van', '{HASH}', 'nacl', false), ('chief', '{HASH}', 'nacl', true),
                            ('broken', '{HASH}', 'nacl', false);
create table grants (place int, login varchar(9), permission varchar(9), action varchar(9), topic varchar(40),
                     qos varchar(9), retain boolean);
insert into grants values (1, 'van', 'deny', 'publish', 'vans/van/route', null, null),
                          (2, 'van', 'allow', 'all', 'vans/${{username}}/#', '0,1', false),
                          (3, 'broken', 'deny', 'write', 'a', null, null);
"""
SQL = {
    "auth_query": "select is_superuser, salt, digest as password_hash from accounts where login = ${username}",
    "acl_query": "select topic, retain, qos, action, permission from grants where login = ${username} order by place",
    "super_query": "",
}


class ByName:
    can_deny = True

    def named(self):
        return self.node({**self.keys, "result_format": "named"}, allow_anonymous="false", acl_nomatch="deny")

    def test_users_and_their_rules(self):
        node = self.named()
        logins = ("van", "pw"), ("van", "wrong"), ("nobody", None), ("nobody", "pw")
        self.assertEqual([connack(node, *one) for one in logins], [OK, BAD_PASSWORD, BAD_PASSWORD, DENIED])
        van = login(node, "van")
        topics = "vans/van/speed", "vans/van/route", "vans/other/speed"
        self.assertEqual([publishes(van, topic) for topic in topics], [True, not self.can_deny, False])
        self.assertFalse(publishes(van, "vans/van/speed", retain=True))
        self.assertEqual([subscribes(van, "vans/van/route", qos) for qos in (1, 2)], [True, False])
        self.assertTrue(publishes(login(node, "chief"), "vans/van/route"))
        # A rule that may deny is never skipped.
        self.assertEqual(connack(node, "broken"), UNAVAILABLE)


class Postgres(ByName, WithServer):
    kind, keys = servers.Postgres, SQL

    def setUp(self):
        super().setUp()
        self.server.psql("mqtt", "-c", TABLES)


class MariaDb(ByName, WithServer):
    kind, keys = servers.MariaDb, SQL

    def setUp(self):
        super().setUp()
        self.server.sql("use mqtt;" + TABLES)


class Redis(ByName, WithServer):
    kind, can_deny = servers.Redis, False
    keys = {"auth_cmd": "HMGET account:${username} is_superuser salt password_hash", "password_hash": "salt,sha256",
            "super_cmd": "", "acl_cmd": "HGETALL grants:${username}"}

    def setUp(self):
        super().setUp()
        for name in ("van", "chief", "broken"):
            flag = int(name == "chief")
            self.server.cli("HSET", f"account:{name}", "password_hash", HASH, "salt", "nacl", "is_superuser", flag)
        self.server.cli("HSET", "grants:van", "vans/${username}/#", '{"action": "all", "qos": [0, 1], "retain": false}',
                        "vans/other/speed", "subscribe")
        self.server.cli("HSET", "grants:broken", "a", '{"action": "all", "permission": "deny"}')


class Mongo(ByName, WithServer):
    kind = servers.MockMongo
    keys = {"auth_query.collection": "accounts", "auth_query.password_field": "digest,salt", "super_query.selector": "",
            "acl_query.collection": "grants"}


if __name__ == "__main__":
    main()
