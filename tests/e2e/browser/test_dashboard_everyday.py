"""Everyday tasks in a real browser; the steps are in tests/dashboard/devices.mjs, consent.mjs and readings.mjs."""

import json
import ssl

from harness import PATIENCE, main, wait_running
from mqtt_client import Client
from pki import Authority
from support.browser_steps import BrowserTest
from support.live_access import may_publish


class DashboardEveryday(BrowserTest):
    def test_a_device_connects_with_what_the_page_shows(self):
        authority = Authority(self.scene.directory / "ca")
        cert, key = authority.issue("broker", "DNS:broker")
        acl = self.scene.directory / "acl.conf"
        acl.write_text('{allow, all, pubsub, ["devices/${username}/#"]}.\n{deny, all}.\n')
        node = self.node()
        node.name = "meshmq@127.0.0.1"
        listener = "listener.ssl.devices"
        node.settings |= {listener: "0.0.0.0:8883", f"{listener}.certfile": cert, f"{listener}.keyfile": key}
        node.settings |= {"acl_file": acl, "allow_anonymous": "false"}
        shown = self.scene.directory / "shown.json"

        self.follow("devices", node.start(), shown=str(shown))

        device = json.loads(shown.read_text())
        host, port = device["address"].split(":")
        context = ssl.create_default_context(cafile=authority.cert)
        with context.wrap_socket(node.host.connect(host, int(port)), server_hostname=device["name"]) as connection:
            client = Client(connection, "plug", 5, timeout=PATIENCE)
            client.connect(username="plug-7", password=device["password"])
            self.assertTrue(may_publish(client, "devices/plug-7/power"))
        node.client(username="plug-8", password="my-own")

    def test_risky_changes_need_consent(self):
        nodes = [self.node().start() for _ in range(2)]
        nodes[1].ctl("cluster", "join", nodes[0].name)
        wait_running(nodes)
        self.follow("consent", nodes[0], other={"name": nodes[1].name, "pid": nodes[1].process.pid})
        nodes[1].kill()

    def test_rates_and_readings(self):
        self.follow("readings", self.node().start())


if __name__ == "__main__":
    main()
