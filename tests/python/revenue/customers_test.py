"""Links between AWS accounts, opportunities and CRM accounts, and their effect on revenue."""

import re
from collections.abc import Iterator
from datetime import date
from random import Random
from typing import Any

import pytest
from agreement_histories import Version, midnight
from lake import ROOT, Node
from revenue_seller import Seller, serve

START, MOVE, END = date(2025, 3, 30), date(2026, 4, 2), date(2027, 4, 2)
PAGE = (ROOT / "docs/marts/customers.md").read_text()
DEAL = "006000000000001"
RANDOM = Random(1)
# The account and the DUNS number of each generated opportunity.
PAIRS = {f"G{n}": (RANDOM.randrange(100, 160), RANDOM.randrange(200, 260)) for n in range(80)}


def account(number: int) -> str:
    return f"{number:012}"


def contract(buyer: int, start: date, end: date, cents: int, offer: str = "shared") -> Version:
    return Version(account(buyer), f"a{buyer}", f"a{buyer}", start, end, cents, start, offer=offer)


def opportunity(
    key: str, name: str, buyer: int = 0, offer: str = "", **more: str
) -> dict[str, Any]:
    return {
        "Id": key,
        "Catalog": "AWS",
        "LastModifiedDate": midnight(START),
        "Customer": {"Account": {"CompanyName": name, "AwsAccountId": account(buyer), **more}},
        "RelatedEntityIdentifiers": {"AwsMarketplaceOffers": [f"Offer/{offer}"]},
    }


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    yield from serve(tmp_path_factory.mktemp("customers"))


@pytest.fixture(scope="module", autouse=True)
def seller(node: Node) -> Seller:
    seller, changed = Seller(node), {"SystemModstamp": midnight(START)}
    for pack in ("crm", "aws-usage"):
        node.cli("pack", "load", pack, "--pin")
    opportunities = [
        opportunity("O1", "Alder", 2) | {"PartnerOpportunityIdentifier": DEAL},
        opportunity("O2", "Alder EU", offer="private", WebsiteUrl="HTTPS://www.Alder.example/eu"),
        opportunity("O3", "Birch, Inc.", 3, WebsiteUrl="gmail.com"),
        opportunity("O4", "BIRCH GmbH", 4, "shared", WebsiteUrl="gmail.com"),
        opportunity("O5", "Test", 3, WebsiteUrl="alder.example") | {"Catalog": "Sandbox"},
        opportunity("O6", "Cedar", 6, Duns="111111112"),
        opportunity("O7", "Cedar", 7, Duns="111111112"),
        opportunity("O8", "Cedar", 8, Duns="111111112"),
        *(opportunity(f"R{n}", f"Resold {n}", 9) for n in range(11)),
        *(opportunity(key, key, buyer, Duns=str(duns)) for key, (buyer, duns) in PAIRS.items()),
    ]
    seller.ingest("opportunity", opportunities)
    seller.ingest("salesforce_opportunity", [{"Id": f"{DEAL}AAA", "AccountId": "C1"} | changed])
    used = [
        {"usage_feed_id": day, "agreement_id": "a2", "usage_date": day, "update_date": day}
        | {"usage_quantity": "1", "estimated_revenue_in_pricing_currency": amount}
        for day, amount in (("2025-12-10", "20"), ("2026-02-10", "20"), ("2026-03-10", "10"))
    ]
    seller.ingest("marketplace_daily_usage", used)
    company = {"Id": "C1", "Name": "Alder Group", "Website": "alder.example"}
    seller.ingest("salesforce_account", [company | changed])
    seller.load(
        "customer_override",
        "source,source_id,customer_id,customer_name,detach",
        "aws_account,8,,Spin-off,true",
        "aws_account,10,7,,",
        "aws_account,11,,Elm,",
        "aws_account,12,,Elm,",
    )
    moved = [
        contract(2, START, date(2026, 3, 30), 120_000),
        contract(1, MOVE, END, 180_000, "private"),
    ]
    seller.sign(moved + [contract(buyer, MOVE, END, 1200) for buyer in (3, 4, 5, 8, 11)])
    for mart in ("customer_suggestions", "customer_features"):
        node.cli("mart", "rebuild", mart, timeout=600)
    return seller


def test_identifiers_and_overrides_link_records(node: Node) -> None:
    rows = node.sql(
        "SELECT customer_id::int, customer_name, aws_accounts::int[], opportunities, crm_accounts "
        f"FROM customer_mart WHERE customer_id < '{account(100)}' ORDER BY 1"
    )
    assert rows == [
        (2, "Alder Group", [1, 2], ["O1", "O2"], ["C1"]),
        (3, "Birch, Inc.", [3], ["O3"], None),
        (4, "BIRCH GmbH", [4], ["O4"], None),
        (5, account(5), [5], None, None),
        (6, "Cedar", [6, 7, 10], ["O6", "O7", "O8"], None),
        (8, "Spin-off", [8], None, None),
        (11, "Elm", [11, 12], None, None),
    ]
    assert node.sql("SELECT count(*) FROM customer_mart WHERE customer_name ~ '^Resold'") == [(11,)]


def test_links_are_transitive(node: Node) -> None:
    groups: list[set[int]] = []
    for pair in map(set, PAIRS.values()):
        merged = pair.union(*(group for group in groups if group & pair))
        groups = [group for group in groups if not group & pair] + [merged]
    expected = [sorted(key for key in PAIRS if PAIRS[key][0] in group) for group in groups]
    assert max(map(len, expected)) > 10
    rows = node.sql("SELECT opportunities FROM customer_mart WHERE customer_name LIKE 'G%'")
    assert sorted(keys for (keys,) in rows) == sorted(expected)


def test_similar_names_are_suggested(node: Node) -> None:
    assert node.sql(
        "SELECT customer_name, similar_customer_name FROM customer_suggestions "
        "WHERE customer_name < 'G'"
    ) == [("BIRCH GmbH", "Birch, Inc.")]


def test_features(node: Node) -> None:
    assert node.sql(
        "SELECT tenure_months, mrr_trend, usage_trend, days_to_renewal "
        "FROM platinum.customer_features "
        "WHERE customer_name = 'Alder Group' AND month IN ('2025-03-01', '2026-06-01') "
        "ORDER BY month"
    ) == [(0, None, None, 364), (15, 0.5, -0.75, 286)]
    # Earlier months would compare with months before the usage feed.
    query = "SELECT min(month) FROM platinum.customer_features WHERE usage_trend IS NOT NULL"
    assert node.sql(query) == [(date(2026, 6, 1),)]


def test_manual_examples(node: Node) -> None:
    for example in re.findall(r"```sql\n(.*?)```", PAGE, re.S):
        assert node.sql(example)


def test_move_between_accounts_is_not_churn_within_the_grace_period(
    node: Node, seller: Seller
) -> None:
    query = (
        "SELECT MEASURE(new_mrr), MEASURE(expansion_mrr), MEASURE(churned_mrr), "
        "MEASURE(reactivation_mrr) "
        "FROM metrics.revenue WHERE customer_name = 'Alder Group'"
    )
    assert node.sql(query) == [(100, 50, 0, 0)]
    node.cli("pack", "set", "aws-partner", "grace_days=2")
    seller.build()
    assert node.sql(query) == [(100, 0, -100, 150)]
