"""Every security-related key of the schema changes what a client gets, or is listed with the reason why it cannot.

Rows (key_rows.py) for listeners and zones share one node, with a pair of listeners each; the other rows start a node
each. Rows that need a database, a TLS service or other nodes are in test_security_keys_{backends,cluster}.py,
and rows that need files of users in test_security_keys_logins.py.
"""

import base64
import contextlib
import hmac
import http.client
import json
import os
import re
import socket
import ssl
import subprocess
import time
import unittest
import unittest.mock

from access import test_security_keys_backends as backends
from access import test_security_keys_cluster as cluster
from access import test_security_keys_logins as logins
from harness import BIN, PATIENCE, Failed, eventually, main
from support.key_rows import BAD_ID, BAD_PASSWORD, BANNED, CLOSED, DENIED, OK, UNAVAILABLE, Row, both_cases, expand
from mqtt_client import Client, Message, MqttError
from pki import Authority
from support.web_service import BackendTest
from websocket import WebSocket

SECURITY = re.compile(
    r"^(auth\.|migration\.)|auth|acl|anonymous|enable_ban|flapping|mountpoint|\.access\.|\.zone$|\.mode$|username"
    r"|passw|secret|cookie|token|login|cert|crl|psk|verify|tls|cipher|\.ssl\.[a-z]|keyfile|\.depth$|alpn|plaintext"
    r"|proto_dist|optfile|proxy_(protocol$|address)|origin|\.hosts$|default_application|\.sni\.|reuse_sessions"
)
NO_EFFECT_ON_RIGHTS = [
    # The cost and format of new password hashes: the same passwords match.
    "auth.{argon2.memory,argon2.iterations,scram.iterations,mnesia.password_hash,mnesia.bulk_threshold}",
    "auth.dynsec.hash_iterations",
    # Local files give every request an answer.
    "auth.files.on_error",
    # Sizes of pools, queues and caches: the same questions get the same answers.
    "auth.{max_pending,drop_closed_logins,http.pool_size,*.pool}",
    "acl_cache_max_size",
    "auth.login_cache.{ttl,max_entries}",
    # When a silent backend counts as failed. What follows is decided by `on_error`, which has rows.
    "auth.{timeout,http.timeout,http.connect_timeout,ldap.timeout,*.query_timeout}",
    # The choice among members of a replica set, which hold the same documents.
    "auth.mongo.{r_mode,topology.*}",
    # Rename what crosses a bridge; they confine no client.
    "bridge.mqtt.*.{forward_mountpoint,receive_mountpoint}",
    # Whom the node sends events to, not what a client gets: see test_rules.py.
    "web.hook.ssl.*",
    # These need a gRPC server, and are tested in test_exhook_faults.py.
    "exhook.server.*.ssl.*",
    # This needs one too, and is tested in test_exhook_meanings.py.
    "exhook.v1_anonymous_result",
    # Needs a token with an empty attribute, and is tested in test_client_attributes.py.
    "zone.*.mountpoint_allow_empty",
    # These need the files of EMQX 5, and are tested in test_pins.py.
    "migration.{emqx_multi_tenancy,implied_tls_listeners,disabled_listeners}",
    # Needs a precondition, and is tested in test_changed_backends.py.
    "zone.*.auth_alias",
    # These need an identity provider, and are tested in test_sso.py.
    "dashboard.sso.oidc.{secret,cacertfile}",
    # Refuses a change rather than a client, and is tested in test_change_effects.py.
    "acl_require_rules",
    # Only raises an alarm.
    "os_mon.certificate_warning",
]

RULES = '{deny, all, pubsub, ["secret/#"]}.\n{allow, all, subscribe, ["#"]}.\n'
PSK = "0123456789abcdef"
AES128, AES256 = "ECDHE-ECDSA-AES128-GCM-SHA256", "ECDHE-ECDSA-AES256-GCM-SHA384"
WILL = Message("secret/will", "x", 0, False, False)


