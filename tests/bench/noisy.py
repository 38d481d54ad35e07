#!/usr/bin/env python3
"""What a noisy tenant does to its neighbour on the same node.

The neighbour sums its 2,000 rows again and again, and gets files of 10 records. It is timed how
long an answer takes, and how long until a file's records are in its table. Two phases take turns,
as a machine's speed drifts: the neighbour is alone on a node that has come to rest, and the other
tenant makes each noise of noises.py at once. It fails if a median of the neighbour grows by 20 % or
more. Each phase's medians are printed: those of the quiet ones tell what chance alone does.

Cores that share caches slow each other whatever a program does. With --apart that part alone is
measured: the noisy tenant has a node of its own, which gives way to every other thread.
"""

import argparse
import collections
import json
import multiprocessing
import pathlib
import re
import shutil
import statistics
import sys
import time
import urllib.request

import noises
from lakewright import BINARY, ROOT, lake
from measure import cpu_seconds, hold_to, say, table

LIMIT = 1.2
COUNT = "SELECT COUNT(*) FROM partner_central_opportunity"
SUM = """SELECT lifecycle_stage, COUNT(*), SUM(expected_revenue_usd)
    FROM partner_central_opportunity GROUP BY 1"""
COMMITS = rb'silver_commits_total\{tenant="quiet",table="partner_central_opportunity"\} (\d+)'
ROWS, FILE = 2_000, 10
# Between two looks at a directory.
POLL_MS = 200
# Its multiples cover that time evenly, which a few random moments do not.
GOLDEN = (5**0.5 - 1) / 2
CLEAN = dict.fromkeys(["dup", "upd", "bad", "late", "delete", "reinsert"], 0)


def following(node, slug, rows):
    """A tenant that follows a directory with some rows: its token, and the directory."""
    token, directory = node.tenant(slug), node.source / slug
    directory.mkdir()
    lake.generate(directory / "base.ndjson", rows, seed=rows, **CLEAN)
    config = json.dumps(
        {"url": str(directory), "stream": "opportunity", "poll_ms": POLL_MS, "applies_all": True}
    )
    node.cli("pack", "load", "aws-partner", "--pin", token=token)
    flags = ["--name", "opps", "--kind", "files", "--config", config]
    node.cli("connector", "create", *flags, token=token)
    node.cli("run", "start", "opps", "--mode", "streaming", token=token)
    lake.wait_until(f"{slug} has its rows", lambda: node.sql(COUNT, token) == [(rows,)], 300)
    return token, directory


def rest(node):
    """Until the first marts and indexes are built: the node uses a tenth of a core at most."""

    def is_idle():
        before = cpu_seconds(node.process.pid)
        time.sleep(10)
        return cpu_seconds(node.process.pid) - before < 1

    lake.wait_until("the node comes to rest", is_idle, 900)


class Neighbour:
    def __init__(self, node):
        self.node, (self.token, self.directory) = node, following(node, "quiet", ROWS)
        lake.generate(node.dir / "more.ndjson", 20_000, start_id=100_000, **CLEAN)
        self.more, self.files = (node.dir / "more.ndjson").read_bytes().splitlines(True), 0

    def between_files(self):
        """Files come at any moment between two looks."""
        time.sleep((1 + self.files * GOLDEN % 1) * POLL_MS / 1e3)

    def arrival(self, has_come):
        """Milliseconds from a new file until its records are there."""
        lines = self.more[self.files * FILE :][:FILE]
        self.files += 1
        (self.directory / ".next").write_bytes(b"".join(lines))
        begun = time.perf_counter()
        (self.directory / ".next").rename(self.directory / f"{self.files}.ndjson")
        while time.perf_counter() - begun < 60:
            time.sleep(0.01)
            if has_come():
                return (time.perf_counter() - begun) * 1e3
        sys.exit("bench: the neighbour's records did not come within a minute")

    def commits(self):
        """Of its table, by the metrics: that is no query, and nobody pauses for it."""
        with urllib.request.urlopen(f"http://{self.node.addresses()['metrics']}/metrics") as page:
            return int(re.search(COMMITS, page.read())[1])

    def measure(self, seconds):
        """Milliseconds of answers, and of arrivals while it asks and while it does not."""
        times, until = collections.defaultdict(list), time.monotonic() + seconds
        with self.node.connect(self.token) as connection, connection.cursor() as cursor:

            def is_counted():
                asked = time.perf_counter()
                cursor.execute(SUM)
                rows = sum(count for _, count, _ in cursor.fetchall())
                times["answer"].append((time.perf_counter() - asked) * 1e3)
                return rows >= ROWS + self.files * FILE

            while time.monotonic() < until:
                self.between_files()
                times["arrival"].append(self.arrival(is_counted))
                self.between_files()
                before = self.commits()
                times["arrival, unasked"].append(self.arrival(lambda n=before: self.commits() > n))
        return times


