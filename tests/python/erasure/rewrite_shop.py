"""A tenant in which every value of one customer contains a marker."""

import json
import uuid
from typing import Any

from erased import holders
from lake import Node, run_id, wait_until

CUSTOMERS = """
pack: shop
entities:
  - name: Customer
    table: customer
    streams: [customers]
    key: {path: $.id}
    version: {path: $.v, type: int64}
    versions: all
    operation: {path: $.op, delete: [delete]}
    fields:
      - {name: email, type: string, from: $.email}
      - {name: name, type: string, from: $.name}
      - {name: account, type: string, from: $.account}
      - {name: spent, type: int64, from: $.spent}
      - {name: record, type: jsonb, from: $payload, payload: true}
"""
ACCOUNTS = """
  - name: Account
    table: account
    streams: [accounts]
    key: {path: $.id}
    fields:
      - {name: account, type: string, from: $.id}
      - {name: seats, type: int64, from: $.seats}
      - {name: contact, type: string, lookup: contact.name}
    lookups:
      - name: contact
        steps: [{table: customer, on: {account: account}}]
        latest: spent
"""
METRICS = """
metrics:
  - {name: total_spent, model: spending, expression: SUM(spent)}
models:
  - {name: spending, table: silver.customer}
"""
Record = dict[str, Any] | str


def others(first: int, count: int, version: int = 1) -> list[Record]:
    return [
        {"id": f"c{n}", "v": version, "email": f"c{n}@example.com", "name": f"N{n}", "spent": n}
        for n in range(first, first + count)
    ]


class Shop:
    """A new tenant with one files connector per stream."""

    def __init__(self, node: Node, pack: str = CUSTOMERS + ACCOUNTS, metrics: str = "") -> None:
        self.node, self.tenant, self.files = node, f"t{uuid.uuid4().hex[:8]}", 0
        self.marker = f"zq{uuid.uuid4().hex[:10]}"
        self.email = f"{self.marker}@example.com"
        self.token = node.token = node.tenant(self.tenant)
        self.pin(pack, metrics)

    def pin(self, pack: str, metrics: str = "") -> None:
        directory = self.node.dir / self.tenant
        directory.mkdir(exist_ok=True)
        (directory / "entities.yaml").write_text(pack)
        if metrics:
            (directory / "metrics.yaml").write_text(metrics)
        self.node.cli("pack", "load", str(directory), "--pin")

    def write(self, connector: str, records: list[Record], file: str = "", **config: Any) -> None:
        source = self.node.source / self.tenant / connector
        if not source.exists():
            source.mkdir(parents=True)
            text = json.dumps(
                {"url": str(source), "stream": connector, "applies_all": True, **config}
            )
            self.node.cli(
                "connector", "create", "--name", connector, "--kind", "files", "--config", text
            )
        self.files += 1
        lines = [r if isinstance(r, str) else json.dumps(r) for r in records]
        draft = source.parent / "draft"
        draft.write_text("\n".join(lines) + "\n")
        draft.rename(source / (file or f"{self.files:05}.ndjson"))

    def read(self, connector: str, records: list[Record], file: str = "", **config: Any) -> None:
        self.write(connector, records, file, **config)
        run = run_id(self.node.cli("run", "start", connector).stdout)
        assert self.node.settled(run, self.tenant)["status"] == "succeeded"

    def person(self, version: int, **fields: Any) -> dict[str, Any]:
        identity = {"id": f"{self.marker}-1", "v": version, "name": f"{self.marker} {version}"}
        return {**identity, "account": "a1", "spent": 1000, **fields}

    def fill(self) -> None:
        """Stores the person as live, superseded, late, deleted and rejected records."""
        second = {"id": f"{self.marker}-2", "account": "a2"}
        colleague = {"id": "colleague", "v": 1, "name": "Colleague", "account": "a1", "spent": 0}
        first = [self.person(2), self.person(3, email=self.email)]
        first += [self.person(1, email=self.email, **second), colleague]
        self.read("customers", [*others(0, 20), *first, *others(20, 20)])
        self.read("accounts", [{"id": name, "seats": 1} for name in ("a1", "a2", "a3")])
        rejected: list[Record] = [
            f'{{"email": "{self.email}", ',
            {"id": "bad", "v": 1, "spent": "x"},
        ]
        later = [self.person(4), self.person(1), {**second, "v": 2, "op": "delete"}]
        self.read("customers", [*others(10, 20, 2), *later, *rejected])
        # Only the key identifies this record, and Silver stores its payload under another key.
        self.read("customers", [*others(40, 10), self.person(5, spent="x"), *others(50, 10)])
        expected = [(f"{self.marker} 4",), (None,), (None,)]
        wait_until("the lookups are refreshed", lambda: self.contacts() == expected)

    def contacts(self) -> list[tuple[Any, ...]]:
        return self.node.sql("SELECT contact FROM account ORDER BY account")

    def rows(self) -> dict[str, list[str]]:
        """Returns the rows of other people in every table of the customers."""
        system = "_source_key, _address_offset, _version, _commit_seq, _ingested_at"
        queries = [
            f"SELECT {system}, email, name, spent, record FROM customer",
            f"SELECT {system}, _change, _changed_at, email, name, spent FROM customer__all_changes",
            "SELECT * FROM customer__history",
            "SELECT _shard, _offset, _location, payload FROM bronze.files_customers"
            " WHERE _payload_format <> 'erased'",
            "SELECT * FROM system.data_quality_results WHERE source_key IS NOT NULL",
            "SELECT * FROM system.dead_letters",
        ]
        answers = {query: sorted(map(repr, self.node.sql(query))) for query in queries}
        return {query: [r for r in rows if self.marker not in r] for query, rows in answers.items()}

    def erase(self, check: bool = True) -> None:
        assert holders(self.node.lake, self.marker)
        self.node.cli("erase", "run", "--subject", self.email, "--yes", check=check, timeout=600)

    def verify(self, *tables: str) -> None:
        assert holders(self.node.lake, self.marker) == []
        for table in tables:
            self.node.cli("table", "verify", f"silver.{table}", "--from-bronze")
