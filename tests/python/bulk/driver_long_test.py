"""What ADBC expects of a database, checked with the Flight SQL driver.

The areas are those of the suite adbc-drivers/validation, which neither PyPI nor conda-forge has.
The known differences from its defaults are:

- The driver lists objects without constraints or nullability. sql_tables_test.py checks both.
- Ingestion refuses a decimal with a negative scale, which Parquet cannot store.
"""

import datetime as dt
from decimal import Decimal

import adbc_driver_manager as adbc
import pyarrow as pa
import pytest
from lake import Node

from .client import EXACT, LAYOUTS, NOON, Client, connect, values

SENT = {name: (own, own.type) for name, own in EXACT.items()} | LAYOUTS
MICROS = pa.timestamp("us")
# A SQL type, the Arrow type of its columns, and a literal with its value.
TYPES: list[tuple[str, pa.DataType, str, object]] = [
    ("boolean", pa.bool_(), "true", True),
    ("smallint", pa.int16(), "-32768", -32768),
    ("integer", pa.int32(), "-2147483648", -(2**31)),
    ("bigint", pa.int64(), "-9223372036854775808", -(2**63)),
    ("real", pa.float32(), "3.4028235e38", 3.4028235e38),
    ("double precision", pa.float64(), "-1.7976931348623157e308", -1.7976931348623157e308),
    ("numeric(10, 2)", pa.decimal128(10, 2), "-99999999.99", Decimal("-99999999.99")),
    ("varchar(20)", pa.string(), "'it''s 世界 🚀'", "it's 世界 🚀"),
    ("bytea", pa.binary(), r"'\x00ff'", b"\x00\xff"),
    ("date", pa.date32(), "'0001-01-01'", dt.date.min),
    ("time", pa.time64("us"), "'23:59:59.999999'", dt.time.max),
    ("timestamp", MICROS, "'9999-12-31 23:59:59.999999'", dt.datetime.max),
    ("timestamp(0)", pa.timestamp("s"), f"'{NOON}'", NOON),
    ("timestamp(3)", pa.timestamp("ms"), f"'{NOON}'", NOON),
    ("timestamptz", pa.timestamp("us", "UTC"), f"'{NOON}+00'", NOON.replace(tzinfo=dt.UTC)),
]
# The columns into which parameters of other types are bound.
BOUND = {
    "large_string": "text",
    "string_view": "text",
    "dictionary": "text",
    "large_binary": "bytea",
    "binary_view": "bytea",
    "fixed_size_binary": "bytea",
    "float16": "real",
    "time_s": "time",
    "time_ms": "time",
    "timestamp_s_None": "timestamp",
    "timestamp_ms_UTC": "timestamptz",
}


@pytest.mark.parametrize("name", SENT)
def test_each_type_survives_each_mode_and_statement(client: Client, name: str) -> None:
    column, stored = SENT[name]

    def rows(first: int, copies: int = 1) -> pa.Table:
        numbers = range(first, first + 3 * copies)
        return pa.table({"n": numbers, "value": pa.chunked_array([column] * copies)})

    def check(copies: int, table: str = "t") -> None:
        values = client.arrow(f"SELECT value FROM {table} ORDER BY n")["value"]
        assert values.equals(pa.chunked_array([column.cast(stored)] * copies))

    assert client.send("t", rows(0), "replace") == 3
    assert client.send("t", rows(3, 2), "append") == 6
    assert client.send("t", rows(9), "create_append") == 3
    check(4)
    assert client.update("UPDATE t SET n = n + 100 WHERE n >= 6") == 6
    client.update("ALTER TABLE t ALTER n TYPE integer")
    client.update("ALTER TABLE t RENAME TO u")
    check(4, "u")
    assert client.send("u", rows(0, 4_000).combine_chunks(), "replace") == 12_000
    check(4_000, "u")


@pytest.mark.parametrize(("sql", "of", "literal", "value"), TYPES, ids=[own[0] for own in TYPES])
def test_literals_and_parameters_of_each_sql_type(
    client: Client, sql: str, of: pa.DataType, literal: str, value: object
) -> None:
    expected = values(of, value)
    client.update(f"CREATE TABLE t (n int, value {sql})")
    assert client.update(f"INSERT INTO t VALUES (1, {literal}), (2, NULL)") == 2
    bound = pa.record_batch({"n": [3, 4], "value": expected})
    assert client.update("INSERT INTO t VALUES (?, ?)", bound) == 2
    query = "SELECT value FROM t ORDER BY n"
    assert client.arrow(query)["value"].equals(pa.chunked_array([expected] * 2))
    with client.connection.cursor() as cursor:
        assert cursor.adbc_execute_schema(query).types == [of]
    assert client.connection.adbc_get_table_schema("t").types == [pa.int32(), of]
    assert client.rows(f"SELECT CAST({literal} AS {sql})") == [(expected[0].as_py(),)]


