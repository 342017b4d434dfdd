"""What a node has acknowledged survives its permanent loss, and bulk data costs no node its lease."""

import os
import subprocess

from durability.test_acknowledged import leave_session, wait_down, wait_replicated
from durability import test_long_failover
from durability.test_recovery import throttle, unthrottle
from harness import PATIENCE, SceneTest, eventually, main
from mqtt_client import PUBACK, MqttError
from support.health import not_ready

PAUSE = {"cluster.partition_handling": "pause_minority"}


def retained(node, topic_filter):
    """The payloads by topic."""
    reader = node.client()
    reader.subscribe(topic_filter)
    found = {message.topic: message.payload for message in reader.drain(1)}
    reader.disconnect()
    return found


class LostNode(SceneTest):
    def assert_unacknowledged(self, client, packet_id):
        with self.assertRaisesRegex(MqttError, "closed"):
            client.wait_for(PUBACK, packet_id)

    def test_a_node_without_links_acknowledges_nothing(self):
        for storage in ("disc", "ram"):
            settings = {**PAUSE, "retainer.storage_type": storage, "retainer.stop_publish_clear_msg": "true"}
            *_, lost = nodes = self.scene.cluster(3, settings=settings)
            changes = {"set": ("state", "new"), "clear": ("command", ""), "delay": ("$delayed/60/job", "x")}
            clients = {name: lost.client(name) for name in changes}
            clients["clear"].publish("command", "open", qos=1, retain=True)
            lost.host.unplug()
            ids = {name: clients[name].start_publish(*changes[name], 1, name != "delay") for name in changes}
            for name, packet_id in ids.items():
                with self.subTest(storage=storage, change=name):
                    self.assert_unacknowledged(clients[name], packet_id)
            for node in nodes:
                node.kill()

    def test_a_node_without_links_fails_its_commands(self):
        *_, lost = self.scene.cluster(3, settings=PAUSE)
        lost.client("publisher").publish("state", "old", qos=1, retain=True)
        leave_session(lost, "unwanted", "jobs")
        lost.host.unplug()
        commands = [("clients", "kick", "unwanted"), ("retainer", "clean"), ("banned", "add", "clientid", "x")]
        running = [self.scene.spawn(lost.host, [*lost.ctl_command(), *words], stdout=subprocess.PIPE, text=True)
                   for words in commands]
        for words, process in zip(commands, running, strict=True):
            with self.subTest(words):
                self.assertIn("not confirmed", process.communicate(timeout=PATIENCE)[0])
        lost.kill()

    def test_one_silent_peer_delays_no_acknowledgement(self):
        first, second, silent = self.scene.cluster(3, settings=PAUSE)
        publisher = first.client("publisher")
        silent.host.unplug()
        publisher.publish("state", "new", qos=1, retain=True)
        self.assertNotIn(f"Node {silent.name} down", first.log())
        silent.host.plug()
        first.kill()
        eventually(lambda: not not_ready(second), "a majority")
        self.assertEqual(retained(second, "state"), {"state": b"new"})

    def test_keep_serving_acknowledges_without_its_peer(self):
        node, peer = self.scene.cluster(2, settings={"cluster.forward_ack_wait": "1s"})
        publisher = node.client("publisher", version=5)
        peer.host.unplug()
        self.assertLess(publisher.puback_code("state", "new", retain=True), 0x80)
        peer.kill()

    def test_a_kick_outlasts_the_node_that_it_never_reached(self):
        first, second, lost = self.scene.cluster(3, settings=PAUSE)
        leave_session(lost, "unwanted", "jobs")
        wait_replicated(lost, "unwanted")
        lost.host.unplug()
        first.ctl("clients", "kick", "unwanted")
        lost.kill()
        wait_down(first, lost)
        eventually(lambda: "Failover: promoted" in first.log() + second.log(), "the failover")
        self.assertFalse(first.client("unwanted", clean=False).session_present)

    def test_a_kick_outlasts_the_promoting_node(self):
        owner, replica, third = test_long_failover.LongFailover.begin_failover(self, "pause_minority")
        third.ctl("clients", "kick", "kicked")
        replica.kill()
        owner.start()
        eventually(lambda: not not_ready(owner) and not not_ready(third), "a majority")
        self.assertTrue(owner.client("near", clean=False).session_present)
        self.assertFalse(owner.client("kicked", clean=False).session_present)


class NarrowLinks(SceneTest):
    def publish_firmware(self, node):
        """It takes 7 seconds on a throttled link."""
        images = {f"firmware/{number}": os.urandom(900_000) for number in range(4)}
        publisher = node.client("publisher")
        publisher.timeout = 3 * PATIENCE
        publisher.socket.settimeout(publisher.timeout)
        for packet_id in [publisher.start_publish(topic, image, 1, True) for topic, image in images.items()]:
            publisher.wait_for(PUBACK, packet_id)
        return images

    def assert_no_pause(self, nodes):
        for node in nodes:
            self.assertNotIn("lost the majority", node.log())

    def test_a_burst_of_retained_messages_pauses_no_node(self):
        nodes = self.scene.cluster(3, settings=PAUSE)
        throttle(nodes[0])
        images = self.publish_firmware(nodes[0])
        for node in nodes[1:]:
            eventually(lambda node=node: retained(node, "firmware/+") == images, "all images")
        self.assert_no_pause(nodes)

    def test_a_returning_node_catches_up_without_another_pause(self):
        *majority, away = self.scene.cluster(3, settings=PAUSE)
        away.host.unplug()
        away.wait_log("lost the majority")
        images = self.publish_firmware(majority[0])
        for node in majority:
            throttle(node)
        away.host.plug()
        away.wait_log("part of the majority", 2 * PATIENCE)
        for node in majority:
            unthrottle(node)
        self.assertTrue(retained(away, "firmware/+") == images)
        self.assertEqual(away.log().count("lost the majority"), 1)
        self.assertEqual(majority[0].log().count(f"Node {away.name} down"), 1)
        self.assert_no_pause(majority)


if __name__ == "__main__":
    main()
