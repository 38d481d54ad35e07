"""A tenant with a small pack, shared by the tests of views."""

import json
import subprocess
import uuid
from typing import Any

from flightwire import Raw
from lake import Node

ENTITIES = """
pack: shop
entities:
  - name: Sale
    table: sale
    streams: [sales]
    key: {path: $.id}
    operation: {path: $.op, delete: [delete]}
    fields:
      - {name: id, type: string, from: $.id}
      - {name: region, type: string, from: $.region}
      - {name: amount, type: int64, from: $.amount}
      - {name: sold_on, type: date, from: $.sold_on}
"""
METRICS = """
models:
  - {name: sales, table: sale, time: sold_on, dimensions: [region]}
metrics:
  - {name: total, description: Sum of amounts, expression: SUM(amount)}
  - {name: mean_sale, expression: SUM(amount) / COUNT(*)}
"""
GOLD = {
    "metrics.yaml": METRICS,
    "marts.yaml": "marts: [{name: regions, description: d, sql: regions.sql, days: latest}]",
    "regions.sql": "SELECT region, count(*) AS n FROM sale GROUP BY region",
}


def sale(key: str, region: str | None, amount: int) -> dict[str, Any]:
    return {"id": key, "region": region, "amount": amount, "sold_on": "2026-03-01"}


class Shop:
    """A new tenant with three sales, whose user has every role."""

    def __init__(self, node: Node, files: dict[str, str] | None = None) -> None:
        self.node, self.tenant = node, f"t{uuid.uuid4().hex[:8]}"
        self.token = node.tenant(self.tenant, ("admin", "operator", "engineer", "analyst"))
        self.source = node.source / self.tenant
        self.source.mkdir()
        self.cli("pack", "load", self.pack(files or {}), "--pin")
        config = json.dumps({"url": str(self.source), "stream": "sales"})
        self.cli("connector", "create", "--name", "sales", "--kind", "files", "--config", config)
        self.ingest(sale("a", "north", 10), sale("b", "north", 30), sale("c", "south", 5))

    def cli(self, *args: str, check: bool = True) -> subprocess.CompletedProcess[str]:
        return self.node.cli(*args, token=self.token, check=check)

    def pack(self, files: dict[str, str]) -> str:
        directory = self.node.dir / uuid.uuid4().hex
        directory.mkdir()
        for name, text in {"entities.yaml": ENTITIES, **files}.items():
            (directory / name).write_text(text)
        return str(directory)

    def ingest(self, *records: dict[str, Any]) -> None:
        path = self.source / f"{len(list(self.source.iterdir()))}.ndjson"
        path.write_text("".join(json.dumps(record) + "\n" for record in records))
        self.node.token = self.token
        run = self.node.settled(self.node.run(self.tenant, "sales"), self.tenant)
        assert run["status"] == "succeeded", run

    def user(self, role: str) -> str:
        """Returns the token of a new user."""
        email = f"{uuid.uuid4().hex[:8]}@shop.example"
        self.cli("user", "create", "--email", email, "--role", role)
        return json.loads(self.cli("token", "create", "--user", email).stdout)["secret"]

    def client(self, token: str | None = None) -> Raw:
        return Raw(self.node.addresses()["flight"], token or self.token)

    def sql(self, statement: str, token: str | None = None) -> list[tuple[Any, ...]]:
        table = self.client(token).sql(statement)
        return list(zip(*(column.to_pylist() for column in table.columns), strict=True))

    def error(self, statement: str, token: str | None = None) -> str:
        try:
            self.sql(statement, token)
        except Exception as error:
            return str(error)
        raise AssertionError(f"this did not fail: {statement}")
