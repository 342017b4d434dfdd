"""The installer on other distributions, and the report of skipped tests."""

import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest

TOOLS = pathlib.Path(__file__).resolve().parents[3] / "tools"
PACKAGES = "# ==== node: a\nold|new\npresent|newer\nshell bash\nabsent\n\n# ==== test: b\nserver\n"
APT = {
    "id": "echo 1000",
    "sudo": '[ "$1" != tee ] || sed d',
    "dpkg-query": "echo installed present; exit 1",
    "dpkg": "",
    "apt-cache": 'for p; do case $p in new|newer|shell|server|dpkg) echo " $p | 1 | Packages"; esac; done',
}
CASES = '''import requirements, unittest
class Cases(unittest.TestCase):
    def test_a_passes(self): pass
    def test_b(self): self.skipTest("no server")
class Whole(Cases):
    @classmethod
    def setUpClass(cls): raise unittest.SkipTest("no database")
requirements.run_tests()
'''


class Tools(unittest.TestCase):
    def setUp(self):
        self.directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())) / "tools"
        self.directory.mkdir()

    def install(self, stand_ins):
        script = shutil.copy(TOOLS / "install_deps.sh", self.directory)
        (self.directory / "deps.txt").write_text(PACKAGES)
        for name in ("bash", "dirname", "sed"):
            (self.directory / name).symlink_to(shutil.which(name))
        for name, text in stand_ins.items():
            (self.directory / name).write_text(f"#!/bin/sh\n{text}\n")
            (self.directory / name).chmod(0o755)
        environment = {"PATH": self.directory}
        return subprocess.run([script, "node"], env=environment, capture_output=True, text=True, check=True)

    def test_names_are_resolved_for_the_distribution(self):
        done = self.install(APT)
        self.assertEqual((done.stdout, done.stderr), ("Installing new\n", "This distribution does not have: absent\n"))

    def test_without_apt_the_packages_are_listed(self):
        self.assertEqual(self.install({}).stderr.splitlines()[1:], ["  new", "  newer", "  absent"])

    def test_skipped_cases_are_named_and_fail_a_strict_run(self):
        (self.directory / "cases.py").write_text(CASES)
        shutil.copy(pathlib.Path(__file__).parents[1] / "requirements.py", self.directory)
        (self.directory / "CTestTestfile.cmake").write_text(f'add_test(suite "{sys.executable}" cases.py)')
        for options, status in (([], 0), (["--fail-on-skip"], 1)):
            command = [sys.executable, TOOLS / "run_ctest.py", *options]
            done = subprocess.run(command, cwd=self.directory, capture_output=True, text=True)
            named = [line.split(" suite ")[1] for line in done.stdout.splitlines() if line.startswith("Skipped")]
            self.assertEqual(named, ["Cases.test_b: no server", "setUpClass (Whole): no database"])
            self.assertEqual(done.returncode, status)


if __name__ == "__main__":
    unittest.main(verbosity=2)
