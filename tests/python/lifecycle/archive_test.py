"""Runs and commit records stay usable after they have moved from the catalog to the lake."""

from typing import Any

import pytest
from aging import DERIVED, AgingNode, Shop, sale
from archived import AT_ONCE, BRONZE_COMMITS, RUNS, SILVER_COMMITS, await_archived


def test_archived_history_reads_the_same(aging: AgingNode) -> None:
    aging.go_to(0)
    shop = Shop(aging, "shop", {"metrics.yaml": DERIVED["metrics.yaml"]})
    runs = [shop.load(sale("first", 1), sale("rejected", "many"))]
    then = aging.now()
    runs += [shop.load(sale(f"s{n}", 10)) for n in range(4)]

    def history() -> list[Any]:
        return [
            shop.sql(f"SELECT MEASURE(total) FROM metrics.sales WHERE known_at = '{then}'"),
            shop("run", "list"),
            shop("run", "list", "--connector", "sales", "--status", "succeeded", "--limit", "4"),
            shop("run", "show", runs[0]),
            shop("explain", "row", "silver.sale", "first"),
            shop("lineage", "walk", "silver.sale"),
            shop("undo", "sale", "--list"),
            sorted(shop.sql("SELECT * FROM system.runs"), key=str),
            sorted(shop.sql("SELECT * FROM system.lineage"), key=str),
        ]

    before = history()
    assert before[0] == [(1,)]
    aging.settings.append(AT_ONCE)
    aging.go_to(0)
    await_archived(aging, 3, RUNS, BRONZE_COMMITS, SILVER_COMMITS)
    assert history() == before

    # Without the files, history is an error, but current data is unaffected.
    aging.kill()
    archive = aging.lake / "_lakewright/archive"
    away = archive.rename(aging.dir / "away")
    aging.settings.remove(AT_ONCE)
    aging.go_to(0)
    assert "archive is damaged" in shop.error("run", "show", runs[0])
    assert "archive is damaged" in shop.error("explain", "row", "silver.sale", "first")
    with pytest.raises(Exception, match="archive is damaged"):
        shop.count("system.runs")
    runs.append(shop.load(sale("last", 100)))
    assert sum(shop.amounts().values()) == 141
    away.rename(archive)

    shop("run", "delete", *runs[:2], "--yes")
    assert [run["id"] for run in shop("run", "list")] == runs[:1:-1]
    shop.rebuild()
    assert sum(shop.amounts().values()) == 141
