"""Durable queues beyond 1,000 messages, and what failovers and reconnects do to an explicit limit."""

import contextlib
import os
import subprocess
import time

from harness import SceneTest, eventually, main
from mqtt_client import MqttError
from support.health import alarms, wait_alarm

LIMITED = {"zone.external.max_mqueue_len": 20}
TEN_MEGABYTES = [os.urandom(10_000) for _ in range(1000)]


def numbered(count, width=1):
    return [f"{number:0{width}}" for number in range(count)]


def subscribed(node, topic, client_id="backend"):
    client = node.client(client_id, clean=False)
    client.subscribe(topic, qos=1)
    return client


class Surplus(SceneTest):
    def expect_all(self, node, count):
        self.assertCountEqual(node.client("backend", clean=False).receive_payloads(count), numbered(count))

    def test_the_length_evicts_only_where_it_is_set(self):
        for settings, evicted in ({}, 0), ({"zone.external.max_mqueue_len": 1000}, 200):
            node = self.scene.node(settings=settings).start()
            subscribed(node, "t").disconnect()
            node.client("plant").publish_all("t", numbered(1200), window=90)
            self.assertEqual(node.metric("messages.evicted.acknowledged"), evicted)

    def test_a_dead_device_makes_room_and_blocks_nobody(self):
        node = self.scene.node(settings={"node.session_store_max": "2MB"}).start()
        subscribed(node, "t").disconnect()
        subscribed(node, "dead", "device").disconnect()
        plant = node.client("plant")
        plant.publish_all("t", numbered(1200), window=90)
        plant.publish_all("dead", numbered(3000, 1000), window=90)
        self.assertIn("'device' (node.session_store_max)", wait_alarm(node, "messages_evicted"))
        self.assertNotIn("session_store_full", alarms(node))
        self.expect_all(node, 1200)

    @contextlib.contextmanager
    def dead_device_on_a_small_disk(self):
        node = self.scene.node(settings={"zone.external.max_mqueue_bytes": "1GB"})
        data = node.directory / "data"
        data.mkdir()
        if subprocess.run(["mount", "-t", "tmpfs", "-o", "size=250m", "tmpfs", data], check=False).returncode != 0:
            self.skipTest("no right to mount")
        try:
            subscribed(node.start(), "dead", "device").disconnect()
            yield node
            self.assertIn("free space", wait_alarm(node, "messages_evicted"))
            node.kill()  # a graceful stop would need the disk
        finally:
            subprocess.run(["umount", "-l", data], check=False)

    def test_a_dead_device_does_not_fill_a_small_disk(self):
        with self.dead_device_on_a_small_disk() as node:
            plant = node.client("plant")
            for _ in range(30):
                plant.publish_all("dead", TEN_MEGABYTES, window=90)
                time.sleep(0.4)  # compaction frees the space of evicted messages only some time later

    def test_a_burst_gets_through_even_if_it_outruns_compaction(self):
        def accepted():
            with contextlib.suppress(MqttError):
                node.client("plant").publish_all("dead", TEN_MEGABYTES, window=90)
                return True
            return False

        with self.dead_device_on_a_small_disk() as node:
            for _ in range(30):
                eventually(accepted, "a batch is accepted")

    def test_a_failover_evicts_nothing(self):
        primary, _, other = self.scene.cluster(3, settings={**LIMITED, "node.net_ticktime": "3s"})
        subscribed(primary, "t")
        primary.host.unplug()
        other.client("plant").publish_all("t", numbered(200), window=90)
        self.expect_all(other, 200)

    def test_a_graceful_stop_evicts_nothing(self):
        first, second = self.scene.cluster(2, settings=LIMITED)
        subscribed(first, "$share/g/t")
        plant = second.client("plant")
        plant.publish_all("t", numbered(200))
        first.stop()
        plant.publish_all("t", numbered(300)[200:])
        self.expect_all(second, 300)

    def test_the_reconnect_of_a_group_member_evicts_nothing(self):
        node = self.scene.node(settings=LIMITED).start()
        member = subscribed(node, "$share/g/t")
        plant = node.client("plant")
        plant.publish_all("t", numbered(200))
        member.drop()
        eventually(lambda: node.metric("client.disconnected") == 1, "the disconnect")
        self.expect_all(node, 200)


if __name__ == "__main__":
    main()
