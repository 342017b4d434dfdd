"""Durable sessions where moves and failover meet damage, wills, QoS 2 packet ids and restarts of the whole cluster."""

import os
import signal
import statistics
import time

from harness import SceneTest, eventually, main, wait_running
from mqtt_client import DISCONNECT, Message
from durability.test_durable import kept, sleeper, waiting
from durability.test_history import start_together


def wait_for_replica(node, client_id="sleeper"):
    eventually(lambda: kept(node, client_id) == "copy", f"{client_id} has a replica")


class Moves(SceneTest):
    def test_connack_does_not_wait_for_a_session_that_has_moved_and_ended(self):
        """The former owner keeps its forwarding entry for five seconds, which is what CONNACK must not wait for."""
        first, second, third = self.scene.cluster(3)
        sleeper(first)
        moved = second.client("sleeper", 5, clean=False, properties={"session_expiry": 60})
        self.assertTrue(moved.session_present)
        moved.send_packet(DISCONNECT, 0, b"\0\5\x11\0\0\0\0")
        moved.wait_closed()
        began = time.monotonic()
        self.assertFalse(third.client("sleeper", clean=False).session_present)
        self.assertLess(time.monotonic() - began, 3.5)


class Acknowledgements(SceneTest):
    def test_a_puback_that_a_publisher_waits_for_is_read_at_once(self):
        """Late reads come every 3 ms, which shows in the upper quartile. A noisy attempt is repeated."""

        def round_trip(node):
            reader, publisher = node.client("reader", clean=False), node.client("publisher")
            reader.subscribe("q", qos=1)
            times = []
            for _ in range(800):
                began = time.monotonic()
                packet_id = publisher.start_publish("q", "x", qos=1)
                reader.receive()
                publisher.finish_publish(packet_id, 1)
                times.append(time.monotonic() - began)
            return statistics.quantiles(times, n=4)[-1]

        on, off = (self.scene.node(settings={"node.wake_moderation": value}).start() for value in ("on", "off"))
        eventually(lambda: round_trip(on) < round_trip(off) + 0.001, "moderation delays nothing")


class Damage(SceneTest):
    def test_a_damaged_replica_blocks_no_later_failover(self):
        primary, replica, third = self.scene.cluster(3, settings={"zone.external.max_mqueue_len": 0})
        sleeper(primary)
        wait_for_replica(primary)
        # More than the store buffers in memory, so that the replica is in a table file.
        primary.client("publisher").publish_all("q", [os.urandom(100_000) for _ in range(300)])
        store = replica.directory / "data/sessions/store"
        table = eventually(lambda: max(store.glob("*.sst"), key=os.path.getsize, default=None), "a table file")
        eventually(lambda: table.read_bytes()[-8:] == bytes.fromhex("f7cff485b741e288"), "its footer is written")
        with open(table, "r+b") as file:
            file.seek(table.stat().st_size // 2)
            file.write(bytes(16))
        primary.kill()
        eventually(lambda: "session_store_damaged" in replica.ctl("alarms", "list", "activated").out, "the alarm")
        sleeper(primary.start(), "new")
        wait_for_replica(primary, "new")
        primary.client("publisher").publish("q", "one", qos=1)
        primary.kill()
        self.assertEqual(waiting(third, 1, "new"), ["one"])
        replica.kill()


class PacketIds(SceneTest):
    def test_an_id_that_only_the_lost_primary_knew_swallows_no_message(self):
        """Such a client may hold any id, so this one holds all of them."""
        primary, replica = self.scene.cluster(2)
        sleeper(primary)
        wait_for_replica(primary)
        primary.kill()
        for restarted in (False, True):
            reader = replica.open("sleeper")
            reader._released = set(range(1, 65536))
            self.assertTrue(reader.connect(clean=False).session_present)
            payloads = [f"{restarted} {n}" for n in range(100)]
            replica.client("publisher").publish_all("q", payloads, qos=2)
            self.assertEqual(reader.receive_payloads(100), payloads)
            reader.drain()
            self.assertGreater(len(reader._released), 65000, "only the ids in use are released")
            if not restarted:
                replica.stop()
                replica.settings["cluster.start_wait"] = "1s"
                replica.start()


class Wills(SceneTest):
    def test_a_delayed_will_outlives_a_crash_of_all_nodes(self):
        nodes = self.scene.cluster(2)
        sleeper(nodes[1])
        will = Message("q", "gone", 1, False, False, {"will_delay": 8})
        device = nodes[0].client("device", 5, clean=False, will=will, properties={"session_expiry": 600})
        device.subscribe("commands", qos=1)
        wait_for_replica(nodes[0], "device")
        device.drop()
        for node in nodes:
            sleeper(node, f"syncs {node.name}")
        for node in nodes:
            node.kill()
        start_together(nodes)
        reader = nodes[1].client("sleeper", clean=False)
        self.assertEqual(reader.receive_payloads(1), ["gone"])
        self.assertEqual(reader.drain(1), [])


class CleanRestart(SceneTest):
    def test_a_replica_that_was_left_behind_waits_for_its_primary(self):
        settings = {"cluster.start_wait": "1s", "cluster.handover_wait": "1ms"}
        primary, replica = self.scene.cluster(2, settings=settings)
        sleeper(primary)
        wait_for_replica(primary)
        primary.client("publisher").publish("q", "once", qos=2)
        # The primary must not get round to releasing the replica.
        primary.process.send_signal(signal.SIGSTOP)
        replica.stop()
        primary.process.send_signal(signal.SIGCONT)
        reader = primary.client("sleeper", clean=False)
        self.assertEqual(reader.receive_payloads(1), ["once"])
        reader.drain()
        reader.disconnect()
        primary.stop()
        reader = replica.start().client("sleeper", clean=False)
        wait_running([primary.start(), replica])
        primary.client("publisher").publish("q", "next", qos=2)
        self.assertEqual(reader.receive_payloads(1), ["next"])


if __name__ == "__main__":
    main()
