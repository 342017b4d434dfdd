"""Rate limits and quotas on real nodes: by zone, listener and client, across workers."""

import time

from harness import SceneTest, eventually, main
from rest_api import Api

QUOTA_EXCEEDED = 0x97


class Limits(SceneTest):
    def test_a_slowed_client_loses_nothing_and_the_log_names_the_key(self):
        settings = {"listener.tcp.external.rate_limit": "1KB,1s", "dashboard.listener.http": "0"}
        node = self.scene.node(settings=settings).start()
        reader = node.client("reader")
        reader.subscribe("t")
        self.assertEqual(Api(node).data("lookup_client", clientid="reader")[0]["zone"], "external")
        began = time.monotonic()
        fast = node.client("fast")
        fast.publish_all("t", [f"{number:0100}" for number in range(32)], qos=0)
        fast.drop()
        self.assertEqual([int(payload) for payload in reader.receive_payloads(32)], list(range(32)))
        self.assertGreater(time.monotonic() - began, 2)
        node.wait_log("client 'fast' .* is throttled by listener.tcp.external.rate_limit = 1KB,1s")
        self.assertEqual(node.log().count("is throttled"), 1)
        self.assertGreater(node.metric("rate_limit.conn_bytes_in"), 0)

    def test_a_key_that_changes_reaches_connected_clients_and_overrides_its_older_name(self):
        node = self.scene.node(settings={"zone.external.publish_limit": "1, 1h"}).start()
        client = node.client("fast")
        client.publish_all("t", "ab")
        waiting = client.start_publish("t", "c", qos=1)
        node.wait_text("is throttled by zone.external.publish_limit = 1, 1h")
        for wrong in ("100", "0,1s", "100,10", "-1,1s", "1,1s,1s", ",1s"):
            said = node.ctl("conf", "set", f"zone.external.rate_limit.conn_messages_in={wrong}", code=1)
            self.assertIn("such as 100,10s", str(said))
        node.ctl("conf", "set", "zone.external.rate_limit.conn_messages_in=100,1s")
        client.finish_publish(waiting, 1)

    def test_the_overall_quota_counts_the_copies_of_all_workers(self):
        settings = {"node.workers": "3", "zone.external.quota.overall_messages_routing": "1000,52w"}
        node = self.scene.node(settings=settings).start()
        clients = [node.client(f"c{number}", version=5) for number in range(12)]
        for client in clients:
            client.subscribe("t")
        # 77 * (1 + 12) = 1001. No worker sees half of that by itself.
        for number in range(77):
            self.assertEqual(clients[number % 12].puback_code("t", "x"), 0)
        probes = []

        def is_refused(client):
            probes.append(client.puback_code("nobody", "x"))
            return probes[-1] == QUOTA_EXCEEDED

        for client in clients:
            eventually(lambda: is_refused(client), "every worker knows that the quota is used up")
        self.assertLess(len(probes), 300)
        node.wait_text("has its messages rejected by zone.external.quota.overall_messages_routing")

    def test_an_operator_limits_one_client_on_another_node(self):
        here, there = self.scene.cluster(2, settings={"dashboard.listener.http": "0"})
        api, client = Api(here), there.client("far", version=5)
        here.client("reader").subscribe("t", "$share/g/t")
        quota = {"conn_messages_routing": "5,1w"}
        self.assertEqual(api.call("set_quota_policy", clientid="nobody", body=quota)["code"], 112)
        self.assertEqual(api.call("set_ratelimit_policy", clientid="far", body={"conn_bytes_in": "5"})["code"], 108)
        api.data("set_quota_policy", clientid="far", body=quota)
        # Each costs 3: itself, the other node and the group.
        self.assertEqual([client.puback_code("t", "x") for _ in range(3)], [0, 0, QUOTA_EXCEEDED])
        api.data("clean_quota", clientid="far")
        self.assertEqual(client.puback_code("t", "x"), 0)


if __name__ == "__main__":
    main()
