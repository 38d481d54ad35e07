"""Definitions hold beside other transactions, masks and large changes."""

import psycopg
import pytest

from dbt_projects.project import Database, Tenant

FAMILY = """CREATE TABLE p (id text PRIMARY KEY);
    CREATE TABLE c (p text REFERENCES p ON DELETE CASCADE ON UPDATE CASCADE)"""


@pytest.mark.parametrize("is_swapped", [False, True])
def test_a_cascade_leaves_no_orphan(ours: Tenant, is_swapped: bool) -> None:
    ours.sql(FAMILY, "INSERT INTO p VALUES ('a')")
    statements = ["DELETE FROM p", "INSERT INTO c VALUES ('a')"]
    first, second = reversed(statements) if is_swapped else statements
    with ours.connect() as c:
        c.execute(f"BEGIN; {first}")
        ours.sql(second)
        with pytest.raises(psycopg.errors.SerializationFailure):
            c.execute("COMMIT")
    assert ours.sql("SELECT p FROM c EXCEPT SELECT id FROM p") == []


def test_a_cascade_changes_more_keys_than_memory_buffers(ours: Tenant) -> None:
    ours.sql(FAMILY, "INSERT INTO p SELECT md5(n::text) FROM generate_series(1, 60000) n")
    ours.sql(
        "INSERT INTO c TABLE p", "UPDATE p SET id = 'x' || id", "DELETE FROM p WHERE id < 'x8'"
    )
    [(count, matched)] = ours.sql("SELECT count(*), count(id) FROM c LEFT JOIN p ON id = p")
    assert [(count,)] == [(matched,)] == ours.sql("SELECT count(*) FROM p")
    assert 25000 < count < 35000


@pytest.mark.parametrize("source", ["secret", "passing"])
def test_a_mask_follows_a_cascade(ours: Tenant, source: str) -> None:
    admin = Database(ours.node.postgres(ours.node.token, dbname=ours.slug))
    ours.sql(FAMILY, "INSERT INTO p VALUES ('a'); INSERT INTO c VALUES ('a')")
    ours.sql("CREATE TABLE secret AS SELECT 'hidden' AS pin")
    admin.sql("GRANT USAGE ON SCHEMA gold TO PUBLIC", "GRANT SELECT ON c TO PUBLIC")
    admin.sql("ALTER TABLE secret ALTER pin SET MASK")
    viewer = Database(ours.node.postgres(ours.user("viewer"), dbname=ours.slug))
    assert viewer.sql("TABLE c") == [("a",)]
    ours.sql("CREATE TEMP VIEW passing AS TABLE secret", f"UPDATE p SET id = pin FROM {source}")
    assert ours.sql("TABLE c") == [("hidden",)]
    assert viewer.sql("TABLE c") == [(None,)]


@pytest.mark.parametrize("is_swapped", [False, True])
def test_a_plain_index_conflicts_with_no_writer(ours: Tenant, is_swapped: bool) -> None:
    ours.sql("CREATE TABLE t AS SELECT 1 AS a; CREATE INDEX old ON t (a)")
    statements = ["INSERT INTO t VALUES (2)", "DROP INDEX old; CREATE INDEX new ON t (a)"]
    first, second = reversed(statements) if is_swapped else statements
    with ours.connect() as c:
        c.execute(f"BEGIN; {first}")
        ours.sql(second)
        c.execute("COMMIT")
    assert ours.sql("SELECT a FROM t ORDER BY 1") == [(1,), (2,)]
    assert ours.sql("SELECT indexname FROM pg_indexes WHERE tablename = 't'") == [("new",)]


def test_an_engineer_gives_a_view_to_an_analyst(ours: Tenant) -> None:
    first, second = ours.user("analyst"), ours.node.token
    ours.node.cli("sql", "CREATE VIEW v AS SELECT 1 AS a", token=second)
    assert ours.node.cli("sql", "DROP VIEW v", token=first, check=False).returncode
    ours.sql('ALTER VIEW v OWNER TO "analyst@shop.example"')
    ours.node.cli("sql", "DROP VIEW v", token=first)
