"""Write statements, also with crashes, restores, holds, erasures and several nodes."""

from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import psycopg
import pytest
from cluster import Cluster
from lake import wait_until
from transactions.server import Server

from dbt_projects.project import Database, Tenant

TYPED = "CREATE TABLE t (a int2, b text, c float8, d timestamptz, e numeric(30, 10), f time)"
NUMBERS = """SELECT sum(id) AS total, avg(id) AS mean, 7 AS n, sum(id::int) / 4 AS whole,
    extract(month FROM date '2024-01-05') AS m, 1.00::numeric(12, 2) / 3 AS third,
    '0.00000000000123'::numeric AS tiny FROM silver.orders"""
QUOTIENTS = """CREATE TABLE t AS SELECT total / 4 AS a, round(mean) AS b, sum(n) OVER () / 2 AS c,
    ceil(m / 3) AS d, round(third * 3000000, 2) AS e, tiny, tiny::text AS f, whole FROM s"""
SCRIPTS = {
    "values": [
        TYPED,
        "INSERT INTO t VALUES (1, '', 0.1, '2024-03-10 02:30:00.000001+02', -1e-10, '01:02:03')",
        "INSERT INTO t (b, a) VALUES (' x ', 1 + 1), ('NULL', DEFAULT), (E'\\n', -3), ('{ }', 0)",
        "INSERT INTO t (c, d) VALUES ('-Infinity', '2024-01-01'::date), (1e300, NULL)",
        "INSERT INTO t (a, b) VALUES (10.00, 1.50), (-2.5, 7), (1E+2, NULL)",
    ],
    "search_path": [
        "CREATE SCHEMA s; SET search_path = s; CREATE TABLE orders AS SELECT 1 AS a",
        "ALTER TABLE orders RENAME TO u",
        "CREATE VIEW public.t AS SELECT a, id FROM s.u, silver.orders",
    ],
    "emptied": [TYPED, "INSERT INTO t VALUES (1)", "TRUNCATE t"],
    "renamed": ["CREATE TABLE s AS SELECT * FROM silver.orders", "ALTER TABLE s RENAME TO t"],
    "swapped": [
        "CREATE TABLE s AS SELECT 1 AS a; CREATE TABLE t AS SELECT 'x' AS b",
        "ALTER TABLE t RENAME TO u; ALTER TABLE s RENAME TO t; ALTER TABLE u RENAME TO s",
    ],
    "chained": [
        "CREATE TABLE r (a int); INSERT INTO r VALUES (1), (2);"
        " CREATE TABLE s AS SELECT a * 2 AS b FROM r; CREATE MATERIALIZED VIEW t AS SELECT * FROM s"
    ],
    "typed_through_a_table": [f"CREATE TABLE s AS {NUMBERS}", QUOTIENTS],
    "typed_through_a_view": [f"CREATE VIEW s AS {NUMBERS}", QUOTIENTS],
    "documents": [
        "CREATE TABLE r AS SELECT jsonb_build_object('a', id) AS j FROM silver.orders",
        "CREATE TABLE s AS SELECT * FROM r",
        "CREATE TABLE t AS SELECT jsonb_agg(j ORDER BY j)::text FROM s",
    ],
    "unnamed_columns": [
        "CREATE TABLE t AS SELECT id % 2, count(*) FROM silver.orders GROUP BY 1 ORDER BY count",
    ],
    "outlives_its_source": [
        "CREATE TABLE t AS SELECT id::text, rank() OVER (ORDER BY id), 1 + 1 FROM silver.orders",
        "DROP TABLE silver.orders",
    ],
    "altered_source": [
        "ALTER TABLE silver.orders DROP COLUMN IF EXISTS missing",
        "ALTER TABLE silver.orders DROP COLUMN status",
        "ALTER TABLE silver.orders RENAME customer_id TO buyer",
        "ALTER TABLE silver.orders ALTER buyer TYPE text USING buyer::text",
        "CREATE VIEW t AS SELECT * FROM silver.orders",
    ],
}
REFUSED = {
    "INSERT INTO t VALUES (1, 1)": "UNIQUE",
    "INSERT INTO t VALUES (NULL, 1)": "IS NOT NULL",
    "INSERT INTO t VALUES (2, 0)": "b > 0",
    "INSERT INTO t VALUES ('many', 1)": "many",
    "INSERT INTO t VALUES (2, 1, 1)": "3 values for 2 columns",
    "UPDATE t SET b = 0": "b > 0",
    "UPDATE v SET b = 2": "not a table",
    "ALTER TABLE t DROP b": "break view v",
    "CREATE TEMP TABLE u (a int); CREATE VIEW w AS SELECT * FROM u": "temporary",
    "INSERT INTO t SELECT 2, count(*) FROM system.users": "users",
    "INSERT INTO orders VALUES (9)": "lakewright load",
    "DROP TABLE t": "CASCADE",
    "DROP VIEW t": "not a view",
    "ALTER TABLE t RENAME TO u": "break view v",
    "DROP TABLE orders": "view v",
    "DROP VIEW v; ALTER TABLE orders DROP status": "only change",
    "INSERT INTO t VALUES (2, 1); CREATE MATERIALIZED VIEW u AS SELECT 1 / (a - 2) FROM t": "zero",
    "CREATE TABLE u (a int NOT NULL); INSERT INTO u VALUES (NULL)": "IS NOT NULL",
    "CREATE TABLE u (a int); INSERT INTO u VALUES (0); CREATE TABLE w AS SELECT 1/a FROM u": "zero",
    "CREATE TABLE orders AS SELECT 1": "would hide",
    "CREATE TABLE u AS SELECT * FROM system.users": "admin",
    "CREATE SCHEMA s; SET search_path = s; CREATE VIEW orders AS SELECT 1;"
    " CREATE VIEW u AS SELECT * FROM orders": "in full",
    "CREATE TABLE nowhere.u (a int)": "does not exist",
}


