"""CRMs: what Salesforce and HubSpot have becomes tables that follow them."""

import json
import pathlib
import sys

import pytest
from cryptography.hazmat.primitives import serialization
from cryptography.hazmat.primitives.asymmetric import rsa
from lake import INGEST_PACK, ROOT, wait_until

sys.path.insert(0, str(pathlib.Path(ROOT) / "tests" / "standin"))
from answers import instant
from hubspot import TOKEN, HubSpot
from salesforce import ORGANISATION, Salesforce

DEALS = """SELECT d.name, d.amount, d.stage, d.is_won, a.name FROM crm_deal AS d
    LEFT JOIN crm_account AS a ON a.account_id = d.account_id ORDER BY 1"""


def connect(node, kind, config):
    if not node.token:
        node.token = node.tenant("acme")
        node.cli("pack", "load", "crm", "--pin", "--tenant", "acme")
    flags = ["--name", "crm", "--kind", kind, "--config", json.dumps(config)]
    return node.cli("connector", "create", "--tenant", "acme", *flags, check=False)


def read(node, *more):
    runs = node.json("run", "start", "--tenant", "acme", "crm", *more)
    for run in runs if isinstance(runs, list) else runs["runs"]:
        done = node.settled(run["id"])
        assert done["status"] == "succeeded", done


def deals(node):
    return [(*row[:1], str(row[1]), *row[2:]) for row in node.sql(DEALS)]


def fill(org):
    for i, name in enumerate(["Müller GmbH", 'Say "hi", Inc', "Claims\nLtd"]):
        org.put("Account", f"001{i}", 30, Name=name, AnnualRevenue=12500.5)
    org.put("Contact", "0031", 30, AccountId="0010", LastName="Doe", Email="d@x.example")
    org.put("Lead", "00Q1", 30, Company="Acme", LastName="Roe", IsConverted=0)
    for i in range(5):
        deal = {"Name": f"Deal {i}", "Amount": 100 * i, "StageName": "Qualify", "IsWon": 0}
        org.put(
            "Opportunity",
            f"006{i}",
            30,
            AccountId="0010",
            CloseDate="2026-04-01",
            **deal,
        )


def test_a_sales_organisation_is_tables_that_follow_it(node):
    with Salesforce() as org:
        fill(org)
        config = {"url": org.address, "client_id": "app", "client_secret": "another"}
        assert "Salesforce login failed" in connect(node, "salesforce", config).stderr
        config["client_secret"] = "a secret"
        created = connect(node, "salesforce", config)
        assert created.returncode == 0, created.stderr
        tested = node.cli("connector", "test", "--tenant", "acme", "crm").stdout
        assert f"account {ORGANISATION} can be read" in tested
        read(node)
        assert len(deals(node)) == 5
        assert deals(node)[1] == ("Deal 1", "100.00", "Qualify", False, "Müller GmbH")
        names = "SELECT name, annual_revenue FROM crm_account ORDER BY account_id"
        assert [(name, str(of)) for name, of in node.sql(names)] == [
            ("Müller GmbH", "12500.50"),
            ('Say "hi", Inc', "12500.50"),
            ("Claims\nLtd", "12500.50"),
        ]
        assert node.sql("SELECT count(*) FROM crm_lead") == [(1,)]

        # What changes is asked for by itself, with a new token once the old one has ended.
        org.put("Opportunity", "0063", Name="Deal 3", Amount=7, StageName="Won", IsWon=1)
        org.put("Opportunity", "0064", Name="Deal 4", IsDeleted=1)
        org.tokens.clear()
        org.calls.clear()
        read(node)
        assert deals(node)[3:] == [("Deal 3", "7.00", "Won", True, None)]
        assert not [path for _, path in org.calls if "jobs" in path]
        records = "SELECT count(*) FROM bronze.salesforce_opportunity"
        assert node.sql(records) == [(7,)], "what is known is not read again"

        # A record that left no trace is missing in the whole.
        org.purge("Opportunity", "0060")
        read(node, "--full")
        assert [row[0] for row in deals(node)] == ["Deal 1", "Deal 2", "Deal 3"]


@pytest.mark.parametrize("way", ["refresh_token", "private_key"])
def test_salesforce_has_other_ways_in(node, way):
    key = rsa.generate_private_key(65537, 2048)
    kind = serialization.PrivateFormat.PKCS8
    pem = key.private_bytes(serialization.Encoding.PEM, kind, serialization.NoEncryption())
    with Salesforce(key=key.public_key()) as org:
        fill(org)
        ways = {
            "refresh_token": {"refresh_token": "a refresh token"},
            "private_key": {"private_key": pem.decode(), "username": "reader@acme.example"},
        }
        config = {"url": org.address, "client_id": "app", "objects": ["Account"], **ways[way]}
        created = connect(node, "salesforce", config)
        assert created.returncode == 0, created.stderr
        read(node)
        assert node.sql("SELECT count(*) FROM crm_account") == [(3,)]
        shown = node.cli("connector", "show", "--tenant", "acme", "crm").stdout
        assert "PRIVATE KEY" not in shown and "a refresh token" not in shown


