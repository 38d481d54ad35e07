"""From an upload to an explained cell in Chromium."""

from console_site import PAYLOAD, Site, Visit
from ingestion_pages import PACK, STRICT, directory, rows, store_pack
from lake import wait_until
from playwright.sync_api import Locator, Page, expect

HAS_FOCUS = "target => target === document.activeElement"


def tab_to(target: Locator) -> None:
    element = target.element_handle()
    for _ in range(80):
        if element.evaluate(HAS_FOCUS):
            return
        target.page.keyboard.press("Tab")
    raise AssertionError(f"Tab does not reach {target}")


def follow(page: Page, text: str, region: str = "main") -> None:
    """Activates a link or button with the keyboard, and waits for the next page."""
    target = page.locator(f"{region} :is(a, button):visible", has_text=text).first
    target.wait_for()
    if region == "main" and page.evaluate("document.activeElement === document.body"):
        # The skip link.
        page.keyboard.press("Tab")
        page.keyboard.press("Enter")
    tab_to(target)
    with page.expect_event("load"):
        page.keyboard.press("Enter")


def test_upload_replay_and_explain_with_the_keyboard_alone(site: Site, visit: Visit) -> None:
    token = site.tenant("story")
    store_pack(site, token, STRICT, "--pin")
    file = directory(site, {"deals.csv": "id,owner,amount\nD-1,Ada,120\nD-2,,975\n"}) / "deals.csv"
    page = visit(None)
    main = page.locator("main")
    page.goto("/load")
    tab_to(page.locator("input[name=token]"))
    page.keyboard.insert_text(token)
    with page.expect_event("load"):
        page.keyboard.press("Enter")

    with page.expect_file_chooser() as chooser:
        tab_to(page.locator("input[type=file]"))
        page.keyboard.press("Space")
    chooser.value.set_files(file)
    follow(page, "Preview")
    expect(main).to_contain_text("Key: id.")
    follow(page, "Load records")
    follow(page, "Open run")
    expect(page.locator(".ledger")).to_have_text("2 read = 1 accepted + 1 rejected + 0 unmapped")
    follow(page, "Review rejected records")
    follow(page, "Rule has_owner failed")
    follow(page, "/")
    expect(page.locator("#payload")).to_have_text("D-2,,975")
    follow(page, "Dead letters", "nav")
    follow(page, "Replay 1 record")
    expect(main).to_contain_text("Every record is accounted for")

    store_pack(site, token, PACK)
    follow(page, "Packs", "nav")
    follow(page, "deals")
    follow(page, "Pin this version")
    wait_until("the table is rebuilt", lambda: len(rows(site, token, "SELECT 1 FROM deals")) == 2)

    follow(page, "Tables", "nav")
    tab_to(main.locator('a[href="/tables/silver.deals"]'))
    with page.expect_event("load"):
        page.keyboard.press("Enter")
    cells = page.locator(".cells td > *")
    tab_to(cells.first)
    row, column = divmod(cells.all_inner_texts().index("975"), cells.count() // 2)
    for key in ["ArrowDown"] * row + ["ArrowRight"] * column + ["Enter"]:
        page.keyboard.press(key)
    expect(page.locator(".source-bytes")).to_have_text("D-2,,975")
    expect(page.locator(".source-bytes mark")).to_have_text("975")


def test_a_file_dropped_on_any_page_is_previewed(site: Site, visit: Visit) -> None:
    page = visit(site.tenant("drop"))
    page.goto("/tokens")
    name, quoted = "<img src=x onerror=alert(1)>.csv", PAYLOAD.replace('"', '""')
    file = directory(site, {name: f'id,"{quoted}"\n4,"{quoted}"\n'}) / name
    # Unlike dispatched events, these go through the browser's own drag handling.
    session = page.context.new_cdp_session(page)
    drag = {
        "x": 600,
        "y": 300,
        "data": {"items": [], "files": [str(file)], "dragOperationsMask": 1},
    }
    for step in ("dragEnter", "dragOver", "drop"):
        session.send("Input.dispatchDragEvent", {"type": step, **drag})
    expect(page.locator("h1")).to_have_text(f"Preview of {name}")
    expect(page.locator("tbody")).to_contain_text("<script>alert(1)</script>")
    # The deferred script that renames the button would miss earlier input.
    page.wait_for_load_state()
    page.get_by_label("Key columns").fill("none")
    page.get_by_role("button", name="Preview the changes").click()
    expect(page.locator("main")).to_contain_text("Records are appended as new rows")
