"""Random faults under load: every acknowledged message reaches every durable subscription, ordinary or shared.

usage: test_history.py [--seed N] [--seconds N] [--nodes N]

The seed chooses the faults and their victims; the timing is the machine's.
"""

import argparse
import json
import random
import shutil
import signal
import sys
import time

import network
from harness import SceneTest, eventually, main, wait_running
from support.workload import UNLIMITED_QUEUES, Workload

SETTINGS = UNLIMITED_QUEUES | {"node.net_ticktime": "4s", "cluster.dead_node_wills": "2s"}
OPTIONS = argparse.Namespace(seed=1, seconds=25, nodes=3)


def start_together(nodes):
    for node in nodes:
        node.launch()
    for node in nodes:
        eventually(node.read_ports, f"{node.name} is ready")


def is_replicated(node):
    return all(client["kept"] == "copy" for client in json.loads(node.ctl("--json", "clients", "list").out))


class History(SceneTest):
    def setUp(self):
        super().setUp()
        self.dice = random.Random(OPTIONS.seed)
        self.nodes = self.scene.cluster(OPTIONS.nodes, settings=SETTINGS)

    def outage(self, longest):
        time.sleep(self.dice.uniform(0.2, longest))

    def kill(self, node):
        node.kill()
        self.outage(2)
        node.start()

    def restart(self, node):
        node.stop()
        self.outage(1)
        node.start()

    def kill_all(self, _):
        for node in self.nodes:
            node.kill()
        start_together(self.nodes)

    def restart_all(self, _):
        for node in self.nodes:
            node.process.send_signal(signal.SIGTERM)
        self.assertEqual([node.process.wait() for node in self.nodes], [0] * len(self.nodes))
        start_together(self.nodes)

    def lose_disk(self, node):
        for other in self.nodes:
            eventually(lambda other=other: is_replicated(other), f"the sessions of {other.name} have a replica")
        node.kill()
        shutil.rmtree(node.directory / "data/sessions")
        self.outage(2)
        node.start()

    def freeze(self, node):
        node.process.send_signal(signal.SIGSTOP)
        self.outage(8)
        node.process.send_signal(signal.SIGCONT)

    def partition(self, node):
        node.host.unplug()
        self.outage(8)
        node.host.plug()

    def test_no_acknowledged_message_is_lost(self):
        # After the others, two instances of a session may have served its client.
        exactly_once = [self.kill, self.restart, self.restart_all]
        faults = [*exactly_once, self.kill_all, self.lose_disk, self.freeze, self.partition]
        load, deadline, deck = Workload(self, self.nodes), time.monotonic() + OPTIONS.seconds, []
        while time.monotonic() < deadline:
            deck = deck or self.dice.sample(faults, len(faults))
            fault, victim = deck.pop(), self.dice.choice(self.nodes)
            print(f"seed {OPTIONS.seed}: {fault.__name__} {victim.name}", flush=True)
            load.publish()
            for device in load.subscribers + load.members:
                device.offline = self.dice.random() < 0.4
            for device in load.devices:
                device.roam = self.dice.random() < 0.2
            load.publish()
            fault(victim)
            wait_running(self.nodes)
            load.publish()
            load.check(fault in exactly_once)
        load.stop()
        print(f"{len(load.checked)} acknowledged messages, none lost")


if __name__ == "__main__":
    network.become_root()
    parser = argparse.ArgumentParser(description=__doc__)
    for name, default in vars(OPTIONS).items():
        parser.add_argument(f"--{name}", type=int, default=default, metavar="N")
    sys.argv[1:] = parser.parse_known_args(namespace=OPTIONS)[1]
    main()
