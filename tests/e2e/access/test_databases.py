"""Clients are looked up in real databases, which are also stopped, frozen, and reached over TLS."""

import itertools
import pathlib
import re
import shutil
import tempfile
import time
import unittest

from support import database_servers as servers
import network
from harness import BIN, SceneTest, eventually, eventually_equal, main
from pki import Authority

BAD_PASSWORD, NOT_AUTHORIZED, TRY_AGAIN = 0x86, 0x87, 0x88
CLIENT_IDS = (f"client-{number}" for number in itertools.count())
# Each CONNECT reaches the database.
NO_CACHE = {"auth.cache.ttl": 0, "auth.cache.negative_ttl": 0}
TLS_VERSION = "select version from pg_stat_ssl where pid = pg_backend_pid()"


def example(page, backend):
    """The first block of a backend's keys on a page of the manual. MySQL has those of PostgreSQL."""
    text = (pathlib.Path(__file__).resolve().parents[3] / "docs" / page).read_text()
    if backend == "mysql":
        text = text.replace("auth.pgsql.", "auth.mysql.").replace(":5432", ":3306")
    block = re.search(rf"(    auth\.{backend}\.servers? = .*\n)(    auth\..*\n)+", text).group()
    return dict(line.strip().split(" = ", 1) for line in block.splitlines())


def begin(node, username="ann", password="public"):
    client = node.open(next(CLIENT_IDS), version=5)
    client.start_connect(username=username, password=password)
    return client


def connack(node, *login):
    return begin(node, *login).wait_connack()


class WithServer(SceneTest):
    """The tests of a class share one host and one server of `kind`."""

    @classmethod
    def setUpClass(cls):
        directory = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory(prefix="meshmq-db-")))
        cls.host = network.Host()
        cls.addClassCleanup(cls.host.close)
        cls.authority = Authority(directory / "ca")
        cls.server = cls.kind(cls.host, cls.authority)
        cls.server.start()
        cls.addClassCleanup(cls.server.stop)
        cls.server.fill()

    def another_server(self, kind, port, *more):
        server = kind(self.host, self.authority, port, more)
        server.start()
        self.addCleanup(server.stop)
        return server

    def node(self, keys=(), **settings):
        """Ends the node before it. Unknown clients come in, so that a refusal is the backend's."""
        for node in self.scene.nodes:
            if node.running:
                node.stop()
        own = {f"auth.{self.kind.name}.{key}": value for key, value in {**self.kind.keys, **dict(keys)}.items()}
        return self.scene.node(self.host, settings={**own, **NO_CACHE, **settings}).start()

    def assert_checks(self, node):
        self.assertEqual(connack(node), 0)
        self.assertIn(connack(node, "ann", "wrong"), (BAD_PASSWORD, NOT_AUTHORIZED))

    def assert_fails(self, node, why):
        self.assertEqual(connack(node), TRY_AGAIN)
        node.wait_log(f"{self.kind.name}.*(?i:{why})")


