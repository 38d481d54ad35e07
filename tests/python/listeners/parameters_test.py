"""A bound value means what the same constant means, and reaches the engine unchanged."""

import datetime
from collections.abc import Iterator
from decimal import Decimal
from typing import Any

import adbc_driver_flightsql.dbapi as flight
import psycopg
import pyarrow as pa
import pytest
from dbt_projects.project import Tenant
from lake import Node

from listeners.clients import connect, rows
from listeners.jdbc import Jdbc

BIG = 2**53 + 1
UUID = "a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11"


@pytest.fixture(scope="module", autouse=True)
def sale(tenant: Tenant) -> None:
    tenant.sql(
        f"""CREATE TABLE sale (id bigint PRIMARY KEY, qty int, cents bigint, price numeric(12, 2),
                               note text, code char(4), token uuid, raw bytea, day date);
        INSERT INTO sale VALUES
            (1, 2, 100, 19.99, 'a b', 'x', '{UUID}', '\\x01', '2026-01-31'),
            ({BIG}, 3, 20, 1.50, E'a\\bb', 'y', NULL, '\\x02', '2026-02-01')"""
    )


@pytest.fixture(scope="module")
def adbc(node: Node, tenant: Tenant) -> Iterator[flight.Connection]:
    with connect(node, tenant.token) as connection:
        yield connection


@pytest.fixture(scope="module")
def jdbc(node: Node, tenant: Tenant) -> Jdbc:
    return Jdbc(node, tenant.token)


@pytest.mark.parametrize(
    ("expression", "value"),
    [
        ("note ~ ?", r"a\bb"),
        ("note ~ ?", r"\yb"),
        ("regexp_replace(note, ?, '-')", r"\b"),
        ("regexp_like(note, ?)", r"a\B"),
        ("note LIKE ?", r"a\ _"),
        ("note SIMILAR TO ?", "a( |x)b"),
        ("substring(note FROM ?)", "(.)b"),
        ("to_char(day, ?)", "YYYY-Mon"),
        ("date_trunc(?, day)", "month"),
        ("day + CAST(? AS interval)", "1 month"),
        ("CAST(? AS bytea)", r"\x0a"),
        ("raw = ?", r"\x01"),
        ("code = ?", "x  "),
        ("token = ?", UUID.upper()),
        ("day < ?", "2026-02-01"),
        ("price = ?", "1.5"),
        ("qty IN (?, 7)", "2"),
        ("coalesce(?, note)", "it's '' -- ? $1"),
        ("round(price, ?)", 1),
        ("qty - ?", -1),
        ("qty / ?", 2),
    ],
)
def test_a_value_means_what_its_literal_means(
    adbc: flight.Connection, expression: str, value: str | int
) -> None:
    literal = "'" + value.replace("'", "''") + "'" if isinstance(value, str) else f"({value})"
    sql = f"SELECT {expression} FROM sale ORDER BY id"
    expected = rows(adbc, sql.replace("?", literal))
    assert rows(adbc, sql, (value,)) == expected
    assert rows(adbc, sql, pa.record_batch({"p": [value, value]})) == 2 * expected


def test_a_pattern_of_a_write_means_what_its_literal_means(adbc: flight.Connection) -> None:
    changed = "UPDATE sale SET note = note WHERE note ~ ? RETURNING id"
    assert rows(adbc, changed, (r"a\bb",)) == [(BIG,)]


def test_column_names_do_not_depend_on_values(adbc: flight.Connection) -> None:
    names = set()
    with adbc.cursor() as cursor:
        for value in 1, 2, None:
            cursor.execute("SELECT qty + ?, ? FROM sale", (value, "x"))
            names.add(tuple(cursor.fetch_arrow_table().column_names))
    assert len(names) == 1


def test_an_integer_is_not_the_position_of_a_column(adbc: flight.Connection) -> None:
    assert rows(adbc, "SELECT cents FROM sale ORDER BY ?, id", (1,)) == [(100,), (20,)]
    rows(adbc, "CREATE TABLE first_sale AS SELECT cents FROM sale ORDER BY ?, id LIMIT ?", (1, 1))
    assert rows(adbc, "SELECT * FROM first_sale") == [(100,)]


