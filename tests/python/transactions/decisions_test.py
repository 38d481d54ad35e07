"""Late, corrected and ambiguous files, and a table's rule."""

import io
import shutil
import zipfile

import pytest
from lake import Node

from .doors import Doors, write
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
        (door, "batch_1.csv", "a5 b5", "a5 b5 c2"),
        (door, "batch_2.csv", "a6 b6", "a6 b6 c2"),
        (door, "batch_1.csv", "a5 b7 d7", "a6 b6 c2 d7"),
    ]:
        report = table.send(way, {name: keyed(records)})
        assert words(table) == expected, report
    assert "1 outdated" in table.load({"week_1.csv": keyed("c8")}, "--dry-run")
    table.load({"week_1.csv": keyed("c8")}, "--reload")
    assert words(table) == "a6 b6 c8 d7"
    node.cli("table", "verify", "items", "--from-bronze")


@BOTH
def test_dates_order_the_files_that_arrive_together(node: Server, door: str) -> None:
    table = Doors(node)
    table.send(door, {"first.csv": keyed("a0 b1")})
    table.send(door, {"x_Apr_06.csv": keyed("a2 b1"), "x_Mar_30.csv": keyed("a1 b1")})
    assert words(table) == "a2 b1"


@pytest.mark.parametrize(
    "rule", [("--mode", "merge"), ("--slice", "table")], ids=["merge", "table"]
)
def test_a_file_whose_date_has_two_places_in_the_order_waits(
    node: Server, rule: tuple[str, str]
) -> None:
    table = Doors(node)
    table.load({"x_02-04-2026.csv": keyed("a2 b2")}, *rule)
    table.has_table = True
    late = {"x_05-03-2026.csv": keyed("a1 b1")}
    assert "may be older than x_02-04-2026.csv" in table.load(late)
    assert "may be older than x_02-04-2026.csv" in table.watch(late)
    assert words(table) == "a2 b2"
    node.cli("resolve", "items", "apply", "--file", "x_05-03-2026.csv", "--yes")
    assert words(table) == "a1 b1"
    # This date shows that the day comes first, and settles the order of later files.
    table.watch({"x_13-04-2026.csv": keyed("a3 b3")})
    table.watch({"x_01-05-2026.csv": keyed("a4 b4")})
    assert words(table) == "a4 b4"
    node.cli("table", "verify", "items", "--from-bronze")


@BOTH
def test_a_file_that_may_be_late_by_a_short_date_waits(node: Server, door: str) -> None:
    table = Doors(node)
    table.load({"x_15-03-26.csv": keyed("a1 b1")}, "--key", "id")
    table.has_table = True
    table.send(door, {"x_17-03-26.csv": keyed("a3 b3")})
    assert "two-digit year" in table.send(door, {"x_16-03-26.csv": keyed("a2 b2")})
    assert words(table) == "a3 b3"


def load_url(table: Doors, folder: str, files: dict[str, str], *flags: str) -> str:
    """Loads a URL that has only these files, in a folder. Returns the error, if there is one."""
    directory = table.home / "in"
    shutil.rmtree(directory, ignore_errors=True)
    write(directory / folder, files)
    done = table.node.cli("load", directory.as_uri(), "--name", "items", *flags, check=False)
    return done.stderr if done.returncode else ""


@pytest.mark.parametrize("rule", [("--key", "id"), ("--slice", "table")], ids=["key", "table"])
def test_the_load_of_a_url_takes_back_no_later_rows(node: Server, rule: tuple[str, str]) -> None:
    table = Doors(node)
    assert load_url(table, "01-01-2026", {"x.csv": keyed("a0 b0")}, *rule) == ""
    for _ in range(2):
        assert load_url(table, "02-04-2026", {"x.csv": keyed("a3 b3")}) == ""
    for _ in range(2):
        error = load_url(table, "01-02-2026", {"x.csv": keyed("a1 b1")})
        assert "is a later export" in error if "table" in rule else error == ""
    assert "may be older than" in load_url(table, "05-03-2026", {"x.csv": keyed("a2 b2")})
    assert words(table) == "a3 b3"
    assert load_url(table, "05-03-2026", {"x.csv": keyed("a2 b2")}, "--reload") == ""
    assert words(table) == "a2 b2"
    assert load_url(table, "06-05-2026", {"x.csv": keyed("a4 b4")}) == ""
    assert words(table) == "a4 b4"
    node.cli("table", "verify", "items", "--from-bronze")


@pytest.mark.parametrize(
    "rule", [("--key", "id"), ("--mode", "merge"), ("--slice", "table")], ids=lambda rule: rule[1]
)
def test_the_parts_that_a_url_had_are_not_later(node: Server, rule: tuple[str, str]) -> None:
    table = Doors(node)
    parts = {"data_1.csv": keyed("a1 b1"), "data_2.csv": keyed("c1 d1")}
    assert load_url(table, "2026-03-01", parts, *rule) == ""
    assert load_url(table, "2026-03-02", {"data_1.csv": keyed("a2 b2 c2 d2")}) == ""
    assert words(table) == "a2 b2 c2 d2"


def test_a_url_with_several_exports_replaces_no_table(node: Server) -> None:
    table = Doors(node)
    parts = {"2026-03-01/1.csv": keyed("a1"), "2026-03-01/2.csv": keyed("b1")}
    assert load_url(table, "all", parts, "--slice", "table") == ""
    exports = {**parts, "2026-03-02/1.csv": keyed("a2 b2")}
    assert "different exports" in load_url(table, "all", exports)
    assert words(table) == "a1 b1"
    assert load_url(table, "all", exports, "--replace") == ""
    assert words(table) == "a1 a2 b1 b2"


