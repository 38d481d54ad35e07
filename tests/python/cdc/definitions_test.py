"""Column types, keys, partitions and the DDL that changes rows without WAL records."""

import re
from collections.abc import Callable

import pytest

from cdc.replica import Replica, table

Replicate = Callable[..., Replica]
SALES = """CREATE TABLE sale (id int PRIMARY KEY, note text) PARTITION BY RANGE (id);
    CREATE TABLE low PARTITION OF sale FOR VALUES FROM (0) TO (10);
    CREATE TABLE high (note text, id int NOT NULL);
    ALTER TABLE sale ATTACH PARTITION high FOR VALUES FROM (10) TO (50);
    INSERT INTO sale SELECT n, 'row ' || n FROM generate_series(1, 20) n"""


def test_an_empty_table_declares_its_types_through_domains(replicate: Replicate) -> None:
    db = replicate(
        """CREATE DOMAIN weight AS numeric(7, 3); CREATE DOMAIN net AS weight;
        CREATE DOMAIN answer AS bool; CREATE DOMAIN label AS jsonb;
        CREATE TABLE parcel (
            id int PRIMARY KEY, zip text, net net, sent answer, place point, label label)""",
        copy=False,
    )
    types = dict(re.findall(r"\{name: (\w+), .*?, type: '?(\w+)", db.infer()))
    assert [types[name] for name in ("zip", "net", "place")] == ["string", "decimal", "string"]
    for key in (1, 2):
        insert = f"INSERT INTO parcel VALUES ({key}, '00501', 1.125, true, '(3,14)', '[1]')"
        db.apply(insert, "parcel", columns="id, zip, net, sent, place, label::text")


def test_a_copy_uses_the_operators_of_the_key_type(replicate: Replicate) -> None:
    db = replicate(
        """CREATE SCHEMA addon; CREATE EXTENSION citext SCHEMA addon;
        CREATE TABLE tag (id int, note addon.citext, PRIMARY KEY (note, id));
        INSERT INTO tag SELECT id, chr(65 + n + n % 2 * 32)
        FROM generate_series(0, 25) n, generate_series(1, 9) id"""
    )
    # A replacing copy reads in key order.
    db.run("--full")
    db.check("tag")
    assert db.records("tag") == 2 * 26 * 9


def test_ddl_that_changes_values_causes_a_copy(replicate: Replicate) -> None:
    db = replicate(
        """CREATE TYPE size AS ENUM ('s', 'l');
        CREATE TABLE shirt (id char(2) PRIMARY KEY, note text, sizes size[]);
        INSERT INTO shirt VALUES ('a', 'plain', '{s,l}'), ('b', 'striped', '{l}')"""
    )
    db.apply("VACUUM FULL shirt")
    assert db.records("shirt") == 2
    for ddl in (
        "ALTER TABLE shirt ALTER id TYPE char(4)",
        "UPDATE shirt SET note = 'new'; ALTER TYPE size RENAME VALUE 'l' TO 'large'",
        "ALTER TABLE shirt ALTER note TYPE text USING upper(note)",
    ):
        db.apply(ddl, "shirt", columns="id, note, sizes::text[]")


@pytest.mark.parametrize("via_root", [False, True])
def test_a_partitioned_table_is_one_stream(replicate: Replicate, via_root: bool) -> None:
    db = replicate(SALES, f"FOR TABLE sale WITH (publish_via_partition_root = {via_root})")
    assert [run["entity"] for run in db.node.json("run", "list")] == ["sale"]
    db.apply(
        """CREATE TABLE later PARTITION OF sale FOR VALUES FROM (50) TO (60);
        UPDATE sale SET id = id * 11 WHERE id IN (2, 5); DELETE FROM sale WHERE id = 12""",
        "sale",
    )
    assert db.gaps() == []
    before = db.records("sale")
    db.apply(
        """CREATE TABLE loaded (LIKE sale); INSERT INTO loaded VALUES (70, 'attached'); COMMIT;
        ALTER TABLE sale ATTACH PARTITION loaded DEFAULT""",
        "sale",
    )
    assert db.records("sale") <= before + 2, "only the new partition is copied"
    assert "a partition was attached" in db.gaps()[0]
    db.apply("TRUNCATE low", "sale")
    db.apply("ALTER TABLE sale DETACH PARTITION high", "sale")


def test_a_partition_that_no_poll_has_seen_leaves_no_rows(replicate: Replicate) -> None:
    db = replicate(SALES, "FOR TABLE sale WITH (publish_via_partition_root = true)")
    db.apply(
        """CREATE TABLE brief PARTITION OF sale DEFAULT; INSERT INTO sale VALUES (70, 'a'); COMMIT;
        DROP TABLE brief""",
        "sale",
    )
    db.apply("UPDATE sale SET note = 'later'", "sale")
    (gap,) = db.gaps()
    assert "a partition was added and removed" in gap


def test_a_pack_that_maps_partitions_keeps_their_streams(replicate: Replicate) -> None:
    db = replicate(SALES, copy=False)
    db.infer("--stream", "low")
    db.run()
    db.apply("DELETE FROM sale WHERE id = 3", "low")
    db.infer("--stream", "sale")
    db.apply("DELETE FROM sale WHERE id = 4", "sale")


def test_omitted_generated_columns_are_reported_once(replicate: Replicate) -> None:
    db = replicate(
        table("box") + "ALTER TABLE box ADD area int GENERATED ALWAYS AS (id * id) STORED"
    )
    for command in ("test", "discover"):
        assert "area" in db.node.cli("connector", command, "db").stdout
    db.apply("DELETE FROM box WHERE id = 1", "box")
    (gap,) = db.gaps()
    assert "area" in gap


def test_similar_table_names_get_separate_tables(replicate: Replicate) -> None:
    names = ["цена", "счет", "item", '"Item"']
    db = replicate("".join(table(name, rows) for rows, name in enumerate(names, 1)))
    streams = [run["entity"] for run in db.node.json("run", "list")]
    counts = [db.node.sql(f'SELECT count(*) FROM silver."{name}"')[0][0] for name in streams]
    assert sorted(counts) == [1, 2, 3, 4]


def test_changes_to_an_unlogged_table_are_copied(replicate: Replicate) -> None:
    db = replicate(table("stock"))
    unlogged = "ALTER TABLE stock SET UNLOGGED; {}; ALTER TABLE stock SET LOGGED".format
    db.execute(unlogged("UPDATE stock SET id = -id WHERE id < 5"))
    db.apply("VACUUM FULL stock", "stock")
    assert "unlogged" in db.gaps()[0]
    db.apply("TRUNCATE stock;" + unlogged("INSERT INTO stock VALUES (7, 'bulk')"), "stock")
    before = db.records("stock")
    db.apply("TRUNCATE stock; COMMIT; INSERT INTO stock VALUES (8, 'logged')", "stock")
    assert db.records("stock") == before + 2, "one delete and one insert, without a copy"


def test_json_null_differs_from_sql_null(replicate: Replicate) -> None:
    db = replicate(
        """CREATE TABLE doc (id int PRIMARY KEY, a jsonb, b json);
        INSERT INTO doc VALUES (1, 'null', NULL), (2, '"null"', 'null')"""
    )
    db.apply("INSERT INTO doc VALUES (3, NULL, 'null')", "doc", columns="id, a::text, b::text")
    assert db.node.sql("SELECT count(_extra) FROM doc") == [(0,)]
    assert not db.node.json("table", "verify", "silver.doc", "--from-bronze").get("faults")
