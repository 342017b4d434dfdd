#!/usr/bin/env python3
"""Appends the keys, sink settings and SQL functions of a release to the list that `meshmq downgrade` consults.

usage: freeze_release.py VERSION PROGRAMS    PROGRAMS is the directory that build_release.sh prints
       freeze_release.py --check             fails if the last release is missing from the list
"""

import base64
import contextlib
import http.client
import json
import pathlib
import re
import socket
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from typing import Any

from releases import commit_of, releases

ROOT = pathlib.Path(__file__).resolve().parents[1]
LIST = ROOT / "src/server/upgrade/released.inc"
# How the reference begins to describe a type, and the type's name in release.cpp.
NUMERIC = {
    "an integer": "integer",
    "a number": "number",
    "a size": "size",
    "a percentage": "percent",
    "a duration": "duration",
    "0 or a duration": "duration-or-0",
    "false or a duration": "duration-or-false",
}


def git(*words: str) -> str:
    return subprocess.check_output(["git", *words], cwd=ROOT, text=True)


def values_of(description: str) -> str:
    if description.startswith("one of ") or description in ("on or off", "true or false"):
        return " ".join(["word", *re.split(", | or ", description.removeprefix("one of "))])
    if description.startswith("a port or"):
        return " ".join(["address", *description.split(", or ")[1:]])
    bounds = re.findall(r" (?:from|at least|to) (-?\d+)", description)
    return next((" ".join([name, *bounds]) for text, name in NUMERIC.items() if description.startswith(text)), "")


def keys(commit: str) -> dict[str, str]:
    reference = git("show", f"{commit}:docs/reference/configuration.md")
    rows = re.findall(r"^\| `(\S+)` \| .*? \| (.*?) \| (?:immediately|for new|after a)", reference, re.MULTILINE)
    return {f"key {key}": values_of(description) for key, description in rows}


def functions(commit: str) -> dict[str, str]:
    source = git("grep", "-h", "", commit, "--", "src/rule/functions/*.cpp", ":!*_test.cpp")
    names = re.findall(r'\{(?:\.name = )?"(\w+)",\s*(?:\.signature = )?"[a-z|*]*",', source)
    return {f"function {name}": "" for name in names}


@contextlib.contextmanager
def api_port(programs: pathlib.Path) -> Iterator[int]:
    with socket.create_server(("127.0.0.1", 0)) as probe:
        free = probe.getsockname()[1]
    settings = ["node.epmd=off", f"node.dist_listen_min={free}", f"node.dist_listen_max={free}"]
    settings += ["listener.tcp.external=127.0.0.1:0", "dashboard.listener.http=127.0.0.1:0"]
    with tempfile.TemporaryDirectory() as data:
        ports = pathlib.Path(data, "ports.json")
        options = ["--config=/dev/null", f"--data-dir={data}", f"--ports-file={ports}"]
        subprocess.run([programs / "meshmq", "start", *options, *(f"--set={one}" for one in settings)], check=True)
        try:
            yield json.loads(ports.read_text())["dashboard.listener.http"]
        finally:
            subprocess.run([programs / "meshmq", "stop", *options], check=True)


def listing(port: int, name: str) -> Any:
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", port)) as connection:
        login = base64.b64encode(b"admin:public").decode()
        connection.request("GET", f"/api/v4/{name}", headers={"Authorization": f"Basic {login}"})
        return json.load(connection.getresponse())["data"]


def unlisted_params(action: str) -> list[str]:
    """The spellings of EMQ X 4 and EMQX 5 that the catalog accepts, but the API does not list."""
    return ["$resource", "payload_tmpl"] + (["topic", "payload", "qos", "retain"] if action == "republish" else [])


def sink_settings(programs: pathlib.Path) -> dict[str, str]:
    entries = {}
    with api_port(programs) as port:
        for kind, route in (("resource", "resource_types"), ("action", "actions")):
            for one in listing(port, route):
                entries[f"{kind} {one['name']}"] = ""
                for name, spec in one["params"].items():
                    entries[f"{kind} {one['name']}.{name}"] = ",".join(map(str, spec.get("enum", [])))
                if kind == "action":
                    entries |= {f"action {one['name']}.{name}": "" for name in unlisted_params(one["name"])}
    return entries


def line_start(version: str) -> str:
    return "{{" + version.replace(".", ", ") + "}, "


def freeze(version: str, programs: pathlib.Path) -> None:
    commit = commit_of(version)
    known = dict(re.findall(r'"(.*)", "(.*)"', LIST.read_text()))
    entries = {f"version {version}": ""} | keys(commit) | functions(commit) | sink_settings(programs)
    with LIST.open("a") as file:
        for name, values in sorted(entries.items() - known.items()):
            file.write(f'{line_start(version)}"{name}", "{values}"}},\n')


if __name__ == "__main__":
    if len(sys.argv) == 3:
        freeze(sys.argv[1], pathlib.Path(sys.argv[2]))
    elif sys.argv[1:] != ["--check"]:
        sys.exit(__doc__)
    elif line_start(last := list(releases())[-1]) not in LIST.read_text():
        sys.exit(f'Run tools/freeze_release.py {last} "$(tools/build_release.sh)"')
