"""Times, intervals and arrays pass through maintenance, schema changes and other readers."""

import contextlib
import datetime as dt
import json
import re
from collections.abc import Callable
from decimal import Decimal

import pytest
from iceberg_tables.readers import shared_duckdb
from lake import Node, wait_until
from pyiceberg.table import StaticTable
from servers import Database
from sql_compare.__main__ import Comparison
from sql_compare.constructs.events import with_events
from sql_compare.replicated import ListenerSides
from sql_compare.replicated import replicate as replicate_tables

from cdc.native_types import CHANGES, COLUMNS, TRIP
from cdc.replica import Replica

Replicate = Callable[..., Replica]
SHIFT = """CREATE TABLE shift (id int PRIMARY KEY, room char(3), starts timestamp, ends time,
        rest interval, hours int[]);
    INSERT INTO shift VALUES (1, 'a', '2026-05-01 08:00', '16:00', '90 minutes', '{8,NULL}')"""
TEXT_PACK = """pack: db
entities:
  - name: shift
    table: shift
    streams: [shift]
    key: {path: $.id}
    fields:
      - {name: id, type: int64, from: $.id}
      - {name: room, type: string, from: $.room}
      - {name: starts, type: timestamp, from: $.starts}
      - {name: ends, type: string, from: $.ends}
      - {name: rest, type: string, from: $.rest}
      - {name: hours, type: string, from: $.hours}
"""
SLOT_PACK = """pack: slots
entities:
  - name: slot
    table: slot
    streams: [slot]
    key: {path: $.at, and: [$.span]}
    fields:
      - {name: starts, type: time, from: $.at}
      - {name: span, type: interval, from: $.span}
      - {name: fees, type: 'list<decimal(4,1)>', from: '$.fees[*]'}
      - {name: since, type: local_timestamp, from: $.since, format: '%d.%m.%Y %H:%M'}
"""


def assert_same(db: Replica, sql: str, in_source: str | None = None) -> None:
    with contextlib.closing(ListenerSides(db)) as sides:
        assert sorted(sides.answered(sql)) == sorted(sides.expected(in_source or sql))


def test_maintenance_and_history_keep_the_values(replicate: Replicate) -> None:
    db = replicate(TRIP, "FOR TABLE trip")
    db.apply(f"CREATE TABLE first AS TABLE trip; {CHANGES}")
    for command in (["compact"], ["verify", "--from-bronze"], ["rebuild"]):
        db.node.cli("table", *command, "silver.trip")
        assert_same(db, f"SELECT {COLUMNS} FROM trip")
    inserts = f"SELECT {COLUMNS} FROM trip__changes WHERE _change = 'insert' AND id < 9"
    assert_same(db, inserts, f"SELECT {COLUMNS} FROM first")
    assert db.node.sql("SELECT count(DISTINCT takes) FROM trip__history WHERE id = 2") == [(2,)]
    db.hide("trip", "UPDATE trip SET legs[2] = '1 microsecond' WHERE id = 1")
    assert db.node.cli("connector", "verify", "db", "--check", check=False).returncode
    db.node.cli("connector", "verify", "db")
    assert_same(db, f"SELECT {COLUMNS} FROM trip")


def test_other_readers_get_the_values(replicate: Replicate) -> None:
    db = replicate(TRIP)
    db.apply(CHANGES)
    (state,) = db.node.json("table", "publish", "silver.trip")
    plain = "id, leaves, stops, loads, shares, speeds, checks, days, slots"
    sql = f"SELECT {plain}, boards::time, takes::interval, legs::interval[] FROM {{}} ORDER BY id"
    published = shared_duckdb().sql(sql.format(f"iceberg_scan('{state['path']}')"))
    assert published.fetchall() == db.execute(sql.format("trip"))
    rows = StaticTable.from_metadata(state["path"]).scan().to_arrow().select(plain.split(", "))
    expected = db.execute(f"SELECT {plain} FROM trip ORDER BY id")
    assert sorted(tuple(row.values()) for row in rows.to_pylist()) == expected
    db.check("trip", columns=f"{plain}, gate, boards, calls, seen")
    for output in ("table", "json"):
        shown = db.node.cli("--output", output, "sql", "SELECT * FROM trip", as_json=False).stdout
        assert "06:05:00.000001" in shown and "720 hours" in shown


