"""Users through a restore, and their own credentials in a browser."""

import re
from pathlib import Path

from console_logins import PASSWORD, Laptop, accept, begin, invite, with_password
from console_review import review
from console_site import Client, Site, Visit, axe
from mock_provider import mock_provider
from transactions.server import Server


def test_a_restore_readmits_nobody(tmp_path: Path) -> None:
    with Server(tmp_path, "catalog.backup_every=0s") as node, mock_provider() as provider:
        site, file = Site(node), str(tmp_path / "early.backup")

        def user(*args: str) -> None:
            site.cli(node.admin, "user", *args, "--tenant=staff")

        def sign_in() -> int:
            client = Client(Site(node).url)
            return client.get(begin(client, "staff", provider)).status

        admin, closed = site.tenant("staff"), site.tenant("closed")
        accept(Client(site.url), invite(site, node.admin, "old@x.example", "--role=viewer"))
        site.cli(admin, "sso", "set", *provider.flags, "--default-role=analyst")
        for name in ("left", "deleted", "moved"):
            user("create", f"--email={name}@x.example", "--role=analyst")
        issued = node.json("token", "create", "--user=moved@x.example", token=admin)["secret"]
        site.cli(issued, "token", "create", "--name=own")
        site.cli(node.admin, "backup", "create", "--to", file)

        assert sign_in() == 200
        user("create", "--email=successor@x.example", "--role=admin")
        for email in ("left@x", "deleted@x", "kim@corp", "user@staff"):
            user("update", f"{email}.example", "--status=suspended")
        user("delete", "deleted@x.example", "--yes")
        user("update", "moved@x.example", "--role=viewer")
        site.cli(node.admin, "token", "limit", "30d", "--tenant=staff")
        site.cli(node.admin, "user", "update", "old@x.example", "--email=new@x.example")
        site.cli(node.admin, "tenant", "suspend", "closed")
        for _ in range(2):
            node.restore("--from", file)
            users = node.json("user", "list", "--tenant=staff", token=node.admin)
            active = {u["email"]: u["roles"] for u in users if u["status"] == "active"}
            assert active == {"moved@x.example": ["viewer"], "successor@x.example": ["admin"]}
            assert sign_in() == 401
            assert [
                t["name"] for t in node.json("token", "list", token=issued) if t["expires_at"]
            ] == ["own"]
            assert "suspended" in node.cli("status", token=closed, check=False).stderr
            assert with_password(Client(Site(node).url), "new@x.example").status == 200


def test_a_viewer_signs_in_the_cli_and_creates_a_token(
    site: Site, visit: Visit, tmp_path: Path
) -> None:
    admin, email = site.tenant("laptops"), "vi@laptops.example"
    accept(Client(site.url), invite(site, admin, email, "--role=viewer"))
    page = visit(admin)
    page.goto("/tokens")
    page.get_by_label("Longest lifetime").fill("45")
    page.get_by_role("button", name="Save limit").click()
    review(page, "token-limit")
    page, login = (
        visit(None),
        Laptop(site, tmp_path).start("login", "--console", "--tenant=laptops"),
    )
    try:
        [(link, code)] = re.findall(
            r"open (\S+) and confirm the code (\S+)", login.stderr.readline()
        )
        page.goto(link)
        page.get_by_label("Email").fill(email)
        page.get_by_label("Password").fill(PASSWORD)
        page.get_by_role("button", name="Sign in").click()
        assert page.locator("#code").inner_text() == code and axe(page) == []
        review(page, "approve-sign-in")
        page.get_by_role("button", name="Approve").click()
        assert email in login.communicate(timeout=60)[0]
    finally:
        login.kill()
    page.goto("/tokens")
    page.get_by_role("button", name="New token").click()
    page.get_by_label("Name", exact=True).fill("dashboards")
    page.get_by_label("Expires").select_option(label="In 45 days")
    page.get_by_role("button", name="Create token").click()
    assert site.node.sql("SELECT current_user", page.locator("#secret").inner_text()) == [(email,)]
