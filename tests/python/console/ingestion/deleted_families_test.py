"""A table is deleted and restored with its child tables, in a browser."""

import json

from console_review import review
from console_site import Site, Visit
from ingestion_pages import directory
from playwright.sync_api import expect


def test_one_step_each_way(site: Site, visit: Visit) -> None:
    token = site.tenant("families")
    cart = json.dumps({"id": 71, "items": [{"sku": "a"}, {"sku": "b"}]})
    path = directory(site, {"carts.ndjson": cart}) / "carts.ndjson"
    site.cli(token, "load", path, "--nested", "tables")
    page = visit(site.user("families", "engineer"))
    page.goto("/tables/silver.carts/changes")
    page.get_by_role("button", name="Delete table").click()
    expect(page.locator("main")).to_contain_text("carts_items is also deleted, with 2 rows")
    review(page, "delete-family")
    page.get_by_role("button", name="Delete permanently").click()
    expect(page.get_by_text("Done: delete table silver.carts and its child table")).to_be_visible()

    page.goto("/deleted-tables")
    expect(page.locator("main li")).to_have_count(1)
    expect(page.locator("main li")).to_contain_text("silver.carts_items (2 rows)")
    review(page, "deleted-family")
    page.get_by_role("button", name="Undelete").click()
    expect(page.get_by_text("Its child table carts_items is also back")).to_be_visible()
    page.go_back()
    page.reload()
    expect(page.get_by_text("No deleted table can be brought back")).to_be_visible()
    assert site.node.sql("SELECT count(*) FROM carts_items", token) == [(2,)]
