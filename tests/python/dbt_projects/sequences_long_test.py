"""Sequences behave as in PostgreSQL, and give no value twice."""

import contextlib
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import psycopg
import pytest
from cluster import Cluster
from transactions.server import Server

from dbt_projects.project import Database, Tenant

BLOCKS = Path(__file__).with_name("sequences.sql").read_text().split("\n\n-- ")[1:]
SCENARIOS = {name: lines for name, *lines in map(str.splitlines, BLOCKS)}


def outcome(connection: psycopg.Connection, sql: str) -> object:
    try:
        cursor = connection.execute(sql)
    except psycopg.Error as error:
        print(sql, error, sep="\n")
        return error.sqlstate
    names = [column.name for column in cursor.description or []]
    return cursor.statusmessage, names, sorted(cursor if names else [], key=str)


@pytest.mark.parametrize("name", SCENARIOS)
def test_each_statement_has_postgresqls_effect(ours: Tenant, theirs: Database, name: str) -> None:
    with ours.connect() as mine, theirs.connect() as reference:
        both = [(sql, outcome(mine, sql), outcome(reference, sql)) for sql in SCENARIOS[name]]
    assert [f"{sql}: {got} != {wanted}"[:400] for sql, got, wanted in both if got != wanted] == []


def test_only_a_client_that_can_write_changes_a_sequence(ours: Tenant) -> None:
    ours.sql("CREATE SEQUENCE s", "CREATE VIEW v AS SELECT nextval('s') AS n")
    analyst, viewer = (
        Database(ours.node.postgres(ours.user(role), dbname=ours.slug))
        for role in ("analyst", "viewer")
    )
    for sql in ("SELECT nextval('s')", "SELECT setval('s', 5)", "SELECT * FROM v"):
        assert analyst.error(sql).startswith("42501"), sql
        assert viewer.error(sql).startswith("42501"), sql
    assert viewer.error("SELECT * FROM s").startswith("42501")
    assert "stored query" in ours.error("CREATE MATERIALIZED VIEW m AS SELECT nextval('s')")
    assert "stored query" in ours.error("CREATE VIEW w AS SELECT last_value FROM s")
    assert analyst.sql("SELECT last_value, is_called FROM s") == [(1, False)]
    # Flight SQL prepares each statement, and caches the plans of constants for all users.
    assert [ours.node.sql("SELECT nextval('s')", ours.token) for _ in "ab"] == [[(1,)], [(2,)]]
    with pytest.raises(Exception, match="changes a sequence"):
        ours.node.sql("SELECT nextval('s')", analyst.login["password"])


def test_two_transactions_cannot_create_one_sequence(ours: Tenant) -> None:
    with ours.connect() as late:
        late.execute("BEGIN; CREATE SEQUENCE s START 5")
        ours.sql("CREATE SEQUENCE s")
        with pytest.raises(psycopg.errors.SerializationFailure):
            late.execute("COMMIT")
    assert ours.sql("SELECT nextval('s')") == [(1,)]


def test_an_erasure_neither_takes_values_nor_misses_numbered_rows(ours: Tenant) -> None:
    ours.load("people", "id,email\n11,ann@x.example\n12,bo@x.example\n")
    ours.sql(
        "CREATE SEQUENCE s",
        "CREATE TABLE t (a int GENERATED ALWAYS AS IDENTITY, b int, h text)",
        "INSERT INTO t (b, h) SELECT nextval('s'), md5('salt' || email) FROM people",
    )
    ours.node.cli("erase", "run", "--subject", "ann@x.example", "--yes", timeout=600)
    assert ours.sql("SELECT h = md5('saltbo@x.example') FROM t") == [(True,)]
    assert ours.sql("SELECT nextval('s') AS a, nextval('t_a_seq') AS b") == [(3, 3)]


def test_values_continue_after_a_restore_and_an_undelete(tmp_path: Path) -> None:
    def insert() -> None:
        tenant.sql("INSERT INTO t (n) VALUES (0)")

    with Server(tmp_path) as node:
        tenant = Tenant(node)
        tenant.sql("CREATE TABLE t (id serial PRIMARY KEY, n int)")
        insert()
        node.back_up()
        assert tenant.sql("SELECT nextval('t_id_seq')") == [(2,)]
        with tenant.connect() as late:
            late.execute("BEGIN; INSERT INTO t (n) VALUES (0)")
            insert()
            late.execute("COMMIT")
        assert tenant.sql("CREATE SEQUENCE s", "SELECT nextval('s')") == [(1,)]
        node.restore()
        assert tenant.sql("SELECT nextval('s')") == [(2,)]
        insert()
        # The first value of a sequence deletes the counters that nothing needs.
        tenant.sql("DROP TABLE t", "CREATE SEQUENCE other", "SELECT nextval('other')")
        node.cli("table", "undelete", "gold.t")
        insert()
        assert tenant.sql("SELECT id FROM t ORDER BY 1") == [(1,), (3,), (4,), (5,), (6,)]


def test_two_nodes_share_a_sequence_and_validate_reads(tmp_path: Path) -> None:
    def insert(side: Database) -> None:
        for _ in range(8):
            side.sql("INSERT INTO t (n) VALUES (1), (1)")

    def add_count(side: Database) -> None:
        script = "INSERT INTO counts SELECT count(*) FROM counts"
        done = 0
        while done < 5:
            with contextlib.suppress(psycopg.errors.SerializationFailure):
                side.sql("BEGIN ISOLATION LEVEL SERIALIZABLE", script, "COMMIT")
                done += 1

    with contextlib.closing(Cluster(tmp_path, size=2)) as cluster:
        token = cluster.start().nodes[0].tenant("acme", ("engineer",))
        sides = [Database(node.postgres(token)) for node in cluster.nodes]
        sides[0].sql("CREATE TABLE t (id serial PRIMARY KEY, n int)")
        sides[0].sql("CREATE TABLE counts AS SELECT 0::int8 AS n")
        with ThreadPoolExecutor(4) as pool:
            list(pool.map(insert, sides))
            list(pool.map(add_count, sides * 2))
        for table, column, values in (("t", "id", range(1, 33)), ("counts", "n", range(21))):
            rows = sides[1].sql("SET fresh = true", f"SELECT {column} FROM {table} ORDER BY 1")
            assert rows == [(value,) for value in values]
