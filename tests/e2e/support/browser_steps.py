"""Runs a file of tests/dashboard in Chromium, against one node."""

import json
import pathlib

from harness import BIN, SceneTest, eventually
from requirements import need_program

STEPS = pathlib.Path(__file__).resolve().parents[2] / "dashboard"
PASSWORD = "another-password"


class BrowserTest(SceneTest):
    def node(self):
        return self.scene.node(settings={"dashboard.listener.http": "0", "dashboard.default_user.password": PASSWORD})

    def follow(self, name, node, **more):
        need_program("/usr/bin/chromium")
        # Chromium aborts its requests when an address appears, as a new host's link-local one does after a second.
        pending = "ip -6 address show tentative".split()
        eventually(lambda: not node.host.run(pending).stdout.strip(), "the addresses of the host")
        screenshots = BIN.parent / f"screenshots-{name}"
        screenshots.mkdir(exist_ok=True)
        scene = {
            "url": f"http://{node.address}:{node.ports['dashboard.listener.http']}/",
            "hosts": [node.address],
            "ctl": node.host.wrap(node.ctl_command()),
            "password": PASSWORD,
            "screenshots": str(screenshots),
            **more,
        }
        command = ["node", STEPS / f"{name}.mjs", json.dumps(scene)]
        done = node.host.run(command, timeout=200, check=False, env=self.scene.environment)
        print(done.stdout, done.stderr)
        self.assertEqual((done.returncode, done.stderr), (0, ""))
