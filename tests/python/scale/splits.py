"""A cluster that cuts small files into many splits, and files that are hard to cut."""

import csv
import gzip
import json
import random
import re
from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

import pyarrow as pa
import pyarrow.parquet as pq
from cluster import Cluster
from lake import Node

SETTINGS = [
    "ingest.batch_bytes=64KiB",
    "ingest.key_bucket_rows=400",
    "ingest.silver_commit_interval=200ms",
]
COLUMNS = ["id", "units", "note"]
NOTES = ["plain", 'a "quoted", word', "two\nlines", "three\r\nshort\nlines", "é" * 90, "x" * 200]

Row = tuple[str, int, str]


def splits(cluster: Cluster, stage: str) -> Counter[str]:
    """Returns the splits of a stage on the running nodes, by outcome."""
    counts: Counter[str] = Counter()
    for node in filter(Node.alive, cluster.nodes):
        for labels, count in cluster.metrics(node, "splits_total").items():
            label_values = dict(re.findall(r'(\w+)="([^"]*)"', labels))
            if label_values["stage"] == stage:
                counts[label_values["outcome"]] += int(count)
    return counts


def join_tenant(nodes: Sequence[Node], name: str) -> None:
    """Creates a tenant and gives every node its token."""
    token = nodes[0].tenant(name)
    for node in nodes:
        node.token = token


@dataclass
class Export:
    """The rows of a file, in order."""

    rows: list[Row]

    @classmethod
    def random(cls, rng: random.Random, count: int, first: int = 0, skew: float = 0) -> "Export":
        """Gives the share `skew` of the rows one of three keys."""
        ids = (rng.randrange(3) if rng.random() < skew else first + n for n in range(count))
        return cls([(f"K-{n}", rng.randrange(10**6), rng.choice(NOTES)) for n in ids])

    def write(self, path: Path) -> str:
        """Writes the format that the name ends with, and returns the path."""
        records = [dict(zip(COLUMNS, row, strict=True)) for row in self.rows]
        if path.suffix == ".parquet":
            pq.write_table(pa.Table.from_pylist(records), path, row_group_size=700)
            return str(path)
        opened = gzip.open if path.suffix == ".gz" else open
        with opened(path, "wt", newline="", encoding="utf-8") as file:
            if ".csv" in path.suffixes:
                csv.writer(file).writerows([COLUMNS, *self.rows])
            else:
                file.writelines(json.dumps(record) + "\n" for record in records)
        return str(path)


def last_of_each_key(*exports: Export) -> list[Row]:
    return sorted({row[0]: row for export in exports for row in export.rows}.values())


def rows_of(node: Node, table: str = "items") -> list[Row]:
    return sorted(node.sql(f"SELECT id, units, note FROM {table}"))
