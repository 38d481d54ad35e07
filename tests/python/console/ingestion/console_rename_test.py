"""An engineer renames a table and a column, and rounds its values, in Chromium."""

from console_review import review
from console_site import Site, Visit
from ingestion_pages import directory, rows
from playwright.sync_api import expect

FILES = {"spend_jan.csv": "id,cost\nA1,10.50\nA2,7.25\n", "feb.csv": "id,cost\nA3,1.75\n"}


def test_rename_and_round(site: Site, visit: Visit) -> None:
    owner = site.tenant("renames")
    files = directory(site, FILES)
    site.cli(owner, "load", files / "spend_jan.csv")
    page = visit(site.user("renames", "engineer"))
    main = page.locator("main")

    def select(label: str) -> None:
        with page.expect_event("load"):
            main.locator(":is(a, button):visible", has_text=label).first.click()

    page.goto("/find?q=rename")
    select("Rename spend_jan")
    main.get_by_label("New name of the table").fill("My spend")
    select("Rename table")
    expect(main.get_by_role("alert")).to_contain_text("My spend")
    expect(main.get_by_label("New name of the table")).to_have_value("My spend")
    review(page, "rename refused")
    main.get_by_label("New name of the table").fill("spend")
    select("Rename table")
    page.reload()
    expect(main).to_contain_text("Confirm: rename table spend_jan to spend")
    review(page, "rename preview")
    select("Rename")
    assert page.url.endswith("/tables/silver.spend")

    select("Undo or change")
    review(page, "rename forms")
    main.get_by_label("Column to rename").select_option("cost")
    main.get_by_label("New name of the column").fill("amount")
    select("Rename column")
    select("Rename")
    page.go_back()
    page.reload()
    expect(main.get_by_role("alert")).to_contain_text("already has a column amount")

    main.locator("[name=column]").select_option("amount")
    main.get_by_label("New type").select_option(label="Whole number")
    select("Preview change")
    expect(main.get_by_role("alert")).to_contain_text("Round the values")
    expect(main.get_by_role("alert")).not_to_contain_text("--")
    main.get_by_label("Round the values").check()
    select("Preview change")
    select("Change type")
    site.cli(owner, "load", files / "feb.csv", "--name", "spend")
    assert rows(site, owner, "SELECT amount FROM spend ORDER BY id") == [(11,), (7,), (2,)]

    refused = site.http(owner).post("/sql", {"q": "ALTER TABLE spend RENAME amount TO total"})
    assert 'href="/find?q=rename"' in refused.text

    analyst = visit(site.user("renames", "analyst"))
    analyst.goto("/find?q=rename")
    expect(analyst.locator("main")).not_to_contain_text("Rename spend")
