"""Schema changes and repairs with migrations, concurrent writes, crashes and table commands."""

import itertools
import re
import threading
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor

from lake import wait_until

from cdc.replica import Replica, table

Replicate = Callable[..., Replica]
RENAME = "ALTER TABLE t RENAME {} TO {};".format


def assert_verified(db: Replica, status: str = "equal") -> None:
    assert [row["status"] for row in db.node.json("connector", "verify", "db")] == [status]


def test_names_are_reused_swapped_and_restored(replicate: Replicate) -> None:
    db = replicate(table("t"))
    db.apply(RENAME("note", "x") + "UPDATE t SET x = 'kept';" + RENAME("x", "note"), "t")
    db.execute(RENAME("note", "old"))
    db.run("--full")
    assert db.node.sql("SELECT DISTINCT note FROM t") == [("kept",)]
    db.apply("ALTER TABLE t ADD note text DEFAULT 'fresh'", "t", columns="id, note, old")
    assert any("different column" in alert for alert in db.alerts("schema_changed"))
    swap = RENAME("note", "x") + RENAME("old", "note") + RENAME("x", "old")
    db.apply(swap, "t", columns="id, note, old")
    db.apply(RENAME("id", "code") + "DELETE FROM t WHERE code > 2")
    assert db.node.sql("SELECT id FROM t ORDER BY id") == [(1,), (2,)]
    assert_verified(db)
    assert not db.node.json("table", "verify", "silver.t", "--from-bronze").get("faults")


def test_types_change_during_a_streaming_run(replicate: Replicate) -> None:
    db = replicate(
        """CREATE TABLE t (id int PRIMARY KEY, a int, b int, c date, d bool, e text, f jsonb);
        INSERT INTO t VALUES (1, 1, 1, '2030-01-01', true, '[1]', '[1]')"""
    )
    db.stream()
    db.execute(
        """ALTER TABLE t ALTER id TYPE text, ALTER a TYPE float8, ALTER b TYPE numeric,
            ALTER c TYPE timestamptz, ALTER d TYPE text, ALTER e TYPE jsonb USING e::jsonb,
            ALTER f TYPE text;
        INSERT INTO t VALUES ('01', 1e-40, 0.123456789, now(), 'maybe', '[2]', 'plain')"""
    )
    db.converge("t", columns="id, a, b, c, d, e::text, f")
    db.execute("UPDATE t SET c = 'infinity'")
    assert_verified(db)
    assert not db.alerts("values_unreadable")
    assert db.node.sql("SELECT DISTINCT c > '9999-12-31' FROM t") == [(True,)]


def test_text_that_gains_a_type_is_reported(replicate: Replicate) -> None:
    db = replicate(table("t"))
    db.apply("ALTER TABLE t ALTER note TYPE int USING id")
    assert "retype-column t note" in " ".join(db.alerts("schema_changed"))
    db.node.cli("table", "retype-column", "t", "note", "int", "--yes")
    db.check("t")


def test_a_dropped_source_column_stops_a_hand_written_pack(replicate: Replicate) -> None:
    db = replicate(table("t"), copy=False)
    pack = re.sub(r"follows: \w+", "follows: false", db.infer())
    db.pin(pack)
    db.run()
    db.execute("ALTER TABLE t DROP note; INSERT INTO t VALUES (21)")
    for command in (["run", "start", "db", "--follow", "--full"], ["connector", "verify", "db"]):
        failed = db.node.cli(*command, check=False)
        assert failed.returncode and "remove column t.note" in failed.stdout + failed.stderr
    assert db.node.sql("SELECT count(note) FROM t") == [(20,)]
    db.pin(pack + "    known: [$.note]\n")
    db.run()
    db.check("t", columns="id")
    assert db.alerts("column_missing")


