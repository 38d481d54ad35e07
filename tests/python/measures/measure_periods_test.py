"""Balances, windows, offsets and calendars equal a separate subquery for each period."""

from collections import Counter
from datetime import date
from zoneinfo import ZoneInfo

import pytest
from adbc_driver_flightsql import DatabaseOptions, dbapi

from measures.shop import Shop

FROM = "FROM metrics.sales"
BEFORE = "day >= lo - INTERVAL 1 MONTH AND day < hi - INTERVAL 1 MONTH"
OWN = "day >= lo AND day < hi"
# The aggregate and the rows of each metric, for the period from `lo` until before `hi`.
TIMED = {
    "total": ("sum(amount)", OWN),
    "closing": ("sum(amount)", f"day = (SELECT max(day) {FROM} WHERE {OWN})"),
    "opening": ("sum(amount)", f"day = (SELECT min(day) {FROM} WHERE {OWN})"),
    "rolling": ("sum(amount)", "day >= hi - INTERVAL 3 MONTH AND day < hi"),
    "rolling__missing": (
        "count(*)",
        "day >= hi - INTERVAL 3 MONTH AND day < hi AND amount IS NULL",
    ),
    "ytd": ("sum(amount)", "fiscal_year = last_fiscal_year AND day < hi"),
    "running": ("count(*)", "day < hi"),
    "earlier": ("sum(amount)", BEFORE),
    "closing_before": ("sum(amount)", f"day = (SELECT max(day) {FROM} WHERE {BEFORE})"),
    "active": ("count(DISTINCT buyer)", "day >= hi - 7 AND day < hi"),
}
ADDITIVE = list(TIMED)[:-1]
YEAR = "year = '2024-01-01'"


def reference(metrics: list[str], key: str, when: str, rows: str = "true") -> str:
    values = [f"(SELECT {TIMED[m][0]} {FROM} WHERE {TIMED[m][1]} AND {rows})" for m in metrics]
    return f"""SELECT period, {", ".join(values)} FROM (
        SELECT {key} AS period, min(day) AS lo, max(day) + 1 AS hi,
            max(fiscal_year) AS last_fiscal_year FROM calendar WHERE {when} GROUP BY 1)"""


def measures(metrics: list[str]) -> str:
    return ", ".join(f"MEASURE({metric})" for metric in metrics)


@pytest.mark.parametrize(
    ("key", "when", "metrics"),
    [
        ("month", YEAR, ADDITIVE),
        ("quarter", YEAR, list(TIMED)),
        ("fiscal_year", YEAR, ADDITIVE),
        ("date_trunc('month', day)", "day BETWEEN '2024-03-01' AND '2025-06-30'", ADDITIVE),
        ("month", f"month = (SELECT max(month) {FROM})", ADDITIVE),
        ("week", YEAR, ["closing", "opening", "active", "running"]),
        ("day", YEAR, ["closing", "active", "ytd", "running"]),
    ],
)
def test_conditions_on_time_choose_periods(
    shop: Shop, key: str, when: str, metrics: list[str]
) -> None:
    query = f"SELECT {key}, {measures(metrics)} {FROM} WHERE {when} AND region = 'N' GROUP BY 1"
    shop.compare(query, reference(metrics, key, when, "region = 'N'"))


def test_each_grouping_set_has_its_own_periods(shop: Shop) -> None:
    metrics = ["closing", "rolling", "running"]
    regions = {"'N'": "region = 'N'", "'S'": "region = 'S'", "NULL": "region IN ('N', 'S')"}
    sets = [
        f"""SELECT {2 * (region == "NULL") + (key != "quarter")}, {region}, *
            FROM ({reference(metrics, key, YEAR, rows)})"""
        for region, rows in regions.items()
        for key in ("quarter", "NULL::date")
    ]
    query = f"""SELECT GROUPING(region, quarter), region, quarter, {measures(metrics)} {FROM}
        WHERE {YEAR} AND region IN ('N', 'S') GROUP BY CUBE (region, quarter)"""
    shop.compare(query, " UNION ALL ".join(sets))


