"""Expressions, parameters and results have PostgreSQL's types."""

import re
from decimal import Decimal
from typing import Any

import psycopg
import pytest
from lake import Node
from psycopg import Connection
from psycopg.postgres import types

ROWS = """(
    SELECT id, amount::numeric(12, 2) AS price, amount::numeric(38, 20) AS fine, day, at,
        id::float8 + 0.5 AS float, row_number() OVER (ORDER BY id) - 1 AS place
    FROM orders
) AS o"""
SCALARS = [
    "CASE WHEN id > 1 THEN 1 ELSE 0 END",
    "3000000000",
    "id * 0.1",
    "price * 0.19",
    "price / 7",
    "price / id / 7",
    "round(90000 * (price / 1300), 2)",
    "coalesce(price, 0.0)",
    "id::numeric",
    "power(1.5, id)",
    "round(id)",
    "float * price",
    "round(float)",
    "float::int",
    "extract(year FROM day)",
    "ceil(extract(day FROM day) / 7)",
    "extract(epoch FROM at) / 7",
    "date_part('year', day)",
    "day - date '2026-01-01'",
    "place",
    "place / 2",
    "lag(place) OVER (ORDER BY id) / 2",
    "ARRAY[id * 0.1, 2]",
    "(id * 2.50)::text",
    "fine * fine * fine",
    "extract(day FROM day) / 8",
]
AGGREGATES = [
    "sum(id)",
    "sum(id) / 4",
    "sum(id::int) / 4",
    "avg(id * id)",
    "avg(price / 7)",
    "count(*) * 100.0 / 7",
]


def result(connection: Connection, sql: str, *values: object) -> tuple[list[str], list[Any]]:
    cursor = connection.execute(sql, values or None, binary=True)
    return [column.type_display for column in cursor.description], cursor.fetchall()


def unconstrained(names: list[str]) -> list[str]:
    return [re.sub(r"\(.*\)", "", name) for name in names]


@pytest.mark.parametrize(("cases", "order"), [(SCALARS, "ORDER BY o.id"), (AGGREGATES, "")])
def test_result_types(ours: Connection, theirs: Connection, cases: list[str], order: str) -> None:
    columns = ", ".join(f"{expression} AS c{at}" for at, expression in enumerate(cases))
    sql = f"SELECT {columns} FROM {ROWS} {order}"
    expected_types, expected = result(theirs, sql)
    names, rows = result(ours, sql)
    assert (unconstrained(names), rows) == (unconstrained(expected_types), expected)


def test_subscripts_and_offsets_have_postgresqls_meaning(
    ours: Connection, theirs: Connection
) -> None:
    sql = "SELECT (ARRAY[5, 6])[-id], at AT TIME ZONE '+03:00' FROM orders ORDER BY id"
    assert result(ours, sql) == result(theirs, sql)


def test_a_real_has_single_precision(ours: Connection, theirs: Connection) -> None:
    sql = "SELECT w = 0.1, w = '0.1', w * 2, w * '3' FROM (SELECT 0.1::real AS w) AS t"
    assert result(ours, sql) == result(theirs, sql)


def test_parameter_types(ours: Connection, theirs: Connection) -> None:
    sql = b"""
        SELECT coalesce($1, day), round(avg(amount), $2) FROM orders WHERE id * 0.5 > $3
        GROUP BY day HAVING count(*) > $4 AND sum(id) < $5 AND max(length(name)) > $6 LIMIT $7
    """

    def inferred(connection: Connection) -> list[str]:
        connection.pgconn.prepare(b"typed", sql)
        described = connection.pgconn.describe_prepared(b"typed")
        return [types[described.param_type(at)].name for at in range(7)]

    assert inferred(ours) == inferred(theirs)


