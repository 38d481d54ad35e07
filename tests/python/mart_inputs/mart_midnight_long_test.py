"""Days that share files, and chains, with outside readers, expiry and crashes."""

import shutil
import time
from collections.abc import Iterator
from datetime import UTC, datetime
from pathlib import Path

import pyarrow.parquet as pq
import pytest
from backup_test import Lost
from calendar_shop import MARTS, CalendarShop, start_on
from iceberg_tables.readers import assert_reads
from lake import clock, wait_until
from shop import BY_REGION, counters, mart, sales, scanning_marts

COMMITS = "SELECT mart, built_at FROM system.mart_builds WHERE as_of_date = current_date"
BOTH = "SELECT (SELECT sum(n) FROM regions), (SELECT n FROM total)"


@pytest.fixture
def node(tmp_path: Path) -> Iterator[Lost]:
    node = Lost(tmp_path)
    yield node
    node.kill()


def assert_published(shop: CalendarShop, *tables: str) -> None:
    for table in tables:
        path = shop.published(table)
        columns = ("as_of_date", "region", "n", "_built_at", "_snapshot")
        rows = shop.sql(f"SELECT {', '.join(columns)} FROM {table}")
        assert_reads(path, [dict(zip(columns, row, strict=True)) for row in rows], table)


def test_iceberg_readers_get_each_day_without_a_query(node: Lost) -> None:
    shop = CalendarShop(node)
    shop.wake_on("2027-01-29")
    assert shop.queried() == {"aged", "stamped"}
    assert shop.days("regions__days") == {"01-28": 3, "01-29": 3}
    assert_published(shop, "regions", "regions__days", "archive", "archive__days")

    built = shop.sql(COMMITS)
    shop.wake_on("2027-01-29")
    assert shop.sql(COMMITS) == built, "a restart on the same day builds nothing"


def test_shared_days_are_published_on_request(node: Lost) -> None:
    shop = CalendarShop(node)
    for day in ("2027-01-29", "2027-01-30"):
        shop.wake_on(day)
    shop.read(sales(a=("x", 5)))
    shop.settle()
    shop.wake_on("2027-01-31")
    assert shop.days("regions__days") == {"01-28": 3, "01-29": 3, "01-30": 7, "01-31": 7}
    assert_published(shop, "regions", "regions__days")


def test_the_end_of_a_month_outlives_the_day_that_wrote_its_files(node: Lost) -> None:
    shop = CalendarShop(node)
    for day in ("2027-01-31", "2027-02-01", "2027-02-02"):
        shop.wake_on(day)
    shop.read(sales(a=("x", 5)))
    shop.settle()
    start_on(node, "2027-03-20")
    node.accept_clock()
    shop.wake_on("2027-03-21")
    days = shop.days("regions__days")
    assert days.pop("03-20", 7) == 7
    assert days == {"01-31": 3, "02-02": 7, "03-21": 7}
    assert_published(shop, "regions", "regions__days")


def test_an_erasure_reaches_every_day_that_shares_a_file(node: Lost) -> None:
    # No search for the person's values finds a reversed name.
    shop = CalendarShop(node, names=mart("SELECT reverse(id) AS name, n FROM sale"))
    shop.read(sales(zq1234567890=("x", 4)))
    shop.settle()
    for day in ("2027-01-29", "2027-01-30"):
        shop.wake_on(day)
    shop.published("names__days")
    officer, root = ("--tenant", shop.slug), node.admin()
    roles = ("--role", "admin", "--role", "engineer")
    node.cli("user", "create", *officer, "--email", "o@example.com", *roles, token=root)
    token = node.json("token", "create", *officer, "--user", "o@example.com", token=root)["secret"]
    node.cli("erase", "run", "--yes", "--subject", "zq1234567890", token=token)
    assert shop.days("names__days") == {"01-28": 3, "01-29": 3, "01-30": 3}
    for path in node.lake.glob("gold/*/mart=names/**/*.parquet"):
        assert "0987654321qz" not in pq.ParquetFile(path).read()["name"].to_pylist(), path


def test_a_restore_keeps_shared_days(node: Lost) -> None:
    shop = CalendarShop(node)
    shop.wake_on("2027-01-29")
    node.cli("backup", "create", token=node.admin())
    shop.read(sales(a=("x", 5)))
    shop.settle()
    shop.wake_on("2027-01-30")
    node.stop(60)
    shutil.rmtree(node.data)
    node.restore("--yes")
    shop.wake_on("2027-01-30")
    days = {"01-28": 3, "01-29": 7, "01-30": 7}
    wait_until("the days are back", lambda: shop.days("regions__days") == days)
    shop.settle()
    assert_published(shop, "regions", "regions__days")


