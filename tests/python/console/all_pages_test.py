"""Checks that apply to every page, and the frame's keyboard controls."""

import json
import re

import pytest
from console_crawl import CONFIDENTIAL, crawl, fill_with_markup, reflecting_links
from console_site import Reply, Site, Visit, axe
from lake import ROOT, wait_until
from playwright.sync_api import expect


@pytest.fixture(scope="module")
def token(site: Site) -> str:
    return fill_with_markup(site, "markup")


@pytest.fixture(scope="module")
def pages(site: Site, token: str) -> dict[str, Reply]:
    return crawl(site.http(token), *reflecting_links())


def test_every_link_works_and_markup_is_escaped(pages: dict[str, Reply]) -> None:
    assert {link: reply.status for link, reply in pages.items() if reply.status != 200} == {}
    assert sum("alert(1)" in reply.text for reply in pages.values()) >= 10
    assert [link for link, r in pages.items() if re.search("<script>|<img src=x", r.text)] == []


def test_rows_are_hidden_from_other_roles_and_tenants(site: Site, pages: dict[str, Reply]) -> None:
    assert sum(CONFIDENTIAL in reply.text for reply in pages.values()) >= 3
    system = site.http(site.admin)
    system.post("/select-tenant", {"slug": "markup"})
    others = [site.user("markup", "admin", "operator"), site.tenant("neighbour")]
    for client in [system, *map(site.http, others)]:
        for link in pages:
            reply = client.get(link)
            assert reply.status < 500 and CONFIDENTIAL not in reply.text, link


def test_assets_stay_within_their_budget() -> None:
    assert sum(f.stat().st_size for f in (ROOT / "node/console/assets").iterdir()) < 500_000


def test_home_reports_dead_letters_and_failed_sources(site: Site, token: str) -> None:
    client = site.http(token)
    assert "silver.notes has 1 open dead letter" in client.get("/").text
    folder = site.node.dir / "unreadable"
    folder.mkdir()
    (folder / "orders.parquet").write_text("PAR1 is not enough")
    config = json.dumps({"url": str(folder), "stream": "notes"})
    site.cli(token, "connector", "create", "--name=drop", "--kind=files", "--config", config)
    site.cli(token, "run", "start", "drop")
    wait_until("the alert is listed", lambda: "Bad parquet: notes" in client.get("/").text, 120)


def test_names_runs_and_keys_are_found(site: Site, token: str, pages: dict[str, Reply]) -> None:
    client = site.http(token)
    run = next(link for link in pages if link.startswith("/runs/")).removeprefix("/runs/")
    expected = {
        "NOTES": 'href="/connectors/',
        "remar": "Column of silver.notes",
        run: f'href="/runs/{run}"',
        run[-8:]: f'href="/runs/{run}"',
        "absent&in=records": "No matches",
    }
    for query, text in expected.items():
        assert text in client.get(f"/find?q={query}").text, query
    assert "Record in silver.notes" in pages[reflecting_links()[1]].text


def test_sign_in_search_and_theme_work_by_keyboard(visit: Visit, token: str) -> None:
    page = visit(None)
    page.goto("/")
    expect(page.get_by_label("API token")).to_be_focused()
    page.keyboard.insert_text(token)
    page.keyboard.press("Enter")
    page.wait_for_url("/")
    assert axe(page) == []
    with page.expect_response("**/theme"):
        page.get_by_role("button", name="Dark").press("Enter")
    page.keyboard.press("Control+k")
    page.keyboard.insert_text("silver.notes")
    page.keyboard.press("Enter")
    page.wait_for_url("/tables/silver.notes")
    expect(page.locator("html")).to_have_css("color-scheme", "dark")