def test_marts_and_erasure_keep_the_other_rows(replicate: Replicate) -> None:
    db = replicate(TRIP)
    columns = "id, gate, place, leaves, boards, takes, stops, loads, legs"
    db.node.cli("sql", f"CREATE MATERIALIZED VIEW plan AS SELECT {columns} FROM trip")
    db.apply(f"{CHANGES}; UPDATE trip SET stops = '{{x,kim@crew.example}}' WHERE id = 11")
    wait_until("the view is refreshed", lambda: db.node.sql("SELECT count(*) FROM plan") == [(7,)])
    assert_same(db, f"SELECT {columns} FROM plan", f"SELECT {columns} FROM trip")
    typed = "SELECT sum(id) / 5, min(place)::text FROM {} WHERE gate <> 'B7 '"
    assert_same(db, typed.format("plan"), typed.format("trip"))
    listed = """SELECT format_type(atttypid, atttypmod) FROM pg_attribute
        WHERE attrelid = '{}'::regclass AND attname IN ('id', 'gate', 'loads')"""
    assert_same(db, listed.format("plan"), listed.format("trip"))
    db.node.cli("explain", "row", "gold.plan", "id=1", "gate=B7   ", "takes=1 mons")
    db.node.cli("erase", "run", "--subject=kim@crew.example", "--other-rows", "erase", "--yes")
    for name in ("trip", "plan"):
        others = f"SELECT {columns} FROM trip WHERE id <> 11"
        assert_same(db, f"SELECT {columns} FROM {name}", others)
    bronze = db.node.sql("SELECT payload FROM bronze.postgres_trip")
    assert "kim@" not in str(bronze)


@pytest.mark.parametrize("key", ["gate", "boards"])
def test_a_mart_is_refreshed_by_such_a_key(replicate: Replicate, key: str) -> None:
    others = """INSERT INTO trip (id, gate, boards)
        SELECT n, n, time '12:00' + n * interval '1 s' FROM generate_series(100, 2000, 20) n"""
    db = replicate(f"{TRIP}; {others}", copy=False)
    query = f"SELECT {key}, sum(crew) AS crew FROM trip GROUP BY {key}"
    mart = {"name": "crews", "description": "Crews", "sql": "crews.sql", "grain": [key], "by": key}
    (pack := db.node.dir / db.name).mkdir()
    (pack / "marts.yaml").write_text(json.dumps({"marts": [{**mart, "debounce_seconds": 1}]}))
    (pack / "crews.sql").write_text(query)
    db.infer()
    for change in ("SELECT", "UPDATE trip SET crew = 9 WHERE id = 1", CHANGES):
        db.apply(change)
        wait_until("the mart is built", lambda: not db.node.json("mart", "list")[0]["stale"])
        with contextlib.closing(ListenerSides(db)) as sides:
            verdict = sides.compare(f"SELECT {key}, crew FROM crews", other=query)
        assert verdict.kind == "same", verdict


def test_the_pack_follows_changes_of_type(replicate: Replicate) -> None:
    db = replicate(SHIFT)
    db.apply("""ALTER TABLE shift ALTER id TYPE bigint, ALTER room TYPE text,
            ALTER starts TYPE timestamptz, ALTER hours TYPE numeric(25, 1)[], ADD breaks time[];
        INSERT INTO shift VALUES (5000000000, 'b ', now(), NULL, NULL, '{7.5}', '{12:00}')""")
    with contextlib.closing(ListenerSides(db)) as sides:
        verdict = sides.compare("SELECT * FROM shift")
    assert verdict.kind == "same", verdict
    assert db.node.sql("SELECT DISTINCT hours[1] FROM shift__changes WHERE id = 1") == [(8,)]


def test_the_order_of_an_enum_follows_its_labels(replicate: Replicate) -> None:
    db = replicate(TRIP)
    query = "SELECT array_agg(id ORDER BY place, id) FROM trip"
    db.execute("ALTER TYPE seat ADD VALUE 'middle' AFTER 'window'")
    for change in (
        "UPDATE trip SET place = 'middle' WHERE id = 4",
        "ALTER TYPE seat RENAME VALUE 'aisle' TO 'inner'",
        "ALTER TABLE trip ALTER place TYPE text",
    ):
        with pytest.raises(Exception, match="invalid input value for enum"):
            db.node.sql("SELECT id FROM trip WHERE place < 'roof'")
        db.apply(change)
        assert_same(db, query)


@pytest.mark.parametrize("is_copied", [False, True])
def test_a_value_that_does_not_fit_makes_its_column_text(
    replicate: Replicate, is_copied: bool
) -> None:
    odd = "INSERT INTO shift VALUES (2, NULL, NULL, '24:00', '3000000 hours', '{{1},{2}}')"
    db = replicate(f"{SHIFT}; {odd}" if is_copied else SHIFT)
    db.apply(f"{odd} ON CONFLICT DO NOTHING")
    assert db.node.sql("SELECT ends, rest, hours FROM shift ORDER BY id") == [
        ("16:00:00", "PT1H30M", "{8,NULL}"),
        ("24:00:00", "PT3000000H", "{{1},{2}}"),
    ]
    assert "widened hours to string" in str(db.alerts("schema_changed"))
    assert all(map(all, db.node.sql("SELECT ends, rest, hours FROM shift__changes")))
    db.node.cli("table", "verify", "silver.shift", "--from-bronze")


