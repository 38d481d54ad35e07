"""The settlement marts, without aws-partner."""

import json
from collections.abc import Iterator
from datetime import timedelta
from decimal import Decimal

import pytest
from feed_histories import History, Row, rows
from feed_seller import TODAY, Seller, nonzero, serve
from lake import Node, wait_until
from tiers import SEED

PAULO, JANE, ARNAV = "777788889999", "111122223333", "737399998888"
COLUMNS = "id action type amount invoice_id parent payout"
PARTIES = "from_account_id to_account_id user product_id currency"
# The example in AWS's description of the billing event feed.
RESELLER = f"""{COLUMNS} {PARTIES}
    I0  INVOICED  SELLER_REV_SHARE 100   781216640 .  .   {ARNAV} {PAULO} {ARNAV} prod-o4 USD
    I1  INVOICED  AWS_TAX_SHARE    20.6  781216640 .  .   {ARNAV} AWS     {ARNAV} prod-o4 USD
    I2  INVOICED  SELLER_REV_SHARE -80   788576665 .  .   {PAULO} {JANE}  {ARNAV} prod-o4 USD
    I3  INVOICED  AWS_REV_SHARE    -0.2  788576665 .  .   {PAULO} AWS     {ARNAV} prod-o4 USD
    I10 DISBURSED SELLER_REV_SHARE -100  781216640 I0 I14 {ARNAV} {PAULO} {ARNAV} .       USD
    I12 DISBURSED SELLER_REV_SHARE 80    788576665 I2 I14 {PAULO} {JANE}  {ARNAV} .       USD
    I13 DISBURSED AWS_REV_SHARE    0.2   788576665 I3 I14 {PAULO} AWS     {ARNAV} prod-o4 USD
    I14 DISBURSED DISBURSEMENT     19.8  .         .  .   AWS     {PAULO} .       .       USD
"""
MANUFACTURER = f"""{COLUMNS} {PARTIES}
    I5  INVOICED  SELLER_REV_SHARE 73.5  788576665 .  .   {PAULO} {JANE} . prod-o4 .
    I6  INVOICED  SELLER_TAX_SHARE 6.5   788576665 .  .   {PAULO} {JANE} . prod-o4 .
    I7  INVOICED  AWS_REV_SHARE    -7.35 788576665 .  .   {JANE}  AWS    . prod-o4 .
    I30 DISBURSED SELLER_REV_SHARE -73.5 .         I5 I33 {PAULO} {JANE} . prod-o4 USD
    I31 DISBURSED SELLER_TAX_SHARE -6.5  .         I6 I33 {PAULO} {JANE} . prod-o4 USD
    I32 DISBURSED AWS_REV_SHARE    7.35  .         I7 I33 {JANE}  AWS    . prod-o4 USD
    I33 DISBURSED DISBURSEMENT     72.65 .         .  .   AWS     {JANE} . .       USD
"""
# Unusual, but consistent.
UNUSUAL = f"""{COLUMNS}
    u1 INVOICED  SELLER_REV_SHARE   none   cent  .    .
    u1 INVOICED  SELLER_REV_SHARE   0      cent  .    .
    a1 INVOICED  SELLER_REV_SHARE   100    cent  .    .
    a2 DISBURSED SELLER_REV_SHARE   -99.99 .     a1   p
    b1 DISBURSED SELLER_REV_SHARE   -40    old   gone p
    c1 INVOICED  BALANCE_ADJUSTMENT -5     .     .    .
    c2 DISBURSED BALANCE_ADJUSTMENT 5      .     c1   p
    d1 INVOICED  SELLER_REV_SHARE   70     loose .    .
    d2 COLLECTED SELLER_REV_SHARE   30     loose .    .
    e1 INVOICED  AWS_INFRA_SHARE    -3     infra .    .
    e2 COLLECTED AWS_INFRA_SHARE    -3     .     e1   .
    e3 DISBURSED AWS_INFRA_SHARE    3      .     e2   p
    p  DISBURSED DISBURSEMENT       131.99 .     .    .
"""
INCONSISTENT = f"""{COLUMNS} balance_impacting
    a1 INVOICED  SELLER_REV_SHARE     100  a .  .      1
    a2 DISBURSED SELLER_REV_SHARE     -100 . a1 short  0
    a3 DISBURSED SELLER_REV_SHARE     -100 . a1 absent 0
    a4 COLLECTED SELLER_REV_SHARE     150  . a1 .      0
    b1 INVOICED  SELLER_REV_SHARE     60   b .  .      0
    c1 INVOICED  LOYALTY_BONUS        7    c .  .      1
    c2 ESCROWED  SELLER_REV_SHARE     9    c .  .      1
    d1 INVOICED  SELLER_TAX_SHARE     19   d .  .      1
    x1 INVOICED  SELLER_REV_SHARE     many e .  .      1
    d1 INVOICED  SELLER_TAX_SHARE     less d .  .      1
    f1 DISBURSED DISBURSEMENT_FAILURE 5    . .  .      1
    short DISBURSED DISBURSEMENT      90   . .  .      1
"""


