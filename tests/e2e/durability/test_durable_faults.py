"""Durable sessions when a node is killed at a chosen system call, and when a byte of its files changes.

MESHMQ_EVERY_FAULT=1 tries every call and more bytes.
"""

import itertools
import os
import shutil
import signal

from harness import Node, SceneTest, eventually, main, wait_running
from durability.test_durable import kept, sleeper, waiting
from support.findings import cleared, found

EVERY = "MESHMQ_EVERY_FAULT" in os.environ
PAYLOADS = [f"{n:0100}" for n in range(40)]


def killer(call: str, number: int) -> list[str]:
    """strace counts the calls of each thread."""
    return ["strace", "-f", "-o", "/dev/null", f"--trace={call}", f"--inject={call}:signal=KILL:when={number}"]


def whole_queue(node: Node, client_id: str = "sleeper") -> list[str]:
    reader = node.client(client_id, clean=False)
    reader.subscribe(f"end/{client_id}", qos=2)
    node.client("marker").publish(f"end/{client_id}", "end", qos=2)
    return list(iter(lambda: reader.receive().payload.decode(), "end"))


def save(node: Node) -> None:
    shutil.copytree(node.directory / "data", node.directory / "saved", ignore=shutil.ignore_patterns("reserve"))


def put_back(node: Node) -> None:
    shutil.rmtree(node.directory / "data")
    shutil.copytree(node.directory / "saved", node.directory / "data")


def fill(node: Node) -> None:
    """Half of the queue is in a table file and half in the log when the node is killed."""
    sleeper(node.start())
    node.client("publisher").publish_all("q", PAYLOADS[:20], qos=2)
    node.kill()
    node.start().client("publisher").publish_all("q", PAYLOADS[20:], qos=2)
    node.kill()
    save(node)


class Kills(SceneTest):
    def dies_at_start(self, node: Node, call: str, number: int) -> bool:
        node.ports_path.unlink(missing_ok=True)
        process = self.scene.spawn(node.host, [*killer(call, number), "-D", *node.command()])
        eventually(lambda: process.poll() is not None or node.read_ports(), "the node dies or runs")
        process.kill()
        self.assertEqual(process.wait(), -9)
        return not node.read_ports()

    def kills_at_start(self, node: Node, queue: list[str]) -> None:
        for call in ("/^rename", "/^unlink", "write", "fsync", "fdatasync") if EVERY else ("/^rename",):
            for number in itertools.count(1) if EVERY else (2, 5):
                put_back(node)
                if not self.dies_at_start(node, call, number):
                    break
                self.assertTrue(node.start().mqtt_port, f"{call} {number}")
                self.assertEqual(whole_queue(node), queue, f"{call} {number}")
                node.kill()
            self.assertGreater(number, 2)

    def test_during_the_very_first_start(self) -> None:
        node = self.scene.node()
        (node.directory / "data").mkdir()
        save(node)
        self.kills_at_start(node, [])

    def test_during_a_start(self) -> None:
        node = self.scene.node()
        fill(node)
        self.kills_at_start(node, PAYLOADS)

    def kill_waking(self, count: int, sync: int) -> None:
        home, keeper, *others = self.scene.cluster(count)
        names = [f"s{n}" for n in range(4)]
        for name in names:
            sleeper(home, name)
        eventually(lambda: kept(home, "s0") == "copy", "the sessions have a copy")
        home.client("publisher").publish_all("q", PAYLOADS, qos=2)
        sleeper(keeper, "syncs the keeper's disk")
        tracer = self.scene.spawn(keeper.host, [*killer("fdatasync", sync), "-p", keeper.process.pid])
        self.assertIn("attached", tracer.stdout.readline())
        home.kill()
        eventually(lambda: not keeper.running or "Failover: promoted" in keeper.log(), "the keeper dies or is through")
        keeper.kill()
        if sync == 1:
            self.assertNotIn("Failover: promoted", keeper.log())
        running = [keeper.start(), *others]
        wait_running(running, [home])
        for name, node in zip(names, itertools.cycle(running)):
            self.assertEqual(whole_queue(node, name), PAYLOADS)
        for node in running:
            node.kill()

    def test_while_a_copy_wakes(self) -> None:
        for count, sync in itertools.product((2, 3), range(1, 6)) if EVERY else [(2, 1)]:
            with self.subTest(nodes=count, sync=sync):
                self.kill_waking(count, sync)


