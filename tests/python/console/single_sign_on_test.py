"""OpenID Connect: both flows in Chromium against oidc-provider, and faults against a mock."""

import dataclasses
import json
import os
import re
from collections.abc import Iterator
from datetime import datetime
from pathlib import Path

import pytest
from console_logins import Laptop, begin, is_signed_in
from console_review import review
from console_site import Client, Site, Visit
from lake import ROOT, Node, free_ports
from mock_provider import MockProvider, mock_provider
from playwright.sync_api import Page, expect
from servers import served

SECRET = "with spaces: +%&="


@dataclasses.dataclass
class Company:
    issuer: str
    admin: str
    accounts: Path

    def approve(self, page: Page, name: str, *groups: str) -> None:
        claims = {"email": f"{name}@corp.example", "email_verified": True, "groups": groups}
        self.accounts.write_text(json.dumps({name: claims}))
        page.locator("[name=login]").fill(name)
        page.locator("[name=password]").fill("any")
        page.get_by_role("button", name="Sign-in").click()
        page.get_by_role("button", name="Continue").click()


@pytest.fixture(scope="module")
def site(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Site]:
    """A separate node, because these tests use much of a client's limit on failures."""
    with Node(tmp_path_factory.mktemp("sso"), ["ingest.silver_commit_interval=200ms"]) as node:
        yield Site(node)


@pytest.fixture(scope="module")
def company(site: Site, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Company]:
    # Another address is another site, so the browser applies its cookie rules.
    folder, host, (port,) = tmp_path_factory.mktemp("oidc"), "127.0.0.2", free_ports(1)
    company = Company(f"http://{host}:{port}", site.tenant("corp"), folder / "accounts.json")
    client = {
        "client_id": "lake",
        "client_secret": SECRET,
        "redirect_uris": [f"{site.url}/login/sso/corp"],
        "grant_types": ["authorization_code", "urn:ietf:params:oauth:grant-type:device_code"],
    }
    script = Path(__file__).with_name("oidc_provider.js")
    command = ["node", script, company.issuer, json.dumps([client]), company.accounts]
    env = {**os.environ, "NODE_PATH": str(ROOT / ".node-oidc/node_modules")}
    with served(command, port, host, env=env):
        (folder / "secret").write_text(SECRET + "\n")
        flags = ["--issuer", company.issuer, "--client-id=lake", "--scope=groups"]
        flags += ["--group=cn=data=engineer,operator", "--group=sales=viewer"]
        site.cli(company.admin, "sso", "set", *flags, "--secret-file", folder / "secret")
        yield company


@pytest.fixture
def mock() -> Iterator[MockProvider]:
    with mock_provider() as provider:
        yield provider


def test_the_console_uses_the_code_flow(site: Site, visit: Visit, company: Company) -> None:
    page = visit(None, provider=company.issuer)
    page.goto("/runs?status=failed")
    page.get_by_role("link", name="Use single sign-on").click()
    page.get_by_label("Tenant").fill("corp")
    review(page, "sign-in-sso")
    page.get_by_role("button", name="Sign in").click()
    page.get_by_role("link", name="Cancel").click()
    expect(page.get_by_role("alert")).to_contain_text("access_denied")
    page.get_by_role("button", name="Sign in").click()
    company.approve(page, "ana", "cn=data", "unmapped")
    page.wait_for_url(site.url + "/runs?status=failed")
    user = site.node.json("user", "show", "ana@corp.example", token=company.admin)
    assert user["roles"] == ["operator", "engineer"]

    # The form remembers the tenant, and the provider remembers the user.
    page.get_by_role("button", name="Sign out").click()
    page.get_by_role("button", name="Sign in").click()
    expect(page.get_by_title("ana@corp.example")).to_be_visible()
    shown = site.cli(company.admin, "sso", "show") + site.cli(company.admin, "audit")
    assert "cn=data=engineer,operator" in shown and SECRET not in shown + site.node.logged()


def test_the_cli_uses_the_device_flow(
    site: Site, visit: Visit, company: Company, tmp_path: Path
) -> None:
    (tmp_path / "quota.csv").write_text("id,amount\n1,4711\n")
    site.cli(company.admin, "load", tmp_path / "quota.csv")
    site.cli(company.admin, "sql", "CREATE GROUP sales")
    site.cli(company.admin, "sql", "GRANT USAGE ON SCHEMA silver TO sales")
    site.cli(company.admin, "sql", "GRANT SELECT ON silver.quota TO sales")
    laptop, page = Laptop(site, tmp_path), visit(None, provider=company.issuer)
    login = laptop.start("login", "--tenant=corp")
    try:
        prompt = login.stderr.readline()
        assert (match := re.match(r"open (\S+) and confirm the code (\S+)", prompt)), prompt
        page.goto(match[1])
        expect(page.locator("code")).to_have_text(match[2])
        page.get_by_role("button", name="Continue").click()
        company.approve(page, "bo", "sales")
        assert "signed in to corp as bo@corp.example" in str(login.communicate(timeout=60))
    finally:
        login.kill()
    assert "4711" in laptop.run("sql", "-o", "csv", "SELECT amount FROM silver.quota")
    (file,) = tmp_path.glob(".config/lakewright/sessions/*")
    assert file.stat().st_mode & 0o077 == 0
    secret = file.read_text()
    laptop.run("logout")
    assert not file.exists()
    assert "revoked" in site.node.cli("status", token=secret, check=False).stderr