def alone(a, node, neighbour):
    """The neighbour's times while nothing else goes on."""
    rest(node)
    neighbour.measure(5)
    return neighbour.measure(a.seconds)


def beside(a, node, neighbour, tenant):
    """The neighbour's times during the noise, the node's cores, and the rounds of each noise."""
    # No driver lives on in a copy of this process.
    spawn = multiprocessing.get_context("spawn")
    begun, over, done = spawn.Event(), spawn.Event(), spawn.Queue()
    making = (tenant, a.only.split(","), begun, over, done)
    maker = spawn.Process(target=noises.make, args=making, daemon=True)
    maker.start()
    try:
        if not begun.wait(60):
            sys.exit("bench: the noise did not begin")
        neighbour.measure(5)
        cpu = cpu_seconds(node.process.pid)
        times = neighbour.measure(a.seconds)
        cores = (cpu_seconds(node.process.pid) - cpu) / a.seconds
    finally:
        over.set()
    noise_report = done.get(timeout=60)
    maker.kill()
    return times, cores, noise_report


def median(phases, what):
    """Of the phases' medians: a quick phase has more samples, and counts no more for that."""
    return statistics.median(statistics.median(phase[what]) for phase in phases)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seconds", type=float, default=15, help="of a phase")
    parser.add_argument("--turns", type=int, default=5, help="noisy phases")
    parser.add_argument("--binary", type=pathlib.Path, default=BINARY)
    parser.add_argument("--rows", type=int, default=100_000, help="of the noisy tenant")
    parser.add_argument("--only", default=",".join(noises.KINDS))
    parser.add_argument("--dir", type=pathlib.Path, default=ROOT / "bench-data")
    parser.add_argument("--apart", action="store_true")
    a = parser.parse_args()
    folder = a.dir.resolve() / "noisy"
    shutil.rmtree(folder, ignore_errors=True)
    quick = ["ingest.commit_interval=100ms", "ingest.silver_commit_interval=200ms"]
    node = lake.Node(folder, binary=a.binary, settings=quick)
    quiet = lake.Node(folder / "apart", binary=a.binary, settings=quick) if a.apart else node
    node.wrap = ["chrt", "--idle", "0"] if a.apart else []
    for member in {node, quiet}:
        member.start()
    try:
        token, directory = following(node, "noisy", a.rows)
        noises.prepare(node, token)
        neighbour = Neighbour(quiet)
        calm, loud, silent = [alone(a, node, neighbour)], [], set()
        for _ in range(a.turns):
            times, cores, rounds = beside(a, node, neighbour, (folder, a.binary, token, directory))
            say(f"noisy: the node used {cores:.1f} cores; rounds of noise that ended: {rounds}")
            silent |= {kind for kind, count in rounds.items() if not count}
            loud.append(times)
            noises.end(node, token)
            calm.append(alone(a, node, neighbour))
    finally:
        for member in {node, quiet}:
            member.kill()
    shutil.rmtree(folder, ignore_errors=True)
    lines, limits = [], []
    for what in calm[0]:
        cells = ([f"{median([phase], what):.1f}" for phase in phases] for phases in (calm, loud))
        lines.append([what, *map(" ".join, cells)])
        before, after = median(calm, what), median(loud, what)
        limits.append((what, f"{after / before:.2f}", LIMIT, after < LIMIT * before))
    say()
    table(["the neighbour's medians of each phase, ms", "alone", "beside the noisy one"], lines)
    slow = ([time for phase in phases for time in phase["answer"]] for phases in (calm, loud))
    say(
        "  answers at p90, ms: {:.1f} and {:.1f}".format(
            *(statistics.quantiles(s, n=10)[-1] for s in slow)
        )
    )
    hold_to(
        [*limits, ("noises that broke or ended no round of a phase", len(silent), 0, not silent)]
    )


if __name__ == "__main__":
    main()
