"""Revenue, customers and fees from the agreement feed. The expected figures are model-labelled."""

import json
from collections.abc import Iterator
from decimal import Decimal
from typing import Any

import pytest
from feed_deals import Deals, month
from feed_seller import PACK, TODAY, Seller, serve
from lake import Node

REFUND = {"transaction_type": "SELLER_REV_SHARE_REFUND"}


def direct_sales(d: Deals) -> None:
    for name in ("amended", "unlisted", "stale", "later"):
        d.revise(name, 1, 13, 1200, status="SUPERSEDED" if name == "unlisted" else "ACTIVE")
        d.revise(name, 1, 13, "2,100", on=4, intent="AMEND")
    d.describe("amended", 1, 13, 2100, on=4)
    d.describe("stale", 1, 13, 1200)
    d.describe("later", 1, 13, 2800, on=6)
    d.add("OfferProduct", month(1), offer_id="offer-unlisted", product_id="p")
    d.add("LegacyIdMapping", month(1), mapping_type="PRODUCT", legacy_id="1", new_id="p")
    d.revise("undone", 1, 13, 1200)
    d.revise("undone", 1, 13, 9000, on=3, status="Rolled Back")
    d.revise("void", 1, 13, 1200, status="ROLLED_BACK")
    d.revise("bought", 1, 13, 1200, proposer_account_id="bought", acceptor_account_id="seller")
    d.revise("extended", 1, 4, 300)
    d.revise("extended", 1, 6, 700, on=2, intent="AMEND", status="EXPIRED")
    for name, status in (("halves", "REPLACED"), ("cancelled", "CANCELLED")):
        d.revise(name, 1, 13, 2400)
        d.bill(name, 1, 7, 1200)
        d.revise(name, 1, 4, 2400, on=4, status=status)
    d.revise("halves-2", 4, 13, 300, preceding_agreement_id="halves")
    d.revise("corrected", 1, 4, 1200, status="CANCELLED", update_date=month(4))
    d.bill("corrected", 1, 13, 1200)
    for name, start, previous in (
        ("chain", 1, ""),
        ("chain-2", 3, "chain"),
        ("chain-3", 5, "chain-2"),
    ):
        d.revise(name, start, start + 2, start * 20, preceding_agreement_id=previous)
    d.revise("chain", 1, 3, 20, on=3, status="RENEWED")
    d.revise("bare", 1, None, None)
    d.bill("bare", 1, 13, 1200)
    d.revise("fee", 1, None, 0)
    term(d, "fee", "RecurringPaymentTerm")
    term(d, "amended", "RenewalTerm", '{"enableAutoRenew": false}')


def term(d: Deals, name: str, kind: str, configuration: str = "") -> None:
    row = {"term_id": kind, "term_type": kind, "term_configuration": configuration}
    d.add("AgreementTerm", month(1), agreement_id=name, **row)


