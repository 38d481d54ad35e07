"""Tables without a key, under concurrent writes and failures."""

import json
import random
import threading
from collections.abc import Callable

import psycopg
import pytest
from lake import wait_until

from cdc.keyless_test import LOG
from cdc.replica import Replica

Replicate = Callable[..., Replica]
ROWS = """CREATE TABLE log (id int, note text); ALTER TABLE log REPLICA IDENTITY FULL;
    INSERT INTO log SELECT n % 500, repeat('x', 200) FROM generate_series(1, 30000) n"""
TOTALS = "SELECT id, note, count(*) FROM log GROUP BY 1, 2 ORDER BY 1, 2"


def write_until(db: Replica, done: threading.Event, seed: int) -> None:
    choice = random.Random(seed)
    with psycopg.connect(db.url, options="-c synchronous_commit=off") as connection:
        while not done.wait(0.02):
            # Writers use separate IDs, so they never wait for each other.
            key = 2 * choice.randrange(5) + seed
            single_row = f"ctid = (SELECT min(ctid) FROM log WHERE id = {key})"
            with connection.transaction(), connection.transaction():
                connection.execute(f"INSERT INTO log VALUES ({key}, 'new'), ({key}, 'new')")
                change = choice.choice(["DELETE FROM log", "UPDATE log SET note = 'changed'"])
                connection.execute(f"{change} WHERE {single_row}")


@pytest.mark.parametrize("crash_at", [None, "bronze.commit.after:1", "bronze.commit.after:4"])
def test_writes_during_the_copy_count_once(replicate: Replicate, crash_at: str | None) -> None:
    db, done = replicate(ROWS, copy=False), threading.Event()
    db.infer()
    writers = [threading.Thread(target=write_until, args=(db, done, seed)) for seed in (0, 1)]
    for writer in writers:
        writer.start()
    try:
        if crash_at:
            db.node.kill()
            db.node.start(crash_at=crash_at)
            db.node.cli("run", "start", "db", "--mode", "streaming", check=False)
            wait_until("the node crashes", lambda: not db.node.alive(), 60)
            db.node.start()
        else:
            db.stream()
        db.execute("INSERT INTO log VALUES (-1, 'marker')")
        marked = "SELECT 1 FROM log WHERE id = -1"
        wait_until("the copy is followed", lambda: db.node.sql(marked), 120)
        done.wait(3)
    finally:
        done.set()
        for writer in writers:
            writer.join()
    wait_until("the rows are equal", lambda: db.node.sql(TOTALS) == db.execute(TOTALS), 120)
    assert db.gaps() == []


def test_large_values_nulls_and_reordered_partitions_are_matched(replicate: Replicate) -> None:
    db = replicate(
        """CREATE TABLE log (id int, note text, body text) PARTITION BY LIST (id);
        CREATE TABLE ones (body text, note text, id int);
        ALTER TABLE log ATTACH PARTITION ones FOR VALUES IN (1);
        CREATE TABLE rest PARTITION OF log DEFAULT;
        ALTER TABLE ones ALTER body SET STORAGE EXTERNAL, REPLICA IDENTITY FULL;
        ALTER TABLE rest REPLICA IDENTITY FULL;
        INSERT INTO log VALUES (1, 'a', repeat('x', 9999)), (2, 'b', NULL), (2, NULL, 'b'),
            (NULL, NULL, NULL)"""
    )
    db.apply(
        """UPDATE log SET note = 'c' WHERE id = 1; UPDATE log SET id = 1 WHERE body = 'b';
        DELETE FROM log WHERE id IS NULL""",
        "log",
        columns="coalesce(id, 0), coalesce(note, '-'), md5(coalesce(body, '-'))",
    )
    assert db.gaps() == []


def test_the_delete_of_a_rejected_row_is_reported(replicate: Replicate) -> None:
    db = replicate(
        LOG + "ALTER TABLE log ALTER id TYPE text; INSERT INTO log VALUES ('x', 'no')", copy=False
    )
    db.pin(
        """pack: db
entities:
  - name: log
    table: log
    streams: [log]
    key: {per_record: true}
    fields:
      - {name: id, from: $.id, type: int64}
      - {name: note, from: $.note, type: string}
"""
    )
    db.run()
    db.apply("DELETE FROM log WHERE id IN ('x', '2')", "log", columns="note")
    assert ["is not in Silver" in gap for gap in db.gaps()] == [True]


@pytest.mark.parametrize(
    ("stream", "key"),
    [
        ("other", "{path: $.id}"),
        ("log", "{per_record: true, rekey: true}"),
        ("log", "{path: $.id, scope: $.note}"),
    ],
)
def test_a_pack_that_could_not_find_a_row_again_is_refused(
    replicate: Replicate, stream: str, key: str
) -> None:
    db = replicate(LOG, copy=False)
    field = json.dumps({"name": "id", "from": "$.id", "type": "int64"})
    entity = f"name: log, table: log, streams: [{stream}], key: {key}, fields: [{field}]"
    db.pin(f"pack: db\nentities: [{{{entity}}}]")
    refused = db.node.cli("run", "start", "db", "--stream", "log", "--follow", check=False)
    assert "stream log has no key, so it needs a pack" in refused.stdout + refused.stderr


def test_connect_reads_every_table(replicate: Replicate) -> None:
    db = replicate(LOG + "CREATE TABLE plain AS SELECT 1 AS id, 'a' AS note", copy=False)
    config = json.dumps({"url": db.url})
    done = db.node.cli("connect", "postgres", "--name", "all", "--config", config, as_json=False)
    assert "key" not in done.stderr.replace("without a key", "")
    db.execute("INSERT INTO plain VALUES (1, 'b')")
    db.node.cli("sync", "all")
    db.check("log", "plain")
    db.node.cli("connector", "delete", "all", "--yes")
