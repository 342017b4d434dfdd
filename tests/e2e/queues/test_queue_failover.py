"""Paho and MQTT.js work off a queue while they and the queue's node are killed. QUEUE_JOBS sets the number of jobs."""

import collections
import json
import os
import pathlib
import sys

from harness import SceneTest, eventually, main
from requirements import need_program

HERE = pathlib.Path(__file__).resolve().parents[1]
WORKERS = [sys.executable, HERE / "support/paho_queue_worker.py"], ["node", HERE / "js/queue_worker.mjs"]
DEVICES = 20
JOBS_PER_DEVICE = int(os.environ.get("QUEUE_JOBS", 10_000)) // DEVICES


class QueueFailover(SceneTest):
    def start_workers(self, nodes):
        return [
            self.scene.spawn(node.host, [*command, node.address, str(node.mqtt_port), self.results])
            for node, command in zip(nodes, WORKERS)
        ]

    def completed(self):
        """In the order of their first completion."""
        return dict.fromkeys(self.results.read_text().split("\n")[:-1])

    def await_share(self, share):
        while (count := len(self.completed())) < share * DEVICES * JOBS_PER_DEVICE:
            eventually(lambda: len(self.completed()) > count, f"more than {count} completed jobs")

    def test_no_job_is_lost_and_each_device_stays_in_order(self):
        need_program("node")
        self.results = self.scene.directory / "completed"
        self.results.touch()
        nodes = self.scene.cluster(3, settings={"cluster.session_copies_min": "1"})
        created = nodes[0].ctl("--json", "queues", "create", "jobs", "in/#", "dispatch_strategy=hash_clientid")
        *others, owner = sorted(nodes, key=lambda node: node.name == json.loads(created.out)["stats"]["node"])
        devices = [nodes[i % 3].client(f"device-{i}") for i in range(DEVICES)]
        numbers = range(JOBS_PER_DEVICE)
        for first in numbers[::100]:
            for device in devices:
                device.publish_all("in/a", [f"{device.client_id} {n}" for n in numbers[first : first + 100]])

        for share in 0.1, 0.3:
            doomed = self.start_workers([owner, others[0]])
            self.await_share(share)
            for worker in doomed:
                worker.kill()
        self.start_workers(others)
        self.await_share(0.6)
        owner.kill()
        self.await_share(1)

        by_device = collections.defaultdict(list)
        for device, number in map(str.split, self.completed()):
            by_device[device].append(int(number))
        for device in devices:
            self.assertEqual(by_device[device.client_id], list(numbers), device.client_id)
        others[0].client("late").publish("in/a", "after the failover", qos=1)
        eventually(lambda: "after the failover" in self.completed(), "a job for the promoted queue")


if __name__ == "__main__":
    main()
