"""Exports that would lose rows or count them twice if they simply replaced their slice."""

import json
import shutil
from pathlib import Path

import duckdb
import pytest

from .cost_reports import Report
from .doors import Doors
from .server import Server
from .slices_test import BOTH, amounts, costs


def deliver(table: Doors, door: str, report: Report) -> str:
    if door == "watch":
        return table.send("watch", {})
    done = table.node.cli("load", str(report.root), "--name", "items", check=False, as_json=False)
    return done.stdout + done.stderr


def sliced(node: Server, door: str, slice_name: str, files: dict[str, str]) -> Doors:
    table = Doors(node)
    table.send(door, files)
    node.cli("load", "--name", "items", "--slice", slice_name)
    return table


@pytest.mark.parametrize(("door", "layout"), [("load", "focus-overwrite"), ("watch", "focus-new")])
def test_a_focus_export_has_the_total_of_its_listed_files(
    node: Server, door: str, layout: str
) -> None:
    table, current = Doors(node), {}
    report = Report(table.home / "in", layout)
    for month, parts, invoice in [
        (2, [[1, 1]], ""),
        (3, [[10, 20], [30]], ""),
        (2, [[1, 1], [2], []], "A-7"),
        (3, [[45]], "A-8"),
    ]:
        files, _ = report.publish(month, parts, invoice)
        current[month] = [str(report.root / key.removeprefix("billing/")) for key in files]
        output = deliver(table, door, report)
        listed = [path for paths in current.values() for path in paths]
        query = "SELECT count(*), sum(BilledCost) FROM read_parquet(?)"
        expected = duckdb.execute(query, [listed]).fetchall()
        assert node.sql("SELECT count(*), sum(billed_cost) FROM items") == expected, output


@pytest.mark.parametrize(("door", "layout"), [("load", "cur-new"), ("watch", "export-overwrite")])
def test_a_period_without_records_has_no_rows(node: Server, door: str, layout: str) -> None:
    table = Doors(node)
    report = Report(table.home / "in", layout)
    report.publish(2, [[1]])
    report.publish(3, [[2], [3]])
    deliver(table, door, report)
    report.publish(3, [[]])
    output = deliver(table, door, report)
    assert amounts(table) == [1], output
    emptied = node.json("undo", "items", "--list")[0]["id"]
    deliver(table, door, report)
    node.cli("undo", "items", "--yes")
    assert amounts(table) == [1, 2, 3], "the second delivery was not an operation"
    if door == "watch":
        deliver(table, door, report)
        assert amounts(table) == [1, 2, 3], "a folder does not repeat what was undone"
    node.cli("undo", "items", "--yes", "--redo")
    report.publish(3, [[4]])
    deliver(table, door, report)
    assert "undo that first" in node.error("undo", "items", "--yes", "--run", emptied)
    assert amounts(table) == [1, 4]
    node.cli("table", "verify", "items", "--from-bronze")


def test_a_restore_keeps_a_period_empty(tmp_path: Path) -> None:
    with Server(tmp_path) as node:
        table = Doors(node)
        report = Report(table.home / "in", "export-new")
        report.publish(2, [[1]])
        report.publish(3, [[2]])
        deliver(table, "load", report)
        node.back_up()
        report.publish(3, [[]])
        deliver(table, "load", report)
        node.restore()
        node.settle("items")
        assert amounts(table) == [1]
        node.cli("undo", "items", "--yes")
        assert amounts(table) == [1, 2]


@BOTH
def test_a_manifest_without_files_is_reported(node: Server, door: str) -> None:
    table = Doors(node)
    report = Report(table.home / "in", "export-new")
    report.publish(3, [[1]])
    deliver(table, door, report)
    report.publish(3, [])
    assert "lists no files" in deliver(table, door, report) and amounts(table) == [1]


@BOTH
def test_a_file_without_records_empties_its_slice_on_request(node: Server, door: str) -> None:
    table = sliced(node, door, "file", {"north.csv": costs("1:1")})
    table.send(door, {"south.csv": costs("1:2")})
    assert "--reload" in table.send(door, {"south.csv": costs("")})
    assert amounts(table) == [1, 2]
    command = ("load", str(next(table.home.glob("*/south.csv"))), "--name", "items", "--reload")
    assert node.json(*command, "--dry-run")[0]["deleted"] == 1 and amounts(table) == [1, 2]
    assert node.json(*command)[0]["deleted"] == 1 and amounts(table) == [1]
    table.send(door, {"south.csv": costs("1:2")})
    assert amounts(table) == [1, 2]


@BOTH
def test_a_guessed_key_does_not_overwrite_another_slice(node: Server, door: str) -> None:
    table = sliced(node, door, "file", {"north.csv": "id,amount\na,1\nb,2\n"})
    table.send(door, {"south.csv": "id,amount\na,3\nc,4\n"})
    assert amounts(table) == [1, 2, 3, 4]


@BOTH
def test_undated_parts_do_not_replace_each_other(node: Server, door: str) -> None:
    table = sliced(node, door, "column:day", {"first.csv": costs("1:1")})
    table.send(door, {"m/north.csv": costs("2:2"), "m/south.csv": costs("2:3")})
    assert amounts(table) == [1, 2, 3]
    for number in 4, 5:
        table.send(door, {f"n/part-{number}.csv": costs(f"3:{number}")})
    assert amounts(table) == [1, 2, 3, 4, 5]


def test_the_files_of_a_folder_that_are_loaded_singly_do_not_replace_each_other(
    node: Server,
) -> None:
    table = sliced(node, "load", "folder", {"a.csv": costs("1:1")})
    assert "rows of a.csv" in table.load({"b.csv": costs("1:2")})
    table.load({"a.csv": costs("1:1"), "b.csv": costs("1:2")})
    assert "rows of b.csv" in table.load({"a.csv": costs("1:3")}) and amounts(table) == [1, 2]
    (table.home / "downloads/b.csv").unlink()
    node.cli("load", str(table.home / "downloads"), "--name", "items")
    assert amounts(table) == [3]


