"""Repeated scans read decoded columns from memory, and return the same rows as DuckDB."""

import re
import urllib.request
from collections.abc import Iterator
from pathlib import Path

import duckdb
import psycopg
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
    "SELECT id, stage FROM deals WHERE seats > 1 ORDER BY amount DESC LIMIT 5 OFFSET 2",
    "SELECT date_trunc('month', day)::date, count(*) FROM deals GROUP BY 1 ORDER BY 1",
    "SELECT count(*) FROM deals WHERE stage NOT ILIKE '%O%N%' OR stage <> 'won'",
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


def scanned_rows(node: Node, query: str, counter: str = "column_cache_hit_rows") -> float:
    [(_, plan)] = node.sql(f"EXPLAIN ANALYZE {query}")
    counts = re.findall(rf"DataSourceExec.*?\b{counter}=([\d.]+)( K)?", plan)
    return sum(float(count) * (1000 if unit else 1) for count, unit in counts)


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


def test_lookups_follow_updates_snapshots_type_changes_and_undo(own_tenant: Node) -> None:
    node = own_tenant
    # The keys are shuffled, so statistics exclude no page.
    rows = """SELECT 2 * i AS id, nullif('C-' || i // 2, 'C-9') AS code, i AS serial
              FROM range(20000) t(i) ORDER BY hash(i)"""
    load(node, "parts", rows)

    def check(expected: dict[str, list[int]]) -> None:
        for condition, ids in expected.items():
            # The first lookup scans, the second builds the index, and the third reuses it.
            for _ in range(3):
                matching = node.sql(f"SELECT id FROM parts WHERE {condition}")
                assert sorted(key for (key,) in matching) == ids, condition

    original = {
        "id = 14": [14],
        "id = 15": [],
        "id IN (0, 0, 7, 39998, NULL, 20000)": [0, 20000, 39998],
        "code = 'C-3'": [12, 14],
        "code = 'C-3' AND id > 12 LIMIT 1": [14],
        "code IN ('C-9', '')": [],
        "id = 2 OR serial = 7": [2, 14],
        "id NOT IN (0, 2, 4, 6) AND id < 10": [8],
        "serial = 7": [14],
    }
    check(original)
    assert ".parquet" not in str(node.sql("EXPLAIN SELECT code FROM parts WHERE id = 20001"))
    query = "SELECT id FROM parts WHERE id = 20000"
    warm(node, query)
    assert 0 < scanned_rows(node, query) <= 8192

    with psycopg.connect(**node.postgres()) as earlier:
        earlier.isolation_level = psycopg.IsolationLevel.REPEATABLE_READ
        query = "SELECT code FROM parts WHERE id = 14"
        assert earlier.execute(query).fetchall() == [("C-3",)]
        load(node, "parts", "SELECT i AS id, 'new' AS code, 7 AS serial FROM range(14, 16) t(i)")
        check({"id = 15": [15], "code = 'C-3'": [12], "serial = 7": [14, 15]})
        assert node.sql(query) == [("new",)]
        assert earlier.execute(query).fetchall() == [("C-3",)]

    load(node, "parts", "SELECT 15 AS id, 'new' AS code, 7.5 AS serial")
    check({"serial = 7": [14], "serial = 7.5": [15], "serial = 8": [16]})
    node.cli("undo", "parts", "--yes")
    check({"serial = 7": [14, 15], "serial = 8": [16]})


def test_a_lookup_returns_every_row_of_a_frequent_value(own_tenant: Node) -> None:
    node = own_tenant
    load(node, "skewed", "SELECT i AS id, if(i % 3 = 0, 0, i) AS parent FROM range(6000) t(i)")
    query = "SELECT count(*) FROM skewed WHERE parent IN (0, 1)"
    assert [node.sql(query) for _ in range(3)] == [[(2001,)]] * 3


def test_the_top_rows_need_few_rows_of_their_other_columns(own_tenant: Node) -> None:
    node = own_tenant
    load(node, "deals", DEALS.format(40_000))
    for order, first in [("ASC", 1), ("DESC", 39_999)]:
        query = f"SELECT id, stage FROM deals WHERE seats > 1 ORDER BY amount {order} LIMIT 3"
        assert [node.sql(query)[0][0] for _ in range(3)] == [first] * 3
        assert 0 < scanned_rows(node, query, "output_rows") < 20_000


def test_a_row_policy_applies_to_what_another_user_has_cached(own_tenant: Node) -> None:
    node, viewer = own_tenant, "viewer@policy.example"
    node.token = node.tenant("policy", roles=("admin", "operator", "engineer", "analyst"))
    load(node, "deals", DEALS.format(3_000))
    node.cli("user", "create", "--email", viewer, "--role", "viewer")
    token = node.json("token", "create", "--user", viewer)["secret"]
    rules = """GRANT USAGE ON SCHEMA silver TO PUBLIC; GRANT SELECT ON silver.deals TO PUBLIC;
               ALTER TABLE deals ENABLE ROW LEVEL SECURITY;
               CREATE POLICY won ON deals USING (stage = 'won')"""
    node.cli("sql", rules)
    for query, everything, visible in [
        ("SELECT count(stage) FROM deals", [(2_000,)], [(1_000,)]),
        (
            "SELECT stage FROM deals WHERE id IN (3, 4) ORDER BY 1",
            [("open",), ("won",)],
            [("won",)],
        ),
    ]:
        warm(node, query)
        assert [node.sql(query, token) for _ in range(3)] == [visible] * 3
        assert node.sql(query) == everything


