"""A clause of a definition takes effect or is refused."""

import psycopg
import pytest
from lake import Node

from dbt_projects.project import Tenant

REFUSED = [
    "(a int) INHERITS (orders)",
    "(a int) PARTITION BY RANGE (a)",
    "(a int, b int GENERATED ALWAYS AS (a + 1) STORED)",
    '(a text COLLATE "de_DE")',
    "(a int UNIQUE NULLS NOT DISTINCT)",
    "(a int UNIQUE DEFERRABLE INITIALLY DEFERRED)",
    "(a int PRIMARY KEY, b int REFERENCES u MATCH PARTIAL)",
    "(a int PRIMARY KEY, b int REFERENCES u ON DELETE SET NULL (b))",
    "(a int, EXCLUDE USING gist (a WITH =))",
    "(a int AUTO_INCREMENT)",
]


@pytest.fixture(scope="module")
def shared(node: Node) -> Tenant:
    return Tenant(node)


def test_no_clause_is_ignored(shared: Tenant) -> None:
    with shared.connect() as c:
        for rest in REFUSED:
            with pytest.raises(psycopg.errors.FeatureNotSupported):
                c.execute(f"CREATE TABLE u {rest}")
        for rest in ["(a int) ENGINE = x", "(a int) ON COMMIT DROP", "(a int) AS SELECT 1"]:
            with pytest.raises(psycopg.errors.SyntaxError):
                c.execute(f"CREATE TABLE u {rest}")
        with pytest.raises(psycopg.Error, match="nested too deeply"):
            c.execute(f"CREATE TABLE u (a int DEFAULT {'(' * 9000}1{')' * 9000})")


def test_keywords_can_name_columns(shared: Tenant) -> None:
    assert shared.sql(
        "CREATE TABLE odd (table text, key int, UNIQUE (key + 1) CHECK (key > 0))",
        "ALTER TABLE odd ADD COLUMN isnull bool",
        "INSERT INTO odd (key) VALUES (1)",
        'SELECT "table", key, "isnull" FROM odd',
    ) == [(None, 1, None)]


def test_like_copies_not_null(shared: Tenant) -> None:
    shared.sql("CREATE TABLE model (id int PRIMARY KEY, n int NOT NULL)")
    for row in "NULL, 1", "1, NULL":
        copy = "CREATE TEMP TABLE copy (LIKE model)"
        assert shared.error(copy, f"INSERT INTO copy VALUES ({row})").startswith("23502")


def test_an_index_needs_a_free_name_and_existing_columns(shared: Tenant) -> None:
    shared.sql("CREATE TABLE a (n int); CREATE TABLE b (n int); CREATE INDEX i ON a (n)")
    for rest in "i ON a (n)", "i ON b (n)", "b ON a (n)":
        for kind in "INDEX", "UNIQUE INDEX":
            assert shared.error(f"CREATE {kind} {rest}").startswith("42P07")
    assert shared.error("CREATE INDEX j ON a (absent)").startswith("42703")
    shared.sql("CREATE INDEX IF NOT EXISTS i ON b (n)")
    assert shared.sql("SELECT tablename FROM pg_indexes WHERE indexname = 'i'") == [("a",)]


def test_a_plain_numeric_refuses_to_round(shared: Tenant) -> None:
    shared.sql(
        "CREATE TABLE exact (x numeric, fine numeric(38, 30))",
        "INSERT INTO exact (x) VALUES ('10e-21'), (1.5000000000000000000000000)",
        "INSERT INTO exact (fine) VALUES (0.1234567890123456789012345678901)",
        "INSERT INTO exact (x) SELECT id / 7.0 / 3 FROM orders",
        "INSERT INTO exact (x) SELECT avg(id * 1.25) / 7 * 1.19 FROM orders",
        "INSERT INTO exact (x) SELECT id::float8 / 7000000 FROM orders",
    )
    for change in (
        "INSERT INTO exact (x) VALUES (0.123456789012345678901)",
        "INSERT INTO exact (x) VALUES ('10e-22')",
        "UPDATE exact SET x = fine",
    ):
        assert "stores 20 decimal places" in shared.error(change)


def test_a_silver_column_takes_the_type_of_a_pack(shared: Tenant) -> None:
    shared.load("tagged", 'id,tags\n1,"{4,5}"\n')
    shared.sql("ALTER TABLE silver.tagged ALTER tags TYPE list<int64> USING tags::list<int64>")
    assert shared.sql("SELECT tags FROM tagged") == [([4, 5],)]


def test_actions_follow_a_chain_of_foreign_keys(shared: Tenant) -> None:
    shared.sql(
        """CREATE TABLE part (id int PRIMARY KEY, sizes int8 ARRAY,
            whole int REFERENCES part ON DELETE CASCADE ON UPDATE CASCADE);
        INSERT INTO part VALUES (1, '{4,5}', NULL), (2, NULL, 1), (3, NULL, 2), (4, NULL, 3)"""
    )
    with shared.connect() as c:
        assert c.execute("UPDATE part SET id = 9 WHERE id = 1").rowcount == 1
        assert c.execute("DELETE FROM part WHERE id = 3 RETURNING id").fetchall() == [(3,)]
    assert shared.sql("SELECT * FROM part ORDER BY 1") == [(2, None, 9), (9, [4, 5], None)]


def test_a_temporary_view_belongs_to_its_session(shared: Tenant) -> None:
    with shared.connect() as c:
        c.execute("CREATE TEMP VIEW mine AS SELECT count(*) AS n FROM orders")
        assert c.execute("TABLE mine").fetchall() == [(4,)]
        assert shared.error("TABLE mine").startswith("42P01")
        with pytest.raises(psycopg.Error, match="only a temporary view"):
            c.execute("CREATE VIEW lasting AS TABLE mine")
