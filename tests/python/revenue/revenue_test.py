"""The revenue marts and metrics. The expected figures of the named histories are model-labelled."""

import re
from collections import Counter
from collections.abc import Iterator
from dataclasses import replace
from datetime import date
from decimal import Decimal
from typing import Any

import pytest
import yaml
from agreement_histories import Version, generate, midnight, record
from lake import ROOT, Node
from mrr_model import bridge, commitments
from recognition_model import differences, tracks
from reference.manual import described
from revenue_seller import RATES, TODAY, Seller, serve

JAN, FEB, MAR, APR, MAY, JUN, JUL = (date(2026, month, 1) for month in range(1, 8))
NEXT_YEAR = date(2027, 1, 1)


def signed(name: str, start: date, end: date | None, dollars: int, **more: Any) -> Version:
    return replace(Version("", "a", name, start, end, dollars * 100, start), **more)


YEAR, QUARTER = signed("a", JAN, NEXT_YEAR, 2400), signed("a", JAN, APR, 600)
REPLACED = replace(YEAR, status="REPLACED", updated=APR, early_end=APR)
RENEWED = replace(QUARTER, status="RENEWED", updated=APR)
AMENDED = replace(YEAR, updated=MAR, value=300_000)
MONTH = signed("a", date(2025, 12, 31), date(2026, 1, 31), 70)
HALVES = ((JAN, 120_000), (JUL, 120_000))

# The versions in order of arrival, and the MRR from January to June.
HISTORIES = {
    "renewal": ([QUARTER, RENEWED, signed("b", APR, JUL, 450)], [200] * 3 + [150] * 3),
    "unknown-renewal": ([RENEWED], [200] * 4 + [0] * 2),
    "top-up": ([YEAR, REPLACED, signed("b", APR, NEXT_YEAR, 900)], [200] * 3 + [300] * 3),
    "overlap": ([YEAR, signed("b", APR, NEXT_YEAR, 0)], [200] * 6),
    "instalments": (
        [replace(REPLACED, instalments=HALVES), signed("b", APR, NEXT_YEAR, 300)],
        [200] * 3 + [100] * 3,
    ),
    "amendment": ([YEAR, AMENDED, YEAR], [200] * 2 + [260] * 4),
    "out-of-order": ([AMENDED, YEAR], [200] * 2 + [260] * 4),
    "cancellation": ([replace(YEAR, status="CANCELLED", updated=MAR)], [200] * 2 + [0] * 4),
    "return": ([QUARTER, signed("b", JUN, None, 0, fee=4900)], [200] * 3 + [0, 0, 49]),
    "to-usage": ([RENEWED, signed("b", APR, None, 0)], [200] * 3 + [0] * 3),
    "in-grace": ([MONTH, signed("b", date(2026, 3, 2), None, 0, fee=4900)], [70] * 2 + [49] * 4),
    "past-grace": ([MONTH, signed("b", date(2026, 3, 3), None, 0, fee=4900)], [0] * 2 + [49] * 4),
    "anniversary": ([signed("a", date(2026, 3, 15), date(2027, 3, 16), 2400)], [0] * 2 + [200] * 4),
    "thirds": ([signed("a", JAN, NEXT_YEAR, 100_000)], [Decimal("8333.33")] * 6),
    "signed-early": ([signed("a", APR, JUL, 600, accepted=FEB, updated=FEB)], [0] * 3 + [200] * 3),
    "withdrawn": (
        [signed("a", MAY, JUL, 600, accepted=JAN, updated=APR, status="CANCELLED", currency="EUR")],
        [0] * 6,
    ),
    "month-end": ([signed("a", date(2026, 1, 31), date(2026, 3, 15), 300)], [200] * 2 + [0] * 4),
    "ends-today": ([signed("a", date(2026, 5, 20), TODAY, 70)], [0] * 4 + [70, 0]),
    "starts-tomorrow": ([signed("a", date(2026, 6, 21), JUL, 70, updated=MAY)], [0] * 6),
    "euros": ([replace(YEAR, currency="EUR")], [220] * 2 + [240] * 4),
    "yen": ([replace(YEAR, currency="JPY")], [None] * 6),
    "services": ([replace(YEAR, resource="ProfessionalServicesProduct")], [0] * 6),
    "superseded": ([YEAR, replace(YEAR, status="SUPERSEDED", updated=MAY)], [0] * 6),
}


