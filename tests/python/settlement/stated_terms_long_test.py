"""The outlook on 20 June follows the terms that AWS states. AWS pays this seller on the 7th."""

from collections.abc import Iterator
from datetime import date, timedelta
from typing import Any

import pytest
from feed_deals import Deals, month
from feed_histories import Row
from feed_seller import TODAY, Seller, serve, start_on
from untidy_outlook_long_test import with_outlook

RENEWS = {"endTimeBehavior": {"type": "RENEW"}}
EXPIRES = {"endTimeBehavior": {"type": "EXPIRE", "reasonCode": "NO_RENEWAL_TERM"}}
OPTED_OUT = {"endTimeBehavior": {"type": "EXPIRE", "reasonCode": "ACCEPTOR_RENEW_OPTED_OUT"}}


def scheduled(d: Deals, name: str, days: list[date], amount: int, **more: Any) -> None:
    """Describes an agreement that ends in July 2027."""
    instalments = [{"day": str(day), "amount": str(amount)} for day in days]
    summary = {"agreedEnd": month(19), "instalments": instalments}
    start = (days[0].year - 2026) * 12 + days[0].month
    more = {"acceptanceTime": month(min(start, 6)), "termSummary": summary} | more
    d.describe(name, start, 19, amount * len(days), on=min(start, 6), **more)


def invoice(d: Deals, name: str, number: int, amount: int) -> Row:
    due = month(number) + timedelta(30)
    return d.bill(name, number, number + 1, amount, payment_due_date=due)


def payments(d: Deals) -> None:
    for name in ("punctual", "silent", "disputing"):
        scheduled(d, name, [month(n) for n in range(-2, 19)], 100)
        for number in range(-2, 7):
            charge = invoice(d, name, number, 100)
            if name != "silent" and (name, number) != ("disputing", -1) and number < 6:
                d.settle(charge, charge["payment_due_date"], month(number + 1, 7))
    scheduled(d, "collected", [month(5)], 700)
    d.settle(invoice(d, "collected", 5, 700), month(6, 11))
    scheduled(d, "behind", [month(3), month(4), month(8)], 300)
    d.settle(invoice(d, "behind", 3, 300), month(3, 31), month(4, 7))
    invoice(d, "behind", 4, 300)
    for name, due in (("unproven", month(5, 20)), ("slow", month(5, 21))):
        scheduled(d, name, [month(4), month(8)], 300)
        d.bill(name, 4, 5, 300, payment_due_date=due)
    scheduled(d, "tardy", [month(5, 16), month(8)], 100)
    d.bill("tardy", 5, 6, 100, invoice_date=month(5, 16), payment_due_date=month(6, 15))
    terms = [{"netPaymentTerm": {"paymentDuePeriod": "P120D"}}]
    scheduled(d, "patient", [month(7, 6)], 2000, acceptedTerms=terms)


def renewing(d: Deals, name: str, start: int, end: int, behavior: Row = RENEWS, **term: Any) -> Row:
    d.describe(name, start, end, 1200, acceptedTerms=[{"renewalTerm": term}], **behavior)
    return d.api["marketplace_agreement"][-1]


def renewals(d: Deals) -> None:
    fixed = {"fixedPercentage": {"value": "10.00"}}
    renewing(d, "fixed", -2, 10, priceIncrease=fixed)
    limits = {"minValue": "1", "maxValue": "9", "defaultValue": "2.5"}
    renewing(d, "ranged", -2, 10, priceIncrease={"percentageRange": limits})
    renewing(d, "limited", 5, 8, priceIncrease=fixed, maxRenewals=2)
    d.describe("repeated", 2, 5, 1200, status="RENEWED")
    renewing(d, "repeated-2", 5, 8, maxRenewals=3)["initialAgreementId"] = "repeated"
    renewing(d, "divided", -1, 11, priceIncrease=fixed)["termSummary"]["renewalSchedule"] = [
        {"chargeDateOffset": "P0M", "chargePercentage": "25"},
        {"chargeDateOffset": "P3M", "chargePercentage": "75", "dayOfMonth": 31},
    ]
    renewing(d, "daily", -1, 11)["termSummary"]["renewalSchedule"] = [
        {"chargeDateOffset": "P45D", "chargePercentage": "100"}
    ]

    renewing(d, "early", -1, 11, OPTED_OUT, lockoutPeriod="P60D")
    renewing(d, "distant", -1, 11, OPTED_OUT)
    renewing(d, "locked", -5, 7, OPTED_OUT, lockoutPeriod="P30D")
    for name, start in (("ending", -5), ("courted", -5), ("courted-2", -4)):
        d.describe(name, start, start + 12, 1200, **EXPIRES)
    offer(d, "renewal", "courted", month(6), month(7), target="courted")
    for name, end, status in (
        ("lapsed", month(6, 13), "EXPIRED"),
        ("last", month(5, 21), "EXPIRED"),
        ("gone", month(5, 20), "EXPIRED"),
        ("saved", month(6, 13), "EXPIRED"),
        ("cancelled", month(6, 13), "CANCELLED"),
    ):
        term = {"startTime": end.replace(year=2025), "endTime": end, "lastUpdateTime": end}
        d.describe(name, -7, 6, 1200, status=status, termSummary={"agreedEnd": end}, **term)
    d.describe("saved-2", 7, 19, 1200, on=6, acceptanceTime=month(6, 18))


