"""Loads and connectors update the same rows, and each file can be undone or held by itself."""

import json

from .doors import write
from .folder import Folder, csv
from .server import Server

JANUARY = "71,2031-01,4 93,2031-01,8"
FEBRUARY = "71,2031-02,5 93,2031-02,9"


def test_loads_and_a_stream_take_turns_and_are_undone_one_by_one(node: Server) -> None:
    items = Folder(node, "id,n 71,1 93,2", name="items")
    items.stream()
    assert "1 updated" in items.fix("id,n 71,3", "--dry-run")
    items.fix("id,n 71,3")
    assert items.text() == "71,3 93,2"
    items.put("w2.csv", "id,n 71,4")
    items.expect("71,4 93,2")
    items.put("w3.csv", "id,n,size 93,5,6")
    items.expect("71,4,None 93,5,6")
    assert items.undo() == "71,4 93,2"
    items.put("w4.csv", "id,n 99,7")
    items.expect("71,4 93,2 99,7")
    assert items.undo("--file", "w2.csv") == "71,3 93,2 99,7"
    node.cli("run", "cancel", items.run)
    assert items.undo("--run", items.run) == "71,3 93,2"
    assert items.undo("--redo") == "71,3 93,2 99,7"
    items.verify()


def test_a_replacement_and_an_export_cover_each_others_rows(node: Server) -> None:
    items = Folder(node, "id,n 71,1 93,2", mode="snapshot")
    assert node.json("table", "describe", "items")["slice"] == "table"
    assert "also replaces the rows of connector folder" in items.fix("id,n 71,3 85,4", "--replace")
    assert items.text() == "71,3 85,4"
    items.read(w2="id,n 71,5 93,6")
    assert items.text() == "71,5 93,6"
    items.verify()


def test_the_mode_of_a_folder_decides_only_about_its_own_files(node: Server) -> None:
    items = Folder(node, "id,n 71,1", mode="snapshot")
    assert "first remove `mode`" in node.error("resolve", "items", "merge")
    changes = items.home / "changes"
    changes.mkdir()
    config = json.dumps({"url": str(changes), "stream": "items", "settle_ms": 0})
    node.cli("connector", "create", "--name", "changes", "--kind", "files", "--config", config)
    for name, lines in ("c1.csv", "id,n 85,2"), ("c2.csv", "id,n 93,3"):
        write(changes, {name: csv(lines)})
        node.cli("run", "start", "changes", "--follow")
    assert items.text() == "71,1 85,2 93,3"


def test_one_file_of_a_load_is_undone_and_loaded_again(node: Server) -> None:
    items = Folder(node, "id,n 71,1 93,2", name="items")
    files = {"more_1.csv": csv("id,n 71,few"), "more_2.csv": csv("id,n 93,4")}
    items.load(files)
    assert items.undo("--file", "more_1.csv") == "71,1 93,4"
    assert items.rows() == [(71, 1), (93, 4)]
    items.load(files)
    assert items.text() == "71,few 93,4"
    assert "lack n; a JSON record is a whole row" in items.load({"part.json": '{"id": 71}'})


def test_a_held_file_waits_through_an_undo_and_can_be_decided_alone(node: Server) -> None:
    items = Folder(node, f"id,month,n {JANUARY}")
    items.read(w2=f"id,month,n {FEBRUARY}", w3="id,month,n 99,2031-01,1")
    assert (items.text(), items.held()) == (f"{JANUARY} 99,2031-01,1", ["w2.csv"])
    # Undoing and redoing its run must not release it.
    assert items.undo() == JANUARY
    assert items.undo("--redo") == f"{JANUARY} 99,2031-01,1"
    assert items.resolve("apply") == f"{FEBRUARY} 99,2031-01,1" and not items.held()
    assert items.undo("--file", "w2.csv") == f"{JANUARY} 99,2031-01,1"
    items.read(w4="id,month,n,extra 71,2031-03,6,x 93,2031-03,7,y")
    assert items.resolve("skip") == f"{JANUARY} 99,2031-01,1"
    items.verify()


def test_a_rejected_record_that_an_export_drops_is_not_revived(node: Server) -> None:
    items = Folder(node, "id,n 71,1 93,2", mode="snapshot")
    items.pin(
        "{pack: folder, entities: [{name: items, table: items, streams: [items], key: {path: $.id},"
        " fields: [{name: id, type: int64, from: $.id}, {name: n, type: int64, from: $.n}]}]}"
    )
    items.read(w2="id,n 71,1 85,few 93,2 99,many")
    items.read(w3="id,n 71,3 93,2 99,many")
    items.read(w4="id,n 71,4 93,2 99,many")
    node.cli("table", "retype-column", "items", "n", "string", "--yes")
    assert items.text() == "71,4 93,2 99,many"


def test_a_backup_of_an_earlier_export_does_not_revert_the_table(node: Server) -> None:
    items = Folder(node, "shop,n a,1 a,1")
    items.resolve("replace")
    items.read(w2="shop,n b,2")
    items.read(w3="shop,n c,3")
    items.read(saved="shop,n b,2")
    assert items.text() == "c,3"
    items.read(w4="shop,n b,2")
    assert items.text() == "b,2"
