"""A table gains key buckets as it grows, and they merge on several cores and nodes."""

import os
import threading
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from itertools import pairwise
from pathlib import Path

import pyarrow.parquet as pq
import pytest
from cluster import Cluster
from lake import Node

from .growing_table import SETTINGS, GrowingTable, merged_key_buckets


@pytest.fixture
def table(tmp_path: Path) -> Iterator[GrowingTable]:
    with Node(tmp_path, settings=[*SETTINGS, "ingest.key_buckets_per_node=8"]) as node:
        node.token = node.tenant("acme")
        yield GrowingTable(node)


def watch(node: Node, done: threading.Event) -> set[int]:
    """Returns the sizes seen. IDs arrive in order, so part of a merge would leave gaps."""
    sizes = set()
    query = "SELECT count(*), count(DISTINCT event_id), max(event_id) + 1 FROM events"
    while not done.wait(0.05):
        ((rows, keys, end),) = node.sql(query)
        assert rows == keys == end
        sizes.add(rows)
    return sizes


def test_queries_see_whole_merges_while_the_table_splits(table: GrowingTable) -> None:
    table.load(range(400))
    # The first query imports the driver, which can take longer than the loads.
    table.check()
    counts, done = [table.state()["key_buckets"]], threading.Event()
    with ThreadPoolExecutor() as pool:
        sizes = pool.submit(watch, table.node, done)
        try:
            for end in (800, 1600, 3300):
                table.load(range(end // 3, end))
                counts.append(table.state()["key_buckets"])
        finally:
            done.set()
    assert len(sizes.result()) > 1
    assert counts == [1, 2, 4, 8]
    before = merged_key_buckets(table.node)
    assert before["local"] >= 6

    table.load(range(10))
    assert merged_key_buckets(table.node) == before, "a small merge is not divided"
    table.load(range(0, 3300, 5), "units,price")
    table.load(range(0, 3300, 7), "price")
    table.check("units,price")
    assert "in one session" not in table.node.tail(1000)


def start_cluster(cluster: Cluster) -> GrowingTable:
    """Returns a table with four key buckets, loaded through its owner."""
    token = cluster.start().any().tenant("acme")
    for node in cluster.nodes:
        node.token = token
    table = GrowingTable(cluster.any())
    table.load(range(1000))
    table.node = cluster.nodes[table.state()["owner"] - 1]
    return table


def test_three_nodes_merge_updates_and_deletes(tmp_path: Path) -> None:
    cluster = Cluster(tmp_path, settings=[*SETTINGS, "ingest.key_buckets_per_node=2"])
    try:
        table = start_cluster(cluster)
        table.load(range(500, 1500))
        table.load(range(0, 1800, 2), "units,price", replace=True)
        table.check("units,price")
        counts = [merged_key_buckets(node) for node in cluster.nodes]
        assert sum(count["remote"] for count in counts) >= 4, cluster.tails()
        assert not any(count["failed"] for count in counts), cluster.tails()
    finally:
        cluster.close()


def test_one_core_nodes_merge_beside_the_reader_and_share_the_ranges(tmp_path: Path) -> None:
    cluster = Cluster(tmp_path, 2, settings=SETTINGS)
    allowed = sorted(os.sched_getaffinity(0))
    for node, core in zip(cluster.nodes, (allowed[0], allowed[-1]), strict=True):
        node.wrap = ["taskset", "--cpu-list", str(core)]
    try:
        table = start_cluster(cluster)
        table.load(range(500, 1500))
        table.check()
        assert table.node.sql("SELECT owner FROM system.shards") == [(table.node.id,)]
        assert table.state()["key_buckets"] == 2
        assert "taken" not in cluster.parcels()
        assert merged_key_buckets(table.node)["remote"] > 0
    finally:
        cluster.close()


def test_two_nodes_merge_whole_commits_of_an_append(tmp_path: Path) -> None:
    settings = [*SETTINGS, "ingest.batch_bytes=64KiB", "ingest.batch_rows=5000"]
    cluster = Cluster(tmp_path, 2, settings=[*settings, "ingest.key_buckets_per_node=2"])
    try:
        table = start_cluster(cluster)
        table.load(range(1000, 41_000))
        assert merged_key_buckets(table.node)["remote"] > 0
        # A merge that is divided by ID would separate most rows from their neighbours.
        files = table.node.lake.glob("silver/*/entity=events/year=*/*/*.parquet")
        stored = [pq.read_table(file, partitioning=None)["event_id"].to_pylist() for file in files]
        pairs = [pair for ids in stored for pair in pairwise(ids) if pair[0] >= 1000]
        assert sum(second == first + 1 for first, second in pairs) > 0.99 * len(pairs) > 0
        # These keys ascend within each half, and the halves overlap.
        table.load([*range(35_000, 50_000), *range(30_000, 45_000)])
        table.check()
        assert not any(merged_key_buckets(node)["failed"] for node in cluster.nodes)
    finally:
        cluster.close()
