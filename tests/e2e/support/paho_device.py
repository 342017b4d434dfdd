"""Paho's client in the role of device.py: it reconnects, repeats and releases by its own rules."""

import collections
import sys
import threading
import time

from support.device import WINDOW

# Debian's package is pure Python, and serves whichever interpreter runs the tests.
sys.path.append("/usr/lib/python3/dist-packages")
import paho.mqtt.client as paho


class PahoDevice(threading.Thread):
    """MQTT 3.1.1 with a session. It reads `t/#` at QoS 2, and publishes numbers at its own QoS while `publishing`."""

    def __init__(self, nodes, client_id, qos):
        super().__init__(daemon=True)
        self.nodes, self.client_id, self.qos = collections.deque(nodes), client_id, qos
        self.publishing = self.over = self._subscribed = False
        self.acknowledged = set()
        self.got = collections.Counter()
        self.sessions_begun = self._published = 0
        self.in_flight = {}  # packet id -> payload
        self._client = client = paho.Client(client_id=client_id, clean_session=False)
        client._create_socket_connection = self._open_socket
        client.on_connect, client.on_subscribe = self._on_connect, self._on_subscribe
        client.on_message = lambda _client, _data, message: self.got.update([message.payload.decode()])
        client.on_publish = lambda _client, _data, packet_id: self.acknowledged.add(self.in_flight.pop(packet_id))
        client.connect(nodes[0].address)
        while not self._subscribed:
            assert client.loop(0.05) == paho.MQTT_ERR_SUCCESS, "the first connection has ended"

    def _open_socket(self):
        """Sockets are made in the node's network namespace."""
        node = self.nodes[0]
        self.nodes.rotate(-1)
        return node.host.connect(node.address, node.mqtt_port)

    def _on_connect(self, client, _data, flags, code):
        if code == 0 and not flags["session present"]:
            self.sessions_begun += 1
            client.subscribe("t/#", 2)

    def _on_subscribe(self, *_):
        self._subscribed = True

    def _step(self):
        while self.publishing and len(self.in_flight) < WINDOW:
            self._published += 1
            payload = f"{self.qos} {self.client_id} {self._published}"
            self.in_flight[self._client.publish("t/x", payload, self.qos).mid] = payload
        if self._client.socket() is None or self._client.loop(0.05) != paho.MQTT_ERR_SUCCESS:
            time.sleep(0.05)
            self._reconnect()

    def _reconnect(self):
        # Paho 1.6 forgets PUBREC at its second attempt in a row, and would publish that message anew.
        for message in self._client._out_messages.values():
            if message.state == paho.mqtt_ms_resend_pubrel:
                message.state = paho.mqtt_ms_wait_for_pubcomp
        self._client.reconnect()

    def run(self):
        while not self.over:
            try:
                self._step()
            except (OSError, RuntimeError):
                continue
        self._client.disconnect()
