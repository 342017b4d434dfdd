"""The everyday workloads of secure.py: devices with TLS, passwords and persistent sessions."""

import asyncio
import asyncio.sslproto
import ssl
from collections.abc import Awaitable, Callable, Sequence

from lib.device_client import Device
from lib.fleet_sockets import packet, text
from lib.secure_brokers import PASSWORD, SecureNode

# MQTT 5, a user name and a password, no keepalive, and a session expiry of an hour.
CONNECT_HEADER = text(b"MQTT") + b"\5\xc0\0\0\5\x11" + (3600).to_bytes(4, "big")
TLS = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
TLS.check_hostname, TLS.verify_mode = False, ssl.CERT_NONE
TLS.set_ecdh_curve("prime256v1")
# asyncio would allocate 256 KB for each connection.
setattr(asyncio.sslproto.SSLProtocol, "max_size", 4096)

Nodes = Sequence[SecureNode]


def source_of(number: int) -> tuple[str, int]:
    return f"127.{1 + number // 62500}.{number // 250 % 250}.{number % 250 + 1}", 0


def connect_packet(name: str, password: bytes = PASSWORD) -> bytes:
    return packet(0x10, CONNECT_HEADER + 2 * text(name.encode()) + text(password))


class SecureDevice(Device):
    """One connection."""

    def __init__(self, number: int, node: SecureNode) -> None:
        super().__init__(f"d{number}", node.port, ack_delay=0)
        self.host, self.password = node.host, PASSWORD
        self.source = source_of(number)

    async def connect(self) -> None:
        loop = asyncio.get_running_loop()
        await loop.create_connection(lambda: self, self.host, self.port, ssl=TLS, local_addr=self.source)
        await self._request(connect_packet(self.name, self.password))

    async def report(self) -> None:
        await self.publish(f"devices/{self.name}/state", bytes(100))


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
