"""The TPC-H and TPC-DS queries return the same rows as in DuckDB."""

import pytest
from lake import Node
from tpc_suites import Suite


@pytest.mark.parametrize(("name", "scale", "queries"), [("tpch", 0.005, 22), ("tpcds", 0.01, 99)])
def test_every_query_matches_duckdb(node: Node, name: str, scale: float, queries: int) -> None:
    node.token = node.tenant("acme")
    suite = Suite(name, scale, node.source)
    suite.load(node)
    assert len(suite.queries) == queries
    failures = suite.failures(node)
    assert not failures, "\n".join(f"query {n}: {why}" for n, why in failures.items())
