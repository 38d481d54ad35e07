"""The anomalies that the Hermitage suite distinguishes, at each isolation level.

PostgreSQL runs the same schedules. Where it makes a transaction wait for a row, Lakewright lets it
continue and fails it later, which has the outcome of PostgreSQL's REPEATABLE READ.
"""

from concurrent.futures import Future, ThreadPoolExecutor, wait
from contextlib import ExitStack
from dataclasses import dataclass, field

import psycopg
import pytest

from dbt_projects.project import Database, Tenant


def put(key: int, value: int) -> str:
    return f"UPDATE t SET v = {value} WHERE id = {key}"


def get(key: int) -> str:
    return f"SELECT * FROM t WHERE id = {key}"


ALL, THIRDS = "SELECT * FROM t", "SELECT * FROM t WHERE v % 3 = 0"
# Each step starts with the name of its transaction.
SCHEDULES = {
    "G0": f"a {put(1, 11)}; b {put(1, 12)}; a {put(2, 21)}; a COMMIT; b {put(2, 22)}; b COMMIT",
    "G1a": f"a {put(1, 101)}; b {ALL}; a ROLLBACK; b {ALL}; b COMMIT",
    "G1b": f"a {put(1, 101)}; b {ALL}; a {put(1, 11)}; a COMMIT; b {ALL}; b COMMIT",
    "G1c": f"a {put(1, 11)}; b {put(2, 22)}; a {get(2)}; b {get(1)}; a COMMIT; b COMMIT",
    "OTV": f"a {put(1, 11)}; a {put(2, 19)}; b {put(1, 12)}; a COMMIT; c {get(1)}; b {put(2, 18)};"
    f" c {get(2)}; b COMMIT; c {get(2)}; c {get(1)}; c COMMIT",
    "PMP": f"a {THIRDS}; b INSERT INTO t VALUES (3, 30); b COMMIT; a {THIRDS}; a COMMIT",
    "PMP of a write": "a UPDATE t SET v = v + 10; b DELETE FROM t WHERE v = 20; a COMMIT;"
    " b SELECT * FROM t WHERE v = 20; b COMMIT",
    "P4": f"a {get(1)}; b {get(1)}; a {put(1, 11)}; b {put(1, 12)}; a COMMIT; b COMMIT",
    "P4 after the commit": f"a {get(1)}; b {put(1, 12)}; b COMMIT; a {put(1, 11)}; a COMMIT",
    "P4 with locks": f"a {get(1)} FOR UPDATE; b {get(1)} FOR UPDATE; a {put(1, 11)}; a COMMIT;"
    f" b {put(1, 12)}; b COMMIT",
    "G-single": f"a {get(1)}; b {ALL}; b {put(1, 12)}; b {put(2, 18)}; b COMMIT;"
    f" a {get(2)}; a COMMIT",
    "G-single of a predicate": "a SELECT * FROM t WHERE v % 5 = 0;"
    f" b UPDATE t SET v = 12 WHERE v = 10; b COMMIT; a {THIRDS}; a COMMIT",
    "G-single of a write": f"a {get(1)}; b {ALL}; b {put(1, 12)}; b {put(2, 18)}; b COMMIT;"
    " a DELETE FROM t WHERE v = 20; a COMMIT",
    "G2-item": f"a {ALL}; b {ALL}; a {put(1, 11)}; b {put(2, 21)}; a COMMIT; b COMMIT",
    "G2": f"a {THIRDS}; b {THIRDS}; a INSERT INTO t VALUES (3, 30); b INSERT INTO t VALUES (4, 42);"
    " a COMMIT; b COMMIT",
    "G2 with a reader": f"a {ALL}; b UPDATE t SET v = v + 5 WHERE id = 2; b COMMIT; c {ALL};"
    f" c COMMIT; a {put(1, 0)}; a COMMIT",
    "inserts": "a INSERT INTO t VALUES (3, 30); b INSERT INTO t VALUES (4, 40); a COMMIT; b COMMIT",
}
BEGIN = {
    level: f"BEGIN ISOLATION LEVEL {level}"
    for level in ("READ COMMITTED", "REPEATABLE READ", "SERIALIZABLE")
}


@dataclass
class Outcome:
    # The results of each transaction that has committed.
    reads: dict[str, list[list[tuple[int, int]]]] = field(default_factory=dict)
    rows: list[tuple[int, int]] = field(default_factory=list)
    has_waited: bool = field(default=False, compare=False)


class Transaction:
    """Runs its statements in order, on its own thread."""

    def __init__(self, connection: psycopg.Connection, thread: ThreadPoolExecutor) -> None:
        self.connection, self.thread = connection, thread
        self.reads: list[list[tuple[int, int]]] = []
        self.has_failed = self.has_committed = False

    def start(self, sql: str) -> Future[None]:
        return self.thread.submit(self.run, sql)

    def run(self, sql: str) -> None:
        if self.has_failed:
            return
        try:
            cursor = self.connection.execute(sql)
        except psycopg.errors.SerializationFailure:
            self.has_failed = True
            self.connection.execute("ROLLBACK")
            return
        self.has_committed = sql == "COMMIT"
        if cursor.description:
            self.reads.append(sorted(cursor))


