"""An acknowledged message is delivered, whichever way it came in and whichever kind of subscription it matches."""

import json
import signal
import time

from harness import SceneTest, eventually, main, wait_running
from mqtt_client import PUBACK
from rest_api import Api

QUOTA_EXCEEDED = 0x97
SUBSCRIPTIONS = {"ordinary": "jobs", "shared": "$share/workers/jobs", "exclusive": "$exclusive/jobs"}
API = {"dashboard.listener.http": "127.0.0.1:0"}
SETTINGS = {"mqtt.exclusive_subscription": "true", "zone.external.max_mqueue_len": 100_000}


def leave_session(node, client_id, topic_filter):
    client = node.client(client_id, clean=False)
    client.subscribe(topic_filter, qos=1)
    client.disconnect()


def wait_replicated(node, client_id):
    def is_replicated():
        found = json.loads(node.ctl("--json", "clients", "show", client_id).out)
        return (found[0] if isinstance(found, list) else found)["kept"] == "copy"

    eventually(is_replicated, f"{client_id} has a replica")


def wait_down(node, other):
    eventually(lambda: other.name in node.status()[1], f"{node.name} misses {other.name}")


class AcknowledgedTest(SceneTest):
    def assert_receives(self, node, client_id, payloads):
        """Duplicates are allowed at QoS 1."""
        client = node.client(client_id, clean=False)
        missing = set(payloads)
        while missing:
            missing -= set(client.receive_payloads(1))
        client.disconnect()


class WhileTheSubscribersNodeIsAway(AcknowledgedTest):
    def start(self, **settings):
        nodes = self.scene.cluster(3, settings={**SETTINGS, **settings})
        for client_id, topic_filter in SUBSCRIPTIONS.items():
            leave_session(nodes[0], client_id, topic_filter)
            wait_replicated(nodes[0], client_id)
        return nodes

    def assert_all_receive(self, node, payloads):
        for client_id in SUBSCRIPTIONS:
            with self.subTest(client_id):
                self.assert_receives(node, client_id, payloads)

    def test_every_kind_of_subscription_gets_what_the_publishers_node_stored_before_it_crashed(self):
        first, second, third = self.start(**{"node.net_ticktime": "2s"})
        first.host.unplug()
        first.kill()
        wait_down(third, first)
        payloads = [str(number) for number in range(50)]
        third.client("source").publish_all("jobs", payloads)
        third.kill()
        third.start()
        self.assert_all_receive(second, payloads)

    def test_every_kind_of_subscription_gets_what_a_node_accepted_without_knowing_the_routes(self):
        first, second, third = nodes = self.start(**{"cluster.start_wait": "1s"})
        for node in reversed(nodes):
            node.stop()
        third.start()
        payloads = [str(number) for number in range(50)]
        third.client("source").publish_all("jobs", payloads)
        first.start()
        second.start()
        wait_running(nodes)
        self.assert_all_receive(second, payloads)

    def test_the_replica_takes_over_before_stored_messages_reach_their_limit(self):
        first, second, third = self.start(**{"node.net_ticktime": "2s", "cluster.forward_keep_bytes": "20KB"})
        first.host.unplug()
        first.kill()
        for node in (second, third):
            wait_down(node, first)
        source = third.client("source", version=5)
        payloads = [f"{number:<1000}" for number in range(100)]
        for payload in payloads:
            eventually(lambda: source.puback_code("jobs", payload) == 0, "the message is accepted")
        self.assert_all_receive(second, payloads)

    def test_without_a_replica_publishers_are_refused_at_the_limit_and_nothing_expires(self):
        limits = {"cluster.session_copies": 0, "cluster.forward_keep_bytes": "20KB", "cluster.forward_keep": "1s"}
        first, second = self.scene.cluster(2, settings={**SETTINGS, **limits})
        for client_id, topic_filter in SUBSCRIPTIONS.items():
            leave_session(first, client_id, topic_filter)
        first.kill()
        wait_down(second, first)
        source = second.client("source", version=5)
        codes = {payload: source.puback_code("jobs", payload) for payload in (f"{n:<1000}" for n in range(40))}
        self.assertEqual(set(codes.values()), {0, QUOTA_EXCEEDED})
        self.assertLess(source.puback_code("other", "needs no room"), 0x80)
        time.sleep(2)
        first.start()
        self.assert_all_receive(first, [payload for payload, code in codes.items() if code == 0])

    def test_a_publisher_stops_waiting_for_a_node_that_has_died(self):
        first, second, third = self.start(**{"cluster.forward_ack_wait": "10m"})
        source = third.client("source")
        first.process.send_signal(signal.SIGSTOP)
        packet_id = source.start_publish("jobs", "in flight", 1)
        source.ping()
        first.kill()
        source.wait_for(PUBACK, packet_id)
        self.assert_all_receive(second, ["in flight"])


class WithoutAPublishPacket(AcknowledgedTest):
    def test_the_api_answers_after_the_commit(self):
        node = self.scene.node(settings={**SETTINGS, **API}).start()
        leave_session(node, "reader", "jobs")
        payloads = [f"{number:<2000}" for number in range(300)]
        batch = [{"topic": "jobs", "payload": payload, "qos": 1} for payload in payloads]
        answer = Api(node).raw("POST", "/api/v4/mqtt/publish_batch", batch)
        node.kill()
        self.assertEqual({item["code"] for item in answer.json["data"]}, {0})
        self.assert_receives(node.start(), "reader", payloads)

    def test_the_api_reports_a_refusal(self):
        node = self.scene.node(settings={**API, "module.delayed.max_delayed_messages": 1}).start()
        message = {"topic": "$delayed/600/jobs", "payload": "later", "qos": 1}
        answers = [Api(node).raw("POST", "/api/v4/mqtt/publish", message).json for _ in range(2)]
        self.assertEqual([answer["code"] for answer in answers], [0, 102])
        self.assertIn("module.delayed.max_delayed_messages", answers[1]["message"])

    def test_a_delayed_message_stays_stored_until_it_is_committed(self):
        first, second = self.scene.cluster(2, settings={"cluster.forward_ack_wait": "10m"})
        leave_session(second, "reader", "jobs")
        witness = first.client("witness")
        witness.subscribe("jobs", qos=1)
        first.client("source").publish("$delayed/2/jobs", "later", qos=1)
        second.process.send_signal(signal.SIGSTOP)
        witness.receive()
        # This is acknowledged when the disk has all earlier changes, an erased delayed message included.
        witness.publish("barrier", "retained", qos=1, retain=True)
        first.kill()
        second.kill()
        first.launch()
        second.start()
        self.assert_receives(second, "reader", ["later"])


if __name__ == "__main__":
    main()
