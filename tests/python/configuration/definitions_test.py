"""Packs and views in configuration files, and what their plans mean."""

import json
import re
from typing import Any

import pytest
from lake import Node, wait_until

from .definitions import ENTITIES, METRICS, NOTE, mart
from .tenant import Tenant, titles

TOTALS = "SELECT region, sum(amount) * ${factor} AS total FROM sale GROUP BY region"
PACK = {
    "entities.yaml": ENTITIES.format(pii="false", more=""),
    "metrics.yaml": METRICS.format(formula="SUM(amount)"),
    **mart("regions", TOTALS),
}
SALES = [
    {"id": "a", "region": "north", "amount": 10, "email": "a@example.com", "note": "private"},
    {"id": "b", "region": "south", "amount": 5, "email": "b@example.com"},
]


def shop(changed: dict[str, str] | None = None) -> dict[str, Any]:
    return {f"packs/shop/{path}": text for path, text in (PACK | (changed or {})).items()}


def view(name: str, query: str, **fields: object) -> dict[str, Any]:
    return {f"sql/views/{name}.yaml": {"query": query, **fields}}


def stocked(node: Node) -> Tenant:
    tenant = Tenant(node)
    source = {"kind": "files", "config": {"url": tenant.folder(*SALES), "stream": "sales"}}
    tenant.apply(shop() | {"connectors.yaml": {"sales": source}})
    tenant.run("run", "start", "sales", "--follow")
    tenant.run("mart", "rebuild", "regions")
    return tenant


def rows(tenant: Tenant, query: str) -> list[tuple[Any, ...]]:
    return sorted(tenant.node.sql(query, tenant.token))


def planned(tenant: Tenant, files: dict[str, Any], *flags: str) -> Any:
    done = tenant.attempt(files, "--dry-run", *flags)
    assert done.returncode == 0, done.stderr
    return json.loads(done.stdout)


def test_a_pack_plan_reports_definitions_and_a_revert_pins_what_was_loaded(lake: Node) -> None:
    tenant = stocked(lake)
    good = str(tenant.directory(PACK))
    bad = str(tenant.directory(PACK | {"regions.sql": TOTALS.replace("sum", "2 * sum")}))
    tenant.run("sql", "CREATE MATERIALIZED VIEW overall AS SELECT sum(total) AS n FROM regions")
    tenant.run("pack", "set", "shop", "factor=3")

    done = tenant.run("pack", "plan", bad)
    actions = [(entry["entity"], entry["action"]) for entry in json.loads(done.stdout)]
    assert actions == [("Sale", "nothing"), ("mart regions", "rebuild")]
    assert "rebuild view overall" in done.stderr and 'factor was set to "3" by hand' in done.stderr
    reset = str(tenant.directory(PACK | {"pack.settings.yaml": "factor: 1\n"}))
    changed = tenant.json("pack", "diff", reset)["definitions"]
    assert {entry["name"] for entry in changed} == {"regions", "factor", "overall"}

    tenant.run("pack", "load", bad, "--pin")
    loaded = lake.cli("pack", "load", good, token=tenant.token, as_json=False)
    assert "stored later" in loaded.stderr
    (suggested,) = re.findall(r"pack pin (\w+)", loaded.stdout)
    tenant.run("pack", "pin", suggested)
    tenant.run("pack", "load", str(tenant.directory(PACK | {"regions.sql": "SELECT 2 * 2 AS n"})))
    shown = {entry["path"]: entry["content"] for entry in tenant.json("pack", "show", "shop")}
    assert shown["regions.sql"] == TOTALS


