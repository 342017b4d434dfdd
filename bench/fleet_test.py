"""The checks of scale.py and soak.py can fail: the ledger, the packet parser and the test for growth."""

import collections
import unittest
from unittest import mock

from lib.fleet_ledger import BYSTANDERS, MOVED, WOKEN, Ledger, latency
from lib.fleet_sockets import publish_packet, split_packets
from soak import Sample, check_flat


class FleetTest(unittest.TestCase):
    def test_a_message_is_owed_from_its_acknowledgement_until_it_reaches_its_recipient(self) -> None:
        ledger = Ledger()
        lost, late, early, _unacknowledged = (ledger.publish(b"a", 0) for _ in range(4))
        ledger.deliver(early, b"a", 1)
        for serial in (lost, late, early):
            ledger.acknowledge(serial)
        self.assertEqual(ledger.owed, {lost, late})
        ledger.deliver(lost, b"b", 2)
        ledger.deliver(late, b"a", 4)
        ledger.deliver(late, b"a", 8)
        totals = collections.Counter(ledger.totals())
        self.assertEqual([totals[key] for key in ("owed", "misdelivered", "duplicates")], [1, 1, 1])
        self.assertEqual([latency(totals, 0.5), latency(totals, 0.99)], [1, 4])

    def test_each_group_has_its_own_latency(self) -> None:
        ledger = Ledger()
        ledger.deliver(ledger.publish(b"a", 0), b"a", 1, BYSTANDERS)
        ledger.deliver(ledger.publish(b"b", 0), b"b", 8, MOVED)
        ledger.deliver(ledger.publish(b"c", 0), b"c", 64, WOKEN, woke=62)
        totals = collections.Counter(ledger.totals())
        self.assertEqual([latency(totals, 0.99, group) for group in (BYSTANDERS, MOVED, WOKEN, "")], [1, 8, 2, 8])

    def test_packets_may_be_split_anywhere(self) -> None:
        publish = publish_packet(b"t", 1, b"x" * 200)
        stream = publish + b"\xd0\0"
        for cut in range(len(stream)):
            first, rest = split_packets(stream[:cut])
            second, rest = split_packets(rest + stream[cut:])
            self.assertEqual((first + second, rest), ([(3, publish[3:]), (13, b"")], b""))

    def test_growth_fails_and_a_cycle_passes(self) -> None:
        fleet = mock.Mock()
        check_flat(fleet, [Sample(memory=100 + n, disk=n % 20, descriptors=7) for n in range(60)])
        self.assertEqual([call.args[2] for call in fleet.check.call_args_list], [False, True, True])


if __name__ == "__main__":
    unittest.main()
