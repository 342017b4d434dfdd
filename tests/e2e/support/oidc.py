"""npm's oidc-provider, and nodes with the settings of docs/secure/sso.md, all on the loopback of one host."""

import json
import pathlib
import re

from harness import SceneTest, eventually, wait_running
from support.browser_steps import PASSWORD

ROOT = pathlib.Path(__file__).resolve().parents[3]
PAGE = (ROOT / "docs/secure/sso.md").read_text()
PREFIX = "dashboard.sso.oidc."
ISSUER, DASHBOARD, PROXY = "http://127.0.0.2:9000", "http://127.0.0.1:18083", "http://127.0.0.1:8080/mqtt-admin"
CALLBACK = "/api/v5/sso/oidc/callback"
SECRET = "hush+hush/%41:x"


def oidc_settings(**changes):
    keys = dict(re.findall(rf"^    {PREFIX}(\w+) = (.*)$", PAGE, re.MULTILINE))
    keys |= {"issuer": ISSUER, "dashboard_addr": DASHBOARD, "secret": SECRET} | changes
    return {PREFIX + key: value for key, value in keys.items()}


def set_oidc(node, code=0, **keys):
    return node.ctl("conf", "set", *(f"{PREFIX}{key}={value}" for key, value in keys.items()), "--cluster", code=code)


class OidcTest(SceneTest):
    def setUp(self):
        super().setUp()
        self.host = self.scene.host(alone=True)

    def wait_for_port(self, address, port):
        def listens():
            with self.host.socket() as probe:
                return probe.connect_ex((address, port)) == 0

        eventually(listens, f"port {port} is open")

    def start_provider(self, **tls):
        options = {"secret": SECRET, "redirects": [DASHBOARD + CALLBACK, PROXY + CALLBACK], **tls}
        command = ["node", ROOT / "tests/e2e/js/oidc_provider.mjs", json.dumps(options, default=str)]
        provider = self.scene.spawn(self.host, command)
        self.wait_for_port("127.0.0.2", 9000)
        return provider

    def start_nodes(self, count, **changes):
        """The first one has the address DASHBOARD."""
        nodes = []
        for number in range(count):
            settings = {
                "dashboard.listener.http": f"127.0.0.1:{18083 + number}",
                "dashboard.default_user.password": PASSWORD,
                "management.default_application.secret": PASSWORD,
                "node.net_ticktime": "30s",
                "log.level": "debug",
            }
            nodes.append(self.scene.node(self.host, f"n{number}@127.0.0.1", settings=settings).start())
        for node in nodes[1:]:
            node.ctl("cluster", "join", nodes[0].name)
        wait_running(nodes)
        nodes[0].ctl("conf", "set", *map("=".join, oidc_settings(**changes).items()), "--cluster")
        return nodes
