"""What editors, BI tools and drivers send when they connect and browse, through the real ADBC driver and `lakewright sql`."""
import datetime
import json
import warnings

import adbc_driver_flightsql as flight_sql
import adbc_driver_flightsql.dbapi as dbapi
import adbc_driver_manager as manager
import pytest

from lake import Node

SHOP = """
pack: shop
entities:
  - name: Customer
    table: customer
    streams: [customers]
    key: {path: $.id}
    fields:
      - {name: id, type: uuid, from: $id}
      - {name: customer_no, type: string, from: $.id, description: The number on the card.}
  - name: Sale
    table: sale
    streams: [sales]
    key: {path: $.id}
    fields:
      - {name: sale_no, type: string, from: $.id}
      - {name: customer_no, type: string, from: $.customer, references: customer.customer_no}
      - {name: sold_at, type: timestamp, from: $.at}
"""
# One of each side of midnight in Berlin, both on 31 January in Greenwich.
SALES = [{"id": "s1", "customer": "c1", "at": "2026-01-31T22:30:00Z"}, {"id": "s2", "customer": "c1", "at": "2026-01-31T23:30:00Z"}]


@pytest.fixture(scope="module")
def node(tmp_path_factory):
    with Node(tmp_path_factory.mktemp("clients")) as node:
        node.token = node.tenant("acme")
        pack = node.dir / "shop"
        pack.mkdir()
        (pack / "entities.yaml").write_text(SHOP)
        node.cli("pack", "load", str(pack), "--pin", "--tenant", "acme")
        for stream, records in (("customers", [{"id": "c1"}]), ("sales", SALES)):
            add(node, stream, "first", records)
            config = json.dumps({"url": str(node.source / stream), "stream": stream})
            node.cli("connector", "create", "--tenant", "acme", "--name", stream, "--kind", "files", "--config", config)
            load(node, stream)
        yield node


def add(node, stream, name, records):
    (node.source / stream).mkdir(exist_ok=True)
    (node.source / stream / f"{name}.ndjson").write_text("".join(json.dumps(r) + "\n" for r in records))


def load(node, stream):
    assert node.settled(node.run("acme", stream), "acme")["status"] == "succeeded"


def connect(node, autocommit=True):
    header = flight_sql.DatabaseOptions.AUTHORIZATION_HEADER.value
    return dbapi.connect("grpc://" + node.addresses()["flight"], db_kwargs={header: f"Bearer {node.token}"}, autocommit=autocommit)


@pytest.fixture
def connection(node):
    with connect(node) as c:
        yield c


def rows(connection, sql):
    with connection.cursor() as cursor:
        cursor.execute(sql)
        return cursor.fetchall()


def test_what_drivers_send_when_they_connect_is_taken(connection):
    for sql in (
        "SET extra_float_digits = 3", "SET application_name = 'DBeaver 25.1 - Main <acme>'", "SET client_encoding TO 'UTF8'", "SET DateStyle TO 'ISO'",
        "SET SESSION CHARACTERISTICS AS TRANSACTION READ ONLY", "SET SESSION CHARACTERISTICS AS TRANSACTION ISOLATION LEVEL READ UNCOMMITTED",
        "SET search_path TO public, silver", "BEGIN", "SET TRANSACTION READ ONLY", "SELECT 1", "COMMIT", "START TRANSACTION READ ONLY", "ROLLBACK", "END",
    ):
        rows(connection, sql)
    told = rows(connection, "SELECT current_setting('application_name'), current_schema(), current_user, current_database()")
    assert told == [("DBeaver 25.1 - Main <acme>", "silver", "user@acme.example", "acme")]
    assert rows(connection, "SHOW search_path") == [("silver, gold, platinum, system, bronze",)]
    rows(connection, "RESET ALL")
    assert rows(connection, "SELECT current_setting('application_name'), current_schema()") == [("", "gold")]
    for sql, why in (("SET client_encoding = 'latin1'", "Strings are always UTF-8"), ("SET DateStyle = 'German'", "ISO 8601"), ("SET nonsense = 1", "unknown session option")):
        with pytest.raises(manager.Error, match=why):
            rows(connection, sql)


def test_days_follow_the_sessions_zone(node, connection):
    by_day = "SELECT sold_at::date AS day, count(*) FROM sale GROUP BY 1 ORDER BY 1"
    january, february = datetime.date(2026, 1, 31), datetime.date(2026, 2, 1)
    assert rows(connection, by_day) == [(january, 2)]
    for sql in ("SET TIME ZONE 'Europe/Berlin'", "SET TIMEZONE TO 'europe/berlin'", "SET timezone = '-01:00'"):
        rows(connection, sql)
        assert rows(connection, by_day) == [(january, 1), (february, 1)], sql
        assert rows(connection, "SELECT sale_no FROM sale WHERE sold_at >= '2026-02-01'") == [("s2",)]
        assert rows(connection, "SHOW TIME ZONE") != [("UTC",)]
    with connect(node) as other:
        assert rows(other, by_day) == [(january, 2)], "another session keeps its own"
    rows(connection, "SET TIME ZONE DEFAULT")
    assert rows(connection, by_day) == [(january, 2)]
    with pytest.raises(manager.Error, match="unknown time zone"):
        rows(connection, "SET TIME ZONE 'Mars'")


