"""A restore keeps the history of streams, stored wills, and the suspensions and bindings of sessions."""

import shutil

from access.test_session_binding import attempt
from access.test_suspension import ANN, ENFORCE, TYPO, leave_backlog, next_payload, wait_suspended
from durability.test_online_backup import BackupTest
from durability.test_stored_wills import connect, has_stored
from harness import PATIENCE, eventually, main, wait_running
from support.key_rows import DENIED
from support.stream_checks import numbered, reader, stamped

SETTINGS = {**ENFORCE, "auth.bind_sessions": "on"}


class RestoredState(BackupTest):
    def setUp(self):
        super().setUp()
        self.old = self.scene.cluster(2, settings=SETTINGS)

    def back_up_and_restore(self, rename=True):
        self.old[0].ctl("data", "backup", self.backup)
        for node in self.old:
            node.kill()
            shutil.rmtree(node.directory / "data")
        nodes = [self.scene.node(settings=SETTINGS) for _ in self.old] if rename else self.old
        names = ",".join(f"{old.name}={new.name}" for old, new in zip(self.old, nodes))
        for node in nodes:
            self.restore(node, *(["--rename", names] if rename else []))
        for node in nodes:
            node.start()
        wait_running(nodes)
        return nodes

    def check_stream(self, rename):
        self.old[0].ctl("streams", "create", "log", "t/#")
        self.old[0].client().publish_all("t/a", numbered(300))
        history = stamped(reader(self.old[1]), 300)
        nodes = self.back_up_and_restore(rename)
        nodes[0].client().publish("t/a", "new", qos=1)
        for node in nodes:
            self.assertEqual(stamped(reader(node), 300), history)
            self.assertEqual(reader(node, f"$stream/log@{history[-1][0] + 1}").receive_payloads(1), ["new"])

    def test_a_stream_keeps_its_history_under_the_same_names(self):
        self.check_stream(rename=False)

    def test_a_stream_keeps_its_history_under_new_names(self):
        self.check_stream(rename=True)

    def test_a_session_stays_suspended_and_bound(self):
        leave_backlog(self.old[0])
        self.old[0].ctl("conf", "acl", "set", TYPO)
        wait_suspended(self.old[0], 1)
        _, second = self.back_up_and_restore()
        self.assertEqual(attempt(second, "bob", client_id="reader"), DENIED)
        client = second.client("reader", **ANN)
        self.assertEqual(next_payload(second, client), "open")
        second.ctl("conf", "acl", "set", "{allow, all}.")
        self.assertEqual(client.receive_payloads(1), ["before"])

    def test_a_stored_will_is_published(self):
        connect(self.old[1], "device")
        eventually(lambda: has_stored(self.old[1], "device"), "the will on disk")
        watcher = self.back_up_and_restore()[0].client("watcher", keepalive=0)
        watcher.subscribe("status/#")
        eventually(lambda: watcher.receive(PATIENCE + 30).payload == b"offline", "the will")


if __name__ == "__main__":
    main()