def test_stored_columns_keep_their_types_until_they_are_retyped(replicate: Replicate) -> None:
    db = replicate(SHIFT, copy=False)
    db.pin(TEXT_PACK)
    db.run()
    query = "SELECT room, starts, ends, rest, hours FROM shift"
    expected = [
        ("a  ", dt.datetime(2026, 5, 1, 8, tzinfo=dt.UTC), "16:00:00", "PT1H30M", "{8,NULL}")
    ]
    assert not re.search("sql_type|list<|local_", db.infer())
    db.apply("ALTER TABLE shift ADD days date[] DEFAULT '{2026-05-01}'", "shift", columns="days")
    assert db.node.sql(query) == expected
    types = {"starts": "local_timestamp", "ends": "time", "rest": "interval", "hours": "int[]"}
    for column, kind in types.items():
        db.node.cli("table", "retype-column", "shift", column, kind, "--yes")
    assert_same(db, query)
    assert_same(db, f"{query}__changes WHERE _change = 'insert'", query)
    retype = ("table", "retype-column", "shift", "hours", "--yes")
    assert "does not fit" in db.node.cli(*retype, "list<date>", check=False).stderr
    db.node.cli(*retype, "string")
    assert db.node.sql("SELECT DISTINCT hours FROM shift__changes") == [("{8,NULL}",)]


def test_keys_of_these_types_identify_rows(replicate: Replicate) -> None:
    key = "room, starts, ends, rest, hours"
    db = replicate(
        f"{SHIFT}; ALTER TABLE shift DROP CONSTRAINT shift_pkey, ADD PRIMARY KEY ({key})"
    )
    for change in (
        "UPDATE shift SET id = 2",
        "UPDATE shift SET rest = '1 day'",
        "DELETE FROM shift",
    ):
        db.apply(change)
        assert_same(db, "SELECT * FROM shift")
        db.node.cli("table", "verify", "silver.shift")


def test_files_are_validated_and_merged_by_value(node: Node) -> None:
    (pack := node.dir / "slots").mkdir()
    (pack / "entities.yaml").write_text(SLOT_PACK)
    records = [
        {"at": "5:15 PM", "span": "PT90M", "fees": [1]},
        {"at": "17:15:00", "span": "01:30", "fees": [2.5, None], "since": "29.03.2026 02:30"},
        {"at": "18:00", "span": "1 hour", "fees": [1, 0.25]},
        {"at": "25:00", "span": "1 hour"},
        {"at": "19:00", "span": "soon"},
    ]
    (node.source / "slots.ndjson").write_text("\n".join(map(json.dumps, records)))
    node.setup("slots", "slots", pack, stream="slot", settle_ms=0)
    node.cli("run", "start", "slots", "--follow", check=False)
    assert node.sql("SELECT starts, fees, since FROM slot") == [
        (dt.time(17, 15), [Decimal("2.5"), None], dt.datetime(2026, 3, 29, 2, 30))
    ]
    assert node.sql("SELECT count(*) FROM system.dead_letters") == [(3,)]


def test_a_join_key_has_the_wider_type(replicate: Replicate) -> None:
    db = replicate(
        """CREATE TABLE size (id int PRIMARY KEY, small int2, big int8, exact numeric(6, 1));
        INSERT INTO size VALUES (1, 1, 1, 1), (3, 3, 3, 3), (5, 7, 5000000000, 5.5)"""
    )
    for other in ("id", "big", "exact"):
        sides = ["(SELECT small AS k FROM size) a", f"(SELECT s.{other} FROM size s) b(k)"]
        for join in (" JOIN ", " LEFT JOIN ", " RIGHT JOIN "):
            for tables in (join.join(sides), join.join(reversed(sides))):
                values = "(k / 2)::float8, (k * 30000::int2)::int8, count(*)"
                assert_same(db, f"SELECT {values} FROM {tables} USING (k) GROUP BY k ORDER BY k")
                assert_same(db, f"SELECT k, count(a.k) FROM {tables} USING (k) GROUP BY k")


def test_generated_queries_have_the_same_results_and_types(node: Node, database: Database) -> None:
    with contextlib.closing(replicate_tables(with_events(), node, database.port)) as db:
        done = Comparison(lambda: ListenerSides(db), seed=1, seconds_to_shrink=2).run(range(300))
    assert not done.faults, "\n\n".join(fault.text for fault in done.faults)
    assert done.counts["same"] > 290, done.counts
