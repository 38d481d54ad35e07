"""The seeded input of features.py, and a node and peers that hold it."""

import random
import shlex
from contextlib import ExitStack
from datetime import UTC, datetime
from functools import partial
from pathlib import Path
from typing import Any

import duckdb
import openpyxl
import psycopg
from interfaces import Operator, Sql, User, copy_from, fetch, open_ducklake
from lakewright import lake

COLUMNS = """id bigint PRIMARY KEY, email text, region text, account bigint, amount bigint,
    sold_on date, note text"""
# The keys are shuffled, because ascending ones are the fastest case.
INPUT = """CREATE TABLE input AS
    SELECT id, 'person' || id || '@sales.example' AS email, 'area' || h % 8 AS region,
        (h // 8 % 1000)::bigint AS account, (h // 9973 % 100000)::bigint AS amount,
        date '2024-01-01' + (h // 101 % 730)::int AS sold_on,
        ['Late', 'Damaged', 'Renewed', 'Disputed', 'Returned'][1 + (h % 5)::int] || ' parcel ref'
            || id || 'x under tag' || h % 1000003 || 'x' || repeat(' again', (h % 7)::int) AS note
    FROM (SELECT id, hash(id * 1000003 + {seed}) AS h FROM range({rows}) t(id)) ORDER BY hash(h)"""
METRICS = """
models: [{name: sales, table: sales, time: sold_on, dimensions: [region, account]}]
metrics: [{name: revenue, expression: SUM(amount)}]
"""
REPORT = """
title: Overview
blocks:
  - {title: Revenue, show: figure, metrics: [revenue]}
  - {title: Months, show: bars, metrics: [revenue], by: [month]}
  - {title: Regions, show: list, metrics: [revenue], by: [region]}
"""
VIEWER = "viewer@bench.example"
ACCESS = f"""GRANT USAGE ON SCHEMA silver TO "{VIEWER}"; GRANT SELECT ON sales TO "{VIEWER}";
    ALTER TABLE sales ALTER COLUMN email SET MASK; ALTER TABLE sales ENABLE ROW LEVEL SECURITY;
    CREATE POLICY visible ON sales TO "{VIEWER}" USING (true)"""
# A workbook has this fraction of the rows, because Python writes one slowly.
WORKBOOK_DIVISOR = 10
BATCH_ROWS = 65_536