def test_a_query_that_was_asked_before_is_answered_in_the_zone_of_now(connection):
    sql = "SELECT timestamptz '2026-01-31 23:30:00Z'::date"
    assert rows(connection, sql) == rows(connection, sql) == [(datetime.date(2026, 1, 31),)]
    rows(connection, "SET TIME ZONE 'Europe/Berlin'")
    assert rows(connection, sql) == [(datetime.date(2026, 2, 1),)]


def test_a_transaction_reads_one_snapshot(node, connection):
    count = "SELECT count(*) FROM customer"
    with connect(node) as each:
        rows(connection, "BEGIN ISOLATION LEVEL REPEATABLE READ")
        rows(each, "BEGIN")
        before = rows(connection, count)
        assert rows(each, count) == before
        add(node, "customers", "second", [{"id": "c2"}, {"id": "c3"}])
        load(node, "customers")
        assert rows(connection, count) == before
        assert rows(connection, "SHOW TRANSACTION ISOLATION LEVEL") == [("repeatable read",)]
        assert rows(each, count) == [(before[0][0] + 2,)]
        rows(connection, "COMMIT")
        assert rows(connection, count) == [(before[0][0] + 2,)]


def test_a_connection_without_autocommit_is_one_without_warnings(node):
    with warnings.catch_warnings():
        warnings.simplefilter("error")
        with connect(node, autocommit=False) as c:
            count = rows(c, "SELECT count(*) FROM customer")[0][0]
            # It never commits, and sees what is new all the same.
            add(node, "customers", "third", [{"id": "c9"}])
            load(node, "customers")
            assert rows(c, "SELECT count(*) FROM customer") == [(count + 1,)]
            c.commit()
            c.rollback()
            assert rows(c, "SELECT 1") == [(1,)]


def test_a_query_has_the_time_that_its_session_gives_it(connection):
    rows(connection, "SET statement_timeout = '300ms'")
    with pytest.raises(manager.Error, match="ran longer than 0.3 s"):
        rows(connection, "SELECT count(*) FROM generate_series(1, 3000000) a, generate_series(1, 3000000) b WHERE (a.value * b.value) % 7 = 3")
    rows(connection, "RESET statement_timeout")
    assert rows(connection, "SHOW statement_timeout") == [("0",)]


def test_keys_are_told_as_constraints(connection):
    kinds = rows(connection, """SELECT table_name, constraint_type, constraint_name FROM information_schema.table_constraints
                                 WHERE table_name IN ('customer', 'sale') ORDER BY 1, 2""")
    assert kinds == [("customer", "PRIMARY KEY", "customer_pkey"), ("customer", "UNIQUE", "customer_customer_no_key"),
                     ("sale", "FOREIGN KEY", "sale_customer_no_fkey"), ("sale", "PRIMARY KEY", "sale_pkey")]
    leads = rows(connection, """SELECT k.table_name, k.column_name, u.table_name, u.column_name
                                 FROM information_schema.referential_constraints r
                                 JOIN information_schema.key_column_usage k ON k.constraint_name = r.constraint_name
                                 JOIN information_schema.key_column_usage u
                                   ON u.constraint_name = r.unique_constraint_name AND u.ordinal_position = k.position_in_unique_constraint""")
    assert leads == [("sale", "customer_no", "customer", "customer_no")]
    used = rows(connection, "SELECT table_name, column_name FROM information_schema.constraint_column_usage WHERE constraint_name LIKE '%fkey'")
    assert used == [("customer", "customer_no")]
    told = rows(connection, """SELECT conname, pg_get_constraintdef(oid) FROM pg_catalog.pg_constraint
                                WHERE conrelid = 'sale'::regclass AND contype = 'f'""")
    assert told == [("sale_customer_no_fkey", "FOREIGN KEY (customer_no) REFERENCES silver.customer(customer_no)")]
    indexed = rows(connection, """SELECT a.attname FROM pg_index i JOIN pg_attribute a ON a.attrelid = i.indrelid AND a.attnum = ANY(i.indkey)
                                   WHERE i.indrelid = 'customer'::regclass AND i.indisprimary""")
    assert indexed == [("id",)]


def test_what_packs_say_of_fields_is_their_comment(connection):
    said = rows(connection, """SELECT a.attname, d.description, col_description(a.attrelid, a.attnum) FROM pg_attribute a
                                JOIN pg_description d ON d.objoid = a.attrelid AND d.objsubid = a.attnum WHERE a.attrelid = 'customer'::regclass""")
    assert said == [("customer_no", "The number on the card.", "The number on the card.")]


def test_a_temporary_table_is_created_and_a_savepoint_needs_a_block(connection):
    rows(connection, "CREATE TEMPORARY TABLE x AS SELECT 1 AS col")
    assert rows(connection, "SELECT col FROM x") == [(1,)]
    with pytest.raises(manager.Error, match="can only be used in transaction blocks"):
        rows(connection, "ROLLBACK TO SAVEPOINT a")


def test_the_command_line_takes_the_same_statements(node):
    def sql(text):
        return json.loads(node.cli("sql", text).stdout)

    assert sql("SELECT current_user AS who")[0]["who"] == "user@acme.example"
    for text in ("SET TIME ZONE 'Europe/Berlin'", "BEGIN", "COMMIT"):
        sql(text)
    assert sql("SHOW TIME ZONE")[0]["TimeZone"] == "UTC", "each command is a session"
