#!/usr/bin/env python3
"""Compares COPY FROM STDIN and ADBC ingestion with PostgreSQL's COPY, and checks their memory."""

import argparse
import select
import statistics
import tempfile
import time
from collections.abc import Callable
from functools import partial
from pathlib import Path

import psycopg
import pyarrow as pa
from adbc_driver_flightsql.dbapi import Connection
from lakewright import BINARY, lake
from measure import Target, at_most, check, hold_to, memory_mib, reset_peak, spread, table
from sql_compare.postgres import postgres

COLUMNS = "id bigint, name text, amount numeric(12, 2), share float8, ok boolean, at timestamptz"
ROWS = """SELECT n::bigint, md5(n::text), (n % 99991 / 100.0)::numeric(12, 2), n / 7::float8,
    n % 2 = 0, timestamptz '2026-01-01' + n * interval '1 s' FROM generate_series(1, {}) n"""
SUMMARY = "SELECT count(*), max(name), sum(amount), max(share), max(at) FROM copied WHERE ok"
# The amounts of data whose peak memory is compared, as multiples of --rows.
REPEATS = (2, 8)


def load(connection: psycopg.Connection, kind: str, data: bytes, repeats: int = 1) -> float:
    connection.execute(f"DROP TABLE IF EXISTS copied; CREATE TABLE copied ({COLUMNS})")
    begun = time.monotonic()
    with connection.cursor().copy(f"COPY copied FROM STDIN (FORMAT {kind})") as copy:
        for _ in range(repeats):
            for at in range(0, len(data), 1 << 16):
                copy.write(data[at : at + (1 << 16)])
                # libpq would otherwise buffer all data, and move the rest after each send.
                while connection.pgconn.flush():
                    select.select([], [connection], [])
    return time.monotonic() - begun


def ingest(connection: Connection, rows: pa.Table, repeats: int = 1) -> float:
    with connection.cursor() as cursor:
        cursor.execute("DROP TABLE IF EXISTS copied")
        batches = pa.RecordBatchReader.from_batches(rows.schema, rows.to_batches() * repeats)
        begun = time.monotonic()
        cursor.adbc_ingest("copied", batches)
    return time.monotonic() - begun


def memory_target(name: str, node: lake.Node, write: Callable[[int], float]) -> Target:
    peaks = []
    for repeats in REPEATS:
        # A new process has no cached columns, whose release would hide growth.
        node.stop()
        node.start()
        reset_peak(node.process.pid)
        write(repeats)
        peaks.append(memory_mib(node.process.pid, "VmHWM"))
    name = f"{name}: peak memory for four times the rows, relative to {peaks[0]:.0f} MiB"
    return at_most(name, peaks[1] / peaks[0], 1.15)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rows", type=int, default=1_000_000)
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--binary", type=Path, default=BINARY)
    args = parser.parse_args()
    lines, targets = [], []
    with (
        tempfile.TemporaryDirectory(prefix="bench-copy-") as directory,
        lake.Node(directory, binary=args.binary) as node,
        postgres(fsync="on") as connect,
        connect() as reference,
    ):
        node.token = node.tenant("acme")

        def by_copy(kind: str, data: bytes, repeats: int = 1) -> float:
            with psycopg.connect(**node.postgres(), autocommit=True) as lakewright:
                return load(lakewright, kind, data, repeats)

        def by_adbc(rows: pa.Table, repeats: int = 1) -> float:
            with node.connect() as lakewright:
                return ingest(lakewright, rows, repeats)

        def compare(name: str, write: Callable[[], float], other: list[float]) -> None:
            lakewright_times = [write() for _ in range(args.rounds)]
            check(name, node.sql(SUMMARY), reference.execute(SUMMARY).fetchall())
            lines.append([name, spread(lakewright_times), spread(other)])
            ratio = statistics.median(lakewright_times) / statistics.median(other)
            targets.append(at_most(f"{name}: time relative to PostgreSQL", ratio, 1))

        times = {}
        # The last format is repeated below, which the trailer of the binary one would prevent.
        for kind in ("binary", "text", "csv"):
            export = f"COPY ({ROWS.format(args.rows)}) TO STDOUT (FORMAT {kind})"
            with reference.cursor().copy(export) as copy:
                data = b"".join(map(bytes, copy))
            times[kind] = [load(reference, kind, data) for _ in range(args.rounds)]
            compare(kind, partial(by_copy, kind, data), times[kind])
        with node.connect() as lakewright, lakewright.cursor() as cursor:
            cursor.execute("SELECT * FROM copied")
            rows = cursor.fetch_arrow_table()
        compare("ADBC, against binary", partial(by_adbc, rows), times["binary"])
        targets.append(memory_target("COPY", node, partial(by_copy, kind, data)))
        targets.append(memory_target("ADBC", node, partial(by_adbc, rows)))
    table(["Format", "Lakewright (s)", "PostgreSQL (s)"], lines)
    hold_to(targets)


if __name__ == "__main__":
    main()
