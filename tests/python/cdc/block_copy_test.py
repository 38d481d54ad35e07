"""A copy by blocks equals its source, however rows move while it runs."""

import contextlib
import itertools
import json
import os
import re
import signal
from collections.abc import Callable

import psycopg
import pytest
from lake import Node, wait_until
from servers import Database, listening

from cdc.proxy import proxy
from cdc.replica import Replica

Replicate = Callable[..., Replica]
RANGE = re.compile(rb"FROM ONLY (\w+) WHERE ctid >= '\((\d+),")
START = b"SELECT txid_current(); ROLLBACK"
# The tables have 44 blocks, and something happens when a copy has read at least this many.
HALFWAY = 5
ROWS = 2000
COLUMNS = "id, note, md5(body)"


def sparse(name: str, layout: str = "") -> str:
    """Creates a table with dead rows in its first blocks, and TOAST values in its second half."""
    return f"""CREATE TABLE {name} (id int PRIMARY KEY, note text, body text) {layout.format(name)};
        ALTER TABLE {name} ALTER body SET STORAGE EXTERNAL;
        INSERT INTO {name} SELECT n, rpad(n::text, 130), CASE WHEN n % 100 = 0 AND n > 1000
            THEN repeat(md5(n::text), 200) END FROM generate_series(-100, {ROWS - 1}) n;
        DELETE FROM {name} WHERE id < 0;"""


def test_rows_move_during_a_copy(replicate: Replicate, database: Database) -> None:
    events = {
        "updated": """UPDATE updated SET note = rpad('moved', 400) WHERE id IN (1100, 1200, 1301);
            UPDATE updated SET id = -id WHERE id IN (7, 1400); DELETE FROM updated WHERE id = 8""",
        "compacted": "VACUUM FULL compacted",
        "clustered": "CREATE INDEX back ON clustered (id DESC); CLUSTER clustered USING back",
        "truncated": "TRUNCATE truncated; INSERT INTO truncated VALUES (1500, 'again')",
        "altered": "ALTER TABLE altered ALTER note TYPE text USING 'new ' || note",
    }
    names = list(events)
    moved: list[tuple[int]] = []

    def interfere(body: bytes) -> bytes:
        match = RANGE.search(body)
        if match and int(match[2]) >= HALFWAY and (sql := events.pop(match[1].decode(), None)):
            db.execute(sql)
            if match[1] == b"updated":
                behind = f"id > 1000 AND ctid < '({HALFWAY},0)'"
                moved.extend(db.execute(f"SELECT id FROM updated WHERE {behind} ORDER BY id"))
        return body

    with proxy(database.port, interfere) as port:
        db = replicate("".join(map(sparse, names)), port=port, copy=False)
        db.execute("VACUUM " + ", ".join(names))
        db.infer()
        db.run()
        assert events == {}
        assert moved == [(1100,), (1200,), (1301,)], "only the WAL has these rows"
        db.check(*names, columns=COLUMNS)
        db.close()


