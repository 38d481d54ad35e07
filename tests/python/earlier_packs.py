"""The built-in packs of earlier releases, from the repository's history."""

import subprocess
from pathlib import Path

from lake import ROOT

COMMITS = {"0.4": "70f37cf", "1.0": "781c629"}


def extract_packs(release: str, directory: Path) -> None:
    """Writes a release's folder `packs` into a directory."""
    command = ["git", "archive", COMMITS[release], "packs"]
    archive = subprocess.run(command, cwd=ROOT, check=True, capture_output=True).stdout
    subprocess.run(["tar", "-x", "-C", directory], input=archive, check=True)
