"""Flat CSV, Parquet and PostgreSQL rows skip JSON parsing, and the tables equal their sources."""

import contextlib
import re
from collections.abc import Iterator

import duckdb
import pytest
from cdc.replica import Replica
from lake import Node, wait_until
from servers import Database

ROWS = """
    SELECT 'E-' || i AS id, nullif(i % 97, 5) - {change} AS units,
        CAST(i * 0.25 + {change} AS DECIMAL(12, 2)) AS amount, i % 3 = 0 AS paid,
        DATE '2026-01-01' + CAST(i % 400 AS INTEGER) AS due,
        (ARRAY['plain', 'a, "b"', 'x' || chr(10) || 'y', 'é語', 'c:\\d', NULL])[i % 6 + 1] AS note
    FROM generate_series({first}, {last}) t(i)"""
COLUMNS = "id, units, amount, paid, due, note"


@contextlib.contextmanager
def decoded_as_columns(node: Node, records: int) -> Iterator[None]:
    def logged() -> int:
        log = (node.dir / "node.log").read_text()
        return sum(map(int, re.findall(r"decoded a batch as columns.*records=(\d+)", log)))

    before = logged()
    yield
    wait_until(f"{records} records skip JSON", lambda: logged() - before == records, 10)


@pytest.mark.parametrize("ending", ["csv", "parquet"])
def test_files_equal_duckdb(node: Node, ending: str) -> None:
    table = f"from_{ending}"
    file = node.source / f"{table}.{ending}"
    db = duckdb.connect()
    db.execute(f"CREATE TABLE expected AS {ROWS.format(change=0, first=1, last=0)}")
    db.execute("ALTER TABLE expected ADD PRIMARY KEY (id)")
    # The second file updates and adds rows. It lacks a column, whose values must remain.
    for change, first, columns in [(0, 1, COLUMNS), (7, 2001, "due, id, paid, amount, units")]:
        source = ROWS.format(change=change, first=first, last=first + 2999)
        rows = f"SELECT {columns} FROM ({source})"
        db.execute(f"COPY ({rows}) TO '{file}'")
        db.execute(f"INSERT OR REPLACE INTO expected ({columns}) {rows}")
        with decoded_as_columns(node, 3000):
            node.cli("load", str(file), "--key", "id")
        expected = db.execute("FROM expected ORDER BY id").fetchall()
        assert node.sql(f"SELECT {COLUMNS} FROM {table} ORDER BY id") == expected
    assert not node.json("table", "verify", f"silver.{table}", "--from-bronze").get("faults")


def test_a_snapshot_equals_postgres(node: Node, database: Database) -> None:
    rows = ROWS.format(change=0, first=1, last=500)
    setup = f"CREATE TABLE events AS {rows}; ALTER TABLE events ADD PRIMARY KEY (id)"
    with contextlib.closing(Replica(node, database.port, setup)) as db:
        db.infer()
        with decoded_as_columns(node, 500):
            db.run()
        db.check("events", columns=COLUMNS)
        changes = "DELETE FROM events WHERE units = 1; UPDATE events SET note = '' WHERE paid"
        db.apply(changes, "events", columns=COLUMNS)
        assert not node.json("table", "verify", "silver.events", "--from-bronze").get("faults")
