"""A node that stops or leaves hands over what it holds for the rest of the cluster."""

import json

from harness import SceneTest, eventually, eventually_equal, main, wait_running
from support.web_service import PORT, WebService

PAYLOADS = [str(number) for number in range(60)]
FILTERS = {"plain": "t", "member": "$share/g/t"}


class BufferedMessages(SceneTest):
    def buffer_on_third_node(self):
        self.down, self.stays, departs = self.scene.cluster(3, settings={"node.net_ticktime": "3s"})
        for client_id, topic in FILTERS.items():
            client = self.down.client(client_id, clean=False)
            client.subscribe(topic, qos=2)
            client.disconnect()
        self.down.host.unplug()
        self.down.kill()
        wait_running([self.stays, departs], stopped=[self.down])
        departs.client("plant").publish_all("t", PAYLOADS, qos=2)
        return departs

    def restart_first_node(self):
        self.down.host.plug()
        self.down.start()

    def expect_all(self):
        clients = [self.stays.client(client_id, clean=False) for client_id in FILTERS]
        for client in clients:
            self.assertEqual(client.receive_payloads(len(PAYLOADS)), PAYLOADS)
        return clients

    def test_after_a_leave_they_reach_the_node_that_returns(self):
        self.assertIn("1 session left the cluster", self.buffer_on_third_node().ctl("cluster", "leave").err)
        self.restart_first_node()
        queued = f"enqueued_msgs={len(PAYLOADS)},"
        show, nodes = ("clients", "show", "member"), (self.down, self.stays)
        eventually(lambda: any(queued in node.ctl(*show, code=None).out for node in nodes), "the group's messages")
        self.expect_all()

    def test_after_a_leave_they_follow_sessions_that_move_during_the_replay(self):
        self.buffer_on_third_node().ctl("cluster", "leave")
        self.restart_first_node()
        plain, member = (self.stays.client(client_id, clean=False) for client_id in FILTERS)
        self.assertEqual(plain.receive_payloads(len(PAYLOADS)), PAYLOADS)
        # A group's messages that reach the member's former node are dispatched again, behind later ones.
        self.assertCountEqual(member.receive_payloads(len(PAYLOADS)), PAYLOADS)

    def test_a_leave_without_a_handover_says_so(self):
        departs = self.buffer_on_third_node()
        departs.ctl("conf", "set", "cluster.handover_wait=0")
        self.assertIn("were not handed over", departs.ctl("cluster", "leave").err)

    def test_after_a_stop_they_follow_a_failover_and_are_not_repeated(self):
        departs = self.buffer_on_third_node()
        departs.stop()
        clients = self.expect_all()
        departs.start()
        self.restart_first_node()
        departs.client("plant").publish("t", "last", qos=2)
        for client in clients:
            self.assertEqual(client.receive_payloads(1), ["last"])


class SinkBacklogs(SceneTest):
    def test_a_leave_fails_until_another_node_takes_them(self):
        stays, leaves = self.scene.cluster(2)
        status, accepted = [503], set()

        def answer(request):
            if status == [200]:
                accepted.add(request.params["payload"])
            return status[0], "", {}

        web = WebService(self.scene.host(), answer)
        web.start()
        self.addCleanup(web.stop)
        config = json.dumps({"url": f"http://{web.host.address}:{PORT}"})
        stays.ctl("resources", "create", "web_hook", "-i", "web", "-c", config)
        action = {"name": "data_to_webserver", "params": {"$resource": "web"}}
        stays.ctl("rules", "create", 'SELECT * FROM "t"', json.dumps([action]))
        for payload in PAYLOADS:
            stays.client(f"device{payload}").publish("t", payload, qos=1)

        stays.ctl("cluster", "evacuate", "start", "--rate", "1000")
        eventually(lambda: "done" in stays.ctl("cluster", "evacuate", "status").out, "all lanes are on the other node")
        leaves.ctl("conf", "set", "cluster.handover_wait=1s")
        self.assertIn("cluster.handover_wait", leaves.ctl("cluster", "leave", code=1).out)

        stays.ctl("cluster", "evacuate", "stop")
        leaves.ctl("conf", "set", "cluster.handover_wait=20s")
        self.assertEqual(leaves.ctl("cluster", "leave").err, "")
        leaves.kill()
        status[0] = 200
        eventually_equal(lambda: set(accepted), set(PAYLOADS), "the records", 60)


if __name__ == "__main__":
    main()
