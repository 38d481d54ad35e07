#!/usr/bin/env python3
"""From a CSV file to the first answer, for somebody who has nothing yet.

  load.py [--mib 100] [--runs 1] [--binary target/release/lakewright]

Lakewright starts a node, understands the file, keeps it with its history, and answers over Flight
SQL. DuckDB reads the file into a table of its own file. dlt normalises it and loads it into DuckDB.
Each begins in an empty directory, and must give the same sums.
"""

import argparse
import csv
import os
import pathlib
import random
import shutil
import statistics
import subprocess
import sys
import tempfile
import time

from lakewright import BINARY

ASKED = "SELECT stage, sum(amount) AS total FROM deals GROUP BY 1 ORDER BY 1"
DUCKDB = f"""
import duckdb
lake = duckdb.connect("lake.duckdb")
lake.execute("CREATE TABLE deals AS SELECT * FROM read_csv('deals.csv')")
for stage, total in lake.execute("{ASKED}").fetchall():
    print(stage, round(float(total)))
"""
DLT = f"""
import dlt
from dlt.sources.filesystem import filesystem, read_csv
deals = (filesystem(bucket_url=".", file_glob="deals.csv") | read_csv()).with_name("deals")
lake = dlt.destinations.duckdb("lake.duckdb")
# What an earlier run left would be loaded too.
pipeline = dlt.pipeline("deals", pipelines_dir="state", destination=lake, dataset_name="d")
pipeline.run(deals)
with pipeline.sql_client() as client:
    for stage, total in client.execute_sql("{ASKED}"):
        print(stage, round(float(total)))
"""


def generate(path, mib):
    """Deals with a key, texts with commas, amounts and days."""
    rng = random.Random(7)
    with path.open("w", newline="") as file:
        out = csv.writer(file, lineterminator="\n")
        out.writerow(["deal_id", "account", "amount", "stage", "close_date", "note"])
        number = 0
        while file.tell() < mib << 20:
            for _ in range(1000):
                number += 1
                account = f"Account {rng.randrange(50_000)}, Ltd"
                amount = f"{rng.randrange(10_000_000) / 100:.2f}"
                day = f"2026-{rng.randrange(1, 13):02}-{rng.randrange(1, 29):02}"
                stage = rng.choice(["open", "won", "lost"])
                out.writerow([f"D-{number}", account, amount, stage, day, "x" * rng.randrange(60)])
    return number


def lakewright(binary, here, env):
    run = [str(binary)]
    subprocess.run([*run, "load", "deals.csv"], cwd=here, env=env, check=True, capture_output=True)
    asked = [*run, "-o", "csv", "sql", ASKED]
    done = subprocess.run(asked, cwd=here, env=env, check=True, capture_output=True, text=True)
    return [f"{s} {float(t):.0f}" for s, t in csv.reader(done.stdout.splitlines()[1:])]


def python(program, here, env):
    command = [sys.executable, "-c", program]
    done = subprocess.run(command, cwd=here, env=env, check=True, capture_output=True, text=True)
    return done.stdout.splitlines()


def main():
    options = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    options.add_argument("--mib", type=int, default=100)
    options.add_argument("--runs", type=int, default=1)
    options.add_argument("--binary", type=pathlib.Path, default=BINARY)
    asked = options.parse_args()
    ways = {
        "lakewright": (2, lambda here, env: lakewright(asked.binary.resolve(), here, env)),
        "duckdb": (3, lambda here, env: python(DUCKDB, here, env)),
        "dlt": (5, lambda here, env: python(DLT, here, env)),
    }
    with tempfile.TemporaryDirectory() as top:
        source = pathlib.Path(top) / "deals.csv"
        rows = generate(source, asked.mib)
        print(f"{rows:,} rows, {source.stat().st_size >> 20} MiB, {asked.runs} runs")
        answers, times = {}, {way: [] for way in ways}
        for number in range(asked.runs):
            for way, (_, run) in ways.items():
                here = pathlib.Path(top) / f"{way}-{number}"
                here.mkdir()
                (here / "deals.csv").symlink_to(source)
                clean = {k: v for k, v in os.environ.items() if not k.startswith("LAKEWRIGHT")}
                env = dict(clean, HOME=str(here), XDG_CONFIG_HOME=str(here))
                begun = time.monotonic()
                answers[way] = run(here, env)
                times[way].append(time.monotonic() - begun)
                if way == "lakewright":
                    subprocess.run([asked.binary, "stop"], cwd=here, env=env, capture_output=True)
                shutil.rmtree(here)
        if len({tuple(answer) for answer in answers.values()}) != 1:
            sys.exit(f"the answers differ: {answers}")
        for way, (steps, _) in ways.items():
            print(f"{way:12} {steps} steps  {statistics.median(times[way]):6.1f} s")


if __name__ == "__main__":
    main()
