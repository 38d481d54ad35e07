"""Exports that replace a whole table, and tables with children, change in one step."""

import gzip
import json

import pytest

from .doors import Doors, write
from .server import Server
from .slice_faults_long_test import sliced
from .slices_test import BOTH, amounts, costs


def held(node: Server) -> list[str]:
    return [entry["summary"] for entry in node.json("resolve", "items")]


def versions(node: Server, *tables: str) -> set[int]:
    """Returns the catalog versions of the last commits to these tables."""
    return {node.json("table", "describe", table)["version"] for table in tables}


def test_no_query_sees_a_part_of_a_full_export(node: Server) -> None:
    table = sliced(node, "watch", "table", {"2026-02-01/a.csv": costs("1:1 1:2")})
    damaged = gzip.compress(costs(" ".join(f"2:{n}" for n in range(500))).encode())[:-200]
    table.watch({"2026-02-02/a.csv": costs("1:3"), "2026-02-02/b.csv.gz": damaged}, may_fail=True)
    assert amounts(table) == [1, 2]
    table.watch({"2026-02-03/a.csv": costs("1:4"), "2026-02-03/x=1/b.csv": costs("2:5")})
    assert amounts(table) == [4, 5] and not held(node)
    assert node.json("run", "list")[0]["events"]["slice_replaced"] == 1
    assert node.json("table", "describe", "items")["slice"] == "table"
    node.cli("undo", "items", "--yes")
    table.watch({})
    assert amounts(table) == [1, 2]
    node.cli("undo", "items", "--yes", "--redo")
    node.cli("table", "verify", "items", "--from-bronze")
    assert amounts(table) == [4, 5]


def test_each_date_is_a_full_export_at_every_door(node: Server) -> None:
    table = sliced(node, "watch", "table", {"all_2026-02-01.csv": costs("1:1")})
    table.watch({f"all_2026-02-0{n}.csv": costs(f"1:{n}") for n in (2, 3)})
    assert amounts(table) == [3]
    table.load({"all_2026-02-04.csv": costs("1:4")})
    table.watch({"all_2026-02-02.csv": costs("1:2")})
    assert amounts(table) == [4] and not held(node), "an older export was saved again"
    table.watch({"all_2026-02-05.csv": costs("1:5"), "all_2026-02-05_v2.csv": costs("1:6")})
    assert amounts(table) == [6] and not held(node)
    table.watch({"all_2026-02-06.csv": costs("")})
    assert amounts(table) == [6]
    table.watch({"all 31-01-2026.csv": costs("1:9")})
    assert amounts(table) == [6], "an older export with another form of date"


def test_an_undated_export_is_rewritten_in_place_or_followed_by_new_names(node: Server) -> None:
    table = sliced(node, "watch", "table", {"a.csv": costs("1:1"), "b.csv": costs("1:2")})
    for files, expected in [
        ({"a.csv": costs("1:3")}, [2, 3]),
        ({"b.csv": costs("1:4")}, [3, 4]),
        ({"c.csv": costs("1:5"), "d.csv": costs("1:6")}, [5, 6]),
        ({}, [5, 6]),
    ]:
        table.watch(files)
        assert amounts(table) == expected and not held(node)


@pytest.mark.parametrize(
    "names",
    [
        ("2026-02-05/06/all.csv", "2026-02-05/18/all.csv"),
        ("2026-02-05/all.csv", "2026-02-05/all (1).csv"),
    ],
)
def test_versions_of_a_full_export_are_not_added_up(node: Server, names: tuple[str, str]) -> None:
    table = sliced(node, "watch", "table", {"2026-02-01/all.csv": costs("1:1")})
    table.watch({name: costs(f"1:{n}") for n, name in enumerate(names, 2)})
    assert amounts(table) == [3]


def test_an_older_full_export_of_another_name_is_skipped(node: Server) -> None:
    table = sliced(node, "watch", "table", {"all.csv": costs("1:1")})
    table.watch({"all.csv": costs("1:2")})
    table.watch({"2026-02/part-0.csv": costs("1:3"), "2026-02/part-1.csv": costs("1:4")})
    assert amounts(table) == [3, 4]
    table.watch({"all.csv": costs("1:2"), "2026-01-31/abc.csv": costs("1:5")})
    assert amounts(table) == [3, 4]
    table.watch({"a/2026-03-09.csv": costs("1:6"), "b/2026-03-02.csv": costs("1:7")})
    assert amounts(table) == [6]


def records(*amounts: int) -> str:
    return json.dumps([{"day": "mon", "amount": amount} for amount in amounts])


@pytest.mark.parametrize("text", [records(7, 8)[:-9], "<html>502</html>", "Too Many Requests"])
def test_an_export_with_a_damaged_page_replaces_nothing(node: Server, text: str) -> None:
    table = sliced(node, "watch", "table", {"2026-02-01/1.json": records(1, 2)})
    output = table.watch(
        {"2026-02-02/1.json": records(3), "2026-02-02/2.json": text}, may_fail=True
    )
    assert "2026-02-02/" in output and amounts(table) == [1, 2]


def test_an_export_that_is_deleted_file_by_file_keeps_its_rows(node: Server) -> None:
    table = sliced(node, "watch", "folder", {"jan/a.csv": costs("1:1")})
    table.watch({"feb/a.csv": costs("2:2"), "feb/b.csv": costs("2:3")})
    for name in "a", "b":
        (table.home / f"in/feb/{name}.csv").unlink()
        table.watch({})
        assert amounts(table) == [1, 2, 3]


