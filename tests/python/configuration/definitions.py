"""Generates a tenant's packs, marts, metrics, views and schemas as a user would."""

import json
import random
import tempfile
from dataclasses import dataclass, field
from pathlib import Path

from lake import Node

ENTITIES = """pack: shop
settings: {{factor: 1, regions: [north, south]}}
entities:
  - name: Sale
    table: sale
    streams: [sales]
    key: {{path: $.id}}
    fields:
      - {{name: id, type: string, from: $.id}}
      - {{name: region, type: string, from: $.region}}
      - {{name: amount, type: int64, from: $.amount}}
      - {{name: email, type: string, from: $.email, pii: {pii}}}
{more}"""
NOTE = "      - {name: note, type: string, from: $.note}\n"
METRICS = """models:
  - {{name: sales, table: sale, dimensions: [region]}}
metrics:
  - {{name: total, expression: {formula}}}
"""
BOOKS = """models: [{name: books, table: finance.net}]
metrics: [{name: earned, expression: SUM(net)}]
"""
COLUMNS = ["id", "region", "amount", "email"]


@dataclass
class Defined:
    """What was generated."""

    relations: dict[str, list[str]] = field(default_factory=dict)
    """Some columns of each table and view, by qualified name."""
    queries: list[str] = field(default_factory=list)
    """Queries whose rows, in any order, depend only on the configuration and the records."""
    metrics: list[str] = field(default_factory=list)
    stored: list[str] = field(default_factory=list)
    """The marts and materialized views, each after those that it reads."""

    def add(self, name: str, columns: list[str]) -> None:
        self.relations[name] = columns
        self.queries.append(f"SELECT {', '.join(columns)} FROM {name}")

    def feed(self, node: Node, token: str) -> None:
        """Ingests the records through the connector `sales`, and builds what is stored."""
        node.cli("run", "start", "sales", "--follow", token=token)
        for name in self.stored:
            node.cli("mart", "rebuild", name, token=token)


def load(node: Node, token: str, files: dict[str, str]) -> None:
    directory = Path(tempfile.mkdtemp(dir=node.dir))
    for name, text in files.items():
        (directory / name).write_text(text)
    node.cli("pack", "load", str(directory), "--pin", token=token)


def mart(name: str, query: str) -> dict[str, str]:
    listing = f"marts: [{{name: {name}, description: d, sql: {name}.sql, days: latest}}]\n"
    return {"marts.yaml": listing, f"{name}.sql": query}


def generate(node: Node, token: str, rng: random.Random) -> Defined:
    """Defines them in an empty tenant, with a connector whose folder other tenants can read too."""
    defined, pii = Defined(), rng.choice(["true", "false"])

    def sql(script: str) -> None:
        node.cli("sql", script, token=token)

    total = rng.choice(["sum(amount)", "max(amount)", "count(*)"])
    shop = {
        "entities.yaml": ENTITIES.format(pii=pii, more=""),
        "metrics.yaml": METRICS.format(formula=rng.choice(["SUM(amount)", "SUM(amount) / 2"])),
        **mart(
            "regions",
            f"SELECT region, {total} * ${{factor}} AS n FROM sale "
            "WHERE region IN (${regions}) GROUP BY 1",
        ),
    }
    load(node, token, shop)
    defined.add("silver.sale", COLUMNS)
    defined.add("gold.regions", ["region", "n"])
    defined.stored.append("regions")
    defined.metrics.append("sales.total")
    defined.queries.append("SELECT region, MEASURE(total) FROM metrics.sales GROUP BY 1")
    if rng.random() < 0.6:
        node.cli(
            "pack", "set", "shop", f"factor={rng.randint(2, 9)}", "regions=north,west", token=token
        )
    if rng.random() < 0.5:
        rates = f"EUR: [{{from: 2026-01-01, rate: 1.{rng.randint(1, 99)}}}]\n"
        load(node, token, shop | {"rates.yaml": rates})
    defined.queries.append("SELECT currency, valid_from, rate FROM system.rates")

    # The names sort against the order of their dependencies.
    sql(f"CREATE VIEW z_large AS SELECT * FROM sale WHERE amount > {rng.randint(0, 40)}")
    defined.add("gold.z_large", COLUMNS)
    defined.queries.append(
        "SELECT column_name FROM information_schema.columns WHERE table_name = 'z_large'"
    )
    kind = rng.choice(["VIEW", "MATERIALIZED VIEW"])
    sql(f"CREATE {kind} y_counts (place, n) AS SELECT region, count(*) FROM z_large GROUP BY 1")
    defined.add("gold.y_counts", ["place", "n"])
    defined.stored += ["y_counts"] * (kind != "VIEW")
    if rng.random() < 0.6:
        sql(
            "CREATE VIEW x_odd AS SELECT '${var.x}: ''é''' AS text,  -- a comment\n"
            "\tn / 2 AS half FROM regions"
        )
        defined.add("gold.x_odd", ["text", "half"])
    if rng.random() < 0.5:
        sql("CREATE SCHEMA unused")
    if rng.random() < 0.6:
        sql(
            "BEGIN; CREATE SCHEMA finance; "
            "CREATE VIEW finance.net AS SELECT id, amount - 1 AS net FROM silver.sale; "
            "COMMENT ON VIEW finance.net IS 'After: fees'; "
            "COMMENT ON COLUMN finance.net.net IS 'In USD'; COMMIT"
        )
        defined.add("finance.net", ["id", "net"])
        # A view reads a metric of a second pack, which reads a view.
        load(node, token, {"entities.yaml": "pack: books\n", "metrics.yaml": BOOKS})
        sql("CREATE VIEW a_ledger AS SELECT MEASURE(earned) AS net FROM metrics.books")
        defined.add("gold.a_ledger", ["net"])
    if rng.random() < 0.5:
        # The view with `*` keeps its columns.
        load(node, token, shop | {"entities.yaml": ENTITIES.format(pii=pii, more=NOTE)})

    folder = Path(tempfile.mkdtemp(dir=node.source))
    records = [
        {
            "id": f"s{n}",
            "region": rng.choice(["north", "south", "west"]),
            "amount": rng.randint(1, 99),
            "email": f"u{n}@example.com",
        }
        for n in range(20)
    ]
    (folder / "1.ndjson").write_text("".join(json.dumps(record) + "\n" for record in records))
    config = json.dumps({"url": str(folder), "stream": "sales"})
    node.cli(
        "connector", "create", "--name", "sales", "--kind", "files", "--config", config, token=token
    )
    return defined
