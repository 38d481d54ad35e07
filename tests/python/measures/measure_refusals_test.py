"""A query that would aggregate a metric wrongly fails, and the error has a query that works."""

from pathlib import Path

import pytest

from measures.shop import Shop

FROM = "FROM metrics.sales"
RATE = "SELECT MEASURE(win_rate)"


def grouped(metric: str, keys: str = "year, buyer") -> str:
    return f"(SELECT year, buyer, MEASURE({metric}) AS x {FROM} GROUP BY {keys}) AS g"


@pytest.mark.parametrize(
    ("query", "reason"),
    [
        (f"SELECT SUM(win_rate) {FROM}", "a ratio"),
        (f"SELECT AVG(buyers) {FROM}", "a distinct count"),
        (f"SELECT year, AVG(closing) {FROM} GROUP BY ROLLUP (year)", "a balance"),
        (f"SELECT AVG(rolling) {FROM}", "a window"),
        (f"SELECT AVG(padded) {FROM}", "not additive"),
        (f"SELECT AVG(total) {FROM}", "AVG cannot"),
        (f"SELECT MAX(total) {FROM}", "MAX cannot"),
        (f"SELECT COUNT(total) {FROM}", "COUNT cannot"),
        (f"SELECT SUM(DISTINCT total) {FROM}", "alone"),
        (f"SELECT SUM(total * 2) {FROM}", "alone"),
        (f"SELECT SUM(total) OVER () {FROM}", "is a metric"),
        (f"SELECT year, win_rate {FROM} LIMIT 5", "is a metric"),
        (f"SELECT year, win_rate, SUM(total) {FROM} GROUP BY 1", "is a metric"),
        (f"SELECT year, win_rate {FROM} GROUP BY 1, 2", "is a metric"),
        (f"SELECT year {FROM} GROUP BY 1 HAVING win_rate > 0", "is a metric"),
        (f"SELECT year {FROM} GROUP BY 1 ORDER BY win_rate", "is a metric"),
        (f"SELECT MEASURE(total) AS total {FROM} HAVING total > 9 ORDER BY total", "is a metric"),
        (f"SELECT * {FROM} ORDER BY total", "is a metric"),
        (f"{RATE} {FROM} WHERE total > 5", "is a metric"),
        (f"SELECT (SELECT total {FROM} LIMIT 1)", "is a metric"),
        (f"SELECT total FROM (SELECT * {FROM} LIMIT 5)", "is a metric"),
        ("SELECT * FROM metrics.win_rate", "is a metric"),
        (f"SELECT stage, year, MEASURE(by_stage) {FROM} GROUP BY 1, 2", "year does not apply"),
        (f"SELECT MEASURE(by_stage) {FROM} WHERE buyer = 'a'", "buyer does not apply"),
        (f"{RATE} {FROM} JOIN party ON id = buyer", "a join; aggregate first"),
        (f"{RATE} {FROM} s JOIN {grouped('total')} ON s.year = g.year", "a join"),
        (f"{RATE}, max(x) {FROM} JOIN {grouped('total')} USING (year, buyer)", "a join"),
        (f"SELECT SUM(x) OVER () FROM {grouped('closing')}", "a balance"),
        (f"SELECT SUM(coalesce(total, 1)) {FROM}", "alone"),
        (f"SELECT SUM(win_rate::numeric) {FROM}", "choose AVG"),
        (f"{RATE} FROM (SELECT DISTINCT year, win_rate {FROM})", "DISTINCT; aggregate first"),
        (f"{RATE} FROM (SELECT * {FROM} LIMIT 5)", "LIMIT; aggregate first"),
        (f"{RATE} FROM (SELECT * {FROM} UNION ALL SELECT * {FROM})", "aggregate first"),
        (f"SELECT AVG(round(100 * x)) FROM {grouped('win_rate')}", "a ratio"),
        (f"SELECT year, SUM(x) FROM {grouped('buyers')} GROUP BY 1", "a distinct count"),
        (f"SELECT buyer, SUM(x) FROM {grouped('closing')} GROUP BY 1", "a balance"),
        (f"SELECT SUM(x) FROM {grouped('mean')} GROUP BY CUBE (year, buyer)", "would merge"),
        (f"SELECT SUM(x) FROM {grouped('mean')} JOIN party ON id = buyer", "would merge"),
        (f"SELECT SUM(x) OVER (PARTITION BY year) FROM {grouped('mean')}", "would merge"),
        (f"SELECT MEASURE(x) FROM {grouped('mean')}", "already been aggregated"),
        (f"SELECT MEASURE(closing) {FROM} WHERE day > '2024-01-01' OR buyer = 'a'", "same periods"),
        (f"SELECT MEASURE(closing) FILTER (WHERE day < '2024-01-01') {FROM}", "not in FILTER"),
        ("SELECT MEASURE(paid_so_far) FROM metrics.payments WHERE paid_at < now()", "use day"),
        (f"{RATE} {FROM} WHERE known_at IN (now(), now() - INTERVAL '0.001 seconds')", "group by"),
    ],
)
def test_refusal_shows_a_working_query(shop: Shop, query: str, reason: str) -> None:
    message, _, suggestion = shop.error(query).partition(". Use: ")
    assert reason in message
    assert "MEASURE(" in suggestion
    assert shop.sql(suggestion)


