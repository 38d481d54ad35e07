"""Programs that read sources: a real Singer tap, and one whose node dies over it."""

import json

from lake import ROOT, Node, free_ports, wait_until
from sql_compare.postgres import postgres

JSONL = ROOT / ".venv-taps" / "bin" / "tap-jsonl"
POSTGRES = ROOT / ".venv-tap-postgres" / "bin" / "tap-postgres"
# Prints the numbers from its state on, with a state behind each hundred.
COUNTING = """#!/usr/bin/env python3
import json, pathlib, sys, time
if "--help" in sys.argv:
    sys.exit()
if "--discover" in sys.argv:
    about = {"replication-method": "INCREMENTAL", "replication-key": "id"}
    schema = {"type": "object", "properties": {"price": {"type": "number"}}}
    stream = {"tap_stream_id": "numbers", "stream": "numbers", "schema": schema}
    metadata = [{"breadcrumb": [], "metadata": about}]
    print(json.dumps({"streams": [{**stream, "key_properties": ["id"], "metadata": metadata}]}))
    sys.exit()
def read(name):
    return json.loads(pathlib.Path(name).read_text())
known = "--state" in sys.argv
begin = read(sys.argv[sys.argv.index("--state") + 1]) if known else 0
with open(read("config.json")["log"], "a") as log:
    log.write(f"{begin}\\n")
for i in range(begin, 20_000):
    record = {"id": i, "price": 5, "text": "." * 100}
    print(json.dumps({"type": "RECORD", "stream": "numbers", "record": record}))
    if i % 100 == 99:
        print(json.dumps({"type": "STATE", "value": i + 1}))
"""
PACK = """
pack: numbers
entities:
  - name: Number
    table: number
    streams: [numbers]
    key: {path: $.id}
    fields:
      - {name: id, type: int64, from: $.id}
    known: [$.price, $.text]
"""


def created(node, tap, config):
    """A tenant with the connector `crm`."""
    node.token = node.tenant("acme")
    about = json.dumps({"tap": tap, "config": config})
    create = ["--name", "crm", "--kind", "singer", "--config", about]
    return node.cli("connector", "create", "--tenant", "acme", *create, check=False)


def pinned(node, directory, text):
    """The connector's streams have this pack."""
    directory.mkdir()
    (directory / "entities.yaml").write_text(text)
    node.cli("pack", "load", str(directory), "--pin", "--tenant", "acme")


def test_a_singer_tap_fills_a_table_that_follows_it(tmp_path):
    node = Node(tmp_path, settings=[f"sources.taps={JSONL}"])
    node.start()
    try:
        contacts = tmp_path / "contacts.jsonl"
        people = [
            {"id": i, "name": f"Person {i}", "vip": i % 2 == 0, "owes": i / 2} for i in range(10)
        ]

        def write():
            contacts.write_text("".join(json.dumps(p) + "\n" for p in people))

        write()
        config = {"path": str(contacts), "stream_name": "contacts", "primary_keys": ["id"]}
        refused = created(node, "sh", config)
        assert refused.returncode and "sources.taps" in refused.stderr, refused
        create = ["--name", "crm", "--kind", "singer", "--config"]
        about = json.dumps({"tap": "tap-jsonl", "full_streams": ["contacts"], "config": config})
        node.cli("connector", "create", "--tenant", "acme", *create, about)
        assert (
            "contacts.jsonl" not in node.cli("connector", "show", "--tenant", "acme", "crm").stdout
        )
        (stream,) = node.json("connector", "discover", "--tenant", "acme", "crm")
        assert stream["name"] == "contacts", stream
        infer = ["--connector", "crm", "--stream", "contacts"]
        pack = node.cli("pack", "infer", "--tenant", "acme", *infer, as_json=False).stdout
        pinned(node, tmp_path / "crm", pack)
        assert node.settled(node.run(connector="crm"))["status"] == "succeeded"
        rows = "SELECT id, name, vip, owes FROM contacts ORDER BY id"
        assert node.sql(rows) == [tuple(p.values()) for p in people]
        # More decimals than any record had that the pack was inferred from.
        people[3].update(name="Somebody else", owes=1.375)
        people.pop()
        write()
        assert node.settled(node.run(connector="crm"))["status"] == "succeeded"
        assert node.sql(rows) == [tuple(p.values()) for p in people]
    finally:
        node.kill()