@pytest.mark.parametrize("name", BOUND)
def test_parameters_of_other_layouts_and_units(client: Client, name: str) -> None:
    column = SENT[name][0]
    client.update(f"CREATE TABLE t (n int, value {BOUND[name]})")
    client.update("INSERT INTO t VALUES (?, ?)", pa.record_batch({"n": [1, 2, 3], "v": column}))
    stored = client.arrow("SELECT value FROM t ORDER BY n")["value"]
    assert stored.equals(pa.chunked_array([column.cast(stored.type)]))


def test_statements_count_rows_and_take_batches_of_parameters(client: Client) -> None:
    assert client.update("DROP TABLE IF EXISTS t") == 0
    assert client.update("CREATE TABLE t (id int, note varchar)") == 0
    untyped = pa.record_batch({"id": [1], "note": pa.nulls(1)})
    assert client.update("INSERT INTO t VALUES (?, ?)", untyped) == 1
    assert client.update("UPDATE t SET id = id + 1 WHERE note IS NULL") == 1
    assert client.update("DELETE FROM t WHERE id = 2") == 1
    sums = client.arrow("SELECT 1 + ? AS n", pa.record_batch({"n": [1, 2, 3]}))
    assert sums.to_pydict() == {"n": [2, 3, 4]}
    with client.connection.cursor() as cursor:
        assert len(cursor.adbc_prepare("SELECT 1 + ? + ?")) == 2
        assert len(cursor.adbc_execute_schema("SELECT id + 1 FROM t")) == 1
    client.update("DROP TABLE t")
    with pytest.raises(adbc.Error) as raised:
        client.connection.adbc_get_table_schema("t")
    assert raised.value.status_code == adbc.AdbcStatusCode.NOT_FOUND


def test_autocommit_can_be_switched(node: Node, client: Client) -> None:
    handle = client.connection.adbc_connection
    handle.set_autocommit(False)
    client.send("lost", {"n": [1]})
    handle.rollback()
    client.send("kept", {"n": [1]})
    handle.set_autocommit(True)
    with connect(node) as other:
        assert (other.schemas_of("lost"), other.schemas_of("kept")) == ([], ["gold"])


def test_tables_of_one_name_in_several_schemas(node: Node, client: Client) -> None:
    client.update("CREATE SCHEMA other")
    client.send("t", {"n": [1]}, temporary=True)
    client.send("t", {"n": [2]})
    for mode in ("create", "replace"):
        client.send("t", {"n": [3]}, mode, db_schema_name="other", catalog_name=node.slug)
    contents = [client.rows(f"TABLE {name}") for name in ("t", "pg_temp.t", "gold.t", "other.t")]
    assert contents == [[(1,)], [(1,)], [(2,)], [(3,)]]
    with pytest.raises(adbc.Error, match="only in catalog"):
        client.send("t", {"n": [4]}, catalog_name="elsewhere")
    with pytest.raises(adbc.Error, match="schema absent does not exist"):
        client.send("t", {"n": [4]}, db_schema_name="absent")
    client.update("SET search_path = other")
    client.send("wide", {f"c{n}": [n] for n in range(500)})
    assert client.rows("TABLE other.wide") == [tuple(range(500))]


def test_objects_are_listed_with_their_columns(node: Node, client: Client) -> None:
    schema = pa.schema([("n", pa.int32()), pa.field("note", pa.string(), nullable=False)])
    client.send("t", pa.table({"n": [None], "note": ["a"]}, schema))

    def columns(**filters: str) -> list[tuple[object, ...]]:
        objects = client.connection.adbc_get_objects(depth="columns", **filters).read_all()
        return [
            (db_schema["db_schema_name"], c["column_name"], c["ordinal_position"])
            for catalog in objects.to_pylist()
            for db_schema in catalog["catalog_db_schemas"]
            for table in db_schema["db_schema_tables"]
            for c in table["table_columns"]
        ]

    both = [("gold", "n", 1), ("gold", "note", 2)]
    assert columns(catalog_filter=node.slug, db_schema_filter="gold", table_name_filter="t") == both
    assert columns(table_name_filter="t", column_name_filter="note") == both[1:]
    assert columns(catalog_filter="elsewhere") == columns(db_schema_filter="absent") == []
    assert [field.nullable for field in client.connection.adbc_get_table_schema("t")] == [
        True,
        False,
    ]
    assert client.connection.adbc_current_catalog == node.slug
    client.connection.adbc_current_db_schema = "gold"
    assert client.connection.adbc_current_db_schema == "gold"
    with pytest.raises(adbc.Error, match="not-null"):
        client.send("t", {"n": [1]}, "append")
