"""A mart is planned once, and a build on request commits its whole chain or nothing."""

from collections.abc import Iterator

import pytest
from lake import Node, wait_until
from shop import BY_REGION, ENTITIES, NEVER, Shop, counters, mart, sales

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


def test_a_plan_is_not_reused_for_another_meaning(node: Node) -> None:
    shop = Shop(node)
    query = """SELECT s.*, n * ${factor} AS scaled, concat(n > 0) AS flag,
        (SELECT max(rate) FROM rates)::int AS rate FROM sale s"""
    pack = "pack: tuned\nsettings: {factor: 1}\nrates: {GBP: [{from: 2026-01-01, rate: %s}]}"
    shop.read(sales(a=("x", 3)))
    shop.pin(pack % 2, {"wide": mart(query)})

    def rebuilt(columns: str = "scaled, flag, rate") -> tuple[object, ...]:
        for _ in range(2):
            shop.cli("mart", "rebuild", "wide")
        return shop.sql(f"SELECT {columns} FROM wide")[0]

    assert rebuilt() == (3, "t", 2)
    before = reused(node)
    assert rebuilt() == (3, "t", 2) and reused(node) > before
    shop.cli("pack", "set", "tuned", "factor=10")
    assert rebuilt() == (30, "t", 2)
    shop.pin(pack % 4, {"wide": mart(query)})
    assert rebuilt() == (30, "t", 4)
    column = "      - {name: n, type: int64, from: $.n}\n"
    shop.pin(ENTITIES.replace(column, column + column.replace("name: n", "name: again")), {})
    wait_until("the column is filled", lambda: shop.sql("SELECT again FROM sale") == [(3,)])
    assert rebuilt("again") == (3,)


def test_siblings_are_built_at_once_and_a_fresh_query_stops_waiting(node: Node) -> None:
    endless = """SELECT max(value % 7) AS n
        FROM (SELECT n FROM regions WHERE n > 100) large, generate_series(1, 1000000000000)"""
    shop = Shop(
        node,
        regions=mart(BY_REGION, debounce_seconds=NEVER),
        endless=mart(endless),
        sibling=mart("SELECT sum(n) AS n FROM regions"),
    )
    query = "SELECT r.n AS region, s.n AS sibling FROM regions r, sibling s, endless"

    def fresh() -> tuple[list[str], str]:
        done = shop.cli("sql", "--output", "csv", "--set", "fresh=true", query, as_json=False)
        return done.stdout.split()[1:], done.stderr

    def scanned() -> int:
        return counters(node, "lakewright_mart_rows_scanned_total", "mart")["sibling"]

    def has_built_sibling() -> bool:
        error = shop.error("sql", "--set", "fresh=true", "--set", "statement_timeout=4s", query)
        assert "did not finish within 2s" in error
        assert shop.sql(query) == [(1, 1)]
        return scanned() > before

    shop.read(sales(a=("x", 1)))
    assert fresh() == (["1,1"], "")
    before = scanned()
    shop.read(sales(a=("x", 101)))
    wait_until("the later sibling is built beside the endless one", has_built_sibling, 30)
    shop.read(sales(a=("x", 2)))
    assert fresh() == (["2,2"], "")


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
