"""A deletion or ban also applies to logins that have already begun."""

from harness import SceneTest, eventually_equal, main
from scram import Scram
from support.key_rows import DENIED, OK

BANNED = 0x8A
BASE = {"allow_anonymous": "false", "node.workers": 1, "auth.timeout": "2m"}
METHOD = "SCRAM-SHA-256"


class ChangesDuringLogin(SceneTest):
    def test_scram_exchanges(self):
        node = self.scene.node(settings=BASE | {"zone.external.idle_timeout": "2m"}).start()
        expected = {"deleted": DENIED, "changed": DENIED, "banned": BANNED, "untouched": OK}
        clients, proofs = {}, {}
        for name in expected:
            node.ctl("sasl", "scram", "add", name, "pw")
            clients[name], scram = node.open(name, version=5), Scram(name, "pw")
            clients[name].start_connect(properties={"auth_method": METHOD, "auth_data": scram.first()})
            proofs[name] = scram.final(clients[name].receive_auth()[1])
        node.ctl("sasl", "scram", "delete", "deleted")
        node.ctl("sasl", "scram", "update", "changed", "new")
        node.ctl("banned", "add", "clientid", "banned")
        for name, client in clients.items():
            client.send_auth(0x18, METHOD, proofs[name])
        self.assertEqual({name: client.wait_connack() for name, client in clients.items()}, expected)

    def test_queued_passwords(self):
        node = self.scene.node(settings=BASE | {"auth.argon2.iterations": 100}).start()
        expected = {"deleted": DENIED, "demoted": DENIED, "banned": BANNED, "untouched": OK}
        for name in expected:
            node.ctl("user", "add", name, "pw")
        node.ctl("user", "superuser", "demoted", "on")
        guessers = [node.open() for _ in range(100)]
        for client in guessers:
            client.start_connect(username="untouched", password="guess")
        eventually_equal(lambda: node.metric("client.authenticate"), 100, "queued guesses")
        clients = {name: node.open(name, version=5) for name in expected}
        for name, client in clients.items():
            client.start_connect(username=name, password="pw")
        eventually_equal(lambda: node.metric("client.authenticate"), 104, "queued logins")
        node.ctl("user", "del", "deleted")
        node.ctl("user", "superuser", "demoted", "off")
        node.ctl("banned", "add", "username", "banned")
        for client in guessers:
            client.drop()
        self.assertEqual({name: client.wait_connack() for name, client in clients.items()}, expected)


if __name__ == "__main__":
    main()
