#!/usr/bin/env python3
"""Keeps what a release offers and stores, for every later build to be held to (README.md beside this file).

  record.py NAME   with the binary of `cargo build -p lakewright-node`: writes NAME/lake.tar.xz, NAME/lake.yaml and NAME/offer.yaml
"""
import datetime, json, pathlib, shutil, sys, tarfile, tempfile, time

HERE = pathlib.Path(__file__).resolve().parent
sys.path[:0] = [str(HERE.parent), str(HERE.parent / "python")]

import yaml  # noqa: E402

from compat.content import content, today  # noqa: E402
from compat.fill import fill  # noqa: E402
from embeddings import Meanings  # noqa: E402
from lake import Node, clock  # noqa: E402
from compat.offer import offer  # noqa: E402

# How the node ended: told to stop, or with SIGKILL.
ENDS = ("stopped", "killed")
ARCHIVE = "lake.tar.xz"


def store(archive):
    """A new lake as it is on disk, once for each end, with the tokens that were given out and the day."""
    with tempfile.TemporaryDirectory() as directory:
        directory = pathlib.Path(directory)
        kept = directory / "kept"
        node = Node(directory / "made", settings=["webhooks.allow_private=true", "catalog.keep_records=1", *Meanings().settings])
        try:
            node.start()
            made = {"made": today(), "tokens": fill(node)}
            node.kill()
            keep(node, kept / "killed")
            node.start()
            node.stop()
            keep(node, kept / "stopped")
        finally:
            node.kill()
        (kept / "made.json").write_text(json.dumps(made))
        with tarfile.open(archive, "w:xz", preset=9) as tar:
            tar.add(kept, ".", filter=nobodys)


def nobodys(entry):
    """Whoever unpacks it owns it."""
    entry.uid = entry.gid = 0
    entry.uname = entry.gname = ""
    return entry


def keep(node, directory):
    shutil.copytree(node.data, directory / "node", ignore=shutil.ignore_patterns("*.sock", "spill"))


def opened(archive, directory, end, binary=None):
    """A node over a copy of a stored lake, not started yet, and what else is known of the lake."""
    with tarfile.open(archive) as tar:
        tar.extractall(directory)
    made = json.loads((directory / "made.json").read_text())
    node = Node(directory / end, binary=binary)
    # The night after it was stored: later, its schedule comes due and the gap counts as a clock jump.
    at = datetime.datetime.fromisoformat(f"{made['made']}T00:30Z") + datetime.timedelta(days=1)
    node.env = clock(int(at.timestamp() - time.time()))
    return node, made


def write(file, value):
    file.write_text(yaml.safe_dump(value, sort_keys=False, allow_unicode=True, default_flow_style=None, width=140))


def main(name):
    release = HERE / name
    release.mkdir(exist_ok=True)
    if not (release / ARCHIVE).exists():
        store(release / ARCHIVE)
    with tempfile.TemporaryDirectory() as directory:
        node, made = opened(release / ARCHIVE, pathlib.Path(directory), "stopped")
        node.start()
        try:
            write(release / "lake.yaml", content(node, made["tokens"], made["made"]))
            write(release / "offer.yaml", offer(node, made["tokens"]))
        finally:
            node.kill()
    print(f"kept {release}")


if __name__ == "__main__":
    main(sys.argv[1])
