"""Direct sales with all packs: ageing, forecasts, other ways of loading, and keyed refreshes."""

from collections import Counter
from collections.abc import Iterator
from datetime import timedelta
from typing import Any

import pytest
from direct_sales import as_csv, generate, tables
from journal_rules import RECEIVABLES, unbalanced_entries
from lake import ROOT, Node, wait_until
from revenue_seller import TODAY, Seller, serve
from tiers import SEED

SALES = generate(400, SEED + 1, TODAY)
KEYED = (
    "invoice_events",
    "revenue_schedule",
    "revenue_postings",
    "journal_lines",
    "journal",
    "roll_forwards",
    "recognition_mart",
    "open_items",
)


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    yield from serve(tmp_path_factory.mktemp("channels"))


@pytest.fixture(scope="module", autouse=True)
def seller(node: Node) -> Seller:
    seller = Seller(node)
    for pack in ("aws-feeds", "aws-outlook"):
        node.cli("pack", "load", str(ROOT / "packs" / pack), "--pin", timeout=600)
    for table, rows in tables(SALES).items():
        seller.load(table, as_csv(rows))
    settle(node)
    return seller


def settle(node: Node) -> None:
    def is_fresh() -> bool:
        return not any(mart["stale"] for mart in node.json("mart", "list"))

    wait_until("the marts are built", is_fresh, 600)


def test_receivables_equal_the_journal(node: Node) -> None:
    [(_, (_, *accounts))] = RECEIVABLES.items()
    listed = ", ".join(f"'{account}'" for account in accounts)
    lines = f"SELECT channel, sum(amount_usd) FROM journal WHERE account IN ({listed}) GROUP BY 1"
    expected = pytest.approx({channel: float(usd) for channel, usd in node.sql(lines)}, abs=0.05)
    for metric in (
        "outstanding) FROM metrics.receivables",
        "receivable_balance) FROM metrics.receivable_history",
    ):
        rows = node.sql(f"SELECT channel, MEASURE({metric} GROUP BY 1")
        assert {channel: float(usd) for channel, usd in rows} == expected


def test_only_unpaid_invoices_are_overdue(node: Node) -> None:
    rows = node.sql(
        "SELECT agreement_id, 100 * sum(awaiting_buyer) FROM open_items "
        "WHERE is_current AND days_overdue > 0 GROUP BY 1"
    )
    expected: Counter[str] = Counter()
    for sale in SALES:
        corrected = {d.corrects for d in sale.documents if d.cents == -sale.documents[0].cents}
        for invoice in (d for d in sale.documents if d.cents > 0 and d.number not in corrected):
            is_unpaid = invoice.paid_on is None or invoice.paid_on > TODAY
            if is_unpaid and invoice.day + timedelta(30) < TODAY:
                expected[sale.contract_id] += invoice.cents + invoice.tax
    credited = {sale.contract_id for sale in SALES if sale.fate in ("credited", "refunded")}
    assert {name: cents for name, cents in rows if name not in credited} == {
        name: cents for name, cents in expected.items() if name not in credited
    }


def test_the_outlook_splits_by_channel(node: Node) -> None:
    for query in (
        "SELECT DISTINCT channel FROM billing_schedule",
        "SELECT DISTINCT channel FROM cash_forecast WHERE flow = 'payout'",
        "SELECT DISTINCT channel FROM renewal_risks",
        "SELECT channel FROM metrics.retention GROUP BY 1 HAVING MEASURE(net_mrr_retention) > 0",
    ):
        assert set(node.sql(query)) == {("azure",), ("direct",)}, query
    # The remaining instalments are inferred from the invoices so far.
    scheduled = dict(
        node.sql("SELECT agreement_id, 100 * sum(amount) FROM billing_schedule GROUP BY 1")
    )
    running = [s for s in SALES if s.fate == "paid" and TODAY < s.end < TODAY + timedelta(300)]
    assert any(sale.cents > sale.billed(TODAY) for sale in running)
    for sale in running:
        assert scheduled.get(sale.contract_id, 0) == sale.cents - sale.billed(TODAY), sale


def test_a_prepaid_monthly_fee_is_not_forecast_again(node: Node, seller: Seller) -> None:
    seller.load(
        "direct_contract",
        "contract_id,customer_id,start_date,monthly_fee",
        "fee,fee,2026-01-01,100",
    )
    seller.load(
        "direct_invoice",
        "invoice_id,contract_id,invoice_date,amount,service_start,service_end",
        "fee-1,fee,2026-01-01,1200,2026-01-01,2026-12-31",
    )
    settle(node)
    first = "SELECT min(day)::text FROM billing_schedule WHERE agreement_id = 'fee'"
    assert node.sql(first) == [("2027-01-03",)]


def test_one_change_refreshes_one_contract(node: Node, seller: Seller) -> None:
    def contents() -> list[list[tuple[Any, ...]]]:
        return [sorted(node.sql(f"SELECT * FROM gold.{mart}"), key=str) for mart in KEYED]

    sale = next(sale for sale in SALES if sale.fate == "unpaid" and sale.currency == "EUR")
    memo = {"invoice_id": "late", "invoice_date": TODAY - timedelta(40), "amount": -50}
    before = contents()
    seller.ingest(
        "direct_invoice",
        [memo | {"invoice_date": str(memo["invoice_date"]), "corrects": sale.documents[0].number}],
        "erp",
    )
    wait_until(
        "the credit is posted",
        lambda: node.sql("SELECT 1 FROM open_items WHERE invoice_id = 'late'"),
        300,
    )
    settle(node)
    listed = ", ".join(f"'{mart}'" for mart in KEYED)
    builds = node.sql(
        "SELECT mart, refresh, changed_keys, full_reason FROM system.mart_builds "
        f"WHERE mart IN ({listed}) AND as_of_date = current_date"
    )
    assert [build for build in builds if build[1] != "incremental" or build[2] > 2] == []
    refreshed = contents()
    assert all(old != new for old, new in zip(before, refreshed, strict=True))
    for mart in KEYED:
        node.cli("mart", "rebuild", mart, timeout=600)
    assert contents() == refreshed
    assert unbalanced_entries(node) == []
