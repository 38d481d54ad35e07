"""Loading metrics.yaml, and the commands that list, show and query metrics."""

import hashlib
import re
from datetime import UTC, datetime
from pathlib import Path

import pytest
from lake import ROOT, Node

from semantic.sample import database, measure, pin, subsets

REQUIRED = (ROOT / "packs/aws-partner/metrics.yaml").read_bytes()
EXPECTED = {
    "total_pipeline_value": ("sum(amount) FILTER (outcome IS NULL)", "lifecycle_stage"),
    "win_rate": ("count(*) FILTER (outcome = 'won') / nullif(count(outcome), 0)", "quarter"),
}
ROWS = """(SELECT *, date_trunc('quarter', closes)::DATE AS quarter
    FROM opportunity LEFT JOIN product USING (partner_solution_id))"""


def error(node: Node, *args: str, token: str | None = None) -> str:
    done = node.cli(*args, token=token, check=False)
    assert done.returncode == 1 and not done.stdout, done
    return done.stderr


def test_the_required_file_is_shipped_unchanged() -> None:
    digest = "0b5ce6dd6c5cfcfe6b5100dc7d015a3e13c6259581314a1d20b0e35e0bc6d0af"
    assert hashlib.sha256(REQUIRED).hexdigest() == digest


@pytest.mark.parametrize("metric", EXPECTED)
def test_the_required_metrics_equal_duckdb(node: Node, tenant_id: str, metric: str) -> None:
    db, (formula, dimension) = database(tenant_id), EXPECTED[metric]
    for by in [*subsets(["tenant_id", "partner_solution_id", dimension]), ("solution",)]:
        expected = db.sql(f"SELECT {', '.join([*by, formula])} FROM {ROWS} GROUP BY ALL").fetchall()
        rows = node.sql(measure("opportunities", [metric], by))
        assert sorted(rows, key=str) == sorted(expected, key=str), by


def test_a_pack_replaces_metrics_until_it_stops_defining_them(node: Node, tmp_path: Path) -> None:
    def after_pinning(text: str) -> tuple[str, object]:
        done = pin(node, tmp_path / "mine", text)
        assert done.returncode == 0, done.stderr
        return node.json("metric", "show", "win_rate")["pack"], node.sql(query)[0][0]

    query = measure("opportunities", list(reversed(EXPECTED)), [])
    rate, text = node.sql(query)[0][0], REQUIRED.decode()
    assert after_pinning(text) == ("mine", rate)
    lost = "\ufeff" + text.replace("'won'", "'lost'").replace("\n", "\r\n")
    assert after_pinning(lost) == ("mine", pytest.approx(1 - rate))
    assert after_pinning("metrics: []") == ("aws-partner", rate)


@pytest.mark.parametrize(
    ("old", "new", "line", "cause"),
    [
        ("!= 'closed'", "= 'open'", 5, "'open' is neither a value"),
        ("revenue_usd", "revenu_usd", 5, "did you mean expected_revenue_usd"),
        ("expected_revenue_usd", "project_title", 5, "total_pipeline_value"),
        ("expected_revenue_usd", "nonesuch(expected_revenue_usd)", 5, "nonesuch"),
        ("outcome='won'", "contract_months", 10, "win_rate"),
        ("stage='closed'", "stage='closed' * 100", 10, "ambiguous"),
        ("quarter", "quartr", 11, "did you mean quarter"),
        ("# metrics.yaml", "models: [{name: m, table: nonesuch}]", 1, "nonesuch"),
        ("# metrics.yaml", "models: [{name: m, table: system.users}]", 1, "users"),
        ("# metrics.yaml", "models: [{name: m, table: subscription, time: id}]", 1, "date"),
    ],
)
def test_an_invalid_file_is_refused(
    node: Node, tmp_path: Path, old: str, new: str, line: int, cause: str
) -> None:
    done = pin(node, tmp_path / "mine", REQUIRED.decode().replace(old, new))
    assert done.returncode == 1
    assert re.search(rf"metrics\.yaml:{line}: .*{cause}", done.stderr), done.stderr
    assert node.json("metric", "show", "win_rate")["pack"] == "aws-partner"