def test_a_filter_is_not_evaluated_for_a_replaced_row(own_tenant: Node) -> None:
    node = own_tenant
    load(node, "shares", "SELECT i AS id, i AS parts, 'x' || i AS name FROM range(20000) t(i)")
    load(node, "shares", "SELECT 0 AS id, 4 AS parts, 'first' AS name")
    for condition in ("id = 0", "id < 1"):
        query = f"SELECT name FROM shares WHERE {condition} AND 100 / parts = 25"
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
    query = "SELECT code FROM codes WHERE kind IS NOT DISTINCT FROM '7' ORDER BY code::int LIMIT 1"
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


def test_statistics_do_not_hide_nan(own_tenant: Node) -> None:
    node, peer = own_tenant, duckdb.connect()
    rows = """SELECT i AS id, CASE WHEN i = 500 THEN 'NaN'::float8 ELSE i::float8 END AS level,
              repeat('x', 300) AS wide FROM generate_series(0, 59999) s(i)"""
    with psycopg.connect(**node.postgres(), autocommit=True) as connection:
        connection.execute(f"CREATE TABLE gold.readings AS {rows}")
    peer.execute(f"CREATE TABLE readings AS {rows}")
    for query in [
        "SELECT id FROM readings WHERE id = 500 AND level > 2000000",
        "SELECT id FROM readings WHERE level = 'NaN'",
        "SELECT count(wide) FROM readings WHERE level < 2000000",
        "SELECT id FROM readings ORDER BY level DESC LIMIT 2",
        "SELECT max(level) > 2000000 FROM readings WHERE id > 0",
        "SELECT b.id FROM readings a JOIN readings b USING (level) WHERE a.id = 500",
    ]:
        assert [node.sql(query) for _ in range(3)] == [peer.execute(query).fetchall()] * 3, query


def test_marts_leave_half_of_the_cache_to_queries(tmp_path: Path) -> None:
    budget, columns = 2 << 20, [f"c{n}" for n in range(12)]
    with Node(tmp_path, [f"flight.column_cache_bytes={budget}"]) as node:
        node.token = node.tenant("acme")
        values = ", ".join(f"i AS {column}" for column in columns)
        load(node, "wide", f"SELECT i AS id, {values} FROM range(30000) t(i)")
        query = "SELECT sum(id) FROM wide"
        warm(node, query)
        wait_until("the usage includes the whole column", lambda: used_bytes(node) >= 30_000 * 8)
        before = used_bytes(node)
        sums = " UNION ALL ".join(f"SELECT sum({column}) AS total FROM wide" for column in columns)
        for view in "first_sums", "second_sums":
            node.sql(f"CREATE MATERIALIZED VIEW {view} AS {sums}")
        assert is_cached(node, query)
        wait_until("the marts use the cache", lambda: used_bytes(node) - before > budget // 4)
        assert used_bytes(node) - before <= budget // 2
        assert node.sql("SELECT total FROM second_sums") == [(sum(range(30000)),)] * 12


def test_filters_skip_empty_lists_and_prune_by_nulls_and_booleans(own_tenant: Node) -> None:
    node = own_tenant
    node.cli(
        "sql",
        """CREATE TABLE post AS SELECT n AS id, n <> 5 AS is_valid, nullif(n, 7) AS author,
          CASE WHEN n IN (5, 6) THEN ARRAY['new'] WHEN n = 7 THEN ARRAY[NULL]::text[]
               WHEN n % 2 = 0 THEN ARRAY[]::text[] END AS tags
          FROM generate_series(1, 60000) AS series (n);
        DELETE FROM post WHERE id = 6""",
    )
    # A constant column has its own encoder.
    plain = "SELECT n, true, n, ARRAY[]::text[] FROM generate_series(60001, 90000) AS series (n)"
    node.cli("sql", f"INSERT INTO post {plain}")
    for condition, ids in [("tags <> []", [5, 7]), ("NOT is_valid", [5]), ("author IS NULL", [7])]:
        query = f"SELECT id FROM post WHERE {condition} ORDER BY 1"
        assert [node.sql(query) for _ in range(3)] == [[(n,) for n in ids]] * 3, query
        assert 0 < scanned_rows(node, query, "output_rows") < 30_000, query
    assert node.sql("SELECT count(*) FROM post WHERE tags <> ['new']") == [(60_000,)]
    assert node.sql("SELECT count(*) FROM post WHERE is_valid AND author IS NOT NULL") == [
        (89_997,)
    ]
