"""Clocks that jump while a node runs, and their witnesses."""

from contextlib import closing
from datetime import UTC, datetime, timedelta
from pathlib import Path

from aging import DAY, AgingNode, Shop, sale
from cluster import Cluster
from lake import Node, clock, wait_until
from stores import Moto

VIEW = "CREATE MATERIALIZED VIEW v AS SELECT sum(amount) AS n FROM sale"


def set_clock(node: Node, days: int) -> None:
    """Takes effect within a second, if it was also called before the node started."""
    offset = node.dir / "clock"
    offset.with_suffix(".new").write_text(clock(days * DAY)["FAKETIME"] + "\n")
    offset.with_suffix(".new").replace(offset)
    node.env = clock(0) | {"FAKETIME_TIMESTAMP_FILE": str(offset), "FAKETIME_CACHE_DURATION": "1"}
    del node.env["FAKETIME"]


def reaches(node: Node, state: str, day: int) -> None:
    """Waits for a state in which the catalog is this many days ahead."""

    def check() -> bool:
        status = node.json("cluster", "clock")
        ahead = datetime.fromisoformat(status["catalog"]) - datetime.now(UTC)
        return (status["state"], round(ahead / timedelta(days=1))) == (state, day)

    wait_until(f"{state} on day {day}", check, 60)


def follows(shop: Shop, total: int) -> None:
    wait_until("the view follows", lambda: shop.sql("SELECT n FROM v") == [(total,)], 120)


def test_a_running_node_recovers_by_itself(aging: AgingNode) -> None:
    set_clock(aging, 0)
    aging.start()
    shop = Shop(aging, "shop")
    shop.load(sale("a", 1))
    shop.sql(VIEW)
    shop("schedule", "set", "sales", "* * * * *")
    set_clock(aging, 900)
    reaches(aging, "jumped", 900)
    wait_until("a future day", lambda: shop.count("v__days") > 1, 120)
    token = shop("token", "create", "--name", "short", "--ttl", "1h")["secret"]
    set_clock(aging, 0)
    reaches(aging, "ok", 0)
    (shop.pack.parent / "sales" / "late.ndjson").write_text(
        (shop.pack.parent / "sales" / "0001.ndjson").read_text().replace('"a"', '"b"')
    )
    follows(shop, 2)
    aging.cli("table", "list", token=token)
    set_clock(aging, 1)
    reaches(aging, "ok", 1)
    assert "expired" in aging.cli("table", "list", token=token, check=False).stderr


def test_a_majority_overrules_the_leader(tmp_path: Path) -> None:
    cluster = Cluster(tmp_path)
    try:
        for node in cluster.nodes:
            set_clock(node, 0)
        leader = cluster.start().leader()
        shop = Shop(leader, "shop")
        shop.load(sale("a", 1))
        shop.sql(VIEW)
        for total, days in enumerate([3000, -3000], 2):
            set_clock(leader, days)

            def is_reported(days: int = days) -> bool:
                offsets = {m["id"]: round((m["clock_ahead"] or 0) / DAY) for m in cluster.status()}
                return offsets == {1: 0, 2: 0, 3: 0, leader.id: days}

            wait_until("the status names the node", is_reported)
            shop.load(sale(str(days), 1))
            follows(shop, total)
            assert shop.due("run") == {}
            reaches(leader, "ok", 0)
        # A jump that reaches all nodes is repaired on all of them.
        for state, days in ("jumped", 3000), ("ok", 0):
            for node in cluster.nodes:
                set_clock(node, days)
            reaches(leader, state, days)
        shop.load(sale("last", 1))
        follows(shop, 4)
        cluster.ready(3)
    finally:
        cluster.close()


def test_views_follow_when_nodes_learn_of_a_repair_late(tmp_path: Path) -> None:
    """Until its next heartbeat, a node dates its builds and their retries in the future."""
    with closing(Cluster(tmp_path)) as cluster:
        for node in cluster.nodes:
            set_clock(node, 0)
        leader = cluster.start().leader()
        # Enough tenants that a follower is the home of some.
        shops = [Shop(leader, f"shop{n}") for n in range(5)]
        for shop in shops:
            shop.load(sale("first", 1))
            shop.sql(VIEW)
        for total, late in enumerate((node for node in cluster.nodes if node is not leader), 2):
            for node in cluster.nodes:
                set_clock(node, 3000)
            reaches(leader, "jumped", 3000)
            # The repair discards the builds of these rows.
            for shop in shops:
                shop.load(sale(str(total), 1))
            for node in (node for node in cluster.nodes if node is not late):
                set_clock(node, 0)
            reaches(leader, "ok", 0)
            set_clock(late, 0)
            for shop in shops:
                follows(shop, total)


def test_the_store_confirms_a_long_downtime(aging: AgingNode, moto: Moto) -> None:
    aging.settings[-1:] = moto.settings(prefix="clock")
    aging.ahead = 0
    for day, state in (-60, "ok"), (0, "ok"), (60, "jumped"):
        aging.go_to(day, is_right=False)
        reaches(aging, state, day)
    wait_until("the alert", lambda: "clock_jumped" in str(aging.json("quality", "alerts")))
    reaches(aging, "jumped", 60)
