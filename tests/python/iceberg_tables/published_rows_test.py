"""pyiceberg and DuckDB read the rows that Flight SQL shows."""

import json
import shutil
import time
from collections.abc import Iterator
from pathlib import Path

import pytest
from iceberg_catalogs.clients import FAST, Tenant
from lake import Node, clock, until_noon, wait_until
from pyiceberg.table import StaticTable

from .clickhouse import clickhouse
from .readers import ON_REQUEST, assert_published, assert_reads, files_of, local
from .scenario import TABLES, Sales, steps

# At midnight, marts would be rebuilt between publishing and reading them.
AHEAD = until_noon()
# The expression and its Iceberg type.
TYPES = {
    "id::tinyint": "int",
    "id::smallint": "int",
    "id::int": "int",
    "arrow_cast(id + 4000000000, 'UInt32')": "long",
    "arrow_cast('18446744073709551615', 'UInt64')": "decimal(20, 0)",
    "ratio::real": "float",
    "'NaN'::double": "double",
    "amount::decimal(50, 2)": "string",
    "arrow_cast(due, 'Date64')": "date",
    "due::timestamp": "timestamp",
    "arrow_cast(seen, 'Timestamp(Millisecond, Some(\"Europe/Berlin\"))')": "timestamptz",
    "TIME '10:11:12'": "string",
    "NULL": "string",
    "arrow_cast(note, 'Utf8View')": "string",
    "arrow_cast(note, 'LargeUtf8')": "string",
    "arrow_cast(note, 'Dictionary(Int32, Utf8)')": "string",
    "note::bytea": "binary",
    "[amount, NULL]": "list<decimal(20, 2)>",
    "[[id], [id, 2]]": "list<list<long>>",
    "arrow_cast([id, id], 'FixedSizeList(2, Int64)')": "list<long>",
    "named_struct('v', arrow_cast([id], 'FixedSizeList(1, Int64)'))": "struct",
    "named_struct('a', id, 'b', tags)": "struct",
    "[named_struct('a', seen)]": "list<struct",
    "map([id::text], [id])": "map<string, long>",
}


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    node = Node(tmp_path_factory.mktemp("iceberg"), [*FAST, ON_REQUEST])
    node.env = clock(AHEAD)
    try:
        node.start()
        yield node
    finally:
        node.kill()


@pytest.fixture(scope="module")
def sales(node: Node) -> Sales:
    tenant = Sales(node, "plain", marts=False)
    tenant.send(range(50))
    return tenant


def test_readers_agree_after_each_change(node: Node) -> None:
    sales = Sales(node)
    assert_reads(sales.publish("silver.sale")["silver.sale"]["path"], [])
    for step in steps(sales):
        assert_published(sales, *TABLES, label=f"after {step}")
        if step == "updates and deletes":
            assert sales.query("SELECT id FROM sale__all_changes WHERE _change = 'version'")
            states = sales.query("SELECT layer, status FROM system.iceberg_tables")
            assert {state["status"] for state in states} == {"current"}
            assert len({state["layer"] for state in states}) == 5
            assert_published(sales)


def test_every_type_of_a_mart_is_readable(sales: Sales) -> None:
    columns = ", ".join(f"{expression} AS c{n}" for n, expression in enumerate(TYPES))
    span = "arrow_cast(90, 'Duration(Second)') AS span"
    sales.query(f"CREATE MATERIALIZED VIEW kinds AS SELECT {columns}, {span} FROM sale")
    path = sales.publish("gold.kinds")["gold.kinds"]["path"]
    schema, selected = StaticTable.from_metadata(path).schema(), []
    for n, (expression, kind) in enumerate(TYPES.items()):
        assert str(schema.find_type(f"c{n}")).startswith(kind), expression
        cast = {"string": "Utf8", "decimal(20, 0)": "Decimal128(20, 0)"}.get(kind)
        selected.append(f"arrow_cast(c{n}, '{cast}') AS c{n}" if cast else f"c{n}")
    extra_columns = "'PT90S' AS span, as_of_date, _built_at, _snapshot"
    assert_reads(path, sales.query(f"SELECT {', '.join(selected)}, {extra_columns} FROM kinds"))
    # The sweep of abandoned uploads depends on the time in a copy's name.
    started = int(min(local(path).glob("data/*")).name.split("-")[0])
    assert started / 1e6 == pytest.approx(time.time() + AHEAD, abs=3_600)

    sales.query("DROP MATERIALIZED VIEW kinds")
    assert "gold.kinds" not in sales.publish()
    assert not [file for file in local(path).rglob("*") if file.is_file()]