def run(database: Database, begin: str, schedule: str) -> Outcome:
    database.sql(
        "DROP TABLE IF EXISTS t; CREATE TABLE t (id int PRIMARY KEY, v int);"
        " INSERT INTO t SELECT n, 10 * n FROM generate_series(1, 2) n"
    )
    outcome, running = Outcome(), {}
    with ExitStack() as stack:
        for name, sql in (step.split(" ", 1) for step in schedule.split("; ")):
            if name not in running:
                thread = stack.enter_context(ThreadPoolExecutor(1))
                running[name] = Transaction(stack.enter_context(database.connect()), thread)
                running[name].run(begin)
            step = running[name].start(sql)
            blockers = f"SELECT pg_blocking_pids({running[name].connection.info.backend_pid})"
            while not wait([step], timeout=0.02).done:
                if not isinstance(database, Tenant) and database.sql(blockers) != [([],)]:
                    outcome.has_waited = True
                    break
            else:
                step.result()
    outcome.reads = {
        name: transaction.reads
        for name, transaction in running.items()
        if transaction.has_committed
    }
    outcome.rows = sorted(database.sql(ALL))
    return outcome


@pytest.mark.parametrize("level", [*BEGIN, "default"])
def test_each_schedule_has_postgresqls_outcome(ours: Tenant, theirs: Database, level: str) -> None:
    snapshot, got, expected = BEGIN["REPEATABLE READ"], {}, {}
    for name, schedule in SCHEDULES.items():
        got[name] = run(ours, BEGIN.get(level, "BEGIN"), schedule)
        expected[name] = run(theirs, BEGIN.get(level, "BEGIN"), schedule)
        if expected[name].has_waited and level in ("READ COMMITTED", "default"):
            expected[name] = run(theirs, snapshot, schedule)
    assert got == expected
    assert len(got["G2"].reads) == (1 if level == "SERIALIZABLE" else 2)


@pytest.mark.parametrize(
    ("begin", "read"),
    [
        ("BEGIN; SET TRANSACTION ISOLATION LEVEL SERIALIZABLE", "SELECT * FROM t"),
        ("SET default_transaction_isolation = serializable; BEGIN", "SELECT * FROM v"),
        ("BEGIN ISOLATION LEVEL SERIALIZABLE", "SAVEPOINT a; TABLE t; ROLLBACK TO a"),
        ("BEGIN ISOLATION LEVEL SERIALIZABLE", "DECLARE c CURSOR FOR TABLE t; FETCH c"),
        ("BEGIN ISOLATION LEVEL SERIALIZABLE", "DELETE FROM t WHERE n = 2"),
        ("BEGIN ISOLATION LEVEL SERIALIZABLE", "CREATE TEMP TABLE u AS TABLE t"),
        ("BEGIN ISOLATION LEVEL READ COMMITTED", "SELECT * FROM t FOR SHARE"),
        ("BEGIN ISOLATION LEVEL READ COMMITTED", "SELECT * FROM log FOR UPDATE; TABLE t"),
        ("BEGIN", "INSERT INTO log SELECT n FROM (SELECT n FROM t FOR UPDATE SKIP LOCKED) q"),
    ],
)
def test_a_guarded_read_fails_only_its_own_transaction(ours: Tenant, begin: str, read: str) -> None:
    ours.sql("CREATE TABLE t AS SELECT 1 AS n; CREATE TABLE log (n int); CREATE VIEW v AS TABLE t")
    with ours.connect() as late:
        for sql in f"{begin}; {read}".split("; "):
            late.execute(sql)
        ours.sql("UPDATE t SET n = 2")
        late.execute("INSERT INTO log SELECT 5")
        with pytest.raises(psycopg.errors.SerializationFailure, match="could not serialize"):
            late.execute("COMMIT")
        late.execute("INSERT INTO log SELECT 6")
        late.execute(f"{begin}; TABLE t; ROLLBACK")
        ours.sql("UPDATE t SET n = 3")
        late.execute(f"{begin}; INSERT INTO log SELECT 7; COMMIT")
    assert ours.sql("SELECT n FROM log ORDER BY 1") == [(6,), (7,)]


def test_a_load_does_not_fail_a_serializable_transaction(ours: Tenant) -> None:
    with ours.connect() as late:
        late.execute("BEGIN ISOLATION LEVEL SERIALIZABLE; SELECT * FROM orders")
        assert late.execute("SHOW transaction_isolation").fetchall() == [("serializable",)]
        ours.load("orders", "id,customer_id,status\n5,1,open\n")
        late.execute("CREATE TABLE t AS SELECT id FROM orders; COMMIT")
    assert ours.sql("SELECT count(*) FROM t") == [(4,)]
