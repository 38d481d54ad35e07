"""Parquet files and ADBC tables are examined as columns, with the same result as their JSON."""

import datetime
import zipfile
from decimal import Decimal
from pathlib import Path

import adbc_driver_manager as adbc
import duckdb
import pyarrow as pa
import pyarrow.parquet as pq
import pytest
from lake import Node

from .loader import Loader

ROWS = 2_100
NOON = datetime.datetime(2026, 3, 5, 12)


def events(path: Path, **last: object) -> Path:
    """Writes a file whose last row is beyond the first batch, which is always read as JSON."""
    values = {"updated_at": NOON, "amount": Decimal("1.50"), "note": "x" * 2_100}
    rows = [{"event_id": f"E-{n}", **values} for n in range(ROWS)]
    rows[-1] |= last
    pq.write_table(pa.Table.from_pylist(rows), path, row_group_size=2_048)
    return path


def inferred(node: Node, *files: Path) -> str:
    """Returns the pack, which must equal that of the same files in an archive, read as JSON."""
    archive = files[0].with_suffix(".zip")
    with zipfile.ZipFile(archive, "w") as members:
        for file in files:
            members.write(file, file.name)
    columns, records = (
        node.cli("pack", "infer", *map(str, paths), "--name", "events", as_json=False)
        for paths in (files, [archive])
    )
    assert (columns.stdout, columns.stderr) == (records.stdout, records.stderr)
    return columns.stdout + columns.stderr


@pytest.mark.parametrize(
    ("last", "has_key", "has_version"),
    [
        ({}, True, True),
        ({"event_id": " E-7"}, False, False),
        ({"event_id": ""}, False, False),
        ({"updated_at": None}, True, False),
        # The connector rejects this row, because it exceeds 16 MiB as JSON.
        ({"event_id": "E-7", "note": "\x01" * (3 << 20)}, True, True),
    ],
    ids=["unique", "repeated", "missing", "unversioned", "oversize"],
)
def test_the_last_row_decides_the_key(
    loader: Loader, last: dict[str, object], has_key: bool, has_version: bool
) -> None:
    pack = inferred(loader.node, events(loader.directory / "events.parquet", **last))
    assert ("not used as the key" not in pack, "version: {" in pack) == (has_key, has_version)


def test_unreadable_rows_fail_the_load(loader: Loader) -> None:
    path = events(loader.directory / "events.parquet", event_id="E-7")
    chunk = pq.read_metadata(path).row_group(1).column(3)
    with path.open("r+b") as file:
        file.seek(chunk.dictionary_page_offset)
        file.write(b"\xff" * 16)
    for flags in ([], ["--replace"]):
        done = loader.node.cli("load", str(path), *flags, check=False, as_json=False)
        assert done.returncode and "events.parquet" in done.stderr


def test_a_later_file_widens_a_column_for_its_last_row(loader: Loader) -> None:
    path = events(loader.directory / "events.parquet")
    first = loader.directory / "first.parquet"
    pq.write_table(pq.read_table(path).slice(0, 100), first)
    loader.node.json("load", str(first), "--name", "events")
    (summary,) = loader.node.json("load", str(events(path, amount=Decimal("-123456.75"))))
    assert "widened amount to decimal(8,2)" in summary["notices"]
    query = "SELECT count(*), count(DISTINCT event_id), sum(amount) FROM "
    assert loader.node.sql(query + "events") == duckdb.sql(f"{query}'{path}'").fetchall()


def test_adbc_gives_the_same_records_as_columns_and_as_json(node: Node) -> None:
    flat = pa.table(
        {
            "text": ['é "a"\n', "", None],
            "view": pa.array(["007", "x" * 20, None], pa.string_view()),
            "category": pa.array(["a", None, "a"]).dictionary_encode(),
            "tiny": pa.array([-128, None, 127], pa.int8()),
            "huge": pa.array([2**64 - 1, 0, None], pa.uint64()),
            "ratio": [1.0, float("nan"), 1e-30],
            "single": pa.array([0.1, -0.0, None], pa.float32()),
            "amount": pa.array([Decimal("-9.99"), Decimal(0), None], pa.decimal128(3, 2)),
            "paid": [True, False, None],
            "day": [NOON.date(), datetime.date.min, None],
            "seconds": pa.array([0, -1, None], pa.timestamp("s", "Europe/Berlin")),
            "nanos": pa.array([1_001, 2**62, None], pa.timestamp("ns")),
            "nothing": pa.nulls(3),
        }
    )
    nested = flat.append_column("tags", pa.nulls(3, pa.list_(pa.int8())))
    columns, outcomes = ", ".join(f'"{name}"' for name in flat.column_names), []
    with node.connect() as connection, connection.cursor() as cursor:
        for name, table, staged in (("flat", flat, ".parquet@"), ("nested", nested, ".ndjson@")):
            cursor.adbc_ingest(name, table, db_schema_name="silver")
            cursor.adbc_ingest(name, table.slice(1), "append", db_schema_name="silver")
            raw = node.sql(f"SELECT _location, payload FROM bronze.files_{name} ORDER BY _offset")
            assert [staged in location for location, _ in raw] == [True] * 5
            cursor.execute(f"SELECT {columns}, _flags FROM {name} ORDER BY _address_offset")
            payloads = [str(payload).replace(',"tags":null', "") for _, payload in raw]
            stored = cursor.fetch_arrow_table()
            # NaN equals itself only as text.
            outcomes.append((payloads, stored.schema, repr(stored.to_pylist())))
    assert outcomes[0] == outcomes[1]


def test_adbc_refuses_a_decimal_beyond_its_precision(node: Node) -> None:
    amounts = pa.array([Decimal("123456789012.34")]).view(pa.decimal128(4, 2))
    with (
        node.connect() as connection,
        connection.cursor() as cursor,
        pytest.raises(adbc.Error, match="increase its precision"),
    ):
        cursor.adbc_ingest("amounts", pa.table({"amount": amounts}), db_schema_name="silver")


def test_other_readers_decode_constant_columns(loader: Loader) -> None:
    for region in ("north", "south"):
        lines = " / ".join(f"S-{n},{region},-5," for n in range(200))
        loader.load("shops.csv", f"shop_id,region,level,note / {lines}")
    expected = sorted(loader.node.sql("SELECT region, level, note FROM shops__changes"))
    files = [str(f) for f in loader.node.dir.rglob("entity=shops__changes/year=*/*/*.parquet")]
    query = "SELECT region, level, note FROM read_parquet(?) WHERE level < 0 ORDER BY 1"
    assert duckdb.execute(query, [files]).fetchall() == expected
    for file in loader.node.dir.rglob("year=*/**/*.parquet"):
        by_arrow = pq.ParquetFile(file).read()
        by_duckdb = duckdb.read_parquet(str(file), hive_partitioning=False).to_arrow_table()
        by_duckdb = by_duckdb.cast(by_arrow.schema)
        # NaN equals itself only as text.
        assert by_arrow.equals(by_duckdb) or repr(by_arrow.to_pylist()) == repr(
            by_duckdb.to_pylist()
        ), file
    assert pq.read_metadata(files[0]).row_group(0).column(1).compression == "UNCOMPRESSED"
