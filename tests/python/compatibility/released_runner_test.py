"""The verdicts of `make test-released`, on a small suite in place of a release's."""

import runpy
from pathlib import Path

import pytest
from lake import ROOT

RUNNER = runpy.run_path(str(ROOT / "tests/compat/released.py"))
SUITE = """
import os, pytest
def test_passes(): assert os.environ["LAKEWRIGHT__NODE__DEFAULT_COMPATIBILITY"] == "d1d3a82"
def test_fails(): assert False
def test_skips(): pytest.skip()
"""


@pytest.mark.parametrize("listed", ["fails", "", "fails passes", "fails skips", "fails absent"])
def test_the_list_must_name_exactly_the_failures(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, listed: str
) -> None:
    monkeypatch.setenv("PYTEST_DISABLE_PLUGIN_AUTOLOAD", "1")
    (tmp_path / "old_test.py").write_text(SUITE)
    expected = {f"old_test.py::test_{name}": "wording" for name in listed.split()}
    assert RUNNER["run"]("d1d3a82", tmp_path, tmp_path, expected, [[]]) == (listed == "fails")


def test_every_entry_needs_an_allowed_reason() -> None:
    RUNNER["expected_failures"](RUNNER["FAILURES"].read_text())
    with pytest.raises(SystemExit, match="give a reason and a kind"):
        RUNNER["expected_failures"]("[{kind: flaky, reason: It is slow., tests: {}}]")
