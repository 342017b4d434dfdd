#!/usr/bin/env python3
"""Limits the size of the product's classes, however many files their methods are spread over.

The size of a class is the number of lines of code in its body and in its member functions, without comments and
blank lines. usage: check_class_sizes.py [--list]
"""

import collections
import re
import sys
from collections.abc import Iterator

from sources import ROOT, code_of, files

LINES_MAX = 700
# Classes that are to be divided. Lower the figure when one shrinks, and never raise it.
OVERSIZED: dict[str, int] = {
    "broker/SessionJournal": 1100,
    "broker/Subscribing": 950,
    "net/ConnectionTable": 850,
    "broker/Publishing": 850,
    "broker/SessionTransfer": 750,
    "node/WorkerRouting": 750,
    "node/SessionReplication": 750,
}

CLASS_HEAD = re.compile(r"\b(?:class|struct)\s+(?:\[\[\w+\]\]\s+)?(\w+)(?:::\w+)*\s*(?:final\s*)?(?::[^;()]*)?$")
MEMBER_HEAD = re.compile(r"\b([A-Z]\w*)(?:<[^<>]*>)?::(?:\w+::)*(?:~?\w+|operator\W+?)\s*\(")
NAMESPACE_HEAD = re.compile(r"\bnamespace\b[\w:\s]*$")


def definitions(code: str) -> Iterator[tuple[str, str]]:
    """The head and the body of each definition at namespace scope. Initializers in braces belong to the head."""
    depth = parentheses = start = opened = 0
    for match in re.finditer(r"[{}();]", code):
        char, position = match.group(), match.start()
        parentheses += (char == "(") - (char == ")")
        if char in "()" or parentheses > 0:
            continue
        if char == "{" and (depth > 0 or not NAMESPACE_HEAD.search(code, start, position)):
            opened = opened if depth else position
            depth += 1
        elif depth == 0:
            start = position + 1
        elif char == "}":
            depth -= 1
            if depth == 0 and not re.match(r"\s*[,{]", code[position + 1:position + 200]):
                yield code[start:opened], code[opened:position + 1]
                start = position + 1


def class_lines(code: str) -> collections.Counter[str]:
    """Nested classes count towards the class that contains them."""
    sizes: collections.Counter[str] = collections.Counter()
    for head, body in definitions(re.sub(r"^#.*", "", code, flags=re.MULTILINE)):
        owner = CLASS_HEAD.search(head) or MEMBER_HEAD.match(head, name_start(head))
        if owner:
            sizes[owner.group(1)] += sum(bool(line.strip()) for line in (head + body).splitlines())
    return sizes


def name_start(head: str) -> int:
    """Where the qualified name of a function begins."""
    name = re.search(r"[\w:~]+(?:<[^<>]*>::~?\w+)?(?:(?<=operator)\W+?)?\(", head)
    return name.start() if name else 0


def problems(sizes: dict[str, int], oversized: dict[str, int]) -> list[str]:
    limits = {name: oversized.get(name, LINES_MAX) for name in sizes}
    large = [f"{name} has {size} lines; the limit is {limits[name]}. Divide it into classes with separate jobs."
             for name, size in sorted(sizes.items()) if size > limits[name]]
    return large + [f"{name} is within the limit: remove it from OVERSIZED"
                    for name in oversized if sizes.get(name, 0) <= LINES_MAX]


def self_test() -> None:
    header = "namespace a::b {\n// text\nclass A final : public B {\n  struct C {};\n\n  int f();\n};\n}\n"
    source = "namespace {\nint g(int x = B::h()) {\n}\n}\nA::A() : x_{1}, y_({2}) {\n}\nB::C A::f() {\n  g();\n}\n"
    assert class_lines(code_of(header)) == {"A": 4}
    assert class_lines(code_of(source)) == {"A": 5}
    assert problems({"a/A": LINES_MAX + 1}, {}) and not problems({"a/A": LINES_MAX}, {})
    assert not problems({"a/A": 900}, {"a/A": 900}) and problems({"a/A": 901}, {"a/A": 900})
    assert problems({"a/A": 10}, {"a/A": 900})


def main() -> int:
    self_test()
    sizes: collections.Counter[str] = collections.Counter()
    for path in files(".cpp", ".hpp"):
        if path.parts[0] == "src" and not path.stem.endswith("_test") and "testing" not in path.parts:
            for name, lines in class_lines(code_of((ROOT / path).read_text())).items():
                sizes[f"{path.parts[1]}/{name}"] += lines
    if "--list" in sys.argv:
        print("\n".join(f"{lines:5} {name}" for name, lines in sizes.most_common(30)))
    found = problems(sizes, OVERSIZED)
    print("\n".join(found) or f"{len(sizes)} classes are within their limits")
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main())
