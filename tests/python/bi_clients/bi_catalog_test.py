"""The catalog as real clients see it, compared with PostgreSQL, and Flight SQL parameters."""

from collections.abc import Iterator
from datetime import UTC, datetime
from pathlib import Path

import psycopg
import pyarrow as pa
import pytest
import sqlalchemy
from bi_drivers import ODBC_CALLS, engine, odbc, output, pg_dump, pgbouncer, psql, url
from bi_shop import SALES, Shop, open_shop, result, statements
from flightwire import Raw, command, read
from lake import ROOT
from psycopg.types import TypeInfo
from pyarrow import flight

SYNTAX = statements("syntax", "pgadmin")
HERE = Path(__file__).parent


@pytest.fixture(scope="module")
def shop(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Shop]:
    with open_shop(tmp_path_factory.mktemp("shop")) as shop:
        yield shop


@pytest.mark.parametrize("line", [r"\d sale", r"\dt sale", r"\dn silver"])
def test_psql(shop: Shop, line: str) -> None:
    assert psql(shop.lake, line) == psql(shop.postgres, line)


@pytest.mark.parametrize("name", SYNTAX)
def test_syntax(shop: Shop, name: str) -> None:
    shop.compare(SYNTAX[name])


def test_sqlalchemy_reflects_and_joins_tables(shop: Shop) -> None:
    database, metadata = engine(shop.lake), sqlalchemy.MetaData()
    metadata.reflect(database, only=["sale", "customer"])
    sale, customer = metadata.tables["sale"], metadata.tables["customer"]
    with database.connect() as connection:
        rows = connection.execute(sale.join(customer).select().where(sale.c.line == 2)).all()
    assert [row[:3] for row in rows] == [SALES[1][:3]]
    assert sale.primary_key.columns.keys() == ["sale_no", "line"]


@pytest.mark.parametrize("library", ["asyncpg", "duckdb", "ibis"])
def test_library_reads_a_table(shop: Shop, library: str) -> None:
    command = ROOT / ".venv-drivers/bin/python", HERE / "read_sales.py", library
    actual, expected = output(*command, url(shop.lake), url(shop.postgres)).splitlines()
    assert actual == expected
    assert "1200.00" in actual


def test_node_postgres(shop: Shop) -> None:
    urls = url(shop.lake), url(shop.postgres)
    modules = str(ROOT / ".node-postgres/node_modules")
    actual, expected = output("node", HERE / "read_sales.js", *urls, NODE_PATH=modules).splitlines()
    assert actual == expected
    assert '"flag":0,"doc":{"n":2}' in actual


def test_pg_dump(shop: Shop) -> None:
    tables = "--table=sale", "--table=silver.customer"
    assert pg_dump(shop.lake, *tables) == pg_dump(shop.postgres, "--no-privileges", *tables)


def test_pgbouncer_restores_the_settings_of_each_client(shop: Shop) -> None:
    query = "SELECT max(sold_at)::text, pg_backend_pid() FROM sale"
    with (
        pgbouncer(shop.lake) as pooled,
        psycopg.connect(**pooled, autocommit=True) as east,
        psycopg.connect(**pooled, autocommit=True) as west,
    ):
        east.execute("SET TIME ZONE 5.5")
        west.execute("SET TIME ZONE 'America/Lima'")
        times, pids = zip(*(c.execute(query).fetchall()[0] for c in (east, west)), strict=True)
    assert times == ("2026-05-04 05:29:59.5+05:30", "2026-05-03 18:59:59.5-05")
    assert pids[0] == pids[1]


@pytest.mark.parametrize(
    "query",
    [
        # Debian adds a setting of its own.
        "SELECT name, vartype, unit FROM pg_settings WHERE name <> 'extension_destdir'",
        """SELECT nspname, relname, relkind, attname FROM pg_attribute
           JOIN pg_class c ON c.oid = attrelid JOIN pg_namespace n ON n.oid = relnamespace
           WHERE attnum > 0 AND relkind IN ('r', 'v')""",
    ],
    ids=["settings", "relations"],
)
def test_catalog_has_all_of_postgresql(shop: Shop, query: str) -> None:
    expected = set(result(shop.postgres, query)[1])
    assert len(expected) > 300
    assert expected - set(result(shop.lake, query)[1]) == set()


def test_results_name_their_origins(shop: Shop) -> None:
    query = """SELECT s.due AS d, s.line + 1, t."Lines", c.email FROM sale s, totals t,
               (SELECT email FROM customer GROUP BY 1) c ORDER BY 2 LIMIT 1"""
    name = """SELECT attrelid::regclass::text, attname FROM pg_attribute
              WHERE attrelid = %s AND attnum = %s"""
    with psycopg.connect(**shop.lake) as c:
        fields = c.execute(query).pgresult
        origins = [
            c.execute(name, [fields.ftable(n), fields.ftablecol(n)]).fetchone() for n in range(4)
        ]
    assert origins == [("sale", "due"), None, ("totals", "Lines"), ("customer", "email")]


