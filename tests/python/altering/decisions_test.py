"""Decisions about a column outlast formatting, later files, inference and the undoing of others."""

import json
from pathlib import Path

import yaml

from .shop import Shop


def shown(shop: Shop, pack: str) -> str:
    return shop.node.cli("pack", "show", pack, as_json=False).stdout


def infer(shop: Shop) -> str:
    return shop.node.cli("pack", "infer", "--connector", "from_fees", as_json=False).stdout


def test_a_folder_follows_its_source_through_formatting_and_inference(shop: Shop) -> None:
    folder = Path(shop.write("fees/0.csv", "id,cost,code,due / 11,1,a,30/01/2026")).parent
    config = json.dumps({"url": str(folder), "stream": "fees", "settle_ms": 0})
    shop.node.cli("connector", "create", "--name=from_fees", "--kind=files", "--config", config)

    def deliver(name: str, lines: str) -> None:
        shop.write(f"fees/{name}.csv", lines)
        shop.node.cli("run", "start", "from_fees", "--follow")

    pack = yaml.safe_load(infer(shop))
    pack["entities"][0]["fields"][1]["description"] = "Before tax"
    shop.pin("p", {"entities.yaml": yaml.safe_dump(pack)})
    deliver("1", "id,cost,code,due / 25,2.5,b,2026-02-01")
    shop.alter("rename-column", "fees", "cost", "n")
    shop.alter("drop-column", "fees", "code")
    shop.pin("p", {"entities.yaml": infer(shop)})
    deliver("2", "id,cost,code,due,n / 31,,c,02/03/2026,9")
    assert shop.columns("fees") == ["id", "n", "due", "n_2"]
    assert shop.values("fees") == [1, 2.5, None]
    assert shop.values("fees", "due") == ["2026-01-30", "2026-02-01", "2026-03-02"]


def test_undo_reverts_each_column_that_later_loads_do_not_need(shop: Shop) -> None:
    shop.load("parts.csv", "id,n,bin / 11,900,a / 25,1000,b", "--key=id")
    shop.alter("drop-column", "parts", "bin")
    drop = shop.node.json("undo", "parts", "--list")[0]["id"]
    wrong = shop.load("parts.csv", "id,n,junk,kg / 31,ask,x,1")["run"]
    shop.load("parts.csv", "id,n,kg,hall / 47,7.5,2,h", "--name=parts")
    before = shown(shop, "parts")
    assert shop.node.cli("undo", "parts", "--run", wrong, check=False).returncode
    assert shown(shop, "parts") == before, "a preview changes nothing"
    for operation in (wrong, drop):
        shop.node.cli("undo", "parts", "--run", operation, "--yes")
    assert shop.columns("parts") == ["id", "n", "bin", "kg", "hall"]
    assert shop.values("parts") == [7.5, 900, 1000]
    shop.node.cli("undo", "parts", "--run", wrong, "--redo", "--yes")
    assert shop.values("parts WHERE junk = 'x'") == ["ask"]
    shop.verify("parts")


def test_views_block_only_the_loss_of_a_column_that_they_name(shop: Shop) -> None:
    shop.load("parts.csv", "id,n / 11,1")
    shop.load("parts.csv", "id,n,junk / 25,ask,x")
    shop.node.cli("sql", "CREATE VIEW whole AS SELECT * FROM parts")
    assert "junk stays" in str(shop.node.json("undo", "parts", "--yes")["notes"])
    assert shop.values("whole") == [1]
    shop.node.cli("sql", "CREATE VIEW total AS SELECT sum(n) AS n FROM parts")
    assert "so view total would" in shop.refusal("parts.csv", "id,qty / 11,2", "--replace")


def test_a_chosen_type_applies_to_later_files(shop: Shop) -> None:
    head = "id,n,rate,due"
    shop.load("parts.csv", f"{head} / 11,ask,0.125,2026-01-31 / 25,2,0.5,1/30/2026")
    shop.alter("retype-column", "parts", "n", "bigint", "--null-invalid")
    assert "--round" in shop.refused("retype-column", "parts", "rate", "decimal(9,2)")
    shop.alter("retype-column", "parts", "rate", "decimal(9,2)", "--round")
    shop.alter("retype-column", "parts", "due", "date")
    assert '"ask" are null' in str(shop.load("parts.csv", f"{head} / 31,ask,0.999,2/3/2026"))
    assert shop.values("parts") == [2, None, None]
    assert shop.values("parts", "rate") == [0.13, 0.5, 1]
    assert shop.values("parts", "due") == ["2026-01-30", "2026-01-31", "2026-02-03"]
    shop.alter("retype-column", "parts", "n", "varchar(20)")
    assert shop.values("parts") == ["2", "ask", "ask"]


def test_decimals_are_rounded_to_whole_numbers(shop: Shop) -> None:
    shop.load("parts.csv", "id,n / 11,2.5 / 25,-2.5 / 31,7.49 / 47,3")
    assert "--round" in shop.refused("retype-column", "parts", "n", "bigint")
    assert shop.alter("retype-column", "parts", "n", "bigint", "--round")["invalid_values"] == 0
    shop.load("parts.csv", "id,n / 52,9.75")
    assert shop.node.sql("SELECT DISTINCT pg_typeof(n) FROM parts") == [("bigint",)]
    assert shop.values("parts") == [-3, 3, 3, 7, 10]
    shop.verify("parts")


def test_inference_records_no_decision_in_a_comment(shop: Shop) -> None:
    folder = Path(shop.write("fees/0.csv", "id,n / 11,1")).parent
    config = json.dumps({"url": str(folder), "stream": "fees", "settle_ms": 0})
    shop.node.cli("connector", "create", "--name=from_fees", "--kind=files", "--config", config)
    assert "#" not in infer(shop)
    annotated = infer(shop).replace("origin: inferred}", "origin: inferred}  # checked")
    shop.pin("p", {"entities.yaml": annotated})
    shop.node.cli("run", "start", "from_fees", "--follow")
    assert infer(shop).strip() == annotated.strip(), "the same entities are the same version"
    shop.write("fees/1.csv", "id,n / 25,2.5")
    shop.node.cli("run", "start", "from_fees", "--follow")
    assert shop.values("fees") == [1, 2.5]
    assert shown(shop, "from_fees").count("origin: inferred}  # checked") == 2


def test_two_fields_of_a_renamed_column_are_never_mixed(shop: Shop) -> None:
    shop.load("parts.csv", "id,qty / 11,1")
    shop.alter("rename-column", "parts", "qty", "n")
    shop.load("parts.csv", "id,n / 25,2")
    assert "two fields" in shop.refusal("parts.csv", "id,qty,n / 31,,3")


def test_a_correction_needs_no_guessed_version(shop: Shop) -> None:
    def export(day: int) -> None:
        shop.load("parts.csv", f"id,n,updated_at / 11,{day},2026-05-0{day} 10:00:00")

    export(5)
    shop.load("fix.csv", "id,n / 11,50 / 25,60", "--name=parts")
    export(4)
    assert shop.values("parts") == [50, 60]
    shop.verify("parts")
    export(6)
    assert shop.values("parts") == [6, 60]
