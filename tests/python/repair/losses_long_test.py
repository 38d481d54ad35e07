"""Repairs beside erasure, expiry, rules, outages and crashes, and damage that has no repair."""

import json
import time
from pathlib import Path

import pytest
from checksums.objects import faults
from lake import wait_until
from lifecycle.aging import ENTITIES, AgingNode, Shop, sale
from transactions.server import Server

from .harm import alerts, amounts, await_repairs, damaged, live_files, load


def restart(node: Server) -> None:
    node.kill()
    node.start()


def test_an_outage_is_not_damage(node: Server) -> None:
    load(node, "t", {1: 10})
    with node.outage():
        node.error("sql", "SELECT * FROM t")
        node.error("storage", "scrub", token=node.admin)
        time.sleep(2)
    assert alerts(node, "object_damaged") == alerts(node, "object_lost") == "[]"
    wait_until("the lake is back", lambda: not node.json("status")["problems"])


def test_an_erased_person_stays_erased(node: Server) -> None:
    load(node, "t", {1: "ann@example.com", 2: "bob@example.com"})
    live_files(node, "t")[0].unlink()
    node.cli("table", "verify", "t", "--repair")
    node.cli("erase", "run", "--other-rows=erase", "--subject", "ann@example.com", "--yes")
    live_files(node, "t")[0].unlink()
    node.crash("rebuild.swap.before", "sql", "SELECT * FROM t")
    await_repairs(node)
    assert amounts(node, "t") == {2: "bob@example.com"}


def test_a_repair_keeps_lookups_and_applies_no_newer_pack(node: Server) -> None:
    node.token = node.admin
    shop = Shop(node, "shop")
    node.token = shop.token
    shop.ingest("buyers", "ndjson", '{"id": "b", "city": "Oslo"}\n')
    shop.load(sale("a", None, buyer="b"))
    shop.pin({"entities.yaml": ENTITIES + "# Another version.\n"})
    before = shop.sql(query := "SELECT city, _pack FROM sale")
    for file in live_files(node, "sale") + live_files(node, "buyer"):
        file.unlink()
    shop("table", "verify", "sale", "--repair")
    await_repairs(node)
    assert shop.sql(query) == before and before[0][0] == "Oslo"
    shop.verify()


@pytest.mark.parametrize("remedy", ["accept", "replace", "put back"])
def test_rows_that_cannot_be_derived_are_never_dropped_silently(node: Server, remedy: str) -> None:
    load(node, "t", {1: 10, 2: 20})
    saved = {
        file: file.read_bytes() for file in live_files(node, "t") + live_files(node, "files_t")
    }
    load(node, "t", {3: 30})
    for file in saved:
        file.unlink()
    assert "records of 2 rows" in node.error("table", "rebuild", "t")
    assert list(damaged(node).values()) == ["lost", "lost"]
    load(node, "t", {2: 21, 4: 40})
    node.error("sql", "SELECT * FROM t")
    expected = {2: 21, 3: 30, 4: 40}
    if remedy == "accept":
        # The Bronze file is still lost.
        assert "kept some rows" in node.error("table", "rebuild", "t", "--accept-loss")
    elif remedy == "replace":
        load(node, "t", expected, "--replace")
    else:
        for file, content in saved.items():
            file.write_bytes(content)
        await_repairs(node)
        expected[1] = 10
    assert amounts(node, "t") == expected
    node.cli("table", "verify", "t")


def test_a_table_that_has_lost_everything_can_start_again(node: Server) -> None:
    load(node, "gone", {1: 10, 2: 20})
    restart(node)
    for file in [*live_files(node, "files_gone"), *node.lake.glob("silver/*/entity=gone/**/*.*")]:
        file.unlink()
    load(node, "gone", {1: 11})
    assert "accept-loss" in node.error("sql", "SELECT count(*) FROM gone")
    node.cli("table", "rebuild", "gone", "--accept-loss", check=False)
    load(node, "gone", {3: 30})
    assert amounts(node, "gone") == {1: 11, 3: 30}