def test_an_update_that_would_break_a_view_waits(replicate: Replicate) -> None:
    db = replicate(table("t") + "ALTER TABLE t ADD n int DEFAULT 1")
    db.node.cli("sql", "CREATE VIEW totals AS SELECT sum(n) AS n FROM t")
    db.execute("ALTER TABLE t ALTER n TYPE text; UPDATE t SET n = 'many'")
    assert db.node.cli("run", "start", "db", "--follow", check=False).returncode
    assert "totals" in db.alerts("schema_mismatch")[0]
    db.node.cli("sql", "DROP VIEW totals")
    db.run()
    db.check("t", columns="id, n")


def test_table_commands_and_undo_keep_the_pack_inferred(replicate: Replicate) -> None:
    db = replicate(table("t") + "ALTER TABLE t ADD pin int, ADD qty text DEFAULT '3'")

    def columns() -> set[str]:
        return {name for name in db.node.json("sql", "SELECT * FROM t")[0] if name[0] != "_"}

    db.node.cli("table", "drop-column", "t", "pin", "--yes")
    db.node.cli("table", "retype-column", "t", "qty", "int64", "--yes")
    db.apply(RENAME("pin", "code") + RENAME("note", "memo") + "ALTER TABLE t ADD n int DEFAULT 2")
    assert columns() == {"id", "note", "qty", "n"}
    db.node.cli("undo", "t", "--yes")
    assert columns() == {"id", "note", "qty"}
    db.apply("UPDATE t SET memo = 'again' WHERE id = 1")
    assert_verified(db, "repaired")
    assert db.node.sql("SELECT count(note), sum(qty), sum(n) FROM t") == [(20, 60, 40)]


def test_a_new_inference_adds_the_new_name_of_a_column(replicate: Replicate) -> None:
    db = replicate(table("t") + "ALTER TABLE t ADD kg int DEFAULT 3")
    db.apply(RENAME("note", "memo") + RENAME("kg", "mass"))
    assert db.infer() == db.infer()
    db.apply("UPDATE t SET memo = 'new' WHERE id = 1")
    db.converge("t", columns="id, memo, mass")
    assert db.node.sql("SELECT count(*) FROM t WHERE note = memo") == [(20,)]
    db.node.cli("table", "drop-column", "t", "kg", "--yes")
    db.apply(
        "ALTER TABLE t ADD note text DEFAULT 'reused', ALTER mass TYPE numeric(4, 1) USING 2.5",
        "t",
        columns="id, note, memo, mass",
    )


def test_concurrent_writes_are_not_differences(replicate: Replicate) -> None:
    db = replicate(table("t", 5000), "FOR TABLE t")
    db.stream()
    done = threading.Event()

    def write() -> None:
        for n in itertools.takewhile(lambda _: not done.wait(0.05), range(10, 2500)):
            db.execute(
                f"UPDATE t SET id = -id WHERE id = {n}; UPDATE t SET note = {n} WHERE id = 9"
            )

    with ThreadPoolExecutor(1) as pool:
        writer = pool.submit(write)
        try:
            assert_verified(db)
            db.hide("t", "UPDATE t SET id = id + 9000 WHERE id < 4 AND id > 0")
            (report,) = db.node.json("connector", "verify", "db")
        finally:
            done.set()
        writer.result()
    assert [report[name] for name in ("missing", "changed", "surplus")] == [3, 0, 3]
    db.converge("t")


def test_a_crash_interrupts_neither_an_update_nor_a_repair(replicate: Replicate) -> None:
    db = replicate(table("t", 2000), "FOR TABLE t")

    def crash(point: str, *command: str) -> None:
        db.node.kill()
        db.node.start(crash_at=point)
        db.node.cli(*command, check=False)
        wait_until("the node crashes", lambda: not db.node.alive(), 60)
        db.node.start()

    db.hide("t", "UPDATE t SET id = -id WHERE id % 7 = 0")
    crash("bronze.commit.before:1", "connector", "verify", "db")
    db.converge("t")
    assert_verified(db)
    db.execute(RENAME("note", "memo") + "UPDATE t SET memo = 'new'")
    crash("bronze.commit.before:1", "run", "start", "db")
    assert_verified(db)
    assert db.node.sql("SELECT DISTINCT note FROM t") == [("new",)]
