"""Tables without a key, whose rows may be equal."""

from collections.abc import Callable

from cdc.replica import Replica, table

Replicate = Callable[..., Replica]
LOG = """CREATE TABLE log (id int, note text); ALTER TABLE log REPLICA IDENTITY FULL;
    INSERT INTO log VALUES (1, 'same'), (1, 'same'), (1, 'same'), (2, 'other'), (3, '');"""
ONE_OF = "ctid = (SELECT min(ctid) FROM log WHERE id = {})".format


def test_equal_rows_are_changed_one_at_a_time(replicate: Replicate) -> None:
    db = replicate(LOG + "CREATE TABLE plain (id int, note text);" + table("a"))
    db.check("log", "plain", "a")
    db.apply("INSERT INTO plain VALUES (1, 'x'), (1, 'x'); INSERT INTO log TABLE plain", "plain")
    for sql in (
        f"DELETE FROM log WHERE {ONE_OF(1)}",
        f"UPDATE log SET id = 2, note = 'other' WHERE {ONE_OF(1)}; DELETE FROM log WHERE id = 2",
        "INSERT INTO log VALUES (7, 'a'), (7, 'a'); UPDATE log SET note = note || 'b'",
        "TRUNCATE log; INSERT INTO log VALUES (8, 'a'), (8, 'a'); COMMIT; UPDATE log SET id = 9",
    ):
        db.apply(sql, "log")
    assert db.gaps() == []
    refused = db.node.cli("connector", "verify", "db", check=False)
    assert "its table has no key" in refused.stdout + refused.stderr


def test_ddl_and_a_full_run_replace_the_rows(replicate: Replicate) -> None:
    db = replicate(LOG)
    db.apply(
        "ALTER TABLE log ADD n int DEFAULT 4; DELETE FROM log WHERE id = 2", "log", columns="id, n"
    )
    assert any("being copied again" in gap for gap in db.gaps())
    db.apply(f"DELETE FROM log WHERE {ONE_OF(1)}", "log")
    db.run("--full")
    db.check("log")
