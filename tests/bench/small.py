#!/usr/bin/env python3
"""Measures small changes, on default settings. Every answer is checked before its time is printed.

writes    One-row inserts into a SQL table, compared with PostgreSQL, and eight writers with one.
stream    Ten rows after a quiet time, pushed and from PostgreSQL, to a materialized view.
loaded    The same delay for a table that two clients of pgbench change as fast as they can.
pushes    The CPU time of pushes to many tables, each of which gets ten rows every two seconds.
bill      The S3 requests of one such table, by purpose, and their price for a month.
view      The same, with a materialized view of the table.
"""

import argparse
import itertools
import json
import re
import subprocess
import tempfile
import time
from collections import Counter
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from pathlib import Path
from statistics import mean, median, quantiles
from typing import Any

import psycopg
import requests
from lakewright import BINARY, fresh_node, lake
from measure import Target, at_most, check, cpu_seconds, hold_to, quiet, say

# isort: split
# Importing `lakewright` adds the directory of these modules to the path.
from object_store.meter import Call, Meter
from servers import listening
from stores import Seaweed

ROWS = 100_000
INSERTS = 1_000
WRITERS = 8
CHANGES = 9
QUIET_SECONDS = 4
PGBENCH_SECONDS = 40
TABLES = 20
PUSH_SECONDS = 2
PUSH_ROUNDS = 20
# A minute after its start, a node does hourly work, which would count as part of a short workload.
WARM_UP_ROUNDS = 35
MONTH_SECONDS = 30 * 86_400
# Dollars per request in S3 Standard. A DELETE is free.
PRICES = {"PUT": 5e-6, "LIST": 5e-6, "GET": 4e-7, "DELETE": 0}

Connection = psycopg.Connection[Any]
Rows = list[tuple[int, int, int]]


def connect(node: lake.Node) -> Connection:
    return psycopg.connect(**node.postgres(), autocommit=True)


def time_insert(db: Connection, key: int) -> float:
    start = time.perf_counter()
    db.execute("INSERT INTO t VALUES (%s, 1)", (key,))
    return time.perf_counter() - start


def writes(node: lake.Node) -> Iterator[Target]:
    def write(number: int) -> None:
        with connect(node) as db:
            for key in range(2 * ROWS + number, 2 * ROWS + INSERTS, WRITERS):
                time_insert(db, key)

    with (
        listening(fsync="on") as server,
        connect(node) as lakewright,
        server.create()[1] as postgres,
    ):
        for db in (lakewright, postgres):
            db.execute("CREATE TABLE t (id bigint PRIMARY KEY, units bigint)")
            db.execute(f"INSERT INTO t SELECT i, 0 FROM generate_series(1, {ROWS}) g(i)")
        keys = range(ROWS + 1, ROWS + 1 + INSERTS)
        pairs = [(time_insert(lakewright, key), time_insert(postgres, key)) for key in keys]
        lakewright_times, peer = zip(*pairs, strict=True)
        start = time.perf_counter()
        with ThreadPoolExecutor(WRITERS) as pool:
            list(pool.map(write, range(WRITERS)))
        speed_up = INSERTS * mean(lakewright_times) / (time.perf_counter() - start)
        check(
            "the inserts", lakewright.execute("SELECT sum(units) FROM t").fetchone(), (2 * INSERTS,)
        )
    say(
        f"one insert: Lakewright {median(lakewright_times) * 1e3:.1f} ms, "
        f"PostgreSQL {median(peer) * 1e3:.2f} ms"
    )
    yield at_most("one insert / PostgreSQL", median(lakewright_times) / median(peer), 5)
    yield f"inserts per second, {WRITERS} writers / one", f"{speed_up:.2f}", "3", speed_up >= 3


def await_sum(db: Connection, table: str, expected: int) -> None:
    deadline = time.monotonic() + 120
    while (total := db.execute(f"SELECT sum(units) FROM {table}").fetchone()) != (expected,):
        if time.monotonic() > deadline:
            check(table, total, (expected,))
        time.sleep(0.01)


def pusher(node: lake.Node, table: str) -> Callable[[Rows], None]:
    """Creates a `push` connector with the name of its table."""
    config = json.dumps({"stream": table})
    node.cli("connector", "create", "--name", table, "--kind", "push", "--config", config)
    url = f"http://{node.addresses()['admin']}/push/bench/{table}"
    session = requests.Session()
    session.headers["authorization"] = f"Bearer {node.token}"

    def push(rows: Rows) -> None:
        records = [{"id": key, "account": account, "units": units} for key, account, units in rows]
        session.post(url, json=records, timeout=60).raise_for_status()

    return push


def start_stream(node: lake.Node, connector: str) -> None:
    folder = node.source / connector
    folder.mkdir()
    pack = node.cli("pack", "infer", "--connector", connector, as_json=False).stdout
    (folder / "entities.yaml").write_text(pack)
    node.cli("pack", "load", str(folder), "--pin")
    node.cli("run", "start", connector, "--mode", "streaming")


