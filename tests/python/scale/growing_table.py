"""A table that is loaded in steps, with a dictionary as its model."""

import re
import urllib.request
from collections import Counter
from collections.abc import Iterable
from typing import Any

from lake import Node

SETTINGS = [
    "ingest.key_bucket_rows=400",
    "ingest.batch_rows=500",
    "ingest.commit_interval=100ms",
    "ingest.silver_commit_interval=100ms",
]


def merged_key_buckets(node: Node) -> Counter[str]:
    """Returns the node's count of key buckets by outcome."""
    with urllib.request.urlopen(f"http://{node.addresses()['metrics']}/metrics") as answer:
        text = answer.read().decode()
    counts: Counter[str] = Counter()
    for outcome, count in re.findall(r'key_bucket_merges_total{.*outcome="(\w+)".*} (\d+)', text):
        counts[outcome] += int(count)
    return counts


class GrowingTable:
    def __init__(self, node: Node) -> None:
        self.node = node
        self.model: dict[int, dict[str, int]] = {}
        self.loads = 0

    def load(self, ids: Iterable[int], columns: str = "units", replace: bool = False) -> None:
        """Loads rows whose values are all new."""
        self.loads += 1
        if replace:
            self.model.clear()
        lines = [f"event_id,{columns}"]
        for i in ids:
            row = dict.fromkeys(columns.split(","), self.loads * 100_000 + i)
            self.model.setdefault(i, {}).update(row)
            lines.append(",".join(map(str, [i, *row.values()])))
        path = self.node.dir / "events.csv"
        path.write_text("\n".join(lines) + "\n")
        self.node.cli("load", str(path), "--key", "event_id", *(["--replace"] if replace else []))

    def state(self) -> dict[str, Any]:
        (bucket,) = self.node.json("table", "describe", "silver.events")["buckets"]
        return bucket

    def check(self, columns: str = "units") -> None:
        """Compares the table with the model and with Bronze."""
        want = [(i, *map(row.get, columns.split(","))) for i, row in sorted(self.model.items())]
        assert self.node.sql(f"SELECT event_id, {columns} FROM events ORDER BY 1") == want
        self.node.cli("table", "verify", "silver.events", "--from-bronze")
