"""dbt's own adapter suites pass with the unmodified dbt-postgres."""

import os
import subprocess
from pathlib import Path

import pytest
import yaml
from lake import ROOT, Node

from dbt_projects.project import Database

# dbt imports every module named dbt_* on its path, so the plugin has its own directory.
PLUGIN = Path(__file__).with_name("adapter")
SUITES = yaml.safe_load((PLUGIN / "adapter_suites.yaml").read_text())
GROUPS = {f"DBT_TEST_USER_{n}": f"dbt_test_user_{n}" for n in (1, 2, 3)}


@pytest.fixture(scope="module")
def installed() -> Path:
    (path,) = (ROOT / ".venv-dbt").resolve().glob("lib/*/site-packages/dbt/tests/adapter")
    return path


@pytest.fixture(scope="module")
def environment(node: Node) -> dict[str, str]:
    login = node.postgres(node.tenant("dbt", ("admin", "engineer")), dbname="dbt")
    Database(login).sql(*(f"CREATE GROUP {name}" for name in GROUPS.values()))
    return {
        **{name: value for name, value in os.environ.items() if not name.startswith("PYTEST_")},
        **GROUPS,
        "POSTGRES_TEST_PORT": str(login["port"]),
        "POSTGRES_TEST_USER": "user@dbt.example",
        "POSTGRES_TEST_PASS": login["password"],
        "DBT_SEND_ANONYMOUS_USAGE_STATS": "false",
        "PYTHONPATH": str(PLUGIN),
    }


def test_every_package_is_classified(installed: Path) -> None:
    packages = {path.parent.name for path in installed.glob("*/*.py")}
    assert packages == {*SUITES["packages"], *SUITES["inapplicable"]}


@pytest.mark.parametrize("package", SUITES["packages"])
def test_suite(package: str, installed: Path, environment: dict[str, str], tmp_path: Path) -> None:
    options = "-p adapter_suites -o python_files=*.py --import-mode=importlib -q --tb=short"
    paths = [f"--rootdir={tmp_path}", f"--basetemp={tmp_path / 'projects'}", installed / package]
    done = subprocess.run(
        [ROOT / ".venv-dbt/bin/python", "-m", "pytest", *options.split(), *paths],
        cwd=tmp_path,
        env=environment,
        capture_output=True,
        text=True,
    )
    assert done.returncode == 0, done.stdout + done.stderr
