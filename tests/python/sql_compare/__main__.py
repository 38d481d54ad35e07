"""Compares generated queries: `python -m sql_compare --seed 1 --count 2000`, or one of them with `--only 17`."""
from __future__ import annotations

import argparse
import collections
import concurrent.futures
import dataclasses
import functools
import pathlib
import sys
import tempfile
import threading
import time
from collections.abc import Callable, Iterable

from lake import Node
from servers import logical

from .constructs import SPILLING
from .constructs.events import with_events
from .generator import Generator, Scope, columns_of, generated
from .one_column import one_column
from .partitions import compare_parts, partitioned
from .postgres import postgres
from .repeated import compare_repeated, repeated
from .replicated import ListenerSides, replicate
from .sides import SERIAL, Sides, Verdict, reason
from .tree import Piece

WORKERS = 3
LEAST_MEMORY = "flight.query_memory_bytes=16MiB"
# A fallback can fail only when several files are read at once.
SPILLED_FILES = 4
LARGE_FILES = "SELECT count(*) FROM system.files WHERE schema = 'silver' AND \"table\" = 'event' AND bytes > 1000000"


@dataclasses.dataclass
class Fault:
    """A query that a node answers otherwise, or not at all."""

    number: int
    kind: str
    why: str
    text: str


def told(seed: int, number: int, query: Piece, verdict: Verdict, small: Piece, least: Verdict) -> str:
    """A fault as one reads it."""
    lines = [f"{verdict.kind} --seed {seed} --only {number}", f"  {query}"]
    lines.append(f"  with {verdict.mode}" + ", in upper case" * (verdict.mode == SERIAL))
    if str(small) != str(query):
        lines.append(f"  smaller: {small}")
    return "\n".join([*lines, f"  node:       {str(least.got)[:600]}", f"  PostgreSQL: {str(least.want)[:600]}"])


def spilling(seed: int, number: int) -> tuple[Piece, bool]:
    """Like `generated`, but every other query holds more rows than fit in the least memory."""
    if number % 2:
        return generated(seed, number)
    table, is_ordered, form = SPILLING[number // 2 % len(SPILLING)]
    columns = columns_of(table)
    return Generator(seed, number).template(form, "", Scope(columns, (columns[0][0],)), 1), is_ordered


class Comparison:
    """Asks many queries, some at once, and counts what came of them."""

    def __init__(self, connect: Callable[[], Sides], seed: int, seconds_to_shrink: float, low_memory: bool = False):
        self.low_memory = low_memory
        self.connect, self.seed, self.seconds = connect, seed, seconds_to_shrink
        self.counts: collections.Counter[str] = collections.Counter()
        self.faults: list[Fault] = []
        self.local = threading.local()
        self.opened: list[Sides] = []

    def sides(self) -> Sides:
        """Of this thread."""
        if not hasattr(self.local, "sides"):
            self.local.sides = self.connect()
            self.opened.append(self.local.sides)
        return self.local.sides

    def one(self, number: int) -> tuple[str, Fault | None]:
        if number % 10 == 9 and not self.low_memory:
            return self.by_parts(number)
        if number % 20 == 10 and not self.low_memory:
            return self.by_repetition(number)
        make = spilling if self.low_memory else one_column if number % 10 in (3, 6) else generated
        query, is_ordered = make(self.seed, number)
        verdict = self.sides().compare(str(query), is_ordered)
        if self.low_memory and verdict.kind == "refused" and "needs more memory" in str(verdict.got):
            return "out of memory", None
        if not verdict.is_fault:
            return verdict.kind, None
        small, least = self.sides().shrink(query, is_ordered, verdict, self.seconds)
        return verdict.kind, Fault(number, verdict.kind, reason(verdict), told(self.seed, number, query, verdict, small, least))

    def by_repetition(self, number: int) -> tuple[str, Fault | None]:
        sql, verdict = compare_repeated(self.sides(), repeated(self.seed, number))
        lines = [f"{verdict.kind} --seed {self.seed} --only {number}", f"{sql}, repeated",
                 f"node:       {str(verdict.got)[:600]}", f"PostgreSQL: {str(verdict.want)[:600]}"]
        return verdict.kind, Fault(number, verdict.kind, reason(verdict), "\n  ".join(lines)) if verdict.is_fault else None

    def by_parts(self, number: int) -> tuple[str, Fault | None]:
        query = partitioned(self.seed, number)
        verdict = compare_parts(self.sides(), query)
        lines = [f"{verdict.kind} --seed {self.seed} --only {number}", query.whole, f"split by {query.condition}", f"with {verdict.mode}",
                 f"parts: {str(verdict.got)[:600]}", f"whole: {str(verdict.want)[:600]}"]
        return verdict.kind, Fault(number, verdict.kind, reason(verdict), "\n  ".join(lines)) if verdict.is_fault else None

    def run(self, numbers: Iterable[int], say: Callable[[str], None] = lambda text: None) -> Comparison:
        # Concurrent queries would take each other's memory.
        with concurrent.futures.ThreadPoolExecutor(1 if self.low_memory else WORKERS) as pool:
            for kind, fault in pool.map(self.one, numbers):
                self.counts[kind] += 1
                if fault:
                    self.faults.append(fault)
                    say(fault.text + "\n")
        for sides in self.opened:
            sides.close()
        return self


def main():
    parser = argparse.ArgumentParser(prog="sql_compare", description=__doc__)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--count", type=int, default=2000)
    parser.add_argument("--only", type=int, nargs="*", help="numbers of single queries")
    parser.add_argument("--shrink", type=float, default=20, help="seconds to look for a smaller query")
    parser.add_argument("--low-memory", action="store_true", help="make queries spill; a memory error is counted, but is not a fault")
    parser.add_argument("--replicated", action="store_true", help="use the PostgreSQL connector and listener, and compare result types")
    parser.add_argument("--column-cache", default="", help="size of the column cache, such as 0 or 64KiB")
    arguments = parser.parse_args()
    settings = [LEAST_MEMORY] if arguments.low_memory else []
    settings += [f"flight.column_cache_bytes={arguments.column_cache}"] if arguments.column_cache else []
    data = with_events(SPILLED_FILES if arguments.low_memory else 1)
    begun = time.monotonic()
    with tempfile.TemporaryDirectory(prefix="lakewright-sql-") as directory, (logical if arguments.replicated else postgres)() as server:
        node = Node(pathlib.Path(directory), settings)
        node.start()
        try:
            if arguments.replicated:
                sides = functools.partial(ListenerSides, replicate(data, node, server.port))
            else:
                with server() as connection:
                    data.load_postgres(connection)
                data.load_node(node)
                sides = functools.partial(Sides, node, server, data, both_ways=True)
            numbers = range(arguments.count) if arguments.only is None else arguments.only
            comparison = Comparison(sides, arguments.seed, arguments.shrink, arguments.low_memory)
            done = comparison.run(numbers, lambda text: print(text, flush=True))
            assert not arguments.low_memory or node.sql(LARGE_FILES)[0][0] > 1, "event was compacted into one file"
        finally:
            node.kill()
    counts = ", ".join(f"{count} {kind}" for kind, count in done.counts.most_common())
    print(f"{len(numbers)} queries of seed {arguments.seed} in {time.monotonic() - begun:.0f} s: {counts}")
    for (kind, why), count in collections.Counter((fault.kind, fault.why) for fault in done.faults).most_common():
        print(f"{count:5} {kind} {why}")
    sys.exit(any(fault.kind != "refused" for fault in done.faults) or done.counts["refused"] > len(numbers) / 100)


if __name__ == "__main__":
    main()
