"""A form does what it says, once: after an error, a reload, Back and someone else's change."""

import html
import re
from datetime import UTC, datetime
from pathlib import Path

import pytest
from console_logins import PASSWORD, accept, invite, is_signed_in, with_password
from console_review import review
from console_setup import press
from console_site import Client, Site, Visit
from playwright.sync_api import expect


@pytest.fixture(scope="module")
def admin(site: Site) -> str:
    """Returns the token of a user who is only an administrator."""
    site.tenant("forms")
    return site.user("forms", "admin")


def tokens_named(site: Site, admin: str, name: str) -> list[dict[str, str]]:
    return [t for t in site.node.json("token", "list", token=admin) if t["name"] == name]


@pytest.mark.parametrize("javascript", [True, False])
def test_a_reload_shows_the_same_token(
    site: Site, admin: str, visit: Visit, javascript: bool
) -> None:
    page, name = visit(admin, javascript=javascript), f"bi-tool-{javascript}"
    for count in (1, 2):
        page.goto("/tokens")
        page.get_by_role("button", name="New token").click()
        page.get_by_label("Name", exact=True).fill(name)
        press(page, "Create token")
        secret = page.locator("#secret").inner_text()
        page.reload()
        expect(page.locator("#secret")).to_have_text(secret)
        assert len(tokens_named(site, admin, name)) == count


def test_an_invitation_survives_a_reload_and_back(site: Site, admin: str, visit: Visit) -> None:
    page = visit(admin)
    page.goto("/invite")
    page.get_by_label("Email").fill("new@forms.example")
    press(page, "Create invitation")
    link = page.locator("#secret").inner_text()
    page.reload()
    expect(page.locator("#secret")).to_have_text(link)
    page.get_by_role("link", name="Choose what they can read").click()
    expect(page.locator("h1")).to_have_text("Data access")
    page.go_back()
    expect(page.locator("h1")).to_have_text("Invite a colleague")
    assert len(tokens_named(site, admin, "invitation")) == 1
    assert accept(Client(site.url), link.split("invitation=")[1]).path == "/find"


@pytest.mark.parametrize(
    ("away", "back"),
    [("location.href = '/users'", "history.back()"), ("history.back()", "history.forward()")],
)
def test_the_history_never_holds_the_answer_to_a_form(
    admin: str, visit: Visit, away: str, back: str
) -> None:
    page = visit(admin)
    page.goto("/tokens?show=sessions")
    page.get_by_role("button", name="New token").click()
    page.get_by_label("Name", exact=True).fill("history")
    press(page, "Create token")
    for script in (away, back):
        with page.expect_event("load"):
            page.evaluate(f"setTimeout(() => {{ {script} }})")
    expect(page.locator("h1")).to_have_text("Tokens")


def test_a_rejected_upload_returns_to_its_page(
    site: Site, admin: str, visit: Visit, tmp_path: Path
) -> None:
    (tmp_path / "config.json").write_text('{"model_type": "other"}')
    page = visit(site.user("forms", "engineer"))
    page.goto("/settings")
    page.get_by_label("Folder of a new model").set_input_files(tmp_path)
    press(page, "Upload model")
    expect(page.get_by_role("alert")).to_contain_text("bert")
    page.reload()
    expect(page.locator("h1")).to_have_text("Settings")


def test_a_confirmed_undo_that_is_sent_twice_runs_once(site: Site, tmp_path: Path) -> None:
    owner = site.tenant("twice")
    for number in (1, 2):
        (tmp_path / f"{number}.csv").write_text(f"id,name\n{number},a\n")
        site.cli(owner, "load", tmp_path / f"{number}.csv", "--name=item", "--key=id")
    latest = site.node.json("undo", "item", "--dry-run", token=owner)["operation"]["id"]
    form = {"do": "undo", "confirmed": latest, "form.id": "one"}
    client = site.http(owner)
    assert [client.post("/tables/silver.item/changes", form).status for _ in range(2)] == [200, 200]
    assert client.post("/tables/silver.item/changes", form | {"form.id": "two"}).status != 200
    assert site.node.sql("SELECT id FROM item", owner) == [(1,)]


