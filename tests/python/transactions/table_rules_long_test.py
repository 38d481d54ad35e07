"""The records and rules of SQL tables through restores and concurrent commits."""

import threading
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import psycopg
import pyarrow as pa
import pytest
from cluster import Cluster
from dbt_projects.project import Database, Tenant
from lake import wait_until

from .server import Server
from .table_rules_test import MAIL, Office

TABLES = "SELECT tablename FROM pg_tables"


@pytest.fixture(scope="module")
def office(node: Server) -> Office:
    return Office(node)


def test_a_replacement_that_omits_a_masked_column_has_its_new_ones_masked(office: Office) -> None:
    def replace(**columns: object) -> list[tuple[Any, ...]]:
        with office.node.connect() as connection, connection.cursor() as cursor:
            cursor.adbc_ingest("sent", pa.Table.from_pylist([columns]), "replace")
        return office.reads("sent")

    office.copy("sent")
    office.owner.sql("ALTER TABLE sent ALTER mail SET MASK")
    assert replace(id=1, mail=MAIL, n=5) == [(1, None, 5)]
    assert replace(id=1, address=MAIL, n=5, town="Oslo") == [(1, None, 5, None)]
    office.owner.sql("ALTER TABLE sent ALTER town DROP MASK")
    assert replace(id=1, address=MAIL, town="Oslo") == [(1, None, "Oslo")]


def test_rules_follow_a_table_to_another_schema(office: Office) -> None:
    office.copy("moved")
    office.owner.sql(
        "ALTER TABLE moved ALTER mail SET MASK",
        "ALTER TABLE moved ENABLE ROW LEVEL SECURITY",
        "CREATE SCHEMA aside",
        "GRANT USAGE ON SCHEMA aside TO PUBLIC",
    )
    move = "ALTER TABLE moved SET SCHEMA aside"
    assert "while it has row security" in office.owner.error(move)
    office.owner.sql("ALTER TABLE moved DISABLE ROW LEVEL SECURITY", move)
    assert office.reads("aside.moved") == [(1, None)]
    office.owner.sql("ALTER TABLE aside.moved ALTER mail DROP MASK")
    office.owner.sql("ALTER TABLE aside.moved SET SCHEMA gold")
    assert office.reads("moved") == [(1, MAIL)]


def test_a_moved_table_gains_no_default_privileges(office: Office) -> None:
    office.owner.sql("CREATE SCHEMA private", "CREATE TABLE private.wages (amount int)")
    office.owner.sql("ALTER TABLE private.wages SET SCHEMA gold")
    assert "permission denied" in office.viewer.error("SELECT * FROM gold.wages")
    office.owner.sql("GRANT SELECT ON gold.wages TO PUBLIC")
    assert office.reads("gold.wages") == []


def test_definitions_can_exceed_the_size_of_a_pack(tmp_path: Path) -> None:
    with Server(tmp_path) as node:
        tenant, columns = Tenant(node), [f"c{n}" for n in range(10)]
        for n in range(8):
            table = f"CREATE TABLE t{n} ({' text, '.join(columns)} text)"
            defaults = [f"ALTER TABLE t{n} ALTER {c} SET DEFAULT '{'x' * 50_000}'" for c in columns]
            tenant.sql("BEGIN", table, *defaults, "COMMIT")
        insert = f"INSERT INTO t7 SELECT {', '.join(['NULL'] * 9)}"
        assert tenant.sql(insert, "SELECT length(c9) FROM t7") == [(50_000,)]


