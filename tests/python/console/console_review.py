"""Checks the layout of a page. CONSOLE_SCREENSHOTS names a folder for pictures of it."""

import os

from console_site import axe
from playwright.sync_api import Page


def review(page: Page, name: str) -> None:
    for theme, width in (("dark", 390), ("light", 1280)):
        page.emulate_media(color_scheme=theme)
        page.set_viewport_size({"width": width, "height": 800})
        if folder := os.environ.get("CONSOLE_SCREENSHOTS"):
            page.screenshot(path=f"{folder}/{name.replace(' ', '-')}-{theme}.png", full_page=True)
        assert page.evaluate("document.documentElement.scrollWidth") <= width
    assert axe(page) == []
