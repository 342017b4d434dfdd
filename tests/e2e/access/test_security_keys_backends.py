"""Every key of a database, and of TLS to an HTTP or JWKS service, changes what a client gets (key_rows.py)."""

import contextlib
import ssl
import time
import unittest.mock
import uuid

from support import database_servers as servers
from harness import Failed, eventually, main
from support.key_rows import BAD_PASSWORD, DENIED, OK, UNAVAILABLE, Row, below, check_rows
from pki import Authority
from access.test_auth_jwt import ISSUED
from access.test_databases import NO_CACHE, TLS_VERSION, WithServer, begin, connack
from support.web_service import PORT, BackendTest, WebService

COMMON = {"allow_anonymous": "false", "acl_nomatch": "deny", "node.workers": 1, **NO_CACHE}
CLIENT_CERT = {"ssl.certfile": "{cert}", "ssl.keyfile": "{key}"}
TRUST = {"ssl.cacertfile": "{ca}"}


def logs_in(*login):
    return lambda node: connack(node, *login)


def subscribes(user, topic):
    return lambda node: begin(node, user).connected().try_subscribe(topic)[0]


SUPERUSER, OWN_RULE = subscribes("chief", "up/bob"), subscribes("ann", "down/1")


def needed(key, value, probe=connack, without=UNAVAILABLE, base=None):
    """The probe succeeds with this key, and not while the key is unset."""
    return Row(key, value, probe, without, OK, (base or {}) | {key: None})


def tls_rows(probe, right, other_name):
    """`right` reaches a server that requires a client certificate; `other_name` does so by an uncertified name."""
    return [
        needed("ssl.cacertfile", "{ca}", probe, base=right | CLIENT_CERT),
        Row("ssl.{certfile,keyfile}", CLIENT_CERT, probe, UNAVAILABLE, OK, right | TRUST),
        needed("ssl.verify", "false", probe, base=right | CLIENT_CERT),
        needed("ssl.server_name_indication", "db.example.org", probe, base=other_name | TRUST | CLIENT_CERT),
    ]


def over_tls(kind, host="localhost"):
    certified = {"username": "certified"} if kind is servers.MariaDb else {}
    return {kind.server_key: f"{host}:{kind.tls_port}", "ssl": "on", **certified}


def database_rows(kind, *own):
    nobody_there = {kind.server_key: "127.0.0.1:1"}
    rows = [
        Row(kind.server_key, "127.0.0.1:1", connack, OK, UNAVAILABLE),
        Row("on_error", "ignore", connack, UNAVAILABLE, DENIED, nobody_there),
        Row("enable", "false", connack, OK, DENIED),
        Row("precondition", "false", connack, OK, DENIED),
        Row("ssl", "on", connack, OK, UNAVAILABLE),
        *tls_rows(connack, over_tls(kind), over_tls(kind, "127.0.0.1")),
    ]
    return below(f"auth.{kind.name}.", [*rows, *own])


def alias_rows(kind, ca, prefix=None):
    """Older names of the TLS keys."""
    rows = [needed(ca, "{ca}", base=over_tls(kind) | CLIENT_CERT)]
    if prefix is not None:
        files = {f"{prefix}certfile": "{cert}", f"{prefix}keyfile": "{key}"}
        rows.append(Row(f"{prefix}{{certfile,keyfile}}", files, connack, UNAVAILABLE, OK, over_tls(kind) | TRUST))
    return rows


def format_row(superuser_key):
    """Only `named` has a reason code of its own for a client without a password."""
    return Row("result_format", "named", logs_in("nobody", None), DENIED, BAD_PASSWORD, {superuser_key: None})


SQL = [
    format_row("super_query"),
    Row("username", "nobody", connack, OK, UNAVAILABLE),
    needed("password", servers.SECRET),
    Row("database", "information_schema", connack, OK, UNAVAILABLE),
    needed("auth_query", servers.SQL_KEYS["auth_query"], without=DENIED),
    Row("password_hash", "sha256,salt", connack, OK, DENIED),
    needed("super_query", servers.SQL_KEYS["super_query"], SUPERUSER, DENIED),
    needed("acl_query", servers.SQL_KEYS["acl_query"], OWN_RULE, DENIED),
]
PADDED = "select password, salt from (select username::char(9), password, salt from mqtt_user) u where username = '%u'"
VERSION_IS_PASSWORD = {"auth_query": TLS_VERSION, "password_hash": "plain"}
POSTGRES = database_rows(
    servers.Postgres,
    *SQL,
    *alias_rows(servers.Postgres, "ssl_opts.cacertfile", "ssl_opts."),
    needed("exact_names", "off", logs_in("ann "), DENIED, {"auth_query": PADDED}),
    *(
        needed(f"{prefix}.tls_versions", "tlsv1.2", logs_in("ann", "TLSv1.2"), DENIED,
               over_tls(servers.Postgres) | TRUST | CLIENT_CERT | VERSION_IS_PASSWORD)
        for prefix in ("ssl", "ssl_opts")
    ),
)
MARIADB = database_rows(
    servers.MariaDb,
    *SQL,
    *alias_rows(servers.MariaDb, "ssl.cafile"),
    needed("exact_names", "off", logs_in("ANN"), DENIED),
)


