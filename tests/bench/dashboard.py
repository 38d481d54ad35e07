#!/usr/bin/env python3
"""Times seven dashboard queries and a lookup by key, beside PostgreSQL and DuckDB.

Lakewright and PostgreSQL answer over the PostgreSQL protocol on TCP. PostgreSQL has primary keys
and no other index. DuckDB reads its own tables in this process's memory, and for its cold time
opens a copy on disk. Every execution has a new constant, so a result cache would not help, and
every answer is compared with PostgreSQL's. Sustained lookups of random keys follow the first few.
"""

import argparse
import random
import sys
import tempfile
import time
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path
from statistics import geometric_mean, mean, median

import duckdb
import psycopg
from lakewright import BINARY, fresh_node, lake
from measure import Target, at_most, check, hold_to, quiet, say, settle_disk, table

# isort: split
# Importing `lakewright` adds the tests to the search path.
from sql_compare.postgres import postgres

# Seconds by query and engine.
Times = dict[str, dict[str, float]]
Engine = psycopg.Connection | duckdb.DuckDBPyConnection

TIMEOUT = 3600
COLD, WARM, COLD_DUCKDB = "Lakewright, cold", "Lakewright", "DuckDB, cold"
SUSTAINED = "sustained lookups"
TABLES = {
    "accounts": (
        "account_id bigint PRIMARY KEY, name text, region text",
        "SELECT i, 'Account ' || i, 'Region ' || hash(i) % 12 FROM range({accounts}) t(i)",
    ),
    "deals": (
        """deal_id bigint PRIMARY KEY, account_id bigint, amount numeric(12, 2), stage text,
            close_date date, note text""",
        """SELECT i, hash(i, 'account') % {accounts}, hash(i, 'amount') % 10000000 / 100,
            ['open', 'won', 'lost'][1 + (hash(i, 'stage') % 3)::int],
            DATE '2024-01-01' + (hash(i, 'date') % 1000)::int, 'Note ' || md5(i::text)
        FROM range({rows}) t(i) ORDER BY hash(i, 'order')""",
    ),
}
JOINED = "deals JOIN accounts USING (account_id)"
DASHBOARD = {
    "total": "SELECT sum(amount), count(*) FROM deals WHERE stage = 'open' AND amount > {n}",
    "by month": """SELECT date_trunc('month', close_date)::date, stage, sum(amount) FROM deals
        WHERE amount > {n} GROUP BY 1, 2 ORDER BY 1, 2""",
    "by region": f"""SELECT region, sum(amount) FROM {JOINED}
        WHERE stage = 'won' AND amount > {{n}} GROUP BY 1 ORDER BY 1""",
    "top ten": f"""SELECT name, sum(amount) FROM {JOINED}
        WHERE amount > {{n}} GROUP BY 1 ORDER BY 2 DESC, 1 LIMIT 10""",
    "distinct": """SELECT stage, count(DISTINCT account_id) FROM deals
        WHERE amount > {n} GROUP BY 1 ORDER BY 1""",
    "latest": """SELECT deal_id, amount, note FROM deals
        WHERE amount > {n} ORDER BY close_date DESC, deal_id LIMIT 50""",
    "contains": "SELECT count(*) FROM deals WHERE note ILIKE '%{n}%'",
}
LOOKUP = {"lookup": "SELECT deal_id, amount, stage, note FROM deals WHERE deal_id = {key}"}


@contextmanager
def loaded(rows: int, binary: Path) -> Iterator[tuple[lake.Node, dict[str, Engine]]]:
    """Yields a node and its two peers, all with the same rows."""
    with ExitStack() as stack:
        work = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="lakewright-bench-")))
        node = stack.enter_context(fresh_node(work, binary))
        [port] = lake.free_ports(1)
        settings = {"shared_buffers": "1GB", "work_mem": "32MB", "enable_memoize": "on"}
        stack.enter_context(postgres(port, listen_addresses="127.0.0.1", **settings))
        server = stack.enter_context(connect(host="127.0.0.1", port=port, user="postgres"))
        memory = stack.enter_context(duckdb.connect())
        for name, (columns, select) in TABLES.items():
            # DuckDB would index a primary key, which an analytical table does not usually have.
            memory.execute(f"CREATE TABLE {name} ({columns.replace(' PRIMARY KEY', '')})")
            memory.execute(f"INSERT INTO {name} {select.format(rows=rows, accounts=rows // 20)}")
            parquet, csv = (node.source / f"{name}.{suffix}" for suffix in ("parquet", "csv"))
            memory.execute(f"COPY {name} TO '{parquet}'; COPY {name} TO '{csv}'")
            node.cli("load", str(parquet), "--key", columns.split()[0], timeout=TIMEOUT)
            server.execute(f"CREATE TABLE {name} ({columns})")
            with server.cursor().copy(f"COPY {name} FROM STDIN CSV HEADER") as copy:
                with csv.open("rb") as file:
                    while block := file.read(1 << 20):
                        copy.write(block)
            server.execute(f"VACUUM ANALYZE {name}")
        server.execute("CHECKPOINT")
        memory.execute(f"ATTACH '{duckdb_file(node)}' AS disk")
        memory.execute("COPY FROM DATABASE memory TO disk; DETACH disk")
        quiet(lambda: len(node.objects()), limit=TIMEOUT)
        settle_disk()
        yield node, {"PostgreSQL": server, "DuckDB": memory}


