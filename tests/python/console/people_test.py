"""Addresses, the last administrator, and the tokens that people create for themselves."""

import re
from concurrent.futures import ThreadPoolExecutor
from datetime import UTC, datetime

import psycopg
from console_logins import PASSWORD, accept, invite, with_password
from console_site import Client, Site
from mock_provider import mock_provider


def refusal(site: Site, token: str, *args: str) -> str:
    done = site.node.cli(*args, token=token, check=False)
    return done.stderr if done.returncode else ""


def test_an_address_is_one_user_and_can_change(site: Site) -> None:
    admin, old, new = site.tenant("married"), "Zoé@married.example", "zo@married.example"
    accept(Client(site.url), invite(site, admin, old, "--role=viewer"))
    assert old in refusal(site, admin, "user", "create", "--email", old.upper(), "--role=viewer")
    taken = ["--email=USER@married.example", "--status=suspended"]
    assert "already has" in refusal(site, admin, "user", "update", old, *taken)
    token = site.node.json("token", "create", "--user", old.upper(), token=admin)["secret"]
    site.http(admin).post("/users/zo%C3%A9@married.example", {"email": new, "role": "viewer"})
    assert with_password(Client(site.url), new).status == 200
    # A BI tool still has the old address.
    with psycopg.connect(**site.node.postgres(token, user=old)) as connection:
        assert connection.execute("SELECT current_user").fetchone() == (new,)
    changes = [entry["changes"] for entry in site.node.json("audit", token=admin)]
    assert f'user {new}: email "{old}" -> "{new}"' in changes


def test_a_tenant_keeps_an_administrator(site: Site) -> None:
    first, user_email = site.tenant("lonely"), "user@lonely.example"
    for verb, flag in (
        ("update", "--role=analyst"),
        ("update", "--status=suspended"),
        ("delete", "--yes"),
    ):
        assert "last administrator" in refusal(site, first, "user", verb, user_email, flag)
    tokens = {user_email: first, "admin@lonely.example": site.user("lonely", "admin")}

    def resign(email: str) -> str:
        return refusal(site, tokens[email], "user", "update", email, "--role=analyst")

    with ThreadPoolExecutor() as pool:
        (refused,) = filter(None, pool.map(resign, tokens))
    assert "last administrator" in refused
    for email in tokens:
        site.cli(site.admin, "user", "update", "--tenant=lonely", email, "--role=analyst")


def test_people_create_tokens_within_the_limit(site: Site) -> None:
    admin, email, browser = site.tenant("charts"), "bi@charts.example", Client(site.url)

    def days_left() -> dict[str, int]:
        tokens = site.node.json("token", "list", "--user", email, token=admin)
        ends = {
            t["name"]: datetime.fromisoformat(t["expires_at"]) for t in tokens if t["kind"] == "api"
        }
        return {
            name: round((end - datetime.now(UTC)).total_seconds() / 86_400)
            for name, end in ends.items()
        }

    accept(browser, invite(site, admin, email, "--role=viewer"))
    site.cli(admin, "token", "create", "--user", email, "--name=issued", "--ttl=400d")
    assert browser.post("/tokens", {"days": 30}).status == 400
    browser.post("/tokens", {"name": "decade", "days": 3650, "confirmation": PASSWORD})
    assert days_left() == {"issued": 400, "decade": 3650}
    with mock_provider() as provider:
        warned = site.node.cli("sso", "set", *provider.flags, "--output=table", token=admin).stderr
    site.cli(admin, "sso", "delete")
    assert re.findall(r"token (\w+) of", warned) == ["decade"]

    assert "shortened 1 token" in site.http(admin).post("/tokens/limit", {"limit": 60}).text
    assert re.findall(r'<option value="(\d+)"', browser.get("/tokens").text) == ["30", "60"]
    assert [browser.post("/tokens", {"days": days}).status for days in (0, 61)] == [400, 400]
    (secret,) = re.findall(r"lw_\w{64}", browser.post("/tokens", {"name": "own", "days": 30}).text)
    browser.post("/logout")
    # A token does not renew itself through a session.
    site.http(secret).post("/tokens", {"name": "renewed", "days": 60})
    assert days_left() == {"issued": 400, "decade": 60, "own": 30, "renewed": 30}
