"""The SCRAM salt of an unknown user is as stable as that of a real one, and tells nothing about the cookie."""

from durability.test_history import start_together
from harness import SceneTest, eventually_equal, main, wait_running
from scram import Scram


def salt_of(node, username):
    client = node.open("c", version=5)
    client.start_connect(properties={"auth_method": "SCRAM-SHA-256", "auth_data": Scram(username, "x").first()})
    challenge = client.receive_auth()[1]
    client.drop()
    return challenge.split(b",")[1]


class MockSalts(SceneTest):
    def test_a_cluster_keeps_its_oldest_key(self):
        old, new = self.scene.node().start(), self.scene.node().start()
        salt = salt_of(old, "nobody")
        self.assertNotEqual(salt_of(old, "other"), salt)
        self.assertNotEqual(salt_of(new, "nobody"), salt, "both nodes have the same cookie")
        new.ctl("cluster", "join", old.name)
        wait_running([old, new])
        eventually_equal(lambda: salt_of(new, "nobody"), salt, "the salt on the new member")
        for node in (old, new):
            node.stop()
        start_together([old, new])
        wait_running([old, new])
        self.assertEqual([salt_of(node, "nobody") for node in (old, new)], [salt, salt])


if __name__ == "__main__":
    main()
