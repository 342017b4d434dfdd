"""What programs around a node expect of it: HTTP clients, Prometheus, etcd, TLS servers, names with many addresses."""

import contextlib
import json
import ssl
import subprocess

from harness import PATIENCE, SceneTest, eventually, main
from pki import Authority
from rest_api import Api

ETCD = "http://127.0.0.1:2379"


class Contracts(SceneTest):
    def with_names(self, node, hosts):
        """The node gets an /etc/hosts of its own, in a mount namespace."""
        path, command = node.directory / "hosts", node.command
        path.write_text(hosts)
        mounted = ["unshare", "--mount", "sh", "-c", 'mount --bind "$0" /etc/hosts && exec "$@"', path]
        node.command = lambda: [*mounted, *command()]
        node.environment["RESOLV_MULTI"] = "on"
        return node

    def silent_host(self):
        host = self.scene.host()
        rules = "table inet test { chain in { type filter hook input priority 0; policy drop; }; }\n"
        host.run(["nft", "-f", "-"], input=rules, stdin=None)
        return host

    def etcd_client(self, host, server, **more):
        settings = {"cluster.discovery": "etcd", "cluster.discovery_interval": "200ms", "cluster.etcd.server": server}
        return self.scene.node(host, settings=settings | {f"cluster.etcd.{key}": more[key] for key in more})

    def test_http(self):
        node = self.scene.node(settings={"dashboard.listener.http": "0", "prometheus.emqx_names": "on"}).start()
        api = Api(node)

        def exchange(request):
            with node.host.connect("127.0.0.1", node.ports[api.listener], PATIENCE) as connection:
                connection.sendall(request)
                return b"".join(iter(lambda: connection.recv(4096), b""))

        reader = node.client("reader")
        reader.subscribe("t")
        with self.subTest("the counter of EMQ X's Grafana boards"):
            self.assertRegex(api.call("prometheus_metrics"), r"(?m)^emqx_packets_connect(\{.*\})? 1$")
        with self.subTest("405 names the methods"):
            answer = api.raw("DELETE", "/api/v4/nodes")
            self.assertEqual(answer.status, 405)
            self.assertIn("GET", answer.headers["Allow"])
        with self.subTest("a load balancer asks in HTTP/1.0, without Host"):
            self.assertRegex(exchange(b"GET /status HTTP/1.0\r\n\r\n"), rb"^HTTP/1.[01] 200")
        with self.subTest("a monitor asks with HEAD"):
            self.assertRegex(exchange(b"HEAD /status HTTP/1.0\r\n\r\n"), rb"(?s)^HTTP/1.[01] 200.*\r\n\r\n\Z")
        with self.subTest("a proxy passes the whole URL on (RFC 9112, 3.2.2)"):
            self.assertEqual(api.raw("GET", "http://127.0.0.1/api/v4/nodes").status, 200)
        with self.subTest("a body in chunks, and the scheme in lower case"):
            headers = {"Transfer-Encoding": "chunked", "Authorization": "basic YWRtaW46cHVibGlj"}
            chunks = "".join(f"{len(part):x}\r\n{part}\r\n" for part in ('{"topic":"t",', '"payload":"x"}', ""))
            self.assertEqual(api.raw("POST", "/api/v4/mqtt/publish", chunks, headers).json["code"], 0)
            self.assertEqual(reader.receive().payload, b"x")

    def test_etcd_without_authentication_and_with_a_token_that_has_ended(self):
        host = self.scene.host(alone=True)
        options = ["--data-dir", self.scene.directory / "etcd", "--bcrypt-cost", "4"]
        options += ["--listen-client-urls", ETCD, "--advertise-client-urls", ETCD]
        self.scene.spawn(host, ["etcd", *options], stdout=subprocess.DEVNULL)

        def post(path, token="", **body):
            words = ["curl", "-sS", "--noproxy", "*", "--fail-with-body", "-H", f"Authorization:{token}"]
            return json.loads(host.run([*words, "--data", json.dumps(body), f"{ETCD}/v3/auth/{path}"]).stdout)

        def asks_without_a_fault(node):
            answers = set()

            def answered_twice_more():
                answers.add(json.loads(node.ctl("--json", "cluster", "discovery").out)["answered_at"])
                return len(answers) > 2

            eventually(answered_twice_more, "etcd answers")
            self.assertNotRegex(node.log(), "failed: .*HTTP")
            self.assertNotIn("error", node.ctl("cluster", "discovery").out)

        root = {"name": "root", "password": "secret"}
        eventually(lambda: post("user/add", **root), "etcd runs")
        node = self.etcd_client(host, ETCD, version="v3", user="root", password="secret").start()
        asks_without_a_fault(node)
        node.stop()
        post("role/add", name="root")
        post("user/grant", user="root", role="root")
        post("enable")
        asks_without_a_fault(node.start())
        # A password that is set, also to what it was, ends the user's tokens as their time would.
        post("user/changepw", post("authenticate", **root)["token"], **root)
        asks_without_a_fault(node)

    def test_a_server_is_found_behind_a_silent_address_and_is_told_names_only(self):
        host, silent, server = self.scene.host(), self.silent_host(), self.scene.host()
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(*Authority(self.scene.directory / "pki").issue("etcd"))
        told = []
        context.sni_callback = lambda _socket, name, _context: told.append(name)
        node = self.etcd_client(host, f"https://{server.address}:2379,https://etcd.test:2379", version="v3")
        self.with_names(node, f"{silent.address} etcd.test\n{server.address} etcd.test\n")
        with server.socket() as listener:
            listener.bind((server.address, 2379))
            listener.listen()
            listener.settimeout(PATIENCE)
            node.launch()
            for _ in range(2):
                # The node does not trust the certificate, and goes on to its next server.
                with listener.accept()[0] as connection, contextlib.suppress(OSError):
                    connection.settimeout(PATIENCE)
                    context.wrap_socket(connection, server_side=True).close()
        self.assertCountEqual(told, [None, "etcd.test"])
        eventually(node.read_ports, "it serves alone")

    def test_a_node_is_called_at_all_addresses_of_its_name(self):
        caller, silent, empty, there = self.scene.host(), self.silent_host(), self.scene.host(), self.scene.host()
        hosts = "".join(f"{host.address} many.test\n" for host in (silent, empty, there))
        first = self.with_names(self.scene.node(caller), hosts).start()
        second = self.with_names(self.scene.node(there, "meshmq@many.test"), f"{there.address} many.test\n").start()
        first.ctl("cluster", "join", second.name)
        reader = second.client("reader")
        reader.subscribe("t", qos=1)
        first.client("writer").publish("t", "hello", qos=1)
        self.assertEqual(reader.receive().payload, b"hello")


if __name__ == "__main__":
    main()
