#!/usr/bin/env python3
"""Search by vectors beside pgvector, LanceDB and FAISS: recall, speed and memory.

The vectors have 384 numbers, and lie around 200 subjects in 48 dimensions, as those of texts do.
Each product gets the cheapest of its settings whose recall@10 is 0.99, and is asked by one client:
a query a call, and then 100 a call. FAISS and LanceDB run within the client; Lakewright and
pgvector are servers. Lakewright is asked over one DoExchange, and by ADBC, which makes three calls
of each. It fails where Lakewright misses a limit that it prints.
"""

import argparse
import contextlib
import json
import pathlib
import shutil
import time

import numpy as np
import pyarrow as pa
from lakewright import BINARY, ROOT, lake
from measure import cpu_seconds, hold_to, memory_mib, reset_peak, say, table
from search_peers import K, faiss_index, lancedb_table, pgvector_table

# isort: split
from embeddings import Embeddings
from exchange import Exchange
from notes import by_model, current, installed

WIDTH, QUERIES, AT_ONCE, TURNS = 384, 300, 100, 7
RECALL, MEMORY_MIB = 0.99, 250


def vectors(count, seed):
    shared, rng = np.random.default_rng(0), np.random.default_rng(seed)
    subjects, axes = shared.normal(size=(200, 48)), shared.normal(size=(48, WIDTH))
    latent = subjects[rng.integers(200, size=count)] + rng.normal(size=(count, 48))
    points = (latent @ axes + 2 * rng.normal(size=(count, WIDTH))).astype(np.float32)
    return points / np.linalg.norm(points, axis=1, keepdims=True)


class Numbered(Embeddings):
    """The text `v7` has the eighth of some vectors."""

    def __init__(self, known):
        super().__init__()
        self.known = known

    def vector(self, model, text):
        return self.known[int(text[1:])]


def exact(base, queries, among=None):
    among = np.arange(len(base)) if among is None else among
    return among[np.argpartition(-(queries @ base[among].T), K - 1, axis=1)[:, :K]]


def recall(found, truth):
    return np.mean([len({*a} & {*b}) / K for a, b in zip(found, truth.tolist(), strict=True)])


class Index:
    """Lakewright, asked by ADBC with a prepared statement."""

    def __init__(self, node, condition="NULL"):
        self.sql = f"SELECT _source_key FROM search('note_text', ?, {K}, {condition})"
        self.held = contextlib.ExitStack()
        self.open(node)

    def open(self, node):
        self.cursor = self.held.enter_context(self.held.enter_context(node.connect()).cursor())

    def ask(self, parameters):
        self.cursor.execute(self.sql, parameters)
        return self.cursor.fetch_arrow_table()

    def many(self, queries):
        lists = pa.FixedSizeListArray.from_arrays(queries.reshape(-1), WIDTH)
        keys = self.ask(pa.record_batch([lists], names=["query"]))[0].to_pylist()
        return np.array(keys, dtype=np.int64).reshape(len(queries), K).tolist()

    def one(self, query):
        return self.many(query[None])[0]

    def close(self):
        self.held.close()


class Exchanged(Index):
    """The same over one DoExchange."""

    def open(self, node):
        self.exchange = self.held.enter_context(Exchange(node, self.sql))

    def ask(self, parameters):
        return self.exchange.ask(parameters).data


def tuned(product, settings, queries, truth):
    """The first setting that is good enough, and its recall."""
    for setting in settings:  # noqa: B007 - the last one is told where none is
        achieved = recall([product.one(query) for query in queries], truth)
        if achieved >= RECALL:
            break
    return setting, achieved


