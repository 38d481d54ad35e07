"""Each planted difference in AWS's fees and in the CRM is found, and nothing else."""

import json
from collections.abc import Iterator
from decimal import Decimal
from typing import Any

import pytest
from console_site import Site
from feed_deals import Deals, month
from feed_seller import PACK, Seller, nonzero, serve
from reconciled_sales import Sales
from report_blocks import amount, blocks, dollars
from untidy_outlook_long_test import with_outlook

MARTS = ("fee_checks", "deal_bridge")
DIFFERENCES = "SELECT agreement_id, fee_status, so_far, remaining FROM fee_differences"
FINDINGS = (
    "SELECT record_id, findings, difference FROM deal_reconciliation WHERE match_status = 'differs'"
)


def by_first(seller: Seller, query: str) -> dict[Any, Any]:
    return {key: tuple(rest) if len(rest) > 1 else rest[0] for key, *rest in seller.sql(query)}


def build(seller: Seller) -> None:
    for mart in MARTS:
        seller.cli("mart", "rebuild", mart)


def traced(seller: Seller, cell: str) -> set[str]:
    answer = json.loads(seller.cli("explain", "cell", *f"metrics.{cell}".split()))
    return {source["table"] for source in answer["sources"]}


def upload(seller: Seller, name: str, *lines: str) -> None:
    (file := seller.dir / f"{name}.csv").write_text("\n".join(lines) + "\n")
    seller.cli("load", str(file), "--name", name)


@pytest.fixture(scope="module")
def seller(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Seller]:
    for node in serve(tmp_path_factory.mktemp("reconciliation")):
        seller = with_outlook(node)
        (rates := node.dir / "rates.yaml").write_text("EUR: [{from: 2026-02-01, rate: 1.1}]\n")
        seller.cli("pack", "load", "aws-partner", "--pin", "--rates", str(rates))
        seller.cli("pack", "load", str(PACK.with_name("crm")), "--pin")
        Sales().deliver(seller)
        build(seller)
        yield seller


def test_only_the_planted_fees_differ(seller: Seller) -> None:
    assert by_first(seller, DIFFERENCES) == {
        "tier": ("overcharged", 6000, 6000),
        "resold": ("overcharged", 4000, 8000),
        "kept": ("overcharged", 300, 0),
        "missed-2": ("probably overcharged", 1950, 0),
        "cheap": ("undercharged", -80, 0),
        "euros": ("not checked", None, None),
    }
    totals = "SELECT MEASURE(fee_overcharge), MEASURE(remaining_fee_overcharge)"
    totals += " FROM metrics.fee_differences"
    # The tier of the offer in euros needs a rate from before the first.
    assert seller.sql(totals) == [(None, None)]
    assert seller.sql(f"{totals} WHERE currency = 'USD'") == [(12_250, 14_000)]
    assert sorted(seller.sql("SELECT agreement_id FROM fee_checks")) == [
        ("kept",),
        ("resold",),
        ("tier",),
    ]


def test_each_invoice_has_its_rate_and_the_reason(seller: Seller) -> None:
    query = "SELECT DISTINCT agreement_id, expected_rate * 100, reason FROM listing_fees"
    expected = {
        "small": (3, "private offer in the lowest tier"),
        "million": (2, "private offer from USD 1,000,000"),
        "huge": (1.5, "private offer from USD 10,000,000"),
        "resold": (2.5, "private offer from USD 1,000,000, resold"),
        "listed": (3, "public offer, SaaS"),
        "server": (20, "public offer, server"),
        "plain": (3, "public or private offer"),
        "advice": (2.5, "professional services"),
        "seoul": (4, "private offer in the lowest tier, buyer in KR"),
        "renewed-2": (1.5, "probable renewal of renewed"),
    }
    assert by_first(seller, query).items() >= expected.items()


