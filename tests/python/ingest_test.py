"""Tables that programs send by ADBC are made, grow and are replaced."""

import datetime
from decimal import Decimal

import adbc_driver_manager as adbc
import pandas
import pyarrow as pa
import pyarrow.flight as flight
import pytest
from lake import Node

DAY = datetime.date(2026, 3, 5)
SORTED = "SELECT name, visits, score, day FROM people ORDER BY name, visits"


def people(*names, first=1):
    return pa.table(
        {
            "name": pa.array(names, pa.string()),
            "visits": pa.array(range(first, first + len(names)), pa.int64()),
            "score": pa.array([0.5] * len(names), pa.float64()),
            "day": pa.array([DAY] * len(names), pa.date32()),
            "nothing": pa.array([None] * len(names), pa.int32()),
        }
    )


def row(name, visits):
    return (name, visits, 0.5, DAY)


@pytest.fixture
def node(own_tenant: Node) -> Node:
    return own_tenant


def test_a_table_is_made_and_grows_and_is_replaced(node):
    with node.connect() as connection, connection.cursor() as cursor:

        def send(data, mode, table="people", **more):
            return cursor.adbc_ingest(table, data, mode=mode, **more)

        with pytest.raises(adbc.Error, match="table people does not exist"):
            send(people("Ann"), "append")
        # Texts stay texts, whatever they look like.
        assert send(people("0017", "Ann"), "create") == 2
        assert node.sql(SORTED) == [row("0017", 1), row("Ann", 2)]
        with pytest.raises(adbc.Error, match="table people already exists"):
            send(people("Bob"), "create")
        assert send(people("Ann", first=2), "append") == 1
        assert node.sql(SORTED) == [row("0017", 1), row("Ann", 2), row("Ann", 2)]
        kinds = "SELECT arrow_typeof(nothing), arrow_typeof(visits) FROM people LIMIT 1"
        assert node.sql(kinds) == [("Int64", "Int64")]
        with pytest.raises(adbc.Error, match="column day cannot store values of type"):
            send(pa.table({"name": ["Ann"], "day": ["soon"]}), "append")
        assert len(node.sql(SORTED)) == 3
        # Most of it goes.
        assert send(people(*map(str, range(200))), "append") == 200
        assert send(people("Zoe", first=9), "replace") == 1
        assert node.sql(SORTED) == [row("Zoe", 9)]
        assert send(people("Yan"), "create_append") == 1
        with pytest.raises(adbc.Error, match="use my_table instead"):
            send(people("Ann"), "create", "My table")
        with pytest.raises(adbc.Error, match="schema bronze is read-only"):
            send(people("Ann"), "create", "other", db_schema_name="bronze")
        assert node.sql("SELECT count(*) FROM bronze.files_people") != [(0,)]


def test_pandas_writes_tables(node):
    frame = pandas.DataFrame({"City": ["Bonn", "Rome"], "Rain, mm": [1.25, None]})
    with node.connect() as connection:
        assert frame.to_sql("weather", connection, index=False) == 2
        assert frame.to_sql("weather", connection, index=False, if_exists="append") == 2
    assert node.sql("SELECT count(*), sum(rain_mm) FROM weather") == [(4, 2.5)]


def test_a_float_keeps_all_its_digits_or_is_refused(node):
    with node.connect() as connection, connection.cursor() as cursor:

        def send(table, *numbers, kind="float64"):
            cursor.adbc_ingest(table, pa.table({"x": pa.array(numbers, kind)}), "create_append")

        def kept(table):
            return [x for (x,) in node.sql(f"SELECT x FROM {table} ORDER BY x")]

        numbers = [-1 / 30_000, 5e-324, 1e-30, 0.1 + 0.2, 1 / 3, 1e40, 1.7976931348623157e308]
        send("floats", *numbers, float("nan"))
        send("floats", -0.1, kind="float32")
        with pytest.raises(adbc.Error, match="x contains inf"):
            send("floats", 2.5, float("inf"))
        assert kept("floats") == [-0.1, *numbers, None]
        send("zero", -0.0)
        assert node.sql("SELECT x = 0, -x = 0, 0 - x = 0 FROM zero") == [(True, True, True)]

        # pandas makes floats of whole numbers as soon as one is missing.
        send("exact", 1, kind="int64")
        send("exact", 2.0, float("nan"))
        assert node.sql("SELECT DISTINCT arrow_typeof(x) FROM exact") == [("Int64",)]
        send("exact", 1 / 3)
        for number in (1e-30, 1e25):
            with pytest.raises(adbc.Error, match="need more than 38 digits"):
                send("exact", 2.5, number)
        assert kept("exact") == [Decimal("0.3333333333333333"), 1, 2, None]


