"""Three nodes behind a load balancer that sends each call to the next one."""

import json
import socket
import struct
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

import adbc_driver_flightsql.dbapi as flight
import psycopg
import pyarrow as pa
import pytest
from balanced import BalancedCluster
from flightwire import Cookies, command, message
from lake import Node, wait_until
from listeners.clients import COMMIT, RELEASE, ROLLBACK, Calls, rows
from pyarrow.flight import FlightDescriptor

from routing.clients import (
    CHANGES,
    DAY,
    ENDLESS,
    NEW_SESSION,
    TOKYO,
    adbc,
    append,
    update,
    value,
    with_cookies,
)


@pytest.fixture(scope="module")
def cluster(tmp_path_factory: pytest.TempPathFactory) -> Iterator[BalancedCluster]:
    with BalancedCluster(tmp_path_factory.mktemp("routing"), lag_ms=20) as cluster:
        cluster.front.token = cluster.front.tenant("acme")
        yield cluster


@pytest.fixture
def front(cluster: BalancedCluster) -> Node:
    return cluster.front


def keys(front: Node, table: str) -> list[int]:
    return Calls(front, front.token).query(f"SELECT id FROM {table} ORDER BY 1")


def wait_for_query(front: Node) -> None:
    wait_until("the query runs", lambda: "generate_series" in front.cli("queries", "list").stdout)


@pytest.mark.parametrize("cookies", [False, True])
def test_options_stay_with_their_client(front: Node, cookies: bool) -> None:
    with (
        adbc(front, front.token, cookies=cookies) as first,
        adbc(front, front.token, cookies=cookies) as second,
    ):
        update(first, TOKYO)
        assert [(value(first, DAY), value(second, DAY)) for _ in range(4)] == [(1, 31)] * 4


@pytest.mark.parametrize("change", CHANGES)
def test_a_first_call_sets_an_option_or_is_refused(front: Node, change: str) -> None:
    jar = Cookies()
    jar.kept = dict(NEW_SESSION)
    keeper = with_cookies(front, front.token, jar)
    plain = Calls(front, front.token)
    CHANGES[change](keeper)
    for _ in range(3):
        with pytest.raises(pa.ArrowInvalid, match="unless its client returns cookies"):
            CHANGES[change](plain)
    assert [(keeper.query(DAY), plain.query(DAY)) for _ in range(3)] == [([1], [31])] * 3


def test_a_password_login_keeps_its_session(front: Node) -> None:
    address = "grpc://" + front.addresses()["flight"]
    login = {"username": "user@acme.example", "password": front.token}
    with flight.connect(address, db_kwargs=login, autocommit=True) as connection:
        update(connection, TOKYO)
        assert [value(connection, DAY) for _ in range(3)] == [1] * 3


def test_the_command_line_keeps_its_session(front: Node) -> None:
    script = f"CREATE TEMP TABLE days (day int); BEGIN; INSERT INTO days {DAY}; COMMIT; TABLE days"
    for sql in DAY, script:
        for _ in range(3):
            done = front.cli("sql", "--set", "timezone=Asia/Tokyo", sql)
            assert json.loads(done.stdout) == [{"day": 1}]


def test_a_block_reads_one_snapshot(front: Node) -> None:
    reader, writer = with_cookies(front, front.token, Cookies()), Calls(front, front.token)
    writer.update("CREATE TABLE stock AS SELECT 1 AS id")
    reader.query("SELECT 1")
    reader.update("BEGIN ISOLATION LEVEL REPEATABLE READ")
    writer.update("UPDATE stock SET id = 2")
    assert [reader.query("TABLE stock") for _ in range(3)] == [[1]] * 3
    reader.update("COMMIT")
    assert reader.query("TABLE stock") == [2]