class EveryDatabase:
    refusal, has_superusers, tls_login = NOT_AUTHORIZED, True, {}

    def test_users_and_their_rules(self):
        node = self.node(acl_nomatch="deny")
        for user in ("ann", servers.ODD_NAME):
            codes = [connack(node, user, password) for password in ("public", "wrong", "", None)]
            self.assertEqual(codes, [0, *[self.refusal] * 3], user)
        for unknown in ("nobody", None, "ann' or '1'='1", "ann is_superuser", "a*", "$ann"):
            self.assertEqual(connack(node, unknown, "wrong"), 0, unknown)
        rules = self.scene.directory / "acl.conf"
        rules.write_text("{deny, all}.")
        node.ctl("conf", "set", "allow_anonymous=false", f"acl_file={rules}")
        eventually_equal(lambda: connack(node, "nobody"), NOT_AUTHORIZED, "the answer to an unknown user")
        ann = begin(node).connected()
        topics = ("up/ann", "up/bob", "down/1", "room")
        self.assertEqual([ann.puback_code(topic, "x") < 0x80 for topic in topics], [True, False, False, True])
        self.assertEqual([code == 0 for code in ann.try_subscribe(*topics)], [False, False, True, True])
        told = node.ctl("trace", "explain", ann.client_id, "room", "--publisher", ann.client_id, code=None).out
        self.assertRegex(told, rf"{self.row_of_room} \(allow .*'room'.* of {self.kind.name}, .*%u = 'ann'")
        if self.has_superusers:
            begin(node, "chief").connected().subscribe("up/bob")
        self.assertNotIn(servers.SECRET, node.log())

    def test_placeholders_have_a_long_form(self):
        keys = {key: re.sub("'?%u'?", "${username}", value) for key, value in self.kind.keys.items() if "%u" in value}
        ldap = {"custom_base_dn": "uid=${username},${device_dn}"}
        node = self.node(keys or ldap, allow_anonymous="false", acl_nomatch="deny")
        self.assert_checks(node)
        self.assertEqual(begin(node).connected().try_subscribe("down/1", "up/bob"), [0, NOT_AUTHORIZED])

    def test_a_stopped_server_means_try_again_until_it_is_back(self):
        with self.server.stopped():
            node = self.node()
            self.assert_fails(node, "refused|can't connect")
        self.assert_checks(node)
        with self.server.stopped():
            pass
        # The connections that the node has kept are dead, and no client notices.
        self.assert_checks(node)

    def test_a_server_that_never_answers_means_try_again(self):
        for keys in ({}, self.tls_keys()):
            node = self.node({**keys, self.kind.timeout_key: "1s", "pool": 3})
            eventually_equal(lambda: connack(node), 0, "the answer")
            with self.server.frozen():
                # On a connection that was kept, and on new ones.
                waiting = [begin(node, name) for name in ("ann", "bob", "eve")]
                self.assertEqual([client.wait_connack() for client in waiting], [TRY_AGAIN] * 3)
                node.wait_log(f"{self.kind.timeout_key} = 1000ms")
            eventually_equal(lambda: connack(node), 0, "the answer")

    def tls_keys(self):
        cert, key = self.authority.issue("node")
        files = {"ssl.cacertfile": self.authority.cert, "ssl.certfile": cert, "ssl.keyfile": key}
        return {self.kind.server_key: f"localhost:{self.kind.tls_port}", "ssl": "on", **files, **self.tls_login}

    def test_a_node_stops_while_its_server_hangs(self):
        for keys in ({}, self.tls_keys()):
            node = self.node({**keys, self.kind.timeout_key: "5m"})
            self.assert_checks(node)
            with self.server.frozen():
                for name in ("bob", "eve", "joe", "kim"):
                    begin(node, name)
                threads = pathlib.Path(f"/proc/{node.process.pid}/task")
                asking = lambda: sum(name.read_text().startswith("auth-") for name in threads.glob("*/comm"))
                eventually(lambda: asking() >= 4, "all questions are open")
                node.stop()

    def test_tls_is_verified(self):
        right = self.tls_keys()
        by_address = {**right, self.kind.server_key: f"127.0.0.1:{self.kind.tls_port}"}
        other_ca = {"ssl.cacertfile": Authority(self.scene.directory / "other", "Other CA").cert}
        name = "ssl.server_name_indication"
        for keys in ({name: "db.example.org"}, {name: "disable"}, {**other_ca, "ssl.verify": "false"}):
            self.assert_checks(self.node({**by_address, **keys}))
        for keys in (other_ca, by_address, {name: "other.example.org"}, {**other_ca, name: "disable"}):
            self.assert_fails(self.node({**right, **keys}), "certificate")


class WithLogin:
    def test_the_examples_of_the_manual_work(self):
        node = self.scene.node(self.host, settings=example("secure/databases.md", self.kind.name)).start()
        self.assert_checks(node)

    def test_a_wrong_password_of_the_node_is_told(self):
        key = "bind_password" if "bind_password" in self.kind.keys else "password"
        self.assert_fails(self.node({key: "wrong"}), "password|authentication failed")


class EverySql(EveryDatabase, WithLogin):
    row_of_room = 4

    def test_the_last_row_decides_and_rows_for_all_hold_without_a_name(self):
        node = self.node()
        self.assertEqual(begin(node).connected().try_subscribe("down/+", "down/#"), [0, NOT_AUTHORIZED])
        self.assertEqual(begin(node, None, None).connected().try_subscribe("room", "x"), [0, NOT_AUTHORIZED])
        self.assertEqual(connack(node, "unsalted"), NOT_AUTHORIZED)

    def test_a_wrong_statement_lets_nobody_in(self):
        self.assert_fails(self.node({"acl_query": "select * from no_table"}), "no_table")

    def test_tls_is_never_left_out(self):
        with self.server.stopped():
            self.server.more = ["--ssl=off"]
        try:
            # Had the password been sent, the error would be about it.
            self.assert_fails(self.node({"ssl": "on", "ssl.verify": "false", "password": "wrong"}), "not support")
        finally:
            with self.server.stopped():
                self.server.more = []


