"""Delivers a generated table through a source or file format, and compares Silver with it."""

import json
import uuid
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import psycopg
import sources
from lake import Node
from table_files import WRITERS, as_arrow, as_json, cells
from typed_tables import DISGUISED, Column, Row, generate

Fixture = Callable[[str], Any]
OF_CELLS = ("csv", "tsv", "xlsx", "ods")
# A full-table Singer tap or Airbyte source for the schema and rows in a file.
TAP = """#!/usr/bin/env python3
import json, sys, time
def read(path):
    with open(path) as file:
        return json.load(file)
def emit(kind, **message):
    print(json.dumps({"type": kind, **message}))
if "--config" not in sys.argv:
    sys.exit()
config = read(sys.argv[sys.argv.index("--config") + 1])
schema, rows = read(config["table"])
if "--discover" in sys.argv:
    stream = {"stream": "events", "schema": schema, "key_properties": ["id"]}
    print(json.dumps({"streams": [{**stream, "replication_method": "FULL_TABLE"}]}))
elif "discover" in sys.argv:
    stream = {"name": "events", "json_schema": schema, "source_defined_primary_key": [["id"]]}
    emit("CATALOG", catalog={"streams": [{**stream, "supported_sync_modes": ["full_refresh"]}]})
elif "check" in sys.argv:
    emit("CONNECTION_STATUS", connectionStatus={"status": "SUCCEEDED"})
else:
    time.sleep(config.get("delay", 0))
    for row in rows:
        if "read" in sys.argv:
            emit("RECORD", record={"stream": "events", "data": row})
        else:
            emit("RECORD", stream="events", record=row)
"""


def running_node(directory: Path) -> Iterator[Node]:
    (tap := directory / "tap-table").write_text(TAP)
    tap.chmod(0o755)
    quick = ["ingest.commit_interval=100ms", "ingest.silver_commit_interval=100ms"]
    node = Node(directory, settings=[f"sources.taps={tap}", *quick])
    node.start()
    yield node
    node.kill()


class Delivery:
    """Makes the table `events` of a new tenant follow the generated rows."""

    declares, deletes = False, True

    def __init__(self, node: Node, kind: str, columns: list[Column], fixture: Fixture) -> None:
        self.node, self.kind, self.columns, self.fixture = node, kind, columns, fixture
        self.tenant = self.create_tenant()
        self.directory = node.dir / self.tenant
        self.directory.mkdir()

    def create_tenant(self) -> str:
        name = f"{self.kind}-{uuid.uuid4().hex[:8]}"
        self.node.token = self.node.tenant(name)
        return name

    def connect(self, config: dict[str, Any]) -> None:
        create = ["--name", "events", "--kind", self.kind, "--config", json.dumps(config)]
        self.node.cli("connector", "create", *create)

    def read(self, config: dict[str, Any]) -> None:
        """Runs the connector. The first call creates it and infers its pack."""
        if not (pack := self.directory / "pack").exists():
            pack.mkdir()
            self.connect(config)
            inferred = self.node.cli("pack", "infer", "--connector", "events", as_json=False)
            (pack / "entities.yaml").write_text(inferred.stdout)
            self.node.cli("pack", "load", str(pack), "--pin")
        run = self.node.settled(self.node.run(self.tenant, "events"), self.tenant)
        assert run["status"] == "succeeded", run


class Load(Delivery):
    def deliver(self, before: list[Row], rows: list[Row]) -> None:
        path = self.directory / f"events.{self.kind}"
        # Only the changes are loaded first, so a widened column must be rebuilt from Bronze.
        changed = [row for row in rows if row not in before]
        WRITERS[self.kind](path, self.columns, changed)
        self.node.cli("load", str(path))
        if before:
            merged = {row["id"]: row for row in before + changed}
            compare(self, self.columns, [merged[key] for key in sorted(merged)])
            WRITERS[self.kind](path, self.columns, rows)
            self.node.cli("load", str(path), "--replace")


