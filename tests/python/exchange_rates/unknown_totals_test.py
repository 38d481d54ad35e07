"""A total is null, and shown by currency, wherever one of its amounts lacks an exchange rate."""

import json
from collections.abc import Iterator
from decimal import Decimal

import pytest
from console.console_site import Site
from exchange_office import Bank
from lake import Node, wait_until

SPEND = """day,channel,campaign,amount,currency
2026-01-05,web,a,100.00,USD
2026-01-06,web,b,9000.00,EUR
2026-01-07,web,c,40.00,GBP
2026-01-08,print,d,50.00,USD
2026-02-05,web,e,70.00,USD
"""
PACK = {
    "entities.yaml": """
pack: own
rates: {USD: [{from: '2000-01-01', rate: 1}]}
entities:
  - name: Order
    table: purchase
    streams: [purchase]
    key: {path: $.id}
    fields:
      - {name: id, type: int64, from: $.id}
      - {name: price, type: 'decimal(18,2)', from: $.price}
      - {name: code, type: string, from: $.code}
      - {name: price_usd, type: 'decimal(18,2)', first_of: [{field: price, currency: code}]}
""",
    "marts.yaml": """
marts:
  - {name: priced, description: Prices, sql: priced.sql}
  - {name: copied, description: Prices with their sources, sql: copied.sql}
  - {name: bare, description: Prices alone, sql: bare.sql}
""",
    "copied.sql": "SELECT id, price AS local, code, price_usd AS usd FROM purchase",
    "bare.sql": "WITH c AS (SELECT * FROM copied) SELECT id, 2 * usd AS twice FROM c",
    "priced.sql": """SELECT id, price, code AS currency, round(p.price * r.rate, 2) AS usd
        FROM purchase p
        LEFT JOIN system.rates r ON r.currency = code AND valid_to > current_date""",
    "metrics.yaml": """
models:
  - {name: purchases, table: purchase, dimensions: [id]}
  - {name: prices, table: priced, dimensions: [id]}
  - {name: copies, table: copied, dimensions: [id]}
  - {name: bare, table: bare, dimensions: [id]}
  - {name: channels, table: marketing_mart, dimensions: [channel]}
metrics:
  - {name: paid, model: purchases, expression: SUM(price_usd)}
  - {name: mean_paid, model: purchases, expression: AVG(price_usd)}
  - {name: large, model: purchases, expression: COUNT(*) WHERE price_usd > 5}
  - {name: listed, model: prices, expression: SUM(usd)}
  - {name: assumed, model: prices, expression: "SUM(coalesce(usd, price))"}
  - {name: copy_total, model: copies, expression: SUM(usd)}
  - {name: bare_total, model: bare, expression: SUM(twice)}
  - {name: doubled, model: channels, expression: SUM(2 * spend_usd)}
  - {name: spend_to_date, model: marketing, expression: spend, window: all}
  - {name: earlier_spend, model: marketing, expression: spend, ago: 1 month}
  - {name: net_value, model: marketing, expression: "new_customer_value - COALESCE(spend, 0)"}
""",
    "reports/spend.yaml": """
title: Spend
blocks:
  - {title: Total, show: figure, metrics: [marketing.spend]}
  - {title: Months, show: bars, metrics: [marketing.spend], by: [month]}
""",
}
PARTS = "$220.00 + 9,000.00 EUR + 40.00 GBP"
JANUARY_PARTS = "$150.00 + 9,000.00 EUR + 40.00 GBP"


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    bank = Bank()
    bank.days = {
        "2025-12-31": {"USD": "1.2", "GBP": "0.8"},
        "2026-01-30": {"USD": "1.2", "GBP": "0.8"},
    }
    with Node(tmp_path_factory.mktemp("totals"), [bank.setting]) as node:
        node.token = Site(node).tenant("acme")
        node.cli("pack", "load", "crm", "--pin")
        (node.dir / "own/reports").mkdir(parents=True)
        for name, text in PACK.items():
            (node.dir / "own" / name).write_text(text)
        node.cli("pack", "load", str(node.dir / "own"), "--pin")
        purchases = "id,price,code\n1,10,USD\n2,20,EUR\n3,,EUR\n"
        for table, text in {"marketing_spend": SPEND, "purchase": purchases}.items():
            (node.source / f"{table}.csv").write_text(text)
            node.cli("load", str(node.source / f"{table}.csv"), "--name", table)
        node.cli("mart", "rebuild", "marketing_mart")
        yield node
    bank.shutdown()


def test_only_the_groups_with_such_an_amount_are_null(node: Node) -> None:
    assert node.sql(
        "SELECT month::text, channel, MEASURE(spend), MEASURE(spend__lacks_rate) "
        "FROM metrics.marketing GROUP BY ROLLUP (1, 2) ORDER BY 1, 2"
    ) == [
        ("2026-01-01", "print", 50, None),
        ("2026-01-01", "web", None, "GBP"),
        ("2026-01-01", None, None, "GBP"),
        ("2026-02-01", "web", 70, None),
        ("2026-02-01", None, 70, None),
        (None, None, None, "GBP"),
    ]
    mart = "SELECT channel, spend_usd FROM marketing_mart ORDER BY month, channel"
    assert node.sql(mart) == [("print", 50), ("web", None), ("web", 70)]
    node.cli("sql", "CREATE TABLE kept AS SELECT MEASURE(spend) AS spend FROM metrics.marketing")
    assert node.sql("SELECT spend FROM kept") == [(None,)]


