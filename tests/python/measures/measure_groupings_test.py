"""MEASURE returns the same numbers as hand-written SQL in DuckDB."""

import shutil
from pathlib import Path

import pytest

from measures.shop import FORMULAS, PACK, Shop

ALL = ", ".join(f"MEASURE({name})" for name in FORMULAS)
RATE = "MEASURE(win_rate)"
FROM = "FROM metrics.sales"
RATES = f"(SELECT year, buyer, {RATE} AS r, MEASURE(total) AS t {FROM} GROUP BY 1, 2) AS rates"

QUERIES = {
    "total": f"SELECT {ALL} {FROM}",
    "no_rows": f"SELECT {ALL} {FROM} WHERE buyer = 'nobody'",
    "grains": f"""SELECT day, week, month, quarter, year, fiscal_quarter, fiscal_year, {RATE}
        {FROM} GROUP BY ALL""",
    "rollup": f"""SELECT year, stage, GROUPING(year, stage), {ALL} {FROM}
        GROUP BY ROLLUP (year, stage)""",
    "cube": f"SELECT year, region, stage, {RATE} {FROM} GROUP BY year, CUBE (region, stage)",
    "sets": f"""SELECT upper(buyer), stage, GROUPING(upper(buyer)), {RATE} {FROM}
        GROUP BY GROUPING SETS ((stage), (upper(buyer), stage), (), ())""",
    "empty_rollup": f"SELECT year, MEASURE(deals) {FROM} WHERE buyer = 'x' GROUP BY ROLLUP (year)",
    "two_join_paths": f"SELECT region, seller_region, MEASURE(total) {FROM} GROUP BY 1, 2",
    "having": f"SELECT month {FROM} GROUP BY 1 HAVING {RATE} > 0.6 ORDER BY MEASURE(total) LIMIT 4",
    "alias": f"""SELECT buyer, {RATE} AS win_rate {FROM} GROUP BY 1 HAVING {RATE} > 0
        ORDER BY {RATE}, 1""",
    "alias_of_expression": f"""SELECT buyer, -MEASURE(total) AS total {FROM} GROUP BY 1
        ORDER BY MEASURE(total)""",
    "alias_in_a_table": """SELECT buyer AS b, sum(amount) AS amount FROM sale GROUP BY b
        ORDER BY sum(amount)""",
    "other_sort_key": """SELECT buyer, sum(amount) AS amount FROM sale GROUP BY buyer
        ORDER BY max(amount)""",
    "positions": f"SELECT year, upper(buyer) AS b, {RATE} {FROM} GROUP BY ROLLUP (1, 2)",
    "same_grain": f"SELECT DATE_TRUNC('year', year), buyer, AVG(r) FROM {RATES} GROUP BY 1, 2",
    "key_expression": f"SELECT coalesce(buyer, stage), year::text, {RATE} {FROM} GROUP BY 1, 2",
    "arithmetic": f"SELECT MEASURE(wins) / MEASURE(deals), round(100 * {RATE}, 1) {FROM}",
    "other_aggregates": f"SELECT count(*), count(DISTINCT region), max(day), MEASURE(deals) {FROM}",
    "dimensions_only": f"SELECT DISTINCT region, year {FROM} WHERE stage = 'won'",
    "inside_a_period": f"""SELECT month, {RATE} {FROM} WHERE month >= '2024-01-15'
        AND month <= '2024-07-02' AND quarter != '2024-04-02' OR year = '2023-11-20' GROUP BY 1""",
    "cte": f"""WITH s AS (SELECT *, upper(buyer) AS b {FROM} WHERE region = 'N')
        SELECT b, {RATE} FROM s WHERE year = '2024-01-01' GROUP BY 1
        UNION ALL SELECT 'all', {RATE} FROM s""",
    "subqueries": f"""SELECT buyer, {RATE} - (SELECT {RATE} {FROM}) {FROM}
        WHERE buyer IN (SELECT buyer {FROM} GROUP BY 1 HAVING MEASURE(deals) > 60) GROUP BY 1""",
    "correlated": f"SELECT p.id, (SELECT MEASURE(total) {FROM} WHERE buyer = p.id) FROM party p",
    "exists": f"SELECT {RATE} {FROM} s WHERE EXISTS (SELECT 1 FROM party p WHERE p.id = s.buyer)",
    "join_above": f"SELECT year, id, r FROM {RATES} JOIN party ON id = buyer",
    "window_above": f"""SELECT year, lag({RATE}) OVER (ORDER BY year), sum(MEASURE(total)) OVER ()
        {FROM} GROUP BY 1 ORDER BY 1""",
    "outer_sum": f"SELECT year, sum(t), max(r), avg(plain(r)) FROM {RATES} GROUP BY 1",
    "outer_condition": f"""SELECT sum(CASE WHEN r > 0.6 THEN t END), sum(t) FILTER (WHERE r > 0.6)
        FROM {RATES}""",
    "same_groups": f"SELECT year, buyer, sum(r) FROM {RATES} GROUP BY 1, 2",
    "fixed_key": f"SELECT year, avg(r) FROM {RATES} WHERE buyer = 'a' GROUP BY 1",
    "superset": f"""SELECT DATE_TRUNC('month', day) AS day, stage AS stage, {RATE} AS "Win rate"
        FROM (SELECT * {FROM}) AS virtual_table WHERE day >= DATE '2024-01-01' AND stage IN ('won')
        GROUP BY DATE_TRUNC('month', day), stage ORDER BY "Win rate" DESC, 1 LIMIT 10000""",
    "grafana": f"""SELECT floor(extract(epoch from day)/86400)*86400 AS "time", {RATE} {FROM}
        WHERE day BETWEEN '2024-01-01T00:00:00Z' AND '2024-03-01T00:00:00Z'
        GROUP BY 1 ORDER BY 1""",
}


