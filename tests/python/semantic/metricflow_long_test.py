"""Metrics equal MetricFlow's at every combination of their dimensions.

Two differences are allowed: MetricFlow omits groups without matching rows, and its rate is null
rather than 0 when the numerator has no rows.
"""

import json
import math
import subprocess
from collections.abc import Sequence
from datetime import date, timedelta
from pathlib import Path
from typing import Any

import pytest
from lake import ROOT, Node

from semantic import sample

Cells = dict[tuple[Any, ...], Any]

ENTITIES = """entities:
  - name: Balance
    table: balance
    streams: [balance]
    key: {path: $.id}
    fields:
      - {name: account, type: string, from: $.account}
      - {name: region, type: string, from: $.region}
      - {name: posted, type: date, from: $.posted}
      - {name: cents, type: int64, from: $.cents}
"""
METRICS = """
models:
  - {name: balances, table: balance, time: posted, step: month, dimensions: [account, region]}
metrics:
  - {name: deals, model: opportunities, expression: COUNT(*)}
  - {name: total, model: opportunities, expression: SUM(expected_revenue_usd)}
  - {name: mean, model: opportunities, expression: AVG(expected_revenue_usd)}
  - {name: smallest, model: opportunities, expression: MIN(expected_revenue_usd)}
  - {name: largest, model: opportunities, expression: MAX(expected_revenue_usd)}
  - {name: middle, model: opportunities, expression: MEDIAN(expected_revenue_usd)}
  - {name: solutions, model: opportunities, expression: COUNT(DISTINCT partner_solution_id)}
  - {name: running, expression: total, window: all}
  - {name: ytd, expression: total, window: year_to_date}
  - {name: trailing_90_days, expression: total, window: 90 days}
  - {name: year_ago, expression: total, ago: 1 year}
  - {name: weeks_ago, expression: total, ago: 2 weeks}
  - {name: closing, expression: SUM(cents), at: last}
  - {name: opening, expression: SUM(cents), at: first}
  - {name: closing_year_ago, expression: closing, ago: 1 year}
  - {name: growth, expression: closing / closing_year_ago - 1}
  - {name: trailing_cents, expression: SUM(cents), window: 3 months}
  - {name: trailing_accounts, expression: COUNT(DISTINCT account), window: 12 months}
"""
MONTHLY = ["month", "quarter", "year"]
DAILY = ["day", "week", *MONTHLY]
SOLUTION = ["partner_solution_id", "solution"]
AGGREGATES = "deals total mean smallest largest middle solutions"
# The metrics, their model, the dimensions and the grains. None means no time dimension.
CASES = [
    ("total_pipeline_value", "opportunities", ["tenant_id", "lifecycle_stage", *SOLUTION], [None]),
    ("win_rate", "opportunities", ["tenant_id", *SOLUTION], [None, *DAILY]),
    (AGGREGATES, "opportunities", ["lifecycle_stage", "outcome", *SOLUTION], [None, *DAILY]),
    ("running", "opportunities", ["outcome", "solution"], [None, *DAILY]),
    ("ytd", "opportunities", ["outcome", "solution"], DAILY),
    ("trailing_90_days", "opportunities", ["outcome", "solution"], DAILY),
    ("year_ago", "opportunities", ["outcome", "solution"], ["day", *MONTHLY]),
    ("weeks_ago", "opportunities", ["outcome", "solution"], ["day", "week"]),
    ("closing opening", "balances", ["account", "region"], [None, *MONTHLY]),
    ("growth", "balances", ["account", "region"], MONTHLY),
    ("trailing_cents trailing_accounts", "balances", ["account", "region"], MONTHLY),
]


@pytest.fixture(scope="module", autouse=True)
def own_pack(node: Node) -> None:
    done = sample.pin(node, node.dir / "finance", METRICS, ENTITIES)
    assert done.returncode == 0, done.stderr
    sample.ingest(node, "balance", sample.balances())


