"""The reconciliation of a seller with two CRMs, and with data subscriptions beside its feeds."""

import json
from collections.abc import Iterator
from datetime import date, datetime
from decimal import Decimal
from typing import Any

import pytest
from console_site import Site
from data_subscriptions import ACCOUNT, AGREEMENTS, USAGE, Deliveries, change
from feed_deals import Deals, month
from feed_seller import PACK, TODAY, Seller, serve
from lake import wait_until
from reconciled_sales import PRODUCTS, Sales
from reconciliation_long_test import DIFFERENCES, FINDINGS, by_first, upload
from report_blocks import amount, blocks, dollars
from untidy_outlook_long_test import with_outlook

MATCHES = "SELECT agreement_id, matched_by FROM deal_reconciliation WHERE match_status = 'matched'"
LINK = "https://aws.amazon.com/marketplace/procurement?productId=p&offerId=offer-link"
SYNCED = "006000000000001"
SYNCED_OPEN = "006000000000002"


class Overlaps(Sales):
    def __init__(self) -> None:
        Deals.__init__(self)
        record = {"EntityId": "p", "Summary": {"EntityType": PRODUCTS["p"], "Name": "p"}}
        self.api["marketplace_product"].append(record | {"LastModifiedDate": month(-30)})
        self._won_deals()
        self._pipeline()
        self._fees()
        self.sell("metered", 3, 0, offer="public")
        self.use("metered", 4, 100)
        self.use("metered", 5, 200)

    def hubspot(self, number: int, name: str, amount: int, state: str, **more: Any) -> None:
        company = name.partition("-")[0]
        times = {"createdAt": month(-26), "updatedAt": month(6, 2), "archived": False}
        account = {"id": f"h-{company}", "properties": {"name": company.upper()}}
        self.api["hubspot_companies"].append(account | times)
        properties = {
            "dealname": name,
            "amount": str(amount),
            "closedate": month(8 if state == "open" else 3),
            "hs_is_closed": json.dumps(state != "open"),
            "hs_is_closed_won": json.dumps(state == "won"),
            "deal_currency_code": "USD",
            "offer_notes": None,
        }
        deal = {"id": str(number), "associations": {"companies": [account["id"]]}}
        self.api["hubspot_deals"].append(deal | times | {"properties": properties | more})

    def _won_deals(self) -> None:
        for name in ("synced", "moved", "dearer", "link", "paper", "pair", "pair-2", "custom"):
            self.sell(name, 3, 24_000, product=name)
        self.win("synced", month(3), 24_000, Id=f"{SYNCED}AAA")
        copy = {"hs_salesforceopportunityid": SYNCED, "aws_offer_id": "offer-synced"}
        self.hubspot(1, "synced-renamed", 24_000, "won", **copy)
        # The seller stopped using Salesforce for this deal before it closed.
        self.win("moved", month(2), 20_000, IsClosed=False, IsWon=False)
        self.hubspot(2, "moved", 24_000, "won", aws_offer_id="offer-moved")
        self.hubspot(3, "dearer", 30_000, "won", aws_offer_id="offer-dearer")
        self.win("link", month(3), 24_000, AWS_Offer_ID__c=LINK)
        self.win("paper", month(3), 24_000)
        self.win("pair", month(3), 48_000, AWS_Offer_ID__c="offer-pair\r\noffer-pair-2")
        self.win("custom", month(3), 24_000, Marketplace_Ref__c="offer-custom")
        for name, text in (("blank", "N/A"), ("later", "to be confirmed")):
            self.win(name, month(1), 900, Marketplace_Ref__c=text)

    def _pipeline(self) -> None:
        still_open = {"IsClosed": False, "IsWon": False}
        self.win("both", month(8), 5000, Id=f"{SYNCED_OPEN}AAA", **still_open)
        self.hubspot(4, "both", 5000, "open", hs_salesforceopportunityid=f"{SYNCED_OPEN}AAA")
        self.co_sell("both", "Qualified", 5000, PartnerOpportunityIdentifier="4")
        # Deals of one CRM are distinct, even if they have one name.
        self.win("alike", month(8), 700, **still_open)
        self.hubspot(5, "alike", 700, "open")
        self.hubspot(6, "alike", 700, "open")
        self.win("regions", month(8), 30, ACE_IDs__c="O2000001, O2000002", **still_open)
        for name in ("O2000001", "O2000002"):
            self.co_sell("regions", "Qualified", 15, Id=name, PartnerOpportunityIdentifier=None)

    def _fees(self) -> None:
        # The first fee is too high by exactly the second one, which has yet to arrive.
        self.prepay("twice", -10, 100_000, "3")
        self.sell("twice-2", 2, 120_000, parts=4)
        self.charge("twice-2", 2, 30_000, "3", 3)
        self.charge("twice-2", 5, 30_000, None, 3)
        self.win("twice", month(-10), 100_000, "twice")
        self.win("twice-2", month(2), 120_000, "twice-2")


