"""Statements that change rows have PostgreSQL's effect, and other features cover their rows."""

from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import psycopg
import pytest
from lake import wait_until
from transactions.server import Server

from dbt_projects.project import Database, Tenant

FILES = [Path(__file__).with_name(name) for name in ("changes.sql", "definitions.sql")]
BLOCKS = [block for path in FILES for block in path.read_text().split("\n\n-- ")[1:]]
SCENARIOS = {name: lines for name, *lines in map(str.splitlines, BLOCKS)}


def outcome(connection: psycopg.Connection, sql: str) -> object:
    try:
        cursor = connection.execute(sql)
    except psycopg.Error as error:
        print(sql, error, sep="\n")
        return error.sqlstate if isinstance(error, psycopg.IntegrityError) else error.sqlstate[:2]
    names = [column.name for column in cursor.description or []]
    rows = Counter(tuple(map(comparable, row)) for row in (cursor if names else []))
    return cursor.statusmessage, names, rows


def comparable(value: object) -> object:
    if isinstance(value, list):
        return tuple(value)
    return str(value) if isinstance(value, dict | float) else value


@pytest.mark.parametrize("name", SCENARIOS)
def test_each_statement_has_postgresqls_effect(ours: Tenant, theirs: Database, name: str) -> None:
    with ours.connect() as mine, theirs.connect() as reference:
        for line in SCENARIOS[name]:
            for sql in (line, "SELECT * FROM t"):
                assert outcome(mine, sql) == outcome(reference, sql), line


def test_concurrent_writers_lose_nothing(ours: Tenant) -> None:
    ours.sql("CREATE TABLE t AS SELECT n AS id, 0 AS n FROM generate_series(0, 4) n")
    ours.sql("ALTER TABLE t ADD number serial PRIMARY KEY")

    def write(worker: int) -> None:
        for _ in range(6):
            ours.sql(f"INSERT INTO t VALUES (9, 1); UPDATE t SET n = n + 1 WHERE id = {worker}")
            while True:
                try:
                    ours.sql("UPDATE t SET n = n + 1 WHERE id = 4")
                    break
                except psycopg.errors.SerializationFailure:
                    continue

    with ThreadPoolExecutor(4) as pool:
        list(pool.map(write, range(4)))
    totals = dict(ours.sql("SELECT id, sum(n) FROM t GROUP BY 1"))
    assert totals == {0: 6, 1: 6, 2: 6, 3: 6, 4: 24, 9: 24}


@pytest.mark.parametrize(
    ("first", "other", "then"),
    [
        ("SELECT * FROM t", "UPDATE t SET n = 2", "UPDATE t SET n = 3"),
        ("DELETE FROM t", "TRUNCATE t; INSERT INTO t VALUES (1)", ""),
        ("INSERT INTO t VALUES (1)", "ALTER TABLE t ADD UNIQUE (n)", ""),
        ("INSERT INTO t VALUES (1)", "ALTER TABLE t RENAME n TO m", ""),
        ("ALTER TABLE t RENAME n TO m", "INSERT INTO t VALUES (2)", ""),
        ("ALTER TABLE t RENAME TO u", "INSERT INTO t VALUES (2)", ""),
        ("CREATE UNIQUE INDEX i ON t (n)", "INSERT INTO t VALUES (1)", ""),
    ],
)
def test_a_conflict_keeps_the_first_commit(ours: Tenant, first: str, other: str, then: str) -> None:
    ours.sql("CREATE TABLE t AS SELECT 1 AS n")
    with ours.connect() as late:
        late.execute(f"BEGIN ISOLATION LEVEL REPEATABLE READ; {first}")
        ours.sql(other)
        committed = ours.content("t")
        with pytest.raises(psycopg.errors.SerializationFailure):
            late.execute(f"{then}; COMMIT")
    assert ours.content("t") == committed