def resales(d: Deals) -> None:
    for name in ("upgraded", "credited"):
        d.resell(name, 1, 13)
        d.bill(name, 1, 13, 1200)
        d.resell(name, 1, 4, on=4, status="REPLACED")
        d.resell(f"{name}-2", 4, 13, preceding_agreement_id=name)
        d.bill(f"{name}-2", 4, 13, 450)
    d.bill("credited", 1, 13, -900, on=4, **REFUND)
    d.resell("ramp", -8, 28)
    d.bill("ramp", -8, 4, 1200)
    d.bill("ramp", 4, 16, 2400, on=3)
    d.resell("monthly", 1, 13)
    for number in range(1, 6):
        d.bill("monthly", number, number + 1, 70)
    d.bill("monthly", 2, 3, 9, on=3)
    for name in ("arrears", "overage", "daily"):
        d.resell(name, 1, 13)
    d.bill("overage", 1, 2, 1200)
    for number, days in enumerate((31, 28, 31, 30, 31), 1):
        for name, amount in (("arrears", 70), ("overage", 9), ("daily", days)):
            d.bill(name, number, number + 1, amount, on=number + 1)
    d.resell("single", 2, 3)
    d.bill("single", 2, 3, 80, on=3)
    d.resell("prepaid", 1, 13)
    d.bill("prepaid", 1, 2, 1200)
    d.resell("seats", 1, 13)
    d.bill("seats", 1, 13, 1200)
    d.resell("seats", 1, 13, on=4, intent="AMEND")
    d.bill("seats", 1, 13, 900, on=4)
    for name in ("metered", "uninvoiced", "dear", "dearer", "rebilled"):
        d.resell(name, 1, None)
        d.use(name, 5, 100, dimension_key="calls")
        d.use(name, 6, 50, dimension_key="calls")
        used = {"CustomerAWSAccountId": d.numbers[name], "Dimension": "calls", "Quantity": 3}
        record = {"MeteringRecordId": name, "UsageRecord": used | {"Timestamp": month(5, 5)}}
        d.api["marketplace_usage"].append(record | {"Status": "Success"})
    d.use("dear", 4, 100)
    d.bill("dear", 4, 5, 70, on=5)
    for name in ("dear", "dearer"):
        d.bill(name, 5, 6, 600, on=6)
    d.bill("metered", 1, 4, 25, on=4)
    d.bill("metered", 5, 6, 80, on=6)


def corrections(d: Deals) -> None:
    d.bill("rebilled", 5, 6, 30, on=6)
    d.bill("rebilled", 5, 6, -30, on=6, **REFUND)
    d.bill("rebilled", 5, 6, 60, on=6)
    d.resell("reissued", 1, 13)
    d.revise("stopped", 1, 13, 2400)
    d.revise("stopped", 1, 5, 2400, on=5, status="CANCELLED")
    for name, end in (("reissued", 13), ("stopped", 7)):
        d.bill(name, 1, end, 1200)
        d.bill(name, 1, end, -1200, on=2, **REFUND)
        d.bill(name, 1, end, 1200, on=3)
    d.resell("monthend", 1, 13, start_time=month(1, 31), end_time=month(13, 31))
    d.bill("monthend", 1, 2, 1200, invoice_date=month(1, 31))


def amendments(d: Deals) -> None:
    """Each agreement was prepaid with 1,200, and was amended two days ago."""
    day = month(6, 18)
    amended = {"valid_from": day, "update_date": day, "intent": "AMEND"}
    for name in ("raised", "feedonly", "settled", "part", "lowered", "ancient"):
        start = -18 if name == "ancient" else 1
        d.revise(name, start, 13, 1200)
        d.revise(name, start, 13, 900 if name == "lowered" else 1700, **amended)
    for name in ("raised", "settled", "part", "apionly"):
        d.describe(name, 1, 13, 1700, lastUpdateTime=day)
    for name in ("wholesale", "charged"):
        d.resell(name, 1, 13)
        d.resell(name, 1, 13, **amended)
    for name in (
        "raised",
        "feedonly",
        "settled",
        "part",
        "lowered",
        "apionly",
        "wholesale",
        "charged",
    ):
        d.bill(name, 1, 13, 1200)
    for name, amount in (("settled", 500), ("part", 200), ("charged", 400)):
        d.bill(name, 1, 13, amount, on=6, invoice_date=day)


def opportunity(d: Deals, key: str, name: str, offer: str = "", **account: str) -> None:
    d.api["opportunity"].append(
        {
            "Id": key,
            "LastModifiedDate": month(1),
            "LifeCycle": {"Stage": "Launched"},
            "Customer": {"Account": {"CompanyName": name} | account},
            "RelatedEntityIdentifiers": {"AwsMarketplaceOfferSets": [f"arn/OfferSet/{offer}"]},
        }
    )


