#!/usr/bin/env python3
"""Measures the refresh of pipeline_mart, metric queries and a full build of revenue_mart.

Results are checked before times are printed. DuckDB computes the pipeline counts and the metrics
from tables in memory and stores nothing. For revenue it computes only the last step, the monthly
totals of contract_mart; a Python model checks the bridge of some customers from their records.
"""

import argparse
import json
import math
import shutil
import statistics
import sys
import tempfile
import time
from collections.abc import Callable
from datetime import UTC, date, datetime
from pathlib import Path
from typing import Any

import duckdb
from lakewright import BINARY, ROOT, lake
from measure import hold_to, memory_mib, reset_peak, say, spread, table

sys.path.insert(0, str(ROOT / "tests" / "python" / "revenue"))
import agreement_histories  # noqa: E402
import mrr_model  # noqa: E402

Target = tuple[str, str, str, bool]
PARTS = ("refresh", "metrics", "revenue")
PIPELINE = ("stage_visits", "pipeline_mart")
REVENUE = (
    "customer_identifiers",
    "customer_links",
    "contract_versions",
    "contract_details",
    "contract_spans",
    "contract_renewals",
    "booking_ledger",
    "contract_mart",
    "product_revenue_mart",
    "revenue_mart",
)
STAGES = ["Prospect", "Qualified", "Technical Validation", "Committed", "Launched", "Closed Lost"]

PEER = f"""
CREATE TABLE sent (id BIGINT, round INT);
CREATE VIEW generated AS SELECT *, (id + round) % 6 AS step, {STAGES}[step + 1] AS stage,
  replace(lower(stage), ' ', '_') AS lifecycle_stage, 'S-' || id % 17 AS partner_solution_id,
  DATE '2026-01-01' + (id % 701)::INT AS close_date, step >= 4 AS is_closed, 'AWS' AS catalog,
  CASE step WHEN 4 THEN 'won' WHEN 5 THEN 'lost' END AS outcome,
  (hash(id, round) % 90000 + 1)::DECIMAL(18, 2) AS expected_revenue_usd FROM sent"""
RECORDS = """SELECT 'O' || id AS Id, catalog AS "Catalog", '2026-01-01T00:00:00Z' AS CreatedDate,
  strftime(DATE '2026-01-01' + round, '%Y-%m-%dT00:00:00Z') AS LastModifiedDate,
  {Stage: stage, TargetCloseDate: close_date} AS LifeCycle,
  {Account: {CompanyName: 'Company ' || id % 5000}} AS Customer,
  {Solutions: [partner_solution_id]} AS RelatedEntityIdentifiers,
  {ExpectedCustomerSpend: [
    {Amount: expected_revenue_usd::TEXT, CurrencyCode: 'USD', TargetCompany: 'Self'}]} AS Project
  FROM versions"""
PEER_PIPELINE = """SELECT lifecycle_stage, partner_solution_id,
  date_trunc('quarter', close_date)::DATE,
  count(*) FILTER (next IS NULL), count(DISTINCT id), count(next),
  count(DISTINCT id) FILTER (next > step AND next < 5),
  coalesce(sum(expected_revenue_usd) FILTER (next IS NULL AND NOT is_closed), 0)
  FROM (SELECT *, lead(step) OVER (PARTITION BY id ORDER BY round) AS next FROM versions)
  GROUP BY ALL ORDER BY ALL"""
OWN_PIPELINE = """SELECT lifecycle_stage, partner_solution_id, close_quarter::DATE,
  opportunities, entered, left_stage, moved_on, pipeline_value_usd
  FROM pipeline_mart WHERE as_of_date = current_date ORDER BY 1, 2, 3"""
# The select list with MEASURE, and written by hand.
METRICS = {
    "win_rate": (
        "quarter, MEASURE(win_rate)",
        """date_trunc('quarter', close_date)::DATE,
        (count(*) FILTER (WHERE outcome = 'won'))::DOUBLE
          / nullif(count(*) FILTER (WHERE is_closed), 0)""",
    ),
    "total_pipeline_value": (
        "partner_solution_id, MEASURE(total_pipeline_value)",
        "partner_solution_id, sum(expected_revenue_usd) FILTER (WHERE NOT is_closed)",
    ),
}


def timed(work: Callable[..., Any], *args: Any) -> tuple[float, Any]:
    begun = time.perf_counter()
    result = work(*args)
    return time.perf_counter() - begun, result


def check(got: list[tuple], expected: list[tuple]) -> None:
    assert len(got) == len(expected) > 0, (len(got), len(expected))
    for row, other in zip(got, expected, strict=True):
        for a, b in zip(row, other, strict=True):
            assert math.isclose(a, b) if isinstance(b, float) else a == b, (row, other)


