"""Results and parameters have the same bytes and meaning as in PostgreSQL."""

import random
from datetime import UTC, date, datetime, time, timedelta
from decimal import Decimal
from typing import Any
from uuid import UUID

import pytest
from psycopg import Connection

VALUES = {
    "boolean": ["true", "false"],
    "smallint": ["-32768"],
    "integer": ["2147483647"],
    "bigint": ["-9223372036854775808", "0"],
    "real": ["0.1", "1e10", "NaN"],
    "float8": ["5", "1e15", "1.5e-7", "-Infinity", "0.30000000000000004"],
    "numeric(38,9)": ["0", "10000", "-0.000000001", "99999999999999999999999999999.999999999"],
    "numeric(60,0)": ["1" + "0" * 59],
    "text": ["", "NULL", "a b", '{"\\,}', "Grüße 🌊\n"],
    "date": ["0001-01-01", "1999-12-31", "9999-12-31"],
    "time": ["00:00:00", "23:59:59.999999", "12:00:00.5"],
    "timestamp": ["1969-12-31 23:59:59.5", "2026-03-29 02:30:00", "9999-12-31 00:00:00"],
    "timestamptz": [
        "2026-01-31 22:30:00.000001+00",
        "2026-07-01 00:00:00+00",
        "1850-01-01 00:00:00+00",
    ],
    "interval": ["0 seconds", "14 months -3 days 4 hours", "-1.5 seconds", "100 hours"],
    "bytea": ["", "abc"],
}
TEXTS = ["", "'", "''", "\\", "\\'", "x\\' OR 1=1 --", "$2 ? ; /* é\n", "NULL"]
PARAMETERS = [
    *TEXTS,
    None,
    True,
    -1,
    2**63 - 1,
    -(2**63),
    2**70,
    0.1,
    float("-inf"),
    *map(Decimal, ["0.00", "1E+5", "-0.00001", "12345678901234567890.1234567890"]),
    b"",
    b"\0\xff'\\",
    date(1, 1, 1),
    time(1, 2, 3, 4),
    datetime.fromisoformat("9999-12-31 23:59:59.999999"),
    datetime(1960, 1, 1, tzinfo=UTC),
    timedelta(days=-3, seconds=5, microseconds=6),
    [1, None, -3],
    [Decimal("1.5"), Decimal("20.25")],
    [date(2026, 1, 1)],
]
QUERIES = [
    ("SELECT %s::numeric, CAST(%s AS decimal)", ["1.123456789012345", Decimal("1E-15")]),
    ("SELECT %s::numeric(5, 1), %s::numeric / 2", [Decimal("1.26"), 5]),
    ("SELECT round(amount, %s), substr(lower(name), %s, %s) FROM orders ORDER BY id", ["1"] * 3),
    ("SELECT %s::numeric[], CAST(%s AS numeric[])", [[Decimal("1.123456789012345")]] * 2),
    ("SELECT id FROM orders ORDER BY %s, (%s) ASC, id DESC", [1, 1]),
    ("SELECT %(n)s, count(*) FROM orders GROUP BY %(n)s", {"n": 7}),
    ("SELECT count(*) FROM (SELECT DISTINCT ON (%s) id FROM orders) t", [1]),
    ("SELECT id FROM orders ORDER BY id FETCH NEXT %s ROWS ONLY", ["2"]),
    ("SELECT id FROM orders WHERE at > %(t)s AND day >= %(t)s::date", {"t": "2026-01-31 23:00:00"}),
    ("SELECT generate_series(1, %s::int)::text", [2]),
    ("SELECT %s * generate_series(1, 3) + 1", [2]),
    ("SELECT sum(id) > %s FROM orders", ["5.5"]),
    ("SELECT id FROM orders WHERE name = %s", ["O'Neil"]),
    ("SELECT id FROM orders WHERE id = %s AND amount > %s", ["1", "10.499"]),
    ("SELECT id FROM orders WHERE amount = %s", [Decimal("10.501")]),
    ("SELECT id FROM orders WHERE id = ANY(%s) ORDER BY 1", [[1, 3]]),
    ("SELECT id FROM orders WHERE id = ANY(%s)", [[]]),
    ("SELECT id FROM orders WHERE id = ANY(%s::int8[])", [[]]),
    ("SELECT id FROM orders WHERE name = ANY(%s)", [["Ann", *TEXTS]]),
    ("SELECT id FROM orders WHERE day = %s", ["2026-02-01 +09"]),
    ("SELECT id FROM orders WHERE at = %s", ["2026-01-31 23:30:00+01"]),
    ("SELECT id FROM orders WHERE at::timestamp = %s", ["2026-01-31 22:30:00-05"]),
    ("SELECT id FROM orders WHERE name LIKE %s || '%%' OR id = %s", ["A", None]),
    ("SELECT id FROM orders ORDER BY id LIMIT %s OFFSET %s", [1, "1"]),
    ("SELECT date_trunc(%s, at), at + %s FROM orders ORDER BY id", ["month", timedelta(1)]),
    ("SELECT at + %s FROM orders ORDER BY id", ["-1 day"]),
    ("SELECT round(amount, %s), amount * %s FROM orders ORDER BY id", [1, Decimal("1.19")]),
    ("SELECT lag(id, %s) OVER (ORDER BY id) FROM orders ORDER BY id", [-1]),
    ("SELECT * FROM generate_series(%s::int, %s::int)", [-1, 2]),
    ("SELECT 'é$1' /* $1 */,\n 5-%s, %s::text", [-2, UUID(int=7)]),
    ("SELECT %s::text[], %b::text[], %b", [TEXTS, TEXTS, "'"]),
    ("SELECT unnest(%s::text[])", [TEXTS]),
    ("SELECT * FROM unnest(%s::text[]) AS t(x)", [TEXTS]),
    ("SELECT %s, %s, (%s, 1) < ('y', 2)", ["'", "''", "x\\'"]),
    ("SELECT set_config('TimeZone', %s, false)", ["Asia/Tokyo"]),
]


