"""Each refresh equals a full build, whether or not a key passes through the query."""

from collections import Counter
from collections.abc import Iterator
from pathlib import Path

import pytest
from generated_marts import check, start_by_key
from lake import Node
from refresh_queries import COMBINING
from refresh_shop import SETTINGS, Shop, mart, start_on


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    node = start_by_key(Node(tmp_path_factory.mktemp("generated"), SETTINGS))
    yield node
    node.kill()


@pytest.mark.parametrize("seed", range(10, 22))
def test_generated_marts_equal_a_full_build(node: Node, seed: int) -> None:
    check(node, seed, count=25, changes=6)


def test_a_key_that_does_not_pass_through_the_query_is_only_a_hint(node: Node) -> None:
    shop = Shop(node, {f"m{at}": mart(sql) for at, sql in enumerate(COMBINING)})
    for table in ("sale", "refund", "sale"):
        shop.change(table)
        reasons = shop.reasons()
        assert [reason for reason in reasons.values() if "failed" in reason] == []
        for name, keys in shop.marts.items():
            stored = node.sql(f"SELECT * EXCEPT (as_of_date) FROM {name}")
            assert Counter(stored) == Counter(node.sql(keys["sql"])), keys["sql"]


def test_a_mart_without_a_hint_is_refreshed_by_key_if_that_is_faster(tmp_path: Path) -> None:
    node = start_on(Node(tmp_path, SETTINGS))
    try:
        pairs = "SELECT s.id, n, amount * n AS v FROM sale s, generate_series(1, 100) AS series (n)"
        marts = {
            "large": mart(pairs, by=None, grain=["id", "n"]),
            "small": mart("SELECT id, amount FROM sale", by=None),
            "ordered": mart(f"{pairs} ORDER BY v, id, n", by=None),
        }
        shop = Shop(node, marts)
        shop.send("sale", shop.record(900))
        assert shop.reasons() == {
            "small": "the query reads only one batch of rows",
            "ordered": "the query sorts its rows",
        }
        # A large mart stores only the changed rows, even without `by`.
        stamps = "SELECT count(DISTINCT _snapshot) FROM large"
        assert node.sql("SELECT max(files) FROM system.mart_builds") == node.sql(stamps) == [(2,)]
        assert shop.wrong() == {}

        shop.send("sale", *(shop.record(key) for key in range(600)))
        assert "large" in shop.reasons()
        assert shop.wrong() == {}
    finally:
        node.kill()