class Tenant:
    """A tenant of aws-partner that reads one stream, and a DuckDB database beside it."""

    def __init__(self, node: lake.Node, slug: str, stream: str) -> None:
        self.node, self.slug, self.source = node, slug, node.source / slug
        self.source.mkdir()
        # At this size, the Platinum graph exceeds the default memory budget.
        gold_only = shutil.ignore_patterns("platinum*")
        pack = shutil.copytree(ROOT / "packs" / "aws-partner", node.dir / slug, ignore=gold_only)
        node.setup(slug, pack=pack, url=str(self.source), stream=stream)
        self.cursor, self.duckdb = node.connect().cursor(), duckdb.connect()

    def sql(self, query: str) -> list[tuple]:
        self.cursor.execute(query)
        return self.cursor.fetchall()

    def peer(self, query: str) -> list[tuple]:
        return self.duckdb.execute(query).fetchall()

    def ingest(self) -> None:
        run = self.node.settled(self.node.run(self.slug), self.slug, 900)
        assert (run["status"], run["rejected"]) == ("succeeded", 0), json.dumps(run)

    def settle(self, marts: tuple[str, ...] = ()) -> None:
        """Waits for these marts, or for all."""

        def is_fresh() -> bool:
            listed = [m for m in self.node.json("mart", "list") if m["name"] in marts or not marts]
            assert not any(m["error"] for m in listed), listed
            return not any(m["stale"] for m in listed)

        lake.wait_until("the marts are built", is_fresh, 600)

    def build_seconds(self, marts: tuple[str, ...]) -> list[float]:
        took = dict(self.sql("SELECT mart, took_ms FROM system.mart_builds ORDER BY as_of_date"))
        return [took[mart] / 1000 for mart in marts]

    def send_opportunities(self, ids: range, number: int) -> None:
        self.peer(f"INSERT INTO sent SELECT *, {number} FROM {ids}")
        self.peer("CREATE OR REPLACE TABLE versions AS FROM generated")
        self.peer(f"COPY ({RECORDS} WHERE round = {number}) TO '{self.source}/{number}.ndjson'")
        self.ingest()


def refresh(tenant: Tenant, args: argparse.Namespace) -> list[Target]:
    delays, builds, peers, step = [], [], [], args.rows // args.changed
    for number in range(1, args.rounds + 1):
        # Evenly spread changes touch every page of every file, which is the worst case.
        tenant.send_opportunities(range(number, args.rows, step), number)
        tenant.settle(PIPELINE)
        latest = "FROM system.mart_builds WHERE as_of_date = current_date AND mart ="
        [how] = tenant.sql(f"SELECT refresh, full_reason {latest} 'stage_visits'")
        assert how[0] == "incremental", how
        [(built,)] = tenant.sql(f"SELECT built_at {latest} 'pipeline_mart'")
        # This time precedes the Silver commit, so the delay is an upper bound.
        [(merged,)] = tenant.sql(
            "SELECT max(_changed_at) FROM partner_central_opportunity__changes"
        )
        delays.append((built - merged).total_seconds())
        builds.append(tenant.build_seconds(PIPELINE))
        seconds, expected = timed(tenant.peer, PEER_PIPELINE)
        check(tenant.sql(OWN_PIPELINE), expected)
        peers.append(seconds)
    everything = "SELECT * FROM pipeline_mart ORDER BY 1, 2, 3, 4"
    refreshed = tenant.sql(everything)
    tenant.node.cli("mart", "rebuild", "stage_visits", timeout=600)
    tenant.settle(PIPELINE)
    check(refreshed, tenant.sql(everything))
    full, totals = tenant.build_seconds(PIPELINE), [sum(build) for build in builds]
    say(f"\n{args.changed:,} changed opportunities of {args.rows:,}, in seconds")
    rows = [
        ["incremental", *map(spread, zip(*builds, strict=True)), spread(totals)],
        ["full", *(f"{seconds:.2f}" for seconds in [*full, sum(full)])],
        ["DuckDB, full", "", "", spread(peers)],
        ["Silver commit to mart", "", "", spread(delays)],
    ]
    table(["build", *PIPELINE, "total"], rows)
    delay, gain = statistics.median(delays), sum(full) / statistics.median(totals)
    return [
        ("Silver commit to mart", f"{delay:.2f} s", "5 s", delay <= 5),
        ("full build / refresh", f"{gain:.1f}", "at least 10", gain >= 10),
    ]


