"""A table that mirrors exports of meter readings, with DuckDB as its oracle."""

from typing import Any

import duckdb
from lake import Node, wait_until

PACK = """pack: metering
entities:
  - name: Reading
    table: reading
    streams: [readings]
    key: {path: $.id}
    fields:
      - {name: id, type: string, from: $.id}
      - {name: units, type: int64, from: $.units}
"""
TABLE = "silver.reading"


class Metering:
    def __init__(self, node: Node) -> None:
        self.node, self.exports, self.query = node, 0, ""
        self.pack = node.dir / "pack"
        self.pack.mkdir()
        (self.pack / "entities.yaml").write_text(PACK)
        node.setup(connector="meters", pack=self.pack, stream="readings", mode="replacement")

    def write(self, rows: int, where: str = "true", units: str = "i", padding: int = 0) -> None:
        self.exports += 1
        self.query = (
            f"SELECT repeat('x', {padding}) || i AS id, {units} AS units, i % 7 AS site "
            f"FROM range({rows}) t(i) WHERE {where}"
        )
        path = self.node.source / f"{self.exports:03}.ndjson"
        duckdb.execute(f"COPY ({self.query}) TO '{path}' (FORMAT json)")

    def finish(self, run: str) -> None:
        ended = self.node.settled(run, seconds=600)
        assert ended["status"] == "succeeded", ended

    def export(self, rows: int, **options: Any) -> None:
        self.write(rows, **options)
        self.finish(self.node.run(connector="meters"))
        self.check()

    def check(self, columns: str = "id, units") -> None:
        expected = duckdb.execute(f"SELECT {columns} FROM ({self.query})").fetchall()
        rows = self.node.sql(f"SELECT {columns} FROM {TABLE}")
        assert len(rows) == len(expected)
        assert not set(rows) ^ set(expected)

    def add_site_column(self) -> None:
        field = "      - {name: site, type: int64, from: $.site}\n"
        (self.pack / "entities.yaml").write_text(PACK + field)
        self.node.cli("pack", "load", str(self.pack), "--pin", check=False)

    def describe(self) -> dict[str, Any]:
        return self.node.json("table", "describe", TABLE)

    def await_rebuild(self) -> None:
        wait_until("the rebuild ends", lambda: not self.describe()["rebuild"]["reason"], 600)

    def verify(self, *options: str) -> None:
        self.node.cli("table", "verify", TABLE, *options, timeout=600)
