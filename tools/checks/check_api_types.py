#!/usr/bin/env python3
"""Checks that the dashboard's API types match the broker's OpenAPI document.

usage: check_api_types.py REST_REFERENCE_PROGRAM [--update]

--update regenerates dashboard/src/api_schema.ts. The TypeScript compiler then finds the pages that a change affects.
"""

import subprocess
import sys

from sources import ROOT

UPDATE = f"PYTHONPATH={ROOT / 'tools'} {' '.join(sys.argv)} --update"
TYPES = "dashboard/src/api_schema.ts"
GENERATOR = "tools/api_types"


def generate(program: str) -> str:
    subprocess.run([ROOT / "tools/install_npm.sh", GENERATOR], check=True)
    document = subprocess.check_output([program, "--openapi"], text=True)
    return subprocess.check_output(["node", ROOT / GENERATOR / "generate.mjs"], input=document, text=True)


def main() -> int:
    if len(sys.argv) < 2:
        print(str(__doc__).strip())
        return 2
    expected = generate(sys.argv[1])
    if "--update" in sys.argv:
        (ROOT / TYPES).write_text(expected)
    if (ROOT / TYPES).read_text() != expected:
        print(f"{TYPES} differs from the OpenAPI document: run {UPDATE}")
        return 1
    print(f"{TYPES} matches the OpenAPI document")
    return 0


if __name__ == "__main__":
    sys.exit(main())
