"""Reads published tables from a local lake with pyiceberg and DuckDB."""

from functools import cache
from pathlib import Path

from iceberg_catalogs.clients import duck
from pyiceberg.table import StaticTable

from .scenario import Row, Sales, canonical

ON_REQUEST = "publish.interval=1h"
shared_duckdb = cache(duck)


def local(url: str) -> Path:
    return Path(url.removeprefix("file://"))


def assert_reads(path: str, expected: list[Row], label: str = "") -> None:
    rows = StaticTable.from_metadata(path).scan().to_arrow().to_pylist()
    assert canonical(rows) == canonical(expected), f"pyiceberg: {label}"
    rows = shared_duckdb().sql(f"FROM iceberg_scan('{path}')").to_arrow_table().to_pylist()
    assert canonical(rows) == canonical(expected), f"DuckDB: {label}"


def assert_published(sales: Sales, *tables: str, label: str = "") -> None:
    """Compares the given tables, or else all published ones, with Flight SQL."""
    states = sales.publish("--status")
    for table in tables or ["silver.sale", *(t for t in states if states[t]["path"])]:
        assert_reads(states[table]["path"], sales.rows(table), f"{table} {label}")


def files_of(path: str) -> set[Path]:
    """Returns the manifests, data files and delete files of the current snapshot."""
    table = StaticTable.from_metadata(path)
    manifests = table.current_snapshot().manifests(table.io)
    files = [e.data_file.file_path for m in manifests for e in m.fetch_manifest_entry(table.io)]
    return {local(url) for url in [*files, *(m.manifest_path for m in manifests)]}
