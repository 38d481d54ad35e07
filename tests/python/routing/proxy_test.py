"""Sessions of one node, behind a proxy and across a restart."""

from collections.abc import Iterator

import adbc_driver_flightsql.dbapi as flight
import pyarrow as pa
import pytest
from flightwire import Cookies, command
from lake import Node
from listeners.clients import Calls, rows
from pyarrow.flight import FlightDescriptor

from routing.clients import (
    CHANGES,
    DAY,
    TOKYO,
    adbc,
    append,
    proxied,
    sending,
    stream_metadata,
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
def test_a_client_without_cookies_has_a_session_on_its_proxys_connection(
    node: Node, change: str
) -> None:
    calls, other = proxied(Calls(node, node.token), 1), proxied(Calls(node, node.token), 2)
    other.client = calls.client
    CHANGES[change](calls)
    assert (other.query(DAY), calls.query(DAY), calls.query(DAY)) == ([31], [1], [1])
    calls.update(f"CREATE VIEW by_{change} AS SELECT 1 AS n")
    for sql in "CREATE TABLE shared (n int)", "CREATE TEMP TABLE scratch (n int)":
        with pytest.raises(pa.ArrowInvalid, match="unless its client returns cookies"):
            calls.update(sql)
    # The same program, on a connection of its own.
    assert proxied(Calls(node, node.token), 1).query(DAY) == [31]


def test_an_option_that_a_proxy_loses_is_reported(node: Node) -> None:
    def call() -> Calls:
        """Opens a connection for each call, as nginx does."""
        return proxied(Calls(node, node.token), 3)

    call().update(TOKYO)
    assert proxied(Calls(node, node.token), 4).query(DAY) == [31]
    info = call().info("CommandStatementQuery", f1=DAY)
    with pytest.raises(pa.ArrowInvalid, match="an earlier call is lost"):
        call().fetch(info)
    assert "does not apply to this query" in stream_metadata(call(), info)


def test_an_option_that_ends_with_the_proxys_connection_is_reported(node: Node) -> None:
    calls = proxied(Calls(node, node.token), 9)
    calls.update(TOKYO)
    assert calls.query(DAY) == [1]
    calls.client.close()
    later = proxied(Calls(node, node.token), 9)
    for _ in range(3):
        info = later.info("CommandStatementQuery", f1=DAY)
        assert "does not apply to this query" in stream_metadata(later, info)


@pytest.mark.parametrize("change", CHANGES)
def test_a_first_call_changes_only_its_own_session(node: Node, change: str) -> None:
    jar = Cookies()
    calls = proxied(with_cookies(node, node.token, jar), 5)
    # Three clients with one token and address share the connection.
    tokyo, plain, narrow = {}, {}, {}
    jar.kept = tokyo
    CHANGES[change](calls)
    jar.kept = narrow
    calls.update("SET statement_timeout = '7min'")
    days = []
    for jar.kept in plain, narrow, tokyo, {}:
        days += calls.query(DAY)
    assert days == [31, 31, 1, 31]


def test_a_first_call_can_begin_a_block(node: Node) -> None:
    calls = proxied(with_cookies(node, node.token, Cookies()), 6)
    calls.update("BEGIN")
    calls.update("CREATE TABLE undone (n int)")
    calls.update("ROLLBACK")
    with pytest.raises(pa.ArrowException, match="undone"):
        calls.query("TABLE undone")


def test_an_old_cookie_restores_only_the_options_of_a_closed_session(node: Node) -> None:
    jar = Cookies()
    calls = proxied(with_cookies(node, node.token, jar), 8)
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


def test_an_option_that_a_restart_loses_is_reported(node: Node) -> None:
    Calls(node, node.token).update("CREATE TABLE zoned (at timestamptz)")
    proxied(Calls(node, node.token), 10).update(TOKYO)
    baker = proxied(with_cookies(node, node.token, Cookies()), 11)
    baker.update(TOKYO)
    assert baker.query(DAY) == [1]
    node.kill()
    node.start()
    for address, has_notice in (10, True), (11, False):
        calls = proxied(Calls(node, node.token), address)
        metadata = stream_metadata(calls, calls.info("CommandStatementQuery", f1=DAY))
        assert ("does not apply to this query" in metadata) == has_notice
    insert = "INSERT INTO zoned VALUES ('2026-04-01 05:00')"
    with pytest.raises(pa.ArrowInvalid, match="writing after SET or BEGIN"):
        proxied(Calls(node, node.token), 10).update(insert)
    proxied(Calls(node, node.token), 11).update(insert)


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