def commitments(d: Deals) -> None:
    terms = [{"legalTerm": {}}, {"commitmentTerm": {"totalAmount": "1200"}}]
    d.describe("committed", 1, 13, 1200, acceptedTerms=terms)
    upfront = {"fixedUpfrontPricingTerm": {"price": "600"}}
    d.describe("upfront", 1, 13, 1200, acceptedTerms=[*terms, upfront])
    summary = {"agreedEnd": month(13), "monthlyFee": "50"}
    d.describe("base", 1, 13, 1200, acceptedTerms=terms, termSummary=summary)
    d.describe("principal-2", 1, 13, 1200, acceptedTerms=terms, proposalSummary={})
    d.revise("principal", 1, None, 0)
    d.revise("pledged", 1, 13, 1200)
    term(d, "pledged", "CommitmentTerm")
    for name in ("committed", "upfront", "base", "principal", "pledged"):
        for number in (1, 2, 3):
            d.use(name, number, 500)
    d.use("blank", 2, 30, agreement_id=None)


def invoices(d: Deals) -> None:
    due = {"payment_due_date": month(8), "buyer_invoice_id": "retail"}
    d.bill("europe", 5, 17, 1000, invoice_id="sale", buyer_transaction_reference_id="r", **due)
    fee = {"transaction_type": "AWS_REV_SHARE", "billing_event_id": "fee", "agreement_id": None}
    d.bill("europe", 5, 17, -30, buyer_invoice_id="retail", payment_due_date=month(5), **fee)
    for amount in ("0E-8", "833.33333333", "2,400", "1.5E+2"):
        d.bill("untidy", 1, 13, amount)
    d.describe("old", 1, 13, 1200, proposalSummary={"offerSetId": "set"})
    listed = {
        "agreementId": "old",
        "issuedTime": month(1),
        "pricingCurrencyAmount": {"amount": 400},
    }
    d.api["marketplace_invoice"] += [listed | {"invoiceId": name} for name in ("early", "both")]
    d.bill("old", 5, 9, 400, invoice_id="both")
    opportunity(d, "O1", "Old", "set")


def companies(d: Deals) -> None:
    d.account("tax1", tax="DE 100.200.300")
    d.account("tax2", tax="100200300")
    d.account("abroad", tax="100200300", country="NO")
    for domain, names in {
        "Mail.Alder.co.uk": ("Alder Labs", "The Alder Group"),
        "bw.example": ("Birch Works GmbH", "Birch Works, Inc."),
        "holding.example": ("parent", "subsidiary"),
        "sky.example": ("Sky Telecom", "Skylark", "Bakery"),
        "hillnet.example": ("Hill Florist",),
        "getelm.example": ("Elm Holdings",),
        "kana.example": ("さくら", "もみじ"),
    }.items():
        for name in names:
            d.account(name, domain)
    opportunity(d, "O2", "Sky", WebsiteUrl="https://www.sky.example")
    opportunity(d, "O3", "Hill Net", WebsiteUrl="hillnet.example")
    opportunity(d, "O8", "Elm", WebsiteUrl="getelm.example")
    # The reseller also buys, and the opportunities of its customers have its account or its name.
    d.revise("partner", 1, 13, 1200)
    opportunity(d, "O4", "Partner Ltd", AwsAccountId=d.numbers["partner"])
    opportunity(d, "O5", "PARTNER", WebsiteUrl="partner.example")
    opportunity(d, "O6", "Client", AwsAccountId=d.numbers["partner"])
    opportunity(d, "O7", "Partner", WebsiteUrl="partner.example", AwsAccountId=d.numbers["ramp"])
    for n in (1, 2):
        d.account(f"brand{n}", "yahoo.co.uk", "N/A")
        d.account(f"regional{n}", "valleynet.example")
        d.account(f"public{n}", "web.de", "000000000")
        d.account(f"managed{n}", "partner.example", "GB555000111")


