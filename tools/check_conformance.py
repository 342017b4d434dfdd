#!/usr/bin/env python3
"""docs/reference/conformance.md and the tree say the same.

Each row lists statements of MQTT 5.0 and 3.1.1, a place in the code, and either tests or `gap: why`. A test is a unit
test, an end-to-end test, or a packet script with a case for every statement of the row (`5.0/name`: of that version).
Every number in a script's case has a row that names the script, and every number that the code cites has a row.

usage: check_conformance.py [--self-test]
"""

import re
import sys

from sources import ROOT, files

VERSIONS = ("5.0", "3.1.1")
HEADER = ("| 5.0 | 3.1.1 | Requirement | Code | Tests |", "|---|---|---|---|---|")
STATEMENT = r"\d+\.\d+\.\d+-\d+"
STATEMENTS = rf"(?:({STATEMENT}(?:, {STATEMENT})*) )?"
ROW = re.compile(rf"^\| {STATEMENTS}\| {STATEMENTS}\| [^|]+ \| ([^|]+) \| ([^|]+) \|$")
PLACE = re.compile(r"^`([^`]+)`(?: (\w+))?$")
TEST = re.compile(r"^TEST(?:_F|_P)?\((\w+),\s*(\w+)\)", re.MULTILINE)
NUMBER = re.compile(rf"\[MQTT-({STATEMENT})\]")


def cases_of(text):
    """Numbers of the statements that the cases of one script show."""
    lines = [line for line in text.splitlines() if line.startswith("case ")]
    return {number for line in lines for number in NUMBER.findall(line)}


class Tree:
    """What there is to be named."""

    def __init__(self):
        self.scripts = {}  # (version, name) -> numbers
        for path in (ROOT / "tests/scripts").glob("*/*.mqtt"):
            self.scripts[(path.parent.name, path.stem)] = cases_of(path.read_text())
        self.tests = set()
        self.cited = {}  # number -> a file
        for path in files(".cpp", ".hpp"):
            text = (ROOT / path).read_text()
            self.cited.update(dict.fromkeys(NUMBER.findall(text), path))
            if path.name.endswith("_test.cpp"):
                self.tests |= {f"{suite}.{name}" for suite, name in TEST.findall(text)}

    def place_problem(self, text):
        place = PLACE.match(text)
        if not place:
            return f"'{text}' is no place in the code"
        path = ROOT / "src" / place[1]
        if not path.is_file():
            return f"there is no src/{place[1]}"
        if place[2] and not re.search(rf"\b{place[2]}\b", path.read_text()):
            return f"src/{place[1]} has no {place[2]}"
        return None

    def test_problem(self, version, number, name):
        if name.startswith("e2e/"):
            return None if (ROOT / "tests" / name).is_file() else f"there is no tests/{name}"
        if "." in name:
            return None if name in self.tests else f"there is no test {name}"
        if number not in self.scripts.get((version, name), ()):
            return f"tests/scripts/{version}/{name}.mqtt has no case of this number"
        return None


def statements(text):
    """(version, number, place, tests) of every statement in the tables."""
    for row in filter(None, map(ROW.match, text.splitlines())):
        for version, numbers in zip(VERSIONS, (row[1], row[2])):
            for number in re.findall(STATEMENT, numbers or ""):
                yield version, number, row[3].strip(), row[4].strip()


def tests_for(version, tests):
    """The names in a row's last column, without the scripts of the other version."""
    names = [name.strip("`").removeprefix(f"{version}/") for name in tests.split(", ")]
    others = tuple(f"{other}/" for other in VERSIONS if other != version)
    return [name for name in names if not name.startswith(others)]


def row_problems(text):
    """Rows, or parts of them, that no statement's check would cover."""
    for line in text.splitlines():
        if not line.startswith("|") or line in HEADER:
            continue
        versions = {version for version, *_ in statements(line)}
        if not versions:
            yield f"not understood: {line}"
        elif any(f"{version}/" in line for version in VERSIONS if version not in versions):
            yield f"names a script of a version without a statement: {line}"


