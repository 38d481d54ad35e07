"""Fills an empty tenant through the console's forms."""

import json
from collections.abc import Iterable
from pathlib import Path

from playwright.sync_api import Page, expect


def press(page: Page, name: str) -> None:
    # A form that answers another replaces its history entry first, which counts as a navigation.
    with page.expect_event("load", timeout=180_000):
        page.get_by_role("button", name=name, exact=True).click()


def pin_builtin(page: Page, pack: str) -> None:
    page.goto("/packs")
    press(page, pack)
    press(page, "Pin this version")


def connect_records(page: Page, folder: Path, records: Iterable[object]) -> None:
    """Reads the records as a stream with the folder's name."""
    folder.mkdir(parents=True)
    (folder / "1.ndjson").write_text("".join(json.dumps(record) + "\n" for record in records))
    page.goto("/new-connector?kind=files")
    page.get_by_label("Connector name").fill(folder.name.replace("_", "-"))
    page.fill("[name=url]", str(folder))
    page.fill("[name=stream]", folder.name)
    press(page, "Test and connect")
    press(page, "Read these tables")
    expect(page.locator("main")).to_contain_text("Your data is ready", timeout=240_000)
