"""Keys are compared by value, and an older table changes only when it is repaired."""

import datetime
import json
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pyarrow as pa
import pyarrow.parquet as pq
import pytest
from lake import Node

from .loader import Loader

PACK = """
pack: NAME
entities:
  - name: NAME
    table: NAME
    streams: [NAME]
    key: {path: $.id}
    fields:
      - {name: id, type: int64, from: $.id}
      - {name: n, type: int64, from: $.n}
"""
# Lists one record, whose value is the account's token.
TAP = """#!/usr/bin/env python3
import json, sys
if "--discover" in sys.argv:
    stream = {"tap_stream_id": "seats", "stream": "seats", "key_properties": ["id"]}
    print(json.dumps({"streams": [{**stream, "schema": {"type": "object"}, "metadata": []}]}))
elif "--help" not in sys.argv:
    record = {"id": 1, "n": json.load(open("config.json"))["token"]}
    print(json.dumps({"type": "RECORD", "stream": "seats", "record": record}))
"""


def pin(loader: Loader, text: str) -> None:
    loader.node.cli(
        "pack", "load", str(Path(loader.write("p/entities.yaml", text)).parent), "--pin"
    )


def connect(node: Node, name: str, kind: str, **config: Any) -> None:
    node.cli("connector", "create", "--name", name, "--kind", kind, "--config", json.dumps(config))


def watch(node: Node, name: str, **config: Any) -> Loader:
    folder = Loader(node, node.source / name)
    folder.directory.mkdir()
    connect(node, name, "files", url=str(folder.directory), stream=name, settle_ms=0, **config)
    return folder


def read(folder: Loader, name: str, lines: str) -> None:
    folder.write(name, lines)
    folder.node.cli("run", "start", folder.directory.name, "--follow")


def alerts(node: Node, kind: str) -> list[str]:
    return [alert["message"] for alert in node.json("quality", "alerts") if alert["kind"] == kind]


@pytest.fixture
def private(tmp_path: Path) -> Iterator[Loader]:
    """A node that the test starts itself."""
    tap = tmp_path / "tap-seats"
    tap.write_text(TAP)
    tap.chmod(0o755)
    node = Node(tmp_path, settings=[f"sources.taps={tap}", "ingest.silver_commit_interval=100ms"])
    yield Loader(node, tmp_path / "input")
    node.kill()


def test_equal_values_are_one_key_in_every_format_and_after_widening(loader: Loader) -> None:
    head, name = "meter,day,peak,n", ("--name", "readings")
    loader.load("a.csv", f"{head} / 7,2026-05-04,TRUE,1", *name, "--key", "meter,day,peak")
    loader.load("b.ndjson", '{"meter":7.0,"day":"2026-05-04T00:00:00Z","peak":true,"n":2}', *name)
    assert loader.values("readings") == [2]
    times = [datetime.datetime(2026, 5, 4, hour, tzinfo=datetime.UTC) for hour in (0, 9)]
    rows = {"meter": [7.0, 7.5], "day": times, "peak": [True, True], "n": [3, 4]}
    pq.write_table(pa.table(rows), loader.directory / "c.parquet")
    loader.node.cli("load", str(loader.directory / "c.parquet"), *name)
    assert loader.values("readings") == [3, 4]
    loader.load("d.csv", f"{head} / 7.5,2026-05-04 11:00+02:00,true,5 / 007,soon,true,6", *name)
    assert loader.values("readings") == [3, 5, 6]
    loader.node.cli("table", "verify", "readings")
    loader.node.cli("table", "verify", "readings", "--from-bronze")


def test_two_spellings_in_one_file_refute_a_guessed_key(loader: Loader) -> None:
    loader.load("parts.csv", "id,n / 31,1 / 47,2")
    assert "not unique" in loader.refusal("parts.csv", "id,n / 52,3 / 52.0,4")


def test_replacement_forgets_that_a_text_key_was_a_number(loader: Loader) -> None:
    loader.load("builds.csv", "tag,n / 1,1 / 2,2", "--key", "tag")
    loader.load("builds.csv", "tag,n / 1,3 / 1.0,4 / 1.0.1,5", "--replace")
    assert loader.values("builds") == [3, 4, 5]


