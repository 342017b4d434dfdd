"""The workloads of secure.py: devices with TLS, passwords and persistent sessions."""

import asyncio
import asyncio.sslproto
import contextlib
import dataclasses
import random
import ssl
import time
from collections.abc import Awaitable, Callable, Sequence

from brokers import BenchError
from lib.device_client import Device
from lib.fleet_sockets import packet, text
from lib.secure_brokers import PASSWORD, SecureNode, start_all
from lib.workload_brokers import kill

TIMEOUT_SECONDS = 10
HANDSHAKES_MAX = 200
# MQTT 5, a user name and a password, no keepalive, and a session expiry of an hour.
CONNECT_HEADER = text(b"MQTT") + b"\5\xc0\0\0\5\x11" + (3600).to_bytes(4, "big")
TLS = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
TLS.check_hostname, TLS.verify_mode = False, ssl.CERT_NONE
TLS.set_ecdh_curve("prime256v1")
# asyncio would allocate 256 KB for each connection.
setattr(asyncio.sslproto.SSLProtocol, "max_size", 4096)

Nodes = Sequence[SecureNode]


class SecureDevice(Device):
    """One connection."""

    def __init__(self, number: int, node: SecureNode) -> None:
        super().__init__(f"d{number}", node.port, ack_delay=0)
        self.host, self.password = node.host, PASSWORD
        self.source = f"127.{1 + number // 62500}.{number // 250 % 250}.{number % 250 + 1}", 0

    async def shake_hands(self) -> None:
        loop = asyncio.get_running_loop()
        await loop.create_connection(lambda: self, self.host, self.port, ssl=TLS, local_addr=self.source)

    async def log_in(self) -> None:
        await self._request(packet(0x10, CONNECT_HEADER + 2 * text(self.name.encode()) + text(self.password)))

    async def connect(self) -> None:
        await self.shake_hands()
        await self.log_in()

    async def report(self) -> None:
        await self.publish(f"devices/{self.name}/state", bytes(100))

    def abort(self) -> None:
        if hasattr(self, "_transport") and not self._closed.is_set():
            self._transport.abort()


def cpu_seconds(nodes: Nodes) -> float:
    return sum(node.cpu_seconds() for node in nodes)


async def cost(nodes: Nodes, devices: list[SecureDevice], rate: int, act: Callable[..., Awaitable[None]]) -> float:
    """The devices act once each, `rate` of them per second. Returns the brokers' CPU microseconds per device."""
    slots = asyncio.Semaphore(8)

    async def act_in_turn(index: int, device: SecureDevice) -> None:
        await asyncio.sleep(index / rate)
        async with slots:
            await act(device)

    before = cpu_seconds(nodes)
    await asyncio.gather(*(act_in_turn(*pair) for pair in enumerate(devices)))
    return 1e6 * (cpu_seconds(nodes) - before) / len(devices)


async def wake(device: SecureDevice) -> None:
    await device.connect()
    await device.report()
    await device.disconnect()


async def everyday(nodes: Nodes, numbers: range) -> tuple[float, float, float]:
    """The CPU time of a first login, of a message, and of waking. A backend receives every message."""
    messages = 10
    backend = SecureDevice(0, nodes[0])
    backend.name, backend.password = "backend", nodes[0].backend_password
    await backend.connect()
    await backend.subscribe("devices/#")
    devices = [SecureDevice(number, nodes[number % len(nodes)]) for number in numbers]
    login = await cost(nodes, devices, 100, SecureDevice.connect)
    message = await cost(nodes, devices * messages, 1000, SecureDevice.report)
    await asyncio.gather(*(device.disconnect() for device in devices))
    waking = await cost(nodes, [SecureDevice(number, nodes[number % len(nodes)]) for number in numbers], 100, wake)
    await backend.receive((messages + 1) * len(devices))
    await backend.disconnect()
    return login, message, waking


@dataclasses.dataclass
class Storm:
    connected: list[SecureDevice] = dataclasses.field(default_factory=list)
    attempts: int = 0
    seconds: float = 0
    cpu_seconds: float = 0


async def connect_all(nodes: Nodes, count: int, seconds_max: float) -> Storm:
    """Handshakes are limited, because this program would otherwise cause timeouts by itself."""
    result, handshakes = Storm(), asyncio.Semaphore(HANDSHAKES_MAX)
    began, before = time.monotonic(), cpu_seconds(nodes)

    async def attempt(device: SecureDevice) -> None:
        async with handshakes:
            result.attempts += 1
            deadline = time.monotonic() + TIMEOUT_SECONDS
            async with asyncio.timeout_at(deadline):
                await device.shake_hands()
        async with asyncio.timeout_at(deadline):
            await device.log_in()

    async def retry(number: int) -> None:
        while time.monotonic() < began + seconds_max:
            device = SecureDevice(number, random.choice(nodes))
            with contextlib.suppress(OSError, BenchError):
                await attempt(device)
                return result.connected.append(device)
            device.abort()

    await asyncio.gather(*map(retry, range(count)))
    result.seconds, result.cpu_seconds = time.monotonic() - began, cpu_seconds(nodes) - before
    return result


async def kill_and_disconnect(nodes: Nodes, devices: list[SecureDevice]) -> None:
    for node in nodes:
        kill(node)
    for device in devices:
        device.abort()
    await asyncio.sleep(0.1)


async def storm(nodes: Nodes, count: int, seconds_max: float) -> tuple[Storm, list[int | None]]:
    """The return of the devices after a kill, and the hashes of each node. Leaves the nodes stopped."""
    first = await connect_all(nodes, count, seconds_max)
    await kill_and_disconnect(nodes, first.connected)
    start_all(nodes)
    result = await connect_all(nodes, count, seconds_max)
    hashes = [node.hashes() for node in nodes]
    await kill_and_disconnect(nodes, result.connected)
    return result, hashes
