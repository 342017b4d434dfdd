"""Durable sessions: what was acknowledged outlives a kill.

MESHMQ_KILLS=200 makes the loops longer. MESHMQ_EARLIER_BIN names the programs that the rolling restart begins with.
"""

import concurrent.futures
import json
import os
import pathlib
import random
import re
import shutil
import signal
import time

from support.device import Device
from harness import BIN, SceneTest, eventually, eventually_equal, main, wait_running
from mqtt_client import PUBACK, Message, MqttError
from support.paho_device import PahoDevice
from rest_api import Api

KILLS = int(os.environ.get("MESHMQ_KILLS", "3"))
LONG_QUEUES = {"zone.external.max_mqueue_len": 1_000_000}


def devices_at(homes):
    """Paho and the tests' own client, each at QoS 1 and 2."""
    kinds = [(kind, qos) for kind in (Device, PahoDevice) for qos in (1, 2)]
    return [kind(homes(n), f"d{n}", qos) for n, (kind, qos) in enumerate(kinds)]


def sleeper(node, client_id="sleeper"):
    client = node.client(client_id, clean=False)
    client.subscribe("q", qos=2)
    client.disconnect()


def waiting(node, count, client_id="sleeper"):
    return node.client(client_id, clean=False).receive_payloads(count)


def puback(client, topic, payload):
    return sum(client.wait_for(PUBACK, client.start_publish(topic, payload, 1)).body[2:3])


def shown(node, client_id):
    found = json.loads(node.ctl("--json", "clients", "show", client_id).out)
    return found[0] if isinstance(found, list) else found


def kept(node, client_id):
    return shown(node, client_id)["kept"]


def gauge(node, name):
    return float(re.search(rf"^meshmq_{name}\b\S* (\S+)", Api(node).raw("GET", "/metrics").body, re.MULTILINE)[1])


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

    def kills(self, nodes, wandering=False):
        dice = random.Random(1)

        def kill(number):
            node = nodes[number % len(nodes)]
            node.kill()
            if number % 4 == 1:
                node.launch()
                time.sleep(dice.random() * 0.2)
                node.kill()
            node.start()

        devices = devices_at(lambda n: nodes if wandering else [nodes[n % len(nodes)]])
        self.load(devices, kill, KILLS)
        self.assert_once(devices)

    def test_kills_of_a_single_node(self):
        self.kills([self.scene.node(settings=LONG_QUEUES).start()])

    def test_kills_of_members(self):
        self.kills(self.scene.cluster(3, settings=LONG_QUEUES))

    def test_kills_of_members_whose_clients_go_on_elsewhere(self):
        self.kills(self.scene.cluster(3, settings=LONG_QUEUES), wandering=True)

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

        devices = devices_at(lambda n: nodes[n % 3 :] + nodes[: n % 3])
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
        home, other = self.scene.cluster(2, settings={"cluster.session_copies": 0})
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
        node.start().wait_log("Refusing all clients: the store .*sessions/store is damaged")
        self.assertEqual(node.mqtt_port, 0)
        node.ctl("alarms", "deactivate", "store_damaged")
        eventually(lambda: node.read_ports() and node.mqtt_port, "clients may come")
        self.assertGreater(int(waiting(node, 350)[-1]), 349)