def matching(patterns, keys):
    """`*` stands for one level."""
    plain = "|".join(re.escape(key) for pattern in patterns for key in expand(pattern))
    return {key for key in keys if re.fullmatch(plain.replace(r"\*", "[^.]+"), key)}


def jwt(algorithm="HS256", **claims):
    def encoded(data):
        return base64.urlsafe_b64encode(data).rstrip(b"=").decode()

    text = ".".join(encoded(json.dumps(part).encode()) for part in ({"alg": algorithm}, claims))
    return f"{text}.{encoded(hmac.digest(b'jwt-key', text.encode(), 'sha256'))}"


class Endpoint:
    """One listener of a node, with the probes. Each probe returns what a client sees."""

    def __init__(self, test, node, key="listener.tcp.external"):
        self.test, self.node, self.key = test, node, key
        self.kind = key.split(".")[-1] if "listener.http" in key else key.split(".")[1]
        self.name = key.replace(".", "-")

    def open(self, cert=None, proxy=b"", headers=()):
        if self.kind == "unix":
            connection = socket.socket(socket.AF_UNIX)
            connection.connect(self.node.settings[self.key])
            return connection
        connection = self.node.host.connect("127.0.0.1", self.node.ports[self.key], timeout=PATIENCE)
        connection.sendall(proxy)
        if self.kind in ("ssl", "wss", "https"):
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
            context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
            if cert:
                context.load_cert_chain(*self.test.certs[cert])
            connection = context.wrap_socket(connection)
        if self.kind in ("ws", "wss"):
            connection = WebSocket(connection)
            if connection.shake_hands(headers=headers)[0] != 101:
                connection.close()
                raise ConnectionError("no upgrade")
        return connection

    def client(self, client_id=None, transport=None, **options):
        client = Client(self.open(**transport or {}), client_id or self.name, 5, timeout=PATIENCE)
        self.test.scene.clients.append(client)
        client.start_connect(**options)
        client.code = client.wait_connack()
        return client

    def connack(self, client_id=None, **options):
        transport = {name: options.pop(name) for name in ("cert", "proxy", "headers") if name in options}
        try:
            return self.client(client_id, transport, **options).code
        except (OSError, MqttError, IndexError):
            return CLOSED

    def publish(self, topic, client=None, **options):
        try:
            code = (client or self.client(**options)).puback_code(topic, "x")
            return code if code >= 0x80 else OK
        except (OSError, MqttError):
            return CLOSED

    def publish_after_expiry(self):
        end = time.time() + 2
        client = self.client(username="j", password=jwt(exp=end))
        time.sleep(max(0, end + 0.1 - time.time()))
        return self.publish("t", client) if client.code == OK else "not connected"

    def publish_during_outage(self):
        client = self.client(username="bob")
        self.publish("t", client)
        time.sleep(0.01)
        with unittest.mock.patch.object(self.test, "failing", True):
            return self.publish("t", client)

    def subscribe(self, topic):
        return self.client().try_subscribe(topic)[0]

    def topic_seen_by_others(self):
        observer = self.node.client("observer", version=5)
        observer.subscribe(self.name, f"+/{self.name}")
        self.client().publish(self.name, "x", qos=1)
        return observer.receive().topic.replace(self.name, "t")

    def known_as(self, field, **transport):
        """A field of the event that announces the client."""
        observer = self.node.client("observer", version=5)
        observer.subscribe("$SYS/brokers/+/clients/+/connected")
        self.client("claimed", transport, username="claimed", keepalive=4321)
        while (event := json.loads(observer.receive().payload))["keepalive"] != 4321:
            pass
        return event[field]

    def handshake(self, pattern, *words):
        """What `openssl s_client` prints for `pattern`."""
        command = ["openssl", "s_client", "-connect", f"127.0.0.1:{self.node.ports[self.key]}", *words]
        found = re.search(pattern, self.node.host.run(command, check=False, errors="replace").stdout)
        return found and found[1]

    def cipher(self, *words):
        return self.handshake(r"Cipher is ([\w-]+)", "-tls1_2", *words)

    def psk_cipher(self):
        return self.cipher("-cipher", "PSK", "-psk_identity", "thing", "-psk", PSK)

    def accepts_psk(self):
        return bool(self.handshake("(Reused), ", "-psk_identity", "thing", "-psk", PSK))

    def subject(self, host):
        return self.handshake(r"subject=CN ?= ?(\w+)", "-servername", host)

    def flaps(self):
        for _ in range(3):
            self.client().disconnect()
        with contextlib.suppress(Failed):
            return eventually(lambda: self.connack() or None, "a ban", 1)
        return OK

    def keeps_session_of_other_user(self):
        lasting = {"clean": False, "properties": {"session_expiry": 60}}
        self.client(username="north", **lasting).subscribe("t")
        self.client(username="south", **lasting)
        return f"{self.name} -> north/t" in self.node.subscriptions()

    def http(self, path="/api/v4/nodes", login="admin:public", body=None, host="localhost", **transport):
        if self.key not in self.node.ports:
            return CLOSED
        headers = {"Host": host}
        if login:
            headers["Authorization"] = f"Basic {base64.b64encode(login.encode()).decode()}" if ":" in login else login
        try:
            with contextlib.closing(http.client.HTTPConnection(host)) as connection:
                connection.sock = self.open(**transport)
                connection.request("POST" if body else "GET", path, body and json.dumps(body), headers)
                answer = connection.getresponse()
                self.body = answer.read().decode()
                return answer.status
        except (OSError, http.client.HTTPException):
            return CLOSED

    def logs_in(self, username, password):
        self.http("/api/v4/auth", None, {"username": username, "password": password})
        return "token" in self.body

    def status_after_a_second(self):
        self.logs_in("admin", "own-password-1")
        token = json.loads(self.body)["data"]["token"]
        time.sleep(1.2)
        return self.http(login=f"Bearer {token}")

    def sent_to_service(self):
        """Method, a parameter and a header of each request that a client causes."""
        self.test.service.requests.clear()
        self.publish("t", username="bob", password="pw")
        # The nodes of other rows may be fetching their JWKS.
        caused = [one for one in self.test.service.requests if one.path != "/keys"]
        return [(one.method, "only" in one.params, one.headers["x"]) for one in caused]

    def after_change(self, act):
        """What `act` sees after the service has changed its mind."""
        act(self)
        time.sleep(0.01)
        with unittest.mock.patch.object(self.test, "inverted", True):
            return act(self)


