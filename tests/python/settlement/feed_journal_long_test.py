"""The journal of generated seller feeds, with write-offs, resales and several currencies."""

import json
from collections import Counter
from collections.abc import Iterator
from datetime import timedelta

import pytest
from feed_histories import History
from feed_seller import TODAY, Seller, nonzero, serve
from lake import ROOT, Node
from tiers import SEED

HISTORY = History(SEED, 80, TODAY)
RATES = {"EUR": ("1.08", "1.2137", "1.15"), "GBP": ("1.31", "1.2468", "1.27")}
# The accounts that are credited with the columns of settlement_mart.
CREDITED = {
    "fees": "listing_fees",
    "tax_payable": "seller_tax",
    "deducted_tax": "deducted_tax",
    "resale_cost": "resale_cost",
}


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    yield from serve(tmp_path_factory.mktemp("feed-journal"))


@pytest.fixture(scope="module")
def seller(node: Node) -> Seller:
    seller, days = Seller(node), [str(TODAY - timedelta(n)) for n in (1000, 200, 75)]
    rates = {
        currency: [{"from": day, "rate": rate} for day, rate in zip(days, values, strict=True)]
        for currency, values in RATES.items()
    }
    (file := node.dir / "rates.yaml").write_text(json.dumps(rates))
    seller.cli("pack", "load", str(ROOT / "packs" / "aws-partner"), "--rates", str(file), "--pin")
    seller.ingest(HISTORY.feeds)
    for mart in ("settlement_checks", "future_revenue"):
        seller.cli("mart", "rebuild", mart)
    return seller


def test_every_entry_balances(seller: Seller) -> None:
    unbalanced = "sum(amount_usd) <> 0 OR count(amount_usd) <> 2"
    assert seller.sql(f"SELECT entry_id FROM journal GROUP BY 1 HAVING {unbalanced}") == []
    assert seller.sql("SELECT * FROM settlement_checks") == []


def test_the_accounts_equal_the_history(seller: Seller) -> None:
    expected: Counter[tuple[str, str]] = Counter()
    for (*_, currency), totals in HISTORY.totals.items():
        expected["receivables", currency] += totals["awaiting_buyer"]
        expected["aws_clearing", currency] += totals["awaiting_payout"]
        expected["sales", currency] -= totals["invoiced"] + totals["refunded"] + totals["forgiven"]
        for account, column in CREDITED.items():
            expected[account, currency] -= totals[column]
    for (_, currency), cents in HISTORY.bank.items():
        expected["bank", currency] += cents
    sales = "'revenue', 'credits', 'bad_debts', 'deferred_revenue', 'unbilled_revenue'"
    account = f"CASE WHEN account IN ({sales}) THEN 'sales' ELSE account END"
    actual = seller.cents(
        f"SELECT {account}, currency, sum(amount_local) FROM journal GROUP BY 1, 2"
    )
    assert actual == nonzero(expected)


def test_ageing_equals_the_history_at_todays_rates(seller: Seller) -> None:
    items = "FROM open_items WHERE is_current"
    by_age = seller.cents(f"SELECT currency, age, sum(outstanding) {items} GROUP BY 1, 2")
    assert by_age == nonzero(HISTORY.by_age)
    assert (
        seller.sql(f"SELECT * {items} AND abs(outstanding * usd_rate - outstanding_usd) > 0.02")
        == []
    )


def test_contracts_earn_what_was_billed_and_kept(seller: Seller) -> None:
    # The schedule includes the future, in which the remaining instalments are invoiced.
    rows = seller.sql("""
        SELECT agreement_id, coalesce(earned, 0), kept, invoiced, current_committed
        FROM (SELECT agreement_id, sum(invoiced + refunded + forgiven) AS kept,
                     sum(invoiced) AS invoiced
              FROM settlement_mart GROUP BY 1) AS billed
        JOIN contract_versions v USING (agreement_id)
        LEFT JOIN (SELECT contract_id, sum(earned) AS earned
                   FROM revenue_schedule GROUP BY 1) AS scheduled ON contract_id = agreement_id
        WHERE is_first AND source = 'feed'
    """)
    assert any(kept < invoiced for _, _, kept, invoiced, _ in rows)
    for name, earned, kept, invoiced, value in rows:
        assert earned == kept + max(value - invoiced, 0), name


def test_the_metrics_equal_their_accounts(seller: Seller) -> None:
    for metric, accounts, sign, tolerance in [
        ("received) FROM metrics.transfers", "'bank'", 1, 1),
        ("outstanding) FROM metrics.receivables", "'receivables', 'aws_clearing'", 1, 0.05),
        ("deferred_revenue) FROM metrics.recognition", "'deferred_revenue'", -1, 0),
        ("unbilled_revenue) FROM metrics.recognition", "'unbilled_revenue'", 1, 0),
        ("recognized_revenue) FROM metrics.recognition", "'revenue', 'credits'", -1, 0),
        ("bad_debts) FROM metrics.recognition", "'bad_debts'", 1, 0),
    ]:
        [(measured,)] = seller.sql(f"SELECT MEASURE({metric}")
        [(posted,)] = seller.sql(
            f"SELECT sum(amount_usd) FROM journal WHERE account IN ({accounts})"
        )
        assert posted and abs(measured - sign * posted) <= tolerance, metric