def test_no_row_is_visible_before_its_rules(tmp_path: Path) -> None:
    with Server(tmp_path) as node:
        office, done = Office(node), threading.Event()

        def model(name: str) -> list[str]:
            return [
                "BEGIN",
                f"CREATE TABLE {name} AS SELECT id FROM orders",
                f"ALTER TABLE {name} ENABLE ROW LEVEL SECURITY",
                f"CREATE POLICY p ON {name} USING (id = 1)",
                "COMMIT",
            ]

        def watch() -> set[int]:
            seen, at = set(), 0
            with office.viewer.connect() as viewer:
                while at < 10:
                    was_done = done.is_set()
                    try:
                        seen |= {n for (n,) in viewer.execute(f"SELECT id FROM m{at}")}
                        at += 1
                    except psycopg.Error:
                        assert not was_done
            return seen

        with ThreadPoolExecutor(1) as pool:
            seen = pool.submit(watch)
            try:
                for n in range(10):
                    office.owner.sql(*model(f"m{n}"))
            finally:
                done.set()
            assert seen.result() == {1}

        node.kill()
        node.start(crash_at="sql.tables.built")
        office.owner.error(*model("lost"))
        wait_until("the crash", lambda: not node.alive())
        node.start()
        assert "lost" not in str(node.json("access", "list"))


def test_an_earlier_backup_keeps_later_masks(tmp_path: Path) -> None:
    with Server(tmp_path) as node:
        office = Office(node)
        for name in ("renamed", "replaced", "plain"):
            office.copy(name)
        backup = node.back_up()
        office.owner.sql(
            "ALTER TABLE renamed RENAME mail TO address",
            "ALTER TABLE renamed ALTER address SET MASK",
            "BEGIN; DROP TABLE replaced; CREATE TABLE replaced AS SELECT 1 AS id; COMMIT",
        )
        node.restore("--from", backup)
        assert (office.reads("renamed"), office.reads("plain")) == ([(1, None)], [(1, MAIL)])
        assert "42501" in office.viewer.error("TABLE replaced")


def test_a_snapshot_never_shows_rows_under_the_masks_of_their_successors(tmp_path: Path) -> None:
    with Server(tmp_path) as node:
        office = Office(node)
        office.copy("lead")
        office.owner.sql(
            "ALTER TABLE lead ALTER mail SET MASK",
            "CREATE TABLE copied AS SELECT mail FROM lead",
            "CREATE MATERIALIZED VIEW kept AS TABLE copied",
        )
        with office.viewer.connect() as table, office.viewer.connect() as view:
            for reader in (table, view):
                reader.execute("BEGIN ISOLATION LEVEL REPEATABLE READ")
                reader.execute("SELECT id FROM lead")
            office.owner.sql(
                "BEGIN; TRUNCATE copied; INSERT INTO copied SELECT 'plain'; COMMIT",
                "REFRESH MATERIALIZED VIEW kept",
            )
            for reader, name in ((table, "copied"), (view, "kept")):
                try:
                    answer = str(reader.execute(f"TABLE {name}").fetchall())
                except psycopg.Error as error:
                    answer = str(error)
                assert "try again" in answer or answer == "[(None,)]"


def test_foreign_keys_hold_between_the_writers_of_different_tables(tmp_path: Path) -> None:
    cluster = Cluster(tmp_path)
    try:
        cluster.start()
        token = Tenant(cluster.nodes[0]).token
        sides = [Database(node.postgres(token)) for node in cluster.nodes]
        sides[0].sql(
            "CREATE TABLE parent (id int PRIMARY KEY)",
            "INSERT INTO parent SELECT generate_series(0, 7)",
            "CREATE TABLE child (id int REFERENCES parent)",
            "CREATE TABLE log (id int)",
        )
        for side in sides:
            wait_until("the tables", lambda side=side: ("log",) in side.sql(TABLES))
        barrier = threading.Barrier(3)

        def commits(side: Database, sql: str) -> bool:
            with side.connect() as connection:
                connection.execute(f"BEGIN; {sql}")
                barrier.wait(60)
                try:
                    connection.execute("COMMIT")
                except psycopg.errors.SerializationFailure:
                    return False
            return True

        with ThreadPoolExecutor(3) as pool:
            for n in range(8):
                statements = [
                    f"DELETE FROM parent WHERE id = {n}",
                    f"INSERT INTO child SELECT {n}",
                    f"INSERT INTO log SELECT {n}",
                ]
                # Odd rounds use one node.
                used = [sides[0]] * 3 if n % 2 else sides
                deleted, inserted, logged = pool.map(commits, used, statements)
                assert logged and deleted != inserted
    finally:
        cluster.close()
