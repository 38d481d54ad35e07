"""An operation that may lose, repeat or restore rows reports that when it happens."""

import json
import re
from functools import partial
from pathlib import Path

import pytest
import requests
from lake import Node, clock, wait_until
from stores import Moto

from .loader import Loader
from .typed_keys_test import PACK, alerts, connect, pin, watch

ROWS = "id,n / a,1 / b,2 / c,3"
KEYLESS = ROWS.replace("id", "car")
WHOLE_LISTING = {"ascending_names": False}


@pytest.mark.parametrize(
    ("table", "lines", "first"),
    [
        ("by_position", KEYLESS, []),
        ("by_record", KEYLESS, ["--append"]),
        ("by_guess", ROWS, []),
    ],
)
def test_an_append_that_repeats_rows(
    loader: Loader, table: str, lines: str, first: list[str]
) -> None:
    def append(text: str, name: str = "log.csv") -> int:
        return loader.load(name, text, "--name", table, "--append")["inserted"]

    loader.load("log.csv", lines, "--name", table, *first)
    assert append(lines) == 0
    other = lines.split(" / ")[0] + " / x,7 / y,8"
    assert append(other) == 2
    append(other + " / z,9")
    assert loader.values(table) == [1, 2, 3, 7, 8, 9]
    assert append(other + " / z,9", "moved.csv") == 3


def test_a_new_key_that_restores_removed_rows(loader: Loader) -> None:
    loader.load("trips.csv", KEYLESS)
    loader.load("trips.csv", "car,n / a,1 / b,2", "--mode", "append")
    done = loader.node.cli("load", "--name", "trips", "--key", "car", as_json=False)
    assert "that later files updated or removed" in done.stderr
    loader.load("trips.csv", "car,n / a,1 / b,2", "--replace")
    assert loader.values("trips") == [1, 2]


def test_many_messages_that_repeat_a_unique_key(loader: Loader) -> None:
    node = loader.node
    pin(loader, PACK.replace("NAME", "costs").replace("$.id}", "$.id, unique: true}", 1))
    connect(node, "costs", "push", stream="costs")
    url = f"http://{node.addresses()['admin']}/push/acme/costs"
    for key in range(12):
        records = [{"id": key, "n": n} for n in (1, 2)]
        requests.post(
            url, json=records, headers={"Authorization": f"Bearer {node.token}"}
        ).raise_for_status()
    node.cli("run", "start", "costs", "--follow")
    raised = alerts(node, "key_repeated")
    assert (len(raised), str(raised).count("once an hour")) == (10, 1)
    pin(
        loader, PACK.replace("NAME", "costs").replace("path: $.id", "per_record: true, rekey: true")
    )
    wait_until("every record is a row", lambda: len(loader.values("costs")) == 24)


def test_an_object_that_appears_after_upload_hours_is_read(moto: Moto, tmp_path: Path) -> None:
    for n in (1, 2):
        with moto.files().open_output_stream(f"lake/slow/{n}.csv") as out:
            out.write(f"id,n\n{n},{n}\n".encode())
    node = Node(tmp_path, settings=["sources.private_endpoints=true"])
    node.env = clock(3 * 3_600)
    config = moto.connector("slow") | {"stream": "slow", "upload_hours": 1}
    with node:
        node.token = node.tenant("acme")
        pin(Loader(node, tmp_path), PACK.replace("NAME", "slow"))
        # moto cannot backdate an object, so a pattern hides it at first.
        connect(node, "slow", "files", **config, pattern="2.csv")
        for count in (1, 2, 2):
            node.cli("run", "start", "slow", "--follow")
            assert node.sql("SELECT count(*) FROM bronze.files_slow") == [(count,)]
            node.cli("connector", "update", "slow", "--config", json.dumps(config))


def upload_parts(moto: Moto, folder: str, name: str, n: int) -> None:
    url = f"{moto.connector(folder)['endpoint']}/lake/{folder}/{name}.csv"
    begun = requests.post(f"{url}?uploads", timeout=30).text
    url += "?uploadId=" + re.findall("<UploadId>(.*?)<", begun)[0]
    tag = requests.put(f"{url}&partNumber=1", f"id,n\n{n},1\n", timeout=30).headers["ETag"]
    part = f"<Part><PartNumber>1</PartNumber><ETag>{tag}</ETag></Part>"
    body = f"<CompleteMultipartUpload>{part}</CompleteMultipartUpload>"
    requests.post(url, body, timeout=30).raise_for_status()


def rows_and_skips(node: Node, *options: str) -> tuple[int, int]:
    node.cli("run", "start", "slow", "--follow", *options)
    return len(node.sql("SELECT * FROM slow")), len(alerts(node, "file_skipped"))


def lose_history(node: Node) -> None:
    node.stop()
    segments = list(node.lake.glob("ledgers/**/*.*"))
    assert segments
    for segment in segments:
        segment.unlink()
    node.start()


