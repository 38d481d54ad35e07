"""Flight SQL changes tables, with parameters and in transactions."""

import datetime
import decimal

import adbc_driver_flightsql.dbapi as flight
import psycopg
import pyarrow as pa
import pytest
from dbt_projects.project import Tenant
from flightwire import command
from lake import Node
from pyarrow.flight import FlightDescriptor, Ticket

from listeners.clients import COMMIT, RELEASE, ROLLBACK, Calls, connect, rows


def test_rows_of_parameters_succeed_or_fail_together(node: Node, tenant: Tenant) -> None:
    with connect(node, tenant.token) as connection, connection.cursor() as cursor:
        cursor.execute("CREATE TABLE quota (region text PRIMARY KEY, seats bigint)")
        cursor.executemany("INSERT INTO quota VALUES (?, ?)", [("it's ?", -1), ("south", None)])
        assert cursor.rowcount == 2
        with pytest.raises(flight.Error, match="violates UNIQUE"):
            cursor.executemany("INSERT INTO quota SELECT ?, 1", [("east",), ("south",)])
        cursor.execute("UPDATE quota SET seats = seats-? WHERE region = ?", (-5, "it's ?"))
        assert cursor.rowcount == 1
        with pytest.raises(flight.Error, match="has 1 parameters, but 0 values"):
            cursor.execute("DELETE FROM quota WHERE region = ?")
    assert tenant.sql("SELECT * FROM quota ORDER BY 1") == [("it's ?", 4), ("south", None)]


def test_a_query_is_planned_with_its_values(node: Node, tenant: Tenant) -> None:
    recent = "SELECT now() - INTERVAL '3 days' > now() - ?"
    with connect(node, tenant.token) as connection:
        days = pa.record_batch({"p": [datetime.timedelta(days=n) for n in (7, 1)]})
        assert rows(connection, recent, days) == [(True,), (False,)]
        assert rows(connection, recent, days[:1]) == [(True,)]
        assert rows(connection, "SELECT unnest(?)", ([3, 4],)) == [(3,), (4,)]
        later = "SELECT d + ? FROM (VALUES (DATE '2026-02-27')) AS v (d)"
        assert rows(connection, later, (2,)) == [(datetime.date(2026, 3, 1),)]


def test_a_write_runs_once(node: Node, tenant: Tenant) -> None:
    calls, insert = Calls(node, tenant.token), "INSERT INTO once VALUES (1) RETURNING n + 1 AS m"
    calls.update("CREATE TEMP TABLE once (n bigint)")
    handle = calls.prepare(insert)
    descriptor = FlightDescriptor.for_command(command("CommandPreparedStatementQuery", f1=handle))
    assert calls.client.get_schema(descriptor, calls.options).schema.names == ["m"]
    with pytest.raises(pa.ArrowInvalid, match="not with DoGet"):
        calls.client.do_get(Ticket(descriptor.command), calls.options).read_all()
    info = calls.client.get_flight_info(descriptor, calls.options)
    assert calls.fetch(info).to_pylist() == calls.fetch(info).to_pylist() == [{"m": 2}]
    assert calls.query("SELECT n FROM once") == [1]


def test_transactions_and_savepoints_have_ids(node: Node, tenant: Tenant) -> None:
    calls, ids = Calls(node, tenant.token), "SELECT id FROM log ORDER BY 1"
    calls.update("CREATE TABLE log (id int PRIMARY KEY)")
    kept, lost = calls.begin(), calls.begin()
    assert calls.update("INSERT INTO log VALUES (1), (2)", kept) == 2
    assert calls.update("INSERT INTO log VALUES (3)", lost) == 1
    savepoint = calls.act("BeginSavepoint", f1=kept, f2="a")[1][0]
    with pytest.raises(pa.ArrowException, match="violates UNIQUE"):
        calls.update("INSERT INTO log VALUES (2)", kept)
    with pytest.raises(pa.ArrowException, match="transaction is aborted"):
        calls.query(ids, kept)
    calls.act("EndSavepoint", f1=savepoint, f2=ROLLBACK)
    calls.act("EndSavepoint", f1=savepoint, f2=RELEASE)
    assert [calls.query(ids, transaction) for transaction in (kept, lost, None)] == [
        [1, 2],
        [3],
        [],
    ]
    calls.end(kept, COMMIT)
    calls.end(lost, ROLLBACK)
    with pytest.raises(pa.ArrowException, match="not open on this node"):
        calls.update("INSERT INTO log VALUES (4)", kept)
    assert calls.query(ids) == [1, 2]