def offer(
    d: Deals,
    name: str,
    buyer: str,
    released: date,
    expires: date,
    *cards: list[int],
    target: Any = None,
) -> None:
    rates = [
        {"Selector": {"Value": f"P{years}Y"}, "RateCard": [{"Price": str(p)} for p in prices]}
        for years, prices in enumerate(cards, 1)
    ]
    term = {"Type": "ConfigurableUpfrontPricingTerm", "CurrencyCode": "USD", "RateCards": rates}
    summary = {
        "State": "Released",
        "Targeting": ["BuyerAccounts"],
        "BuyerAccounts": [d.numbers[d.account(buyer)]],
        "ReleaseDate": released,
        "AvailabilityEndDate": expires,
        "TargetAgreementId": target,
    }
    d.api["marketplace_offer"].append(
        {
            "EntityId": f"offer-{len(d.api['marketplace_offer'])}x",
            "LastModifiedDate": released,
            "DetailsDocument": {"Name": name, "ProductId": "p", "Terms": [term]},
            "Summary": {"OfferSummary": summary},
        }
    )


def offers(d: Deals) -> None:
    offer(d, "first try", "hesitant", month(3), month(4), [900])
    offer(d, "second try", "hesitant", month(4, 20), month(6, 26), [800])
    offer(d, "one year", "lost", month(1), month(2), [100, 200])
    offer(d, "any length", "lost", month(1), month(2), [100], [180])
    offer(d, "much later", "lost", month(5), month(6), [50])


@pytest.fixture(scope="module")
def deals() -> Deals:
    deals = Deals()
    for add in (payments, renewals, offers):
        add(deals)
    return deals


@pytest.fixture(scope="module")
def seller(tmp_path_factory: pytest.TempPathFactory, deals: Deals) -> Iterator[Seller]:
    for node in serve(tmp_path_factory.mktemp("terms")):
        seller = with_outlook(node)
        deals.deliver(seller)
        for mart in ("cash_forecast", "renewal_risks"):
            seller.cli("mart", "rebuild", mart)
        yield seller


def expected(seller: Seller, customer: str, where: str = "flow = 'payout'") -> list[Any]:
    return seller.sql(
        "SELECT day, certainty, sum(amount) FROM cash_forecast "
        f"WHERE customer_name = '{customer}' AND {where} GROUP BY 1, 2 ORDER BY 1, 2"
    )


def test_a_collection_is_paid_out_on_the_next_payday(seller: Seller) -> None:
    assert expected(seller, "collected") == [(month(7, 7), "contracted", 700)]
    days = "SELECT DISTINCT extract(day FROM day)::int FROM cash_forecast WHERE flow = 'payout'"
    assert seller.sql(days) == [(7,)]


def test_the_agreed_payment_term_delays_a_payout(seller: Seller) -> None:
    # It has no history. Three other customers pay on time, and one is 11 days late.
    assert expected(seller, "patient") == [
        (month(11, 7), "contracted", 1400),
        (month(12, 7), "contracted", 600),
    ]


def test_a_new_customer_is_not_expected_at_a_delay_that_it_has_exceeded(seller: Seller) -> None:
    assert expected(seller, "tardy") == [(month(n, 7), "contracted", 100) for n in (7, 10)]


def test_nothing_is_expected_from_a_customer_that_stopped_paying(seller: Seller) -> None:
    assert {row[1] for row in expected(seller, "silent")} == {"doubtful"}
    assert {row[1] for row in expected(seller, "silent", "flow = 'billing'")} == {"contracted"}
    assert [row[2] for row in expected(seller, "disputing") if row[1] == "doubtful"] == [100]


