"""The grouping and decimal kernels return PostgreSQL's results, also without enough memory."""

import contextlib
import re
from collections.abc import Iterator

import pytest
from lake import Node
from sql_compare.constructs import GROUPING
from sql_compare.each import instances
from sql_compare.postgres import postgres
from sql_compare.sides import Sides
from sql_compare.tables import TABLES


@pytest.fixture(scope="module")
def sides(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Sides]:
    settings = ["flight.query_memory_bytes=32MiB"]
    with Node(tmp_path_factory.mktemp("groups"), settings) as node, postgres() as connect:
        with connect() as connection:
            TABLES.load_postgres(connection)
        with contextlib.closing(Sides(node, connect, TABLES, TABLES.load_node(node))) as both:
            yield both


def test_each_kind_of_key(sides: Sides) -> None:
    for sql, is_ordered in instances(GROUPING):
        verdict = sides.compare(sql, is_ordered)
        assert verdict.kind == "same", (sql, verdict)


def test_groups_that_exceed_the_memory_spill(sides: Sides) -> None:
    sql = """SELECT n, count(*), sum(total * (k % 5)), sum(low), sum(high) FROM (
        SELECT nullif(i / 2 % 250000, 7) AS k, count(*) AS n, sum(i) AS total, min(i) AS low,
            max(i) AS high FROM generate_series(1, 600000) t(i) GROUP BY 1) g GROUP BY 1"""
    verdict = sides.compare(sql)
    assert verdict.kind == "same", verdict
    plan = sides.answered(f"EXPLAIN ANALYZE {sql}")[-1][1]
    assert re.search(r"mode=FinalPartitioned.*spill_count=[1-9]", plan), plan