def doubts(d: Deals) -> None:
    for name in ("training", "untyped", "confirmed"):
        d.add("Product", month(1), product_id=name, title=name.title())
        d.revise(name, 1, 13, 1200)
        d.bill(name, 1, 13, 1200, product_id=name)
    d.describe("units", 1, 13, 3000, on=4, termSummary={"agreedEnd": month(13), "termPrice": 3600})
    for name, switch in (("unread", -13), ("idle", 3)):
        d.describe(name, switch - 2, switch, 200)
        d.describe(f"{name}-2", switch, 13, 0)
    copy = {"invoiceId": "other", "issuedTime": month(1), "pricingCurrencyAmount": {"amount": 1200}}
    d.api["marketplace_invoice"].append(copy | {"agreementId": "confirmed"})
    for name, day in (("partial", 28), ("whole", 1)):
        d.revise(name, -9, None, 0, start_time=month(-9, day))
        for number, amount in ((-9, 10), (-8, 100), (3, 120)):
            d.use(name, number, amount)


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    yield from serve(tmp_path_factory.mktemp("agreements"))


@pytest.fixture(scope="module")
def seller(node: Node) -> Seller:
    seller, deals = Seller(node), Deals()
    seller.cli("pack", "load", str(PACK.with_name("aws-partner")), "--pin")
    settings = (
        "service_products=Training",
        "accepted_assumptions=Confirmed",
        "company_mail_domains=holding.example",
    )
    seller.cli("pack", "set", "aws-partner", *settings)
    for add in (
        direct_sales,
        resales,
        corrections,
        amendments,
        commitments,
        invoices,
        companies,
        doubts,
    ):
        add(deals)
    deals.deliver(seller)
    seller.ingest({"DailyUsage": deals.feeds["DailyUsage"]}, "copy")
    seller.cli("mart", "rebuild", "revenue_mart")
    seller.build()
    return seller


def monthly(seller: Seller, column: str, customer: str) -> list[Any]:
    query = f"SELECT month, sum({column}) FROM contract_mart WHERE customer_name = '{customer}'"
    by_month = dict(seller.sql(f"{query} GROUP BY 1"))
    return [by_month.get(month(number), 0) for number in range(1, 7)]


@pytest.mark.parametrize(
    ("customer", "mrr", "booked"),
    [
        ("amended", [100] * 3 + [200] * 3, {1: 1200, 4: 900}),
        ("unlisted", [100] * 3 + [200] * 3, {1: 1200, 4: 900}),
        ("stale", [100] * 3 + [200] * 3, {1: 1200, 4: 900}),
        ("later", [100] * 3 + [200, 200, 300], {1: 1200, 4: 900, 6: 700}),
        ("undone", [100] * 6, {1: 1200}),
        ("void", [0] * 6, {}),
        ("seller", [0] * 6, {}),
        ("extended", [100] + [150] * 4 + [0], {1: 300, 2: 400}),
        ("halves", [200] * 3 + [100] * 3, {1: 2400, 4: -900}),
        ("cancelled", [200] * 3 + [0] * 3, {1: 2400, 4: -1200}),
        ("corrected", [100] * 3 + [0] * 3, {1: 1200}),
        ("chain", [10, 10, 30, 30, 50, 50], {1: 20, 3: 60, 5: 100}),
        ("bare", [None] * 6, {1: None}),
        ("fee", [None] * 6, {1: None}),
        ("upgraded", [100] * 3 + [150] * 3, {1: 1200, 4: 450}),
        ("credited", [100] * 3 + [50] * 3, {1: 1200, 4: -450}),
        ("ramp", [100] * 3 + [200] * 3, {3: 2400}),
        ("monthly", [70] * 6, dict.fromkeys(range(1, 6), 70)),
        ("arrears", [70] * 6, dict.fromkeys((1, 3, 4, 5, 6), 70)),
        ("overage", [100] * 6, {1: 1200}),
        ("daily", [None] * 6, {1: None}),
        ("single", [0, 80, 0, 0, 0, 0], {2: 80}),
        ("training", [0] * 6, {1: 1200}),
        ("prepaid", [100] * 6, {1: 1200}),
        ("seats", [100] * 3 + [200] * 3, {1: 1200, 4: 900}),
        ("reissued", [100] * 6, {1: 1200, 2: -1200, 3: 1200}),
        ("stopped", [200] * 4 + [0] * 2, {1: 2400, 5: -1200}),
        ("monthend", [100] * 6, {1: 1200}),
        ("metered", [0] * 6, {}),
        ("committed", [100] * 6, {1: 1200}),
        ("base", [100] * 6, {1: 1200}),
    ],
)
def test_mrr_and_bookings(
    seller: Seller, customer: str, mrr: list[int | None], booked: dict[int, int | None]
) -> None:
    assert monthly(seller, "mrr_usd", customer) == mrr
    assert monthly(seller, "booked_usd", customer) == [booked.get(n, 0) for n in range(1, 7)]


