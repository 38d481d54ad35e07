"""Views at their limits, across restarts and restores, and in a cluster."""

import shutil
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
from backup_test import Lost
from cluster import Cluster
from dbt_projects.project import Database
from lake import Node, clock, wait_until
from view_shop import ENTITIES, GOLD, Shop


def test_limits(node: Node) -> None:
    shop = Shop(node)
    shop.sql("CREATE VIEW d0 AS SELECT 0 AS n")
    for n in range(1, 32):
        shop.sql(f"CREATE VIEW d{n} AS SELECT n + 1 AS n FROM d{n - 1}")
    assert shop.sql("SELECT n FROM d31") == [(31,)]
    assert "at most 32 deep" in shop.error("CREATE VIEW deeper AS SELECT n FROM d31")
    shop.sql("CREATE VIEW wide AS " + " UNION ALL ".join(["SELECT n FROM d0"] * 30))
    wider = " UNION ALL ".join(["SELECT n FROM wide"] * 30)
    assert "plan nodes" in shop.error(f"CREATE VIEW wider AS {wider}")
    for n in range(33, 1000):
        shop.sql(f"CREATE VIEW v{n} AS SELECT {n} AS n")
    assert "at most 1000 views" in shop.error("CREATE VIEW extra AS SELECT 1")
    for n in range(20):
        shop.sql(f"CREATE MATERIALIZED VIEW m{n} AS SELECT n FROM v999")
    extra = ";".join(f"CREATE MATERIALIZED VIEW m{n} AS SELECT 1" for n in range(20, 201))
    assert "at most 200 materialized" in Database(node.postgres(shop.token)).error(extra)
    shop.sql("CREATE OR REPLACE VIEW v999 AS SELECT 7 AS n")
    assert shop.sql("SELECT n FROM m19") == [(7,)]


def test_views_survive_a_crash(tmp_path: Path) -> None:
    node = Node(tmp_path)
    node.start()
    try:
        shop = Shop(node)
        audit = "SELECT * FROM system.audit_days WHERE kind <> 'create_view'"
        before = shop.sql(audit)
        shop.sql("CREATE MATERIALIZED VIEW m AS SELECT sum(amount) AS n FROM sale")
        shop.sql("CREATE VIEW v AS SELECT n FROM m")
        node.kill()
        node.start()
        assert shop.sql("SELECT n FROM v") == [(45,)]
        assert before and shop.sql(audit) == before

        node.stop()
        node.env = clock(86_400)
        node.start()
        wider = ENTITIES.replace("int64", '"decimal(30,2)"')
        shop.cli("pack", "load", shop.pack({"entities.yaml": wider}), "--pin")
        shop.sql("REFRESH MATERIALIZED VIEW m")
        assert [str(n) for (n,) in shop.sql("SELECT n FROM m__days")] == ["45.00", "45.00"]
    finally:
        node.kill()


@pytest.mark.parametrize(("mode", "total"), [("--skip-journal", 45), ("--replay-journal", 46)])
def test_a_restore_rebuilds_a_view_whose_files_were_replaced(
    tmp_path: Path, mode: str, total: int
) -> None:
    node = Lost(tmp_path)
    node.start()
    try:
        shop = Shop(node, GOLD | {"regions.sql": "SELECT MEASURE(total) n FROM metrics.sales"})
        shop.cli("mart", "rebuild", "regions")
        built = shop.sql("SELECT _built_at FROM regions")
        shop.sql("CREATE MATERIALIZED VIEW m AS SELECT n FROM regions")
        assert shop.sql("SELECT _built_at FROM regions") == built, "a view rebuilt the mart"
        node.cli("backup", "create", token=node.admin())
        replaced = [path for path in node.objects("gold") if "/mart=m/" in path]
        shop.sql("CREATE OR REPLACE MATERIALIZED VIEW m AS SELECT n + 1 AS n FROM regions")
        node.kill()
        shutil.rmtree(node.data)
        assert replaced
        for path in replaced:
            (node.lake / path).unlink()
        node.restore("--yes", mode)
        node.start()
        wait_until("the rebuild", lambda: shop.sql("SELECT n FROM m") == [(total,)], 120)
    finally:
        node.kill()


def test_changes_through_different_nodes_are_all_kept(tmp_path: Path) -> None:
    cluster = Cluster(tmp_path)
    try:
        cluster.start()
        token = Shop(cluster.nodes[0]).token

        def create(node: Node) -> None:
            for n in range(8):
                node.sql(f"CREATE VIEW v{node.id}_{n} AS SELECT amount FROM sale", token)
            query = f"SELECT sum(amount) FROM v{node.id}_7"
            node.sql(f"CREATE MATERIALIZED VIEW m{node.id} AS {query}", token)
            assert node.sql(f"SELECT * FROM m{node.id}", token) == [(45,)]

        with ThreadPoolExecutor(3) as pool:
            list(pool.map(create, cluster.nodes))
        wait_until(
            "every node lists every view",
            lambda: all(len(node.sql("SHOW VIEWS", token)) == 27 for node in cluster.nodes),
        )
    finally:
        cluster.close()