def test_faulty_responses_sign_nobody_in(site: Site, mock: MockProvider) -> None:
    admin, client = site.tenant("faulty"), Client(site.url)
    site.cli(admin, "sso", "set", *mock.flags, "--default-role=analyst")
    for claims, cause in [
        ({"iss": mock.url + "/other"}, "InvalidIssuer"),
        ({"aud": "other"}, "InvalidAudience"),
        ({"aud": None}, "required claim: aud"),
        ({"aud": ["lake", "other"]}, "another client"),
        ({"exp": 1}, "Expired"),
        ({"alg": "none"}, "not signed"),
        ({"alg": "HS256"}, "InvalidKeyFormat"),
        ({"nonce": None}, "another sign-in"),
        ({"email_verified": False}, "not verified"),
        ({"email_verified": None}, "lacks the claim email_verified"),
        ({"_claim_names": {"groups": "elsewhere"}}, "only refers to"),
    ]:
        assert cause in client.get(begin(client, "faulty", mock, **claims)).text
    back = begin(client, "faulty", mock)
    mock.forms.clear()
    for by, url in [
        (Client(site.url), back),
        (client, back + "x"),
        (client, back.replace("faulty", "system")),
    ]:
        assert "started elsewhere" in by.get(url).text
    assert not mock.forms
    mock.responses["userinfo"] = {"sub": "2"}
    assert "another subject" in client.get(back).text
    mock.publish_new_key()
    assert "InvalidSignature" in client.get(back).text
    assert not is_signed_in(client) and "kim@" not in site.cli(admin, "user", "list")
    client.get(begin(client, "faulty", mock))
    assert is_signed_in(client)


def test_users_follow_their_accounts_and_groups(site: Site, mock: MockProvider) -> None:
    def sign_in(**claims: object) -> int:
        return client.get(begin(client, "movers", mock, **claims)).status

    def roles() -> list[str]:
        return site.node.json("user", "show", "Kim@corp.example", token=admin)["roles"]

    admin, client = site.tenant("movers"), Client(site.url)
    site.cli(admin, "sso", "set", *mock.flags)
    assert sign_in() == 403
    site.cli(admin, "user", "create", "--email=Kim@corp.example", "--role=operator")
    assert (sign_in(), roles()) == (200, ["operator"])
    token = client.session().value
    site.cli(admin, "sso", "set", *mock.flags, "--group=bi=analyst", "--groups-claim=realm.roles")
    member = {"realm": {"roles": ["bi"]}}
    for groups in ({}, member):
        assert sign_in(sub="admin", email="user@movers.example", **groups) == 403
    assert (sign_in(sub="namesake", **member), roles()) == (403, ["operator"])
    assert (sign_in(email="renamed@corp.example", **member), roles()) == (200, ["analyst"])
    site.cli(token, "sql", "SELECT 1")
    assert (sign_in(), roles()) == (403, [])
    assert "not allowed" in site.node.cli("sql", "SELECT 1", token=token, check=False).stderr
    assert not is_signed_in(client)
    site.cli(admin, "user", "update", "Kim@corp.example", "--status=suspended")
    assert (sign_in(**member), roles()) == (401, [])


def test_a_secret_stays_with_its_client(site: Site, mock: MockProvider, tmp_path: Path) -> None:
    admin, laptop = site.tenant("clients"), Laptop(site, tmp_path)
    (file := tmp_path / "secret").write_text(SECRET)
    site.cli(admin, "sso", "set", *mock.flags, "--secret-file", file)
    site.cli(admin, "sso", "set", *mock.flags, "--default-role=analyst", "--max-ttl=2h")
    token = json.loads(laptop.run("login", "--tenant=clients", "--ttl=90d", "-o", "json"))
    start, end = (datetime.fromisoformat(token[k]) for k in ("created_at", "expires_at"))
    assert (round((end - start).total_seconds() / 3600), mock.forms[-1]["client_secret"]) == (
        2,
        SECRET,
    )
    site.cli(admin, "sso", "set", "--issuer", mock.url, "--client-id=other")
    mock.responses["token"] = {"error": "access_denied"}
    assert "access_denied" in laptop.run("login", "--tenant=clients", succeeds=False)
    assert "client_secret" not in mock.forms[-1]
    site.cli(admin, "sso", "delete")
    assert "--email" in laptop.run("login", "--tenant=clients", succeeds=False)