def test_a_transaction_is_found_by_its_id(cluster: BalancedCluster, front: Node) -> None:
    Calls(front, front.token).update("CREATE TABLE log (id int PRIMARY KEY)")
    direct = [Calls(node, front.token) for node in cluster.nodes]
    for key, (a, b, c) in enumerate([[Calls(front, front.token)] * 3, direct]):
        transaction = a.begin()
        b.update(f"INSERT INTO log VALUES ({key})", transaction)
        savepoint = c.act("BeginSavepoint", f1=transaction, f2="s")[1][0]
        handle = b.act("CreatePreparedStatement", f1="DELETE FROM log", f2=transaction)[1][0]
        assert c.info("CommandPreparedStatementQuery", f1=handle).total_records == key + 1
        b.act("EndSavepoint", f1=savepoint, f2=ROLLBACK)
        c.act("EndSavepoint", f1=savepoint, f2=RELEASE)
        info = b.info("CommandStatementQuery", f1="SELECT max(id) AS id FROM log", f2=transaction)
        assert [client.fetch(info).to_pylist() for client in (a, b, c)] == [[{"id": key}]] * 3
        assert key not in keys(front, "log")
        b.end(transaction, COMMIT)
    assert keys(front, "log") == [0, 1]


def test_a_forwarded_call_keeps_its_options(cluster: BalancedCluster, front: Node) -> None:
    a, b = (Calls(node, front.token) for node in cluster.nodes[:2])
    transaction = a.begin()
    b.update(TOKYO)
    assert (a.query(DAY, transaction), b.query(DAY, transaction)) == ([31], [1])


def test_large_results_and_bound_values_are_found(front: Node) -> None:
    calls = Calls(front, front.token)
    calls.update("CREATE TABLE wide (id bigint)")
    insert = "INSERT INTO wide SELECT n FROM generate_series(1, 100000) n RETURNING id"
    info = calls.info("CommandStatementQuery", f1=insert)
    assert [calls.fetch(info).num_rows for _ in range(3)] == [100_000] * 3
    handle = calls.prepare("SELECT id FROM wide WHERE id = ?")
    for key in 1, 2, 3:
        # Like flightsql-dbapi, ignore the handle that has the values.
        calls.bind(handle, pa.record_batch({"id": [key]}))
        assert calls.table("CommandPreparedStatementQuery", f1=handle).to_pylist() == [{"id": key}]


@pytest.mark.parametrize("cookies", [False, True])
def test_an_ingestion_joins_only_its_own_transaction(front: Node, cookies: bool) -> None:
    table = f"loaded_{cookies}".lower()
    with (
        adbc(front, front.token, autocommit=False, cookies=cookies) as writer,
        adbc(front, front.token, cookies=cookies) as other,
    ):
        rows(other, f"CREATE TABLE {table} (id bigint)")
        for key in 1, 2, 3:
            append(writer, table, key)
            append(other, table, -key)
        assert value(writer, f"SELECT count(*) FROM {table}") == 6
        writer.rollback()
        assert keys(front, table) == [-3, -2, -1]
        for _ in range(3):
            append(writer, table, *range(150_000))
        writer.commit()
        assert value(other, f"SELECT count(*) FROM {table}") == 450_003


def test_an_abandoned_ingestion_writes_nothing(front: Node) -> None:
    def batches() -> Iterator[pa.RecordBatch]:
        yield from [pa.record_batch({"id": range(100_000)})] * 5
        raise ValueError("the source failed")

    with adbc(front, front.token) as connection:
        rows(connection, "CREATE TABLE partial (id bigint)")
        for _ in range(3):
            reader = pa.RecordBatchReader.from_batches(pa.schema({"id": pa.int64()}), batches())
            # The driver resets the call only when its cursor is closed.
            with connection.cursor() as cursor, pytest.raises(flight.Error, match="source failed"):
                cursor.adbc_ingest("partial", reader, mode="append")
        append(connection, "partial", -1)
        assert value(connection, "SELECT count(*) FROM partial") == 1


def test_an_exchange_has_its_sessions_options(front: Node) -> None:
    calls = with_cookies(front, front.token, Cookies())
    calls.query("SELECT 1")
    calls.update(TOKYO)
    for _ in range(3):
        descriptor = FlightDescriptor.for_command(f"{DAY} WHERE ? > 0")
        writer, reader = calls.client.do_exchange(descriptor, calls.options)
        with writer:
            writer.begin(pa.schema({"n": pa.int64()}))
            for n in 1, 2:
                writer.write_batch(pa.record_batch({"n": [n]}))
                assert reader.read_chunk().data.to_pylist() == [{"day": 1}]


