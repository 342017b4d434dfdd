#!/usr/bin/env python3
"""Each finding of `meshmq_ctl doctor` must be provoked by an end-to-end test, and cleared by one.

A test shows that by passing the finding's ID, as a literal, to the functions of tests/e2e/support/findings.py.
"""

import ast
import re
import sys
from collections.abc import Iterator

from sources import ROOT

# An alarm whose remedy is nullptr is reported as another finding.
DECLARED = re.compile(r'\{\s*"([\w/]*)",\s*Severity::\w+,(?!\s*nullptr)|&broker::ClientProblems::\w+,\s*"(\w+)"')
RECOMMENDED = re.compile(r'\{\.key = "([^"]+)"[^{}]*\.recommended = true')
PROOFS = {"provokes": {"found", "cure", "follow_advice"}, "clears": {"cleared", "cure", "follow_advice"}}


def declared_findings() -> set[str]:
    """IDs, and the prefixes of alarms. The empty prefix is for the alarms without a remedy of their own."""
    findings: set[str] = set()
    for path in (ROOT / "src").rglob("*.cpp"):
        if not path.name.endswith("_test.cpp"):
            text = path.read_text()
            findings.update(first or second for first, second in DECLARED.findall(text))
            findings.update(f"recommended/{key}" for key in RECOMMENDED.findall(text))
    return findings


def literal_arguments() -> Iterator[tuple[str, str]]:
    """The names of called functions, with the IDs in the call. Of an f-string, that is its beginning."""
    for path in (ROOT / "tests/e2e").rglob("test_*.py"):
        text = path.read_text()
        for call in ast.walk(ast.parse(text)) if "support.findings" in text else ():
            if isinstance(call, ast.Call) and isinstance(call.func, ast.Name):
                for argument in call.args[1:] if call.func.id in ("found", "cleared") else call.args[1:2]:
                    head = argument.values[0] if isinstance(argument, ast.JoinedStr) else argument
                    if isinstance(head, ast.Constant) and isinstance(head.value, str):
                        yield call.func.id, head.value


def main() -> int:
    findings, arguments = declared_findings(), list(literal_arguments())
    problems = []
    for verb, functions in PROOFS.items():
        names = {name for function, name in arguments if function in functions}
        tested = {max(filter(name.startswith, findings), key=len) for name in names}
        problems += [f"no test {verb} the finding '{finding}'" for finding in sorted(findings - tested)]
    print("\n".join(problems) or f"{len(findings)} findings are provoked and cleared")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
