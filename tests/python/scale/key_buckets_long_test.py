"""Merges in key buckets survive killed and frozen nodes."""

import signal
from pathlib import Path

import crash_test
import pytest
from cluster import Cluster
from embeddings import Meanings
from lake import Node

from .growing_table import SETTINGS, merged_key_buckets
from .key_buckets_test import start_cluster

POINT = "silver.key_bucket.written"


@pytest.mark.parametrize("fault", ["killed", "frozen"])
def test_merge_is_repeated_without_a_failed_worker(tmp_path: Path, fault: str) -> None:
    settings = [*SETTINGS, "ingest.key_buckets_per_node=2"]
    cluster = Cluster(tmp_path, size=1, settings=settings)
    try:
        table = start_cluster(cluster)
        cluster.add()
        worker = cluster.add(crash_at=POINT if fault == "killed" else None)
        cluster.ready(3)
        if fault == "frozen":
            worker.process.send_signal(signal.SIGSTOP)
        table.load(range(500, 2000))
        if fault == "killed":
            assert not worker.alive()
            assert "repeating a merge in one session" in cluster.tails(1000)
        before = sum(merged_key_buckets(node)["remote"] for node in cluster.nodes[:2])
        table.load(range(0, 2500, 2))
        assert sum(merged_key_buckets(node)["remote"] for node in cluster.nodes[:2]) > before
        table.check()
    finally:
        cluster.close()


def test_crash_oracle_holds_through_splits(
    tmp_path: Path, service: Meanings, monkeypatch: pytest.MonkeyPatch
) -> None:
    deaths = []

    class SplittingNode(Node):
        armed: str | None = None

        def configured(self) -> list[str]:
            settings = ["key_bucket_rows=15", "key_buckets_per_node=4"]
            return super().configured() + [f"--set=ingest.{setting}" for setting in settings]

        def start(self, crash_at: str | None = None, wait: bool = True) -> bool:
            self.armed = crash_at
            return super().start(crash_at, wait)

        def kill(self) -> None:
            if not self.alive():
                deaths.append(self.armed)
            super().kill()

    points = ["bronze.commit.after", POINT, "silver.commit.before", POINT, "silver.commit.after"]
    patches = {"Node": SplittingNode, "POINTS": points, "KILLS": 6, "RECORDS": 2100}
    for name, value in patches.items():
        monkeypatch.setattr(crash_test, name, value)
    crash_test.test_nothing_is_lost_or_doubled_when_the_process_is_killed(tmp_path, service)
    assert f"{POINT}:1" in deaths
