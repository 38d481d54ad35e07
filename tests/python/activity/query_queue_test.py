"""Queries beyond a tenant's concurrency limit wait in a bounded queue."""

import socket
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing, contextmanager
from pathlib import Path

import adbc_driver_flightsql.dbapi as flight
import psycopg
import pytest
from activity_tenant import Company
from console.console_site import Site
from lake import Node, wait_until
from monitoring.scraped import expect
from postgres_wire.client import SYNC, Client, bind, client, execute, parse, query

CLIENTS = 90
SERIES = "SELECT n FROM generate_series(1, 1000000000000) t(n)"


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    limits = {
        "max_queries": 2,
        "max_queued_queries": CLIENTS,
        "max_idle_cursors": 3,
        "queue_timeout": "5m",
    }
    settings = [f"flight.{name}={value}" for name, value in limits.items()]
    with Node(tmp_path_factory.mktemp("queue"), settings) as node:
        yield node


@pytest.fixture
def company(node: Node) -> Company:
    """A tenant whose plan allows one query at a time."""
    company = Company(node)
    node.cli("plan", "set", "single", "--max-queries", "1", token=company.root)
    node.cli("tenant", "update", company.slug, "--plan", "single", token=company.root)
    return company


@pytest.fixture
def pool() -> Iterator[ThreadPoolExecutor]:
    # After a failure, the threads end only with the node.
    pool = ThreadPoolExecutor(CLIENTS)
    yield pool
    pool.shutdown(wait=False)


def expect_queries(company: Company, **counts: int) -> None:
    label = f'{{tenant="{company.slug}"}}'
    expect(company.node, {f"queries_{name}{label}": count for name, count in counts.items()})


@contextmanager
def busy(company: Company, slots: int = 1) -> Iterator[None]:
    """Occupies slots without using the CPU."""
    with ExitStack() as stack:
        for _ in range(slots):
            sleeper = stack.enter_context(client(company.node.postgres(company.owner)))
            sleeper.socket.sendall(query("SELECT pg_sleep(250)"))
        expect_queries(company, running=slots)
        yield


def test_ninety_clients_wait_and_one_more_is_refused(node: Node, pool: ThreadPoolExecutor) -> None:
    company, other = Company(node), Company(node)
    page = Site(node).http(company.owner)

    def ask(n: int) -> bool:
        sql = f"SELECT {n} + 7000"
        if n == 0:
            return ">7000<" in page.post("/sql", {"q": "SELECT 6999 + 1"}).text.replace(",", "")
        rows = company.rows(sql) if n % 4 else node.sql(sql, company.owner)
        return rows == [(n + 7000,)]

    with busy(company, slots=2):
        answers = pool.map(ask, range(CLIENTS), timeout=240)
        expect_queries(company, running=2, queued=CLIENTS, refused_total=0)
        with pytest.raises(psycopg.errors.InsufficientResources, match="queue is full"):
            company.rows("SELECT 1")
        with pytest.raises(flight.Error, match="queue is full.*ResourceExhausted"):
            node.sql("SELECT 1", company.owner)
        assert other.rows("SELECT 1") == node.sql("SELECT 1", other.owner) == [(1,)]
    assert list(answers) == [True] * CLIENTS
    expect_queries(company, running=0, queued=0, idle=0, refused_total=2)


def test_queries_start_in_the_order_of_their_arrival(company: Company) -> None:
    watch = """SELECT state, wait_event FROM (SELECT pid, state FROM system.running_queries) q
        JOIN (SELECT pid, wait_event FROM pg_stat_activity) a USING (pid) ORDER BY 1"""
    with ExitStack() as stack:
        first, second = (
            stack.enter_context(client(company.node.postgres(company.ann))) for _ in range(2)
        )
        with busy(company):
            for count, (waiting, sql) in enumerate([(first, watch), (second, "SELECT 1")], 1):
                waiting.socket.sendall(query(sql))
                expect_queries(company, queued=count)
            states = [listed["state"] for listed in company.json("queries", "list")]
            assert states == ["running", "queued", "queued"]
        rows = [body for kind, body in first.send(b"") if kind == "D"]
        assert b"queued" in rows[0] and b"QuerySlot" in rows[0]
        assert b"running" in rows[1] and b"QuerySlot" not in rows[1]
        assert not second.errors(b"")


def test_a_queued_statement_can_be_ended(company: Company, pool: ThreadPoolExecutor) -> None:
    node = company.node

    def cancel_listed() -> None:
        company.json("queries", "cancel", company.json("queries", "list")[-1]["id"])

    def ends(run: Callable[[str], object], sql: str, cancel: Callable[[], object]) -> None:
        waiting = pool.submit(run, sql)
        expect_queries(company, queued=1)
        cancel()
        assert "cancel" in str(waiting.exception(60)).lower()
        expect_queries(company, queued=0)

    def fetch(sql: str) -> None:
        cursor.execute(sql).fetchall()

    view = "CREATE VIEW late AS SELECT 1 AS n"
    with (
        company.connect(company.owner) as postgres,
        node.connect(company.owner) as adbc,
        adbc.cursor() as cursor,
    ):
        with busy(company):
            ends(postgres.execute, "SELECT 1", postgres.cancel_safe)
            ends(postgres.execute, view, cancel_listed)
            ends(fetch, "SELECT 1", cursor.adbc_cancel)
            ends(fetch, "SELECT 1", cancel_listed)
            ends(fetch, view, cancel_listed)

            with client(node.postgres(company.owner)) as leaving:
                leaving.socket.sendall(query("SELECT 1"))
                expect_queries(company, queued=1)
                leaving.socket.shutdown(socket.SHUT_RDWR)
            expect_queries(company, queued=0)

            postgres.execute("SET statement_timeout = '1s'")
            with pytest.raises(psycopg.errors.QueryCanceled, match="statement timeout"):
                postgres.execute("SELECT 1")
            fetch("SET statement_timeout = '3s'")
            with pytest.raises(Exception, match="statement_timeout while it was queued"):
                fetch("SELECT 1")
            expect_queries(company, running=1, queued=0, refused_total=0)
        # Neither cancelled statement has created the view.
        postgres.execute("RESET statement_timeout")
        postgres.execute(view)


