"""Metrics, from the file that declares their names and help text."""

import re
from collections.abc import Iterator

from lake import ROOT

from reference import descriptions, rust
from reference.markdown import code, table

SOURCE = "node/server/src/platform/metric_names.rs"
INTRO = """# Metrics

Each node serves these Prometheus metrics at `metrics.listen`. A metric appears once it has a value.
[Monitoring](../operations/monitoring.md#alert-rules) lists the alert rules, and
[Sizing](../operations/sizing.md) explains the values of the `budget` label.
"""


def render() -> Iterator[str]:
    text = (ROOT / SOURCE).read_text()
    rows = {}
    for comment, name, kind in re.findall(r'((?: +///.*\n)+) +\w+ =\s+"(\w+)"\s+(\w+);', text):
        about, _, labels = comment.replace("///", "").partition("Labels:")
        rows[name] = (code(name), kind.lower(), labels.strip().removesuffix("."), about)
    descriptions.require_match(SOURCE, re.findall(r'=\s+"(\w+)"', rust.source(SOURCE)), rows)
    yield INTRO
    yield table(("Metric", "Type", "Labels", "Description"), sorted(rows.values()))
