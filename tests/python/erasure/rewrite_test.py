"""An erasure removes every stored copy of a person's rows and changes no other row."""

import datetime
import hashlib
import json
import re
from collections.abc import Iterator
from typing import Any

import pytest
from lake import Node, wait_until
from rewrite_shop import CUSTOMERS, METRICS, Shop, others

PURCHASES = """
pack: shop
entities:
  - name: Purchase
    table: purchase
    streams: [purchases]
    key: {path: $.id}
    fields:
      - {name: email, type: string, from: $.email}
  - name: Product
    table: product
    streams: [purchases]
    key: {path: $.product}
    fields:
      - {name: price, type: int64, from: $.price}
"""


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    with Node(tmp_path_factory.mktemp("rewrite")) as node:
        yield node


def hashes(node: Node) -> set[str]:
    others = {"_iceberg", "table=access_log"}
    files = [p for p in node.lake.rglob("*.parquet") if others.isdisjoint(p.parts)]
    return {hashlib.sha256(path.read_bytes()).hexdigest() for path in files}


def test_every_version_and_copy_is_removed(node: Node) -> None:
    shop = Shop(node, metrics=METRICS)
    shop.fill()
    instant = datetime.datetime.now(datetime.UTC).isoformat()
    shop.read("customers", [*others(100, 1), shop.person(6)])
    addresses = "SELECT _shard, _offset FROM bronze.files_customers ORDER BY 1, 2"
    before = shop.rows(), node.sql(addresses), node.json("run", "list")
    old_files = hashes(node)

    shop.erase()

    shop.verify("customer", "account")
    assert (shop.rows(), node.sql(addresses), node.json("run", "list")) == before
    stubs = "SELECT count(*) FROM bronze.files_customers WHERE _payload_format = 'erased'"
    assert node.sql(stubs) == [(9,)]
    assert shop.contacts() == [("Colleague",), (None,), (None,)]
    spent = f"SELECT MEASURE(total_spent) FROM metrics.spending WHERE known_at = '{instant}'"
    assert node.sql(spent) == [(sum(range(60)),)]
    assert "c25@example.com" in node.cli("explain", "row", "silver.customer", "c25").stdout
    certified = set(re.findall("[0-9a-f]{64}", node.cli("erase", "certificate", "1").stdout))
    assert old_files - hashes(node) <= certified
    assert len((hashes(node) - old_files) & certified) >= 10

    # These updates locate their rows through the rewritten key index.
    shop.read("customers", others(0, 60, 3))
    node.cli("deadletter", "replay", "--follow", check=False)
    assert node.sql("SELECT source_key FROM system.dead_letters") == [("bad",)] * 2
    shop.verify("customer")
    node.cli("table", "rebuild", "silver.customer")
    assert node.sql("SELECT count(*) FROM customer") == [(62,)]
    shop.verify("customer", "account")


def test_a_shared_key_keeps_the_records_of_other_people(node: Node) -> None:
    shop = Shop(node, PURCHASES)
    shop.read("purchases", [{"id": "1", "email": "a@example.com", "product": "2", "price": 5}])
    shop.read("purchases", [{"id": "2", "email": shop.email, "product": "2", "price": 7}])
    shop.erase()
    shop.verify("purchase", "product")
    assert node.sql("SELECT email FROM purchase") == [("a@example.com",)]
    assert node.sql("SELECT price FROM product") == [(5,)]
    changes = node.sql("SELECT _change FROM product__changes ORDER BY _changed_at")
    assert changes == [("insert",), ("delete",), ("insert",)]


def test_a_key_is_removed_from_a_range_run(node: Node) -> None:
    shop = Shop(node, PURCHASES.split("  - name: Product")[0])
    records: list[Any] = [{"id": str(n), "email": "-"} for n in range(5_000)]
    shop.read("purchases", [*records, {"id": f"{shop.marker}-1", "email": shop.email}])
    assert [run for run in node.lake.rglob("*.run") if shop.marker.encode() in run.read_bytes()]
    shop.erase()
    shop.verify("purchase")
    assert not [run for run in node.lake.rglob("*.run") if shop.marker.encode() in run.read_bytes()]
    shop.read("purchases", [records[7], {"id": "8", "email": "b@example.com"}])
    changed = "SELECT _source_key FROM purchase__changes WHERE _change = 'update_after'"
    assert node.sql(changed) == [("8",)]


def test_a_positional_key_does_not_revert_to_its_previous_row(node: Node) -> None:
    shop = Shop(node, PURCHASES.split("  - name: Product")[0])
    for emails in (["a", "b"], [shop.email, "a", "b"], ["c", shop.email, "a", "b"]):
        records: list[Any] = [{"email": email} for email in emails]
        shop.read("purchases", records, "all.ndjson", row_keys=True, mode="snapshot")
    shop.erase()
    shop.verify("purchase")
    assert node.sql("SELECT email FROM purchase ORDER BY 1") == [("a",), ("b",), ("c",)]


def test_a_table_can_lose_its_only_row_after_a_schema_change(node: Node) -> None:
    shop = Shop(node, CUSTOMERS)
    shop.read("customers", [shop.person(1, email=shop.email, city="X")])
    shop.pin(CUSTOMERS + "      - {name: city, type: string, from: $.city}\n")
    wait_until("the rebuild", lambda: node.sql("SELECT city FROM customer") == [("X",)])
    shop.erase()
    shop.verify("customer")
    tenant = json.dumps(node.sql("SELECT path FROM system.files"))
    [root] = set(re.findall("tenant_id=[^/]+", tenant))
    assert not [path for path in node.objects(f"silver/{root}") if path.endswith(".run")]
    shop.read("customers", others(0, 2))
    assert node.sql("SELECT name FROM customer__history ORDER BY 1") == [("N0",), ("N1",)]
