"""Bulk ingestion into SQL tables, the choice between them and Silver, and their keys."""

import datetime as dt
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


def test_the_target_selects_the_kind_of_table(node: Node, client: Client) -> None:
    rows = {"Id": [1]}
    with connect(node, target=None) as plain:
        plain.update("CREATE SCHEMA sales")
        plain.send("a", rows)
        plain.send("b", rows, db_schema_name="sales")
        plain.send("c", rows, temporary=True)
        client.send("d", rows)
        client.send("e", rows, db_schema_name="silver")
        for table in "cd":
            plain.send(table, rows, "append")
        plain.send("d", rows, "replace")
        schemas = [plain.schemas_of(table) for table in "abcde"]
        assert schemas == [["silver"], ["sales"], ["pg_temp"], ["gold"], ["silver"]]
        assert plain.rows('SELECT "Id" FROM c UNION ALL TABLE d') == [(1,)] * 3
        assert client.schemas_of("c") == []
        with pytest.raises(adbc.Error, match="a is a Silver table"):
            client.send("a", rows, "create_append")
        # A model can have the name of its source, which released programs continue to load.
        client.update("CREATE TABLE a AS SELECT id FROM silver.a")
        plain.send("a", rows, "append")
        counts = "SELECT (SELECT count(*) FROM silver.a), count(*) AS own FROM gold.a"
        assert plain.rows(counts) == [(2, 1)]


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
    with connect(node, target=None, autocommit=False) as plain:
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
    def alerts() -> list[str]:
        return [a["message"] for a in node.json("quality", "alerts") if a["subject"] == "shop"]

    def notices() -> str:
        with plain.connection.cursor() as cursor:
            # A partition is the query's FlightInfo, with its passport.
            (info,), _ = cursor.adbc_execute_partitions("SELECT count(*) FROM shop")
            cursor.adbc_read_partition(info)
            cursor.fetchall()
            return str(info)

    with connect(node, target=None) as plain:
        plain.send("shop", {"n": pa.array([9], pa.int32()), "city": ["Bonn"]})
        assert "n is int64 instead of Int32" in notices()
        assert ("converted" in notices(), alerts()) == (False, [])
        plain.send(
            "shop", {"n": ["10"], "shopId": [1], "digest": [b"\xff"], "at": [NOON]}, "append"
        )
        (alert,) = alerts()
        assert alert in notices()
        for part in ("n changed from int64 to string", "named shop_id", "digest is", "at had no"):
            assert part in alert
        plain.send("shop", {"n": [9, 10]}, "replace")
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
