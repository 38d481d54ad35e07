"""Bulk ingestion into SQL tables, the choice between them and Silver, and their keys."""

import datetime as dt
import math
from collections.abc import Iterator
from decimal import Decimal

import adbc_driver_manager as adbc
import pandas
import pyarrow as pa
import pytest
from flightwire import Raw
from lake import Node

from .client import EXACT, LAYOUTS, NOON, UUID, Client, connect, values


def test_names_types_and_values_return_as_they_were_sent(client: Client) -> None:
    names = {name: values(pa.int64(), 1, 2) for name in ("customerId", 'a "b".c', "_extra")}
    sent = pa.table({"n": [1, 2, 3], **names, **EXACT, **{k: v[0] for k, v in LAYOUTS.items()}})
    assert client.send("My table", sent) == 3
    stored = client.arrow('SELECT * FROM "My table" ORDER BY n')
    assert stored.column_names == sent.column_names
    for name in sent.column_names:
        expected = sent[name].cast(LAYOUTS[name][1]) if name in LAYOUTS else sent[name]
        assert stored[name].equals(expected), name


def test_nan_and_nanoseconds_survive_ingestion_and_later_statements(client: Client) -> None:
    extremes = pa.array([-(2**63), 2**63 - 1], pa.timestamp("ns"))
    clocks = pa.array([1, 2], pa.time64("ns"))
    client.send("t", {"x": [float("nan"), -0.0], "at": extremes, "clock": clocks})
    assert client.update("INSERT INTO t SELECT * FROM t") == 2
    client.update("CREATE TABLE u AS SELECT * FROM t WHERE false")
    client.update("INSERT INTO u SELECT DISTINCT * FROM t")
    stored = client.arrow("SELECT * FROM u ORDER BY clock")
    assert stored["at"].equals(pa.chunked_array([extremes]))
    assert stored["clock"].equals(pa.chunked_array([clocks]))
    assert math.isnan(stored["x"][0].as_py())
    spans = pa.table({"span": pa.array([1_001], pa.duration("ns"))})
    client.send("spans", spans)
    client.update("UPDATE spans SET span = span")
    assert client.arrow("TABLE spans")["span"].equals(spans["span"])


def test_only_the_schema_silver_selects_silver(node: Node, client: Client) -> None:
    rows = {"Id": [1]}
    client.update("CREATE SCHEMA sales")
    client.send("a", rows)
    client.send("b", rows, db_schema_name="sales")
    client.send("c", rows, temporary=True)
    client.send("d", rows, db_schema_name="silver")
    schemas = [client.schemas_of(table) for table in "abcd"]
    assert schemas == [["gold"], ["sales"], ["pg_temp"], ["silver"]]
    for table in "ac":
        client.send(table, rows, "append")
    assert client.rows('SELECT "Id" FROM a UNION ALL TABLE c') == [(1,)] * 4
    with connect(node) as other:
        assert other.schemas_of("c") == []
    for mode in ("create", "append", "create_append", "replace"):
        with pytest.raises(adbc.Error, match="d is a Silver table; name the schema silver"):
            client.send("d", rows, mode)
    with pytest.raises((adbc.Error, pandas.errors.DatabaseError), match="(?i)drop"):
        pandas.DataFrame(rows).to_sql("d", client.connection, if_exists="replace")
    # A model can have the name of its source.
    client.update("CREATE TABLE gold.d AS SELECT id FROM silver.d")
    client.send("d", {"id": [2]}, "append")
    counts = "SELECT (SELECT count(*) FROM silver.d), count(*) AS model FROM gold.d"
    assert client.rows(counts) == [(1, 2)]


@pytest.mark.parametrize("temporary", [False, True])
def test_a_rollback_undoes_each_mode(node: Node, temporary: bool) -> None:
    with connect(node, autocommit=False) as writer:
        writer.send("stock", {"n": [1, 2]}, temporary=temporary)
        writer.connection.commit()
        for mode, total in ("append", 12), ("create_append", 12), ("replace", 9):
            writer.send("stock", {"n": [9]}, mode, temporary=temporary)
            assert writer.rows("SELECT sum(n) FROM stock") == [(total,)]
            writer.connection.rollback()
            assert writer.rows("SELECT sum(n) FROM stock") == [(3,)]
        writer.send("draft", {"n": [1]}, temporary=temporary)
        writer.connection.rollback()
        assert writer.schemas_of("draft") == []