@pytest.mark.parametrize("runs_before", [0, 2])
def test_a_wider_pattern_finds_an_old_object_after_the_history_is_lost(
    moto: Moto, tmp_path: Path, runs_before: int
) -> None:
    folder = f"wider{runs_before}"
    config = moto.connector(folder) | {"stream": "slow", "upload_hours": 1}
    config["ascending_names"] = True
    # So many names move the ledger to the store.
    for n, name in enumerate(["late", *(f"{'x' * 600}{n}" for n in range(12))]):
        upload_parts(moto, folder, name, n)
    node = Node(tmp_path, settings=["sources.private_endpoints=true"])
    node.env = clock(3 * 3_600)
    with node:
        node.token = node.tenant("acme")
        pin(Loader(node, tmp_path), PACK.replace("NAME", "slow"))
        read = partial(rows_and_skips, node)
        connect(node, "slow", "files", **config, pattern="x*")
        assert read() == (12, 0)
        lose_history(node)
        for _ in range(runs_before):
            assert read() == (12, 0)
        # Only a full listing includes an object among the old names.
        node.cli("connector", "update", "slow", "--config", json.dumps(config | WHOLE_LISTING))
        assert read() == read() == (13, 0) and alerts(node, "file_ledger_lost")
        assert node.sql("SELECT count(*) FROM bronze.files_slow") == [(13,)]


def test_an_old_object_without_a_key_is_held_after_the_history_is_lost(
    moto: Moto, tmp_path: Path
) -> None:
    config = moto.connector("keyless") | {"stream": "slow", "upload_hours": 1}
    for n, name in enumerate(["late", *(f"{'x' * 600}{n}" for n in range(12))]):
        upload_parts(moto, "keyless", name, n)
    node = Node(tmp_path, settings=["sources.private_endpoints=true"])
    node.env = clock(3 * 3_600)
    with node:
        node.token = node.tenant("acme")
        loader = Loader(node, tmp_path)
        pin(loader, PACK.replace("NAME", "slow").replace("path: $.id", "per_record: true"))
        connect(node, "slow", "files", **config, pattern="x*")
        node.cli("run", "start", "slow", "--follow")
        lose_history(node)
        node.cli("connector", "update", "slow", "--config", json.dumps(config))
        held_run = node.cli("run", "start", "slow", "--follow", check=False, as_json=False)
        assert "late.csv may have been read before" in held_run.stdout + held_run.stderr
        assert loader.values("slow", "id") == list(range(1, 13))
        node.cli("resolve", "slow", "append")
        assert loader.values("slow", "id") == list(range(13))


def test_a_key_that_would_be_compared_without_its_zone_stops_its_stream(loader: Loader) -> None:
    node = loader.node
    pack = PACK.replace("NAME", "hours").replace("int64", "timestamp, zone: Europe/Berlin", 1)
    pin(loader, pack)
    folder = watch(node, "hours")

    def failure(n: int, time: str) -> str:
        folder.write(f"{n}.csv", f"id,n / 2024-07-05 {time},{n}")
        done = node.cli("run", "start", "hours", "--follow", check=False)
        return done.stderr if done.returncode else ""

    assert failure(1, "19:15:00") == failure(2, "12:00+01") == ""
    assert "without its `zone`" in failure(3, "17:15")
    assert loader.values("hours", "n") == [1, 2]
    pin(loader, pack.replace("zone:", "format: '%Y-%m-%d %H:%M | iso', zone:"))
    assert failure(4, "19:15") == ""
    wait_until("both files are rows", lambda: loader.values("hours", "n") == [2, 3, 4])


@pytest.mark.parametrize("copies", ["read", "skipped"])
def test_old_objects_are_not_read_again(moto: Moto, tmp_path: Path, copies: str) -> None:
    files = moto.files()
    config = moto.connector(copies) | {"stream": "old", "applies_all": copies == "read"}
    # The position cannot list so many names.
    for n in range(60):
        with files.open_output_stream(f"lake/{copies}/{n}{'x' * 600}.csv") as out:
            out.write(f"id,n\n{n},1\n".encode())
    with Node(tmp_path) as node:
        node.token = node.tenant("acme")
        pin(Loader(node, tmp_path), PACK.replace("NAME", "old"))
        connect(node, "old", "files", **config)

        def read(**change: object) -> int:
            node.cli("connector", "update", "old", "--config", json.dumps(config | change))
            node.cli("run", "start", "old", "--follow")
            return node.sql("SELECT count(*) FROM bronze.files_old")[0][0]

        assert [read(), read(pattern="1*"), read()] == [60] * 3
        lose_history(node)
        assert [read(), read()] == [60] * 2 and alerts(node, "file_ledger_lost")
        assert read(shards=2) == read(shards=2)


# A column that the pack does not map makes the pipeline convert the lines to JSON.
@pytest.mark.parametrize(("table", "more"), [("signs", ""), ("marks", ",other")])
def test_a_text_column_of_a_folder_keeps_null_words(loader: Loader, table: str, more: str) -> None:
    node = loader.node
    pin(loader, PACK.replace("NAME", table) + "      - {name: sign, type: string, from: $.sign}\n")
    folder = watch(node, table)

    signs = ["-", "NULL", "n/a"]
    for key, sign in enumerate(signs):
        folder.write(f"{key}.csv", f"id,n,sign{more} / {key},-,{sign}{more}")
        node.cli("run", "start", table, "--follow")
    assert loader.values(table, "sign") == signs
