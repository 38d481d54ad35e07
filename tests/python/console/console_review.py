"""Checks the layout of a page. CONSOLE_SCREENSHOTS names a folder for pictures of it."""

import os
import re

from console_site import axe
from playwright.sync_api import Page

# The width of A4 within the page's margins.
PAPER = {"width": 688, "height": 1016}
CUT_OFF = """() => [...document.querySelectorAll("main :is(.scroll, .card, .amount)")]
  .filter((own) => own.scrollWidth > own.clientWidth + 1 || own.scrollHeight > own.clientHeight + 1
    || own.getBoundingClientRect().right > innerWidth)
  .map((own) => own.closest("[aria-label]").ariaLabel)"""
INK = "getComputedStyle(document.querySelector('h1')).color"


def review(page: Page, name: str) -> None:
    for theme, width in (("dark", 390), ("light", 1280)):
        page.emulate_media(color_scheme=theme)
        page.set_viewport_size({"width": width, "height": 800})
        if folder := os.environ.get("CONSOLE_SCREENSHOTS"):
            page.screenshot(path=f"{folder}/{name.replace(' ', '-')}-{theme}.png", full_page=True)
        assert page.evaluate("document.documentElement.scrollWidth") <= width
    assert axe(page) == []


def review_print(page: Page, name: str) -> int:
    """Checks that paper has all content in dark ink, and no controls. Returns its pages."""
    size = page.viewport_size
    page.emulate_media(media="print", color_scheme="dark")
    page.set_viewport_size(PAPER)
    if folder := os.environ.get("CONSOLE_SCREENSHOTS"):
        page.screenshot(path=f"{folder}/{name}-print.png", full_page=True)
    assert page.evaluate(CUT_OFF) == [], name
    assert page.locator(":is(.sidebar, .topbar, .skip, button, .button):visible").count() == 0, name
    assert max(map(int, re.findall(r"\d+", page.evaluate(INK)))) < 100, name
    pages = len(re.findall(rb"/Type /Page\b", page.pdf(format="A4")))
    page.emulate_media(media="screen", color_scheme="light")
    page.set_viewport_size(size or PAPER)
    return pages
