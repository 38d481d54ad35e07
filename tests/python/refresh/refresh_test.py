"""Marts with a `by` key equal DuckDB after every change, and report how they were built."""

import re
import urllib.request
from collections.abc import Iterator

import pytest
from lake import Node, wait_until
from refresh_queries import COMMON
from refresh_shop import SETTINGS, TOTALS, Shop, mart, start_on, write_pack


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    node = start_on(Node(tmp_path_factory.mktemp("refresh"), SETTINGS))
    yield node
    node.kill()


def test_incremental_builds_equal_duckdb(node: Node) -> None:
    shop = Shop(node, COMMON)
    for table in ("sale", "refund", "sale"):
        shop.change(table)
        assert (shop.wrong(), shop.reasons()) == ({}, {})

    shop.send("product", shop.record(shop.rows["sale"][500]["product_id"], label="new"))
    wait_until("the lookup is applied", lambda: node.sql("SELECT 1 FROM sale WHERE label = 'new'"))
    assert shop.wrong() == {}
    assert set(shop.reasons()) <= {"labelled"}


def test_status_reports_how_each_mart_was_built(node: Node) -> None:
    marts = {
        "totals": mart(TOTALS),
        "reader": mart("SELECT customer, n FROM totals"),
        "timed": mart("SELECT customer FROM sale WHERE now() IS NOT NULL"),
        "limited": mart("SELECT customer FROM sale WHERE id < (SELECT count(*) FROM refund)"),
    }
    shop = Shop(node, marts)
    assert shop.reasons()["totals"] == "the first build"

    shop.send("sale", shop.record(900, customer="new"))
    assert shop.reasons() == {"timed": "the query uses now(), which can change at any time"}
    builds = "SELECT refresh, changed_keys, files FROM system.mart_builds WHERE mart = 'reader'"
    assert node.sql(builds) == [("incremental", 1, 2)]
    rewritten = "SELECT customer FROM totals WHERE _snapshot > (SELECT min(_snapshot) FROM totals)"
    assert node.sql(rewritten) == [("new",)]

    node.cli("mart", "rebuild", "totals")
    shop.send("refund", shop.record(200))
    reasons = shop.reasons()
    assert reasons["totals"] == "a rebuild was requested"
    assert reasons["reader"] == "gold.totals was rewritten in full"
    assert reasons["limited"] == "silver.refund changed: a changed row can affect all keys"

    shop.send("sale", *(shop.record(key) for key in range(400)))
    assert shop.reasons()["totals"].startswith("a full build is faster than replacing")
    assert shop.wrong() == {}


def test_the_duration_of_a_refresh_does_not_change_the_next(node: Node) -> None:
    # Just over one batch, where a full build takes less time than a refresh by key.
    shop = Shop(node, {})
    shop.send("sale", *(shop.record(key) for key in range(900, 8400)))
    shop.pin({"totals": mart(TOTALS, by=None, grain=["customer"])})
    shop.settle()
    node.cli("mart", "rebuild", "totals")
    for key in range(4):
        shop.send("sale", shop.record(key))
        assert shop.reasons() == {}
    assert shop.wrong() == {}


def test_a_reused_keyed_plan_reads_its_own_keys_and_rows(node: Node) -> None:
    # A further query finds the customer of a changed refund.
    joined = """SELECT customer, sum(r.amount) AS refunded
        FROM sale s JOIN refund r ON r.id = s.id GROUP BY customer"""
    shop = Shop(node, {"totals": mart(TOTALS), "joined": mart(joined)})

    def reused() -> int:
        url = f"http://{node.addresses()['metrics']}/metrics"
        with urllib.request.urlopen(url, timeout=30) as page:
            counts = re.findall(r'plans_reused_total\S*"keyed"\} (\d+)', page.read().decode())
        return sum(map(int, counts))

    before = reused()
    for key, customer in enumerate(["a", "b", None, "c"]):
        shop.send("sale", shop.record(key, customer=customer))
        assert (shop.wrong(), shop.reasons()) == ({}, {})
        shop.send("refund", shop.record(key, op="delete"))
        assert (shop.wrong(), shop.reasons()) == ({}, {})
    assert reused() >= before + 6


def test_by_must_name_a_column(node: Node) -> None:
    node.token = node.tenant("refused")
    pack = write_pack(node.dir / "refused", {"unsafe": mart("SELECT id FROM sale")})
    done = node.cli("pack", "load", pack, "--pin", check=False)
    assert done.returncode != 0 and "`by` names customer" in done.stderr


def test_recursive_query_keeps_columns_that_its_reader_omits(node: Node) -> None:
    node.token = node.tenant("recursive")
    for names, union in (("", "UNION ALL"), ("(k, n)", "UNION")):
        sql = f"""WITH RECURSIVE r{names} AS (
            SELECT 'a' AS k, 2 AS n {union} SELECT k, n - 1 FROM r WHERE n > 0)
            SELECT k, count(*) FROM r GROUP BY 1"""
        assert node.sql(sql) == [("a", 3)]
