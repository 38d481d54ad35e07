"""A finance user enters direct sales, closes a month and exports its journal."""

import csv
import json
from collections import Counter
from datetime import UTC, date, datetime, timedelta
from decimal import Decimal
from pathlib import Path

from console_review import review
from console_setup import press
from console_site import Site, Visit
from lake import ROOT
from playwright.sync_api import Page, expect

LAST_MONTH = (datetime.now(UTC).date().replace(day=1) - timedelta(1)).replace(day=1)
CLOSED = (LAST_MONTH - timedelta(1)).replace(day=1)
END = CLOSED.replace(year=CLOSED.year + 1) - timedelta(1)


def download(page: Page, name: str) -> list[str]:
    with page.expect_download() as started:
        page.get_by_text(name).click()
    return Path(started.value.path()).read_text("utf-8-sig").splitlines()


def upload(page: Page, tab: str, folder: Path, *records: dict[str, object]) -> None:
    """Fills in the template of a tab, and uploads it under the template's name."""
    page.get_by_role("link", name=tab, exact=True).click()
    [header] = download(page, "Download template")
    with (file := folder / "template.csv").open("w", newline="") as out:
        writer = csv.DictWriter(out, header.split(","))
        writer.writeheader()
        writer.writerows(records)
    page.get_by_label("CSV or Excel file").set_input_files(file)
    press(page, "Upload")


def invoice(number: str, amount: object, **more: object) -> dict[str, object]:
    return {"invoice_id": number, "invoice_date": CLOSED, "amount": amount} | more


def journal(page: Page, month: date) -> list[dict[str, str]]:
    page.goto(f"/close?month={month:%Y-%m}")
    return list(csv.DictReader(download(page, "Download journal")))


def balances(lines: list[dict[str, str]]) -> dict[str, Decimal]:
    net = Counter()
    for line in lines:
        net[line["account_number"]] += Decimal(line["debit_usd"] or 0) - Decimal(
            line["credit_usd"] or 0
        )
    return {account: amount for account, amount in net.items() if amount}


def test_finance_keeps_the_books(site: Site, visit: Visit, tmp_path: Path) -> None:
    owner = site.tenant("books")
    site.cli(owner, "pack", "load", ROOT / "packs" / "aws-partner", "--pin")
    finance = site.user("books", "viewer")
    site.cli(owner, "access", "preset", "finance", "--user", "viewer@books.example")
    page = visit(finance)
    page.set_default_timeout(300_000)
    page.goto("/")
    page.get_by_role("link", name="Month end").click()
    page.get_by_role("link", name="Exchange rates").click()
    form = page.locator("form", has=page.get_by_role("button", name="Save rate"))
    for name, value in {"currency": "EUT", "rate": "1.25", "from": "2020-01-01"}.items():
        form.locator(f"[name={name}]").fill(value)
    press(page, "Save rate")
    # The other fields keep what was typed.
    expect(form.get_by_role("alert")).to_contain_text("EUT is not the code of a currency")
    form.locator("[name=currency]").fill("EUR")
    press(page, "Save rate")
    expect(page.locator("main")).to_contain_text("1 EUR = 1.25 USD")

    page.goto("/close")
    page.get_by_role("link", name="Direct sales").click()
    contract = {"contract_id": "C-1", "customer_id": "alder", "customer_name": "Alder"}
    term = {"start_date": CLOSED, "end_date": END, "value": 9600, "currency": "EUR"}
    upload(page, "Contracts", tmp_path, contract | term)
    upload(page, "Invoices", tmp_path, invoice("I-1", 9600, contract_id="C-1"), invoice("I-2", 1))
    expect(page.get_by_role("alert")).to_contain_text("nothing was saved because of 1 invalid row")
    expect(page.get_by_role("region", name="Latest rows")).to_have_count(0)
    upload(page, "Invoices", tmp_path, invoice("I-1", 9600, contract_id="C-1"))
    review(page, "books-invoices")
    payment = {"payment_id": "P-1", "invoice_id": "I-1", "paid_on": CLOSED, "amount": 4800}
    upload(page, "Payments", tmp_path, payment)
    numbers = {"bank": 1000, "receivables": 1200, "deferred_revenue": 2400, "revenue": 4000}
    mapping = [{"account": name, "account_number": number} for name, number in numbers.items()]
    upload(page, "Account numbers", tmp_path, *mapping)
    site.cli(owner, "mart", "rebuild", "journal_accounts")

    page.get_by_role("link", name="Manual entries").click()
    page.get_by_label("Day").fill(str(CLOSED))
    page.get_by_label("Debit account").select_option("fees")
    page.get_by_label("Credit account").select_option("bank")
    page.get_by_label("Amount").fill("12.5")
    page.get_by_label("Reason").fill("=Bank charges")
    press(page, "Save")
    expect(page.get_by_role("row", name="Bank charges")).to_contain_text("viewer@books.example")
    review(page, "books-manual-entries")

    page.goto(f"/close?month={CLOSED:%Y-%m}")
    press(page, "Close the month")
    review(page, "books-review")
    press(page, "Confirm and close")
    expect(page.get_by_text("Its journal is locked.")).to_be_visible()
    closed = journal(page, CLOSED)
    expected = {"1000": 5987.5, "1200": 6000, "2400": -11000, "4000": -1000, "fees": 12.5}
    assert balances(closed) == expected
    authors = {(line["author"], line["reason"]) for line in closed if line["entry"] == "manual"}
    assert authors == {("viewer@books.example", "'=Bank charges")}
    script = ["report", "show", "journal", "--period", f"{CLOSED:%Y-%m}"]
    [block] = json.loads(site.cli(finance, *script))["blocks"]
    assert [row[-1] for row in block["rows"]] == [line["line_id"] for line in closed]

    page.get_by_role("link", name="Direct sales").click()
    service = {"customer_id": "birch", "service_start": CLOSED, "service_end": CLOSED}
    upload(page, "Invoices", tmp_path, invoice("I-3", 500, **service))
    for mart in ("trial_balance", "roll_forwards", "future_revenue", "recognition_mart"):
        site.cli(owner, "mart", "rebuild", mart)
    assert journal(page, CLOSED) == closed
    expect(page.get_by_role("region", name="Recognized revenue")).to_contain_text("$1,000")
    expect(page.get_by_role("region", name="Trial balance")).to_contain_text("$5,987.50")
    expect(page.get_by_role("region", name="Deferred revenue by contract")).to_contain_text("Alder")
    review(page, "books-closed-month")
    corrections = [line for line in journal(page, LAST_MONTH) if line["corrects_month"]]
    assert {line["corrects_month"] for line in corrections} == {f"{CLOSED:%Y-%m}"}
    assert balances(corrections) == {"1200": 500, "4000": -500}
    expect(page.get_by_role("region", name="Corrections")).to_contain_text("I-3")
    expect(page.get_by_role("region", name="Future revenue")).to_contain_text("$")
    review(page, "books-open-month")

    colleague = "colleague@books.example"
    site.cli(owner, "user", "invite", colleague, "--preset", "finance")
    token = site.node.json("token", "create", "--user", colleague, token=owner)["secret"]
    seen = site.http(token).get(f"/close?month={CLOSED:%Y-%m}").text
    assert "Only this user or an engineer" in seen and 'value="reopen"' not in seen
    site.cli(site.admin, "tenant", "delete", "books", "--yes")
