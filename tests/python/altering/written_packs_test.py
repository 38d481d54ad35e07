"""Packs keep their meaning and their text, whatever YAML makes of a name or an editor of a file."""

import csv
from pathlib import Path

import pytest
import yaml

from .shop import Shop

HEADERS = ["id", "no", "On", "null", "1e3", "a: #b", 'it\'s "q"', "two\nlines", "売上", "*a &b"]
WRITTEN = """pack: shop # Größe
entities:
  # 売上
  - name: parts
    table: parts
    streams: [parts]
    key: &key {path: $.id}
    fields:
      - &id {name: id, type: int64, from: $.id} # the key
      - name: n # how many
        description: |
          Stück
          # not a comment
        type: int64
        from: $.n
  - {name: bins, table: bins, streams: [bins], key: *key, fields: [*id]} # flow
"""


def shown(shop: Shop, pack: str) -> str:
    return shop.node.cli("pack", "show", pack, as_json=False).stdout


def test_another_parser_reads_the_names_of_an_inferred_pack(shop: Shop) -> None:
    path = Path(shop.write("hard.csv", ""))
    numbers = list(range(101, 101 + len(HEADERS)))
    with path.open("w", newline="") as file:
        csv.writer(file).writerows([HEADERS, numbers])
    shop.node.cli("load", str(path))
    shop.alter("rename-column", "hard", "no", "yes")
    (entity,) = yaml.safe_load(shown(shop, "hard"))["entities"]
    names = [column["name"] for column in entity["fields"]]
    assert names == shop.columns("hard")
    (row,) = shop.node.json("sql", "SELECT * FROM hard")
    assert [row[name] for name in names] == numbers


@pytest.mark.parametrize("whole", [False, True], ids=["directory", "one file"])
def test_a_pack_that_was_saved_on_windows_keeps_its_lines(shop: Shop, whole: bool) -> None:
    def save(name: str, text: str) -> str:
        path = Path(shop.write(f"shop/{name}", ""))
        path.write_text(text, encoding="utf-8-sig", newline="\r\n")
        return str(path if whole else path.parent)

    def save_pack(entities: str) -> str:
        rates = "EUR: [{from: 2026-01-01, rate: 1.08}]\nGBP: [{from: 2026-01-01, rate: 1.27}]\n"
        if whole:
            text = f"# rates.yaml (pack file)\n{rates}# entities.yaml (pack file)\n{entities}"
            return save("shop.yaml", text)
        save("rates.yaml", rates)
        return save("entities.yaml", entities)

    wrong = save_pack(WRITTEN.replace("    type: int64", "    type: in64"))
    refused = shop.node.cli("pack", "load", wrong, check=False, as_json=False)
    assert 'entities.yaml:14: unknown type "in64"' in refused.stderr

    shop.node.cli("pack", "load", save_pack(WRITTEN), "--pin")
    shop.alter("rename-column", "parts", "id", "part")
    shop.alter("retype-column", "parts", "n", "string")
    text = shown(shop, "shop")
    comments = ["# Größe", "# 売上", "# the key", "# how many", "# not a comment", "# flow"]
    assert all(comment in text for comment in comments), text
    assert (shop.columns("parts"), shop.columns("bins")) == (["part", "n"], ["id"])


def test_a_configuration_can_have_byte_order_marks(shop: Shop) -> None:
    shop.pin("shop", {"entities.yaml": WRITTEN})
    exported = shop.directory / "exported"
    shop.node.cli("export", str(exported))
    plan = shop.node.json("apply", str(exported), "--dry-run")
    for path in exported.rglob("*.yaml"):
        path.write_text(path.read_text(), encoding="utf-8-sig")
    assert shop.node.json("apply", str(exported), "--dry-run") == plan
