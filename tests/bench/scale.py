#!/usr/bin/env python3
"""Measures large tables. Every answer is checked before its time is printed.

growth    Equal loads of narrow rows into one table, then scattered updates.
files     One large CSV file, and the same rows as Parquet, compared with DuckDB.
postgres  The initial copy of a table, compared with COPY TO alone.
nodes     One load on two one-core nodes, compared with one such node, and its spread over four.
tenants   Eight tenants that load at once, on two nodes and on one.

DuckDB's plain import only creates a table. For the same work, it also stores each record as JSON,
hashes it, logs the changes and merges on a primary key. It keeps no lineage or quality results.
The limits apply to the default sizes. Set TMPDIR to choose the disk.
"""

import argparse
import json
import os
import shutil
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from dataclasses import dataclass
from itertools import cycle
from pathlib import Path

import duckdb
from lakewright import BINARY, fresh_node, lake
from load import generate
from measure import (
    Target,
    at_most,
    check,
    cpu_seconds,
    directory_bytes,
    hold_to,
    memory_mib,
    say,
    settle_disk,
    warm,
)

# isort: split
# Importing `lakewright` adds the directory of these modules to the path.
from cluster import Cluster
from servers import logical

TIMEOUT = 4 * 3600
TENANTS = 8
EVENTS = "SELECT 'E-' || i AS event_id, i % 1000 AS account, i % 97 + {} AS units FROM {} t(i)"
# Each check reads every column in constant memory, and ties values to their keys.
EVENT_TOTALS = """
    SELECT count(*), sum(account), sum(units), sum(CAST(substr(event_id, 3) AS BIGINT) * units)
    FROM {}"""
DEAL_TOTALS = """
    SELECT count(*), sum(CAST(round(amount * 100) AS BIGINT)), max(close_date), sum(length(note)),
        sum(CAST(substr(deal_id, 3) AS BIGINT) * (length(account) + length(stage)))
    FROM {}"""
PLAIN_IMPORT = "CREATE TABLE deals AS FROM '{file}'"
SAME_WORK = """
    CREATE TEMP TABLE batch AS
        SELECT *, to_json(r) AS payload, md5_number(payload) AS hash, row_number() OVER () AS seq
        FROM '{file}' r;
    CREATE TABLE deals AS SELECT * EXCLUDE (payload) FROM batch LIMIT 0;
    ALTER TABLE deals ADD PRIMARY KEY (deal_id);
    BEGIN;
    CREATE TABLE bronze AS SELECT seq, payload, now() AS received_at FROM batch;
    CREATE TABLE changes AS
        SELECT * EXCLUDE (payload) FROM batch ANTI JOIN deals USING (deal_id, hash)
        WHERE seq IN (SELECT max(seq) FROM batch GROUP BY deal_id);
    MERGE INTO deals USING changes USING (deal_id)
        WHEN MATCHED THEN UPDATE WHEN NOT MATCHED THEN INSERT;
    COMMIT"""


def timed(node: lake.Node, *command: str) -> float:
    settle_disk()
    start = time.perf_counter()
    node.cli(*command, timeout=TIMEOUT)
    return time.perf_counter() - start


def growth(work: Path, args: argparse.Namespace) -> Iterator[Target]:
    file, total = work / "events.csv", args.rows * args.loads
    times, csv_bytes = [], 0
    with fresh_node(work, args.binary) as node:
        for start in range(0, total, args.rows):
            keys = f"range({start}, {start + args.rows})"
            if args.shuffle:
                # Multiplying by a prime permutes the keys.
                keys = f"(SELECT range * 2654435761 % {total} FROM {keys})"
            rows = EVENTS.format(0, keys)
            duckdb.execute(f"COPY ({rows}) TO '{file}'")
            csv_bytes += file.stat().st_size
            times.append(timed(node, "load", str(file)))
            peak = memory_mib(node.process.pid, "VmHWM")
            stored = directory_bytes(node.lake)
            # A full scan here would give background work unmeasured time to catch up.
            check("the row count", node.sql("SELECT count(*) FROM events"), [(start + args.rows,)])
            sizes = f"peak {peak:,.0f} MiB, lake {stored >> 20:,} MiB"
            say(f"{start + args.rows:,} rows: {times[-1]:.1f} s, {sizes}")
        stride = total // args.updates
        end = stride * args.updates
        rows = EVENTS.format(100, f"range(0, {end}, {stride})")
        duckdb.execute(f"COPY ({rows}) TO '{file}'")
        updating = timed(node, "load", str(file))
        peak = memory_mib(node.process.pid, "VmHWM")
        rows = EVENTS.format(f"if(i % {stride} = 0 AND i < {end}, 100, 0)", f"range({total})")
        expected = duckdb.execute(EVENT_TOTALS.format(f"({rows})")).fetchall()
        check("events", node.sql(EVENT_TOTALS.format("events")), expected)
    yield at_most(f"node's peak memory up to {total:,} rows, MiB", peak, 1024)
    yield at_most("slowest later load / first load", max(times[1:]) / times[0], 1.3)
    yield at_most(f"{args.updates:,} scattered updates, s", updating, 10)
    yield at_most("lake size / CSV size", stored / csv_bytes, 4)


