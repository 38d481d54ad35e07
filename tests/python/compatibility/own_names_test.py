"""A tenant's own names, marts and metrics keep their results beside newer built-in packs."""

from pathlib import Path
from typing import Any

import pytest
from lake import Node, clock, until_noon
from mart_inputs.shop import BY_REGION, ENTITIES, Shop, mart, sales

TOTAL = "SELECT sum(n) AS n FROM sale"
# The name makes this pack a built-in one. The real marts would take minutes to build.
BUILTIN = "pack: aws-feeds"
BUILTIN_MARTS = {
    "payouts": mart("SELECT id, n * 10 AS paid FROM sale"),
    "reconciliation": mart("SELECT sum(paid) AS paid FROM gold.payouts"),
}
BUILTIN_METRICS = """
models: [{name: transfers, table: gold.payouts}]
metrics: [{name: received, expression: SUM(paid)}]"""
KINDS = ["VIEW", "MATERIALIZED VIEW", "mart"]


def tenant_admin(shop: Shop) -> str:
    node, tenant, email = shop.node, ("--tenant", shop.slug), f"admin@{shop.slug}.example"
    root = (node.data / "admin.token").read_text().strip()
    node.cli("user", "create", *tenant, "--email", email, "--role", "admin,analyst", token=root)
    return node.json("token", "create", *tenant, "--user", email, token=root)["secret"]


def taking_payouts(shop: Shop, kind: str, query: str = TOTAL) -> list[str]:
    """Returns the command that creates the tenant's own `payouts`."""
    if kind == "mart":
        return ["pack", "load", shop.pack("pack: own", {"payouts": mart(query)}), "--pin"]
    return ["sql", f"CREATE OR REPLACE {kind} payouts AS {query}"]


def rebuilt(shop: Shop, name: str, columns: str) -> list[tuple[Any, ...]]:
    shop.cli("mart", "rebuild", name)
    return shop.sql(f"SELECT {columns} FROM {name} ORDER BY 1")


@pytest.mark.parametrize("is_first", [True, False])
@pytest.mark.parametrize("kind", KINDS)
def test_an_own_name_wins_in_either_order(shared_node: Node, kind: str, is_first: bool) -> None:
    shop = Shop(shared_node)
    shop.read(sales(a=("x", 1)))
    if is_first:
        shop.cli(*taking_payouts(shop, kind))
    assert ("not stored" in shop.pin(BUILTIN, BUILTIN_MARTS, BUILTIN_METRICS)) == is_first
    assert rebuilt(shop, "reconciliation", "paid") == [(10,)]
    if kind != "mart" and not is_first:
        shop.cli("sql", f"DROP {kind} IF EXISTS payouts")
    # It depends on the mart that it supersedes.
    shop.cli(*taking_payouts(shop, kind, "SELECT paid + 1 AS n FROM reconciliation"))
    shop.cli("sql", "CREATE MATERIALIZED VIEW reader AS SELECT n FROM payouts")
    shop.pin(BUILTIN, BUILTIN_MARTS, BUILTIN_METRICS)
    shop.read(sales(b=("y", 2)))
    assert rebuilt(shop, "reader", "n") == shop.sql("SELECT n FROM gold.payouts") == [(31,)]
    assert shop.sql("SELECT MEASURE(received) FROM metrics.transfers") == [(30,)]
    listed = "SELECT table_name FROM information_schema.columns WHERE column_name = 'paid'"
    assert not [name for (name,) in shop.sql(listed) if name.startswith("payouts")]
    if kind != "mart":
        shop.cli("sql", f"DROP {kind} payouts CASCADE")
        assert rebuilt(shop, "payouts", "paid") == [(10,), (20,)]


def test_a_view_does_not_redirect_the_readers_of_a_builtin_mart(shared_node: Node) -> None:
    shop = Shop(shared_node)
    shop.read(sales(a=("x", 1)))
    shop.pin(BUILTIN, BUILTIN_MARTS)
    assert "already exists" in shop.error("sql", "CREATE VIEW sale AS SELECT 1")
    shop.pin("pack: report", {"report": mart("SELECT paid FROM payouts")})
    shop.cli("sql", "CREATE VIEW reader AS SELECT paid FROM payouts")
    create = taking_payouts(shop, "MATERIALIZED VIEW", "SELECT 0 AS paid")
    assert "already exists" in shop.error(*create)
    shop.cli("sql", "DROP VIEW reader")
    shop.cli("mart", "rebuild", "payouts")
    admin = tenant_admin(shop)
    shared_node.cli("sql", "GRANT SELECT ON gold.payouts TO PUBLIC", token=admin)
    assert "already exists" in shop.error(*create)
    shared_node.cli("sql", "REVOKE SELECT ON gold.payouts FROM PUBLIC", token=admin)
    shop.cli(*create)
    assert rebuilt(shop, "report", "paid") == [(10,)]
    shop.cli("sql", "CREATE VIEW recent AS SELECT count(*) AS n FROM runs")
    assert "already exists" in shop.error("sql", "CREATE VIEW runs AS SELECT 1")
    shop.cli("sql", "CREATE VIEW metrics AS SELECT 7 AS n")
    assert shop.sql("SELECT n FROM metrics") == [(7,)]


