"""The SQL that query builders generate gives the same numbers as MEASURE."""

import pytest

from measures.shop import Shop, comparable

FROM = "FROM metrics.sales"
TOP = f"(SELECT buyer AS b, SUM(total) AS x {FROM} GROUP BY 1 ORDER BY 1 NULLS FIRST LIMIT 3) t"
NAMED = "buyer IN ('a', 'b')"
WITH_NULL = f"{NAMED} OR buyer IS NULL"


def numbers(shop: Shop, query: str) -> list[list[object]]:
    rows = shop.sql(query)
    assert rows
    return [[key, *(v and comparable(float(v)) for v in values)] for key, *values in rows]


def test_every_metric_has_an_aggregate(shop: Shop) -> None:
    metrics = shop.sql("""SELECT name, aggregate FROM system.metrics
        WHERE model = 'sales' AND 'month' = ANY (dimensions)""")
    assert {("closing", "sum"), ("buyers", "sum"), ("win_rate", "avg")} < set(metrics)
    query = f"SELECT quarter, %s {FROM} GROUP BY 1 ORDER BY 1"
    built = ", ".join(f"{aggregate}({name})" for name, aggregate in metrics)
    measured = ", ".join(f"MEASURE({name})" for name, _ in metrics)
    assert numbers(shop, query % built) == numbers(shop, query % measured)


def test_conversions_apply_to_the_result(shop: Shop) -> None:
    built = f"""SELECT buyer, sum(deals), sum(cast(deals AS decimal)), sum(coalesce(closing, 0)),
        avg(rate) FROM (SELECT *, win_rate::float8 AS rate {FROM}) s GROUP BY 1 ORDER BY 1"""
    measured = f"""SELECT buyer, MEASURE(deals), count(*), coalesce(MEASURE(closing), 0),
        MEASURE(win_rate) {FROM} GROUP BY 1 ORDER BY 1"""
    assert numbers(shop, built) == numbers(shop, measured)


@pytest.mark.parametrize(
    ("key", "source", "condition"),
    [
        ("buyer", f"{FROM} JOIN {TOP} ON buyer = b", NAMED),
        ("b", f"FROM {TOP} JOIN metrics.sales s ON t.b = s.buyer", NAMED),
        ("buyer", f"{FROM} JOIN {TOP}(buyer, x) USING (buyer)", NAMED),
        ("buyer", f"{FROM} JOIN {TOP} ON buyer IS NOT DISTINCT FROM b", WITH_NULL),
        ("buyer", f"{FROM} JOIN {TOP} ON buyer = b OR (buyer IS NULL AND b IS NULL)", WITH_NULL),
        (
            "buyer",
            f"""FROM (SELECT * {FROM} JOIN {TOP} ON buyer = b
                JOIN (SELECT DISTINCT year AS y {FROM} ORDER BY 1 LIMIT 1) u ON y = year
                WHERE stage = 'won') v""",
            f"{NAMED} AND stage = 'won' AND year = '2023-01-01'",
        ),
    ],
    ids=["equal", "reversed", "using", "not_distinct", "both_null", "two_joins"],
)
def test_top_groups(shop: Shop, key: str, source: str, condition: str) -> None:
    query = "SELECT %s, SUM(total), SUM(rolling), AVG(win_rate) %s GROUP BY 1 ORDER BY 1"
    filtered = query % ("buyer", f"{FROM} WHERE {condition}")
    assert numbers(shop, query % (key, source)) == numbers(shop, filtered)


def test_share_of_a_balance(shop: Shop) -> None:
    query = """SELECT month, buyer,
        MEASURE({0})::float8 / sum(MEASURE({0})) OVER (PARTITION BY month)
        FROM metrics.{1} WHERE month IS NOT NULL GROUP BY 1, 2"""
    shop.compare(query.format("balance", "books"), query.format("total", "sales"))
