#!/usr/bin/env python3
"""The Helm chart treats those keys as secret that the broker's schema declares so.

usage: check_chart_secrets.py CONFIG_KEYS_PROGRAM [--update]
"""

import re
import subprocess
import sys

from sources import ROOT

UPDATE = f"PYTHONPATH={ROOT / 'tools'} {' '.join(sys.argv)} --update"
TEMPLATE = ROOT / "packaging/helm/meshmq/templates/_secret_keys.tpl"
HEAD = """\
{{/* One regular expression per line. Generated from the broker's schema by tools/checks/check_chart_secrets.py. */}}
{{- define "meshmq.secretKeys" -}}
"""


def expression(pattern: str) -> str:
    pattern = re.sub(r"^auth\.\w+", r"\g<0>(_[2-9])?", pattern)  # numbered backends
    return pattern.replace(".", r"\.").replace(r"\.**", r"(\..+)?").replace("*", "[^.]+")


def main() -> int:
    if len(sys.argv) < 2:
        print(__doc__.strip())
        return 2
    patterns = subprocess.run([sys.argv[1], "--secrets"], capture_output=True, text=True, check=True).stdout.split()
    text = HEAD + "".join(f"{expression(pattern)}\n" for pattern in patterns) + "{{- end -}}\n"
    if "--update" in sys.argv:
        TEMPLATE.write_text(text)
    if TEMPLATE.read_text() == text:
        return 0
    print(f"{TEMPLATE.relative_to(ROOT)} is out of date: run {UPDATE}, then make manifest")
    return 1


if __name__ == "__main__":
    sys.exit(main())
