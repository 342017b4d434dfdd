"""Clients that time out while a slow backend authenticates them."""

import http.server
import queue
import socket
import threading
import time
import urllib.parse

from harness import PATIENCE, SceneTest, eventually_equal, main

OK, BUSY = 0, 0x89
# The node takes a shorter wait for a half-close, not for a timeout.
CLIENT_TIMEOUT = 1.5


class Backend(http.server.BaseHTTPRequestHandler):
    """Reports the user name of each request, and accepts it when the test releases a response."""

    def do_POST(self):
        form = urllib.parse.parse_qs(self.rfile.read(int(self.headers["Content-Length"])).decode())
        self.server.asked.put(form["username"][0])
        if self.server.responses.acquire(timeout=PATIENCE):
            self.wfile.write(b"HTTP/1.0 200 OK\r\nContent-Length: 0\r\n\r\n")


class SlowBackend(SceneTest):
    def start(self, drop_closed_logins):
        host = self.scene.host()
        self.backend = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Backend, bind_and_activate=False)
        self.backend.socket.close()
        self.backend.socket = host.socket()
        self.backend.server_bind()
        self.backend.server_activate()
        self.backend.asked, self.backend.responses = queue.Queue(), threading.Semaphore(0)
        threading.Thread(target=self.backend.serve_forever, daemon=True).start()
        self.addCleanup(self.backend.server_close)
        self.addCleanup(self.backend.shutdown)
        settings = {
            "allow_anonymous": "false",
            "node.workers": 1,
            "auth.timeout": "2m",
            "auth.drop_closed_logins": drop_closed_logins,
            "auth.http.enable": "true",
            "auth.http.auth_req.url": f"http://127.0.0.1:{self.backend.server_port}/",
            "auth.http.auth_req.params": "username=%u",
            "auth.http.pool_size": 1,
            "auth.http.timeout": "2m",
        }
        self.server = self.scene.node(host, settings=settings).start()

    def begin(self, username):
        logins = self.server.metric("client.authenticate")
        client = self.server.open(version=5)
        client.start_connect(username=username, password="pw")
        eventually_equal(lambda: self.server.metric("client.authenticate"), logins + 1, "logins")
        return client

    def next_request(self):
        return self.backend.asked.get(timeout=PATIENCE)

    def time_out(self, client):
        client.socket.shutdown(socket.SHUT_WR)
        # The worker reports the end of the input before it forwards this later login.
        probe = self.server.open(version=5)
        probe.start_connect(properties={"auth_method": "unknown"})
        probe.wait_connack()

    def connack_after_a_timeout(self):
        client = self.begin("ann")
        self.assertEqual(self.next_request(), "ann")
        time.sleep(CLIENT_TIMEOUT)
        self.time_out(client)
        self.backend.responses.release()
        return client.wait_connack()

    def test_a_client_that_timed_out_is_refused_and_its_query_serves_the_retry(self):
        self.start("on")
        self.assertEqual(self.connack_after_a_timeout(), BUSY)
        self.assertEqual(self.begin("ann").wait_connack(), OK)
        self.assertTrue(self.backend.asked.empty())

    def test_without_the_option_it_is_admitted(self):
        self.start("off")
        self.assertEqual(self.connack_after_a_timeout(), OK)

    def test_old_logins_yield_after_a_query_started_too_late(self):
        self.start("on")
        first, late, old = map(self.begin, ["first", "late", "old"])
        time.sleep(CLIENT_TIMEOUT)
        self.backend.responses.release()
        self.assertEqual([self.next_request(), self.next_request()], ["first", "late"])
        self.time_out(late)
        new = self.begin("new")
        self.backend.responses.release(3)
        self.assertEqual([client.wait_connack() for client in (first, old, new)], [OK] * 3)
        self.assertEqual([self.next_request(), self.next_request()], ["new", "old"])


if __name__ == "__main__":
    main()
