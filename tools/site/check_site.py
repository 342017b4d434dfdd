#!/usr/bin/env python3
"""The links and anchors of the built site exist, and its pages load nothing from another host.

usage: check_site.py DIRECTORY
"""

import os
import sys
from collections.abc import Iterator
from html.parser import HTMLParser
from pathlib import Path
from urllib.parse import unquote, urlsplit


class Page(HTMLParser):
    def __init__(self, path: Path) -> None:
        super().__init__()
        self.anchors: set[str] = set()
        self.references: set[tuple[str, str]] = set()
        self.feed(path.read_text())

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        for name, value in attrs:
            if value and name == "id":
                self.anchors.add(value)
            elif value and name in ("href", "src"):
                self.references.add((tag, value))


def problems_of(site: Path) -> Iterator[str]:
    pages = {path: Page(path) for path in sorted(site.rglob("*.html"))}
    if not pages:
        yield f"{site} has no pages"
    for path, page in pages.items():
        for tag, reference in sorted(page.references):
            url = urlsplit(reference)
            base = site if url.path.startswith("/") else path.parent
            target = Path(os.path.normpath(base / unquote(url.path).lstrip("/"))) if url.path else path
            if url.scheme or url.netloc:
                if tag != "a":
                    yield f"{path}: <{tag}> loads {reference} from another host"
            elif not target.is_relative_to(site) or not target.exists():
                yield f"{path}: there is no {reference}"
            elif url.fragment and target in pages and unquote(url.fragment) not in pages[target].anchors:
                yield f"{path}: there is no heading {reference}"


def main() -> int:
    if len(sys.argv) != 2:
        print(__doc__.strip())
        return 2
    problems = list(problems_of(Path(sys.argv[1]).resolve()))
    print("\n".join(problems) or "the site is self-contained and has no broken links")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
