"""A file of direct sales gives the same rows however it is saved, or is refused with its cause."""

import json
from collections.abc import Iterator
from datetime import date
from decimal import Decimal

import openpyxl
import pytest
from euro_workbooks import WORKBOOKS
from lake import INGEST_PACK, Node, run_id

HEADER = "invoice_id,customer_id,invoice_date,amount,currency"


@pytest.fixture(scope="module")
def seller(shared_node: Node) -> Iterator[Node]:
    shared_node.token = shared_node.tenant("direct-files")
    shared_node.cli("pack", "load", str(INGEST_PACK), "--pin")
    yield shared_node


def load(node: Node, text: str, table: str = "direct_invoice", *flags: str) -> str:
    """Returns all that the command prints."""
    (file := node.dir / "sales.csv").write_text(text)
    done = node.cli("load", str(file), "--name", table, "--reload", *flags, check=False)
    return json.dumps(json.loads(done.stdout or "0"), ensure_ascii=False) + done.stderr


@pytest.mark.parametrize(
    "text",
    [
        f"{HEADER}\n@,acme,2026-01-31,1200.50,EUR",
        'Invoice ID,Customer ID,Invoice Date,Amount,Currency\n@,acme,31 Jan 2026,"€1,200.50",eur',
        "\ufeffinvoiceId;customer-id;InvoiceDate;AMOUNT;currency\r\n"
        "@;acme;31.01.2026;1200.50 EUR;EUR",
        f'{HEADER}\n@,acme,"January 31, 2026",1200.5,EUR',
    ],
)
def test_spellings_give_the_same_row(seller: Node, text: str) -> None:
    number = f"I-{len(text)}"
    printed = load(seller, text.replace("@", number))
    columns = "customer_id, invoice_date, amount, upper(currency)"
    rows = seller.sql(f"SELECT {columns} FROM direct_invoice WHERE invoice_id = '{number}'")
    assert rows == [("acme", date(2026, 1, 31), Decimal("1200.50"), "EUR")], printed


@pytest.mark.parametrize(
    ("text", "cause"),
    [
        ("invoice_id,customer_id,invoice_date,amount\nX,a,2026-01-31,€500", "amount is €500, but"),
        (f"{HEADER}\nX,a,2026-01-31,£500,EUR", "the column currency does not name that currency"),
        (f'{HEADER}\nX,a,2026-01-31,€500," "', "amount is €500, but"),
        (f"{HEADER}\nX,a,2026-01-31,500 kr,", "amount is 500 kr, but"),
        (f"{HEADER},Tax\nX,a,2026-01-31,500,,€95", "tax is €95, but"),
        (f"{HEADER}\nX,a,31.01.2026,1.200,EUR", "may separate thousands"),
        (f"{HEADER}\nX,a,31.01.2026,12.500 €,EUR", "may separate thousands"),
        (f"{HEADER}\nX,a,31/01/2026,500,", "31/01/2026"),
        (f"{HEADER},Due On\nX,a,2026-01-31,500,,2026-02-28", 'has no column for "Due On"'),
    ],
)
def test_a_refusal_names_its_cause(seller: Node, text: str, cause: str) -> None:
    assert cause in load(seller, text)
    assert seller.sql("SELECT amount FROM direct_invoice WHERE invoice_id = 'X'") == []


def test_the_format_of_a_cell_names_its_currency(seller: Node) -> None:
    def load_workbook(currency: str | None) -> str:
        workbook = openpyxl.Workbook()
        workbook.active.append(HEADER.split(","))
        for row, amount in enumerate((1200.5, -12.25), start=2):
            workbook.active.append([f"W-{row}", "acme", date(2026, 1, 31), amount, currency])
            workbook.active.cell(row, 4).number_format = "#,##0.00\\ [$€-407]"
        workbook.save(file := seller.dir / "sales.xlsx")
        done = seller.cli("load", str(file), "--name", "direct_invoice", check=False)
        return done.stdout + done.stderr

    stored = "SELECT round(amount), currency FROM direct_invoice WHERE invoice_id LIKE 'W-%'"
    assert "the column currency does not name that currency" in load_workbook(None)
    assert seller.sql(stored) == []
    printed = load_workbook("EUR")
    assert sorted(seller.sql(stored)) == [(-12, "EUR"), (1201, "EUR")], printed


@pytest.mark.parametrize("name", WORKBOOKS)
def test_a_load_sees_the_currency_of_every_kind_of_workbook(seller: Node, name: str) -> None:
    (file := seller.dir / name).write_bytes(WORKBOOKS[name]())
    done = seller.cli("load", str(file), "--name", "direct_invoice", check=False)
    assert "the column currency does not name that currency" in done.stdout + done.stderr
    assert seller.sql("SELECT 1 FROM direct_invoice WHERE invoice_id LIKE '%-unstated'") == []


def test_a_watched_folder_sees_the_currency_of_every_kind_of_workbook(
    seller: Node, monkeypatch: pytest.MonkeyPatch
) -> None:
    (folder := seller.dir / "invoices").mkdir()
    for name, write in WORKBOOKS.items():
        (folder / name).write_bytes(write())
    monkeypatch.setattr(seller, "token", seller.tenant("direct-folder"))
    config = json.dumps({"url": str(folder), "stream": "direct_invoice"})
    seller.cli("pack", "load", str(INGEST_PACK), "--pin")
    seller.cli("connector", "create", "--name", "bills", "--kind", "files", "--config", config)
    seller.settled(run_id(seller.cli("run", "start", "bills").stdout), "direct-folder")
    stated = sorted(f"{name.split('.')[0]}-stated" for name in WORKBOOKS)
    stored = seller.sql("SELECT invoice_id, amount, currency FROM direct_invoice")
    assert sorted(stored) == [(number, Decimal("1200.50"), "EUR") for number in stated]
    causes = seller.sql("SELECT detail FROM system.dead_letters")
    assert ["does not name that currency" in detail for (detail,) in causes] == [True] * len(stated)


def test_a_manual_entry_is_in_dollars(seller: Node) -> None:
    header = "Entry ID,Day,Debit Account,Credit Account,Amount,Reason"
    printed = load(seller, f"{header}\nM-1,2026-01-31,fees,bank,€5,Charges", "manual_entry")
    assert "it must be in USD" in printed
    load(seller, f"{header}\nM-2,2026-01-31,fees,bank,$5,Charges", "manual_entry")
    assert seller.sql("SELECT entry_id, amount FROM manual_entry") == [("M-2", 5)]


def test_a_setting_must_name_a_currency(seller: Node) -> None:
    (pack := seller.dir / "priced").mkdir()
    (pack / "entities.yaml").write_text(
        "pack: priced\nsettings: {currency: USD}\nentities:\n"
        "  - {name: Price, table: price, streams: [price], key: {path: $.id},\n"
        "     fields: [{name: id, type: string, from: $.id}]}\n"
    )
    (pack / "setting-types.yaml").write_text("currency: {format: currency}")
    seller.cli("pack", "load", str(pack), "--pin")
    seller.cli("pack", "set", "priced", "currency=eur")
    (pack / "pack.settings.yaml").write_text("currency: EUX")
    for command in (("set", "priced", "currency=EUX"), ("load", str(pack), "--pin")):
        assert "code of ISO 4217" in seller.cli("pack", *command, check=False).stderr