def test_suggestion_keeps_keys_and_conditions(shop: Shop) -> None:
    query = f"""SELECT date_trunc('month', day), buyer || '!', extract(year FROM day), %s(win_rate)
        {FROM} s WHERE (s.buyer = 'a' OR region IN ('S', 'W')) AND day >= DATE '2024-03-01'
        AND day < now() - INTERVAL '1 day' AND stage NOT LIKE 'o%%' GROUP BY 1, 2, 3"""
    shop.compare(shop.error(query % "SUM").partition(". Use: ")[2], query % "MEASURE")


@pytest.mark.parametrize(
    ("query", "reason"),
    [
        ("SELECT MEASURE(amount) FROM sale", "must be a metric column"),
        (f"SELECT MEASURE(buyer) {FROM}", "must be a metric column"),
        (f"SELECT MEASURE(win_rat) {FROM}", "did you mean win_rate"),
        ("SELECT 1 FROM metrics.sale", "did you mean sales"),
        (f"{RATE} {FROM} WHERE year = 2024", "compared with a number"),
        (f"{RATE} {FROM} WHERE month BETWEEN 1 AND 3", "compared with a number"),
        (f"{RATE} {FROM} GROUP BY year HAVING 2024 <= year", "compared with a number"),
        (f"{RATE} FILTER (WHERE quarter IN (1, 2)) {FROM}", "compared with a number"),
        (f"{RATE} {FROM} WHERE stage != 'closed'", "only definitions can use words"),
        (f"{RATE} {FROM} WHERE known_at < now()", "using = or IN"),
        (f"{RATE} {FROM} WHERE known_at = now() OR buyer = 'a'", "using = or IN"),
        (f"{RATE} {FROM} WHERE known_at = 2026", "requires a timestamp"),
        (f"{RATE} {FROM} WHERE known_at = NULL", "requires a timestamp"),
        (f"{RATE} {FROM} WHERE known_at IN (now(){', now()' * 24})", "at most 24"),
        (f"{RATE} {FROM} GROUP BY known_at HAVING known_at = '2026-01-01'", "WHERE clause"),
    ],
    ids=lambda text: text[-40:],
)
def test_error_names_the_cause(shop: Shop, query: str, reason: str) -> None:
    assert reason in shop.error(query)


def test_explicit_comparisons_are_allowed(shop: Shop) -> None:
    conditions = "stage::text != 'closed' AND extract(year FROM year) = 2024 AND day > month + 3"
    shop.compare(f"{RATE} {FROM} WHERE {conditions}")


def pin_error(shop: Shop, directory: Path, definitions: str) -> str:
    (directory / "entities.yaml").write_text("pack: extra\n")
    (directory / "metrics.yaml").write_text(definitions)
    return shop.node.cli("pack", "load", str(directory), "--pin", check=False).stderr


@pytest.mark.parametrize("argument", ["unnest([1, 2])", "stddev(units)"])
def test_definition_cannot_change_the_rows(shop: Shop, tmp_path: Path, argument: str) -> None:
    metrics = f"metrics: [{{name: x, model: sales, expression: 'SUM({argument})'}}]"
    assert "must have one value per row" in pin_error(shop, tmp_path, metrics)


@pytest.mark.parametrize("kind", ["VIEW", "MATERIALIZED VIEW"])
def test_model_cannot_read_a_view(shop: Shop, tmp_path: Path, kind: str) -> None:
    shop.sql(f"CREATE {kind} saved AS SELECT id FROM party")
    error = pin_error(shop, tmp_path, "models: [{name: x, table: saved}]")
    shop.sql(f"DROP {kind} saved")
    assert "model x: it cannot read view saved" in error