def test_unchanged_objects_are_reused_and_bounds_prune(sales: Sales) -> None:
    def parquet(files: set[Path]) -> set[Path]:
        return {file for file in files if file.suffix == ".parquet"}

    sales.send([1])
    first = sales.publish()["silver.sale"]
    assert sales.publish()["silver.sale"] == first
    before = parquet(files_of(first["path"]))
    assert [f.suffixes[-2] for f in before if "_iceberg" in f.parts] == [".deletes"]
    sales.send([100], amount="-1000.00")
    assert sales.publish("--status")["silver.sale"]["status"] == "pending"
    sales.publish()
    appended = files_of(first["path"])
    assert before < appended
    sales.send([2], op="delete")
    sales.publish()
    assert any(file.suffix == ".avro" for file in appended & files_of(first["path"]))

    table = StaticTable.from_metadata(first["path"])
    assert table.properties["gc.enabled"] == "false"
    assert table.scan(snapshot_id=first["version"]).to_arrow().num_rows == 50
    for condition in ("id >= 100", "amount < -999.00"):
        (task,) = table.scan(condition).plan_files()
        assert table.scan(condition).to_arrow()["id"].to_pylist() == [100]
    bounded = {str(table.schema().find_type(column)) for column in task.file.upper_bounds}
    assert "timestamptz" in bounded and "string" not in bounded


def test_deleted_metadata_is_written_again(sales: Sales) -> None:
    shutil.rmtree(local(sales.publish()["silver.sale"]["path"]))
    sales.publish("silver.sale")
    assert_published(sales, "silver.sale")

    local(sales.publish()["silver.sale"]["metadata_location"]).unlink()
    table = Tenant(sales.node, sales.slug, sales.token).catalog().load_table("silver.sale")
    assert_reads(table.metadata_location, sales.rows("silver.sale"))


def test_unknown_tables_and_analysts_are_refused(node: Node, sales: Sales) -> None:
    refused = node.cli("table", "publish", "silver.nope", token=sales.token, check=False)
    assert refused.returncode and "silver.nope" in refused.stderr
    analyst = node.tenant("other", roles=["analyst"])
    assert node.cli("table", "publish", token=analyst, check=False).returncode
    assert "silver.sale" not in node.cli("table", "publish", "--status", token=analyst).stdout


def test_snapshots_name_their_operation_and_removed_files(node: Node) -> None:
    sales = Sales(node, "history", marts=False)
    live: set[str] = set()

    def publish() -> tuple[str, int]:
        """Follows a snapshot's added and removed entries, as an incremental reader does."""
        table = StaticTable.from_metadata(sales.publish("silver.sale")["silver.sale"]["path"])
        snapshot = table.current_snapshot()
        entries = [
            entry
            for manifest in snapshot.manifests(table.io)
            for entry in manifest.fetch_manifest_entry(table.io, discard_deleted=False)
        ]
        for entry in entries:
            if entry.snapshot_id == snapshot.snapshot_id:
                {"ADDED": live.add, "DELETED": live.remove}[entry.status.name](
                    entry.data_file.file_path
                )
        assert live == {e.data_file.file_path for e in entries if e.status.name != "DELETED"}
        return snapshot.summary.operation.value, int(snapshot.summary["deleted-data-files"])

    sales.send(range(50))
    assert publish() == ("append", 0)
    sales.send([1])
    assert publish() == ("overwrite", 0)
    sales.send([2], op="delete")
    assert publish() == ("delete", 0)
    sales.send([60], note="ann@example.com")
    assert publish() == ("append", 0)
    sales.cli("table", "rebuild", "silver.sale")
    assert publish() == ("overwrite", 3)

    # The entry of a removed file has the bounds of its values.
    sales.cli("erase", "run", "--yes", "--subject", "ann@example.com", "--other-rows", "erase")
    table = StaticTable.from_metadata(sales.publish("--status")["silver.sale"]["path"])
    assert {m.deleted_files_count for m in table.current_snapshot().manifests(table.io)} == {0}


def test_unchanged_marts_are_neither_rewritten_nor_published(node: Node) -> None:
    sales = Sales(node, "steady")
    marts = ("gold.totals", "gold.totals__days", "platinum.largest")

    def send(ids: range, amount: str) -> list[set[Path]]:
        sales.send(ids, amount=amount, rate="1.00")
        sales.settle()
        wait_until(
            "Platinum is built",
            lambda: (
                not sales.query("SELECT 1 FROM system.passport WHERE schema = 'platinum' AND stale")
            ),
        )
        states = sales.publish()
        return [set(local(states[mart]["path"].split("/_iceberg")[0]).rglob("*")) for mart in marts]

    first = send(range(50), "20.00")
    # Few changed keys are refreshed incrementally, and many in full.
    assert send(range(3), "20.00") == first
    assert send(range(50), "20.00") == first
    changed = send(range(3), "20.01")
    assert all(before < after for before, after in zip(first, changed, strict=True))
    assert send(range(1, 2), "20.01") == changed
    assert_published(sales, *marts)

    # A metadata file that names the table's root is replaced.
    file = local(sales.publish()["gold.totals"]["metadata_location"])
    metadata = json.loads(file.read_text())
    file.write_text(
        json.dumps(metadata | {"location": metadata["location"].removesuffix("/_iceberg")})
    )
    states = sales.publish()
    queries = [
        f"SELECT toInt64(amount * 100) FROM icebergLocal('{local(states[mart]['path'])}')"
        for mart in marts
    ]
    assert clickhouse(node.dir, *queries) == [[2000] * 47 + [2001] * 3] * 3