def of(customer: str, *versions: Version) -> list[Version]:
    chain = f"{customer}-a"
    return [
        replace(v, customer=customer, chain=chain, agreement=f"{customer}-{v.agreement}")
        for v in versions
    ]


MODELLED = [v for name, (versions, _) in HISTORIES.items() for v in of(name, *versions)]
GENERATED = generate(400, TODAY)
MODELLED += GENERATED
# Customers that depend on more than agreements have names that start with x.
OTHERS = [
    *of("x-private", RENEWED, signed("b", APR, JUL, 600, offer="offer-private")),
    *of("x-public", replace(YEAR, offer="offer-public")),
    *of("x-stranger", replace(YEAR, offer="offer-public")),
    *of("x-override", signed("a", JAN, JUN, 1000, currency="EUR")),
    *of("x-usage", signed("a", JAN, FEB, 0), signed("b", FEB, None, 0)),
    *of("x-no-term", signed("a", JAN, None, 600, status="EXPIRED", early_end=APR)),
    *of("x-metered", RENEWED, signed("b", APR, None, 0)),
    *of("x-refund", replace(YEAR, status="CANCELLED", updated=FEB)),
    *of("x-prepaid", YEAR, REPLACED, signed("b", APR, NEXT_YEAR, 900)),
    *of("x-arrears", QUARTER),
    *of("x-credit", QUARTER),
    *of("x-estimated", signed("a", APR, None, 0)),
    *of("x-products", replace(QUARTER, product="search")),
    replace(
        signed("x-second", JAN, MAY, 200, product="vault"), customer="x-products", chain="x-second"
    ),
    *of("x-unknown", replace(QUARTER, product="search")),
    replace(YEAR, agreement="x-yen", chain="x-yen", customer="x-unknown", currency="JPY"),
    *(
        replace(version, customer="x-two", chain=version.agreement)
        for version in (
            signed("x-renewed", JAN, JUL, 600),
            signed("x-due", date(2026, 1, 11), date(2026, 7, 11), 1200),
            signed("x-next", JUL, NEXT_YEAR, 600, accepted=JUN, updated=JUN),
        )
    ),
]


def opportunity(n: int, offer: str, stage: str = "Launched", **more: Any) -> dict[str, Any]:
    arn = f"arn:aws:aws-marketplace:us-east-1:111111111111:AWSMarketplace/Offer/{offer}"
    return {
        "Id": f"O{9 - n}",
        "Catalog": "AWS",
        "CreatedDate": midnight(date(2025, n, 1)),
        "LastModifiedDate": midnight(TODAY),
        "LifeCycle": {"Stage": stage},
        "Customer": {
            "Account": {"CompanyName": "Example", "AwsAccountId": offer.replace("offer", "x")}
        },
        "RelatedEntityIdentifiers": {"AwsMarketplaceOffers": [arn], "Solutions": [f"S-{n}"]},
    } | more


def usage(agreement: str, day: date, amount: str, **more: Any) -> dict[str, Any]:
    return {
        "usage_feed_id": f"{agreement}-{day}",
        "agreement_id": agreement,
        "update_date": midnight(day),
        "usage_date": midnight(day),
        "usage_quantity": "1",
        "estimated_revenue_in_pricing_currency": amount,
    } | more


def invoice(agreement: str, day: date, dollars: int, kind: str = "INVOICE") -> dict[str, Any]:
    return {
        "agreementId": agreement,
        "invoiceId": f"{agreement}-{day}",
        "invoiceType": kind,
        "issuedTime": midnight(day),
        "pricingCurrencyAmount": {"amount": str(dollars)},
    }


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    yield from serve(tmp_path_factory.mktemp("revenue"))


