"""The dashboard's pages for rules and sinks in a real browser; the steps are in tests/dashboard/rules.mjs."""

import json
import pathlib

from harness import BIN, SceneTest, main

STEPS = pathlib.Path(__file__).resolve().parent.parent / "dashboard/rules.mjs"
SCREENSHOTS = BIN.parent / "screenshots-rules"
PASSWORD = "another-password"


class DashboardRules(SceneTest):
    def test_a_webhook_and_its_rule(self):
        settings = {"dashboard.listener.http": "0", "dashboard.default_user.password": PASSWORD}
        node = self.scene.node(settings=settings).start()
        SCREENSHOTS.mkdir(exist_ok=True)
        scene = {
            "url": f"http://{node.address}:{node.ports['dashboard.listener.http']}/",
            "hosts": [node.address],
            "ctl": node.host.wrap(node.ctl_command()),
            "password": PASSWORD,
            "screenshots": str(SCREENSHOTS),
        }
        done = node.host.run(["node", STEPS, json.dumps(scene)], timeout=200, check=False, env=self.scene.environment)
        print(done.stdout, done.stderr)
        self.assertEqual((done.returncode, done.stderr), (0, ""))


if __name__ == "__main__":
    main()