def timed(product, queries):
    """Queries a second one a call, the client's milliseconds of CPU for each, and many a call."""
    begun, cpu = time.perf_counter(), time.process_time()
    for query in queries:
        product.one(query)
    between, cpu = time.perf_counter(), time.process_time() - cpu
    for batch in np.split(queries, QUERIES // AT_ONCE):
        product.many(batch)
    return (
        QUERIES / (between - begun),
        cpu / QUERIES * 1e3,
        QUERIES / (time.perf_counter() - between),
    )


def measured(products, queries, truth):
    """Each product's setting, recall and times. They take turns, as a machine's speed drifts."""
    settings = {name: tuned(*of, queries, truth) for name, of in products.items()}
    turns = [{name: timed(of[0], queries) for name, of in products.items()} for _ in range(TURNS)]
    medians = {name: np.median([turn[name] for turn in turns], axis=0) for name in products}
    return {name: (*settings[name], *medians[name]) for name in products}


def load(node, at, texts):
    """Rows by their numbers get the vectors of other numbers. One row in 1,000 is rare."""
    rows = (
        {"id": str(row), "at": at, "title": f"v{text}", "kind": "usual" if row % 1_000 else "rare"}
        for row, text in texts.items()
    )
    (node.source / f"{at}.ndjson").write_text("".join(json.dumps(row) + "\n" for row in rows))
    node.settled(node.run(connector="notes"), seconds=600)
    current(node, seconds=1_800)


def in_lancedb(node):
    """How many vectors LanceDB finds in the node's segments, unzipped."""
    import lancedb

    folder = node.dir / "unzipped"
    paths = node.sql("SELECT path FROM system.files WHERE path LIKE '%.lance.zip'")
    for number, (path,) in enumerate(paths):
        shutil.unpack_archive(node.lake / path, folder / f"{number}.lance")
    tables = (lancedb.connect(folder).open_table(str(number)) for number in range(len(paths)))
    return sum(len(t.to_arrow()) for t in tables if "vector" in t.schema.names)


def lakewright(a, base, queries, peers):
    """Its lines and those of the peers, and its other figures, each with its limit."""
    changed = np.random.default_rng(3).choice(a.rows, a.rows * 2 // 5, replace=False)
    others = vectors(len(changed), seed=4)
    service, folder = Numbered(np.concatenate([base, others])), a.dir.resolve() / "search"
    shutil.rmtree(folder, ignore_errors=True)
    node = lake.Node(folder, settings=service.settings, binary=a.binary)
    node.start()
    try:
        installed(node, folder / "pack", by_model())
        load(node, 1, {row: row for row in range(a.rows)})
        opened = in_lancedb(node)
        # A new process has nothing of the index in memory.
        node.stop()
        node.start()
        node.sql("SELECT count(*) FROM note")
        pid = node.process.pid
        reset_peak(pid)
        before, index = memory_mib(pid, "VmRSS"), Index(node)
        with contextlib.closing(Exchanged(node)) as exchanged:
            clients = {"Lakewright": (exchanged, ["none"]), "Lakewright, ADBC": (index, ["none"])}
            lines = measured(clients | peers, queries, exact(base, queries))
        more = memory_mib(pid, "VmHWM") - before
        cpu = cpu_seconds(pid)
        index.many(queries)
        say(
            f"  Lakewright's node: {(cpu_seconds(pid) - cpu) / QUERIES * 1e3:.2f} ms of CPU a query"
        )
        rare = Index(node, "'kind = ''rare'''")
        filtered = recall(rare.many(queries), exact(base, queries, np.arange(0, a.rows, 1_000)))
        load(node, 2, {int(row): a.rows + n for n, row in enumerate(changed)})
        now = base.copy()
        now[changed] = others
        after = recall(index.many(queries), exact(now, queries))
        index.close()
        rare.close()
    finally:
        node.kill()
        service.shutdown()
    shutil.rmtree(folder)
    return lines, [
        ("vectors that LanceDB reads of the segments", opened, a.rows, opened == a.rows),
        ("recall, 1 row in 1,000 passes", f"{filtered:.3f}", RECALL, filtered >= RECALL),
        ("recall, 40% of rows changed", f"{after:.3f}", RECALL, after >= RECALL),
        ("peak memory of searching, MiB", f"{more:.0f}", MEMORY_MIB, more <= MEMORY_MIB),
    ]


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rows", type=int, default=100_000)
    parser.add_argument("--peers", default="pgvector,LanceDB,FAISS")
    parser.add_argument("--binary", type=pathlib.Path, default=BINARY)
    parser.add_argument("--dir", type=pathlib.Path, default=ROOT / "bench-data")
    a = parser.parse_args()
    base, queries = vectors(a.rows, seed=1), vectors(QUERIES, seed=2)
    say(f"search: {a.rows:,} vectors of {WIDTH} numbers")
    builders = {"pgvector": pgvector_table, "LanceDB": lancedb_table, "FAISS": faiss_index}
    with contextlib.ExitStack() as stack:
        peers = {}
        for name in filter(None, a.peers.split(",")):
            say(f"  {name} builds its index")
            peers[name] = stack.enter_context(builders[name](base))
        lines, limits = lakewright(a, base, queries, peers)
    by_exchange, by_adbc, *_ = lines.values()
    say()
    table(
        [
            "",
            "setting",
            "recall@10",
            "queries/s, one a call",
            "client's CPU, ms",
            f"{AT_ONCE} a call",
        ],
        [
            [name, setting, f"{achieved:.3f}", f"{single:,.0f}", f"{cpu:.2f}", f"{many:,.0f}"]
            for name, (setting, achieved, single, cpu, many) in lines.items()
        ],
    )
    least = min(by_exchange[1], by_adbc[1])
    limits.append(("recall", f"{least:.3f}", RECALL, least >= RECALL))
    for name in [name for name in ("pgvector", "LanceDB") if name in lines]:
        for client, line in {"DoExchange": by_exchange, "ADBC": by_adbc}.items():
            ratio = line[2] / lines[name][2]
            limits.append((f"{client} against {name}, one a call", f"{ratio:.2f}", 1, ratio > 1))
    hold_to(limits)


if __name__ == "__main__":
    main()
