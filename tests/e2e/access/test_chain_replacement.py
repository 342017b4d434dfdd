"""The chain is replaced a hundred times under a stream of logins, while one node restarts and an empty one joins."""

import collections
import concurrent.futures
import contextlib
import itertools
import pathlib
import re
import threading

from harness import eventually, main, wait_running
from mqtt_client import MqttError
from support.live_access import LiveTest, login_code
from support.web_service import NOT_AUTHORIZED, UNAVAILABLE


def usage(node):
    """Threads, and kilobytes of memory; none of that under a sanitizer, which holds freed memory back."""
    process = pathlib.Path(f"/proc/{node.process.pid}")
    status = dict(re.findall(r"(\w+):\s+(\d+)", (process / "status").read_text()))
    return int(status["Threads"]), int(status["RssAnon"]) if int(status["VmSize"]) < 2**32 else 0


class ChainReplacement(LiveTest):
    def replace(self, node, number):
        """Anonymous access stays on, so a moment without a backend would accept a wrong password."""
        new, old = ("http", "http_2") if number % 2 else ("http_2", "http")
        changes = {
            f"auth.{new}.auth_req.url": f"{self.url}/{number}/right",
            f"auth.{old}.auth_req.url": "",
            # A backend with threads of its own, which no login reaches.
            "auth.redis.server": "127.0.0.1:1",
            "auth.redis.auth_cmd": f"HMGET user{number}:%u password",
            "auth.redis.password_hash": "plain",
            "auth.redis.on_error": "ignore",
        }
        node.ctl("conf", "apply", *(f"{key}={value}" for key, value in changes.items()))

    def log_in(self, nodes, password, codes, done):
        for turn in itertools.count():
            node = nodes[turn % len(nodes)]
            with contextlib.suppress(OSError, MqttError):
                codes[node.name, password].add(login_code(node, "ann", password, port=1883))
            if done.wait(0.01):
                return

    def test_no_login_meets_a_gap(self):
        settings = {"listener.tcp.external": "0.0.0.0:1883", "node.workers": 2}
        first, second, third = nodes = self.scene.cluster(3, settings=settings)
        seeds = {"cluster.discovery": "static", "cluster.static.seeds": first.name, "cluster.start_wait": "5m"}
        nodes.append(self.scene.node(settings=settings | seeds))
        self.replace(first, 0)
        codes, done = collections.defaultdict(set), threading.Event()
        pool = concurrent.futures.ThreadPoolExecutor(4)
        self.addClassCleanup(pool.shutdown)  # No sooner: a node is killed when the thread that started it ends.
        with contextlib.ExitStack() as stack:
            stack.callback(done.set)
            work = [pool.submit(self.log_in, nodes, password, codes, done) for password in ("right", "wrong")]
            for number in range(1, 101):
                self.replace(first if number % 3 else second, number)
                if number == 30:
                    threads, memory = usage(first)
                    work.append(pool.submit(lambda: (third.stop(), third.start())))
                if number == 60:
                    work.append(pool.submit(nodes[3].start))
            for maintenance in work[2:]:
                maintenance.result()
            wait_running(nodes)
            eventually(lambda: sum(bool(one - {UNAVAILABLE}) for one in list(codes.values())) == 8, "logins everywhere")
        for stream in work:
            stream.result()
        for (name, password), seen in codes.items():
            # A node that is stopping may ask for a retry, or refer the client to another.
            expected = {0} if password == "right" else {NOT_AUTHORIZED}
            self.assertEqual(seen - {UNAVAILABLE, 0x89, 0x9C}, expected, f"{name}, {password}")
        for node in nodes:
            eventually(lambda: "/100/" in node.ctl("conf", "show", "auth.http_2").out, "the last chain")
        print("threads and KB before:", threads, memory, "after:", *usage(first), dict(codes))
        eventually(lambda: usage(first)[0] <= threads, "the former number of threads")
        self.assertLess(usage(first)[1], memory + 8192)


if __name__ == "__main__":
    main()
