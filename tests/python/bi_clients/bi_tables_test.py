"""The catalog describes SQL tables as PostgreSQL's does, and dumps restore in both directions."""

from collections.abc import Iterator
from pathlib import Path

import psycopg
import pytest
from bi_drivers import Login, output, pg_dump, psql, url
from bi_shop import USER, result, statements
from bi_tables import Twins, open_twins, run_script

QUERIES = statements("constraints")
NO_LAYERS = "--exclude-schema=bronze|silver|gold|platinum|metrics|system"


@pytest.fixture(scope="module")
def twins(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Twins]:
    with open_twins(tmp_path_factory.mktemp("tables")) as twins:
        yield twins


def transfer(source: Login, target: Login, script: Path) -> Login:
    output("pg_dump", NO_LAYERS, "--no-owner", f"--file={script}", url(source))
    run_script(target, script)
    return target


@pytest.mark.parametrize("name", QUERIES)
def test_catalog_query(twins: Twins, name: str) -> None:
    expected = result(twins.postgres, QUERIES[name])
    assert expected[1]
    assert result(twins.lake, QUERIES[name]) == expected


@pytest.mark.parametrize(
    "line",
    [r"\d shop.customer", r"\d shop.sale", r"\d region", r"\d shop.*_seq", r"\di shop.*"],
)
def test_psql(twins: Twins, line: str) -> None:
    assert psql(twins.lake, line) == psql(twins.postgres, line)


def test_a_dump_restores_into_postgresql(twins: Twins, tmp_path: Path) -> None:
    target = transfer(twins.lake, twins.new_database("restored"), tmp_path / "dump.sql")
    assert pg_dump(target) == pg_dump(twins.postgres)


def test_a_dump_of_postgresql_restores(twins: Twins, tmp_path: Path) -> None:
    script, owner = tmp_path / "dump.sql", "user@globex.example"
    lake = twins.node.postgres(twins.node.tenant("globex"), user=owner, dbname="globex")
    transfer(twins.postgres, lake, script)
    back = transfer(lake, twins.new_database("back"), script)
    # PostgreSQL prints some conditions differently once it has restored them.
    direct = transfer(twins.postgres, twins.new_database("direct"), script)
    assert pg_dump(back) == pg_dump(direct)
    with psycopg.connect(**lake, autocommit=True) as c:
        c.execute("INSERT INTO shop.customer (code) VALUES ('c')")
        c.execute("INSERT INTO shop.sale (line, customer) VALUES (1, 3)")
        assert c.execute("SELECT id FROM shop.sale WHERE customer = 3").fetchall() == [(20,)]
        with pytest.raises(psycopg.errors.ForeignKeyViolation):
            c.execute("INSERT INTO shop.sale (line, customer) VALUES (1, 9)")


def test_oids_have_their_type(twins: Twins) -> None:
    def types(login: Login) -> list[int]:
        query = """SELECT t.*, 25::oid, n::int8 FROM (SELECT oid AS n, typelem FROM pg_type) t
                   WHERE n IN (25, 1009) ORDER BY 1"""
        with psycopg.connect(**login) as c:
            cursor = c.execute(query, binary=True)
            assert cursor.fetchall() == [(25, 0, 25, 25), (1009, 25, 25, 1009)]
            return [column.type_code for column in cursor.description or []]

    assert types(twins.lake) == types(twins.postgres)


def test_a_plain_numeric_is_not_padded(twins: Twins) -> None:
    query = "SELECT ratio, credit FROM shop.customer"
    assert psql(twins.lake, query) == psql(twins.postgres, query)
    with psycopg.connect(**twins.lake) as c:
        cursor = c.execute(query, binary=True)
        assert str(cursor.fetchall()[0][0]) == "1.5"
        assert [column.scale for column in cursor.description or []] == [None, 2]


def test_temporary_tables_have_a_schema(twins: Twins) -> None:
    query = """SELECT relname, relpersistence, pg_table_is_visible(oid) FROM pg_class
               WHERE relnamespace = pg_my_temp_schema() ORDER BY 1"""
    answers = []
    for login in (twins.lake, twins.postgres):
        with psycopg.connect(**login, autocommit=True) as c:
            c.execute("CREATE TEMP TABLE scratch (id serial PRIMARY KEY)")
            answers.append(c.execute(query).fetchall())
    assert answers[0] == answers[1]
    assert result(twins.lake, query)[1] == []


def test_readers_see_only_what_they_are_granted(twins: Twins) -> None:
    def login(role: str) -> Login:
        twins.node.cli("user", "create", "--email", f"{role}@acme.example", "--role", role)
        token = twins.node.json("token", "create", "--user", f"{role}@acme.example")["secret"]
        return twins.node.postgres(token)

    analyst, viewer = login("analyst"), login("viewer")
    with psycopg.connect(**twins.lake, autocommit=True) as c:
        c.execute('GRANT USAGE ON SCHEMA shop TO "viewer@acme.example"')
        c.execute('GRANT SELECT ON shop.sale TO "viewer@acme.example"')
    may_write = "SELECT has_table_privilege('shop.sale', 'insert, update, delete')"
    assert result(analyst, may_write)[1] == result(viewer, may_write)[1] == [(False,)]
    of_engineer = f"SELECT has_table_privilege('{USER}', 'shop.sale', 'insert')"
    assert result(analyst, of_engineer)[1] == [(True,)]
    constraints = result(viewer, "SELECT conname FROM pg_constraint ORDER BY 1")[1]
    assert constraints == [("sale_line_check",), ("sale_pkey",)]
    sequences = result(viewer, "SELECT sequencename, last_value FROM pg_sequences")[1]
    assert sequences == [("sale_id_seq", None)]
    assert result(viewer, "SELECT adbin FROM pg_attrdef")[1] == []
    with psycopg.connect(**twins.lake, autocommit=True) as c:
        c.execute('REVOKE SELECT ON shop.sale FROM "viewer@acme.example"')
