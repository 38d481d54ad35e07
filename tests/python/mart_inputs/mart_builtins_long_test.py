"""Built-in marts beside a tenant's own, and chains under concurrent work."""

import json
import shutil
from concurrent.futures import ThreadPoolExecutor

from lake import ROOT, Node, generate, wait_until
from shop import BY_REGION, ENTITIES, Shop, mart, sales


def test_builtin_packs_pass_the_check_that_pinning_them_skips(node: Node) -> None:
    shop = Shop(node)
    for marts in sorted(ROOT.glob("packs/*/marts.yaml")):
        copy = shutil.copytree(marts.parent, node.dir / marts.parent.name)
        (copy / "marts.yaml").write_text(marts.read_text() + "# changed\n")
        done = shop.cli("pack", "load", str(copy), "--pin", as_json=False, timeout=280)
        assert "adds the days" not in done.stderr


def test_builtin_marts_yield_to_the_names_of_a_tenant(node: Node) -> None:
    shop = Shop(node)
    entities = ENTITIES.replace("Refund", "Other").replace("table: refund", "table: review_changes")
    shop.pin(entities.replace("refunds", "others"), {"stage_visits": mart(BY_REGION)})
    shop.read(sales(a=("x", 7)))
    shop.read([{"id": "own"}], "others")
    assert "not stored" in shop.cli("pack", "load", "aws-partner", "--pin", as_json=False).stderr
    plain = Shop(node)
    plain.cli("pack", "load", "aws-partner", "--pin")
    generate(node.dir / "records", 20)
    records = [json.loads(line) for line in (node.dir / "records").read_text().splitlines()]
    for tenant in (shop, plain):
        tenant.read(records, "opportunity")
        tenant.cli("mart", "rebuild", "pipeline_mart")
    for name in ("stage_visits", "compliance_mart"):
        shop.cli("mart", "rebuild", name)
    totals = "SELECT lifecycle_stage, sum(entered) FROM pipeline_mart GROUP BY 1 ORDER BY 1"
    assert shop.sql(totals) == plain.sql(totals) != []
    assert shop.sql("SELECT n FROM stage_visits") == [(7,)]
    assert shop.sql("SELECT * FROM review_changes") == [("own",)]


def test_a_chain_is_consistent_under_ingestion_and_requested_builds(node: Node) -> None:
    both = "SELECT (SELECT sum(n) FROM regions) AS mart, (SELECT sum(n) FROM sale) AS silver"
    shop = Shop(node, regions=mart(BY_REGION, by="region"), pair=mart(both))
    shop.read(sales(**{f"k{i}": (f"r{i}", 1) for i in range(100)}))
    with ThreadPoolExecutor() as pool:
        loads = pool.submit(lambda: [shop.read(sales(k0=("r0", n))) for n in range(2, 22)])
        while not loads.done():
            shop.cli("mart", "rebuild", "pair")
            assert shop.sql("SELECT mart - silver FROM pair") == [(0,)]
        loads.result()
    shop.settle()
    assert shop.sql("SELECT mart, silver FROM pair") == [(120, 120)]


def test_a_keyed_chain_is_refreshed_during_another_long_build(node: Node) -> None:
    endless = "SELECT max(value % 7) AS n FROM refund, generate_series(1, 1000000000000)"
    shop = Shop(
        node,
        endless=mart(endless),
        regions=mart(BY_REGION, by="region", debounce_seconds=2),
        total=mart("SELECT sum(n) AS n FROM regions"),
    )
    shop.read(sales(**{f"k{i}": (f"r{i}", 1) for i in range(100)}))
    shop.settle()
    shop.read([{"id": "a"}], "refunds")
    shop.read(sales(k0=("r0", 2)))
    wait_until("the chain is built", lambda: shop.sql("SELECT n FROM total") == [(101,)], 60)
    marts = shop.marts()
    assert marts["regions"]["refresh"] == "incremental"
    assert "pending" in marts["endless"]["waiting"]
