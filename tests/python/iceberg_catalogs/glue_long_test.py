"""Glue registration with failures, other writers and reused names."""

import re
from collections.abc import Iterator
from pathlib import Path

import pytest
from lake import ROOT, wait_until

from .clients import Tenant
from .glue_lake import GLUE_KEYS, SILVER, GlueLake, glue_lake

GOLD = "lakewright_acme__eu_gold"


@pytest.fixture
def lake(ministack: str, tmp_path: Path) -> Iterator[GlueLake]:
    with glue_lake(tmp_path, ministack, *GLUE_KEYS) as lake:
        lake.set("deals", 10)
        yield lake


def test_mart_has_the_documented_types_and_is_dropped(lake: GlueLake) -> None:
    lake.tenant.sql(
        "CREATE MATERIALIZED VIEW typed AS SELECT n, n::smallint AS small, n::real AS ratio, "
        "n::numeric(12, 3) AS money, n > 0 AS flag, DATE '2026-01-02' AS day, "
        "TIMESTAMPTZ '2026-01-02 03:04:05Z' AS instant, ARRAY[n] AS many FROM deals",
    )
    table = wait_until("the mart", lambda: lake.table("typed", GOLD), 60)
    columns = table["StorageDescriptor"]["Columns"]
    guide = (ROOT / "docs/guides/glue.md").read_text()
    documented = dict(re.findall(r"^\| `(\w+)` \| `(\w+)` \|", guide, re.M))
    fields = lake.tenant.catalog().load_table("gold.typed").schema().fields
    for field, column in zip(fields, columns, strict=True):
        iceberg, glue = (re.match(r"\w+", str(t))[0] for t in (field.field_type, column["Type"]))
        assert (field.name, documented.get(iceberg, iceberg)) == (column["Name"], glue)
        assert column["Parameters"]["iceberg.field.id"] == str(field.field_id)
    lake.tenant.sql("DROP MATERIALIZED VIEW typed")
    wait_until("the mart is dropped", lambda: not lake.table("typed", GOLD), 60)
    assert GOLD in lake.databases()


def test_registration_recovers_from_errors_and_a_kill(lake: GlueLake) -> None:
    lake.proxy.before_update["deals"] = lambda: "ThrottlingException"
    lake.proxy.errors["BatchGetTableOptimizer"] = "AccessDeniedException"
    lake.set("deals", 11)
    assert "AccessDenied" in lake.expect_alert("glue_optimizer_unchecked")

    lake.proxy.errors["UpdateTable"] = "AccessDeniedException"
    lake.tenant.load("deals", "id,n", "1,12")
    lake.expect_error("glue:UpdateTable")
    lake.tenant.node.kill()
    lake.expect("deals", [11])
    lake.proxy.errors.clear()
    lake.tenant.node.start()
    lake.expect("deals", [12])


def test_unchanged_tables_are_checked_periodically(lake: GlueLake) -> None:
    node = lake.tenant.node
    node.stop()
    node.settings.append("glue.check_every=1s")
    node.start()
    lake.proxy.optimizers[SILVER, "deals", "orphan_file_deletion"] = True
    lake.expect_alert("glue_optimizer_removed")
    lake.glue.delete_database(Name=SILVER)
    lake.expect("deals", [10])


def test_new_prefix_registers_unchanged_tables(lake: GlueLake) -> None:
    node = lake.tenant.node
    node.stop()
    node.settings += ["glue.database_prefix=moved_", "glue.catalog_id=000000000000"]
    node.start()
    wait_until("the table", lambda: lake.table("deals", "moved_acme__eu_silver"), 60)


def test_foreign_table_is_neither_replaced_nor_dropped(lake: GlueLake) -> None:
    lake.glue.create_table(DatabaseName=SILVER, TableInput={"Name": "orders"})
    before = lake.table("orders")
    lake.tenant.load("orders", "id,n", "1,10")
    lake.expect_error("this cluster did not create it")
    lake.tenant.node.cli("tenant", "delete", "acme-eu", "--yes")
    wait_until("removal", lambda: lake.databases() == {SILVER} and not lake.table("deals"), 60)
    assert lake.table("orders") == before


def test_new_tenant_replaces_the_tables_of_a_deleted_one(lake: GlueLake) -> None:
    node = lake.tenant.node
    lake.edit("deals", team="former")
    lake.proxy.errors["GetTable"] = "InternalServiceException"
    node.cli("tenant", "delete", "acme-eu", "--yes")
    lake.tenant = Tenant.create(node, "acme-eu")
    lake.tenant.load("deals", "id,n", "1,77")
    lake.proxy.errors.clear()
    wait_until("replacement", lambda: "former" not in str(lake.table("deals")), 60)
    lake.expect("deals", [77])
