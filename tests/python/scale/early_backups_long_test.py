"""The frequent backups of a new cluster do not accumulate replaced index runs."""

import shutil
from pathlib import Path

from backup_test import Lost
from lake import wait_until

from scale.growing_table import GrowingTable
from scale.index_files import stored_runs


def test_a_superseded_backup_releases_its_runs_and_still_restores(tmp_path: Path) -> None:
    node = Lost(tmp_path)
    node.start()
    try:
        node.token = node.tenant("acme")
        table = GrowingTable(node)
        table.load(range(100))
        listed = wait_until(
            "the first backup", lambda: node.json("backup", "list", token=node.admin()), 120
        )
        pinned = stored_runs(node)
        table.load(range(90, 300))
        wait_until("the runs are deleted", lambda: not pinned & stored_runs(node), 180)

        node.kill()
        shutil.rmtree(node.data)
        report = node.restore("--from", listed[0]["id"], "--yes")
        assert report["rebuilt"] and not report["lost"], report
        node.start()
        table.load(range(0, 400, 7))
        table.check()
    finally:
        node.kill()