def test_a_folders_exports_are_not_read_again_without_their_slice(node: Server) -> None:
    table = sliced(node, "watch", "table", {"all_2026-02-01.csv": costs("1:1")})
    table.watch({"all_2026-02-02.csv": costs("1:2")})
    node.cli("resolve", "items", "append")
    table.watch({"all_2026-02-03.csv": costs("1:3")})
    assert amounts(table) == [2, 3]


def test_a_load_of_full_exports_with_several_dates_keeps_the_last(node: Server) -> None:
    table = sliced(node, "load", "table", {"all_2026-02-01.csv": costs("1:1")})
    table.load({f"all_2026-02-0{n}.csv": costs(f"1:{n}") for n in (2, 3)})
    assert amounts(table) == [3]


def orders(*amounts: int, **more: str) -> str:
    lines = [{"amount": amount, **more} for amount in amounts]
    return json.dumps({"day": "mon", "lines": lines}) + "\n"


@BOTH
def test_a_table_and_its_children_change_in_one_version(node: Server, door: str) -> None:
    table = Doors(node)
    table.load({"first.ndjson": orders(1, 2)}, "--nested", "tables", "--slice", "table")
    table.has_table = True

    def expect(*expected: int) -> None:
        assert node.sql("SELECT amount FROM items_lines ORDER BY 1") == [(n,) for n in expected]
        assert len(versions(node, "items", "items_lines")) == 1
        node.cli("table", "verify", "items_lines", "--from-bronze")

    table.send(door, {"all.ndjson": orders(3)})
    expect(3)
    table.send(door, {"all.ndjson": orders(4, 5, unit="kg")})
    expect(4, 5)
    node.cli("undo", "items", "--yes")
    expect(3)
    node.cli("undo", "items", "--yes", "--redo")
    expect(4, 5)


def test_a_crash_leaves_a_table_and_its_children_alike(node: Server) -> None:
    table = Doors(node)
    table.load({"a.ndjson": orders(1)}, "--nested", "tables")
    table.load({"b.ndjson": orders(2)}, "--append")
    # The parent is staged by then.
    node.crash("rebuild.swap.before:2", "undo", "items", "--yes")
    node.settle("items")
    counts = "SELECT (SELECT count(*) FROM items), (SELECT count(*) FROM items_lines)"
    assert node.sql(counts) == [(2, 2)]
    node.crash("rebuild.swap.after", "undo", "items", "--yes")
    assert node.sql(counts) == [(1, 1)] and len(versions(node, "items", "items_lines")) == 1


@pytest.mark.parametrize(
    "path", ["2026-02-0{}/all.csv", "2026/02/0{}/all.csv", "2026020{0}_x{0}y.csv"]
)
def test_an_older_full_export_is_not_loaded(node: Server, path: str) -> None:
    table = Doors(node)

    def load(day: int, *flags: str) -> str:
        write(table.home / "downloads", {path.format(day): costs(f"1:{day}")})
        file = str(table.home / "downloads" / path.format(day))
        return node.cli("load", file, "--name", "items", *flags, check=False).stderr

    load(2, "--slice", "table")
    load(4)
    load(3)
    assert amounts(table) == [4]
    table.has_table = True
    assert "is later" in table.watch({"2026-02-03/other.csv": costs("1:9")})
    assert amounts(table) == [4]
    load(3, "--reload")
    assert amounts(table) == [3]
    load(5)
    assert amounts(table) == [5]


@pytest.mark.parametrize(
    "paths",
    [
        ("2026-02-04/report_2026-02.csv", "2026-02-03/report_2026-02.csv"),
        ("all_2026-01-01_2026-02-05.csv", "all_2026-01-01_2026-02-04.csv"),
        ("2026/03/01/18/all.csv", "2026/02/05/06/all.csv"),
        ("2026-02-01_1800/all.csv", "2026-02-01_0600/all.csv"),
        ("2026-02-01_11-30-15/all.csv", "2026-02-01_06-30-15/all.csv"),
    ],
)
def test_every_date_in_a_path_orders_full_exports(node: Server, paths: tuple[str, ...]) -> None:
    table = Doors(node)
    for number, path in enumerate(paths):
        write(table.home, {path: costs(f"1:{number}")})
        node.cli("load", str(table.home / path), "--name=items", "--slice=table", check=False)
    assert amounts(table) == [0]


def test_nested_folders_date_the_exports_of_a_column(node: Server) -> None:
    table = sliced(node, "watch", "column:day", {"2026/02/03/spend.csv": costs("1:1 2:2")})
    table.watch({"2026/02/04/spend.csv": costs("2:3")})
    assert amounts(table) == [1, 3] and not held(node)
    table.watch({"2026/02/02/spend.csv": costs("2:4")})
    table.watch({"2026/02/05/18/spend.csv": costs("3:5")})
    table.watch({"2026/02/05/06/spend.csv": costs("3:6")})
    assert amounts(table) == [1, 3, 5]


def test_an_undo_respects_a_childs_hold_and_names_its_retyped_columns(node: Server) -> None:
    table = Doors(node)
    table.load({"a.ndjson": orders(1)}, "--nested", "tables")
    table.load({"b.ndjson": orders(2).replace("2", '"two"')}, "--append")
    node.cli("hold", "create", "case", "--table", "silver.items_lines")
    assert "legal hold" in node.cli("undo", "items", "--yes", check=False).stderr
    node.cli("hold", "release", "case")
    assert "amount of the child table items_lines" in str(node.json("undo", "items", "--yes"))
    node.cli("table", "retype-column", "items_lines", "amount", "int64", "--yes")
    assert node.sql("SELECT amount FROM items_lines") == [(1,)]