def test_a_copy_resumes_after_a_kill(replicate: Replicate, database: Database) -> None:
    partitions = """PARTITION BY RANGE (id);
        CREATE TABLE {0}_low PARTITION OF {0} FOR VALUES FROM (MINVALUE) TO (300);
        CREATE TABLE {0}_mid PARTITION OF {0} FOR VALUES FROM (300) TO (1700);
        CREATE TABLE {0}_high PARTITION OF {0} DEFAULT"""
    setup = sparse("parted", partitions) + sparse("compacted") + sparse("keyed")
    names = ["parted", "compacted", "keyed"]
    unlocked = {"parted_mid", "compacted", "keyed"}
    blockwise: set[str] = set()
    locks = contextlib.ExitStack()
    starts = itertools.count(1)

    def hold_back(started: int) -> None:
        """Lets no copy read before all have started, as a later one would wait for the locks."""
        if started == 1:
            gate.execute("SELECT txid_current()")
        elif started == len(names):
            gate.rollback()

    def pause(body: bytes) -> bytes:
        name = None
        if is_copying and START in body:
            hold_back(next(starts))
        if match := RANGE.search(body):
            blockwise.add(match[1].decode())
            name = match[1].decode() if int(match[2]) >= HALFWAY else None
        elif is_copying and b'"keyed"' in body and b"""("id") > ('""" in body:
            name = "keyed"
        if name in unlocked:
            locks.enter_context(psycopg.connect(db.url)).execute(f"LOCK {name}")
            unlocked.remove(name)
        return body

    is_copying = False
    with proxy(database.port, pause) as port, locks:
        db = replicate(setup, port=port, copy=False)
        # Privileges on columns allow only key order, whose positions earlier releases stored too.
        db.execute(
            f"""CREATE USER {db.name} REPLICATION; GRANT SELECT ON ALL TABLES IN SCHEMA public
            TO {db.name}; REVOKE SELECT ON keyed FROM {db.name};
            GRANT SELECT (id, note, body) ON keyed TO {db.name}"""
        )
        config = {"url": db.url.replace("postgres@", f"{db.name}@"), "poll_seconds": 0.2}
        db.node.cli("connector", "update", "db", "--config", json.dumps(config))
        db.infer()
        gate = locks.enter_context(psycopg.connect(database.url(db.name)))
        is_copying = True
        db.stream()
        wait_until("each copy is halfway", lambda: not unlocked and all(map(db.records, names)), 60)
        db.node.kill()
        locks.close()
        db.execute("VACUUM FULL compacted")
        db.execute(f"GRANT SELECT ON keyed TO {db.name}; DELETE FROM parted WHERE id = 1999")
        db.node.start()
        db.converge(*names, columns=COLUMNS)
        assert blockwise == {"parted_low", "parted_mid", "parted_high", "compacted"}
        wait_until("the delete arrives", lambda: db.records("parted") >= ROWS)
        assert (db.records("parted"), db.records("keyed"), db.gaps()) == (ROWS, ROWS, [])
        db.close()


def test_a_range_that_exceeds_a_page_is_read_once_and_in_order(replicate: Replicate) -> None:
    # A block of the large rows holds several pages, and the filter leaves other blocks empty.
    db = replicate(
        """CREATE TABLE t (id int PRIMARY KEY, note text);
        ALTER TABLE t ALTER note SET STORAGE EXTERNAL;
        INSERT INTO t SELECT n, repeat(md5(n::text), CASE WHEN n BETWEEN 5001 AND 5150 THEN 1500
            ELSE 1 END) FROM generate_series(1, 6000) n""",
        "FOR TABLE t WHERE (id < 1000 OR id > 3000)",
    )
    published = "SELECT id, md5(note) FROM t WHERE id < 1000 OR id > 3000 ORDER BY id"
    assert db.node.sql("SELECT id, md5(note) FROM t ORDER BY id") == db.execute(published)
    stored = "SELECT substr(CAST(payload AS VARCHAR), 7, 5) FROM bronze.postgres_t ORDER BY _offset"
    keys = [int(start.split(",")[0]) for (start,) in db.node.sql(stored)]
    assert keys == [key for key, _ in db.execute(published)]


@pytest.mark.parametrize("crashes", [False, True])
def test_a_row_that_an_unflushed_commit_has_moved_is_copied(node: Node, crashes: bool) -> None:
    moved: list[tuple[bool]] = []
    backends: list[int] = []

    def interfere(body: bytes) -> bytes:
        match = RANGE.search(body)
        if match and int(match[2]) >= HALFWAY and not moved:
            update = "UPDATE t SET note = note WHERE id = 1301 RETURNING ctid < '(1,0)'"
            moved.extend(writer.execute(update))
            backends.extend([writer.info.backend_pid] * crashes)
        elif b"pg_current_wal_insert_lsn" in body and backends:
            # The server then recovers without the update.
            os.kill(backends.pop(), signal.SIGKILL)
        return body

    settings = {"wal_level": "logical", "wal_writer_delay": "3s", "autovacuum": "off"}
    with listening(**settings) as server, proxy(server.port, interfere) as port:
        db = Replica(node, port, sparse("t"))
        db.execute("VACUUM t")
        db.infer()
        options = "-c synchronous_commit=off"
        writer = psycopg.connect(server.url(db.name), autocommit=True, options=options)
        with contextlib.closing(writer):
            db.run()
        assert (moved, backends) == ([(True,)], [])
        db.check("t", columns=COLUMNS)
        db.close()
