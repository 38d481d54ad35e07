"""A tenant with an embedding service, and the helpers that its tests share."""

from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import lancedb
import psycopg
from embeddings import Meanings
from lake import Node, wait_until

ROLES = ("admin", "operator", "engineer", "analyst")


@contextmanager
def started(directory: Path) -> Iterator[tuple[Node, Meanings]]:
    service = Meanings()
    settings = [*service.settings, "ingest.silver_commit_interval=100ms", "lance.publish_every=1h"]
    try:
        with Node(directory, settings) as node:
            yield node, service
    finally:
        service.shutdown()


def execute(node: Node, *statements: str, token: str | None = None) -> list[Any]:
    """Runs statements through psycopg, and returns the rows of the last."""
    with psycopg.connect(**node.postgres(token), autocommit=True) as connection:
        for statement in statements:
            cursor = connection.execute(statement)
        return cursor.fetchall() if cursor.description else []


def viewer(node: Node) -> str:
    """Returns the token of a user who can read every Gold table that exists."""
    user = ("--tenant", node.slug)
    node.cli("user", "create", *user, "--email", "viewer@firm.example", "--role", "viewer")
    execute(
        node,
        "GRANT USAGE ON SCHEMA gold TO PUBLIC",
        "GRANT SELECT ON ALL TABLES IN SCHEMA gold TO PUBLIC",
    )
    return node.json("token", "create", *user, "--user", "viewer@firm.example")["secret"]


def pin(node: Node, files: dict[str, str]) -> None:
    pack = node.dir / node.slug / "finder"
    pack.mkdir(parents=True, exist_ok=True)
    for name, text in {"entities.yaml": "pack: finder\nentities: []\n", **files}.items():
        (pack / name).write_text(text)
    node.cli("pack", "load", str(pack), "--pin")


def current(node: Node, index: str) -> None:
    state = (
        f"SELECT stale OR coalesce(vectors_stale, false) FROM system.indexes WHERE name = '{index}'"
    )
    wait_until(f"{index} is current", lambda: node.sql(state) == [(False,)], 60)


def dataset(node: Node, index: str) -> lancedb.table.Table:
    """Publishes an index and opens it with LanceDB."""
    current(node, index)
    (listed,) = [export for export in node.json("lance", "publish") if export["index"] == index]
    # LanceDB would look for any other lake at AWS.
    assert listed["is_current"] and str(node.lake) in listed["uri"]
    return lancedb.connect(listed["uri"].removesuffix("/vectors.lance")).open_table("vectors")


def stored_files(node: Node, text: str) -> list[str]:
    """Lists the files of indexes and datasets that contain a text."""
    files = (file for file in (node.lake / "platinum").rglob("*") if file.is_file())
    return [str(file) for file in files if text.encode() in file.read_bytes()]
