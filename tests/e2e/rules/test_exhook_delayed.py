"""A delayed message whose republished copy a hook server fails on."""

from harness import eventually, main
from rules.test_exhook_meanings import HOOKED, republish
from support.hook_servers import HookTest


class DelayedMessages(HookTest):
    def test_the_call_is_repeated_but_not_the_message(self):
        server = self.server("message.publish", topics=["t/#"]).start()
        node = self.node(server, HOOKED, publish_failed_action="refuse")
        republish(node)
        client = node.client("c")
        client.subscribe("in/#", "end", qos=2)
        client.publish("$delayed/1/in/error", "error", 2)
        eventually(lambda: len(server.seen("OnMessagePublish")) >= 2, "a second call")
        client.publish("end", "end", 2)
        self.assertEqual(client.receive_payloads(2), ["error", "end"])


if __name__ == "__main__":
    main()
