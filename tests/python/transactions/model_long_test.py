"""The model test for tables whose deliveries replace a slice, and for child tables."""

from pathlib import Path

import pytest

from .model_test import FIRST, LAST, run_model


@pytest.mark.parametrize("seed", range(FIRST, FIRST + max(2, (LAST - FIRST) // 4)))
def test_a_report_equals_its_model(
    seed: int, tmp_path: Path, request: pytest.FixtureRequest
) -> None:
    run_model("report-folder" if seed % 2 else "report", seed, tmp_path, request)


@pytest.mark.parametrize("seed", range(FIRST, FIRST + max(2, (LAST - FIRST) // 4)))
def test_child_tables_equal_their_model(
    seed: int, tmp_path: Path, request: pytest.FixtureRequest
) -> None:
    run_model("keyless-nested" if seed % 2 else "keyed-nested", seed, tmp_path, request)


@pytest.mark.parametrize("seed", range(FIRST, FIRST + max(1, (LAST - FIRST) // 8)))
def test_full_exports_equal_their_model(
    seed: int, tmp_path: Path, request: pytest.FixtureRequest
) -> None:
    run_model("restated", seed, tmp_path, request)
