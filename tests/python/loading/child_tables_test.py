"""The elements of a list are rows that are replaced and deleted with their parent."""

import json
import random
from pathlib import Path
from typing import Any

import duckdb
import pyarrow
import pyarrow.parquet
import pytest
from lake import Node, wait_until

Record = dict[str, Any]

PACK = """pack: shop
entities:
  - name: Order
    table: orders
    streams: [orders]
    key: {path: $.id}
    VERSION
    operation: {path: $.op, delete: [delete]}
    fields:
      - {name: id, type: int64, from: $.id}
      - {name: total, type: int64, from: $.total}
  - name: Line
    table: lines
    parent: Order
    each: $.lines[*]
    fields:
      - {name: row_id, type: uuid, from: $id}
      - {name: order_id, type: int64, from: $.id, references: orders.id}
      - {name: position, type: int64, from: $position}
      - {name: sku, type: string, from: '$.lines[*].sku'}
      - {name: quantity, type: int64, from: '$.lines[*].quantity'}
      - {name: buyer, type: string, from: '$.lines[*].buyer', pii: true}
  - name: Tax
    table: taxes
    parent: Line
    each: $.lines[*].taxes[*]
    fields:
      - {name: order_id, type: int64, from: $.id}
      - {name: line, type: int64, from: '$position($.lines[*])'}
      - {name: sku, type: string, from: '$.lines[*].sku'}
      - {name: position, type: int64, from: $position}
      - {name: rate, type: int64, from: '$.lines[*].taxes[*]'}
"""
LINES = "SELECT order_id, position, sku, quantity FROM lines ORDER BY 1, 2"
TAXES = "SELECT order_id, line, sku, position, rate FROM taxes ORDER BY 1, 2, 4"


def ndjson(path: Path, *records: Record) -> str:
    path.write_text("".join(json.dumps(record) + "\n" for record in records))
    return str(path)


def order(key: int, version: int, *skus: str, **more: Any) -> Record:
    return {"id": key, "v": version, "lines": [{"sku": sku} for sku in skus], **more}


def verify(node: Node, *tables: str) -> None:
    for table in tables:
        node.cli("table", "verify", table, "--from-bronze")


class Shop:
    """A watched folder with the pack above."""

    def __init__(self, node: Node, is_versioned: bool = True, **settings: Any) -> None:
        self.node, self.files = node, 0
        version = "version: {path: $.v, type: int64}" if is_versioned else "known: [$.v]"
        self.text = PACK.replace("VERSION", version)
        self.pin(self.text)
        config = {"url": str(node.source), "stream": "orders", "settle_ms": 0, **settings}
        node.cli(
            "connector", "create", "--name=src", "--kind=files", "--config", json.dumps(config)
        )

    def pin(self, text: str, check: bool = True) -> str:
        (folder := self.node.source.parent / "pack").mkdir(exist_ok=True)
        (folder / "entities.yaml").write_text(text)
        return str(self.node.cli("pack", "load", str(folder), "--pin", check=check).stderr)

    def deliver(self, *records: Record, name: str = "") -> Record:
        self.files += 1
        ndjson(self.node.source / (name or f"{self.files:03}.ndjson"), *records)
        return self.read()

    def read(self) -> Record:
        slug = self.node.slug
        run = self.node.settled(self.node.run(slug, "src"), slug)
        assert run["status"] == "succeeded", run
        assert "ledger_residue" not in str(self.node.json("quality", "alerts"))
        return dict(run)

    def skus(self) -> list[str]:
        return [sku for _, _, sku, _ in self.node.sql(LINES)]


def test_late_and_repeated_records_give_what_duckdb_unnests(own_tenant: Node) -> None:
    node, rng, shop = own_tenant, random.Random(5), Shop(own_tenant)
    records: list[Record] = []
    for key in range(40):
        for version in range(rng.randint(1, 5)):
            lines = [
                {
                    "sku": f"s{rng.randrange(99)}",
                    "quantity": n,
                    "taxes": [7, 19][: rng.randrange(3)],
                }
                for n in range(rng.randrange(5))
            ]
            operation = "delete" if rng.random() < 0.15 else "put"
            records.append({"id": key, "v": version, "op": operation, "lines": lines})
    records += rng.sample(records, 30)
    rng.shuffle(records)
    for start in range(4):
        shop.deliver(*records[start::4])
        duck = duckdb.connect()
        duck.execute(
            f"""CREATE VIEW lines AS
            SELECT id AS order_id, generate_subscripts(lines, 1) - 1 AS position,
                   unnest(lines, max_depth := 2)
            FROM (FROM read_json('{node.source}/*.ndjson')
                  QUALIFY row_number() OVER (PARTITION BY id ORDER BY v DESC) = 1)
            WHERE op <> 'delete';
            CREATE VIEW taxes AS SELECT order_id, position AS line, sku,
              generate_subscripts(taxes, 1) - 1 AS position, unnest(taxes) AS rate FROM lines"""
        )
        for query in (LINES, TAXES):
            assert node.sql(query) == duck.execute(query).fetchall() != []
    assert node.sql("SELECT count(DISTINCT row_id) = count(*) FROM lines") == [(True,)]
    assert node.sql("SELECT count(_extra) FROM orders") == [(0,)]
    verify(node, "lines", "taxes")


