"""The date is an input like any other, and the marts of a chain commit together."""

from collections.abc import Iterator
from pathlib import Path

import pytest
from calendar_shop import CalendarShop
from lake import Node, wait_until
from shop import BY_REGION, mart, sales

COMMITS = "SELECT mart, built_at FROM system.mart_builds WHERE as_of_date = current_date"


@pytest.fixture
def node(tmp_path: Path) -> Iterator[Node]:
    node = Node(tmp_path, ["ingest.silver_commit_interval=100ms"])
    yield node
    node.kill()


def test_a_mart_without_the_date_keeps_its_files(node: Node) -> None:
    shop = CalendarShop(node)
    files = shop.stored("regions") | shop.stored("total") | shop.stored("archive")
    shop.wake_on("2027-01-29")
    assert shop.queried() == {"aged", "stamped"}
    assert shop.stored("regions") | shop.stored("total") | shop.stored("archive") == files
    today = "WHERE as_of_date = current_date"
    assert shop.sql(f"SELECT count(*), sum(n) FROM regions {today}") == [(2, 3)]
    assert shop.sql("SELECT as_of_date::text FROM regions WHERE region = 'x'") == [("2027-01-29",)]
    assert shop.sql("SELECT count(*) FROM regions WHERE as_of_date < current_date") == [(0,)]
    assert shop.sql("SELECT count(*) FROM regions__days") == [(4,)]
    assert shop.sql("SELECT DISTINCT age FROM aged") == [(28,)]

    shop.read(sales(a=("z", 5)))
    shop.settle()
    for table in ("regions__days", "total__days", "archive__days"):
        assert shop.days(table) == {"01-28": 3, "01-29": 7}, table
    stamps = shop.sql("SELECT region, seen::text FROM stamped ORDER BY 1")
    assert stamps == [("y", "2027-01-29"), ("z", "2027-01-29")]


def test_a_chain_commits_once_and_without_its_failed_mart(node: Node) -> None:
    shop = CalendarShop(
        node,
        regions=mart(BY_REGION),
        total=mart("SELECT sum(n) AS n FROM regions"),
        shares=mart("SELECT region, r.n * 100 / t.n AS n FROM regions r, total t"),
        fragile=mart("SELECT 1 / (n - 10) AS n FROM total"),
        reader=mart("SELECT n FROM fragile"),
    )
    shop.read(sales(c=("x", 5)))
    shop.settle()
    assert len({at for _, at in shop.sql(COMMITS)}) == 1
    assert shop.sql("SELECT n::int FROM shares ORDER BY region") == [(75,), (25,)]

    before = dict(shop.sql(COMMITS))
    shop.read(sales(d=("y", 2)))
    wait_until("the mart fails", lambda: shop.marts()["fragile"]["error"], 60)
    after = dict(shop.sql(COMMITS))
    assert after["regions"] == after["total"] == after["shares"] > before["shares"]
    assert after["fragile"] == after["reader"] == before["reader"]
    assert shop.sql("SELECT n::int FROM shares ORDER BY region") == [(60,), (40,)]
