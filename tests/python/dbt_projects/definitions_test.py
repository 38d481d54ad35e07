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


def test_the_forms_of_release_1_keep_their_meaning(shared: Tenant) -> None:
    assert shared.sql(
        "CREATE TABLE odd (table text NOT NULL, key int, UNIQUE (key + 1) CHECK (key > 0))",
        "ALTER TABLE odd ADD COLUMN isnull bool",
        "CREATE INDEX i ON odd (key); CREATE INDEX i ON odd (absent); DROP INDEX i, absent",
        "CREATE TEMP TABLE lax (LIKE odd); INSERT INTO lax (key) VALUES (0)",
        'SELECT "table", key, "isnull" FROM lax',
    ) == [(None, 0, None)]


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
