"""Altered tables with undo, Iceberg, Glue, search, erasure, retention and restores."""

import shutil
import subprocess
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from iceberg_catalogs.glue_lake import glue_lake
from iceberg_tables.readers import assert_reads
from lake import Node, clock, wait_until
from pyiceberg.table import StaticTable
from stores import Moto

from .shop import SETTINGS, Shop

DAY = 86_400


def assert_published(shop: Shop, table: str) -> str:
    """Compares a table and its changes with outside readers, and returns the table's path."""
    paths = {
        published["table"]: published["path"] for published in shop.node.json("table", "publish")
    }
    for name in (f"silver.{table}", f"silver.{table}__changes"):
        columns = ", ".join(c["name"] for c in shop.node.json("table", "describe", name)["columns"])
        with shop.node.connect() as connection, connection.cursor() as cursor:
            cursor.execute(f"SELECT {columns} FROM {name}")
            assert_reads(paths[name], cursor.fetch_arrow_table().to_pylist(), name)
    return paths[f"silver.{table}"]


def test_iceberg_readers_follow_every_change(shop: Shop) -> None:
    shop.load("parts.csv", "id,a,b,c / 11,1,7,x / 25,2,later,y")
    path = assert_published(shop, "parts")
    before = StaticTable.from_metadata(path)
    for command, *args in [
        ("rename-column", "a", "n"),
        ("retype-column", "b", "int64", "--null-invalid"),
        ("drop-column", "c"),
        ("rename-column", "b", "a"),
        ("retype-column", "n", "string"),
    ]:
        shop.alter(command, "parts", *args)
        assert_published(shop, "parts")
    shop.alter("rename", "parts", "stock")
    shop.load("parts.csv", "id,label / 11,nut / 47,bolt")
    shop.load("stock.csv", "id,n,b / 31,3,9")
    assert assert_published(shop, "stock") == path != assert_published(shop, "parts")
    after = StaticTable.from_metadata(path)
    assert after.metadata.table_uuid == before.metadata.table_uuid
    assert after.schema().find_field("n").field_id == before.schema().find_field("a").field_id
    shop.alter("delete", "stock")
    shop.alter("rename", "parts", "stock")
    shop.load("parts.csv", "id,z / 53,1 / 67,2")
    assert assert_published(shop, "stock") != assert_published(shop, "parts")


def test_glue_follows_a_rename_and_a_drop(moto: Moto, tmp_path: Path) -> None:
    url = f"http://127.0.0.1:{moto.port}"
    with glue_lake(tmp_path, url, *moto.settings(prefix="altered")) as lake:
        node, token = lake.tenant.node, lake.tenant.token
        lake.set("parts", 10)
        node.cli("table", "rename", "parts", "stock", "--yes", token=token)
        wait_until("the old name is removed", lambda: not lake.table("parts"), 60)
        lake.expect("stock", [10])
        node.cli("table", "delete", "stock", "--yes", token=token)
        wait_until("the table is removed", lambda: not lake.table("stock"), 60)


def test_undo_and_replace_work_after_renames(shop: Shop) -> None:
    shop.load("parts.csv", "id,n,memo / 11,1,a / 25,2,b")
    shop.load("parts.csv", "id,n,memo,extra / 25,later,b,x")
    shop.alter("rename", "parts", "stock")
    shop.node.cli("undo", "stock", "--yes")
    assert (shop.columns("stock"), shop.values("stock")) == (["id", "n", "memo"], [1, 2])
    shop.alter("drop-column", "stock", "memo")
    shop.node.cli("undo", "stock", "--yes")
    assert shop.values("stock", "memo") == ["a", "b"]
    shop.alter("drop-column", "stock", "memo")
    shop.alter("rename-column", "stock", "n", "qty")
    shop.alter("retype-column", "stock", "qty", "text")
    shop.load("stock.csv", "id,n,memo / 31,3,c / 47,4,d", "--replace")
    assert (shop.columns("stock"), shop.values("stock", "qty")) == (["id", "qty"], ["3", "4"])
    shop.verify("stock")


