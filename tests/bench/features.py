#!/usr/bin/env python3
"""Times each feature through each interface, on a small and a large table, beside two peers.

DuckDB checks every result. A time is the median of several calls, except that bulk operations run
once. Reads are therefore warm. The CLI's times include the start of its process, pgwire is the
PostgreSQL listener, and HTTP is the console or the push endpoint. PostgreSQL runs with fsync, and
DuckLake in this process. Neither keeps raw records or lineage.

The output ends with the worst gaps. The script fails only if a call fails or a result is wrong.
"""

import argparse
import re
import sys
import tempfile
import time
from collections.abc import Iterator
from contextlib import ExitStack
from pathlib import Path
from statistics import median

from feature_lab import Lab
from feature_list import FEATURES, Feature
from interfaces import INTERFACES, PEERS, Rows, fetch
from lakewright import BINARY, lake
from measure import cpu_seconds, say, table

# isort: split
# Importing `lakewright` adds the directory of this module to the path.
from servers import listening

# Seconds by interface or peer.
Times = dict[str, float]
# Times by feature and number of rows.
Results = dict[tuple[str, int], Times]
# What is compared, then the name and seconds of the slower and of the faster side.
Gap = tuple[str, str, float, str, float]
GAPS_SHOWN = 10
# A smaller difference between interfaces or sizes is mostly noise, or the start of the CLI.
NOTICEABLE_SECONDS = 0.03


def as_text(rows: Rows) -> list[list[str]]:
    """The console separates thousands, and some interfaces send only text."""
    return sorted([str(value).replace(",", "") for value in row] for row in rows)


def await_idle(pid: int) -> None:
    """Gives the background work of earlier calls up to three seconds."""
    for _ in range(30):
        before = cpu_seconds(pid)
        time.sleep(0.1)
        if cpu_seconds(pid) - before < 0.025:
            return


def time_call(lab: Lab, feature: Feature, interface: str) -> float:
    way = feature.ways[interface]
    lab.next_call()
    if feature.before:
        feature.before(lab)
    start = time.perf_counter()
    answer = way.act(lab)
    seconds = time.perf_counter() - start
    observer = lab.viewer if feature.is_observed_by_viewer else lab.user
    observe = lab.peers.get(interface, observer.sql["pgwire"])
    actual = as_text(observe(lab.fill(feature.observed)) if feature.observed else way.read(answer))
    if feature.after:
        feature.after(lab)
    expected = as_text(fetch(lab.oracle, lab.fill(feature.expected)))
    assert actual == expected, f"the result is {actual[:10]}, but should be {expected[:10]}"
    return seconds


def measure(rows: int, args: argparse.Namespace, failures: list[str]) -> Results:
    results: Results = {}
    with ExitStack() as cleanup:
        folder = cleanup.enter_context(tempfile.TemporaryDirectory(prefix="lakewright-features-"))
        node = cleanup.enter_context(lake.Node(folder, binary=args.binary.resolve()))
        _, postgres = cleanup.enter_context(listening(fsync="on")).create()
        lab = Lab(node, cleanup.enter_context(postgres), rows, args.seed, cleanup)
        for feature in (each for each in FEATURES if re.search(args.only, each.name)):
            times = results[feature.name, rows] = {}
            turns = range(1 if feature.is_bulk else args.turns)
            for interface in feature.ways:
                await_idle(node.process.pid)
                try:
                    times[interface] = median(time_call(lab, feature, interface) for _ in turns)
                # Each client has its own errors, and none should cost the other measurements.
                except Exception as error:
                    failures.append(f"{feature.name}, {interface}, {rows:,} rows: {error!r:.600}")
            say(f"{rows:,} rows, {feature.name}: {sum(times.values()) * len(turns):.1f} s")
    return results


def among(times: Times, names: tuple[str, ...]) -> list[tuple[str, float]]:
    """Returns the measured ones, fastest first."""
    return sorted(((n, times[n]) for n in names if n in times), key=lambda pair: pair[1])


def peer_gaps(results: Results) -> Iterator[Gap]:
    for (name, rows), times in results.items():
        if (ours := among(times, INTERFACES)) and (peers := among(times, PEERS)):
            yield f"{name}, {rows:,} rows", *ours[0], *peers[0]


def interface_gaps(results: Results) -> Iterator[Gap]:
    for (name, rows), times in results.items():
        if (ours := among(times, INTERFACES)) and ours[-1][1] - ours[0][1] > NOTICEABLE_SECONDS:
            yield f"{name}, {rows:,} rows", *ours[-1], *ours[0]


def size_gaps(results: Results, small: int, large: int) -> Iterator[Gap]:
    for name in (feature.name for feature in FEATURES if feature.is_level):
        growths = [
            (f"{name}, {interface}", "large", seconds, "small", results[name, small][interface])
            for interface, seconds in among(results.get((name, large), {}), INTERFACES)
            if seconds - results[name, small].get(interface, seconds) > NOTICEABLE_SECONDS
        ]
        yield from worst(growths)[:1]


def worst(gaps: Iterator[Gap] | list[Gap]) -> list[Gap]:
    return sorted(gaps, key=lambda gap: gap[4] / gap[2])[:GAPS_SHOWN]


def milliseconds(seconds: float | None) -> str:
    return "" if seconds is None else f"{seconds * 1e3:,.1f}"


def report(results: Results, small: int, large: int) -> None:
    names = (*INTERFACES, *PEERS)
    lines = [
        [feature.name, f"{rows:,}", *(milliseconds(times.get(name)) for name in names)]
        for feature in FEATURES
        for rows in (small, large)
        if (times := results.get((feature.name, rows)))
    ]
    say()
    table(["milliseconds", "rows", *names], lines)
    for title, gaps in [
        ("the fastest interface against the fastest peer", peer_gaps(results)),
        ("the slowest interface against the fastest", interface_gaps(results)),
        (f"{large:,} rows against {small:,}; should be level", size_gaps(results, small, large)),
    ]:
        lines = [
            [what, slower, milliseconds(slow), faster, milliseconds(fast), f"{slow / fast:,.1f}"]
            for what, slower, slow, faster, fast in worst(gaps)
        ]
        say()
        table([title, "", "ms", "", "ms", "ratio"], lines)


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--small", type=int, default=2_000, help="rows (default: %(default)s)")
    parser.add_argument("--large", type=int, default=500_000, help="rows (default: %(default)s)")
    parser.add_argument("--seed", type=int, default=1, help="of the rows and the keys to use")
    parser.add_argument("--turns", type=int, default=3, help="calls for each median")
    parser.add_argument("--only", default="", help="a regular expression for the features' names")
    parser.add_argument("--binary", type=Path, default=BINARY)
    args = parser.parse_args()
    # Each call uses up one key.
    least = args.turns * sum(len(feature.ways) for feature in FEATURES) + 2
    if args.turns < 1 or not least <= args.small < args.large:
        parser.error(f"--turns must be positive, and --small at least {least} and below --large")
    failures: list[str] = []
    results = measure(args.small, args, failures) | measure(args.large, args, failures)
    report(results, args.small, args.large)
    if failures:
        sys.exit("\n".join([*failures, f"bench: {len(failures)} calls failed"]))


if __name__ == "__main__":
    main()