@pytest.mark.parametrize("action", ["CancelFlightInfo", "CancelQuery"])
def test_a_query_is_cancelled_anywhere(cluster: BalancedCluster, front: Node, action: str) -> None:
    a, b, c = (Calls(node, front.token) for node in cluster.nodes)
    info = a.info("CommandStatementQuery", f1=ENDLESS)
    body = message(f1=info.serialize())
    if action == "CancelQuery":
        body = command("ActionCancelQueryRequest", f1=info.serialize())
    with ThreadPoolExecutor(1) as pool:
        # pyarrow's read_all would turn the cancellation into a KeyboardInterrupt.
        ticket = info.endpoints[0].ticket
        running = pool.submit(lambda: b.client.do_get(ticket, b.options).read_chunk())
        wait_for_query(front)
        c.action(action, body)
        with pytest.raises(pa.ArrowException, match="cancelled"):
            running.result(timeout=60)


def test_a_cancel_request_needs_only_the_key(cluster: BalancedCluster, front: Node) -> None:
    with (
        psycopg.connect(**front.postgres(), autocommit=True) as connection,
        ThreadPoolExecutor(1) as pool,
    ):
        # Each request is a new connection, so they reach all nodes.
        for _ in cluster.nodes:
            running = pool.submit(connection.execute, ENDLESS)
            wait_for_query(front)
            connection.cancel_safe(timeout=60)
            with pytest.raises(psycopg.errors.QueryCanceled):
                running.result(timeout=60)
        sleeping = pool.submit(connection.execute, "SELECT pg_sleep(2) FROM generate_series(1, 1)")
        wait_for_query(front)
        for node in cluster.nodes:
            host, port = node.addresses()["postgres"].split(":")
            with socket.create_connection((host, int(port))) as request:
                request.sendall(struct.pack("!4i", 16, 80877102, connection.info.backend_pid, 0))
                assert request.recv(1) == b""
        sleeping.result(timeout=60)


def test_a_sequence_serves_three_nodes(cluster: BalancedCluster, front: Node) -> None:
    Calls(front, front.token).update("CREATE TABLE jobs (id serial PRIMARY KEY, job text)")
    clients = [Calls(node, front.token) for node in cluster.nodes] * 3
    transactions = [calls.begin() for calls in clients]
    with ThreadPoolExecutor(len(clients)) as pool:
        insert = "INSERT INTO jobs (job) VALUES ('export')"
        list(pool.map(lambda calls, id: calls.update(insert, id), clients, transactions))
        list(pool.map(lambda calls, id: calls.end(id, COMMIT), clients, transactions))
    assert len(set(keys(front, "jobs"))) == 9


def test_a_lost_node_is_reported_or_replaced(cluster: BalancedCluster, front: Node) -> None:
    lost, other, token = cluster.lagging, cluster.leader(), front.token
    there, here = Calls(lost, token), Calls(other, token)
    here.update("CREATE TABLE orphan (id int)")
    writing, reading = there.begin(), there.begin()
    here.update("INSERT INTO orphan VALUES (1)", writing)
    options, temporary = Cookies(), Cookies()
    with_cookies(lost, token, options).query(TOKYO)
    with_cookies(lost, token, temporary).query(TOKYO)
    with_cookies(other, token, temporary).update("CREATE TEMP TABLE orphan (id int)")
    drivers = []
    for _ in range(9):
        # Vary the number of calls, so that each node has some of the sessions.
        for _ in range(len(drivers) % 3):
            Calls(front, token).prepare("SELECT 1")
        drivers.append(adbc(front, token, autocommit=False))
    lost.kill()
    try:
        with pytest.raises(pa.ArrowException, match="uncommitted changes are lost"):
            here.end(writing, COMMIT)
        assert here.query("TABLE orphan", reading) == []
        cluster.balancer.wait_for(2)
        for driver in drivers:
            with driver:
                append(driver, "orphan", 2)
                assert rows(driver, "TABLE orphan") == [(2,)]
                driver.rollback()
        assert with_cookies(other, token, options).query(DAY) == [1]
        with pytest.raises(pa.ArrowException, match="the session has expired"):
            with_cookies(other, token, temporary).query("TABLE orphan")
    finally:
        lost.start()
    assert with_cookies(lost, token, options).query(DAY) == [1]
