#!/usr/bin/env python3
"""Runs ctest in the current directory, and names every test case that was skipped.

usage: run_ctest.py [--fail-on-skip] CTEST_ARGUMENT...
"""

import pathlib
import re
import subprocess
import sys

# How GoogleTest and tests/e2e/requirements.py report a skip.
SKIP_FORMS = (
    re.compile(r"^(?P<reason>.*)\n+\[  SKIPPED \] (?P<case>\S+).* \(\d+ ms\)$", re.MULTILINE),
    re.compile(r"^skipped (?P<case>[^:\n]+): (?P<reason>.*)$", re.MULTILINE),
)
# These cases make no sense under a sanitizer, and run in the release build.
NOT_APPLICABLE = "a sanitizer has a heap of its own"


def skipped_cases(log: str) -> list[str]:
    """`log` is ctest's LastTest.log, which has the output of passed tests too."""
    _, *parts = re.split(r"^\d+/\d+ Test: (\S+)$", log, flags=re.MULTILINE)
    return [
        f"{test} {skip['case']}: {skip['reason']}"
        for test, output in zip(parts[::2], parts[1::2])
        for form in SKIP_FORMS
        for skip in form.finditer(output)
        if skip["reason"] != NOT_APPLICABLE
    ]


def main(arguments: list[str]) -> int:
    options = [word for word in arguments if word != "--fail-on-skip"]
    status = subprocess.run(["ctest", "--output-on-failure", "--no-tests=error", *options]).returncode
    log = pathlib.Path("Testing/Temporary/LastTest.log")
    skipped = skipped_cases(log.read_text(errors="replace")) if log.exists() else []
    for case in skipped:
        print(f"Skipped: {case}")
    if skipped and "--fail-on-skip" in arguments:
        print("With STRICT=1, a skipped test is a failure.")
        return status or 1
    return status


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
