"""Dropping and renaming tables, and dropping, renaming and retyping columns."""

from decimal import Decimal

from lake import wait_until

from .shop import Shop

ENTITIES = """\
pack: trade
entities:
- name: Client  # billed monthly
  table: client
  streams: [clients]
  key:
    path: $.id
  fields:
  - name: id
    type: string
    from: $.id
  - name: city
    type: string
    from: $.city
  - name: size
    type: string
    from: $.size
  rules: [
    {name: located, type: schema,
  required: [city]}
  ]
- {name: Sale, table: sale, streams: [sales], key: {path: $.id},
   lookups: [{name: buyer, steps: [{table: client, on: {id: client}}]}],
   fields: [{name: client, type: string, from: $.client, references: client.id},
            {name: memo, type: string, from: $.memo},
            {name: city, type: string, lookup: buyer.city}]}"""


def test_a_dropped_name_is_free(shop: Shop) -> None:
    shop.load("parts.csv", "id,n / 11,1 / 25,2 / 31,3,4")
    assert "2 rows" in shop.node.cli("table", "delete", "parts", check=False).stderr
    shop.alter("drop", "parts")
    assert shop.node.json("connector", "list") == []
    shop.load("parts.csv", "id,label / 11,nut / 47,bolt")
    shop.node.cli("table", "rebuild", "parts")
    assert shop.columns("parts") == ["id", "label"]
    assert shop.values("parts", "id") == [11, 47]


def test_a_renamed_table_keeps_its_identity(shop: Shop) -> None:
    shop.load("parts.csv", "id,n / 11,1 / 25,2")
    table = shop.node.json("table", "describe", "parts")["id"]
    assert shop.alter("rename", "parts", "stock")["id"] == table
    shop.load("parts.csv", "id,label / 11,nut / 47,bolt")
    assert shop.load("stock.csv", "id,n / 25,5 / 31,3")["updated"] == 1
    assert shop.values("stock") == [1, 3, 5]
    assert 2 in shop.values("stock__changes")
    shop.verify("stock")
    assert shop.values("parts", "id") == [11, 47]
    assert "already exists" in shop.refused("rename", "stock", "parts")
    assert "rename table parts to stock" in shop.node.cli("audit").stdout


def test_later_loads_respect_dropped_and_renamed_columns(shop: Shop) -> None:
    shop.load("parts.csv", "id,Qty,Old Note / 11,1,a / 25,2,b")
    assert "part of the key" in shop.refused("drop-column", "parts", "id")
    assert not shop.alter("drop-column", "parts", "qty", "--dry-run")["changed"]
    shop.alter("drop-column", "parts", "old_note")
    shop.alter("rename-column", "parts", "qty", "n")
    shop.alter("rename-column", "parts", "id", "part")
    shop.load("parts.csv", "id,Qty,Old Note / 25,3,c")
    shop.load("parts.csv", "part,n,old_note / 11,4,d / 31,5,e")
    assert shop.columns("parts") == ["part", "n"]
    assert shop.values("parts") == [3, 4, 5]
    assert set(shop.values("parts__changes")) == {1, 2, 3, 4, 5}


def test_text_becomes_a_number_once_its_values_fit(shop: Shop) -> None:
    shop.load("parts.csv", "id;cost / 11;1.200,50 / 25;ask Kim / 31;3.400 / 47;later")
    refusal = shop.refused("retype-column", "parts", "cost", "decimal")
    assert '2 values ("ask Kim", "later")' in refusal
    shop.load("parts.csv", "id;cost / 25;7,25 / 47;1,00")
    assert shop.alter("retype-column", "parts", "cost", "decimal")["invalid_values"] == 0
    assert shop.node.sql("SELECT sum(cost) FROM parts") == [(Decimal("4608.75"),)]
    forced = shop.alter("retype-column", "parts", "cost", "bigint", "--null-invalid")
    assert forced["invalid_values"] == 2
    assert shop.values("parts", "cost") == [1, 3400, None, None]


def test_dependents_and_holds_prevent_changes(shop: Shop) -> None:
    shop.load("parts.csv", "id,n,spare / 11,1,a / 25,2,b")
    shop.node.cli("sql", "CREATE VIEW doubled AS SELECT 2 * n AS twice FROM parts")
    files = {
        "entities.yaml": "pack: reports",
        "marts.yaml": "marts: [{name: totals, description: Sum, sql: totals.sql, grain: [total]}]",
        "totals.sql": "SELECT sum(n) AS total FROM parts",
        "metrics.yaml": "models: [{name: stock, table: parts}]\n"
        "metrics: [{name: units, model: stock, expression: SUM(n)}]",
    }
    shop.pin("reports", files)
    changes = [
        ("delete", "parts"),
        ("rename", "parts", "other"),
        ("drop-column", "parts", "n"),
        ("rename-column", "parts", "n", "m"),
        ("retype-column", "parts", "n", "date", "--null-invalid"),
    ]
    for change in changes:
        refusal = shop.refused(*change)
        assert all(name in refusal for name in ("view doubled", "mart totals", "units")), refusal
    kept = shop.alter("drop-column", "parts", "spare")["dependents"]
    assert kept == ["view doubled", "mart totals", "metrics.stock (units)"]
    shop.node.cli("hold", "create", "case", "--table", "silver.parts")
    assert all("legal hold" in shop.refused(*change) for change in changes)
    assert shop.values("doubled", "twice") == [2, 4]


def test_a_hand_written_pack_is_edited_in_place(shop: Shop) -> None:
    shop.pin("trade", {"entities.yaml": ENTITIES})
    shop.feed("clients", "id,city,size / c1,Oslo,10")
    shop.feed("sales", "id,client,memo / s1,c1,x / s2,c2,y")
    assert "lookup buyer of sale" in shop.refused("delete", "client")
    assert "rule located, column sale.city" in shop.refused("drop-column", "client", "city")
    shop.alter("rename-column", "client", "city", "town")
    shop.alter("retype-column", "client", "size", "int64")
    shop.alter("drop-column", "sale", "memo")
    shop.alter("rename", "client", "customer")
    shop.feed("clients", "id,town,size / c2,Rome,9")
    wait_until("the lookup follows", lambda: shop.values("sale", "city") == ["Oslo", "Rome"])
    shop.alter("delete", "sale")
    assert shop.values("customer", "size") == [9, 10]
    assert "Client  # billed monthly" in shop.node.cli("pack", "show", "trade").stdout
    stale = shop.node.cli("pack", "load", str(shop.directory / "trade"), "--pin", check=False)
    assert "is now named customer" in stale.stderr
