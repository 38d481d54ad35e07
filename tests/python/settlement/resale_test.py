"""The feeds together with aws-partner: resold revenue, company names, rates and bookings."""

import json
import re
from collections.abc import Iterator
from datetime import date

import pytest
from feed_histories import rows
from feed_seller import PACK, Seller, serve
from lake import ROOT, Node

JAN, APR, END = (f"{day}T00:00:00Z" for day in ("2026-01-01", "2026-04-01", "2027-01-01"))
AGREEMENTS = f"""agreement_id proposer_account_id acceptor_account_id status end_time value
    direct    seller  a Active    {END} 2400
    yearly    partner b Active    {END} 1500
    cancelled partner c Cancelled {APR} 1500
    kept      partner f Cancelled {APR} 1500
    thirds    partner d Active    {END} 1500
    unbilled  partner d Expired   {APR} 1500
    begun     partner d Active    {END} 1500
"""
EVENTS = """id agreement_id type amount charge_variant user usage_period_end_date currency
    1 direct    SELLER_REV_SHARE        1200 .      a .                    USD
    2 yearly    SELLER_REV_SHARE        1200 .      . .                    USD
    3 cancelled SELLER_REV_SHARE        1200 .      . 2026-12-31T23:59:59Z USD
    4 cancelled SELLER_REV_SHARE_REFUND -900 .      . .                    USD
    5 begun     SELLER_REV_SHARE        100  .      . .                    USD
    6 period    SELLER_REV_SHARE        600  RESALE e 2026-12-31T00:00:00Z EUR
    7 period    SELLER_REV_SHARE        10   RESALE e 2026-01-31T00:00:00Z EUR
    8 termless  SELLER_REV_SHARE        770  RESALE . .                    USD
    9 kept      SELLER_REV_SHARE        1200 .      . 2026-12-31T00:00:00Z USD
    0 thirds    SELLER_REV_SHARE        400  .      . 2026-12-31T00:00:00Z USD
"""
ACCOUNTS = f"""account_id aws_account_id tax_legal_name valid_from
    a       1 Acorn   2026-02-01T00:00:00Z
    a       1 Alder   {APR}
    b       2 Birch   {JAN}
    c       3 Cedar   {JAN}
    d       4 Dogwood {JAN}
    e       5 Elm     {JAN}
    f       6 Fir     {JAN}
    partner 9 Trellis {JAN}
"""
FROM_THE_API = {
    "agreementId": "direct",
    "status": "ACTIVE",
    "acceptor": {"accountId": "000000000001"},
    "acceptanceTime": JAN,
    "startTime": JAN,
    "endTime": END,
    "lastUpdateTime": JAN,
    "estimatedCharges": {"agreementValue": "2400", "currencyCode": "USD"},
    "termSummary": {"agreedEnd": END},
}


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    yield from serve(tmp_path_factory.mktemp("resale"))


@pytest.fixture(scope="module")
def seller(node: Node) -> Seller:
    seller = Seller(node)
    (rates := node.dir / "rates.yaml").write_text('EUR: [{from: "2020-01-01", rate: "1.2"}]')
    seller.cli("pack", "load", str(PACK.with_name("aws-partner")), "--rates", str(rates), "--pin")
    (folder := seller.dir / "feeds" / "marketplace_agreement").mkdir(parents=True)
    (folder / "1.ndjson").write_text(json.dumps(FROM_THE_API) + "\n")
    seller.connect("feeds", url=str(folder.parent))
    events = rows(
        EVENTS,
        action="INVOICED",
        recipient_account_id="seller",
        from_account_id="partner",
        invoice_date=JAN,
        usage_period_start_date=JAN,
    )
    events.append(events[-1] | {"billing_event_id": "10", "invoice_date": APR})
    seller.ingest(
        {
            "BillingEvent": [event | {"invoice_id": event["billing_event_id"]} for event in events],
            "Agreement": rows(AGREEMENTS, start_time=JAN, valid_from=APR),
            "Account": rows(ACCOUNTS),
        }
    )
    seller.cli("mart", "rebuild", "revenue_mart")
    seller.build()
    return seller


def test_resold_agreements_have_mrr_once(seller: Seller) -> None:
    assert seller.sql(
        "SELECT customer_name, min(mrr_usd), max(mrr_usd), max(month) FROM revenue_mart "
        "WHERE mrr_usd > 0 GROUP BY 1 ORDER BY 1"
    ) == [
        ("Alder", 200, 200, date(2026, 6, 1)),
        ("Birch", 100, 100, date(2026, 6, 1)),
        ("Cedar", 100, 100, date(2026, 3, 1)),
        ("Elm", 60, 60, date(2026, 6, 1)),
        ("Fir", 100, 100, date(2026, 3, 1)),
    ]
    cell = ["gold.revenue_mart", "mrr_usd", "month=2026-02-01", "customer_id=000000000002"]
    sources = json.loads(seller.cli("explain", "cell", *cell))["sources"]
    assert ("silver.billing_event", "2") in {(s["table"], s["key"]) for s in sources}


def test_an_amount_without_a_term_is_reported_as_missing(seller: Seller) -> None:
    january = "WHERE month = '2026-01-01'"
    assert seller.sql(f"SELECT MEASURE(mrr__missing) FROM metrics.revenue {january}") == [(3,)]
    [row] = json.loads(seller.cli("metric", "query", "bookings_without_term"))
    assert float(row["bookings_without_term"]) == 100 + 770 + 800


def test_revenue_and_settlement_agree(seller: Seller) -> None:
    billed = seller.cents(
        "SELECT customer_name, MEASURE(billed_revenue) FROM metrics.revenue GROUP BY 1"
    )
    assert billed == seller.cents(
        "SELECT customer_name, MEASURE(payable) FROM metrics.settlement GROUP BY 1"
    )
    assert billed["Elm",] == 61000 * 12 / 10
    lines = seller.statement("customer_name = 'Alder'")
    assert (lines["booked"], lines["not_yet_billed"], lines["billed"]) == (2400, -1200, 1200)
    assert seller.statement("currency = 'USD'")["booked"] == 2400 + 1200 + 300 + 1200 + 1670
    assert seller.statement("agreement_id = 'cancelled'")["refunded_booking"] == 900


def test_an_invoice_keeps_the_name_of_its_date(seller: Seller) -> None:
    query = "SELECT customer_name, invoiced_name FROM billing_ledger WHERE invoice_id = '1'"
    assert seller.sql(query) == [("Alder", "Acorn")]


def test_the_queries_of_the_manual_run(seller: Seller) -> None:
    page = (ROOT / "docs" / "marts" / "settlement.md").read_text()
    results = [seller.sql(query) for query in re.findall("```sql\n(.*?)```", page, re.S)]
    assert any(results)