class Arrow(Delivery):
    declares = True

    def deliver(self, _: list[Row], rows: list[Row]) -> None:
        with self.node.connect() as connection, connection.cursor() as cursor:
            cursor.adbc_ingest(
                "events", as_arrow(self.columns, rows), "replace", db_schema_name="silver"
            )


class Tap(Delivery):
    declares = True

    def deliver(self, _: list[Row], rows: list[Row]) -> None:
        properties = {
            c.name: c.type.json_schema | {"type": ["null", c.type.json_schema["type"]]}
            for c in self.columns
        }
        table = self.directory / "table.json"
        table.write_text(as_json([{"type": "object", "properties": properties}, rows]))
        self.read({"tap": "tap-table", "config": {"table": str(table)}, "full_streams": ["events"]})


class Postgres(Delivery):
    declares = True

    def deliver(self, before: list[Row], rows: list[Row]) -> None:
        if not before:
            self.url, connection = self.fixture("database").create()
            columns = ", ".join(f'"{c.name}" {c.type.sql}' for c in self.columns)
            with connection:
                connection.execute(f"CREATE TABLE events ({columns}, PRIMARY KEY (id))")
                connection.execute("CREATE PUBLICATION lakewright FOR TABLE events")
            # The pack is inferred from the empty table.
            self.read({"url": self.url})
        values = ", ".join(["%s"] * len(self.columns))
        updates = ", ".join(f'"{c.name}" = excluded."{c.name}"' for c in self.columns)
        with psycopg.connect(self.url) as connection:
            connection.execute("DELETE FROM events WHERE id <> ALL(%s)", [[r["id"] for r in rows]])
            connection.cursor().executemany(
                f"INSERT INTO events VALUES ({values}) ON CONFLICT (id) DO UPDATE SET {updates}",
                [list(row.values()) for row in rows if row not in before],
            )
        self.read({"url": self.url})


class Messages(Delivery):
    """Plain JSON messages, for which an inferred pack has no delete operation."""

    deletes = False

    def create_tenant(self) -> str:
        self.source = getattr(sources, self.kind.title())(self.node, self.fixture)
        self.node.token = self.source.token
        return self.source.name

    def connect(self, config: dict[str, Any]) -> None:
        if not self.node.json("connector", "list"):
            super().connect(config)

    def deliver(self, before: list[Row], rows: list[Row]) -> None:
        self.connect(self.source.config)
        self.source.send([as_json(row) for row in rows if row not in before])
        self.read(self.source.config)


DELIVERIES = {
    **dict.fromkeys(WRITERS, Load),
    **dict.fromkeys(["files", "push", "sqs", "kinesis"], Messages),
    **dict.fromkeys(["singer", "airbyte"], Tap),
    "arrow": Arrow,
    "postgres": Postgres,
}


def compare(delivery: Delivery, columns: list[Column], rows: list[Row]) -> None:
    if delivery.kind in OF_CELLS:
        header, *lines = cells(rows)
        rows = [dict(zip(header, line, strict=True)) for line in lines]
    names = [column.name for column in columns]
    quoted = ", ".join(f'"{name}"' for name in names)
    stored = delivery.node.sql(f"SELECT {quoted} FROM events ORDER BY id")
    assert [values[0] for values in stored] == [row["id"] for row in rows]
    for values, row in zip(stored, rows, strict=True):
        for name, value in zip(names, values, strict=True):
            expected = row[name]
            assert (type(value), value) == (type(expected), expected), f"{name}, row {row['id']}"


def check_round_trip(node: Node, kind: str, seed: int, fixture: Fixture) -> None:
    how = DELIVERIES[kind]
    columns, states = generate(seed, how.declares, how.deletes)
    delivery, before = how(node, kind, columns, fixture), []
    for rows in states:
        delivery.deliver(before, rows)
        # Cells cannot show that these columns are text until an edit does.
        unknown = DISGUISED if kind in OF_CELLS and not before else []
        compare(delivery, [column for column in columns if column not in unknown], rows)
        before = rows
    assert node.json("deadletter", "list") == []
    # This releases the replication slot, if there is one.
    node.cli("connector", "delete", "events", "--yes")
