#!/usr/bin/env python3
"""Measures the lag of PostgreSQL replication while two pgbench clients write at full speed.

A table's lag is the age of its newest commit in Silver.
"""

import argparse
import json
import statistics
import subprocess
import tempfile
import time
from pathlib import Path

from lakewright import BINARY, lake
from measure import Target, at_most, hold_to, say

# isort: split
# Importing `lakewright` adds the directory of these modules to the path.
import servers
from cdc.replica import Replica


def measure_lag(folder: Path, binary: Path, seconds: int) -> list[Target]:
    node = lake.Node(folder, binary=binary)
    lags = []
    names = [f"pgbench_{name}" for name in ("accounts", "branches", "tellers", "history")]
    newest = " UNION ALL ".join(f"SELECT coalesce(max(_version), 0) FROM {name}" for name in names)
    with servers.logical() as server, node:
        db = Replica(node, server.port, "SELECT")
        subprocess.run(["pgbench", "-i", "-q", db.url], check=True, capture_output=True)
        db.infer()
        db.run()
        node.cli("connector", "update", "db", "--config", json.dumps({"url": db.url}))
        db.stream()
        command = ["pgbench", "-n", "-c", "2", "-T", str(seconds), db.url]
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
    say(f"pgbench: {written / seconds:,.0f} transactions a second, each with four changes")
    return [
        at_most("PostgreSQL: lag of the slowest table, median, s", statistics.median(lags), 2),
        at_most("maximum, s", max(lags), 2),
    ]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seconds", type=int, default=30)
    parser.add_argument("--binary", type=Path, default=BINARY)
    args = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder:
        hold_to(measure_lag(Path(folder), args.binary, args.seconds))


if __name__ == "__main__":
    main()
