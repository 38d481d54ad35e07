"""A pytest plugin for dbt's environment that selects the suites of `dbt-tests-adapter`."""

from collections.abc import Iterator
from pathlib import Path

import psycopg2
import pytest
import yaml
from dbt_common.behavior_flags import BehaviorFlagRendered

pytest_plugins = ["dbt.tests.fixtures.project"]
SUITES = yaml.safe_load(Path(__file__).with_suffix(".yaml").read_text())
# dbt inspects the whole stack for this label of its log, which takes half of a suite's time.
BehaviorFlagRendered._default_source = staticmethod(lambda: "dbt")


@pytest.fixture(scope="class", autouse=True)
def profile_settings(request: pytest.FixtureRequest) -> Iterator[None]:
    with pytest.MonkeyPatch.context() as patch:
        if request.path.parent.name == "hooks":
            # These tests expect the profile to name the user root, which is not an email address.
            connect = psycopg2.connect
            patch.setenv("POSTGRES_TEST_USER", "root")
            patch.setattr(psycopg2, "connect", lambda **login: connect(**login | {"user": "token"}))
        yield


@pytest.fixture(autouse=True)
def snapshot_order(request: pytest.FixtureRequest, monkeypatch: pytest.MonkeyPatch) -> None:
    """One test indexes a result without ORDER BY, and expects the order of PostgreSQL's heap."""
    if request.node.name == "test_valid_to_current":
        run = request.module.run_sql_with_adapter
        order = "ORDER BY id >= 10 AND test_valid_to = '2099-12-31', id"
        monkeypatch.setattr(
            request.module,
            "run_sql_with_adapter",
            lambda adapter, sql, fetch: run(adapter, f"{sql} {order}", fetch),
        )


def pytest_pycollect_makeitem(
    collector: pytest.Collector, name: str, obj: object
) -> pytest.Class | None:
    if name in SUITES["bases"]:
        return pytest.Class.from_parent(collector, name=name)
    return None


def pytest_collection_modifyitems(items: list[pytest.Item]) -> None:
    items[:] = [item for item in items if item.parent.name not in SUITES["omitted"]]
    for item in items:
        names = (item.parent.name, f"{item.parent.name}.{item.name}")
        for reason in filter(None, map(SUITES["failing"].get, names)):
            item.add_marker(pytest.mark.xfail(reason=reason, strict=True))