def proxy_header(common_name):
    """PROXY version 2 from 10.9.9.9, with a verified client certificate."""
    tls = b"\x07\0\0\0\0\x22" + len(common_name).to_bytes(2, "big") + common_name
    body = bytes([10, 9, 9, 9, 127, 0, 0, 1, 0, 9, 0, 9, 0x20]) + len(tls).to_bytes(2, "big") + tls
    return b"\r\n\r\n\0\r\nQUIT\n\x21\x11" + len(body).to_bytes(2, "big") + body


# Values in braces are files that the test makes.
VERIFY = {"verify": "verify_peer", "cacertfile": "{ca}"}
SNI = {"sni.1.certfile": "{other_cert}", "sni.1.keyfile": "{other_key}"}
PROXIED = {"proxy_protocol": "on"}
ORIGINS = {"check_origin_enable": "true", "check_origins": "https://a.example"}
FROM_B = ["Origin: https://b.example"]


def tls_rows(prefix, probe, accepted):
    """The keys that all TLS listeners have; probe(endpoint, cert=...) gives `accepted` for a client that gets in."""
    other = {"certfile": "{other_cert}", "keyfile": "{other_locked_key}", "key_password": "unlock"}
    return [
        Row(f"{prefix}.{{certfile,keyfile,key_password}}", other, lambda e: e.subject("x"), "server", "other"),
        Row(f"{prefix}.verify", "verify_peer", lambda e: probe(e, cert="foreign"), accepted, CLOSED,
            {"cacertfile": "{ca}"}),
        Row(f"{prefix}.cacertfile", "{foreign_ca}", lambda e: probe(e, cert="foreign"), CLOSED, accepted, VERIFY),
        Row(f"{prefix}.fail_if_no_peer_cert", "true", probe, accepted, CLOSED, VERIFY),
        Row(f"{prefix}.depth", "0", lambda e: probe(e, cert="chained"), accepted, CLOSED, VERIFY),
        Row(f"{prefix}.tls_versions", "tlsv1.3", Endpoint.cipher, AES256, None),
        Row(f"{prefix}.ciphers", AES128, Endpoint.cipher, AES256, AES128),
        Row(f"{prefix}.honor_cipher_order", "off", lambda e: e.cipher("-cipher", f"{AES128}:{AES256}"), AES256, AES128),
        Row(f"{prefix}.reuse_sessions", "off", lambda e: e.handshake("(session ticket)", "-tls1_2"),
            "session ticket", None),
    ]