def test_numbers_of_another_type_join_a_table_that_was_loaded(node, tmp_path):
    (tmp_path / "sales.csv").write_text("id,paid\n1,12.50\n2,3.10\n")
    node.cli("load", str(tmp_path / "sales.csv"))
    with node.connect() as connection, connection.cursor() as cursor:
        cursor.adbc_ingest("sales", pa.table({"id": [2.0, 3.0], "paid": [4, 10**17]}), "append")
    rows = [(1, Decimal("12.5")), (2, 4), (3, 10**17)]
    assert node.sql("SELECT id, paid FROM sales ORDER BY id") == rows


def test_pandas_replaces_a_table_in_one_step(node):
    cities = "SELECT city FROM weather ORDER BY 1"
    with node.connect() as connection, connection.cursor() as cursor:
        for names in (["Bonn", "Rome"], ["Oslo"], ["Lima", "Oslo"]):
            frame = pandas.DataFrame({"city": names})
            frame.to_sql("weather", connection, index=False, if_exists="replace")
            assert node.sql(cities) == [(name,) for name in names]
        # A table does not go without a successor.
        cursor.execute("DROP TABLE silver.weather")
        connection.rollback()
        with pytest.raises(adbc.Error, match="table weather already exists"):
            cursor.adbc_ingest("weather", pa.table({"city": ["Bern"]}), mode="create")
        cursor.execute("DROP TABLE weather")
        with pytest.raises(adbc.Error, match="weather was not dropped"):
            cursor.execute("ROLLBACK")
        cursor.adbc_ingest("weather", pa.table({"city": ["Bern"]}), mode="create_append")
        assert len(node.sql(cities)) == 3
        # A write that fails leaves the table dropped.
        cursor.execute("DROP TABLE weather")
        with pytest.raises(adbc.Error, match="roll back first"):
            cursor.adbc_ingest("weather", pa.table({"city": ["Bern"]}), mode="append")
        cursor.adbc_ingest("weather", pa.table({"city": ["Lima", "Oslo"]}), mode="create_append")
        cursor.execute("DROP TABLE weather")
        with pytest.raises(adbc.Error, match="weather was not dropped"):
            connection.commit()
    with node.connect() as connection, connection.cursor() as cursor:
        connection.adbc_connection.set_autocommit(True)
        with pytest.raises(adbc.Error, match="without autocommit"):
            cursor.execute("DROP TABLE weather")
    assert node.sql(cities) == [("Lima",), ("Oslo",)]


def test_plain_flight_puts_rows_at_a_path(node):
    client = flight.connect("grpc://" + node.addresses()["flight"])

    def put(data, *path, token=node.token):
        options = flight.FlightCallOptions(headers=[(b"authorization", f"Bearer {token}".encode())])
        writer, _ = client.do_put(flight.FlightDescriptor.for_path(*path), data.schema, options)
        writer.write_table(data)
        writer.close()

    put(people("Ann"), "people")
    put(people("Bob", first=2), node.slug, "silver", "people")
    # The call has returned, so the rows are committed.
    node.kill()
    node.start()
    assert node.sql(SORTED) == [row("Ann", 1), row("Bob", 2)]
    client = flight.connect("grpc://" + node.addresses()["flight"])
    with pytest.raises(pa.ArrowInvalid, match="schema bronze is read-only"):
        put(people("Eve"), "bronze", "people")
    with pytest.raises(flight.FlightUnauthenticatedError):
        put(people("Eve"), "people", token="lw_nothing")


def test_who_may_only_read_sends_nothing(node):
    with node.connect() as connection, connection.cursor() as cursor:
        cursor.adbc_ingest("people", people("Ann"), mode="create")
    who, of = "analyst@example.com", ("--tenant", node.slug)
    node.token = None
    node.cli("user", "create", *of, "--email", who, "--role", "analyst")
    node.token = node.json("token", "create", *of, "--user", who)["secret"]
    with node.connect() as connection, connection.cursor() as cursor:
        with pytest.raises(adbc.Error, match="may not|not allowed|role"):
            cursor.adbc_ingest("people", people("Ann"), mode="append")
        with pytest.raises(adbc.Error, match="read-only"):
            cursor.execute("DROP TABLE people")
