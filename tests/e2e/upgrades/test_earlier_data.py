"""Data directories that earlier versions wrote (samples/) open whole."""

import pathlib
import struct
import tarfile
import time

from support.fake_clock import fake_clock
from harness import Node, SceneTest, main
from mqtt_client import PUBLISH, binary
from durability.test_history import start_together

DUP_QOS_2 = 0b1100
SAMPLES = pathlib.Path(__file__).resolve().parents[1] / "samples"
TABLES = {
    "delayed list": "sample/delayed",
    "user list": "ann",
    "clientid list": "meter-7",
    "sasl scram list": "scram-ann",
    "acl list username": "meters/+",
    "banned list": "too loud",
    "admins list": "chief",
    "mgmt list": "ops",
    "conf get zone.external.max_inflight": "77",
    "conf get mqtt.max_topic_levels": "99",
}


class Samples(SceneTest):
    def node_on(self, archive: str, directory: str, name: str = "n1") -> Node:
        node = self.scene.node(self.scene.host(alone=True), f"{name}@127.0.0.1")
        return self.unpack(node, archive, directory).start()

    def unpack(self, node: Node, archive: str, directory: str) -> Node:
        """The node's clock is a minute past the sample's, so that nothing has expired."""
        with tarfile.open(SAMPLES / f"{archive}.tar.gz") as files:
            files.extractall(node.directory)
            written = max(member.mtime for member in files)
        (node.directory / directory).rename(node.directory / "data")
        node.environment = fake_clock(self.scene.directory, FAKETIME=f"{written + 60 - time.time():+.0f}")
        return node

    def assert_store_is_whole(self, node: Node, retained: dict[str, str]) -> None:
        retained |= {f"sample/{n}": f"retained {n}" for n in range(20)} | {"sample/properties": "with properties"}
        ann = node.client("ann", username="ann", password="ann-secret")
        ann.subscribe("sample/#")
        got = [ann.receive() for _ in retained]
        self.assertEqual({message.topic: message.payload.decode() for message in got}, retained)
        for words, text in TABLES.items():
            self.assertIn(text, node.ctl(*words.split()).out)
        ann.publish("queue/2", "new", qos=1)
        node.kill()
        self.assertTrue(node.start().client("willing", 5, clean=False).session_present)
        for version in (4, 5):
            client = node.client(f"session{version}", version, clean=False)
            self.assertEqual(client.receive_payloads(11), [f"waits {n}" for n in range(10)] + ["new"])

    def test_a_store_after_a_stop(self) -> None:
        self.assert_store_is_whole(self.node_on("store-format-1", "stopped"), {})

    def test_a_store_after_a_kill(self) -> None:
        self.assert_store_is_whole(self.node_on("store-format-1", "killed", "n2"), {"sample/last": "after the restart"})

    def test_a_journal_of_format_1(self) -> None:
        """The publisher had a will, and had not released its packet 1. `reader` had not acknowledged that message."""
        node = self.node_on("journal-format-1", "killed")
        self.assertEqual(node.client("mourner", clean=False).receive_payloads(1), ["will"])
        publisher = node.client("publisher", clean=False)
        publisher.send_packet(PUBLISH, DUP_QOS_2, binary("q") + struct.pack(">H", 1) + b"unreleased")
        publisher.finish_publish(1, 2)
        publisher.publish("q", "new", qos=2)
        publisher.publish("jobs", "new", qos=1)
        reader = node.client("reader", clean=False)
        first = reader.receive()
        self.assertEqual((first.payload, first.dup), (b"unreleased", True))
        self.assertEqual(reader.receive_payloads(1), ["new"])
        queue = [f"waits {n}" for n in range(150)] + ["unreleased", "new"]
        for version in (4, 5):
            self.assertEqual(node.client(f"sleeper{version}", version, clean=False).receive_payloads(152), queue)
        self.assertEqual(node.client("member", clean=False).receive_payloads(2), ["job", "new"])

    def assert_cluster_of_format_2_is_whole(self, names: list[str]) -> None:
        """Each node had an offline session with a replica, and `silent` on n1 had messages in flight."""
        host, settings = self.scene.host(alone=True), {"cluster.start_wait": "3s"}
        nodes = [self.scene.node(host, f"{name}@127.0.0.1", "relcookie", settings) for name in names]
        start_together([self.unpack(node, "journal-format-2", name) for node, name in zip(nodes, names, strict=True)])
        forever = {"session_expiry": 0xFFFFFFFF}
        for number in (1, 2, 3):
            away = nodes[-1].client(f"away{number}", 5, clean=False, properties=forever)
            self.assertEqual(away.receive_payloads(300), [f"waits {n}" for n in range(300)])
            nodes[0].client("publisher").publish("shared/x", f"job {number}", qos=1)
            self.assertEqual(away.receive_payloads(number), [f"job {n + 1}" for n in range(number)])
            away.unsubscribe(f"$share/g{number}/shared/#")
        silent = nodes[-1].client("silent", 5, clean=False, properties=forever)
        self.assertEqual(silent.receive_payloads(5), [f"sent {n}" for n in range(5)])
        ann = nodes[-1].client("ann", username="ann", password="ann-secret")
        self.assertEqual(ann.try_subscribe("sample/retained", "meters/+"), [0, 0x80])
        self.assertEqual(ann.receive_payloads(1), ["kept"])
        self.assertIn("viewer", nodes[-1].ctl("--json", "admins", "list").out)

    def test_a_cluster_with_journals_of_format_2(self) -> None:
        self.assert_cluster_of_format_2_is_whole(["n1", "n2", "n3"])

    def test_a_replica_of_format_2_is_promoted(self) -> None:
        self.assert_cluster_of_format_2_is_whole(["n2", "n3"])

    def test_a_journal_and_a_replica_of_format_3(self) -> None:
        """`gone` had received its messages, which were published alternately with those of `away`."""
        for name in ("n2", "n3"):
            settings = {"cluster.start_wait": "1s"}
            node = self.scene.node(self.scene.host(alone=True), f"{name}@127.0.0.1", "relcookie", settings)
            self.unpack(node, "journal-format-3", name).start()
            archive = node.client("archive", clean=False).receive_payloads(100)
            self.assertTrue(archive == [f"{n} " + "x" * 100_000 for n in range(100)])
            self.assertEqual(node.client("away", clean=False).receive_payloads(201), [f"waits {n}" for n in range(201)])
            node.client("publisher").publish("t/1", "new", qos=1)
            self.assertEqual(node.client("gone", clean=False).receive_payloads(1), ["new"])

    def test_sessions_are_set_aside_once_if_a_version_without_them_has_run(self) -> None:
        node = self.node_on("journal-format-1", "gone-back")
        (aside,) = (node.directory / "data").glob("sessions.stale-*")
        node.wait_text(f"Moved it to {aside}")
        self.assertTrue((aside / "store/CURRENT").exists())
        self.assertFalse(node.client("reader", clean=False).session_present)
        node.client("publisher").publish("q", "new", qos=1)
        node.kill()
        (node.directory / "data/store/CONFIRMED").unlink()
        self.assertEqual(node.start().client("sleeper4", clean=False).receive_payloads(2), ["meanwhile", "new"])


if __name__ == "__main__":
    main()