def test_silver_is_refused_in_a_transaction(node: Node, client: Client) -> None:
    with connect(node, autocommit=False) as writer:
        with pytest.raises(adbc.Error, match="connect with autocommit"):
            writer.send("t", {"n": [1]}, db_schema_name="silver")
        with pytest.raises(adbc.Error, match="transaction is aborted"):
            writer.send("t", {"n": [1]})
        writer.connection.rollback()
    client.update("BEGIN")
    with pytest.raises(adbc.Error, match="inside a transaction"):
        client.send("t", {"n": [1]}, db_schema_name="silver")
    client.update("ROLLBACK")
    assert client.schemas_of("t") == []


def test_a_transaction_holds_its_ingestions(node: Node, client: Client) -> None:
    client.send("prices", {"n": ["9", "10"]})
    client.update("CREATE VIEW top AS SELECT max(n) AS n FROM prices")
    with connect(node, autocommit=False) as writer:
        for end, expected in (("rollback", "9"), ("commit", 11)):
            writer.send("prices", {"n": [9, 10]}, "replace")
            writer.send("prices", {"n": [11]}, "append")
            assert writer.rows("SELECT count(*) FROM prices") == [(3,)]
            assert client.rows("TABLE top") == [("9",)]
            getattr(writer.connection, end)()
            assert client.rows("TABLE top") == [(expected,)]
    with pytest.raises(adbc.Error, match="view top"):
        client.send("prices", {"other": [1]}, "replace")
    with connect(node, autocommit=False) as plain:
        client.update("DROP VIEW top")
        frame = pandas.DataFrame({"Net price": [1.5]})
        frame.to_sql("prices", plain.connection, index=False, if_exists="replace")
    assert client.arrow("TABLE gold.prices").to_pydict() == {"Net price": [1.5]}


def test_an_append_keeps_every_value_or_names_the_column(client: Client) -> None:
    client.update(
        "CREATE TABLE sale (id serial PRIMARY KEY, qty int CHECK (qty > 0), net numeric(8, 2),"
        " day date, at timestamptz, tag uuid, note varchar(3) DEFAULT 'new')"
    )
    client.update("SET TIME ZONE 'America/New_York'")
    nanos = pa.timestamp("ns")
    good = {
        "tag": pa.array([UUID.bytes], pa.uuid()),
        "qty": [2.0],
        "net": [19.99],
        "day": pa.array([dt.datetime(2026, 3, 1)], nanos),
        "at": pa.array([NOON], nanos),
    }
    assert client.send("sale", good, "append") == 1
    for column, value, message in [
        ("qty", [2.5], "column qty"),
        ("qty", [2**31], "column qty"),
        ("qty", [0], "CHECK"),
        ("id", [1], "UNIQUE"),
        ("net", [1e6], "column net"),
        ("day", [NOON], "column day"),
        ("at", pa.array([1], nanos), "column at"),
        ("tag", ["none"], "column tag"),
        ("note", [1], "column note"),
        ("note", ["long"], "too long"),
        ("Qty", [1], "column Qty of sale does not exist"),
    ]:
        with pytest.raises(adbc.Error, match=message):
            client.send("sale", {column: value}, "append")
    with pytest.raises(adbc.Error) as raised:
        client.send("sale", {"other": [1]}, "create_append")
    assert raised.value.status_code == adbc.AdbcStatusCode.ALREADY_EXISTS
    at = NOON.replace(tzinfo=dt.UTC) + dt.timedelta(hours=5)
    assert client.rows("TABLE sale") == [
        (1, 2, Decimal("19.99"), NOON.date(), at, str(UUID), "new")
    ]


def test_a_failed_ingestion_leaves_nothing(client: Client) -> None:
    period = pa.array(pandas.Series(pandas.period_range("2026-01", periods=1, freq="M")))
    for column in [
        period,
        pa.UnionArray.from_sparse(pa.array([0], pa.int8()), [pa.array([1])]),
        pa.array([Decimal(100)], pa.decimal128(2, -2)),
        pa.array([Decimal(100)], pa.decimal256(39, 0)),
        pa.array([Decimal("123456.78")]).view(pa.decimal128(4, 2)),
        pa.array([{"span": (1, 0, 0)}], pa.struct({"span": pa.month_day_nano_interval()})),
    ]:
        with pytest.raises(adbc.Error, match="column odd"):
            client.send("t", {"odd": column})
    batch = pa.record_batch({"n": range(100_000)})

    def interrupted() -> Iterator[pa.RecordBatch]:
        yield from [batch] * 5
        raise OSError("the source has failed")

    with pytest.raises((adbc.Error, OSError), match="the source has failed"):
        client.send("t", pa.RecordBatchReader.from_batches(batch.schema, interrupted()))
    with pytest.raises(adbc.Error, match="does not exist"):
        client.send("t", batch, "append")
    assert client.send("t", batch.slice(0, 0)) == 0
    with pytest.raises(adbc.Error, match="already exists"):
        client.send("t", batch)
    assert client.rows("SELECT count(*) FROM t") == [(0,)]


