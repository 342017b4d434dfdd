"""A reader of a stream that repeats its SUBSCRIBE."""

from harness import SceneTest, main
from support.stream_checks import numbered, reader

LOG = {"stream.log.topic_filter": "log/#"}


class Resubscribing(SceneTest):
    def test_a_reader_that_is_behind_skips_nothing_and_gets_its_new_qos(self):
        node = self.scene.node(settings=LOG).start()
        behind, source = reader(node, "$stream/log"), node.client()
        source.publish_all("log/a", numbered(300))
        behind.subscribe("$stream/log", qos=0)
        source.publish_all("log/a", numbered(300, 300))
        for payload in numbered(300):
            self.assertEqual(behind.receive_payloads(1), [payload])
        last = behind.receive()
        self.assertEqual((last.payload, last.qos), (b"300", 0))

    def test_an_offset_in_the_past_starts_anew(self):
        node = self.scene.node(settings=LOG).start()
        node.client().publish_all("log/a", numbered(3))
        client = reader(node)
        self.assertEqual(client.receive_payloads(3), numbered(3))
        client.subscribe("$stream/log@earliest", qos=1)
        self.assertEqual(client.receive_payloads(3), numbered(3))

    def test_a_reader_that_returns_before_its_deleted_stream_is_told_to_reconnect(self):
        first, second = self.scene.cluster(2)
        earlier = reader(second, "$stream/log")
        first.ctl("streams", "create", "log", "log/#")
        client = reader(second)
        first.ctl("streams", "delete", "log")
        self.assertEqual(client.wait_closed(), 0x83)
        client, gave_up = reader(second), reader(second)
        persistent = reader(second, "$stream/log", "persistent", version=4, clean=False)
        gave_up.unsubscribe("$stream/log@earliest")
        earlier.subscribe("$stream/log")
        first.ctl("streams", "create", "log", "log/#")
        first.client().publish("log/a", "new", qos=1)
        self.assertEqual(client.wait_closed(), 0x83)
        self.assertEqual(reader(second).receive_payloads(1), ["new"])
        gave_up.publish("$stream/log", "plain", qos=1)
        for ordinary in earlier, persistent:
            self.assertEqual(ordinary.receive_payloads(1), ["plain"])


if __name__ == "__main__":
    main()
