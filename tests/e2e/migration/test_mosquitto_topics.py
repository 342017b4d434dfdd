"""mosquitto's topics below $SYS/broker."""

from harness import SceneTest, eventually, main

SETTINGS = {"broker.sys_mosquitto_topics": "on", "broker.sys_interval": "1s", "acl_file": "none"}


class MosquittoTopics(SceneTest):
    def wait_for_figures(self, client, expected):
        seen = {}

        def has_them():
            for message in client.drain():
                seen[message.topic.removeprefix("$SYS/broker/clients/")] = int(message.payload)
            return expected.items() <= seen.items()

        eventually(has_them, f"the figures are {expected}")

    def test_one_node_publishes_the_sums_and_another_takes_over(self):
        first, second = sorted(self.scene.cluster(2, settings=SETTINGS), key=lambda node: node.name)
        second.client("offline", clean=False).disconnect()
        check, watcher = first.client("check"), second.client("watcher")
        watcher.subscribe("$SYS/broker/clients/+")
        self.wait_for_figures(watcher, {"connected": 2, "disconnected": 1, "total": 3})
        check.subscribe("$SYS/broker/uptime")
        self.assertRegex(check.receive().payload, rb"^\d+ seconds$")
        self.assertIn('"cleaned":1', first.ctl("--json", "retainer", "clean", "$SYS/broker/version").out)
        first.stop()
        self.wait_for_figures(watcher, {"connected": 1, "total": 2})


if __name__ == "__main__":
    main()
