"""A small tenant, and helpers that read a node's metrics."""

import json
import urllib.request
from typing import Any

from lake import Node, wait_until

ENTITIES = """
pack: shop
entities:
  - name: Item
    table: item
    streams: [items]
    key: {path: $.id}
    fields:
      - {name: id, type: string, from: $.id}
      - {name: code, type: string, from: $.code}
    rules:
      - {name: daily, type: freshness, max_age: 24h}
      - {name: hourly, type: freshness, max_age: 1h}
"""
MARTS = """
marts:
  - {name: codes, description: Codes, sql: codes.sql, grain: [code], debounce_seconds: 1}
"""


def scrape(node: Node) -> dict[str, float]:
    """Returns the samples by series."""
    with urllib.request.urlopen(
        f"http://{node.addresses()['metrics']}/metrics", timeout=60
    ) as page:
        lines = page.read().decode().splitlines()
    samples = [line.rsplit(" ", 1) for line in lines if line and not line.startswith("#")]
    assert len(dict(samples)) == len(samples), "a series appears twice"
    return {series.removeprefix("lakewright_"): float(value) for series, value in samples}


def expect(node: Node, expected: dict[str, float | None]) -> dict[str, float]:
    """Waits for these values, where None is an absent series, and returns the whole scrape."""
    samples: dict[str, float] = {}

    def differences() -> dict[str, float | None]:
        nonlocal samples
        samples = scrape(node)
        return {name: samples.get(name) for name in expected if samples.get(name) != expected[name]}

    try:
        wait_until("the metrics have the expected values", lambda: not differences(), 60)
    except AssertionError as e:
        e.add_note(f"unexpected values: {differences()}")
        raise
    return samples


class Shop:
    """A tenant with the connector `items`, the table `item` and the mart `codes`."""

    def __init__(self, node: Node, slug: str) -> None:
        self.node, self.slug, self.source = node, slug, node.source / slug
        self.source.mkdir()
        pack = node.dir / f"{slug}-pack"
        pack.mkdir()
        (pack / "entities.yaml").write_text(ENTITIES)
        (pack / "marts.yaml").write_text(MARTS)
        (pack / "codes.sql").write_text("SELECT code FROM item")
        node.setup(slug, "items", pack, url=str(self.source), stream="items")
        self.token = node.token

    def cli(self, *args: str) -> str:
        return self.node.cli(*args, "--tenant", self.slug, token=self.token).stdout

    def load(self, *records: Any) -> None:
        file = self.source / f"{len(list(self.source.iterdir()))}.ndjson"
        file.write_text("".join(json.dumps(record) + "\n" for record in records))
        self.cli("run", "start", "items", "--follow")

    def series(self, name: str, **labels: str) -> str:
        pairs = ({"tenant": self.slug} | labels).items()
        return name + "{" + ",".join(f'{label}="{value}"' for label, value in pairs) + "}"

    def connector(self, name: str, **labels: str) -> str:
        return self.series(name, connector="items", **labels)

    def table(self, name: str) -> str:
        return self.series(name, table="item")

    def mart(self, name: str) -> str:
        return self.series(name, mart="gold.codes")


def administer(node: Node, *args: str) -> None:
    node.cli(*args, token=(node.data / "admin.token").read_text().strip())
