"""Window functions with IGNORE NULLS, which PostgreSQL lacks, return DuckDB's results."""

import pytest
from lake import Node
from tpc_suites import offline_duckdb

# Gaps of many lengths, and a partition without values, in more than one batch.
ROWS = """SELECT n, n % 3 AS part, CASE WHEN n * n % 23 < 9 AND n % 3 > 0 THEN n END AS v
    FROM generate_series(1, 9000) AS series (n)"""
SHIFTS = ["v", "v, 0", "v, 2", "v, -2", "v, 3, -1", "v, part + 1, n"]
CALLS = {
    "shifts": [f"{name}({arguments}" for name in ("lag", "lead") for arguments in SHIFTS],
    "values": ["first_value(v", "last_value(v", "nth_value(v, 2"],
}
WINDOWS = [
    "ORDER BY n",
    "ORDER BY n DESC",
    "PARTITION BY part ORDER BY n ROWS BETWEEN 2 PRECEDING AND 3 FOLLOWING",
    "PARTITION BY part ORDER BY n ROWS BETWEEN UNBOUNDED PRECEDING AND UNBOUNDED FOLLOWING",
]


@pytest.mark.parametrize("calls", CALLS)
def test_nulls_are_skipped(own_tenant: Node, calls: str) -> None:
    def query(ending: str, window: str) -> str:
        items = (f"{call}{ending} OVER ({window}) AS c{at}" for at, call in enumerate(CALLS[calls]))
        return f"SELECT n, {', '.join(items)} FROM ({ROWS}) t ORDER BY n"

    duck = offline_duckdb()
    for window in WINDOWS:
        expected = duck.sql(query(" IGNORE NULLS)", window)).fetchall()
        assert own_tenant.sql(query(") IGNORE NULLS", window)) == expected, window