@pytest.fixture(scope="module", autouse=True)
def seller(node: Node) -> Seller:
    seller = Seller(node)
    node.cli("pack", "load", "aws-usage", "--pin")
    offer = {"EntityId": "offer-public", "Summary": {"OfferSummary": {"Targeting": ["None"]}}}
    seller.ingest("marketplace_offer", [offer | {"LastModifiedDate": midnight(JAN)}])
    opportunities = [
        opportunity(1, "offer-private", "Closed Lost"),
        opportunity(2, "offer-private", Catalog="Sandbox"),
        opportunity(3, "offer-private"),
        opportunity(4, "offer-private"),
        opportunity(5, "offer-public"),
    ]
    seller.ingest("opportunity", opportunities)
    overrides = [f"x-override-a,{m},{mrr}," for m, mrr in [(FEB, 50), (APR, ""), (MAY, 10)]]
    overrides += [f"unlisted,{FEB},30,x-not-listed", f"unlisted,{MAY},,"]
    seller.load("mrr_override", "agreement_id,from_month,mrr,account_id", *overrides)
    [unknown] = map(record, of("x-no-value", QUARTER))
    del unknown["estimatedCharges"]
    seller.ingest("marketplace_agreement", [*map(record, MODELLED + OTHERS), unknown])
    seller.sign(of("amendment", AMENDED), "second-connector")
    used = [
        usage("x-usage-a", FEB, "1.004"),
        usage("x-usage-b", FEB, "2.004"),
        usage("x-usage-b", MAR, "10", pricing_currency="EUR"),
        usage("x-usage-b", APR, "10", delete_date=midnight(MAY)),
        usage("x-usage-b", MAY, "10", pricing_currency="JPY"),
        usage("x-metered-b", APR, "1"),
        usage("x-estimated-a", APR, "1"),
        usage("unknown", MAY, "7"),
    ]
    seller.ingest("marketplace_daily_usage", used)
    memo = {"agreementId": "x-refund-a", "invoiceId": "c1", "invoiceType": "CREDIT_MEMO"}
    memo |= {"issuedTime": midnight(MAR), "pricingCurrencyAmount": {"amount": "2500"}}
    invoices = [
        invoice("x-prepaid-a", JAN, 2400),
        invoice("x-prepaid-b", APR, 900),
        invoice("x-arrears-a", APR, 600),
        invoice("x-refund-a", JAN, 2400),
        invoice("x-no-term-a", FEB, 600),
        invoice("x-credit-a", JAN, 600),
        invoice("x-credit-a", FEB, 90, "CREDIT_MEMO"),
        invoice("x-estimated-a", MAY, 3),
    ]
    seller.ingest("marketplace_invoice", [memo, *invoices])
    seller.build()
    node.cli("mart", "rebuild", "recognition_mart", timeout=600)
    return seller


def monthly(node: Node, column: str, customer: str, mart: str = "revenue_mart") -> list[Any]:
    query = f"SELECT month, sum({column}) FROM {mart} WHERE customer_id = '{customer}' GROUP BY 1"
    by_month = dict(node.sql(query))
    return [by_month.get(month, 0) for month in (JAN, FEB, MAR, APR, MAY, JUN)]


@pytest.mark.parametrize("name", HISTORIES)
def test_mrr_of_a_named_history(node: Node, name: str) -> None:
    assert monthly(node, "mrr_usd", name) == HISTORIES[name][1]


def test_bridge_equals_the_model(seller: Seller) -> None:
    expected = bridge(MODELLED, RATES, TODAY)
    assert len({column for row in expected.values() for column in row}) == 15
    actual = {key: row for key, row in seller.bridge().items() if (key[0] or "x")[0] != "x"}
    assert actual == expected


def test_every_row_adds_up(node: Node) -> None:
    total = "new_usd + expansion_usd + reactivation_usd + contraction_usd + churn_usd + fx_usd"
    query = f"SELECT DISTINCT opening_usd + {total} - mrr_usd FROM revenue_mart"
    assert node.sql(f"{query} WHERE opening_usd + mrr_usd IS NOT NULL") == [(0,)]


@pytest.mark.parametrize(
    ("customer", "column", "expected"),
    [
        ("amendment", "booked_usd", [2400, 0, 600, 0, 0, 0]),
        ("yen", "booked_usd", [None, 0, 0, 0, 0, 0]),
        ("instalments", "booked_usd", [2400, 0, 0, -900, 0, 0]),
        ("services", "booked_usd", [2400, 0, 0, 0, 0, 0]),
        ("superseded", "booked_usd", [2400, 0, 0, 0, -2400, 0]),
        ("x-refund", "booked_usd", [2400, 0, -2400, 0, 0, 0]),
        ("withdrawn", "booked_usd", [660, 0, 0, -660, 0, 0]),
        ("withdrawn", "backlog_usd", [660, 660, 720, 0, 0, 0]),
        ("signed-early", "booked_usd", [0, 600, 0, 0, 0, 0]),
        ("signed-early", "backlog_usd", [0, 600, 600, 400, 200, Decimal("66.67")]),
        ("signed-early", "pending_arr_usd", [0, 2400, 2400, 0, 0, 0]),
        ("thirds", "contract_arr_usd", [100_000] * 6),
        ("x-no-term", "mrr_usd", [None] * 3 + [0] * 3),
        ("x-not-listed", "mrr_usd", [0, 30, 30, 30, 0, 0]),
    ],
)
def test_contract_figures(node: Node, customer: str, column: str, expected: list[Any]) -> None:
    assert monthly(node, column, customer, "contract_mart") == expected