def access_rows(prefix):
    """The keys that exist both for a zone and for the node."""
    return [
        Row(f"{prefix}allow_anonymous", "false", Endpoint.connack, OK, DENIED),
        Row(f"{prefix}acl_nomatch", "deny", lambda e: e.publish("t"), OK, DENIED),
        Row(f"{prefix}acl_deny_action", "disconnect", lambda e: e.publish("secret/t"), DENIED, CLOSED),
        Row(f"{prefix}acl_deny_will_action", "ignore", lambda e: e.connack(will=WILL), DENIED, OK),
        Row(f"{prefix}acl_filter_delivery", "on", lambda e: e.subscribe("secret/t"), DENIED, OK),
        Row(f"{prefix}auth_order", "-mnesia", lambda e: e.connack(username="ann", password="x"), BAD_PASSWORD, OK),
        Row(f"{prefix}acl_order", "-jwt", lambda e: e.publish("t", username="j", password=jwt(acl={})), DENIED, OK),
    ]


TLS = "listener.{ssl,wss}.*"
LISTENER_ROWS = [
    *access_rows("zone.*."),
    Row("zone.*.enable_acl", "off", lambda e: e.publish("secret/t"), DENIED, OK),
    Row("zone.*.strict_anonymous", "on", lambda e: e.connack(username="eve"), OK, DENIED),
    Row("zone.*.require_cert_auth", "on", lambda e: e.connack(username="ann", password="pw"), OK, DENIED),
    Row("zone.*.enable_ban", "off", lambda e: e.connack("outlaw"), BANNED, OK),
    Row("zone.*.enable_flapping_detect", "on", Endpoint.flaps, OK, BANNED),
    Row("zone.*.bypass_auth_plugins", "true", lambda e: e.connack(username="ann", password="x"), BAD_PASSWORD, OK),
    Row("zone.*.use_username_as_clientid", "true", lambda e: e.connack(username="outlaw"), OK, BANNED),
    Row("zone.*.mountpoint", "m/", Endpoint.topic_seen_by_others, "t", "m/t"),
    Row("zone.*.mountpoint_allow_slash", "on", lambda e: e.connack("a/b"), BAD_ID, OK, {"mountpoint": "%c/"}),
    Row("zone.*.reauthorize_sessions", "off", Endpoint.keeps_session_of_other_user, False, True, {"mountpoint": "%u/"}),
    Row("listener.{tcp,ssl,ws,wss,unix}.*.zone", "closed", Endpoint.connack, OK, DENIED),
    Row("listener.{tcp,ssl,ws,wss,unix}.*.mountpoint", "m/", Endpoint.topic_seen_by_others, "t", "m/t"),
    Row("listener.unix.*.mode", "0600", lambda e: os.stat(e.node.settings[e.key]).st_mode & 0o777, 0o660, 0o600),
    Row("listener.{tcp,ssl,ws,wss}.*.access.*", "deny 127.0.0.0/8", Endpoint.connack, OK, CLOSED),
    Row("listener.{tcp,ssl,ws,wss}.*.proxy_protocol", "on", Endpoint.connack, OK, CLOSED),
    *(
        row
        for field in ("username", "clientid")
        for row in (
            Row(f"listener.{{tcp,ws}}.*.peer_cert_as_{field}", "cn",
                lambda e, field=field: e.known_as(field, proxy=proxy_header(b"device")), "claimed", "device", PROXIED),
            Row(f"{TLS}.peer_cert_as_{field}", "cn",
                lambda e, field=field: e.known_as(field, cert="device"), "claimed", "device", VERIFY),
        )
    ),
    *tls_rows(TLS, Endpoint.connack, OK),
    Row(f"{TLS}.crlfile", "{crl}", lambda e: e.connack(cert="device"), OK, CLOSED, VERIFY),
    Row(f"{TLS}.crl_check", "chain", lambda e: e.connack(cert="chained"), OK, CLOSED,
        VERIFY | {"crlfile": "{sub_crl}"}),
    Row(f"{TLS}.sni.*.ocspfile", "{other_ocsp}",
        lambda e: e.handshake("Cert Status: (good)", "-status", "-servername", "other.example"), None, "good", SNI),
    Row(f"{TLS}.psk_file", "{psk}", Endpoint.accepts_psk, False, True),
    Row(f"{TLS}.psk_keys", "text", Endpoint.accepts_psk, True, False, {"psk_file": "{psk}"}),
    Row(f"{TLS}.psk_ciphers", "PSK-AES128-GCM-SHA256", lambda e: e.psk_cipher() == "PSK-AES128-GCM-SHA256", False, True,
        {"psk_file": "{psk}"}),
    Row(f"{TLS}.alpn", "own", lambda e: e.handshake(r"ALPN protocol: (\S+)", "-alpn", "own"), None, "own"),
    Row(f"{TLS}.sni.*.{{certfile,keyfile,key_password}}",
        SNI | {"sni.1.keyfile": "{other_locked_key}", "sni.1.key_password": "unlock"},
        lambda e: e.subject("other.example"), "server", "other"),
    Row(f"{TLS}.sni.*.hostname", "alias.example", lambda e: e.subject("alias.example"), "server", "other", SNI),
    Row("listener.{ws,wss}.*.check_origin_enable", "true", lambda e: e.connack(headers=FROM_B), OK, CLOSED),
    Row("listener.{ws,wss}.*.check_origins", "https://b.example", lambda e: e.connack(headers=FROM_B), CLOSED, OK,
        ORIGINS),
    Row("listener.{ws,wss}.*.allow_origin_absence", "false", Endpoint.connack, OK, CLOSED, ORIGINS),
    Row("listener.{ws,wss}.*.proxy_address_header", "x-real-ip",
        lambda e: e.known_as("ipaddress", headers=["X-Real-IP: 10.9.9.9"]), "127.0.0.1", "10.9.9.9"),
]

