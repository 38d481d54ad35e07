"""Uploading, undoing, correcting, retyping and deleting in Chromium, from an empty tenant."""

from console_review import review
from console_site import Site, Visit
from ingestion_pages import directory, rows
from playwright.sync_api import expect

FILES = {
    "orders.csv": "id,customer,amount\nA1,Alder,100\nA2,Birch,250\n",
    "orders (1).csv": "id,customer,amount\nA3,Cedar,TBD\nA4,Elm,40\nA5,Fir,ask\n",
}


def test_upload_regret_and_undo(site: Site, visit: Visit) -> None:
    token, files = site.tenant("regret"), directory(site, FILES)
    page = visit(token)
    main = page.locator("main")

    def select(*labels: str) -> None:
        for label in labels:
            with page.expect_event("load"):
                main.locator(":is(a, button):visible", has_text=label).first.click()

    def upload(name: str, *labels: str) -> None:
        page.goto("/load")
        main.locator("input[type=file]").set_input_files(files / name)
        select("Preview", *labels)

    def amounts() -> list[object]:
        return [amount for (amount,) in rows(site, token, "SELECT amount FROM orders ORDER BY id")]

    upload("orders.csv", "Load records", "Open table")
    upload("orders (1).csv", "Use silver.orders")
    expect(main).to_contain_text("to string because of")
    review(page, "undo preview")
    select("Load records", "Undo this load")
    expect(main).to_contain_text("Deleted3")
    assert amounts() == ["100", "250", "TBD", "40", "ask"]
    review(page, "undo confirm")
    select("Undo")
    assert amounts() == [100, 250]

    upload("orders (1).csv", "Use silver.orders", "Reject those records", "Load records")
    select("Review rejected records", "Invalid value in amount")
    rejected = page.url
    main.locator("tr", has_text="TBD").locator("a").first.click()
    main.get_by_label("amount").fill("75")
    review(page, "undo correct")
    select("Preview correction", "Load records", "Open table")
    assert amounts() == [100, 250, 75, 40]
    page.goto(rejected)
    expect(main.locator("tbody tr")).to_have_count(1)
    main.locator("tbody a").first.click()
    expect(main).to_contain_text("As received")
    select("Dismiss")
    expect(main).not_to_contain_text("Invalid value")

    page.goto("/tables/silver.orders")
    select("Undo or change")
    main.locator("[name=column]").select_option("customer")
    main.get_by_label("New type").select_option(label="Whole number")
    select("Preview change")
    expect(main.get_by_role("alert")).to_contain_text("Alder")
    review(page, "undo changes")
    main.locator("[name=column]").select_option("amount")
    main.get_by_label("New type").select_option(label="Text")
    select("Preview change")
    expect(main).to_contain_text("even if they were dismissed")
    select("Change type", "Undo or change", "Delete table")
    assert amounts() == ["100", "250", "75", "40", "ask"]
    select("Delete permanently")
    assert site.http(token).get("/tables/silver.orders").status == 404