def test_a_snapshot_changes_only_the_elements_that_differ(own_tenant: Node) -> None:
    node, shop = own_tenant, Shop(own_tenant, is_versioned=False, mode="snapshot")
    shop.deliver(order(1, 0, "a", "b", "c"), order(2, 0, "d"), order(3, 0, "e"), name="all.ndjson")
    run = shop.deliver(order(1, 0, "a", "x"), order(3, 0), name="all.ndjson")
    assert shop.skus() == ["a", "x"]
    changes = "SELECT _change, sku FROM lines__changes WHERE _change <> 'insert' ORDER BY 2"
    assert [(change[:6], sku) for change, sku in node.sql(changes)] == [
        ("update", "b"),
        *[("delete", sku) for sku in "cde"],
        ("update", "x"),
    ]
    refusal = node.cli("undo", "lines", "--yes", check=False).stderr
    assert "follow those of orders" in refusal
    node.cli("undo", "orders", "--run", run["id"], "--yes")
    assert shop.skus() == list("abcde")
    verify(node, "lines")


def test_rejections_never_leave_the_elements_of_another_version(own_tenant: Node) -> None:
    node, shop = own_tenant, Shop(own_tenant)
    shop.deliver(order(1, 1, "a", "b"), order(2, 1, "c"), order(3, 1, "d"))
    lines = [{"sku": "x", "quantity": "many", "taxes": [1]}, {"sku": "y", "taxes": [2], "gift": 1}]
    shop.deliver(order(1, 2, lines=lines), order(2, 2, "z", total="?"), order(3, 2, lines="none"))
    assert node.sql(LINES) == [(1, 1, "y", None), (2, 0, "c", None)]
    assert node.sql(TAXES) == [(1, 1, "y", 0, 2)]
    assert node.sql("SELECT _extra ->> 'gift' FROM lines WHERE sku = 'y'") == [("1",)]
    letters = node.sql("SELECT entity, detail FROM system.dead_letters ORDER BY source_key")
    assert [entity for entity, _ in letters] == ["Line", "Order", "Line"]
    assert letters[0][1].startswith("$.lines[0]: ") and letters[2][1] == "$.lines is not a list"
    assert not any(letter["closed_as"] for letter in node.json("deadletter", "list"))
    verify(node, "lines", "taxes")
    # The children follow a parent that accepts more.
    shop.pin(shop.text.replace("quantity, type: int64", "quantity, type: string"))
    shop.pin(
        shop.text.replace("y, type: int64", "y, type: string").replace(
            "l, type: int64", "l, type: string"
        )
    )
    for table in ("lines", "taxes"):
        node.cli("undo", table, "--run", "00000000-0000-7000-8000-000000000000", check=False)
    assert shop.skus() == ["x", "y", "z"] and len(node.sql(TAXES)) == 2


def test_children_follow_a_changed_rule_of_their_parent(own_tenant: Node) -> None:
    node, shop = own_tenant, Shop(own_tenant)

    def require(columns: str) -> None:
        rules = f"    rules: [{{name: complete, type: schema, required: [{columns}]}}]\n"
        shop.pin(shop.text.replace("  - name: Line\n", f"{rules}  - name: Line\n"))

    require("id")
    shop.deliver(order(1, 1, "a", total=5), order(2, 1, "b"))
    require("id, total")
    wait_until("the order is rejected", lambda: node.sql("SELECT id FROM orders") == [(1,)], 60)
    wait_until("its line is gone", lambda: shop.skus() == ["a"], 60)
    verify(node, "lines", "taxes")
    require("id")
    wait_until("its line returns", lambda: shop.skus() == ["a", "b"], 60)


