"""Sessions of one node, behind a proxy and across a restart."""

from collections.abc import Iterator

import adbc_driver_flightsql.dbapi as flight
import pyarrow as pa
import pytest
from flightwire import Cookies, command
from lake import Node
from listeners.clients import COMMIT, Calls, rows
from pyarrow.flight import FlightDescriptor

from routing.clients import (
    CHANGES,
    DAY,
    NEW_SESSION,
    TOKYO,
    adbc,
    append,
    proxied,
    sending,
    update,
    value,
    with_cookies,
)


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    with Node(tmp_path_factory.mktemp("proxy")) as node:
        node.token = node.tenant("acme")
        yield node


@pytest.mark.parametrize("change", CHANGES)
def test_a_client_without_a_session_cannot_change_one(node: Node, change: str) -> None:
    calls = proxied(Calls(node, node.token))
    with pytest.raises(pa.ArrowInvalid, match="lakewright_session=new"):
        CHANGES[change](calls)
    for sql in "BEGIN", "CREATE TEMP TABLE scratch (n int)":
        with pytest.raises(pa.ArrowInvalid, match="unless its client returns cookies"):
            calls.update(sql)
    assert calls.query(DAY) == [31]
    calls.update(f"CREATE TABLE by_{change} (n int)")
    transaction = calls.begin()
    calls.update(f"INSERT INTO by_{change} VALUES (1)", transaction)
    calls.end(transaction, COMMIT)
    assert calls.query(f"TABLE by_{change}") == [1]


@pytest.mark.parametrize("change", CHANGES)
def test_a_first_call_changes_only_its_own_session(node: Node, change: str) -> None:
    jar = Cookies()
    calls = proxied(with_cookies(node, node.token, jar))
    # Three clients with one token and address share the connection.
    tokyo = dict(NEW_SESSION)
    narrow = dict(NEW_SESSION)
    jar.kept = tokyo
    CHANGES[change](calls)
    jar.kept = narrow
    calls.update("SET statement_timeout = '7min'")
    days = []
    for jar.kept in {}, narrow, tokyo:
        days += calls.query(DAY)
    assert days == [31, 31, 1]


def test_a_refused_call_can_be_repeated_with_its_cookie(node: Node) -> None:
    calls = proxied(with_cookies(node, node.token, Cookies()))
    with pytest.raises(pa.ArrowInvalid, match="repeat the call"):
        calls.update("BEGIN")
    calls.update("BEGIN")
    calls.update("CREATE TABLE undone (n int)")
    calls.update("ROLLBACK")
    with pytest.raises(pa.ArrowException, match="undone"):
        calls.query("TABLE undone")


def test_an_old_cookie_restores_only_the_options_of_a_closed_session(node: Node) -> None:
    jar = Cookies()
    calls = proxied(with_cookies(node, node.token, jar))
    jar.kept = dict(NEW_SESSION)
    calls.update(TOKYO)
    old = dict(jar.kept)
    calls.sql("CREATE TEMP TABLE secret AS SELECT 1 AS n")
    calls.action("CloseSession")
    jar.kept = old
    assert calls.query(DAY) == [1]
    with pytest.raises(pa.ArrowException, match="secret"):
        calls.query("TABLE secret")


def test_a_cookie_belongs_to_its_client(node: Node) -> None:
    jar = Cookies()
    first = proxied(with_cookies(node, node.token, jar))
    second = proxied(with_cookies(node, node.token, Cookies()))
    assert first.query(DAY) == second.query(DAY) == [31]
    first.update(TOKYO)
    assert (first.query(DAY), second.query(DAY)) == ([1], [31])
    stranger = with_cookies(node, node.tenant("globex"), jar)
    with pytest.raises(pa.ArrowException, match="the session has expired"):
        stranger.query(DAY)


def test_a_sequence_advances_once_for_a_ticket(node: Node) -> None:
    calls, take = Calls(node, node.token), "SELECT nextval('tickets') AS n"
    calls.update("CREATE SEQUENCE tickets")
    descriptor = FlightDescriptor.for_command(command("CommandStatementQuery", f1=take))
    assert calls.client.get_schema(descriptor, calls.options).schema.names == ["n"]
    info = calls.client.get_flight_info(descriptor, calls.options)
    assert calls.fetch(info).to_pylist() == calls.fetch(info).to_pylist() == [{"n": 1}]
    assert calls.query("SELECT currval('tickets')") == [1]
    assert calls.query(take) == [2]


def test_a_read_only_call_changes_nothing(node: Node) -> None:
    calls = sending(Calls(node, node.token), "lakewright-read-only", "on")
    for sql in "CREATE VIEW one AS SELECT 1 AS n", "CREATE ROLE clerk":
        with pytest.raises(pa.ArrowInvalid, match="read-only"):
            calls.update(sql)
    table = pa.table({"id": [1]})
    with pytest.raises(pa.ArrowInvalid, match="read-only"):
        path = FlightDescriptor.for_path("visits")
        writer, _ = calls.client.do_put(path, table.schema, calls.options)
        writer.write_table(table)
        writer.close()
    assert calls.query("SELECT 1") == [1]


def test_a_session_is_restored_or_reported_after_a_restart(node: Node) -> None:
    Calls(node, node.token).update("CREATE TABLE kept (id bigint)")
    jar = Cookies()
    calls = proxied(with_cookies(node, node.token, jar))
    calls.query(DAY)
    calls.update(TOKYO)
    with (
        adbc(node, node.token, autocommit=False) as plain,
        adbc(node, node.token, cookies=True) as baker,
        adbc(node, node.token) as in_block,
        adbc(node, node.token, autocommit=False) as outdated,
    ):
        for connection in plain, baker:
            rows(connection, TOKYO)
        rows(in_block, "BEGIN")
        update(outdated, TOKYO)
        node.settings.append("flight.listen=" + node.addresses()["flight"])
        node.kill()
        node.start()
        # The driver does not name its transaction in an ingestion.
        append(plain, "kept", 1)
        assert value(baker, "SELECT count(*) FROM kept") == 0
        plain.rollback()
        assert value(plain, "SELECT count(*) FROM kept") == 0
        assert (value(plain, DAY), value(baker, DAY)) == (1, 1)
        for connection in in_block, outdated:
            with pytest.raises(flight.Error, match="the session has expired"):
                rows(connection, DAY)

    name, signed = "lakewright_session", jar.kept["lakewright_session"]
    calls = with_cookies(node, node.token, jar)
    jar.kept[name] = signed[:60] + ("B" if signed[60] == "A" else "A") + signed[61:]
    with pytest.raises(pa.ArrowException, match="the session has expired"):
        calls.query(DAY)
    jar.kept[name] = signed
    assert calls.query(DAY) == [1]