def test_pg_catalog_resolves_a_shared_name_as_queries_do(shared_node: Node) -> None:
    shop = Shop(shared_node)
    shop.read(sales(a=("x", 1)))
    shop.pin(BUILTIN, BUILTIN_MARTS)
    assert rebuilt(shop, "payouts", "paid") == [(10,)]
    visible = """SELECT nspname FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
                 WHERE c.oid = 'payouts'::regclass AND pg_table_is_visible(c.oid)"""
    assert shop.sql(visible) == [("gold",)]
    file = shared_node.dir / "payouts.csv"
    file.write_text("id,paid\nA,5\n")
    shop.cli("load", str(file))
    assert shop.sql("SELECT paid FROM payouts") == [(5,)]
    assert shop.sql(visible) == [("silver",)]


def test_aws_partner_is_pinned_beside_own_names(shared_node: Node) -> None:
    shop = Shop(shared_node)
    metrics = "models: [{name: work, table: sale}]\nmetrics: [{name: backlog, expression: SUM(n)}]"
    shop.pin(ENTITIES, {}, metrics)
    shop.read(sales(a=("x", 3)))
    file = shared_node.dir / "customer_override.csv"
    file.write_text("id,discount\nA,5\n")
    shop.cli("load", str(file))
    shop.cli("sql", f"CREATE VIEW customer_links AS {TOTAL}")
    for _ in range(2):
        notices = shop.cli("pack", "load", "aws-partner", "--pin", as_json=False).stderr
        assert "CustomerOverride: it is left out" in notices and "is a view" in notices
    file.write_text("id,discount,note\nA,6,new\n")
    shop.cli("load", str(file))
    assert shop.sql("SELECT discount, n FROM customer_override, customer_links") == [(6, 3)]
    assert shop.json("metric", "query", "backlog") == [{"backlog": 3}]
    assert rebuilt(shop, "customer_mart", "customer_id") == []
    shop.cli("table", "rename", "customer_override", "discounts", "--yes")
    shop.cli("pack", "load", "aws-partner", "--pin")
    assert shop.sql("SELECT count(source_id) FROM customer_override") == [(0,)]


@pytest.mark.parametrize("by_pack", [False, True])
def test_an_unused_builtin_table_gives_way(shared_node: Node, by_pack: bool) -> None:
    shop = Shop(shared_node)
    entities = """entities:
      - {name: NAME, table: customer_override, streams: [NAME], key: {path: $.id},
         fields: [{name: NAME, from: $.n, type: int64}]}"""
    shop.pin(
        f"{BUILTIN}\n{entities.replace('NAME', 'theirs')}",
        {"payouts": mart("SELECT count(theirs) AS n FROM customer_override")},
    )
    file = shared_node.dir / "customer_override.csv"
    file.write_text("id,own\nA,5\n")
    pack = shop.pack(f"pack: own\n{entities.replace('NAME', 'own')}", {})
    create = ["pack", "load", pack, "--pin"] if by_pack else ["load", str(file)]
    assert "is left out" in shop.cli(*create, as_json=False).stderr
    assert shop.sql("SELECT own FROM customer_override") == ([] if by_pack else [(5,)])
    assert rebuilt(shop, "payouts", "n") == [(0,)]


def test_a_builtin_mart_with_earlier_days_keeps_its_name(tmp_path: Path) -> None:
    node = Node(tmp_path)
    noon = until_noon()
    node.env = clock(noon)
    with node:
        shop = Shop(node, every=mart(BY_REGION))
        shop.pin(BUILTIN, BUILTIN_MARTS)
        shop.read(sales(a=("x", 1)))
        shop.settle()
        node.stop(60)
        node.env = clock(noon + 86_400)
        node.start()
        shop.read(sales(a=("x", 2)))
        shop.settle()
        for kind in KINDS:
            assert "rows of earlier days" in shop.error(*taking_payouts(shop, kind))
        assert shop.sql("SELECT paid FROM payouts__days ORDER BY 1") == [(10,), (20,)]
