"""Compares through the PostgreSQL connector and listener, including the types of the results."""

import json
import re

import psycopg
from cdc.replica import Replica
from lake import Node

from .answers import plain
from .dataset import Dataset, types
from .sides import PARALLEL, SECONDS, Sides, Verdict

# Types that only a database declares.
NATIVE = {
    "customer_id": "integer",
    "qty": "integer",
    "minutes": "smallint",
    "status": "varchar(10)",
    "since": "timestamp",
}


def replicate(data: Dataset, node: Node, port: int) -> Replica:
    """Creates the tables in PostgreSQL, and replicates the changes of each file in one run."""
    definitions = []
    for table, columns in data.columns.items():
        defined = (f"{name} {NATIVE.get(name, types(kind)[1])}" for name, kind in columns.items())
        key = next(iter(columns))
        definitions.append(f"CREATE TABLE {table} ({', '.join(defined)}, PRIMARY KEY ({key}))")
    replica = Replica(node, port, "; ".join(definitions), f"FOR TABLE {', '.join(data.columns)}")
    replica.infer()
    with psycopg.connect(replica.url, autocommit=True) as source:

        def insert(table: str, records: list[dict]) -> None:
            rows = f"json_populate_recordset(NULL::{table}, %s)"
            text = json.dumps(records, default=str)
            source.execute(f"INSERT INTO {table} SELECT * FROM {rows}", [text])

        for files in data.deliveries():
            for table, records in files.items():
                key = next(iter(data.columns[table]))
                latest = {record[key]: record for record in records}
                with source.transaction():
                    source.execute(f"DELETE FROM {table} WHERE {key} = ANY (%s)", [list(latest)])
                    insert(table, [r for r in latest.values() if "operation" not in r])
            replica.run()
        for table, rows in data.inserted.items():
            source.execute(f"CREATE TABLE {table}__changes (LIKE {table}, _change text)")
            names = [*data.columns[table], "_change"]
            records = [dict(zip(names, (*row, "insert"), strict=True)) for row in rows]
            insert(f"{table}__changes", records)
    return replica


class ListenerSides(Sides):
    """Connections to a replicated database and to the node's PostgreSQL listener."""

    def __init__(self, replica: Replica) -> None:
        options = {"autocommit": True, "options": f"-c statement_timeout={SECONDS}s"}
        self.postgres = psycopg.connect(replica.url, **options)
        self.node = psycopg.connect(**replica.node.postgres(), **options)
        self.node.execute("SET select_extra = off")
        self.set_mode(PARALLEL)
        self.others = {}
        self.types: dict[psycopg.Connection, list[str]] = {}

    def set_mode(self, mode: str) -> None:
        self.node.execute(f"SET {mode}")

    def fetch(self, connection: psycopg.Connection, sql: str) -> list[list]:
        cursor = connection.execute(sql, prepare=False)
        names = (re.sub(r"\(.*\)", "", column.type_display) for column in cursor.description)
        # Clients decode both alike, and PostgreSQL's choice depends on the order of the operands.
        self.types[connection] = [name.replace("varchar", "text") for name in names]
        return [[plain(value) for value in row] for row in cursor]

    def expected(self, sql: str) -> list[list]:
        return self.fetch(self.postgres, sql)

    def answered(self, sql: str, mode: str = PARALLEL) -> list[list]:
        return self.fetch(self.node, sql)

    def compare(self, sql: str, is_ordered: bool = False, other: str | None = None) -> Verdict:
        self.types.clear()
        verdict = super().compare(sql, is_ordered, other)
        got, want = self.types.get(self.node), self.types.get(self.postgres)
        return Verdict("mistyped", got, want) if got and want and got != want else verdict