class Postgres(EverySql, WithServer):
    kind = servers.Postgres

    def test_a_new_row_counts_when_the_old_ones_are_forgotten_and_is_named_by_explain(self):
        node = self.node(acl_cache_ttl="1h")
        ann = node.client("ann", version=5, username="ann", password="public")
        self.server.psql("mqtt", "-c", "insert into mqtt_acl values (99, 0, null, 'ann', null, 2, 'up/+')")
        self.addCleanup(self.server.psql, "mqtt", "-c", "delete from mqtt_acl where id = 99")
        self.assertLess(ann.puback_code("up/ann", "x"), 0x80)
        node.ctl("auth", "forget", "username", "ann")
        eventually_equal(lambda: ann.puback_code("up/ann", "x"), NOT_AUTHORIZED, "the new row counts")
        told = node.ctl("trace", "explain", "ann", "up/ann", "--publisher", "ann", code=None).out
        self.assertRegex(told, r"row 6 \(deny publish 'up/\+'\) of pgsql, queried \d+ s ago: select allow.*%u = 'ann'")

    def sql(self, text):
        return self.server.psql("mqtt", "-Atc", text).strip()

    def test_a_query_that_times_out_ends_on_the_server(self):
        node = self.node({"auth_query": "select pg_sleep(600)::text || '%u'", "query_timeout": "1s"})
        self.assertEqual(connack(node), TRY_AGAIN)
        running = "select count(*) from pg_stat_activity where application_name = 'meshmq' and state = 'active'"
        eventually_equal(lambda: self.sql(running), "0", "the queries that still run")

    def test_tls_versions_are_limited(self):
        for key in ("ssl.tls_versions", "ssl_opts.tls_versions"):
            node = self.node({**self.tls_keys(), key: "tlsv1.2", "auth_query": TLS_VERSION, "password_hash": "plain"})
            self.assertEqual(connack(node, "ann", "TLSv1.2"), 0)

    def test_bytea_is_read_as_bytes(self):
        query = "select password::bytea, salt::bytea from mqtt_user where username = '%u'"
        self.assert_checks(self.node({"auth_query": query}))

    def test_the_padding_of_char_columns_is_not_data(self):
        self.sql("create view padded as select username::char(9), password::char(80), salt::char(9) from mqtt_user")
        rules = "select 0, null, 'ann'::char(9), null, 3, 'shut'::char(9)"
        node = self.node({"auth_query": "select password, salt from padded where username = '%u'", "acl_query": rules})
        self.assertEqual(begin(node).connected().try_subscribe("shut", "open"), [NOT_AUTHORIZED, 0])
        self.assertEqual(connack(node, "ann "), NOT_AUTHORIZED)

    def test_server_errors_about_some_users_shut_nobody_else_out(self):
        node = self.node({"auth_query": "select current_setting('%u')", "password_hash": "plain"})
        self.assertEqual({connack(node, f"no_setting_{count}") for count in range(10)}, {TRY_AGAIN})
        self.assertEqual(connack(node, "application_name", "meshmq"), 0)

    def test_names_that_do_not_fit_their_column_shut_nobody_else_out(self):
        node = self.node({"auth_query": "select 'public' where 7 = '%u'", "password_hash": "plain"})
        self.assertEqual({connack(node, f"no number {count}") for count in range(10)}, {TRY_AGAIN})
        self.assertEqual(connack(node, "7"), 0)


