"""Hook servers with several replicas, behind nginx, and on connections that fail."""

import concurrent.futures
import itertools
import threading

from harness import eventually, eventually_equal, main
from pki import Authority
from requirements import need_program
from support.hook_servers import GRPC_JS, GRPCIO, LOGIN, HookServer, HookTest, connack, subscriber, wait_alarm

NGINX = """daemon off; master_process off; user root; pid nginx.pid; error_log nginx.log;
events {{ worker_connections 1000; }}
http {{
  access_log off; client_body_temp_path tmp; proxy_temp_path tmp; fastcgi_temp_path tmp;
  uwsgi_temp_path tmp; scgi_temp_path tmp;
  upstream hooks {{ {upstreams} keepalive 64; }}
  server {{ listen {address} http2 {tls}; keepalive_requests 20; location / {{ grpc_pass grpc://hooks; }} }}
}}"""


class Nginx(HookTest):
    def proxy(self, *servers):
        """Returns the node's keys for an nginx with TLS, which sends GOAWAY every 20 calls."""
        need_program("nginx")
        host, home = self.scene.host(), self.scene.directory
        authority, address = Authority(home / "ca"), f"{host.address}:9443"
        tls = "ssl; ssl_certificate {}; ssl_certificate_key {}".format(*authority.issue("proxy", f"IP:{host.address}"))
        upstreams = " ".join(f"server {server.address} max_fails=0;" for server in servers)
        (home / "nginx.conf").write_text(NGINX.format(upstreams=upstreams, address=address, tls=tls))
        self.scene.spawn(host, ["nginx", "-p", home, "-e", "nginx.log", "-c", "nginx.conf"])
        eventually((home / "nginx.pid").exists, "nginx")
        return {"url": f"https://{address}", "ssl.cacertfile": authority.cert}

    def test_three_nodes_skip_no_message_and_refuse_no_login_while_three_servers_restart(self):
        hooks = "client.authenticate client.connected message.publish"
        servers = [HookServer(self.scene, program, hooks).start() for program in (GRPCIO, GRPC_JS, GRPCIO)]
        more = {"auth.timeout": "2m", "zone.external.max_mqueue_len": 0}
        nodes = self.scene.cluster(3, settings=self.settings(servers[0], more, pool_size=2, **self.proxy(*servers)))
        reader, sent, over = subscriber(nodes[0], keepalive=0, **LOGIN), [], threading.Event()

        def device(number):
            for turn in itertools.takewhile(lambda _: not over.is_set(), itertools.count()):
                client = nodes[number % 3].client(f"d{number}", 5, **LOGIN)
                payloads = [f"{number}-{turn}-{index}" for index in range(3)]
                client.publish_all("t/1", payloads)
                sent.extend(payloads)
                client.disconnect()

        with concurrent.futures.ThreadPoolExecutor(6) as pool:
            devices = [pool.submit(device, number) for number in range(6)]
            try:
                for server in servers:
                    server.wait_for("OnMessagePublish", 10)
                    server.kill()
                    server.start().wait_for("OnMessagePublish", 10)
            finally:
                over.set()
            for one in devices:
                one.result()
        self.assertCountEqual(reader.receive_payloads(len(sent)), [payload + "!" for payload in sent])

    def test_a_message_whose_replica_dies_is_sent_to_another(self):
        first, second = self.server("message.publish").start(), self.server("message.publish", mark="2")
        client = subscriber(self.node(first, **self.proxy(first, second)))
        client.publish("t/hold", "x")
        first.wait_for("OnMessagePublish")
        second.start().release()
        first.kill()
        self.assertEqual(client.receive_payloads(1), ["x2"])

    def test_events_wait_while_the_proxy_has_no_server_and_unchecked_messages_are_counted(self):
        server = self.server("message.publish client.disconnected").start()
        node = self.node(server, **self.proxy(server))
        clients = [node.client(f"d{number}") for number in range(30)]
        server.kill()
        clients[0].publish("t/1", "x", 1)
        eventually(lambda: "active=false" in node.ctl("exhook", "server", "list").out, "the server is down")
        eventually_equal(lambda: node.metric("exhook.a.message.publish.unchecked"), 1, "unchecked messages")
        for client in clients:
            client.disconnect()
        server.start().wait_for("OnClientDisconnected", 30)


class Connections(HookTest):
    def replicas(self, count, hooks, **keys):
        """Returns a node, and the servers that one name resolves to for it."""
        servers = [self.server(hooks).start() for _ in range(count)]
        node = self.scene.node(settings=self.settings(servers[0], url="http://hooks.test:9000", **keys))
        hosts, command = node.directory / "hosts", node.command
        hosts.write_text("".join(f"{server.host.address} hooks.test\n" for server in servers))
        mounted = ["unshare", "--mount", "sh", "-c", 'mount --bind "$0" /etc/hosts && exec "$@"', hosts]
        node.command = lambda: [*mounted, *command()]
        node.environment["RESOLV_MULTI"] = "on"
        wait_alarm(node.start(), False)
        return node, servers

    def test_a_pool_spreads_clients_over_the_addresses_of_a_name(self):
        node, servers = self.replicas(3, "client.authenticate", pool_size=3)
        for number in range(60):
            node.client(f"d{number % 30}", **LOGIN).disconnect()
        seen = [{one["clientinfo"]["clientid"] for one in server.seen("OnClientAuthenticate")} for server in servers]
        self.assertTrue(all(seen), seen)
        self.assertEqual(sum(map(len, seen)), 30, "each client stays with one replica")
        servers[0].kill()
        for number in range(30):
            node.client(f"d{number}", **LOGIN)

    def test_a_message_on_a_silent_connection_is_sent_again(self):
        node, servers = self.replicas(2, "message.publish", request_timeout="6s")
        client = subscriber(node)
        used = next(server for server in servers if server.seen("OnProviderLoaded"))
        rules = "table inet test { chain in { type filter hook input priority 0; policy drop; }; }\n"
        used.host.run(["nft", "-f", "-"], input=rules, stdin=None)
        client.publish("t/1", "x")
        self.assertEqual(client.receive_payloads(1), ["x!"])

    def test_events_leave_a_stream_for_logins(self):
        server = self.server("client.authenticate client.connected", options={"grpc.max_concurrent_streams": 4})
        server.settings["delays"] = {"OnClientConnected": 600}
        node = self.node(server.start())
        for number in range(10):
            node.client(f"d{number}", **LOGIN)
        self.assertEqual(connack(node, **LOGIN), 0)

    def test_compressed_responses_are_read_up_to_the_limit(self):
        for algorithm in (1, 2):  # deflate, gzip
            server = self.server("message.publish", options={"grpc.default_compression_algorithm": algorithm})
            node = self.node(server.start())
            client = subscriber(node)
            client.publish("t/huge", "x")
            client.publish("t/1", "x" * 999)
            self.assertEqual(client.receive_payloads(1), ["x" * 999 + "!"])
            node.wait_text("the decompressed data exceeds")


if __name__ == "__main__":
    main()
