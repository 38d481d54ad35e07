"""Replacing one file, deciding about a held one, and a load's choices, in Chromium."""

import datetime
import io
import json
import re
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import openpyxl
import pytest
from console_review import review
from console_site import Site, Visit
from ingestion_pages import directory, links, rows, settled, submit, upload, words
from playwright.sync_api import Page, expect

Sheets = dict[str, list[list[object]]]


@pytest.fixture(scope="module")
def token(site: Site) -> str:
    return site.tenant("decide")


def spend(month: int, cost: int) -> str:
    return "day,channel,cost\n" + "".join(f"2026-0{month}-{d},web,{cost}\n" for d in (13, 14))


def workbook(sheets: Sheets) -> bytes:
    book = openpyxl.Workbook()
    book.remove(book.active)
    for title, lines in sheets.items():
        sheet = book.create_sheet(title)
        for line in lines:
            sheet.append(line)
    book.save(content := io.BytesIO())
    return content.getvalue()


def press(page: Page, *labels: str) -> None:
    for label in labels:
        control = page.locator("main :is(a, button):visible", has_text=re.compile(f"^{label}$"))
        with page.expect_event("load"):
            control.first.click()
        expect(page.get_by_role("progressbar")).to_have_count(0)


def choose_file(page: Page, file: Path) -> None:
    page.locator("input[type=file]").set_input_files(file)
    press(page, "Preview")


def test_an_operator_replaces_one_of_three_files_of_one_name(
    site: Site, token: str, visit: Visit
) -> None:
    for month in (1, 2, 3):
        file = directory(site, {"export.csv": spend(month, month)}) / "export.csv"
        site.cli(token, "load", file, "--mode=append")
    total = "SELECT sum(cost) FROM export"
    # Only a user who may query is shown the rows that leave.
    page = visit(site.user("decide", "operator", "analyst"))
    main = page.locator("main")

    page.goto("/load")
    choose_file(page, directory(site, {"export.csv": spend(2, 20)}) / "export.csv")
    expect(main).to_contain_text("They stay beside the new rows.")
    main.get_by_label("Earlier file").select_option(index=2)
    press(page, "Preview replacement")
    page.reload()
    expect(main.get_by_label("The first rows of the earlier file")).to_contain_text(
        "2026-02-13web2"
    )
    expect(main.locator(".stats")).to_have_text(re.compile(r"Inserted2.*Deleted2", re.DOTALL))
    review(page, "replace preview")
    assert rows(site, token, total) == [(12,)]
    press(page, "Replace the file")
    page.go_back()
    expect(main).to_contain_text("Replaced 2 rows from export.csv")
    assert rows(site, token, total) == [(48,)]

    page = visit(site.user("decide", "operator"))
    main = page.locator("main")
    page.goto("/tables/silver.export")
    press(page, "Undo or change")
    history = main.locator("#history > li")
    expect(history.first).to_contain_text("In place of export.csv")
    expect(history.nth(2).get_by_role("link")).to_have_count(0)
    review(page, "replace history")
    history.last.get_by_role("link", name="Replace").click()
    review(page, "replace choose")
    choose_file(page, directory(site, {"january.csv": spend(1, 100)}) / "january.csv")
    expect(main).to_contain_text("This replaces 2 rows from export.csv")
    expect(main).not_to_contain_text("2026-01-13web1")
    press(page, "Replace the file")
    assert rows(site, token, total) == [(246,)]


def test_a_held_file_is_shown_until_it_is_decided(site: Site, token: str, visit: Visit) -> None:
    folder = directory(site, {"today.csv": spend(1, 1)})
    config = json.dumps({"settle_ms": 0, "stream": "costs"})
    site.cli(token, "connect", "files", f"url={folder}", "--config", config, "--schedule=none")
    (folder / "today.csv").write_text(spend(1, 20))
    assert site.node.cli("run", "start", "files", "--follow", token=token, check=False).returncode
    operator = site.http(site.user("decide", "operator"))
    run = links(operator.get("/runs?connector=files"), "/runs/")[0]
    for path in ("/", run, "/tables/silver.costs"):
        assert "engineer can do this" in words(operator.get(path))
    assert "Held" in words(operator.get("/runs?connector=files"))

    page = visit(site.user("decide", "engineer"))
    main = page.locator("main")
    for path in ("/", run, "/tables/silver.costs"):
        page.goto(path)
        review(page, f"held {path.split('/')[1]}")
        press(page, "Decide")
        expect(main).to_contain_text("For files that are corrected under their name.")
    review(page, "held decision")
    press(page, "Skip this file", "Skip")
    for path in ("/", run, "/runs", "/tables/silver.costs"):
        assert "held" not in words(operator.get(path)).lower()

    press(page, "Undo or change")
    expect(main.locator("#history > li").first).to_contain_text(
        "today.csv Left out", use_inner_text=True
    )
    press(page, "Replace that file")
    expect(main).to_contain_text("Deleted2")
    press(page, "Replace")
    assert rows(site, token, "SELECT sum(cost) FROM costs") == [(40,)]

    press(page, "Undo or change")
    main.get_by_label("New rule").select_option(label="Append")
    press(page, "Preview rule", "Confirm the rule")
    (folder / "today.csv").write_text(spend(2, 300))
    site.cli(token, "run", "start", "files", "--follow")
    assert rows(site, token, "SELECT sum(cost) FROM costs") == [(640,)]

    page = visit(token)
    main = page.locator("main")
    page.goto("/load")
    choose_file(page, directory(site, {"costs.csv": spend(3, 1)}) / "costs.csv")
    expect(main.get_by_role("alert")).not_to_contain_text("--")
    review(page, "upload taken")
    press(page, "Load into costs")
    expect(main).to_contain_text("Existing table")


