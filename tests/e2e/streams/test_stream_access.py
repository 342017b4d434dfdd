"""Who may read a stream, and which of its messages."""

from harness import SceneTest, eventually, main
from support.stream_checks import reader
from support.web_service import BackendTest

LOG = {"stream.log.topic_filter": "log/#"}
RULES = """{allow, all, publish, ["log/#"]}.
{deny, all, subscribe, ["log/secret/state"]}.
{allow, {client, "live"}, subscribe, ["log/#"]}.
{allow, {client, "viewer"}, subscribe, ["$stream/log/#", "log/#"]}.
{allow, all, subscribe, ["log/${username}/#", "$stream/log/log/${username}/#"]}.
{deny, all}."""


def fill(node):
    for name in "secret", "ann", "bob":
        node.client().publish(f"log/{name}/state", name, qos=1)
    return node


class Rules(SceneTest):
    def test_history_is_a_right_of_its_own(self):
        node = fill(self.scene.node(settings=LOG).start())
        node.ctl("conf", "acl", "set", RULES)
        for setting in "acl_filter_delivery=on", "acl_filter_delivery=off":
            node.ctl("conf", "set", setting)
            self.assertEqual(node.client("live", version=5).try_subscribe("$stream/log@0"), [0x87])
            self.assertEqual(reader(node, client_id="viewer").receive_payloads(2), ["ann", "bob"])
        node.ctl("conf", "set", "acl_deny_action=disconnect")
        self.assertEqual(reader(node, "$stream/log@-1h/log/bob/#", username="bob").receive_payloads(1), ["bob"])
        viewer = reader(node, "$stream/log", "viewer")
        self.assertIn("'viewer' receives it", node.ctl("trace", "explain", "viewer", "log/ann/state").out)
        self.assertIn("a stream checks each topic", node.ctl("trace", "explain", "viewer", "log/secret/state").out)
        node.ctl("conf", "acl", "set", '{deny, all, subscribe, ["$stream/#"]}.\n' + RULES)
        self.assertEqual(viewer.wait_closed(), 0x87)

    def test_a_tenant_reads_only_below_its_mountpoint(self):
        node = self.scene.node(settings=LOG).start()
        node.client().publish("log/bob", "matches log/bob/#, but is not below it", qos=1)
        fill(node).ctl("conf", "set", "zone.external.mountpoint=log/%u/")
        node.ctl("conf", "acl", "set", "{allow, all}.")
        bob = reader(node, "$stream/log@0/#", username="bob")
        self.assertEqual(bob.receive()[:2], ("state", b"bob"))
        self.assertEqual(bob.try_subscribe("$stream/log"), [0x8F])


class Backend(BackendTest):
    granted = {"log/#", "$stream/log/log/#"}
    is_down = False

    def answer(self, request):
        if request.params["topic"].endswith("/state"):
            return (200,)
        return None if self.is_down else (200 if request.params["topic"] in self.granted else 403,)

    def test_it_decides_on_both_filters_and_is_queried_again(self):
        settings = {"auth.http.acl_req.url": f"{self.url}/acl", "allow_anonymous": "true", "acl_nomatch": "deny"}
        node = fill(self.start(LOG | settings))
        client = reader(node, client_id="viewer", username="viewer")
        self.assertEqual(client.receive_payloads(3), ["secret", "ann", "bob"])
        self.assertEqual(client.try_subscribe("$stream/log/log/+"), [0x87])

        self.is_down, asked = True, len(self.service.requests)
        node.ctl("acl", "cache-clean", "all")
        node.client().publish("log/ann/state", "waits", qos=1)
        eventually(lambda: len(self.service.requests) > asked + 1, "a failed query")
        self.assertEqual(client.drain(), [])
        self.is_down = False
        self.assertEqual(client.receive_payloads(1), ["waits"])

        self.granted = {"log/#"}
        node.ctl("acl", "cache-clean", "all")
        self.assertEqual(client.wait_closed(), 0x87)


if __name__ == "__main__":
    main()