class Copies(SceneTest):
    def cluster_with_sleeper(self, count, **settings):
        nodes = self.scene.cluster(count, settings=LONG_QUEUES | settings)
        sleeper(nodes[0])
        eventually(lambda: kept(nodes[0], "sleeper") == "copy", "the session has a copy")
        return nodes

    def test_a_long_queue_outlives_two_nodes_and_stays_read(self):
        first, second, third = self.cluster_with_sleeper(3)
        payloads = [f"{n:0100}" for n in range(600)]
        third.client("publisher").publish_all("q", payloads[:500])
        first.kill()
        wait_running([second, third], [first])
        third.client("publisher").publish_all("q", payloads[500:])
        second.wait_log("promoted 1 sessions of ")
        second.kill()
        reader = third.client("sleeper", clean=False)
        self.assertTrue(reader.session_present)
        self.assertEqual(reader.receive_payloads(600), payloads)
        eventually(lambda: "session_copies_missing" in third.ctl("alarms", "list", "activated").out, "the alarm")
        self.assertEqual(kept(third, "sleeper"), "disk")
        reader.subscribe("other", qos=1)
        reader.unsubscribe("q")
        reader.disconnect()
        publisher = first.start().client("publisher")
        publisher.publish("q", "unsubscribed", qos=1)
        publisher.publish("other", "new", qos=1)
        self.assertEqual(waiting(first, 1), ["new"])

    def test_many_sessions_come_back_from_the_disk_and_from_their_copy(self):
        """They are handed to the workers in portions, and these are more than one."""
        names = [f"s{number}" for number in range(700)]
        home = self.scene.node(settings={"node.workers": 2}).start()
        for name in names:
            client = home.client(name, clean=False)
            client.subscribe("q", name, qos=1)
            client.disconnect()
        home.client("publisher").publish("q", "to all", qos=1)
        home.kill()
        publisher = home.start().client("publisher")
        for name in names:
            publisher.publish(name, name, qos=1)
        keeper = self.scene.node().start()
        keeper.ctl("cluster", "join", home.name)
        eventually(lambda: kept(home, names[0]) == "copy", "the sessions have a copy")
        home.kill()
        for name in names:
            client = keeper.client(name, clean=False)
            self.assertEqual(client.receive_payloads(2), ["to all", name])
            client.disconnect()

    def test_verify_compares_copies_while_they_change(self):
        nodes = self.cluster_with_sleeper(3)
        publisher = nodes[1].client("publisher")
        publisher.publish_all("q", ["x" * 1000] * 500)
        with concurrent.futures.ThreadPoolExecutor(1) as beside:
            verifying = beside.submit(nodes[2].ctl, "cluster", "verify", "--json")
            while not verifying.done():
                publisher.publish("q", "more", qos=1)
        found = json.loads(verifying.result().out)
        self.assertEqual((found["copies"], found["differences"], found["silent"]), (3, [], []))
        self.assertGreater(found["copied_rows"], 500)

    def test_a_copy_moves_to_a_node_that_joins_and_metrics_say_so(self):
        settings = {"dashboard.listener.http": "127.0.0.1:0"}
        home, between, last = (self.scene.node(settings=settings).start() for _ in range(3))
        sleeper(home)
        home.client("publisher").publish("q", "one", qos=1)
        self.assertEqual([gauge(home, name) for name in ("sessions_durable", "sessions_copied")], [1, 0])
        for keeper in (last, between):
            keeper.ctl("cluster", "join", home.name)
            eventually_equal(lambda: shown(home, "sleeper")["copies_at"], keeper.name, "the next name has the copy")
        self.assertEqual([gauge(home, name) for name in ("sessions_copied", "session_copies")], [1, 1])
        home.kill()
        self.assertEqual(waiting(last, 1), ["one"])
        self.assertEqual([gauge(node, "sessions_woken_total") for node in (between, last)], [1, 0])

    def test_sessions_and_messages_expire_while_their_home_is_away(self):
        home, keeper = self.cluster_with_sleeper(2)
        brief = home.client("brief", version=5, clean=False, properties={"session_expiry": 3})
        brief.subscribe("q", qos=1)
        publisher = home.client("publisher", version=5)
        publisher.publish("q", "fleeting", qos=1, properties={"message_expiry": 1})
        publisher.publish("q", "lasting", qos=1)
        home.kill()
        keeper.wait_log("promoted 2 sessions of ")
        eventually(lambda: "brief" not in keeper.ctl("clients", "list").out, "the brief session is over")
        home.start()
        self.assertFalse(home.client("brief", version=5, clean=False).session_present)
        self.assertEqual(waiting(home, 1), ["lasting"])

    def test_a_lost_disk_is_no_loss_also_when_all_nodes_were_down(self):
        home, keeper = self.cluster_with_sleeper(2)
        home.client("publisher").publish("q", "one", qos=2)
        sleeper(keeper, "syncs the keeper's disk")
        keeper.process.send_signal(signal.SIGSTOP)
        home.kill()
        keeper.kill()
        shutil.rmtree(home.directory / "data" / "sessions")
        keeper.start()
        self.assertEqual(waiting(home.start(), 1), ["one"])

    def test_a_client_finds_its_session_while_its_node_is_silent(self):
        home, _, third = self.cluster_with_sleeper(3, **{"node.net_ticktime": "3s"})
        third.client("publisher").publish("q", "one", qos=2)
        home.process.send_signal(signal.SIGSTOP)
        self.assertEqual(waiting(third, 1), ["one"])
        home.kill()

    def test_publishers_are_refused_below_the_minimum_of_copies(self):
        settings = {"cluster.session_copies_min": 1, "cluster.forward_ack_wait": "1s"}
        home, keeper = self.cluster_with_sleeper(2, **settings)
        keeper.kill()
        wait_running([home], [keeper])
        publisher = home.client("publisher", version=5)
        self.assertEqual(puback(publisher, "q", "one"), 0x97)
        keeper.start()
        eventually(lambda: puback(publisher, "q", "two") == 0, "there is a copy again")

    def test_all_nodes_refuse_what_a_full_store_would_have_to_drop(self):
        home, other = self.cluster_with_sleeper(2, **{"node.session_store_max": "200KB"})
        publisher = other.client("publisher", version=5)
        payloads = [f"{n:01000}" for n in range(300)]
        accepted = [text for text in payloads if puback(publisher, "q", text) == 0]
        self.assertIn(len(accepted), range(150, 220))
        self.assertEqual(puback(publisher, "elsewhere", "free"), 0x10)
        with self.assertRaises((MqttError, OSError)):
            other.client("old").publish("q", "refused", qos=1)
        eventually(lambda: "node.session_store_max" in home.ctl("alarms", "list", "activated").out, "the alarm")
        reader = other.client("sleeper", clean=False)
        self.assertEqual(reader.receive_payloads(len(accepted)), accepted)
        eventually(lambda: puback(publisher, "q", "room") == 0, "there is room again")


if __name__ == "__main__":
    main()