@pytest.mark.parametrize(
    ("customer", "usage"),
    [
        *((name, [0, 0, 300, 0, 0, 0]) for name in ("committed", "principal", "pledged")),
        *((name, [0, 400, 500, 0, 0, 0]) for name in ("upfront", "base")),
        ("blank", [0, 30, 0, 0, 0, 0]),
        ("metered", [0, 0, 0, 0, 80, 40]),
        ("dear", [0, 0, 0, 70, 70, 35]),
        ("rebilled", [0, 0, 0, 0, 60, 30]),
    ],
)
def test_usage_revenue(seller: Seller, customer: str, usage: list[int]) -> None:
    assert monthly(seller, "usage_usd", customer) == usage


@pytest.mark.parametrize("customer", ["uninvoiced", "dearer"])
def test_resold_usage_is_missing_until_an_invoice_gives_its_share(
    seller: Seller, customer: str
) -> None:
    assert monthly(seller, "unpriced", customer) == [0, 0, 0, 0, 1, 1]
    assert monthly(seller, "usage_usd", customer) == [0] * 6


@pytest.mark.parametrize(
    ("agreement", "column", "expected"),
    [
        ("chain-3", "chain_id", "chain"),
        ("unlisted", "product", "Gateway"),
        ("committed", "product", "Gateway"),
        ("amended", "end_reason", "acceptor_renew_opted_out"),
        ("old", "pc_opportunity_id", "O1"),
    ],
)
def test_details(seller: Seller, agreement: str, column: str, expected: str) -> None:
    query = f"SELECT {column} FROM contract_details WHERE agreement_id = '{agreement}'"
    assert seller.sql(query) == [(expected,)]


def test_an_instalment_is_not_a_renewal(seller: Seller) -> None:
    assert monthly(seller, "(renewal_date = DATE '2028-04-01')::int", "ramp") == [1] * 6


def test_only_identifiers_of_the_company_link_accounts(seller: Seller) -> None:
    assert seller.sql(
        "SELECT array_sort(array_agg(source_name)) FROM customer_links "
        "GROUP BY customer_id HAVING count(*) > 1 ORDER BY min(source_name)"
    ) == [
        (["Alder Labs", "The Alder Group"],),
        (["Birch Works GmbH", "Birch Works, Inc."],),
        (["Elm", "Elm Holdings"],),
        (["Old", "old"],),
        (["PARTNER", "Partner Ltd", "partner"],),
        (["Partner", "ramp"],),
        (["Sky", "Sky Telecom"],),
        (["parent", "subsidiary"],),
        (["tax1", "tax2"],),
    ]


def sources(seller: Seller, *cell: str) -> set[tuple[str, str]]:
    traced = json.loads(seller.cli("explain", "cell", *cell))
    return {(source["table"], source["key"]) for source in traced["sources"]}


def test_a_fee_joins_the_invoice_of_its_sale(seller: Seller) -> None:
    [(account, *found)] = seller.sql(
        "SELECT account_id, invoice_id, age, outstanding FROM settlement_mart "
        "WHERE customer_name = 'europe'"
    )
    assert found == ["sale", "not due", 970]
    key = ["seller=seller", "invoice_id=sale", "agreement_id=europe", "product_id=p"]
    cell = ["gold.settlement_mart", "payable", *key, "currency=USD", f"account_id={account}"]
    assert ("silver.billing_event", "fee") in sources(seller, *cell)


