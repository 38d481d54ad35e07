"""A backup can be restored after a background merge has replaced its index runs."""

import shutil
from collections.abc import Iterator
from pathlib import Path

import pytest
from backup_test import Lost
from lake import wait_until

from scale.index_files import stored_runs, verifies

ROWS = 140_000


@pytest.fixture
def node(tmp_path: Path) -> Iterator[Lost]:
    log = "log.filter=warn,lakewright_actors::supervision::merge=debug"
    node = Lost(tmp_path, "catalog.backup_every=0s", log)
    node.start()
    node.token = node.tenant("acme")
    yield node
    node.kill()


def load(node: Lost, ids: range, units: int) -> None:
    file = node.dir / "events.csv"
    file.write_text("event_id,units\n" + "".join(f"{i},{units}\n" for i in ids))
    node.cli("load", str(file), "--key", "event_id", timeout=600)


def test_a_backup_keeps_the_runs_that_a_merge_replaces(node: Lost) -> None:
    # Ascending keys would give a range run, which no merge of sorted runs replaces.
    load(node, range(ROWS)[::-1], 0)
    node.cli("backup", "create", token=node.admin())
    pinned = stored_runs(node)
    load(node, range(ROWS), 1)
    unpinned = max(stored_runs(node) - pinned, key=lambda run: run.stat().st_size)
    # Three entries per key start a merge.
    for units in (2, 3):
        load(node, range(ROWS), units)
    wait_until("a merge", lambda: "index runs merged" in (node.dir / "node.log").read_text(), 120)
    wait_until("the replaced runs are deleted", lambda: not unpinned.exists(), 120)
    node.stop(120)

    shutil.rmtree(node.data)
    report = node.restore("--yes")
    assert not report["rebuilt"] and not report["lost"], report
    node.start()
    load(node, range(0, ROWS, 100), 4)
    assert node.sql("SELECT count(*), sum(units) FROM events") == [(ROWS, 3 * ROWS + ROWS // 100)]
    assert verifies(node)