def test_a_restore_without_the_journal_reports_doubtful_days(node: Lost) -> None:
    shop = CalendarShop(node)
    node.cli("backup", "create", token=node.admin())
    shop.wake_on("2027-01-29")
    node.stop(60)
    shutil.rmtree(node.data)
    steps = node.restore("--yes", "--skip-journal")["next"]
    assert any("days of marts that ended after 2027-01-28" in step for step in steps), steps
    shop.wake_on("2027-01-30")
    assert shop.days("regions__days") == {"01-28": 3, "01-30": 3}


def test_a_crash_leaves_all_of_a_chain_or_none(node: Lost) -> None:
    shop = CalendarShop(node, regions=MARTS["regions"], total=MARTS["total"])
    for n, point in enumerate(("gold.files.written", "gold.commit.after"), 5):
        node.kill()
        node.start(crash_at=point)
        source = node.source / shop.slug / "sales" / f"crash{n}.ndjson"
        source.write_text(f'{{"id": "a", "region": "x", "n": {n}}}\n')
        shop.cli("run", "start", "sales", check=False)
        wait_until("the node crashes", lambda: not node.alive(), 90)
        node.start()
        [(upstream, downstream)] = shop.sql(BOTH)
        assert upstream == downstream
        shop.settle()
        assert shop.sql(BOTH) == [(n + 2, n + 2)]


def test_a_slow_mart_does_not_hold_back_its_chain(node: Lost) -> None:
    length = "CASE WHEN n > 3 THEN 100000 ELSE 1 END"
    numbers = f"(SELECT unnest(range(0, {length})) AS i FROM total)"
    slow = f"SELECT max((a.i + b.i + c.i) % 7) AS n FROM {numbers} a, {numbers} b, {numbers} c"
    shop = CalendarShop(node, regions=MARTS["regions"], total=MARTS["total"], slow=mart(slow))
    for n in (5, 6):
        shop.read(sales(a=("x", n)))
        wait_until("the chain commits", lambda n=n: shop.sql(BOTH) == [(n + 2, n + 2)], 60)
    assert shop.marts()["slow"]["stale"]


def test_marts_are_verified_in_turn(node: Lost) -> None:
    marts = {f"m{n}": mart(BY_REGION, by="region") for n in range(3)}
    shop = CalendarShop(node, **marts, untouched=mart("SELECT id FROM refund"))
    shop.read(sales(**{f"k{i}": (f"r{i}", 1) for i in range(500)}))
    shop.settle()
    shop.read(sales(a=("x", 5)))
    shop.settle()
    keyed = {name for name, of in shop.marts().items() if of["changed_keys"]}
    assert keyed
    verified = []
    for day in ("2027-01-29", "2027-01-30", "2027-01-31", "2027-02-01"):
        shop.wake_on(day)
        verified += scanning_marts(node)
    assert sorted(verified) == sorted(keyed)
    assert shop.sql("SELECT message FROM system.alerts WHERE kind ~ '^mart_'") == []


def test_a_mart_keeps_its_turn_while_its_days_share_files(node: Lost) -> None:
    # One full build uses up the budget of a day.
    pairs = "SELECT region, sum((a.n * 7 + b.n) % 11) AS n FROM sale a JOIN sale b USING (region)"
    slow = mart(f"{pairs} GROUP BY region", by="region")
    shop = CalendarShop(node, first=slow, second=slow)
    shop.read(sales(**{f"k{i}": ("large", i) for i in range(1500)}))
    shop.read(sales(**{f"r{i}": (f"r{i}", i) for i in range(50)}))
    shop.settle()
    for name in "first", "second":
        shop.cli("mart", "rebuild", name)
    shop.read(sales(a=("x", 5)))
    shop.settle()
    verified = []
    for day in ("2027-01-29", "2027-01-30", "2027-01-31"):
        shop.wake_on(day)
        verified.append(scanning_marts(node))
    assert verified == [["first"], ["second"], []]
    assert shop.sql("SELECT message FROM system.alerts WHERE kind ~ '^mart_'") == []


def test_a_reused_plan_follows_the_date_of_a_running_node(node: Lost) -> None:
    days = "current_date::text AS a, 'today'::date::text AS b, now()::date::text AS c"
    shop = CalendarShop(node, dated=mart(f"SELECT DISTINCT {days} FROM sale"))
    node.stop(60)
    node.env |= clock(int(datetime(2027, 1, 28, 23, 59, 20, tzinfo=UTC).timestamp() - time.time()))
    node.start()
    for _ in range(2):
        shop.cli("mart", "rebuild", "dated")
    assert counters(node, "lakewright_mart_plans_reused_total", "stage")["optimized"]
    query = "SELECT as_of_date::text, a, b, c FROM dated"
    assert shop.sql(query) == [("2027-01-28",) * 4]
    wait_until("the day is built", lambda: shop.sql(query)[0][0] == "2027-01-29", 90)
    assert shop.sql(query) == [("2027-01-29",) * 4]
