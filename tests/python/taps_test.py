"""Programs that read sources: real taps, a real source of Airbyte, and a tap whose node dies."""

import json
import os
import re
import select
import signal
import sys
from decimal import Decimal

import pytest
from lake import ROOT, Node, wait_until

sys.path.insert(0, str(ROOT / "tests" / "standin"))
from answers import Server

JSONL = ROOT / ".venv-taps" / "bin" / "tap-jsonl"
POSTGRES = ROOT / ".venv-tap-postgres" / "bin" / "tap-postgres"
REST = ROOT / ".venv-tap-rest" / "bin" / "tap-rest-api-msdk"
FAKER = ROOT / ".venv-source-faker" / "bin" / "source-faker"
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
# Makes two processes of a tap, which tell their ids and print nothing. `timeout` takes a group so.
FORKING = """import os, signal
os.setpgid(0, 0)
os.fork()
with open("{told}", "a") as told:
    told.write(f"{{os.getpid()}}\\n")
signal.pause()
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


def created(node, tap, config, kind="singer"):
    """A tenant with the connector `crm`."""
    node.token = node.tenant("acme")
    about = json.dumps({"tap": tap, "config": config})
    create = ["--name", "crm", "--kind", kind, "--config", about]
    return node.cli("connector", "create", "--tenant", "acme", *create, check=False)


def pinned(node, directory, text):
    """The connector's streams have this pack."""
    directory.mkdir()
    (directory / "entities.yaml").write_text(text)
    node.cli("pack", "load", str(directory), "--pin", "--tenant", "acme")


def test_a_singer_tap_fills_a_table_that_follows_it(tmp_path):
    with Node(tmp_path, settings=[f"sources.taps={JSONL}"]) as node:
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