def test_a_tap_goes_on_where_the_last_commit_was(tmp_path):
    tap = tmp_path / "tap-numbers"
    tap.write_text(COUNTING)
    tap.chmod(0o755)
    node = Node(tmp_path, settings=[f"sources.taps={tap}", "ingest.batch_bytes=256KiB"])
    node.start()
    try:
        log = tmp_path / "begun"
        assert created(node, "tap-numbers", {"log": str(log)}).returncode == 0
        # The tap says that prices may have decimals, though none has.
        found = node.cli("pack", "infer", "--tenant", "acme", "--connector", "crm", as_json=False)
        assert "name: price, type: 'decimal(38,6)'" in found.stdout, found.stdout
        pinned(node, tmp_path / "numbers", PACK)
        node.kill()
        node.start(crash_at="bronze.commit.after:3")
        node.run(connector="crm", check=False)
        wait_until("the node dies in the midst of it", lambda: not node.alive(), 60)
        node.start()
        count = "SELECT count(*), min(id), max(id) FROM number"
        wait_until("all are there", lambda: node.sql(count) == [(20_000, 0, 19_999)], 60)
        begun = [int(line) for line in log.read_text().split()]
        assert begun[:2] == [0, 0] and 0 < begun[2] < 20_000, begun
    finally:
        node.kill()


def test_a_database_is_tables_that_follow_it(tmp_path):
    node = Node(tmp_path, settings=[f"sources.taps={POSTGRES}"])
    (port,) = free_ports(1)
    with postgres(port, listen_addresses="127.0.0.1") as connect, connect() as database:
        database.execute("CREATE TABLE customer (id int PRIMARY KEY, name text, paid numeric)")
        database.execute("INSERT INTO customer VALUES (1, 'Ann', 1.5), (2, '007', 2), (3, 'C', 3)")
        node.start()
        try:
            config = {"host": "127.0.0.1", "port": port, "user": "postgres", "password": "none"}
            config |= {"database": "postgres", "filter_schemas": ["public"]}
            made = created(node, "tap-postgres", config)
            assert made.returncode == 0, made.stderr
            infer = ["pack", "infer", "--tenant", "acme", "--connector", "crm"]
            pinned(node, tmp_path / "crm", node.cli(*infer, as_json=False).stdout)
            assert node.settled(node.run(connector="crm"))["status"] == "succeeded"
            rows = "SELECT id, name FROM public_customer ORDER BY id"
            assert node.sql(rows) == [(1, "Ann"), (2, "007"), (3, "C")]
            database.execute("UPDATE customer SET name = 'Eve' WHERE id = 1")
            database.execute("DELETE FROM customer WHERE id = 2")
            assert node.settled(node.run(connector="crm"))["status"] == "succeeded"
            assert node.sql(rows) == [(1, "Eve"), (3, "C")]
        finally:
            node.kill()


# Prints the messages of a file.
REPLAY = """#!/bin/sh
case "$*" in
  *--help*) ;;
  *--discover*) echo '{"streams": [{"stream": "numbers", "replication_method": "INCREMENTAL"}]}' ;;
  *) cat "$0.out" ;;
esac
"""


def test_a_version_that_a_tap_activates_is_the_whole_table(tmp_path):
    tap = tmp_path / "tap-replay"
    tap.write_text(REPLAY)
    tap.chmod(0o755)
    node = Node(tmp_path, settings=[f"sources.taps={tap}"])
    node.start()

    def after(version, ids, activates=True):
        about = {"stream": "numbers", "version": version}
        said = [{"type": "RECORD", "record": {"id": i}, **about} for i in ids]
        said += [{"type": "ACTIVATE_VERSION", **about}] * activates
        said.append({"type": "STATE", "value": version})
        tap.with_suffix(".out").write_text("".join(json.dumps(m) + "\n" for m in said))
        assert node.settled(node.run(connector="crm"))["status"] == "succeeded"
        return [row[0] for row in node.sql("SELECT id FROM number ORDER BY id")]

    try:
        assert created(node, "tap-replay", {}).returncode == 0
        pinned(node, tmp_path / "numbers", PACK)
        assert after(1, range(100)) == list(range(100))
        assert after(1, [100]) == list(range(101)), "the same version grows"
        assert after(2, [5, 200]) == [5, 200]
        assert after(3, []) == []
        assert after(3, [1, 2]) == [1, 2]
        assert after(4, [7], activates=False) == [1, 2, 7]
    finally:
        node.kill()
