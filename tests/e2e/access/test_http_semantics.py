"""The HTTP and JWT backends against what HTTP allows a server to do, and what viewers learn of them."""

import base64
import gzip
import json
import sys
import time
import urllib.parse

from support import web_service
from harness import eventually, eventually_equal, main
from rest_api import Api
from access.test_auth_jwt import SECRET, encoded, token
from support.web_service import BAD_PASSWORD, NOT_AUTHORIZED, PORT, UNAVAILABLE, BackendTest, WebService

KEYS = {"keys": [{"kty": "oct", "kid": "k1", "k": encoded(SECRET.encode())}]}
NO_CACHE = {"auth.cache.ttl": 0, "auth.cache.negative_ttl": 0}
GZIP = {"Content-Encoding": "gzip"}


class RawHandler(web_service.Handler):
    """Also sends interim responses, and bodies that are bytes."""

    def reply(self, status, body=b"", headers=None):
        if interim := getattr(self.server, "interim", None):
            self.wfile.write(b"HTTP/1.1 %d Wait\r\nLink: </a>\r\n\r\n" % interim)
            time.sleep(0.05)
        data = body if isinstance(body, bytes) else json.dumps(body).encode()
        self.send_response_only(status)
        for name, value in {"Content-Length": len(data), **(headers or {})}.items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(data)


web_service.Handler = RawHandler


