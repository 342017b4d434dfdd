"""Every key that protects the cluster decides whether a new node becomes a member, or starts (key_rows.py)."""

import contextlib

from harness import COOKIE, SceneTest, eventually, main
from support.health import local
from support.key_rows import Row, below, check_rows
from pki import Authority
from test_discovery import WithEtcd
from test_dist_tls import TlsScene
from test_k8s import WithApiServer

MEMBER = "member"


def joins(member):
    """Probe: `cluster join` with the test's node of this name."""

    def probe(test):
        done = local(test.newcomer, "meshmq_ctl", "cluster", "join", test.members[member].name)
        said = done.stdout + done.stderr
        return MEMBER if done.returncode == 0 or "already_in_cluster" in said else refusal(said)

    return probe


def discovers(test):
    def outcome():
        said = local(test.newcomer, "meshmq_ctl", "cluster", "discovery").stdout
        return MEMBER if f"found {test.member.name}: member" in said else "error" in said and refusal(said)

    return eventually(outcome, "discovery succeeds or fails")


def refusal(text):
    """The kind of a failure, so that no other mistake passes for it."""
    kinds = "cookie refused", "unknown CA", "certificate verify failed", "HTTP 400", "HTTP 401", "TLS"
    return next((kind for kind in kinds if kind in text), text)


OTHER_COOKIE = {"node.cookie": "another"}
TLS = {"cluster.proto_dist": "inet_tls", "node.ssl_dist_optfile": "{trusted}"}
LINKS = [
    Row("node.cookie", COOKIE, joins("plain"), "cookie refused", MEMBER, OTHER_COOKIE),
    Row("node.previous_cookie", COOKIE, joins("plain"), "cookie refused", MEMBER, OTHER_COOKIE),
    Row("cluster.proto_dist", "inet_tls", joins("tls"), "TLS", MEMBER, TLS | {"cluster.proto_dist": None}),
    Row("node.ssl_dist_optfile", "{foreign}", joins("tls"), MEMBER, "unknown CA", TLS),
    Row("cluster.allow_plaintext", "on", joins("plain"), "TLS", MEMBER, TLS),
]

LOGIN = {"user": "root", "password": "secret"}
ETCD_LOGIN = below("cluster.etcd.", [
    Row("user", "nobody", discovers, MEMBER, "HTTP 400", LOGIN),
    Row("password", "guessed", discovers, MEMBER, "HTTP 400", LOGIN),
])
CLIENT_CERT = {"ssl.certfile": "{cert}", "ssl.keyfile": "{key}"}
ETCD_TLS = below("cluster.etcd.", [
    Row("ssl.cacertfile", "{ca}", discovers, "certificate verify failed", MEMBER, CLIENT_CERT),
    # In TLS 1.3 the refusal of a client arrives as an alert or as a reset.
    Row("ssl.{certfile,keyfile}", CLIENT_CERT, lambda test: discovers(test) == MEMBER, False, True,
        {"ssl.cacertfile": "{ca}"}),
])
KUBERNETES = below("cluster.k8s.", [
    Row("token_file", "{other_token}", discovers, MEMBER, "HTTP 401"),
    Row("cacertfile", "{other_ca}", discovers, MEMBER, "certificate verify failed"),
])


def starts(node):
    eventually(lambda: node.read_ports() or not node.running, "the node starts or ends")
    return node.running


START = [Row("migration.unsupported_emqx_settings", "ignore", starts, False, True)]
TABLES = LINKS, ETCD_LOGIN, ETCD_TLS, KUBERNETES, START


class WithNewcomer:
    def check(self, rows, common, words=None, host=None):
        self.host = host or self.scene.host()
        check_rows(self, rows, {"node.workers": 1, "cluster.start_wait": "1s"} | common, words, self.running)

    @contextlib.contextmanager
    def running(self, settings):
        name = f"newcomer{len(self.scene.nodes)}@{self.host.address}"
        self.newcomer = self.scene.node(self.host, name, settings=settings).start()
        try:
            yield self
        finally:
            local(self.newcomer, "meshmq_ctl", "cluster", "leave")
            self.newcomer.stop()


class Links(WithNewcomer, TlsScene):
    def test_keys(self):
        self.members = {"plain": self.scene.node().start(), "tls": self.tls_node().start()}
        host, foreign = self.scene.host(), Authority(self.scene.directory / "foreign", "Foreign")
        signers = {"trusted": self.authority, "foreign": foreign}
        files = {name: self.certified(name, f"IP:{host.address}", authority=one) for name, one in signers.items()}
        self.check(LINKS, {}, files, host)


class Etcd(WithNewcomer, WithEtcd):
    def start_member(self, url, keys):
        common = {"cluster.discovery": "etcd", "cluster.etcd.server": url, "cluster.discovery_interval": "1s"}
        own = {f"cluster.etcd.{key}": value for key, value in keys.items()}
        self.member = self.scene.node(settings=common | own).start()
        eventually(lambda: "error" not in self.member.ctl("cluster", "discovery").out, "etcd serves")
        return common

    def test_login(self):
        server = self.scene.host()
        self.etcd(server, "etcd")
        self.require_login(server)
        self.check(ETCD_LOGIN, self.start_member(f"http://{server.address}:2379", LOGIN))

    def test_tls(self):
        server, authority = self.scene.host(), Authority(self.scene.directory / "ca")
        cert, key = authority.issue("etcd", f"IP:{server.address}")
        options = "--cert-file", cert, "--key-file", key, "--trusted-ca-file", authority.cert, "--client-cert-auth"
        self.etcd(server, "etcd", "https", *options)
        files = {"ca": authority.cert, **dict(zip(("cert", "key"), authority.issue("node")))}
        keys = {"ssl.cacertfile": files["ca"], "ssl.certfile": files["cert"], "ssl.keyfile": files["key"]}
        self.check(ETCD_TLS, self.start_member(f"https://{server.address}:2379", keys), files)


class Kubernetes(WithNewcomer, WithApiServer):
    def test_keys(self):
        self.member = self.node(**{"cluster.k8s.app_name": "meshmq"})
        self.control(pods=self.pods([self.member]))
        self.start_api()
        eventually(lambda: self.server.connect(self.server.address, 6443).close() is None, "the API server listens")
        other = Authority(self.scene.directory / "other", "Other")
        files = {"other_ca": other.cert, "other_token": other.write("token", "guessed")}
        self.check(KUBERNETES, self.member.start().settings, files)


class Start(SceneTest):
    def test_keys(self):
        def launched(settings):
            kerberos = {"EMQX_AUTHENTICATION__1__MECHANISM": "gssapi", "EMQX_AUTHENTICATION__1__BACKEND": "kerberos"}
            return contextlib.nullcontext(self.scene.node(settings=settings, environment=kerberos).launch())

        check_rows(self, START, {}, {}, launched)


if __name__ == "__main__":
    main()
