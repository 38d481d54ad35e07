"""Opens every kind of page in Chromium. CONSOLE_SCREENSHOTS names a folder for pictures."""

import functools
import os
import re
from collections.abc import Callable

import pytest
from console_crawl import crawl, fill_with_markup, kind_of, reflecting_links
from console_site import ROLES, Site, Visit, axe
from playwright.sync_api import Page, expect

WIDE, NARROW = {"width": 1360, "height": 860}, {"width": 375, "height": 760}
Tokens = Callable[[str], str]


@pytest.fixture(scope="module")
def token_of(site: Site) -> Tokens:
    @functools.cache
    def create(tenant: str) -> str:
        if tenant == "system":
            return site.admin
        if tenant == "scripts":
            return fill_with_markup(site, tenant)
        return site.node.demo(tenant) if tenant == "sample" else site.tenant(tenant)

    return create


def screenshot(page: Page, name: str) -> None:
    if folder := os.environ.get("CONSOLE_SCREENSHOTS"):
        page.screenshot(path=os.path.join(folder, re.sub(r"\W+", "-", name) + ".png"))


@pytest.mark.parametrize("tenant", ["blank", "sample", "scripts", "system"])
def test_pages_are_accessible_in_both_themes_and_fit_a_phone(
    site: Site, visit: Visit, token_of: Tokens, tenant: str
) -> None:
    page, faults = visit(token_of(tenant)), {}
    start = reflecting_links() if tenant == "scripts" else ["/login", "/missing"]
    for link in crawl(site.http(token_of(tenant)), *start):
        name = f"{tenant} {kind_of(link)}"
        page.set_viewport_size(WIDE)
        page.emulate_media(color_scheme="light")
        page.goto(link)
        screenshot(page, f"light {name}")
        # axe needs seconds for a full grid, whose rows are all alike.
        page.locator("tbody tr:nth-child(n+5)").evaluate_all("all => all.forEach(r => r.remove())")
        violations = axe(page)
        page.emulate_media(color_scheme="dark")
        violations += axe(page, "color-contrast")
        screenshot(page, f"dark {name}")
        page.set_viewport_size(NARROW)
        if page.evaluate("document.documentElement.scrollWidth > innerWidth"):
            violations.append("wider than the screen")
        screenshot(page, f"narrow {name}")
        print(link, violations, flush=True)
        if violations:
            faults[link] = violations
    assert not faults, faults


def test_pages_without_the_editor_transfer_less_than_50_kb(site: Site, token_of: Tokens) -> None:
    client = site.http(token_of("sample"))
    size = functools.cache(lambda path: len(client.get(path, {"Accept-Encoding": "gzip"}).body))
    for link, reply in crawl(client).items():
        assert reply.status == 200, link
        assets = set(re.findall(r'"(/assets/[^"#]+)', reply.text)) - {"/assets/analysis-editor.js"}
        assert sum(map(size, [link, *assets])) < 50_000, link


@pytest.mark.parametrize("role", [*ROLES, "system"])
def test_a_role_is_offered_only_pages_it_may_open(site: Site, token_of: Tokens, role: str) -> None:
    token_of("scripts")
    client = site.http(site.admin if role == "system" else site.user("scripts", role))
    client.post("/select-tenant", {"slug": "scripts"})
    pages = crawl(client)
    assert {link: reply.status for link, reply in pages.items() if reply.status != 200} == {}
    assert ("/sql" in pages) == (role in ("engineer", "analyst"))
    assert ("/audit" in pages) == (role in ("admin", "system"))


def test_the_console_works_without_javascript(site: Site, visit: Visit, token_of: Tokens) -> None:
    page = visit(None, javascript=False, viewport=NARROW)
    page.goto("/tokens")
    page.get_by_label("API token").fill(token_of("scripts"))
    page.get_by_role("button", name="Sign in").click()
    page.get_by_role("button", name="New token").click()
    page.get_by_label("Name").fill("reports")
    page.get_by_role("button", name="Create token").click()
    expect(page.locator("#secret")).to_contain_text("lw_")
    for link in crawl(site.http(token_of("scripts"))):
        page.goto(link)
        expect(page.locator("h1")).to_be_visible()
    for button in ("Menu", "Dark", "Menu", "Sign out"):
        page.get_by_role("button", name=button).click()
    page.wait_for_url("/login")
    expect(page.locator("html")).to_have_attribute("data-theme", "dark")
