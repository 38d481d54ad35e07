"""Divided loads survive killed and frozen nodes, and their examination equals a serial one."""

import random
import signal
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from pathlib import Path

import pytest
from cluster import Cluster

from .splits import SETTINGS, Export, join_tenant, last_of_each_key, rows_of, splits


def with_doomed_worker(cluster: Cluster, crash_at: str | None, first: str) -> None:
    """Loads a file on one node, which then owns the table, and adds two others."""
    join_tenant(cluster.start().nodes, "acme")
    cluster.token = cluster.nodes[0].token
    cluster.nodes[0].cli("load", first, "--key", "id")
    cluster.add()
    cluster.add(crash_at=crash_at)
    cluster.ready(3)


@pytest.mark.parametrize(
    "fault", ["split.encoded:2", "split.written:2", "silver.key_bucket.written", "frozen"]
)
def test_a_lost_node_costs_only_its_splits(tmp_path: Path, fault: str) -> None:
    rng, path = random.Random(1), tmp_path / "items.csv"
    first, second = Export.random(rng, 2000), Export.random(rng, 12_000, 1000)
    with closing(Cluster(tmp_path, 1, SETTINGS)) as cluster:
        with_doomed_worker(cluster, None if fault == "frozen" else fault, first.write(path))
        node, worker = cluster.nodes[0], cluster.nodes[2]
        if fault == "frozen":
            worker.process.send_signal(signal.SIGSTOP)
        node.cli("load", second.write(path), "--key", "id", "--reload")
        assert fault == "frozen" or not worker.alive()
        worker.kill()
        assert rows_of(node) == last_of_each_key(first, second)
        assert node.sql("SELECT count(*) FROM data_quality_results") == [(14_000,)]
        assert splits(cluster, "ingest")["remote"] >= 2
        assert not any(cluster.metrics(node, "restarts_total").values())
        node.cli("table", "verify", "silver.items", "--from-bronze")


def test_examination_finds_a_late_type_and_key_on_any_node(tmp_path: Path) -> None:
    count, path = 400_000, tmp_path / "items.csv"
    with closing(Cluster(tmp_path, 1, SETTINGS[1:])) as cluster:
        small = Export.random(random.Random(1), 10).write(tmp_path / "other.csv")
        with_doomed_worker(cluster, "split.examine", small)
        node = cluster.nodes[0]
        lines = [f"{n + 1},{n % 97}" for n in range(count)]
        lines[-50_000] = "17,1.5"
        path.write_text("\n".join(["id,units", *lines, ""]))
        loaded = node.cli("load", str(path), "--key", "id", timeout=600)
        assert "1 records repeat the key id" in loaded.stderr
        assert not cluster.nodes[2].alive()
        outcomes = splits(cluster, "examine")
        assert outcomes["remote"] > 1 and outcomes["failed"] > 0
        units = dict(line.split(",") for line in lines)
        expected = [(count - 1, sum(map(float, units.values())))]
        assert node.sql("SELECT count(*), CAST(sum(units) AS DOUBLE) FROM items") == expected


def test_an_oversize_record_is_rejected_at_the_nodes_limit(tmp_path: Path) -> None:
    export = Export.random(random.Random(1), 6000)
    export.rows[4000] = ("K-4000", 1, "x" * 300_000)
    with closing(Cluster(tmp_path, 2, [*SETTINGS, "ingest.max_record_bytes=256KiB"])) as cluster:
        join_tenant(cluster.start().nodes, "acme")
        node = cluster.nodes[0]
        node.cli("load", export.write(tmp_path / "items.ndjson"), "--key", "id", check=False)
        del export.rows[4000]
        assert rows_of(node) == last_of_each_key(export)
        rejected = node.sql("SELECT address_offset, reason FROM system.dead_letters")
        assert rejected == [(4000, "oversize")]
        assert splits(cluster, "ingest")["remote"] >= 2


def test_concurrent_loads_are_not_moved(tmp_path: Path) -> None:
    export = Export.random(random.Random(1), 20_000)
    path = export.write(tmp_path / "items.csv")
    with closing(Cluster(tmp_path, 2, ["ingest.batch_bytes=256KiB"])) as cluster:
        node = cluster.start().nodes[0]
        tokens = [node.tenant(f"t{number}") for number in range(6)]
        with ThreadPoolExecutor(len(tokens)) as pool:
            list(
                pool.map(
                    lambda tenant_token: node.cli("load", path, "--key", "id", token=tenant_token),
                    tokens,
                )
            )
        assert not cluster.parcels()["read again"], cluster.tails()
        for token in tokens:
            node.token = token
            assert rows_of(node) == last_of_each_key(export)


def test_nodes_that_were_both_busy_work_for_each_other_again(tmp_path: Path) -> None:
    export = Export.random(random.Random(1), 20_000)
    path = export.write(tmp_path / "items.csv")
    with closing(Cluster(tmp_path, 2, [*SETTINGS, "ingest.splits_per_node=1"])) as cluster:
        nodes = cluster.start().nodes
        for node in nodes:
            node.token = node.tenant(f"t{node.id}")
        with ThreadPoolExecutor(len(nodes)) as pool:
            list(pool.map(lambda node: node.cli("load", path, "--key", "id"), nodes))
        assert not splits(cluster, "ingest")["failed"], cluster.tails()
        for node in nodes:
            assert rows_of(node) == last_of_each_key(export)
            before = splits(cluster, "ingest")
            node.cli("load", path, "--name", "alone", "--key", "id")
            assert (splits(cluster, "ingest") - before)["remote"] >= 2
