"""What read a mart whose name meant all days in 1.1 keeps its results."""

from collections.abc import Iterator
from pathlib import Path

import compat_test  # noqa: F401
import pytest
from iceberg_tables.readers import shared_duckdb
from lake import Node

# isort: split
# The import of compat_test puts this package on the path.
from compat.mart_days import opened

# The node, and the token of a viewer.
Lake = tuple[Node, str]


@pytest.fixture(scope="module")
def lake(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Lake]:
    node, viewer = opened(tmp_path_factory.mktemp("days"))
    with node:
        yield node, viewer


def numbers(node: Node, query: str, token: str | None = None) -> list[int]:
    return sorted(n for (n,) in node.sql(query, token))


@pytest.mark.parametrize(
    ("name", "expected"),
    [("total", [6]), ("least", [1]), ("starred", [1]), ("through_view", [6]), ("by_day", [1, 6])],
)
def test_a_mart_is_built_from_the_same_days(lake: Lake, name: str, expected: list[int]) -> None:
    node, _ = lake
    node.cli("mart", "rebuild", name)
    assert numbers(node, f"SELECT n FROM {name}") == expected


def test_views_and_metrics_read_all_days(lake: Lake) -> None:
    node, _ = lake
    assert numbers(node, "SELECT n FROM amounts") == [1, 2, 4]
    assert numbers(node, "SELECT MEASURE(opening) FROM metrics.history") == [1]


def test_policies_hide_the_same_rows(lake: Lake) -> None:
    node, viewer = lake
    assert numbers(node, "SELECT n FROM sale", viewer) == [4]
    assert numbers(node, "SELECT n FROM daily__days", viewer) == [1, 2]


def test_reports_and_saved_queries_read_all_days(lake: Lake, tmp_path: Path) -> None:
    node, _ = lake
    node.cli("export", str(tmp_path / "tenant"))
    [report] = tmp_path.rglob("ever.yaml")
    assert "daily__days" in report.read_text()
    assert (tmp_path / "tenant" / "questions.yaml").read_text().count("daily__days") == 2


def test_the_name_means_the_latest_build(lake: Lake) -> None:
    node, _ = lake
    assert numbers(node, "SELECT n FROM daily") == [2, 4]
    assert node.sql("SELECT id FROM ones") == []
    for table, total in {"daily": 6, "daily__days": 7}.items():
        [state] = node.json("table", "publish", f"gold.{table}")
        published = shared_duckdb().sql(f"SELECT sum(n) FROM iceberg_scan('{state['path']}')")
        assert published.fetchall() == [(total,)]
