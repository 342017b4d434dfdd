"""A TLS listener, PostgreSQL authentication and an ACL, from the dashboard alone: tests/dashboard/policy.mjs."""

import ssl

from harness import PATIENCE, main
from mqtt_client import Client
from pki import Authority
from support.browser_steps import BrowserTest
from support.database_servers import Postgres
from support.live_access import login_code, may_publish


class DashboardPolicy(BrowserTest):
    def test_each_change_takes_effect_on_another_node(self):
        first, other = self.node().start(), self.scene.node().start()
        other.ctl("cluster", "join", first.name)
        authority = Authority(self.scene.directory / "ca")
        cert, key = authority.issue("broker", "DNS:broker")
        database = Postgres(self.scene.host(), authority, more=["--listen_addresses=*"])
        database.start()
        self.addCleanup(database.stop)
        database.fill()
        keys = {name: value for name, value in Postgres.keys.items() if name not in ("acl_query", "super_query")}
        anonymous = other.client("anonymous", 5, keepalive=0)

        pgsql = keys | {"server": f"{database.host.address}:5432", "pool": "2"}
        self.follow("policy", first, cert=str(cert), key=str(key), pgsql=pgsql)

        context = ssl.create_default_context(cafile=authority.cert)
        with context.wrap_socket(other.host.connect(other.address, 8883), server_hostname="broker") as connection:
            client = Client(connection, "device", 5, timeout=PATIENCE).connect(username="ann", password="public")
            self.assertEqual([may_publish(client, topic) for topic in ("devices/ann", "devices/bob")], [True, False])
        self.assertNotIn(0, [login_code(other, "ann", "wrong"), login_code(other)])
        self.assertEqual(anonymous.wait_closed(), 0x87)


if __name__ == "__main__":
    main()