def subscribe(seller: Seller, sales: Overlaps) -> None:
    def put(key: str, content: bytes) -> None:
        (path := seller.dir / "subscriptions" / key).parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(content)

    def agreement(name: str, buyer: str, value: int, visibility: str) -> dict[str, Any]:
        roles = ("partner", "recipient", "proposer")
        row: dict[str, Any] = {f"{role}_aws_account_id": ACCOUNT for role in roles}
        row |= {"agreement_id": name, "subscriber_aws_account_id": buyer, "product_id": "p"}
        row |= {"offer_id": f"offer-{name}", "offer_visibility": visibility, "status": "ACTIVE"}
        row |= {"agreement_start_date": "2026-03-01", "agreement_end_date": "2027-03-01"}
        row |= {"agreement_acceptance_date": "2026-03-01", "currency_code": "USD"}
        return change("INSERT", "2026-03-02", **row, estimated_agreement_value=Decimal(value))

    def usage(day: date, amount: int) -> dict[str, Any]:
        row = {"internal_usage_line_item_id": f"line-{day}", "usage_date": str(day)}
        row |= {"agreement_id": "metered", "product_id": "p", "currency": "USD"}
        amounts = {"estimated_usage_units": Decimal(1), "estimated_revenue": Decimal(amount)}
        return change("INSERT", datetime(2026, 6, 1).isoformat(), **row, **amounts)

    aws = Deliveries(put)
    agreements = [
        agreement("metered", sales.numbers["metered"], 0, "Public"),
        agreement("unlisted", "777777777777", 8000, "Private"),
        agreement("shop", "888888888888", 600, "Public"),
    ]
    aws.deliver(AGREEMENTS, TODAY, agreements)
    aws.deliver(USAGE, TODAY, [usage(month(5, 5), 200), usage(month(5, 6), 30)])
    config = json.dumps({"url": str(seller.dir / "subscriptions")})
    seller.cli(
        "connector", "create", "--name", "aws", "--kind", "data-subscriptions", "--config", config
    )
    seller.cli("run", "start", "aws", "--follow")


def fill(seller: Seller) -> None:
    sales = Overlaps()
    sales.deliver(seller)
    subscribe(seller, sales)
    columns = "contract_id,crm_account_id,start_date,end_date,value,aws_agreement_id,crm_deal_id"
    contract = "signed,paper,2026-03-01,2027-02-28,24000,paper,deal-paper"
    upload(seller, "direct_contract", columns, contract)


@pytest.fixture(scope="module")
def seller(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Seller]:
    for node in serve(tmp_path_factory.mktemp("overlaps")):
        seller = with_outlook(node)
        seller.cli("pack", "load", str(PACK.with_name("crm")), "--pin")
        fill(seller)
        for mart in ("fee_checks", "deal_reconciliation", "contract_mart"):
            seller.cli("mart", "rebuild", mart)
        yield seller


def test_the_pipeline_has_a_deal_of_two_crms_or_two_opportunities_once(seller: Seller) -> None:
    query = "SELECT co_selling, MEASURE(open_pipeline) FROM metrics.deals GROUP BY 1"
    assert by_first(seller, query) == {"co-sold": 5030, "not co-sold": 1400}


def test_only_the_planted_deals_differ(seller: Seller) -> None:
    assert by_first(seller, FINDINGS) == {
        "3": ("another amount", 6000),
        "unlisted": ("accepted without a won deal", -8000),
    }
    by_offer = ("synced", "moved", "link", "pair", "twice", "twice-2")
    assert by_first(seller, MATCHES) == dict.fromkeys(by_offer, "offer") | {"paper": "contract"}
    shop = "SELECT match_status FROM deal_reconciliation WHERE record_id = 'shop'"
    assert seller.sql(shop) == [("no match needed",)]


def test_a_missing_fee_does_not_offset_an_overcharge(seller: Seller) -> None:
    assert by_first(seller, DIFFERENCES) == {"twice-2": ("probably overcharged", 450, 900)}
    home = blocks(Site(seller.node).http(seller.token).get("/").text)
    assert amount(home["Overcharged fees"]) == dollars(450)


def test_usage_counts_once_although_its_ids_differ(seller: Seller) -> None:
    query = "SELECT month, sum(usage_usd) FROM contract_mart WHERE usage_usd <> 0 GROUP BY 1"
    assert by_first(seller, query) == {month(4): 100, month(5): 230}
    cell = ("metrics.contracts", "contract_usage", "agreement_id=metered", "month=2026-05-01")
    sources = json.loads(seller.cli("explain", "cell", *cell))["sources"]
    tables = sorted(source["table"].removeprefix("silver.") for source in sources)
    assert tables == ["daily_usage", "daily_usage", "subscription"]


def test_finance_decides_differences_and_observers_see_no_names(seller: Seller) -> None:
    node, slug = seller.node, seller.dir.name
    admin = Site(node).user(slug, "admin")
    tokens = {}
    for preset in ("finance", "observer"):
        address = f"{preset}@{slug}.example"
        node.cli("user", "invite", address, "--preset", preset, token=admin)
        tokens[preset] = node.json("token", "create", "--user", address, token=admin)["secret"]
    assert "regions" in seller.cli("report", "show", "pipeline")
    shown = node.cli("report", "show", "pipeline", token=tokens["observer"]).stdout
    assert "6430" in shown and "regions" not in shown

    (file := seller.dir / "decisions.csv").write_text("agreement_id,is_renewal\ntwice-2,yes\n")
    node.cli("load", str(file), "--name", "fee_override", token=tokens["finance"])
    seller.cli("mart", "rebuild", "fee_checks")
    assert by_first(seller, DIFFERENCES) == {"twice-2": ("overcharged", 450, 900)}
    alerts = "SELECT subject FROM system.alerts WHERE kind = 'mart_check_failed'"
    wait_until("the alert is raised", lambda: ("fee_checks",) in seller.sql(alerts))
    home = Site(node).http(seller.token).get("/").text
    assert "AWS has charged a higher listing fee than expected" in home


def test_the_seller_names_the_field_with_the_offer(seller: Seller) -> None:
    seller.cli("pack", "set", "crm", "offer_field=marketplace_ref__c")
    seller.cli("mart", "rebuild", "deal_mart")
    named = "SELECT deal_id, offers FROM deal_mart WHERE cardinality(offers) > 0"
    assert by_first(seller, named) == {"deal-custom": ["offer-custom"]}
