"""The chart of this tree and that of a release. Importing this makes tools/ and tests/e2e/ importable."""

import pathlib
import subprocess
import sys

ROOT = pathlib.Path(__file__).resolve().parents[2]
CHART = ROOT / "packaging/helm/meshmq"
sys.path += [str(ROOT / "tools"), str(ROOT / "tests/e2e")]


def released_chart(version, directory):
    """Unpacks the chart of a released version from the git history; returns its path."""
    commit = subprocess.check_output([sys.executable, ROOT / "tools/releases.py", version], text=True).strip()
    archive = subprocess.check_output(["git", "archive", commit, "packaging/helm", "packaging/monitoring"], cwd=ROOT)
    subprocess.run(["tar", "-x", "-C", directory], input=archive, check=True)
    return directory / CHART.relative_to(ROOT)
