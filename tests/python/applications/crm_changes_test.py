"""Salesforce and HubSpot: rotated tokens, merges, amounts and restricted APIs."""

import json
from collections.abc import Iterator
from decimal import Decimal

import pytest
from application_tenant import Tenant, serve
from hubspot import TOKEN, HubSpot
from lake import Node
from salesforce import Salesforce


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    yield from serve(tmp_path_factory.mktemp("crm"))


def test_refresh_token_is_used_once_across_updates_and_restarts(node: Node) -> None:
    with Salesforce() as org:
        org.rotates, org.has_bulk = True, False
        config = {"url": org.address, "client_id": "app"}
        tenant = Tenant(node, "crm", "salesforce", **config, refresh_token=org.refresh_token)
        tenant.read()
        node.cli("connector", "test", "app")
        refused = json.dumps(config | {"account": "00D2"})
        assert node.cli("connector", "update", "app", "--config", refused, check=False).returncode
        node.cli("connector", "update", "app", "--config", json.dumps(config | {"poll_seconds": 9}))
        node.kill()
        node.start()
        org.put("Opportunity", "0061", Name="Roof")
        tenant.read()
        assert node.sql("SELECT name FROM crm_deal") == [("Roof",)]
        org.refresh_token = "authorized again"
        replaced = json.dumps(config | {"refresh_token": org.refresh_token})
        node.cli("connector", "update", "app", "--config", replaced)
        node.cli("connector", "test", "app")
        assert node.cli("connector", "set-secret", "app", stdin="stale", check=False).returncode
        org.refresh_token = "authorized a third time"
        node.cli("connector", "set-secret", "app", stdin=org.refresh_token)
        node.cli("connector", "test", "app")
        node.stop()
        files = [path for path in node.dir.rglob("*") if path.is_file()]
        leaks = [path for path in files if b"rotated-token" in path.read_bytes()]
        node.start()
        assert not leaks


def test_object_without_bulk_api_is_read_in_pages_with_all_amounts(node: Node) -> None:
    amounts = {"0.125": "0.13", "19.994": "19.99", "0.30000000000000004": "0.30", "7.5": "7.50"}
    with Salesforce() as org:
        org.has_bulk = False
        for n, amount in enumerate([*amounts, "1"]):
            org.put("Opportunity", f"006{n}", 30, Amount=float(amount))
        login = {"url": org.address, "client_id": "app", "client_secret": "a secret"}
        tenant = Tenant(node, "crm", "salesforce", **login, objects=["Opportunity"])
        tenant.read()
        org.purge("Opportunity", "0064")
        tenant.read("--full")
        stored = dict(node.sql("SELECT amount_exact, amount FROM crm_deal"))
        assert stored == {Decimal(exact): Decimal(cents) for exact, cents in amounts.items()}
        flagged = "SELECT count(*) FROM crm_deal WHERE array_has(_flags, 'rounded:amount')"
        assert node.sql(flagged) == [(3,)]


@pytest.mark.parametrize(("pack", "table"), [("crm", "crm_deal"), (None, "hubspot_deals")])
def test_merge_removes_only_the_merged_records(node: Node, pack: str | None, table: str) -> None:
    with HubSpot() as hub:
        for key in "1234":
            hub.put("deals", key, 3, dealname="Roof")
        tenant = Tenant(
            node, pack, "hubspot", url=hub.address, access_token=TOKEN, objects=["deals"]
        )
        if not pack:
            tenant.infer()
        tenant.read()
        for key in "124":
            del hub.objects["deals"][key]
        hub.put("deals", "5", dealname="Roof", hs_merged_object_ids="1;2")
        hub.put("deals", "3", dealname="Roof", hs_merged_object_ids="3;4")
        for flags in ((), ("--full",)):
            tenant.read(*flags)
            assert node.sql(f"SELECT _source_key FROM silver.{table} ORDER BY 1") == [
                ("3",),
                ("5",),
            ]
        assert node.sql("SELECT count(*) FROM system.dead_letters") == [(0,)]


def test_hubspot_refusals_are_retried_or_reported(node: Node) -> None:
    with HubSpot() as hub:
        hub.put("deals", "1", 3, dealname="Roof")
        login = {"url": hub.address, "access_token": TOKEN}
        tenant = Tenant(node, "crm", "hubspot", **login, objects=["deals", "meetings"])
        hub.refusals = {"/associations/": [403]}
        assert "403" in tenant.failed_test()
        hub.refusals = {"/batch/read": [477, 423]}
        tenant.read()
        tenant.read("--stream", "hubspot_meetings")
        assert node.sql("SELECT name FROM crm_deal") == [("Roof",)]
        [gap] = tenant.gaps()
        assert "cannot list deleted meetings" in gap


def test_hubspot_is_read_with_a_dated_api_version(node: Node) -> None:
    with HubSpot(version="2026-09") as portal:
        portal.put("deals", "1", 30, to={"companies": ["7"]}, dealname="Roof")
        config = {"url": portal.address, "access_token": TOKEN, "objects": ["deals"]}
        tenant = Tenant(node, "crm", "hubspot", **config, api_version="2026-09")
        tenant.read()
        portal.put("deals", "2", dealname="Door")
        tenant.read()
        deals = node.sql("SELECT name, account_id FROM crm_deal ORDER BY 1")
        assert deals == [("Door", None), ("Roof", "7")]