def test_a_first_payment_is_doubtful_after_thirty_days(seller: Seller) -> None:
    assert {row[1] for row in expected(seller, "unproven")} == {"doubtful"}
    assert {row[1] for row in expected(seller, "slow")} == {"contracted"}


def test_a_customer_in_arrears_is_not_expected_on_time(seller: Seller) -> None:
    # April's invoice is 50 days overdue, so it and August's are expected 100 days late.
    assert expected(seller, "behind") == [(month(n, 7), "contracted", 300) for n in (9, 13)]


@pytest.mark.parametrize(
    ("customer", "billings"),
    [
        ("fixed", {month(10): 1320}),
        ("ranged", {month(10): 1230}),
        ("limited", {month(8): 1320, month(11): 1452}),
        ("repeated", {month(8): 1200, month(11): 1200}),
        ("divided", {month(11): 330, month(14, 28): 990}),
        ("daily", {month(12, 16): 1200}),
    ],
)
def test_a_renewal_has_its_agreed_price_and_schedule(
    seller: Seller, customer: str, billings: dict[date, int]
) -> None:
    assert {day: n for day, _, n in expected(seller, customer, "flow = 'billing'")} == billings


def test_a_contract_is_at_risk_from_its_deadline_until_its_grace_period_ends(
    seller: Seller,
) -> None:
    assert seller.sql(
        "SELECT agreement_id, reasons, deadline, day, MEASURE(arr_at_risk) "
        "FROM metrics.renewal_risk GROUP BY 1, 2, 3, 4 ORDER BY 1"
    ) == [
        ("courted-2", "no offer", month(7, 31), month(8), 1200),
        ("early", "opted out", month(9), month(11), 1200),
        ("ending", "no offer", month(6, 30), month(7), 1200),
        ("lapsed", "lapsed, no offer", month(7, 13), TODAY, 1200),
        ("last", "lapsed, no offer", TODAY, TODAY, 1200),
        ("locked", "opted out", month(6, 30), month(7), 1200),
    ]
    query = "SELECT reasons, renewal_offer FROM renewal_risks WHERE agreement_id = 'courted'"
    assert seller.sql(query) == [(None, "renewal")]


def test_offers_have_names_and_values_and_are_not_lost_when_reissued(seller: Seller) -> None:
    assert set(seller.sql("SELECT offer, offer_status, offered_usd FROM private_offers")) == {
        ("renewal", "expiring", None),
        ("first try", "reissued", 900),
        ("second try", "expiring", 800),
        ("one year", "expired", None),
        ("any length", "expired", None),
        ("much later", "expired", 50),
    }
    query = "SELECT offer_name, MEASURE(lost_offer_value) AS lost FROM metrics.offers GROUP BY 1"
    assert [row for row in seller.sql(query) if row[1]] == [("much later", 50)]


@pytest.mark.parametrize(("payday", "day"), [("15", TODAY), ("25", month(6, 25))])
def test_the_seller_can_state_its_payday(seller: Seller, payday: str, day: date) -> None:
    # The tests from here on change the tenant. The 15th still awaits its feed.
    seller.cli("pack", "set", "aws-outlook", f"payday={payday}")
    seller.cli("mart", "rebuild", "cash_forecast")
    assert expected(seller, "collected") == [(day, "contracted", 700)]


def test_a_daily_payout_follows_its_collection_by_the_usual_days(seller: Seller) -> None:
    seller.cli("pack", "set", "aws-outlook", "payday=daily")
    seller.cli("mart", "rebuild", "cash_forecast")
    assert seller.sql("SELECT transfer_days FROM payment_delays WHERE is_overall") == [(7,)]
    assert expected(seller, "patient") == [
        (month(11, 10), "contracted", 1400),
        (month(11, 21), "contracted", 600),
    ]


def test_a_replacement_is_not_a_new_sale(seller: Seller, deals: Deals) -> None:
    deals.describe("punctual-2", 7, 19, 1440, initialAgreementId="punctual")
    deals.describe("newcomer", 7, 19, 5000)
    invoice(deals, "punctual-2", 7, 120)
    invoice(deals, "newcomer", 7, 5000)
    seller.node.stop(60)
    start_on(seller.node, month(8, 20))
    seller.node.accept_clock()
    deals.deliver(seller)
    seller.cli("mart", "rebuild", "forecast_errors")
    assert seller.sql(
        "SELECT made_on, target_month, actual, new_sales "
        "FROM forecast_errors WHERE flow = 'billing'"
    ) == [(TODAY, month(7), 5120, 5000)]