class MariaDb(EverySql, WithServer):
    kind, tls_login = servers.MariaDb, {"username": "certified"}

    def test_names_that_do_not_fit_their_column_shut_nobody_else_out(self):
        node = self.node(allow_anonymous="false")
        self.assertNotIn(0, {connack(node, f"\N{ROCKET}{count}") for count in range(10)})
        self.assert_checks(node)

    def test_a_client_cannot_shed_its_rules_by_an_id_that_the_table_cannot_take(self):
        node = self.node({"on_error": "ignore"})
        node.client("\N{ROCKET}", version=5, username="ann", password="public", expect=TRY_AGAIN)
        with self.server.stopped():
            self.assertEqual(connack(node, "ann", "wrong"), 0)

    def test_another_spelling_of_a_name_neither_logs_in_nor_escapes_deny_rows(self):
        node = self.node()
        self.assertEqual([connack(node, name) for name in ("ann ", "ANN", "\xe4nn", "ann")], [*[NOT_AUTHORIZED] * 3, 0])
        self.assertEqual(connack(self.node({"auth_query": "call login('%u')"}), "ann "), NOT_AUTHORIZED)
        rules = "select allow, ipaddr, username, clientid, access, topic from mqtt_acl where id = 5 and username = '%u'"
        client = begin(self.node({"exact_names": "off", "acl_query": rules}), "ANN ").connected()
        self.assertEqual(client.try_subscribe("down/#", "down/1"), [NOT_AUTHORIZED, 0])

    def test_queries_run_in_autocommit_whatever_the_server_says(self):
        self.server.sql("set global autocommit = 0")
        self.addCleanup(self.server.sql, "set global autocommit = 1")
        node = self.node({"auth_query": "select @@autocommit", "password_hash": "plain"})
        self.assertEqual(connack(node, "ann", "1"), 0)

    def test_a_query_that_times_out_ends_on_the_server(self):
        node = self.node({"auth_query": "select benchmark(1e11, md5('%u'))", "query_timeout": "1s"})
        self.assertEqual(connack(node), TRY_AGAIN)
        running = lambda: self.server.run("mariadb", "--no-defaults", "-h127.0.0.1", "-uroot", "-e", "show processlist")
        eventually(lambda: "benchmark" not in running(), "the query ends")

    def test_bit_columns_are_numbers(self):
        self.server.sql("create table mqtt.bits (no bit, yes bit); insert into mqtt.bits values (0, 1)")
        keys = {"super_query": "select yes from bits where 'chief' = '%u'"}
        node = self.node({**keys, "acl_query": "select no, null, '$all', null, 3, 'shut' from bits"})
        codes = [begin(node, name).connected().try_subscribe("shut", "open") for name in ("ann", "chief")]
        self.assertEqual(codes, [[NOT_AUTHORIZED, 0], [0, 0]])

    def test_a_procedure_answers(self):
        self.assert_checks(self.node({"auth_query": "call login('%u')", "pool": 1}))