HTTP = {f"auth.http.{name}.url": f"{{service}}/{name}" for name in ("auth_req", "super_req", "acl_req")}
LOGIN = {"auth.http.auth_req.url": "{service}/auth_req"}
TOPICS = {"auth.http.acl_req.url": "{service}/acl_req"}
CLAIM = {"auth.jwt.verify_claims.sub": "%u"}


def as_user(name):
    return lambda e: e.connack(username=name, password="pw")


def with_token(**claims):
    return lambda e: e.connack(username="j", password=jwt(**claims))


def acl_copy(rules):
    return "base64:" + base64.b64encode(f"/missing\n{rules}".encode()).decode()


def outcome_of_revocation(endpoint):
    endpoint.node.client("revoked").subscribe("revoked")
    endpoint.node.ctl("acl", "add", "clientid", "revoked", "revoked", "sub", "deny")
    endpoint.node.wait_text("no longer allows")
    return re.search(r"(This node has|Removed) \d+ connected", endpoint.node.log())[1]


def publishes_after_change(endpoint):
    return endpoint.after_change(lambda e: e.publish("t", username="bob"))


NODE_ROWS = [
    *access_rows(""),
    Row("enable_acl_file", "off", lambda e: e.publish("secret/t"), DENIED, OK),
    Row("cluster.acl_copy", acl_copy("{allow, all}."), lambda e: e.publish("t"), DENIED, OK,
        {"acl_file": "/missing", "cluster.acl_copy": acl_copy("{deny, all}.")}),
    Row("acl_strict_patterns", "on", lambda e: e.publish("a/b", username="a/b"), OK, DENIED,
        {"acl_file": "/missing", "cluster.acl_copy": acl_copy("pattern %u")}),
    Row("auth.bind_sessions", "on", lambda e: e.client("bound", username="bob") and e.connack("bound"), OK, DENIED),
    Row("auth.protect_usernames", "on", lambda e: e.connack("meter", username="ann", password="own"), OK, BAD_PASSWORD,
        {"auth.client.1.clientid": "meter", "auth.client.1.password": "own"}),
    Row("auth.revocation", "enforce", outcome_of_revocation, "This node has", "Removed"),
    *(row for key in ("enable", "precondition") for row in (
        Row(f"auth.http.{key}", "false", as_user("unwanted"), DENIED, OK, LOGIN),
        Row(f"auth.jwt.{key}", "false", with_token(exp=1), DENIED, OK))),
    Row("auth.mnesia.precondition", "false", Endpoint.connack, BAD_PASSWORD, OK,
        {"auth.mnesia.require_password": "on"}),
    Row("acl_file", "/dev/null", lambda e: e.publish("secret/t"), DENIED, OK),
    Row("auth.user.*.{username,password}", {"auth.user.2.username": "eve", "auth.user.2.password": "x"},
        as_user("eve"), OK, BAD_PASSWORD),
    Row("auth.client.*.{clientid,password}", {"auth.client.1.clientid": "c", "auth.client.1.password": "x"},
        lambda e: e.connack("c", username="u", password="pw"), OK, BAD_PASSWORD),
    Row("flapping_detect_policy", "1000, 1m, 5m", Endpoint.flaps, BANNED, OK,
        {"zone.external.enable_flapping_detect": "on"}),
    Row("auth.jwt.secret", "another", with_token(), OK, DENIED),
    Row("auth.jwt.from", "username", with_token(exp=1), DENIED, OK),
    Row("auth.jwt.leeway", "1h", lambda e: with_token(nbf=time.time() + 1800)(e), DENIED, OK),
    Row("auth.jwt.acl_claim_name", "own", lambda e: e.publish("t", username="j", password=jwt(own={})), OK, DENIED),
    Row("auth.jwt.disconnect_after_expire", "off", Endpoint.publish_after_expiry, CLOSED, DENIED),
    Row("auth.jwt.verify_claims.*", CLAIM, with_token(sub="bob"), OK, DENIED),
    Row("auth.jwt.verify_claims", "off", with_token(sub="bob"), DENIED, OK, CLAIM),
    Row("auth.http.auth_req.url", LOGIN, as_user("unwanted"), OK, DENIED),
    Row("auth.http.acl_req.url", TOPICS, lambda e: e.publish("t", username="unwanted"), OK, DENIED),
    Row("auth.http.super_req.url",
        "{service}/super_req", lambda e: e.publish("secret/t", username="chief", password="pw"),
        DENIED, OK, LOGIN),
    Row("auth.http.on_error", "ignore", as_user("failing"), UNAVAILABLE, OK, LOGIN),
    Row("auth.cache.max_entries", "0", lambda e: e.after_change(as_user("cached")), OK, DENIED, LOGIN),
    Row("auth.cache.ttl", "0", lambda e: e.after_change(as_user("bob")), OK, DENIED, LOGIN),
    Row("auth.cache.negative_ttl", "0", lambda e: e.after_change(as_user("unwanted")), DENIED, OK,
        LOGIN | {"auth.cache.negative_ttl": "1m"}),
    Row("enable_acl_cache", "off", publishes_after_change, OK, DENIED, TOPICS),
    Row("acl_cache_ttl", "1ms", publishes_after_change, OK, DENIED, TOPICS),
    Row("auth.stale_max", "0", Endpoint.publish_during_outage, OK, CLOSED, TOPICS | {"acl_cache_ttl": "1ms"}),
    Row("auth.jwt.on_error", "ignore", lambda e: e.connack(username="j", password=jwt("RS256")), UNAVAILABLE, OK,
        {"auth.jwt.jwks": "{service}/keys"}),
    Row("auth.http.{auth_req,super_req,acl_req}.{method,params,headers.*}",
        {f"auth.http.{name}_req.{key}": value for name in ("auth", "super", "acl")
         for key, value in (("method", "get"), ("params", "only=%u"), ("headers.x", "y"))},
        Endpoint.sent_to_service, [("POST", False, None)] * 3, [("GET", True, "y")] * 3, HTTP),
]

