"""A small lake, and a PostgreSQL database with the same tables to compare clients' results with."""

import contextlib
import json
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

import psycopg
import servers
from bi_drivers import Login
from lake import Node

USER = "user@acme.example"
PACK = """
pack: shop
entities:
  - name: Customer
    table: customer
    streams: [sales]
    key: {path: $.email}
    fields:
      - {name: id, type: uuid, from: $id}
      - {name: email, type: string, from: $.email}
  - name: Sale
    table: sale
    streams: [sales]
    key: {path: $.sale_no, and: [$.line]}
    fields:
      - {name: sale_no, type: string, from: $.sale_no, description: The number on the receipt.}
      - {name: line, type: int64, from: $.line}
      - {name: email, type: string, from: $.email, references: customer.email}
      - {name: amount, type: 'decimal(12,2)', from: $.amount}
      - {name: paid, type: bool, from: $.paid}
      - {name: sold_at, type: timestamp, from: $.sold_at}
      - {name: due, type: date, from: $.due}
"""
FIELDS = ("sale_no", "line", "email", "amount", "paid", "sold_at", "due")
SALES = [
    ("s1", 1, "a@example.com", "10.50", True, "2026-01-31T22:30:00Z", "2026-03-01"),
    ("s1", 2, "a@example.com", "-0.05", False, "2026-01-31T22:30:00.000001Z", None),
    ("s2", 1, "b@example.com", None, None, "2026-02-14T08:00:00Z", "2026-04-30"),
    ("s3", 1, "b@example.com", "1200.00", True, "2026-05-03T23:59:59.5Z", None),
]
VIEW = (
    'CREATE VIEW gold.totals AS SELECT email AS "order", count(*) AS "Lines" FROM sale GROUP BY 1'
)
KEYS = """
ALTER TABLE customer ADD PRIMARY KEY (id), ADD UNIQUE (email);
ALTER TABLE sale ADD PRIMARY KEY (sale_no, line),
  ADD FOREIGN KEY (email) REFERENCES customer (email);
COMMENT ON COLUMN sale.sale_no IS 'The number on the receipt.';
REVOKE ALL ON sale, customer, totals FROM CURRENT_USER;
GRANT SELECT ON sale, customer, totals TO CURRENT_USER;
"""
# By the start of the Arrow type's name.
TYPES = {
    "Utf8": "text",
    "Int64": "bigint",
    "Boolean": "boolean",
    "Date32": "date",
    "Timestamp": "timestamptz",
    "Decimal128(12, 2)": "numeric(12,2)",
}


@dataclass
class Shop:
    node: Node
    lake: Login
    postgres: Login

    def compare(self, query: str) -> None:
        """Asserts that a query has PostgreSQL's column names and rows."""
        assert result(self.lake, query) == result(self.postgres, query)


def load(node: Node) -> None:
    (pack := node.dir / "shop").mkdir()
    (pack / "entities.yaml").write_text(PACK)
    records = (json.dumps(dict(zip(FIELDS, sale, strict=True))) + "\n" for sale in SALES)
    (node.source / "sales.ndjson").write_text("".join(records))
    node.setup(pack=pack, stream="sales")
    assert node.settled(node.run())["status"] == "succeeded"
    node.sql(VIEW)


def copy_table(node: Node, table: str, target: psycopg.Connection) -> None:
    """Reads through Flight SQL, so that the copy does not depend on the listener under test."""
    columns = node.sql(
        "SELECT column_name, data_type, is_nullable FROM information_schema.columns"
        f" WHERE table_schema = 'silver' AND table_name = '{table}'"
        " AND NOT starts_with(column_name, '_') ORDER BY ordinal_position"
    )
    definitions = []
    for name, arrow, nullable in columns:
        matches = [sql for start, sql in TYPES.items() if arrow.startswith(start)]
        assert matches, arrow
        definitions.append(f"{name} {matches[0]} {'NOT' if nullable == 'NO' else ''} NULL")
    target.execute(f"CREATE TABLE silver.{table} ({', '.join(definitions)})")
    with target.cursor().copy(f"COPY {table} FROM STDIN") as copy:
        for row in node.sql(f"SELECT {', '.join(column[0] for column in columns)} FROM {table}"):
            copy.write_row(row)


@contextlib.contextmanager
def open_shop(directory: Path) -> Iterator[Shop]:
    node = Node(directory, settings=["ingest.silver_commit_interval=200ms"])
    node.start()
    try:
        load(node)
        with servers.listening(search_path="gold,silver", timezone="UTC") as server:
            with psycopg.connect(server.url("postgres"), autocommit=True) as admin:
                admin.execute(f'CREATE USER "{USER}"')
                admin.execute(f'CREATE DATABASE acme OWNER "{USER}"')
            lake = node.postgres(user=USER, dbname="acme")
            postgres = {**lake, "port": server.port, "password": "unused"}
            with psycopg.connect(**postgres) as target:
                target.execute("CREATE SCHEMA silver; CREATE SCHEMA gold")
                copy_table(node, "customer", target)
                copy_table(node, "sale", target)
                target.execute(f"{VIEW}; {KEYS}")
            yield Shop(node, lake, postgres)
    finally:
        node.kill()


def result(login: Login, query: str) -> tuple[list[str], list[tuple]]:
    """Returns a query's column names and rows."""
    with psycopg.connect(**login, autocommit=True) as connection:
        cursor = connection.execute(query)
        return [column.name for column in cursor.description or []], cursor.fetchall()


def statements(*names: str) -> dict[str, str]:
    """Returns the statements in the named files, by the comment above each."""
    by_title = {}
    for name in names:
        text = (Path(__file__).parent / "statements" / f"{name}.sql").read_text()
        for block in text.split("\n\n")[1:]:
            title, query = block.split("\n", 1)
            by_title[f"{name}: {title.removeprefix('-- ')}"] = query
    return by_title