class Redis(EveryDatabase, WithLogin, WithServer):
    kind, row_of_room = servers.Redis, 3

    def test_a_user_of_redis_reads_bcrypt_in_another_database(self):
        self.server.cli("ACL", "SETUSER", "reader", "on", ">its-own", "~*", "+@read", "+select")
        self.server.cli("-n", 2, "SET", "ann", "$2b$10$abcdefghijklmnopqrstuuqB133muLbebjZ9nczmeCmyhpAaUpSbK")
        login = {"username": "reader", "password": "its-own", "database": 2}
        self.assert_checks(self.node({**login, "auth_cmd": "GET %u", "password_hash": "bcrypt"}))

    def test_sentinel_has_a_password_of_its_own(self):
        lines = "sentinel monitor main 127.0.0.1 6379 1", f"sentinel auth-pass main {servers.SECRET}"
        self.another_server(servers.Sentinel, None, *lines).cli("ACL", "SETUSER", "default", "resetpass", ">its-own")
        keys = {"type": "sentinel", "sentinel": "main", "server": "127.0.0.1:26379"}
        node = self.node({**keys, "sentinel_password": "its-own"})
        self.assert_checks(node)
        self.assertNotIn("its-own", node.ctl("conf", "show").out)
        self.assert_fails(self.node({**keys, "sentinel_password": "wrong"}), "sentinel_password")
        stranger = {"sentinel_username": "nobody", "sentinel_password": "its-own"}
        self.assert_fails(self.node({**keys, **stranger}), "sentinel_password")

    def test_older_names_of_the_tls_keys_work(self):
        keys = self.tls_keys()
        older = {"cafile": "ssl.cacertfile", "certfile": "ssl.certfile", "keyfile": "ssl.keyfile"}
        self.assert_checks(self.node({name: keys.pop(newer) for name, newer in older.items()} | keys))

    def test_sentinel_names_the_next_master(self):
        master = self.another_server(servers.Redis, 6380, "repl-diskless-sync-delay 0")
        master.fill()
        replica = self.another_server(servers.Redis, 6381, "replicaof 127.0.0.1 6380")
        eventually(lambda: "state=online" in master.cli("INFO", "replication"), "the replica follows")
        watch = ("monitor main 127.0.0.1 6380 1", f"auth-pass main {servers.SECRET}", "failover-timeout main 3000")
        sentinel = self.another_server(servers.Sentinel, None, *(f"sentinel {line}" for line in watch))
        eventually(lambda: "master-link-status\nok" in sentinel.cli("SENTINEL", "replicas", "main"), "it is known")
        node = self.node({"type": "sentinel", "sentinel": "main", "server": "127.0.0.1:1, 127.0.0.1:26379"})
        self.assert_checks(node)
        master.stop()
        self.assertEqual(connack(node), TRY_AGAIN)
        sentinel.cli("SENTINEL", "SET", "main", "down-after-milliseconds", 1000)
        eventually(lambda: "6381" in sentinel.cli("SENTINEL", "get-master-addr-by-name", "main"), "the failover")
        self.assertEqual(replica.cli("HSET", "mqtt_user:ann", "password", "newer"), "0")
        self.assertEqual([connack(node), connack(node, "ann", "newer")], [NOT_AUTHORIZED, 0])

    def test_a_cluster_is_followed_while_a_slot_moves(self):
        members = [self.another_server(servers.Redis, port, "cluster-enabled yes") for port in (7001, 7002, 7003)]
        members[0].cli("--cluster", "create", *(f"127.0.0.1:{one.port}" for one in members), "--cluster-yes")
        eventually(lambda: all("state:ok" in one.cli("CLUSTER", "INFO") for one in members), "the cluster stands")
        members[0].fill()
        node = self.node({"type": "cluster", "server": "127.0.0.1:7001", "pool": 1}, allow_anonymous="false")
        for one in members:
            one.cli("CONFIG", "RESETSTAT")
        errors = lambda: "".join(one.cli("INFO", "errorstats") for one in members)
        self.assertEqual([connack(node, user) for user in ("ann", "chief", servers.ODD_NAME)], [0, 0, 0])
        self.assertNotIn("MOVED", errors())
        slot = members[0].cli("CLUSTER", "KEYSLOT", "mqtt_user:ann")
        new, _, old = sorted(members, key=lambda one: one.cli("CLUSTER", "COUNTKEYSINSLOT", slot))
        new.cli("CLUSTER", "SETSLOT", slot, "IMPORTING", old.cli("CLUSTER", "MYID"))
        old.cli("CLUSTER", "SETSLOT", slot, "MIGRATING", new.cli("CLUSTER", "MYID"))
        old.cli("MIGRATE", "127.0.0.1", new.port, "mqtt_user:ann", 0, 20000, "AUTH", servers.SECRET)
        self.assert_checks(node)
        self.assertIn("ASK", errors())
        for one in (new, old):
            one.cli("CLUSTER", "SETSLOT", slot, "NODE", new.cli("CLUSTER", "MYID"))
        self.assert_checks(node)
        self.assertIn("MOVED:count=1", errors())


class Ldap(EveryDatabase, WithLogin, WithServer):
    kind, row_of_room = servers.Slapd, 1
    refusal, has_superusers = BAD_PASSWORD, False

    def test_the_directory_checks_passwords_and_never_gets_an_empty_one(self):
        node = self.node({"bind_as_user": "true", "pool": 1}, **{key: "1m" for key in NO_CACHE})
        codes = [connack(node, "ann", password) for password in ("public", "wrong", "", None, "public")]
        self.assertEqual(codes, [0, *[BAD_PASSWORD] * 3, 0])
        self.assertEqual(connack(node, "retired"), NOT_AUTHORIZED)

    def test_another_spelling_of_a_name_does_not_log_in(self):
        node = self.node()
        self.assertEqual([connack(node, name) for name in ("ANN", "ann ", "ann")], [NOT_AUTHORIZED, NOT_AUTHORIZED, 0])
        self.assertEqual(connack(self.node({"exact_names": "off"}, allow_anonymous="false"), "ANN"), 0)

    def test_object_class_and_attributes_select_the_entry_and_its_password(self):
        changes = {"match_objectclass": "person", "username.attributetype": "cn", "password.attributetype": "sn"}
        for key, value in changes.items():
            self.assertEqual(connack(self.node({key: value}, allow_anonymous="false")), NOT_AUTHORIZED, key)

    def test_filters_find_the_entry_on_the_second_server(self):
        first = {"filters.9.key": "${username_attr}", "filters.9.value": "${user}", "filters.9.op": "and"}
        second = {"filters.10.key": "objectClass", "filters.10.value": "mqttUser"}
        place = {"servers": "127.0.0.2,127.0.0.1", "custom_base_dn": "${device_dn}"}
        node = self.node({**first, **second, **place}, allow_anonymous="false")
        self.assertEqual([connack(node, user) for user in ("ann", servers.ODD_NAME, "a*")], [0, 0, NOT_AUTHORIZED])


