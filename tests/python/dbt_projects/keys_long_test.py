"""The checks and actions of foreign keys look up the keys that a statement changes."""

import psycopg
import pytest
from monitoring.scraped import scrape

from dbt_projects.project import Tenant

ROWS = 200_000


def bytes_read(ours: Tenant, sql: str) -> float:
    def total() -> float:
        samples = scrape(ours.node).items()
        return sum(n for name, n in samples if name.startswith('object_store_bytes_total{op="get'))

    with ours.connect() as c:
        before = total()
        assert c.execute(sql).rowcount == 1, sql
    return total() - before


@pytest.mark.parametrize("action", ["NO ACTION", "RESTRICT", "CASCADE", "SET NULL"])
def test_a_change_by_key_reads_little_of_a_linked_table(ours: Tenant, action: str) -> None:
    # Only the even parents have a child.
    ours.sql(
        f"CREATE TABLE p AS SELECT md5(n::text) AS code FROM generate_series(1, {ROWS * 2}) n",
        f"CREATE TABLE c AS SELECT n, md5((n * 2)::text) AS code FROM generate_series(1, {ROWS}) n",
        "ALTER TABLE p ADD PRIMARY KEY (code)",
        f"ALTER TABLE c ADD FOREIGN KEY (code) REFERENCES p ON DELETE {action} ON UPDATE {action}",
    )
    # The first lookup reads each column to index it.
    ours.sql("DELETE FROM p WHERE code = md5('1')")
    scan = bytes_read(ours, "UPDATE c SET n = 0 WHERE code || '' = md5('2')")
    changes = [
        "DELETE FROM p WHERE code = md5('{}')",
        "UPDATE p SET code = 'k{0}' WHERE code = md5('{0}')",
    ]
    statements = [sql.format(key) for sql, key in zip(changes, (3001, 5001), strict=True)]
    referenced = [sql.format(key) for sql, key in zip(changes, (3000, 5000), strict=True)]
    if action in ("CASCADE", "SET NULL"):
        statements += referenced
    else:
        assert [ours.error(sql)[:5] for sql in referenced] == ["23503"] * 2
    for sql in statements:
        read = bytes_read(ours, sql)
        print(sql, read, scan)
        # Each check reads a page. Together they cost less than one scan of the smaller table.
        assert read < scan, sql
    expected = {"CASCADE": [(2500, "k5000")], "SET NULL": [(1500, None), (2500, None)]}
    moved = ours.sql(
        "SELECT * FROM c WHERE n IN (1500, 2500) "
        "AND code IS DISTINCT FROM md5((n * 2)::text) ORDER BY n"
    )
    assert moved == expected.get(action, [])
    assert ours.sql("SELECT count(*) FROM c") == [(ROWS - (action == "CASCADE"),)]


@pytest.mark.parametrize("count", [1, 2000])
def test_a_lost_key_conflicts_with_a_new_child(ours: Tenant, count: int) -> None:
    ours.sql(
        "CREATE TABLE p (id int PRIMARY KEY); CREATE TABLE c (id int REFERENCES p)",
        "INSERT INTO p SELECT generate_series(1, 5000)",
        "INSERT INTO c SELECT generate_series(3000, 5000)",
    )
    with ours.connect() as remover:
        remover.execute(f"BEGIN; DELETE FROM p WHERE id <= {count}")
        ours.sql("INSERT INTO c VALUES (1)")
        with pytest.raises(psycopg.errors.SerializationFailure):
            remover.execute("COMMIT")
    assert ours.error(f"DELETE FROM p WHERE id <= {count}").startswith("23503")
    ours.sql(f"DELETE FROM p WHERE id BETWEEN 2 AND {count + 1}")
    assert ours.sql("SELECT count(*) FROM p") == [(5000 - count,)]
