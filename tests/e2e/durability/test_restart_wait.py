"""After a stop of all nodes, the first one starts before the node that has the sessions."""

from access.test_session_binding import attempt
from durability.test_acknowledged import leave_session
from harness import SceneTest, main
from support.key_rows import DENIED, OK


class RestartWait(SceneTest):
    def stop_in_turn(self, settings):
        first, last = self.scene.cluster(2, settings=settings)
        leave_session(first, "sleeper", "jobs")
        first.stop()
        last.client("publisher").publish("jobs", "queued", qos=1)
        last.stop()
        return first, last

    def test_a_client_waits_for_the_node_that_has_its_session(self):
        first, last = self.stop_in_turn({"cluster.restart_wait": "10m"})
        first.start()
        self.assertEqual(attempt(first, None, client_id="sensor"), OK, "a clean start")
        self.assertNotEqual(attempt(first, None, clean=False, client_id="sleeper"), OK)
        last.start()
        client = first.client("sleeper", clean=False)
        self.assertTrue(client.session_present)
        self.assertEqual(client.receive_payloads(1), ["queued"])

    def test_another_user_cannot_erase_a_bound_session_meanwhile(self):
        first, last = self.stop_in_turn({"cluster.restart_wait": "10m", "auth.bind_sessions": "on"})
        self.assertNotEqual(attempt(first.start(), "other", client_id="sleeper"), OK)
        last.start()
        self.assertEqual(attempt(first, "other", client_id="sleeper"), DENIED)
        self.assertEqual(first.client("sleeper", clean=False).receive_payloads(1), ["queued"])

    def test_the_node_that_stopped_last_waits_for_nobody(self):
        _, last = self.stop_in_turn({"cluster.restart_wait": "10m"})
        self.assertFalse(last.start().client("new", clean=False).session_present)

    def test_the_removal_of_the_missing_member_ends_the_wait(self):
        first, last = self.stop_in_turn({"cluster.restart_wait": "10m"})
        first.start().ctl("cluster", "force-leave", last.name)
        self.assertFalse(first.client("new", clean=False).session_present)

    def test_a_longer_absence_loses_nothing(self):
        first, last = self.stop_in_turn({"cluster.restart_wait": "3s"})
        client = first.start().client("sleeper", clean=False)
        self.assertFalse(client.session_present)
        last.start()
        self.assertEqual(client.receive_payloads(1), ["queued"])

    def test_by_default_the_node_serves_and_names_the_key(self):
        first, _ = self.stop_in_turn({})
        self.assertFalse(first.start().client("sleeper", clean=False).session_present)
        first.wait_log("set cluster.restart_wait = 1m")


if __name__ == "__main__":
    main()
