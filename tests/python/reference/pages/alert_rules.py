"""The Prometheus alert rules, from the file that the binary prints."""

from collections.abc import Iterator
from typing import Any

import yaml
from lake import ROOT

from reference import descriptions
from reference.markdown import code, table

FILE = "alert_rules.yaml"
RULES = ROOT / "packaging/monitoring/rules.yml"
INTRO = """# Prometheus alert rules

`lakewright monitoring rules` prints these rules; see
[Monitoring](../operations/monitoring.md#alert-rules).
An alert fires when its condition has held for the time under **For**.
"""


def row(rule: dict[str, Any], condition: str) -> tuple[str, ...]:
    severity, remedy = rule["labels"]["severity"], rule["annotations"]["description"]
    return code(rule["alert"]), severity, condition, rule.get("for", ""), remedy


def render() -> Iterator[str]:
    conditions = descriptions.load(FILE)
    groups = yaml.safe_load(RULES.read_text())["groups"]
    names = {rule["alert"] for group in groups for rule in group["rules"]}
    descriptions.require_match(FILE, names, conditions)
    yield INTRO
    for group in groups:
        yield "## " + group["name"].removeprefix("lakewright-").capitalize()
        yield table(
            ("Alert", "Severity", "Condition", "For", "Remedy"),
            (row(rule, conditions[rule["alert"]]) for rule in group["rules"]),
        )