class Lab:
    """Has the Silver tables `sales`, which features only read, and `orders`, which they change.

    `stock` and `ledger` are SQL tables. The oracle, DuckDB in memory, has the generated rows in
    `input`. Its `sales` differs from them by one later change, for time travel to take back.
    """

    def __init__(
        self,
        node: lake.Node,
        postgres: psycopg.Connection[Any],
        rows: int,
        seed: int,
        cleanup: ExitStack,
    ) -> None:
        self.node = node
        self.postgres = postgres
        self.folder = node.dir / "files"
        self.folder.mkdir()
        self.oracle = cleanup.enter_context(duckdb.connect())
        self.ducklake = cleanup.enter_context(open_ducklake(self.folder))
        self.keys = iter(random.Random(seed).sample(range(1, rows), min(rows - 1, 10_000)))
        self.values: dict[str, object] = {
            "dir": self.folder,
            "rows": rows,
            "seed": seed,
            "workbook_rows": rows // WORKBOOK_DIVISOR,
            "n": 0,
        }
        self.calls = 0
        node.token = node.tenant("bench", ("admin", "operator", "engineer", "analyst"))
        node.cli("user", "create", "--email", VIEWER, "--role", "viewer")
        self.user = User(node, node.token, cleanup)
        self.viewer = User(node, node.json("token", "create", "--user", VIEWER)["secret"], cleanup)
        self.operator = Operator(node, (node.data / "admin.token").read_text().strip(), cleanup)
        self.peers: dict[str, Sql] = {
            "PostgreSQL": partial(fetch, postgres),
            "DuckLake": partial(fetch, self.ducklake),
        }
        self.next_call()
        self.write_files()
        self.create_tables()

    def next_call(self) -> None:
        """Sets the call's number `n`, an unused key `k`, and `ten` rows scattered around it."""
        self.calls += 1
        key = next(self.keys)
        stride = int(self.fill("{rows}")) // 10
        self.values |= {"n": self.calls, "k": key, "ten": f"id % {stride} = {key % stride}"}

    def fill(self, template: Any) -> Any:
        if isinstance(template, dict):
            return {name: self.fill(value) for name, value in template.items()}
        if isinstance(template, list):
            return [self.fill(value) for value in template]
        return template.format(**self.values) if isinstance(template, str) else template

    def path(self, name: str) -> Path:
        return self.folder / str(self.fill(name))

    def cli(self, command: str, user: Operator | None = None) -> Any:
        return (user or self.user).cli(*self.fill(shlex.split(command)))

    def write(self, name: str, query: str) -> None:
        self.oracle.execute(f"COPY ({self.fill(query)}) TO '{self.path(name)}'")

    def write_files(self) -> None:
        self.oracle.execute(self.fill(INPUT))
        for suffix in ("csv", "parquet", "jsonl"):
            self.write(f"input.{suffix}", "FROM input")
        # By default, the ADBC driver refuses to send a batch of over 16 MiB.
        self.arrow = self.oracle.execute("FROM input").to_arrow_table(BATCH_ROWS)
        workbook = openpyxl.Workbook(write_only=True)
        sheet = workbook.create_sheet()
        sheet.append(self.arrow.column_names)
        for row in fetch(self.oracle, self.fill("FROM input WHERE id < {workbook_rows}")):
            sheet.append(row)
        workbook.save(self.path("input.xlsx"))
        other_people = "replace(email, '@sales', '@orders') AS email"
        self.oracle.execute(f"CREATE VIEW orders AS SELECT * REPLACE ({other_people}) FROM input")
        self.write("orders.csv", "FROM orders")

    def create_tables(self) -> None:
        self.cli("load {dir}/orders.csv --key id")
        self.cli("load {dir}/input.csv --name sales --key id --search note")
        self.path("pack/reports").mkdir(parents=True)
        self.path("pack/metrics.yaml").write_text(METRICS)
        self.path("pack/reports/overview.yaml").write_text(REPORT)
        self.cli("pack load {dir}/pack --pin")
        self.user.cli("sql", ACCESS)

        self.oracle.execute("CREATE TABLE sales AS FROM input")
        self.postgres.execute(f"CREATE TABLE sales ({COLUMNS})")
        copy_from(self.postgres, "sales", self.path("input.csv"))
        self.ducklake.execute(self.fill("CREATE TABLE sales AS FROM '{dir}/input.parquet'"))
        [[snapshot]] = fetch(self.ducklake, "SELECT max(snapshot_id) FROM peer.snapshots()")
        self.values |= {"snapshot": snapshot, "then": datetime.now(UTC).isoformat()}
        for db in (self.oracle, self.postgres, self.ducklake):
            db.execute(self.fill("UPDATE sales SET amount = amount + 1 WHERE {ten}"))
        self.write("later.csv", "FROM sales WHERE {ten}")
        self.cli("load {dir}/later.csv --name sales")

        sums = "SELECT account, sum(amount) AS total FROM sales GROUP BY 1"
        for db in (self.user.pgwire, self.postgres, self.ducklake):
            # DuckLake has neither keys nor materialized views.
            is_ducklake = db is self.ducklake
            key = "" if is_ducklake else "PRIMARY KEY"
            for table in ("stock", "ledger"):
                db.execute(f"CREATE TABLE {table} (id bigint {key}, account bigint, amount bigint)")
                db.execute(f"INSERT INTO {table} SELECT id, account, amount FROM sales")
            db.execute(f"CREATE VIEW sums AS {sums}")
            if not is_ducklake:
                db.execute(f"CREATE MATERIALIZED VIEW stored_sums AS {sums}")
                counts = "SELECT account, count(*) AS entries FROM ledger GROUP BY 1"
                db.execute(f"CREATE MATERIALIZED VIEW ledger_counts AS {counts}")
        self.postgres.execute("VACUUM ANALYZE")
