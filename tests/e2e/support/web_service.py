"""An HTTP service on a test's host, and what tests of backends have in common."""

import collections
import contextlib
import http.server
import json
import socket
import ssl
import threading
import urllib.parse

from harness import SceneTest
from pki import Authority

BAD_PASSWORD, NOT_AUTHORIZED, UNAVAILABLE, BUSY, BANNED = 0x86, 0x87, 0x88, 0x89, 0x8A
PORT = 8991
SHUT = {"allow_anonymous": "false", "dashboard.listener.http": "127.0.0.1:0"}

Request = collections.namedtuple("Request", "method path headers params")


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def do_POST(self):
        path, _, query = self.path.partition("?")
        text = self.rfile.read(int(self.headers.get("content-length", 0))).decode() or query
        is_json = self.headers.get("content-type") == "application/json"
        params = json.loads(text) if is_json else dict(urllib.parse.parse_qsl(text, keep_blank_values=True))
        request = Request(self.command, path, self.headers, params)
        self.server.requests.append(request)
        self.server.awake.wait()
        if answer := self.server.answer(request):
            self.reply(*answer)
        else:
            self.close_connection = True

    do_GET = do_POST

    def reply(self, status, body="", headers=None):
        data = (body if isinstance(body, str) else json.dumps(body)).encode()
        self.send_response_only(status)
        for name, value in {"Content-Length": len(data), **(headers or {})}.items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(data)


class WebService:
    """`answer(request)` gives (status, body, headers), or None to hang up. Requests wait until `awake` is set."""

    def __init__(self, host, answer):
        self.host, self.answer = host, answer
        self.requests, self.sockets = [], []
        self.tls = None
        self.awake = threading.Event()
        self.awake.set()

    def start(self):
        listener = self.host.socket()
        listener.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        listener.bind(("", PORT))
        listener.listen(128)
        self.sockets.append(listener)
        threading.Thread(target=self.accept, args=[listener], daemon=True).start()

    def accept(self, listener):
        with contextlib.suppress(OSError), listener:
            while True:
                threading.Thread(target=self.serve, args=listener.accept(), daemon=True).start()

    def serve(self, plain, address):
        with contextlib.suppress(OSError), self.tls.wrap_socket(plain, True) if self.tls else plain as connection:
            self.sockets.append(connection)
            Handler(connection, address, self)

    def stop(self):
        self.awake.set()
        for one in self.sockets:
            with contextlib.suppress(OSError):
                one.shutdown(socket.SHUT_RDWR)

    def asked(self, path):
        return [request.params for request in self.requests if request.path == path]


class BackendTest(SceneTest):
    """`self.service` answers by `self.answer`."""

    def setUp(self):
        super().setUp()
        self.service = WebService(self.scene.host(), self.answer)
        self.service.start()
        self.addCleanup(self.service.stop)
        self.url = f"http://{self.service.host.address}:{PORT}"

    def use_tls(self, names):
        authority = Authority(self.scene.directory / "ca")
        self.service.tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        self.service.tls.load_cert_chain(*authority.issue("service", names))
        self.url = self.url.replace("http:", "https:")
        return authority

    def start(self, settings):
        self.node = self.scene.node(settings=SHUT | settings).start()
        return self.node

    def connack(self, username, password, **options):
        client = self.node.open("tried", version=5)
        client.start_connect(username=username, password=password, **options)
        return client.wait_connack()

    def alarms(self):
        return self.node.ctl("alarms", "list", "activated").out

    def config_errors(self, settings):
        node = self.scene.node(self.service.host)
        words = [word for key, value in settings.items() for word in ("--set", f"{key}={value}")]
        done = node.host.run([node.programs / "meshmq", "check-config", *words], check=False)
        self.assertNotEqual(done.returncode, 0)
        return done.stdout + done.stderr
