"""A large input is divided among the nodes, and gives the same table as a serial load."""

import json
import random
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path

import pytest
from cdc.replica import Replica, table
from cluster import Cluster
from lake import Node
from servers import Database
from tiers import SEED

from .splits import SETTINGS, Export, join_tenant, last_of_each_key, rows_of, splits

PACK = """
pack: shop
entities:
  - name: Item
    table: items
    streams: [items]
    key: {path: $.id}
    fields:
      - {name: id, type: string, from: $.id}
      - {name: units, type: int64, from: $.units, on_error: reject}
      - {name: note, type: string, from: $.note}
"""
# Everything that a load stores about a record, apart from IDs and times.
STORED = [
    "SELECT id, units, note, _address_offset FROM items",
    "SELECT _offset, _location, payload FROM bronze.{bronze}",
    "SELECT address_offset, source_key, is_valid FROM data_quality_results",
    "SELECT address_offset, location, detail FROM system.dead_letters",
]


@pytest.fixture(scope="module")
def nodes(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Cluster]:
    with closing(Cluster(tmp_path_factory.mktemp("splits"), 3, SETTINGS)) as cluster:
        yield cluster.start()
        for stage in ("examine", "ingest", "rebuild"):
            assert not splits(cluster, stage)["failed"], cluster.tails()


