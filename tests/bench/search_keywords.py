#!/usr/bin/env python3
"""Keyword search compared with LanceDB, which runs a fully optimised Lance in the client.

The release profile leaves most of Lance unoptimised. This benchmark shows what that costs.
"""

import argparse
import json
import statistics
import tempfile
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path

import lancedb
import numpy as np
import pyarrow as pa
from lakewright import BINARY, lake
from lancedb.index import FTS
from measure import hold_to, table

# isort: split
from exchange import Exchange
from notes import installed

VOCABULARY, WORDS_PER_ROW, QUERIES, ROUNDS, K = 50_000, 30, 200, 5, 10

Search = Callable[[str], list[str]]


def corpus(rows: int) -> list[str]:
    """Returns texts whose word frequencies follow Zipf's law."""
    weights = 1 / np.arange(1, VOCABULARY + 1)
    shape = (rows, WORDS_PER_ROW)
    words = np.random.default_rng(1).choice(VOCABULARY, shape, p=weights / weights.sum())
    return [" ".join(f"w{word}" for word in row) for row in words.tolist()]


@contextmanager
def lakewright_search(binary: Path, directory: Path, texts: list[str]) -> Iterator[Search]:
    node = lake.Node(directory, binary=binary)
    node.start()
    try:
        installed(node, directory / "pack", "search: [{name: texts, table: note, text: [body]}]")
        rows = ({"id": str(row), "at": 1, "body": text} for row, text in enumerate(texts))
        (node.source / "notes.ndjson").write_text("".join(json.dumps(r) + "\n" for r in rows))
        node.settled(node.run(connector="notes"), seconds=600)
        state = "SELECT stale FROM system.indexes"
        lake.wait_until("the index is built", lambda: node.sql(state) == [(False,)], 600)
        with Exchange(node, f"SELECT _source_key FROM search('texts', ?, {K})") as exchange:
            yield lambda query: exchange.ask(pa.record_batch({"q": [query]})).data[0].to_pylist()
    finally:
        node.kill()


def lancedb_search(directory: Path, texts: list[str]) -> Search:
    rows = pa.table({"id": [str(row) for row in range(len(texts))], "body": texts})
    notes = lancedb.connect(directory).create_table("notes", rows)
    notes.create_index("body", config=FTS())

    def search(query: str) -> list[str]:
        hits = notes.search(query, query_type="fts").select(["id", "_score"]).limit(K)
        return hits.to_arrow()["id"].to_pylist()

    return search


def measure(search: Search, queries: dict[str, str]) -> tuple[float, float]:
    """Returns milliseconds per query, and the share of queries that found their source row."""
    started = time.perf_counter()
    hits = sum(row in search(query) for row, query in queries.items())
    return (time.perf_counter() - started) * 1e3 / len(queries), hits / len(queries)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rows", type=int, default=100_000)
    parser.add_argument("--binary", type=Path, default=BINARY)
    args = parser.parse_args()
    texts = corpus(args.rows)
    sample = np.random.default_rng(2).choice(args.rows, QUERIES, replace=False)
    queries = {str(row): " ".join(texts[row].split()[:4]) for row in sample}
    with (
        tempfile.TemporaryDirectory() as directory,
        lakewright_search(args.binary, Path(directory), texts) as search,
    ):
        systems = {"Lakewright": search, "LanceDB": lancedb_search(Path(directory) / "db", texts)}
        cold, *warm = [
            {name: measure(search, queries) for name, search in systems.items()}
            for _ in range(1 + ROUNDS)
        ]
    median = {name: statistics.median(result[name][0] for result in warm) for name in systems}
    table(
        ["", "first round, ms", "later rounds, ms", "source row found"],
        [[n, f"{ms:.2f}", f"{median[n]:.2f}", f"{hits:.3f}"] for n, (ms, hits) in cold.items()],
    )
    hits = cold["Lakewright"][1] / cold["LanceDB"][1]
    hold_to([("rows found, relative to LanceDB", f"{hits:.2f}", 0.95, hits >= 0.95)])


if __name__ == "__main__":
    main()
