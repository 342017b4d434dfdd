#!/usr/bin/env python3
"""Prints the commit of a released version (tools/releases.txt), by default of the latest.

usage: releases.py [VERSION]
"""

import pathlib
import sys


def releases() -> dict[str, str]:
    """Version -> commit, oldest first."""
    lines = pathlib.Path(__file__).with_suffix(".txt").read_text().splitlines()
    rows = [line.split() for line in lines if line.strip() and not line.startswith("#")]
    return {version: commit for version, commit in rows}


def commit_of(version: str | None = None) -> str:
    known = releases()
    if version is not None and version not in known:
        raise SystemExit(f"unknown version {version}; released versions: {', '.join(known)}")
    return known[version or list(known)[-1]]


if __name__ == "__main__":
    if len(sys.argv) > 2:
        sys.exit(__doc__)
    print(commit_of(*sys.argv[1:]))
