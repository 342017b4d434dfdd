"""A client as libraries make one: it comes back by itself, and repeats what was not acknowledged."""

import collections
import struct
import threading
import time

from mqtt_client import PUBACK, PUBCOMP, PUBLISH, PUBREC, PUBREL, Client, MqttError, binary

WINDOW = 10


class Device(threading.Thread):
    """MQTT 3.1.1 with a session. It reads `t/#` at QoS 2, and publishes numbers at its own QoS while `publishing`."""

    def __init__(self, nodes, client_id, qos, topic_filter="t/#"):
        super().__init__(daemon=True)
        self.topic_filter = topic_filter
        self.nodes, self.client_id, self.qos = collections.deque(nodes), client_id, qos
        self.publishing = self.over = False
        self.acknowledged = set()
        self.got = collections.Counter()
        self.sessions_begun = 0
        self.in_flight = {}  # packet id -> payload; None once PUBREC has come
        self._published = 0
        self._unreleased = set()
        self._subscribed = False
        self._client = None
        self._connect()

    def _connect(self):
        node = self.nodes[0]
        self._client = Client(node.host.connect(node.address, node.mqtt_port), self.client_id, 4, timeout=30)
        self._client._released = self._unreleased
        if not self._client.connect(clean=False).session_present:
            self.sessions_begun += 1
            self._unreleased.clear()
            self._subscribed = False
        if not self._subscribed:
            self._subscribed = bool(self._client.subscribe(self.topic_filter, qos=2))
        for packet_id in self.in_flight:
            self._send(packet_id, dup=8)

    def _send(self, packet_id, dup=0):
        payload, number = self.in_flight[packet_id], struct.pack(">H", packet_id)
        if payload is None:
            self._client.send_packet(PUBREL, 2, number)
        else:
            self._client.send_packet(PUBLISH, dup | self.qos << 1, binary("t/x") + number + payload.encode())

    def _step(self):
        while self.publishing and len(self.in_flight) < WINDOW:
            self._published += 1
            packet_id = self._published % 1000 + 2
            self.in_flight[packet_id] = f"{self.qos} {self.client_id} {self._published}"
            self._send(packet_id)
        packet = self._client._read(time.monotonic() + 0.05)
        if packet is None or self._client._handle(packet) is None:
            return
        (packet_id,) = struct.unpack(">H", packet.body[:2])
        if packet.kind in (PUBACK, PUBREC):
            self.acknowledged.add(self.in_flight[packet_id])
        if packet.kind == PUBREC:
            self.in_flight[packet_id] = None
            self._send(packet_id)
        elif packet.kind in (PUBACK, PUBCOMP):
            del self.in_flight[packet_id]

    def run(self):
        while not self.over:
            try:
                if self._client.closed:
                    self._client.drop()
                    time.sleep(0.05)
                    self.nodes.rotate(-1)
                    self._connect()
                self._step()
            except (OSError, RuntimeError, MqttError):
                self._client.drop()
            while self._client.messages:
                self.got[self._client.messages.popleft().payload.decode()] += 1
        self._client.drop()