def fetched(connection: Client, sql: str) -> int:
    """Returns the row count of the last statement."""
    *_, (kind, tag), _ = connection.send(query(sql))
    assert kind == "C", tag
    return int(tag.rstrip(b"\0").split()[-1])


def test_idle_cursors_have_their_own_budget(company: Company, pool: ThreadPoolExecutor) -> None:
    node = company.node
    with (
        client(node.postgres(company.ann)) as paging,
        node.connect(company.ann) as adbc,
        adbc.cursor() as unread,
    ):
        assert fetched(paging, f"BEGIN; DECLARE a CURSOR FOR {SERIES}; FETCH a") == 1
        assert not paging.errors(parse(SERIES) + bind(portal="b") + execute("b", 1) + SYNC)
        unread.execute(SERIES)
        expect_queries(company, running=0, idle=3)
        assert {listed["state"] for listed in company.json("queries", "list")} == {"idle"}
        assert company.rows("SELECT 1") == [(1,)]

        # A fourth counts towards the limit. That delays new queries, but not the open cursors.
        assert fetched(paging, f"DECLARE c CURSOR FOR {SERIES}; FETCH c") == 1
        waiting = pool.submit(company.rows, "SELECT 1")
        expect_queries(company, running=0, idle=4, queued=1)
        assert fetched(paging, "MOVE 50000 a") == 50_000
        assert not waiting.done()
        # An unread result ends without the help of its client.
        [stalled] = [q for q in company.json("queries", "list") if q["protocol"] == "flight_sql"]
        company.json("queries", "cancel", stalled["id"])
        assert waiting.result(60) == [(1,)]

        with busy(company):
            resumed = pool.submit(fetched, paging, "MOVE 50000 a")
            expect_queries(company, queued=1, idle=2)
        assert resumed.result(60) == 50_000
        assert ("D", b"\0\1\0\0\0\x06100002") in paging.send(query("FETCH a"))


def test_a_flight_result_continues_after_a_pause(company: Company) -> None:
    rows = 8_000_000
    with company.node.connect(company.ann) as adbc, adbc.cursor() as cursor:
        cursor.execute(f"SELECT n FROM generate_series(1, {rows}) t(n)")
        expect_queries(company, running=0, idle=1)
        assert company.rows("SELECT 1") == [(1,)]
        assert cursor.fetch_arrow_table()["n"].to_numpy().sum() == rows * (rows + 1) // 2


def test_a_polled_query_waits_and_is_then_idle(company: Company, pool: ThreadPoolExecutor) -> None:
    with company.node.connect(company.ann) as adbc, adbc.cursor() as cursor:
        cursor.adbc_statement.set_options(**{"adbc.statement.exec.incremental": "true"})
        with busy(company):
            polling = pool.submit(cursor.adbc_execute_partitions, "SELECT 1")
            expect_queries(company, queued=1)
        [partition], _ = polling.result(60)
        expect_queries(company, running=0, idle=1)
        cursor.adbc_read_partition(partition)
        assert cursor.fetchall() == [(1,)]


def test_the_wait_is_limited(tmp_path: Path) -> None:
    settings = ["flight.max_queries=1", "flight.max_idle_cursors=1", "flight.queue_timeout=200ms"]
    with Node(tmp_path, settings) as node:
        company = Company(node)
        with busy(company), pytest.raises(psycopg.errors.InsufficientResources, match="waited"):
            company.rows("SELECT 1", company.ann)
        expect_queries(company, running=0, queued=0, refused_total=1)
        assert company.log("outcome") == [("refused",)]
        with client(node.postgres(company.ann)) as paging:
            assert fetched(paging, f"BEGIN; DECLARE a CURSOR FOR {SERIES}; FETCH a") == 1
            assert fetched(paging, f"DECLARE b CURSOR FOR {SERIES}; FETCH b") == 1
            with pytest.raises(psycopg.errors.InsufficientResources, match="max_idle_cursors"):
                company.rows("SELECT 1", company.ann)


def test_a_stopping_node_empties_the_queue(tmp_path: Path, pool: ThreadPoolExecutor) -> None:
    with Node(tmp_path, ["flight.max_queries=1", "node.shutdown_timeout=1h"]) as node:
        company = Company(node)
        with busy(company), closing(company.connect(company.ann)) as connection:
            waiting = [
                pool.submit(connection.execute, "SELECT 1"),
                pool.submit(node.sql, "SELECT 1", company.ann),
            ]
            expect_queries(company, queued=2)
            node.process.terminate()
            for statement in waiting:
                assert "shutting down" in str(statement.exception(60))
        wait_until("the node stops", lambda: not node.alive(), 60)
        assert node.process.returncode == 0
