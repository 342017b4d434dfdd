"""Loads on durable sessions. Most return messages a second, and the bytes that the broker wrote for each."""

import collections
import contextlib
import json
import pathlib
import re
import socket
import struct
import subprocess
import threading
import time

from brokers import Broker, Mosquitto
from lib.durable_brokers import AnyDurable
from restart import PAYLOAD, connect, kill, packet, publish_all, text, timed

WINDOW = 32


class Reader:
    """The client of a session that put_to_sleep() has made. Packets are shorter than 128 bytes."""

    def __init__(self, broker: Broker, number: int = 0) -> None:
        self.socket, self.rest = connect(broker.port, b"c%d" % number, clean=False), b""
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.got: list[bytes] = []

    def read(self, count: float, answer_after: float = 0) -> None:
        """Reads and acknowledges until it has got that many."""
        while len(self.got) < count:
            if not (more := self.socket.recv(1 << 16)):
                raise ConnectionResetError
            self.rest, answers = self.rest + more, b""
            while len(self.rest) > 1 and len(self.rest) >= (size := 2 + self.rest[1]):
                behind_topic, self.rest = self.rest[4 + self.rest[3] : size], self.rest[size:]
                answers += b"\x40\2" + behind_topic[:2]
                self.got.append(behind_topic[2:])
            if answer_after:
                time.sleep(answer_after)
            self.socket.sendall(answers)

    def read_until_silent(self) -> None:
        self.socket.settimeout(5)
        with self.socket, contextlib.suppress(OSError):
            self.read(float("inf"))


def begin_session(broker: Broker, number: int) -> socket.socket:
    """Sends CONNECT without waiting. One source address has too few ports for 100,000 sessions."""
    client = socket.create_connection(("127.0.0.1", broker.port), source_address=(f"127.0.1.{number % 250 + 1}", 0))
    client.sendall(packet(0x10, text(b"MQTT") + bytes([4, 0, 0, 0]) + text(b"c%d" % number)))
    return client


def put_to_sleep(broker: Broker, topics: list[bytes]) -> None:
    """A session for each topic; a hundred share one write of the disk."""
    for first in range(0, len(topics), 100):
        clients = [begin_session(broker, n) for n in range(first, min(first + 100, len(topics)))]
        for client, topic in zip(clients, topics[first : first + 100], strict=True):
            assert client.recv(4)[3] == 0
            client.sendall(packet(0x82, b"\0\1" + text(topic) + b"\1"))
        for client in clients:
            client.recv(5)
            client.sendall(b"\xe0\0")
        for client in clients:
            client.recv(1)
            client.close()


def publishes(topics: list[bytes]) -> list[bytes]:
    return [packet(0x32, text(topic) + struct.pack(">H", n % 65535 + 1) + PAYLOAD) for n, topic in enumerate(topics)]


def written(broker: Broker) -> int:
    return int(re.findall(r"\nwrite_bytes: (\d+)", pathlib.Path(f"/proc/{broker.pid}/io").read_text())[0])


def sleeping(broker: Broker, sessions: int, count: int, window: int) -> tuple[float, float]:
    put_to_sleep(broker, [b"t"] * sessions)
    before = written(broker)
    seconds = publish_all(broker.port, publishes([b"t"] * count), window)
    return count / seconds, (written(broker) - before) / count


def connected(broker: Broker, programs: pathlib.Path, qos: int, clean: bool) -> tuple[float, float]:
    put_to_sleep(broker, [b"elsewhere"])
    before = written(broker)
    command = [programs / "meshmq_bench", "p2p", "-c", 20, "-q", qos, "--window", 20, "-d", 2, "--clean", int(clean)]
    done = subprocess.run([*map(str, command), "-p", str(broker.port), "--json"], capture_output=True, check=True)
    result = json.loads(done.stdout)
    return result["delivered"] / result["seconds"], (written(broker) - before) / result["delivered"]


