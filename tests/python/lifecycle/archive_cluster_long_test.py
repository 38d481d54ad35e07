"""Three nodes share one catalog archive on S3."""

import shutil
import subprocess
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path
from typing import Any

import pytest
from aging import Shop, sale
from archived import AT_ONCE
from cluster import Cluster
from lake import Node, wait_until
from stores import Seaweed


@pytest.fixture
def store(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Seaweed]:
    server = Seaweed(tmp_path_factory.mktemp("seaweed"))
    yield server.start()
    server.stop()


def test_history_survives_a_failover_and_a_restore(store: Seaweed, tmp_path: Path) -> None:
    def files() -> set[str]:
        return set(store.objects("node", "_lakewright/archive"))

    def history(node: Node) -> list[Any]:
        shop.node = node
        return [
            [run["id"] for run in shop("run", "list")],
            shop("explain", "row", "silver.sale", "s0"),
            sorted(shop.sql("SELECT * FROM system.lineage"), key=str),
            shop.amounts(),
        ]

    settings = [AT_ONCE, "ingest.silver_commit_interval=100ms"]
    with closing(Cluster(tmp_path, settings=settings, storage=store.settings())) as cluster:
        one, two, three = cluster.start().nodes
        shop = Shop(two, "shop")
        runs = [shop.load(sale(f"s{n}", n)) for n in range(5)]
        wait_until("records are archived", lambda: len(files()) >= 4, 90)
        leader = cluster.leader()
        leader.kill()
        cluster.ready(2, 3)
        shop.node, earlier = cluster.any(), files()
        runs += [shop.load(sale(f"s{n}", n)) for n in range(5, 9)]
        wait_until("the new leader archives", lambda: files() - earlier, 90)
        shop("run", "delete", runs.pop(1), "--yes")
        shop("undo", "sale", "--run", runs[1], "--yes")
        before = history(shop.node)
        assert before[0] == runs[::-1] and before[3] == {f"s{n}": n for n in range(9) if n != 2}

        leader.start()
        cluster.ready(3)
        assert history(one) == history(two) == history(three) == before
        for node in cluster.nodes:
            node.cli("backup", "verify", token=cluster.admin())
        for node in cluster.nodes:
            node.kill()
        for name in ("catalog", "raft"):
            shutil.rmtree(one.data / name)
        subprocess.run([one.binary, "backup", "restore", "--yes", *one.configured()], check=True)
        one.start()
        assert history(one) == before
        shop.rebuild()