@pytest.mark.parametrize(
    ("customer", "column", "expected"),
    [
        ("x-prepaid", "recognized_usd", [200, 200, 200, 300, 300, 200]),
        ("x-prepaid", "deferred_usd", [2200, 2000, 1800, 2400, 2100, 1900]),
        ("x-arrears", "unbilled_usd", [200, 400, 600, 0, 0, 0]),
        ("x-refund", "recognized_usd", [200, 0, -300, 0, 0, 0]),
        ("x-credit", "recognized_usd", [200, 140, 170, 0, 0, 0]),
        ("x-credit", "deferred_usd", [400, 170, 0, 0, 0, 0]),
        ("x-no-term", "recognized_usd", [0, 600, 0, 0, 0, 0]),
        ("x-no-term", "unpriced", [1, 1, 1, 0, 0, 0]),
        ("x-estimated", "recognized_usd", [0, 0, 0, 1, 2, 0]),
        ("x-estimated", "unbilled_usd", [0, 0, 0, 1, 0, 0]),
        ("services", "recognized_usd", [200] * 5 + [Decimal("133.33")]),
        ("superseded", "recognized_usd", [0] * 6),
        ("euros", "recognized_usd", [220, 220, 240, 240, 240, 160]),
        ("yen", "recognized_usd", [None] * 6),
    ],
)
def test_recognition(node: Node, customer: str, column: str, expected: list[Any]) -> None:
    assert monthly(node, column, customer, "recognition_mart") == expected


def test_recognized_revenue_equals_the_model(node: Node) -> None:
    rows = node.sql(
        "SELECT chain_id, currency, month, (sum(recognized_local) * 100)::bigint "
        "FROM recognition_mart GROUP BY 1, 2, 3"
    )
    actual = {tuple(key): cents for *key, cents in rows}
    assert differences(list(tracks(GENERATED)), actual, TODAY) == []


@pytest.mark.parametrize(
    ("customer", "month", "expected"), [("x-no-term", FEB, (1, 0, 0)), ("x-usage", MAY, (0, 1, 0))]
)
def test_omitted_rows_are_counted_per_amount(
    node: Node, customer: str, month: date, expected: tuple[int, ...]
) -> None:
    where = f"WHERE customer_id = '{customer}' AND month = '{month}'"
    for model, names in {
        "revenue": ("mrr", "usage_revenue", "billed_revenue"),
        "contracts": ("contract_mrr", "contract_usage", "contract_billed"),
    }.items():
        counts = ", ".join(f"MEASURE({name}__missing)" for name in names)
        assert node.sql(f"SELECT {counts} FROM metrics.{model} {where}") == [expected]


def test_a_complete_total_has_no_warning(node: Node) -> None:
    assert "without an exchange rate for JPY" in node.cli("metric", "query", "mrr").stderr
    assert " without " not in node.cli("metric", "query", "billed_revenue").stderr


def test_ledger_adds_up_to_what_buyers_owe(node: Node) -> None:
    rows = node.sql(
        "SELECT agreement_id, sum(amount_local) * 100 FROM booking_ledger "
        "WHERE agreement_id LIKE 'agmt-%' GROUP BY 1 HAVING sum(amount_local) <> 0"
    )
    assert dict(rows) == commitments(GENERATED)


def test_customer_is_active_while_it_pays(node: Node) -> None:
    assert monthly(node, "is_active::int", "x-usage") == [0, 1, 1, 0, 1, 1]
    assert monthly(node, "churn_usd", "to-usage") == [0, 0, 0, -200, 0, 0]
    assert monthly(node, "contraction_usd", "x-metered") == [0, 0, 0, -200, 0, 0]
    assert monthly(node, "is_active::int", "x-metered") == [1, 1, 1, 1, 0, 0]


