"""A small change rewrites only its own rows, and every reader still sees the whole table."""

from collections.abc import Iterator
from contextlib import contextmanager

from erasure.erased import holders
from iceberg_tables.readers import shared_duckdb
from loading.loader import Loader
from pyiceberg.table import StaticTable

from .server import Server

# Enough for a file to have statistics and an index for lookups.
ROWS = 1_100


def fill(loader: Loader, table: str, rows: int = 20) -> str:
    lines = " / ".join(["id,n,note", *(f"{i},{i + 5000},{table}-{i}-x" for i in range(rows))])
    loader.load(f"{table}.csv", lines, "--key", "id")
    return lines


def files(node: Server, table: str) -> dict[str, int]:
    return dict(node.sql(f"""SELECT path, "rows" FROM system.files WHERE "table" = '{table}'"""))


def verify(node: Server, table: str) -> None:
    node.cli("table", "verify", table)
    node.cli("table", "verify", table, "--from-bronze")


@contextmanager
def writes(node: Server, table: str, rows: int) -> Iterator[None]:
    before = files(node, table)
    yield
    assert sum(n for path, n in files(node, table).items() if path not in before) == rows
    verify(node, table)


@contextmanager
def unreadable(node: Server, paths: dict[str, int]) -> Iterator[None]:
    assert paths
    moved = {
        path: (node.lake / path).rename(node.dir / f"away-{n}") for n, path in enumerate(paths)
    }
    try:
        yield
    finally:
        for path, away in moved.items():
            away.rename(node.lake / path)


def test_column_changes_read_no_bronze_and_rewrite_no_row(loader: Loader, node: Server) -> None:
    lines = fill(loader, "wide", ROWS)
    with writes(node, "wide", 1), unreadable(node, files(node, "files_wide")):
        node.cli("table", "rename-column", "wide", "n", "units", "--yes")
        node.cli("table", "rename-column", "wide", "id", "code", "--yes")
        node.cli("table", "drop-column", "wide", "note", "--yes")
        loader.load("wide.csv", "id,n,region / 9000,1,EU", "--dry-run")
        loader.load("wide.csv", "id,n,region / 9000,1,EU")
    # The second query fills the caches, and the third reads them.
    for _ in range(3):
        assert node.sql("SELECT code, units, region FROM wide WHERE code = 7") == [(7, 5007, None)]
        assert node.sql("SELECT count(units), count(region) FROM wide") == [(ROWS + 1, 1)]
        assert node.sql("SELECT code FROM wide ORDER BY units DESC LIMIT 1") == [(ROWS - 1,)]
    with writes(node, "wide", 1):
        again = loader.load("wide.csv", lines.replace("7,5007,", "7,1,"))
    assert (again["updated"], again["unchanged"]) == (1, ROWS - 1)
    before = "SELECT code, units FROM wide__changes WHERE _change = 'update_before'"
    assert node.sql(before) == [(7, 5007)]

    published = {row["table"]: row["path"] for row in node.json("table", "publish")}
    path, ((total,),) = published["silver.wide"], node.sql("SELECT sum(units) FROM wide")
    outside = StaticTable.from_metadata(path).scan().to_arrow()
    assert sum(outside["units"].to_pylist()) == total and "note" not in outside.column_names
    rows = shared_duckdb().sql(f"SELECT sum(units) FROM iceberg_scan('{path}')").fetchall()
    assert rows == [(total,)]


def test_a_reused_name_does_not_read_the_former_column(loader: Loader, node: Server) -> None:
    lines = " / ".join(["id,a,b", *(f"{i},{i},{i + 5000}" for i in range(ROWS))])
    loader.load("reused.csv", lines, "--key", "id")
    for _ in range(3):
        assert node.sql("SELECT id FROM reused WHERE a = 7") == [(7,)]
    with writes(node, "reused", 0):
        node.cli("table", "drop-column", "reused", "a", "--yes")
        node.cli("table", "rename-column", "reused", "b", "a", "--yes")
    for _ in range(3):
        assert node.sql("SELECT id FROM reused WHERE a = 7") == []
        assert node.sql("SELECT id FROM reused WHERE a = 5008") == [(8,)]


def test_a_new_column_does_not_show_its_dropped_namesake(loader: Loader, node: Server) -> None:
    fill(loader, "twice")
    node.cli("table", "drop-column", "twice", "note", "--yes")
    loader.load("twice.csv", "id,n,remark / 90,1,new")
    with writes(node, "twice", 0):
        node.cli("table", "rename-column", "twice", "remark", "note", "--yes")
    for _ in range(3):
        assert set(node.sql("SELECT note FROM twice")) == {(None,), ("new",)}
    assert set(node.sql("SELECT note FROM twice__history")) == {(None,), ("new",)}


def test_undo_and_redo_rewrite_only_their_keys(loader: Loader, node: Server) -> None:
    fill(loader, "few")
    loader.load("few.csv", "id,n,note / 3,1,a / 4,1,b / 90,1,c")
    middle = node.json("undo", "few", "--list")[0]["id"]
    # This row inherits its note from the load that is undone.
    loader.load("few.csv", "id,n / 4,2")
    touched = "SELECT id, n, note FROM few WHERE id IN (3, 4, 90) ORDER BY id"
    shown = node.error("undo", "few", "--run", middle)
    assert "0 rows inserted, 2 updated, 1 deleted, 18 unchanged" in shown
    with writes(node, "few", 3):
        node.cli("undo", "few", "--run", middle, "--yes")
    assert node.sql(touched) == [(3, 5003, "few-3-x"), (4, 2, "few-4-x")]
    node.cli("undo", "few", "--redo", "--yes")
    assert node.sql(touched) == [(3, 1, "a"), (4, 2, "b"), (90, 1, "c")]
    verify(node, "few")


def test_undoing_inserts_reads_no_other_record(loader: Loader, node: Server) -> None:
    fill(loader, "grown")
    first = files(node, "files_grown")
    loader.load("grown.csv", "id,n,note,more / 90,1,c,d")
    with writes(node, "grown", 0), unreadable(node, first):
        node.cli("undo", "grown", "--dry-run")
        node.cli("undo", "grown", "--yes")
    with writes(node, "grown", 1):
        assert loader.load("grown.csv", "id,n,note / 90,1,c")["inserted"] == 1


def test_dropping_a_column_admits_the_record_that_it_rejected(loader: Loader, node: Server) -> None:
    loader.load("strict.csv", "id,n,note / 1,1,a / 2,2,b", "--key", "id", "--reject-invalid")
    loader.load("strict.csv", "id,n,note / 90,TBD,late / 91,1,fine", "--reject-invalid")
    with writes(node, "strict", 1):
        node.cli("table", "drop-column", "strict", "n", "--yes")
    assert node.sql("SELECT note FROM strict WHERE id = 90") == [("late",)]


def test_erasure_reaches_a_dropped_column(loader: Loader, node: Server) -> None:
    fill(loader, "people")
    with writes(node, "people", 0):
        node.cli("table", "rename-column", "people", "n", "units", "--yes")
        node.cli("table", "drop-column", "people", "note", "--yes")
    assert set(holders(node.lake, "people-7-x")) & set(files(node, "people"))
    node.cli(
        "erase", "run", "--subject", "people-7-x", "--other-rows", "erase", "--yes", timeout=300
    )
    assert holders(node.lake, "people-7-x") == []
    assert loader.values("people", "units") == [i + 5000 for i in range(20) if i != 7]
    verify(node, "people")