def subscribes_after_grant(node):
    client = begin(node, "ann").connected()
    topic = uuid.uuid4().hex
    database = str(servers.Redis.keys.get("database", 0))
    node.host.run(["redis-cli", "-a", servers.SECRET, "-n", database, "hset", "mqtt_acl:ann", topic, "1"])
    time.sleep(1.1)  # the minimum time between two queries
    return client.try_subscribe(topic)[0]


SENTINEL = {"server": "127.0.0.1:26379", "sentinel": "main", "sentinel_password": "of-sentinel"}
REDIS = database_rows(
    servers.Redis,
    *alias_rows(servers.Redis, "cafile", ""),
    needed("username", "reader", base={"password": "of-reader"}),
    needed("password", servers.SECRET),
    format_row("super_cmd"),
    Row("database", 2, connack, OK, DENIED),
    needed("auth_cmd", servers.Redis.keys["auth_cmd"], without=DENIED),
    Row("password_hash", "sha256", connack, OK, DENIED),
    needed("super_cmd", servers.Redis.keys["super_cmd"], SUPERUSER, DENIED),
    needed("acl_cmd", servers.Redis.keys["acl_cmd"], OWN_RULE, DENIED),
    Row("type", "cluster", connack, OK, UNAVAILABLE),
    Row("sentinel", "another", connack, OK, UNAVAILABLE, SENTINEL),
    needed("sentinel_password", "of-sentinel", base=SENTINEL),
    needed("sentinel_username", "reader", base=SENTINEL | {"sentinel_password": "of-reader"}),
) + [Row("acl_refresh_on_subscribe", "on", subscribes_after_grant, DENIED, OK, {"enable_acl_cache": "on"})]

FILTERS = {"filters.1.key": "uid", "filters.1.value": "${user}"}
NOT_A_PERSON = FILTERS | {"filters.1.op": "and", "filters.2.key": "objectClass", "filters.2.value": "person"}
LDAP = database_rows(
    servers.Slapd,
    Row("port", 1, connack, OK, UNAVAILABLE),
    needed("bind_dn", servers.Slapd.keys["bind_dn"]),
    needed("bind_password", servers.SECRET),
    needed("device_dn", servers.Slapd.base, without=DENIED),
    Row("custom_base_dn", "uid=${user},ou=elsewhere,${device_dn}", connack, OK, DENIED),
    Row("match_objectclass", "person", connack, OK, DENIED),
    Row("username.attributetype", "cn", connack, OK, DENIED),
    Row("password.attributetype", "sn", connack, OK, DENIED),
    needed("bind_as_user", "true", without=DENIED, base={"password.attributetype": "sn"}),
    needed("exact_names", "off", logs_in("ANN"), DENIED),
    Row("filters.*.key", {"filters.1.key": "cn"}, connack, OK, DENIED, FILTERS),
    Row("filters.*.value", {"filters.2.value": "mqttUser"}, connack, DENIED, OK, NOT_A_PERSON),
    Row("filters.*.op", {"filters.1.op": "or"}, connack, DENIED, OK, NOT_A_PERSON),
)

MONGO_LOGIN = {"server": "127.0.0.1:27019", "username": "meshmq", "password": servers.SECRET, "auth_source": "admin"}
NO_SELECTORS = {"acl_query.selector.1": None, "acl_query.selector.2": None}
MONGO = database_rows(
    servers.MockMongo,
    *alias_rows(servers.MockMongo, "ssl_opts.cacertfile", "ssl_opts."),
    Row("username", "nobody", connack, OK, UNAVAILABLE, MONGO_LOGIN),
    Row("login", "meshmq", connack, UNAVAILABLE, OK, MONGO_LOGIN | {"username": None, "login": "nobody"}),
    Row("password", "wrong", connack, OK, UNAVAILABLE, MONGO_LOGIN),
    needed("auth_source", "admin", base=MONGO_LOGIN),
    Row("type", "rs", connack, OK, UNAVAILABLE, MONGO_LOGIN),
    needed("rs_set_name", "plant", base=MONGO_LOGIN | {"type": "rs"}),
    format_row("super_query.selector"),
    Row("database", "another", connack, OK, DENIED),
    needed("exact_names", "off", logs_in("ANN"), DENIED, {"auth_query.collection": "caseless_user"}),
    Row("auth_query.collection", "another", connack, OK, DENIED),
    Row("auth_query.selector", "username=%c", connack, OK, DENIED),
    Row("auth_query.password_field", "salt,password", connack, OK, DENIED),
    Row("auth_query.password_hash", "sha256,salt", connack, OK, DENIED),
    Row("super_query.collection", "another", SUPERUSER, OK, DENIED),
    needed("super_query.selector", "username=%u", SUPERUSER, DENIED),
    Row("super_query.super_field", "another", SUPERUSER, OK, DENIED),
    needed("acl_query.collection", "mqtt_acl", OWN_RULE, DENIED),
    needed("acl_query.selector", "username=%u", OWN_RULE, DENIED, NO_SELECTORS),
    Row("acl_query.selector.*", {"acl_query.selector.2": None}, subscribes("ann", "room"), OK, DENIED),
)


