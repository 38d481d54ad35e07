"""Bronze stores flat rows as columns, and every reader gets the records that the source had."""

import contextlib
import json
from collections.abc import Iterator
from decimal import Decimal
from pathlib import Path
from typing import Any

import duckdb
import pyarrow.parquet
import pytest
from cdc.replica import Replica
from erasure.erased import holders
from iceberg_tables.readers import shared_duckdb
from pyiceberg.table import StaticTable
from servers import Database
from transactions.server import Server

ROWS = 3_000
PEOPLE = """
    SELECT i AS id, 'person' || i || '@example.com' AS email, i % 3 = 0 AS "Is Paid",
        CAST(i * 0.25 AS DECIMAL(12, 2)) AS amount, {units} AS units,
        DATE '2026-01-01' + CAST(i % 400 AS INTEGER) AS due,
        (ARRAY['plain', 'a, "b"', 'x' || chr(10) || 'y', 'é語', '', NULL])[i % 6 + 1] AS note
    FROM generate_series({first}, {last}) t(i)"""


@pytest.fixture(scope="module")
def server(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Server]:
    with Server(tmp_path_factory.mktemp("typed")) as started:
        yield started


def people(first: int, count: int = ROWS, units: str = "nullif(i % 97, 5)") -> str:
    return PEOPLE.format(first=first, last=first + count - 1, units=units)


def parse(record: str | bytes) -> dict[str, Any]:
    return json.loads(record, parse_float=Decimal)


def load(server: Server, table: str, part: int, query: str) -> list[dict[str, Any]]:
    """Loads a query's rows as Parquet, and returns them as DuckDB writes them in JSON."""
    file = server.source / f"{table}-{part}.parquet"
    with duckdb.connect() as db:
        db.execute(f"COPY ({query}) TO '{file}'")
        records = db.execute(f"SELECT to_json(r) FROM ({query}) r ORDER BY id").fetchall()
    server.cli("load", str(file), "--name", table, "--key", "id")
    return [parse(record) for (record,) in records]


def payloads(server: Server, table: str) -> list[dict[str, Any]]:
    rows = server.sql(f"SELECT payload FROM bronze.{table} ORDER BY _offset")
    return [parse(payload) for (payload,) in rows]


def stored_as_columns(server: Server, source: str) -> int:
    files = server.lake.glob(f"bronze/*/source={source}/**/*.parquet")
    return sum(pyarrow.parquet.ParquetFile(file).read()["payload"].null_count for file in files)


def verify(server: Server, table: str) -> None:
    assert not server.json("table", "verify", table, "--from-bronze").get("faults")


def test_queries_rebuilds_and_a_restore_read_both_forms(server: Server) -> None:
    server.back_up()
    records = load(server, "both", 1, people(1)) + load(server, "both", 2, people(ROWS + 1, 10))
    assert stored_as_columns(server, "files.both") == ROWS
    # The second scan reads the column cache.
    for _ in range(3):
        assert payloads(server, "files_both") == records
    search = "SELECT _offset FROM bronze.files_both WHERE payload::text LIKE '%n77@%'"
    assert server.sql(search) == [(76,)]
    assert server.sql("SELECT count(*) FROM bronze.files_both WHERE payload IS NULL") == [(0,)]
    explained = server.cli("explain", "cell", "silver.both", "amount", "77", as_json=False)
    assert '"email":"person77@example.com"' in explained.stdout
    rows = server.sql(query := "SELECT * FROM silver.both ORDER BY id")
    server.restore()
    server.cli("table", "rebuild", "both")
    assert server.sql(query) == rows and payloads(server, "files_both") == records
    verify(server, "both")


def test_iceberg_readers_get_the_columns_or_the_payload(server: Server) -> None:
    def publish() -> str:
        (state,) = server.json("table", "publish", "bronze.files_open")
        return str(state["path"])

    records = load(server, "open", 1, people(1))
    publish()
    # A new column is published, and a file that gives one another type is published as payloads.
    records += load(server, "open", 2, f"SELECT *, 7 AS added FROM ({people(10_001)})")
    publish()
    records += load(server, "open", 3, people(20_001, units="(i % 97)::DECIMAL(5, 1)"))
    path = publish()
    expected = [(r["id"], r["Is Paid"], r["amount"], r["note"], r.get("added")) for r in records]
    for table in (
        StaticTable.from_metadata(path).scan().to_arrow(),
        shared_duckdb().sql(f"FROM iceberg_scan('{path}')").to_arrow_table(),
    ):
        assert table["payload"].null_count == 2 * ROWS
        values = []
        for row in table.sort_by("_offset").to_pylist():
            names = ("id", "is_paid", "amount", "note", "added")
            if row["payload"] is None:
                values.append(tuple(row[f"payload_{name}"] for name in names))
            else:
                record = parse(row["payload"])
                values.append(tuple(record.get(n.replace("is_paid", "Is Paid")) for n in names))
        assert values == expected


def test_a_postgresql_copy_keeps_the_text_of_its_values(server: Server, database: Database) -> None:
    setup = f"""
        CREATE TABLE copied AS SELECT *, (ARRAY['NaN', '1.50', NULL])[id % 3 + 1]::numeric AS share
        FROM ({people(1, 10_000)}) p;
        ALTER TABLE copied ADD PRIMARY KEY (id)"""
    with contextlib.closing(Replica(server, database.port, setup)) as source:
        source.infer()
        source.run()
        with duckdb.connect() as db:
            rows = db.execute(f"SELECT to_json(r) FROM ({people(1, 10_000)}) r").fetchall()
        expected = [parse(record) for (record,) in rows]
        for record in expected:
            record["share"] = ["NaN", Decimal("1.50"), None][record["id"] % 3]
        assert payloads(server, "postgres_copied") == expected
        assert stored_as_columns(server, "postgres.copied") > 0
        verify(server, "copied")


def test_a_copy_rejects_only_its_oversize_row(server: Server, database: Database) -> None:
    setup = """
        CREATE TABLE notes AS
        SELECT i AS id, repeat('x', CASE i WHEN 700 THEN 20000000 ELSE 1 END) AS note
        FROM generate_series(1, 1500) i;
        ALTER TABLE notes ADD PRIMARY KEY (id)"""
    with contextlib.closing(Replica(server, database.port, setup)) as source:
        source.infer()
        source.run()
        kept = "SELECT count(*), count(*) FILTER (WHERE _source_key = id::text) FROM notes"
        assert server.sql(kept) == [(1499, 1499)]
        assert server.sql("SELECT source_key FROM system.dead_letters") == [("700",)]


def test_an_erasure_removes_a_person_from_columns_and_later_loads(tmp_path: Path) -> None:
    email = "person77@example.com"
    with Server(tmp_path) as server:
        records = load(server, "member", 1, people(1))
        assert holders(server.lake, email)
        server.cli("erase", "run", "--subject", email, "--yes")
        load(server, "member", 2, people(1, units="1"))
        assert holders(server.lake, email) == []
        kept = server.sql(f"SELECT payload FROM bronze.files_member ORDER BY _offset LIMIT {ROWS}")
        assert [parse(payload) for (payload,) in kept if payload] == records[:76] + records[77:]
        assert server.sql("SELECT count(*), sum(units) FROM member") == [(ROWS - 1, ROWS - 1)]
        verify(server, "member")