def test_what_is_unknown_is_not_passed(seller: Seller) -> None:
    query = "SELECT agreement_id, reason FROM listing_fees WHERE fee_status = 'not checked'"
    assert by_first(seller, query) == {
        "hidden": "it is unknown whether the offer is private",
        "old": "no rate covers its date",
        "euros": "the total value lacks an exchange rate",
        "waiting": "the feeds have no fee for it",
        "outside": "it was charged as a renewal, but no earlier contract is known",
    }
    query = "SELECT agreement_id, renewal_saving FROM listing_fees WHERE renewal = 'possible'"
    assert by_first(seller, query) == {"back-2": 600, "again-2": 180}


def test_only_the_planted_deals_differ(seller: Seller) -> None:
    assert by_first(seller, FINDINGS) == {
        "deal-unsigned": ("won without an agreement", 7000),
        "hand": ("accepted without a won deal", -24_000),
        "deal-open": ("accepted without a won deal", -24_000),
        "deal-dearer": ("another amount", 6000),
        "deal-late": ("another month", 0),
        "deal-yen": ("another currency", None),
        "deal-twice": ("one agreement for two deals", 0),
        "deal-twice-2": ("one agreement for two deals", 24_000),
        "deal-stuck": ("won but not launched", 0),
        "deal-gone": ("cancelled but still won", 0),
    }
    expected = {
        "deal-linked": ("matched", "opportunity", 24_000),
        "deal-grown-2": ("matched", "offer", 24_000),
        "deal-resold": ("matched", "offer", 1_200_000),
        "deal-alike": ("suggested", "suggestion", 24_000),
        "deal-direct": ("no match needed", None, None),
        "listed": ("no match needed", None, 2_000_000),
        "again-2": ("no match needed", None, 12_000),
        "hidden": ("not checked", None, 2_000_000),
    }
    query = "SELECT record_id, match_status, matched_by, agreement_amount FROM deal_reconciliation"
    assert by_first(seller, query).items() >= expected.items()


def test_the_bridge_leads_from_won_deals_to_bookings(seller: Seller) -> None:
    sums = "SELECT date_trunc('month', {0})::date, sum(amount_usd) FROM {1} GROUP BY 1"
    booked = by_first(seller, sums.format("booked_on", "booking_ledger"))
    bridged = by_first(seller, sums.format("day", "deal_bridge"))
    assert nonzero(bridged) == booked
    steps = "SELECT step, sum(amount_usd) FROM deal_bridge WHERE to_char(day, 'YYMM') = '2603'"
    assert by_first(seller, f"{steps} GROUP BY 1") == {
        "won": 6 * 24_000 + 30_000 + 26_400 + 7000 + 9000,
        "no agreement": -7000,
        "duplicate": -24_000,
        "other deals": -33_000,
        "timing": 24_000,
        "amount": -6000 - 2400,
        "no deal": 48_000,
        # The cancellation drops three instalments.
        "changes": -9000,
    }


def test_the_pipeline_has_each_open_deal_once(seller: Seller) -> None:
    query = "SELECT co_selling, MEASURE(open_pipeline) FROM metrics.deals GROUP BY 1"
    assert by_first(seller, query) == {"co-sold": 400_100, "not co-sold": 56_000}


def test_a_difference_is_traced_to_its_records(seller: Seller) -> None:
    assert "silver.billing_event" in traced(seller, "listing_fees fee_difference agreement_id=tier")
    assert "silver.crm_deal" in traced(seller, "deal_checks deal_difference record_id=deal-dearer")


def test_the_reports_answer(seller: Seller) -> None:
    shown = seller.cli("report", "show", "reconciliation")
    assert "probably overcharged" in shown and "one agreement for two deals" in shown
    assert "referred" in seller.cli("report", "show", "pipeline")


def test_home_has_the_pipeline_of_whichever_sources_are_connected(seller: Seller) -> None:
    def pipeline(tenant: Seller) -> str:
        return amount(blocks(Site(seller.node).http(tenant.token).get("/").text)["Open pipeline"])

    assert pipeline(seller) == dollars(456_100)
    for pack, stream, mart, expected in (
        ("crm", "salesforce_opportunity", "deal_mart", 56_100),
        ("aws-partner", "opportunity", "stage_visits", 400_177 + 24_000),
    ):
        tenant, deals = Seller(seller.node, PACK.with_name(pack)), Deals()
        deals.feeds.clear()
        deals.api[stream] = Sales().api[stream]
        deals.deliver(tenant)
        tenant.cli("mart", "rebuild", mart)
        assert pipeline(tenant) == dollars(expected)


