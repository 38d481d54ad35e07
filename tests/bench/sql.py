#!/usr/bin/env python3
"""Checks the TPC-H queries against DuckDB, then times them.

The suite `weblog` has queries shaped like ClickBench's. It is checked, and timed by CPU use.

Lakewright answers over Flight SQL from tables created by `load`. DuckDB and DataFusion run in
this process and read the source Parquet files; DuckDB also reads its own tables in memory. A cold
query is the first after a restart of the node, or of a new DuckDB instance. These are not audited
TPC results.
"""

import argparse
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from contextlib import ExitStack
from functools import partial
from pathlib import Path
from statistics import geometric_mean, median

import datafusion
from lakewright import BINARY, ROOT, lake
from measure import Target, at_most, cpu_seconds, hold_to, quiet, say, table

sys.path.insert(0, str(ROOT / "tests" / "python" / "analytics"))
from tpc_suites import Suite, fetch, offline_duckdb  # noqa: E402
from web_log import WebLog  # noqa: E402

SUITES = ["tpch", "weblog"]
# Seconds by query and engine.
Times = dict[int, dict[str, float]]
# The numerator, the denominator and the goal of each ratio.
RATIOS = [
    ("warm", "DuckDB", 1.0),
    ("cold", "DuckDB", 1.9),
    ("cold", "DuckDB, cold", None),
    ("warm", "DuckDB's tables", None),
    ("warm", "DataFusion", 0.9),
]


def check(label: str, suite: Suite, node: lake.Node) -> Target:
    failures, count = suite.failures(node), len(suite.queries)
    for number, why in failures.items():
        say(f"{label}: query {number}: {why}")
    return f"{label}: correct", str(count - len(failures)), str(count), not failures


def timed(run: Callable[[str], object], query: str) -> float:
    start = time.perf_counter()
    run(query)
    return time.perf_counter() - start


def warm_times(suite: Suite, engines: dict[str, Callable[[str], object]], turns: int) -> Times:
    times = {}
    for number, query in suite.queries.items():
        # The check has run each query once, so the first turn fills the column cache.
        _, *later = (
            {name: timed(run, query) for name, run in engines.items()} for _ in range(turns + 1)
        )
        times[number] = {name: median(turn[name] for turn in later) for name in engines}
    return times


def cold_time(node: lake.Node, query: str) -> float:
    """A restart empties the node's caches, but not the operating system's."""
    node.stop(60)
    node.start()
    with node.connect() as connection:
        fetch(connection, "SELECT 1")
        return timed(partial(fetch, connection), query)


def cold_duckdb(suite: Suite, query: str) -> float:
    with offline_duckdb() as database:
        for name, file in suite.files.items():
            database.execute(f"CREATE VIEW {name} AS FROM '{file}'")
        return timed(lambda sql: database.execute(sql).to_arrow_table(), query)


def without_cache(suite: Suite, node: lake.Node, turns: int) -> Target:
    """Times a running node that decodes every column, so startup costs are excluded."""
    node.stop(60)
    node.settings.append("flight.column_cache_bytes=0")
    node.start()
    node.settings.pop()
    with node.connect() as connection:
        engines = {
            "ours": partial(fetch, connection),
            "DuckDB": lambda query: suite.db.execute(query).to_arrow_table(),
        }
        times = warm_times(suite, engines, turns).values()
    ratio = geometric_mean(row["ours"] / row["DuckDB"] for row in times)
    return at_most("time, no column cache / DuckDB", ratio, 1.9)


def ratios(times: Times) -> Iterator[Target]:
    rows = [[n, *(f"{s * 1000:.0f} ms" for s in row.values())] for n, row in times.items()]
    table(["query", *times[1]], rows)
    for ours, theirs, goal in RATIOS:
        name = f"time, {ours} / {theirs}"
        ratio = geometric_mean(row[ours] / row[theirs] for row in times.values())
        yield at_most(name, ratio, goal) if goal else (name, f"{ratio:.2f}", "", True)