@pytest.mark.parametrize("remedy", ["accept", "replace", "silver", "bronze", "undelete"])
def test_loads_continue_without_the_index_and_some_rows(node: Server, remedy: str) -> None:
    load(node, "t", {1: 10, 2: 20})
    (silver,), (bronze,) = live_files(node, "t"), live_files(node, "files_t")
    saved = {file: file.read_bytes() for file in (silver, bronze)}
    load(node, "t", {3: 30})
    node.kill()
    for file in [*saved, *silver.parents[2].glob("_index/*")]:
        file.unlink()
    node.start()
    load(node, "t", {2: 21, 3: 31})
    restart(node)
    load(node, "t", {2: 22, 4: 40})
    assert silver.name in node.error("sql", "SELECT count(*) FROM t")
    expected = {2: 22, 3: 31, 4: 40}
    if remedy == "accept":
        node.cli("table", "rebuild", "t", "--accept-loss", check=False)
    elif remedy == "replace":
        load(node, "t", expected, "--replace")
    elif remedy == "bronze":
        bronze.write_bytes(saved[bronze])
        node.cli("table", "verify", "t", "--repair")
        expected[1] = 10
    else:
        if remedy == "undelete":
            node.cli("table", "delete", "t", "--yes")
            time.sleep(3)
            node.cli("table", "undelete", "t")
        silver.write_bytes(saved[silver])
        expected[1] = 10
    # The first answer must not have key 2 twice.
    query = "SELECT id, amount FROM t ORDER BY id"
    rows = wait_until("an answer", lambda: node.cli("sql", query, check=False).stdout, 90)
    assert [tuple(row.values()) for row in json.loads(rows)] == sorted(expected.items())
    node.cli("table", "verify", "t")


def test_a_guessed_key_needs_confirming_only_if_it_could_overwrite_lost_rows(node: Server) -> None:
    def run(name: str, ids: range, *flags: str) -> str:
        (file := node.source / name).write_text(
            "id,amount\n" + "".join(f"{n},{name}{n}\n" for n in ids)
        )
        done = node.cli("load", str(file), "--name", "t", *flags, check=False)
        return done.stderr if done.returncode else ""

    assert not run("a.csv", range(1, 40))
    for file in live_files(node, "t") + live_files(node, "files_t"):
        file.unlink()
    restart(node)
    assert not run("b.csv", range(40, 80))
    assert "--key" in run("c.csv", range(1, 40))
    assert not run("c.csv", range(1, 40), "--key", "id")


@pytest.mark.parametrize("first", [[], ["--replace"]], ids=["loaded", "replaced"])
def test_a_lost_log_neither_blocks_a_load_nor_ends_an_erasure(
    tmp_path: Path, first: list[str]
) -> None:
    with Server(tmp_path, "catalog.keep_records=2", "publish.enabled=false") as node:
        load(node, "t", {2: "bob@example.com"})
        load(node, "t", {1: "ann@example.com", 2: "bob@example.com"}, *first)
        node.cli("erase", "run", "--other-rows=erase", "--subject", "ann@example.com", "--yes")
        for n in range(6):
            load(node, "t", {3: f"c{n}@example.com"})
        wait_until("the archive", lambda: len(node.objects("_lakewright/archive")) >= 6)
        node.kill()
        for file in node.lake.glob("_lakewright/archive/*"):
            file.unlink()
        node.start()
        load(node, "t", {1: "", 4: "dan@example.com", 5: "ann@example.com"})
        assert set(amounts(node, "t")) == {2, 3, 4}
        assert len(node.json("undo", "t", "--list")) < 8
        load(node, "t", {1: "eve@example.com"})
        assert amounts(node, "t")[1] == "eve@example.com"