def test_changes_neither_merge_rows_nor_adopt_other_values(shop: Shop) -> None:
    shop.load("parts.csv", "code,n,fixed / 07,1, / 7,2,5", "--key", "code")
    assert "lose 1 of its rows" in shop.refused("retype-column", "parts", "code", "int64")
    shop.alter("drop-column", "parts", "n")
    shop.alter("rename-column", "parts", "fixed", "n")
    assert shop.values("parts") == [5, None]
    entity = "name: a, table: a, streams: [a], key: {path: $.id}"
    fields = "fields: [{name: x, type: int64, from: $.x}]"
    shop.pin("own", {"entities.yaml": f"{{pack: own, entities: [{{{entity}, {fields}}}]}}"})
    shop.feed("a", "id,x,n / 11,,1 / 25,5,2")
    shop.alter("rename-column", "a", "x", "n")
    assert shop.values("a") == [5, None]
    shop.alter("delete", "a")
    shop.load("a.csv", "id,n / 31,8 / 47,9")
    assert shop.values("a") == [8, 9]


def test_concurrent_changes_and_loads_all_take_effect(shop: Shop) -> None:
    shop.load("parts.csv", "id,a,b,c / 11,1,1,1 / 25,2,2,2")
    with ThreadPoolExecutor() as pool:
        jobs = [
            pool.submit(shop.alter, "rename-column", "parts", "a", "n"),
            pool.submit(shop.alter, "drop-column", "parts", "b"),
            pool.submit(shop.load, "parts.csv", "id,a,b,c / 31,3,3,3"),
            pool.submit(shop.alter, "retype-column", "parts", "c", "text"),
        ]
    assert all(job.result() for job in jobs)
    assert shop.columns("parts") == ["id", "n", "c"]
    assert shop.node.sql("SELECT n, c FROM parts ORDER BY 1") == [(1, "1"), (2, "2"), (3, "3")]


def test_a_search_index_follows_its_table(shop: Shop) -> None:
    def load(table: str, lines: str) -> None:
        shop.node.cli("load", shop.write(f"{table}.csv", lines), "--search", "body")

    def finds(index: str, word: str) -> bool:
        query = f"SELECT * FROM search('{index}', '{word}')"
        return word in shop.node.cli("sql", query, check=False).stdout

    load("notes", "id,body / 11,red apples / 25,green pears")
    assert "index notes_text" in shop.refused("drop-column", "notes", "body")
    shop.alter("rename-column", "notes", "body", "content")
    shop.alter("rename", "notes", "memos")
    load("notes", "id,body / 31,blue plums / 47,black figs")
    wait_until("the index is rebuilt", lambda: finds("memos_text", "apples"), 60)
    assert finds("notes_text", "plums") and not finds("notes_text", "apples")
    shop.alter("delete", "memos")
    assert [t["name"] for t in shop.node.json("table", "list", "--layer", "platinum")] == [
        "notes_text"
    ]


def test_erased_people_stay_erased_under_new_names(shop: Shop) -> None:
    shop.load("people.csv", "id,badge / 11,B-1001 / 25,B-1002 / 31,B-1003")
    shop.node.cli("erase", "run", "--subject", "people.badge=B-1001", "--yes")
    shop.alter("rename-column", "people", "badge", "card")
    shop.alter("rename", "people", "staff")
    shop.node.cli("erase", "run", "--subject", "staff.card=B-1002", "--yes")
    # One record has only the erased key, and one has only the erased value.
    shop.load("staff.csv", "id,badge / 11,B-2000 / 47,B-1001 / 53,B-1005")
    assert shop.values("staff", "card") == ["B-1003", "B-1005"]
    assert set(shop.values("staff__changes", "card")) == {"B-1003", "B-1005"}
    assert "erasure 2" in shop.refused("drop-column", "staff", "card")


