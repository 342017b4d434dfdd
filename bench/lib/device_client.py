"""An MQTT 5 client with a persistent session, whose acknowledgements can be late, as over a mobile network."""

import asyncio
import collections
import contextlib
import typing

from brokers import BenchError
from lib.fleet_sockets import CONNACK, connect_packet, publish_packet, split_packets, subscribe_packet

PUBLISH, PUBACK, SUBACK = 3, 4, 9
REASON_OFFSETS = {CONNACK: 1, PUBACK: 2, SUBACK: -1}


class Device(asyncio.Protocol):
    def __init__(self, name: str, port: int, ack_delay: float) -> None:
        self.name, self.port, self.ack_delay = name, port, ack_delay
        self._unread = b""
        self._requests: collections.deque[asyncio.Future[int]] = collections.deque()
        self._acknowledged = asyncio.Semaphore(0)
        self._closed = asyncio.Event()
        self._packet_id = 0

    async def connect(self) -> None:
        self._closed.clear()
        await asyncio.get_running_loop().create_connection(lambda: self, "127.0.0.1", self.port)
        await self._request(connect_packet(self.name.encode(), expiry=3600))

    async def subscribe(self, topic: str) -> None:
        await self._request(subscribe_packet(topic.encode()))

    async def publish(self, topic: str, payload: bytes, retain: bool = False) -> None:
        self._packet_id = self._packet_id % 65535 + 1
        await self._request(publish_packet(topic.encode(), self._packet_id, payload, retain))

    async def receive(self, count: int) -> None:
        """Waits until this many more messages have been acknowledged."""
        for _ in range(count):
            await self._acknowledged.acquire()

    async def disconnect(self) -> None:
        self._transport.write(b"\xe0\0")
        await self._closed.wait()

    async def _request(self, packet: bytes) -> None:
        self._requests.append(asyncio.get_running_loop().create_future())
        self._transport.write(packet)
        if (reason := await self._requests[-1]) >= 0x80:
            raise BenchError(f"{self.name} was refused or disconnected ({reason:#x})")

    def _answer(self, reason: int) -> None:
        with contextlib.suppress(asyncio.InvalidStateError):  # the workload has timed out
            self._requests.popleft().set_result(reason)

    def _acknowledge(self, packet_ids: list[bytes]) -> None:
        self._transport.write(b"".join(b"\x40\2" + packet_id for packet_id in packet_ids))
        for _ in packet_ids:
            self._acknowledged.release()

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        self._transport = typing.cast(asyncio.Transport, transport)

    def connection_lost(self, error: Exception | None) -> None:
        self._closed.set()
        while self._requests:
            self._answer(0x80)

    def data_received(self, data: bytes) -> None:
        packets, self._unread = split_packets(self._unread + data)
        packet_ids = []
        for kind, body in packets:
            if kind == PUBLISH:
                packet_ids.append(body[2 + body[1] : 4 + body[1]])
            elif (offset := REASON_OFFSETS.get(kind)) is not None:
                self._answer(body[offset] if offset < len(body) else 0)
        if packet_ids:
            asyncio.get_running_loop().call_later(self.ack_delay, self._acknowledge, packet_ids)
