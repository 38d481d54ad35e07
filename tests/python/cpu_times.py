"""A pytest plugin that reports the CPU time of tests, which decides how long a tier takes.

A process counts when it ends, so a shared node is charged to the last test of its file. With
`--junitxml`, each test has its time in the property `cpu_seconds`.
"""

import os
from collections import Counter
from collections.abc import Generator

import pytest

PROPERTY = "cpu_seconds"
STARTED = pytest.StashKey[float]()
BY_FILE: Counter[str] = Counter()


def cpu_seconds() -> float:
    times = os.times()
    return times.user + times.system + times.children_user + times.children_system


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_protocol(item: pytest.Item) -> None:
    item.stash[STARTED] = cpu_seconds()


@pytest.hookimpl(wrapper=True)
def pytest_runtest_teardown(item: pytest.Item) -> Generator[None, None, None]:
    try:
        return (yield)
    finally:
        item.user_properties.append((PROPERTY, round(cpu_seconds() - item.stash[STARTED], 2)))


def pytest_runtest_logreport(report: pytest.TestReport) -> None:
    if report.when == "teardown":
        BY_FILE[report.fspath] += dict(report.user_properties).get(PROPERTY, 0)


def pytest_terminal_summary(
    terminalreporter: pytest.TerminalReporter, config: pytest.Config
) -> None:
    if count := config.getoption("durations"):
        terminalreporter.section(f"costliest files of {BY_FILE.total():.0f} CPU seconds")
        for file, seconds in BY_FILE.most_common(count):
            terminalreporter.write_line(f"{seconds:.0f}s {file}")