def test_definitions_are_checked_and_changed_together(tenant: Tenant) -> None:
    access = {
        "access/groups.yaml": {"staff": {}},
        "access/grants.yaml": {"staff": {"tables": {"gold.a_top": ["select"]}}},
    }

    def files(column: str) -> dict[str, Any]:
        pack_files = shop({"regions.sql": TOTALS.replace("total", column)}) | access
        pack_files |= view("a_top", "SELECT max(n) AS n FROM b_each")
        return pack_files | view("b_each", f"SELECT region, {column} AS n FROM regions;\n")

    assert "view b_each" in tenant.refused(
        files("total") | view("b_each", "SELECT no FROM regions")
    )
    assert tenant.json("pack", "list") == []
    applied = tenant.apply(files("total"))
    assert applied[:3] == ["create pack shop", "create view a_top", "create view b_each"]
    assert tenant.apply(files("total")) == []

    # Neither half of a renaming is valid alone.
    assert "view b_each" in tenant.refused(shop({"regions.sql": TOTALS.replace("total", "sum")}))
    assert "view b_each" in tenant.refused(view("b_each", "SELECT region, sum AS n FROM regions"))
    assert tenant.apply(files("sum")) == ["update pack shop", "update view b_each"]
    assert tenant.apply(files("sum")) == []

    tenant.run("pack", "set", "shop", "factor=3")
    tenant.run("sql", "CREATE VIEW c_extra AS SELECT 1 AS n")
    assert tenant.apply(files("sum")) == ["update pack shop"]
    assert tenant.apply(files("sum"), "--prune") == []


def test_a_plan_tells_who_gains_what_is_rebuilt_and_what_moves(lake: Node) -> None:
    tenant = stocked(lake)
    grants = {"schemas": {"silver": ["usage"]}, "tables": {"silver.sale": ["select"]}}
    users = {"ann@example.com": {"roles": ["viewer"]}, "bob@example.com": {"roles": ["viewer"]}}
    tenant.apply(
        {
            "users.yaml": users,
            "access/groups.yaml": {"staff": {"members": ["ann@example.com"]}},
            "access/grants.yaml": {"staff": grants},
        }
    )
    before = tenant.export()
    files = shop(
        {
            "entities.yaml": ENTITIES.format(pii="true", more=NOTE),
            "metrics.yaml": METRICS.format(formula="SUM(amount) + COUNT(note)"),
        }
    )
    users = {"bob@example.com": {"roles": ["analyst"]}, "cy@example.com": {"roles": ["viewer"]}}
    members = {"staff": {"members": ["ann@example.com", "cy@example.com"]}}
    plan = planned(tenant, files | {"users.yaml": users, "access/groups.yaml": members})
    effects = plan["effects"]
    assert "update pack shop" in titles(plan) and effects["notices"] == []
    assert set(effects["access"]) == {
        "bob@example.com: gains all rows of all tables, without masks",
        "cy@example.com: gains membership of staff",
        "cy@example.com: gains silver.sale (masked: email)",
        "group staff, ann@example.com: gains note in silver.sale",
        "group staff, ann@example.com: loses email in silver.sale",
    }
    assert [(effect["action"], effect["records"]) for effect in effects["tables"]] == [
        ("add_columns", 2)
    ]
    definitions = [(effect["action"], effect["name"]) for effect in effects["definitions"]]
    assert definitions == [("rebuild", "regions"), ("change", "sales.total")]
    assert [(effect["before"], effect["after"]) for effect in effects["metrics"]] == [("15", "16")]
    assert "private" not in json.dumps(plan) and tenant.export() == before

    tenant.apply(files)
    total = "SELECT MEASURE(total) FROM metrics.sales"
    wait_until("the metric has moved as planned", lambda: rows(tenant, total) == [(16,)])


@pytest.mark.parametrize(
    ("files", "why"),
    [
        ({"packs/shop/entities.yaml": "pack: shop\nentities: [{name: 1}]\n"}, "packs/shop"),
        ({"packs/crm/builtin.yaml": "version: '0'\n"}, "this release has version"),
        ({"packs/other/builtin.yaml": ""}, "no built-in pack"),
        ({"packs/views/marts.yaml": "marts: []\n"}, "reserved"),
        (view("a", "SELECT * FROM b") | view("b", "SELECT * FROM a"), "view a"),
        (view("a", "SELECT 1; DROP TABLE t"), "view a"),
        (view("a", "SELECT 1 AS n", schema="silver"), "reserved"),
        (view("a", "SELECT 1 AS n", comments={"m": "x"}), "column m"),
        (shop() | view("regions", "SELECT 1 AS n"), "regions"),
    ],
)
def test_invalid_definitions(shared: Tenant, files: dict[str, Any], why: str) -> None:
    assert why in shared.refused(files)
    assert shared.json("pack", "list") == []


@pytest.fixture(scope="module")
def shared(lake: Node) -> Tenant:
    return Tenant(lake)