def test_a_rule_does_not_release_a_file_whose_place_is_unknown(node: Server) -> None:
    table = Doors(node)
    table.send("watch", {"x_02-04-2026.csv": visits(11, 11, 12, 13)})
    table.watch({"x_05-03-2026.csv": visits(11, 11, 12)})
    node.cli("resolve", "items", "replace", "--yes")
    assert len(table.rows()) == 4
    assert "may be older than x_02-04-2026.csv" in str(node.json("resolve", "items"))
    node.cli("resolve", "items", "apply", "--file", "x_05-03-2026.csv", "--yes")
    assert len(table.rows()) == 3
    node.cli("table", "verify", "items", "--from-bronze")


def test_exports_with_such_dates_need_the_users_order(node: Server) -> None:
    table = Doors(node)
    table.load({"first.csv": keyed("a0 b0")}, "--slice", "table")
    exports = {"x_05-03-2026.csv": keyed("a1 b1"), "x_02-04-2026.csv": keyed("a2 b2")}
    archive = io.BytesIO()
    with zipfile.ZipFile(archive, "w") as members:
        for name, text in exports.items():
            members.writestr(name, text)
    assert "may be older than" in table.load({"all.zip": archive.getvalue()})
    assert "may be older than" in table.load(exports)
    assert words(table) == "a0 b0"
    node.cli("load", *(str(table.home / "downloads" / name) for name in exports), "--name", "items")
    assert words(table) == "a2 b2"


@pytest.mark.parametrize(
    ("answer", "held", "later"),
    [
        ("merge", "a2 b2 c4 d4", "a5 b5 c4 d4"),
        ("append", "a1 a2 b1 b2 c3 c4 d3 d4", "a1 a2 a5 b1 b2 b5 c3 c4 d3 d4"),
    ],
)
def test_a_folder_asks_once_about_other_periods(
    node: Server, answer: str, held: str, later: str
) -> None:
    table = Doors(node)

    def months(*numbers: int, ids: str = "ab") -> dict[str, str]:
        return {
            f"{n}.csv": "id,month,n\n" + "".join(f"{k},2026-0{n},{n}\n" for k in ids)
            for n in numbers
        }

    table.send("watch", months(1))
    table.watch(months(2) | months(3, 4, ids="cd"))
    report = table.watch({})
    assert words(table) == "a1 b1 c3 d3"
    assert report.count("is held") == 1, report
    assert "`lakewright resolve items append` (likely)" in report and "about 8 rows" in report
    node.cli("resolve", "items", answer)
    assert words(table) == held
    table.watch(months(5))
    assert words(table) == later and not node.json("resolve", "items")
    node.cli("table", "verify", "items", "--from-bronze")


@BOTH
def test_records_without_a_key_count_twice_only_after_confirmation(node: Server, door: str) -> None:
    table = Doors(node)
    table.send(door, {"east_01.csv": visits(13, 13, 14, 15)})
    assert "the same records" in table.send(door, {"west_01.csv": visits(13, 13, 14, 15)})
    assert len(table.rows()) == 4
    node.cli("resolve", "items", "append")
    for name, days in ("west_01.csv", (13, 13, 14, 15)), ("east_02.csv", (13, 14, 15, 17)):
        table.send(door, {name: visits(*days)})
    assert len(table.rows()) == 12
    table.send(door, {"east_02 (1).csv": visits(13, 14, 15, 17)})
    assert len(table.rows()) == 12, "a copy is still skipped"


@pytest.mark.parametrize(
    ("first", "second", "likely", "days"),
    [
        ("today.csv", "today.csv", "append", [13, 13, 14, 20]),
        ("may.csv", "may.csv", "replace --slice file", [14, 14]),
        ("shop=a/7f3e.csv", "shop=a/c41d.csv", "replace --slice folder", [14, 14]),
        ("may.csv", "fixed.csv", "replace --slice column:day", [13, 13, 14, 14]),
    ],
)
def test_the_likely_answer_settles_a_held_file(
    node: Server, first: str, second: str, likely: str, days: list[int]
) -> None:
    table = Doors(node)
    table.send("watch", {first: visits(13, 13, 14)})
    if "folder" in likely:
        (table.home / "in" / first).unlink()
    records = visits(20) if likely == "append" else visits(14, 14).replace("east", "west")
    assert f"resolve items {likely}` (likely)" in table.watch({second: records})
    assert len(table.rows()) == 3
    node.cli("resolve", "items", *likely.split())
    for _ in range(2):
        assert [day.day for (day,) in node.sql("SELECT day FROM items ORDER BY 1")] == days
        table.watch({})
    node.cli("table", "verify", "items", "--from-bronze")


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
        assert "week_6" in table.send(door, {"week_1.csv": keyed("f1")}) and words(table) == "e6"
    assert node.json("load", "--name", "items", "--mode", "append")[0]["mode"] == "append"
    table.load({"week_7.csv": keyed("e7")})
    assert words(table) == "e6 e7"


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


def test_a_folder_leaves_its_files_while_its_table_is_deleted(node: Server) -> None:
    table = Doors(node)
    table.send("watch", {"week_2.csv": keyed("a2")})
    # A run needs some pack.
    (other := table.home / "other.csv").write_text(keyed("z1"))
    node.cli("load", str(other))
    node.cli("table", "delete", "items", "--yes")
    table.watch({"week_1.csv": keyed("a1 b1")})
    node.cli("table", "undelete", "items")
    assert words(table) == "a2"
    table.watch({})
    assert words(table) == "a2 b1"
