"""What every kind of sink must do, for a test class with a server of `kind`."""

import json
import pathlib
import shlex
import tempfile
import time

import network
from harness import PATIENCE, eventually, eventually_equal
from support.manual_pages import steps_of
from pki import Authority
from support.sink_servers import BAD, GOOD, create_sink

HOSTILE = [
    b"it's \"quoted\" \\ '); drop table sunk; --",
    b"line\r\nDEL list:1\nm1 v=\"more\"\\",
    b"\\x41 ${payload} $1 ? %s",
    b"nul\0here",
    "ü中\U0001f600".encode(),
    b"x" * 200_000,
]
BINARY = bytes(range(256))


def numbered(prefix, count):
    return [f"{prefix}{number}".encode() for number in range(count)]


class SinkChecks:
    """Mixed into a SceneTest. The tests of a class share one host and one server."""

    hostile = [*HOSTILE, BINARY]

    @classmethod
    def setUpClass(cls):
        directory = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory(prefix="meshmq-sink-")))
        cls.host = network.Host()
        cls.addClassCleanup(cls.host.close)
        cls.authority = Authority(directory / "ca")
        cls.server = cls.kind(cls.host, cls.authority)
        cls.server.start()
        cls.addClassCleanup(cls.server.stop)
        cls.server.fill()

    def setUp(self):
        super().setUp()
        self.server.clear()
        self.node = self.scene.node(self.host, settings={"listener.tcp.external": "127.0.0.1:1883"}).start()
        self.device = self.node.client("device")
        self.dead_letters = self.node.client("dead-letters")
        self.dead_letters.subscribe("dead", qos=1)

    def sink(self, *action, **config):
        create_sink(self.node, self.server, *action, **{"dead_letter_topic": "dead", **config})

    def dead_letter(self):
        return json.loads(self.dead_letters.receive().payload)

    def wait_alarm(self, active):
        name = f"resource/{self.server.type}/out/down"
        eventually_equal(lambda: name in self.node.ctl("alarms", "list", "activated").out, active, name)

    def wait_stored(self, expected):
        """After a failure, a record may arrive twice."""
        eventually_equal(lambda: list(dict.fromkeys(self.server.stored())), expected, "what has arrived")

    def resource_test(self, **config):
        text = json.dumps({**self.server.config, **config})
        done = self.node.ctl("resources", "test", self.server.type, "-c", text, code=None)
        return "ok" if done.code == 0 else done.out + done.err

    def test_delivers_hostile_values_and_rejects_only_the_bad_record(self):
        # The pause between batches puts the bad record in the middle of one.
        self.sink(batch_time="300ms")
        before, after = numbered("before", 20), numbered("after", 20)
        self.device.publish_all(GOOD, self.hostile + before)
        self.device.publish(BAD, "the bad one", qos=1)
        self.device.publish_all(GOOD, after)
        self.wait_stored(self.hostile + before + after)
        self.assertEqual(self.server.stored(), self.hostile + before + after)
        letter = self.dead_letter()
        self.assertIn("the bad one", json.dumps(letter))
        self.assertIn(self.refusal, json.dumps(letter))
        self.assertEqual(self.dead_letters.drain(), [])

    def test_loses_nothing_while_the_server_is_down_or_hangs(self):
        self.sink(request_timeout="1s", health_check_interval="200ms")
        first, down, hanging = numbered("first", 5), numbered("down", 50), numbered("hanging", 50)
        self.device.publish_all(GOOD, first)
        self.wait_stored(first)
        with self.server.stopped():
            self.wait_alarm(True)  # while idle
            self.device.publish_all(GOOD, down)
        self.wait_stored(first + down)
        self.wait_alarm(False)
        with self.server.frozen():
            self.device.publish_all(GOOD, hanging)
            self.wait_alarm(True)
            # A write that hangs does not hold up a stop, and its records survive it.
            began = time.monotonic()
            self.node.stop()
            self.assertLess(time.monotonic() - began, PATIENCE / 2)
            self.node.start()
        self.wait_stored(first + down + hanging)

    def follow_manual(self, page, prelude="", replace=lambda text: text):
        """Runs the page's commands; `prelude` points the database's client at the test's server."""
        ctl = f'meshmq_ctl() {{ {shlex.join(map(str, self.node.ctl_command()))} "$@"; }}'
        for step in steps_of(f"docs/integrate/{page}.md"):
            command = ["bash", "-ec", "\n".join([ctl, prelude, replace(step.commands)])]

            def run(step=step, command=command):
                step.check(self.host.run(command, env=self.scene.environment).stdout)
                return True

            eventually(run, step.place, None if "repeat" in step.options else 0)
