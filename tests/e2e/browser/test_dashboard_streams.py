"""History in the topic tree, in a real browser; the steps are in tests/dashboard/streams.mjs."""

from harness import main, wait_running
from support.browser_steps import BrowserTest


class DashboardStreams(BrowserTest):
    def test_a_chart_survives_the_node_of_its_stream(self):
        nodes = [self.node().start() for _ in range(2)]
        nodes[1].ctl("cluster", "join", nodes[0].name)
        wait_running(nodes)
        nodes[0].client().publish("hall/air", "{}", qos=1, retain=True)
        urls = [f"http://{node.address}:{node.ports['dashboard.listener.http']}/" for node in nodes]
        members = [{"name": node.name, "pid": node.process.pid, "url": url} for node, url in zip(nodes, urls)]
        self.follow("streams", nodes[0], nodes=members, hosts=[node.address for node in nodes])
        for node in nodes:
            node.kill()


if __name__ == "__main__":
    main()
