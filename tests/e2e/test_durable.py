"""Durable sessions: what was acknowledged outlives a kill.

MESHMQ_KILLS=200 makes the loops longer. MESHMQ_EARLIER_BIN names the programs that the rolling restart begins with.
"""

import json
import os
import pathlib
import random
import time

from device import Device
from harness import BIN, SceneTest, eventually, main, wait_running
from mqtt_client import Message

KILLS = int(os.environ.get("MESHMQ_KILLS", "3"))
LONG_QUEUES = {"zone.external.max_mqueue_len": 1_000_000}


def sleeper(node, client_id="sleeper"):
    client = node.client(client_id, clean=False)
    client.subscribe("q", qos=2)
    client.disconnect()


def waiting(node, count, client_id="sleeper"):
    return node.client(client_id, clean=False).receive_payloads(count)


def kept(node, client_id):
    shown = json.loads(node.ctl("--json", "clients", "show", client_id).out)
    return (shown[0] if isinstance(shown, list) else shown)["kept"]


class UnderLoad(SceneTest):
    def load(self, devices, trouble, rounds):
        """Calls trouble(round) while all publish; in the end everybody has all that was acknowledged."""
        for device in devices:
            self.addCleanup(setattr, device, "over", True)
            device.start()
        for number in range(rounds):
            goals = [(device, len(device.acknowledged) + 20) for device in devices]
            for device in devices:
                device.publishing = True
            eventually(lambda goals=goals: all(len(d.acknowledged) > goal for d, goal in goals), "all publish")
            trouble(number)
            for device in devices:
                device.publishing = False
            eventually(lambda: not any(device.in_flight for device in devices), "all is acknowledged")
            promised = set().union(*(device.acknowledged for device in devices))
            eventually(lambda owed=promised: all(owed <= set(device.got) for device in devices), "nothing is lost", 90)
        for device in devices:
            device.over = True
            device.join()
        print(f"{rounds} rounds, {len(promised)} acknowledged, {sum(d.got.total() for d in devices)} delivered")

    def assert_once(self, devices):
        for device in devices:
            self.assertEqual([text for text, count in device.got.items() if count > 1 and text[0] == "2"], [])
            self.assertEqual(device.sessions_begun, 1)

    def kills(self, nodes):
        dice = random.Random(1)

        def kill(number):
            node = nodes[number % len(nodes)]
            node.kill()
            if number % 4 == 1:
                node.launch()
                time.sleep(dice.random() * 0.2)
                node.kill()
            node.start()

        devices = [Device([nodes[n % len(nodes)]], f"d{n}", 1 + n % 2) for n in range(4)]
        self.load(devices, kill, KILLS)
        self.assert_once(devices)

    def test_kills_of_a_single_node(self):
        self.kills([self.scene.node(settings=LONG_QUEUES).start()])

    def test_kills_of_members(self):
        self.kills(self.scene.cluster(3, settings=LONG_QUEUES))

    def test_a_rolling_restart(self):
        nodes = [self.scene.node(settings=LONG_QUEUES) for _ in range(3)]
        for node in nodes:
            node.programs = pathlib.Path(os.environ.get("MESHMQ_EARLIER_BIN", BIN))
            node.start()
        for node in nodes[1:]:
            node.ctl("cluster", "join", nodes[0].name)
        wait_running(nodes)

        def restart(number):
            nodes[number].stop()
            nodes[number].programs = BIN
            nodes[number].start()

        devices = [Device(nodes[n % 3 :] + nodes[: n % 3], f"d{n}", 1 + n % 2) for n in range(4)]
        self.load(devices, restart, len(nodes))
        self.assert_once(devices)


class AfterAKill(SceneTest):
    def test_queues_and_wills_are_there_also_with_other_workers(self):
        node = self.scene.node(settings={"node.workers": 1}).start()
        for number in range(4):
            sleeper(node, f"s{number}")
        publisher = node.client("publisher", clean=False, will=Message("q", "will", 1, False, False, {}))
        publisher.publish("q", "one", qos=1)
        publisher.publish("q", "two", qos=2)
        self.assertEqual(kept(node, "s0"), "disk")
        node.kill()
        node.settings["node.workers"] = 3
        node.start()
        for number in range(4):
            self.assertEqual(waiting(node, 3, f"s{number}"), ["one", "two", "will"])

    def test_a_session_in_memory_outlives_a_stop_only_until_its_zone_says_disk(self):
        node = self.scene.node(settings={"zone.external.session_store": "memory"}).start()
        sleeper(node, "lost")
        self.assertEqual(kept(node, "lost"), "memory")
        node.kill()
        node.start()
        self.assertFalse(node.client("lost", clean=False).session_present)
        sleeper(node)
        node.client("publisher").publish("q", "one", qos=1)
        node.stop()
        node.settings.clear()
        node.start().client("publisher").publish("q", "two", qos=1)
        node.kill()
        self.assertEqual(waiting(node.start(), 2), ["one", "two"])

    def test_a_message_for_a_member_that_is_away_outlives_its_publishers_node(self):
        home, other = self.scene.cluster(2)
        sleeper(home)
        home.kill()
        wait_running([other], [home])
        other.client("publisher").publish("q", "routes known", qos=1)
        other.kill()
        other.start().client("publisher").publish("q", "routes unknown", qos=1)
        self.assertEqual(waiting(home.start(), 2), ["routes known", "routes unknown"])

    def test_damage_is_said_and_what_is_readable_comes_back(self):
        node = self.scene.node().start()
        sleeper(node)
        node.client("publisher").publish_all("q", [f"{n:0500}" for n in range(500)])
        node.kill()
        log = max((node.directory / "data" / "sessions" / "store").glob("*.log"))
        content = bytearray(log.read_bytes())
        content[len(content) // 2] ^= 0xFF
        log.write_bytes(content)
        node.start().wait_log("No client may come in: the store .*sessions/store is damaged")
        self.assertEqual(node.mqtt_port, 0)
        node.ctl("alarms", "deactivate", "store_damaged")
        eventually(lambda: node.read_ports() and node.mqtt_port, "clients may come")
        self.assertGreater(int(waiting(node, 350)[-1]), 349)


if __name__ == "__main__":
    main()
