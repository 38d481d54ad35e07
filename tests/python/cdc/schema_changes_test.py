"""An inferred pack follows a table's columns, and a hand-written one makes the stream wait."""

import re
from collections.abc import Callable

from cdc.replica import Replica, table

Replicate = Callable[..., Replica]
PARTS = """CREATE TABLE part (id int PRIMARY KEY, note text, kg numeric(4, 1), spec jsonb, bin int);
    INSERT INTO part SELECT n, 'part ' || n, n / 2.0, '[1]', n FROM generate_series(1, 40) n;"""


def test_an_inferred_pack_follows_two_tables_at_once(replicate: Replicate) -> None:
    db = replicate(PARTS + table("shelf"))
    db.apply(
        """UPDATE part SET note = 'before' WHERE id = 1;
        ALTER TABLE part RENAME note TO interim; UPDATE part SET interim = 'between' WHERE id = 2;
        ALTER TABLE part RENAME interim TO title; ALTER TABLE part RENAME spec TO sheet;
        ALTER TABLE part ALTER kg TYPE numeric(9, 3), ALTER bin TYPE text, ADD due date;
        INSERT INTO part VALUES (41, 'after', 12345.678, '[2]', '007', '2031-02-03');
        ALTER TABLE shelf DROP note, ADD depth int DEFAULT 4"""
    )
    query = "SELECT id, {}, kg, {}::text, bin, due FROM part ORDER BY id".format
    assert db.node.sql(query("note", "spec")) == db.execute(query("title", "sheet"))
    db.check("shelf", columns="id, depth")
    assert db.node.sql("SELECT count(*) FROM part__changes WHERE note IS NULL") == [(0,)]
    assert "widened kg to decimal(9,3)" in " ".join(db.alerts("schema_changed"))
    (dropped,) = db.alerts("column_missing")
    assert "shelf.note" in dropped


def test_a_hand_written_pack_waits_for_the_edit_in_its_alert(replicate: Replicate) -> None:
    db = replicate(PARTS, copy=False)
    pack = db.infer().replace("name: bin,", "name: place,")
    db.pin(pack)
    db.run()
    query = "SELECT id, {}, kg FROM part ORDER BY id".format
    before = db.node.sql(query("note"))
    db.execute(
        """ALTER TABLE part RENAME note TO title; ALTER TABLE part ALTER kg TYPE numeric(9, 3);
        UPDATE part SET kg = 0.125 WHERE id = 2; DELETE FROM part WHERE id = 3"""
    )
    failed = db.node.cli("run", "start", "db", "--follow", check=False)
    assert failed.returncode and "no longer fits" in failed.stdout + failed.stderr
    db.stream()
    db.await_reason("no longer fits")
    assert db.node.sql(query("note")) == before
    (alert,) = db.alerts("schema_mismatch")
    path, kind = re.findall("needs `(.*?)`", alert)
    db.pin(pack.replace("from: '$.note'", path).replace("type: 'decimal(4,1)'", kind))
    db.converge("part", columns="id, kg")
    assert db.node.sql(query("note")) == db.execute(query("title"))
