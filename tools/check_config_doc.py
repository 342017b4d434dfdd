#!/usr/bin/env python3
"""docs/reference/configuration.md ends with the keys that the program knows, and the files of etc/ name them.

usage: check_config_doc.py CONFIG_KEYS_PROGRAM [--update]

--update writes the page anew, and puts each new key with its meaning and default into etc/, behind the key that stands
before it in the schema. Keys with a name in them (`zone.*.`, `listener.tcp.*.`) need an example, written by hand.
Keys of backends of authentication have their examples in docs/ instead.
"""

import re
import subprocess
import sys
import textwrap

import check_rest_doc
from key_sections import with_headings
from sources import ROOT

MAIN_FILE = ROOT / "etc/meshmq.conf"


def plain_keys(program):
    """Key, default and meaning of the keys without a name in them, in the order of the schema."""
    table = subprocess.run([program], capture_output=True, text=True, check=True).stdout
    backends = tuple(f"`auth.{name}." for name in re.search(r"auth\.\{(.*?)\}\.on_error", table)[1].split(","))
    for row in table.splitlines()[2:]:
        key, default, _, _, meaning = row[2:-2].split(" | ")
        if re.fullmatch(r"`[\w.]+`", key) and not key.startswith(backends):
            yield key.strip("`"), default.strip("`"), meaning


def place_behind(files, key):
    """The file that names the key and the end of its paragraph there, or None."""
    for path, text in files.items():
        if found := re.search(rf"^#?{re.escape(key)} =.*\n(?:.+\n)*", text, re.MULTILINE):
            return path, found.end()
    return None


def add_missing(files, keys):
    """Keys that `files` (path -> text) lack get a paragraph there; their names are returned."""
    added = []
    path, end = MAIN_FILE, len(files[MAIN_FILE])
    for key, default, meaning in keys:
        if not place_behind(files, key):
            comment = textwrap.fill(meaning + ".", 120, initial_indent="## ", subsequent_indent="## ")
            line = f"#{key} = {default or '...'}"
            files[path] = f"{files[path][:end]}\n{comment}\n{line}\n{files[path][end:]}"
            added.append(key)
        path, end = place_behind(files, key)
    return added


def main():
    if len(sys.argv) < 2:
        print(__doc__.strip())
        return 2
    status = check_rest_doc.main("docs/reference/configuration.md", with_headings)
    files = {path: path.read_text() for path in [MAIN_FILE, *sorted(ROOT.glob("etc/plugins/*.conf"))]}
    added = add_missing(files, plain_keys(sys.argv[1]))
    if not added:
        return status
    if "--update" not in sys.argv:
        print(f"etc/ lacks {', '.join(added)}: run {' '.join(sys.argv)} --update")
        return 1
    for path, text in files.items():
        path.write_text(text)
    return status


if __name__ == "__main__":
    sys.exit(main())
