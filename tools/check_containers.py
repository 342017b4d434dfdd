#!/usr/bin/env python3
"""The Dockerfile is one, and a node takes the settings that it and docker-compose.yml give.

usage: check_containers.py MESHMQ

MESHMQ is the program: `check-config` reads what a container of each service would have in its environment.
"""

import os
import pathlib
import re
import subprocess
import sys

import yaml

from sources import ROOT

DOCKER = ROOT / "packaging/docker"
SETTINGS = DOCKER / "meshmq.conf"
JS = ROOT / "tests/e2e/js"


def dockerfile_problems(path):
    done = subprocess.run(["node", JS / "dockerfile.js", path], capture_output=True, text=True, check=False)
    return done.stdout.splitlines() + done.stderr.splitlines()


def image_problems(dockerfile):
    """Of the last stage: what a node is told by ENV no mounted file could change."""
    text = dockerfile.rpartition("\nFROM ")[2].replace("\\\n", " ")
    names = re.findall(r"\bMESHMQ_\w+", text)
    problems = [f"the image sets {name} by ENV, which overrides every file" for name in names]
    if not re.search(rf"^COPY {SETTINGS.relative_to(ROOT)} /etc/meshmq/meshmq.conf$", text, re.MULTILINE):
        problems.append(f"the image does not have {SETTINGS.relative_to(ROOT)} as its configuration")
    return problems


def filled(value):
    """As compose does: the variable, which must be given."""
    return re.sub(r"\$\{\w+:\?[^}]*\}", "given", str(value))


def config_problems(meshmq, service, environment):
    done = subprocess.run(
        [meshmq, "check-config", "--config", SETTINGS],
        capture_output=True,
        text=True,
        check=False,
        env={"PATH": os.environ["PATH"], **environment},
    )
    said = (done.stdout + done.stderr).strip()
    return [] if done.returncode == 0 else [f"{service}: {said}"]


def compose_problems(meshmq):
    compose = yaml.safe_load((DOCKER / "docker-compose.yml").read_text())
    problems = []
    seeds, names, volumes = set(), set(), set()
    for service, settings in compose["services"].items():
        given = {key: filled(value) for key, value in settings["environment"].items()}
        problems += config_problems(meshmq, service, given)
        seeds.add(given["MESHMQ_CLUSTER__STATIC__SEEDS"])
        names.add(given["MESHMQ_NODE__NAME"])
        volumes |= {volume.split(":")[0] for volume in settings["volumes"]}
        host = given["MESHMQ_NODE__NAME"].partition("@")[2]
        if host not in settings["networks"]["mesh"]["aliases"]:
            problems.append(f"{service}: {host} does not resolve: it is not a network alias")
    builds = [settings["build"] for settings in compose["services"].values() if "build" in settings]
    if len(builds) != 1 or not (DOCKER / builds[0]["context"] / builds[0]["dockerfile"]).is_file():
        problems.append("exactly one service must build the image, from a Dockerfile that exists")
    if {",".join(sorted(names))} != seeds:
        problems.append(f"seeds {seeds} are not the nodes {names}")
    if volumes != set(compose["volumes"]) or len(volumes) != len(names):
        problems.append("each node needs a volume of its own")
    return problems


def main():
    if len(sys.argv) != 2:
        print(__doc__.strip())
        return 2
    meshmq = pathlib.Path(sys.argv[1])
    dockerfile = (DOCKER / "Dockerfile").read_text()
    problems = dockerfile_problems(DOCKER / "Dockerfile")
    problems += image_problems(dockerfile)
    problems += config_problems(meshmq, "image", {})
    problems += compose_problems(meshmq)
    print("\n".join(problems) or "the image and the Compose file are valid")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
