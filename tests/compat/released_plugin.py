"""The pytest plugin that released.py adds to a release's tests, with expected.yaml beside it."""

import contextlib
from collections.abc import Generator, Iterable
from pathlib import Path

import pytest
import yaml

HERE = Path(__file__).parent
EXPECTED: dict[str, str] = yaml.safe_load((HERE / "expected.yaml").read_text())


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption("--check-listed", action="store_true", help="require every listed test")


def pytest_configure(config: pytest.Config) -> None:
    if not (HERE / "tiers.py").exists():
        return
    # These rules are a later release's, so some of their patterns match nothing.
    tiers = config.pluginmanager.get_plugin("tiers")
    strict = tiers.matching

    def matching(patterns: Iterable[str], tests: set[str]) -> set[str]:
        found: set[str] = set()
        for pattern in patterns:
            with contextlib.suppress(pytest.UsageError):
                found |= strict([pattern], tests)
        return found

    tiers.matching = matching
    config.addinivalue_line("markers", "serial: runs alone")


def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    missing = EXPECTED.keys() - {item.nodeid for item in items}
    if missing and config.getoption("check_listed"):
        raise pytest.UsageError(*(f"listed test {test} does not exist" for test in sorted(missing)))
    for item in items:
        if item.nodeid in EXPECTED:
            item.add_marker(pytest.mark.xfail(reason=EXPECTED[item.nodeid], strict=True))


@pytest.hookimpl(wrapper=True, tryfirst=True)
def pytest_runtest_makereport(
    item: pytest.Item,
) -> Generator[None, pytest.TestReport, pytest.TestReport]:
    report = yield
    if item.nodeid in EXPECTED and report.skipped and not hasattr(report, "wasxfail"):
        report.outcome, report.longrepr = "failed", "a listed test must fail, but it was skipped"
    return report
