"""Thousands of reconnecting MQTT 5 clients on one epoll loop, without a thread or coroutine for each."""

import collections
import heapq
import random
import select
import socket
import struct
import time

from restart import packet, text

PORT = 1883
KEEPALIVE_SECONDS = 300
HANDSHAKE_SECONDS = 60
RETRY_SECONDS = 1
MAX_HANDSHAKES = 200
CONNACK = 2
SERVER_BUSY = 0x89
# A reset frees the local port at once.
RESET_ON_CLOSE = struct.pack("ii", 1, 0)


def connect_packet(client_id: bytes, expiry: int, will_topic: bytes = b"") -> bytes:
    flags = (0 if expiry else 0x02) | (0x0C if will_topic else 0)
    will = b"\0" + text(will_topic) + text(b"gone") if will_topic else b""
    header = struct.pack(">BBHBBI", 5, flags, KEEPALIVE_SECONDS, 5, 0x11, expiry)
    return packet(0x10, text(b"MQTT") + header + text(client_id) + will)


def subscribe_packet(*filters: bytes) -> bytes:
    return packet(0x82, b"\0\1\0" + b"".join(text(one) + b"\1" for one in filters))


def publish_packet(topic: bytes, packet_id: int, payload: bytes, retain: bool = False) -> bytes:
    return packet(0x32 | retain, text(topic) + struct.pack(">HB", packet_id, 0) + payload)


def split_packets(data: bytes) -> tuple[list[tuple[int, bytes]], bytes]:
    """The type and body of each complete packet, and the incomplete rest."""
    packets, begin, size = [], 0, len(data)
    while begin < size:
        position, length, shift, digit = begin + 1, 0, 0, 0x80
        while digit & 0x80 and position < size:
            digit = data[position]
            length |= (digit & 0x7F) << shift
            position, shift = position + 1, shift + 7
        if digit & 0x80 or position + length > size:
            break
        packets.append((data[begin] >> 4, data[position : position + length]))
        begin = position + length
    return packets, data[begin:]


class Client:
    """What a client sends and how it responds; the pool owns its connection."""

    def __init__(self, name: bytes, node: int | None = None) -> None:
        self.name = name
        self.preferred_node = node  # for the next attempt only
        self.node = 0
        self.socket: socket.socket | None = None
        self.unread = b""

    def greeting(self) -> bytes:
        raise NotImplementedError

    def receive(self, kind: int, body: bytes) -> bytes:
        """Returns the response, which may be empty."""
        raise NotImplementedError


class Pool:
    """Connects clients to the node with the fewest connections, as a load balancer would, and again after a failure."""

    def __init__(self, addresses: list[str], counts: collections.Counter[str]) -> None:
        self.addresses, self.counts = addresses, counts
        self._epoll = select.epoll()
        self.online: set[Client] = set()
        self._clients: dict[int, Client] = {}
        self._handshakes: dict[Client, float] = {}
        self._scheduled: list[tuple[float, int, Client]] = []
        self._connections = [0] * len(addresses)
        self._avoid_until = [0.0] * len(addresses)

    @property
    def pending(self) -> int:
        return len(self._scheduled) + len(self._handshakes)

    def connect(self, client: Client, delay: float = 0) -> None:
        heapq.heappush(self._scheduled, (time.monotonic() + delay, id(client), client))

    def established(self, client: Client) -> None:
        del self._handshakes[client]
        self.online.add(client)

    def close(self, client: Client) -> None:
        if client.socket is None:
            return
        del self._clients[client.socket.fileno()]
        client.socket.close()
        client.socket, client.unread = None, b""
        self._connections[client.node] -= 1
        self._handshakes.pop(client, None)
        self.online.discard(client)

    def fail(self, client: Client) -> None:
        self.counts["disconnected" if client in self.online else "failed connects"] += 1
        self._avoid_until[client.node] = time.monotonic() + RETRY_SECONDS
        self.close(client)
        self.connect(client, random.uniform(0, RETRY_SECONDS))

    def send(self, client: Client, data: bytes) -> None:
        """In-flight windows are far smaller than a socket's buffer, so a full buffer counts as a failure."""
        try:
            if client.socket is not None:
                client.socket.sendall(data)
        except OSError:
            self.fail(client)

    def step(self) -> None:
        """Handles what is due or readable, without waiting."""
        for descriptor, events in self._epoll.poll(0, 4096):
            client = self._clients[descriptor]
            if events & select.EPOLLOUT:
                self._epoll.modify(descriptor, select.EPOLLIN)
                self.send(client, client.greeting())
            else:
                self._read(client)
        now = time.monotonic()
        for client in [client for client, deadline in self._handshakes.items() if deadline < now]:
            self.fail(client)
        while self._scheduled and self._scheduled[0][0] <= now and len(self._handshakes) < MAX_HANDSHAKES:
            self._open(heapq.heappop(self._scheduled)[2], now)

    def _open(self, client: Client, now: float) -> None:
        node, client.preferred_node = client.preferred_node, None
        if node is None:
            node = min(range(len(self.addresses)), key=lambda n: (self._avoid_until[n] > now, self._connections[n]))
        connection = socket.socket(socket.AF_INET, socket.SOCK_STREAM | socket.SOCK_NONBLOCK)
        connection.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, RESET_ON_CLOSE)
        connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        connection.connect_ex((self.addresses[node], PORT))
        self._epoll.register(connection, select.EPOLLOUT)
        client.socket, client.node = connection, node
        self._clients[connection.fileno()] = client
        self._handshakes[client] = now + HANDSHAKE_SECONDS
        self._connections[node] += 1

    def _read(self, client: Client) -> None:
        assert client.socket is not None
        try:
            data = client.socket.recv(16384)
        except OSError:
            data = b""
        if not data:
            return self.fail(client)
        packets, client.unread = split_packets(client.unread + data)
        response = b""
        for kind, body in packets:
            if kind == CONNACK and body[1] == SERVER_BUSY:
                # The session is late, which says nothing about this node.
                self.counts["told to retry"] += 1
                self.close(client)
                return self.connect(client, random.uniform(0, RETRY_SECONDS))
            if kind == CONNACK and body[1] != 0:
                return self.fail(client)
            response += client.receive(kind, body)
            if client.socket is None:
                return
        if response:
            self.send(client, response)
