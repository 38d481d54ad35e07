"""The verdicts of `make test-released`, on a small suite in place of a release's."""

import runpy
from pathlib import Path

import pytest
from lake import ROOT

RUNNER = runpy.run_path(str(ROOT / "tests/compat/released.py"))
SUITE = """
import os, pytest
def test_passes(): assert os.environ["LAKEWRIGHT__NODE__DEFAULT_COMPATIBILITY"] == "0.3"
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
    assert RUNNER["run"]("0.3", tmp_path, tmp_path, expected, [[]]) == (listed == "fails")


def test_a_release_with_the_setting_runs_without_it(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    variable = "LAKEWRIGHT__NODE__DEFAULT_COMPATIBILITY"
    monkeypatch.setenv("PYTEST_DISABLE_PLUGIN_AUTOLOAD", "1")
    monkeypatch.setenv(variable, "0.3")
    suite = f"import os\ndef test_unset(): assert {variable!r} not in os.environ"
    (tmp_path / "old_test.py").write_text(suite)
    assert RUNNER["run"]("1.0", tmp_path, tmp_path, {}, [[]])


def test_a_release_is_listed_by_name_or_commit_and_has_a_recording() -> None:
    listed = RUNNER["expected_failures"]("[{kind: wording, reason: R, tests: {t: [1.0, d1d3a82]}}]")
    assert [release for release, tests in listed.items() if tests] == ["1.0", "0.3"]
    assert all((ROOT / "tests/compat" / release / "offer.yaml").exists() for release in listed)


def test_every_entry_needs_an_allowed_reason() -> None:
    RUNNER["expected_failures"](RUNNER["FAILURES"].read_text())
    with pytest.raises(SystemExit, match="give a reason and a kind"):
        RUNNER["expected_failures"]("[{kind: flaky, reason: It is slow., tests: {}}]")
