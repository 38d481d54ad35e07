"""A tenant with notes that are searched."""

import json

import pytest
from lake import wait_until

ENTITIES = """
pack: notes
entities:
  - name: Note
    table: note
    streams: [notes]
    key: {path: $.id}
    version: {path: $.at, type: int64}
    operation: {path: $.op, delete: [delete]}
    fields:
      - {name: id, type: string, from: $.id}
      - {name: title, type: string, from: $.title}
      - {name: body, type: string, from: $.body}
      - {name: rank, type: string, from: $.rank}
      - {name: kind, type: enum, from: $.kind}
      - {name: outcome, type: enum, from: $.outcome}
"""
PLATINUM = """
search:
  - name: note_text
    table: note
    text: [title, body]
    chunking: {max_tokens: 40, overlap_tokens: 5}
"""


def feed(node, name, *records):
    (node.source / name).write_text("".join(json.dumps(r) + "\n" for r in records))
    return node.settled(node.run(connector="notes"))


def refused(node, sql, token=None):
    with pytest.raises(Exception) as raised:
        node.sql(sql, token=token)
    return str(raised.value)


def found(node, words, what="id", most=10):
    return [
        row[0]
        for row in node.sql(
            f"SELECT {what} FROM search('note_text', '{words}', {most}) ORDER BY rank"
        )
    ]


def soon(node, words, ids):
    wait_until(
        f"{words!r} finds {ids}",
        lambda: sorted(found(node, words)) == ids if is_built(node) else False,
        30,
    )


def is_built(node):
    return bool(node.sql("SELECT 1 FROM information_schema.tables WHERE table_schema = 'platinum'"))


def installed(node, pack, platinum=PLATINUM):
    """A tenant whose connector `notes` brings notes that are searched."""
    pack.mkdir()
    (pack / "entities.yaml").write_text(ENTITIES)
    (pack / "platinum.yaml").write_text(platinum)
    node.token = node.tenant("acme")
    node.cli("pack", "load", str(pack), "--pin", "--tenant", "acme")
    config = json.dumps({"url": str(node.source), "stream": "notes"})
    node.cli(
        "connector",
        "create",
        "--tenant",
        "acme",
        "--name",
        "notes",
        "--kind",
        "files",
        "--config",
        config,
    )
    return pack


def by_model(name="meanings"):
    """The index of notes, with vectors of a model."""
    return PLATINUM.replace("chunking:", f"model: {name}\n    chunking:")


def current(node, seconds=60):
    """Waits until the index has the words and vectors of all that Silver has."""
    state = "SELECT stale, vectors_stale FROM system.indexes"
    wait_until("the index is current", lambda: node.sql(state) == [(False, False)], seconds)
