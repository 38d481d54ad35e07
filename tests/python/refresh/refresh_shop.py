"""A tenant with keyed marts, generated changes, and DuckDB as the reference."""

import json
import time
import uuid
from collections import Counter
from datetime import UTC, datetime
from pathlib import Path
from random import Random
from typing import Any

import duckdb
import pyarrow as pa
from lake import Node, clock, run_id, wait_until

Record = dict[str, Any]
SETTINGS = ["ingest.silver_commit_interval=100ms", "ingest.commit_interval=100ms"]
CUSTOMERS = 300
TOTALS = "SELECT customer, count(*) AS n, sum(amount) AS total FROM sale GROUP BY customer"
ENTITIES = """
pack: shop
entities:
  - name: Sale
    table: sale
    streams: [sale]
    key: {path: $.id}
    version: {path: $.v, type: int64}
    versions: all
    operation: {path: $.op, delete: [delete]}
    fields:
      - {name: id, type: int64, from: $.id}
      - {name: customer, type: string, from: $.customer}
      - {name: product_id, type: int64, from: $.product_id}
      - {name: amount, type: int64, from: $.amount}
      - {name: code, type: string, from: $.product_id}
      - {name: label, type: string, lookup: sold.label}
    lookups:
      - {name: sold, steps: [{table: product, on: {code: code}}]}
  - name: Refund
    table: refund
    streams: [refund]
    key: {path: $.id}
    version: {path: $.v, type: int64}
    operation: {path: $.op, delete: [delete]}
    fields:
      - {name: id, type: int64, from: $.id}
      - {name: payee, type: string, from: $.payee}
      - {name: amount, type: int64, from: $.amount}
  - name: Product
    table: product
    streams: [product]
    key: {path: $.id}
    version: {path: $.v, type: int64}
    fields:
      - {name: id, type: int64, from: $.id}
      - {name: code, type: string, from: $.id}
      - {name: label, type: string, from: $.label}
"""


def start_on(node: Node, day: str = "2027-01-30", **env: str) -> Node:
    """Starts or restarts a node at noon, so that no test crosses midnight by accident."""
    if node.alive():
        node.stop(60)
    noon = datetime.fromisoformat(day).replace(hour=12, tzinfo=UTC)
    node.env = clock(int(noon.timestamp() - time.time())) | env
    node.start()
    return node


def mart(sql: str, by: str | list[str] | None = "customer", **keys: Any) -> Record:
    return {"sql": sql, "days": "latest", **({"by": by} if by else {}), **keys}


def write_pack(directory: Path, marts: dict[str, Record]) -> str:
    (directory / "marts").mkdir(parents=True, exist_ok=True)
    (directory / "entities.yaml").write_text(ENTITIES)
    listed = []
    for name, keys in marts.items():
        (directory / "marts" / f"{name}.sql").write_text(keys["sql"])
        definition = {"name": name, "description": name, "sql": f"marts/{name}.sql"}
        listed.append({"debounce_seconds": 0.1} | keys | definition)
    (directory / "marts.yaml").write_text(json.dumps({"marts": listed}, indent=1))
    return str(directory)


