"""Iceberg readers get the new day of a mart from the files of the day before."""

from collections.abc import Iterator
from datetime import date
from pathlib import Path

import polars as pl
import pytest
from calendar_shop import CalendarShop
from iceberg_tables.clickhouse import clickhouse
from iceberg_tables.readers import ON_REQUEST, files_of, local, shared_duckdb
from lake import Node
from pyiceberg.table import StaticTable
from shop import BY_REGION, mart, sales

FIRST = date(2027, 1, 28)
SECOND = date(2027, 1, 29)
MARTS = {
    # Its change leaves a deleted row in the first file.
    "regions": mart(BY_REGION, grain=["region"], by="region"),
    "doubled": mart("SELECT region, 2 * n AS n FROM regions", by="region"),
    "archive": mart(BY_REGION, grain=["region"], days="all"),
    # Iceberg lacks the type, so the mart is published as a converted copy.
    "converted": mart("SELECT n, 1::smallint AS small FROM regions"),
}


class Midnight(CalendarShop):
    """Has published the first day, and built the second without new records."""

    def __init__(self, node: Node) -> None:
        super().__init__(node, **MARTS)
        self.read(sales(**{f"k{n}": (f"r{n}", 0) for n in range(50)}))
        self.settle()
        self.read(sales(a=("x", 5)))
        self.settle()
        self.json("table", "publish")
        self.first_files = self.parquet_files()
        self.wake_on(str(SECOND))

    def parquet_files(self) -> set[Path]:
        return set(self.node.lake.glob("gold/**/*.parquet"))


@pytest.fixture(scope="module")
def shop(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Midnight]:
    node = Node(tmp_path_factory.mktemp("published_days"), [ON_REQUEST])
    try:
        yield Midnight(node)
    finally:
        node.kill()


def assert_all_read(shop: Midnight, *names: str) -> None:
    """Compares each reader with SQL, for all rows and for those of each day."""
    queries: list[str] = []
    answers: list[list[int]] = []
    for name in names:
        path = shop.published(name)
        table = StaticTable.from_metadata(path)
        stored = sorted(shop.sql(f"SELECT as_of_date, n FROM {name}"))
        for day in (None, FIRST, SECOND):
            expected = [row for row in stored if day in (None, row[0])]
            condition = f"as_of_date = '{day}'" if day else "true"
            scanned = table.scan(condition).to_arrow().to_pylist()
            frame = pl.scan_iceberg(table).filter(pl.col("as_of_date") == day if day else True)
            query = f"SELECT as_of_date, n FROM iceberg_scan('{path}') WHERE {condition}"
            read = {
                "pyiceberg": [(row["as_of_date"], row["n"]) for row in scanned],
                "Polars": frame.select("as_of_date", "n").collect().rows(),
                "DuckDB": shared_duckdb().sql(query).fetchall(),
            }
            for reader, rows in read.items():
                assert sorted(rows) == expected, (name, day, reader)
            source = f"icebergLocal('{local(path)}') WHERE {condition}"
            queries.append(f"SELECT toDayOfMonth(as_of_date) * 100 + n FROM {source}")
            answers.append([built_on.day * 100 + n for built_on, n in expected])
    assert clickhouse(shop.node.dir, *queries) == answers


def test_a_new_day_runs_no_query_and_copies_only_published_history(shop: Midnight) -> None:
    assert shop.queried() == set()
    assert {of["refresh"] for of in shop.marts().values()} == {"incremental"}
    states = {state["table"]: state for state in shop.json("table", "publish")}
    assert states["gold.regions__days"]["status"] == "unpublished"
    [copy] = shop.parquet_files() - shop.first_files
    assert copy.is_relative_to(local(states["gold.archive__days"]["path"]))
    assert [f for f in files_of(states["gold.regions"]["path"]) if ".deletes" in f.suffixes]


def test_each_reader_gets_the_days_that_sql_shows(shop: Midnight) -> None:
    assert shop.days("regions") == {"01-29": 7}
    assert shop.days("regions__days") == {"01-28": 7, "01-29": 7}
    assert_all_read(shop, "regions", "converted", "regions__days", "archive__days")


def test_the_earlier_snapshot_keeps_its_day(shop: Midnight) -> None:
    table = StaticTable.from_metadata(shop.published("regions"))
    *_, before, after = table.snapshots()
    rows = table.scan(snapshot_id=before.snapshot_id).to_arrow()
    assert set(rows["as_of_date"].to_pylist()) == {FIRST}
    assert after.summary.operation.value == "overwrite"
    assert after.summary["deleted-records"] == after.summary["added-records"]


def test_the_first_change_of_the_day_is_followed_by_key(shop: Midnight) -> None:
    shop.read(sales(b=("y", 4)))
    shop.settle()
    assert shop.marts()["doubled"]["changed_keys"] == 1
    assert shop.days("doubled__days") == {"01-28": 14, "01-29": 18}
    assert_all_read(shop, "regions", "regions__days", "archive__days")
