"""Data and queries derived from TPC-H and TPC-DS, as DuckDB's extensions generate them."""

import importlib.resources
import math
from decimal import Decimal
from pathlib import Path
from typing import Any

import duckdb
import pyarrow as pa
from adbc_driver_manager import Error
from adbc_driver_manager.dbapi import Connection
from lake import Node

GENERATORS = {"tpch": "dbgen", "tpcds": "dsdgen"}
Row = tuple[Any, ...]


def offline_duckdb() -> duckdb.DuckDBPyConnection:
    return duckdb.connect(config={"autoinstall_known_extensions": False})


class Suite:
    """Parquet files in a folder, and a DuckDB connection with a view of each."""

    def __init__(self, name: str, scale: float, folder: Path) -> None:
        self.db = db = offline_duckdb()
        package = Path(str(importlib.resources.files(f"duckdb_extension_{name}")))
        db.load_extension(str(next(package.rglob("*.duckdb_extension"))))
        self.queries: dict[int, str] = dict(db.sql(f"FROM {name}_queries()").fetchall())
        if not any(folder.glob("*.parquet")):
            db.execute(f"CALL {GENERATORS[name]}(sf = {scale})")
            for (table,) in db.sql("SHOW TABLES").fetchall():
                db.table(table).write_parquet(str(folder / f"{table}.parquet"))
                db.execute(f"DROP TABLE {table}")
        self.files = {file.stem: file for file in sorted(folder.glob("*.parquet"))}
        for table, file in self.files.items():
            db.execute(f"CREATE VIEW {table} AS FROM '{file}'")

    def load(self, node: Node) -> None:
        for file in self.files.values():
            node.cli("load", str(file), timeout=3600)

    def failures(self, node: Node) -> dict[int, str]:
        """Describes each query that fails or whose result differs from DuckDB's."""
        errors = {}
        with node.connect() as connection:
            for number, query in self.queries.items():
                try:
                    assert_same(fetch(connection, query), self.db.execute(query).to_arrow_table())
                except (AssertionError, Error, OSError, pa.ArrowException) as error:
                    errors[number] = str(error)[:500]
        return errors


def fetch(connection: Connection, query: str) -> pa.Table:
    with connection.cursor() as cursor:
        cursor.execute(query)
        return cursor.fetch_arrow_table()


def is_close(ours: object, theirs: object) -> bool:
    # A decimal average has six places, where DuckDB returns a float.
    if isinstance(ours, Decimal | float) and isinstance(theirs, Decimal | float):
        return math.isclose(ours, theirs, rel_tol=1e-9, abs_tol=1e-6)
    return ours == theirs


def assert_same(ours: pa.Table, theirs: pa.Table) -> None:
    """Compares rows in any order, because most queries leave ties unordered."""

    def rows(table: pa.Table) -> list[Row]:
        return list(zip(*(column.to_pylist() for column in table.columns), strict=True))

    assert ours.shape == theirs.shape, f"shape {ours.shape}, expected {theirs.shape}"
    unmatched = rows(theirs)
    for row in rows(ours):
        match = next((other for other in unmatched if all(map(is_close, row, other))), None)
        assert match is not None, f"unexpected row {row}; the next expected is {unmatched[0]}"
        unmatched.remove(match)
