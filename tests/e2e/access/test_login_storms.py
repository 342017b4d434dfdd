"""Clients that leave during a login, the login cache, and strong hashes for large imports."""

import contextlib
import pathlib
import signal
import socket
import ssl
import tempfile
import time

from harness import PATIENCE, SceneTest, eventually, eventually_equal, main
from mqtt_client import Client
from pki import Authority
from scram import Scram
from support import database_servers, dynsec
from support.findings import cure, follow_advice
from support.key_rows import BAD_PASSWORD, DENIED, OK
from websocket import WebSocket

BUSY = 0x89
BASE = {"allow_anonymous": "false", "node.workers": 1, "auth.timeout": "2m"}
SLOW_HASH = {"auth.argon2.iterations": 100}
TLS, WS = "listener.ssl.external", "listener.ws.external"
# Of the password `U*U`, from the test vectors of crypt_blowfish.
BCRYPT = "$2a$05$CCCCCCCCCCCCCCCCCCCCC.E5YPO9kmyuRGyh0XouQYb4YMJKvyOeW"
UNVERIFIED = ssl._create_unverified_context()


def begin(client, username="ann", password="pw"):
    client.start_connect(username=username, password=password)
    return client


def connack(node, *login):
    client = begin(node.open(version=5), *login)
    code = client.wait_connack()
    client.drop()
    return code


class WithAnn(SceneTest):
    def node(self, settings):
        node = self.scene.node(settings=BASE | settings).start()
        node.ctl("user", "add", "ann", "pw")
        return node


class Departures(WithAnn):
    def setUp(self):
        super().setUp()
        cert, key = Authority(self.scene.directory / "ca").issue("node")
        listeners = {TLS: "0.0.0.0:0", f"{TLS}.certfile": cert, f"{TLS}.keyfile": key, WS: "0.0.0.0:0"}
        self.server = self.node(SLOW_HASH | listeners | {"auth.drop_closed_logins": "on"})

    def raw(self, listener):
        connection = self.server.host.connect("127.0.0.1", self.server.ports[listener], timeout=PATIENCE)
        self.addCleanup(connection.close)
        return connection

    def one_of_each_transport(self):
        web = WebSocket(self.raw(WS))
        web.shake_hands()
        return [self.server.open(), Client(UNVERIFIED.wrap_socket(self.raw(TLS))), Client(web)]

    @contextlib.contextmanager
    def busy_threads(self):
        guessers = [self.server.open() for _ in range(100)]
        asked = self.server.metric("client.authenticate")
        for client in guessers:
            begin(client, password="guess")
        eventually_equal(lambda: self.server.metric("client.authenticate"), asked + 100, "queued guesses")
        yield
        for client in guessers:
            client.drop()

    def test_nothing_is_hashed_for_clients_that_have_left(self):
        silent, polite = self.one_of_each_transport(), self.one_of_each_transport()
        with self.busy_threads():
            for client in silent:
                begin(client).drop()
            for client in polite:
                begin(client).disconnect()
            eventually_equal(lambda: self.server.metric("passwords.checks.dropped"), 6, "dropped checks")
        self.assertEqual(self.server.metric("passwords.checks.matched"), 0)

    def test_a_client_that_publishes_and_closes_is_served(self):
        self.server.ctl("user", "add", "reader", "pw")
        reader = begin(self.server.open(), "reader").connected()
        reader.subscribe("t")
        payloads = [b"short"] * 3 + [b"x" * 20_000] * 3
        devices = self.one_of_each_transport() + self.one_of_each_transport()
        with self.busy_threads():
            for client, payload in zip(devices, payloads):
                begin(client).publish("t", payload)
                client.socket.shutdown(socket.SHUT_WR)
        self.assertEqual(sorted(len(reader.receive().payload) for _ in payloads), list(map(len, payloads)))
        for client in devices:
            client.drop()

    def test_a_half_closed_client_gets_its_connack_unless_it_must_queue(self):
        def half_closed(password):
            client = begin(self.server.open(version=5), password=password)
            client.socket.shutdown(socket.SHUT_WR)
            return client.wait_connack()

        self.assertEqual(half_closed("pw"), OK)
        with self.busy_threads():
            self.assertEqual(half_closed("other"), BUSY)

    def test_by_default_a_half_closed_client_keeps_its_place(self):
        self.server = self.node({"auth.argon2.iterations": 10})
        clients = [self.server.open(version=5) for _ in range(100)]
        for client, password in zip(clients, ["guess"] * 99 + ["pw"]):
            begin(client, password=password).socket.shutdown(socket.SHUT_WR)
        self.assertEqual([client.wait_connack() for client in clients], [BAD_PASSWORD] * 99 + [OK])
        self.assertEqual(self.server.log().count("auth.drop_closed_logins = on"), 1)
        follow_advice(self.server, "recommended/auth.drop_closed_logins")

    def test_no_key_exchange_for_a_client_that_left_the_backlog(self):
        hello = ssl.MemoryBIO()
        with self.assertRaises(ssl.SSLWantReadError):
            UNVERIFIED.wrap_bio(ssl.MemoryBIO(), hello).do_handshake()
        first_flight = hello.read()
        self.server.process.send_signal(signal.SIGSTOP)
        self.addCleanup(self.server.process.send_signal, signal.SIGCONT)
        threads = list(pathlib.Path(f"/proc/{self.server.process.pid}/task").glob("*/status"))
        eventually(lambda: all("(stopped)" in path.read_text() for path in threads), "the node stops")
        left, waiting = self.raw(TLS), self.raw(TLS)
        for connection in (left, waiting):
            connection.sendall(first_flight)
        left.shutdown(socket.SHUT_WR)
        time.sleep(0.5)
        self.server.process.send_signal(signal.SIGCONT)
        self.assertEqual([left.recv(1), waiting.recv(1)], [b"", b"\x16"])