OWN_PASSWORD = {"dashboard.default_user.password": "own-password-1"}
API_ROWS = [
    Row("management.default_application.id", "robot", Endpoint.http, 200, 401, OWN_PASSWORD),
    Row("management.default_application.secret", "own-secret", Endpoint.http, 200, 401, OWN_PASSWORD),
    Row("management.default_application.secret_file", "api-secret", Endpoint.http, 200, 401, OWN_PASSWORD),
    Row("dashboard.default_user.login", "chief", lambda e: e.logs_in("admin", "own-password-1"), True, False,
        OWN_PASSWORD),
    Row("dashboard.default_user.password", "own-password-1", lambda e: e.logs_in("admin", "public"), True, False),
    Row("dashboard.token_lifetime", "1s", Endpoint.status_after_a_second, 200, 401, OWN_PASSWORD),
    Row("dashboard.hosts", "mqtt.example", lambda e: e.http(login="admin:own", host="mqtt.example"), 403, 200,
        {"management.default_application.secret": "own"}),
    Row("prometheus.auth", "on", lambda e: e.http("/metrics", None), 200, 401),
]
HTTPS_ROWS = tls_rows("{dashboard,management}.listener.https", Endpoint.http, 200)


def issue_through(intermediate, root):
    """A client's certificate chain and key, after `root` has signed the intermediate authority."""
    extensions = root.write("ca.ext", "basicConstraints=critical,CA:TRUE\n")
    signed = root.directory / "intermediate.pem"
    root.openssl(
        *("x509", "-in", intermediate.cert, "-CA", root.cert, "-CAkey", root.directory / "ca.key"),
        *("-clrext", "-extfile", extensions, "-out", signed),
    )
    cert, key = intermediate.issue("device")
    return intermediate.write("chain.pem", cert.read_text() + signed.read_text()), key


