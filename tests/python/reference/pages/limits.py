"""Limits, with values evaluated from the Rust source."""

import re
from collections.abc import Iterator

from reference import descriptions, rust
from reference.markdown import code, table

INTRO = """# Limits

Values are fixed maximums unless stated otherwise. For configurable limits, such as query memory,
concurrency and timeouts, see [Settings](settings.md) and [Sizing](../operations/sizing.md).

The metrics `lakewright_count_used` and `lakewright_count_limit` track tenants, users, tokens, pack
versions, tables and runs. In a catalog that predates these limits, each count starts when the next
object of that kind is created.
"""
SOURCES = "actors/sources/src"
# A `>` that follows a space is a Rust operator, not the end of the placeholder.
PLACEHOLDER = r"<(.+?)(?:\|(\w+))?(?<! )>"
NUMBER = r"\d[\d_]*(?:\.\d+)?"
EXPRESSION = rf"({NUMBER}(?: (?:<<|[*+-]) {NUMBER})*)"
OPTION_RANGE = rf'\({EXPRESSION}\.\.={EXPRESSION}\)\s*\.contains\([^";]+"(\w+): '
UNITS = {
    "bytes": {"GiB": 1 << 30, "MiB": 1 << 20, "KiB": 1 << 10, "bytes": 1},
    "seconds": {"days": 86_400, "hours": 3_600, "minutes": 60, "seconds": 1},
}


def quantity(value: float, unit: str | None = None) -> str:
    """Formats a value in the largest unit that represents it exactly."""
    if unit is None:
        return f"{value:,}".removesuffix(".0")
    if unit == "micros":
        return quantity(value / 1_000_000, "seconds")
    name, size = next((name, size) for name, size in UNITS[unit].items() if value % size == 0)
    return f"{quantity(value / size)} {name.removesuffix('s') if value == size else name}"


def lookup(path: str, reference: str) -> float:
    if "?" not in reference:
        return rust.constant(path, reference)
    pattern = EXPRESSION.join(map(re.escape, reference.split("?")))
    return rust.evaluate(path, *rust.capture(path, pattern))


def expand(path: str, template: str) -> str:
    return re.sub(PLACEHOLDER, lambda match: quantity(lookup(path, match[1]), match[2]), template)


def option_ranges() -> Iterator[list[str]]:
    """Finds the range checks whose error message starts with the name of a connector option."""
    for path in rust.files(SOURCES):
        source = path.removeprefix(f"{SOURCES}/").split("/")[0].replace("_", "-")
        for *bounds, option in re.findall(OPTION_RANGE, rust.source(path)):
            unit = "bytes" if option.endswith("_bytes") else None
            values = (quantity(rust.evaluate(path, bound), unit) for bound in bounds)
            yield [source, code(option), " to ".join(values)]


def render() -> Iterator[str]:
    yield INTRO
    for title, files in descriptions.load("limits.yaml").items():
        rows = (
            (label, expand(path, template))
            for path, limits in files.items()
            for label, template in limits.items()
        )
        yield f"## {title}"
        yield table(("Item", "Limit"), rows)
    yield "## Connector options"
    yield table(("Source", "Option", "Range"), sorted(option_ranges()))
