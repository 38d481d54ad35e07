"""A large CSV file is parsed once, and a late surprise gives the table of a full examination."""

import gzip
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import duckdb
import pytest
from lake import Node

# The reader's first batch is the beginning, and a file needs four times twice this size.
SETTINGS = ["ingest.batch_bytes=256KiB"]
ROWS = 11_000
PADDING = "x" * 180
SURPRISES = {
    "code": "{id},007,1.50,2026-03-01,late 1",
    "places": "{id},7,1.505,2026-03-01,late 1",
    "repeated_key": "5,7,1.50,2026-03-01,late 1",
    "malformed": "{id},7,1.50,2026-03-01,late 1,surplus",
}


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    with Node(tmp_path_factory.mktemp("forecast"), SETTINGS) as node:
        node.token = node.tenant("acme")
        yield node


def write(node: Node, name: str, last: str = "") -> Path:
    lines = [f"{i},{i % 97},{i % 500}.25,2026-03-01,{PADDING} {i}\n" for i in range(1, ROWS)]
    last = last.format(id=ROWS) or f"{ROWS},1234567,9.00,2026-12-31,"
    path = node.source / f"{name}.csv"
    path.write_text("".join(["id,units,weight,day,note\n", *lines, last, "\n"]))
    return path


def states(node: Node, table: str) -> list[str]:
    return [operation["state"] for operation in node.json("undo", table, "--list")]


def described(summary: dict[str, Any]) -> list[Any]:
    names = ("columns", "key", "read", "inserted", "rejected")
    return [*(summary[name] for name in names), summary["updated"] + summary["stale"]]


def pack(node: Node, table: str) -> str:
    return node.cli("pack", "show", table, as_json=False).stdout.replace(table, "table")


def test_a_plain_file_is_loaded_in_one_attempt(node: Node) -> None:
    path = write(node, "plain")
    shown = node.cli("load", str(path), as_json=False).stdout
    assert f"plain ({ROWS} records)" in shown and "decimal(18,2)" in shown
    query = "SELECT count(*), sum(units), sum(weight), max(day), count(note) FROM {}"
    peer = f"read_csv('{path}', types = {{'weight': 'decimal(18,2)'}})"
    assert node.sql(query.format("plain")) == duckdb.sql(query.format(peer)).fetchall()
    assert states(node, "plain") == ["committed"]
    node.cli("table", "verify", "plain", "--from-bronze")


@pytest.mark.parametrize("name", SURPRISES)
def test_a_late_surprise_gives_the_table_of_a_full_examination(node: Node, name: str) -> None:
    path = write(node, name, SURPRISES[name])
    # A compressed file is always examined in full.
    packed = path.with_name(f"{name}_examined.csv.gz")
    packed.write_bytes(gzip.compress(path.read_bytes(), compresslevel=1))
    (expected,) = node.json("load", str(packed))
    (summary,) = node.json("load", str(path))
    assert described(summary) == described(expected)
    query = "SELECT id, units, weight, day, length(note) FROM {} ORDER BY 1, 2"
    assert node.sql(query.format(name)) == node.sql(query.format(f"{name}_examined"))
    assert states(node, name) == ["committed", "failed"]
    assert states(node, f"{name}_examined") == ["committed"]
    assert not [alert for alert in node.json("quality", "alerts") if alert["kind"] == "run_failed"]
    node.cli("table", "verify", name, "--from-bronze")
    (again,) = node.json("load", str(path))
    assert again["inserted"] == again["updated"] == 0


@pytest.mark.parametrize(
    ("name", "last", "flags"),
    [
        ("unversioned", f"{ROWS},7,", []),
        ("rejecting", f"{ROWS},12 kg,2026-03-01T10:00:00Z", ["--reject-invalid"]),
        ("declared", "5,7,2026-03-02T10:00:00Z", ["--key", "id"]),
    ],
)
def test_no_guess_of_a_missed_forecast_survives(
    node: Node, name: str, last: str, flags: list[str]
) -> None:
    lines = [f"{PADDING} {i},{i},{i % 97},2026-03-01T10:00:00Z\n" for i in range(1, ROWS)]
    text = "".join(["note,id,units,updated_at\n", *lines, f"late 1,{last}\n"]).encode()
    results = []
    for table, suffix, content in [
        (f"{name}_one", "csv", text),
        (f"{name}_two", "csv.gz", gzip.compress(text, compresslevel=1)),
    ]:
        path = node.source / f"{table}.{suffix}"
        path.write_bytes(content)
        (summary,) = node.json("load", str(path), *flags)
        results.append((described(summary), pack(node, table)))
    assert states(node, f"{name}_one") == ["committed", "failed"]
    assert results[0] == results[1]
