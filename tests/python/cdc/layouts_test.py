"""Tables in every layout are replicated correctly or refused by name, and stop no other table."""

import json
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor

import psycopg
import pytest
from lake import wait_until
from tiers import SEED

from cdc.layouts import check_layouts
from cdc.replica import Replica, table

VIA_ROOT = "FOR ALL TABLES WITH (publish_via_partition_root)"
VISITS = """CREATE TABLE visit (id int, note text) PARTITION BY LIST (note);
    CREATE TABLE visit_a PARTITION OF visit (PRIMARY KEY (id)) FOR VALUES IN ('a');
    CREATE TABLE visit_b PARTITION OF visit (PRIMARY KEY (id)) FOR VALUES IN ('b');
    INSERT INTO visit SELECT n, chr(97 + n % 2) FROM generate_series(1, 100) n;"""


def test_generated_layouts_equal_their_source(replicate: Callable[..., Replica]) -> None:
    check_layouts(replicate, SEED, tables=5, rounds=2)


def test_partitions_keep_their_own_keys(replicate: Callable[..., Replica]) -> None:
    db = replicate(VISITS, VIA_ROOT)
    db.apply("DELETE FROM visit WHERE id < 10; UPDATE visit SET id = 0 WHERE id = 50", "visit")
    assert db.records("visit") == 100 + 9 + 2
    assert db.gaps() == []
    db.execute("INSERT INTO visit VALUES (20, 'b')")
    assert "is null or repeated" in db.failure("visit")
    db.apply("DELETE FROM visit_a WHERE id = 20", "visit")


def test_a_refused_table_is_named_and_stops_no_other(replicate: Callable[..., Replica]) -> None:
    setup = f"""{table("item")} {table("event")} CREATE TABLE event_old () INHERITS (event);
        CREATE TABLE hit (id int PRIMARY KEY, note text) PARTITION BY RANGE (id);
        CREATE UNLOGGED TABLE hit_hot PARTITION OF hit DEFAULT"""
    db = replicate(setup, "FOR TABLE item, ONLY event, hit", copy=False)
    summary = db.node.cli("connector", "test", "db").stdout
    assert "hit_hot is unlogged" in summary
    assert "event_old inherits from" in summary
    db.infer()
    db.run("--stream", "item")
    db.check("item")
    assert "hit_hot is unlogged" in db.failure("hit")


def test_connect_omits_a_table_that_the_user_may_not_read(
    replicate: Callable[..., Replica],
) -> None:
    db = replicate(table("item") + table("salary"), copy=False)
    db.execute(f"CREATE USER {db.name} REPLICATION")
    config = json.dumps({"url": db.url.replace("postgres@", f"{db.name}@")})
    connect = ("connect", "postgres", "--name", "db", "--config", config)
    refused = db.node.cli(*connect, check=False)
    assert refused.returncode and "permission denied for table item" in refused.stderr
    db.execute(f"GRANT SELECT ON item TO {db.name}")
    done = db.node.cli(*connect, as_json=False)
    assert "permission denied for table salary" in done.stderr
    assert "no table has the rows of salary" in done.stderr
    db.check("item")
    db.execute(f"GRANT SELECT ON salary TO {db.name}")
    db.infer()
    db.apply("DELETE FROM item WHERE id = 1", "item", "salary")


def test_a_locked_table_delays_only_itself(replicate: Callable[..., Replica]) -> None:
    setup = table("item") + table("archive") + VISITS
    db = replicate(setup, "FOR TABLE item, archive WHERE (id > 0), visit")
    db.execute("UPDATE archive SET note = 'before the lock'")
    with psycopg.connect(db.url) as migration:
        migration.execute("LOCK archive, visit")
        db.execute("UPDATE item SET note = 'during the lock'")
        config = json.dumps({"url": db.url, "streams": ["item", "archive"]})
        db.node.cli("connector", "update", "db", "--config", config)
        assert "is locked" in db.node.cli("connector", "test", "db").stdout
        db.run("--stream", "item")
        db.check("item")
    db.run()
    db.check("archive")
    assert db.gaps() == []


@pytest.mark.parametrize("locked", ["archive", "visit"])
def test_a_backlog_does_not_wait_for_a_locked_table(
    replicate: Callable[..., Replica], locked: str
) -> None:
    setup = table("item") + table("archive") + table("bulk") + VISITS
    publish = "FOR TABLE item, archive WHERE (id > 0), bulk, visit"
    db = replicate(setup, f"{publish} WITH (publish_via_partition_root)")
    for stream in ("item", locked):
        db.stream("--stream", stream)
    db.await_sender()
    with psycopg.connect(db.url) as migration:
        # The lock is granted when the insert commits, before its key can be looked up.
        with psycopg.connect(db.url) as writer, ThreadPoolExecutor() as pool:
            writer.execute(f"INSERT INTO {locked} VALUES (1000, 'a')")
            granted = pool.submit(migration.execute, f"LOCK {locked}")
            wait_until(
                "the lock is requested",
                lambda: db.execute("SELECT 1 FROM pg_locks WHERE NOT granted"),
            )
            writer.commit()
            granted.result()
        # These changes exceed what is kept for a reader that is behind.
        db.execute("UPDATE bulk SET note = repeat('x', 1000000)")
        for round_number in (1, 2):
            db.execute(f"UPDATE item SET note = '{round_number}'")
            db.converge("item")
    db.converge(locked)
    assert db.gaps() == []


def test_verify_finds_rows_that_a_damaged_key_hides(replicate: Callable[..., Replica]) -> None:
    db = replicate(table("item"), "FOR TABLE item")
    # Such an index results from a change of the operating system's collations.
    ready = "UPDATE pg_index SET indisready = {} WHERE indrelid = 'item'::regclass".format
    db.hide("item", f"{ready('false')}; INSERT INTO item VALUES (20, 'twin'); {ready('true')}")
    checked = db.node.cli("connector", "verify", "db", "--check", check=False)
    assert checked.returncode
    assert "is null or repeated" in checked.stdout + checked.stderr
