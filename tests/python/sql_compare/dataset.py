"""Tables with the same rows on both sides: how they come into a tenant of a node, and into a schema of PostgreSQL."""
from __future__ import annotations

import dataclasses
import json

from lake import Node, wait_until

# Types of columns: as expressions have them, in a pack, in PostgreSQL.
TYPES = {
    "int": ("int64", "bigint"),
    "text": ("string", "text"),
    "bool": ("bool", "boolean"),
    "date": ("date", "date"),
    "time": ("timestamp", "timestamptz"),
    "list": ("list<string>", "text[]"),
    "json": ("jsonb", "jsonb"),
}


def types(kind: str) -> tuple[str, str]:
    """`num(20,2)` is a decimal with these digits."""
    digits = kind.removeprefix("num")
    return TYPES.get(kind) or (f"decimal{digits}", f"numeric{digits}")


@dataclasses.dataclass(frozen=True)
class Dataset:
    """Tables by name: their columns, of which the first is the key, their rows, and the records of each file that they come from."""

    name: str
    columns: dict[str, dict[str, str]]
    rows: dict[str, list[tuple]]
    files: dict[str, list[list[dict]]]
    added: tuple[str, ...] = ()  # columns that the pack gains after the first file
    inserted: dict[str, list[tuple]] = dataclasses.field(default_factory=dict)  # the inserts in a table's change table

    def pack(self, without: tuple[str, ...] = ()) -> str:
        """The pack, as JSON, which is YAML."""
        def field(name: str, kind: str) -> dict[str, str]:
            return {"name": name, "type": types(kind)[0], "from": f"$.{name}" + "[*]" * (kind == "list")}

        entities = [
            {
                "name": table.capitalize(), "table": table, "streams": [table], "key": {"path": f"$.{next(iter(columns))}"},
                "version": {"path": "$.version", "type": "int64"}, "operation": {"path": "$.operation", "delete": ["delete"]},
                "fields": [field(name, kind) for name, kind in columns.items() if name not in without],
            }
            for table, columns in self.columns.items()
        ]
        return json.dumps({"pack": self.name, "entities": entities}, indent=1)

    def deliveries(self) -> list[dict[str, list[dict]]]:
        """Returns the records of each run, by table."""
        runs = range(max(map(len, self.files.values())))
        return [{table: files[run] for table, files in self.files.items() if run < len(files)} for run in runs]

    def load_node(self, node: Node) -> str:
        """Loads the tables through the connector `files`, one run for each file, into a tenant of their own; answers its token."""
        node.token = node.tenant(self.name)
        pack = node.dir / "packs" / self.name
        pack.mkdir(parents=True)

        def pin(without: tuple[str, ...]):
            (pack / "entities.yaml").write_text(self.pack(without))
            node.cli("pack", "load", str(pack), "--pin", "--tenant", self.name)

        pin(self.added)
        source = node.source / self.name
        for table in self.columns:
            (source / table).mkdir(parents=True)
            config = {"url": str(source / table), "stream": table, "settle_ms": 0}
            node.cli("connector", "create", "--tenant", self.name, "--name", table, "--kind", "files", "--config", json.dumps(config))
        for number, files in enumerate(self.deliveries()):
            if number == 1 and self.added:
                pin(())
                # A later backfill would merge the files that follow.
                wait_until("the added columns are backfilled", lambda: all(self.is_rebuilt(node, table) for table in self.columns), 300)
            for table, file in files.items():
                records = ({k: v for k, v in record.items() if number or k not in self.added} for record in file)
                lines = (json.dumps(record, default=str, ensure_ascii=False) + "\n" for record in records)
                (source / table / f"{number}.ndjson").write_text("".join(lines))
            for run in [node.run(self.name, table) for table in files]:
                done = node.settled(run, self.name)
                assert done["status"] == "succeeded", done
        counts = "SELECT " + ", ".join(f"(SELECT count(*) FROM {table})" for table in self.columns)
        wanted = tuple(len(rows) for rows in self.rows.values())
        wait_until("every row is in its table", lambda: node.sql(counts) == [wanted])
        return node.token

    def is_rebuilt(self, node: Node, table: str) -> bool:
        rebuild = node.json("table", "describe", f"silver.{table}", "--tenant", self.name).get("rebuild")
        return bool(rebuild and rebuild["done_at"] and not rebuild["reason"])

    def load_postgres(self, connection):
        """The same rows in a schema. `SELECT *` of a stored table shows `_extra`, too."""
        connection.execute(f"CREATE SCHEMA {self.name}")
        tables = [(table, columns, self.rows[table]) for table, columns in self.columns.items()]
        for table, rows in self.inserted.items():
            tables.append((f"{table}__changes", {**self.columns[table], "_change": "text"}, [(*row, "insert") for row in rows]))
        for table, columns, rows in tables:
            defined = ", ".join(f"{name} {types(kind)[1]}" for name, kind in columns.items())
            connection.execute(f"CREATE TABLE {self.name}.{table} (_extra jsonb, {defined})")
            with connection.cursor().copy(f"COPY {self.name}.{table} ({', '.join(columns)}) FROM STDIN") as copy:
                for row in rows:
                    copy.write_row([json.dumps(value) if isinstance(value, dict) else value for value in row])
