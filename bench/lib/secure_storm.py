"""The reconnect storm of secure.py: a fleet returns after all nodes were killed."""

import asyncio
import contextlib
import dataclasses
import math
import multiprocessing
import random
import time
from multiprocessing.connection import Connection

from brokers import BenchError
from lib.secure_brokers import start_all
from lib.secure_loads import Nodes, SecureDevice, cpu_seconds
from lib.workload_brokers import kill

TIMEOUT_SECONDS = 10
# Of one load process, which would cause timeouts by itself with more handshakes, and has few file descriptors.
HANDSHAKES_MAX = 200
DEVICES_PER_PROCESS = 10_000


@dataclasses.dataclass
class Storm:
    connected: int
    attempts: int
    seconds: float
    cpu_seconds: float
    hashes: list[int | None]


class LoadProcess:
    """Connects a part of the fleet, and keeps it connected until the process is killed."""

    def __init__(self, nodes: Nodes, numbers: range, deadline: float) -> None:
        self.nodes, self.deadline, self.attempts = nodes, deadline, 0
        self.handshakes = asyncio.Semaphore(HANDSHAKES_MAX)
        self.result, sender = multiprocessing.Pipe(duplex=False)
        context = multiprocessing.get_context("fork")
        self.process = context.Process(target=lambda: asyncio.run(self._run(numbers, sender)), daemon=True)
        self.process.start()
        sender.close()

    async def _run(self, numbers: range, sender: Connection) -> None:
        connected = sum(await asyncio.gather(*map(self._connect, numbers)))
        sender.send((connected, self.attempts))
        await asyncio.sleep(self.deadline + TIMEOUT_SECONDS - time.monotonic())

    async def _connect(self, number: int) -> bool:
        while time.monotonic() < self.deadline:
            device = SecureDevice(number, random.choice(self.nodes))
            with contextlib.suppress(OSError, BenchError):
                await self._attempt(device)
                return True
            device.abort()
        return False

    async def _attempt(self, device: SecureDevice) -> None:
        async with self.handshakes:
            self.attempts += 1
            timeout = time.monotonic() + TIMEOUT_SECONDS
            async with asyncio.timeout_at(timeout):
                await device.shake_hands()
        async with asyncio.timeout_at(timeout):
            await device.log_in()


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