class Retries(WithAnn):
    def test_a_hash_that_outlasts_the_timeout_serves_the_retry(self):
        node = self.node(SLOW_HASH | {"auth.argon2.memory": "32MB", "auth.timeout": "1ms"})
        eventually_equal(lambda: connack(node), OK, "a retry")
        self.assertNotEqual(connack(node, "ann", "wrong"), OK)


class ScramStorm(WithAnn):
    def exchange(self, node):
        client, scram = node.open(version=5), Scram("bob", "pw")
        client.start_connect(properties={"auth_method": "SCRAM-SHA-256", "auth_data": scram.first()})
        return client, scram

    def test_newcomers_do_not_evict_an_exchange_in_progress(self):
        node = self.node({"auth.max_pending": 1})
        node.ctl("sasl", "scram", "add", "bob", "pw")
        client, scram = self.exchange(node)
        challenge = client.receive_auth()[1]
        self.assertEqual(self.exchange(node)[0].wait_connack(), BUSY)
        client.send_auth(0x18, "SCRAM-SHA-256", scram.final(challenge))
        client.connected()


class LoginCache(WithAnn):
    def test_a_change_on_any_node_ends_the_entry(self):
        node, other = self.scene.cluster(2, settings=BASE | {"auth.login_cache.ttl": "1h"})
        other.ctl("user", "add", "ann", "pw")
        self.assertEqual([connack(node, "ann", word) for word in ("pw", "pw", "no")], [OK, OK, BAD_PASSWORD])
        other.ctl("user", "superuser", "ann", "on")
        self.assertEqual(connack(node), OK)
        self.assertEqual([node.metric(f"passwords.{name}") for name in ("cache.hits", "checks.matched")], [1, 2])
        other.ctl("user", "update", "ann", "new")
        self.assertEqual([connack(node, "ann", word) for word in ("pw", "new")], [BAD_PASSWORD, OK])
        other.ctl("user", "del", "ann")
        self.assertEqual(connack(node, "ann", "new"), DENIED)

    def test_dynamic_security(self):
        path = self.scene.directory / "dynsec.json"
        dynsec.write_file(path)
        node = self.node(dynsec.settings(path) | {"auth.login_cache.ttl": "1h"})
        admin = dynsec.Admin(node.open("admin", version=5))
        admin.do("createClient", username="eve", password="pw")
        self.assertEqual([connack(node, "eve", word) for word in ("pw", "pw", "no")], [OK, OK, DENIED])
        self.assertEqual(node.metric("passwords.cache.hits"), 1)
        admin.do("setClientPassword", username="eve", password="new")
        self.assertEqual([connack(node, "eve", word) for word in ("pw", "new")], [DENIED, OK])
        admin.do("disableClient", username="eve")
        self.assertEqual(connack(node, "eve", "new"), DENIED)

    def test_bcrypt_from_a_database(self):
        host = self.scene.host()
        directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        redis = database_servers.Redis(host, Authority(directory / "ca"))
        redis.start()
        self.addCleanup(redis.stop)
        keys = redis.keys | {"server": f"127.0.0.1:{redis.port}", "password_hash": "bcrypt"}
        settings = {f"auth.redis.{key}": value for key, value in keys.items()}
        node = self.scene.node(host, settings=BASE | settings | {"auth.cache.ttl": 0, "auth.login_cache.ttl": "1h"})
        node.start()
        redis.cli("HSET", "mqtt_user:eve", "password", BCRYPT)
        self.assertEqual([connack(node, "eve", word) for word in ("U*U", "U*U", "no")], [OK, OK, DENIED])
        self.assertEqual(node.metric("passwords.cache.hits"), 1)
        redis.cli("HSET", "mqtt_user:eve", "password", BCRYPT.replace("E5YP", "E5YQ"))
        self.assertEqual(connack(node, "eve", "U*U"), DENIED)

    def test_doctor_suggests_it(self):
        node = self.node({"auth.argon2.iterations": 15})
        self.assertEqual({connack(node) for _ in range(100)}, {OK})
        cure(node, "password_hashing", "conf", "set", "auth.login_cache.ttl=1h")


