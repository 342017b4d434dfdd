#!/usr/bin/env python3
"""Prints the line coverage of each module, and writes the lines that no test reached to BUILD/uncovered.txt.

usage: coverage_report.py BUILD
"""

import collections
import json
import pathlib
import subprocess
import sys

from sources import ROOT

# For each source file, whether each of its lines was executed.
Coverage = dict[pathlib.Path, dict[int, bool]]


def is_product(path: pathlib.Path) -> bool:
    is_test = path.stem.endswith(("_test", "_harness")) or path.parent.name == "testing"
    return path.is_relative_to(ROOT / "src") and not is_test


def read_coverage(build: pathlib.Path) -> Coverage:
    """A line of a header counts as covered if any unit has executed it."""
    coverage: Coverage = collections.defaultdict(dict)
    for notes in build.rglob("*.gcno"):
        command = ["gcov", "--json-format", "--stdout", "--relative-only", f"--source-prefix={ROOT}", str(notes)]
        report = subprocess.run(command, cwd=build, capture_output=True, check=True).stdout
        for file in json.loads(report)["files"]:
            path = (ROOT / file["file"]).resolve()
            if is_product(path):
                lines = coverage[path.relative_to(ROOT)]
                for line in file["lines"]:
                    lines[line["line_number"]] = lines.get(line["line_number"], False) or line["count"] > 0
    return coverage


def print_modules(coverage: Coverage) -> None:
    modules: dict[str, list[bool]] = collections.defaultdict(list)
    for path, lines in sorted(coverage.items()):
        modules[path.parts[1]] += lines.values()
    modules["total"] = [covered for lines in coverage.values() for covered in lines.values()]
    print(f"{'module':<12}{'lines':>8}{'covered':>9}")
    for name, results in modules.items():
        print(f"{name:<12}{len(results):>8}{sum(results) / max(len(results), 1):>9.1%}")


def main(build: pathlib.Path) -> None:
    coverage = read_coverage(build.resolve())
    if not coverage:
        sys.exit(f"{build} has no coverage data: run `make coverage`")
    print_modules(coverage)
    with open(build / "uncovered.txt", "w") as listing:
        for path, lines in sorted(coverage.items()):
            listing.writelines(f"{path}:{number}\n" for number in sorted(lines) if not lines[number])
    print(f"Lines that no test reached: {listing.name}")


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    main(pathlib.Path(sys.argv[1]))
