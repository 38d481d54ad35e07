"""Built-in marts beside a tenant's own, and chains under concurrent work."""

import json
import shutil
import subprocess
import sys
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
from cluster import Cluster
from lake import ROOT, Node, generate, wait_until
from shop import BY_REGION, ENTITIES, Shop, mart, sales


@pytest.fixture
def cluster(tmp_path: Path) -> Iterator[Cluster]:
    cluster = Cluster(tmp_path, size=2)
    try:
        yield cluster.start()
    finally:
        cluster.close()


def test_builtin_packs_pass_the_check_that_pinning_them_skips(node: Node) -> None:
    shop = Shop(node)
    files = sorted(ROOT.glob("packs/*/marts.yaml"))
    # The outlook requires aws-partner.
    for marts in sorted(files, key=lambda file: file.parent.name == "aws-outlook"):
        copy = shutil.copytree(marts.parent, node.dir / marts.parent.name)
        (copy / "marts.yaml").write_text(marts.read_text() + "# changed\n")
        shop.cli("pack", "load", str(copy), "--pin", as_json=False, timeout=280)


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
    assert shop.sql("SELECT id FROM review_changes") == [("own",)]


def test_recurring_revenue_is_traced_to_agreements(node: Node) -> None:
    shop, path = Shop(node), node.dir / "agreements"
    shop.cli("pack", "load", "aws-partner", "--pin")
    generator = ROOT / "tests/python/revenue/agreement_histories.py"
    subprocess.run([sys.executable, generator, "20", path], check=True)
    shop.read([json.loads(line) for line in path.read_text().splitlines()], "marketplace_agreement")
    shop.cli("mart", "rebuild", "revenue_mart")
    [(month, customer)] = shop.sql(
        "SELECT month, customer_id FROM revenue_mart WHERE new_usd > 0 ORDER BY 1, 2 LIMIT 1"
    )
    subscription_keys = shop.sql(
        f"SELECT _source_key FROM subscription WHERE subscriber_account_id = '{customer}'"
    )
    # One month is traced with the mart's explain query, and all months through its plan.
    for cell in (["mrr", f"month={month}"], ["new_mrr"]):
        explained = shop.json(
            "explain", "cell", "metrics.revenue", *cell, f"customer_id={customer}"
        )
        assert set() < {(s["key"],) for s in explained["sources"]} <= set(subscription_keys), (
            explained["notices"]
        )


def test_a_chain_is_consistent_while_two_nodes_build_it(cluster: Cluster) -> None:
    both = "SELECT (SELECT sum(n) FROM regions) AS mart, (SELECT sum(n) FROM sale) AS silver"
    shop = Shop(cluster.nodes[0], regions=mart(BY_REGION, by="region"), pair=mart(both))
    shop.read(sales(**{f"k{i}": (f"r{i}", 1) for i in range(100)}))
    with ThreadPoolExecutor() as pool:
        loads = pool.submit(lambda: [shop.read(sales(k0=("r0", n))) for n in range(2, 22)])
        while not loads.done():
            for node in cluster.nodes:
                node.cli("mart", "rebuild", "pair", token=shop.token)
                assert node.sql("SELECT mart - silver FROM pair", shop.token) == [(0,)]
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
