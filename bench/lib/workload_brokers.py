"""The brokers of workloads.py, as single nodes and as clusters. Only listeners, paths and membership are configured."""

import dataclasses
import functools
import os
import pathlib
import subprocess
from collections.abc import Callable

from brokers import AnyBroker, Broker, MeshNode, Mosquitto, free_port, wait_until
from lib.durable_brokers import Nats, RabbitMQ

MESHMQ = "MeshMQ"
START_SECONDS = 90


class Certificates:
    """A CA, and a server and a client certificate from it, all with P-256 keys."""

    def __init__(self, directory: pathlib.Path) -> None:
        self.directory = directory
        self.ca, ca_key = self._issue("ca")
        signed = ("-CA", self.ca, "-CAkey", ca_key, "-addext", "basicConstraints=CA:FALSE")
        self.cert, self.key = self._issue("server", *signed)
        self.client_cert, self.client_key = self._issue("client", *signed)

    def _issue(self, name: str, *more: str) -> tuple[str, str]:
        cert, key = f"{self.directory}/{name}.pem", f"{self.directory}/{name}.key"
        command = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2".split()
        command += ["-subj", f"/CN={name}", "-out", cert, "-keyout", key, *more]
        subprocess.run(command, check=True, capture_output=True)
        return cert, key


@dataclasses.dataclass
class Site:
    """What the nodes of one deployment have in common."""

    directory: pathlib.Path
    size: int
    files: Certificates
    tls: bool
    mutual: bool

    def __post_init__(self) -> None:
        self.epmd_port = free_port()
        self.route_ports = [free_port() for _ in range(self.size)]


class ShippedMeshNode(MeshNode):
    def __init__(self, programs: pathlib.Path, settings: dict[str, str], site: Site, index: int) -> None:
        super().__init__(site.directory / str(index), programs, f"n{index}", site.epmd_port)
        self.joins = index > 0
        # The limits of etc/meshmq.conf, which MeshNode would lift.
        self.settings: dict[str, object] = {"listener.tcp.external.max_conn_rate": 10_000, **settings}
        if site.tls:
            options = {"certfile": site.files.cert, "keyfile": site.files.key}
            if site.mutual:
                options |= {"cacertfile": site.files.ca, "verify": "verify_peer", "fail_if_no_peer_cert": "true"}
            self.settings["listener.ssl.external"] = "127.0.0.1:0"
            self.settings |= {f"listener.ssl.external.{key}": value for key, value in options.items()}

    def start(self) -> None:
        super().start()
        if self.joins:
            self.ctl("cluster", "join", "n0@127.0.0.1")
            self.joins = False


class ShippedMosquitto(Mosquitto):
    """Debian's configuration enables persistence, with a snapshot every 30 minutes."""

    def __init__(self, site: Site, index: int) -> None:
        super().__init__(site.directory / str(index))
        self.site = site

    def start(self) -> None:
        self.port, self.tls_port, files = free_port(), free_port(), self.site.files
        text = f"user root\nallow_anonymous true\npersistence true\npersistence_location {self.directory}/\n"
        # The other brokers set it by default. Without it, a round trip waits 40 ms for a delayed ACK.
        text += "set_tcp_nodelay true\n"
        text += f"listener {self.tls_port} 127.0.0.1\ncertfile {files.cert}\nkeyfile {files.key}\n"
        if self.site.mutual:
            text += f"cafile {files.ca}\nrequire_certificate true\n"
        config = self.directory / "mosquitto.conf"
        config.write_text(f"{text}listener {self.port} 127.0.0.1\n")
        self._spawn([self.program(), "-c", config])
        wait_until(self._answers, "mosquitto listens")


class ShippedRabbitMQ(RabbitMQ):
    start_seconds = START_SECONDS

    def __init__(self, site: Site, index: int) -> None:
        super().__init__(site.directory / str(index))
        self.site, self.index = site, index

    def start(self) -> None:
        self.tls_port, files, epmd_port = free_port(), self.site.files, str(self.site.epmd_port)
        if self.index == 0 and self.epmd is None:
            self.epmd = subprocess.Popen(["epmd", "-address", "127.0.0.1", "-port", epmd_port])
        options = {"certfile": files.cert, "keyfile": files.key}
        if self.site.mutual:
            options |= {"cacertfile": files.ca, "verify": "verify_peer", "fail_if_no_peer_cert": "true"}
        text = f"mqtt.listeners.ssl.1 = 127.0.0.1:{self.tls_port}\n"
        text += "".join(f"ssl_options.{key} = {value}\n" for key, value in options.items())
        if self.index > 0:
            text += "cluster_formation.peer_discovery_backend = classic_config\n"
            text += "cluster_formation.classic_config.nodes.1 = n0@localhost\n"
            text += f"cluster_formation.classic_config.nodes.2 = n{self.index}@localhost\n"
        self.launch(f"n{self.index}@localhost", epmd_port, self.site.directory, text)