@pytest.mark.parametrize("name", QUERIES)
def test_query_equals_hand_written_sql(shop: Shop, name: str) -> None:
    shop.compare(QUERIES[name])


def test_query_builders_can_use_sum_and_avg(shop: Shop) -> None:
    shop.compare(
        f"""SELECT year, SUM(total), SUM(tax), SUM(wins), AVG(win_rate) AS "AVG(win_rate)",
            MEASURE(deals) FILTER (WHERE stage = 'won') {FROM} GROUP BY ROLLUP (year)""",
        f"""SELECT year, MEASURE(total), MEASURE(tax), MEASURE(wins), {RATE}, MEASURE(wins)
            {FROM} GROUP BY ROLLUP (year)""",
    )


def test_parameters(shop: Shop) -> None:
    query = f"SELECT year, {RATE} {FROM} WHERE buyer = $1 GROUP BY ROLLUP (year)"
    shop.compare(f"{query} HAVING MEASURE(deals) > $2", "", "a", 20)


def test_views(shop: Shop) -> None:
    shop.node.cli("sql", f"CREATE VIEW north AS SELECT * {FROM} WHERE region = 'N'")
    shop.node.cli("sql", f"CREATE VIEW yearly AS SELECT year, {RATE} AS r FROM north GROUP BY 1")
    shop.compare(
        "SELECT * FROM yearly", f"SELECT year, {RATE} {FROM} WHERE region = 'N' GROUP BY 1"
    )
    assert "would merge groups" in shop.error("SELECT avg(r) FROM yearly")


def test_preview_has_null_metrics(shop: Shop) -> None:
    with shop.connection.cursor() as cursor:
        cursor.execute("SELECT * FROM metrics.books WHERE buyer = 'a' ORDER BY month LIMIT 1")
        [row] = cursor.fetch_arrow_table().to_pylist()
    assert (row["buyer"], str(row["month"]), row["balance"]) == ("a", "2023-11-01", None)
    columns = ", ".join(f'"{name}" AS "{name}"' for name in row)
    assert len(shop.sql(f"SELECT {columns} FROM metrics.books LIMIT 100")) == 100


def test_unused_joins_are_dropped(shop: Shop) -> None:
    assert "party" not in str(shop.sql(f"EXPLAIN SELECT buyer, {RATE} {FROM} GROUP BY 1"))
    assert "party" in str(shop.sql(f"EXPLAIN SELECT region, {RATE} {FROM} GROUP BY 1"))


def test_second_match_fails_the_query(shop: Shop) -> None:
    for clause in ("GROUP BY neighbor", "WHERE neighbor = 'b'"):
        assert "more than one row of party on (region)" in shop.error(
            f"SELECT {RATE} {FROM} {clause}"
        )
    unique = f"SELECT neighbor, {RATE} {FROM} WHERE buyer = 'c' GROUP BY 1"
    shop.compare(unique, unique.replace("neighbor", "buyer"))


def test_known_at(shop: Shop) -> None:
    query = f"SELECT {RATE} {FROM}"
    shop.compare(f"{query} WHERE known_at = '{shop.earlier}'", f"{query} WHERE id < 200")
    both = (
        f"SELECT known_at, MEASURE(running) {FROM} WHERE known_at IN (%s, %s) GROUP BY 1 ORDER BY 1"
    )
    counts = [sale["stage"] != "test" for sale in shop.sales]
    expected = [(shop.earlier, sum(counts[:200])), (shop.later, sum(counts))]
    assert shop.sql(both % (f"'{shop.earlier}'", f"'{shop.later}'")) == expected
    assert shop.sql(both % ("$1", "$2"), shop.earlier, shop.later) == expected
    assert shop.sql(f"{query} WHERE known_at = now()") == shop.sql(query)


@pytest.mark.parametrize(
    ("old", "new", "cause"),
    [
        ("AVG(amount)", "AVG(buyer)", "requires a number"),
        ("AVG(amount)", "AVG(unheard_of(amount))", "unheard_of"),
        ("AVG(amount)", "COUNT(*) WHERE sold_on > 'soon'", "soon"),
        ("time: paid_at", "time: units", "date"),
    ],
)
def test_pin_reports_file_and_line(
    shop: Shop, tmp_path: Path, old: str, new: str, cause: str
) -> None:
    file = shutil.copytree(PACK, tmp_path / "shop") / "metrics.yaml"
    text = file.read_text()
    file.write_text(text.replace(old, new))
    done = shop.node.cli("pack", "load", str(file.parent), "--pin", check=False, as_json=False)
    line = text[: text.index(old)].count("\n") + 1
    assert done.returncode
    assert f"metrics.yaml:{line}" in done.stderr
    assert cause in done.stderr
