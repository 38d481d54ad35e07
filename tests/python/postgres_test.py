"""Tables of PostgreSQL, copied and then followed by its log."""

import datetime
import decimal
import json

import psycopg
import pytest
from lake import wait_until

PACK = """
pack: shop
entities:
  - name: Item
    table: item
    streams: [item]
    key: {path: $.id}
    fields:
      - {name: id, type: string, from: $.id}
      - {name: name, type: string, from: $.name}
      - {name: body, type: string, from: $.body}
      - {name: size, type: int64, from: $.size}
"""
SLOTS = "SELECT slot_name FROM pg_replication_slots WHERE database = current_database()"


class Shop:
    """A database with the table `item`, and a tenant that follows it."""

    def __init__(self, node, database):
        self.node, (self.url, self.connection) = node, database.create()
        self.run = self.connection.execute
        self.run("CREATE TABLE item (id text PRIMARY KEY, name text, body text)")
        # Large values lie outside their rows, and the log leaves them out where they do not change.
        self.run("ALTER TABLE item ALTER body SET STORAGE EXTERNAL")
        self.run("CREATE PUBLICATION lakewright FOR TABLE item")
        node.token = node.tenant("acme")

    def connect(self, **config):
        config = json.dumps({"url": self.url, "poll_seconds": 0.1, **config})
        flags = ["--name", "shop", "--kind", "postgres", "--config", config]
        return self.node.cli("connector", "create", *flags, check=False)

    def pin(self, text=PACK):
        (self.node.dir / "shop").mkdir()
        (self.node.dir / "shop" / "entities.yaml").write_text(text)
        self.node.cli("pack", "load", str(self.node.dir / "shop"), "--pin")

    def read(self, *flags):
        self.node.cli("run", "start", "shop", "--follow", *flags)

    def is_equal(self, columns="id, name, body"):
        rows = f"SELECT {columns} FROM item"
        return sorted(self.node.sql(rows), key=str) == sorted(self.run(rows), key=str)

    def follows(self, *statements, columns="id, name, body"):
        for statement in statements:
            self.run(statement)
        self.read()
        assert self.is_equal(columns), statements

    def records(self):
        return self.node.sql("SELECT count(*) FROM bronze.postgres_item")[0][0]


@pytest.fixture
def shop(node, database):
    shop = Shop(node, database)
    yield shop
    shop.connection.close()


def many(first, last):
    return f"INSERT INTO item SELECT n, 'item ' || n FROM generate_series({first}, {last}) AS n"


def test_a_table_is_copied_and_then_follows_every_kind_of_change(shop):
    assert shop.connect().returncode == 0
    shop.pin()
    odd = "('a', 'it''s \"so\"\\', repeat('x', 9000)), (' a', '', ''), ('', NULL, NULL)"
    shop.follows(many(1, 300), f"INSERT INTO item VALUES {odd}")
    assert shop.records() == 303
    shop.follows("UPDATE item SET name = 'new' WHERE id = 'a'", "DELETE FROM item WHERE id = '7'")
    assert shop.records() == 305, "nothing is read twice"
    shop.follows("UPDATE item SET id = 'b' WHERE id = 'a'")
    shop.follows("BEGIN; DELETE FROM item WHERE id = '8'; INSERT INTO item VALUES ('8', 'x'); END")
    shop.follows("BEGIN; DELETE FROM item; ROLLBACK")
    # What is committed later is newer, though it was written first.
    with psycopg.connect(shop.url) as slow:
        slow.execute("INSERT INTO item VALUES ('slow')")
        shop.follows("INSERT INTO item VALUES ('quick')")
    shop.follows("ALTER TABLE item REPLICA IDENTITY FULL", "UPDATE item SET name = 'all'")
    # The log has no row of a new column's default.
    shop.follows("ALTER TABLE item ADD size int DEFAULT 5", columns="id, name, body, size")
    shop.follows(f"BEGIN; {many(400, 450)}; TRUNCATE item; {many(1, 3)}; END")
    shop.follows("TRUNCATE item")
    shop.follows(many(1, 100))
    assert shop.node.json("deadletter", "list") == []
    faults = shop.node.json("table", "verify", "silver.item", "--from-bronze").get("faults")
    assert not faults

    (slot,) = shop.run(SLOTS).fetchone()
    left = (
        "SELECT count(*) FROM pg_logical_slot_peek_binary_changes(%s, NULL, NULL, %s, %s, %s, %s)"
    )
    options = (slot, "proto_version", "1", "publication_names", "lakewright")
    assert shop.run(left, options).fetchone() == (0,), "the server keeps no log for what is read"
    assert shop.node.json("connector", "delete", "shop", "--yes")["warning"] == ""
    assert shop.run(SLOTS).fetchall() == []


def test_a_table_is_copied_again_where_the_log_lacks_changes(shop):
    assert shop.connect().returncode == 0
    shop.pin()
    shop.follows(many(1, 100))
    (slot,) = shop.run(SLOTS).fetchone()
    shop.follows(f"SELECT pg_drop_replication_slot('{slot}')", "DELETE FROM item WHERE id > '3'")
    # So it is after the lake was restored from a backup.
    ahead = f"SELECT pg_replication_slot_advance('{slot}', pg_current_wal_lsn())"
    shop.follows("DELETE FROM item WHERE id = '1'", ahead)
    assert [a["kind"] for a in shop.node.json("quality", "alerts")].count("slot_lost") >= 1
    anew = "CREATE TABLE item (id text PRIMARY KEY, name text, body text)"
    shop.follows("DROP TABLE item", anew, many(5, 9), "ALTER PUBLICATION lakewright ADD TABLE item")
    rename = "ALTER TABLE item RENAME {} TO {}".format
    shop.follows(rename("id", "key"), "DELETE FROM item WHERE key = '5'", rename("key", "id"))
    shop.follows("ALTER TABLE item DROP body, ADD body text DEFAULT 'new'", many(5, 5))
    before = shop.records()
    shop.read("--full")
    assert shop.records() == before + 5 and shop.is_equal()


