"""The dashboard's forms, SQL editor and overview in a real browser; the steps are in tests/dashboard."""

import json
import pathlib
import re
import unittest

from support.browser_steps import PASSWORD, BrowserTest
from harness import main

ROOT = pathlib.Path(__file__).resolve().parents[3]
SETTINGS = {
    "dashboard.listener.http": "0",
    "dashboard.default_user.password": PASSWORD,
    # A machine that is busy with Chromium must cause neither alarms nor failovers.
    "os_mon.cpu_high_watermark": "100%",
    "os_mon.sysmem_high_watermark": "100%",
    "node.net_ticktime": "30s",
}


class DashboardOperating(BrowserTest):
    def test_forms_and_the_sql_editor(self):
        remote = self.scene.node().start()
        reader = remote.client("reader", keepalive=0)
        reader.subscribe("plant/#", "bridge/#", qos=1)
        self.follow("forms", self.node().start(), remote=f"{remote.address}:{remote.mqtt_port}")
        message = reader.receive()
        self.assertEqual((message.topic, message.payload), ("plant/7/state", b"running"))

    def test_trouble_in_a_cluster(self):
        first, *others = self.scene.cluster(3, settings=SETTINGS)
        others[0].ctl("acl", "add", "clientid", "writer", "plant/closed", "pub", "deny")
        reader = first.client("reader", clean=False, keepalive=0)
        reader.subscribe("plant/#", qos=1)
        writer = others[0].client("writer", keepalive=0)
        self.follow("safety", first, nodes=[{"name": node.name, "pid": node.process.pid} for node in (first, *others)])
        writer.wait_closed()


class SqlCompletion(unittest.TestCase):
    def test_the_editor_knows_the_functions_of_the_broker(self):
        sources = (path for path in (ROOT / "src/rule/functions").glob("*.cpp") if not path.stem.endswith("_test"))
        row = r'(?m)^    \{(?:\.name = )?"(\w+)",\s+(?:\.signature = )?"'
        defined = {name for path in sources for name in re.findall(row, path.read_text())}
        listed = ROOT / "dashboard/src/pages/integration/sql_functions.json"
        self.assertEqual(set(json.loads(listed.read_text())), defined, f"update {listed}")


if __name__ == "__main__":
    main()