def test_every_clause_of_a_write_takes_parameters(adbc: flight.Connection) -> None:
    rows(adbc, "CREATE TABLE stock (sku text PRIMARY KEY, n int)")
    odd = "''\\' -- ?"
    for sql, values, returned in [
        ("INSERT INTO stock SELECT ?, ? - ? RETURNING n * ?", (odd, 1, -1, 2), [(4,)]),
        (
            "INSERT INTO stock VALUES (?, ?) ON CONFLICT (sku) DO UPDATE SET n = stock.n + ? "
            "WHERE stock.n < ? RETURNING gold.stock.n",
            (odd, 0, 3, 9),
            [(5,)],
        ),
        (
            "WITH old AS (DELETE FROM stock WHERE sku = ? RETURNING n) "
            "INSERT INTO stock SELECT ?, n + ? FROM old RETURNING *",
            (odd, "b", 1),
            [("b", 6)],
        ),
        (
            "UPDATE stock SET (n) = (SELECT ?) FROM (SELECT ? AS k) AS s, sale "
            "WHERE sku = s.k AND sale.id = ? RETURNING n, s.k",
            (7, "b", 1),
            [(7, "b")],
        ),
    ]:
        assert rows(adbc, sql, values) == returned, sql
    merge = """MERGE INTO stock USING (VALUES (?), (?)) AS s (k) ON sku = k
               WHEN MATCHED AND n > ? THEN UPDATE SET n = ?
               WHEN NOT MATCHED THEN INSERT VALUES (k, ?)"""
    rows(adbc, merge, ("b", odd, 6, 8, 9))
    assert rows(adbc, "SELECT * FROM stock ORDER BY n") == [("b", 8), (odd, 9)]