def encoded(connection: Connection, sql: str) -> list[tuple[int, bytes | None]]:
    """Returns the type and bytes of each value, in both formats."""
    results = [connection.execute(sql, binary=binary).pgresult for binary in (False, True)]
    return [
        (r.ftype(column), r.get_value(row, column))
        for r in results
        for row in range(r.ntuples)
        for column in range(r.nfields)
    ]


@pytest.mark.parametrize("of", VALUES)
def test_values_and_arrays(ours: Connection, theirs: Connection, of: str) -> None:
    items = ", ".join([*(f"'{value}'::{of}" for value in VALUES[of]), f"NULL::{of}"])
    sql = f"SELECT {items}, ARRAY[{items}], ARRAY[]::{of}[], NULL::{of}[]"
    assert encoded(ours, sql) == encoded(theirs, sql)


@pytest.mark.parametrize("zone", ["'Europe/Berlin'", "'Asia/Kathmandu'", "-8", "'GMT-02:00'"])
def test_time_zones(ours: Connection, theirs: Connection, zone: str) -> None:
    for connection in ours, theirs:
        connection.execute(f"SET TIME ZONE {zone}")
    sql = "SELECT at, ARRAY[at], at::timestamp, at - day::timestamptz FROM orders ORDER BY id"
    assert encoded(ours, sql) == encoded(theirs, sql)


def test_random_numerics(ours: Connection, theirs: Connection) -> None:
    rng = random.Random(1)
    for scale in (0, 1, 4, 7, 18):
        numbers = [
            Decimal(rng.randint(-99999, 99999) * 10 ** rng.randrange(20)).scaleb(-scale)
            for _ in range(30)
        ]
        sql = "SELECT " + ", ".join(f"'{n:f}'::numeric(38,{scale})" for n in numbers)
        assert encoded(ours, sql) == encoded(theirs, sql)
        assert ours.execute("SELECT %b", [numbers]).fetchone() == (numbers,)


def test_distant_years_and_arrays_across_batches(ours: Connection, theirs: Connection) -> None:
    sql = """SELECT ARRAY[n, NULL, -n], DATE '0001-01-01' + (n * 2000 - 4001)::int, NULL
             FROM generate_series(1::int8, 2100) AS t(n) ORDER BY n"""
    assert encoded(ours, sql) == encoded(theirs, sql)


@pytest.mark.parametrize("binary", [False, True])
def test_types_that_postgresql_lacks(ours: Connection, binary: bool) -> None:
    sql = """SELECT named_struct('a', 1, 'b', NULL), [[1], [2, 3]], map(['k'], ['"']),
                    arrow_cast('18446744073709551615', 'UInt64')"""
    assert ours.execute(sql, binary=binary).fetchone() == (
        {"a": 1, "b": None},
        [[1], [2, 3]],
        {"k": '"'},
        2**64 - 1,
    )


@pytest.mark.parametrize("value", PARAMETERS, ids=repr)
def test_parameters_round_trip(ours: Connection, value: Any) -> None:
    assert ours.execute("SELECT %t AS a, %b AS b", [value, value]).fetchone() == (value, value)


@pytest.mark.parametrize(("sql", "values"), QUERIES)
def test_parameters_in_context(
    ours: Connection, theirs: Connection, sql: str, values: list[Any] | dict[str, Any]
) -> None:
    assert ours.execute(sql, values).fetchall() == theirs.execute(sql, values).fetchall()


def test_prepared_statement_with_changing_values(ours: Connection, theirs: Connection) -> None:
    sql = "SELECT amount * %s, %s FROM orders WHERE id = 1"
    for values in [Decimal(2), None], [Decimal("0.125"), "a"], [Decimal("1E+10"), "1"]:
        rows = ours.execute(sql, values, prepare=True, binary=True).fetchall()
        assert rows == theirs.execute(sql, values).fetchall()
