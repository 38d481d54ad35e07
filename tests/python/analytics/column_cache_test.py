"""Repeated scans read decoded columns from memory, and return the same rows as DuckDB."""

import re
import urllib.request
from collections.abc import Iterator

import duckdb
import pytest
from lake import Node, wait_until

CACHE_BYTES = 16 << 20
DEALS = """
    SELECT i AS id, i % 50 AS account, 1 + i % 7 AS seats, (i * 1.25)::decimal(12, 2) AS amount,
           ['open', 'won', NULL][1 + i % 3] AS stage, DATE '2025-01-01' + (i % 400)::int AS day
    FROM range({}) t(i)
"""
QUERIES = [
    "SELECT stage, count(*), sum(amount) FROM deals GROUP BY 1 ORDER BY 1",
    "SELECT id, stage, amount FROM deals WHERE id = 8192",
    "SELECT id, day FROM deals WHERE id IN (0, 8191, 16384, 19999) ORDER BY 1",
    "SELECT count(*), min(day) FROM deals WHERE id BETWEEN 8000 AND 9000 AND stage = 'won'",
    "SELECT id, amount FROM deals WHERE stage IS NULL ORDER BY day DESC, id LIMIT 7",
    "SELECT sum(a.seats) FROM deals a JOIN deals b ON a.id = b.account WHERE b.id > 19990",
]


@pytest.fixture(scope="module")
def shared_node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    with Node(tmp_path_factory.mktemp("cache"), [f"flight.column_cache_bytes={CACHE_BYTES}"]) as n:
        yield n


def load(node: Node, table: str, select: str) -> None:
    file = node.source / f"{len(list(node.source.iterdir()))}.parquet"
    duckdb.execute(f"COPY ({select}) TO '{file}'")
    node.cli("load", str(file), "--name", table, "--key", "id")


def is_cached(node: Node, query: str) -> bool:
    """Runs a query and returns whether it read all its rows from the cache."""
    [(_, plan)] = node.sql(f"EXPLAIN ANALYZE {query}")
    counts = re.findall(r"column_cache_hit_rows=([\d.]+).*column_cache_miss_rows=([\d.]+)", plan)
    return bool(counts) and all(hits != "0" and misses == "0" for hits, misses in counts)


def warm(node: Node, query: str) -> None:
    wait_until(f"the cache answers {query}", lambda: is_cached(node, query))


def used_bytes(node: Node) -> int:
    with urllib.request.urlopen(f"http://{node.addresses()['metrics']}/metrics") as page:
        [used] = re.findall(r'used_bytes{budget="cache_columns"} (\d+)', page.read().decode())
    return int(used)


def test_cached_rows_follow_updates_new_columns_and_undo(own_tenant: Node) -> None:
    node, peer = own_tenant, duckdb.connect()

    def compare(queries: list[str]) -> None:
        for query in queries:
            expected = peer.execute(query).fetchall()
            # The first scan is not cached, the second fills the cache, and the third reads it.
            assert [node.sql(query) for _ in range(3)] == [expected] * 3, query
            warm(node, query)

    load(node, "deals", DEALS.format(20_000))
    peer.execute(f"CREATE TABLE deals AS {DEALS.format(20_000)}")
    assert not is_cached(node, QUERIES[0])
    compare(QUERIES)

    changed = f"""SELECT * REPLACE (seats + 10 AS seats, 'lost' AS stage), 'north' AS region
                  FROM ({DEALS.format("8100, 20100, 23")})"""
    load(node, "deals", changed)
    peer.execute(f"""BEGIN; ALTER TABLE deals ADD region text;
                     DELETE FROM deals WHERE id IN (SELECT id FROM ({changed}));
                     INSERT INTO deals {changed}""")
    compare([*QUERIES, "SELECT region, sum(seats) FROM deals GROUP BY 1 ORDER BY 1"])

    node.cli("undo", "deals", "--yes")
    peer.execute("ROLLBACK")
    compare(QUERIES[:2])


def test_a_filter_is_not_evaluated_for_a_replaced_row(own_tenant: Node) -> None:
    node = own_tenant
    load(node, "shares", "SELECT i AS id, i AS parts, 'x' || i AS name FROM range(20000) t(i)")
    load(node, "shares", "SELECT 0 AS id, 4 AS parts, 'first' AS name")
    query = "SELECT name FROM shares WHERE id = 0 AND 100 / parts = 25"
    warm(node, query)
    assert node.sql(query) == [("first",)]


def test_a_sort_key_is_not_computed_for_excluded_rows(own_tenant: Node) -> None:
    """The scan also filters by the sort key of the best rows so far, once a file has been read."""
    node = own_tenant
    codes = """SELECT i AS id, CASE WHEN i % 100 > 0 THEN (i % 2500)::text END AS kind,
                      CASE WHEN i % 2500 = 7 THEN i::text ELSE 'none' END AS code
               FROM range({0}, {0} + 5000) t(i)"""
    for first in range(0, 20_000, 5_000):
        load(node, "codes", codes.format(first))
    query = "SELECT code FROM codes WHERE kind = '7' ORDER BY code::int LIMIT 1"
    assert [node.sql(query) for _ in range(3)] == [[("7",)]] * 3


def test_a_large_scan_leaves_the_columns_of_small_ones(own_tenant: Node) -> None:
    node = own_tenant
    load(node, "notes", "SELECT i AS id, repeat(md5(i::text), 60) AS note FROM range(12000) t(i)")
    load(node, "deals", DEALS.format(1_000))
    warm(node, QUERIES[0])
    for _ in range(4):
        assert node.sql("SELECT sum(octet_length(note)) FROM notes") == [(12_000 * 32 * 60,)]
    assert not is_cached(node, "SELECT sum(octet_length(note)) FROM notes")
    assert is_cached(node, QUERIES[0])
    assert wait_until("the usage is published", lambda: used_bytes(node)) <= CACHE_BYTES


def test_an_erasure_empties_only_the_tenants_cache(own_tenant: Node) -> None:
    node, query = own_tenant, QUERIES[0]
    tokens = [node.token, node.tenant(f"{node.slug}-club")]
    for token in tokens:
        node.token = token
        load(node, "deals", DEALS.format(100))
        warm(node, query)
    load(node, "people", "SELECT i AS id, 'p' || i || '@example.com' AS email FROM range(3) t(i)")
    warm(node, "SELECT max(email) FROM people")
    node.cli("erase", "run", "--yes", "--subject", "p2@example.com")
    assert node.sql("SELECT max(email) FROM people") == [("p1@example.com",)]
    assert not is_cached(node, query)
    node.token = tokens[0]
    assert is_cached(node, query)