def with_token(subject):
    return connack(subject.node, "ann", ISSUED["RS256"]["token"])


def after_the_key_is_withdrawn(subject):
    if with_token(subject) != OK:
        return "never accepted"
    with unittest.mock.patch.object(subject, "published", "ES256"), contextlib.suppress(Failed):
        return eventually(lambda: with_token(subject), "a refusal", subject.patience)
    return OK


def service_rows(backend, url_key):
    rows = [
        *tls_rows(with_token, {url_key: "{https}"}, {url_key: "{https_by_address}"}),
        needed("proxy", "{http}", with_token, base={url_key: "http://127.0.0.1:1/"}),
    ]
    return below(f"auth.{backend}.", rows)


SERVICES = [
    *service_rows("http", "auth_req.url"),
    *service_rows("jwt", "jwks"),
    needed("auth.jwt.pubkey", "{public_key}", with_token, DENIED),
    needed("auth.jwt.jwks", "{http}", with_token, DENIED),
    Row("auth.jwt.jwks.refresh_interval", "100ms", after_the_key_is_withdrawn, OK, DENIED, {"auth.jwt.jwks": "{http}"}),
]
TABLES = POSTGRES, MARIADB, REDIS, LDAP, MONGO, SERVICES


def files_of(authority):
    return {"ca": authority.cert, **dict(zip(("cert", "key"), authority.issue("node")))}


class OfDatabase:
    @contextlib.contextmanager
    def running(self, settings):
        node = self.scene.node(self.host, settings=settings).start()
        try:
            yield node
        finally:
            node.stop()

    def test_keys(self):
        working = {f"auth.{self.kind.name}.{key}": value for key, value in self.kind.keys.items()}
        check_rows(self, self.rows, COMMON | working, files_of(self.authority), self.running)


class Postgres(OfDatabase, WithServer):
    kind, rows = servers.Postgres, POSTGRES


class MariaDb(OfDatabase, WithServer):
    kind, rows = servers.MariaDb, MARIADB


class Redis(OfDatabase, WithServer):
    kind, rows = servers.Redis, REDIS

    def setUp(self):
        super().setUp()
        lines = "sentinel monitor main 127.0.0.1 6379 1", f"sentinel auth-pass main {servers.SECRET}"
        sentinel = self.another_server(servers.Sentinel, None, *lines)
        for server in (self.server, sentinel):
            server.cli("ACL", "SETUSER", "reader", "on", ">of-reader", "~*", "+@all")
        sentinel.cli("ACL", "SETUSER", "default", "resetpass", ">of-sentinel")


class Ldap(OfDatabase, WithServer):
    kind, rows = servers.Slapd, LDAP


class Mongo(OfDatabase, WithServer):
    kind, rows = servers.MockMongo, MONGO


class Services(BackendTest):
    """One answer serves as an HTTP backend's consent and as a key set. The plain service is the proxy too."""

    published = "RS256"

    def answer(self, _request):
        return 200, {"result": "allow", "keys": [ISSUED[self.published]["jwk"]]}

    @contextlib.contextmanager
    def running(self, settings):
        self.node = self.scene.node(self.secure.host, settings=settings).start()
        self.patience = None if "auth.jwt.jwks.refresh_interval" in settings else 1
        try:
            yield self
        finally:
            self.node.stop()

    def test_keys(self):
        authority = Authority(self.scene.directory / "ca")
        self.secure = WebService(self.scene.host(), self.answer)
        self.secure.tls = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH, cafile=authority.cert)
        self.secure.tls.verify_mode = ssl.CERT_REQUIRED
        self.secure.tls.load_cert_chain(*authority.issue("service", "DNS:localhost,DNS:db.example.org"))
        self.secure.start()
        self.addCleanup(self.secure.stop)
        words = {
            "http": self.url, "https": f"https://localhost:{PORT}", "https_by_address": f"https://127.0.0.1:{PORT}",
            "public_key": authority.write("jwt.pem", ISSUED["RS256"]["pem"]),
        }
        check_rows(self, SERVICES, COMMON, words | files_of(authority), self.running)


if __name__ == "__main__":
    main()