class Shop:
    def __init__(self, node: Node, marts: dict[str, Record], seed: int = 1) -> None:
        self.node, self.slug, self.random = node, f"t{uuid.uuid4().hex[:8]}", Random(seed)
        self.rows: dict[str, dict[int, Record]] = {"product": {}, "sale": {}, "refund": {}}
        self.version = 0
        node.token = node.tenant(self.slug)
        self.pin(marts={})
        for table, count in (("product", 200), ("sale", 900), ("refund", 200)):
            (directory := node.source / self.slug / table).mkdir(parents=True)
            config = json.dumps({"url": str(directory), "stream": table, "applies_all": True})
            node.cli("connector", "create", "--name", table, "--kind", "files", "--config", config)
            self.send(table, *(self.record(key) for key in range(count)))
        if marts:
            self.pin(marts)
            self.settle()

    def pin(self, marts: dict[str, Record]) -> None:
        self.marts = marts
        self.node.cli("pack", "load", write_pack(self.node.dir / self.slug, marts), "--pin")

    def record(self, key: int, **values: Any) -> Record:
        """Returns a new version of a row, with the columns of all tables."""
        self.version += 2
        number = self.random.randrange
        name = f"c{number(CUSTOMERS)}" if number(30) else None
        row = {"id": key, "v": self.version, "customer": name, "payee": name}
        rest = {"product_id": number(200), "amount": number(1, 1000), "label": f"l{number(999)}"}
        return row | rest | values

    def write(self, table: str, *records: Record) -> None:
        for record in records:
            if record["v"] > self.rows[table].get(record["id"], {"v": 0})["v"]:
                self.rows[table][record["id"]] = record
        file = self.node.source / self.slug / table / f"{time.time_ns()}.ndjson"
        file.write_text("".join(json.dumps(record) + "\n" for record in records))

    def send(self, table: str, *records: Record) -> None:
        self.write(table, *records)
        run = self.node.settled(run_id(self.node.cli("run", "start", table).stdout), self.slug)
        assert (run["status"], run["rejected"]) == ("succeeded", 0), run

    def change(self, table: str = "sale") -> None:
        """Sends an insert, deletes, a late record and updates, one of them to a null key."""
        rows = self.rows[table]
        moved, late, nulled = self.random.sample(range(12), 3)
        leaving = f"c{self.random.randrange(CUSTOMERS)}"
        gone = [key for key, row in rows.items() if row["customer"] == leaving]
        self.send(
            table,
            self.record(len(rows)),
            self.record(moved),
            self.record(moved),
            self.record(late, v=rows[late]["v"] - 1),
            self.record(nulled, customer=None, payee=None),
            *(self.record(key, op="delete") for key in [*gone, self.random.randrange(12)]),
        )

    def await_labels(self) -> None:
        """Waits until each sale has looked up the label of its product."""
        behind = "SELECT 1 FROM sale s JOIN product p ON p.id = product_id WHERE s.label <> p.label"
        wait_until("the lookups are applied", lambda: not self.node.sql(behind), 60)

    def settle(self) -> dict[str, Record]:
        """Waits until no mart is stale and returns their status."""

        def fresh() -> dict[str, Record]:
            marts = {m["name"]: m for m in self.node.json("mart", "list")}
            errors = [m["error"] for m in marts.values() if m["error"]]
            assert not errors, errors
            return {} if any(m["stale"] or not m["refresh"] for m in marts.values()) else marts

        return wait_until("the marts are refreshed", fresh, 180)

    def reasons(self) -> dict[str, str]:
        """Returns the marts whose last build was full, with the reason."""
        return {
            name: m["full_reason"] for name, m in self.settle().items() if m["refresh"] == "full"
        }

    def wrong(self) -> dict[str, Any]:
        """Returns the missing and surplus rows of the marts that differ from DuckDB."""
        self.settle()
        peer, mismatches = duckdb.connect(), {}
        for table, rows in self.rows.items():
            peer.register(
                f"raw_{table}", pa.Table.from_pylist([r for r in rows.values() if "op" not in r])
            )
        peer.execute("""
            CREATE VIEW product AS SELECT id, label FROM raw_product;
            CREATE VIEW refund AS SELECT id, payee, amount FROM raw_refund;
            CREATE VIEW sale AS SELECT s.id, customer, product_id, amount, p.label
              FROM raw_sale s LEFT JOIN product p ON p.id = product_id""")
        with self.node.connect() as connection, connection.cursor() as cursor:
            for table in ("sale__history", "sale__changes", "sale__versions"):
                if any(table in keys["sql"] for keys in self.marts.values()):
                    cursor.execute(f"SELECT * FROM {table}")
                    peer.register(table, cursor.fetch_arrow_table())
            for name, keys in self.marts.items():
                peer.execute(f"CREATE TABLE {name} AS {keys['sql']}")
                peer.execute(f"CREATE VIEW {name}__days AS FROM {name}")
                expected = Counter(peer.execute(f"FROM {name}").fetchall())
                cursor.execute(f"SELECT * EXCEPT (as_of_date) FROM gold.{name}")
                if (got := Counter(cursor.fetchall())) != expected:
                    mismatches[name] = (list(expected - got)[:5], list(got - expected)[:5])
        return mismatches
