"""An operator's tasks on three nodes, from the dashboard alone; the steps are in tests/dashboard/tasks.mjs."""

from support.browser_steps import BrowserTest
from harness import main
from browser.test_dashboard_operating import SETTINGS


class DashboardTasks(BrowserTest):
    def test_bridge_sink_queue_and_killed_node(self):
        nodes = self.scene.cluster(3, settings=SETTINGS)
        remote = self.node().start()
        described = [
            {
                "name": node.name,
                "pid": node.process.pid,
                "mqtt": f"{node.address}:{node.mqtt_port}",
                "url": f"http://{node.address}:{node.ports['dashboard.listener.http']}/",
            }
            for node in (*nodes, remote)
        ]
        self.follow("tasks", nodes[0], nodes=described[:3], remote=described[3])


if __name__ == "__main__":
    main()