class EveryMongo(EveryDatabase):
    def test_a_server_that_is_gone_at_a_heartbeat_holds_no_connection_for_ever(self):
        node = self.node({"topology.heartbeat_frequency_ms": 500, "pool": 1})
        self.assert_checks(node)
        with self.server.stopped():
            time.sleep(1)
            self.assert_fails(node, "refused")
        self.assert_checks(node)


class MockMongo(EveryMongo, WithServer):
    kind, row_of_room = servers.MockMongo, 2

    def test_another_field_names_superusers(self):
        chief = begin(self.node({"super_query.super_field": "other"}, acl_nomatch="deny"), "chief").connected()
        self.assertEqual(chief.try_subscribe("up/bob"), [NOT_AUTHORIZED])

    def test_a_collation_does_not_let_another_spelling_log_in(self):
        node = self.node({"auth_query.collection": "caseless_user"})
        self.assertEqual([connack(node, "ANN"), connack(node, "ann")], [NOT_AUTHORIZED, 0])


@unittest.skipUnless(servers.MONGOD, "Debian has no mongod: name one in MESHMQ_MONGOD")
class Mongod(EveryMongo, WithLogin, WithServer):
    kind, row_of_room = servers.Mongod, 2

    def test_a_replica_set_is_followed_whichever_member_hangs_or_is_gone(self):
        members = [self.another_server(servers.Mongod, port, "--replSet=mqtt") for port in (27021, 27022, 27023)]
        members[0].fill(*members[1:])
        node = self.node({"type": "rs", "server": "127.0.0.1:27021,127.0.0.1:27022"}, allow_anonymous="false")
        self.assert_checks(node)
        for member in members:
            with member.frozen():
                eventually_equal(lambda: connack(node), 0, "the answer")
            # The next election needs the vote of this member.
            members[0].settle(*members[1:])
        # The node hears of this member from the others.
        members[2].stop()
        node = self.node({"type": "rs", "server": "127.0.0.1:27021"}, allow_anonymous="false")
        eventually_equal(lambda: connack(node), 0, "the answer")


class Mistakes(SceneTest):
    def refusal(self, *settings, program=BIN / "meshmq", word="check-config"):
        command = [program, word, *(f"--set=auth.{setting}" for setting in settings)]
        host = self.scene.host(alone=True)
        done = host.run(command, check=False, env=self.scene.environment, cwd=self.scene.directory)
        self.assertNotEqual(done.returncode, 0, settings)
        return done.stdout + done.stderr

    def test_name_their_key(self):
        for key, *settings in (
            ("mysql.auth_query", "mysql.server=localhost"),
            ("mysql.password_hash", "mysql.auth_query=select 1", "mysql.password_hash=salt, sha256"),
            ("pgsql.database", "pgsql.acl_query=select 1"),
            ("redis.server", "redis.server=redis://localhost"),
            ("redis.sentinel", "redis.type=sentinel"),
            ("redis.auth_cmd", "redis.auth_cmd=hgetall %u", "redis.password_hash=plain"),
            ("mongo.auth_query.selector", "mongo.auth_query.password_hash=md5"),
            ("mongo.acl_query.selector", "mongo.acl_query.selector=$where=%u"),
            ("ldap.custom_base_dn", "ldap.custom_base_dn=dc=org"),
            ("ldap.filters.1.value", "ldap.filters.1.key=uid"),
            ("ldap.ssl.cacertfile", "ldap.ssl=true", "ldap.ssl.cacertfile=nowhere.pem"),
        ):
            self.assertIn(f"auth.{key}: ", self.refusal(*settings))

    def test_a_node_without_its_driver_does_not_start_and_says_what_to_install(self):
        (self.scene.directory / "bin").mkdir()
        alone = shutil.copy(BIN / "meshmq", self.scene.directory / "bin")
        # Not ldd, which also lists what libcurl needs.
        needed = self.scene.host(alone=True).run(["readelf", "-d", alone]).stdout
        self.assertNotRegex(needed, "libpq|mariadb|libldap|mongo")
        said = self.refusal("ldap.servers=127.0.0.1", program=alone, word="foreground")
        self.assertRegex(said, "meshmq-ldap.*libldap-dev")


if __name__ == "__main__":
    main()
