"""The documented claims of hosted providers, from a mock, and `login` through the console."""

import contextlib
import hashlib
import itertools
import json
import re
import subprocess
import urllib.parse
from collections.abc import Iterator
from datetime import datetime
from pathlib import Path
from typing import Any

import pytest
from console_logins import Laptop, begin
from console_site import Client, Site
from mock_provider import MockProvider, encode, mock_provider

NUMBERS = itertools.count()
KIM = "kim@corp.example"


class Directory:
    """A tenant and its provider."""

    def __init__(self, site: Site, mock: MockProvider) -> None:
        self.site, self.mock, self.slug = site, mock, f"directory{next(NUMBERS)}"
        self.admin, self.browser = site.tenant(self.slug), Client(site.url)

    def cli(self, *args: str) -> Any:
        return self.site.node.json(*args, token=self.admin)

    def set(self, *flags: str, client: str = "lake") -> None:
        self.client = client
        self.cli("sso", "set", "--issuer", self.mock.url, "--client-id", client, *flags)

    def sign_in(self, info: dict[str, Any] | None = None, **claims: Any) -> int:
        back = begin(self.browser, self.slug, self.mock, aud=self.client, **claims)
        self.mock.responses["userinfo"] |= info or {}
        return self.browser.get(back).status

    def value(self, expression: str) -> Any:
        return self.site.node.sql(f"SELECT {expression}", self.browser.session().value)[0][0]

    @contextlib.contextmanager
    def login(self, home: Path, *flags: str) -> Iterator[tuple[subprocess.Popen[str], str]]:
        """Starts `lakewright login`, and yields it with its link to the console."""
        process = Laptop(self.site, home).start("login", "--tenant", self.slug, *flags)
        try:
            line = next(line for line in process.stderr if self.mock.url not in line)
            assert (match := re.match(r"open (\S+/approve\S+) and confirm", line)), line
            yield process, match[1]
        finally:
            process.kill()

    def approve(self, link: str, **changes: str) -> None:
        form = dict(urllib.parse.parse_qsl(link.split("?")[1])) | changes
        assert "Approved" in self.browser.post("/approve", form).text


@pytest.fixture
def directory(site: Site) -> Iterator[Directory]:
    with mock_provider() as mock:
        directory = Directory(site, mock)
        yield directory
        directory.cli("sso", "delete")


def test_entra_id(directory: Directory) -> None:
    flags = ["--groups-claim=roles", "--group=sales=viewer"]
    member = {"email_verified": None, "roles": ["sales"], "oid": "kim"}
    directory.set(*flags)
    assert [directory.sign_in(**member, xms_edov=owned) for owned in (False, True)] == [401, 200]
    user = directory.cli("user", "show", KIM)["id"]
    # Another app registration has other subjects, but the same object IDs.
    directory.set(*flags, "--trust-email", client="second")
    assert directory.sign_in(**member | {"oid": "namesake"}, sub="2") == 403
    assert (
        directory.sign_in(**member, sub="3", email=None, preferred_username="k@corp.example") == 200
    )
    assert directory.cli("user", "show", "k@corp.example")["id"] == user
    directory.set(*flags, "--trust-email", "--email-claim=upn", client="second")
    assert directory.sign_in(**member, sub="3", upn="upn@corp.example") == 200
    assert directory.value("current_user") == "upn@corp.example"


def test_okta_and_a_later_group(directory: Directory) -> None:
    directory.set("--scope=groups", "--group=Everyone=viewer")
    rest = {"email": KIM, "email_verified": True, "groups": ["Everyone", "temps@corp.example"]}
    assert directory.sign_in(rest, email_verified=None) == 200
    directory.site.cli(directory.admin, "sql", 'CREATE GROUP "temps@corp.example"')
    assert directory.value("pg_has_role('temps@corp.example', 'member')")


def test_google(directory: Directory) -> None:
    directory.set("--default-role=viewer", "--domain=corp.example", "--keep-roles")
    for outsider in ({"email": "kim@notcorp.example"}, {"hd": "other.example"}):
        assert directory.sign_in(**outsider) == 403
    assert directory.sign_in(hd="corp.example") == 200
    directory.cli("user", "update", KIM, "--role=analyst")
    assert directory.sign_in(hd="corp.example") == 200
    assert directory.cli("user", "show", KIM)["roles"] == ["analyst"]


