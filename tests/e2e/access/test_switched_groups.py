"""Listeners and backends that emqx.conf disables can be listed and enabled."""

from access.test_security_keys_logins import token
from harness import main
from support.emqx5_deployment import DeploymentTest

CONF = """
listeners.tcp.plant {enable = false, bind = 1884, mountpoint = "plant/", enable_authn = false}
listeners.tcp.own {enable = false, bind = 1885, authentication = [{mechanism = jwt, secret = key}]}
listeners.tcp.broken {enable = false, bind = 1886, max_connections = many}
listeners.ssl.lost {enable = false, bind = 1887, ssl_options {certfile = "/missing", keyfile = "/missing"}}
authentication = [{mechanism = jwt, secret = key, enable = false}
                  {mechanism = password_based, backend = mysql, enable = false}]
authorization.sources = [{type = http, enable = false, url = "http://127.0.0.1:1"}
                         {type = redis, enable = false, server = "127.0.0.1:1", cmd = "HGETALL a"}
                         {type = built_in_database}]
"""


class Groups(DeploymentTest):
    def setUp(self):
        super().setUp()
        self.node = self.deploy(None, settings={"management.default_application.secret": "secret"})
        (self.node.home / "etc/emqx.conf").write_text(CONF)
        self.node.start()

    def api(self, method, path, body=None):
        answer = self.node.request(method, "/api/v5/" + path, body, "admin:secret")
        self.assertLess(answer.status, 300, answer.body)
        return answer.json if answer.body else None

    def test_listeners_keep_their_options(self):
        node = self.node
        disabled = {row["id"] for row in self.api("GET", "listeners") if not row["enable"]}
        self.assertEqual(disabled, {"tcp:plant", "tcp:own", "ssl:lost"})
        self.assertFalse(node.listens(1884))
        self.api("PUT", "listeners/tcp:plant", {"enable": True, "bind": "0.0.0.0:1884"})
        node.ctl("conf", "enable", "listener.tcp.own")
        node.ctl("conf", "enable", "listener.ssl.lost", code=1)
        self.assertIn("change its address there", str(node.ctl("conf", "apply", "listener.tcp.own=1890", code=1)))
        for _ in range(2):
            reader = node.login("reader")
            reader.subscribe("plant/#")
            node.login("writer", port=1884).publish("t", "x", 1)
            self.assertEqual(reader.receive().topic, "plant/t")
            self.assertEqual([node.connack("a", one, port=1885) == 0 for one in (token(), "x")], [True, False])
            node.stop()
            node.start()

    def test_an_own_listener_of_that_name_inherits_nothing(self):
        self.node.ctl("conf", "apply", "allow_anonymous=false", "listener.tcp.plant=1890")
        self.assertNotEqual(self.node.connack(port=1890), 0)

    def test_backends_take_their_place(self):
        node = self.node
        (listed,) = self.api("GET", "authentication")
        self.assertEqual((listed["id"], listed["enable"], node.connack()), ("jwt", False, 0))
        self.api("PUT", "authentication/jwt", listed | {"enable": True})
        self.assertEqual([node.connack("a", one) == 0 for one in (token(), "x")], [True, False])
        for name in "http_9", "redis_9":
            node.ctl("conf", "enable", f"auth.{name}")
        sources = [(row["type"], row["enable"]) for row in self.api("GET", "authorization/sources")["sources"]]
        self.assertEqual(sources, [("http", True), ("redis", True), ("built_in_database", True)])


if __name__ == "__main__":
    main()
