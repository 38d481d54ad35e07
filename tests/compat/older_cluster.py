#!/usr/bin/env python3
"""Records three killed nodes at the catalog level of release 1.0.

Usage: older_cluster.py DEBUG_BINARY_OF_1.1
"""

import json
import sys
import tarfile
import tempfile
import time
from contextlib import closing
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path[:0] = [str(HERE.parent), str(HERE.parent / "python")]

from cluster import Cluster  # noqa: E402
from compat.record import keep, nobodys  # noqa: E402
from lake import clock  # noqa: E402

ARCHIVE = HERE / "1.1" / "older_cluster.tar.xz"


def record(binary: Path, directory: Path) -> None:
    kept = directory / "kept"
    with closing(Cluster(directory / "made", binary=binary)) as cluster:
        for node in cluster.nodes:
            node.env = {"LAKEWRIGHT_CATALOG_LEVEL": "20"}
        token = cluster.start().nodes[0].tenant("acme")
        for node in cluster.nodes:
            node.kill()
        for node in cluster.nodes:
            keep(node, kept / node.dir.name)
    cluster.lake.rename(kept / "lake")
    (kept / "made.json").write_text(json.dumps({"ended": time.time(), "token": token}))
    with tarfile.open(ARCHIVE, "w:xz", preset=9) as tar:
        tar.add(kept, ".", filter=nobodys)


def opened(directory: Path) -> tuple[Cluster, str]:
    """Returns the cluster, not yet started, a minute after the recording, and a user's token."""
    with tarfile.open(ARCHIVE) as tar:
        tar.extractall(directory)
    manifest = json.loads((directory / "made.json").read_text())
    cluster = Cluster(directory)
    for node in cluster.nodes:
        node.env = clock(int(manifest["ended"] + 60 - time.time()))
    return cluster, manifest["token"]


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as scratch:
        record(Path(sys.argv[1]).absolute(), Path(scratch))