def test_cognito(directory: Directory) -> None:
    flags = ["--groups-claim=cognito:groups", "--group=sales=viewer"]
    local = {"cognito:groups": ["sales"], "email_verified": False}
    federated = local | {"identities": [{"providerType": "SAML"}]}
    directory.set(*flags)
    assert directory.sign_in(**federated) == 401
    directory.set(*flags, "--trust-email")
    assert [directory.sign_in(**claims) for claims in (local, federated)] == [401, 200]


def test_keycloak_gets_pkce_in_the_device_flow(directory: Directory, tmp_path: Path) -> None:
    directory.set("--default-role=viewer")
    Laptop(directory.site, tmp_path).run("login", "--tenant", directory.slug)
    started, redeemed = directory.mock.forms
    assert started["code_challenge"] == encode(
        hashlib.sha256(redeemed["code_verifier"].encode()).digest()
    )


def test_a_new_client_links_again_only_if_subjects_can_differ(directory: Directory) -> None:
    directory.set("--default-role=viewer")
    assert directory.sign_in() == 200
    directory.set("--default-role=viewer", client="second")
    directory.mock.metadata["subject_types_supported"] = ["public"]
    assert directory.sign_in(sub="2") == 403
    directory.mock.metadata["subject_types_supported"] = ["pairwise"]
    assert [directory.sign_in(sub=subject) for subject in "23"] == [200, 403]
    directory.cli("user", "update", KIM, "--unlink")
    assert directory.sign_in(sub="3") == 200


def test_an_address_follows_the_provider_unless_it_is_taken(directory: Directory) -> None:
    directory.set("--default-role=viewer")
    new, taken = "new@corp.example", f"User@{directory.slug}.example"
    # The last account is another person's, who receives the address that has become free.
    for subject, email, expected in (
        ("1", KIM, KIM),
        ("1", new, new),
        ("1", taken, new),
        ("2", KIM, KIM),
    ):
        assert directory.sign_in(sub=subject, email=email) == 200
        assert directory.value("current_user") == expected
    assert len(directory.cli("user", "list")) == 3


def test_a_mapping_does_not_demote_the_last_administrator(directory: Directory) -> None:
    for flags, status in ([], 200), (["--default-role=viewer"], 403):
        directory.set(*flags)
        assert directory.sign_in(email=f"user@{directory.slug}.example") == status


@pytest.mark.parametrize("refuses", ["discovery", "device_authorization", "token"])
def test_the_cli_falls_back_to_the_console(
    directory: Directory, tmp_path: Path, refuses: str
) -> None:
    directory.set("--default-role=viewer")
    directory.sign_in()
    if refuses == "discovery":
        del directory.mock.metadata["device_authorization_endpoint"]
    else:
        directory.mock.responses[refuses] = {"error": "invalid_client"}
    with directory.login(tmp_path) as (process, link):
        directory.approve(link)
        assert f"as {KIM}" in process.communicate(timeout=60)[0]
    laptop = Laptop(directory.site, tmp_path)
    assert KIM in laptop.run("sql", "SELECT current_user")
    directory.browser.post("/logout")
    assert "revoked" in laptop.run("sql", "SELECT 1", succeeds=False)


def test_the_cli_receives_only_what_was_approved(directory: Directory, tmp_path: Path) -> None:
    directory.set("--default-role=viewer", "--console-url", directory.site.url)
    directory.cli("token", "limit", "30d")
    with directory.login(tmp_path, "--ttl=90d", "-o", "json") as (process, link):
        assert (
            'action="/login/sso"' in directory.browser.get(link).text and not directory.mock.forms
        )
        directory.sign_in()
        assert "up to 90 days" in directory.browser.get(link).text
        directory.approve(link, ttl="")
        with pytest.raises(subprocess.TimeoutExpired):
            process.wait(2)
        directory.approve(link)
        token = json.loads(process.communicate(timeout=60)[0])
    start, end = (datetime.fromisoformat(token[key]) for key in ("created_at", "expires_at"))
    assert round((end - start).total_seconds() / 86_400) == 30
