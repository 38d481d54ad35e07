"""Authentication, isolation, shared limits and cancellation."""

import socket
import struct
from contextlib import ExitStack
from typing import Any

import psycopg
import pytest
from lake import Node, wait_until
from psycopg import Connection, errors

from postgres_wire.client import SYNC, bind, client, execute, message, parse, query

ENDLESS = "SELECT n FROM generate_series(1, 1000000000000) AS t(n)"
SLOW = f"{ENDLESS} WHERE n % 7 = 9"


def value(connection: Connection, sql: str) -> Any:
    return connection.execute(sql, prepare=True).fetchone()[0]


def test_login(node: Node) -> None:
    for user in "user@acme.example", "acme/user@acme.example":
        with psycopg.connect(
            **node.postgres(user=user, dbname="acme", max_protocol_version="latest")
        ) as c:
            assert value(c, "SELECT current_user") == "user@acme.example"
            assert value(c, "SELECT pg_backend_pid()") == c.info.backend_pid
            assert value(c, "SHOW server_version") == c.info.parameter_status("server_version")
    for wrong, why in [
        ({"token": "wrong"}, "authentication failed"),
        ({"user": "other@acme.example"}, "authentication failed"),
        ({"dbname": "system"}, "does not exist"),
        ({"options": "-c nothing=1"}, "unknown session option"),
        ({"client_encoding": "latin1"}, "UTF8"),
    ]:
        with pytest.raises(psycopg.OperationalError, match=why):
            psycopg.connect(**node.postgres(**wrong))


def test_reset_returns_to_startup_options(node: Node) -> None:
    options = r"-c TimeZone=Asia/Tokyo --require-freshness=1h\ 30m"
    with psycopg.connect(**node.postgres(options=options)) as c:
        c.execute("SET TIME ZONE 'UTC'; RESET timezone")
        assert c.info.parameter_status("TimeZone") == "Asia/Tokyo"
        c.execute("RESET ALL")
        assert value(c, "SHOW require_freshness") == "5400s"


def test_extra_is_hidden_by_default(ours: Connection) -> None:
    for sql, is_shown in (
        ("", False),
        ("SET select_extra = on", True),
        ("RESET select_extra", False),
    ):
        ours.execute(sql)
        assert (
            "_extra" in [c.name for c in ours.execute("SELECT * FROM orders").description]
        ) == is_shown


def test_changed_result_type_is_an_error(ours: Connection) -> None:
    ours.execute("PREPARE p AS SELECT * FROM orders; SET select_extra = on")
    with pytest.raises(errors.FeatureNotSupported, match="must not change result type"):
        ours.execute("EXECUTE p")


def test_passport_and_requirements(ours: Connection) -> None:
    ours.execute("SELECT id FROM orders")
    assert "orders" in ours.execute("SELECT * FROM system.passport").fetchone()
    ours.execute("SET require_freshness = '0.001ms'")
    with pytest.raises(errors.ObjectNotInPrerequisiteState, match="require_freshness"):
        ours.execute("SELECT id FROM orders")


def test_transaction_reads_one_snapshot(node: Node, ours: Connection) -> None:
    def load(key: int) -> None:
        path = node.dir / f"visits-{key}.csv"
        path.write_text(f"id,page\n{key},home\n")
        node.cli("load", str(path), "--name", "visits")

    load(1)
    ours.isolation_level = psycopg.IsolationLevel.REPEATABLE_READ
    with ours.transaction():
        assert value(ours, "SELECT count(*) FROM visits") == 1
        load(2)
        assert value(ours, "SELECT count(*) FROM visits") == 1
    assert value(ours, "SELECT count(*) FROM visits") == 2


def test_roles_and_revocation_apply_to_open_connections(node: Node) -> None:
    email = "second@acme.example"
    node.cli("user", "create", "--email", email, "--role", "analyst,admin")
    token = node.json("token", "create", "--user", email)
    with client(node.postgres(token["secret"])) as c:
        assert not c.errors(query("PREPARE p AS SELECT * FROM system.users; EXECUTE p"))
        node.cli("user", "update", email, "--role", "analyst")
        assert c.errors(query("EXECUTE p"))
        assert not c.errors(query(f"BEGIN; DECLARE c CURSOR FOR {ENDLESS}; FETCH c"))
        node.cli("token", "revoke", token["id"])
        assert c.send(query("FETCH c")) == [("E", "28P01")]
    node.cli("user", "update", email, "--role", "operator")
    with pytest.raises(psycopg.OperationalError, match="read rows"):
        psycopg.connect(**node.postgres(node.json("token", "create", "--user", email)["secret"]))
    wait_until("the denial is audited", lambda: "postgres" in node.cli("audit").stdout)


def test_tenants_have_their_own_tables_and_connection_limits(node: Node) -> None:
    other = node.tenant("globex")
    with client(node.postgres(other)) as c:
        for table in "orders", "acme.silver.orders":
            assert c.errors(query(f"SELECT * FROM {table}")) == ["42P01"]
    with ExitStack() as stack:
        for token, setting in (other, "max_tenant_connections"), (node.token, "max_connections"):
            with pytest.raises(psycopg.OperationalError, match=setting):
                for _ in range(9):
                    last = stack.enter_context(client(node.postgres(token)))
        assert last.send(message("X")) == []
        assert stack.enter_context(client(node.postgres())).send(message("X")) == []


def test_cursors_share_the_query_limit_with_flight(node: Node) -> None:
    with client(node.postgres()) as other:
        with client(node.postgres()) as c:
            for name in "abc":
                assert not c.errors(
                    query(f"DECLARE {name} CURSOR WITH HOLD FOR {ENDLESS}; FETCH {name}")
                )
            assert other.errors(query("SELECT 1")) == ["53000"]
            assert "concurrent queries" in node.cli("sql", "SELECT 1", check=False).stderr
            c.socket.sendall(query("MOVE ALL a"))
        wait_until("the disconnect ends the queries", lambda: not other.errors(query("SELECT 1")))


def test_named_cursor_streams(ours: Connection) -> None:
    with ours.transaction(), ours.cursor("c") as cursor:
        cursor.execute(f"{ENDLESS} LIMIT %s", [10**11])
        assert cursor.fetchmany(5000) + cursor.fetchmany(5000) == [(n + 1,) for n in range(10_000)]


def test_cancel_request(ours: Connection) -> None:
    with (
        pytest.raises(errors.QueryCanceled),
        ours.cursor().copy(f"COPY ({ENDLESS}) TO STDOUT") as copy,
    ):
        assert copy.read() == b"1\n"
        ours.cancel_safe()
        list(copy)
    ours.cancel_safe()
    assert value(ours, "SELECT 1") == 1


def test_cancel_request_needs_the_secret(node: Node, ours: Connection) -> None:
    ours.execute("SET statement_timeout = 300")
    ours.pgconn.send_query(SLOW.encode())
    with socket.create_connection((ours.info.host, ours.info.port)) as request:
        request.sendall(struct.pack("!4i", 16, 80877102, ours.info.backend_pid, 0))
        assert request.recv(1) == b""
    assert b"statement timeout" in ours.pgconn.get_result().error_message
    assert ours.pgconn.get_result() is None


def test_flush_keeps_a_portal_open(node: Node) -> None:
    with client(node.postgres()) as c:
        c.send(parse(ENDLESS) + bind() + execute(rows=1) + message("H"), until="s")
        assert c.send(execute(rows=1) + SYNC) == [
            ("D", b"\0\1\0\0\0\x012"),
            ("s", b""),
            ("Z", b"I"),
        ]