def metrics(tenant: Tenant, args: argparse.Namespace) -> list[Target]:
    tenant.peer("""CREATE TABLE partner_central_opportunity AS
        FROM versions QUALIFY round = max(round) OVER (PARTITION BY id)""")
    rows, targets = [], []
    for name, (measured, by_hand) in METRICS.items():
        plain = f"""SELECT {by_hand} FROM partner_central_opportunity
            WHERE catalog IS DISTINCT FROM 'Sandbox' GROUP BY 1 ORDER BY 1"""
        metric = f"SELECT {measured} FROM metrics.opportunities GROUP BY 1 ORDER BY 1"
        runs = [(tenant.sql, metric), (tenant.sql, plain), (tenant.peer, plain)]
        for query in (metric, plain):
            check(tenant.sql(query), tenant.peer(plain))
        # The comment prevents the reuse of a cached plan.
        rounds = [
            [timed(run, f"{sql} -- {n}")[0] * 1000 for run, sql in runs]
            for n in range(args.queries)
        ]
        times = list(zip(*rounds, strict=True))
        rows.append([name, *map(spread, times)])
        ratio = statistics.median(times[0]) / statistics.median(times[1])
        targets.append((f"{name} / hand-written SQL", f"{ratio:.2f}", "1.2", ratio <= 1.2))
    say(f"\nMetrics over {args.rows:,} opportunities, in milliseconds")
    table(["metric", "MEASURE", "hand-written", "DuckDB"], rows)
    return targets


def revenue(tenant: Tenant, args: argparse.Namespace) -> list[Target]:
    today, pid = datetime.now(UTC).date(), tenant.node.process.pid
    history = agreement_histories.generate(args.agreements, today)
    with (tenant.source / "agreements.ndjson").open("w") as file:
        file.writelines(agreement_histories.line(agreement_histories.record(v)) for v in history)
    tenant.ingest()
    tenant.node.cli("mart", "rebuild", "revenue_mart", timeout=600)
    reset_peak(pid)
    begun = time.perf_counter()
    for mart in REVENUE:
        tenant.node.cli("mart", "rebuild", mart, timeout=600)
    total, peak = time.perf_counter() - begun, memory_mib(pid, "VmHWM")

    last = f"{300:012}"
    sample = [v for v in history if v.customer <= last]
    model = mrr_model.bridge(sample, {"USD": {date(2000, 1, 1): "1"}}, today)
    columns = [f"{name}_usd" for name in ("mrr", "new", "expansion", "contraction", "churn")]
    expected = [(*key, *(row.get(c, 0) for c in columns)) for key, row in sorted(model.items())]
    got = tenant.sql(f"""SELECT customer_id, month, {", ".join(f"{c} * 100" for c in columns)}
        FROM revenue_mart WHERE customer_id <= '{last}' ORDER BY 1, 2""")
    check([row for row in got if any(row[2:])], [row for row in expected if any(row[2:])])
    tenant.cursor.execute("SELECT month, mrr_usd FROM contract_mart")
    tenant.duckdb.register("contract_mart", tenant.cursor.fetch_arrow_table())
    monthly = "SELECT month, sum(mrr_usd) FROM {} WHERE mrr_usd > 0 GROUP BY 1 ORDER BY 1"
    check(tenant.sql(monthly.format("revenue_mart")), tenant.peer(monthly.format("contract_mart")))

    say(f"\nFull build over {args.agreements:,} agreements, in seconds (peak {peak:.0f} MiB)")
    table([*REVENUE, "elapsed"], [[f"{s:.2f}" for s in [*tenant.build_seconds(REVENUE), total]]])
    return [("full revenue_mart, default memory budget", f"{total:.1f} s", "30 s", total <= 30)]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("part", nargs="?", choices=PARTS, help="run only this part")
    parser.add_argument("--rows", type=int, default=1_000_000, help="opportunities")
    parser.add_argument("--changed", type=int, default=1_000, help="changed rows per refresh")
    parser.add_argument("--rounds", type=int, default=5, choices=range(1, 6), help="refreshes")
    parser.add_argument("--queries", type=int, default=25, help="runs of each metric query")
    parser.add_argument("--agreements", type=int, default=100_000)
    parser.add_argument("--binary", type=Path, default=BINARY)
    args = parser.parse_args()
    parts, targets = [args.part] if args.part else PARTS, []
    with tempfile.TemporaryDirectory(prefix="bench-gold-") as directory:
        node = lake.Node(directory, binary=args.binary)
        node.start()
        try:
            if args.part != "revenue":
                tenant = Tenant(node, "pipeline", "opportunity")
                tenant.peer(PEER)
                tenant.send_opportunities(range(args.rows), 0)
                tenant.settle()
                targets += metrics(tenant, args) if "metrics" in parts else []
                targets += refresh(tenant, args) if "refresh" in parts else []
                tenant.cursor.close()
            if "revenue" in parts:
                tenant = Tenant(node, "revenue", "marketplace_agreement")
                targets += revenue(tenant, args)
                tenant.cursor.close()
        finally:
            node.kill()
    hold_to(targets)


if __name__ == "__main__":
    main()
