#!/usr/bin/env python3
"""How soon records of Kinesis and PostgreSQL can be queried, and how fast a Singer tap is read.

kinesis: 2,000 records a second are put into four shards of kinesalite. A record is timed from
before its put until a query by Flight SQL counts it.
postgres: two clients of pgbench write as fast as they can. A table's lag is the age of its newest
commit in Silver.
singer: a tap prints 200,000 records by `singer-python`: to nobody, to Lakewright, and to
target-parquet. Lakewright is timed until its tables have all of them. That tap is slower than
Lakewright, so another one prints the same lines from a file: with it both readers show their speed.
All take turns, and the medians count.
"""

import argparse
import json
import pathlib
import statistics
import subprocess
import tempfile
import threading
import time

from lakewright import BINARY, ROOT, lake
from measure import Target, at_most, hold_to, p99, say, table

# isort: split
import servers
from cdc.replica import Replica
from streams_test import connected, follow

RATE, PUT = 2_000, 200
TAP = """#!{python}
import json, sys
import singer
text = {{"type": "string"}}
schema = {{"type": "object", "properties": {{"id": text, "name": text, "text": text,
    "n": {{"type": "integer"}}, "at": {{"type": "string", "format": "date-time"}}}}}}
if "--discover" in sys.argv:
    print(json.dumps({{"streams": [{{"stream": "events", "schema": schema,
        "replication_method": "INCREMENTAL"}}]}}))
elif "--help" not in sys.argv:
    singer.write_schema("events", schema, ["id"])
    for n in range({records}):
        singer.write_record("events", {{"id": str(n), "name": f"Person {{n}}", "text": "word " * 40,
            "n": n, "at": "2026-03-05T17:15:00Z"}})
    singer.write_state({{"n": n}})
"""
RECORDED = """#!/bin/sh
case "$*" in *--discover*|*--help*) exec {tap} "$@";; esac
exec cat {lines}
"""
# Its release on PyPI uses a name that Python 3.10 removed.
TARGET = """import collections.abc
collections.MutableMapping = collections.abc.MutableMapping
import target_parquet
target_parquet.main()
"""