def flip(node: Node, pattern: str, share: float) -> None:
    path = max((node.directory / "data/sessions/store").glob(pattern), key=lambda file: file.stat().st_size)
    content = bytearray(path.read_bytes())
    content[int(share * (len(content) - 1))] ^= 0xFF
    path.write_bytes(content)


class FlippedBytes(SceneTest):
    VITAL = ("*.sst", "*.log", "MANIFEST-*", "CURRENT")
    OTHERS = ("CONFIRMED", "IDENTITY", "OPTIONS-*")
    SHARES = (0, 0.1, 0.3, 0.5, 0.7, 0.9, 1) if EVERY else (0.1,)

    def test_a_single_node_has_everything_or_says_that_it_is_damaged(self) -> None:
        node = self.scene.node()
        fill(node)
        for pattern, share in itertools.product(self.VITAL + self.OTHERS, self.SHARES):
            with self.subTest(file=pattern, share=share):
                put_back(node)
                flip(node, pattern, share)
                if node.start().mqtt_port:
                    self.assertEqual(whole_queue(node), PAYLOADS)
                else:
                    self.assertIn(pattern, self.VITAL)
                    self.assertIn("sessions/store is damaged", node.ctl("alarms", "list", "activated").out)
            node.kill()

    def test_a_running_node_says_what_it_cannot_read(self) -> None:
        node = self.scene.node()
        sleeper(node.start())
        node.client("publisher").publish_all("q", [os.urandom(1000).hex() for _ in range(300)], qos=1)
        node.kill()
        flip(node.start(), "*.sst", 0.7)
        node.client("sleeper", clean=False).receive_payloads(100)
        eventually(lambda: "session_store_damaged" in node.ctl("alarms", "list", "activated").out, "the alarm")
        found(node, "session_store_damaged")
        node.kill()
        cleared(node.start(), "session_store_damaged")

    def pair_that_is_down(self) -> list[Node]:
        """The keeper dies first, so its copy has not woken."""
        home, keeper = nodes = self.scene.cluster(2)
        sleeper(home)
        eventually(lambda: kept(home, "sleeper") == "copy", "the session has a copy")
        home.client("publisher").publish_all("q", PAYLOADS, qos=2)
        sleeper(keeper, "syncs the keeper's disk")
        home.process.send_signal(signal.SIGSTOP)
        for node in (keeper, home):
            node.kill()
            save(node)
        return nodes

    def test_the_copy_makes_up_for_the_damage(self) -> None:
        home, keeper = self.pair_that_is_down()
        for pattern, share in itertools.product(self.VITAL + self.OTHERS if EVERY else self.VITAL[:2], self.SHARES):
            with self.subTest(file=pattern, share=share):
                put_back(home)
                put_back(keeper)
                if pattern == "*.sst":
                    home.start().kill()
                flip(home, pattern, share)
                keeper.start()
                home.start()
                eventually(lambda: home.read_ports() and home.mqtt_port, "clients may come")
                self.assertEqual(sorted(waiting(home, len(PAYLOADS))), PAYLOADS)
            home.kill()
            keeper.kill()

    def test_a_damaged_copy_is_found_before_it_is_needed(self) -> None:
        home, keeper = self.pair_that_is_down()
        keeper.start().kill()
        flip(keeper, "*.sst", 0.1)
        keeper.start().wait_log("sessions/store is damaged")
        self.assertEqual(whole_queue(home.start()), PAYLOADS)


if __name__ == "__main__":
    main()
