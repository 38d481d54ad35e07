"""Many small writers: what a commit stores and reads, and what happens when commits collide."""

from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from threading import Barrier

import psycopg
import pytest
from listeners.clients import connect
from pyiceberg.table import StaticTable

from dbt_projects.project import Tenant
from dbt_projects.writers import COUNTER, WRITERS, at_once, check_increments


def files_of(ours: Tenant, table: str) -> set[Path]:
    return {path for path in ours.node.lake.rglob("*.parquet") if f"{table}/" in str(path)}


def actions(ours: Tenant) -> list[str]:
    return [action for (action,) in ours.node.sql("SELECT action FROM system.audit")]


def test_writers_that_increment_one_row_all_succeed(ours: Tenant) -> None:
    check_increments([ours], 3)


def test_flight_statements_are_repeated_too(ours: Tenant) -> None:
    ours.sql(COUNTER)
    with ThreadPoolExecutor(WRITERS) as pool:
        list(
            pool.map(lambda _: ours.node.cli("sql", "UPDATE counter SET n = n + 1"), range(WRITERS))
        )
    assert ours.sql("SELECT n FROM counter") == [(WRITERS,)]


def test_a_flight_call_with_several_writes_is_repeated_as_a_whole(ours: Tenant) -> None:
    def increment(number: int) -> None:
        with connect(ours.node, ours.token) as connection, connection.cursor() as cursor:
            start.wait(60)
            if number % 2:
                cursor.executemany("UPDATE counter SET n = n + ?", [(1,), (2,)])
            else:
                cursor.executescript("UPDATE counter SET n = n + 1; UPDATE counter SET n = n + 2")

    ours.sql(COUNTER)
    start = Barrier(WRITERS)
    with ThreadPoolExecutor(WRITERS) as pool:
        list(pool.map(increment, range(WRITERS)))
    assert ours.sql("SELECT n FROM counter") == [(3 * WRITERS,)]


def test_a_transaction_of_several_statements_is_not_repeated(ours: Tenant) -> None:
    ours.sql(COUNTER)
    with ours.connect() as late:
        late.execute("BEGIN; UPDATE counter SET n = n + 10")
        ours.sql("UPDATE counter SET n = n + 1")
        with pytest.raises(psycopg.errors.SerializationFailure):
            late.execute("COMMIT")
    assert ours.sql("SELECT n FROM counter") == [(1,)]


def test_concurrent_commits_share_files_and_keep_their_own_outcomes(ours: Tenant) -> None:
    def insert(connection: psycopg.Connection, number: int) -> None:
        for step in range(5):
            connection.execute("INSERT INTO grouped VALUES (%s)", [number * 10 + step])

    def race(connection: psycopg.Connection, number: int) -> str | None:
        try:
            connection.execute("INSERT INTO grouped VALUES (%s)", [-1 - number // 2])
        except psycopg.Error as error:
            return error.sqlstate
        return None

    ours.sql("CREATE TABLE grouped (id int PRIMARY KEY)")
    at_once([ours], insert)
    assert ours.sql("SELECT count(*) FROM grouped") == [(5 * WRITERS,)]
    assert len(files_of(ours, "grouped")) < 4 * WRITERS
    outcomes = at_once([ours], race)
    assert outcomes.count(None) == outcomes.count("23505") == WRITERS // 2
    assert ours.sql("SELECT count(*) FROM grouped WHERE id < 0") == [(WRITERS // 2,)]


def test_a_key_check_reads_no_file_that_the_node_has_written(ours: Tenant) -> None:
    ours.sql(
        "CREATE TABLE unread (id int PRIMARY KEY, code text UNIQUE)",
        "INSERT INTO unread SELECT 2 * n, 'c' || n FROM generate_series(1, 5000) AS g (n)",
        "INSERT INTO unread VALUES (1, 'first'), (5, 'last')",
    )
    hidden = {path: path.rename(path.with_suffix(".hidden")) for path in files_of(ours, "unread")}
    try:
        assert len(hidden) >= 2
        ours.sql("INSERT INTO unread VALUES (3, 'c2x')")
    finally:
        for path, away in hidden.items():
            away.rename(path)
    for values in ("(5, 'new')", "(4, 'new')", "(7, 'c2')", "(7, 'a'), (7, 'b')"):
        assert ours.error(f"INSERT INTO unread VALUES {values}").startswith("23505")


def test_constants_are_stored_once_and_published_as_declared(ours: Tenant) -> None:
    def others() -> list[object]:
        tables = ours.node.sql("SELECT name FROM system.tables WHERE name <> 'rates' ORDER BY 1")
        return [tables, ours.node.json("pack", "list"), ours.node.json("connector", "list")]

    ours.sql("CREATE TABLE first (n int)")
    before = others()
    ours.sql("CREATE TABLE rates (code text, rate int); INSERT INTO rates VALUES ('a', 1)")
    ours.sql("INSERT INTO rates VALUES ('b', 2)")
    assert others() == before
    assert ours.error("SELECT as_of_date FROM rates").startswith("42703")
    assert ours.error("TABLE rates__days").startswith("42P01")
    published = ours.node.json("table", "publish", "gold.rates")
    (path,) = (table["path"] for table in published if table["table"].startswith("gold.rates"))
    rows = StaticTable.from_metadata(path).scan().to_arrow().sort_by("code").to_pylist()
    assert rows == [{"code": "a", "rate": 1}, {"code": "b", "rate": 2}]


def test_tables_views_and_grants_commit_in_one_command(ours: Tenant) -> None:
    ours.sql(COUNTER)
    before = actions(ours)
    script = """UPDATE counter SET n = 1; CREATE TABLE copied AS TABLE counter;
        CREATE VIEW shown AS TABLE copied; GRANT SELECT ON shown TO PUBLIC"""
    with psycopg.connect(**ours.node.postgres()) as admin:
        admin.execute(script)
    (action,) = (action for action in actions(ours) if action not in before)
    assert all(word in action for word in ("counter", "copied", "shown", "access rules"))