def test_masks_lineage_and_erasure_reach_the_elements(own_tenant: Node) -> None:
    node, shop = own_tenant, Shop(own_tenant)
    shop.pin(
        shop.text.replace("$.total}", "$.total}\n      - {name: raw, type: jsonb, from: $.lines}")
    )
    gift = [{"sku": "a", "buyer": "ann@example.com", "taxes": [7]}, {"sku": "b"}]
    shop.deliver(order(1, 1, lines=gift), order(2, 1, "c"))
    shop.deliver(order(1, 2, lines=gift[:1]))
    admin = (node.data / "admin.token").read_text().strip()
    users = {role: f"{role}@example.org" for role in ("viewer", "admin")}
    tokens = {}
    for role, user in users.items():
        tenant = ("--tenant", node.slug)
        node.cli("user", "create", *tenant, "--email", user, "--role", role, token=admin)
        tokens[role] = node.json("token", "create", *tenant, "--user", user, token=admin)["secret"]
    grants = "GRANT USAGE ON SCHEMA silver TO PUBLIC; GRANT SELECT ON orders, lines TO PUBLIC"
    node.cli("sql", grants, token=tokens["admin"])
    for query in ("SELECT sku, buyer FROM lines", "SELECT id, raw FROM orders"):
        assert "ann@" in str(node.sql(query)) and "ann@" not in str(
            node.sql(query, tokens["viewer"])
        )
    [(shard, offset)] = node.sql("SELECT _address_shard, _address_offset FROM taxes")
    source = (
        f"SELECT payload FROM bronze.files_orders WHERE _shard = {shard} AND _offset = {offset}"
    )
    assert json.loads(node.sql(source)[0][0]) == order(1, 2, lines=gift[:1])

    node.cli("backup", "release", token=admin)
    node.cli("erase", "run", "--subject", "ann@example.com", "--other-rows", "erase", "--yes")
    shop.deliver(order(1, 3, "again"), order(3, 1, lines=gift))
    # The key has another owner now.
    assert node.sql("SELECT id FROM orders ORDER BY 1") == [(1,), (2,)]
    for table in ("lines", "lines__changes"):
        assert node.sql(f"SELECT sku FROM {table} ORDER BY 1") == [("again",), ("c",)]
    assert node.sql(TAXES) == []
    verify(node, "orders", "lines", "taxes")


@pytest.mark.parametrize(
    ("old", "new", "message"),
    [
        ("parent: Order", "parent: Tax", "must be an earlier entity"),
        ("each: $.lines[*]\n", "each: $.lines\n", "must name one list in the parent"),
        ("each: $.lines[*].taxes[*]", "each: $.taxes[*]", "as in $.lines[*].items[*]"),
        ("    parent: Order\n", "    parent: Order\n    key: {path: $.sku}\n", "cannot set `key`"),
        ("'$.lines[*].quantity'", "'$.refunds[*].quantity'", "incompatible with type"),
        ("type: uuid, from: $id", "type: jsonb, from: $payload", "cannot read $payload"),
    ],
)
def test_an_invalid_child_is_refused(
    own_tenant: Node, tmp_path: Path, old: str, new: str, message: str
) -> None:
    (tmp_path / "entities.yaml").write_text(PACK.replace("VERSION", "").replace(old, new))
    done = own_tenant.cli("pack", "load", str(tmp_path), "--check", check=False)
    assert done.returncode and message in done.stderr


def test_load_infers_child_tables_on_request_and_keeps_them(
    own_tenant: Node, tmp_path: Path
) -> None:
    node, file = own_tenant, tmp_path / "orders.ndjson"
    first = {"id": 11, "ship": {"to": {"city": "Oslo"}}, "tags": ["x", "y"], "lines": [{"n": 1}]}
    (plain,) = node.json("load", ndjson(file, first))
    assert [column["type"] for column in plain["columns"]] == ["int64", "jsonb", "jsonb", "jsonb"]
    (nested,) = node.json("load", str(file), "--nested", "tables")
    assert nested["child_tables"] == ["orders_tags", "orders_lines"]
    assert node.sql("SELECT ship_to_city FROM orders") == [("Oslo",)]
    assert node.sql("SELECT orders_id, tags_position, value FROM orders_tags ORDER BY 2") == [
        (11, 0, "x"),
        (11, 1, "y"),
    ]
    lines = [{"n": 2.5, "size": {"w": 3}, "parts": [[4, 5]]}]
    node.cli("load", ndjson(file, first | {"tags": []}, {"id": "B7", "lines": lines}))
    query = "SELECT orders_id, CAST(n AS text), size_w FROM orders_lines ORDER BY 1"
    assert node.sql(query) == [("11", "1.0", None), ("B7", "2.5", 3)]
    assert node.sql("SELECT count(*) FROM orders_tags") == [(0,)]
    assert node.sql("SELECT sum(value) FROM orders_lines_parts_value") == [(9,)]
    node.cli("table", "delete", "orders_tags", "--yes")
    (replaced,) = node.json("load", ndjson(file, first | {"notes": [{"text": "t"}]}), "--replace")
    assert "orders_tags" not in replaced["child_tables"]
    assert node.sql(query) == [("11", "1.0", None)]
    assert node.sql("SELECT text FROM orders_notes") == [("t",)]
    node.cli("undo", "orders", "--yes")
    assert len(node.sql(query)) == 2 and node.sql("SELECT text FROM orders_notes") == []
    verify(node, "orders", "orders_lines")