def test_direct_sales_are_renewed_matched_and_forecast(seller: Seller) -> None:
    # The tests from here on change the tenant.
    account = Sales().numbers["outside"]
    upload(
        seller,
        "direct_contract",
        "contract_id,customer_id,aws_account_id,crm_account_id,start_date,end_date,value,crm_deal_id",
        f"before,outside,{account},,2025-02-01,2026-01-31,50000,",
        "paper,direct,,direct,2026-03-01,2027-02-28,9000,deal-direct",
    )
    columns = "invoice_id,contract_id,invoice_date,due_date,amount"
    upload(seller, "direct_invoice", columns, "d1,paper,2026-03-01,2026-07-20,9000")
    for mart in (*MARTS, "cash_range"):
        seller.cli("mart", "rebuild", mart)
    fee = "SELECT fee_status, renewal FROM listing_fees WHERE agreement_id = 'outside'"
    assert seller.sql(fee) == [("correct", "probable")]
    match = "SELECT match_status, matched_by FROM deal_reconciliation WHERE deal_id = 'deal-direct'"
    assert seller.sql(match) == [("matched", "contract")]
    # Once direct contracts are known, a won deal needs a contract in some channel.
    assert by_first(seller, FINDINGS)["deal-other"] == ("won without an agreement", 24_000)
    cash = "SELECT day, amount FROM cash_forecast WHERE channel = 'direct' AND flow = 'payout'"
    assert seller.sql(cash) == [(month(7, 20), 9000)]
    ranges = by_first(seller, "SELECT month, expected FROM cash_range WHERE channel = 'direct'")
    assert (ranges[month(6)], ranges[month(7)]) == (0, 9000)
    assert "silver.direct_invoice" in traced(seller, "forecast expected_payouts channel=direct")


def test_the_seller_confirms_renewals_and_replaces_rates(seller: Seller) -> None:
    decisions = ("missed-2,false,", "back-2,true,", "outside,true,", "old,,5", "cheap,,2.2")
    upload(seller, "fee_override", "agreement_id,is_renewal,percent", *decisions)
    rates = ("resale,2026-01-01,,1.5", "public_server,2026-01-01,,15")
    upload(seller, "listing_fee_rate", "kind,valid_from,min_value_usd,percent", *rates)
    seller.cli("mart", "rebuild", "fee_checks")
    assert by_first(seller, DIFFERENCES) == {
        "tier": ("overcharged", 6000, 6000),
        "kept": ("overcharged", 300, 0),
        "back-2": ("overcharged", 600, 0),
        "server": ("overcharged", 250, 0),
        "euros": ("not checked", None, None),
    }
    unchecked = "SELECT agreement_id FROM listing_fees WHERE fee_status = 'not checked' ORDER BY 1"
    assert seller.sql(unchecked) == [("euros",), ("hidden",), ("waiting",)]


def test_the_seller_matches_deals_and_accepts_differences(seller: Seller) -> None:
    before = by_first(seller, FINDINGS)
    upload(
        seller,
        "deal_override",
        "record_id,agreement_id,accept,difference",
        "deal-other,hand,,",
        "deal-gone,,Cancelled but still won,",
        "deal-dearer,,another amount,6000",
        "deal-unsigned,,won without an agreement,6500",
    )
    seller.cli("pack", "set", "aws-outlook", "deal_days_tolerance=32")
    seller.cli("mart", "rebuild", "deal_reconciliation")
    assert before.keys() - by_first(seller, FINDINGS).keys() == {
        "hand",
        "deal-other",
        "deal-gone",
        "deal-dearer",
        "deal-late",
    }
    query = "SELECT matched_by, difference FROM deal_reconciliation WHERE deal_id = 'deal-other'"
    assert seller.sql(query) == [("manual", Decimal(0))]
