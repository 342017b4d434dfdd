"""The workloads of devices.py. Each function runs against fresh nodes."""

import asyncio
import dataclasses
import functools
import os
import random
import time
from collections.abc import Awaitable, Callable, Sequence

from brokers import Broker
from lib.device_client import Device
from lib.device_costs import Cost, FsyncCounter, Meter

DISTANT_SECONDS = 0.1


@dataclasses.dataclass
class Fleet:
    nodes: Sequence[Broker]
    fsyncs: FsyncCounter
    seconds: float
    scale: float

    def count(self, full: int) -> int:
        return max(2, round(full * self.scale))

    async def devices(
        self, prefix: str, count: int, topic: str = "", ack_delay: float = 0, offline: bool = False
    ) -> list[Device]:
        """They are spread over the nodes. `{}` in `topic` stands for a device's name."""

        async def prepare(device: Device) -> None:
            await device.connect()
            if topic:
                await device.subscribe(topic.format(device.name))
            if offline:
                await device.disconnect()

        made = [Device(f"{prefix}{i}", self.nodes[i % len(self.nodes)].port, ack_delay) for i in range(count)]
        for first in range(0, count, 64):
            await asyncio.gather(*map(prepare, made[first : first + 64]))
        return made

    async def meter(self) -> Meter:
        await asyncio.sleep(1.2)  # for the last writes of the preparation
        return Meter(self.nodes, self.fsyncs)


async def at_rate(rate: float, count: int, action: Callable[[int], Awaitable[None]], even: bool = False) -> None:
    """Independent devices act at random moments, unless `even`."""
    chance, due, started = random.Random(1), time.monotonic(), []
    for number in range(count):
        await asyncio.sleep(due - time.monotonic())
        started.append(asyncio.ensure_future(action(number)))
        due += 1 / rate if even else chance.expovariate(rate)
    await asyncio.gather(*started)


async def steady(fleet: Fleet, rate: int, receivers: int, ack_delay: float) -> Cost:
    devices = await fleet.devices("d", receivers, "to/{}", ack_delay)
    publishers = await fleet.devices("p", rate)
    chance, count = random.Random(2), round(rate * fleet.seconds)

    async def send(number: int) -> None:
        device = chance.choice(devices)
        await publishers[number % rate].publish(f"to/{device.name}", os.urandom(100))
        await device.receive(1)

    await at_rate(rate, rate, send)
    meter = await fleet.meter()
    await at_rate(rate, count, send)
    return meter.per(count)


async def waking(fleet: Fleet) -> Cost:
    count = round(100 * fleet.seconds)
    devices = await fleet.devices("d", count, "to/{}", offline=True)
    (backend,) = await fleet.devices("backend", 1, "from/#")

    async def wake(number: int) -> None:
        device = devices[number]
        await device.connect()
        await device.subscribe(f"to/{device.name}")
        await device.publish(f"from/{device.name}", os.urandom(100))
        await device.disconnect()

    meter = await fleet.meter()
    await at_rate(100, count, wake)
    await backend.receive(count)
    return meter.per(count)


async def queued(fleet: Fleet, offline: int, returning: int, messages: int, size: int, ack_delay: float) -> Cost:
    devices = await fleet.devices("d", fleet.count(offline), "all", ack_delay, offline=True)
    (publisher,) = await fleet.devices("p", 1)
    for _ in range(messages):
        await publisher.publish("all", os.urandom(size))
    awake = random.Random(1).sample(devices, fleet.count(returning))
    meter = await fleet.meter()
    await asyncio.gather(*(device.connect() for device in awake))
    await asyncio.gather(*(device.receive(messages) for device in awake))
    return meter.per(len(awake) * messages)


async def retained_image(fleet: Fleet) -> Cost:
    devices = await fleet.devices("d", fleet.count(100), ack_delay=3 * DISTANT_SECONDS)
    await devices[0].publish("firmware", os.urandom(900_000), retain=True)

    async def fetch(number: int) -> None:
        await devices[number].subscribe("firmware")
        await devices[number].receive(1)

    meter = await fleet.meter()
    await at_rate(20, len(devices), fetch, even=True)
    return meter.per(len(devices))


@dataclasses.dataclass
class Workload:
    title: str
    run: Callable[[Fleet], Awaitable[Cost]]
    unit: str
    about: str
    varies_delay: bool = False  # it also runs with a longer node.store_commit_delay


def broadcasts(offline: int) -> Workload:
    run = functools.partial(queued, offline=offline, returning=100, messages=300, size=100, ack_delay=0)
    about = "100 of the devices return to 300 queued messages of 100 bytes."
    return Workload(f"Queued broadcasts, {offline:,} offline devices", run, "delivery", about)


WORKLOADS = {
    "distant": Workload(
        "Distant subscribers", functools.partial(steady, rate=200, receivers=100, ack_delay=DISTANT_SECONDS), "message",
        "200 publishers send 100 bytes a second each to one of 100 devices, which acknowledge after 100 ms.",
        varies_delay=True,
    ),
    "home": Workload(
        "A home", functools.partial(steady, rate=10, receivers=1, ack_delay=0), "message",
        "Ten sensors send 100 bytes a second each to a hub, which acknowledges at once.",
    ),
    "waking": Workload(
        "Devices that wake and sleep", waking, "connection",
        "100 devices a second resume their sessions, subscribe again, publish to a backend, and disconnect.",
    ),
    "broadcast-200": broadcasts(200),
    "broadcast-20000": broadcasts(20_000),
    "queued-firmware": Workload(
        "Queued firmware",
        functools.partial(queued, offline=300, returning=300, messages=32, size=125_000, ack_delay=DISTANT_SECONDS),
        "delivery", "300 devices return at once to the same 4 MB in 32 messages, and acknowledge after 100 ms.",
    ),
    "retained-firmware": Workload(
        "Retained firmware", retained_image, "delivery",
        "100 devices, 20 a second, subscribe to a retained image of 900 KB, and acknowledge after 300 ms.",
    ),
}
