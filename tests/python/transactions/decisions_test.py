"""Late, corrected and ambiguous files, and a table's mode."""

import pytest
from lake import Node

from .doors import Doors
from .server import Server

BOTH = pytest.mark.parametrize("door", ["load", "watch"])


def keyed(words: str) -> str:
    """The word `a1` stands for the record with id = a and n = 1."""
    return "id,n\n" + "".join(f"{word[0]},{word[1:]}\n" for word in words.split())


def words(table: Doors) -> str:
    return " ".join(f"{k}{n}" for k, n in table.node.sql("SELECT id, n FROM items ORDER BY 1, 2"))


def visits(*days: int) -> str:
    return "gate,day\n" + "".join(f"east,2026-05-{day}\n" for day in days)


@BOTH
def test_an_older_file_takes_back_no_later_change(node: Server, door: str) -> None:
    table = Doors(node)
    for way, name, records, expected in [
        (door, "week_2.csv", "a2 c2", "a2 c2"),
        (door, "week_1.csv", "a1 b1", "a2 b1 c2"),
        ("load", "fix.csv", "a3", "a3 b1 c2"),
        (door, "week_1.csv", "a1 b4", "a3 b4 c2"),
        (door, "part_1.csv", "a5 b5", "a5 b5 c2"),
        (door, "part_2.csv", "a6 b6", "a6 b6 c2"),
        (door, "part_1.csv", "a5 b7", "a6 b7 c2"),
    ]:
        report = table.send(way, {name: keyed(records)})
        assert words(table) == expected, report
    assert "1 outdated" in table.load({"week_1.csv": keyed("c8")}, "--dry-run")
    table.load({"week_1.csv": keyed("c8")}, "--reload")
    assert words(table) == "a6 b7 c8"
    node.cli("table", "verify", "items", "--from-bronze")


@BOTH
def test_dates_order_files_unless_they_are_ambiguous(node: Server, door: str) -> None:
    table = Doors(node)
    table.send(door, {"first.csv": keyed("a0 b1")})
    table.send(door, {"x_Apr_06.csv": keyed("a2 b1"), "x_Mar_30.csv": keyed("a1 b1")})
    assert words(table) == "a2 b1"
    report = table.send(door, {"05-03-2026.csv": keyed("a3 b1"), "02-04-2026.csv": keyed("b1 a2")})
    # A script keeps the result of earlier releases until the mode is set.
    assert "may be earlier or later" in report
    assert words(table) == ("a3 b1" if door == "load" else "a2 b1")
    files = {"y_05-03-2026.csv": keyed("a5 b1"), "y_02-04-2026.csv": keyed("b1 a4")}
    assert "nothing was loaded" in table.load(files, "--mode", "merge")


def test_a_folder_holds_another_period_until_the_mode_is_confirmed(node: Server) -> None:
    table = Doors(node)

    def months(*numbers: int, ids: str = "ab") -> dict[str, str]:
        return {
            f"{n}.csv": "id,month,n\n" + "".join(f"{k},2026-0{n},{n}\n" for k in ids)
            for n in numbers
        }

    table.send("watch", months(1))
    report = table.watch(months(2) | months(3, 4, ids="cd"))
    assert words(table) == "a1 b1 c3 d3" and "2.csv is held" in report
    node.cli("load", "--name", "items", "--mode", "merge")
    table.watch(months(5))
    assert words(table) == "a5 b5 c3 d3"


@BOTH
def test_records_without_a_key_never_count_twice_silently(node: Server, door: str) -> None:
    table = Doors(node)
    table.send(door, {"east_01.csv": visits(13, 13, 14, 15)})
    assert "may be a copy" in table.send(door, {"west_01.csv": visits(13, 13, 14, 15)})
    assert "repeats most" in table.watch({"east_02.csv": visits(13, 14, 15, 16)})
    assert len(table.rows()) == 4
    assert "repeats most" in table.load({"east_02.csv": visits(13, 14, 15, 16)})
    assert len(table.rows()) == 8
    node.cli("undo", "items", "--yes")
    node.cli("load", "--name", "items", "--mode", "append")
    table.send(door, {"east_03.csv": visits(13, 14, 15, 17)})
    assert len(table.rows()) == 8


def test_a_folder_continues_a_loaded_file_and_restarts_an_undone_one(node: Server) -> None:
    table = Doors(node)
    table.send("load", {"old.csv": visits(13, 13)})
    for days in [(13, 13), (13, 13, 14)]:
        table.watch({"old.csv": visits(*days)})
        assert len(table.rows()) == len(days)
    table.watch({"new.csv": visits(20)})
    node.cli("undo", "items", "--yes")
    table.watch({"new.csv": visits(20, 21)})
    assert len(table.rows()) == 5


def test_the_mode_applies_to_every_door(node: Server) -> None:
    table = Doors(node)
    table.send("watch", {"week_3.csv": keyed("a3 b3")})
    assert node.json("table", "describe", "items")["mode"] == "merge"
    table.load({"week_4.csv": keyed("c4")}, "--mode", "replace")
    for door, week, record in [("watch", 5, "d5"), ("upload", 6, "e6")]:
        table.send(door, {f"week_{week}.csv": keyed(record)})
        assert words(table) == record
    for door in ("load", "watch"):
        assert "the later file week_6" in table.send(door, {"week_1.csv": keyed("f1")})
    assert node.json("load", "--name", "items", "--mode", "append")[0]["mode"] == "append"
    table.load({"week_7.csv": keyed("e7")})
    assert words(table) == "e6 e7"
    assert "no key" in table.load({}, "--mode", "merge")


def test_the_mode_replace_needs_every_file(own_tenant: Node) -> None:
    node, folder = own_tenant, own_tenant.source / "export"
    folder.mkdir()
    for name, records in ("part_1.csv", "a1"), ("part_2.csv", "b2"):
        (folder / name).write_text(keyed(records))
    load = "load", str(folder), "--name", "items"
    node.cli(*load, "--mode", "replace")
    (folder / "part_2.csv").unlink()
    (folder / "part_2.csv").symlink_to(folder / "gone")
    assert "needs records from every file" in node.cli(*load, check=False).stderr
    assert node.sql("SELECT count(*) FROM items") == [(2,)]


def test_late_files_keep_their_order_through_undo_and_redo(node: Server) -> None:
    table = Doors(node)
    table.send("watch", {"week_1.csv": keyed("a1 b1")})
    # One run gives these the same version.
    table.watch({"week_2.csv": keyed("a2"), "week_8.csv": keyed("a8")})
    for door, week in [("load", 5), ("watch", 3), ("watch", 6), ("load", 4)]:
        table.send(door, {f"week_{week}.csv": keyed(f"a{week}")})
    for week, winner in [(8, 6), (6, 5), (5, 4), (4, 3)]:
        node.cli("undo", "items", "--file", f"week_{week}.csv", "--yes")
        assert words(table) == f"a{winner} b1"
    table.load({"week_7.csv": keyed("a7")})
    assert words(table) == "a7 b1"
    node.cli("undo", "items", "--file", "week_8.csv", "--redo", "--yes")
    assert words(table) == "a8 b1"
    node.cli("table", "verify", "items", "--from-bronze")