def first_rows(count: int) -> Rows:
    return [(key, key % 1000, 0) for key in range(count)]


def change(turn: int, count: int) -> Rows:
    """Returns five updates of a table's `count` first rows, and five new rows."""
    keys = [*range(5 * turn, 5 * turn + 5), *range(count + 5 * turn, count + 5 * turn + 5)]
    return [(key, key % 1000, 1) for key in keys]


def time_to_view(node: lake.Node, table: str, send: Callable[[Rows], object]) -> Target:
    times = []
    with connect(node) as db:
        await_sum(db, table, 0)
        quiet(lambda: len(node.objects()))
        query = f"SELECT account, sum(units) AS units FROM {table} GROUP BY 1"
        db.execute(f"CREATE MATERIALIZED VIEW {table}_sums AS {query}")
        for turn in range(CHANGES):
            # The fraction keeps the changes out of step with the polls.
            time.sleep(QUIET_SECONDS + turn / CHANGES)
            start = time.perf_counter()
            send(change(turn, ROWS))
            await_sum(db, f"{table}_sums", 10 * (turn + 1))
            times.append(time.perf_counter() - start)
    say(f"{table}: " + ", ".join(f"{seconds:.2f}" for seconds in times) + " s")
    return at_most(f"{table} rows until the view shows them, s", median(times), 0.3)


def stream(node: lake.Node) -> Iterator[Target]:
    push = pusher(node, "pushed")
    push(first_rows(ROWS))
    start_stream(node, "pushed")
    yield time_to_view(node, "pushed", push)

    with listening(wal_level="logical", fsync="on") as server:
        url, source = server.create()
        upsert = "INSERT INTO replicated VALUES {} ON CONFLICT (id) DO UPDATE SET units = 1"

        def write(rows: Rows) -> None:
            source.execute(upsert.format(", ".join(map(str, rows))))

        source.execute("CREATE TABLE replicated (id int PRIMARY KEY, account int, units int)")
        source.execute("CREATE PUBLICATION lakewright FOR TABLE replicated")
        write(first_rows(ROWS))
        config = json.dumps({"url": url})
        node.cli("connector", "create", "--name", "db", "--kind", "postgres", "--config", config)
        start_stream(node, "db")
        yield time_to_view(node, "replicated", write)


def loaded(node: lake.Node) -> Iterator[Target]:
    """Counts up the balance of an account that pgbench leaves alone, and times each step."""
    sent: list[float] = []
    delays: list[float] = []
    with listening(wal_level="logical", fsync="on") as server, connect(node) as db:
        url, source = server.create()
        subprocess.run(["pgbench", "-i", "-q", url], check=True, capture_output=True)
        source.execute("INSERT INTO pgbench_accounts VALUES (0, 0, 0, '')")
        source.execute("CREATE PUBLICATION lakewright FOR TABLE pgbench_accounts")
        config = json.dumps({"url": url})
        node.cli("connector", "create", "--name", "db", "--kind", "postgres", "--config", config)
        start_stream(node, "db")
        await_sum(db, "(SELECT abalance AS units FROM pgbench_accounts) a", 0)
        quiet(lambda: len(node.objects()))
        query = "SELECT aid % 1000 AS branch, bid, sum(abalance) AS units FROM pgbench_accounts"
        db.execute(f"CREATE MATERIALIZED VIEW sums AS {query} GROUP BY 1, 2")
        command = ["pgbench", "-n", "-c", "2", "-T", str(PGBENCH_SECONDS), url]
        deadline = time.monotonic() + PGBENCH_SECONDS + 120
        with subprocess.Popen(command, stdout=subprocess.DEVNULL) as writers:
            while (
                writers.poll() is None or len(delays) < len(sent)
            ) and time.monotonic() < deadline:
                if writers.poll() is None:
                    source.execute(
                        "UPDATE pgbench_accounts SET abalance = abalance + 1 WHERE aid = 0"
                    )
                    sent.append(time.perf_counter())
                [(shown,)] = db.execute("SELECT units FROM sums WHERE bid = 0").fetchall()
                now = time.perf_counter()
                delays += [now - start for start in sent[len(delays) : int(shown)]]
                time.sleep(0.05)
        check("the steps shown", len(delays), len(sent))
        [(total,)] = source.execute("SELECT sum(abalance) FROM pgbench_accounts").fetchall()
        await_sum(db, "sums", total)
        [(written,)] = source.execute("SELECT count(*) FROM pgbench_history").fetchall()
    say(f"{written / PGBENCH_SECONDS:,.0f} transactions a second; median {median(delays):.2f} s")
    yield at_most("under pgbench, 99th percentile, s", quantiles(delays, n=100)[-1], 1)


