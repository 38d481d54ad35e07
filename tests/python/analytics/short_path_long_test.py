"""The short path follows changes of a table's columns, and reads every kind of table."""

import psycopg
import pytest
from analytics.short_path import Paths, load, short_queries
from lake import Node, wait_until


def test_lookups_follow_column_changes_undo_and_a_restart(own_tenant: Node) -> None:
    node = own_tenant
    load(node, "SELECT i AS id, i * 2 AS a, i * 3 AS b FROM range(20000) t(i) ORDER BY hash(i)")
    query, keys = "SELECT * FROM deals WHERE id = {}", [1, 2, 8191, 8192, 19999, 20000]
    with Paths(node) as paths:
        paths.compare(query, keys)
        load(node, "SELECT 2 AS id, 0 AS a, 0 AS b, repeat('x', 900) AS added")
        paths.compare(query, keys)
        for names in [("a", "c"), ("b", "a")]:
            node.cli("table", "rename-column", "deals", *names, "--yes")
        assert paths.compare("SELECT a, c FROM deals WHERE id = {}", [5]) == [[(15, 10)]]
        load(node, "SELECT 1 AS id, 0.5 AS a, 1 AS c, 'y' AS added")
        paths.compare(query, keys)
        node.cli("undo", "deals", "--yes")
        before = paths.compare(query, keys)
    node.kill()
    node.start()
    with Paths(node) as paths:
        assert paths.compare(query, keys) == before
        node.cli("table", "delete", "silver.deals", "--yes")
        with pytest.raises(psycopg.errors.UndefinedTable):
            paths.short.execute(query.format(1))


def test_wide_rows_and_an_erased_one(own_tenant: Node) -> None:
    load(
        own_tenant,
        """SELECT i AS id, 'p' || i || '@example.com' AS email, repeat(md5(i::text), 20) AS note,
                  [i, 1] AS parts FROM range(3000) t(i)""",
    )
    query = "SELECT * FROM deals WHERE email = 'p{}@example.com'"
    with Paths(own_tenant) as paths:
        assert all(paths.compare(query, [0, 1500, 2999]))
        own_tenant.cli("erase", "run", "--yes", "--subject", "p1500@example.com")
        assert paths.compare(query, [1500]) == [[]]


def test_declared_types_views_and_uncommitted_rows(own_tenant: Node) -> None:
    uuid = "0b7e52c1-5f0c-4c0e-9d5e-3a1f0c2b9a7d"
    with Paths(own_tenant) as paths:
        paths.execute("SET timezone = 'Asia/Tokyo'")
        paths.short.execute(f"""
            CREATE TABLE t (id int, n smallint, code char(4), name varchar(9), ref uuid,
                            doc jsonb, at timestamptz, local timestamp, share real, sum numeric);
            INSERT INTO t VALUES (1, 1, 'ab', 'ab ', '{uuid}', '[1]', now(), now(), 0.1, 1.50),
                                 (2, 3, 'cd', 'ab', NULL, '{{}}', NULL, NULL, NULL, 2);
            CREATE VIEW first AS SELECT id, n FROM t WHERE id = 1;
            CREATE VIEW swapped AS SELECT id AS n, n AS id FROM t""")
        paths.compare("SELECT * FROM t WHERE id = {}", [1, 2, 3, 2**32 + 1])
        paths.compare("SELECT id FROM t WHERE name = '{}'", ["ab", "ab "])
        paths.compare("SELECT id FROM t WHERE ref = '{}'", [uuid, uuid.upper()])
        for query, values in [
            ("SELECT id FROM t WHERE code = '{}'", ["ab", "ab  "]),
            ("SELECT id FROM t WHERE n = {}", [1, 3, 2**16 + 1]),
            ("SELECT id FROM t WHERE doc = '{}'", ["[1]", "[ 1 ]"]),
            ("SELECT n FROM first WHERE id = {}", [1, 2]),
            ("SELECT id FROM swapped WHERE {}", ["id = 1 AND n = 1", "id = 3 AND n = 2"]),
            ("SELECT id, current_date FROM t WHERE id = {}", [1]),
        ]:
            paths.compare(query, values, is_short=False)
        query = "SELECT n FROM t WHERE id = {}"
        paths.execute("BEGIN")
        assert paths.compare(query, [2]) == [[(3,)]]
        paths.short.execute("UPDATE t SET n = 9")
        assert paths.short.execute(query.format(2)).fetchall() == [(9,)]
        paths.execute("ROLLBACK")
        assert paths.compare(query, [2]) == [[(3,)]]


def test_repeated_descriptions_follow_changes(own_tenant: Node) -> None:
    with Paths(own_tenant) as paths:

        def types() -> list[str]:
            paths.short.pgconn.prepare(b"", b"SELECT v FROM t WHERE id = $1")
            result = paths.short.pgconn.describe_prepared(b"")
            assert not result.error_message
            oids = (result.param_type(0), result.ftype(0))
            return [psycopg.postgres.types[oid].name for oid in oids]

        def takes_short_path(key: object) -> bool:
            before = short_queries(own_tenant)
            for _ in range(5):
                rows = paths.short.execute("SELECT v FROM t WHERE id = %s", [key], prepare=False)
                assert rows.fetchall() == [("a",)]
            return short_queries(own_tenant) > before

        paths.general.execute("CREATE TABLE t (id bigint, v text); INSERT INTO t VALUES (1, 'a')")
        wait_until("a typed parameter takes the short path", lambda: takes_short_path(1))
        wait_until("an untyped parameter takes the short path", lambda: takes_short_path("1"))
        assert types() == types() == ["int8", "text"]
        paths.general.execute("DROP TABLE t; CREATE TABLE t (id date, v boolean)")
        assert types() == types() == ["date", "bool"]
        paths.short.execute("BEGIN")
        assert types() == ["date", "bool"]
        paths.short.execute("DROP TABLE t; CREATE TABLE t (id text, v date)")
        assert types() == ["text", "date"]
        paths.short.execute("ROLLBACK")
        assert types() == ["date", "bool"]
