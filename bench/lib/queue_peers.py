"""A RabbitMQ quorum queue and a NATS JetStream work queue for queues.py, each through its native protocol."""

import contextlib
import importlib
import json
import os
import pathlib
import socket
from collections.abc import Sequence
from typing import Protocol

from brokers import BenchError, Broker, free_port, wait_until

BATCH = 100
WINDOW = 32
PAYLOAD_BYTES = 100


class WorkQueue(Protocol):
    """Has a copy on every node. The publisher and the consumer use nodes other than the queue's, if there are any."""

    @property
    def nodes(self) -> Sequence[Broker]: ...

    def fill(self, batches: int) -> None:
        """Waits for the confirmations of each batch."""

    def drain(self, count: int) -> None:
        """Acknowledges each message by itself."""


class Server(Broker):
    def __init__(self, directory: pathlib.Path) -> None:
        super().__init__(directory)
        self.name = directory.name
        self.port, self.cluster_port = free_port(), free_port()
        self.command: list[object] = []
        self.env = dict(os.environ)

    def start(self) -> None:
        self._spawn(self.command, self.env)
        wait_until(self._answers, self.name, 180)


class RabbitServer(Server):
    @property
    def pid(self) -> int:
        """Of the virtual machine, not of its start script."""
        return int((self.directory / "pid").read_text())


class RabbitQueue:
    def __init__(self, stack: contextlib.ExitStack, directory: pathlib.Path, size: int, program: str) -> None:
        self.pika = importlib.import_module("pika")
        epmd = Server(directory / "epmd")
        epmd.command = ["epmd", "-address", "127.0.0.1", "-port", epmd.port]
        stack.enter_context(epmd)
        self.nodes = [RabbitServer(directory / f"r{i}") for i in range(size)]
        for node in self.nodes:
            config = node.directory / "rabbitmq.conf"
            config.write_text(
                f"listeners.tcp.1 = 127.0.0.1:{node.port}\ndistribution.listener.interface = 127.0.0.1\n"
                "cluster_formation.classic_config.nodes.1 = r0@localhost\n"
            )
            paths = {"MNESIA_BASE": "data", "LOG_BASE": "log", "PID_FILE": "pid", "ENABLED_PLUGINS_FILE": "plugins"}
            settings = {"NODENAME": f"{node.name}@localhost", "DIST_PORT": node.cluster_port, "CONFIG_FILE": config}
            settings |= {key: node.directory / name for key, name in paths.items()}
            node.env |= {f"RABBITMQ_{key}": str(value) for key, value in settings.items()}
            node.env |= {"HOME": str(directory), "ERL_EPMD_PORT": str(epmd.port)}
            node.command = [program]
            stack.enter_context(node)
        with self.pika.BlockingConnection(self.address(0)) as connection:
            connection.channel().queue_declare("jobs", durable=True, arguments={"x-queue-type": "quorum"})

    def address(self, index: int) -> object:
        return self.pika.ConnectionParameters("127.0.0.1", self.nodes[index % len(self.nodes)].port)

    def fill(self, batches: int) -> None:
        with self.pika.BlockingConnection(self.address(1)) as connection:
            channel = connection.channel()
            channel.tx_select()
            for _ in range(batches):
                for _ in range(BATCH):
                    channel.basic_publish("", "jobs", os.urandom(PAYLOAD_BYTES))
                channel.tx_commit()

    def drain(self, count: int) -> None:
        with self.pika.BlockingConnection(self.address(2)) as connection:
            channel = connection.channel()
            channel.basic_qos(prefetch_count=WINDOW)
            for _, (delivery, *_) in zip(range(count), channel.consume("jobs", inactivity_timeout=60)):
                channel.basic_ack(delivery.delivery_tag)


class NatsClient:
    def __init__(self, node: Broker, timeout: float = 60) -> None:
        self.socket = socket.create_connection(("127.0.0.1", node.port), timeout)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.input = self.socket.makefile("rb")
        self.inbox = os.urandom(4).hex().encode()
        self.socket.sendall(b'CONNECT {"verbose":false}\r\nSUB %s 1\r\n' % self.inbox)

    def send(self, subject: bytes, bodies: list[bytes]) -> None:
        self.socket.sendall(b"".join(b"PUB %s %s %d\r\n%s\r\n" % (subject, self.inbox, len(b), b) for b in bodies))

    def receive(self) -> tuple[bytes, bytes]:
        """The reply subject and the body of the next message."""
        while (words := self.input.readline().split())[0] != b"MSG":
            if words[0] == b"PING":
                self.socket.sendall(b"PONG\r\n")
        return words[-2], self.input.read(int(words[-1]) + 2)


class NatsQueue:
    def __init__(self, stack: contextlib.ExitStack, directory: pathlib.Path, size: int, program: str) -> None:
        self.nodes = [Server(directory / f"n{i}") for i in range(size)]
        routes = [f"nats://127.0.0.1:{node.cluster_port}" for node in self.nodes]
        for node, route in zip(self.nodes, routes):
            node.command = [program, "-js", "-sd", node.directory, "-a", "127.0.0.1", "-p", node.port, "-n", node.name]
            if size > 1:
                node.command += ["--cluster_name", "bench", "--cluster", route, "--routes", ",".join(routes)]
            stack.enter_context(node)
        stream = {"name": "jobs", "subjects": ["jobs"], "retention": "workqueue", "num_replicas": size}
        leader = self.call(b"STREAM.CREATE.jobs", stream).get("cluster", {}).get("leader")
        self.nodes.sort(key=lambda node: node.name != leader)
        config = {"durable_name": "c", "ack_policy": "explicit", "deliver_subject": "out", "max_ack_pending": WINDOW}
        self.call(b"CONSUMER.DURABLE.CREATE.jobs.c", {"stream_name": "jobs", "config": config})

    def call(self, operation: bytes, request: object) -> dict[str, dict[str, str]]:
        """Repeated until the cluster has a leader."""
        answer: dict[str, dict[str, str]] = {}

        def succeeds() -> bool:
            nonlocal answer
            client = NatsClient(self.nodes[0], 3)
            client.send(b"$JS.API." + operation, [json.dumps(request).encode()])
            with contextlib.suppress(TimeoutError):
                answer = json.loads(client.receive()[1])
            return "config" in answer

        wait_until(succeeds, operation.decode(), 60, 0.5)
        return answer

    def fill(self, batches: int) -> None:
        client = NatsClient(self.nodes[1 % len(self.nodes)])
        for _ in range(batches):
            client.send(b"jobs", [os.urandom(PAYLOAD_BYTES) for _ in range(BATCH)])
            if any(b"error" in client.receive()[1] for _ in range(BATCH)):
                raise BenchError("JetStream refused a message")

    def drain(self, count: int) -> None:
        client = NatsClient(self.nodes[-1])
        client.socket.sendall(b"SUB out 2\r\n")
        for _ in range(count):
            client.socket.sendall(b"PUB %s 0\r\n\r\n" % client.receive()[0])
