#!/usr/bin/env python3
"""docs/wire/README.md lists every number that the code gives to a frame or a table, and no other."""

import re
import sys

from sources import ROOT

PAGE = "docs/wire/README.md"
# Headline of the list -> where the enumeration is.
LISTS = {
    "Messages of the control protocol": ("src/node/contract/peer_frames.hpp", "PeerFrame"),
    "Tables that a node owns": ("src/cluster/contract/tables.hpp", "OwnedTable"),
    "Tables that all nodes share": ("src/cluster/contract/tables.hpp", "SharedTable"),
}


def numbers_in_code(header: str, name: str) -> set[int]:
    body = re.findall(rf"enum class {name}\b[^{{]*{{(.*?)}}", (ROOT / header).read_text(), re.DOTALL)[0]
    return {int(number) for number in re.findall(r"^\s*\w+ = (\d+),", body, re.MULTILINE)}


def numbers_on_page(text: str, headline: str) -> set[int]:
    """Those in the first column of the first table below this headline: `8 delayed`, `32, 33`, `0 to 10`."""
    section = text.split(f"\n## {headline}\n", 1)[-1].split("\n## ", 1)[0]
    found: set[int] = set()
    for cell in re.findall(r"^\| ([^|]*\d[^|]*) \|", section, re.MULTILINE):
        for first, last in re.findall(r"\b(\d+)(?: to (\d+))?\b", cell):
            found.update(range(int(first), int(last or first) + 1))
    return found


def main() -> int:
    text = (ROOT / PAGE).read_text()
    problems = []
    for headline, (header, name) in LISTS.items():
        code, page = numbers_in_code(header, name), numbers_on_page(text, headline)
        problems += [f"{PAGE}, {headline}: {number} is missing" for number in sorted(code - page)]
        problems += [f"{PAGE}, {headline}: {name} has no {number}" for number in sorted(page - code)]
    print("\n".join(problems) or "frames and tables are listed")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
