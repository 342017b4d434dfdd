"""A session gives the client that resumes it no rights that it does not have itself."""

from harness import SceneTest, eventually, eventually_equal, main, wait_running
from support.web_service import UNAVAILABLE, BackendTest

RULES = """
{allow, {user, "writer"}, publish, ["#"]}.
{allow, {user, "north"}, pubsub, ["#"]}.
{allow, {ipaddr, "127.0.0.1"}, subscribe, ["#"]}.
{allow, all, subscribe, ["open/#"]}.
{deny, all}.
"""
LASTING = {"version": 5, "clean": False, "properties": {"session_expiry": 600}}


def resume(node, username, **options):
    return node.client("gateway", username=username, **LASTING, **options)


def leave(node, client):
    client.disconnect()
    eventually(lambda: "connected=false" in node.ctl("clients", "show", "gateway").out, "the session is offline")


def until_last(node, client, username="writer"):
    """Topics of the messages that the client gets before one that is published now."""
    node.client("marker", username=username).publish("open/last", "", qos=1)
    return list(iter(lambda: client.receive().topic, "open/last"))


class SessionTest(SceneTest):
    def cluster(self, count, **settings):
        rules = self.scene.directory / "acl.conf"
        rules.write_text(RULES)
        settings = {"acl_file": rules} | {key.replace("__", "."): value for key, value in settings.items()}
        return self.scene.cluster(count, settings=settings)

    def fill(self, node, writer="writer"):
        """A session of north with a secret and an open message in flight, and the same in its queue."""
        north = resume(node, "north")
        north.auto_ack = False
        north.subscribe("secret/#", "open/#", "$share/g/jobs", qos=1)
        publisher = node.client("publisher", username=writer)
        for topic in ("secret/sent", "open/sent"):
            publisher.publish(topic, "x", qos=1)
            north.receive()
        leave(node, north)
        for topic in ("secret/queued", "open/queued"):
            publisher.publish(topic, "x", qos=1)

    def arrivals(self, writer="writer", **settings):
        """Yields a node at which such a session is resumed: in place, moved, from disk and after a failover."""
        first, second = self.cluster(2, **settings)
        for way in ("in place", "moved", "from disk", "failover"):
            first.client("gateway").disconnect()
            self.fill(first, writer)
            if way == "from disk":
                for node in (first, second):
                    node.kill()
                for node in (first, second):
                    node.launch()
                eventually(lambda: first.read_ports() and second.read_ports(), "both nodes accept clients")
                wait_running([first, second])
            if way == "failover":
                first.kill()
                eventually(lambda: "gateway" in second.ctl("clients", "list").out, "the replica is promoted")
            print(way, end=" ", flush=True)
            yield second if way in ("moved", "failover") else first


class Resumed(SessionTest):
    def test_another_user_keeps_only_what_it_may_read(self):
        for node in self.arrivals():
            south = resume(node, "south")
            self.assertTrue(south.session_present)
            node.client("publisher", username="writer").publish("secret/later", "x", qos=1)
            self.assertEqual(until_last(node, south), ["open/sent", "open/queued"])
            self.assertEqual(len(node.subscriptions()), 1)

    def test_nothing_is_inherited_across_mountpoints(self):
        for node in self.arrivals(writer="north", zone__external__mountpoint="%u/"):
            south = resume(node, "south")
            self.assertFalse(south.session_present)
            south.ping()
            self.assertEqual((south.drain(0), node.subscriptions()), ([], []))

    def test_the_same_user_keeps_everything_below_its_mountpoint(self):
        for node in self.arrivals(writer="north", zone__external__mountpoint="%u/"):
            topics = until_last(node, resume(node, "north"), "north")
            self.assertEqual(topics, ["secret/sent", "open/sent", "secret/queued", "open/queued"])

    def test_a_long_queue_stays_closed_after_reconnects_and_a_restart(self):
        (node,) = self.cluster(1, zone__external__max_mqueue_len=0)
        north = resume(node, "north")
        north.subscribe("secret/#", "open/#", qos=1)
        leave(node, north)
        publisher = node.client("publisher", username="writer")
        publisher.publish_all("open/first", ["x"] * 40)
        publisher.publish_all("secret/queued", ["x" * 1000] * 1500)
        south = node.open("gateway", 5)
        south.auto_ack = False
        leave(node, south.connect(username="south", clean=False, properties=LASTING["properties"]))
        node.stop()
        node.start()
        self.assertEqual(set(until_last(node, resume(node, "south"))), {"open/first"})

    def test_rights_of_an_address_are_not_inherited(self):
        (node,) = self.cluster(1, listener__tcp__external="0.0.0.0:0")
        local = node.open("gateway", 5)
        local.socket.close()
        local.socket = node.host.connect("127.0.0.1", node.mqtt_port)
        local.connect(clean=False, properties=LASTING["properties"]).subscribe("secret/#", "open/#", qos=1)
        leave(node, local)
        node.client("publisher", username="writer").publish("secret/queued", "x", qos=1)
        self.assertEqual(until_last(node, resume(node, None)), [])

    def test_sessions_that_meet_after_an_outage_are_merged_by_the_acl(self):
        first, second = self.cluster(2, cluster__session_copies=0)
        self.fill(first)
        first.kill()
        wait_running([second], [first])
        south = resume(second, "south")
        first.start()
        self.assertEqual([south.receive().topic for _ in range(2)], ["open/sent", "open/queued"])
        eventually_equal(second.subscriptions, ["gateway -> open/#"], "the subscriptions")
        self.assertEqual(until_last(second, south), [])


class HttpAcl(BackendTest):
    failing = False

    def answer(self, request):
        if self.failing:
            return 503, ""
        allowed = request.params["username"] != "south" or request.params["topic"].startswith("open/")
        return 200, {"result": "allow" if allowed else "deny"}

    def test_is_asked_about_the_subscriptions_of_another_user(self):
        node = self.start({"allow_anonymous": "true", "auth.http.acl_req.url": f"{self.url}/acl"})
        client = resume(node, "token-1")
        client.subscribe("secret/#", "open/#", qos=1)
        publisher = node.client("publisher", username="writer")
        for username, expected in (("token-2", ["secret/queued", "open/queued"]), ("south", ["open/queued"])):
            client.ping()
            leave(node, client)
            for topic in ("secret/queued", "open/queued"):
                publisher.publish(topic, "x", qos=1)
            self.failing = True
            resume(node, username, expect=UNAVAILABLE)
            self.failing = False
            client = resume(node, username)
            self.assertEqual(until_last(node, client), expected)


if __name__ == "__main__":
    main()