def kinesis(a, folder):
    node, puts, seen = lake.Node(folder, binary=a.binary), [], []
    with servers.kinesalite() as address:
        streams = servers.client("kinesis", address)
        streams.create_stream(StreamName="Events", ShardCount=4)
        streams.get_waiter("stream_exists").wait(StreamName="Events", WaiterConfig={"Delay": 1})

        def write():
            begun = time.monotonic()
            for put in range(a.seconds * RATE // PUT):
                time.sleep(max(0, begun + put * PUT / RATE - time.monotonic()))
                data = (json.dumps({"id": f"{put}.{n}", "detail": {"n": put}}) for n in range(PUT))
                puts.append(time.monotonic())
                records = [{"Data": text, "PartitionKey": text} for text in data]
                streams.put_records(StreamName="Events", Records=records)

        node.start()
        try:
            connected(
                node, folder, "kinesis", {"kinesis_stream": "Events", "endpoint_url": address}
            )
            follow(node)
            threading.Thread(target=write, daemon=True).start()
            counted, until = {}, time.monotonic() + a.seconds + 120
            while len(seen) < a.seconds * RATE and time.monotonic() < until:
                for put, count in node.sql("SELECT n, count(*) FROM event GROUP BY n"):
                    seen += [time.monotonic() - puts[put]] * (count - counted.get(put, 0))
                    counted[put] = count
                time.sleep(0.2)
        finally:
            node.kill()
    rate = PUT * (len(puts) - 1) / (puts[-1] - puts[0])
    median, slowest = statistics.median(seen), p99(seen)
    return [
        ("Kinesis: records put a second", f"{rate:,.0f}", RATE, rate >= 0.99 * RATE),
        ("records that came", len(seen), a.seconds * RATE, len(seen) == a.seconds * RATE),
        ("from put to query, median, s", f"{median:.1f}", 5, median <= 5),
        ("p99, s", f"{slowest:.1f}", 15, slowest <= 15),
    ]


def postgres(a: argparse.Namespace, folder: pathlib.Path) -> list[Target]:
    node, lags = lake.Node(folder, binary=a.binary), []
    names = [f"pgbench_{name}" for name in ("accounts", "branches", "tellers", "history")]
    newest = " UNION ALL ".join(f"SELECT coalesce(max(_version), 0) FROM {name}" for name in names)
    with servers.logical() as server, node:
        db = Replica(node, server.port, "SELECT")
        subprocess.run(["pgbench", "-i", "-q", db.url], check=True, capture_output=True)
        db.infer()
        db.run()
        node.cli("connector", "update", "db", "--config", json.dumps({"url": db.url}))
        db.stream()
        command = ["pgbench", "-n", "-c", "2", "-T", str(a.seconds), db.url]
        with subprocess.Popen(command, stdout=subprocess.DEVNULL) as writers:
            # The first commits have yet to arrive.
            time.sleep(3)
            while writers.poll() is None:
                asked = time.time()
                lags.append(asked - min(node.sql(newest))[0] / 1e6)
                time.sleep(0.37)
        for name in names[:3]:
            db.converge(name, columns=f"count(*), sum({name[8]}balance)")
        db.converge(names[3], columns="count(*), sum(delta)")
        (written,) = db.execute("SELECT count(*) FROM pgbench_history")[0]
    say(f"pgbench: {written / a.seconds:,.0f} transactions a second, each with four changes")
    return [
        at_most("PostgreSQL: lag of the slowest table, median, s", statistics.median(lags), 2),
        at_most("maximum, s", max(lags), 2),
    ]


def rate(a, work):
    begun = time.perf_counter()
    work()
    return a.records / (time.perf_counter() - begun)


def into_lakewright(a, tap):
    folder = pathlib.Path(tempfile.mkdtemp(dir=tap.parent))
    node = lake.Node(folder, settings=[f"sources.taps={tap}"], binary=a.binary)
    node.start()
    try:
        node.token = node.tenant("acme")
        flags = ["--name", "events", "--kind", "singer", "--config", json.dumps({"tap": tap.name})]
        node.cli("connector", "create", *flags)
        (folder / "pack").mkdir()
        inferred = node.cli("pack", "infer", "--connector", "events", as_json=False).stdout
        (folder / "pack" / "entities.yaml").write_text(inferred)
        node.cli("pack", "load", str(folder / "pack"), "--pin")
        records_per_second = rate(a, lambda: node.cli("run", "start", "events", "--follow", timeout=600))
        assert node.sql("SELECT count(*) FROM events") == [(a.records,)]
    finally:
        node.kill()
    return records_per_second


def singer(a, folder):
    python = ROOT / ".venv-singer" / "bin" / "python"
    tap, recorded, lines = folder / "tap-events", folder / "tap-recorded", folder / "lines"
    tap.write_text(TAP.format(python=python, records=a.records))
    recorded.write_text(RECORDED.format(tap=tap, lines=lines))
    tap.chmod(0o755)
    recorded.chmod(0o755)
    (folder / "target.py").write_text(TARGET)
    (folder / "target.json").write_text('{"disable_collection": true}')

    def shell(command):
        words = ["bash", "-o", "pipefail", "-c", command]
        return rate(a, lambda: subprocess.run(words, check=True, cwd=folder))

    shell(f"{tap} >{lines}")
    target = f"{python} -W ignore target.py -c target.json"

    def turn():
        yield shell(f"{tap} | cat >/dev/null")
        for source in (tap, recorded):
            yield into_lakewright(a, source)
            yield shell(f"{source} | {target} >/dev/null")

    turns = [list(turn()) for _ in range(a.turns)]
    alone, live, live_peer, from_recording, peer = map(statistics.median, zip(*turns, strict=True))
    rates = [(live, live_peer), (from_recording, peer)]
    names = [f"the tap, {alone:,.0f} alone", "its recorded lines"]
    cells = [[name, *(f"{r:,.0f}" for r in of)] for name, of in zip(names, rates, strict=True)]
    table(["records a second", "Lakewright", "target-parquet"], cells)
    return [
        ("Singer: against the tap alone", f"{live / alone:.2f}", 0.9, live >= 0.9 * alone),
        ("against target-parquet", f"{live / live_peer:.2f}", 3, live >= 3 * live_peer),
        ("recorded lines, against target-parquet", f"{from_recording / peer:.2f}", 3, from_recording >= 3 * peer),
    ]


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--only", choices=["kinesis", "postgres", "singer"])
    parser.add_argument("--seconds", type=int, default=40)
    parser.add_argument("--records", type=int, default=200_000)
    parser.add_argument("--turns", type=int, default=3, help="of Singer")
    parser.add_argument("--binary", type=pathlib.Path, default=BINARY)
    a, limits = parser.parse_args(), []
    for part in (kinesis, postgres, singer):
        if a.only in (None, part.__name__):
            with tempfile.TemporaryDirectory() as folder:
                limits += part(a, pathlib.Path(folder))
    hold_to(limits)


if __name__ == "__main__":
    main()
