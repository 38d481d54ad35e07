"""An ADBC client, and a value of each Arrow type."""

import datetime as dt
import uuid
from collections.abc import Iterator
from contextlib import contextmanager
from decimal import Decimal
from typing import Any

import adbc_driver_flightsql.dbapi as flight
import pyarrow as pa
from lake import Node

NOON = dt.datetime(2026, 3, 1, 12, 30, 15)
UNITS = {"s": 1, "ms": 10**3, "us": 10**6, "ns": 10**9}


def values(of: pa.DataType, *some: object) -> pa.Array:
    return pa.array([*some, None], of)


# A table returns these as they were sent.
EXACT: dict[str, pa.Array] = {
    "bool": values(pa.bool_(), True, False),
    **{
        f"int{bits}": values(getattr(pa, f"int{bits}")(), -(2 ** (bits - 1)), 2 ** (bits - 1) - 1)
        for bits in (8, 16, 32, 64)
    },
    **{
        f"uint{bits}": values(getattr(pa, f"uint{bits}")(), 0, 2**bits - 1)
        for bits in (8, 16, 32, 64)
    },
    "float16": values(pa.float32(), 1.5, -65504.0).cast(pa.float16()),
    "float32": values(pa.float32(), 0.1, float("-inf")),
    "float64": values(pa.float64(), 5e-324, float("inf")),
    "decimal": values(pa.decimal128(12, 2), Decimal("-9999999999.99"), Decimal("0.10")),
    "decimal_whole": values(pa.decimal128(38, 0), Decimal(10**38 - 1), Decimal(0)),
    "decimal_fraction": values(pa.decimal128(5, 5), Decimal("0.99999"), Decimal("-0.00001")),
    "string": values(pa.string(), "", " 007 é\n'\"\\ 世界"),
    "binary": values(pa.binary(), b"", b"\x00\xff"),
    "date": values(pa.date32(), dt.date.min, dt.date.max),
    **{
        f"time_{unit}": values((pa.time32 if per < 10**6 else pa.time64)(unit), 0, 86_400 * per - 1)
        for unit, per in UNITS.items()
    },
    **{
        f"timestamp_{unit}_{zone}": values(pa.timestamp(unit, zone), -1, 1_772_368_215 * per + 1)
        for unit, per in UNITS.items()
        for zone in (None, "UTC")
    },
    **{f"duration_{unit}": values(pa.duration(unit), -1, 90_061 * n) for unit, n in UNITS.items()},
    "interval": values(pa.month_day_nano_interval(), (14, -3, 1_001), (0, 0, 0)),
    "texts": values(pa.list_(pa.string()), ["a", None, "NULL"], []),
    "hashes": values(pa.list_(pa.uint64()), [2**64 - 1, None], []),
    "times": values(pa.list_(pa.timestamp("ns")), [1, None], []),
    "ragged": values(pa.list_(pa.list_(pa.int8())), [[1], [], None], [[2, 3]]),
    "vector": values(pa.list_(pa.float32(), 2), [0.5, 1.0], [0.0, None]),
    "struct": values(
        pa.struct({"Id": pa.int32(), "a b": pa.list_(pa.string())}), (1, ["x"]), (0, None)
    ),
    "structs": values(pa.list_(pa.struct({"at": pa.date32()})), [(NOON.date(),), None], []),
    "map": values(pa.map_(pa.string(), pa.int64()), [("k", 1), ("l", None)], []),
    "null": pa.nulls(3),
}
# These are other layouts of a type, and are returned in the plain one.
LAYOUTS: dict[str, tuple[pa.Array, pa.DataType]] = {
    "large_string": (values(pa.large_string(), "a", ""), pa.string()),
    "string_view": (values(pa.string_view(), "a", "x" * 20), pa.string()),
    "dictionary": (values(pa.string(), "a", "a").dictionary_encode(), pa.string()),
    "large_binary": (values(pa.large_binary(), b"\xff", b""), pa.binary()),
    "binary_view": (values(pa.binary_view(), b"\xff", b"\x00" * 20), pa.binary()),
    "fixed_size_binary": (values(pa.binary(2), b"\x00\xff", b"ab"), pa.binary()),
    "large_list": (values(pa.large_list(pa.large_string()), ["a"], []), pa.list_(pa.string())),
    "decimal64": (values(pa.decimal64(9, 1), Decimal("1.5"), Decimal(0)), pa.decimal128(9, 1)),
    "decimal256": (values(pa.decimal256(38, 4), Decimal(10**33), 0), pa.decimal128(38, 4)),
    "date64": (values(pa.date64(), NOON.date(), dt.date(1969, 12, 31)), pa.date32()),
    "berlin": (values(pa.timestamp("ms", "Europe/Berlin"), 0, 1), pa.timestamp("ms", "UTC")),
}
UUID = uuid.UUID("0e37df36-f698-11e6-8dd4-cb9ced3df976")


class Client:
    def __init__(self, connection: flight.Connection) -> None:
        self.connection = connection

    def arrow(self, sql: str, parameters: object = None) -> pa.Table:
        with self.connection.cursor() as cursor:
            cursor.execute(sql, parameters)
            return cursor.fetch_arrow_table()

    def rows(self, sql: str) -> list[tuple[Any, ...]]:
        return [tuple(row.values()) for row in self.arrow(sql).to_pylist()]

    def update(self, sql: str, parameters: pa.RecordBatch | None = None) -> int:
        with self.connection.cursor() as cursor:
            cursor.adbc_statement.set_sql_query(sql)
            if parameters is not None:
                cursor.adbc_statement.prepare()
                cursor.adbc_statement.bind(parameters)
            return int(cursor.adbc_statement.execute_update())

    def send(self, table: str, data: Any, mode: str = "create", **options: Any) -> int:
        with self.connection.cursor() as cursor:
            data = pa.table(data) if isinstance(data, dict) else data
            return int(cursor.adbc_ingest(table, data, mode, **options))

    def schemas_of(self, table: str) -> list[str]:
        """Returns the schemas in which the driver lists a table."""
        objects = self.connection.adbc_get_objects(depth="tables", table_name_filter=table)
        (catalog,) = objects.read_all().to_pylist()
        return [s["db_schema_name"] for s in catalog["catalog_db_schemas"] if s["db_schema_tables"]]


@contextmanager
def connect(node: Node, autocommit: bool = True, token: str | None = None) -> Iterator[Client]:
    with node.connect(token, autocommit=autocommit) as connection:
        yield Client(connection)
