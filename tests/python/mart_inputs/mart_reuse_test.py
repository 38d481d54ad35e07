"""A mart is planned once, and a build on request commits its whole chain."""

from collections.abc import Iterator

import pytest
from lake import Node
from shop import BY_REGION, NEVER, Shop, counters, mart, sales

COMMITS = "SELECT mart, built_at FROM system.mart_builds WHERE as_of_date = current_date"
# The optimizer moves these scans into shared subplans and joins.
RANKED = """
WITH best AS (SELECT region, n FROM sale ORDER BY n DESC, id LIMIT 2)
SELECT s.id, (SELECT sum(n) FROM best b WHERE b.region = s.region) AS top,
       s.n = (SELECT max(n) FROM best) AS is_best
FROM sale s WHERE s.id NOT IN (SELECT id FROM refund)
"""


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    with Node(tmp_path_factory.mktemp("reuse"), ["ingest.silver_commit_interval=100ms"]) as node:
        yield node


def reused(node: Node) -> int:
    return counters(node, "lakewright_mart_plans_reused_total", "stage").get("optimized", 0)


def test_a_reused_plan_reads_the_new_rows(node: Node) -> None:
    shop = Shop(node, ranked=mart(RANKED))
    shop.read([{"id": "none"}], "refunds")
    before = reused(node)
    for n in range(1, 5):
        shop.read(sales(**{f"s{n}": ("xy"[n % 2], n)}))
        shop.settle()
    shop.read([{"id": "s1"}], "refunds")
    shop.settle()
    stored = shop.sql("SELECT id, top, is_best FROM ranked ORDER BY id")
    assert stored == [("s2", 4, False), ("s3", 3, False), ("s4", 4, True)]
    assert reused(node) >= before + 2


@pytest.mark.parametrize(
    "request_build",
    [("sql", "--set", "fresh=true", "SELECT n FROM regions"), ("mart", "rebuild", "regions")],
    ids=["fresh", "rebuild"],
)
def test_a_build_on_request_commits_its_chain(node: Node, request_build: tuple[str, ...]) -> None:
    shop = Shop(
        node,
        regions=mart(BY_REGION, debounce_seconds=NEVER),
        total=mart("SELECT sum(n) AS n FROM regions"),
        fragile=mart("SELECT 1 / (n - 3) AS n FROM total"),
    )
    shop.read(sales(a=("x", 1)))
    shop.cli("mart", "rebuild", "fragile")
    shop.read(sales(b=("y", 2)))
    shop.cli(*request_build)
    commits = dict(shop.sql(COMMITS))
    assert commits["regions"] == commits["total"] > commits["fragile"]
    assert shop.sql("SELECT n FROM total") == [(3,)]
