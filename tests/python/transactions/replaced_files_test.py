"""A load, or a folder's held or skipped file, takes the place of one earlier file."""

import pytest

from .doors import Doors
from .folder import Folder, csv
from .server import Server


def load(items: Doors, name: str, lines: str, *flags: str) -> str:
    return items.load({name: csv(lines)}, *flags)


def test_replacements_keep_the_place_of_their_files(node: Server) -> None:
    items = Doors(node)
    load(items, "jan.csv", "id,n 11,1 12,1 13,1", "--key", "id")
    load(items, "feb.csv", "id,n 12,2 14,2")
    load(items, "x.csv", "id,n 11,5 12,5", "--replace-file", "jan.csv")
    assert items.rows() == [(11, 5), (12, 2), (14, 2)]
    # The row that February no longer has falls back on January's replacement.
    load(items, "y.csv", "id,n 11,6", "--replace-file", "feb.csv")
    assert items.rows() == [(11, 6), (12, 5)]
    load(items, "z.csv", "id,n 11,7 12,7", "--replace-file", "x.csv")
    assert items.rows() == [(11, 6), (12, 7)]
    node.cli("table", "verify", "items", "--from-bronze")


def test_a_replacement_is_never_guessed_or_applied_twice(node: Server) -> None:
    items = Doors(node)
    for month in (1, 2):
        load(items, "export.csv", f"month,n {month},1 {month},1", "--mode", "append")
    before = items.rows()
    fixed = "month,n 2,9 2,9"
    assert "several files named" in load(items, "a.csv", fixed, "--replace-file", "export.csv")
    assert "does not have other.csv" in load(items, "a.csv", fixed, "--replace-file", "other.csv")
    listed = node.json("undo", "items", "--list", "--files")
    february = next(entry["id"] for entry in listed if entry["kind"] == "delivery")
    replace = ("--replace-file", february)
    assert "already loaded" in load(items, "export.csv", "month,n 2,1 2,1", *replace)
    rejected = load(items, "a.csv", "month,n 2,ask 2,ask", *replace, "--reject-invalid")
    assert "were rejected" in rejected
    assert items.rows() == before

    load(items, "a.csv", fixed, *replace)
    assert "already replaced" in load(items, "b.csv", "month,n 2,8", *replace)
    first = node.json("undo", "items", "--yes")["operation"]["id"]
    assert items.rows() == before
    load(items, "b.csv", "month,n 2,8", *replace)
    assert "replaced the same file" in node.error("undo", "items", "-y", "--redo", "--run", first)
    assert items.rows() == [(1, 1), (1, 1), (2, 8)]


def test_a_replacement_keeps_the_rows_of_a_copy_among_its_files(node: Server) -> None:
    items = Doors(node)
    load(items, "feb.csv", "month,n 2,1 2,1", "--mode", "append")
    files = {"feb.csv": csv("month,n 2,1 2,1"), "rest.csv": csv("month,n 2,7")}
    assert "nothing was replaced" in items.load(files, "--replace-file", "feb.csv")
    assert items.rows() == [(2, 1), (2, 1)]
    items.load(files, "--replace-file", "feb.csv", "--reload")
    assert items.rows() == [(2, 1), (2, 1), (2, 7)]
    node.cli("table", "verify", "items", "--from-bronze")


@pytest.mark.parametrize("rule", ["--key=id", "--mode=append", "--slice=file"])
def test_a_replaced_file_stays_out_until_it_is_put_back(node: Server, rule: str) -> None:
    items = Doors(node)
    wrong = "id,n 11,1 12,1"
    load(items, "feb.csv", wrong, rule)
    load(items, "fix.csv", "id,n 11,5", "--replace-file", "feb.csv")
    assert "another file has replaced it" in load(items, "feb.csv", wrong)
    assert items.rows() == [(11, 5)]
    load(items, "feb.csv", wrong, "--replace-file", "fix.csv")
    assert items.rows() == [(11, 1), (12, 1)]
    node.cli("table", "verify", "items", "--from-bronze")


def test_a_folder_does_not_bring_back_a_replaced_file(node: Server) -> None:
    items = Folder(node, "shop,n a,1 a,1")
    items.read(w2="shop,n b,2 b,2")
    items.fix("shop,n b,3", "--replace-file", "w2.csv")
    items.read(w2="shop,n b,2 b,2")
    assert items.text() == "a,1 a,1 b,3"
    node.cli("connector", "reset", "folder")
    items.read()
    assert items.text() == "a,1 a,1 b,3"


def append(items: Folder, name: str, lines: str) -> None:
    with (items.home / "in" / name).open("a") as file:
        file.write(csv(lines))
    items.read()


def folder_with_a_replaced_file(node: Server, *rule: str) -> Folder:
    items = Folder(node, "shop,n a,1 a,1")
    items.read(w2="shop,n b,2 b,2")
    if rule:
        items.resolve(*rule)
    items.fix("shop,n b,3", "--replace-file", "w2.csv")
    return items


