"""The outlook on 20 June, with a usage feed that began in June. The figures are model-labelled."""

from collections.abc import Iterator
from typing import Any

import pytest
from feed_deals import Deals, month
from feed_seller import PACK, Seller, serve
from lake import Node

CREDIT = {"transaction_type": "SELLER_REV_SHARE_CREDIT"}


def bill_usage(d: Deals, name: str, amounts: dict[int, int]) -> None:
    for number, amount in amounts.items():
        d.bill(name, number, number + 1, amount, invoice_date=month(number + 1, 3))


def contracts(d: Deals) -> None:
    # These invoices have the billing month as their period.
    d.revise("prepaid", 5, 17, 1200)
    d.bill("prepaid", 5, 6, 1200, on=6)
    d.revise("amended", 1, 13, 1200)
    d.bill("amended", 1, 13, 1200)
    d.revise("amended", 1, 13, 2000, on=5, intent="AMEND", offer_id="offer-more")
    d.bill("amended", 5, 6, 800)
    d.revise("arrears", 1, 13, 1200)
    bill_usage(d, "arrears", dict.fromkeys(range(1, 6), 100))
    d.resell("resold", 1, 9)
    bill_usage(d, "resold", dict.fromkeys(range(1, 6), 70))
    schedule = [{"day": str(month(n)), "amount": "600.00"} for n in (5, 8)]
    d.describe("halves", 5, 17, 1200, termSummary={"agreedEnd": month(17), "instalments": schedule})
    d.bill("halves", 5, 6, 600, on=6)

    d.revise("reissued", 1, 13, 1200)
    for start, on in ((1, 1), (4, 4), (4, 5)):
        d.bill("reissued", start, start + 3, 300, on=on)
    d.bill("reissued", 4, 7, -300, on=5, **CREDIT)
    for name, credit in (("credited", 1200), ("discounted", 200)):
        d.revise(name, -4, 8, 1200)
        d.bill(name, -4, 8, 1200)
        d.bill(name, -4, 8, -credit, on=5, **CREDIT)


def usage(d: Deals) -> None:
    for name in ("corrected", "late", "surging", "cancelled"):
        d.revise(name, 2, None, 0)
        bill_usage(d, name, dict.fromkeys(range(2, 5 if name == "late" else 6), 90))
    d.bill("corrected", 4, 5, -90, on=6, **CREDIT)
    d.bill("corrected", 4, 5, 60, on=6)
    d.revise("cancelled", 2, 6, 0, status="CANCELLED", valid_from=month(6, 6), end_time=month(6, 6))
    d.revise("new", 6, None, 0)
    for name, amount in (("surging", 500), ("cancelled", 7), ("new", 40)):
        d.use(name, 6, amount)
    d.revise("partial", 3, 8, 500, start_time=month(3, 16), end_time=month(8, 16))
    d.bill("partial", 3, 8, 500)
    bill_usage(d, "partial", {3: 10, 4: 124, 5: 31})
    d.revise("seasonal", -10, None, 0)
    bill_usage(d, "seasonal", {-10: 50, -8: 10, -7: 200, 4: 10})


def commitments(d: Deals) -> None:
    terms = [{"commitmentTerm": {"totalAmount": "1200"}}]
    for name, start in (("fed", month(6, 4)), ("unfed", month(5, 16))):
        d.revise(name, 1, 7, 0, end_time=start)
        d.describe(f"{name}-2", start.month, 7, 1200, startTime=start, acceptedTerms=terms)
    d.use("fed", 6, 400, usage_date=month(6, 2))
    d.use("fed-2", 6, 100)
    bill_usage(d, "unfed", {5: 300})
    bill_usage(d, "unfed-2", {5: 90})


def offers(d: Deals) -> None:
    d.bill("unlisted", 1, 13, 1200, offer_id="offer-unlisted")
    d.resell("wholesale", 1, 7)
    d.bill("wholesale", 1, 4, 200)
    d.bill("wholesale", 4, 7, 200)
    for name in ("amended", "more", "resold", "unlisted", "wholesale"):
        offer = {"offer_id": f"offer-{name}", "offer_revision": 1}
        d.add("Offer", month(0), expiration_date=month(6), **offer)
        target = {"offer_target_id": name, "target_type": "BuyerAccounts", "value": "1"}
        d.add("OfferTarget", month(0), **offer | target)


def with_outlook(node: Node) -> Seller:
    seller = Seller(node)
    for pack in ("aws-usage", "aws-partner", "aws-outlook"):
        seller.cli("pack", "load", str(PACK.with_name(pack)), "--pin")
    return seller


@pytest.fixture(scope="module")
def seller(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Seller]:
    for node in serve(tmp_path_factory.mktemp("outlook")):
        seller, deals = with_outlook(node), Deals()
        seller.cli("pack", "set", "aws-outlook", "invoice_lag_days=17")
        for add in (contracts, usage, commitments, offers):
            add(deals)
        deals.deliver(seller)
        for mart in ("cash_forecast", "renewal_risks", "retention_mart", "private_offers"):
            seller.cli("mart", "rebuild", mart)
        yield seller


