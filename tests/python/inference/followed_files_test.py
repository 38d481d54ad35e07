"""The pack of a watched folder or a tap follows the schema of later records."""

import json
import re
from collections.abc import Iterator
from decimal import Decimal
from typing import Any

import pyarrow as pa
import pyarrow.parquet as pq
import pytest
from deliveries import running_node
from lake import Node


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    yield from running_node(tmp_path_factory.mktemp("followed"))


class Source:
    """A tenant with one connector, whose stream is `events`."""

    def __init__(self, node: Node, tenant: str) -> None:
        node.token = node.tenant(tenant)
        self.node, self.folder, self.pack = node, node.source / tenant / "in", node.dir / tenant
        self.folder.mkdir(parents=True)
        self.pack.mkdir()

    def infer(self, kind: str = "files", **config: Any) -> str:
        text = json.dumps(config or {"url": str(self.folder), "stream": "events", "settle_ms": 0})
        self.node.cli("connector", "create", "--name", "src", "--kind", kind, "--config", text)
        return self.node.cli("pack", "infer", "--connector", "src", as_json=False).stdout

    def run(self, pack: str = "", check: bool = True) -> int:
        if pack:
            (self.pack / "entities.yaml").write_text(pack)
            self.node.cli("pack", "load", str(self.pack), "--pin")
        return self.node.cli("run", "start", "src", "--follow", check=check).returncode

    def rows(self, columns: str) -> list[Any]:
        return self.node.sql(f"SELECT {columns} FROM events ORDER BY id")

    def alerts(self, kind: str) -> str:
        raised = self.node.json("quality", "alerts")
        return " ".join(alert["message"] for alert in raised if alert["kind"] == kind)


def test_csv_columns_are_added_respelled_and_widened(node: Node) -> None:
    source = Source(node, "csv")
    (source.folder / "a.csv").write_text("id,Unit Cost,gate\n1,4,12\n2,5,13\n")
    source.run(source.infer())
    assert not source.alerts("schema_changed")
    (source.folder / "b.csv").write_text("id,unit_cost,gate,seats\n3,4.25,14,9\n")
    (source.folder / "c.csv").write_text("id,gate,unit_cost,seats\n4,007,1,8\n")
    source.run()
    expected = [(4, "12", None), (5, "13", None), (Decimal("4.25"), "14", 9), (1, "007", 8)]
    assert source.rows("unit_cost, gate, seats") == expected
    (source.folder / "d.csv").write_text("id,gate,unit_cost,seats\n5,1,unsure,8\n")
    source.run()
    assert source.rows("unit_cost") == [("4",), ("5",), ("4.25",), ("1",), ("unsure",)]
    assert 'because of "unsure"' in source.alerts("schema_changed")
    assert "only postgres" in node.cli("connector", "verify", "src", check=False).stderr


def test_a_json_field_that_disappears_is_reported(node: Node) -> None:
    source = Source(node, "json")
    (source.folder / "a.ndjson").write_text('{"id":1,"fee":3,"x":0.5,"rare":1}\n{"id":2,"fee":4}\n')
    source.run(source.infer())
    (source.folder / "b.ndjson").write_text('{"id":3,"charge":5,"x":0.123456789}\n')
    source.run()
    assert source.rows("fee, charge, x") == [
        (3, None, 0.5),
        (4, None, None),
        (None, 5, 0.123456789),
    ]
    missing = source.alerts("column_missing")
    assert "events.fee" in missing and "rare" not in missing
    assert "x is now approximate" in source.alerts("schema_changed")
    node.cli("table", "retype-column", "events", "x", "decimal(38,9)", "--yes")
    assert source.rows("x")[2] == (Decimal("0.123456789"),)


def test_every_value_of_a_large_batch_counts(node: Node) -> None:
    source = Source(node, "late")
    (source.folder / "a.ndjson").write_text(
        '{"id":1,"gate":1,"row":1}\n{"id":2,"gate":1,"row":1}\n'
    )
    source.run(source.infer())
    records = [{"id": n, "gate": "007" if n == 900 else n, "row": 1} for n in range(3, 1_000)]
    (source.folder / "b.json").write_text(json.dumps(records))
    lines = "".join(f"{n},1,{'08' if n == 1_900 else 18}\n" for n in range(1_000, 2_000))
    (source.folder / "c.csv").write_text(f"id,gate,row\n{lines}")
    source.run()
    rows = source.rows('gate, "row"')
    assert (rows[899], rows[1_899]) == (("007", "1"), ("1", "08"))


def test_a_hand_written_pack_reports_a_nested_field_that_disappears(node: Node) -> None:
    source = Source(node, "nested")
    (source.folder / "a.ndjson").write_text('{"id":1,"to":{"city":"Oslo"},"note":"x"}\n')
    source.infer()
    fields = [
        {"name": p.split(".")[-1], "type": "string", "from": f"$.{p}"} for p in ("to.city", "note")
    ]
    entity = {"name": "events", "table": "events", "streams": ["events"], "key": {"path": "$.id"}}
    source.run(json.dumps({"pack": "own", "entities": [entity | {"fields": fields}]}))
    records = [
        {"id": n, "to": {"city" if n < 400 else "town": "Bern"}, "note": None} for n in range(500)
    ]
    (source.folder / "b.json").write_text(json.dumps(records))
    source.run()
    missing = source.alerts("column_missing")
    assert "events.city" in missing and "note" not in missing


def test_a_wider_parquet_type_waits_for_a_hand_written_pack(node: Node) -> None:
    source = Source(node, "parquet")
    pq.write_table(pa.table({"id": [1, 2], "n": [1, 2]}), source.folder / "a.parquet")
    pack = re.sub(r"follows: \w+", "follows: false", source.infer())
    source.run(pack)
    pq.write_table(pa.table({"id": [3], "n": [Decimal("0.5")]}), source.folder / "b.parquet")
    assert source.run(check=False)
    assert "events.n needs `type: 'decimal(20,1)'`" in source.alerts("schema_mismatch")
    source.run(pack.replace("'$.n', type: int64", "'$.n', type: 'decimal(20,1)'"))
    assert source.rows("n") == [(1,), (2,), (Decimal("0.5"),)]


def test_a_snapshot_of_a_tap_changes_its_schema(node: Node) -> None:
    source = Source(node, "tap")
    table = source.folder / "table.json"

    def offer(rows: list[dict[str, Any]], **types: str) -> None:
        properties = {name: {"type": [kind]} for name, kind in types.items()}
        table.write_text(json.dumps([{"type": "object", "properties": properties}, rows]))

    offer([{"id": n, "n": n, "old": "x"} for n in (1, 2)], id="integer", n="integer", old="string")
    config = {"table": str(table)}
    source.run(source.infer("singer", tap="tap-table", config=config, full_streams=["events"]))
    offer([{"id": 2, "n": "02", "fresh": True}], id="integer", n="string", fresh="boolean")
    source.run()
    assert source.rows("id, n, fresh") == [(2, "02", True)]
    assert "events.old" in source.alerts("column_missing")