def test_unmerged_records_arrive_when_their_file_is_back(node: Server) -> None:
    node.token = node.admin
    shop = Shop(node, "unmerged")
    node.token = shop.token
    shop.load(sale("a", 1))
    folder = live_files(node, "files_sales")[0].parent
    (shop.pack.parent / "sales/0001b.ndjson").write_text(
        '{"id": "b", "amount": 2, "at": "2020-01-01T00:00:00Z"}\n'
    )
    node.kill()
    node.start(crash_at="silver.commit.before")
    node.cli("run", "start", "sales", check=False)
    wait_until("the crash", lambda: not node.alive())
    saved = (file := max(folder.iterdir())).rename(node.dir / "saved")
    node.start()
    wait_until("the run ends", lambda: shop("run", "list")[0]["status"] == "succeeded")
    shop.load(sale("c", 3))
    assert "Silver may lack its rows" in alerts(node, "object_lost")
    saved.rename(file)
    wait_until("the rebuild", lambda: shop.amounts() == {"a": 1, "b": 2, "c": 3})


def test_lost_history_blocks_no_load_or_undo(tmp_path: Path) -> None:
    with Server(tmp_path, "catalog.keep_records=2", "publish.enabled=false") as node:
        for n in range(6):
            load(node, "t", {n: n, 99: "x"} if n else {0: 0}, "--reject-invalid")
        wait_until("the archive", lambda: len(node.objects("_lakewright/archive")) >= 6)
        for pattern in (
            "_lakewright/archive/*",
            "system/**/*.parquet",
            "silver/*/*__changes/**/*.parquet",
        ):
            for file in node.lake.glob(pattern):
                file.unlink()
        restart(node)
        load(node, "t", {7: 7, 99: "x"}, "--reject-invalid")
        node.cli("undo", "t", "--yes")
        assert amounts(node, "t") == {n: n for n in range(6)}
        assert any("archive" in path for path in damaged(node))
        node.cli("undo", "t", "--list")
        load(node, "t", {8: 8.5})
        load(node, "t", {1: 2}, "--replace")
        load(node, "new", {1: 1})
        load(node, "new", {1: 2})
        node.cli("undo", "new", "--yes")
        assert (amounts(node, "t"), amounts(node, "new")) == ({1: 2}, {1: 1})


@pytest.mark.parametrize("lost", ["_index/*", "_deletes/*"])
def test_silver_is_its_own_source_after_bronze_has_expired(tmp_path: Path, lost: str) -> None:
    node = AgingNode(tmp_path)
    try:
        node.go_to(0)
        shop = Shop(node, "shop")
        shop.load(*(sale(f"s{n}", n) for n in range(20)))
        shop.load(sale("s0", 0, 5, op="delete"))
        node.go_to(740)
        shop("retention", "run")
        assert shop.count("bronze.files_sales") == 0
        # The first record loses to the expired deletion.
        shop.load(sale("s0", 7, 2), sale("s1", 8, 2))
        before, node.token = shop.amounts(), shop.token
        for file in node.lake.glob(f"silver/*/entity=sale/{lost}"):
            file.unlink()
        assert faults(node)
        await_repairs(node)
        shop.rebuild()
        shop.load(sale("s2", 9, 2))
        assert shop.amounts() == before | {"s2": 9} and "s0" not in before
        assert ("its row returns" in alerts(node, "deletions_forgotten")) == (lost == "_index/*")
    finally:
        node.kill()


def test_an_impossible_repair_is_not_repeated(node: Server) -> None:
    load(node, "t", {1: 10})
    (bronze,), (silver,) = live_files(node, "files_t"), live_files(node, "t")
    silver.unlink()
    bronze.unlink()
    node.error("table", "verify", "t", "--repair")
    assert set(damaged(node).values()) == {"lost"}
    objects = node.objects("silver")
    restart(node)
    time.sleep(3)
    assert set(node.objects("silver")) <= set(objects)