def time_duckdb(script: str, file: Path, expected: object) -> float:
    warm(file)
    settle_disk()
    with tempfile.TemporaryDirectory() as folder, duckdb.connect(f"{folder}/peer.duckdb") as db:
        start = time.perf_counter()
        db.execute(script.format(file=file))
        db.execute("CHECKPOINT")
        seconds = time.perf_counter() - start
        totals = db.execute(DEAL_TOTALS.format("deals")).fetchall()
    check(f"{file.name} in DuckDB", totals, expected)
    return seconds


def files(work: Path, args: argparse.Namespace) -> Iterator[Target]:
    csv, parquet = work / "deals.csv", work / "deals.parquet"
    count = generate(csv, args.mib)
    duckdb.execute(f"COPY (FROM '{csv}') TO '{parquet}'")
    expected = duckdb.execute(DEAL_TOTALS.format(f"'{csv}'")).fetchall()
    check("the generated row count", expected[0][0], count)
    inputs = [(f"{args.mib:,} MiB of CSV", csv, 1.5), ("the same rows as Parquet", parquet, 1.0)]
    for name, file, goal in inputs:
        with fresh_node(work, args.binary) as node:
            warm(file)
            load_seconds = timed(node, "load", str(file))
            check(file.name, node.sql(DEAL_TOTALS.format("deals")), expected)
        plain, same = (time_duckdb(script, file, expected) for script in (PLAIN_IMPORT, SAME_WORK))
        say(f"{name}, {count:,} rows: Lakewright {load_seconds:.1f} s")
        for way, seconds in [("plain import", plain), ("same work", same)]:
            say(f"  DuckDB, {way}: {seconds:.1f} s (ratio {load_seconds / seconds:.2f})")
        yield at_most(f"{name} / DuckDB's plain import", load_seconds / plain, goal)


def postgres(work: Path, args: argparse.Namespace) -> Iterator[Target]:
    with logical() as server, fresh_node(work, args.binary) as node:
        url, connection = server.create()
        with connection:
            rows = EVENTS.format(0, f"generate_series(1, {args.postgres_rows})")
            connection.execute(f"CREATE TABLE events AS {rows}")
            connection.execute("ALTER TABLE events ADD PRIMARY KEY (event_id)")
            connection.execute("CREATE PUBLICATION lakewright FOR TABLE events")
            connection.execute("VACUUM ANALYZE events")
            expected = connection.execute(EVENT_TOTALS.format("events")).fetchall()
        # A Python client would take longer to receive the rows than the server takes to send them.
        psql = ["psql", "-X", "-o", work / "copy.tsv", "-c", "COPY events TO STDOUT", url]
        settle_disk()
        start = time.perf_counter()
        subprocess.run(psql, check=True)
        copy = time.perf_counter() - start
        with (work / "copy.tsv").open("rb") as lines:
            check("COPY TO", sum(1 for _ in lines), args.postgres_rows)
        config = json.dumps({"url": url})
        node.cli("connector", "create", "--name", "meter", "--kind", "postgres", "--config", config)
        pack = node.cli("pack", "infer", "--connector", "meter", as_json=False).stdout
        (node.source / "entities.yaml").write_text(pack)
        node.cli("pack", "load", str(node.source), "--pin")
        snapshot_seconds = timed(node, "run", "start", "meter", "--follow")
        check("the snapshot", node.sql(EVENT_TOTALS.format("events")), expected)
    say(f"{args.postgres_rows:,} rows: snapshot {snapshot_seconds:.1f} s, COPY TO {copy:.1f} s")
    yield at_most("PostgreSQL snapshot / COPY TO", snapshot_seconds / copy, 3)


@contextmanager
def pinned_cluster(work: Path, size: int, binary: Path) -> Iterator[Cluster]:
    """Starts nodes that have one core each, which they share if the machine has too few."""
    cores = sorted(os.sched_getaffinity(0))
    if len(cores) < 2:
        sys.exit("bench: this part needs two cores")
    cluster = Cluster(work / "cluster", size, binary=binary.resolve())
    for node, core in zip(cluster.nodes, cycle(cores), strict=False):
        node.wrap = ["taskset", "--cpu-list", str(core)]
    try:
        node = cluster.start().nodes[0]
        node.token = node.tenant("bench")
        yield cluster
    finally:
        cluster.close()
        shutil.rmtree(cluster.dir)


@dataclass
class Cost:
    seconds: float
    # The CPU seconds of each node.
    cpu: list[float]


