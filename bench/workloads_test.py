"""workloads.py at a small size: MeshMQ completes every workload beside a broker that does not start.

usage: workloads_test.py BIN
"""

import pathlib
import subprocess
import sys
import unittest

PROGRAMS = sys.argv.pop()


class Workloads(unittest.TestCase):
    def test_a_failing_broker_does_not_end_the_run(self) -> None:
        command = [sys.executable, str(pathlib.Path(__file__).with_name("workloads.py")), "--bin", PROGRAMS]
        command += "--only MeshMQ broken --nodes 1 --scale 0.01 --rounds 1 --seconds 2".split()
        done = subprocess.run([*command, "--broker", "broken=exit 7"], capture_output=True, text=True)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        self.assertEqual(done.stdout.count("failed: broken ended with 7"), 5)
        self.assertEqual(done.stdout.count("its command has no `{tls_port}`"), 3)
        self.assertEqual(done.stdout.lower().count("tlsv1.3, x25519"), 3)


if __name__ == "__main__":
    unittest.main()