class StrongHashes(WithAnn):
    def test_a_background_import_replaces_fast_hashes(self):
        node = self.node({"auth.mnesia.bulk_threshold": 5})
        path = self.scene.directory / "users.csv"
        path.write_text("user_id,password\n" + "".join(f"u{n},p{n}\n" for n in range(20)))
        node.ctl("user", "import", path)
        self.assertIn("No background import", node.ctl("user", "import-status").out)
        finding = cure(node, "fast_password_hashes", "user", "import", path, "background", "overwrite")
        self.assertIn("20 accounts", finding)
        finished = ["finished: 20 of 20 passwords hashed, 20 users stored"]
        eventually_equal(lambda: node.ctl("user", "import-status").lines, finished, "the progress")
        self.assertEqual([connack(node, "u19", word) for word in ("p19", "p1")], [OK, BAD_PASSWORD])

    def test_a_name_that_is_deleted_meanwhile_is_not_stored(self):
        node = self.node({})
        path = self.scene.directory / "users.csv"
        path.write_text("user_id,password\n" + "".join(f"u{n},p{n}\n" for n in range(200)))
        node.ctl("user", "import", path, "background")
        node.ctl("user", "del", "u7")
        eventually(lambda: "finished" in node.ctl("user", "import-status").out, "the end of the import")
        self.assertEqual([connack(node, f"u{n}", f"p{n}") == OK for n in (6, 7)], [True, False])

    def test_the_memory_of_a_hash_is_returned(self):
        def resident_mb():
            status = pathlib.Path(f"/proc/{node.process.pid}/status").read_text()
            return int(status.partition("RssAnon:")[2].split()[0]) / 1024

        node = self.node({})
        before = resident_mb()
        node.ctl("conf", "set", "auth.argon2.memory=256MB")
        node.ctl("user", "add", "bob", "pw")
        eventually(lambda: resident_mb() < before + 128, "the memory is returned")


if __name__ == "__main__":
    main()
