"""Values and changes that PostgreSQL has either reach the lake or are reported."""

import json
from collections.abc import Callable

from cdc.replica import Replica, table


def test_verify_reports_values_that_do_not_fit(replicate: Callable[..., Replica]) -> None:
    db = replicate(
        """CREATE TABLE fee (id int PRIMARY KEY, a text, b text, due date);
        INSERT INTO fee VALUES (1, '1', '1', NULL), (2, '2', 'x', NULL),
            (3, 'x', '3', 'infinity')""",
        copy=False,
    )
    db.pin("""pack: db
entities:
  - name: fee
    table: fee
    streams: [fee]
    key: {path: $.id}
    fields:
      - {name: id, type: int64, from: $.id}
      - {name: a, type: int64, from: $.a, on_error: null_and_flag}
      - {name: b, type: int64, from: $.b}
      - {name: due, type: date, from: $.due, on_error: null_and_flag}
""")
    db.run()
    done = db.node.cli("connector", "verify", "db", check=False)
    (report,) = json.loads(done.stdout)
    assert (report["status"], report["lost"], report["approximated"]) == ("differs", 2, 0)
    assert done.returncode and "column a" in done.stderr and "column b" in done.stderr
    db.execute("UPDATE fee SET a = '4', b = '4'")
    assert db.node.json("connector", "verify", "db")[0]["status"] == "equal"


def test_a_table_is_copied_after_its_schema_was_unpublished(
    replicate: Callable[..., Replica],
) -> None:
    db = replicate(table("item") + "CREATE SCHEMA other", "FOR TABLES IN SCHEMA public")
    alter = "ALTER PUBLICATION lakewright {} TABLES IN SCHEMA {};".format
    db.apply(alter("ADD", "other") + alter("DROP", "other"), "item")
    assert db.records("item") == 20 and not db.gaps()
    db.apply(
        alter("DROP", "public") + "DELETE FROM item WHERE id = 1;" + alter("ADD", "public"), "item"
    )
    db.apply(
        """ALTER TABLE item SET SCHEMA other; DELETE FROM other.item WHERE id = 2;
        ALTER TABLE other.item SET SCHEMA public""",
        "item",
    )
    assert "left the publication" in db.gaps()[0]


def test_inference_reads_money_and_omits_a_refused_table(replicate: Callable[..., Replica]) -> None:
    db = replicate(
        """CREATE TABLE log (id int PRIMARY KEY, line text);
        CREATE TABLE fee (id money PRIMARY KEY, net money);
        INSERT INTO fee VALUES (1, -1234.5), (2000, 92233720368547758.07), (3, NULL), (4, 0)""",
        "FOR TABLE log (line), fee",
        copy=False,
    )
    inferred = db.node.cli("pack", "infer", "--connector", "db", as_json=False)
    assert "stream log is omitted" in inferred.stderr and "omits the key" in inferred.stderr
    db.pin(inferred.stdout)
    db.run("--stream", "fee")
    db.execute("DELETE FROM fee WHERE id = 4::money; ALTER TABLE fee ADD tax money DEFAULT 0.07")
    db.run("--stream", "fee")
    expected = db.execute("SELECT id::numeric, net::numeric, tax::numeric FROM fee ORDER BY 1")
    assert db.node.sql("SELECT id, net, tax FROM fee ORDER BY 1") == expected
