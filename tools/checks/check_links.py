#!/usr/bin/env python3
"""Links between documents lead somewhere, and every page that the source names exists.

usage: check_links.py [--self-test]
"""

import os
import re
import sys
from collections.abc import Callable, Iterator

from sources import ROOT, files

LINK = re.compile(r"(?<!!)\[[^\]]*\]\((?!\w+:)([^)#\s]*)(?:#([^)\s]*))?\)|!\[[^\]]*\]\((?!\w+:)([^)\s]+)\)")
NAMED = re.compile(r"\b(docs/[a-z0-9/._-]*\w\.md)\b")
CODE = re.compile(r"^(?: {4}|```).*$|`[^`]*`", re.MULTILINE)


def anchors(text: str) -> Iterator[str]:
    """GitHub's names of headings: small letters, no punctuation, hyphens for blanks."""
    for heading in re.findall(r"^#+ +(.+)$", text, re.MULTILINE):
        yield re.sub(r"[^\w\- ]", "", heading.lower()).replace(" ", "-")


def broken(page: str, text: str, read: Callable[[str], str | None]) -> Iterator[str]:
    """Links of a page that lead nowhere. `read` gives a path's text, None if there is no such path."""
    for target, anchor, picture in LINK.findall(CODE.sub("", text)):
        path = os.path.normpath(os.path.join(os.path.dirname(page), target or picture)) if target or picture else page
        there = read(path)
        if there is None:
            yield f"{page}: there is no {path}"
        elif anchor and anchor not in anchors(there):
            yield f"{page}: {path} has no heading #{anchor}"


def read(path: str | os.PathLike) -> str | None:
    there = ROOT / path
    if there.is_dir():
        return ""
    return there.read_text(errors="replace") if there.is_file() else None


def self_test() -> int:
    tree = {"one/a.md": "# One, two\n", "b.md": ""}
    assert not list(broken("one/a.md", "[x](../b.md) [x](#one-two) `[x](no.md)` [x](https://c.d/e)", tree.get))
    for bad in ["[x](b.md)", "[x](a.md#two)", "![x](no.png)"]:
        assert list(broken("one/a.md", bad, tree.get)), bad
    print("self-test passed")
    return 0


def main() -> int:
    if "--self-test" in sys.argv:
        return self_test()
    problems: list[str] = []
    for path in files():
        text = read(path) or ""
        if path.suffix == ".md":
            problems += broken(str(path), text, read)
        problems += [f"{path}: there is no {page}" for page in NAMED.findall(text) if read(page) is None]
    print("\n".join(problems) or "no broken links")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
