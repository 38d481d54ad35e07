"""Helpers for a node that archives its catalog records at once."""

import pyarrow.parquet as pq
from aging import AgingNode
from lake import wait_until

AT_ONCE = "catalog.keep_records=1"
# The first byte of a key identifies its kind.
RUNS, BRONZE_COMMITS, SILVER_COMMITS, OPERATIONS = 0x32, 0x50, 0x53, 0xB0
DROPPED, ENDED_FILES, ENDED_VECTORS = 0x46, 0x48, 0x49


def archived(node: AgingNode, kind: int) -> int:
    """Counts the records of one kind in the archive's files, including replaced files."""
    files = (node.lake / "_lakewright/archive").glob("*.parquet")
    keys = {key for file in files for key in pq.read_table(file)["key"].to_pylist()}
    return sum(key[0] == kind for key in keys)


def await_archived(node: AgingNode, count: int, *kinds: int) -> None:
    wait_until("the records are archived", lambda: all(archived(node, k) >= count for k in kinds))
