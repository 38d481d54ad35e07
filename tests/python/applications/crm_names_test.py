"""HubSpot's names and currency, and the tables of objects that the crm pack does not map."""

import json
import uuid
from collections.abc import Iterator
from decimal import Decimal

import pytest
from application_tenant import Tenant, serve
from hubspot import TOKEN, HubSpot
from lake import Node
from salesforce import Salesforce

DEALS = "SELECT name, stage_name, pipeline_name, owner_name, currency FROM crm_deal ORDER BY 1"
RECORDS = "SELECT count(*) FROM bronze.hubspot_deals"
SIGNED = {"pipeline": "88", "dealstage": "142", "amount": "1000"}


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    yield from serve(tmp_path_factory.mktemp("crm-names"))


def fill(hub: HubSpot) -> None:
    hub.currency = "EUR"
    hub.pipeline("deals", "88", "Enterprise", {"141": "Demo", "142": 'Contract "signed"'})
    for key in "123":
        hub.owner(key, firstName="Desk", lastName=key)
    hub.owner("4", archived=True, firstName="", email="former@seller.example")
    won = {"hs_is_closed_won": "true", "closedate": "2026-03-09T09:00:00Z"}
    hub.put("deals", "1", 3, {"companies": ["7"]}, dealname="Door", **SIGNED, **won)
    hub.objects["deals"]["1"]["properties"] |= {"hubspot_owner_id": "3", "deal_currency_code": ""}
    pounds = {"hubspot_owner_id": "4", "deal_currency_code": "GBP"}
    hub.put("deals", "2", 3, dealname="Roof", **SIGNED, **pounds)


def reader(node: Node, hub: HubSpot) -> Tenant:
    login = {"url": hub.address, "access_token": TOKEN, "api_version": hub.version}
    return Tenant(node, "crm", "hubspot", **login, objects=["deals"])


def missing_names(node: Node) -> list[str]:
    return [a["message"] for a in node.json("quality", "alerts") if a["kind"] == "names_missing"]


def connect(node: Node, source: str, objects: str, **config: str) -> str:
    options = ["--schedule", "none", "--config", json.dumps(config)]
    done = node.cli("connect", source, f"objects={objects}", *options)
    return done.stdout + done.stderr


def test_deals_get_names_and_the_currency_of_the_account(node: Node) -> None:
    with HubSpot(version="2026-09") as hub:
        fill(hub)
        tenant = reader(node, hub)
        tenant.read()
        assert node.sql(DEALS) == [
            ("Door", 'Contract "signed"', "Enterprise", "Desk 3", "EUR"),
            ("Roof", 'Contract "signed"', "Enterprise", "former@seller.example", "GBP"),
        ]
        hub.owner("5", firstName="New")
        hub.put("deals", "3", dealname="Wall", hubspot_owner_id="5", **SIGNED)
        tenant.read()
        assert node.sql(DEALS)[2][3] == "New"
        assert node.sql(RECORDS) == [(3,)], "a new owner needs no full read"
        hub.pipeline("deals", "88", "Enterprise", {"142": "Signed"})
        tenant.read()
        assert node.sql("SELECT DISTINCT stage, stage_name FROM crm_deal") == [("142", "Signed")]
    assert not missing_names(node)
    (rates := node.dir / "rates.yaml").write_text('EUR: [{from: "2026-01-01", rate: "1.25"}]')
    node.cli("pack", "load", "crm", "--pin", "--rates", str(rates))
    (spend := node.dir / "spend.csv").write_text("day,channel,amount\n2026-03-01,Web,100\n")
    node.cli("load", str(spend), "--name", "marketing_spend")
    for mart in ("marketing_mart", "marketing_assumptions"):
        node.cli("mart", "rebuild", mart)
    assert node.sql("SELECT sum(won_usd) FROM marketing_mart") == [(Decimal(1250),)]
    assert node.sql("SELECT assumption, records FROM marketing_assumptions") == [
        ("dollar_spend", 1)
    ]


def test_records_are_read_without_the_apis_of_names(node: Node) -> None:
    with HubSpot() as hub:
        fill(hub)
        hub.forbidden, hub.dropped = {"owners"}, {"pipelines"}
        tenant = reader(node, hub)
        tenant.read()
        tenant.read()
        assert node.sql(DEALS)[0] == ("Door", None, None, None, "EUR")
        owners, stages = sorted(missing_names(node))
        assert "crm.objects.owners.read" in owners and "pipelines/deals" in stages
        assert node.sql(RECORDS) == [(2,)]
        hub.forbidden, hub.dropped = set(), set()
        hub.refusals = {"/owners": [503]}
        tenant.read()
        assert node.sql(DEALS)[0] == ("Door", 'Contract "signed"', "Enterprise", "Desk 3", "EUR")
        assert len(missing_names(node)) == 2


def test_each_chosen_hubspot_object_gets_a_table(node: Node) -> None:
    node.token = node.tenant(f"t{uuid.uuid4().hex[:8]}")
    with HubSpot() as hub:
        hub.pipeline("tickets", "0", "Support", {"1": "New"})
        for key, subject in (("1", "Invoice is missing"), ("2", "Spam")):
            hub.put("tickets", key, 3, subject=subject, hs_pipeline="0", hs_pipeline_stage="1")
        login = {"url": hub.address, "access_token": TOKEN}
        assert "hubspot_meetings has no table" in connect(
            node, "hubspot", "deals,tickets,meetings", **login
        )
        tickets = "SELECT properties_subject, labels_stage FROM silver.hubspot_tickets ORDER BY 1"
        assert node.sql(tickets) == [("Invoice is missing", "New"), ("Spam", "New")]
        hub.archive("tickets", "2")
        hub.put("meetings", "9", hs_meeting_title="Kickoff")
        connect(node, "hubspot", "deals,tickets,meetings", **login)
        assert node.sql(tickets) == [("Invoice is missing", "New")]
        meetings = "SELECT properties_hs_meeting_title FROM silver.hubspot_meetings"
        assert node.sql(meetings) == [("Kickoff",)]


def test_a_chosen_salesforce_object_gets_a_table_before_it_has_records(node: Node) -> None:
    node.token = node.tenant(f"t{uuid.uuid4().hex[:8]}")
    campaigns = "SELECT name FROM silver.salesforce_campaign ORDER BY 1"
    with Salesforce() as org:
        login = {"url": org.address, "client_id": "app", "client_secret": "a secret"}
        connect(node, "salesforce", "Account,Campaign", **login)
        assert node.sql(campaigns) == []
        for key, name in (("7011", "Spring"), ("7012", "Winter")):
            org.put("Campaign", key, Name=name)
        connect(node, "salesforce", "Account,Campaign", **login)
        assert node.sql(campaigns) == [("Spring",), ("Winter",)]
        org.put("Campaign", "7012", Name="Winter", IsDeleted=1)
        connect(node, "salesforce", "Account,Campaign", **login)
        assert node.sql(campaigns) == [("Spring",)]