def pushes(node: lake.Node) -> Iterator[Target]:
    count = 1_000
    senders = {f"t{number}": pusher(node, f"t{number}") for number in range(TABLES)}
    for table, push in senders.items():
        push(first_rows(count))
        start_stream(node, table)
    quiet(lambda: len(node.objects()))
    before = cpu_seconds(node.process.pid)
    due = time.monotonic()
    for turn, push in itertools.product(range(PUSH_ROUNDS), senders.values()):
        push(change(turn, count))
        due += PUSH_SECONDS / TABLES
        time.sleep(max(due - time.monotonic(), 0))
    time.sleep(2 * PUSH_SECONDS)
    rate = TABLES * PUSH_ROUNDS / (cpu_seconds(node.process.pid) - before)
    with connect(node) as db:
        for table in senders:
            await_sum(db, table, 10 * PUSH_ROUNDS)
    yield "pushes per CPU second", f"{rate:.0f}", "200", rate >= 200


def kind(call: Call) -> str:
    if call.has_write_price:
        return "LIST" if call.is_listing else "PUT"
    return "GET" if call.method in ("GET", "HEAD") else "DELETE"


def purpose(call: Call) -> str:
    """Returns the folder of a request's object or listing, without IDs, dates and numbers."""
    key = re.split("node/", call.target, maxsplit=1)[-1].partition("&")[0]
    folders = key.split("/") if call.is_listing else key.split("/")[:-1]
    return "/".join(name for name in folders if not re.search(r"\d\d|=\d", name))


def monthly_bill(node: lake.Node, meter: Meter, seconds: int, *, has_view: bool) -> Target:
    def send(turns: range) -> None:
        due = time.monotonic()
        for turn in turns:
            push(change(turn, count))
            due += PUSH_SECONDS
            time.sleep(max(due - time.monotonic(), 0))

    rounds = seconds // PUSH_SECONDS
    count = max(1_000, 5 * (WARM_UP_ROUNDS + rounds))
    push = pusher(node, "pushed")
    push(first_rows(count))
    start_stream(node, "pushed")
    with connect(node) as db:
        await_sum(db, "pushed", 0)
        if has_view:
            query = "SELECT account, sum(units) AS units FROM pushed GROUP BY 1"
            db.execute(f"CREATE MATERIALIZED VIEW sums AS {query}")
        node.cli("table", "publish")
        send(range(WARM_UP_ROUNDS))
        with meter.recording() as calls:
            send(range(WARM_UP_ROUNDS, WARM_UP_ROUNDS + rounds))
        await_sum(db, "sums" if has_view else "pushed", 10 * (WARM_UP_ROUNDS + rounds))
    counts = Counter((kind(call), purpose(call)) for call in calls)
    dollars = Counter(
        {key: n * PRICES[key[0]] * MONTH_SECONDS / seconds for key, n in counts.items()}
    )
    for (method, folder), price in dollars.most_common():
        say(f"{counts[method, folder] / rounds:6.2f} per push  ${price:5.2f}  {method:6} {folder}")
    name = "S3 requests of a busy table" + (" and its view" if has_view else "")
    return at_most(f"{name}, $ per month", sum(dollars.values()), 20)


def metered(work: Path, binary: Path, seconds: int, *, has_view: bool) -> Target:
    with ExitStack() as stack:
        (work / "store").mkdir()
        store = Seaweed(work / "store")
        stack.callback(store.stop)
        meter = stack.enter_context(Meter(store.start().port))
        stack.callback(meter.shutdown)
        # The weekly scrub would start after ten minutes.
        settings = [*store.settings(meter.server_port), "scrub.every=0s"]
        node = stack.enter_context(fresh_node(work, binary, settings))
        return monthly_bill(node, meter, seconds, has_view=has_view)


def main() -> None:
    local = {part.__name__: part for part in (writes, stream, loaded, pushes)}
    parts = [*local, "bill", "view"]
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("parts", nargs="*", help="default: all")
    parser.add_argument("--binary", type=Path, default=BINARY)
    parser.add_argument(
        "--seconds", type=int, default=120, help="for bill and view; 600 includes history tables"
    )
    parser.add_argument("--set", action="append", default=[], help="KEY=VALUE, for a local lake")
    args = parser.parse_args()
    if set(args.parts) - set(parts):
        parser.error(f"the parts are {', '.join(parts)}")
    targets: list[Target] = []
    for name in args.parts or parts:
        with tempfile.TemporaryDirectory(prefix="lakewright-small-") as directory:
            work = Path(directory)
            if name in local:
                with fresh_node(work, args.binary, args.set) as node:
                    targets.extend(local[name](node))
            else:
                targets.append(metered(work, args.binary, args.seconds, has_view=name == "view"))
    hold_to(targets)


if __name__ == "__main__":
    main()
