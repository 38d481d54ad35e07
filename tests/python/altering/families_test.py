"""A table is deleted and restored together with its child tables."""

import json

import yaml

from .shop import Shop

FAMILY = ["carts", "carts_items", "carts_items_taxes"]


def load_cart(shop: Shop, cart: int) -> None:
    items = [{"sku": f"s{n}", "taxes": [{"rate": cart + n}]} for n in range(2)]
    path = shop.write(f"{cart}.ndjson", json.dumps({"id": cart, "items": items}))
    shop.node.cli("load", path, "--name", "carts", "--nested", "tables", "--key", "id")


def silver(shop: Shop) -> list[str]:
    names = (table["table"].removeprefix("silver.") for table in shop.node.json("table", "list"))
    return sorted(name for name in names if name in FAMILY)


def test_a_family_goes_and_returns_in_one_step(shop: Shop) -> None:
    node = shop.node
    load_cart(shop, 70)
    node.cli("sql", "CREATE VIEW rates AS SELECT rate FROM carts_items_taxes")
    assert "view rates" in shop.refused("delete", "carts")
    assert silver(shop) == FAMILY
    node.cli(
        "sql",
        """DROP VIEW rates; ALTER TABLE carts_items ENABLE ROW LEVEL SECURITY;
        CREATE POLICY known ON carts_items USING (carts_id IN (SELECT id FROM carts))""",
    )
    policies = node.sql(query := "SELECT tablename, policyname FROM pg_policies")

    notes = " ".join(shop.alter("delete", "carts")["notes"])
    assert "carts_items is also deleted, with 2 rows" in notes and "carts_items_taxes" in notes
    assert silver(shop) == []
    (deleted,) = node.json("table", "list", "--deleted")
    assert deleted["children"] == [f"silver.{name}" for name in FAMILY[1:]]

    assert node.json("table", "undelete", "carts_items_taxes")["table"] == "silver.carts"
    assert node.json("table", "list", "--deleted") == [] and node.sql(query) == policies
    node.cli("sql", "DROP POLICY known ON carts_items")
    load_cart(shop, 80)
    assert shop.values("carts_items_taxes", "rate") == [70, 71, 80, 81]
    shop.verify("carts_items_taxes")


def test_a_child_that_was_deleted_first_brings_its_parent_back(shop: Shop) -> None:
    load_cart(shop, 70)
    shop.alter("delete", "carts_items")
    assert silver(shop) == ["carts"]
    shop.alter("delete", "carts")
    assert "silver.carts, which is also back" in str(shop.node.json("table", "undelete", FAMILY[1]))
    assert shop.values("carts_items_taxes", "rate") == [70, 71]


def test_nothing_returns_while_a_childs_name_is_taken(shop: Shop) -> None:
    load_cart(shop, 70)
    shop.alter("delete", "carts")
    shop.load("carts_items.csv", "id,n / 11,1 / 25,2")
    refused = shop.node.cli("table", "undelete", "carts", check=False)
    assert "silver.carts_items" in refused.stderr and silver(shop) == ["carts_items"]
    assert shop.values("carts_items") == [1, 2]


def test_a_parent_stays_deleted_if_its_child_cannot_return(shop: Shop) -> None:
    load_cart(shop, 70)
    shop.alter("delete", "carts_items")
    shop.alter("delete", "carts")
    shop.node.cli("sql", "CREATE VIEW carts_items_taxes AS SELECT 1 AS n")
    refused = shop.node.cli("table", "undelete", "carts_items", check=False)
    assert "view carts_items_taxes" in refused.stderr and silver(shop) == []


def test_a_family_returns_unchanged_to_a_pack_that_has_changed(shop: Shop) -> None:
    def entities() -> dict[str, object]:
        pack = yaml.safe_load(shop.node.cli("pack", "show", "carts", as_json=False).stdout)
        return {entity["table"]: entity for entity in pack["entities"]}

    load_cart(shop, 70)
    family = entities()
    tills = {"name": "tills", "table": "tills", "streams": ["tills"], "key": {"path": "$.id"}}
    tills["fields"] = [{"name": "id", "type": "int64", "from": "$.id"}]
    pack = {"pack": "carts", "entities": [*family.values(), tills]}
    shop.pin("both", {"entities.yaml": yaml.safe_dump(pack)})
    shop.alter("delete", "carts")
    shop.alter("rename", "tills", "desks")
    shop.node.cli("table", "undelete", "carts")
    returned = entities()
    assert returned.pop("desks") and returned == family
    assert shop.values("carts_items_taxes", "rate") == [70, 71]
    shop.verify("carts")