@pytest.mark.parametrize("name", SCRIPTS)
def test_statements_have_postgresqls_effect(ours: Tenant, theirs: Database, name: str) -> None:
    theirs.sql(*SCRIPTS[name])
    ours.sql(*SCRIPTS[name])
    assert ours.content("t") == theirs.content("t")


def test_a_refused_statement_changes_nothing(ours: Tenant) -> None:
    ours.sql("CREATE TABLE t (a int PRIMARY KEY, b int CHECK (b > 0)); INSERT INTO t VALUES (1, 1)")
    ours.sql("CREATE VIEW v AS SELECT a, b FROM t JOIN orders ON id = a")
    errors = {sql: ours.error(sql) for sql in REFUSED}
    assert {sql: error for sql, error in errors.items() if REFUSED[sql] not in error} == {}
    assert ours.sql("SELECT * FROM t") == ours.sql("SELECT * FROM v") == [(1, 1)]
    ours.node.cli("hold", "create", "audit")
    assert "hold" in ours.error("DROP TABLE t CASCADE")
    assert "hold" in ours.error("DELETE FROM t")
    ours.node.cli("hold", "release", "audit")
    ours.sql("DROP TABLE t CASCADE")


def test_concurrent_commits_keep_a_foreign_key(ours: Tenant) -> None:
    ours.sql("CREATE TABLE p (n int PRIMARY KEY); INSERT INTO p VALUES (1), (2)")
    ours.sql("CREATE TABLE c (n int REFERENCES p)")
    for late, early in (
        ("INSERT INTO c VALUES (1)", "DELETE FROM p WHERE n = 1"),
        ("DELETE FROM p", "INSERT INTO c VALUES (2)"),
    ):
        with ours.connect() as connection:
            connection.execute(f"BEGIN; {late}")
            ours.sql(early)
            with pytest.raises(psycopg.errors.SerializationFailure):
                connection.execute("COMMIT")
    assert ours.sql("TABLE p") == ours.sql("TABLE c") == [(2,)]
    ours.sql("ALTER TABLE p RENAME TO p__dbt_backup; CREATE TABLE p (n int PRIMARY KEY)")
    assert ours.sql("UPDATE c SET n = 3", "TABLE c") == [(3,)]


def test_a_model_with_new_columns_is_never_read_as_empty(ours: Tenant) -> None:
    ours.sql("CREATE TABLE t AS SELECT 1 AS a", "CREATE MATERIALIZED VIEW v AS SELECT a FROM t")
    with ours.connect() as earlier:
        earlier.execute("BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT * FROM t")
        ours.sql("ALTER TABLE t RENAME TO t__dbt_backup; CREATE TABLE t AS SELECT 2 AS a, 3 AS b")
        assert ours.sql("SELECT * FROM v") == [(2,)]
        with pytest.raises(psycopg.errors.SerializationFailure):
            earlier.execute("SELECT * FROM t")


def test_a_pipeline_commits_as_a_whole(ours: Tenant) -> None:
    with ours.connect() as connection:
        connection.execute("CREATE TABLE t (a int UNIQUE)")
        with pytest.raises(psycopg.Error, match="UNIQUE"):
            connection.execute("INSERT INTO t VALUES (%s), (%s)", [1, 1])
        with pytest.raises(psycopg.Error, match="many"):
            connection.cursor().executemany("INSERT INTO t VALUES (%s)", [["1"], ["many"]])
        connection.cursor().executemany("INSERT INTO t VALUES (%s)", [[2], [3]])
    assert ours.sql("SELECT a FROM t ORDER BY 1") == [(2,), (3,)]


