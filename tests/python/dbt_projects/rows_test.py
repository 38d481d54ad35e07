"""Statements return and name the rows that they change, in the session's time zone."""

import psycopg
import pytest
from lake import Node

from dbt_projects.project import Tenant


@pytest.fixture(scope="module")
def shared(node: Node) -> Tenant:
    return Tenant(node)


def test_returning_has_the_stored_values(shared: Tenant) -> None:
    shared.sql("CREATE TABLE book (id serial PRIMARY KEY, price numeric(4, 1), title text UNIQUE)")
    with shared.connect() as c:
        insert = "INSERT INTO book (price, title) VALUES (1.26, %s), (2, %s) RETURNING id, price"
        rows = c.execute(insert, ["a", "b"], prepare=True).fetchall()
        assert [(key, str(price)) for key, price in rows] == [(1, "1.3"), (2, "2.0")]
        upsert = """INSERT INTO book (title) VALUES ('c'), ('a'), ('d')
            ON CONFLICT (title) DO UPDATE SET price = 9 RETURNING gold.book.title, id"""
        assert c.execute(upsert).fetchall() == [("c", 3), ("a", 1), ("d", 5)]
        c.execute("BEGIN")
        with pytest.raises(psycopg.errors.UniqueViolation):
            c.execute("INSERT INTO book (title) VALUES ('a') RETURNING id")


def test_a_ctid_names_one_row_until_it_changes(shared: Tenant) -> None:
    shared.sql("CREATE TABLE draft AS SELECT n FROM generate_series(1, 4) n")
    with shared.connect() as c:
        c.execute("BEGIN; INSERT INTO draft VALUES (5), (6)")
        places = dict(c.execute("SELECT n, ctid FROM draft").fetchall())
        for n in (5, 1, 6, 2, 3):
            update = "UPDATE draft SET n = -n WHERE ctid = %s RETURNING n"
            assert c.execute(update, [places[n]]).fetchall() == [(-n,)]
        # The commit rewrites the file, which moves the only unchanged row.
        c.execute("COMMIT; INSERT INTO draft VALUES (7), (8)")
        for place in places.values():
            assert c.execute("DELETE FROM draft WHERE ctid = %s", [place]).rowcount == 0


def test_one_condition_selects_the_same_rows_in_any_zone(shared: Tenant) -> None:
    old = "FROM visit WHERE seen < '2026-03-02'"
    assert shared.sql(
        "SET TIME ZONE 'America/New_York'",
        "CREATE TABLE visit (id int, seen timestamptz); CREATE TABLE archive (LIKE visit)",
        "INSERT INTO visit VALUES (1, '2026-03-01 21:30'), (2, '2026-03-02 10:00')",
        f"INSERT INTO archive SELECT * {old}; CREATE TABLE copy AS SELECT * {old}; DELETE {old}",
        "SELECT v.id, a.id, c.seen::text FROM visit v, archive a, copy c",
    ) == [(2, 1, "2026-03-01 21:30:00-05")]