class Semantics(BackendTest):
    def setUp(self):
        self.responses = {}
        super().setUp()

    def answer(self, request):
        # A proxy gets the whole URL.
        path = urllib.parse.urlsplit(request.path).path
        by_password = (200,) if request.params.get("password", "right") == "right" else (401,)
        return self.responses.get(request.params.get("username"), self.responses.get(path, by_password))

    def start_http(self, **more):
        return self.start({"auth.http.auth_req.url": f"{self.url}/auth"} | NO_CACHE | more)

    def test_an_interim_response_is_not_the_answer(self):
        self.start_http()
        for self.service.interim in (100, 102, 103):
            self.assertEqual([self.connack("ann", "right"), self.connack("bob", "wrong")], [0, BAD_PASSWORD])

    def test_a_response_that_nobody_asked_for_admits_nobody(self):
        self.start_http()
        self.assertEqual(self.connack("ann", "right"), 0)
        self.service.sockets[-1].sendall(b"HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n")
        self.assertEqual(self.connack("bob", "wrong"), BAD_PASSWORD)

    def test_codings_charsets_and_large_headers(self):
        self.start_http()
        cases = {
            "zipped": (NOT_AUTHORIZED, (200, gzip.compress(b'{"result": "deny"}'), GZIP)),
            "unknown coding": (UNAVAILABLE, (200, b"\x00\x01", {"Content-Encoding": "of-tomorrow"})),
            "inflates": (UNAVAILABLE, (200, gzip.compress(b" " * 2_000_000), GZIP)),
            "latin1": (0, (200, b'{"name": "Ren\xe9"}')),
            "cookies": (0, (200, b"", {"Set-Cookie": "a=" + "x" * 4000, "X-Policy": "y" * 9000})),
            "moved": (UNAVAILABLE, (307, b"", {"Location": "/elsewhere"})),
        }
        for name, (code, self.responses[name]) in cases.items():
            self.assertEqual(self.connack(name, "right"), code, name)
        self.assertEqual(self.service.asked("/elsewhere"), [], "a password follows no redirect")

    def test_a_key_set_may_move_be_compressed_and_begin_with_a_byte_order_mark(self):
        text = json.dumps(KEYS)
        for body, headers in ((gzip.compress(text.encode()), GZIP), (text.encode("utf-8-sig"), {})):
            self.responses = {"/old": (301, b"", {"Location": "/new"}), "/new": (200, body, headers)}
            self.start({"auth.jwt.jwks": f"{self.url}/old"})
            self.assertEqual(self.connack("ann", token({}, kid="k1")), 0)

    def test_only_the_configured_proxy_is_used(self):
        proxy = WebService(self.scene.host(), self.answer)
        proxy.start()
        self.addCleanup(proxy.stop)
        address = f"{proxy.host.address}:{PORT}"
        self.scene.environment |= {"http_proxy": f"http://{address}", "no_proxy": "auth.example"}
        self.start_http()
        self.assertEqual((self.connack("ann", "right"), proxy.requests), (0, []))
        keys = {"auth.http.auth_req.url": "http://auth.example/a", "auth.http.proxy": f"http://me:p%40ss@{address}"}
        self.start(keys)
        self.assertEqual(self.connack("ann", "right"), 0)
        (request,) = proxy.requests
        self.assertEqual((request.path, request.headers["host"]), ("http://auth.example/a", "auth.example"))
        self.assertEqual(request.headers["proxy-authorization"], "Basic " + base64.b64encode(b"me:p@ss").decode())
        self.assertNotIn("p%40ss", self.node.ctl("conf", "show").out + self.node.log())
        wrong = {"auth.jwt.jwks": self.url, "auth.jwt.proxy": f"socks5://{address}"}
        self.assertIn("auth.jwt.proxy: expected", self.config_errors(wrong))

    def test_one_timeout_drops_all_pooled_connections(self):
        self.start_http(**{"auth.http.timeout": "2s"})
        self.service.awake.clear()
        clients = [self.node.open(f"c{number}", version=5) for number in range(4)]
        for client in clients:
            client.start_connect(username="ann", password="right")
        eventually_equal(lambda: len(self.service.requests), 4, "each has a connection")
        self.service.awake.set()
        self.assertEqual({client.wait_connack() for client in clients}, {0})
        self.service.awake.clear()
        self.assertEqual(self.connack("ann", "right"), UNAVAILABLE)
        self.service.awake.set()
        before = len(self.service.sockets)
        self.assertEqual(self.connack("ann", "right"), 0)
        self.assertEqual(len(self.service.sockets), before + 1)

    def test_a_silent_name_server_stops_only_who_needs_it(self):
        listen = "import socket, time; s = socket.socket(type=socket.SOCK_DGRAM); s.bind(('', 53))"
        listen += "; open('bound', 'w'); time.sleep(999)"
        self.scene.spawn(self.service.host, [sys.executable, "-c", listen], cwd=self.scene.directory)
        eventually((self.scene.directory / "bound").exists, "the name server listens")
        resolver = self.scene.directory / "resolv.conf"
        resolver.write_text(f"nameserver {self.service.host.address}\noptions timeout:30 attempts:5\n")
        keys = {"auth.http.auth_req.url": self.url, "auth.jwt.jwks": "http://issuer.example/keys"}
        self.node = self.scene.node(settings=web_service.SHUT | keys)
        command = self.node.command()
        mount = ["unshare", "-m", "sh", "-c", 'mount --bind "$0" /etc/resolv.conf && exec "$@"', resolver]
        self.node.command = lambda: mount + command
        self.node.start()
        self.assertEqual(self.connack("ann", "right"), 0)
        eventually(lambda: "resolve: timed out" in self.node.ctl("auth", "status").out, "the lookup is given up")
        self.assertEqual(self.connack("bob", "right"), 0)

    def test_errors_about_some_users_shut_no_other_user_out(self):
        self.start_http()
        for responses in ({"a": (503,), "b": (502,)}, {"a": None}):
            self.responses = responses
            for name in list(responses) * 6:
                self.assertEqual(self.connack(name, "right"), UNAVAILABLE)
            self.assertEqual(self.connack("ann", "right"), 0)

    def test_clock_skew_of_an_issuer(self):
        now = time.time()
        claims = [{"iat": now + 600}, {"nbf": now + 600}, {"exp": now - 600}, {"nbf": now + 3000}, {"exp": now - 3000}]
        self.start({"auth.jwt.secret": SECRET})
        self.assertEqual([self.connack("ann", token(one)) for one in claims], [0] + [NOT_AUTHORIZED] * 4)
        self.start({"auth.jwt.secret": SECRET, "auth.jwt.leeway": "20m"})
        self.assertEqual([self.connack("ann", token(one)) for one in claims], [0] * 3 + [NOT_AUTHORIZED] * 2)

    def test_no_route_shows_a_viewer_the_backends(self):
        self.responses = {"/hush-keys": (200, KEYS), "eve": None}
        urls = {"auth.http.acl_req.url": f"{self.url}/hush-acl", "auth.jwt.jwks": f"{self.url}/hush-keys"}
        admin = Api(self.start_http(**urls))
        admin.data("add_app", body={"app_id": "looks", "secret": "its-own", "role": "viewer"})
        ann = self.node.client("ann", version=5, username="ann", password="right")
        ann.subscribe("t")
        ann.publish("t", "http failed: a payload", qos=1, retain=True)
        self.assertEqual({self.connack("eve", "right") for _ in range(5)}, {UNAVAILABLE})
        viewer = Api(self.node, "looks", "its-own")
        explain = "POST", "/api/v4/trace_explain", {"clientid": "ann", "topic": "t"}
        paths = ("access/chain", "alarms", "configs")
        for request in (explain, *(("GET", f"/api/v4/{path}") for path in paths)):
            eventually(lambda: self.url in admin.raw(*request).body, f"an administrator reads {request}")
            seen = viewer.raw(*request).body
            self.assertIn("******", seen, request)
            self.assertNotRegex(seen, f"hush|{self.service.host.address}:{PORT}", request)
        retained = "GET", "/api/v4/retained/t"
        self.assertEqual(viewer.raw(*retained).body, admin.raw(*retained).body)


if __name__ == "__main__":
    main()