def duckdb_file(node: lake.Node) -> Path:
    return node.source / "peer.duckdb"


def cold_duckdb(node: lake.Node, server: Engine, sql: str) -> float:
    with duckdb.connect(duckdb_file(node), read_only=True) as database:
        database.execute("SELECT 1")
        return run_on_each({"DuckDB": database, "PostgreSQL": server}, sql)["DuckDB"]


def sustained(engines: dict[str, Engine], rows: int, count: int) -> dict[str, float]:
    """Returns the mean time of lookups, so that the keys that miss a cache count in full."""
    keys = random.Random(1).choices(range(rows), k=count)
    turns = [run_on_each(engines, LOOKUP["lookup"].format(key=key)) for key in keys]
    return {engine: mean(turn[engine] for turn in turns) for engine in engines}


def connect(**parameters: object) -> psycopg.Connection:
    return psycopg.connect(**parameters, autocommit=True, prepare_threshold=None)


def run_on_each(engines: dict[str, Engine], sql: str) -> dict[str, float]:
    seconds, answers = {}, {}
    for name, engine in engines.items():
        start = time.perf_counter()
        answers[name] = engine.execute(sql).fetchall()
        seconds[name] = time.perf_counter() - start
    if not answers["PostgreSQL"]:
        sys.exit(f"bench: no rows for {sql}")
    for name, answer in answers.items():
        check(f"{sql} on {name}", answer, answers["PostgreSQL"])
    return seconds


def measure(rows: int, queries: dict[str, str], args: argparse.Namespace) -> Times:
    times: Times = {}
    with loaded(rows, args.binary) as (node, peers):
        for name, query in queries.items():
            # A restart empties the node's caches, but not the operating system's.
            node.stop(60)
            node.start()
            with connect(**node.postgres()) as lakewright:
                lakewright.execute("SELECT 1")
                engines, count = {WARM: lakewright, **peers}, args.turns + 1
                first, *later = (
                    run_on_each(engines, query.format(n=1000 + turn, key=turn * rows // count))
                    for turn in range(count)
                )
                if name in LOOKUP:
                    pair = {WARM: lakewright, "PostgreSQL": peers["PostgreSQL"]}
                    times[SUSTAINED] = sustained(pair, rows, args.lookups)
            warm = {engine: median(turn[engine] for turn in later) for engine in engines}
            duckdb_time = cold_duckdb(node, peers["PostgreSQL"], query.format(n=1000, key=0))
            times[name] = {COLD: first[WARM], COLD_DUCKDB: duckdb_time, **warm}
    say(f"\n{rows:,} rows")
    engines = [COLD, COLD_DUCKDB, WARM, *peers]
    cells = [
        [name, *(f"{row[e] * 1000:.2f} ms" if e in row else "" for e in engines)]
        for name, row in times.items()
    ]
    table(["query", *engines], cells)
    return times


def compare(
    label: str, times: Times, queries: dict[str, str], peer: str, goal: float | None
) -> Iterator[Target]:
    """Yields the times relative to the peer's. Only warm has a goal. PostgreSQL is always warm."""
    cold_peer = COLD_DUCKDB if peer == "DuckDB" else peer
    pairs = [("cold", queries, COLD, cold_peer, None), ("warm", queries, WARM, peer, goal)]
    if queries == LOOKUP:
        pairs.append(("sustained", {SUSTAINED: ""}, WARM, peer, goal))
    for state, names, engine, baseline, limit in pairs:
        ratio = geometric_mean(times[name][engine] / times[name][baseline] for name in names)
        name = f"{label}, {state} / {baseline}"
        yield at_most(name, ratio, limit) if limit else (name, f"{ratio:,.2f}", "", True)


def targets(args: argparse.Namespace) -> Iterator[Target]:
    small = measure(args.small_rows, DASHBOARD, args)
    yield from compare(f"dashboard, {args.small_rows:,} rows", small, DASHBOARD, "PostgreSQL", 0.5)
    large = measure(args.rows, DASHBOARD | LOOKUP, args)
    yield from compare(f"dashboard, {args.rows:,} rows", large, DASHBOARD, "DuckDB", 1.2)
    yield from compare(f"lookup, {args.rows:,} rows", large, LOOKUP, "PostgreSQL", 3)
    tenfold = measure(10 * args.rows, LOOKUP, args)
    yield from compare(f"lookup, {10 * args.rows:,} rows", tenfold, LOOKUP, "PostgreSQL", None)
    # The time must stay level. The margin is for noise.
    growth = tenfold["lookup"][WARM] / large["lookup"][WARM]
    yield at_most(f"lookup, warm, {10 * args.rows:,} rows / {args.rows:,} rows", growth, 1.2)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rows", type=int, default=1_000_000, help="rows of the large table")
    parser.add_argument("--small-rows", type=int, default=20_000, help="rows of the small table")
    parser.add_argument("--turns", type=int, default=9, help="warm executions of each query")
    parser.add_argument("--lookups", type=int, default=5_000, help="sustained lookups")
    parser.add_argument("--binary", type=Path, default=BINARY)
    args = parser.parse_args()
    if min(args.rows, args.small_rows) < 100 or min(args.turns, args.lookups) < 1:
        parser.error("the tables need at least 100 rows, and the counts must be positive")
    if not args.binary.exists():
        parser.error(f"{args.binary} is missing; `make bench-dashboard` builds it")
    hold_to(list(targets(args)))


if __name__ == "__main__":
    main()