@pytest.mark.parametrize("rule", ["", "append", "replace --slice file"])
def test_a_replaced_file_is_held_if_it_grows(node: Server, rule: str) -> None:
    items = folder_with_a_replaced_file(node, *rule.split())
    node.cli("run", "start", "folder", "--full", "--follow")
    assert (items.text(), items.held()) == ("a,1 a,1 b,3", [])
    append(items, "w2.csv", "c,4")
    assert (items.text(), len(items.held())) == ("a,1 a,1 b,3", 1)
    assert items.resolve("skip") == "a,1 a,1 b,3"
    if not rule:
        node.kill()
        node.start()
        node.cli("table", "rebuild", "items")
    append(items, "w2.csv", "d,5")
    assert (items.text(), len(items.held())) == ("a,1 a,1 b,3", 1)

    assert items.resolve("apply") == "a,1 a,1 b,2 b,2 b,3 c,4 d,5"
    fix = next(of for of in node.json("undo", "items", "--list") if of["kind"] == "load")
    assert "replaced the same file" in node.error("undo", "items", "--yes", "--run", fix["id"])
    append(items, "w2.csv", "e,6")
    assert (items.text(), items.held()) == ("a,1 a,1 b,2 b,2 b,3 c,4 d,5 e,6", [])
    items.verify()


def test_a_held_version_replaces_the_file_that_an_undo_has_restored(node: Server) -> None:
    items = folder_with_a_replaced_file(node, "append")
    (items.home / "in" / "w2.csv").rename(items.home / "in" / "old.csv")
    append(items, "old.csv", "c,4")
    assert (items.text(), items.held()) == ("a,1 a,1 b,3", ["old.csv"])
    append(items, "old.csv", "d,5")
    fix = next(of for of in node.json("undo", "items", "--list") if of["kind"] == "load")
    assert items.undo("--run", fix["id"]) == "a,1 a,1 b,2 b,2"
    assert items.resolve("apply") == "a,1 a,1 b,2 b,2 c,4 d,5"
    items.verify()


def test_a_changed_file_can_take_its_place_back(node: Server) -> None:
    items = Folder(node, "id,n 11,1 12,1")
    node.cli("load", "--name", "items", "--key", "id")
    # The replacement has the name of the file, as a corrected download does.
    items.upload({"w1.csv": csv("id,n 11,5")}, replace_file="w1.csv")
    items.read(w1="id,n 11,6 12,1 13,1")
    assert items.text() == "11,5"
    assert items.resolve("apply", "--replace-file", "w1.csv") == "11,6 12,1 13,1"
    items.read(w1="id,n 11,7 12,1 13,1")
    assert (items.text(), items.held()) == ("11,7 12,1 13,1", [])
    items.verify()


@pytest.mark.parametrize("rule", ["--key=id", "--slice=file"])
def test_a_load_refuses_a_replaced_file_that_has_changed(node: Server, rule: str) -> None:
    items = Doors(node)
    load(items, "feb.csv", "id,n 11,1 12,1", rule)
    load(items, "fix.csv", "id,n 11,5", "--replace-file", "feb.csv")
    grown = "id,n 11,1 12,1 13,1"
    assert "may bring back its rows" in load(items, "feb.csv", grown)
    assert items.rows() == [(11, 5)]
    load(items, "feb.csv", grown, "--replace-file", "fix.csv")
    assert items.rows() == [(11, 1), (12, 1), (13, 1)]


@pytest.mark.parametrize(
    ("rule", "correction", "again", "added"),
    [
        ("--mode=append", "fix.csv", "feb.csv", ""),
        ("--mode=append", "fix.csv", "copy.csv", ""),
        ("--mode=append", "feb.csv", "feb.csv", " 13,1"),
        ("--slice=file", "fix.csv", "feb.csv", " 13,1"),
    ],
)
def test_an_undo_does_not_restore_a_file_beside_its_reload(
    node: Server, rule: str, correction: str, again: str, added: str
) -> None:
    items = Doors(node)
    load(items, "feb.csv", "id,n 11,1 11,1", rule)
    load(items, correction, "id,n 11,5", "--replace-file", "feb.csv")
    load(items, again, f"id,n 11,1 11,1{added}", "--reload")
    reloaded = [(11, 1), (11, 1), *([(13, 1)] if added else [])]
    assert items.rows() == sorted([*reloaded, (11, 5)])
    reload, fix, _ = (operation["id"] for operation in node.json("undo", "items", "--list"))
    assert "replaced the same file" in node.error("undo", "items", "--yes", "--run", fix)

    node.cli("undo", "items", "--yes", "--run", reload)
    assert items.rows() == [(11, 5)]
    node.cli("undo", "items", "--yes", "--run", fix)
    assert items.rows() == [(11, 1), (11, 1)]
    node.cli("undo", "items", "--yes", "--redo", "--run", reload)
    assert items.rows() == reloaded
    node.cli("table", "verify", "items", "--from-bronze")


def test_a_skipped_file_follows_a_later_rule_with_its_columns(node: Server) -> None:
    items = Folder(node, "shop,n a,1 a,1")
    items.read(w1="shop,n,note a,5,x a,5,y")
    assert items.resolve("skip") == "a,1 a,1"
    assert "count its rows twice" in node.error("undo", "items", "--redo", "--yes")
    items.resolve("replace", "--slice", "file")
    assert "count its rows twice" in node.error("undo", "items", "--redo", "--yes")
    assert items.resolve("apply", "--file", "w1.csv") == "a,5,x a,5,y"
    assert items.undo() == "a,1 a,1"
    assert items.undo("--redo") == "a,5,x a,5,y"
    items.verify()


def test_a_held_file_replaces_a_file_of_another_name(node: Server) -> None:
    items = Folder(node, "shop,n a,1 a,1 b,2")
    items.read(w2="shop,n c,3 c,3")
    items.read(again="shop,n a,1 a,1 b,2 b,4")
    assert items.held() == ["again.csv"]
    assert items.resolve("apply", "--replace-file", "w1.csv") == "a,1 a,1 b,2 b,4 c,3 c,3"
    assert items.held() == []
    items.verify()