def time_loads(cluster: Cluster, file: Path, tokens: list[str]) -> Cost:
    """Loads a file for all tenants at once. Their clients are spread over the nodes."""

    def load(number: int) -> None:
        node = cluster.nodes[number % len(cluster.nodes)]
        node.cli("load", str(file), token=tokens[number], timeout=TIMEOUT)

    settle_disk()
    before = {node.process.pid: cpu_seconds(node.process.pid) for node in cluster.nodes}
    start = time.perf_counter()
    with ThreadPoolExecutor(len(tokens)) as pool:
        list(pool.map(load, range(len(tokens))))
    seconds = time.perf_counter() - start
    cpu = [cpu_seconds(pid) - earlier for pid, earlier in before.items()]
    used = " + ".join(f"{node_cpu:.1f}" for node_cpu in cpu)
    say(f"  loaded in {seconds:.1f} s with {used} s of CPU; transfers so far: {cluster.parcels()}")
    return Cost(seconds, cpu)


def time_each_load(rows: int, count: int, loads: int, cluster: Cluster) -> list[Cost]:
    """Gives each of `count` tenants several loads of new rows."""
    node, file = cluster.nodes[0], cluster.dir.parent / "events.csv"
    tokens = [node.tenant(f"tenant-{number}") for number in range(count)]
    costs = []
    for start in range(0, loads * rows, rows):
        duckdb.execute(f"COPY ({EVENTS.format(0, f'range({start}, {start + rows})')}) TO '{file}'")
        costs.append(time_loads(cluster, file, tokens))
    totals = EVENT_TOTALS.format(f"({EVENTS.format(0, f'range({loads * rows})')})")
    expected = duckdb.execute(totals).fetchall()
    for token in tokens:
        check("events", node.sql(EVENT_TOTALS.format("events"), token), expected)
    return costs


def nodes(work: Path, args: argparse.Namespace) -> Iterator[Target]:
    costs = {}
    for size in (1, 2, 4):
        with pinned_cluster(work, size, args.binary) as cluster:
            costs[size] = time_each_load(args.rows, 1, 2, cluster)
    yield at_most("CPU per narrow row on one node, µs", costs[1][-1].cpu[0] / args.rows * 1e6, 2)
    for name, single, two in zip(("first", "second"), costs[1], costs[2], strict=True):
        ratio = single.seconds / two.seconds
        yield f"{name} load, speed of two nodes / one", f"{ratio:.2f}", "1.7", ratio >= 1.7
    share = max(costs[4][-1].cpu) / sum(costs[4][-1].cpu)
    yield at_most("busiest of four nodes, share of the CPU time", share, 0.35)


def tenants(work: Path, args: argparse.Namespace) -> Iterator[Target]:
    seconds = []
    for size in (1, 2):
        with pinned_cluster(work, size, args.binary) as cluster:
            [cost] = time_each_load(max(args.rows // TENANTS, 1), TENANTS, 1, cluster)
        seconds.append(cost.seconds)
        say(f"{TENANTS} tenants, nodes: {size}, {cost.seconds:.2f} s")
    ratio = seconds[0] / seconds[1]
    yield f"{TENANTS} tenants, speed of two nodes / one", f"{ratio:.2f}", "1.7", ratio >= 1.7


def main() -> None:
    parts = {part.__name__: part for part in (growth, files, postgres, nodes, tenants)}
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("parts", nargs="*", help="default: all")
    for flag, default, meaning in [
        ("--loads", 20, "growth: number of loads"),
        ("--rows", 5_000_000, "growth and nodes: rows per load; tenants: rows in all"),
        ("--updates", 100_000, "growth: rows to update"),
        ("--mib", 1024, "files: size of the CSV file"),
        ("--postgres-rows", 5_000_000, "postgres: rows in the table"),
    ]:
        parser.add_argument(flag, type=int, default=default, help=f"{meaning} (default: {default})")
    parser.add_argument("--shuffle", action="store_true", help="growth: keys in no order")
    parser.add_argument("--binary", type=Path, default=BINARY)
    args = parser.parse_args()
    if set(args.parts) - set(parts):
        parser.error(f"the parts are {', '.join(parts)}")
    if args.loads < 2 or min(args.rows, args.updates, args.mib, args.postgres_rows) < 1:
        parser.error("sizes must be positive, and --loads must be at least 2")
    if not args.binary.exists():
        parser.error(f"{args.binary} is missing; `make bench-scale` builds it")
    args.updates = min(args.updates, args.rows * args.loads)
    targets: list[Target] = []
    for name in args.parts or parts:
        with tempfile.TemporaryDirectory(prefix="lakewright-scale-") as work:
            targets.extend(parts[name](Path(work), args))
    hold_to(targets)


if __name__ == "__main__":
    main()
