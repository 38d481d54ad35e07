#!/usr/bin/env python3
"""Checks the TPC-H and TPC-DS queries against DuckDB, then times TPC-H.

Lakewright answers over Flight SQL from tables created by `load`. DuckDB and DataFusion run in
this process and read the source Parquet files. These are not audited TPC results.
"""

import argparse
import shutil
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from contextlib import ExitStack
from functools import partial
from pathlib import Path
from statistics import geometric_mean, median

import datafusion
import pyarrow.fs
from lakewright import BINARY, ROOT, lake
from measure import hold_to, quiet, say, table

sys.path.insert(0, str(ROOT / "tests" / "python" / "analytics"))
from stores import Seaweed  # noqa: E402
from tpc_suites import Suite, fetch  # noqa: E402

Target = tuple[str, str, str, bool]
# The numerator, the denominator and the goal of each ratio.
RATIOS = [
    ("Lakewright", "DataFusion", 0.9),
    ("Lakewright", "DuckDB", 1.3),
    ("on S3", "Lakewright", 1.2),
]


def check(label: str, suite: Suite, node: lake.Node) -> Target:
    failures, count = suite.failures(node), len(suite.queries)
    for number, why in failures.items():
        say(f"{label}: query {number}: {why}")
    return f"{label}: correct", str(count - len(failures)), str(count), not failures


def copy_to_s3(node: lake.Node, cleanup: ExitStack) -> lake.Node:
    """Starts a copy of the node whose lake is in a local S3 server."""
    node.stop(60)
    folder = Path(cleanup.enter_context(tempfile.TemporaryDirectory()))
    (folder / "s3").mkdir()
    store = Seaweed(folder / "s3").start()
    cleanup.callback(store.stop)
    # Queries read none of these, and they would exceed the server's capacity.
    unread = shutil.ignore_patterns("_index", "bronze", "uploads", "*__changes")
    shutil.copytree(node.lake, folder / "lake", ignore=unread)
    pyarrow.fs.copy_files(
        str(folder / "lake"), "lake/node", destination_filesystem=store.files(), use_threads=False
    )
    copy = lake.Node(folder / "copy", [*store.settings(), "publish.enabled=false"], binary=BINARY)
    shutil.copytree(node.data, copy.data, ignore=shutil.ignore_patterns("lake", "*.sock"))
    copy.token = node.token
    copy.start()
    cleanup.callback(copy.kill)
    node.start()
    return copy


def timings(
    suite: Suite, engines: dict[str, Callable[[str], object]], turns: int
) -> Iterator[Target]:
    medians = {}
    for number, query in suite.queries.items():
        times: dict[str, list[float]] = {name: [] for name in engines}
        for _ in range(turns + 1):
            for name, run in engines.items():
                start = time.perf_counter()
                run(query)
                times[name].append(time.perf_counter() - start)
        # The first turn fills the caches.
        medians[number] = {name: median(seconds[1:]) for name, seconds in times.items()}
    rows = [[n, *(f"{s * 1000:.0f} ms" for s in row.values())] for n, row in medians.items()]
    table(["query", *engines], rows)
    for ours, theirs, goal in RATIOS:
        ratio = geometric_mean(row[ours] / row[theirs] for row in medians.values())
        yield f"time, {ours} / {theirs}", f"{ratio:.2f}", str(goal), ratio <= goal


def measure(name: str, scale: float, turns: int, keep: Path | None) -> Iterator[Target]:
    with tempfile.TemporaryDirectory() as folder, ExitStack() as cleanup:
        node = lake.Node(Path(keep or folder).resolve() / f"{name}-{scale:g}", binary=BINARY)
        suite = Suite(name, scale, node.source)
        node.start()
        cleanup.callback(node.kill)
        token = node.dir / "token"
        node.token = token.read_text() if token.exists() else node.tenant("bench")
        if not token.exists():
            suite.load(node)
            token.write_text(node.token)
        yield (local := check(name, suite, node))
        if name != "tpch" or not local[-1]:
            return
        quiet(lambda: len(node.objects()), limit=600)
        remote = copy_to_s3(node, cleanup)
        yield (cached := check(f"{name} on S3", suite, remote))
        if not cached[-1]:
            return
        peer = datafusion.SessionContext()
        for table_name, file in suite.files.items():
            peer.register_parquet(table_name, file)
        with node.connect() as near, remote.connect() as far:
            engines = {
                "Lakewright": partial(fetch, near),
                "on S3": partial(fetch, far),
                "DataFusion": lambda query: peer.sql(query).collect(),
                "DuckDB": lambda query: suite.db.execute(query).to_arrow_table(),
            }
            yield from timings(suite, engines, turns)
        node.stop(60)
        node.settings.append("flight.query_memory_bytes=192MiB")
        node.start()
        yield check(f"{name} with 192 MiB", suite, node)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--suite", choices=["tpch", "tpcds"], help="default: both")
    parser.add_argument("--scale", type=float, default=1)
    parser.add_argument("--turns", type=int, default=3)
    parser.add_argument("--keep", type=Path, help="keep the lakes here, and reuse them next time")
    args = parser.parse_args()
    suites = [args.suite] if args.suite else ["tpch", "tpcds"]
    hold_to([t for name in suites for t in measure(name, args.scale, args.turns, args.keep)])


if __name__ == "__main__":
    main()
