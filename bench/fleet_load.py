"""One load process of scale.py and soak.py: devices with durable sessions, their publishers, and churn.

usage: fleet_load.py NAME ADDRESS...

Each line of standard input is a JSON array of a method of Load and its arguments, and is answered with the totals. The
process ends with its input. meshmq_bench cannot take its place, because its clients do not resume their sessions.
"""

import collections
import json
import random
import select
import struct
import sys
import time

from lib.fleet_ledger import BYSTANDERS, MOVED, WOKEN, Ledger
from lib.fleet_sockets import CONNACK, KEEPALIVE_SECONDS, MAX_HANDSHAKES, Client, Pool
from lib.fleet_sockets import connect_packet, publish_packet, subscribe_packet

PUBLISH, PUBACK, SUBACK = 3, 4, 9
PINGREQ = b"\xc0\0"
# Sleeping between passes, instead of waking for each packet, leaves the CPU to the nodes.
PASS_SECONDS = 0.02
PUBLISHERS = 50
WINDOW = 32
PAYLOAD = struct.Struct(">92xQ")
DEVICE_EXPIRY_SECONDS = 86_400
VISITOR_EXPIRY_SECONDS = 30
MAX_ROAMING_SECONDS = 10
# One offline session in this many gets messages, and collects them when it wakes or at the end.
OFFLINE_SAMPLE = 100
AWAKE_SECONDS = 2


class Device(Client):
    """Subscribes only once, so that a lost session or route shows as lost messages."""

    def __init__(self, load: "Load", name: bytes, node: int, stays: bool) -> None:
        super().__init__(name, node)
        self.load, self.stays, self.subscribed = load, stays, False
        self.resumed_in_step = -1
        self.woke = 0.0
        self.sampled = False

    @property
    def group(self) -> str:
        if not self.stays:
            return WOKEN
        return MOVED if self.resumed_in_step == self.load.step_number else BYSTANDERS

    def greeting(self) -> bytes:
        subscription = b"" if self.subscribed else subscribe_packet(b"to/" + self.name)
        return connect_packet(self.name, DEVICE_EXPIRY_SECONDS) + subscription

    def receive(self, kind: int, body: bytes) -> bytes:
        load = self.load
        if kind == PUBLISH:
            serial = PAYLOAD.unpack(body[-PAYLOAD.size :])[0]
            load.ledger.deliver(serial, self.name, time.monotonic(), self.group, self.woke)
            topic_end = 2 + int.from_bytes(body[:2], "big")
            return b"\x40\2" + body[topic_end : topic_end + 2]
        if kind == CONNACK and self.subscribed:
            load.counts["resumed" if body[0] & 1 else "not resumed"] += 1
            load.pool.established(self)
            self.resumed_in_step = load.step_number
            if not self.stays:
                load.waking.discard(self)
                load.awake[self] = time.monotonic() + AWAKE_SECONDS
        elif kind == SUBACK and body[-1] != 1:
            load.pool.fail(self)
        elif kind == SUBACK:
            self.subscribed = True
            load.pool.established(self)
            if not self.stays:
                load.pool.close(self)
                if self.sampled:
                    load.asleep.append(self)
        return b""


class Publisher(Client):
    """Has a clean session: what is unacknowledged when its connection breaks is not owed to anyone."""

    def __init__(self, load: "Load", name: bytes) -> None:
        super().__init__(name)
        self.load, self.packet_id = load, 0
        self.in_flight: dict[int, int] = {}

    def greeting(self) -> bytes:
        self.in_flight.clear()
        return connect_packet(self.name, 0)

    def message(self, recipient: bytes) -> bytes:
        self.packet_id = self.packet_id % 0xFFFF + 1
        serial = self.in_flight[self.packet_id] = self.load.ledger.publish(recipient, time.monotonic())
        return publish_packet(b"to/" + recipient, self.packet_id, PAYLOAD.pack(serial))

    def receive(self, kind: int, body: bytes) -> bytes:
        if kind == CONNACK:
            self.load.pool.established(self)
        elif kind == PUBACK:
            serial = self.in_flight.pop(int.from_bytes(body[:2], "big"))
            if len(body) > 2 and body[2] >= 0x80:
                self.load.counts["refused"] += 1
            else:
                self.load.ledger.acknowledge(serial)
        return b""


class Visitor(Client):
    """Comes once, under a new name, and leaves state of many kinds that the nodes must free."""

    def __init__(self, load: "Load", name: bytes, node: int) -> None:
        super().__init__(name, node)
        self.load = load

    def greeting(self) -> bytes:
        # Its will is queued in its own session, if that outlives the connection.
        connect = connect_packet(self.name, random.choice((0, VISITOR_EXPIRY_SECONDS)), b"visit/%s/will" % self.name)
        return connect + subscribe_packet(b"visit/%s/#" % self.name, b"$share/%s/jobs/%s" % (self.name, self.name))

    def receive(self, kind: int, body: bytes) -> bytes:
        if kind == SUBACK:
            return publish_packet(b"state/" + self.name, 1, PAYLOAD.pack(0), retain=True)
        if kind == PUBACK and body[1] == 1:
            return publish_packet(b"state/" + self.name, 2, b"", retain=True)
        if kind == PUBACK:
            self.load.counts["visits"] += 1
            self.load.pool.close(self)
        return b""


