"""Apache Kafka in KRaft mode on the loopback, for sinks.py and the interoperability tests."""

import json
import pathlib
import subprocess
import time
from collections.abc import Callable, Mapping
from typing import Any

ROOT = pathlib.Path(__file__).resolve().parents[1]
# The servers live for minutes, so the optimizing compiler would cost more than it saves.
JVM_OPTIONS = ["-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx384m", "-XX:-UsePerfData"]
LOG_OPTIONS = ["-Dorg.slf4j.simpleLogger.defaultLogLevel=warn", "-Dorg.slf4j.simpleLogger.showDateTime=true"]
START_SECONDS = 300
SETTINGS = {
    "process.roles": "broker,controller",
    "controller.listener.names": "CONTROLLER",
    "inter.broker.listener.name": "PLAINTEXT",
    "auto.create.topics.enable": "false",
    "log.cleaner.dedupe.buffer.size": 2_000_000,
    "num.network.threads": 1,
    "num.io.threads": 2,
    # On a busy machine, the defaults cause needless elections and failed starts.
    "controller.quorum.fetch.timeout.ms": 6000,
    "controller.quorum.election.timeout.ms": 3000,
    "controller.quorum.request.timeout.ms": 6000,
    "initial.broker.registration.timeout.ms": START_SECONDS * 1000,
}


class KafkaError(RuntimeError):
    pass


def installed(part: str) -> pathlib.Path:
    """The directory of a counterpart, which is installed first if necessary."""
    script = ROOT / "tools/install/install_interop.sh"
    return pathlib.Path(subprocess.run([script, part], stdout=subprocess.PIPE, text=True, check=True).stdout.strip())


class KafkaCluster:
    """Brokers 1 to `size`, each a controller too. `listeners` gives the security protocol of further listeners."""

    def __init__(
        self,
        directory: pathlib.Path,
        size: int,
        new_port: Callable[[], int],
        spawn: Callable[..., subprocess.Popen] = subprocess.Popen,
        listeners: Mapping[str, str] | None = None,
    ) -> None:
        self.directory, self.spawn, self.ids = directory, spawn, list(range(1, size + 1))
        self.protocols = {"CONTROLLER": "PLAINTEXT", "PLAINTEXT": "PLAINTEXT", **(listeners or {})}
        self.addresses = {name: {n: f"127.0.0.1:{new_port()}" for n in self.ids} for name in self.protocols}
        self.brokers: dict[int, subprocess.Popen] = {}
        home = installed("kafka")
        classes = f"{home}/target/classes:{home}/target/dependency/*"
        self.java = [str(home / "java"), *JVM_OPTIONS, *LOG_OPTIONS, "-cp", classes]
        directory.mkdir()
        self.tool = self.run("tool", "KafkaTool", self.servers(), stdin=subprocess.PIPE, stdout=subprocess.PIPE)

    def servers(self, listener: str = "PLAINTEXT") -> str:
        return ",".join(self.addresses[listener].values())

    def run(self, name: str, *words: object, **options: Any) -> subprocess.Popen:
        with open(self.directory / f"{name}.log", "a") as log:
            return self.spawn([*self.java, *map(str, words)], text=True, **{"stdout": log, "stderr": log, **options})

    def call(self, command: str, **arguments: object) -> Any:
        """Runs a command of tests/interop/kafka/src/main/java/KafkaTool.java."""
        assert self.tool.stdin and self.tool.stdout
        print(json.dumps({"command": command, **arguments}), file=self.tool.stdin, flush=True)
        response = json.loads(self.tool.stdout.readline() or '{"error": "the tool has ended"}')
        if "error" in response:
            raise KafkaError(f"{command}: {response['error']}")
        return response["result"]

    def format(self, settings: Mapping[str, object] | None = None, *arguments: str) -> None:
        """Writes each broker's configuration and empty log. `arguments` are those of kafka-storage.sh."""
        for n in self.ids:
            values = {
                **SETTINGS,
                "node.id": n,
                "log.dirs": self.directory / f"data-{n}",
                "controller.quorum.voters": ",".join(f"{i}@{at}" for i, at in self.addresses["CONTROLLER"].items()),
                "listeners": ",".join(f"{name}://{at[n]}" for name, at in self.addresses.items()),
                "listener.security.protocol.map": ",".join(map(":".join, self.protocols.items())),
                **(settings or {}),
            }
            path = self.directory / f"{n}.properties"
            path.write_text("".join(f"{key}={value}\n" for key, value in values.items()))
            words = ["format", "--cluster-id", "bWVzaG1xLWludGVyb3AtMQ", "--config", str(path), *arguments]
            if self.call("format", arguments=words) != 0:
                raise KafkaError(f"cannot format broker {n}\n{self.logs()}")

    def start(self) -> None:
        """Starts the brokers that do not run, and waits until all have joined."""
        for n in self.ids:
            if n not in self.brokers:
                self.brokers[n] = self.run(f"broker-{n}", "kafka.Kafka", self.directory / f"{n}.properties")
        deadline = time.monotonic() + START_SECONDS
        while not self.is_complete():
            if time.monotonic() > deadline or any(broker.poll() is not None for broker in self.brokers.values()):
                raise KafkaError(f"Kafka did not start\n{self.logs()}")
            time.sleep(0.5)

    def is_complete(self) -> bool:
        try:
            return self.call("brokers") == self.ids
        except KafkaError:
            return False

    def stop(self, n: int) -> None:
        """A controlled shutdown, in which the broker hands its partitions over."""
        self.brokers[n].terminate()
        self.brokers[n].wait(START_SECONDS)
        del self.brokers[n]

    def kill(self, n: int) -> None:
        self.brokers[n].kill()
        self.brokers.pop(n).wait()

    def close(self) -> None:
        for n in list(self.brokers):
            self.kill(n)
        self.tool.kill()
        self.tool.communicate()

    def logs(self) -> str:
        return "\n".join(f"---- {path.name}\n{path.read_text()[-3000:]}" for path in self.directory.glob("*.log"))
