"""Incremental refresh with rarer SQL, many builds, crashes, new days, restores and a cluster."""

import shutil
from collections.abc import Iterator
from pathlib import Path

import pytest
from backup_test import Lost
from cluster import Cluster
from lake import wait_until
from mart_inputs.shop import scanning_marts
from refresh_queries import COMMON, RARE
from refresh_shop import SETTINGS, TOTALS, Shop, mart, start_on

CHAIN = {name: COMMON[name] for name in ("totals", "joined")}


@pytest.fixture
def node(tmp_path: Path) -> Iterator[Lost]:
    node = Lost(tmp_path)
    start_on(node)
    yield node
    node.kill()


def alerts(shop: Shop) -> list[str]:
    return [m for (m,) in shop.node.sql("SELECT message FROM system.alerts WHERE kind ~ '^mart_'")]


def test_all_supported_queries_equal_duckdb(node: Lost) -> None:
    shop = Shop(node, RARE, seed=2)
    for table in ("sale", "refund", "sale", "refund", "sale"):
        shop.change(table)
        assert (shop.wrong(), shop.reasons()) == ({}, {})


def test_files_stay_bounded(node: Lost) -> None:
    shop, files = Shop(node, CHAIN), []
    for key in range(900, 920):
        shop.send("sale", shop.record(key, customer=f"c{key - 900}"))
        assert shop.reasons() == {}
        files += node.sql("SELECT max(files) FROM system.mart_builds")[0]
    assert max(files) == 16 > files[-1]
    assert shop.wrong() == {}


def test_new_pack_and_silver_rebuild_give_full_builds(node: Lost) -> None:
    shop = Shop(node, CHAIN)
    shop.change()
    shop.pin(CHAIN | {"totals": mart(TOTALS.replace("sum(", "max("))})
    assert (shop.wrong(), shop.reasons()["totals"]) == ({}, "the pack changed")
    node.cli("table", "rebuild", "silver.sale")
    wait_until("a full build", lambda: shop.reasons().get("totals") == "silver.sale was rebuilt")
    shop.change()
    assert (shop.wrong(), shop.reasons()) == ({}, {})


def test_duplicate_grain_of_another_key_keeps_the_previous_build(node: Lost) -> None:
    shop = Shop(node, {"slots": mart("SELECT customer, id % 900 AS n FROM sale", grain=["n"])})
    shop.send("sale", shop.record(907, customer="new"))
    [alert] = wait_until("the build fails", lambda: alerts(shop), 90)
    assert "2 rows with n = 7" in alert
    assert node.sql("SELECT count(*) FROM slots") == [(900,)]


def test_crash_during_a_refresh_loses_no_change(node: Lost) -> None:
    shop = Shop(node, CHAIN)
    for point in ("gold.files.written", "gold.commit.after"):
        node.kill()
        node.start(crash_at=point)
        shop.write("sale", shop.record(1), shop.record(2))
        node.cli("run", "start", "sale", check=False)
        wait_until("the node crashes", lambda: not node.alive(), 90)
        node.start()
        assert (shop.wrong(), shop.reasons()) == ({}, {})


def test_days_are_verified_and_expire(node: Lost) -> None:
    shop = Shop(node, CHAIN)
    shop.change()
    assert shop.reasons() == {}
    rows = "SELECT * FROM joined__days WHERE as_of_date = '2027-01-30' ORDER BY customer"
    before = node.sql(rows)
    start_on(node, "2027-01-31")
    assert shop.reasons() == {}
    assert scanning_marts(node), "only the verification runs a query"
    shop.change()
    assert (shop.wrong(), shop.reasons(), alerts(shop), node.sql(rows)) == ({}, {}, [], before)

    start_on(node, "2027-03-10")
    assert shop.wrong() == {}
    days = "SELECT DISTINCT as_of_date::text FROM totals__days ORDER BY 1"
    assert ("2027-01-30",) in node.sql(days), "the jump has not been confirmed"
    node.accept_clock()
    start_on(node, "2027-03-11")
    assert shop.wrong() == {}
    assert node.sql(days) == [("2027-01-31",), ("2027-03-10",), ("2027-03-11",)]


@pytest.mark.parametrize("vectors_expired", [False, True])
def test_restore_never_adopts_part_of_a_build(tmp_path: Path, vectors_expired: bool) -> None:
    node = Lost(tmp_path)
    node.start()
    try:
        shop, admin = Shop(node, CHAIN), node.admin()
        shop.change()
        shop.settle()
        node.cli("backup", "create", token=admin)
        vectors = list((node.lake / "gold").rglob("*.puffin"))
        shop.change()
        shop.settle()
        node.kill()
        shutil.rmtree(node.data)
        for vector in vectors if vectors_expired else []:
            vector.unlink()
        report = node.restore("--yes")
        assert (report["gold_days"], bool(report["gold_refused"])) == (0, vectors_expired)
        node.start()
        wait_until("Silver has caught up", lambda: shop.wrong() == {}, 120)
        shop.change("refund")
        assert shop.wrong() == {}
    finally:
        node.kill()


def test_builds_on_several_nodes_agree(tmp_path: Path) -> None:
    cluster = Cluster(tmp_path, size=2, settings=SETTINGS).start()
    try:
        shop = Shop(cluster.nodes[0], CHAIN)
        for other in cluster.nodes * 2:
            shop.change()
            other.cli("mart", "rebuild", "totals", token=shop.node.token)
            shop.change()
            assert shop.wrong() == {}
        assert alerts(shop) == []
    finally:
        for member in cluster.nodes:
            member.kill()


def test_mart_that_becomes_empty_does_not_show_an_earlier_day(node: Lost) -> None:
    few = mart("SELECT id FROM sale WHERE id < 6", by="id")
    shop = Shop(node, {"few": few, "reader": mart("SELECT id FROM few", by="id")})
    start_on(node, "2027-01-31")
    shop.settle()
    for key in range(6):
        shop.send("sale", shop.record(key, op="delete"))
        assert shop.wrong() == {}
        assert "few" not in shop.reasons()
    shop.send("sale", shop.record(0))
    assert shop.wrong() == {}