def test_silver_reports_its_conversions(node: Node) -> None:
    def notices() -> str:
        with plain.connection.cursor() as cursor:
            # A partition is the query's FlightInfo, with its passport.
            (info,), _ = cursor.adbc_execute_partitions("SELECT count(*) FROM shop")
            cursor.adbc_read_partition(info)
            cursor.fetchall()
            return str(info)

    def send(columns: dict[str, object], mode: str) -> None:
        plain.send("shop", columns, mode, db_schema_name="silver")

    with connect(node) as plain:
        send({"n": pa.array([9], pa.int32()), "city": ["Bonn"]}, "create")
        assert "n is int64 instead of Int32" in notices()
        assert "converted" not in notices()
        send({"n": ["10"], "shopId": [1]}, "append")
        notice = notices()
        assert "n changed from int64 to string" in notice and "named shop_id" in notice
        send({"n": [9, 10]}, "replace")
        assert plain.rows("SELECT max(n), max(city) FROM shop") == [(10, None)]


def test_metadata_lists_keys_and_required_columns(node: Node, client: Client) -> None:
    client.update("CREATE SCHEMA crm")
    client.update("CREATE TABLE crm.site (a int, b int, c int NOT NULL, d int, PRIMARY KEY (b, a))")
    client.update(
        "CREATE TABLE visit (x int, y int,"
        " CONSTRAINT place FOREIGN KEY (y, x) REFERENCES crm.site ON DELETE CASCADE)"
    )
    raw = Raw(node.addresses()["flight"], node.token)

    def listed(command: str, **fields: str) -> list[tuple[object, ...]]:
        return [tuple(row.values()) for row in raw.table(command, **fields).to_pylist()]

    site, visit = (node.slug, "crm", "site"), (node.slug, "gold", "visit")
    primary = [(*site, "b", "site_pkey", 1), (*site, "a", "site_pkey", 2)]
    assert listed("CommandGetPrimaryKeys", f3="site") == primary
    assert listed("CommandGetPrimaryKeys", f2="gold", f3="site") == []
    foreign = [
        (*site, "b", *visit, "y", 1, "place", "site_pkey", 3, 0),
        (*site, "a", *visit, "x", 2, "place", "site_pkey", 3, 0),
    ]
    assert listed("CommandGetImportedKeys", f3="visit") == foreign
    assert listed("CommandGetExportedKeys", f2="crm", f3="site") == foreign
    assert listed("CommandGetCrossReference", f3="site", f6="visit") == foreign
    assert listed("CommandGetCrossReference", f3="visit", f6="site") == []
    columns = client.connection.adbc_get_table_schema("site", db_schema_filter="crm")
    assert [field.nullable for field in columns] == [False, False, False, True]


def test_a_coarse_timestamp_takes_the_fraction_of_an_interval(client: Client) -> None:
    client.send("coarse", {"at": pa.array([NOON], pa.timestamp("s"))})
    client.update("CREATE TABLE moved AS SELECT at + interval '0.5 s' AS at FROM coarse")
    assert client.rows("TABLE moved") == [(NOON.replace(microsecond=500_000),)]
    whole = client.arrow("SELECT at + interval '1 day' AS a, at - '1 s'::interval AS b FROM coarse")
    assert whole.schema.types == [pa.timestamp("s")] * 2


def test_a_transaction_replaces_a_table_that_it_has_created(node: Node) -> None:
    with connect(node, autocommit=False) as client:
        for n, mode in enumerate(["create", "replace", "replace"]):
            client.send("draft", {"n": [n]}, mode)
            assert client.rows("SELECT n FROM draft") == [(n,)]
        client.connection.commit()
    assert node.sql("SELECT n FROM draft") == [(2,)]
