"""Both demos run to their end with a built binary and without Rust."""

from pathlib import Path

import pytest
from distribution.make_targets_test import make_without_rust
from lake import BINARY


@pytest.mark.parametrize(
    ("demo", "result"),
    [("demo", "Harbor Freightways (churn)"), ("demo-cluster", "tasks on node 3")],
)
def test_a_demo_runs_a_built_binary(tmp_path: Path, demo: str, result: str) -> None:
    done = make_without_rust(tmp_path, demo, f"LAKEWRIGHT={BINARY}", "DEMO_ARGS=--exit")
    assert done.returncode == 0 and result in done.stdout, done.stderr