class Completeness(unittest.TestCase):
    def test_every_security_key_has_a_row_or_a_reason(self):
        program = os.environ.get("MESHMQ_CONFIG_KEYS", BIN / "config_keys")
        table = subprocess.run([program], capture_output=True, text=True, check=True).stdout
        schema = {key for pattern in re.findall(r"^\| `(.*?)` \|", table, re.MULTILINE) for key in expand(pattern)}
        tables = LISTENER_ROWS, NODE_ROWS, API_ROWS, HTTPS_ROWS, *backends.TABLES, *cluster.TABLES, *logins.TABLES
        rows = {key for table in tables for row in table for key in expand(row.keys)}
        self.assertEqual(rows - schema, set(), "rows for keys that do not exist")
        missing = {key for key in schema - rows if SECURITY.search(key)}
        missing -= matching(NO_EFFECT_ON_RIGHTS, missing)
        self.assertEqual(sorted(missing), [], "add a row for each of these keys")


class Keys(BackendTest):
    inverted = failing = False

    def answer(self, request):
        name = request.params.get("username")
        if self.failing or name == "failing" or request.path == "/keys":
            return 503, ""
        allowed = name == "chief" if request.path == "/super_req" else (name != "unwanted") != self.inverted
        if request.path == "/acl_req" and request.params.get("topic") == "secret/t":
            return 200, "ignore"
        return 200, {"result": "allow" if allowed else "deny"}

    def setUp(self):
        super().setUp()
        ca, foreign = (Authority(self.scene.directory / name, name) for name in ("ca", "foreign"))
        self.certs = {name: ca.issue(name, f"DNS:{name}.example") for name in ("server", "other", "device")}
        self.certs["foreign"] = foreign.issue("device")
        sub = Authority(self.scene.directory / "sub", "sub")
        self.certs["chained"] = issue_through(sub, ca)
        locked = ca.directory / "locked.key"
        ca.openssl("pkey", "-in", self.certs["other"][1], "-aes128", "-passout", "pass:unlock", "-out", locked)
        self.files = {
            "sub_crl": sub.revocations(), "other_ocsp": ca.ocsp_response(self.certs["other"][0]),
            "ca": ca.cert, "foreign_ca": foreign.cert, "crl": ca.revocations(self.certs["device"][0]),
            "other_cert": self.certs["other"][0], "other_key": self.certs["other"][1], "other_locked_key": locked,
            "psk": ca.write("psk.txt", f"thing:{PSK}\n"), "service": self.url,
        }
        self.identity = dict(zip(("certfile", "keyfile"), self.certs["server"]))
        self.common = {
            "listener.tcp.external": "0.0.0.0:0", "dashboard.listener.http": "127.0.0.1:0", "node.workers": 1,
            "acl_file": ca.write("acl.conf", RULES), "auth.jwt.secret": "jwt-key",
            "flapping_detect_policy": "3, 1m, 5m",
            "auth.user.1.username": "ann", "auth.user.1.password": "pw",
        }

    def node_with(self, settings):
        settings = {key: str(value).format(**self.files) for key, value in (self.common | settings).items()}
        return self.scene.node(settings=settings).start()

    def test_of_listeners_and_zones(self):
        settings, cases = {"zone.closed.allow_anonymous": "false"}, []
        for row in LISTENER_ROWS:
            for prefix in sorted({key.split(".*.")[0] for key in expand(row.keys)}):
                for options, expected in both_cases(row, row.keys.split(".*.", 1)[1].replace("*", "1")):
                    name, kind = f"n{len(cases)}", "tcp" if prefix == "zone" else prefix.split(".")[1]
                    listener = f"listener.{kind}.{name}"
                    settings[listener] = self.scene.directory / name if kind == "unix" else "127.0.0.1:0"
                    if prefix == "zone":
                        settings[f"{listener}.zone"] = name
                    defaults = self.identity if kind in ("ssl", "wss") else {}
                    settings |= {f"{prefix}.{name}.{key}": value for key, value in (defaults | options).items()}
                    cases.append((listener, row, options, expected))
        node = self.node_with(settings)
        node.ctl("banned", "add", "clientid", "outlaw")
        for listener, row, options, expected in cases:
            with self.subTest(row.keys, listener=listener, options=options):
                self.assertEqual(row.probe(Endpoint(self, node, listener)), expected)

    def check_nodes(self, rows, listeners, key_of):
        """Rows with the same base share the node without their value."""
        nodes = {}
        for row in rows:
            for options, expected in both_cases(row, key_of(row)):
                if (known := repr(options)) not in nodes:
                    nodes[known] = self.node_with(self.expanded(options, listeners))
                for listener in listeners:
                    with self.subTest(row.keys, listener=listener, options=options):
                        self.assertEqual(row.probe(Endpoint(self, nodes[known], listener)), expected)
            nodes.pop(known).stop()

    def expanded(self, options, listeners):
        if not listeners[0].endswith("https"):
            return options
        below = {f"{one}.{key}": value for one in listeners for key, value in (self.identity | options).items()}
        return dict.fromkeys(listeners, "127.0.0.1:0") | below

    def test_of_the_node(self):
        self.check_nodes(NODE_ROWS, ["listener.tcp.external"], lambda row: row.keys)

    def test_of_the_api(self):
        self.check_nodes(API_ROWS, ["dashboard.listener.http"], lambda row: row.keys)

    def test_of_the_api_over_tls(self):
        listeners = expand("{dashboard,management}.listener.https")
        self.check_nodes(HTTPS_ROWS, listeners, lambda row: row.keys.split(".")[-1])


if __name__ == "__main__":
    main()
