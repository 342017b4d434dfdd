"""Brokers that keep sessions on disk, set up to do so. RabbitMQ and NATS take part where Debian's are installed."""

import contextlib
import os
import pathlib
import shutil
import subprocess
import tempfile
from collections.abc import Iterator

from brokers import Broker, MeshNode, Mosquitto, free_port, wait_until

START_SECONDS = 600
UNMODERATED = "unmoderated"  # as `disk`, with node.wake_moderation = off


class RabbitMQ(Broker):
    """Classic queues. Its EPMD is its own, and ends with it."""

    name = "RabbitMQ"
    program = "/usr/lib/rabbitmq/bin/rabbitmq-server"
    start_seconds = START_SECONDS
    epmd: subprocess.Popen[bytes] | None = None

    def start(self) -> None:
        self.stop()
        epmd_port = str(free_port())
        self.epmd = subprocess.Popen(["epmd", "-address", "127.0.0.1", "-port", epmd_port])
        self.launch("bench@localhost", epmd_port, self.directory, "mqtt.prefetch = 32\n")

    def launch(self, node: str, epmd_port: str, home: pathlib.Path, config: str) -> None:
        """Nodes with the same `home` have the same cookie."""
        self.port = free_port()
        (self.directory / "plugins").write_text("[rabbitmq_mqtt].")
        (self.directory / "rabbitmq.conf").write_text(
            f"listeners.tcp = none\nmqtt.listeners.tcp.1 = 127.0.0.1:{self.port}\n{config}"
            "log.connection.level = error\n"
        )
        settings = {
            "NODENAME": node,
            "DIST_PORT": free_port(),
            "CONFIG_FILE": self.directory / "rabbitmq.conf",
            "ENABLED_PLUGINS_FILE": self.directory / "plugins",
            "MNESIA_BASE": self.directory / "data",
            "LOG_BASE": self.directory,
            "LOGS": "-",
            "SERVER_ADDITIONAL_ERL_ARGS": "-start_epmd false -kernel inet_dist_use_interface {127,0,0,1}",
        }
        environment = {f"RABBITMQ_{key}": str(value) for key, value in settings.items()}
        environment |= {"HOME": str(home), "ERL_EPMD_PORT": epmd_port, "ERL_EPMD_ADDRESS": "127.0.0.1"}
        self.log_path.write_text("")
        # Only so does the script become the broker's process.
        self._spawn([self.program], env={**os.environ, **environment, "RUNNING_UNDER_SYSTEMD": "true"})
        wait_until(self._has_started, "RabbitMQ has started", self.start_seconds)

    def _has_started(self) -> bool:
        """The log is asked, because a start may fail if the port is polled."""
        self._check_alive()
        return "Server startup complete" in self.log_path.read_text()

    def stop(self) -> None:
        for process in filter(None, (self.process, self.epmd)):
            process.kill()
            process.wait()


class Nats(Broker):
    name = "NATS"
    program = "/usr/sbin/nats-server"

    def start(self) -> None:
        self.port = free_port()
        config = self.directory / "nats.conf"
        config.write_text(
            f'server_name: bench\nlisten: "127.0.0.1:{free_port()}"\njetstream {{ store_dir: "{self.directory}" }}\n'
            f'mqtt {{ listen: "127.0.0.1:{self.port}", max_ack_pending: 32 }}\n'
        )
        self._spawn([self.program, "-c", config])
        wait_until(self._answers, "NATS listens", START_SECONDS)


AnyDurable = MeshNode | Mosquitto | RabbitMQ | Nats


def installed() -> dict[str, str]:
    """The other brokers' versions, by name."""
    found = {"mosquitto": Mosquitto.version()}
    for name, program in ((RabbitMQ.name, RabbitMQ.program), (Nats.name, Nats.program)):
        if shutil.which(program):
            ask = ["dpkg-query", "-Wf${source:Upstream-Version}", pathlib.Path(program).name]
            found[name] = subprocess.check_output(ask, text=True)
    return found


def make(kind: str, directory: pathlib.Path, programs: pathlib.Path) -> AnyDurable:
    if kind == RabbitMQ.name:
        return RabbitMQ(directory)
    if kind == Nats.name:
        return Nats(directory)
    if kind == Mosquitto.name:
        broker = Mosquitto(directory)
        broker.persistence = (
            f"persistence true\npersistence_location {directory}/\nautosave_on_changes true\nautosave_interval 1"
        )
        return broker
    node = MeshNode(directory, programs, kind, free_port())
    node.settings = {"zone.external.session_store": kind, "zone.external.max_mqueue_len": 0}
    if kind == UNMODERATED:
        node.settings |= {"zone.external.session_store": "disk", "node.wake_moderation": "off"}
    return node


@contextlib.contextmanager
def started(kind: str, programs: pathlib.Path) -> Iterator[AnyDurable]:
    with tempfile.TemporaryDirectory(prefix="meshmq-durable-") as name:
        with make(kind, pathlib.Path(name) / kind, programs) as broker:
            yield broker