def test_a_driver_keeps_its_statements_between_transactions(node: Node, tenant: Tenant) -> None:
    with connect(node, tenant.token, autocommit=False) as connection, connection.cursor() as cursor:
        cursor.execute("CREATE TABLE paid (amount numeric(8, 2))")
        for amount, end in (1, connection.commit), (2, connection.rollback), (3, connection.commit):
            cursor.execute("INSERT INTO paid VALUES (?)", (decimal.Decimal(amount),))
            end()
    assert tenant.sql("SELECT sum(amount) FROM paid") == [(4,)]


@pytest.mark.parametrize("sql", ["TABLE nowhere", "SELECT 1 / 0", "SELEC 1", "SET nonsense = 1"])
def test_any_error_aborts_a_transaction(node: Node, tenant: Tenant, sql: str) -> None:
    with connect(node, tenant.token, autocommit=False) as connection:
        with pytest.raises((flight.Error, pa.ArrowException)):
            rows(connection, sql)
        with pytest.raises(flight.Error, match="transaction is aborted"):
            rows(connection, "SELECT 1")
        connection.rollback()
        assert rows(connection, "SELECT 1") == [(1,)]


def test_views_and_grants_take_effect_at_commit(node: Node, tenant: Tenant) -> None:
    tenant.sql("CREATE TABLE notice AS SELECT 1 AS n", "CREATE VIEW kept AS SELECT 1 AS n")
    viewer = Calls(node, tenant.user("viewer"))
    views = "SELECT viewname FROM pg_views WHERE viewname IN ('kept', 'added')"
    with (
        connect(node, node.token, autocommit=False) as owner,
        connect(node, tenant.user("analyst"), autocommit=False) as analyst,
    ):
        for end in "rollback", "commit":
            rows(analyst, "CREATE VIEW added AS SELECT 2 AS n")
            assert rows(analyst, "TABLE added") == [(2,)]
            assert tenant.sql(views) == [("kept",)]
            getattr(analyst, end)()
        for end in "rollback", "commit":
            rows(owner, "DROP VIEW kept")
            rows(owner, 'GRANT USAGE ON SCHEMA gold TO "viewer@shop.example"')
            rows(owner, 'GRANT SELECT ON notice TO "viewer@shop.example"')
            assert len(tenant.sql(views)) == 2
            with pytest.raises(pa.ArrowException, match="notice"):
                viewer.query("TABLE notice")
            getattr(owner, end)()
    assert tenant.sql(views) == [("added",)]
    assert viewer.query("TABLE notice") == [1]


def test_the_writes_of_a_script_succeed_or_fail_together(node: Node, tenant: Tenant) -> None:
    calls = Calls(node, tenant.token)
    script = "CREATE TABLE step (n int PRIMARY KEY); INSERT INTO step VALUES (1); -- first\n"
    with pytest.raises(pa.ArrowException, match="violates UNIQUE"):
        calls.update(script + "INSERT INTO step VALUES (1)")
    assert calls.update(script + "INSERT INTO step VALUES (2);") == 2
    with pytest.raises(pa.ArrowException):
        calls.update("DELETE FROM step; SELECT 1")
    assert calls.query("SELECT n FROM step ORDER BY n") == [1, 2]


def test_an_update_is_answered_before_its_stream_ends(node: Node, tenant: Tenant) -> None:
    """flightsql-dbapi reads the result first."""
    calls = Calls(node, tenant.token)
    request = command("CommandStatementUpdate", f1="CREATE TABLE early AS VALUES (1), (2)")
    descriptor = FlightDescriptor.for_command(request)
    writer, reader = calls.client.do_put(descriptor, pa.schema([]), calls.options)
    assert reader.read() is not None
    writer.close()
    assert tenant.sql("SELECT count(*) FROM early") == [(2,)]


def test_a_savepoint_recovers_from_an_invalid_row(tenant: Tenant) -> None:
    with tenant.connect() as connection, connection.transaction():
        connection.execute("CREATE TABLE tag (id int PRIMARY KEY); INSERT INTO tag VALUES (1)")
        with pytest.raises(psycopg.errors.UniqueViolation), connection.transaction():
            connection.execute("INSERT INTO tag VALUES (1)")
        added = connection.execute("INSERT INTO tag VALUES (%s) RETURNING id", (2,), prepare=True)
        assert (added.fetchall(), added.statusmessage) == ([(2,)], "INSERT 0 1")


def test_the_command_line_runs_a_script(node: Node, tenant: Tenant) -> None:
    script = "BEGIN; CREATE TABLE notes (n int); INSERT INTO notes VALUES (1);"
    for ending, why in ("", "no COMMIT"), ("SELECT 1 / 0; COMMIT", "statement 4"):
        done = node.cli("sql", script + ending, token=tenant.token, check=False)
        assert done.returncode and why in done.stderr
    assert node.json("sql", f"{script} COMMIT; TABLE notes", token=tenant.token) == [{"n": 1}]