@BOTH
def test_an_export_without_the_column_of_its_slice_is_stopped(node: Server, door: str) -> None:
    table = sliced(node, door, "column:day", {"a_2026-02-01.csv": costs("1:1")})
    output = table.send(door, {"a_2026-02-02.csv": costs("1:2").replace("day", "date")})
    assert "no value of day" in output and amounts(table) == [1]


@BOTH
def test_a_rewritten_file_keeps_the_rows_of_its_other_values(node: Server, door: str) -> None:
    table = sliced(node, door, "column:day", {"costs.csv": costs("1:1")})
    for words in "2:2", "3:3", "2:4":
        table.send(door, {"costs.csv": costs(words)})
    assert amounts(table) == [1, 3, 4]
    table.send(door, {"costs.csv": costs("3:5")})
    table.send(door, {"costs.csv": costs("3:5 4:6")})
    assert amounts(table) == [1, 4, 5, 6]


@BOTH
def test_a_moved_export_does_not_count_twice(node: Server, door: str) -> None:
    table = sliced(node, door, "folder", {"m/jan/a.csv": costs("1:1")})
    table.send(door, {"m/feb/a.csv": costs("2:2")})
    shutil.rmtree(next(table.home.glob("*/m/feb")))
    table.send(door, {"m/done/feb/a.csv": costs("2:2")})
    assert amounts(table) == [1, 2]


def test_a_rejected_record_is_replaced_with_its_export(node: Server) -> None:
    table = sliced(node, "load", "column:day", {"a_2026-02-01.csv": costs("1:1")})
    table.load({"a_2026-02-02.csv": costs("2:2 2:TBD")}, "--reject-invalid")
    table.load({"a_2026-02-03.csv": costs("2:3 2:4")})
    node.cli("table", "retype-column", "items", "amount", "string", "--yes")
    assert node.sql("SELECT amount FROM items ORDER BY 1") == [("1",), ("3",), ("4",)]


@pytest.mark.parametrize(
    ("earlier", "later", "column", "expected"),
    [
        (costs("2:2 2:TBD 3:3 3:n.a"), costs("2:4"), "amount", "1 3 4 n.a"),
        (costs("2:2 3:3"), costs("2:TBD 4:4"), "amount", "1 3 4 TBD"),
        (costs("2:2") + "soon,3\n", costs("4:4") + "soon,5\n", "day", "1 2 4 5"),
    ],
    ids=["replaced", "replacing", "in the column"],
)
def test_a_rejected_record_belongs_to_the_slice_of_its_value(
    node: Server, earlier: str, later: str, column: str, expected: str
) -> None:
    table = sliced(node, "load", "column:day", {"a_2026-02-01.csv": costs("1:1")})
    table.load({"a_2026-02-02.csv": earlier}, "--reject-invalid")
    table.load({"a_2026-02-03.csv": later}, "--reject-invalid")
    node.cli("table", "retype-column", "items", column, "string", "--yes")
    assert " ".join(map(str, amounts(table))) == expected


@BOTH
def test_versions_of_one_date_are_not_added_up(node: Server, door: str) -> None:
    table = sliced(node, door, "column:day", {"first.csv": costs("1:1")})
    table.send(door, {"m/a_2026-02-01.csv": costs("2:2"), "m/b_2026-02-01.csv": costs("3:3")})
    assert amounts(table) == [1, 2, 3], "these are parts"
    table.send(door, {"m/a_2026-02-05.csv": costs("2:4"), "m/a_2026-02-05_v2.csv": costs("2:5")})
    assert amounts(table) == [1, 3, 5]
    table.send(door, {"2026-04-01/a.csv": costs("3:8"), "2026-04-01/a (1).csv": costs("3:9")})
    assert amounts(table) == [1, 5, 9]


@BOTH
def test_a_month_below_its_year_is_not_taken_for_a_moved_one(node: Server, door: str) -> None:
    table = sliced(node, door, "file", {"first.csv": costs("1:1")})
    for month in 2, 3:
        table.send(door, {f"2026/0{month}/sales.csv": costs(f"{month}:{month}")})
    assert amounts(table) == [1, 2, 3]


def test_a_date_counts_only_in_the_name_or_the_own_folder(node: Server) -> None:
    table = sliced(node, "load", "column:day", {"first.csv": costs("1:1")})
    table.load({f"2026-03-05/m/c_2026-02-0{n}.csv": costs(f"2:{n}") for n in (2, 3)})
    assert amounts(table) == [1, 3]
    table.load({f"2026-04-09/part-{n}.csv": costs(f"3:{n}") for n in (4, 5)})
    table.load({"2026-04-01/part-1.csv": costs("3:6")})
    assert amounts(table) == [1, 3, 4, 5]


def test_an_upload_chooses_the_slice_and_nested_data(node: Server) -> None:
    table = Doors(node)

    def page(*orders: tuple[str, list[int]]) -> str:
        data = [{"day": day, "lines": [{"amount": n} for n in lines]} for day, lines in orders]
        return json.dumps({"data": data, "warnings": [{"code": "slow"}]})

    options = {"slice": "column:day", "nested": "tables", "records_path": "data"}
    table.upload({"a_2026-02-01.json": page(("mon", [1]), ("tue", [2, 3]))}, **options)
    table.upload({"a_2026-02-02.json": page(("tue", [4]))})
    assert node.sql("SELECT amount FROM items_lines ORDER BY 1") == [(1,), (4,)]
