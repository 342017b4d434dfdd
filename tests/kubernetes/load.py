"""A publisher and a persistent subscriber that reconnect to any ready pod, as clients behind a Service do."""

import random
import threading
import time

from harness import PATIENCE, eventually
from mqtt_client import Client, MqttError


def open_client(origin, pod, client_id):
    return Client(origin.connect(pod.host.address, 1883), client_id, version=5, timeout=PATIENCE)


class Load:
    def __init__(self, origin, ready_pods):
        self.origin, self.ready_pods = origin, ready_pods
        self.acknowledged, self.received = set(), set()
        self.sent = self.sessions_lost = 0
        self.subscribed = False
        self.publishing, self.running = True, True
        self.thread = threading.Thread(target=self.run, daemon=True)
        self.thread.start()
        eventually(lambda: self.received, "the first message arrives")

    def run(self):
        while self.running:
            clients = []
            try:
                for name in ("subscriber", "publisher"):
                    pod = random.choice(eventually(self.ready_pods, "a pod is ready"))
                    clients.append(open_client(self.origin, pod, name))
                self.exchange(*clients)
            except (OSError, MqttError):
                time.sleep(0.2)
            finally:
                for client in clients:
                    self.received.update(message.payload.decode() for message in client.messages)
                    client.drop()

    def exchange(self, subscriber, publisher):
        subscriber.connect(clean=False, properties={"session_expiry": 3600})
        if not subscriber.session_present:
            self.sessions_lost += self.subscribed
        if not (subscriber.session_present and self.subscribed):
            subscriber.subscribe("load", qos=1)
            self.subscribed = True
        publisher.connect()
        while self.running and not subscriber.closed:
            if self.publishing:
                self.sent += 1
                if publisher.puback_code("load", str(self.sent)) < 0x80:
                    self.acknowledged.add(str(self.sent))
            self.received.update(message.payload.decode() for message in subscriber.drain(0.1))
            subscriber.ping()

    def finish(self):
        """Waits until every acknowledged message has arrived, the last of them published after this call."""
        before = len(self.acknowledged)
        eventually(lambda: len(self.acknowledged) > before, "a further message is acknowledged")
        self.publishing = False
        eventually(lambda: self.acknowledged.copy() <= self.received.copy(), "every acknowledged message arrives")

    def stop(self):
        self.running = False
        self.thread.join()
