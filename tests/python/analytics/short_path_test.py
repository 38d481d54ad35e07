"""Repeated constants and lookups have the results, rights and records of the general path."""

import psycopg
import pytest
from analytics.short_path import Paths, answer, load
from lake import Node, wait_until

LOOKUP = "SELECT stage FROM deals WHERE id = {}"


@pytest.fixture(scope="module")
def shop(shared_node: Node) -> Node:
    shared_node.token = shared_node.tenant("shop", roles=("admin", "operator", "engineer"))
    load(
        shared_node,
        """SELECT i - 5 AS id, 'O''' || i // 2 AS code, (i * 1.25)::decimal(12, 2) AS amount,
                  ['open', 'won', NULL][1 + i % 3] AS stage FROM range(1100) t(i)""",
    )
    return shared_node


def test_rows_and_types(shop: Node) -> None:
    with Paths(shop) as paths:
        paths.compare("SELECT * FROM deals WHERE id = {}", [0, 1094, 1095, -1, -2])
        paths.compare("SELECT d.id AS n, id FROM deals d WHERE d.code = 'O''{}'", [3, 4, "x"])
        paths.compare("SELECT code FROM deals WHERE code = 'O''{}' LIMIT 1", [3])
        paths.compare("SELECT id FROM deals WHERE (stage = 'won' AND id = {})", [2, 3, 4])
        paths.compare("SELECT {}", [1, 40_000, 2**31, "1.50, 'a', NULL, 1 < 2"])
        prepared = [paths.short.execute(LOOKUP.format("%s"), [n], prepare=True) for n in (1, 2)]
        assert [cursor.fetchall() for cursor in prepared] == [[("open",)], [("won",)]]
    assert [shop.sql(LOOKUP.format(n)) for n in (1, 2, 3)] == [[("open",)], [("won",)], [(None,)]]


def test_snapshots_and_requirements(shop: Node) -> None:
    with Paths(shop) as paths:
        paths.execute("BEGIN ISOLATION LEVEL REPEATABLE READ")
        assert paths.compare(LOOKUP, [10]) == [[("open",)]]
        load(shop, "SELECT 10 AS id, 'new' AS code, 1.25 AS amount, 'lost' AS stage")
        assert paths.compare(LOOKUP, [10]) == [[("open",)]]
        paths.execute("COMMIT")
        assert paths.compare(LOOKUP, [10]) == [[("lost",)]]
        paths.execute("SET require_freshness = '1ms'")
        with pytest.raises(psycopg.Error, match="require_freshness allows only"):
            paths.short.execute(LOOKUP.format(10))


def test_rights_and_the_access_log(shop: Node) -> None:
    user = "ana@shop.example"
    shop.cli("user", "create", "--email", user, "--role", "analyst")
    rules = """GRANT USAGE ON SCHEMA silver TO PUBLIC; GRANT SELECT ON silver.deals TO PUBLIC;
               ALTER TABLE deals ENABLE ROW LEVEL SECURITY;
               ALTER TABLE deals ALTER COLUMN code SET MASK;
               CREATE POLICY won ON deals USING (stage = 'won')"""
    shop.cli("sql", rules)
    query = "SELECT code FROM deals WHERE id = {}"
    with Paths(shop, shop.json("token", "create", "--user", user)["secret"]) as paths:
        assert paths.compare(query, [1, 2]) == [[("O'3",)]] * 2
        for key in range(5):
            paths.short.execute(f"SELECT id AS logged FROM deals WHERE id = {key}")
        shop.cli("user", "update", user, "--role", "viewer")
        assert paths.compare(query, [1, 2], is_short=False) == [[], [(None,)]]
    log = "SELECT principal, tables, rows FROM system.access_log WHERE statement LIKE '%AS logged%'"
    wait_until("the lookups are logged", lambda: len(shop.sql(log)) == 5)
    assert shop.sql(log) == [(user, ["silver.deals"], 1)] * 5


def test_the_columns_of_one_relation_are_those_of_the_whole_list(shop: Node) -> None:
    with psycopg.connect(**shop.postgres(), autocommit=True) as connection:
        connection.execute("CREATE SCHEMA mine; CREATE VIEW mine.deals AS SELECT 1 AS one")
        query = "SELECT table_name, table_schema, * FROM information_schema.columns"
        whole = answer(connection, query).rows
        for name in ("deals", "deals__changes", "runs"):
            rows = answer(connection, f"{query} WHERE table_name = '{name}'").rows
            assert rows and rows == [row for row in whole if row[0] == name]