class ShippedNats(Nats):
    """It has only one MQTT listener, with or without TLS."""

    def __init__(self, site: Site, index: int) -> None:
        super().__init__(site.directory / str(index))
        self.site, self.index = site, index

    def start(self) -> None:
        self.port = self.tls_port = free_port()
        site, files = self.site, self.site.files
        verify = f', ca_file: "{files.ca}", verify: true' if site.mutual else ""
        tls = f', tls {{ cert_file: "{files.cert}", key_file: "{files.key}"{verify} }}' if site.tls else ""
        text = f'server_name: n{self.index}\nlisten: "127.0.0.1:{free_port()}"\n'
        text += f'jetstream {{ store_dir: "{self.directory}" }}\nmqtt {{ listen: "127.0.0.1:{self.port}"{tls} }}\n'
        if site.size > 1:
            routes = ", ".join(f'"nats://127.0.0.1:{port}"' for port in site.route_ports)
            text += f'cluster {{ name: c, listen: "127.0.0.1:{site.route_ports[self.index]}", routes: [{routes}] }}\n'
        config = self.directory / "nats.conf"
        config.write_text(text)
        self._spawn([self.program, "-c", config])
        wait_until(self._answers, "NATS listens")


class GivenBroker(AnyBroker):
    """A --broker."""

    def __init__(self, name: str, line: str, site: Site, index: int) -> None:
        super().__init__(site.directory / str(index), name, line)
        self.site, self.index, self.tls_port = site, index, free_port()

    def placeholders(self) -> dict[str, object]:
        files = self.site.files
        return super().placeholders() | {
            "tls_port": self.tls_port,
            "cert": files.cert,
            "key": files.key,
            "ca": files.ca,
            "mutual": str(self.site.mutual).lower(),
            "node": self.index,
            "nodes": self.site.size,
        }


@dataclasses.dataclass
class Product:
    name: str
    make: Callable[[Site, int], Broker]
    guarantee: str  # what a PUBACK means for a persistent subscriber
    lacks: dict[str, str] = dataclasses.field(default_factory=dict)  # by feature, the reason to report
    starts_slowly: bool = False  # so consecutive workloads share its nodes


def kill(node: Broker) -> None:
    if node.process is not None:
        node.process.kill()
        node.process.wait()


def meshmq(name: str, programs: pathlib.Path, settings: dict[str, str] | None = None) -> Product:
    guarantee = "fsynced, and in a cluster replicated, unless the subscriber has already acknowledged it"
    return Product(name, functools.partial(ShippedMeshNode, programs, settings or {}), guarantee)


def given(name: str, line: str) -> Product:
    needs = {"cluster": "{node}", "tls": "{tls_port}", "mutual": "{mutual}"}
    lacks = {feature: f"its command has no `{word}`" for feature, word in needs.items() if word not in line}
    return Product(name, functools.partial(GivenBroker, name, line), "unknown", lacks)


def debian_peers() -> list[Product]:
    """The limits are those of the versions in Debian 12."""
    unshared = {"shared": "no shared subscriptions"}
    rabbit_lacks = unshared | {"retained": "no retained messages for wildcard subscriptions"}
    peers = [
        Product(Mosquitto.name, ShippedMosquitto, "in memory", {"cluster": "no clustering"}),
        Product(RabbitMQ.name, ShippedRabbitMQ, "fsynced on one node, or consumed", rabbit_lacks, starts_slowly=True),
        Product(Nats.name, ShippedNats, "not fsynced; a cluster replicates it to three nodes", unshared),
    ]
    for peer, program in zip(peers, (Mosquitto.program(), RabbitMQ.program, Nats.program), strict=True):
        if not program or not os.path.exists(program):
            peer.lacks = {"program": "not installed"}
    return peers