def compile_queries(model: str, metrics: list[str], groupings: list[list[str]]) -> list[str]:
    entities = dict.fromkeys(DAILY, "metric_time") | {"solution": "product"}
    names = [[f"{entities.get(name, model)}__{name}" for name in by] for by in groupings]
    done = subprocess.run(
        [ROOT / ".venv-metricflow/bin/python", Path(__file__).with_name("metricflow_sql.py")],
        input=json.dumps([[metrics, by] for by in names]),
        stdout=subprocess.PIPE,
        text=True,
        check=True,
    )
    statements = zip(names, json.loads(done.stdout), strict=True)
    return [f"SELECT {', '.join(by + metrics)} FROM ({sql})" for by, sql in statements]


def cells(rows: Sequence[tuple[Any, ...]], metrics: list[str]) -> Cells:
    by_key = {}
    for row in rows:
        group = [f"{v:%F}" if isinstance(v, date) else v for v in row[: -len(metrics)]]
        for metric, value in zip(metrics, row[-len(metrics) :], strict=True):
            by_key[metric, *group] = value
    assert len(by_key) == len(rows) * len(metrics), "a group appears twice"
    return by_key


def last_step(start: str, grain: str, step: str) -> str:
    first = date.fromisoformat(start)
    if grain == "week":
        return str(first + timedelta(6))
    years, month = divmod(first.month - 1 + {"month": 1, "quarter": 3, "year": 12}[grain], 12)
    last = date(first.year + years, month + 1, 1) - timedelta(1)
    return str(last if step == "day" else last.replace(day=1))


def without_stale(periods: Cells, steps: Cells, grain: str, step: str) -> Cells:
    """Removes the periods whose window is empty, according to MetricFlow's own finest grain.

    MetricFlow omits the empty last step of such a period, and so reports an earlier step's value.
    """
    return {
        (metric, start, *group): value
        for (metric, start, *group), value in periods.items()
        if steps.get((metric, last_step(start, grain, step), *group)) is not None
    }


def agree(metric: str, ours: Any, theirs: Any) -> bool:
    if theirs is None:
        return ours is None or (ours == 0 and metric in ("win_rate", "trailing_accounts"))
    if isinstance(theirs, float) and ours is not None:
        return math.isclose(ours, theirs, rel_tol=1e-9, abs_tol=1e-12)
    return ours == theirs


@pytest.mark.parametrize(
    ("names", "model", "dimensions", "grains"), CASES, ids=[c[0] for c in CASES]
)
def test_metrics_equal_metricflow(
    node: Node,
    tenant_id: str,
    names: str,
    model: str,
    dimensions: list[str],
    grains: list[str | None],
) -> None:
    db, metrics, differences = sample.database(tenant_id), names.split(), []
    groupings = [
        [*filter(None, [grain]), *by] for grain in grains for by in sample.subsets(dimensions)
    ]
    statements = dict(
        zip(map(tuple, groupings), compile_queries(model, metrics, groupings), strict=True)
    )
    for by, sql in statements.items():
        # MetricFlow's calendar must end with the last period that has rows.
        end = "2026-01-04" if "week" in by else "2025-12-31"
        days = f"generate_series(DATE '2024-01-01', DATE '{end}', INTERVAL 1 DAY)"
        db.execute(f"CREATE OR REPLACE TABLE spine AS SELECT unnest({days})::DATE AS ds")
        expected = cells(db.sql(sql).fetchall(), metrics)
        if names.startswith(("trailing", "ytd")) and by[0] != grains[0]:
            steps = cells(db.sql(statements[grains[0], *by[1:]]).fetchall(), metrics)
            expected = without_stale(expected, steps, by[0], grains[0])
        actual = cells(node.sql(sample.measure(model, metrics, by)), metrics)
        assert any(expected.values()), by
        pairs = [(key, actual.get(key), expected.get(key)) for key in actual | expected]
        if wrong := [(key, a, b) for key, a, b in pairs if not agree(key[0], a, b)]:
            differences.append(f"{by}: {len(wrong)} of {len(pairs)} cells, such as {wrong[0]}")
    assert not differences, "\n".join(differences)