def test_a_row_that_is_too_large_does_not_keep_others_from_going(shop):
    assert shop.connect().returncode == 0
    shop.pin()
    shop.follows(many(1, 3))
    shop.run("UPDATE item SET body = repeat('x', 20000000) WHERE id = '1'")
    shop.run("DELETE FROM item WHERE id = '2'")
    shop.read("--full")
    assert shop.node.sql("SELECT id, body FROM item ORDER BY id") == [("1", None), ("3", None)]
    assert len(shop.node.json("deadletter", "list")) == 1


def test_a_copy_goes_on_behind_its_last_commit_while_rows_change(shop):
    node = shop.node
    shop.run("INSERT INTO item SELECT n, repeat('x', 500) FROM generate_series(1, 8000) AS n")
    assert shop.connect().returncode == 0
    shop.pin()
    node.kill()
    node.settings.append("ingest.batch_bytes=64KiB")
    node.start(crash_at="bronze.commit.after:3")
    node.cli("run", "start", "shop", "--mode", "streaming", check=False)
    wait_until("the node dies in the midst of the copy", lambda: not node.alive(), 60)
    shop.run("UPDATE item SET name = 'new' WHERE id IN ('1', '999')")
    shop.run("DELETE FROM item WHERE id = '10'")
    node.start()
    wait_until("the table is there", shop.is_equal, 90)
    # Each updated row may have moved to a block that the copy had not read.
    assert 8_003 <= shop.records() <= 8_005


def test_types_are_inferred_and_looking_makes_no_slot(shop):
    shop.run("CREATE SCHEMA sales; CREATE TYPE mood AS ENUM ('ok')")
    shop.run(
        'CREATE TABLE sales."Order" (region text, n int, paid numeric(9, 2), is_open bool, '
        "day date, at timestamptz, extra jsonb, mood mood, secret text, score float8, "
        "PRIMARY KEY (region, n)) PARTITION BY LIST (region)"
    )
    shop.run('CREATE TABLE sales.rest PARTITION OF sales."Order" DEFAULT')
    shop.run(
        'CREATE PUBLICATION "Sales" FOR TABLE sales."Order" '
        "(region, n, paid, is_open, day, at, extra, mood, score) WHERE (n > 0) "
        "WITH (publish_via_partition_root)"
    )
    row = "'eu', %s, 12.5, true, '2026-03-05', '2026-03-05 17:15+01', '{\"a\": 1}', 'ok', 'hidden'"
    insert = f'INSERT INTO sales."Order" VALUES ({row}, %s)'
    for n in (0, 1):
        shop.run(insert, [n, 2])
    assert shop.connect(publication="Sales").returncode == 0
    pack = shop.node.cli("pack", "infer", "--connector", "shop", as_json=False).stdout
    assert "key: {path: '$.region', and: ['$.n']}" in pack
    shop.pin(pack)
    assert shop.run(SLOTS).fetchall() == []
    shop.read()
    for n in (-1, 2):
        shop.run(insert, [n, 1e-9 / 3])
    shop.read()
    at = datetime.datetime(2026, 3, 5, 16, 15, tzinfo=datetime.UTC)
    same = (decimal.Decimal("12.5"), True, at.date(), at, "1", "ok")
    rows = "SELECT n, paid, is_open, day, at, extra ->> 'a', mood FROM sales_order ORDER BY n"
    assert shop.node.sql(rows) == [(1, *same), (2, *same)]
    assert shop.node.sql("SELECT score FROM sales_order ORDER BY n") == [(2,), (1e-9 / 3,)]
    assert "hidden" not in str(shop.node.sql("SELECT payload FROM bronze.postgres_sales_order"))


def test_what_cannot_be_followed_is_told(shop):
    node = shop.node

    def tested(**config):
        created = shop.connect(**config)
        if created.returncode:
            return created.stderr
        done = node.cli("connector", "test", "shop", check=False)
        shown = node.cli("connector", "show", "shop").stdout
        node.cli("connector", "delete", "shop", "--yes")
        return done.stdout + done.stderr + shown

    guarded = shop.url.replace("postgres@", "guarded@")
    good = tested(url=guarded, password="sesame-open")
    assert "has 1 tables" in good and "sesame" not in good
    assert "password authentication failed" in tested(url=guarded, password="another")
    assert "set `password` instead" in tested(url=guarded.replace("@", ":pw@"))
    assert "CREATE PUBLICATION" in tested(publication="other")
    shop.run("CREATE PUBLICATION some_changes FOR TABLE item WITH (publish = 'insert')")
    assert "omits some operations" in tested(publication="some_changes")
    shop.run("CREATE USER plain")
    assert "replication" in tested(url=shop.url.replace("postgres@", "plain@")).lower()
    shop.run("ALTER USER plain REPLICATION")
    assert "permission denied" in tested(url=shop.url.replace("postgres@", "plain@"))
    shop.run("CREATE TABLE log (id int PRIMARY KEY, line text)")
    shop.run("ALTER PUBLICATION lakewright ADD TABLE log (line)")
    assert "omits the key" in tested()