def test_lineage_and_erasure_cover_added_rows(ours: Tenant) -> None:
    ours.load("people", "id,email\n11,ann@x.example\n12,bo@x.example\n")
    ours.sql(
        "CREATE TABLE t AS SELECT id, status AS v FROM orders",
        "CREATE TEMP TABLE new AS SELECT id, md5(email) AS v FROM people",
        "MERGE INTO t USING new ON t.id = new.id WHEN NOT MATCHED THEN INSERT VALUES (id, v)",
        "DELETE FROM t WHERE id = 1",
        "ALTER TABLE t RENAME v TO w",
        "CREATE TABLE notes AS SELECT id, '' AS note FROM orders",
        "UPDATE notes SET note = 'ann@x.example' WHERE id = 1",
    )
    for key, source in (("id=2", "silver.orders"), ("id=12", "silver.people")):
        assert source in ours.node.cli("lineage", "walk", "gold.t").stdout
        assert source in ours.node.cli("explain", "row", "gold.t", key).stdout
    with ours.connect() as earlier:
        earlier.execute("CREATE TEMP TABLE kept AS SELECT id, reverse(email) FROM people")
        ours.node.cli(
            "erase", "run", "--other-rows=erase", "--subject", "ann@x.example", "--yes", timeout=600
        )
        with pytest.raises(psycopg.errors.SerializationFailure, match="erased"):
            earlier.execute("INSERT INTO t SELECT * FROM kept")
    ours.sql("INSERT INTO notes VALUES (8, 'ann@x.example'), (9, 'bo@x.example')")
    assert "erased" in ours.error("UPDATE notes SET note = 'ann@x.example'")
    assert ours.sql("SELECT id FROM t ORDER BY 1") == [(2,), (3,), (4,), (12,)]
    assert ours.sql("SELECT id FROM notes ORDER BY 1") == [(2,), (3,), (4,), (9,)]


def test_an_erasure_finds_hashes_in_outdated_rows(ours: Tenant) -> None:
    ours.load("people", "id,email,plan\n11,ann@x.example,a\n12,bo@x.example,a\n13,cy@x.example,b\n")
    query = "SELECT id, md5('salt' || email) AS h, md5(plan) AS p, plan FROM people"
    ours.sql(
        f"CREATE TABLE t AS {query}", f"CREATE TABLE s AS {query}", "CREATE TABLE u AS TABLE s"
    )
    # The hash of plan a is now only ann's in the source, but does not identify her.
    ours.load("people", "id,email,plan\n12,bo@x.example,b\n")
    for table in "tu":
        ours.sql(f"UPDATE {table} SET plan = 'x' WHERE id < 13", f"INSERT INTO {table} VALUES (14)")
    ours.node.cli("erase", "run", "--subject", "ann@x.example", "--yes", timeout=600)
    for table in "tu":
        assert ours.sql(f"SELECT id FROM {table} ORDER BY 1") == [(12,), (13,), (14,)], table


def test_a_small_change_writes_little_and_a_lost_file_loses_only_its_rows(tmp_path: Path) -> None:
    def files() -> set[Path]:
        return {p for p in node.lake.glob("gold/*/*/*/*.*") if p.parent.name != "_iceberg"}

    with Server(tmp_path) as node:
        tenant = Tenant(node)
        node.back_up()
        tenant.sql("CREATE TABLE t AS SELECT n, md5(n::text) FROM generate_series(1, 50000) n")
        (whole,) = files()
        tenant.sql("CREATE TEMP TABLE u AS TABLE t", "BEGIN; INSERT INTO t TABLE u; ROLLBACK")
        wait_until("uncommitted files are deleted", lambda: files() == {whole})
        node.set_clock(1)
        tenant.sql("ALTER TABLE t ADD x int", "UPDATE t SET x = 1 WHERE n = 7")
        assert sum(p.stat().st_size for p in files() - {whole}) < whole.stat().st_size / 50
        assert tenant.sql("SELECT count(*), sum(x) FROM t") == [(50000, 1)]
        (small,) = (p for p in files() - {whole} if p.suffix == ".parquet")
        small.unlink()
        assert "49999 of 50000" in str(node.restore()["gold_refused"])
        assert tenant.sql("DELETE FROM t WHERE n = 1", "SELECT count(*) FROM t") == [(49998,)]