def check(text, tree):
    """Problems of the document, one line each."""
    problems = list(row_problems(text))
    seen = {}
    for version, number, place, tests in statements(text):
        where = f"{version} {number}"
        if (version, number) in seen:
            problems.append(f"{where}: is listed twice")
        if tests.startswith("gap: "):
            seen[(version, number)] = set()
            continue
        names = tests_for(version, tests)
        if not names:
            problems.append(f"{where}: has no test")
        seen[(version, number)] = set(names)
        found = [tree.place_problem(place)] + [tree.test_problem(version, number, name) for name in names]
        problems += [f"{where}: {problem}" for problem in found if problem]
    for (script_version, name), numbers in sorted(tree.scripts.items()):
        for number in sorted(numbers):
            if name not in seen.get((script_version, number), ()):
                problems.append(f"{script_version} {number}: its row does not name the script {name}")
    known = {number for _, number in seen}
    unknown = {number: path for number, path in tree.cited.items() if number not in known}
    return problems + [f"{path} cites {number}, which has no row" for number, path in unknown.items()]


def self_test():
    tree = Tree.__new__(Tree)
    tree.scripts = {
        ("5.0", "connect"): {"3.1.0-1", "3.1.0-3"},
        ("3.1.1", "connect"): {"3.1.0-4"},
        ("3.1.1", "format"): {"3.1.0-4"},
    }
    tree.tests = {"Connect.MustBeTheFirstPacket"}
    tree.cited = {"3.1.0-1": "src/broker/channel/connect_test.cpp"}
    shown = "`connect`, `3.1.1/format`, `Connect.MustBeTheFirstPacket`"
    place = "`broker/channel/receiving.cpp` handle"
    row = f"| 3.1.0-1, 3.1.0-3 | 3.1.0-4 | first | {place} | {shown} |"
    good = "\n".join([*HEADER, row, f"| | 3.1.0-5 | other | {place} | `e2e/test_tls.py` |"])
    assert check(good, tree) == [], check(good, tree)
    for old, new in [
        ("receiving.cpp", "recieving.cpp"),
        (" handle ", " hondle "),
        ("`connect`, ", ""),
        ("`connect`", "`subscribe`"),
        ("Connect.MustBe", "Connect.MayBe"),
        ("3.1.0-1", "3.1.0-2"),
        ("3.1.0-3", "3.1.0-3, 3.1.0-6"),
        ("3.1.0-1, 3.1.0-3 | 3.1.0-4", "3.1.0-4 | 3.1.0-1, 3.1.0-3"),
        ("5.0 | 3.1.1", "3.1.1 | 5.0"),
        ("`connect`", "`5.0/connect`"),
        ("3.1.1/format", "format"),
        ("3.1.1/format", "5.0/format"),
        ("`e2e/", "`5.0/connect`, `e2e/"),
        ("test_tls", "test_lts"),
        ("3.1.0-5 ", ""),
        ("| first ", "| first | second "),
        (row, f"{row}\n{row}"),
    ]:
        assert check(good.replace(old, new), tree), f"{old} -> {new} was not seen"
    untested = f"| 3.1.0-1 | 3.1.0-6 | first | {place} | `5.0/connect` |"
    assert "3.1.1 3.1.0-6: has no test" in check(untested, tree)
    tree.cited["3.1.0-9"] = "src/broker/broker.cpp"
    assert check(good, tree), "a citation was not seen"
    print("self-test passed")
    return 0


def main():
    if "--self-test" in sys.argv:
        return self_test()
    text = (ROOT / "docs/reference/conformance.md").read_text()
    problems = check(text, Tree())
    for problem in problems:
        print(f"docs/reference/conformance.md: {problem}")
    if problems:
        return 1
    gaps = [tests.startswith("gap: ") for *_, tests in statements(text)]
    print(f"{len(gaps)} statements, {sum(gaps)} gaps")
    return 0


if __name__ == "__main__":
    sys.exit(main())
