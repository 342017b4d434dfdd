"""The committed results come from clean revisions, and from machines that had a core to spare."""

import re
import unittest

from report import RESULTS, ROOT

ORIGIN = re.compile(r"Revision (?P<revision>\S+), .*?, (?P<cores>\d+) cores, .*?Linux [\d.]+(, load (?P<load>[\d.]+))?")


class ResultsTest(unittest.TestCase):
    def test_each_section_was_measured_on_a_clean_revision_and_an_idle_machine(self) -> None:
        sections = re.split(r"^## ", (ROOT / RESULTS).read_text(), flags=re.MULTILINE)[1:]
        self.assertTrue(sections)
        for section in sections:
            with self.subTest(section.partition("\n")[0]):
                origin = ORIGIN.search(" ".join(section.split()))
                if origin is None:
                    self.fail("the section does not name its revision and machine")
                self.assertRegex(origin["revision"], "^[0-9a-f]+$", "commit your changes, and measure again")
                # A table that combines several runs has no single load average.
                if origin["load"]:
                    self.assertLess(float(origin["load"]), int(origin["cores"]), "measure again on an idle machine")


if __name__ == "__main__":
    unittest.main()