@pytest.fixture(scope="module")
def serial(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    """A node whose commits are larger than any file here."""
    with Node(tmp_path_factory.mktemp("serial")) as node:
        yield node


def stored(node: Node) -> list[list[tuple[object, ...]]]:
    tables = "SELECT table_name FROM information_schema.tables WHERE table_schema = 'bronze'"
    ((bronze,),) = node.sql(tables)
    return [sorted(node.sql(query.format(bronze=bronze)), key=repr) for query in STORED]


def connect(node: Node, folder: Path, **config: str) -> None:
    settings = json.dumps({"url": str(folder), "stream": "items", "settle_ms": 0, **config})
    node.cli("connector", "create", "--name", "drop", "--kind", "files", "--config", settings)


def pin(node: Node, folder: Path, pack: str) -> None:
    (folder / "entities.yaml").write_text(pack)
    node.cli("pack", "load", str(folder), "--pin")


@pytest.mark.parametrize("ending", ["csv", "csv.gz", "ndjson", "parquet"])
def test_a_divided_load_equals_a_serial_one(
    nodes: Cluster, serial: Node, tmp_path: Path, ending: str
) -> None:
    rng = random.Random(f"{SEED} {ending}")
    exports = [
        Export.random(rng, rng.randrange(4000, 6000), first, rng.choice([0, 0.6]))
        for first in (0, 2500)
    ]
    before, name = splits(nodes, "ingest"), f"t-{ending.replace('.', '-')}"
    join_tenant(nodes.nodes, name)
    join_tenant([serial], name)
    for export in exports:
        path = export.write(tmp_path / f"items.{ending}")
        for node in (rng.choice(nodes.nodes), serial):
            node.cli("load", path, "--key", "id", "--reload")
    node = rng.choice(nodes.nodes)
    assert rows_of(node) == last_of_each_key(*exports)
    assert stored(node) == stored(serial)
    assert (splits(nodes, "ingest") - before)["remote"] >= 2
    node.cli("table", "verify", "silver.items", "--from-bronze")

    node.cli("undo", "items", "--yes")
    assert rows_of(node) == last_of_each_key(exports[0])


def test_skewed_keys_and_bad_records_keep_their_order(
    nodes: Cluster, serial: Node, tmp_path: Path
) -> None:
    rng = random.Random(SEED)
    export = Export.random(rng, 6000, skew=rng.uniform(0.3, 0.7))
    written = [
        (key, "many" if at % 97 == 0 else units, note)
        for at, (key, units, note) in enumerate(export.rows)
    ]
    before = splits(nodes, "ingest")
    for group in (nodes.nodes, [serial]):
        join_tenant(group, "skewed")
        (folder := group[0].source / "skewed").mkdir()
        Export(written).write(folder / "items.csv.gz")
        pin(group[0], tmp_path, PACK)
        connect(group[0], folder)
        group[0].cli("run", "start", "drop", "--follow", check=False)
    node = nodes.nodes[1]
    valid = Export([row for at, row in enumerate(export.rows) if at % 97])
    assert rows_of(node) == last_of_each_key(valid)
    assert stored(node) == stored(serial)
    assert (splits(nodes, "ingest") - before)["remote"] >= 2

    before = splits(nodes, "rebuild")
    node.cli("table", "rebuild", "items")
    assert rows_of(node) == last_of_each_key(valid)
    assert (splits(nodes, "rebuild") - before)["remote"] >= 2


def test_a_snapshot_deletes_what_no_split_lists(nodes: Cluster, tmp_path: Path) -> None:
    rng, node = random.Random(SEED), nodes.nodes[2]
    join_tenant(nodes.nodes, "snapshots")
    (folder := nodes.source / "snapshots").mkdir()
    pin(node, tmp_path, PACK)
    connect(node, folder, mode="snapshot")
    first = Export.random(rng, 4000)
    first.write(folder / "items.csv")
    node.cli("run", "start", "drop", "--follow")
    node.cli("erase", "run", "--subject", "items.id=K-3001", "--yes")
    before = splits(nodes, "ingest")
    second = Export([row for at, row in enumerate(first.rows) if at % 20])
    second.write(folder / "items.csv")
    node.cli("run", "start", "drop", "--follow")
    assert rows_of(node) == [row for row in last_of_each_key(second) if row[0] != "K-3001"]
    assert (splits(nodes, "ingest") - before)["remote"] >= 2


def test_a_folder_follows_a_late_field_and_finds_a_repeated_key(nodes: Cluster) -> None:
    node, note = nodes.nodes[0], "n" * 90
    join_tenant(nodes.nodes, "late")
    (folder := nodes.source / "late").mkdir()

    def deliver(name: str, records: list[dict[str, object]]) -> None:
        (folder / name).write_text("".join(json.dumps(record) + "\n" for record in records))

    deliver("a.ndjson", [{"id": f"A-{n}", "note": note} for n in range(50)])
    node.cli("connect", "files", f"url={folder}", "stream=items", "--name", "drop")
    before = splits(nodes, "ingest")
    late = [
        {"id": f"B-{n}", "note": note} | ({"units": n} if n > 3000 else {}) for n in range(5000)
    ]
    deliver("b.ndjson", late)
    node.cli("run", "start", "drop", "--follow")
    assert node.sql("SELECT count(*), sum(units) FROM items") == [(5050, sum(range(3001, 5000)))]
    assert (splits(nodes, "ingest") - before)["remote"] >= 2

    deliver("c.ndjson", [{"id": f"C-{n % 3500}", "note": note, "units": n} for n in range(3501)])
    node.cli("run", "start", "drop", "--follow", check=False)
    ((message,),) = node.sql("SELECT message FROM system.alerts WHERE kind = 'schema_mismatch'")
    assert "the guessed key of items repeats within a file" in message


def test_a_postgres_copy_is_divided(nodes: Cluster, database: Database) -> None:
    keyless = "CREATE TABLE log AS TABLE a; ALTER TABLE log REPLICA IDENTITY FULL"
    before = splits(nodes, "ingest")
    with closing(Replica(nodes.nodes[0], database.port, table("a", 21_000) + keyless)) as db:
        db.infer()
        db.run()
        db.check("a", "log")
        assert (splits(nodes, "ingest") - before)["remote"] >= 2
        change = "DELETE FROM {0} WHERE id % 1000 = 0; UPDATE {0} SET note = '' WHERE id < 9;"
        db.apply(change.format("a") + change.format("log"), "a", "log")