def test_a_batch_is_inserted_in_its_own_types(adbc: flight.Connection) -> None:
    rows(adbc, "CREATE TABLE batch (id serial, n smallint, d numeric, s text, t date, k int)")
    count = 10_000
    batch = pa.record_batch(
        {
            "n": pa.array(range(count), pa.uint16()),
            "d": pa.array([Decimal("12E2")] * count, pa.decimal128(2, -2)),
            "s": pa.array(["a", None] * (count // 2)).dictionary_encode(),
            "t": ["2026-01-31"] * count,
        }
    )
    insert = "INSERT INTO batch VALUES (DEFAULT, ?, ?, ?, ?, 7)"
    with adbc.cursor() as cursor:
        cursor.executemany(insert, batch)
        assert cursor.rowcount == count
        with pytest.raises(flight.Error, match="smallint out of range"):
            cursor.executemany(insert, [(1, 1, "a", None), (40_000, 1, "a", None)])
    totals = "SELECT count(*), max(id - n), max(d), count(s), max(t), min(k) FROM batch"
    assert rows(adbc, totals) == [(count, 1, 1200, count // 2, datetime.date(2026, 1, 31), 7)]


@pytest.mark.parametrize(
    "values",
    [
        pa.array([2**64 - 1], pa.uint64()),
        pa.array([1_234_567_891], pa.timestamp("ns", "UTC")),
        pa.array([1_234_567_891], pa.time64("ns")),
        pa.array([Decimal("1e-30")], pa.decimal128(38, 30)),
        pa.array([{"a": 1, "B c": "x"}]),
        pa.array([[("k", 1)]], pa.map_(pa.string(), pa.int64())),
    ],
    ids=lambda values: str(values.type),
)
def test_a_write_stores_the_value_that_was_bound(adbc: flight.Connection, values: pa.Array) -> None:
    batch = pa.record_batch({"v": values})
    with adbc.cursor() as cursor:
        cursor.adbc_ingest("kept", pa.record_batch({"v": pa.nulls(1, values.type)}), "replace")
        for sql in "UPDATE kept SET v = ?", "INSERT INTO kept VALUES (?)":
            cursor.executemany(sql, batch)
        cursor.execute("SELECT v FROM kept")
        assert cursor.fetch_arrow_table().column(0) == pa.chunked_array([values, values])


@pytest.mark.parametrize(
    ("sql", "values", "expected"),
    [
        ("SELECT sum(cents) * ? FROM sale", [0.2], [24]),
        ("SELECT ? * sum(price) FROM sale", [Decimal("0.1")], [Decimal("2.149")]),
        ("SELECT sum(cents) / ? FROM sale", [16.0], [Decimal("7.5")]),
        ("SELECT cents + ? FROM sale WHERE id = ?", [0.5, BIG], [Decimal("20.5")]),
        ("SELECT id + ? FROM sale WHERE qty = 3", [2], [BIG + 2]),
        ("SELECT qty FROM sale WHERE cents >= ?", [20.5], [2]),
        ("SELECT qty FROM sale WHERE qty = ?", [2.5], []),
        ("SELECT qty FROM sale WHERE qty = ?", [2**32 + 2], []),
        ("SELECT qty FROM sale WHERE cents BETWEEN ? AND ?", [21, 2**63 - 1], [2]),
        ("SELECT qty FROM sale WHERE id >= ?", [BIG], [3]),
        ("SELECT qty FROM sale WHERE price = ?", [Decimal("1.5")], [3]),
        ("SELECT qty FROM sale WHERE price < ?", [Decimal("1.5001")], [3]),
        ("SELECT qty FROM sale GROUP BY 1 HAVING sum(cents) > ?", [99.5], [2]),
        ("SELECT qty FROM sale ORDER BY 1 LIMIT ? OFFSET ?", [1, 1], [3]),
        ("SELECT qty FROM sale ORDER BY 1 FETCH FIRST ? ROWS ONLY", [1], [2]),
        ("SELECT 100 * CAST(? AS double precision)", [1.5], [150]),
        ("SELECT CAST(? AS numeric(20, 4))", [Decimal("1.5")], [Decimal("1.5")]),
        ("SELECT CAST(? AS numeric)", [Decimal("1E-12")], [Decimal("1E-12")]),
        ("SELECT CAST(? AS int)", [2.7], [3]),
        ("SELECT CAST(? AS bigint)", [BIG], [BIG]),
        ("SELECT CAST(CAST(? AS text) AS numeric(30, 1))", [f"{BIG}.5"], [Decimal(f"{BIG}.5")]),
        ("SELECT coalesce(NULLIF(qty, 2), ?) FROM sale WHERE id = 1", [0.5], [0.5]),
        ("SELECT round(price, ?) FROM sale WHERE id = 1", [1], [20]),
        ("SELECT substr(note, ?, ?) FROM sale WHERE id = 1", [3, 1], ["b"]),
        ("SELECT qty FROM sale WHERE day + ? * INTERVAL '1 day' < '2026-02-01'", [0.5], [2]),
    ],
)
def test_jdbc_binds_a_number_unchanged(
    jdbc: Jdbc, sql: str, values: list[Any], expected: list[Any]
) -> None:
    assert [only for (only,) in jdbc.execute_query(sql, *values)] == expected


def test_jdbc_writes_decimals_of_any_scale(jdbc: Jdbc, adbc: flight.Connection) -> None:
    rows(adbc, "CREATE TABLE fee (id bigint, cents bigint, short numeric(12, 2), long numeric)")
    insert = "INSERT INTO fee VALUES (?, 100, ?, ?)"
    tiny = Decimal("0.000000000001")
    jdbc.execute_batch(insert, (BIG, Decimal("1.5"), tiny), (2, Decimal("1.005"), Decimal(7)))
    jdbc.execute_batch("UPDATE fee SET cents = round(cents * ?) WHERE id = ?", (1.1, BIG))
    with pytest.raises(pa.ArrowInvalid, match="may have rounded it"):
        jdbc.execute_batch(insert, (3, None, Decimal("1234567890123456.78")))
    assert rows(adbc, "SELECT * FROM fee ORDER BY id") == [
        (2, 100, Decimal("1.01"), 7),
        (BIG, 110, Decimal("1.5"), tiny),
    ]


def test_jdbc_is_refused_a_long_that_a_double_would_round(jdbc: Jdbc) -> None:
    with pytest.raises(pa.ArrowInvalid, match=r"write CAST\(\? AS bigint\)"):
        jdbc.execute_query("SELECT qty FROM sale WHERE id + ? > 0", BIG)
    assert jdbc.execute_query("SELECT max(id - CAST(? AS bigint)) FROM sale", BIG) == [(0,)]


def test_a_postgresql_value_is_never_read_as_sql(node: Node, tenant: Tenant) -> None:
    with psycopg.connect(**node.postgres(tenant.token), autocommit=True) as connection:
        value = "*/ ''; DROP TABLE sale --"
        assert connection.execute("SELECT %s /*! || 'x' */", [value]).fetchall() == [(value,)]
        with pytest.raises(psycopg.errors.SyntaxError):
            connection.execute("SET application_name = %s", ["x"])
