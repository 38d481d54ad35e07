"""The last record of a large file affects its table as much as the first."""

import gzip
import json
from collections.abc import Iterable
from pathlib import Path
from typing import Any

import duckdb
import pyarrow as pa
import pyarrow.parquet as pq
import pytest

from .loader import Loader
from .typed_keys_test import PACK, pin, watch

ROWS = 2_500
# The files have five batches, of which the last are examined in parallel.
PADDING = "x" * 4_000

# The usual value of each column, its last value, and the type in Lakewright and in DuckDB.
SURPRISES = {
    "zeros": ("123", "007", "string", "VARCHAR"),
    "scale": ("1.25", "1.255", "decimal(18,3)", "DECIMAL(18,3)"),
    "word": ("123", "NULL", "int64", "BIGINT"),
    "placeholder": ("123", "TBD", "string", "VARCHAR"),
    "fitting": ("9223372036854775801", "9223372036854775807", "int64", "BIGINT"),
    "overflow": ("9223372036854775807", "9223372036854775808", "decimal(23,0)", "DECIMAL(23,0)"),
    "month_end": ("2026-03-31", "2026-04-31", "string", "VARCHAR"),
    "midnight": ("2026-03-31 00:00:00", "2026-03-31 00:00:01", "local_timestamp", "TIMESTAMP"),
    "hour": ("2026-03-31 23:00:00", "2026-03-31 25:00:00", "string", "VARCHAR"),
    "zone": ("2026-03-31T10:00:00", "2026-03-31T10:00:00Z", "string", "VARCHAR"),
    "day_first": ("01/02/2026", "13/02/2026", "date", "DATE"),
}


def write(loader: Loader, name: str, header: str, lines: Iterable[str]) -> str:
    return loader.write(name, " / ".join([f"{header},note", *(f"{n},{PADDING}" for n in lines)]))


def types(summary: dict[str, Any]) -> dict[str, str]:
    return {column["column"]: column["type"] for column in summary["columns"]}


def test_the_last_value_of_each_column_decides_its_type(loader: Loader) -> None:
    usual = ",".join(case[0] for case in SURPRISES.values())
    last = ",".join(case[1] for case in SURPRISES.values())
    lines = [f"{n},{last if n == ROWS else usual}" for n in range(1, ROWS + 1)]
    path = write(loader, "surprises.csv", ",".join(["id", *SURPRISES]), lines)
    (summary,) = loader.node.json("load", path)
    expected = {name: case[2] for name, case in SURPRISES.items()}
    assert types(summary) == {"id": "int64", **expected, "note": "string"}
    assert (summary["key"], summary["inserted"], summary["rejected"]) == (["id"], ROWS, 0)

    columns = {"id": "BIGINT", **{name: case[3] for name, case in SURPRISES.items()}}
    source = f"read_csv('{path}', types = {columns}, nullstr = 'NULL', dateformat = '%d/%m/%Y')"
    query = f"SELECT {', '.join(columns)} FROM SOURCE ORDER BY id"
    rows = duckdb.sql(query.replace("SOURCE", source)).fetchall()
    assert loader.node.sql(query.replace("SOURCE", "surprises")) == rows

    (again,) = loader.node.json("load", path)
    assert (again["inserted"], again["unchanged"]) == (0, ROWS)
    assert loader.values("bronze.files_surprises", "count(*)") == [ROWS]


@pytest.mark.parametrize(("table", "last"), [("first", "1"), ("previous", ROWS - 1), ("none", "")])
def test_an_ascending_key_that_fails_at_the_end_is_not_used(
    loader: Loader, table: str, last: object
) -> None:
    lines = [*(f"{n},{n}" for n in range(1, ROWS)), f"{last},{ROWS}"]
    (summary,) = loader.node.json("load", write(loader, f"key_{table}.csv", "id,n", lines))
    assert summary["key"] == []
    assert loader.values(f"key_{table}") == list(range(1, ROWS + 1))


def test_a_field_of_only_the_last_record_is_a_column(loader: Loader) -> None:
    records: list[dict[str, object]] = [{"id": n, "n": n, "note": PADDING} for n in range(ROWS)]
    records[-1] |= {"n": 0.5, "late": True}
    path = loader.write("fields.ndjson", " / ".join(map(json.dumps, records)))
    loader.node.cli("load", path)
    query = "SELECT id, n::float8, late FROM SOURCE ORDER BY id"
    rows = duckdb.sql(query.replace("SOURCE", f"'{path}'")).fetchall()
    assert loader.node.sql(query.replace("SOURCE", "fields")) == rows


def test_a_parquet_column_can_get_its_first_value_late(loader: Loader) -> None:
    path = loader.directory / "sparse.parquet"
    late = [None] * (ROWS - 1) + ["found"]
    empty = pa.nulls(ROWS, pa.int64())
    pq.write_table(
        pa.table({"id": range(ROWS), "note": [PADDING] * ROWS, "late": late, "empty": empty}), path
    )
    (summary,) = loader.node.json("load", str(path))
    examples = {column["column"]: column["example"] for column in summary["columns"]}
    assert (summary["key"], examples["late"], examples["empty"]) == (["id"], "found", "")
    query = "SELECT id, late, empty FROM SOURCE ORDER BY id"
    rows = duckdb.sql(query.replace("SOURCE", f"'{path}'")).fetchall()
    assert loader.node.sql(query.replace("SOURCE", "sparse")) == rows


@pytest.mark.parametrize("form", ["csv", "ndjson"])
def test_a_file_that_is_cut_near_its_end_changes_nothing(loader: Loader, form: str) -> None:
    node = loader.node
    table = f"cut_{form}"
    lines = {
        "csv": ["id,n,note", *(f"{n},{n},{PADDING}" for n in range(ROWS))],
        "ndjson": [json.dumps({"id": n, "n": n, "note": PADDING}) for n in range(ROWS)],
    }[form]
    whole = gzip.compress("\n".join([*lines, ""]).encode())
    pin(loader, PACK.replace("NAME", table))
    path = Path(watch(node, table).directory, f"part.{form}.gz")
    path.write_bytes(whole[:-100])

    loaded = node.cli("load", str(path), "--name", f"loaded_{table}", check=False)
    assert loaded.returncode and "truncated" in loaded.stderr
    assert node.cli("table", "describe", f"loaded_{table}", check=False).returncode
    assert node.cli("run", "start", table, "--follow", check=False).returncode
    assert loader.values(f"bronze.files_{table}", "count(*)") == [0]

    path.write_bytes(whole)
    node.cli("run", "start", table, "--follow")
    path.with_name(f"part (1).{form}.gz").write_bytes(whole)
    node.cli("run", "start", table, "--follow")
    assert loader.values(f"bronze.files_{table}", "count(*)") == [ROWS]
