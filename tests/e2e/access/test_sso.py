"""Single sign-on without a browser: tickets, changed settings, a slow provider, and EMQX's configuration."""

import re
import select
import signal

from harness import PATIENCE, eventually, eventually_equal, main
from pki import Authority
from rest_api import Api
from support.browser_steps import PASSWORD
from support.emqx5_deployment import DeploymentTest
from support.oidc import CALLBACK, DASHBOARD, ISSUER, PAGE, PREFIX, ROOT, SECRET, OidcTest, set_oidc
from upgrades.test_pins import written_by

START, TOKEN = "/api/v5/sso/login/oidc", "/api/v5/sso/oidc/token"


def cookie_of(answer):
    return {"Cookie": answer.headers["Set-Cookie"].split(";")[0]}


class Logins(OidcTest):
    trust = ()

    def start(self, **changes):
        (self.node,) = self.start_nodes(1, **changes)
        self.api = Api(self.node, secret=PASSWORD)

    def ask(self, method, target, headers=None):
        return self.api.raw(method, target, headers=headers, credentials=False)

    def callback(self, user):
        started = self.ask("POST", START)
        address, jar = started.json["url"], self.scene.directory / "cookies"
        jar.write_text("")
        while not address.startswith(DASHBOARD):
            address += f"?user={user}" if "/interaction/" in address else ""
            curl = ["curl", "-sS", *self.trust, "-b", jar, "-c", jar, "-o", "/dev/null", "-w", "%{redirect_url}"]
            address = self.host.run([*curl, address]).stdout
        return self.ask("GET", address.removeprefix(DASHBOARD) + "&session_state=x", cookie_of(started))

    def log_in(self):
        return self.ask("POST", TOKEN, cookie_of(self.callback("ann"))).json

    def status_of(self, token):
        return self.ask("GET", "/api/v5/banned", {"Authorization": f"Bearer {token}"}).status

    def test_tickets_tokens_and_the_expressions_of_the_manual(self):
        self.start_provider()
        self.start()
        ticket = cookie_of(self.callback("ann"))
        self.assertEqual(self.status_of(ticket["Cookie"].split("=")[1]), 401)
        self.assertEqual(self.ask("POST", TOKEN, ticket | {"Origin": ISSUER}).status, 403)
        token = self.ask("POST", TOKEN, ticket).json["token"]
        for used in ticket, {"Cookie": f"meshmq_sso={token}"}:
            self.assertEqual(self.ask("POST", TOKEN, used).status, 401)
        self.node.stop()
        self.node.start()
        self.assertEqual(self.status_of(token), 200)

        set_oidc(self.node, enable="false")
        self.assertEqual(self.ask("POST", START).status, 501)
        self.assertEqual(self.ask("GET", "/login_methods.json").json, {"oidc": False})
        set_oidc(self.node, enable="true")
        self.assertEqual(self.status_of(token), 401)

        roles = []
        for expression in re.findall(r"^\| `(.*)` \|", PAGE.split("## ")[2], re.MULTILINE):
            set_oidc(self.node, role_expr=expression)
            roles.append(self.log_in()["role"])
        self.assertEqual(roles, ["viewer", "viewer", "administrator", "administrator"])
        self.assertIn("SSO_DENIED", self.callback("cancel").headers["Location"])
        self.node.wait_text("access_denied 'not now'")

        token = self.log_in()["token"]
        for enable in "false", "true":
            self.node.stop()
            self.node.settings |= {PREFIX + "enable": enable, "dashboard.token_lifetime": "1s"}
            self.node.start()
            self.assertEqual(self.status_of(token), 401)
        token = self.log_in()["token"]
        eventually_equal(lambda: self.status_of(token), 401, "the token expires")

    def test_https_and_mistakes(self):
        authority = Authority(self.scene.directory / "ca")
        cert, key = authority.issue("provider", "IP:127.0.0.2")
        self.trust = "--cacert", authority.cert
        self.start_provider(cert=cert, key=key)
        self.start(issuer=ISSUER.replace("http", "https") + "/", secret="mistyped")
        self.assertEqual(self.ask("POST", START).status, 503)
        self.node.wait_log("Single sign-on .* discovery: .*certificate")
        self.assertIn("HTTPS is required", str(set_oidc(self.node, code=1, issuer="http://id.invalid")))
        self.assertIn("missing.pem", str(set_oidc(self.node, code=1, cacertfile="missing.pem")))
        set_oidc(self.node, cacertfile=authority.cert)
        self.assertIn("SSO_FAILED", self.callback("ann").headers["Location"])
        self.node.wait_text("invalid_client")
        set_oidc(self.node, secret=SECRET)
        self.assertEqual(self.log_in()["username"], "oidc:ann")
        self.assertIn("127.0.0.1%3A18083", self.ask("POST", START, {"Host": "other"}).json["url"])
        texts = self.ask("GET", "/metrics").body, (ROOT / "docs/reference/metrics.md").read_text()
        self.assertEqual(*(set(re.findall(r"meshmq_sso_\w+", text)) for text in texts))

    def send_callbacks(self, started, sources):
        """Returns the connections that still wait after one has been refused."""
        state = re.search("state=[^&]+", started.json["url"])[0]
        request = f"GET {CALLBACK}?code=x&{state} HTTP/1.1\r\nHost: n\r\nCookie: {cookie_of(started)['Cookie']}\r\n\r\n"
        connections = [self.enterContext(self.host.socket()) for _ in sources]
        for connection, source in zip(connections, sources):
            connection.settimeout(PATIENCE)
            connection.bind((f"127.0.1.{source}", 0))
            connection.connect(("127.0.0.1", 18083))
            connection.sendall(request.encode())
        refused = eventually(lambda: select.select(connections, [], [], 0)[0], "one is refused")[0]
        self.assertIn(b"SSO_OVERLOADED", refused.recv(4096))
        return [connection for connection in connections if connection is not refused]

    def test_a_stalled_provider_holds_few_requests_and_no_local_login(self):
        provider = self.start_provider()
        self.start()
        started = self.ask("POST", START)
        provider.send_signal(signal.SIGSTOP)
        waiting = self.send_callbacks(started, [1] * 17) + self.send_callbacks(started, range(2, 51))
        self.assertIn("SSO_INVALID", self.ask("GET", CALLBACK + "?code=x&state=y").headers["Location"])
        self.assertEqual(self.node.metric("sso.logins.overloaded"), 2)
        self.api.call("v5_login", body={"username": "admin", "password": PASSWORD})
        self.assertNotIn(CALLBACK, str(self.api.data("list_audit")))
        set_oidc(self.node, name_var="${sub}")
        for connection in waiting:
            self.assertRegex(connection.recv(4096), b"SSO_(INVALID|FAILED)")
        provider.send_signal(signal.SIGCONT)
        self.assertEqual(self.log_in()["username"], "oidc:id-ann")
        provider.send_signal(signal.SIGSTOP)
        self.send_callbacks(started, [1] * 17)
        self.node.stop()


