"""A tenant with one table of sales, and packs of marts over it."""

import json
import re
import subprocess
import urllib.request
import uuid
from typing import Any

from flightwire import Raw
from lake import Node, run_id, wait_until

ENTITIES = """
pack: shop
rates:
  EUR: [{from: 2026-01-01, rate: 1.1}, {from: 2026-03-01, rate: 1.25}]
entities:
  - name: Sale
    table: sale
    streams: [sales]
    key: {path: $.id}
    operation: {path: $.op, delete: [delete]}
    fields:
      - {name: id, type: string, from: $.id}
      - {name: region, type: string, from: $.region}
      - {name: n, type: int64, from: $.n}
  - name: Refund
    table: refund
    streams: [refunds]
    key: {path: $.id}
    fields:
      - {name: id, type: string, from: $.id}
"""
BY_REGION = "SELECT region, sum(n) AS n FROM sale GROUP BY region"
NEVER = 86_400
Row = dict[str, Any]


def mart(sql: str, **keys: Any) -> Row:
    return {"sql": sql, "description": "", "days": "latest", "debounce_seconds": 0, **keys}


def sales(**rows: tuple[str | None, Any]) -> list[Row]:
    return [{"id": key, "region": region, "n": n} for key, (region, n) in rows.items()]


def counters(node: Node, metric: str, label: str) -> dict[str, int]:
    """Returns a node's counters by the value of their last label."""
    with urllib.request.urlopen(
        f"http://{node.addresses()['metrics']}/metrics", timeout=30
    ) as page:
        samples = re.findall(rf'^{metric}\S*{label}="(\w+)"\}} (\d+)', page.read().decode(), re.M)
    return {name: int(count) for name, count in samples}


def scanning_marts(node: Node) -> list[str]:
    """Returns the marts whose query has read rows since the node started."""
    scanned = counters(node, "lakewright_mart_rows_scanned_total", "mart")
    return sorted(name for name, rows in scanned.items() if rows)


class Shop:
    def __init__(self, node: Node, **marts: Row) -> None:
        self.node, self.slug, self.files = node, f"t{uuid.uuid4().hex[:8]}", 0
        self.token = node.tenant(self.slug)
        self.streams: set[str] = set()
        self.pin(ENTITIES, marts)

    def cli(self, *args: str, **options: Any) -> subprocess.CompletedProcess[str]:
        return self.node.cli(*args, token=self.token, **options)

    def json(self, *args: str) -> Any:
        return json.loads(self.cli(*args).stdout)

    def error(self, *args: str) -> str:
        done = self.cli(*args, check=False, as_json=False)
        assert done.returncode, done.stdout
        return done.stderr

    def pack(self, entities: str, marts: dict[str, Row], metrics: str = "") -> str:
        directory = self.node.dir / uuid.uuid4().hex
        directory.mkdir()
        (directory / "entities.yaml").write_text(entities)
        for name, keys in marts.items():
            (directory / f"{name}.sql").write_text(keys["sql"])
        entries = [{**keys, "name": name, "sql": f"{name}.sql"} for name, keys in marts.items()]
        (directory / "marts.yaml").write_text(json.dumps({"marts": entries}))
        if metrics:
            (directory / "metrics.yaml").write_text(metrics)
        return str(directory)

    def pin(self, entities: str, marts: dict[str, Row], metrics: str = "") -> str:
        """Pins a pack and returns its notices."""
        directory = self.pack(entities, marts, metrics)
        return self.cli("pack", "load", directory, "--pin", as_json=False).stderr

    def refusal(self, entities: str, marts: dict[str, Row]) -> str:
        return self.error("pack", "load", self.pack(entities, marts), "--pin")

    def read(self, records: list[Row], stream: str = "sales") -> None:
        source = self.node.source / self.slug / stream
        if stream not in self.streams:
            self.streams.add(stream)
            source.mkdir(parents=True)
            config = json.dumps({"url": str(source), "stream": stream})
            self.cli("connector", "create", "--name", stream, "--kind", "files", "--config", config)
        self.files += 1
        lines = "".join(json.dumps(record) + "\n" for record in records)
        (source / f"{self.files:04}.ndjson").write_text(lines)
        self.node.token = self.token
        run = self.node.settled(run_id(self.cli("run", "start", stream).stdout), self.slug)
        assert run["status"] == "succeeded", run

    def sql(self, query: str) -> list[tuple[Any, ...]]:
        return self.node.sql(query, self.token)

    def marts(self) -> dict[str, Row]:
        return {mart["name"]: mart for mart in self.json("mart", "list")}

    def settle(self) -> None:
        def is_current() -> bool:
            marts = self.marts().values()
            assert not [mart["error"] for mart in marts if mart["error"]]
            return not any(mart["stale"] for mart in marts)

        wait_until("every mart is current", is_current, 120)

    def passport(self, query: str) -> Row:
        client = Raw(self.node.addresses()["flight"], self.token)
        return json.loads(client.info("CommandStatementQuery", f1=query).app_metadata)
