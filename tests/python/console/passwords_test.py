"""Invitations, passwords and the limit on failed sign-ins."""

from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import psycopg
import pytest
from console_logins import PASSWORD, Laptop, accept, invite, is_signed_in, with_password
from console_review import review
from console_site import Client, Site, Visit
from lake import wait_until
from mock_provider import mock_provider


@pytest.fixture(scope="module")
def admin(site: Site) -> str:
    return site.tenant("team")


def test_an_invited_colleague_signs_in_again(
    site: Site, admin: str, visit: Visit, tmp_path: Path
) -> None:
    site.cli(admin, "user", "create", "--email=Eve@team.example", "--role=analyst")
    page = visit(admin)
    page.goto("/users/Eve@team.example")
    page.get_by_role("button", name="Invite").click()
    link = page.locator("#secret").inner_text()
    page.context.clear_cookies()
    page.goto(link)
    review(page, "sign-in-invitation")
    page.get_by_label("New password").fill(PASSWORD)
    page.get_by_label("Repeat it").fill(PASSWORD)
    page.get_by_role("button", name="Sign in").click()
    page.get_by_role("button", name="Sign out").click()
    page.get_by_label("Email").fill("eve@team.example")
    page.get_by_label("Password").fill(PASSWORD)
    page.get_by_role("button", name="Sign in").click()
    page.wait_for_url("/")
    assert "already used" in accept(Client(site.url), link.split("=")[1]).text

    token = Laptop(site, tmp_path).run(
        "login", "--email=eve@team.example", "--ttl=90d", typed=PASSWORD + "\n"
    )
    with psycopg.connect(**site.node.postgres(token.strip())) as connection:
        assert connection.execute("SELECT current_user").fetchone() == ("Eve@team.example",)
    assert PASSWORD not in site.cli(admin, "audit") + site.node.logged()

    page.goto("/tokens")
    page.get_by_role("link", name="Change password").click()
    page.get_by_label("Current password").fill(PASSWORD)
    for label in ("New password", "Repeat it"):
        page.get_by_label(label).fill(f"{PASSWORD} again")
    page.get_by_role("button", name="Change password").click()
    page.get_by_text("Changed your password.").wait_for()


def test_only_the_newest_invitation_works_and_only_once(site: Site, admin: str) -> None:
    first = invite(site, admin, "max@team.example", "--role=analyst")
    second, client = invite(site, admin, "max@team.example"), Client(site.url)
    assert [accept(client, wrong).status for wrong in (first, admin)] == [401, 401]
    assert client.post("/login", {"token": second}).status == 401
    assert "12 to 256" in accept(client, second, "short").text
    with ThreadPoolExecutor(2) as pool:
        replies = pool.map(lambda _: accept(Client(site.url), second), range(2))
    assert sorted(reply.status for reply in replies) == [200, 401]


def test_an_expiring_token_sets_up_nothing_that_outlasts_it(site: Site, admin: str) -> None:
    email, colleague = "kim@team.example", Client(site.url)
    accept(colleague, invite(site, admin, email, "--role=admin"))
    brief = site.node.json("token", "create", "--ttl=1h", token=admin)["secret"]
    linked = Client(site.url)
    linked.get(site.node.json("console", token=brief)["url"])
    with mock_provider() as provider:
        for token in (brief, site.http(brief).session().value, linked.session().value):
            for command in (["user", "invite", email], ["sso", "set", *provider.flags]):
                assert "outlast" in site.node.cli(*command, token=token, check=False).stderr
    # Whoever opened these sessions can open others.
    for client in (site.http(admin), colleague):
        invite(site, client.session().value, email)


def test_failed_sign_ins_are_limited_and_logged(site: Site, admin: str) -> None:
    email, client = "lou@team.example", Client(site.url)
    accept(client, invite(site, admin, email, "--role=analyst"))
    assert [with_password(client, email, "typo").status for _ in range(4)] == [401] * 4
    with ThreadPoolExecutor(4) as pool:
        replies = pool.map(lambda n: with_password(Client(site.url), email, f"typo {n}"), range(4))
    assert sorted(reply.status for reply in replies) == [401, 429, 429, 429]
    assert with_password(Client(site.url), email.upper(), tenant="team").status == 429
    assert is_signed_in(client)

    def logged() -> int:
        rows = map(str, site.node.sql("SELECT * FROM system.access_log", admin))
        return sum(all(word in row for word in (email, "refused", "127.0.0.1")) for row in rows)

    wait_until("the refusals are logged", lambda: logged() == 9, 90)
