"""The publisher across outages, crashes, moves, restores and several nodes."""

import itertools
import json
import shutil
import subprocess
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
from cluster import Cluster
from iceberg_catalogs.clients import FAST, running
from lake import BINARY, ROOT, Node, clock, generate, wait_until
from pyiceberg.table import StaticTable

from .clickhouse import clickhouse
from .readers import ON_REQUEST, assert_published, assert_reads, files_of, local
from .scenario import TABLES, Row, Sales, steps

OFF = "publish.enabled=false"


@pytest.fixture
def node(tmp_path: Path) -> Iterator[Node]:
    with running(tmp_path) as started:
        yield started


def restart(node: Node, *settings: str, days: float = 0) -> None:
    node.settings, node.env = [*FAST, *settings], clock(int(days * 86_400)) if days else {}
    # The first start advances the catalog's clock, which the sweep reads at the second.
    for _ in range(2 if days else 1):
        node.kill()
        node.start()


def reaches(sales: Sales, status: str, table: str = "silver.sale") -> Row:
    def check() -> Row | None:
        state = sales.publish("--status")[table]
        return state if state["status"] == status else None

    return wait_until(f"{table} is {status}", check, 60)


def alerts(sales: Sales) -> list[str]:
    query = "SELECT kind FROM system.alerts WHERE subject = 'silver.sale' AND kind LIKE 'publish%'"
    return sorted(row["kind"] for row in sales.query(query))


def outdated(node: Node) -> tuple[Sales, Row, list[Row]]:
    """Publishes a table, stops the publisher and replaces all of the table's files."""
    sales = Sales(node, marts=False)
    sales.send(range(50))
    sales.send([1, 2])
    state, rows = reaches(sales, "current"), sales.rows("silver.sale")
    restart(node, OFF)
    sales.send([3, 60])
    sales.cli("table", "rebuild", "silver.sale")
    assert "publish.enabled" in reaches(sales, "failing")["error"]
    return sales, state, rows


def test_last_snapshot_outlives_three_days_without_publishing(node: Node) -> None:
    sales, old, rows = outdated(node)
    files = files_of(old["path"])
    vector = min(local(old["path"]).parent.glob("_deletes/*"))
    restart(node, OFF, days=3)
    wait_until("the sweep runs", lambda: not vector.exists())
    wait_until("the alert is raised", lambda: alerts(sales) == ["publish_stalled"])
    assert_reads(old["path"], rows)

    restart(node, days=3)
    reaches(sales, "current")
    restart(node, days=3.9)
    assert_published(sales, "silver.sale")
    assert_reads(old["metadata_location"], rows)

    restart(node, days=4.2)
    wait_until("old metadata is deleted", lambda: not local(old["metadata_location"]).exists())
    assert len(StaticTable.from_metadata(old["path"]).snapshots()) == 1
    restart(node, days=4.2)
    wait_until("old files are deleted", lambda: not any(file.exists() for file in files))
    sales.publish()
    assert_published(sales)


def test_table_is_withdrawn_after_seven_days(node: Node) -> None:
    sales, old, _ = outdated(node)
    files = files_of(old["path"])
    restart(node, OFF, days=7.1)
    reaches(sales, "unpublished")
    wait_until("its files are deleted", lambda: not any(file.exists() for file in files))
    assert "publish_withdrawn" in alerts(sales)
    restart(node, days=7.1)
    reaches(sales, "current")
    assert_published(sales, "silver.sale")


def test_kills_leave_a_complete_snapshot(node: Node) -> None:
    restart(node, ON_REQUEST)
    sales, table = Sales(node, marts=False), "silver.sale__changes"
    sales.send(range(50))
    path, old = sales.publish()[table]["path"], sales.rows(table)
    sales.types["rate"] = "decimal(38,4)"
    sales.pin()
    sales.settle()
    for point in ("publish.files.written", "publish.commit.after", "publish.announced"):
        sales.send([1, 1, 2])
        new = sales.rows(table)
        node.kill()
        node.start(crash_at=point)
        node.cli("table", "publish", table, token=sales.token, check=False)
        node.process.wait(30)
        assert_reads(path, new if point == "publish.announced" else old, point)
        node.start()
        assert sales.publish(table)[table]["status"] == "current"
        assert_reads(path, new, point)
        old = new
    copies = {file for file in local(path).glob("data/*") if ".deletes" not in file.name}
    assert copies and copies <= files_of(path), "an interrupted conversion is not repeated"


def test_compaction_is_published_as_replace(node: Node) -> None:
    restart(node, ON_REQUEST)
    sales = Sales(node, marts=False)
    for key in range(8):
        sales.send([key])
    # The ninth file would be compacted before it could be published.
    node.kill()
    node.start(crash_at="silver.commit.after")
    (sales.source / "last.ndjson").write_text('{"id": 8, "version": 9}\n')
    node.cli("run", "start", "sales", token=sales.token, check=False)
    node.process.wait(60)
    node.start()
    sales.publish()
    sales.cli("table", "compact", "silver.sale")
    table = StaticTable.from_metadata(sales.publish()["silver.sale"]["path"])
    summary = table.current_snapshot().summary
    assert (summary.operation.value, summary["deleted-data-files"]) == ("replace", "9")
    assert_published(sales, "silver.sale")


