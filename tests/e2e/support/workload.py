"""Clients that publish and subscribe through faults, and the ledger that checks their history from outside."""

import collections
import time

from support.device import Device
from harness import Failed, eventually

EVERYTHING = "t/#"
GROUP = "$share/workers/t/#"
UNLIMITED_QUEUES = {"zone.external.max_mqueue_len": 0}
DRAIN_SECONDS = 90


class RoamingDevice(Device):
    """Moves to the next node on request, and can stay offline."""

    def __init__(self, nodes, client_id, qos, topic_filter):
        self.roam = self.offline = False
        super().__init__(nodes, client_id, qos, topic_filter)

    def _step(self):
        if self.roam or self.offline:
            self.roam = False
            self._client.drop()
            while self.offline and not self.over:
                time.sleep(0.05)
            return
        published = self._published
        super()._step()
        if self._published != published:
            time.sleep(0.01)


class Workload:
    """Per node: a publisher, a durable subscriber of everything, and a durable member of one shared subscription."""

    def __init__(self, test, nodes):
        def devices(role, topic_filter):
            return [
                RoamingDevice(nodes[n:] + nodes[:n], f"{role}{n}", 1 + n % 2, topic_filter) for n in range(len(nodes))
            ]

        self.publishers = devices("publisher", "nothing")
        self.subscribers = devices("subscriber", EVERYTHING)
        self.members = devices("member", GROUP)
        self.devices = self.publishers + self.subscribers + self.members
        self.checked = set()
        for device in self.devices:
            test.addCleanup(setattr, device, "over", True)
            device.start()

    def acknowledged(self):
        return set().union(*(device.acknowledged for device in self.publishers))

    def publish(self, count=20):
        """Starts the publishers, and returns when each has had that many more messages acknowledged."""
        goals = {device: len(device.acknowledged) + count for device in self.publishers}
        for device in self.publishers:
            device.publishing = True
        eventually(lambda: all(len(d.acknowledged) >= goal for d, goal in goals.items()), "all publish", DRAIN_SECONDS)

    def check(self, exactly_once):
        """Stops the publishers, and checks the messages since the last call."""
        for device in self.devices:
            device.publishing = device.offline = False
        eventually(lambda: not any(d.in_flight for d in self.publishers), "all is acknowledged", DRAIN_SECONDS)
        acknowledged = self.acknowledged()
        eventually(lambda: self._is_delivered(acknowledged), "every acknowledged message arrives", DRAIN_SECONDS)
        for name, got in self._deliveries().items():
            if invented := sorted(got.keys() - acknowledged):
                raise Failed(f"{name} got messages that nobody published: {invented[:5]}")
            twice = sorted(text for text in acknowledged - self.checked if text.startswith("2 ") and got[text] > 1)
            # A shared subscription may give a message to a second member when the first one's node fails.
            if twice and exactly_once and name != GROUP:
                raise Failed(f"{name} got {len(twice)} QoS 2 messages twice: {twice[:5]}")
        self.checked = acknowledged

    def _deliveries(self):
        """By subscription. The devices' threads keep counting, so these are copies."""
        by_name = {device.client_id: collections.Counter(dict(device.got)) for device in self.subscribers}
        by_name[GROUP] = sum((collections.Counter(dict(device.got)) for device in self.members), collections.Counter())
        return by_name

    def _is_delivered(self, acknowledged):
        for name, got in self._deliveries().items():
            if missing := sorted(acknowledged - got.keys()):
                raise Failed(f"{name} lacks {len(missing)} of {len(acknowledged)}: {missing[:5]}")
        return True

    def stop(self):
        for device in self.devices:
            device.over = True
        for device in self.devices:
            device.join()
