"""Live updates, documents, and the states that links alone do not reach."""

import pytest
from console_site import Site, Visit, axe
from ingestion_pages import (
    PACK,
    connect,
    directory,
    rows,
    settled,
    store_pack,
    submit,
    upload,
    words,
)
from playwright.sync_api import Page, expect


def check_accessibility(page: Page) -> None:
    for scheme in ("light", "dark"):
        page.emulate_media(color_scheme=scheme, reduced_motion="reduce")
        assert axe(page) == [], scheme


def test_the_ledger_follows_a_run_until_it_is_cancelled(site: Site, visit: Visit) -> None:
    token = site.tenant("live")
    store_pack(site, token, PACK, "--pin")
    source = directory(site, {"a.csv": "id,owner,amount\na,x,1\n"})
    page = visit(token)
    page.goto(connect(site.http(token), "feed", source, stream="deals", poll_ms=100).url)
    expect(page.locator("#check")).to_contain_text("The test passed")
    page.get_by_text("Custom run", exact=True).click()
    page.get_by_label("Kind").select_option("streaming")
    page.get_by_role("button", name="Start custom run").click()
    expect(page.locator(".ledger")).to_contain_text("1 read = 1 accepted")
    more = directory(site, {"b.csv": "id,owner,amount\nb,x,2\nc,x,many\n"})
    (more / "b.csv").rename(source / "b.csv")
    expect(page.locator(".ledger")).to_contain_text("3 read = 2 accepted + 1 rejected")
    site.cli(token, "connector", "pause", "feed")
    expect(page.locator("main")).to_contain_text("Waiting: its connector is paused")
    page.get_by_role("button", name="Cancel run").click()
    expect(page.locator("h1")).to_contain_text("Cancelled")
    expect(page.locator("[data-refresh]")).to_have_count(0)
    check_accessibility(page)


def test_a_comparison_shows_rows_and_mart_sums(site: Site, visit: Visit) -> None:
    token = site.tenant("compare")
    mart = {
        "marts.yaml": "marts: [{name: totals, description: Totals, sql: marts/totals.sql, "
        "grain: [owner], columns: {owner: Owner, total: Total}}]",
        "marts/totals.sql": "SELECT owner, sum(amount) AS total FROM deals GROUP BY owner",
    }
    for entities, flags in ((PACK, ["--pin"]), (PACK.replace("$.amount", "$.net"), [])):
        site.cli(
            token, "pack", "load", directory(site, {"entities.yaml": entities, **mart}), *flags
        )
    client = site.http(token)
    source = directory(site, {"a.csv": "id,owner,amount,net\na,x,10,8\nb,y,20,16\n"})
    submit(client, connect(client, "feed", source, stream="deals"), "start")
    page = visit(token)
    page.goto("/packs")
    page.get_by_role("link", name="deals").first.click()
    page.get_by_role("button", name="Compare on stored records").click()
    for part in ("amount: 10 → 8", "sum 30", "sum 24"):
        expect(page.locator("#diff")).to_contain_text(part)
    check_accessibility(page)
    store_pack(site, token, PACK.replace("path: $.id", "path: $.owner"))
    assert "This version cannot be pinned" in words(client.get("/packs/deals"))


@pytest.mark.parametrize("javascript", [True, False])
def test_a_large_file_loads_from_the_form(site: Site, visit: Visit, javascript: bool) -> None:
    token = site.tenant(f"form-{javascript}".lower())
    lines = "".join(f"{n},{'x' * 200}\r\n" for n in range(20_000))
    page = visit(token, javascript=javascript)
    page.goto("/load")
    page.locator("input[type=file]").set_input_files(
        directory(site, {"items.csv": "id,pad\r\n" + lines}) / "items.csv"
    )
    for button, result in (("Preview", "20,000 records"), ("Load records", "Open table")):
        with page.expect_event("load"):
            page.get_by_role("button", name=button, exact=True).click()
        if not javascript:
            client = site.http(token)
            settled(client, client.get(page.url))
            page.reload()
        expect(page.locator("main")).to_contain_text(result)
        if javascript:
            check_accessibility(page)
    totals = rows(site, token, "SELECT sum(id), sum(length(pad)) FROM items")
    assert totals == [(sum(range(20_000)), 4_000_000)]


def test_documents_are_keyed_by_name_and_indexed(site: Site) -> None:
    token = site.tenant("manuals")
    client = site.http(token)
    page = upload(client, {"a.md": "# A\n\napples", "b.md": "# B\n\nberries"})
    assert "silver.documents 2 documents" in words(page)
    assert "Inserted 2" in words(submit(client, page, "load"))
    page = submit(client, upload(client, {"a.md": "# A\n\napricots"}), "preview", mode="replace")
    assert "Inserted 0 Updated 1" in words(submit(client, page, "load", mode="replace"))
    assert rows(site, token, "SELECT file FROM documents") == [("a.md",)]
    query = "SELECT _source_key FROM search('documents_text', 'apricots', 5)"
    assert rows(site, token, query) == [("a.md",)]