def test_a_result_type_does_not_depend_on_a_parameters_value(ours: Connection) -> None:
    ours.execute("PREPARE widths (bigint, int) AS SELECT $1 + 1 AS a, $2 + 1 AS b")
    for values in ["1, 1", "5000000000, -1", "-1, NULL", "NULL, 0"]:
        assert result(ours, f"EXECUTE widths ({values})")[0] == ["int8", "int4"]


def test_a_statement_with_parameters_keeps_the_scales(ours: Connection) -> None:
    assert result(ours, f"SELECT price FROM {ROWS} WHERE id = %s", 1)[0] == ["numeric(12,2)"]
    ours.pgconn.prepare(b"scales", f"SELECT price, price * $1 FROM {ROWS}".encode())
    described = ours.pgconn.describe_prepared(b"scales")
    assert [described.fmod(0), described.fmod(1)] == [(12 << 16) + 2 + 4, -1]


def test_a_view_returns_the_types_that_the_catalog_lists(node: Node, ours: Connection) -> None:
    node.cli("sql", "CREATE VIEW tenths AS SELECT id * 0.1 AS tenth, 1 AS one FROM orders")
    try:
        assert result(ours, "SELECT *, tenth * 3 FROM tenths WHERE tenth * 3 = 0.3")[1] == [
            (0.1, 1, Decimal("0.3"))
        ]
        assert result(ours, "SELECT * FROM tenths")[0] == ["float8", "int8"]
    finally:
        node.cli("sql", "DROP VIEW tenths")


@pytest.mark.parametrize("form", ["sum(x)", "sum(x) OVER ()", "avg(x)", "x * x", "x + x"])
def test_a_decimal_overflow_is_an_error(ours: Connection, form: str) -> None:
    rows = f"(SELECT ({'6' + '0' * 37} + id)::numeric(38, 0) AS x FROM orders) AS o"
    with pytest.raises(psycopg.DataError, match="out of range"):
        ours.execute(f"SELECT {form} FROM {rows}")


def test_a_remainder_of_an_inexact_power_is_an_error(ours: Connection) -> None:
    with pytest.raises(psycopg.DataError, match="out of range"):
        ours.execute("SELECT power(3::numeric, id + 40) % 10 FROM orders")


@pytest.mark.parametrize("dividend", ["1.5", "1.5::float8"])
def test_a_zero_divisor_in_a_condition_is_an_error(ours: Connection, dividend: str) -> None:
    sql = f"SELECT id FROM orders WHERE {{}} AND {dividend} / (id - 1) > 1"
    assert result(ours, sql.format("id > 1"))[1] == [(2,)]
    with pytest.raises(psycopg.DataError, match="division by zero"):
        ours.execute(sql.format("id > 0"))


@pytest.mark.parametrize(
    "value",
    [
        "1 / (id - 1)",
        "1 % (id - 1)",
        "name::int",
        "name::float8",
        "lower(name)::boolean",
        "name::date",
        "name::timestamp",
        "name::interval",
        "(id * 40000)::smallint",
        "(id || '9999999999')::int",
    ],
)
def test_an_invalid_value_has_the_error_of_postgresql(
    ours: Connection, theirs: Connection, value: str
) -> None:
    def error(connection: Connection, sql: str) -> tuple[str | None, str | None]:
        with pytest.raises(psycopg.DataError) as raised:
            connection.execute(sql)
        return raised.value.sqlstate, raised.value.diag.message_primary

    for sql in (f"SELECT {value} FROM orders", f"SELECT id FROM orders WHERE ({value})::text > ''"):
        assert error(ours, sql) == error(theirs, sql)


def test_a_quotient_truncates_where_an_integer_is_required(ours: Connection) -> None:
    half = "extract(month FROM date '2026-05-01') / 2"
    for sql in [
        f"make_date(1, 1, {half})::text",
        f"make_date(1, 1, n)::text FROM (SELECT {half} n)",
    ]:
        assert result(ours, f"SELECT {sql}")[1] == [("0001-01-02",)]
