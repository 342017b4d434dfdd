"""The chart gives a pod the time for its handover: `make chart-test`."""

import re
import subprocess
import unittest

from charts import CHART


def grace_period(values):
    command = ["helm", "template", "meshmq", CHART, "--set=cookie.value=a-cookie", "--values=-"]
    rendered = subprocess.check_output(command, input=values, text=True)
    return int(re.search(r"terminationGracePeriodSeconds: (.*)", rendered)[1])


class GracePeriod(unittest.TestCase):
    def test_every_form_of_a_duration_is_read(self):
        for wait, seconds in {"300s": 300, "1m30s": 90, "0.5H": 1800, "1500ms": 2, 120000: 120, "2w": 1209600}.items():
            self.assertEqual(grace_period(f"config: {{cluster.handover_wait: {wait}}}"), 5 + seconds + 60, wait)

    def test_the_source_with_precedence_counts(self):
        values = "preStopSeconds: 0\nconfig: {cluster.handover_wait: 9m}\n"
        values += "secretConfig: {cluster: {handover_wait: 2m}}\n"
        self.assertEqual(grace_period(values), 180)
        self.assertEqual(grace_period(values + "extraEnv: [{name: MESHMQ_CLUSTER__HANDOVER_WAIT, value: 1m}]"), 120)

    def test_the_value_stays_if_it_suffices_or_no_wait_is_set(self):
        self.assertEqual(grace_period("terminationGracePeriodSeconds: 900\nconfig: {cluster.handover_wait: 5m}"), 900)
        self.assertEqual(grace_period("terminationGracePeriodSeconds: 15"), 15)


if __name__ == "__main__":
    unittest.main(verbosity=2)