class Emqx(DeploymentTest):
    def configure(self, node, more=""):
        (node.home / "etc/emqx.conf").write_text(f"""dashboard.sso.oidc {{
            enable = true, backend = oidc, issuer = "https://127.0.0.1:1", clientid = app, secret = hush
            scopes = [openid, email], name_var = "${{email}}", role_expr = ".mqtt.role", client_jwks = none
            require_pkce = false, preferred_auth_methods = [client_secret_post], force_mfa = false
            {more}
        }}""")
        return node

    def is_on(self, node):
        return node.request("GET", "/login_methods.json").json["oidc"]

    def test_an_upgrade_does_not_enable_it(self):
        node = self.configure(self.deploy(None)).start()
        self.assertTrue(self.is_on(node))
        shown = node.ctl("conf", "show").out
        for value in " mqtt.role", "openid,email", "${email}":
            self.assertIn(value, shown)
        self.assertNotIn("hush", shown + node.log())
        written_by("0.3.0", node).start().wait_text(PREFIX + "enable = false")
        self.assertFalse(self.is_on(node))
        set_oidc(node, enable="true")
        self.assertTrue(self.is_on(node))

    def test_what_cannot_be_translated_leaves_it_off(self):
        node = self.deploy(None)
        lines = 'role_expr = ""', 'role_expr = ".a // .b"', 'namespace_expr = ".t"', 'issuer = "http://id.invalid"'
        for line in *lines, 'secret = "file://missing"', "ssl.cacertfile = missing", "force_mfa = true":
            checked = self.configure(node, line).check_config()
            self.assertEqual(checked.code, 0, checked)
            self.assertRegex(checked.err, line.split()[0] + ".*single sign-on is off")
        self.assertFalse(self.is_on(node.start()))

    def test_variables(self):
        keys = {"ENABLE": "true", "ISSUER": "https://127.0.0.1:1", "CLIENTID": "app", "ROLE_EXPR": ".role"}
        node = self.deploy(None, environment={f"EMQX_DASHBOARD__SSO__OIDC__{key}": text for key, text in keys.items()})
        self.assertIn("ignored variables", node.check_config().err)
        node.environment["EMQX_DASHBOARD__DEFAULT_PASSWORD"] = PASSWORD
        self.assertTrue(self.is_on(node.start()))
        self.assertFalse(self.is_on(written_by("0.3.0", node).start()))


if __name__ == "__main__":
    main()
