"""Slices in the other layouts, in buckets, and after files that had no slice."""

import json

import pytest
from stores import Moto

from .cost_reports import LAYOUTS, Report
from .doors import Doors
from .server import Server
from .slices_test import BOTH, amounts, costs, follow_report


@pytest.mark.parametrize("door", ["load", "url", "watch"])
@pytest.mark.parametrize("layout", LAYOUTS)
def test_every_layout(node: Server, door: str, layout: str) -> None:
    follow_report(node, door, layout)


@BOTH
@pytest.mark.parametrize("layout", ["cur-new", "cur-overwrite"])
def test_a_manifest_replaces_the_parts_that_came_without_one(
    node: Server, door: str, layout: str
) -> None:
    table = Doors(node)
    report = Report(table.home / ("in" if door == "watch" else "downloads"), layout)

    def deliver() -> None:
        if door == "load":
            node.cli("load", str(report.root), "--name", "items")
        else:
            table.send("watch", {})

    report.put(report.version(2, [[1]])[0], report.version(3, [[2], [3]])[0])
    deliver()
    report.publish(3, [[4]])
    deliver()
    assert amounts(table) == [1, 4]


@BOTH
def test_a_folder_is_the_slice(node: Server, door: str) -> None:
    table = Doors(node)
    table.send(door, {"m/jan/a.csv": costs("1:1"), "m/feb/a.csv": costs("2:2")})
    node.cli("load", "--name", "items", "--slice", "folder")
    table.send(door, {"m/feb/a.csv": costs("2:3"), "m/feb/b.csv": costs("2:4")})
    assert amounts(table) == [1, 3, 4]
    next(table.home.glob("*/m/feb/a.csv")).unlink()
    table.send(door, {"m/jan/a.csv": costs("1:1")})
    # A watched export that has only lost a file may be in the middle of its removal.
    assert amounts(table) == ([1, 3, 4] if door == "watch" else [1, 4])
    node.cli("load", "--name", "items", "--mode", "append")
    assert "slice" not in node.json("table", "describe", "items")


@pytest.mark.parametrize("door", ["load", "upload", "watch"])
def test_a_file_is_the_slice_of_a_table_with_a_key(node: Server, door: str) -> None:
    table = Doors(node)
    table.send(door, {"north.csv": "id,amount\na,1\nb,2\n"})
    node.cli("load", "--name", "items", "--slice", "file")
    table.send(door, {"south.csv": "id,amount\nc,3\n"})
    table.send(door, {"north.csv": "id,amount\na,4\n"})
    assert amounts(table) == [3, 4]


def test_a_later_file_of_a_load_replaces_the_values_of_an_earlier_one(node: Server) -> None:
    table = Doors(node)
    files = {"m/c_2026-02-01.csv": costs("1:1 2:2"), "m/c_2026-02-09.csv": costs("2:3")}
    table.load(files, "--slice", "column:day")
    assert amounts(table) == [1, 3]
    assert "1 deleted" in table.load({"m/c_2026-02-20.csv": costs("2:4")})
    assert amounts(table) == [1, 4]
    for flags, expected in ([], [1, 3]), ([], []), (["--redo"], [1, 3]):
        node.cli("undo", "items", "--yes", *flags)
        assert amounts(table) == expected


@BOTH
@pytest.mark.parametrize(
    ("layout", "reason"), [("cur-new", "truncated"), ("export-new", "its manifest states 501")]
)
def test_a_damaged_or_short_export_changes_nothing(
    node: Server, door: str, layout: str, reason: str
) -> None:
    table = Doors(node)
    report = Report(table.home / "in", layout)

    def deliver() -> str:
        if door == "watch":
            return table.send("watch", {}, may_fail=True)
        return node.cli("load", str(report.root), "--name", "items", check=False).stderr

    report.publish(3, [[1]])
    deliver()
    files, manifests = report.version(3, [[2], list(range(500))])
    first, last = files
    faulty = files[last][:-200] if layout == "cur-new" else files[first]
    report.put(files | {last: faulty}, manifests)
    assert reason in deliver() and amounts(table) == [1]
    report.publish(3, [[5], []])
    deliver()
    assert amounts(table) == [5] and not node.json("resolve", "items")


def test_a_report_in_a_bucket(node: Server, moto: Moto) -> None:
    table = Doors(node)
    report = Report(table.home, "export-new")

    def write(key: str, content: bytes) -> None:
        path = f"lake/{table.home.name}/{key}"
        with moto.files().open_output_stream(path, compression=None) as out:
            out.write(content)

    report.write = write
    report.publish(3, [[1], [2]])
    report.publish(3, [[3], [4]])
    config = moto.connector(table.home.name) | {"stream": "items", "pattern": "**/*.csv.gz"}
    create = ("connector", "create", "--name", "folder", "--kind", "files", "--config")
    node.cli(*create, json.dumps(config))
    table.is_watched = True
    table.home.mkdir()
    table.send("watch", {})
    assert amounts(table) == [3, 4]
    report.publish(3, [[5]])
    table.watch({})
    assert amounts(table) == [5]


def test_the_pack_follows_only_the_related_files_of_a_batch(node: Server) -> None:
    table = Doors(node)
    table.send("watch", {"a.json": '{"amount": 1}\n{"amount": 2}\n'})
    table.watch({"b.json": '{"status": 429}\n', "c.json": '{"amount": 3, "unit": "kg"}\n'})
    assert table.rows() == [(1, None), (2, None), (3, "kg")]
    assert [entry["summary"] for entry in node.json("resolve", "items")] == ["b.json"]
