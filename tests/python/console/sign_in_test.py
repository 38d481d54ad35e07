"""Sessions, one-time links and the checks on every request."""

import concurrent.futures
import datetime
import json

import pytest
from console_logins import is_signed_in
from console_site import Client, Site


@pytest.fixture(scope="module")
def token(site: Site) -> str:
    return site.tenant("sessions")


def new_link(site: Site, token: str, *flags: str) -> str:
    return json.loads(site.cli(token, "console", *flags))["url"]


def test_a_session_is_a_separate_token_that_signing_out_revokes(site: Site, token: str) -> None:
    client = site.http(token)
    cookie = client.session()
    assert cookie.value != token
    assert cookie.has_nonstandard_attr("HttpOnly")
    assert cookie.get_nonstandard_attr("SameSite") == "Strict"
    session = json.loads(site.cli(cookie.value, "token", "list"))[-1]
    start, end = (datetime.datetime.fromisoformat(session[k]) for k in ("created_at", "expires_at"))
    assert (session["name"], round((end - start).total_seconds() / 3600)) == ("console", 12)
    assert client.post("/logout").path == "/login"
    client.cookies.set_cookie(cookie)
    assert client.get("/runs", {"x-console": "text"}).status == 401
    assert "Your session has ended" in client.get("/runs").text


def test_a_session_expires_with_the_token_that_opened_it(site: Site, token: str) -> None:
    brief = json.loads(site.cli(token, "token", "create", "--name=brief", "--ttl=1h"))["secret"]
    site.http(brief)
    assert Client(site.url).get(new_link(site, brief)).path == "/"
    newest = json.loads(site.cli(token, "token", "list"))[-3:]
    assert [t["name"] for t in newest] == ["brief", "console", "console"]
    assert len({t["expires_at"] for t in newest}) == 1


@pytest.mark.parametrize("how", [["revoke"], ["delete", "--yes"]], ids=["revoke", "delete"])
def test_rotating_a_token_ends_only_its_sessions(site: Site, token: str, how: list[str]) -> None:
    old = site.node.json("token", "create", token=token)
    new = site.node.json("token", "create", token=old["secret"])
    assert (new["parent_id"], new["last_used_at"]) == (old["id"], None)
    typed, linked, unused = (
        site.http(old["secret"]),
        Client(site.url),
        new_link(site, old["secret"]),
    )
    assert linked.get(new_link(site, old["secret"])).path == "/"
    clients = [typed, linked, site.http(typed.session().value), site.http(new["secret"])]
    site.cli(new["secret"], "token", *how, old["id"])
    assert list(map(is_signed_in, clients)) == [False, False, False, True]
    assert Client(site.url).get(unused).status == 401
    (listed,) = (t for t in site.node.json("token", "list", token=token) if t["id"] == new["id"])
    assert listed["last_used_at"] >= new["created_at"]


def test_a_cascade_reaches_other_tenants_and_invitations(site: Site, token: str) -> None:
    root = site.node.json("token", "create", token=site.admin)
    flags = ["--tenant=sessions", "--user=user@sessions.example"]
    child = site.node.json("token", "create", *flags, token=root["secret"])
    invitation = site.node.json("user", "invite", "user@sessions.example", token=child["secret"])
    site.cli(site.admin, "token", "revoke", "--cascade", root["id"])
    states = {t["id"]: t["state"] for t in site.node.json("token", "list", token=token)}
    assert states[child["id"]] == states[invitation["id"]] == "revoked"


@pytest.mark.parametrize("wrong", ["", "lw_" + "0" * 64, "ü\nx"])
def test_a_wrong_token_is_rejected(site: Site, wrong: str) -> None:
    client = Client(site.url)
    reply = client.post("/login", {"token": wrong})
    assert (reply.status, list(client.cookies)) == (401, [])
    assert "not valid" in reply.text


def test_signing_in_returns_only_to_pages_of_the_console(site: Site, token: str) -> None:
    client = Client(site.url)
    assert 'name="next" value="/runs?status=failed"' in client.get("/runs?status=failed").text
    authority = site.url.removeprefix("http://")
    for prefix in ("http://", "//", "/\\", "/\t/"):
        reply = client.post("/login", {"token": token, "next": f"{prefix}{authority}/runs"})
        assert reply.path == "/"


def test_a_link_works_once_even_if_opened_concurrently(site: Site, token: str) -> None:
    link = new_link(site, token)
    assert link.startswith(site.url) and token not in link
    with concurrent.futures.ThreadPoolExecutor(4) as pool:
        replies = list(pool.map(lambda _: Client(site.url).get(link), range(4)))
    assert sorted(reply.path for reply in replies) == ["/", "/login", "/login", "/login"]
    assert "already used" in Client(site.url).get(link).text
    assert Client(site.url).get(f"/login?code={token}").status == 400


def test_a_link_from_another_site_needs_confirmation(site: Site, token: str) -> None:
    link, client = new_link(site, site.admin, "--tenant", "sessions"), Client(site.url)
    assert "another site" in client.get(link, {"Sec-Fetch-Site": "cross-site"}).text
    assert not list(client.cookies)
    assert "attention in sessions" in client.post("/login", link.split("?")[1].encode()).text


def test_foreign_origins_and_host_names_are_rejected(site: Site, token: str) -> None:
    client = site.http(token)
    for origin in ("", "null", "http://other.example", "http://127.0.0.1:1"):
        assert client.post("/logout", headers={"Origin": origin}).status == 403
        assert client.post("/login", {"token": token}, {"Origin": origin}).status == 403
    assert client.get("/runs").path == "/runs"
    for host, status in {"localhost:80": 200, "[::1]:80": 200, "127.0.0.1.example": 403}.items():
        assert client.get("/login", {"Host": host}).status == status


def test_every_response_has_a_strict_policy(site: Site, token: str) -> None:
    client = site.http(token)
    replies = [client.get(path) for path in ("/", "/login", "/missing", "/assets/logo.svg")]
    assert [reply.status for reply in replies] == [200, 200, 404, 200]
    policies = {reply.headers["Content-Security-Policy"] for reply in replies}
    for policy in policies:
        assert policy.startswith("default-src 'none'; script-src 'self';")
        assert "unsafe" not in policy
    assert replies[0].headers["Cache-Control"] == "no-store"
    cached = {"If-None-Match": replies[-1].headers["ETag"]}
    assert client.get("/assets/logo.svg", cached).status == 304