def test_unknown_figures_are_null(node: Node) -> None:
    where = f"WHERE customer_id = 'x-no-term' AND month = '{JAN}'"
    measures = "MEASURE(mrr), MEASURE(mrr__missing), MEASURE(usage_revenue)"
    assert node.sql(f"SELECT {measures} FROM metrics.revenue {where}") == [(None, 1, None)]
    query = f"SELECT MEASURE(bookings_without_term) FROM metrics.booking_entries {where}"
    assert node.sql(query) == [(600,)]
    # The product that has ended must not turn the unknown one into 0.
    query = "SELECT MEASURE(mrr), MEASURE(arr) FROM metrics.revenue WHERE customer_id = 'x-unknown'"
    assert node.sql(query) == [(None, None)]


def test_churn_by_product(node: Node) -> None:
    assert node.sql(
        "SELECT product, MEASURE(contraction_mrr), MEASURE(churned_mrr), "
        "MEASURE(product_churned_mrr), "
        "MEASURE(mrr) FROM metrics.revenue WHERE customer_id = 'x-products' GROUP BY 1 ORDER BY 1"
    ) == [("search", -200, 0, -200, 0), ("vault", 0, -50, -50, 0)]


def test_upcoming_renewals(node: Node) -> None:
    assert node.sql(
        "SELECT day, agreement_id, MEASURE(renewing_arr) FROM metrics.renewals "
        "WHERE customer_id IN ('renewal', 'top-up', 'cancellation', 'services', 'return') "
        "GROUP BY 1, 2 ORDER BY 1"
    ) == [(JUL, "renewal-b", 1800), (NEXT_YEAR, "top-up-b", 3600)]


def test_one_renewal_does_not_hide_another_agreement_that_is_due(node: Node) -> None:
    assert node.sql(
        "SELECT agreement_id, MEASURE(renewing_arr) FROM metrics.renewals "
        "WHERE customer_id = 'x-two' GROUP BY 1 ORDER BY 1"
    ) == [("x-due", 2400), ("x-next", 1200)]


def test_manual_defines_every_column_and_metric(node: Node) -> None:
    pages = ("marts/revenue", "marts/bookings", "marts/recognition")
    text = "".join((ROOT / f"docs/{page}.md").read_text() for page in pages)
    names = set()
    for file in ("revenue", "recognition"):
        metrics = yaml.safe_load((ROOT / f"packs/aws-partner/metrics/{file}.yaml").read_text())
        names |= {metric["name"] for metric in metrics["metrics"] if "name" in metric}
    models = ("revenue", "contracts", "booking_entries", "renewals", "recognition")
    assert names == {name for model in models for name in described("mart-metrics", model)}
    for mart in ("revenue_mart", "contract_mart", "booking_ledger", "recognition_mart"):
        columns = {name for name, *_ in node.sql(f"DESCRIBE {mart}") if name[0] != "_"}
        assert columns - {"as_of_date"} == described("mart-columns", mart)
    for example in re.findall(r"```sql\n(.*?)```", text, re.S):
        assert node.sql(example)


def test_override_applies_while_the_agreement_is_in_force(node: Node) -> None:
    assert monthly(node, "mrr_usd", "x-override") == [220, 55, 60, 240, 12, 0]


def test_agreement_without_a_value_is_unpriced(node: Node) -> None:
    assert monthly(node, "unpriced", "x-no-value") == [1, 1, 1, 0, 0, 0]
    question = ("mrr", "--by", "month", "--filter", "customer_id=x-no-value")
    assert "omits 3 rows without a value" in node.cli("metric", "query", *question).stderr
    assert node.sql(
        "SELECT MEASURE(mrr__missing), MEASURE(net_retention__missing) FROM metrics.revenue "
        f"WHERE customer_id = 'x-no-value' AND month = '{MAR}'"
    ) == [(1, 1)]


def test_usage_is_converted_and_rounded_once(node: Node) -> None:
    assert monthly(node, "usage_usd", "x-usage") == [0, Decimal("3.01"), 12, 0, None, 0]
    assert monthly(node, "unpriced", "x-usage") == [0, 0, 0, 0, 1, 0]
    assert monthly(node, "mrr_usd", "x-usage") == [0] * 6
    assert node.sql("SELECT MEASURE(usage_revenue__missing) FROM metrics.revenue") == [(1,)]
    unmatched = "SELECT month, usage_usd FROM revenue_mart WHERE customer_id IS NULL"
    assert node.sql(unmatched) == [(MAY, 7)]


def test_chain_is_attributed_to_the_oldest_won_opportunity(node: Node) -> None:
    assert node.sql(
        "SELECT DISTINCT agreement_id, pc_opportunity_id, partner_solution_id FROM contract_mart "
        "WHERE pc_opportunity_id IS NOT NULL ORDER BY 1"
    ) == [("x-private-a", "O6", "S-3"), ("x-private-b", "O6", "S-3"), ("x-public-a", "O4", "S-5")]