def test_clickhouse_follows_each_change_and_ignores_an_abandoned_attempt(node: Node) -> None:
    def check(step: str) -> None:
        states = sales.publish()
        queries = [f"SELECT id FROM icebergLocal('{local(states[t]['path'])}')" for t in TABLES]
        expected = [sorted(r["id"] for r in sales.query(f"SELECT id FROM {t}")) for t in TABLES]
        assert clickhouse(node.dir, *queries) == expected, step

    restart(node, ON_REQUEST)
    sales = Sales(node)
    for step in steps(sales):
        check(step)
    sales.send([200])
    node.kill()
    node.start(crash_at="publish.files.written")
    node.cli("table", "publish", "silver.sale", token=sales.token, check=False)
    node.process.wait(30)
    node.start()
    sales.send([201])
    sales.settle()
    check("a crash")


def test_mart_shows_its_newest_day_and_cleanup_keeps_reused_objects(node: Node) -> None:
    sales = Sales(node)
    sales.send([*range(50), 1])
    sales.send([2])
    sales.settle()
    first = sales.publish()["silver.sale"]
    sales.send([60])
    sales.publish()
    restart(node, days=1.1)
    wait_until("old metadata is deleted", lambda: not local(first["metadata_location"]).exists())
    sales.cli("mart", "rebuild", "totals")
    sales.settle()
    sales.publish()
    assert len(sales.rows("gold.totals__days")) > len(sales.rows("gold.totals"))
    assert_published(sales)


def test_moved_and_restored_lakes_are_published_again(node: Node) -> None:
    sales = Sales(node, marts=False)
    sales.send(range(50))
    sales.send([1])
    sales.publish()
    node.stop(60)
    moved = node.lake.rename(node.dir / "moved lake")
    restart(node, f"storage.url=file://{moved}")
    wait_until("the path changes", lambda: str(moved) in reaches(sales, "current")["path"])
    assert_published(sales, "silver.sale")

    node.cli("backup", "create")
    sales.send([2, 60])
    lost = sales.publish()["silver.sale"]
    node.kill()
    old = node.data.rename(node.dir / "lost")
    node.data.mkdir()
    shutil.copy(old / "cluster.key", node.data)
    subprocess.run([node.binary, "backup", "restore", *node.configured(), "--yes"], check=True)
    node.start()
    sales.send([3, 61])
    assert sales.publish()["silver.sale"]["version"] > lost["version"]
    assert_published(sales)


def test_busy_table_keeps_the_interval_and_repacking_is_published(node: Node) -> None:
    restart(node, "publish.interval=3s")
    sales, table = Sales(node, marts=False), "silver.sale__changes"
    for key in range(70):
        sales.send([key, key, key // 2])
    path = reaches(sales, "current", table)["path"]
    times = [s.timestamp_ms for s in StaticTable.from_metadata(path).snapshots()]
    assert min(later - earlier for earlier, later in itertools.pairwise(times)) >= 3_000

    def data_files() -> int:
        return int(StaticTable.from_metadata(path).current_snapshot().summary["total-data-files"])

    assert_published(sales, table)
    wait_until("the repacked files are published", lambda: data_files() < 70, 150)
    sales.publish()
    assert_published(sales)


def test_nodes_publish_concurrently(tmp_path: Path) -> None:
    cluster = Cluster(tmp_path, settings=FAST)
    try:
        cluster.start()
        sales = Sales(cluster.nodes[0], marts=False)
        sales.send(range(50))
        for key in range(4):
            sales.send([key])
            with ThreadPoolExecutor(3) as pool:
                list(
                    pool.map(lambda n: n.cli("table", "publish", token=sales.token), cluster.nodes)
                )
            assert_published(sales, "silver.sale")
        cluster.nodes[0].cli("tenant", "delete", "acme", "--yes", token=cluster.admin())
        wait_until("the metadata is deleted", lambda: not list(tmp_path.rglob("*.avro")), 60)
    finally:
        cluster.close()


def test_local_load_is_readable_after_the_node_stops(tmp_path: Path) -> None:
    def run(*arguments: str) -> bytes:
        return subprocess.check_output([BINARY, "--output", "json", *arguments], cwd=tmp_path)

    (tmp_path / "größen.csv").write_text("id,höhe\n1,5\n2,7\n")
    try:
        run("load", "größen.csv")
        states = json.loads(run("table", "publish", "--status"))
    finally:
        run("stop")
    path = next(state["path"] for state in states if state["table"].startswith("silver."))
    assert sorted(StaticTable.from_metadata(path).scan().to_arrow()[1].to_pylist()) == [5, 7]


def test_wide_tables_with_spliced_rows_are_readable(node: Node) -> None:
    sales = Sales(node, marts=False)
    sales.cli("pack", "load", str(ROOT / "packs" / "aws-partner"), "--pin")
    source = node.source / "opportunities"
    source.mkdir()
    config = json.dumps({"url": str(source), "stream": "opportunity"})
    sales.cli("connector", "create", "--name", "opps", "--kind", "files", "--config", config)
    generate(source / "all.ndjson", 3_000)
    sales.cli("run", "start", "opps", "--follow")
    table = "silver.partner_central_opportunity"
    changes = StaticTable.from_metadata(sales.publish()[f"{table}__changes"]["path"])
    assert int(changes.current_snapshot().summary["total-position-deletes"]) > 0
    assert_published(sales, table, f"{table}__changes")
