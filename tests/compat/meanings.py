#!/usr/bin/env python3
"""Records a lake of version 1.1 with everything whose meaning or format changes in 2.0.

Usage: meanings.py BINARY_OF_1.1
"""

import json
import shutil
import sys
import tarfile
import tempfile
import time
from pathlib import Path
from typing import Any

HERE = Path(__file__).resolve().parent
sys.path[:0] = [str(HERE.parent), str(HERE.parent / "python")]

import adbc_driver_flightsql.dbapi as flight  # noqa: E402
from compat import definitions, deliveries  # noqa: E402
from compat.fill import wait_for_marts  # noqa: E402
from compat.record import keep, nobodys, write  # noqa: E402
from lake import Node, clock, until_noon  # noqa: E402

ARCHIVE = HERE / "1.1" / "meanings.tar.xz"
ANSWERS = HERE / "1.1" / "meanings.yaml"
DAY = 86_400
# These columns differ between two builds of the same rows.
BUILD_STAMPS = {"_built_at", "_snapshot"}

# The tokens of each tenant, by user.
Tokens = dict[str, dict[str, str]]
# The sorted rows of a query as text, or the message of its error.
Answer = list[str] | dict[str, str]


def answer(node: Node, token: str, query: str) -> Answer:
    try:
        with node.connect(token) as connection, connection.cursor() as cursor:
            cursor.execute(query)
            table = cursor.fetch_arrow_table()
    except flight.Error as error:
        return {"error": str(error)}
    names = [name for name in table.column_names if name not in BUILD_STAMPS]
    return sorted(json.dumps(row, default=str) for row in table.select(names).to_pylist())


def answers(node: Node, slug: str, tokens: Tokens) -> dict[str, Answer]:
    """Runs the recorded queries of a tenant."""
    subject = definitions if slug in definitions.SETTINGS else deliveries
    return {
        query: answer(node, tokens[slug][user], query)
        for user, queries in subject.questions().items()
        for query in queries
    }


def fill(node: Node) -> Tokens:
    admin = (node.data / "admin.token").read_text().strip()
    tokens = {slug: definitions.store(node, slug, admin) for slug in definitions.SETTINGS}
    tokens |= {slug: deliveries.store(node, slug, admin) for slug in deliveries.SETTINGS}
    return tokens


def finish_next_day(node: Node, tokens: Tokens) -> None:
    for slug, users in tokens.items():
        node.token = users["engineer"]
        if slug in deliveries.SETTINGS:
            deliveries.write_on_next_day(node)
        wait_for_marts(node)
    admin = (node.data / "admin.token").read_text().strip()
    node.cli("backup", "create", token=admin)


def record(binary: Path, directory: Path) -> None:
    node = Node(directory / "made", binary=binary)
    kept = directory / "kept"
    # The lake has two days, and its last is over before the recording is used.
    ahead = until_noon() - 2 * DAY
    try:
        node.env = clock(ahead - DAY)
        node.start()
        tokens = fill(node)
        node.stop()
        node.env = clock(ahead)
        node.start()
        finish_next_day(node, tokens)
        write(ANSWERS, {slug: answers(node, slug, tokens) for slug in tokens})
        node.kill()
        keep(node, kept / "killed")
        node.start()
        node.stop()
        keep(node, kept / "stopped")
    finally:
        node.kill()
    shutil.copytree(node.source, kept / "source")
    manifest = {"ended": time.time() + ahead, "tokens": tokens}
    (kept / "made.json").write_text(json.dumps(manifest))
    with tarfile.open(ARCHIVE, "w:xz", preset=9) as tar:
        tar.add(kept, ".", filter=nobodys)


def opened(directory: Path, end: str) -> tuple[Node, Tokens]:
    """Returns a node, not yet started, on a copy of the lake ten minutes after its recording."""
    with tarfile.open(ARCHIVE) as tar:
        tar.extractall(directory)
    manifest: dict[str, Any] = json.loads((directory / "made.json").read_text())
    (directory / "source").rename(directory / end / "source")
    node = Node(directory / end)
    node.env = clock(int(manifest["ended"] + 600 - time.time()))
    return node, manifest["tokens"]


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as scratch:
        record(Path(sys.argv[1]).absolute(), Path(scratch))