def events(table: str, seller: str, currency: str) -> list[Row]:
    return rows(
        table,
        recipient_account_id=seller,
        currency=currency,
        end_user_account_id="buyer",
        invoice_date="2026-02-01T00:00:00Z",
    )


def decimals(text: str) -> tuple[Decimal, ...]:
    return tuple(map(Decimal, text.split()))


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    yield from serve(tmp_path_factory.mktemp("settlement"))


@pytest.fixture(scope="module")
def seller(node: Node) -> Seller:
    seller = Seller(node)
    for name, table in {"paulo": RESELLER, "jane": MANUFACTURER, "copy": MANUFACTURER}.items():
        seller.ingest({"BillingEvent": rows(table, invoice_date="2018-12-31T00:04:07Z")}, name)
    mixed = events(UNUSUAL, "unusual", "EUR") + events(INCONSISTENT, "inconsistent", "GBP")
    seller.ingest({"BillingEvent": mixed})
    seller.build()
    return seller


def test_the_example_of_aws_settles(seller: Seller) -> None:
    assert seller.sql(
        "SELECT seller, customer_name, product, reseller, sum(invoiced), sum(aws_tax), "
        "sum(seller_tax), sum(resale_cost), sum(listing_fees), sum(paid_out), sum(undisbursed) "
        "FROM settlement_mart WHERE currency = 'USD' GROUP BY 1, 2, 3, 4 ORDER BY 1"
    ) == [
        (JANE, PAULO, "prod-o4", PAULO, *decimals("73.5 0 6.5 0 -7.35 72.65 0")),
        (PAULO, ARNAV, "prod-o4", None, *decimals("100 20.6 0 -80 -0.2 19.8 0")),
    ]
    resold = seller.sql("SELECT contract_value, start_date FROM resold_agreements")
    assert resold == [(Decimal("73.5"), None)]


def test_a_payout_leads_to_its_invoices_and_records(seller: Seller) -> None:
    parts = seller.cents("SELECT invoice_id, amount FROM payout_invoices WHERE payout_id = 'I14'")
    assert parts == {("781216640",): 10000, ("788576665",): -8020}
    invoice = [
        "invoice_id=781216640",
        "agreement_id=invoice:781216640/prod-o4",
        "product_id=prod-o4",
        f"account_id={ARNAV}",
    ]
    for cell, expected in [
        (["gold.payouts", "amount", "payout_id=I14"], "I0 I10 I12 I13 I14 I2 I3"),
        (["gold.payout_invoices", "amount", "payout_id=I14", *invoice], "I0 I10"),
        (["gold.settlement_mart", "payable", *invoice], "I0 I1 I10"),
    ]:
        traced = json.loads(seller.cli("explain", "cell", *cell, f"seller={PAULO}", "currency=USD"))
        assert sorted(source["key"] for source in traced["sources"]) == expected.split()
        assert all("month=03/data.csv" in json.dumps(source) for source in traced["sources"])


