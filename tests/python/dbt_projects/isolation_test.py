"""Concurrent transactions have one snapshot each, and share sequences."""

import psycopg
import pytest

from dbt_projects.project import Tenant


def test_reads_and_writes_agree_beside_another_writer(ours: Tenant) -> None:
    ours.sql("CREATE TABLE inbox (id serial, n int)")
    add = "INSERT INTO inbox (n) SELECT 0"
    with ours.connect() as mover:
        ours.sql(add)
        mover.execute("BEGIN ISOLATION LEVEL REPEATABLE READ")
        assert mover.execute("CREATE TABLE handled AS SELECT id FROM inbox").rowcount == 1
        ours.sql(add)
        assert mover.execute("DELETE FROM inbox").rowcount == 1
        mover.execute(f"{add}; COMMIT")
        assert ours.sql("SELECT id FROM inbox ORDER BY 1") == [(2,), (3,)]

        mover.execute("BEGIN ISOLATION LEVEL SERIALIZABLE; SELECT * FROM inbox")
        ours.sql(add)
        with pytest.raises(psycopg.errors.SerializationFailure):
            mover.execute("DELETE FROM handled; COMMIT")
    assert ours.sql("SELECT id, nextval('inbox_id_seq') FROM handled") == [(1, 5)]


def test_a_changed_definition_keeps_the_snapshot(ours: Tenant) -> None:
    ours.sql("CREATE TABLE t (n int PRIMARY KEY); INSERT INTO t VALUES (1)")
    begin = "BEGIN ISOLATION LEVEL REPEATABLE READ; TABLE t"
    with ours.connect() as connection:
        connection.execute(begin)
        ours.sql("INSERT INTO t VALUES (2)")
        connection.execute("ALTER TABLE t ADD note text; UPDATE t SET note = 'seen'")
        assert connection.execute("TABLE t").fetchall() == [(1, "seen")]
        connection.execute("COMMIT")
        assert ours.sql("SELECT * FROM t ORDER BY n") == [(1, "seen"), (2, None)]

        # Constraints still apply to the rows that the snapshot hides.
        connection.execute(begin)
        ours.sql("INSERT INTO t VALUES (3)")
        connection.execute("ALTER TABLE t ADD CHECK (n > 0); INSERT INTO t VALUES (3)")
        with pytest.raises(psycopg.errors.SerializationFailure):
            connection.execute("COMMIT")
        connection.execute(begin)
        ours.sql("INSERT INTO t VALUES (4)")
        with pytest.raises(psycopg.errors.CheckViolation):
            connection.execute("ALTER TABLE t ADD CHECK (n < 4)")
    assert ours.error("BEGIN", "DROP TABLE t", "TABLE t").startswith("42P01")