@pytest.mark.parametrize(("key", "rows"), [(["a", "b", "c"], 27), (["b"], 3)])
def test_an_inferred_pack_has_the_key_that_the_tap_names(tmp_path, key, rows):
    records = [{"a": n // 9, "b": n // 3 % 3, "c": n % 3, "line_id": n} for n in range(27)]
    (tmp_path / "lines.jsonl").write_text("".join(json.dumps(r) + "\n" for r in records))
    config = {"path": str(tmp_path / "lines.jsonl"), "stream_name": "lines", "primary_keys": key}
    with Node(tmp_path, settings=[f"sources.taps={JSONL}"]) as node:
        assert created(node, "tap-jsonl", config).returncode == 0
        inferred = node.cli("pack", "infer", "--connector", "crm", as_json=False)
        assert "unique key" not in inferred.stderr
        pinned(node, tmp_path / "crm", inferred.stdout)
        assert node.settled(node.run(connector="crm"))["status"] == "succeeded"
        assert node.sql("SELECT count(*), max(line_id) FROM lines") == [(rows, 26)]


def test_a_key_that_is_a_guess_is_told(tmp_path):
    tap = tmp_path / "tap-numbers"
    keyless = COUNTING.replace('"key_properties": ["id"]', '"key_properties": []')
    tap.write_text(keyless.replace('"id": i,', '"id": i % 2,'))
    tap.chmod(0o755)
    with Node(tmp_path, settings=[f"sources.taps={tap}"]) as node:
        assert created(node, "tap-numbers", {"log": str(tmp_path / "begun")}).returncode == 0
        warnings = node.cli("pack", "infer", "--connector", "crm", as_json=False).stderr
        assert "for numbers: every record becomes a row" in warnings


def test_a_tap_goes_on_where_the_last_commit_was(tmp_path):
    tap = tmp_path / "tap-numbers"
    tap.write_text(COUNTING)
    tap.chmod(0o755)
    with Node(tmp_path, settings=[f"sources.taps={tap}", "ingest.batch_bytes=256KiB"]) as node:
        log = tmp_path / "begun"
        assert created(node, "tap-numbers", {"log": str(log)}).returncode == 0
        # The tap says that prices may have decimals, though none has.
        inferred = node.cli(
            "pack", "infer", "--tenant", "acme", "--connector", "crm", as_json=False
        )
        assert "from: '$.price', type: 'decimal(38,6)'" in inferred.stdout, inferred.stdout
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


def test_a_tap_is_asked_for_its_streams_once_a_run(tmp_path):
    tap, asked = tmp_path / "tap-numbers", tmp_path / "asked"
    noted = f"    print(file=open({str(asked)!r}, 'a'), flush=True)\n    about ="
    tap.write_text(COUNTING.replace("    about =", noted))
    tap.chmod(0o755)
    with Node(tmp_path, settings=[f"sources.taps={tap}"]) as node:
        created(node, "tap-numbers", {"log": str(tmp_path / "begun")})
        pinned(node, tmp_path / "numbers", PACK)
        for _ in range(2):
            asked.write_text("")
            node.cli("run", "start", "crm", "--follow")
            assert asked.read_text() == "\n"


def test_a_database_is_tables_that_follow_it(tmp_path, database):
    node = Node(tmp_path, settings=[f"sources.taps={POSTGRES}"])
    url, connection = database.create()
    with connection:
        connection.execute("CREATE TABLE customer (id int PRIMARY KEY, name text, paid numeric)")
        connection.execute(
            "INSERT INTO customer VALUES (1, 'Ann', 1.5), (2, '007', 2), (3, 'C', 3)"
        )
        node.start()
        try:
            config = {"host": "127.0.0.1", "port": database.port, "user": "postgres"}
            config |= {"password": "none", "database": url.split("/")[-1]}
            config |= {"filter_schemas": ["public"]}
            creation = created(node, "tap-postgres", config)
            assert creation.returncode == 0, creation.stderr
            infer = ["pack", "infer", "--tenant", "acme", "--connector", "crm"]
            pinned(node, tmp_path / "crm", node.cli(*infer, as_json=False).stdout)
            assert node.settled(node.run(connector="crm"))["status"] == "succeeded"
            rows = "SELECT id, name FROM public_customer ORDER BY id"
            assert node.sql(rows) == [(1, "Ann"), (2, "007"), (3, "C")]
            connection.execute("UPDATE customer SET name = 'Eve' WHERE id = 1")
            connection.execute("DELETE FROM customer WHERE id = 2")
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
        messages = [{"type": "RECORD", "record": {"id": i}, **about} for i in ids]
        messages += [{"type": "ACTIVATE_VERSION", **about}] * activates
        messages.append({"type": "STATE", "value": version})
        tap.with_suffix(".out").write_text("".join(json.dumps(m) + "\n" for m in messages))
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


class Tickets(Server):
    """An API with pages of two, which is asked for what changed since a time."""

    def __init__(self):
        self.tickets, self.since = {}, []
        super().__init__()

    def put(self, key, state, day):
        self.tickets[key] = {"id": key, "state": state, "updated": f"2026-03-{day:02}T00:00:00Z"}

    def answer(self, path, asked, body, headers):
        self.since.append(since := asked.get("since", ""))
        matching = [ticket for ticket in self.tickets.values() if ticket["updated"] >= since]
        matching.sort(key=lambda ticket: ticket["updated"])
        page = int(asked.get("page", 1))
        following = {"next_page": page + 1} if 2 * page < len(matching) else {}
        return {"tickets": matching[2 * page - 2 : 2 * page], **following}


def test_floats_and_a_key_that_a_tap_tells_only_as_it_reads(tmp_path):
    tap = tmp_path / "tap-numbers"
    tap.write_text(REPLAY)
    tap.chmod(0o755)
    node = Node(tmp_path, settings=[f"sources.taps={tap}"])

    def prints(*rows):
        schema = {"type": "SCHEMA", "stream": "numbers", "key_properties": ["a", "b"]}
        records = [dict(zip(["id", "a", "b", "paid", "score"], row, strict=True)) for row in rows]
        lines = [schema, *({"type": "RECORD", "stream": "numbers", "record": r} for r in records)]
        tap.with_suffix(".out").write_text("".join(json.dumps(line) + "\n" for line in lines))

    def read():
        node.cli("run", "start", "crm", "--follow")
        return node.sql("SELECT id, paid, score FROM numbers ORDER BY id")

    NAN = pytest.approx(float("nan"), nan_ok=True)

    node.start()
    try:
        assert created(node, "tap-numbers", {}).returncode == 0
        prints((1, 1, 1, 0.1, 1 / 3), (2, 1, 2, None, 1e-25))
        pack = node.cli("pack", "infer", "--connector", "crm", as_json=False).stdout
        pack = re.sub(r"follows: \w+", "follows: false", pack)
        pinned(node, tmp_path / "crm", pack)
        assert read() == [(1, Decimal("0.1"), 1 / 3), (2, None, 1e-25)]
        prints((3, 1, 2, 2 / 3, float("nan")))
        assert read() == [(1, Decimal("0.1"), 1 / 3), (3, None, NAN)]

        # The column was no amount after all. Bronze has what it could not hold.
        pinned(node, tmp_path / "floats", pack.replace("decimal(38,6)", "float64"))
        wait_until("it is made again", lambda: read() == [(1, 0.1, 1 / 3), (3, 2 / 3, NAN)], 60)
        small = "SELECT DISTINCT paid FROM numbers__changes WHERE paid < 0.5"
        assert node.sql(small) == [(0.1,)]
        assert not node.json("table", "verify", "silver.numbers", "--from-bronze").get("faults")
        assert node.json("deadletter", "list") == []
    finally:
        node.kill()


def test_a_tap_of_an_api_is_given_its_state(tmp_path):
    with Node(tmp_path, settings=[f"sources.taps={REST}"]) as node:
        with Tickets() as api:
            for key in range(1, 6):
                api.put(key, "open", day=key)
            stream = {"name": "tickets", "path": "/tickets", "records_path": "$.tickets[*]"}
            stream |= {"primary_keys": ["id"], "replication_key": "updated"}
            stream |= {"source_search_field": "since", "source_search_query": "$last_run_date"}
            stream |= {"start_date": "2026-01-01T00:00:00Z"}
            config = {"api_url": api.address, "streams": [stream]}
            config |= {"pagination_request_style": "jsonpath_paginator"}
            config |= {"next_page_token_path": "$.next_page"}
            assert created(node, "tap-rest-api-msdk", config).returncode == 0
            infer = node.cli("pack", "infer", "--connector", "crm", as_json=False)
            pinned(node, tmp_path / "crm", infer.stdout)
            assert node.settled(node.run(connector="crm"))["read"] == 5
            api.put(2, "closed", day=9)
            # It gives the last record of the run before again.
            assert node.settled(node.run(connector="crm"))["read"] == 2
            assert api.since[-1].startswith("2026-03-05")
        states = [(key, "closed" if key == 2 else "open") for key in range(1, 6)]
        assert node.sql("SELECT id, state FROM tickets ORDER BY id") == states


def test_a_source_of_airbyte_fills_a_table_and_is_given_its_state(tmp_path):
    with Node(tmp_path, settings=[f"sources.taps={FAKER}"]) as node:
        config = {"count": 120, "seed": 1, "parallelism": 1, "always_updated": False}
        assert created(node, "source-faker", config, "airbyte").returncode == 0
        infer = ["pack", "infer", "--connector", "crm", "--stream", "users"]
        pinned(node, tmp_path / "crm", node.cli(*infer, as_json=False).stdout)
        for read in (120, 0):
            (run,) = node.json("run", "start", "crm", "--stream", "users")
            ended = node.settled(run["id"])
            assert (ended["status"], ended["read"]) == ("succeeded", read), ended
        assert node.sql("SELECT count(DISTINCT id), count(email) FROM users") == [(120, 120)]


@pytest.mark.parametrize(
    ("deed", "limit", "told"),
    [
        ("signal.pause()", {"silence_seconds": 2}, "printing nothing for 2 s"),
        ("[print('working') for _ in iter(int, 1)]", {"run_seconds": 2}, "running longer than 2 s"),
        ("[print('working') for _ in iter(int, 1)]", {"output_mib": 1}, "printing more than 1 MiB"),
        ("bytearray(1 << 30)", {"memory_mib": 512}, "MemoryError"),
    ],
)
def test_a_tap_is_held_to_its_limits(tmp_path, deed, limit, told):
    tap = tmp_path / "tap-numbers"
    tap.write_text(COUNTING.replace("def read(", f"import signal; {deed}\ndef read("))
    tap.chmod(0o755)
    with Node(tmp_path, settings=[f"sources.taps={tap}"]) as node:
        node.token = node.tenant("acme")
        config = json.dumps({"tap": "tap-numbers", **limit})
        node.cli("connector", "create", "--name", "crm", "--kind", "singer", "--config", config)
        pinned(node, tmp_path / "numbers", PACK)
        run = node.run(connector="crm")
        wait_until("the run tells why", lambda: told in json.dumps(node.get_run(run)), 60)


def test_a_silent_tap_and_its_child_end_with_a_node_that_is_killed(tmp_path):
    tap, pid_file = tmp_path / "tap-numbers", tmp_path / "processes"
    tap.write_text(COUNTING.replace("def read(", FORKING.format(told=pid_file) + "def read("))
    tap.chmod(0o755)
    with Node(tmp_path, settings=[f"sources.taps={tap}"]) as node:
        assert created(node, "tap-numbers", {}).returncode == 0
        pinned(node, tmp_path / "numbers", PACK)
        node.run(connector="crm")
        wait_until("both run", lambda: pid_file.exists() and len(pid_file.read_text().split()) == 2)
        processes = [os.pidfd_open(int(pid)) for pid in pid_file.read_text().split()]
        assert not select.select(processes, [], [], 0)[0]
    left = [process for process in processes if not select.select([process], [], [], 10)[0]]
    for process in left:
        signal.pidfd_send_signal(process, signal.SIGKILL)
    assert not left