def test_the_preview_counts_the_keys_that_a_corrected_file_lacks(site: Site, token: str) -> None:
    client = site.http(token)
    submit(client, upload(client, {"bills.csv": "bill_id,sum\nA,100\nB,10\nC,5\n"}), "load")
    page = upload(client, {"bills.csv": "bill_id,sum\nA,101\nC,5\n"})
    assert "This upload lacks at least 1 of them, which will stay." in words(page)
    (earlier,) = re.findall('name="instead" value="([^"]+)"', page.text)
    outcome = "Inserted 0 Updated 1 Unchanged 1 Rejected 0 Deleted 1"
    assert outcome in words(submit(client, page, "", instead=earlier))
    assert outcome in words(submit(client, page, "load", replace_file=earlier))
    assert rows(site, token, 'SELECT sum("sum") FROM bills') == [(106,)]


def test_a_load_form_that_is_sent_again_loads_once(site: Site, token: str) -> None:
    client = site.http(token)
    page = submit(client, upload(client, {"tolls.csv": spend(1, 1)}), "", mode="append")
    with ThreadPoolExecutor() as pool:
        list(pool.map(lambda _: submit(client, page, "load", mode="append"), range(3)))
    assert "Inserted 2" in words(submit(client, page, "load", mode="append"))
    assert rows(site, token, "SELECT count(*) FROM tolls") == [(2,)]
    assert len(site.node.json("undo", "tolls", "--list", token=token)) == 1


def test_an_ambiguity_offers_its_answers_as_buttons(site: Site, token: str) -> None:
    client = site.http(token)
    page = upload(client, {"visits.csv": "id,day\n7,03/04/2026\n"})
    assert "03/04/2026 Read the day first Read the month first" in words(page)
    submit(client, page, "", step="MonthFirst")
    submit(client, page, "load", dates="month-first")
    assert rows(site, token, "SELECT day FROM visits") == [(datetime.date(2026, 3, 4),)]


def test_correcting_a_workbook_record_keeps_the_types(site: Site, token: str) -> None:
    client = site.http(token)
    lines: list[list[object]] = [
        [f"D{n}", datetime.date(2026, 3, n), "TBD" if n == 8 else n, f"{n}.5", f"{n + 12}/03/2026"]
        for n in range(1, 10)
    ]
    page = upload(
        client, {"due.xlsx": workbook({"S": [["id", "due", "n", "rate", "paid"], *lines]})}
    )
    submit(client, submit(client, page, "reject"), "load", invalid="reject")
    types = "SELECT column_name, data_type FROM information_schema.columns WHERE table_name = 'due'"
    before = sorted(rows(site, token, types))
    (link,) = links(client.get("/dead-letters/records?connector=due"), "/dead-letters/record?")
    values = re.findall('name="value" value="([^"]*)"', client.get(link).text)
    page = settled(client, client.post(link, {"value": [v.replace("TBD", "80") for v in values]}))
    submit(client, page, "load", name="due", mode="reload", invalid="reject")
    assert sorted(rows(site, token, types)) == before
    corrected = rows(site, token, "SELECT due, paid FROM due WHERE n = 80")
    assert corrected == [(datetime.date(2026, 3, 8), datetime.date(2026, 3, 20))]


def test_the_next_workbook_reuses_the_tables(site: Site, token: str) -> None:
    def report(month: int) -> bytes:
        # Both sheets have the same columns.
        return workbook(
            {
                title: [["deal_id", "amount"], [f"{title}{month}", 1], [f"{title}-{month}", 2]]
                for title in ("North", "South")
            }
        )

    client = site.http(token)
    submit(client, upload(client, {"report_jan.xlsx": report(1)}), "load")
    page = upload(client, {"report_feb.xlsx": report(2)})
    assert 'name="into" value="report_jan">Use these tables' in page.text
    # The name of one of the tables has the same effect.
    for name in ("report_jan", "report_jan_south"):
        assert words(submit(client, page, "", into=name)).count("Existing table") == 2
    submit(client, page, "load", name="report_jan_south")
    north = rows(site, token, "SELECT deal_id FROM report_jan_north WHERE amount = 1 ORDER BY 1")
    assert north == [("North1",), ("North2",)]


def test_the_preview_has_the_child_tables_and_the_types_of_the_table(
    site: Site, token: str
) -> None:
    client = site.http(token)
    carts = [{"id": n, "items": [{"sku": "a", "count": 1}] * n} for n in (2, 3)]
    page = submit(client, upload(client, {"carts.json": json.dumps(carts)}), "", nested="tables")
    for part in ("silver.carts_items Child table 5 rows", "count int64", "items jsonb"):
        assert part in words(page)
    submit(client, page, "load", nested="tables")
    assert "items jsonb" in words(client.get("/tables/silver.carts"))