def cpu_time(run: Callable[[], object], clock: Callable[[], float], turns: int) -> float:
    """Returns the CPU time of a warm run. It repeats short queries, since a clock tick is 10 ms."""
    run()
    start = clock()
    runs = 0
    while runs < turns or clock() - start < 0.2:
        run()
        runs += 1
    return (clock() - start) / runs


def cpu_ratios(suite: Suite, node: lake.Node, turns: int) -> Iterator[Target]:
    def duckdb(query: str) -> object:
        return suite.db.execute(query).to_arrow_table()

    node_clock = partial(cpu_seconds, node.process.pid)
    rows = []
    shares = []
    with node.connect() as connection:
        for number, query in suite.queries.items():
            node_cpu = cpu_time(partial(fetch, connection, query), node_clock, turns)
            duckdb_cpu = cpu_time(partial(duckdb, query), time.process_time, turns)
            shares.append(node_cpu / duckdb_cpu)
            rows.append(
                [number, f"{node_cpu * 1000:.0f}", f"{duckdb_cpu * 1000:.0f}", f"{shares[-1]:.2f}"]
            )
    table(["query", "warm, CPU ms", "DuckDB", "ratio"], rows)
    yield at_most("weblog: CPU time, warm / DuckDB", geometric_mean(shares), 1.0)
    yield "weblog: the worst query", f"{max(shares):.2f}", "", True


def peers(suite: Suite) -> dict[str, Callable[[str], object]]:
    context, memory = datafusion.SessionContext(), offline_duckdb()
    for name, file in suite.files.items():
        context.register_parquet(name, file)
        memory.execute(f"CREATE TABLE {name} AS FROM '{file}'")
    return {
        "DataFusion": lambda query: context.sql(query).collect(),
        "DuckDB": lambda query: suite.db.execute(query).to_arrow_table(),
        "DuckDB's tables": lambda query: memory.execute(query).to_arrow_table(),
    }


def measure(name: str, args: argparse.Namespace) -> Iterator[Target]:
    with tempfile.TemporaryDirectory() as folder, ExitStack() as cleanup:
        work = Path(args.keep or folder).resolve() / f"{name}-{args.scale:g}"
        node = lake.Node(work, binary=args.binary.resolve())
        generate = WebLog if name == "weblog" else partial(Suite, name)
        suite = generate(args.scale, node.source)
        node.start()
        cleanup.callback(node.kill)
        token = node.dir / "token"
        node.token = token.read_text() if token.exists() else node.tenant("bench")
        if not token.exists():
            suite.load(node)
            token.write_text(node.token)
        quiet(lambda: len(node.objects()), limit=600)
        yield (checked := check(name, suite, node))
        if not checked[-1]:
            return
        if name == "weblog":
            yield from cpu_ratios(suite, node, args.turns)
            return
        with node.connect() as connection:
            engines = {"warm": partial(fetch, connection)} | peers(suite)
            times = warm_times(suite, engines, args.turns)
        yield check(f"{name} from the column cache", suite, node)
        for number, query in suite.queries.items():
            cold = {"cold": cold_time(node, query), "DuckDB, cold": cold_duckdb(suite, query)}
            times[number] = cold | times[number]
        yield from ratios(times)
        yield without_cache(suite, node, args.turns)
        node.stop(60)
        node.settings.append("flight.query_memory_bytes=192MiB")
        node.start()
        yield check(f"{name} with 192 MiB", suite, node)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--suite", choices=SUITES, help="default: all")
    parser.add_argument("--binary", type=Path, default=BINARY)
    parser.add_argument("--scale", type=float, default=1)
    parser.add_argument("--turns", type=int, default=3)
    parser.add_argument("--keep", type=Path, help="keep the lakes here, and reuse them next time")
    args = parser.parse_args()
    suites = [args.suite] if args.suite else SUITES
    hold_to([t for name in suites for t in measure(name, args)])


if __name__ == "__main__":
    main()
