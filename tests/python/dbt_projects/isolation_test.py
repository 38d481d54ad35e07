"""Concurrent transactions have one snapshot each, and share sequences."""

import psycopg
import pytest

from dbt_projects.project import Tenant


def test_reads_and_writes_agree_beside_another_writer(ours: Tenant) -> None:
    ours.sql("CREATE TABLE inbox (id serial, n int)")
    add = "INSERT INTO inbox (n) SELECT 0"
    with ours.connect() as mover:
        # Nothing that the transaction has read changes, so its first write sees the new row.
        mover.execute("BEGIN; SELECT * FROM orders")
        ours.sql(add)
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