def test_a_pack_cannot_remove_what_another_pack_uses(node: Node, tmp_path: Path) -> None:
    for name, expression in (("base", "MAX(contract_months)"), ("derived", "base * 2")):
        done = pin(node, tmp_path / name, f"metrics: [{{name: {name}, expression: {expression}}}]")
        assert done.returncode == 0, done.stderr
    assert "would break pack derived" in pin(node, tmp_path / "base", "metrics: []").stderr


def test_the_examples_in_the_guide_load(node: Node, tmp_path: Path) -> None:
    guide = (ROOT / "docs/guides/metric-definitions.md").read_text()
    examples = re.findall(r"```yaml\n(.*?)```", guide, re.S)
    assert len(examples) > 2
    for example in [*examples, "metrics: []"]:
        done = pin(node, tmp_path / "guide", example)
        assert done.returncode == 0, done.stderr


def test_list_and_show(node: Node) -> None:
    assert {"win_rate", "mrr"} <= {metric["name"] for metric in node.json("metric", "list")}
    listed = node.cli("metric", "list", "--model=opportunities", "-o", "csv", as_json=False).stdout
    assert "\nwin_rate,opportunities,Percentage of opportunities won\n" in listed
    assert "mrr" not in listed
    shown = node.json("metric", "show", "opportunities.win_rate")
    assert (shown["file"], shown["line"]) == ("metrics.yaml", 10)
    counts = "outcome = 'won' OR (review_status IS DISTINCT FROM 'Rejected')"
    closed = f"COUNT(*) WHERE (CASE WHEN {counts} THEN is_closed END)"
    assert shown["parts"] == ["COUNT(*) WHERE outcome = 'won'", closed]
    assert 0 < node.sql(shown["sql"])[0][0] < 1
    assert "did you mean win_rate" in error(node, "metric", "show", "win_rat")
    refusal = error(node, "metric", "list", "--model", "revenu")
    assert "did you mean future_revenue or revenue?" in refusal


def test_query(node: Node, tenant_id: str) -> None:
    conditions = ["solution = 'Backup' OR solution = 'Search'", "lifecycle_stage = 'prospect'"]
    expected = (
        database(tenant_id)
        .sql(f"""
        SELECT solution, sum(amount), count(*) - count(amount) FROM {ROWS}
        WHERE ({conditions[0]}) AND {conditions[1]} GROUP BY 1 ORDER BY 1""")
        .fetchall()
    )
    command = ["metric", "query", "total_pipeline_value", "--by", "solution", "--missing"]
    command += [f"--where={condition}" for condition in conditions]
    assert node.cli(*command, "-o", "csv", as_json=False).stdout.splitlines() == [
        "solution,total_pipeline_value,total_pipeline_value__missing",
        *(",".join(map(str, row)) for row in expected),
    ]
    assert "Backup" in node.cli(*command, as_json=False).stdout
    assert node.sql(node.json(*command, "--sql")["sql"]) == expected
    assert "query them separately" in error(node, "metric", "query", "win_rate,mrr")
    assert "not a dimension" in error(node, "metric", "query", "win_rate", "--by", "outcome")


def test_query_at_earlier_instants(node: Node) -> None:
    [(created,)] = node.sql("SELECT min(created_at) FROM system.connectors")
    instants = [f"--known-at={at.isoformat()}" for at in (created, datetime.now(UTC))]
    command = ["metric", "query", "opportunity_count"]
    assert node.json(*command, instants[0]) == [{"opportunity_count": 0}]
    last = node.json(*command, *instants)[-1]
    assert last["opportunity_count"] == 1400 and last["known_at"]


def test_the_tenant_flag_must_match_the_token(node: Node, tenant_id: str) -> None:
    other = node.tenant("other", roles=["analyst"])
    admin = (node.data / "admin.token").read_text().strip()
    assert node.json("metric", "list", token=other) == []
    query = ["metric", "query", "win_rate"]
    for name in ("acme", tenant_id, tenant_id.upper()):
        flag = f"--tenant={name}"
        assert node.json("sql", "SELECT 1 AS n", flag) == [{"n": 1}]
        assert 'only query tenant "other"' in error(node, "sql", "SELECT 1", flag, token=other)
        assert "win_rate" in node.json(*query, flag)[0]
        assert "requires a user of the tenant" in error(node, *query, flag, token=admin)
        for command in (query, ["metric", "list"], ["metric", "show", "win_rate"]):
            assert f'tenant "{name}" does not exist' in error(node, *command, flag, token=other)
