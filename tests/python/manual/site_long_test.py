"""Builds the manual with mdBook, follows its links, and searches it in a browser."""

import re
import subprocess
from pathlib import Path

import pytest
from console_site import chromium
from lake import ROOT
from playwright.sync_api import expect


@pytest.fixture(scope="module")
def site(tmp_path_factory: pytest.TempPathFactory) -> Path:
    folder = tmp_path_factory.mktemp("site")
    command = [ROOT / ".mdbook/bin/mdbook", "build", ROOT / "docs", "--dest-dir", folder]
    built = subprocess.run(command, capture_output=True, text=True, check=False)
    assert built.returncode == 0 and "WARN" not in built.stderr, built.stderr
    return folder


def test_links_and_anchors_resolve_in_the_site(site: Path) -> None:
    pages = {page: page.read_text() for page in site.rglob("*.html")}
    links = [
        (page, (page.parent / path).resolve() if path else page, anchor)
        for page, html in pages.items()
        for path, anchor in re.findall(r'<a href="([^":#]*)#?([^":]*)"', html)
    ]
    assert len(links) > len(pages)
    assert not [
        (page, target, anchor)
        for page, target, anchor in links
        if not target.exists() or (anchor and f'id="{anchor}"' not in pages[target])
    ]


def test_a_search_leads_to_the_page(site: Path) -> None:
    with chromium() as browser:
        page = browser.new_page()
        page.goto((site / "index.html").as_uri() + "?search=rolling%20upgrade")
        page.locator("#mdbook-searchresults a").first.click()
        page.wait_for_url(re.compile("operations/upgrades"))
        expect(page.locator("main h1")).to_have_text("Maintenance and upgrades")