def test_a_commit_can_be_cancelled_only_before_it_takes_effect(ours: Tenant) -> None:
    slow = "SELECT max(md5((a + n)::text)) FROM t, generate_series(1, {}) AS g (n)"
    script = f"CREATE TABLE t AS SELECT 1 AS a; CREATE MATERIALIZED VIEW v AS {slow}"
    exists = "SELECT 1 FROM pg_tables WHERE tablename = 't'"
    assert ours.error("SET statement_timeout = '3s'", script.format(10**11)).startswith("57014")
    assert not ours.sql(exists)
    with ours.connect() as connection, ThreadPoolExecutor(1) as pool:
        done = pool.submit(connection.execute, script.format(300_000))
        # The view is built after the table has committed.
        wait_until("the commit", lambda: done.done() or ours.sql(exists), 120)
        connection.cancel()
        done.result()
    assert len(ours.sql("SELECT * FROM v")) == 1


def test_a_renamed_table_keeps_its_lineage(ours: Tenant) -> None:
    ours.sql("CREATE TABLE a AS SELECT * FROM orders", "ALTER TABLE a RENAME TO b")
    assert "silver.orders" in ours.node.cli("lineage", "walk", "gold.b").stdout
    assert "silver.orders" in ours.node.cli("explain", "row", "gold.b", "id=2").stdout


def test_an_erasure_reaches_inserted_rows_and_their_copies(ours: Tenant) -> None:
    refill = "TRUNCATE s; INSERT INTO s VALUES ('ann@x.example'), ('bo@x.example')"
    ours.sql("CREATE TABLE s (email text)", refill)
    ours.sql("CREATE TABLE a AS SELECT reverse(email) AS r FROM s")
    ours.sql("CREATE TABLE b AS SELECT upper(r) AS u FROM a")
    ours.sql("CREATE MATERIALIZED VIEW c AS SELECT lower(u) FROM b")
    ours.sql("CREATE TABLE old AS SELECT md5(lower) FROM c", "ALTER TABLE old RENAME TO d")
    ours.node.cli("erase", "run", "--subject", "ann@x.example", "--yes", timeout=600)
    assert [len(ours.sql(f"SELECT * FROM {name}")) for name in "sabcd"] == [1] * 5
    assert ours.sql(refill, "SELECT * FROM s") == [("bo@x.example",)]


def test_only_committed_rows_survive_a_crash_and_a_restore(tmp_path: Path) -> None:
    with Server(tmp_path) as node:
        tenant = Tenant(node)
        node.back_up()
        tenant.sql("CREATE SCHEMA s; CREATE TABLE s.t (a int); INSERT INTO s.t VALUES (1)")
        for first in ("TRUNCATE s.t;", ""):
            node.kill()
            node.start(crash_at="sql.tables.built")
            tenant.error(f"{first} INSERT INTO s.t VALUES (2)")
            wait_until("the crash", lambda: not node.alive())
        node.restore("--replay-journal")
        assert tenant.sql("INSERT INTO s.t VALUES (3)", "SELECT a FROM s.t ORDER BY 1") == [
            (1,),
            (3,),
        ]
        node.set_clock(40)
        assert tenant.sql("SELECT sum(a) FROM s.t") == [(4,)]


def test_tables_are_built_through_all_nodes_at_once(tmp_path: Path) -> None:
    cluster = Cluster(tmp_path)
    try:
        cluster.start()
        token = Tenant(cluster.nodes[0]).token
        sides = [Database(node.postgres(token)) for node in cluster.nodes]

        def build(chain: int) -> list[tuple[int]]:
            sides[chain].sql(f"CREATE TABLE t{chain}_0 (n int); INSERT INTO t{chain}_0 VALUES (0)")
            for step in range(1, 7):
                query = f"SELECT n + 1 AS n FROM t{chain}_{step - 1}"
                sides[(chain + step) % 3].sql(f"CREATE TABLE t{chain}_{step} AS {query}")
            return sides[chain].sql(f"SELECT n FROM t{chain}_6")

        with ThreadPoolExecutor(3) as pool:
            assert list(pool.map(build, range(3))) == [[(6,)]] * 3
            list(pool.map(lambda n: sides[n % 3].sql(f"INSERT INTO t0_0 VALUES ({n})"), range(6)))
        assert len(sides[0].sql("TABLE t0_0")) == 7
    finally:
        cluster.close()