def test_erasing_an_undone_record_spares_the_owner_of_its_key(shop: Shop) -> None:
    shop.load("people.csv", "id,email / 7,ann@example.com / 9,eve@example.com", "--key", "id")
    shop.load("people.csv", "id,email / 7,bob@example.com")
    shop.node.cli("undo", "people", "--yes")
    shop.node.cli("erase", "run", "--subject", "bob@example.com", "--yes")
    assert shop.values("people", "id") == [7, 9]
    assert "bob@example.com" not in shop.values("people__changes", "email")
    shop.node.cli("undo", "people", "--redo", "--yes")
    assert shop.values("people", "email") == ["ann@example.com", "eve@example.com"]
    assert shop.load("people.csv", "id,email / 7,ann@example.org")["updated"] == 1


def test_erasure_does_not_suppress_a_position_in_a_file(shop: Shop) -> None:
    shop.load("visits.csv", "id,guest / 11,Ann Lee / 25,Eve Orr")
    shop.load("visits.csv", "guest / Bob Ray / Ann Lee / Ann Lee", "--replace")
    shop.node.cli("erase", "run", "--subject", "guest=Bob Ray", "--yes")
    shop.load("visits.csv", "guest / Kim Day / Ann Lee / Ann Lee")
    assert shop.values("visits", "guest") == ["Ann Lee", "Ann Lee", "Kim Day"]


def test_erasure_reaches_dropped_columns_and_tables(shop: Shop) -> None:
    for table in ("kept", "narrowed", "replaced", "dropped"):
        shop.load(f"{table}.csv", "id,Badge,n / 11,B-1001,1 / 25,B-1002,2")
    shop.alter("drop-column", "narrowed", "badge")
    shop.load("replaced.csv", "id,n / 31,3 / 47,4", "--replace")
    shop.alter("delete", "dropped")
    shop.node.cli("erase", "run", "--subject", "badge=B-1001", "--yes")
    for table in ("narrowed", "replaced"):
        shop.node.cli("undo", table, "--yes")
        assert shop.values(table, "badge") == ["B-1002"]
        assert "B-1001" not in shop.values(f"{table}__changes", "badge")
    payloads = str(shop.node.sql("SELECT payload FROM bronze.files_dropped"))
    assert "B-1002" in payloads and "B-1001" not in payloads


def test_a_renamed_table_survives_a_restore_and_expiry(tmp_path: Path) -> None:
    key = f"keys.cluster_key_file={tmp_path / 'cluster.key'}"
    with Node(tmp_path, settings=[*SETTINGS, key], lake=tmp_path / "lake") as node:
        shop = Shop(node)
        shop.load("parts.csv", "id,qty,memo / 11,1,7 / 25,2,later")
        shop.alter("rename", "parts", "stock")
        shop.load("parts.csv", "id,n / 11,8 / 47,9")
        shop.alter("delete", "parts")
        node.cli(
            "backup", "create", token=(admin := (node.data / "admin.token").read_text().strip())
        )
        shop.load("stock.csv", "id,qty,memo / 31,3,9")
        node.kill()
        shutil.rmtree(node.data)
        subprocess.run([node.binary, "backup", "restore", *node.configured(), "--yes"], check=True)
        node.env = clock(5 * DAY)
        node.start()
        wait_until("the last load is merged", lambda: shop.values("stock", "qty") == [1, 2, 3])
        shop.verify("stock")
        node.cli("backup", "release", token=admin)
        wait_until(
            "the dropped table is swept",
            lambda: not any("=parts_" in o and "=parts__" not in o for o in node.objects("silver")),
        )
        node.cli("retention", "set", "--bronze", "2d", "--yes")
        node.cli("retention", "run")
        assert shop.values("bronze.files_parts", "count(*)") == [0]
        shop.alter("rename-column", "stock", "qty", "n")
        assert "do not fit" in shop.refused("retype-column", "stock", "memo", "int64")
        shop.alter("drop-column", "stock", "memo")
        shop.alter("retype-column", "stock", "n", "text")
        assert shop.values("stock") == ["1", "2", "3"]
