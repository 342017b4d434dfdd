#!/usr/bin/env python3
"""Links as it is told to, but with archives in the place of shared libraries.

usage: link_archives.py COMPILER ARGUMENT... -o PROGRAM ...

Each shared library `libNAME.so...` gives way to `libNAME.a` beside it and to the archives of the libraries that it
needs itself. One that has no archive is left out: if its symbols are not among the objects, the linker names them.
PROGRAM.archives then lists the archives of which something is in the program, for tools/sbom.py.
"""

import pathlib
import re
import subprocess
import sys

SHARED = re.compile(r"(.*/lib[^/]+)\.so[.\d]*")
NEEDED = re.compile(r"\(NEEDED\).*\[(.+)\]")
# The compiler adds these itself.
OF_THE_COMPILER = {"libc", "libm", "libstdc++", "libgcc_s"}


def needed(library: str) -> list[str]:
    """The shared libraries that this one asks for, where it lies."""
    listing = subprocess.run(["readelf", "-d", library], capture_output=True, text=True, check=True).stdout
    return [str(pathlib.Path(library).with_name(name)) for name in NEEDED.findall(listing)]


def archives_for(libraries: list[str]) -> list[str]:
    """Of all of them and of what they need, each once."""
    found, seen, todo = [], set(), list(libraries)
    while todo:
        library = todo.pop(0)
        match = SHARED.fullmatch(library)
        if not match or match[1] in seen or pathlib.Path(match[1]).name in OF_THE_COMPILER:
            continue
        seen.add(match[1])
        todo += needed(library)
        if pathlib.Path(match[1] + ".a").exists():
            found.append(match[1] + ".a")
    return found


def main() -> int:
    shared = [word for word in sys.argv[1:] if SHARED.fullmatch(word)]
    command = [word for word in sys.argv[1:] if word not in shared]
    command += ["-Wl,--trace", "-Wl,--start-group", *archives_for(shared), "-Wl,--end-group"]
    done = subprocess.run(command, stdout=subprocess.PIPE, text=True, check=False)
    if done.returncode:
        return done.returncode
    used = sorted(set(re.findall(r"[^\s(]+\.a\b", done.stdout)))
    pathlib.Path(sys.argv[sys.argv.index("-o") + 1] + ".archives").write_text("\n".join(used) + "\n")
    return 0


if __name__ == "__main__":
    sys.exit(main())
