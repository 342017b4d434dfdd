"""A TCP proxy on the loopback of a test's namespace, which can be slow and lose responses."""

import contextlib
import socket
import threading
import time


class Relay:
    """`round_trips` counts the requests that follow a response, and `lost` the responses that it has withheld."""

    def __init__(self, host, target):
        self.host, self.target, self.sockets = host, target, []
        self.bytes_per_second, self.loses_responses, self.rewrite = None, False, lambda response: response
        self.round_trips = self.lost = 0
        self.listener = host.socket()
        self.listener.bind(("127.0.0.1", 0))
        self.listener.listen()
        self.port = self.listener.getsockname()[1]
        self.spawn(self.accept)

    @staticmethod
    def spawn(work, *sockets):
        def run():
            with contextlib.suppress(OSError):
                work(*sockets)
            Relay.shut(sockets)

        threading.Thread(target=run, daemon=True).start()

    @staticmethod
    def shut(sockets):
        for one in sockets:
            with contextlib.suppress(OSError):
                one.shutdown(socket.SHUT_RDWR)

    def accept(self):
        while True:
            self.connect(self.listener.accept()[0], self.host.connect("127.0.0.1", self.target))

    def connect(self, near, far):
        answered = threading.Event()
        for one in (near, far):
            one.settimeout(None)
            one.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            self.sockets.append(one)
        self.spawn(lambda *ends: self.send_requests(*ends, answered), near, far)
        self.spawn(lambda *ends: self.send_responses(*ends, answered), near, far)

    def send_requests(self, near, far, answered):
        while data := near.recv(4096 if self.bytes_per_second else 1 << 20):
            self.round_trips += answered.is_set()
            answered.clear()
            if self.bytes_per_second:
                time.sleep(len(data) / self.bytes_per_second)
            far.sendall(data)

    def send_responses(self, near, far, answered):
        while data := far.recv(1 << 20):
            if self.loses_responses:
                self.lost += 1
                return
            answered.set()
            near.sendall(self.rewrite(data))

    def disconnect(self):
        self.shut(list(self.sockets))

    def close(self):
        self.shut([self.listener, *self.sockets])
        for one in (self.listener, *self.sockets):
            one.close()
