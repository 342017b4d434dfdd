"""Reads the findings of `meshmq_ctl doctor`, and support bundles.

tools/checks/check_findings.py looks for each finding in the calls of found, cleared, cure and follow_advice.
"""

import json
import pathlib
import tarfile
import tempfile

from harness import eventually


def findings_of(node):
    """By ID. Also checks the exit status."""
    done = node.ctl("doctor", "--json", code=None)
    rows = json.loads(done.out)["findings"]
    assert done.code == any(row["severity"] == "serious" for row in rows), str(done)
    return {row["id"]: row for row in rows}


def found(node, *ids):
    """Waits for all of these findings, and returns the first as text."""
    rows = eventually(lambda: (rows := findings_of(node)).keys() >= set(ids) and rows, f"the findings {ids}")
    return str(rows[ids[0]])


def cleared(node, *ids):
    eventually(lambda: findings_of(node).keys().isdisjoint(ids), f"the end of {ids}")


def cure(node, finding, *command):
    """The finding is there, and the command clears it."""
    text = found(node, finding)
    node.ctl(*command)
    cleared(node, finding)
    return text


def follow_advice(node, finding):
    """Sets the key that the remedy of a recommendation names."""
    found(node, finding)
    setting = findings_of(node)[finding]["remedy"].removeprefix("Set ").removesuffix(".").replace(" ", "")
    cure(node, finding, "conf", "set", setting)


def bundle_of(node):
    """The texts of the files, by path."""
    with tempfile.TemporaryDirectory() as directory:
        path = pathlib.Path(directory) / "bundle.tar.gz"
        node.ctl("support-bundle", path)
        with tarfile.open(path, "r:gz") as archive:
            return {file.name.partition("/")[2]: archive.extractfile(file).read().decode() for file in archive}
