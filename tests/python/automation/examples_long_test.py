"""Runs the examples of the manual's page on automation, with the real Dagster and actionlint."""

import os
import re
import shutil
import subprocess
from pathlib import Path

import pytest
import yaml
from lake import BINARY, ROOT, Node
from manual.page_examples import Terminal, blocks

PAGE = "guides/automation"
TOOLS = ROOT / ".venv-dagster" / "bin"


def sales(node: Node, slug: str) -> Terminal:
    """Returns the terminal of a tenant with the example pack and its mart."""
    node.token = node.tenant(slug, ("admin", "operator", "engineer", "analyst"))
    (directory := node.source / slug).mkdir()
    terminal = Terminal.connected(node, node.token, directory)
    terminal.actual["/acme"] = f"/{slug}"
    terminal.load_example_pack()
    terminal.write("sales/marts.yaml", blocks("guides/marts", "yaml")[0])
    terminal.write("sales/marts/stage_mart.sql", blocks("guides/marts", "sql")[0])
    terminal.run("lakewright pack load sales --pin")
    return terminal


def test_the_command(node: Node) -> None:
    sales(node, "command").check(PAGE)


def test_a_dagster_job_with_a_generated_client(node: Node) -> None:
    if not (TOOLS / "dagster").exists():
        pytest.fail("Dagster is missing; run tests/tools/setup.sh dagster")
    terminal = sales(node, "dagster")
    shutil.copytree(ROOT / "proto/v1", terminal.directory / "proto/v1")
    for name, code in zip(("lake_client.py", "pipeline.py"), blocks(PAGE, "py"), strict=True):
        terminal.write(name, code)
    terminal.write("home/dagster.yaml", "telemetry: {enabled: false}")
    terminal.env["DAGSTER_HOME"] = str(terminal.directory / "home")
    terminal.env["PATH"] = os.pathsep.join([str(TOOLS), str(BINARY.parent), os.environ["PATH"]])
    generate, execute = (re.sub(r"pip install.*\n", "", code) for code in blocks(PAGE, "sh")[1:])
    terminal.run(generate)

    header, report = (
        blocks("guides/packs", "csv")[0].splitlines()[0],
        terminal.directory / "stages.csv",
    )
    terminal.write("deals/won.csv", f"{header}\nD-4;Ng;5,00;Won;01.06.2026;2026-06-01 09:00:00;\n")
    terminal.run(execute)
    assert report.read_text() == "stage,deals\nopen,1\nwon,2\n"
    report.unlink()
    terminal.write("deals/invalid.csv", f"{header}\nD-5;Ng;5,00;Won;01.06.2026;today;\n")
    assert "rejected records: 1" in terminal.run(execute, stderr=True, status=1)
    assert not report.exists()


def test_the_workflow_plans_and_then_applies(node: Node) -> None:
    terminal = sales(node, "workflow")
    steps = yaml.safe_load(blocks(PAGE, "yaml")[0])["jobs"]["tenant"]["steps"]
    summary = terminal.directory / "summary.md"
    terminal.env["GITHUB_STEP_SUMMARY"] = str(summary)

    def trigger(event: str, status: int = 0) -> None:
        (step,) = (step for step in steps if step.get("if") == f"github.event_name == '{event}'")
        # GitHub sets this option for `shell: bash`.
        terminal.run(f"set -o pipefail; {step['run']}", status=status)

    terminal.run("lakewright export tenant")
    (mart,) = (terminal.directory / "tenant").rglob("stage_mart.sql")
    mart.write_text(
        f"SELECT * FROM ({mart.read_text().rstrip().rstrip(';')}) t WHERE stage = 'won'"
    )
    stages = "SELECT DISTINCT stage FROM stage_mart"
    trigger("pull_request")
    node.cli("sync", "crm-export")
    assert "stage_mart" in summary.read_text() and len(node.sql(stages)) > 1
    trigger("push")
    node.cli("sync", "crm-export")
    assert node.sql(stages) == [("won",)]
    mart.write_text("SELECT missing FROM deal")
    trigger("pull_request", status=1)


def test_the_workflow_is_valid(tmp_path: Path) -> None:
    (workflow := tmp_path / "tenant.yml").write_text(blocks(PAGE, "yaml")[0])
    subprocess.run(["/opt/lakewright-packaging/bin/actionlint", workflow], check=True)
