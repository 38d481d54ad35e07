"""Marts that were built on two days."""

from collections.abc import Iterator

import pytest
from dbt_projects.project import Database
from lake import Node, clock, until_noon
from shop import BY_REGION, Shop, mart, sales

# The sale is 1 on the first day. On the second, there are sales of 2 and 4.
READERS = {
    "copied": ("SELECT * FROM plain", [2, 4]),
    "summed": ("SELECT sum(n) AS n FROM every", [6]),
    "least": ("SELECT min(n) AS n FROM plain", [2]),
    "dated": ("SELECT sum(n) AS n FROM plain GROUP BY as_of_date", [6]),
    "least_ever": ("SELECT min(n) AS n FROM plain__days", [1]),
    "by_day": ("SELECT sum(n) AS n FROM plain__days GROUP BY as_of_date", [1, 6]),
    "growth": ("SELECT n - (SELECT min(n) FROM plain__days) AS n FROM plain", [1, 3]),
}
# Each of these has both days.
VIEWS = """
CREATE TABLE goal AS SELECT 10 AS n;
CREATE MATERIALIZED VIEW grown AS SELECT sum(n) AS n FROM sale;
CREATE MATERIALIZED VIEW doubled AS SELECT 2 * n AS n FROM grown;
CREATE MATERIALIZED VIEW fixed AS SELECT sum(n) AS n, count(*) AS sales FROM sale;
CREATE MATERIALIZED VIEW spare AS SELECT sum(n) AS n FROM sale;
CREATE MATERIALIZED VIEW aimed AS SELECT n FROM goal
"""


@pytest.fixture(scope="module")
def shop(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Shop]:
    node, noon = Node(tmp_path_factory.mktemp("days")), until_noon()
    node.env = clock(noon)
    with node:
        shop = Shop(
            node,
            newest=mart(BY_REGION, grain=["region"]),
            every=mart(BY_REGION, grain=["region"], days="all"),
            ones=mart("SELECT id FROM sale WHERE n = 1"),
            refunds=mart("SELECT id FROM refund"),
            plain=mart("SELECT id, n FROM sale", days=None),
            plain_ones=mart("SELECT id FROM sale WHERE n = 1", days=None),
            **{name: mart(sql) for name, (sql, _) in READERS.items()},
            keyed=mart("SELECT region, n FROM every", grain=["region"], by="region"),
        )
        shop.read(sales(a=("x", 1)))
        shop.read([{"id": "a"}], "refunds")
        shop.pin("pack: changing", {"changing": mart("SELECT sum(n) AS n FROM sale", days=None)})
        Database(node.postgres(shop.token)).sql(VIEWS)
        shop.settle()
        node.stop(60)
        node.env = clock(noon + 86_400)
        node.start()
        shop.read(sales(a=("x", 2), b=("y", 4)))
        shop.settle()
        yield shop


@pytest.mark.parametrize("name", READERS)
def test_a_mart_reads_the_latest_build_unless_it_names_the_days(shop: Shop, name: str) -> None:
    assert [n for (n,) in shop.sql(f"SELECT n FROM {name} ORDER BY n")] == READERS[name][1]


@pytest.mark.parametrize("name", ["newest", "every", "plain", "keyed"])
def test_a_name_means_the_latest_build_and_another_its_days(shop: Shop, name: str) -> None:
    assert shop.sql(f"SELECT sum(n) FROM {name}") == [(6,)]
    days = f"SELECT sum(n) FROM {name}__days GROUP BY as_of_date ORDER BY as_of_date"
    assert shop.sql(days) == [(1,), (6,)]
    assert shop.passport(f"SELECT * FROM {name}")["tables"][0]["rows"] == 2
    listed = f"SELECT count(*) FROM information_schema.tables WHERE table_name = '{name}__days'"
    assert shop.sql(listed) == [(1,)]


@pytest.mark.parametrize("name", ["ones", "plain_ones"])
def test_an_empty_build_does_not_show_the_day_before(shop: Shop, name: str) -> None:
    assert shop.sql(f"SELECT id FROM {name}") == []
    assert shop.sql(f"SELECT id FROM {name}__days") == [("a",)]


