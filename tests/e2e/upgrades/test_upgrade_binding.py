"""auth.bind_sessions and previews beside a node of an earlier release."""

import unittest

from access.test_session_binding import OWNER, attempt, leave_backlog
from harness import BIN, main, wait_running
from support.findings import cleared, found
from support.key_rows import DENIED
from upgrades.test_upgrade import BEFORE_0_5, EARLIER, MixedCluster


@unittest.skipUnless(BEFORE_0_5, "later releases bind sessions and have previews")
class Binding(MixedCluster):
    def test_the_owner_is_not_locked_out_and_doctor_names_the_older_node(self):
        old, new = nodes = self.cluster_of([EARLIER, BIN], {})
        new.ctl("conf", "set", "auth.bind_sessions=on")
        self.assertIn(old.name, found(new, "binding_ignored"))
        leave_backlog(old)
        self.assertEqual(attempt(new, "device", clean=False), DENIED)
        self.assertEqual(new.client("ingest", **OWNER).receive_payloads(1), ["kept"])
        self.switch(old, BIN)
        wait_running(nodes)
        cleared(new, "binding_ignored")

    def test_an_older_node_does_not_take_dry_run_for_an_argument(self):
        (old,) = self.cluster_of([EARLIER], {})
        self.assertNotEqual(old.ctl("user", "add", "ann", "--dry-run", code=None).code, 0)
        self.assertNotIn("ann", old.ctl("user", "list").out)


if __name__ == "__main__":
    main()