def slow_reader(broker: Broker, rounds: int = 200) -> tuple[float, float]:
    put_to_sleep(broker, [b"t"])
    reader, batch = Reader(broker), b"".join(publishes([b"t"] * WINDOW))
    with reader.socket, connect(broker.port, b"publisher") as publisher:
        before, began = written(broker), time.monotonic()
        for _ in range(rounds):
            publisher.sendall(batch)
            reader.read(len(reader.got) + WINDOW, answer_after=0.001)
            publisher.recv(4 * WINDOW, socket.MSG_WAITALL)
        return rounds * WINDOW / (time.monotonic() - began), (written(broker) - before) / (rounds * WINDOW)


def prompt_reader(broker: Broker, window: int, rounds: int = 3000) -> tuple[float, float]:
    """The publisher's PUBACK waits for that of a connected persistent subscriber, or for the disk."""
    put_to_sleep(broker, [b"t"])
    reader, batch = Reader(broker), b"".join(publishes([b"t"] * window))
    with reader.socket, connect(broker.port, b"publisher") as publisher:
        before, began = written(broker), time.monotonic()
        for _ in range(rounds):
            publisher.sendall(batch)
            reader.read(len(reader.got) + window)
            publisher.recv(4 * window, socket.MSG_WAITALL)
        return rounds * window / (time.monotonic() - began), (written(broker) - before) / (rounds * window)


def prepare(broker: AnyDurable, topics: list[bytes], messages: int = 0) -> None:
    """Many sleeping sessions. mosquitto saves them once: after each change it would take hours."""

    def autosave(old: str, new: str) -> None:
        if isinstance(broker, Mosquitto):
            broker.stop()
            broker.persistence = broker.persistence.replace(old, new)
            broker.start()

    autosave("interval 1", "interval 0")
    put_to_sleep(broker, topics)
    publish_all(broker.port, publishes(topics * messages), 100)
    autosave("interval 0", "interval 1")


def half_asleep(broker: AnyDurable, sessions: int, count: int = 10) -> tuple[float, float]:
    prepare(broker, [b"t"] * sessions)
    readers = [Reader(broker, number) for number in range(sessions // 2)]
    before, began = written(broker), time.monotonic()
    publish_all(broker.port, publishes([b"t"] * count), 1)
    for reader in readers:
        reader.read(count)
    return count / (time.monotonic() - began), (written(broker) - before) / count


def restart_time(broker: AnyDurable, sessions: int, messages: int) -> float:
    """Seconds until the last session's client has its queue."""
    prepare(broker, [b"s/%d" % n for n in range(sessions)], messages)
    kill(broker)
    return timed(broker.start) + timed(lambda: Reader(broker, sessions - 1).read(messages))


def publish_until_killed(broker: Broker, prefix: int) -> list[bytes]:
    """Returns the payloads that were acknowledged; none is sent twice."""
    acknowledged: list[bytes] = []
    killer = threading.Timer(0.5, kill, [broker])
    with connect(broker.port, b"publisher") as publisher, contextlib.suppress(OSError):
        killer.start()
        while True:
            batch = {struct.pack(">H", n + 1): b"%d %d" % (prefix, len(acknowledged) + n) for n in range(WINDOW)}
            publisher.sendall(b"".join(packet(0x32, text(b"t") + key + value) for key, value in batch.items()))
            answers = publisher.recv(4 * WINDOW, socket.MSG_WAITALL)
            acknowledged += [batch[answers[end - 2 : end]] for end in range(4, len(answers) + 1, 4)]
            time.sleep(0.005)
    killer.join()
    return acknowledged


def kills(broker: AnyDurable, count: int) -> tuple[int, int, int]:
    """Messages that were acknowledged, those of them that were lost, and repetitions."""
    put_to_sleep(broker, [b"t"])
    acknowledged: list[bytes] = []
    got: collections.Counter[bytes] = collections.Counter()
    for number in range(count + 1):
        reader = Reader(broker)
        thread = threading.Thread(target=reader.read_until_silent)
        thread.start()
        if number < count:
            acknowledged += publish_until_killed(broker, number)
            broker.start()
        thread.join()
        got.update(reader.got)
    return len(acknowledged), len(set(acknowledged) - set(got)), got.total() - len(got)
