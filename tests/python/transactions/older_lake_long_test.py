"""A restore reads the copies of transactions that a build without the journal left in the lake."""

import shutil
import subprocess
from pathlib import Path

from compat_test import ARCHIVE, COMPAT, opened
from lake import wait_until


def test_a_stored_transaction_is_repeated(tmp_path: Path) -> None:
    node, made = opened(COMPAT / "559c0cc" / ARCHIVE, tmp_path, "killed")
    # This load was undone before the last backup. With a later number, its entry is a redo.
    (entry,) = node.lake.glob("system/*/_operations/*0263.json")
    shutil.copy(entry, entry.with_stem(f"{999:020}"))
    for name in ("catalog", "raft"):
        shutil.rmtree(node.data / name)
    restore = [node.binary, "backup", "restore", "--yes", *node.configured()]
    subprocess.run(restore, env=node.env, check=True)
    node.token = made["tokens"]["initech"]
    node.start()
    try:
        query = "SELECT units FROM inventory ORDER BY id"
        wait_until("the load is redone", lambda: node.sql(query) == [("TBD",), ("4",)], 90)
    finally:
        node.kill()