def test_a_numeric_key_that_widens_to_text_is_compared_as_text(loader: Loader) -> None:
    loader.load("tags.csv", "tag,n / 1.1,1 / 1.25,2", "--key", "tag")
    loader.load("tags.csv", "tag,n / 1.10,3 / 1.25,4 / 1.2.1,5")
    assert loader.values("tags") == [1, 3, 4, 5]
    loader.node.cli("undo", "tags", "--yes")
    assert loader.values("tags") == [1, 2]


def test_a_guessed_key_that_repeats_within_a_file_stops_an_edited_pack(loader: Loader) -> None:
    node, folder = loader.node, watch(loader.node, "tickets")
    folder.write("1.csv", "ticket_id,n / 31,1 / 47,2")
    pack = node.cli("pack", "infer", "--connector", "tickets", as_json=False).stdout
    pin(loader, re.sub(r"follows: \w+", "follows: false", pack))
    read(folder, "2.csv", "ticket_id,n / 47,3 / 47,3")
    between = "".join(f"{key},0 / " for key in range(100, 400))
    folder.write("3.csv", f"ticket_id,n / 52,4 / {between}52,5")
    message = node.cli("run", "start", "tickets", "--follow", check=False).stderr
    assert "repeats within a file at 3.csv" in message
    assert loader.values("tickets WHERE ticket_id = 52") == []
    keyless = "key: {per_record: true, rekey: true}"
    pin(loader, pack.replace("key: {path: '$.ticket_id'}", keyless))
    node.cli("run", "start", "tickets", "--follow")
    node.cli("table", "rebuild", "tickets")
    assert loader.values("tickets WHERE ticket_id = 52") == [4, 5]


def test_a_repeated_key_stops_an_inferred_stream_before_it_loses_a_row(loader: Loader) -> None:
    node, folder = loader.node, watch(loader.node, "orders")
    folder.write("1.csv", "order_id,n / 31,1 / 47,2")
    pack = node.cli("pack", "infer", "--connector", "orders", as_json=False).stdout
    pin(loader, pack)
    run = ("run", "start", "orders", "--follow")
    node.cli(*run)
    folder.write("1.csv", "order_id,n / 31,1 / 47,2 / 31,3")
    for _ in range(2):
        assert node.cli(*run, check=False).returncode
        assert loader.values("orders") == [1, 2]
    (message,) = [text for text in alerts(node, "schema_mismatch") if "stream orders" in text]
    pin(loader, pack.replace("origin: {", f"origin: {{{message.split('`')[5]}, "))
    node.cli(*run)
    assert loader.values("orders") == [2, 3]


def test_each_way_of_making_a_key_text_says_if_numbers_stay_equal(loader: Loader) -> None:
    node, warning = loader.node, "7 and 7.0 remain one key"
    for line in ["7,1", "7.0,2"]:
        loader.load("lots.csv", f"lot,n / {line}", "--key=lot")
    assert warning in " ".join(loader.load("lots.csv", "lot,n / x,3")["notices"])
    assert loader.values("lots") == [2, 3]

    folder = watch(node, "pens")
    folder.write("1.csv", "id,n / 7,1 / 31,2")
    pin(loader, node.cli("pack", "infer", "--connector", "pens", as_json=False).stdout)
    read(folder, "2.csv", "id,n / x,3 / 7.0,4")
    assert warning in " ".join(alerts(node, "schema_changed"))
    assert loader.values("pens") == [2, 3, 4]
    node.cli("table", "retype-column", "pens", "id", "string", "--yes")
    assert loader.values("pens") == [1, 2, 3, 4]

    pack = PACK.replace("NAME", "inks")
    pin(loader, pack)
    path = Path(loader.write("p/entities.yaml", pack.replace("int64", "string", 1)))
    done = node.cli("pack", "load", str(path.parent), "--pin", as_json=False)
    assert warning in done.stdout + done.stderr


