#!/usr/bin/env python3
"""A page ends with what a program prints of its own tables: docs/reference/rest-api.md, by default.

usage: check_rest_doc.py REST_REFERENCE_PROGRAM [--update]
"""

import re
import subprocess
import sys

from sources import ROOT


def escape_bars(line: str) -> str:
    """In a table row, a bar begins another column even inside a code span."""
    if not line.startswith("|"):
        return line
    return re.sub(r"`[^`]*`", lambda code: re.sub(r"(?<!\\)\|", r"\\|", code[0]), line)


def main(page="docs/reference/rest-api.md", layout=str):
    if len(sys.argv) < 2:
        print(__doc__.strip())
        return 2
    reference = subprocess.run([sys.argv[1]], capture_output=True, text=True, check=True).stdout.rstrip("\n") + "\n"
    reference = "".join(map(escape_bars, layout(reference).splitlines(keepends=True)))
    path = ROOT / page
    first = reference.partition("\n")[0] + "\n"
    expected = path.read_text().partition(first)[0] + reference
    if path.read_text() == expected:
        print(f"{page} is up to date")
        return 0
    if "--update" in sys.argv:
        path.write_text(expected)
        return 0
    print(f"{page} is out of date: run {' '.join(sys.argv)} --update")
    return 1


if __name__ == "__main__":
    sys.exit(main())