def test_views_and_metrics_read_the_latest_build(shop: Shop) -> None:
    shop.cli("sql", "CREATE VIEW amounts AS SELECT n FROM plain")
    shop.cli("sql", "CREATE MATERIALIZED VIEW stored AS SELECT n FROM amounts")
    assert shop.sql("SELECT sum(n) FROM amounts") == shop.sql("SELECT sum(n) FROM stored") == [(6,)]
    metrics = """
models: [{name: m, table: plain}, {name: d, table: plain__days, time: as_of_date}]
metrics:
  - {name: units, model: m, expression: SUM(n)}
  - {name: opening, model: d, expression: SUM(n), at: first}"""
    shop.pin("pack: measured", {}, metrics)
    [(now,)] = shop.sql("SELECT now()")
    for condition in ("true", f"known_at = '{now}'"):
        assert shop.sql(f"SELECT MEASURE(units) FROM metrics.m WHERE {condition}") == [(6,)]
        assert shop.sql(f"SELECT MEASURE(opening) FROM metrics.d WHERE {condition}") == [(1,)]


def test_a_mart_keeps_its_days_when_it_gains_a_column_or_a_key(shop: Shop) -> None:
    wider = mart("SELECT count(*) AS sales, sum(n) AS n FROM sale", days=None, by="sales")
    shop.pin("pack: changing", {"changing": wider})
    shop.cli("mart", "rebuild", "changing")
    assert shop.sql("SELECT n, sales FROM changing__days ORDER BY n") == [(1, None), (6, 2)]
    assert shop.marts()["changing"]["days"] == "all"


def test_a_view_and_its_reader_keep_their_days_when_it_gains_a_column(shop: Shop) -> None:
    query = "SELECT count(*) AS sales, sum(n) AS n FROM sale"
    shop.cli("sql", f"CREATE OR REPLACE MATERIALIZED VIEW grown AS {query}")
    assert shop.sql("SELECT * FROM grown") == [(2, 6)]
    assert shop.sql("SELECT n, sales FROM grown__days ORDER BY n") == [(1, None), (6, 2)]
    assert shop.sql("SELECT n FROM doubled__days ORDER BY n") == [(2,), (12,)]


def test_a_view_keeps_its_days_when_its_table_changes_columns(shop: Shop) -> None:
    database = Database(shop.node.postgres(shop.token))
    database.sql("ALTER TABLE goal ADD COLUMN note text")
    database.sql("ALTER TABLE goal DROP COLUMN note")
    assert shop.sql("SELECT n FROM aimed__days") == [(10,), (10,)]


@pytest.mark.parametrize(
    "statement",
    [
        "CREATE OR REPLACE MATERIALIZED VIEW fixed AS SELECT sum(n) AS n FROM sale",
        "CREATE OR REPLACE MATERIALIZED VIEW fixed AS SELECT true AS n, 1::bigint AS sales",
        "CREATE OR REPLACE VIEW fixed AS SELECT sum(n) AS n, count(*) AS sales FROM sale",
    ],
)
def test_a_change_that_would_delete_days_is_refused(shop: Shop, statement: str) -> None:
    assert "earlier days in fixed__days" in shop.error("sql", statement)
    assert "earlier days in fixed__days" in Database(shop.node.postgres(shop.token)).error(
        statement
    )
    assert shop.sql("SELECT n, sales FROM fixed__days ORDER BY n") == [(1, 1), (6, 2)]


def test_a_view_with_days_is_not_renamed_but_can_be_dropped(shop: Shop) -> None:
    database = Database(shop.node.postgres(shop.token))
    assert "earlier days" in database.error("ALTER MATERIALIZED VIEW spare RENAME TO other")
    database.sql("DROP MATERIALIZED VIEW spare; CREATE MATERIALIZED VIEW spare AS SELECT 'a' AS s")
    assert shop.sql("SELECT s FROM spare__days") == [("a",)]


@pytest.mark.parametrize("table", ["gold.newest", "gold.every"])
def test_explain_describes_the_build_of_the_given_day(shop: Shop, table: str) -> None:
    [(day,)] = shop.sql(f"SELECT min(as_of_date) FROM {table}__days")
    explained = shop.json("explain", "cell", table, "n", "region=x", "--date", str(day))
    assert (explained["value"], explained["mart"]["as_of_date"], explained["mart"]["rows"]) == (
        1,
        str(day),
        1,
    )
    [source] = explained["sources"]
    assert source["origin"]["payload"]["n"] == (2 if explained.get("contributing_now") else 1)


def test_lineage_reaches_the_source_on_a_day_without_records(shop: Shop) -> None:
    assert "source refunds" in shop.cli("lineage", "walk", "gold.refunds").stdout