def test_hubspots_objects_are_tables_that_follow_them(node):
    with HubSpot() as portal:
        for key, name in (("1", "Müller GmbH"), ("2", "Acme"), ("3", "Claims")):
            portal.put("companies", key, 30, name=name)
        to = {"companies": ["2", "1"]}
        portal.put("contacts", "7", 30, to, lastname="Doe", lifecyclestage="lead")
        for i in range(5):
            deal = {"dealname": f"Deal {i}", "amount": str(100 * i), "dealstage": "qualify"}
            portal.put("deals", str(100 + i), 30, to, hs_is_closed_won="false", **deal)
        config = {"url": portal.address, "access_token": TOKEN}
        created = connect(node, "hubspot", config)
        assert created.returncode == 0, created.stderr
        read(node)
        assert len(deals(node)) == 5
        assert deals(node)[1] == ("Deal 1", "100.00", "qualify", False, "Müller GmbH")
        contacts = "SELECT last_name, lifecycle_stage, account_id FROM crm_contact"
        assert node.sql(contacts) == [("Doe", "lead", "1")]

        portal.put("deals", "103", dealname="Deal 3", amount="7", dealstage="won")
        portal.archive("deals", "104")
        portal.throttled = 1
        read(node)
        assert deals(node)[3:] == [("Deal 3", "7.00", "won", None, None)]
        assert node.sql("SELECT count(*) FROM bronze.hubspot_deals") == [(7,)]


def test_more_changes_at_one_instant_than_a_search_shows_are_all_read(node):
    with HubSpot() as portal:
        portal.put("companies", "1", 30, name="Acme")
        connect(node, "hubspot", {"url": portal.address, "access_token": TOKEN})
        read(node, "--stream", "hubspot_companies")
        at = instant()
        for key in range(100, 550):
            portal.put("companies", str(key), stamp=at, name=f"Imported {key}")
        read(node, "--stream", "hubspot_companies")
        assert node.sql("SELECT count(DISTINCT name) FROM crm_account") == [(451,)]


def test_deals_meet_the_opportunities_that_aws_knows(node):
    with Salesforce() as org:
        fill(org)
        created = connect(
            node, "salesforce", {"url": org.address, "client_id": "a", "client_secret": "a secret"}
        )
        assert created.returncode == 0, created.stderr
        read(node)
        node.cli("pack", "load", str(INGEST_PACK), "--pin", "--tenant", "acme")
        opportunity = {
            "Id": "O1234567",
            "Catalog": "AWS",
            "PartnerOpportunityIdentifier": "0062",
            "LastModifiedDate": "2026-03-01T00:00:00Z",
            "CreatedDate": "2026-03-01T00:00:00Z",
            "LifeCycle": {"Stage": "Qualified"},
            "Customer": {"Account": {"CompanyName": "Müller GmbH"}},
        }
        (node.source / "one.ndjson").write_text(json.dumps(opportunity) + "\n")
        config = json.dumps({"url": str(node.source), "stream": "opportunity"})
        flags = ["--name", "aws", "--kind", "files", "--config", config]
        node.cli("connector", "create", "--tenant", "acme", *flags)
        node.cli("run", "start", "--tenant", "acme", "aws")
        both = """SELECT d.name, o.lifecycle_stage FROM crm_deal AS d
            JOIN partner_central_opportunity AS o ON o.partner_opportunity_identifier = d.deal_id"""
        wait_until("they meet", lambda: node.sql(both) == [("Deal 2", "qualified")], 30)


def test_a_node_that_dies_loses_and_doubles_no_deal(node):
    with Salesforce(page=50) as org:
        for i in range(2_000):
            org.put("Opportunity", f"006{i:04}", 30, Name=f"Deal {i}", Amount=i)
        config = {"url": org.address, "client_id": "app", "client_secret": "a secret"}
        config |= {"objects": ["Opportunity"], "poll_seconds": 0.2}
        created = connect(node, "salesforce", config)
        assert created.returncode == 0, created.stderr
        node.cli("run", "start", "--tenant", "acme", "crm", "--mode", "streaming")
        results = [0]
        for number in range(6):
            # Each time in another place: some pages further on.
            enough = number * 12 + 8
            wait_until("it reads on", lambda enough=enough: len(org.calls) > enough, 30)
            node.kill()
            pages = sum("results" in path for _, path in org.calls)
            org.put("Opportunity", f"006{number:04}", 0, Name="Changed", Amount=-number)
            results.append(pages)
            node.start()
        assert len(set(results)) > 2, f"it was killed at these pages: {results}"
        sums = "SELECT count(*), count(DISTINCT deal_id), sum(amount)::bigint FROM crm_deal"
        wanted = (2_000, 2_000, sum(range(6, 2_000)) - sum(range(6)))
        wait_until("all deals are there once", lambda: node.sql(sums) == [wanted], 60)


def test_the_age_of_formula_fields_is_reported(node):
    with Salesforce() as org:
        org.formulas = {"Industry"}
        config = {"url": org.address, "client_id": "app", "client_secret": "a secret"}
        assert connect(node, "salesforce", {**config, "reconcile_hours": 6}).returncode == 0
        tested = node.cli("connector", "test", "--tenant", "acme", "crm").stdout
        assert "(Account.Industry)" in tested and "up to 6 hours old" in tested