class Pace:
    """Turns a rate into a count per pass. It catches up on at most a second, so a stall lowers the achieved rate."""

    def __init__(self, rate: float = 0) -> None:
        self.rate, self.credit, self.last = rate, 0.0, time.monotonic()

    def due(self) -> int:
        now = time.monotonic()
        count, self.credit = divmod(self.credit + min(now - self.last, 1) * self.rate, 1)
        self.last = now
        return int(count)


class Load:
    def __init__(self, name: bytes, addresses: list[str]) -> None:
        self.name, self.nodes = name, len(addresses)
        self.ledger = Ledger()
        self.counts = self.ledger.counts
        self.pool = Pool(addresses, self.counts)
        self.publishers = [Publisher(self, b"%s-publisher-%d" % (name, n)) for n in range(PUBLISHERS)]
        self.recipients: list[Device] = []
        self.offline_to_add = self.visitors = 0
        self.messages, self.churn, self.pings = Pace(), Pace(), Pace()
        self.to_ping: list[Client] = []
        self.step_number = 0
        self.wakes = Pace()
        self.asleep: collections.deque[Device] = collections.deque()
        self.waking: set[Device] = set()
        self.awake: dict[Device, float] = {}  # until when

    # ---------------------------------------------------------------- commands

    def add_offline(self, count: int) -> None:
        self.offline_to_add = count

    def add_connected(self, count: int) -> None:
        devices = [Device(self, b"%s-device-%d" % (self.name, n), n % self.nodes, True) for n in range(count)]
        self.recipients += devices
        for client in (*self.publishers, *devices):
            self.pool.connect(client)
        self.pings = Pace(2 * (count + PUBLISHERS) / KEEPALIVE_SECONDS)

    def set_rates(self, messages: float, churn: float) -> None:
        self.messages, self.churn = Pace(messages), Pace(churn)

    def set_wake_rate(self, devices: float) -> None:
        self.wakes = Pace(devices)

    def begin_step(self) -> None:
        """Devices that have moved count as bystanders again."""
        self.step_number += 1

    def collect(self) -> None:
        for device in self.recipients:
            device.stays = True
        self.waking.clear()
        self.awake.clear()
        while self.asleep:
            self.pool.connect(self.asleep.pop())

    def print_owed(self) -> None:
        for recipient, published in self.ledger.oldest_owed(5):
            clock = time.strftime("%T", time.localtime(time.time() - time.monotonic() + published))
            print(f"not delivered: to {recipient.decode()}, published at {clock}", file=sys.stderr)

    def totals(self) -> dict[str, int]:
        return self.ledger.totals() | {
            "online": len(self.pool.online),
            "connecting": self.pool.pending + self.offline_to_add - len(self.waking),
            "in flight": sum(len(publisher.in_flight) for publisher in self.publishers),
        }

    # ---------------------------------------------------------------- one pass

    def step(self) -> None:
        self.pool.step()
        while self.offline_to_add and self.pool.pending < 2 * MAX_HANDSHAKES:
            self._add_offline_device()
        self._publish(self.messages.due())
        self._wake_and_sleep()
        for _ in range(self.churn.due()):
            self._churn()
        for _ in range(self.pings.due()):
            self.to_ping = self.to_ping or list(self.pool.online)
            if self.to_ping and (client := self.to_ping.pop()) in self.pool.online:
                self.pool.send(client, PINGREQ)

    def _add_offline_device(self) -> None:
        self.offline_to_add -= 1
        number = self.offline_to_add
        # Runs of clients go to one node, so that the sample covers all nodes.
        node = number // OFFLINE_SAMPLE % self.nodes
        device = Device(self, b"%s-offline-%d" % (self.name, number), node, False)
        if number % OFFLINE_SAMPLE == 0:
            device.sampled = True
            self.recipients.append(device)
        self.pool.connect(device)

    def _wake_and_sleep(self) -> None:
        now = time.monotonic()
        for device in [device for device, until in self.awake.items() if until < now and device in self.pool.online]:
            del self.awake[device]
            self.pool.close(device)
            self.asleep.append(device)
        for _ in range(min(self.wakes.due(), len(self.asleep))):
            device = self.asleep.popleft()
            device.woke, device.preferred_node = now, random.randrange(self.nodes)
            self.waking.add(device)
            self.pool.connect(device)

    def _publish(self, count: int) -> None:
        """Messages that fit into no publisher's window are not sent."""
        for _ in range(PUBLISHERS):
            if count == 0:
                return
            publisher = self.publishers.pop(0)
            self.publishers.append(publisher)
            batch = min(count, WINDOW - len(publisher.in_flight))
            if batch and publisher in self.pool.online:
                recipients = random.choices(self.recipients, k=batch)
                self.pool.send(publisher, b"".join(publisher.message(device.name) for device in recipients))
                count -= batch

    def _churn(self) -> None:
        self.visitors += 1
        self.pool.connect(Visitor(self, b"%s-visitor-%d" % (self.name, self.visitors), random.randrange(self.nodes)))
        device = random.choice(self.recipients)
        if device in self.pool.online:
            self.pool.close(device)
            device.preferred_node = random.randrange(self.nodes)
            self.pool.connect(device, random.uniform(0, MAX_ROAMING_SECONDS))


def main() -> None:
    load = Load(sys.argv[1].encode(), sys.argv[2:])
    while True:
        load.step()
        if select.select([sys.stdin], [], [], PASS_SECONDS)[0]:
            line = sys.stdin.readline()
            if not line:
                return
            method, *arguments = json.loads(line)
            getattr(load, method)(*arguments)
            print(json.dumps(load.totals()), flush=True)


if __name__ == "__main__":
    main()