def test_mrr_is_traced_to_the_revisions_of_its_chain(seller: Seller) -> None:
    cell = ["gold.contract_mart", "mrr_usd", f"month={month(5)}", "agreement_id=halves-2"]
    revisions = [key for table, key in sources(seller, *cell) if table == "silver.feed_agreement"]
    assert len(revisions) == 3 and all("halves" in key for key in revisions)


def test_invoices_that_only_the_api_lists_are_billed(seller: Seller) -> None:
    lines = seller.statement("agreement_id = 'old'")
    assert (lines["not_yet_billed"], lines["billed_outside_feeds"]) == (-400, -400)


def test_every_feed_and_number_is_read(seller: Seller) -> None:
    assert monthly(seller, "billed_usd", "untidy")[0] == Decimal("3383.33")
    assert seller.sql("SELECT kind, message FROM system.alerts") == []
    assert seller.sql("SELECT * FROM system.dead_letters") == []


def test_what_the_data_cannot_decide_is_listed(seller: Seller) -> None:
    answer = seller.node.cli("metric", "query", "mrr", token=seller.token)
    assert "cannot confirm; see gold.revenue_assumptions" in answer.stderr
    assert seller.sql("SELECT assumption, subject FROM revenue_assumptions ORDER BY 1, 2") == [
        *(("above_retail", name) for name in ("dear", "dearer")),
        ("distinct_invoices", "confirmed"),
        *(
            ("mail_provider", f"{name}.example")
            for name in ("hillnet", "kana", "partner", "sky", "valleynet")
        ),
        ("recurring_product", "Untyped"),
        ("recurring_product", "unknown"),
        ("reseller_purchase", "partner"),
        *(("resold_usage", name) for name in ("daily", "monthly", "overage")),
        ("undated_upgrade", "units"),
        ("unused_agreement", "unread-2"),
    ]


@pytest.fixture(scope="module")
def outlook(seller: Seller) -> Seller:
    seller.cli("pack", "load", str(PACK.with_name("aws-outlook")), "--pin")
    for mart in ("retention_mart", "metered_usage", "cash_forecast"):
        seller.cli("mart", "rebuild", mart)
    return seller


def test_unbilled_units_of_a_resale_have_the_wholesale_price(outlook: Seller) -> None:
    # The metering records end in May, so June is not compared.
    assert outlook.sql(
        "SELECT customer_name, unbilled, unbilled_usd FROM metered_usage ORDER BY 1"
    ) == [
        ("dear", 2, 140),
        ("dearer", 2, None),
        ("metered", 2, 160),
        ("rebilled", 2, 120),
        ("uninvoiced", 2, None),
    ]
    assert outlook.sql("SELECT MEASURE(unbilled_usage__missing) FROM metrics.metering") == [(2,)]


def test_an_amendment_is_forecast_until_it_is_invoiced(outlook: Seller) -> None:
    assert outlook.sql(
        "SELECT agreement_id, day, certainty, amount FROM cash_forecast WHERE flow = 'billing' "
        "AND (basis = 'amendment' OR agreement_id = 'feedonly') ORDER BY 1"
    ) == [
        ("ancient", TODAY, "estimated", 500),
        ("apionly", TODAY, "estimated", 500),
        ("feedonly", TODAY, "estimated", 500),
        ("part", TODAY, "contracted", 300),
        ("raised", TODAY, "contracted", 500),
        ("wholesale", TODAY, "estimated", None),
    ]


def test_a_partial_month_of_usage_is_no_base_for_retention(outlook: Seller) -> None:
    assert outlook.sql(
        "SELECT customer_name, recurring_usd, year_ago_usd, starting_usd FROM retention_mart "
        f"WHERE month = '{month(3)}' AND customer_name IN ('partial', 'whole') ORDER BY 1"
    ) == [("partial", 120, 100, 100), ("whole", 120, 10, 10)]
