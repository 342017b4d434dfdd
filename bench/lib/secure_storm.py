"""The reconnect storm of secure.py: a fleet returns after all nodes were killed."""

import collections
import dataclasses
import math
import multiprocessing
import random
import select
import socket
import ssl
import time
from multiprocessing.connection import Connection

from lib.secure_brokers import SecureNode, start_all
from lib.secure_loads import TLS, Nodes, connect_packet, cpu_seconds, source_of
from lib.workload_brokers import kill

TIMEOUT_SECONDS = 10
# A process may have few file descriptors.
DEVICES_PER_PROCESS = 10_000


@dataclasses.dataclass
class Storm:
    connected: int
    attempts: int
    seconds: float
    cpu_seconds: float
    hashes: list[int | None]


class Attempt:
    def __init__(self, number: int, node: SecureNode) -> None:
        self.number, self.deadline, self.has_sent = number, time.monotonic() + TIMEOUT_SECONDS, False
        self.socket = socket.socket()
        self.socket.setblocking(False)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.socket.bind(source_of(number))
        self.socket.connect_ex((node.host, node.port))
        self.descriptor = self.socket.fileno()

    def advance(self) -> bool | None:
        """Returns whether the device was admitted, or None while it waits for the node."""
        try:
            if not isinstance(self.socket, ssl.SSLSocket):
                self.socket = TLS.wrap_socket(self.socket, do_handshake_on_connect=False)
            if not self.has_sent:
                self.socket.do_handshake()
                self.socket.send(connect_packet(f"d{self.number}"))
                self.has_sent = True
            return self.socket.recv(1024)[3:4] == b"\0"
        except ssl.SSLWantReadError:
            return None
        except OSError:
            return False


class Devices:
    """Devices that all connect at once, and retry without a pause."""

    def __init__(self, nodes: Nodes, numbers: range) -> None:
        self.nodes, self.due, self.attempts = nodes, collections.deque(numbers), 0
        # A real device reads its responses at once, so they must not queue behind the ClientHellos of others.
        self.opening, self.poll = select.epoll(), select.epoll()
        self.waiting: collections.OrderedDict[int, Attempt] = collections.OrderedDict()
        self.connected: list[Attempt] = []

    def connect(self, deadline: float) -> None:
        while (self.due or self.waiting) and time.monotonic() < deadline:
            while self.due:
                self._begin(Attempt(self.due.popleft(), random.choice(self.nodes)))
            opened = self.opening.poll(0, 100)
            for descriptor, _ in self.poll.poll(0 if opened else 0.01, DEVICES_PER_PROCESS):
                self._advance(self.waiting[descriptor])
            for descriptor, _ in opened:
                self.poll.register(descriptor, select.EPOLLIN)
                self._advance(self.waiting[descriptor])
            while self.waiting and (oldest := next(iter(self.waiting.values()))).deadline < time.monotonic():
                self._end(oldest, False)

    def _begin(self, attempt: Attempt) -> None:
        self.attempts += 1
        self.waiting[attempt.descriptor] = attempt
        self.opening.register(attempt.descriptor, select.EPOLLOUT | select.EPOLLONESHOT)

    def _advance(self, attempt: Attempt) -> None:
        if (admitted := attempt.advance()) is not None:
            self._end(attempt, admitted)

    def _end(self, attempt: Attempt, admitted: bool) -> None:
        del self.waiting[attempt.descriptor]
        if admitted:
            self.poll.unregister(attempt.descriptor)
            self.connected.append(attempt)
        else:
            attempt.socket.close()
            self.due.append(attempt.number)


def run_devices(nodes: Nodes, numbers: range, deadline: float, sender: Connection) -> None:
    devices = Devices(nodes, numbers)
    devices.connect(deadline)
    sender.send((len(devices.connected), devices.attempts))
    time.sleep(max(deadline - time.monotonic(), 0) + TIMEOUT_SECONDS)


class LoadProcess:
    """Connects a part of the fleet, and keeps it connected until the process is killed."""

    def __init__(self, nodes: Nodes, numbers: range, deadline: float) -> None:
        self.result, sender = multiprocessing.Pipe(duplex=False)
        context = multiprocessing.get_context("fork")
        self.process = context.Process(target=run_devices, args=(nodes, numbers, deadline, sender), daemon=True)
        self.process.start()
        sender.close()


def connect_and_kill(nodes: Nodes, count: int, seconds_max: float) -> Storm:
    began, before, parts = time.monotonic(), cpu_seconds(nodes), math.ceil(count / DEVICES_PER_PROCESS)
    loads = [LoadProcess(nodes, range(part, count, parts), began + seconds_max) for part in range(parts)]
    try:
        connected, attempts = zip(*(load.result.recv() for load in loads))
        seconds, used = time.monotonic() - began, cpu_seconds(nodes) - before
        return Storm(sum(connected), sum(attempts), seconds, used, [node.hashes() for node in nodes])
    finally:
        for node in nodes:
            kill(node)
        for load in loads:
            load.process.kill()
            load.process.join()


def storm(nodes: Nodes, count: int, seconds_max: float) -> Storm:
    """The first storm creates the sessions, and the second is measured. Leaves the nodes stopped."""
    connect_and_kill(nodes, count, seconds_max)
    start_all(nodes)
    return connect_and_kill(nodes, count, seconds_max)