def test_a_rejected_form_returns_with_what_was_typed(site: Site, admin: str, visit: Visit) -> None:
    page = visit(admin)
    page.goto("/users")
    page.get_by_role("button", name="New user").click()
    page.get_by_label("Email").fill("admin@forms.example")
    page.get_by_label("Name", exact=True).fill('Ann "<b>" Lee')
    page.get_by_role("checkbox", name="Analyst").uncheck()
    page.get_by_role("checkbox", name="Viewer").check()
    for _ in range(2):
        press(page, "Add user")
        expect(page.locator("#new").get_by_role("alert")).to_contain_text("already")
        expect(page.get_by_label("Name", exact=True)).to_have_value('Ann "<b>" Lee')
    review(page, "rejected form")
    page.get_by_label("Email").fill("ann@forms.example")
    press(page, "Add user")
    assert site.node.json("user", "show", "ann@forms.example", token=admin)["roles"] == ["viewer"]
    page.go_back()
    expect(page.locator("h1")).to_have_text("Users")


def test_a_newer_version_is_shown_and_not_overwritten(site: Site, admin: str, visit: Visit) -> None:
    site.user("forms", "analyst")
    page, email = visit(admin), "analyst@forms.example"
    page.goto(f"/users/{email}")
    page.get_by_label("Name", exact=True).fill("Ana")
    site.cli(admin, "user", "update", email, "--role=viewer")
    press(page, "Save")
    expect(page.get_by_role("alert")).to_contain_text("Not saved")
    expect(page.get_by_role("checkbox", name="Viewer")).to_be_checked()
    review(page, "outdated form")
    press(page, "Save")
    saved = site.node.json("user", "show", email, token=admin)
    assert "Ana" in saved.values() and saved["roles"] == ["viewer"]


def test_a_pin_keeps_a_newer_question(site: Site, admin: str, visit: Visit) -> None:
    viewer = site.user("forms", "viewer")
    client, page = site.http(viewer), visit(viewer)
    path = client.post("/saved", {"title": "Q", "q": "SELECT 1 AS earlier"}).path
    page.goto(path)
    client.post("/saved", {"title": "Q", "q": "SELECT 2 AS later", "replace": "on"})
    press(page, "Pin to Home")
    expect(page.get_by_role("button", name="Unpin")).to_be_visible()
    assert "later" in client.get(f"{path}/result").text


def test_a_password_confirms_a_lasting_token_for_a_colleague(site: Site, admin: str) -> None:
    site.user("forms", "operator")
    browser = Client(site.url)
    accept(browser, invite(site, admin, "boss@forms.example", "--role=admin"))
    browser.post("/tokens/limit", {"limit": 90})
    form = {"user": "operator@forms.example", "name": "yearly", "days": 365}
    assert browser.post("/tokens", form | {"confirmation": "not my password"}).status == 400
    assert browser.post("/tokens", form | {"confirmation": PASSWORD}).status == 200
    (token,) = tokens_named(site, admin, "yearly")
    assert (datetime.fromisoformat(token["expires_at"]) - datetime.now(UTC)).days == 364
    names = re.findall(r"<strong>(.*?)</strong>", html.unescape(browser.get("/tokens").text))
    assert names[0] == "yearly" and "console" not in names
    assert "This session" in browser.get("/tokens?show=sessions").text


def test_suspension_ends_sessions_but_not_api_tokens(site: Site) -> None:
    owner, email = site.tenant("paused"), "vi@paused.example"
    by_password, token = Client(site.url), site.user("paused", "analyst")
    accept(by_password, invite(site, owner, email, "--role=viewer"))
    by_token = site.http(token)
    for status in ("suspended", "active"):
        site.cli(owner, "user", "update", email, f"--status={status}")
    assert (is_signed_in(by_password), is_signed_in(by_token)) == (False, True)
    assert with_password(by_password, email).status == 200
    system = site.http(site.admin)
    for status in ("suspended", "active"):
        system.post("/tenants/paused", {"status": status})
    assert list(map(is_signed_in, (by_password, by_token, system))) == [False, False, True]
    assert is_signed_in(site.http(token))