def test_metrics_of_a_quarter(node: Node, seller: Seller) -> None:
    in_quarter = {key: row for key, row in seller.bridge().items() if JAN <= key[1] <= MAR}
    lacking = {customer for (customer, _), row in in_quarter.items() if None in row.values()}
    names = ", ".join(f"'{customer}'" for customer in lacking)
    rows = [(key, row) for key, row in in_quarter.items() if key[0] not in lacking]
    march = [Counter(row) for (_, month), row in rows if month == MAR]
    quarter = [Counter(row) for _, row in rows]

    def usd(rows: list[Counter[str]], column: str) -> float:
        return float(sum(row[f"{column}_usd"] for row in rows)) / 100

    cohort = [row for row in march if row["mrr_year_ago_usd"]]
    kept = [Counter(mrr_usd=min(row["mrr_usd"], row["mrr_year_ago_usd"])) for row in cohort]
    left = [not row["is_active"] for row in quarter if row["was_active"]]
    opening = usd([Counter(row) for (_, month), row in rows if month == JAN], "opening")
    moves = ("new", "expansion", "reactivation", "contraction", "fx")
    expected = {f"{move}_mrr": usd(quarter, move) for move in moves} | {
        "mrr": usd(march, "mrr"),
        "mrr__missing": sum(row["unpriced_mrr"] for row in march),
        "arr": usd(march, "arr"),
        "opening_mrr": opening,
        "churned_mrr": usd(quarter, "churn"),
        "net_new_mrr": usd(march, "mrr") - opening - usd(quarter, "fx"),
        "churn_rate": -usd(quarter, "churn") / usd(quarter, "opening"),
        "net_retention": usd(cohort, "mrr") / usd(cohort, "mrr_year_ago"),
        "gross_retention": usd(kept, "mrr") / usd(cohort, "mrr_year_ago"),
        "active_customers": sum(row["is_active"] for row in march),
        "customer_churn_rate": sum(left) / len(left),
        "usage_revenue": 15.01,
    }
    measures = ", ".join(f"MEASURE({name})" for name in expected)
    source = f"FROM metrics.revenue WHERE quarter = DATE '{JAN}'"
    ratios = "MEASURE(mrr), MEASURE(churn_rate), MEASURE(net_retention), MEASURE(gross_retention)"
    assert node.sql(f"SELECT {ratios} {source}") == [(None,) * 4]
    [found] = node.sql(f"SELECT {measures} {source} AND customer_id NOT IN ({names})")
    assert dict(zip(expected, map(float, found), strict=True)) == pytest.approx(expected, abs=1e-6)
    assert node.sql(
        "SELECT product, MEASURE(contract_mrr), MEASURE(bookings) FROM metrics.contracts "
        "WHERE partner_solution_id = 'S-3' GROUP BY 1"
    ) == [("prod-1", 200, 1200)]


@pytest.mark.parametrize(
    ("mart", "key"),
    [("revenue_mart", "customer_id=top-up"), ("contract_mart", "agreement_id=top-up-b")],
)
def test_explain_lists_the_whole_chain(node: Node, mart: str, key: str) -> None:
    cell = (f"gold.{mart}", "mrr_usd", f"month={APR}", key)
    text = node.cli("explain", "cell", *cell, timeout=600).stdout
    assert "replaced" in text and "900" in text and "renewal-a" not in text


def test_explain_traces_a_span_to_its_source(node: Node) -> None:
    key = ("agreement_id=amendment-a", f"last_updated_at={MAR}")
    traced = node.cli("explain", "cell", "gold.contract_spans", "mrr_local", *key, timeout=600)
    assert ".ndjson" in traced.stdout


def test_amortize_rounds_half_up_and_propagates_unknown_amounts(node: Node) -> None:
    steps = [(3, "false"), (2, "true"), (-99, "true"), ("NULL", "true"), (2, "true"), (2, "NULL")]
    values = ", ".join(f"({n}, {amount}, {carries})" for n, (amount, carries) in enumerate(steps))
    assert node.sql(
        f"SELECT amortize(amount, DATE '{JAN}', DATE '{MAR}', carries) OVER (ORDER BY n) "
        f"FROM (VALUES {values}) AS t (n, amount, carries) ORDER BY n"
    ) == [(2,), (3,), (0,), (None,), (None,), (1,)]
