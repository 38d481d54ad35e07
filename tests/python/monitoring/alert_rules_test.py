"""The alert rules and the dashboard, checked without a node."""

import json
import re
import subprocess
from pathlib import Path
from typing import Any

import yaml
from lake import BINARY, ROOT
from monitoring.prometheus import DASHBOARD, DASHBOARD_FILE, FILES, QUERIES, RULES, promtool

CASES = yaml.safe_load(Path(__file__).with_name("rule_cases.yaml").read_text())


def input_series(case: dict[str, Any], *, healthy: bool) -> list[dict[str, str]]:
    series = []
    for selector, samples in case["series"].items():
        values = samples[healthy] if isinstance(samples, list) else samples
        if values is None:
            continue
        name, _, labels = selector.rstrip("}").partition("{")
        prefix = "" if name.startswith(("up", "process_")) else "lakewright_"
        instance = "" if "instance=" in labels else 'instance="a",'
        text = values if isinstance(values, str) else f"{values}+0x300"
        series.append(
            {"series": f'{prefix}{name}{{job="lakewright",{instance}{labels}}}', "values": text}
        )
    return series


def scenario(case: dict[str, Any], rule: dict[str, Any], *, healthy: bool) -> dict[str, Any]:
    """Translates a case into a promtool test."""
    labels = {"job": "lakewright"} | rule["labels"] | case.get("labels", {})
    alert = {
        "exp_labels": {name: value for name, value in labels.items() if value},
        "exp_annotations": {
            name: re.sub(r"{{ \$labels\.(\w+) }}", lambda m: labels[m[1]], text)
            for name, text in rule["annotations"].items()
        },
    }
    if healthy:
        expected = {minute: [] for minute in range(case["fires"] + 20)}
    else:
        expected = {minute: [] for minute in [*range(case["fires"]), case.get("ends", 0)]}
        expected[case["fires"]] = [alert]
    return {
        "name": "healthy" if healthy else "faulty",
        "interval": "1m",
        "input_series": input_series(case, healthy=healthy),
        "alert_rule_test": [
            {"eval_time": f"{minute}m", "alertname": rule["alert"], "exp_alerts": alerts}
            for minute, alerts in expected.items()
        ],
    }


def test_every_rule_fires_on_time_and_only_for_its_fault(tmp_path: Path) -> None:
    promtool("check", "config", "--lint-fatal", FILES / "prometheus.yml")
    assert {f"Lakewright{case['alert']}" for case in CASES} == RULES.keys()
    for n, case in enumerate(CASES):
        rule = RULES[f"Lakewright{case['alert']}"]
        rules = tmp_path / f"{n}.rules"
        rules.write_text(json.dumps({"groups": [{"name": "test", "rules": [rule]}]}))
        tests = [scenario(case, rule, healthy=healthy) for healthy in (False, True)]
        rules.with_suffix(".test").write_text(
            json.dumps({"rule_files": [rules.name], "tests": tests})
        )
    promtool("test", "rules", *tmp_path.glob("*.test"))


def test_expressions_use_existing_metrics_and_alert_kinds() -> None:
    text = " ".join([rule["expr"] for rule in RULES.values()] + [query for _, query in QUERIES])
    source = (ROOT / "node/server/src/platform/metric_names.rs").read_text()
    declared = {
        f"{name}_bucket" if kind == "Histogram" else name
        for name, kind in re.findall(r'"(\w+)" (\w+);', source)
    }
    assert set(re.findall(r"\b(?:lakewright|process)_\w+", text)) <= declared
    kinds = re.findall(
        r"^\| `(\w+)`", (ROOT / "docs/reference/alerts.md").read_text(), re.MULTILINE
    )
    for pattern in "|".join(re.findall(r'kind[!=~]+"(.*?)"', text)).split("|"):
        assert any(re.fullmatch(pattern, kind) for kind in kinds), pattern


def test_the_dashboard_selects_its_data_source_with_a_variable() -> None:
    # Grafana does not fill in `__inputs` when it provisions a dashboard from a file.
    source, *variables = DASHBOARD["templating"]["list"]
    assert (source["name"], source["type"]) == ("datasource", "datasource")
    users = variables + [panel for panel in DASHBOARD["panels"] if panel["type"] != "row"]
    assert {user["datasource"]["uid"] for user in users} == {"${datasource}"}


def test_the_binary_prints_both_files(tmp_path: Path) -> None:
    for name, file in {"rules": FILES / "rules.yml", "dashboard": DASHBOARD_FILE}.items():
        assert (
            subprocess.check_output([BINARY, "monitoring", name], cwd=tmp_path) == file.read_bytes()
        )
    assert not list(tmp_path.iterdir())
