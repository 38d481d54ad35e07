#!/usr/bin/env python3
"""Measures the lag of Iceberg snapshots and the cost of publishing to ingestion.

Lag runs from the start of a small run until pyiceberg reads its rows, with the default settings.
Ingestion alternates between publishing off and on. Its runs are shorter than a minute, so they
publish every 5 s and once more at the end, which overstates the cost of the default interval.
"""

import argparse
import contextlib
import shutil
import tempfile
import time
from collections.abc import Iterator
from pathlib import Path

import duckdb
from gold import PEER, RECORDS, Target
from lakewright import BINARY, ROOT, lake
from measure import cpu_seconds, hold_to, p99, say, settle_disk, spread, table
from pyiceberg.table import StaticTable

TABLE = "silver.partner_central_opportunity"
NEW_ROWS = 100


def generate(path: Path, ids: range, version: int) -> None:
    with duckdb.connect(config={"autoinstall_known_extensions": False}) as db:
        db.execute(PEER)
        db.execute(f"INSERT INTO sent SELECT range, {version} FROM range({ids.start}, {ids.stop})")
        db.execute("CREATE VIEW versions AS FROM generated")
        db.execute(f"COPY ({RECORDS}) TO '{path}' (FORMAT json)")


@contextlib.contextmanager
def running(binary: Path, *settings: str) -> Iterator[lake.Node]:
    """Starts a node without marts, whose builds would blur the comparison."""
    with tempfile.TemporaryDirectory(prefix="bench-publish-") as directory:
        node, pack = lake.Node(directory, settings, binary), Path(directory) / "pack"
        derived = shutil.ignore_patterns("marts*", "metrics*", "platinum*")
        shutil.copytree(ROOT / "packs" / "aws-partner", pack, ignore=derived)
        node.start()
        try:
            node.setup(pack=pack)
            yield node
        finally:
            node.kill()


def published_rows(location: str) -> int:
    scan = StaticTable.from_metadata(location).scan(selected_fields=("_version",))
    return scan.to_arrow().num_rows


def lag(args: argparse.Namespace) -> Target:
    sent: list[float] = []
    lags: list[float] = []
    with running(args.binary) as node:
        begun, seen = time.monotonic(), None
        while len(lags) < args.commits:
            assert time.monotonic() - begun < 4 * args.commits + 180, "publishing has stalled"
            n = len(sent)
            time.sleep(max(0, begun + 2 * n - time.monotonic()))
            ids = range(max(0, n * NEW_ROWS - 20), (n + 1) * NEW_ROWS)
            generate(node.source / f"{n:05}.ndjson", ids, n)
            sent.append(time.monotonic())
            node.cli("run", "start", "opps", "--follow")
            location = node.json("table", "publish", TABLE, "--status")[0]["metadata_location"]
            if location != seen:
                seen, (commits, rest) = location, divmod(published_rows(location), NEW_ROWS)
                assert rest == 0 and commits <= len(sent), "the snapshot has wrong rows"
                lags += [time.monotonic() - at for at in sent[len(lags) : commits]]
    pace = (sent[-1] - sent[0]) / (len(sent) - 1)
    say(f"Lag of {len(lags)} commits, one every {pace:.1f} s: {spread(lags, 1)} s")
    return ("publish lag at p99", f"{p99(lags):.1f} s", "90 s", p99(lags) <= 90)


def ingest(args: argparse.Namespace, files: Path, publishes: bool) -> tuple[float, float]:
    """Returns the elapsed and the CPU seconds of one run."""
    setting = "publish.interval=5s" if publishes else "publish.enabled=false"
    with running(args.binary, setting) as node:
        for file in files.iterdir():
            (node.source / file.name).hardlink_to(file)
        settle_disk()
        begun, cpu = time.monotonic(), cpu_seconds(node.process.pid)
        node.cli("run", "start", "opps", "--follow", timeout=600)
        elapsed = time.monotonic() - begun
        states = node.json("table", "publish") if publishes else []
        cpu = cpu_seconds(node.process.pid) - cpu
        assert node.sql(f"SELECT count(*) FROM {TABLE}") == [(args.rows,)]
        assert all(published_rows(s["path"]) == args.rows for s in states if s["table"] == TABLE)
        return elapsed, cpu


def ingestion(args: argparse.Namespace) -> Target:
    runs: dict[bool, list[tuple[float, float]]] = {False: [], True: []}
    with tempfile.TemporaryDirectory(prefix="bench-publish-") as directory:
        generate(Path(directory) / "0.ndjson", range(args.rows), 0)
        generate(Path(directory) / "1.ndjson", range(args.rows // 10), 1)
        for n in range(args.rounds):
            for publishes in (n % 2 == 0, n % 2 == 1):
                runs[publishes].append(ingest(args, Path(directory), publishes))
    say(f"\nIngestion of {args.rows:,} rows and 10% updates, in seconds")
    rows = [["on" if on else "off", *map(spread, zip(*runs[on], strict=True))] for on in runs]
    table(["publishing", "elapsed", "CPU"], rows)
    slower = min(runs[True])[0] / min(runs[False])[0] - 1
    return ("ingestion slowdown, fastest runs", f"{slower:.1%}", "3%", slower <= 0.03)


def main() -> None:
    parts = {"lag": lag, "ingestion": ingestion}
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("part", nargs="?", choices=parts, help="run only this part")
    parser.add_argument("--commits", type=int, default=50, help="minimum number of lag samples")
    parser.add_argument("--rows", type=int, default=1_000_000)
    parser.add_argument("--rounds", type=int, default=4)
    parser.add_argument("--binary", type=Path, default=BINARY)
    args = parser.parse_args()
    hold_to([part(args) for name, part in parts.items() if args.part in (None, name)])


if __name__ == "__main__":
    main()
