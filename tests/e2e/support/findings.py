"""Reads the findings of `meshmq_ctl doctor`, and support bundles."""

import json
import pathlib
import tarfile
import tempfile


def findings_of(node):
    """By ID. Also checks the exit status."""
    done = node.ctl("doctor", "--json", code=None)
    rows = json.loads(done.out)["findings"]
    assert done.code == any(row["severity"] == "serious" for row in rows), str(done)
    return {row["id"]: row for row in rows}


def bundle_of(node):
    """The texts of the files, by path."""
    with tempfile.TemporaryDirectory() as directory:
        path = pathlib.Path(directory) / "bundle.tar.gz"
        node.ctl("support-bundle", path)
        with tarfile.open(path, "r:gz") as archive:
            return {file.name.partition("/")[2]: archive.extractfile(file).read().decode() for file in archive}