def test_load_reports_invalid_elements_apart_from_records(own_tenant: Node, tmp_path: Path) -> None:
    node, file = own_tenant, tmp_path / "orders.ndjson"
    ndjson(file, order(11, 1, "a", ship={"city": "Oslo"}), order(12, 1, "b"))
    assert "ship_city" in (text := node.cli("pack", "infer", str(file), "--nested=columns").stdout)
    assert "each:" not in text
    (planned,) = node.json("load", str(file), "--nested=tables", "--dry-run")
    assert (planned["inserted"], planned["child_tables"]) == (2, ["orders_lines"])
    node.cli("load", str(file), "--nested=tables")
    ndjson(file, order(11, 2, lines="none"), order(12, 2, "c"))
    file.write_text(file.read_text() + "{broken\n")
    for flags in (["--dry-run"], []):
        (loaded,) = node.json("load", str(file), *flags)
        assert (loaded["updated"], loaded["rejected"], len(loaded["reasons"])) == (2, 1, 1)
        assert "their child tables rejected" in str(loaded["notices"])
    assert node.sql("SELECT sku FROM orders_lines") == [("c",)]


def test_a_slice_is_replaced_with_its_elements(own_tenant: Node, tmp_path: Path) -> None:
    node, flags = own_tenant, ["--name=usage", "--key=none"]

    def deliver(name: str, month: str, *skus: str, more: tuple[str, ...] = ()) -> None:
        records = [{"month": month, "lines": [{"sku": sku}]} for sku in skus]
        node.cli("load", ndjson(tmp_path / f"2026-06-0{name}.ndjson", *records), *flags, *more)

    deliver("1", "May", "a", "b", more=("--nested=tables", "--slice=column:month"))
    deliver("2", "June", "c")
    deliver("3", "May", "d")
    assert node.sql("SELECT sku FROM usage_lines ORDER BY 1") == [("c",), ("d",)]
    node.cli("undo", "usage", "--yes")
    assert node.sql("SELECT sku FROM usage_lines ORDER BY 1") == [("a",), ("b",), ("c",)]
    verify(node, "usage_lines")


def test_an_erasure_keeps_the_list_of_a_keys_next_owner(own_tenant: Node, tmp_path: Path) -> None:
    node, file = own_tenant, tmp_path / "orders.ndjson"
    ndjson(file, order(11, 1, "a", note="person-11"))
    node.cli("load", str(file), "--nested=tables", "--key=id")
    node.cli("load", ndjson(file, order(11, 1, "b", "c", note="red")), "--replace")
    node.cli("backup", "release", token=(node.data / "admin.token").read_text().strip())
    node.cli("erase", "run", "--subject", "person-11", "--other-rows", "erase", "--yes")
    assert node.sql("SELECT sku FROM orders_lines ORDER BY 1") == [("b",), ("c",)]
    verify(node, "orders_lines")


def test_a_parquet_file_without_the_list_keeps_it(own_tenant: Node, tmp_path: Path) -> None:
    node, file = own_tenant, tmp_path / "carts.parquet"
    carts = [{"id": 11, "state": "open", "items": [{"sku": "a"}, {"sku": "b"}]}]
    pyarrow.parquet.write_table(pyarrow.Table.from_pylist(carts), file)
    node.cli("load", str(file), "--nested", "tables")
    pyarrow.parquet.write_table(pyarrow.table({"id": [11], "state": ["paid"]}), file)
    node.cli("load", str(file))
    query = "SELECT state, sku FROM carts JOIN carts_items ON carts_id = id ORDER BY 2"
    assert node.sql(query) == [("paid", "a"), ("paid", "b")]
    verify(node, "carts_items")


def test_a_connected_folder_follows_its_nested_data(own_tenant: Node) -> None:
    node = own_tenant
    ndjson(node.source / "1.ndjson", {"id": 11, "by": {"name": "Ann"}, "lines": [{"n": 1}]})
    config = json.dumps({"stream": "carts", "settle_ms": 0})
    flags = ["--config", config, "--name", "src", "--schedule", "none", "--nested", "tables"]
    node.cli("connect", "files", f"url={node.source}", *flags)
    node.cli("sync", "src")
    later = {"id": 12, "by": {"age": 40}, "lines": [{"n": "two", "gift": True}], "tags": ["t"]}
    ndjson(node.source / "2.ndjson", later)
    node.cli("sync", "src")
    assert node.sql("SELECT by_name, by_age FROM carts ORDER BY id") == [("Ann", None), (None, 40)]
    assert node.sql("SELECT n, gift FROM carts_lines ORDER BY 1") == [("1", None), ("two", True)]
    assert node.sql("SELECT value FROM carts_tags") == [("t",)]
    again = node.cli("pack", "infer", "--connector", "src").stdout
    assert again.count("parent: carts") == 2
