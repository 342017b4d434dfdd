#!/usr/bin/env python3
"""Runs the end-to-end tests of the last release, as they were then, against the programs of this build.

The cases that fail must be exactly those of expected_differences.txt. Logs are kept in build/releases/.
"""

import argparse
import concurrent.futures
import os
import pathlib
import re
import subprocess
import sys

HERE = pathlib.Path(__file__).resolve().parent
ROOT = HERE.parents[1]
FAILED_CASE = re.compile(r"^(?:FAIL|ERROR): \w+ \(__main__\.([\w.]+)\)", re.MULTILINE)


def check_out_release():
    commit = subprocess.check_output([sys.executable, ROOT / "tools/releases.py"], text=True).strip()
    tree = ROOT / "build/releases" / commit / "checkout"
    if not tree.exists():
        subprocess.run(["git", "clone", "--quiet", "--shared", "--no-checkout", ROOT, tree], check=True)
    subprocess.run(["git", "checkout", "--quiet", "--force", commit], cwd=tree, check=True)
    for project in ("dashboard", "tests/e2e/js"):
        subprocess.run([tree / "tools/install_npm.sh", project], check=True)
    return tree


def expected_differences():
    """Case -> reason. A paragraph of the file has cases, and then their indented reason."""
    reasons = {}
    for paragraph in (HERE / "expected_differences.txt").read_text().split("\n\n"):
        lines = [line for line in paragraph.splitlines() if not line.startswith("#")]
        reason = " ".join(line.strip() for line in lines if line.startswith(" "))
        if lines and not reason:
            sys.exit(f"expected_differences.txt: {lines[0]} has no reason")
        reasons |= {line: reason for line in lines if not line.startswith(" ")}
    return reasons


def suites_of(tree):
    """Name -> script, from the lines meshmq_e2e_test([FOLDER/]NAME)."""
    found = re.findall(r"\nmeshmq_e2e_test\((\w+/)?(\w+)", (tree / "tests/CMakeLists.txt").read_text())
    return {name: tree / f"tests/e2e/{folder}test_{name}.py" for folder, name in found}


def failed_cases(tree, suite, programs):
    environment = {**os.environ, "MESHMQ_BIN": programs, "MESHMQ_CONFIG_KEYS": programs / "config_keys"}
    environment["PYTHONPATH"] = tree / "tests/e2e"
    log = tree.parent / f"{suite}.log"
    with open(log, "w") as output:
        command = ["timeout", "1200", sys.executable, suites_of(tree)[suite]]
        status = subprocess.run(command, env=environment, stdout=output, stderr=output, cwd=tree).returncode
    failed = {f"{suite}.{case}" for case in FAILED_CASE.findall(log.read_text(errors="replace"))}
    print(f"{suite}: {'passed' if status == 0 else f'differs, see {log}'}", flush=True)
    return {suite} if status != 0 and not failed else failed


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--bin", type=pathlib.Path, required=True)
    parser.add_argument("--jobs", type=int, default=os.cpu_count())
    parser.add_argument("suites", nargs="*", help="for example `rest`; default: all")
    options = parser.parse_args()
    tree = check_out_release()
    suites = options.suites or list(suites_of(tree))
    expected = {case: why for case, why in expected_differences().items() if case.split(".")[0] in suites}
    with concurrent.futures.ThreadPoolExecutor(options.jobs) as pool:
        failed = set().union(*pool.map(lambda suite: failed_cases(tree, suite, options.bin.resolve()), suites))
    for case in sorted(failed):
        print(f"Expected: {case}: {expected[case]}" if case in expected else f"UNEXPECTED: {case}")
    for case in sorted(expected.keys() - failed):
        print(f"LISTED, BUT PASSES: {case}")
    return 0 if failed == expected.keys() else 1


if __name__ == "__main__":
    sys.exit(main())
