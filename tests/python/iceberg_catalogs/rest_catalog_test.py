"""The Iceberg REST catalog: discovery, authorization and tenant isolation."""

from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

import pytest
from lake import Node, wait_until
from pyiceberg.exceptions import NoSuchNamespaceError, NoSuchTableError

from .clients import VEND, Tenant, duck, running, values

DEALS = "namespaces/silver/tables/deals"
READS = ["config", "namespaces", "namespaces/silver/tables", DEALS, f"{DEALS}/credentials"]


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    with running(tmp_path_factory.mktemp("rest")) as node:
        yield node


@pytest.fixture(scope="module")
def acme(node: Node) -> Tenant:
    tenant = Tenant.create(node, "acme")
    tenant.load("deals", "id,n", "1,10", "2,20")
    return tenant


def statuses(tenant: Tenant) -> set[int]:
    return {tenant.request(path, how).status_code for path in READS for how in ("GET", "HEAD")}


def test_clients_discover_and_read_all_tables(acme: Tenant) -> None:
    catalog, db = acme.catalog(warehouse="acme"), acme.attach()
    tables = {t for namespace in catalog.list_namespaces() for t in catalog.list_tables(namespace)}
    assert tables > {("silver", "deals"), ("silver", "deals__changes")}
    assert {row[1:3] for row in db.execute("SHOW ALL TABLES").fetchall()} == tables
    for layer, name in tables:
        count = acme.sql(f'SELECT count(*) FROM {layer}."{name}"')
        assert [(len(catalog.load_table((layer, name)).scan().to_arrow()),)] == count
        assert db.execute(f'SELECT count(*) FROM lake.{layer}."{name}"').fetchall() == count
    assert catalog.list_namespaces("silver") == []


def test_attached_client_sees_updates_to_a_table_with_a_non_ascii_name(acme: Tenant) -> None:
    acme.load("заказы", "id,n", "1,10", "2,20")
    db, query = acme.attach(), "SELECT n FROM lake.silver.заказы ORDER BY n"
    assert db.execute(query).fetchall() == [(10,), (20,)]
    acme.load("заказы", "id,n", "1,11", "3,30")
    wait_until("the update", lambda: db.execute(query).fetchall() == [(11,), (20,), (30,)])
    assert values(acme.catalog().load_table("silver.заказы")) == [11, 20, 30]


def test_transaction_that_began_before_the_first_snapshot_reads_the_table(tmp_path: Path) -> None:
    with running(tmp_path, "publish.enabled=false") as node:
        tenant = Tenant.create(node, "acme")
        tenant.load("deals", "id,n", "1,10")
        node.stop()
    db = duck().execute("BEGIN")
    with running(tmp_path) as node:
        uri = replace(tenant, node=node).uri
        db.execute(
            f"ATTACH 'acme' AS lake (TYPE iceberg, ENDPOINT '{uri}', TOKEN '{tenant.token}')"
        )
        assert db.execute("SELECT n FROM lake.silver.deals").fetchall() == [(10,)]


def test_missing_and_guarded_tables_do_not_exist(acme: Tenant) -> None:
    catalog = acme.catalog()
    assert catalog.table_exists("silver.deals") and catalog.namespace_exists("gold")
    for name in (
        "silver.other",
        "gold.deals",
        "other.deals",
        "system.audit",
        "system.users",
        "silver.a\0b",
    ):
        assert not catalog.table_exists(name)
        with pytest.raises(NoSuchTableError):
            catalog.load_table(name)
    with pytest.raises(NoSuchNamespaceError):
        catalog.list_tables("other")
    for path in ("namespaces/system/tables/audit/credentials", "namespaces/%FF", "other"):
        assert acme.request(path).json()["error"]["code"] == 404


def test_request_for_credentials_succeeds_without_any(acme: Tenant) -> None:
    assert acme.request(DEALS, **VEND).json()["config"] == {}
    assert acme.request(f"{DEALS}/credentials").json() == {"storage-credentials": []}


def test_writes_are_neither_advertised_nor_accepted(acme: Tenant) -> None:
    assert {e.split()[0] for e in acme.request("config").json()["endpoints"]} == {"GET", "HEAD"}
    for path in (DEALS, "namespaces", "tables/rename", "transactions/commit"):
        for method in ("POST", "DELETE"):
            error = acme.request(path, method).json()["error"]
            assert error["code"] == 403 and "read-only" in error["message"]


def test_tenants_see_only_their_own_tables(node: Node, acme: Tenant) -> None:
    other = Tenant.create(node, "other")
    assert other.catalog().list_tables("silver") == []
    for path in (DEALS, f"{DEALS}/credentials", "config?warehouse=acme"):
        assert other.request(path).status_code == 404
    other.load("deals", "id,n", "1,77")
    assert values(other.catalog().load_table("silver.deals")) == [77]
    assert values(acme.catalog().load_table("silver.deals")) == [10, 20]
    node.cli("tenant", "suspend", "other")
    assert statuses(other) == {401}


@pytest.mark.parametrize("role", ["admin", "operator", "engineer", "analyst"])
def test_only_roles_that_can_query_have_access(node: Node, acme: Tenant, role: str) -> None:
    email, tenant = f"{role}@acme.example", ("--tenant", "acme")
    node.cli("user", "create", "--email", email, "--role", role, *tenant)
    token = node.json("token", "create", "--user", email, *tenant)
    user = replace(acme, token=token["secret"])
    if role in ("engineer", "analyst"):
        assert statuses(user) == {200, 204}
    else:
        assert statuses(user) == {403}
        wait_until("an audit entry", lambda: "iceberg_rest" in node.cli("audit", *tenant).stdout)
    node.cli("token", "revoke", token["id"], *tenant)
    assert statuses(user) == {401}


def test_invalid_tokens_are_rejected(acme: Tenant) -> None:
    assert statuses(replace(acme, token="lw_wrong")) == statuses(replace(acme, token="")) == {401}