def test_odbc_lists_key_columns(shop: Shop) -> None:
    rows = ODBC_CALLS["primary keys"](odbc(shop.lake).cursor())
    assert [row.column_name for row in rows] == ["sale_no", "line"]


def test_psycopg_looks_up_types(shop: Shop) -> None:
    with psycopg.connect(**shop.lake) as connection:
        type_info = TypeInfo.fetch(connection, "bigint")
        assert type_info is not None
        assert (type_info.oid, type_info.array_oid) == (20, 1016)
        assert TypeInfo.fetch(connection, "hstore") is None


def test_only_the_postgresql_listener_reports_a_postgresql_version(shop: Shop) -> None:
    query = "SELECT version(), current_setting('server_version')"
    [(own, number)] = shop.node.sql(query)
    assert own == f"Lakewright {number}"
    assert result(shop.lake, query)[1] == [(f"PostgreSQL 15.0 ({own})", "15.0")]


def test_statistics_describe_only_the_tenants_tables(shop: Shop) -> None:
    token, file = shop.node.tenant("globex"), shop.node.dir / "visit.csv"
    file.write_text("id,floor\n" + "".join(f"{n},{n % 4 or ''}\n" for n in range(2_000)))
    shop.node.cli("load", str(file), token=token)
    query = (
        "SELECT attname, null_frac, n_distinct FROM pg_stats WHERE tablename = 'visit' ORDER BY 1"
    )
    expected = [("floor", 0.25, 3), ("id", 0, pytest.approx(-1, abs=0.1))]
    assert result(shop.node.postgres(token), query)[1] == expected
    assert result(shop.lake, query)[1] == []


def test_flight_binds_unions_to_the_original_handle(shop: Shop) -> None:
    raw = Raw(shop.node.addresses()["flight"], shop.node.token)
    handle = raw.prepare("SELECT line FROM sale WHERE sale_no = ?")
    for sale, count in (("s1", 2), ("s2", 1)):
        choices = [pa.array([], pa.int64()), pa.array([sale])]
        value = pa.UnionArray.from_dense(
            pa.array([1], pa.int8()), pa.array([0], pa.int32()), choices
        )
        raw.bind(handle, pa.record_batch([value], ["p"]))
        assert len(raw.table("CommandPreparedStatementQuery", f1=handle)) == count
    with pytest.raises(pa.ArrowInvalid, match="0 values were given"):
        raw.table("CommandPreparedStatementQuery", f1=handle)


@pytest.mark.parametrize(
    ("agent", "unit"), [("JDBC Flight SQL Driver 19.0.0", "ms"), ("grpc-java-netty/1.73.0", "us")]
)
def test_flight_declares_milliseconds_to_java(shop: Shop, agent: str, unit: str) -> None:
    address = shop.node.addresses()["flight"]
    raw = Raw(address, shop.node.token)
    raw.client = flight.FlightClient(
        f"grpc://{address}", generic_options=[("grpc.primary_user_agent", agent)]
    )
    request = command(
        "ActionCreatePreparedStatementRequest", f1="SELECT line FROM sale WHERE sold_at = ?"
    )
    prepared = read(read(raw.action("CreatePreparedStatement", request)[0])[2][0])
    schema = pa.ipc.read_schema(pa.py_buffer(prepared[3][0]))
    assert schema.types[0].unit == unit
    instant = pa.array([datetime(2026, 1, 31, 22, 30, tzinfo=UTC)], schema.types[0])
    handle = raw.bind(prepared[1][0], pa.record_batch([instant], schema=schema))
    if unit == "us":
        milliseconds = pa.array([1_769_898_600_000], schema.types[0])
        with pytest.raises(pa.ArrowInvalid, match="1970"):
            raw.bind(prepared[1][0], pa.record_batch([milliseconds], schema=schema))
    # The sale one microsecond later must not match.
    assert raw.table("CommandPreparedStatementQuery", f1=handle)["line"].to_pylist() == [1]
    # In the wrong unit: a whole minute of 1970, a day of 1985 and the end of 9999.
    for count in (1_769_040_000_000, 473_385_600_000, 253_402_214_400_000, 0):
        handle = raw.bind(prepared[1][0], pa.record_batch([[count]], schema=schema))
        info = raw.info("CommandPreparedStatementQuery", f1=handle)
        assert (b"near 1970" in info.app_metadata) == (unit == "us" and count != 0)
        assert len(raw.fetch(info)) == 0
