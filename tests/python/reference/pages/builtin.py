"""The marts and metrics of the built-in packs, from the packs' own descriptions."""

from collections.abc import Iterator
from itertools import groupby
from pathlib import Path
from typing import Any

import yaml
from lake import ROOT

from reference.markdown import code, prose, section_link, table

Definition = dict[str, Any]

PACKS = ROOT / "packs"
MARTS_INTRO = """# Columns of the built-in marts

These are the Gold and Platinum tables of the [built-in packs](../guides/packs.md#built-in-packs).
The grain is the set of columns that identify a row. Every Gold mart also has
[`as_of_date`](../guides/marts.md#days). Marts that only prepare rows for other marts describe few
columns or none; `lakewright table describe gold.NAME` lists all columns with their types.
"""
METRICS_INTRO = """# Built-in metrics

Each model is a table in the schema `metrics`; see [Query metrics](../guides/metric-queries.md).
Amounts are in USD. `lakewright metric show NAME` prints a metric's formula and its dimensions.
A metric with [`at`](../guides/metric-definitions.md#time) reads only the first or last step
of a period. The console does not list hidden metrics, but they can be queried like any other.
"""


def read(path: Path) -> Definition:
    # BaseLoader reads every scalar as a string, including the join key `on`.
    return yaml.load(path.read_text(), yaml.BaseLoader) if path.exists() else {}


def sentence(description: str) -> str:
    """Capitalizes a description of a table or metric, unless it starts with a column's name."""
    start = description[0] if "_" in description.split()[0] else description[0].upper()
    return f"{start}{description[1:]}."


def marts_of(pack: Path) -> list[tuple[str, Definition]]:
    gold = read(pack / "marts.yaml").get("marts", [])
    platinum = read(pack / "platinum.yaml").get("tables", [])
    return [("gold", mart) for mart in gold] + [("platinum", mart) for mart in platinum]


def mart_section(schema: str, mart: Definition) -> Iterator[str]:
    yield f"### {mart['name']}"
    facts = [sentence(mart["description"])]
    if schema != "gold":
        facts.append(f"It is in the schema `{schema}`.")
    if "grain" in mart:
        facts.append(f"The grain is {code(*mart['grain'])}.")
    yield prose(" ".join(facts))
    if columns := mart.get("columns"):
        # Adjacent columns share a row if they have the same description.
        rows = [(code(*names), text) for text, names in groupby(columns, columns.get)]
        yield table(("Column", "Description"), rows)


def render_marts() -> Iterator[str]:
    yield MARTS_INTRO
    for pack in sorted(PACKS.iterdir()):
        if marts := marts_of(pack):
            yield f"## {pack.name}"
            yield ", ".join(section_link(mart["name"]) for _, mart in marts)
            for schema, mart in marts:
                yield from mart_section(schema, mart)


def metric_entries(pack: Path, key: str) -> list[Definition]:
    files = [pack / "metrics.yaml", *sorted(pack.glob("metrics/*.yaml"))]
    return [entry for file in files for entry in read(file).get(key, [])]


def metrics_of(pack: Path) -> list[Definition]:
    """Returns the metrics with their extensions applied. Each must name its model."""
    entries = metric_entries(pack, "metrics")
    extensions = {entry["extends"]: entry for entry in entries if "extends" in entry}
    metrics = [entry | extensions.get(entry["name"], {}) for entry in entries if "name" in entry]
    models = {model["name"] for model in metric_entries(pack, "models")}
    if unplaced := [metric["name"] for metric in metrics if metric.get("model") not in models]:
        raise ValueError(f"{pack.name}: no model of the pack has {', '.join(unplaced)}")
    return metrics


def model_section(model: Definition, metrics: list[Definition]) -> Iterator[str]:
    dimensions = [d if isinstance(d, str) else d["name"] for d in model.get("dimensions", [])]
    time = f"its time is `{model['time']}`" if "time" in model else "it has no time"
    step = f", in steps of a {model['step']}" if "step" in model else ""
    yield f"### {model['name']}"
    yield prose(f"{sentence(model['description'])} It reads `{model['table']}`, and {time}{step}.")
    yield f"Dimensions: {code(*dimensions)}."
    rows = []
    for metric in metrics:
        notes = [f"`at: {metric['at']}`"] if "at" in metric else []
        notes += ["hidden"] if metric.get("hidden") == "true" else []
        rows.append((code(metric["name"]), sentence(metric["description"]), ", ".join(notes)))
    yield table(("Metric", "Description", "Notes"), rows)


def render_metrics() -> Iterator[str]:
    yield METRICS_INTRO
    for pack in sorted(PACKS.iterdir()):
        if models := metric_entries(pack, "models"):
            metrics = metrics_of(pack)
            yield f"## {pack.name}"
            for join in metric_entries(pack, "joins"):
                dimensions, joined = code(*join["take"]), code(*join["models"])
                yield f"This pack adds the dimensions {dimensions} to the models {joined}."
            for model in models:
                yield from model_section(model, [m for m in metrics if m["model"] == model["name"]])