def test_every_difference_has_a_name(seller: Seller) -> None:
    assert seller.statement("currency = 'EUR'") == {
        "billed_without_booking": 170,
        "invoiced": 170,
        "billed": 170,
        "infrastructure": -3,
        "adjustments": -5,
        "payable": 162,
        "awaiting_buyer": -40,
        "awaiting_payout": -30,
        "rounding": Decimal("-0.01"),
        "unmatched": 40,
        "paid_out": Decimal("131.99"),
        "received": Decimal("131.99"),
    }
    lines = seller.statement("currency = 'GBP'")
    names = ("outside_balance", "other", "payout_difference", "received")
    assert [lines[name] for name in names] == [-60, 7, -110, 90]


def test_a_paid_invoice_is_not_overdue(node: Node) -> None:
    table = f"""{COLUMNS}
        a1 INVOICED  SELLER_REV_SHARE 100 paid   .  .
        a2 COLLECTED SELLER_REV_SHARE 100 .      a1 .
        b1 INVOICED  SELLER_REV_SHARE 70  partly .  .
        b2 COLLECTED SELLER_REV_SHARE 30  .      b1 .
    """
    seller = Seller(node)
    seller.ingest({"BillingEvent": events(table, "seller", "USD")})
    seller.cli("mart", "rebuild", "settlement_mart")
    assert seller.sql(
        "SELECT invoice_id, age, MEASURE(outstanding), MEASURE(overdue) "
        "FROM metrics.receivables GROUP BY 1, 2 ORDER BY 1"
    ) == [("paid", "collected", 100, None), ("partly", "over 90", 70, 40)]


def test_violated_identities_are_reported(seller: Seller) -> None:
    assert seller.sql(
        "SELECT rule, subject, expected, actual FROM settlement_checks ORDER BY 1, 2"
    ) == [
        ("failure", "f1", None, 5),
        ("payable", "b1", 60, 0),
        ("payout", "absent", 100, 0),
        ("payout", "short", 100, 90),
        ("rejected", "d1", None, None),
        ("rejected", "x1", None, None),
        ("tax", "d", 19, None),
        ("uncollected", "a1", 100, 150),
        ("undisbursed", "a1", 100, 200),
        ("unknown_event", "c1", 7, 7),
        ("unknown_event", "c2", 9, 0),
    ]
    for query in ("SELECT 1 FROM payouts", "SELECT MEASURE(paid_out) FROM metrics.settlement"):
        done = seller.node.cli("sql", query, token=seller.token, as_json=False)
        assert "contradict each other; see gold.settlement_checks" in done.stderr
    alerts = "SELECT 1 FROM system.alerts WHERE kind = 'mart_check_failed'"
    wait_until("the alert is raised", lambda: seller.sql(alerts))


def test_metrics_do_not_add_currencies_without_a_rate(seller: Seller) -> None:
    query = "SELECT MEASURE(received), MEASURE(received__missing) FROM metrics.transfers"
    assert seller.sql(query) == [(None, 2)]
    assert seller.sql(f"{query} WHERE currency = 'USD'") == [(Decimal("92.45"), 0)]
    # This invoice has no rate either, but none of it has been collected.
    counts = "MEASURE(awaiting_buyer__missing), MEASURE(awaiting_payout__missing)"
    assert seller.sql(f"SELECT {counts} FROM metrics.receivables WHERE invoice_id = 'd'") == [
        (1, 0)
    ]


def test_a_generated_history_in_two_deliveries(node: Node) -> None:
    seller, history = Seller(node), History(SEED, 30, TODAY)
    seller.ingest(history.feeds, until=TODAY - timedelta(100))
    seller.ingest(history.feeds)
    seller.build()
    seller.check(history)
    taxes = "SELECT jurisdiction, currency, MEASURE(invoiced_tax) FROM metrics.{} GROUP BY 1, 2"
    actual = seller.cents(taxes.format("taxes")) | seller.cents(taxes.format("taxes__unconverted"))
    assert actual == nonzero(history.tax)