def test_derived_metrics_follow_the_rows_that_they_read(node: Node) -> None:
    assert node.sql(
        "SELECT channel, MEASURE(spend), MEASURE(spend_to_date), MEASURE(earlier_spend), "
        "MEASURE(net_value) FROM metrics.marketing WHERE month = '2026-02-01' GROUP BY 1 ORDER BY 1"
    ) == [("print", None, 50, 50, 0), ("web", 70, None, None, -70)]
    assert node.sql("SELECT MEASURE(net_value), MEASURE(roi) FROM metrics.marketing") == [
        (None, None)
    ]
    doubled = "SELECT channel, MEASURE(doubled) FROM metrics.channels GROUP BY 1 ORDER BY 1"
    assert node.sql(doubled) == [("print", 100), ("web", None)]


def test_an_outer_aggregate_skips_no_unknown_total(node: Node) -> None:
    for query in (
        "SELECT sum(2 * s) FROM (SELECT MEASURE(spend) s FROM metrics.marketing {} GROUP BY month)",
        "SELECT sum(2 * MEASURE(spend)) OVER () FROM metrics.marketing {} GROUP BY month",
    ):
        assert "would omit the groups" in node.cli("sql", query.format(""), check=False).stderr
        assert node.sql(query.format("WHERE channel = 'print'")) == [(100,)]
    earlier = "SELECT lag(MEASURE(spend)) OVER (ORDER BY month) FROM metrics.marketing"
    assert node.sql(f"{earlier} GROUP BY month") == [(None,), (None,)]


def test_a_converted_column_needs_no_declaration(node: Node) -> None:
    query = "SELECT MEASURE(paid), MEASURE(mean_paid), MEASURE(large) FROM metrics.purchases"
    assert node.sql(query) == [(None, None, None)]
    assert node.sql(f"{query} WHERE id <> 2") == [(10, 10, 1)]
    node.cli("mart", "rebuild", "priced")
    query = "SELECT MEASURE(listed), MEASURE(assumed) FROM metrics.prices"
    assert node.sql(query) == [(None, 30)]
    assert node.sql(f"{query} WHERE id <> 2") == [(10, 10)]


def test_a_converted_amount_is_traced_through_marts(node: Node) -> None:
    node.cli("mart", "rebuild", "bare")
    query = "SELECT MEASURE(copy_total), MEASURE(copy_total__lacks_rate) FROM metrics.copies"
    assert node.sql(query) == [(None, "EUR")]
    assert node.sql(f"{query} WHERE id <> 2") == [(10, None)]
    query = "SELECT MEASURE(bare_total), MEASURE(bare_total__lacks_rate) FROM metrics.bare"
    assert node.sql(query) == [(None, "EUR")]
    assert node.sql(f"{query} WHERE id = 1") == [(20, None)]


def test_answers_and_reports_show_the_parts(node: Node) -> None:
    notice = node.cli("metric", "query", "spend", as_json=False).stderr
    assert f"unknown without an exchange rate for EUR and GBP; its parts are {PARTS}" in notice
    [report] = [
        listed["id"] for listed in node.json("report", "list") if listed["title"] == "Spend"
    ]
    table = node.cli("report", "show", report, as_json=False).stdout
    page = Site(node).http(node.token).get(f"/reports/{report}").text
    for text in (table, page):
        assert PARTS in text and JANUARY_PARTS in text and "$70.00" in text
    months = json.loads(node.cli("report", "show", report).stdout)["blocks"][1]
    assert months["rows"][0] == ["2026-01-01", None]
    unconverted = {"EUR": "9000.00", "GBP": "40.00"}
    assert months["parts"] == [
        {"row": 0, "column": "spend", "converted": "150.00", "unconverted": unconverted}
    ]


def test_an_unknown_total_is_not_compared_as_zero(node: Node) -> None:
    periods = ("--from", "2026-01", "--to", "2026-02")
    refused = node.cli("metric", "compare", "spend", *periods, check=False)
    assert refused.returncode and "exchange rate for EUR and GBP" in refused.stderr


def test_a_month_is_closed_only_with_its_rates(node: Node) -> None:
    """This adds the rates, so it comes last."""
    node.cli("metric", "close", "2026-02", "--metric", "spend")
    refused = node.cli("metric", "close", "2026-01", check=False)
    assert refused.returncode and "`lakewright pack rates --follow EUR,GBP`" in refused.stderr
    assert [closing["month"] for closing in node.json("metric", "closed")] == ["2026-02"]
    rates = node.json("pack", "rates", "--follow", "EUR,GBP")
    assert {(rate["pack"], rate["currency"]) for rate in rates} == {
        (pack, currency) for pack in ("crm", "own") for currency in ("EUR", "GBP")
    }
    node.cli("metric", "close", "2026-01")
    node.cli("mart", "rebuild", "marketing_mart")
    total = 220 + 9000 * Decimal("1.2") + 40 * Decimal("1.5")
    assert node.sql("SELECT MEASURE(spend) FROM metrics.marketing") == [(total,)]
    # The purchase without a price does not make the total unknown.
    bare = "SELECT MEASURE(bare_total) FROM metrics.bare"
    wait_until("the purchases are converted", lambda: node.sql(bare) == [(68,)], 120)
