"""Concurrent changes of a pack's settings, and the notices that Iceberg readers of marts get."""

from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

import pytest
from iceberg_catalogs.clients import FAST, Tenant, values
from lake import Node, clock, until_noon, wait_until
from pyiceberg.table import StaticTable
from shop import BY_REGION, NEVER, Shop, mart, sales

NOTICE = "lakewright.notice"


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    node = Node(tmp_path_factory.mktemp("readers"), FAST)
    # A new day would make every mart stale.
    node.env = clock(until_noon())
    with node:
        yield node


def test_concurrent_changes_of_settings_are_all_kept(node: Node) -> None:
    shop, names = Shop(node), "abcdef"
    query = "SELECT " + " + ".join(f"${{{name}}}" for name in names) + " AS n FROM sale"
    shop.pin(f"pack: tuned\nsettings: {dict.fromkeys(names, 0)}", {"total": mart(query)})
    with ThreadPoolExecutor(len(names)) as pool:
        list(pool.map(lambda name: shop.cli("pack", "set", "tuned", f"{name}=1"), names))
    assert [setting["value"] for setting in shop.json("pack", "set", "tuned")] == ["1"] * len(names)


def test_iceberg_readers_get_the_notices_of_a_mart(node: Node) -> None:
    shop = Shop(
        node,
        regions=mart("SELECT region, n FROM sale", grain=["region"]),
        total=mart("SELECT sum(n) AS n FROM regions"),
        negative=mart("SELECT region FROM regions WHERE n < 0", checks=["regions"]),
        slow=mart(BY_REGION, debounce_seconds=NEVER),
    )
    shop.read(sales(a=("secret", 1)))
    shop.cli("mart", "rebuild", "slow")
    shop.settle()
    first = {row["table"]: row for row in shop.json("table", "publish")}
    catalog = Tenant(node, shop.slug, shop.token).catalog()

    def by_path(name: str) -> StaticTable:
        return StaticTable.from_metadata(first[f"gold.{name}"]["path"])

    def notice() -> str:
        return by_path("total").properties.get(NOTICE, "")

    assert not notice()
    shop.read(sales(b=("secret", 2)))
    wait_until("the failure is published", notice, 60)
    assert "the last build of gold.regions failed" in notice() and "secret" not in notice()
    assert catalog.load_table("gold.total").properties[NOTICE] == notice()
    assert (values(by_path("total")), len(by_path("total").snapshots())) == ([1], 1)

    # A mart that only waits for its build is not published again.
    assert "gold.slow is out of date" in catalog.load_table("gold.slow").properties[NOTICE]
    now = {row["table"]: row for row in shop.json("table", "publish")}
    assert now["gold.slow"]["metadata_location"] == first["gold.slow"]["metadata_location"]

    shop.read(sales(b=("y", -2)))
    # The scheduler pauses for a minute after a failure.
    shop.cli("mart", "rebuild", "regions")
    shop.cli("mart", "rebuild", "total")
    wait_until("the check is published", lambda: "gold.negative lists" in notice(), 60)
    shop.read(sales(b=("y", 2)))
    shop.cli("mart", "rebuild", "regions")
    shop.cli("mart", "rebuild", "total")
    wait_until("the notice is cleared", lambda: not notice(), 60)
    shop.cli("table", "publish")
    assert values(by_path("total")) == [3]
    assert NOTICE not in catalog.load_table("gold.total").properties
