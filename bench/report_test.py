"""A benchmark replaces only its own section of the results, and says how it was run."""

import pathlib
import subprocess
import tempfile
import unittest
from unittest import mock

from report import RESULTS, ROOT, Report, revision, with_section


class ReportTest(unittest.TestCase):
    def setUp(self) -> None:
        self.root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.page = self.root / RESULTS
        self.page.parent.mkdir()
        self.page.write_text("# Results\n\n## Sinks\n\n### Checks\n\nstale\n\n## Sinks again\n\n### Checks\n\nother\n")

    def test_a_run_replaces_its_section_and_names_its_command(self) -> None:
        with mock.patch("sys.argv", [f"{ROOT}/bench/sinks.py", "--bin", f"{ROOT}/build", "a b"]):
            report = Report("Sinks", "Method.")
        report.section("Checks", "fresh")
        report.write(self.page)
        head, _, rest = self.page.read_text().partition("Revision ")
        self.assertEqual(head, "# Results\n\n## Sinks\n\n    python3 bench/sinks.py --bin build 'a b'\n\n")
        self.assertEqual(rest.split("Method.")[1], "\n\n### Checks\n\nfresh\n\n## Sinks again\n\n### Checks\n\nother\n")

    def test_a_new_section_is_appended(self) -> None:
        self.assertEqual(with_section("", "## B\n"), "## B\n")
        self.assertEqual(with_section("## A\n", "## B\n"), "## A\n\n## B\n")

    def test_new_results_do_not_make_the_revision_dirty(self) -> None:
        (self.root / "source").write_text("old")
        git = "git -c user.name=test -c user.email=test@example.com -c commit.gpgsign=false"
        subprocess.run(f"git init -q && git add . && {git} commit -qm start", shell=True, cwd=self.root, check=True)
        self.page.write_text("new")
        self.assertRegex(revision(self.root), "^[0-9a-f]+$")
        (self.root / "source").write_text("new")
        self.assertRegex(revision(self.root), "^[0-9a-f]+-dirty$")


if __name__ == "__main__":
    unittest.main(buffer=True)