def test_a_stream_waits_rather_than_round_stored_decimals(loader: Loader) -> None:
    node, folder, exact = loader.node, watch(loader.node, "funds"), "123456789012345678.25"
    folder.write("1.ndjson", f'{{"n":{exact}}}')
    pin(loader, node.cli("pack", "infer", "--connector", "funds", as_json=False).stdout)
    run = ("run", "start", "funds", "--follow")
    node.cli(*run)
    folder.write("2.ndjson", '{"n":0.123456789}')
    failed = node.cli(*run, check=False)
    assert "would round 1 stored" in failed.stdout + failed.stderr
    node.cli("table", "retype-column", "funds", "n", "decimal(38,9)", "--yes")
    node.cli(*run)
    assert loader.values("funds", "n::text") == ["0.123456789", exact + "0000000"]


def test_only_the_same_credentials_take_over_a_deleted_connectors_rows(private: Loader) -> None:
    node = private.node
    node.start()
    node.token = node.tenant("acme")
    pin(private, PACK.replace("NAME", "seats"))
    for token, rows in [(11, [11]), (22, [11, 22]), (11, [11, 22])]:
        connect(node, "seats", "singer", tap="tap-seats", config={"token": token})
        node.cli("run", "start", "seats", "--follow")
        node.cli("connector", "delete", "seats", "--yes")
        assert private.values("seats") == rows
    assert len(alerts(node, "key_scope_changed")) == 1
    node.cli("table", "verify", "seats")

    # The user states that a new token belongs to the last account.
    config = {"tap": "tap-seats", "config": {"token": 33}}
    create = ("connector", "create", "--name", "seats", "--kind", "singer", "--config")
    warning = node.cli(*create, json.dumps(config), as_json=False).stderr
    node.cli("run", "start", "seats", "--follow")
    repair = ("table", "verify", "seats", "--repair", "--merge-scope")
    assert "no deleted connector" in node.cli(*repair, "other", check=False).stderr
    assert node.json(*repair, warning.split("--merge-scope ")[1].split("`")[0])["merged_rows"] == 1
    assert private.values("seats") == [22, 33]

    for shop, token, rows in [("a", 44, [44]), ("a", 55, [55]), ("b", 66, [55, 66])]:
        node.cli("connector", "delete", "seats", "--yes")
        connect(node, "seats", "singer", tap="tap-seats", config={"shop": shop, "token": token})
        node.cli("run", "start", "seats", "--follow")
        assert private.values("seats") == [22, 33, *rows]


def test_repair_merges_appended_rows_once_the_key_is_declared(loader: Loader) -> None:
    node = loader.node
    loader.load("boxes.csv", "id,n / 31,1 / 47,2")
    loader.load("more.csv", "id,n / 47,3 / ,4", "--name", "boxes", "--append")
    node.cli("table", "verify", "boxes")
    pack, key = node.cli("pack", "show", "boxes", as_json=False).stdout, "key: {path: '$.id'}"
    pin(loader, pack.replace(key, f"{key}\n    # The key is declared."))
    assert node.json("table", "verify", "boxes", "--repair")["merged_rows"] == 1
    assert loader.values("boxes") == [1, 3, 4]


def test_repair_merges_the_scope_that_a_recreated_connector_lost(loader: Loader) -> None:
    node, folder = loader.node, watch(loader.node, "racks")
    pin(loader, PACK.replace("NAME", "racks"))
    read(folder, "1.csv", "id,n / 5,1 / 6,2")
    node.cli("connector", "delete", "racks", "--yes")
    config = {"url": str(folder.directory), "stream": "racks", "settle_ms": 0}
    connect(node, "racks", "files", **config)
    config["key_scope"] = node.json("connector", "show", "racks")["id"]
    node.cli("connector", "update", "racks", "--config", json.dumps(config))
    read(folder, "1.csv", "id,n / 5,3")
    assert node.json("table", "verify", "racks", "--repair")["merged_rows"] == 1
    assert loader.values("racks") == [2, 3]
