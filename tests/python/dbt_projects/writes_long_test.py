"""Write statements, also with crashes, restores, holds, erasures and several nodes."""

from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
from cluster import Cluster
from lake import Node, wait_until
from transactions.server import Server

from dbt_projects.project import Database, Tenant

TYPED = "CREATE TABLE t (a int2, b text, c float8, d timestamptz, e numeric(30, 10), f time)"
SCRIPTS = {
    "values": [
        TYPED,
        "INSERT INTO t VALUES (1, '', 0.1, '2024-03-10 02:30:00.000001+02', -1e-10, '01:02:03')",
        "INSERT INTO t (b, a) VALUES (' x ', 1 + 1), ('NULL', DEFAULT), (E'\\n', -3), ('{ }', 0)",
        "INSERT INTO t (c, d) VALUES ('-Infinity', '2024-01-01'::date), (1e300, NULL)",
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
    "INSERT INTO t SELECT 2, 1": "materialized view",
    "UPDATE t SET b = 2": "__history",
    "INSERT INTO orders VALUES (9)": "lakewright load",
    "DROP TABLE t": "CASCADE",
    "DROP VIEW t": "not a view",
    "ALTER TABLE t RENAME TO u": "break view v",
    "DROP TABLE orders": "view v",
    "DROP VIEW v; ALTER TABLE orders DROP status": "only change",
    "CREATE TABLE u AS SELECT * FROM t; TRUNCATE t": "COMMIT first",
    "CREATE TABLE orders AS SELECT 1": "would hide",
    "CREATE TABLE u AS SELECT * FROM system.users": "admin",
    "CREATE TABLE nowhere.u (a int)": "does not exist",
    "CREATE TABLE u (a int REFERENCES t)": "not supported",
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
    ours.node.cli("hold", "release", "audit")
    seeds = "SELECT relname FROM pg_class WHERE relname LIKE 'seed%'"
    assert ours.sql(seeds) and not ours.sql("DROP TABLE t CASCADE", seeds)


def test_an_erasure_reaches_tables_and_seeds(ours: Tenant) -> None:
    seed = "TRUNCATE s; INSERT INTO s VALUES ('ann@x.example'), ('bo@x.example')"
    ours.sql("CREATE TABLE s (email text)", seed)
    ours.sql("CREATE TABLE a AS SELECT reverse(email) AS r FROM s")
    ours.sql("CREATE TABLE b AS SELECT upper(r) AS u FROM a")
    ours.sql("CREATE MATERIALIZED VIEW c AS SELECT lower(u) FROM b")
    ours.node.cli("erase", "run", "--subject", "ann@x.example", "--yes", timeout=600)
    assert [len(ours.sql(f"SELECT * FROM {name}")) for name in "sabc"] == [1] * 4
    assert ours.sql(seed, "SELECT * FROM s") == [("bo@x.example",)]


def test_only_committed_rows_survive_a_crash_and_a_restore(tmp_path: Path) -> None:
    with Server(tmp_path) as node:
        ours = Tenant(node)
        node.back_up()
        ours.sql("CREATE SCHEMA s; CREATE TABLE s.t (a int); INSERT INTO s.t VALUES (1)")
        for point in ("load.commit.after", "sql.tables.built"):
            node.kill()
            node.start(crash_at=point)
            ours.error("TRUNCATE s.t; INSERT INTO s.t VALUES (2)")
            wait_until("the crash", lambda: not node.alive())
        node.restore("--replay-journal")
        assert ours.sql("INSERT INTO s.t VALUES (3)", "SELECT a FROM s.t ORDER BY 1") == [
            (1,),
            (3,),
        ]
        node.set_clock(40)
        assert ours.sql("SELECT sum(a) FROM s.t") == [(4,)]


def test_writes_need_the_upgrade(tmp_path: Path) -> None:
    node = Node(tmp_path)
    node.env = {"LAKEWRIGHT_CATALOG_LEVEL": "14"}
    node.start()
    try:
        assert "newer lakewright" in Tenant(node).error("CREATE TABLE t AS SELECT 1")
    finally:
        node.kill()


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
    finally:
        cluster.close()
