"""The brokers of secure.py: what `meshmq init` writes, and mosquitto with TLS, passwords and the same ACL."""

import base64
import ctypes
import hashlib
import os
import pathlib
import random
import re
import subprocess
from collections.abc import Sequence

from brokers import BenchError, Broker, free_port, wait_until
from lib.workload_brokers import START_SECONDS, Certificates

PASSWORD = b"a long device password"


def write_passwords(path: pathlib.Path, names: Sequence[str], stored: str) -> pathlib.Path:
    """One hash serves all users, to save time. No broker shares a check between names."""
    path.write_text("".join(f"{name}:{stored}\n" for name in names))
    return path


def argon2id_hash() -> str:
    """With the default cost of `user add`."""
    text, size = ctypes.create_string_buffer(128), ctypes.c_size_t
    inputs = PASSWORD, size(len(PASSWORD)), os.urandom(16), size(16)
    ctypes.CDLL("libargon2.so.1").argon2id_hash_encoded(1, 8192, 1, *inputs, size(32), text, size(len(text)))
    return text.value.decode()


class SecureNode(Broker):
    host = "127.0.0.1"
    hash_name = ""
    backend_password = PASSWORD

    def is_ready(self) -> bool:
        return bool(self._answers())

    def add_users(self, names: Sequence[str]) -> None:
        """Called for one running node."""

    def hashes(self) -> int | None:
        """Since the start, if the broker counts them."""
        return None


class GeneratedNode(SecureNode):
    name, port, hash_name = "MeshMQ", 8883, "Argon2id, 8 MB, 1 pass"

    def __init__(self, programs: pathlib.Path, folder: pathlib.Path, more: str) -> None:
        super().__init__(folder / "run")
        self.programs, self.host, self.config = programs, folder.name, folder / "meshmq.conf"
        text = self.config.read_text()
        self.backend_password = re.findall(r"auth.user.1.password = (\w+)", text)[0].encode()
        self.config.write_text(text + more)

    def start(self) -> None:
        log = f"log.dir={self.directory}"
        self._spawn([self.programs / "meshmq", "foreground", "--config", self.config, "--set", log])

    def ctl(self, *words: str) -> subprocess.CompletedProcess[str]:
        command = [str(self.programs / "meshmq_ctl"), "--config", str(self.config), *words]
        return subprocess.run(command, capture_output=True, text=True, check=False)

    def is_ready(self) -> bool:
        self._check_alive()
        return self.ctl("status", "ready").returncode == 0

    def add_users(self, names: Sequence[str]) -> None:
        done = self.ctl("data", "import", str(write_passwords(self.directory / "passwd", names, argon2id_hash())))
        if done.returncode:
            raise BenchError(done.stdout + done.stderr)

    def hashes(self) -> int | None:
        found = re.search(r"passwords.checks.matched\s*: (\d+)", self.ctl("broker", "metrics").stdout)
        return int(found[1]) if found else None


def generated(programs: pathlib.Path, more: str, size: int, directory: pathlib.Path) -> list[SecureNode]:
    """The generated ports are fixed, so each cluster gets loopback addresses of its own."""
    network = f"127.{random.randrange(100, 250)}.{random.randrange(250)}"
    hosts, out = [f"{network}.{index + 1}" for index in range(size)], directory / "cluster"
    command = [str(programs / "meshmq"), "init", "--hosts", ",".join(hosts), "--out", str(out)]
    subprocess.run(command, check=True, capture_output=True)
    return [GeneratedNode(programs, out / host, more) for host in hosts]


def mosquitto_version(program: str) -> str:
    return subprocess.run([program, "-h"], capture_output=True, text=True, check=False).stdout.split()[2]


class SecureMosquitto(SecureNode):
    name = "mosquitto"

    def __init__(self, program: str, directory: pathlib.Path) -> None:
        super().__init__(directory / "mosquitto")
        self.program, self.port, files = program, free_port(), Certificates(directory)
        # The defaults of that version's mosquitto_passwd.
        self.rounds, self.salt_bytes = (101, 12) if mosquitto_version(program).startswith("2.0") else (1000, 64)
        self.hash_name = f"PBKDF2-SHA512, {self.rounds:,} rounds"
        (self.directory / "passwd").touch()
        (self.directory / "acl").write_text("pattern devices/%u/#\nuser backend\ntopic devices/#\n")
        (self.directory / "conf").write_text(
            f"user root\npersistence true\npersistence_location {self.directory}/\nset_tcp_nodelay true\n"
            f"password_file {self.directory}/passwd\nacl_file {self.directory}/acl\n"
            f"listener {self.port} {self.host}\ncertfile {files.cert}\nkeyfile {files.key}\n"
        )

    def start(self) -> None:
        self._spawn([self.program, "-c", self.directory / "conf"])

    def add_users(self, names: Sequence[str]) -> None:
        salt = os.urandom(self.salt_bytes)
        parts = map(base64.b64encode, (salt, hashlib.pbkdf2_hmac("sha512", PASSWORD, salt, self.rounds)))
        write_passwords(self.directory / "passwd", ["backend", *names], f"$7${self.rounds}${b'$'.join(parts).decode()}")
        self.stop()
        start_all([self])


def start_all(nodes: Sequence[SecureNode]) -> None:
    for node in nodes:
        node.start()
    wait_until(lambda: all(node.is_ready() for node in nodes), "the nodes are ready", START_SECONDS, pause=0.3)
