"""A tenant whose tables go through every kind of change, for comparing readers with Flight SQL."""

import json
from collections.abc import Iterable, Iterator, Mapping
from datetime import UTC, datetime
from typing import Any

from lake import Node, wait_until

Row = dict[str, Any]

# Each column's first type, its later type and its value for row number n.
COLUMNS = {
    "amount": ("decimal(20,2)", "decimal(38,2)", lambda n: f"{n - 20}.25"),
    "small": ("decimal(9,2)", "decimal(24,2)", lambda n: f"-{n}.50"),
    "rate": ("decimal(20,2)", "decimal(38,4)", lambda n: f"{n}.25"),
    "weight": ("decimal(20,2)", "float64", lambda n: f"{n}.75"),
    "price": ("decimal(20,2)", "string", lambda n: f"{n}.10"),
    "units": ("int64", "decimal(22,2)", lambda n: -n),
    "code": ("int64", "string", lambda n: n),
    "ratio": ("float64", "string", lambda n: n / 4),
    "paid": ("bool", "string", lambda n: n % 2 == 0),
    "due": ("date", "timestamp", lambda n: f"2026-03-{n % 28 + 1:02}"),
    "born": ("date", "string", lambda n: f"1960-01-{n % 28 + 1:02}"),
    "seen": ("timestamp", "string", lambda n: f"2026-03-05T10:00:00.{n:06}Z"),
    "tags": ("list<string>", "list<string>", lambda n: ["a", "é"][: n % 3]),
    "note": ("string", "string", lambda n: f"note {n}"),
}
TOTALS = "SELECT id, sum(amount) AS amount, max(rate) AS rate FROM sale GROUP BY id"
TABLES = ("silver.sale", "silver.sale__changes", "gold.totals")


def canonical(rows: Iterable[Mapping[str, Any]]) -> list[str]:
    """Makes rows comparable regardless of order. A decimal's scale and a value's type matter."""

    def text(value: Any) -> str:
        if isinstance(value, datetime):
            return f"datetime {value.astimezone(UTC) if value.tzinfo else value}"
        return repr(bytes(value) if isinstance(value, bytearray) else value)

    return sorted(json.dumps(row, sort_keys=True, default=text) for row in rows)


class Sales:
    """The tenant, with `silver.sale` and optionally `gold.totals` and `platinum.largest`."""

    def __init__(self, node: Node, slug: str = "acme", marts: bool = True) -> None:
        self.node, self.slug, self.token = node, slug, node.tenant(slug)
        self.types = {name: first for name, (first, _, _) in COLUMNS.items()}
        self.marts, self.version = marts, 0
        self.source, self.pack = node.source / slug, node.dir / f"{slug}-pack"
        self.source.mkdir()
        self.pack.mkdir()
        self.pin()
        config = json.dumps({"url": str(self.source), "stream": "sale"})
        self.cli("connector", "create", "--name", "sales", "--kind", "files", "--config", config)

    def cli(self, *arguments: str) -> str:
        return self.node.cli(*arguments, token=self.token).stdout

    def query(self, sql: str) -> list[Row]:
        with self.node.connect(self.token) as connection, connection.cursor() as cursor:
            cursor.execute(sql)
            return cursor.fetch_arrow_table().to_pylist()

    def rows(self, table: str) -> list[Row]:
        """Returns the rows that Flight SQL shows, including the columns that `*` omits."""
        described = json.loads(self.cli("table", "describe", table.removesuffix("__days")))
        columns = ", ".join(f'"{column["name"]}"' for column in described["columns"])
        return self.query(f"SELECT {columns} FROM {table}")

    def pin(self) -> None:
        entity = {
            "name": "Sale",
            "table": "sale",
            "streams": ["sale"],
            "key": {"path": "$.id"},
            "version": {"path": "$.version", "type": "int64"},
            "versions": "all",
            "operation": {"path": "$.op", "delete": ["delete"]},
            "fields": [
                {"name": name, "type": kind, "from": f"$.{name}" + "[*]" * kind.startswith("list")}
                for name, kind in {"id": "int64", **self.types}.items()
            ],
        }
        files = {"entities.yaml": json.dumps({"pack": "sales", "entities": [entity]})}
        if self.marts:
            mart = {"description": "Sales", "grain": ["id"], "debounce_seconds": 0.1}
            totals = {**mart, "name": "totals", "sql": "totals.sql", "by": ["id"]}
            largest = {**mart, "name": "largest", "sql": "largest.sql"}
            files["marts.yaml"] = json.dumps({"marts": [totals]})
            files["platinum.yaml"] = json.dumps({"tables": [largest]})
            files["totals.sql"] = TOTALS
            files["largest.sql"] = "SELECT id, amount FROM sale WHERE amount > 10"
        for name, text in files.items():
            (self.pack / name).write_text(text)
        self.cli("pack", "load", str(self.pack), "--pin")

    def send(self, ids: Iterable[int], **fields: Any) -> None:
        """Ingests a new version of each row. Every seventh has only nulls."""
        lines = []
        for key in ids:
            self.version += 1
            values = {name: value(self.version) for name, (_, _, value) in COLUMNS.items()}
            record = {"id": key, "version": self.version, **(values if key % 7 else {}), **fields}
            lines.append(json.dumps(record) + "\n")
        (self.source / f"{self.version:06}.ndjson").write_text("".join(lines))
        self.cli("run", "start", "sales", "--follow")

    def settle(self) -> None:
        def is_rebuilt() -> bool:
            described = json.loads(self.cli("table", "describe", "silver.sale"))
            return not described.get("rebuild", {}).get("requested_at")

        def are_built() -> bool:
            return not any(mart["stale"] for mart in json.loads(self.cli("mart", "list")))

        wait_until("the table is rebuilt", is_rebuilt, 120)
        wait_until("the marts are built", are_built, 120)

    def publish(self, *arguments: str) -> dict[str, Row]:
        """Runs `table publish` and returns the state of each table."""
        return {row["table"]: row for row in json.loads(self.cli("table", "publish", *arguments))}


def changes(sales: Sales) -> Iterator[str]:
    sales.send(range(100))
    sales.send([100], amount="not a number")
    yield "inserts"
    sales.send([1, 2, 2, 2, 3])
    sales.send([4, 5], op="delete")
    yield "updates and deletes"
    sales.cli("table", "compact", "silver.sale")
    sales.send([4, 6])
    yield "compaction"
    del sales.types["note"]
    sales.types |= {"region": "string", "amount": "decimal(38,2)", "small": "decimal(24,2)"}
    sales.pin()
    sales.send([8, 101], region="north")
    yield "added, removed and longer columns"
    sales.types |= {name: later for name, (_, later, _) in COLUMNS.items()}
    sales.pin()
    sales.send([9, 102])
    yield "changed types"
    sales.cli("table", "rebuild", "silver.sale")
    yield "rebuild"
    sales.send(range(103), op="delete")
    yield "deletion of all rows"


def steps(sales: Sales) -> Iterator[str]:
    """Yields the name of each change once it is published."""
    for name in changes(sales):
        sales.settle()
        sales.publish()
        yield name