@pytest.mark.parametrize(
    ("customer", "june_to_october"),
    [
        ("prepaid", [0] * 5),
        ("amended", [0] * 5),
        ("arrears", [0, 100, 100, 100, 100]),
        ("resold", [0, 70, 70, 70, 0]),
        ("halves", [0, 0, 600, 0, 0]),
        ("reissued", [0, 300, 0, 0, 300]),
        ("corrected", [0, 80, 80, 80, 80]),
        ("late", [90] * 5),
        ("surging", [0, 500, 90, 90, 90]),
        ("cancelled", [0, 7, 0, 0, 0]),
        ("new", [0, 40, 0, 0, 0]),
        ("partial", [0, 93, 93, 45, 0]),
    ],
)
def test_expected_billings(seller: Seller, customer: str, june_to_october: list[int]) -> None:
    query = "SELECT month, MEASURE(expected_billings) FROM metrics.forecast"
    by_month = dict(seller.sql(f"{query} WHERE customer_name = '{customer}' GROUP BY 1"))
    assert [by_month.get(month(n)) or 0 for n in range(6, 11)] == june_to_october


@pytest.mark.parametrize(
    ("customer", "number", "now", "year_ago"),
    [
        *((name, 5, 100, 0) for name in ("prepaid", "arrears", "halves")),
        ("amended", 5, 200, 0),
        ("corrected", 4, 60, 0),
        ("late", 5, None, 0),
        ("seasonal", 4, 10, 10),
    ],
)
def test_retention(seller: Seller, customer: str, number: int, now: Any, year_ago: int) -> None:
    assert seller.sql(
        "SELECT pays, recurring_usd, year_ago_usd FROM retention_mart "
        f"WHERE customer_name = '{customer}' AND month = '{month(number)}'"
    ) == [(True, now, year_ago)]


def test_a_partial_month_does_not_hide_falling_usage(seller: Seller) -> None:
    query = "SELECT usage_change::double FROM renewal_risks WHERE customer_name = 'partial'"
    assert seller.sql(query) == [(-0.75,)]


def test_a_credit_memo_offsets_an_overdue_invoice(seller: Seller) -> None:
    both = "customer_name IN ('credited', 'discounted')"
    risks = seller.sql(f"SELECT reasons, overdue_usd FROM renewal_risks WHERE {both} ORDER BY 1")
    assert risks == [("overdue invoices", 1000), (None, None)]
    payouts = f"SELECT certainty, sum(amount) FROM cash_forecast WHERE {both} GROUP BY 1"
    assert seller.sql(payouts) == [("doubtful", 1000)]


def test_a_revision_or_an_invoice_shows_that_an_offer_was_accepted(seller: Seller) -> None:
    assert seller.sql(
        "SELECT offer_status, days_to_accept, offered FROM private_offers ORDER BY offer_id"
    ) == [
        ("accepted", 31, 1200),
        ("accepted", 151, 800),
        ("accepted", 31, None),
        ("accepted", None, None),
        ("accepted", 31, 400),
    ]


def test_usage_before_a_commitment_does_not_lower_its_shortfall(seller: Seller) -> None:
    query = "SELECT customer_name, amount FROM billing_schedule WHERE basis = 'shortfall'"
    assert dict(seller.sql(query)) == {"fed": 1200 - 100, "unfed": 1200 - 90 - 390}


def test_invoices_replace_a_usage_feed_that_has_stopped(seller: Seller) -> None:
    stalled, d = with_outlook(seller.node), Deals()
    d.revise("steady", 1, None, 0)
    bill_usage(d, "steady", dict.fromkeys(range(1, 6), 90))
    for number, amount in ((1, 90), (2, 90), (3, 90), (4, 15)):
        d.use("steady", number, amount)
    d.deliver(stalled)
    stalled.cli("mart", "rebuild", "billing_schedule")
    assert stalled.sql("SELECT used FROM monthly_usage") == [(90,)] * 5
    assert stalled.sql("SELECT amount FROM billing_schedule") == [(90,)] * 12


def test_steady_usage_of_a_new_customer_is_not_growth(seller: Seller) -> None:
    # This extends the usage feed, so it must be the last test.
    d = Deals()
    d.use("seasonal", -10, 50, usage_feed_id="first")
    for number in range(2, 6):
        d.use("surging", number, 90, usage_feed_id=f"earlier{number}")
    seller.ingest({"DailyUsage": d.feeds["DailyUsage"]}, "earlier")
    seller.cli("mart", "rebuild", "segment_features")
    assert seller.sql(
        "SELECT DISTINCT monthly_usd, growth FROM platinum.segment_features "
        "JOIN revenue_mart USING (customer_id) WHERE customer_name = 'surging'"
    ) == [(90, 0)]