def test_time_ends_with_the_newest_period(shop: Shop) -> None:
    metrics = ["total", "rolling", "earlier"]
    dated = reference(metrics, "month", "month BETWEEN '2023-11-01' AND '2025-02-01'")
    undated = f"SELECT NULL, sum(amount), NULL, NULL {FROM} WHERE day IS NULL"
    shop.compare(
        f"SELECT month, {measures(metrics)} {FROM} GROUP BY 1", f"{dated} UNION ALL {undated}"
    )
    metrics = ["closing", "opening", "rolling", "ytd", "earlier", "closing_before"]
    whole = reference(metrics, "1", f"day <= (SELECT max(day) {FROM})")
    shop.compare(f"SELECT 1, {measures(metrics)} {FROM}", whole)


@pytest.mark.parametrize("grain", ["month", "quarter", "fiscal_year"])
def test_balance_uses_the_same_step_for_all_groups(shop: Shop, grain: str) -> None:
    steps = f"""SELECT {grain}, max(month) AS step FROM calendar
        WHERE month <= (SELECT max(month) {FROM}) GROUP BY 1"""
    shop.compare(
        f"SELECT {grain}, buyer, stage, MEASURE(balance) FROM metrics.books GROUP BY ALL",
        f"""SELECT {grain}, buyer, stage, sum(amount) FILTER (month = step)
            {FROM} LEFT JOIN ({steps}) USING ({grain}) GROUP BY 1, 2, 3""",
    )


def test_periods_as_parameters(shop: Shop) -> None:
    shop.compare(
        "SELECT MEASURE(trailing_year) FROM metrics.books WHERE month = $1",
        f"SELECT sum(amount) {FROM} WHERE month <= $1 AND month > $1 - INTERVAL 12 MONTH",
        date(2025, 1, 1),
    )


def test_formula_of_different_periods(shop: Shop) -> None:
    parts = reference(["total", "earlier"], "month", YEAR)
    shop.compare(
        f"SELECT month, MEASURE(growth) {FROM} GROUP BY 1 HAVING extract(year FROM month) = 2024",
        f"SELECT month, a / b - 1 FROM ({parts}) AS t(month, a, b)",
    )


def test_running_total_without_time_includes_undated_rows(shop: Shop) -> None:
    query = f"SELECT buyer, MEASURE(%s) {FROM} GROUP BY ROLLUP (buyer)"
    shop.compare(query % "running", query % "deals")


def test_lower_bound_after_the_newest_row(shop: Shop) -> None:
    shop.compare(
        f"SELECT MEASURE(running), MEASURE(rolling) {FROM} WHERE month >= '2025-03-01'",
        f"SELECT count(day), NULL {FROM}",
    )


def test_balance_until_today_does_not_repeat_the_newest_step(shop: Shop) -> None:
    shop.compare(
        """SELECT year, MEASURE(held) FROM metrics.stock
            WHERE year >= '2024-01-01' GROUP BY ROLLUP (year)""",
        """SELECT DATE '2024-01-01', count(*) FROM sale
            WHERE sold_on BETWEEN '2024-12-01' AND '2024-12-31'
            UNION ALL VALUES (DATE '2025-01-01', 0), (NULL, 0)""",
    )


def test_empty_model(shop: Shop) -> None:
    query = "SELECT month, MEASURE(n), MEASURE(last_n) FROM metrics.nothing GROUP BY ROLLUP (month)"
    assert shop.sql(query) == [(None, 0, 0)]


@pytest.mark.parametrize("zone", ["UTC", "Asia/Tokyo", "America/New_York"])
def test_calendar_ignores_the_session_zone(shop: Shop, zone: str) -> None:
    times = [sale["paid_at"].astimezone(ZoneInfo("America/New_York")) for sale in shop.sales]
    address = "grpc://" + shop.node.addresses()["flight"]
    options = {
        DatabaseOptions.AUTHORIZATION_HEADER.value: f"Bearer {shop.node.token}",
        DatabaseOptions.WITH_COOKIE_MIDDLEWARE.value: "true",
    }
    with dbapi.connect(address, db_kwargs=options) as connection, connection.cursor() as cursor:
        cursor.execute(f"SET TIME ZONE '{zone}'")
        cursor.fetchall()
        cursor.execute("SHOW TIME ZONE")
        assert cursor.fetchall() == [(zone,)]
        cursor.execute("SELECT day, count(*) FROM metrics.payments GROUP BY 1")
        assert dict(cursor.fetchall()) == Counter(time.date() for time in times)
        cursor.execute("SELECT day, MEASURE(evenings) FROM metrics.payments GROUP BY 1")
        assert Counter(dict(cursor.fetchall())) == Counter(t.date() for t in times if t.hour >= 18)
