"""The screens for tenants, users, tokens, the audit log and backups."""

import html
import re

from console_site import Reply, Site


def secret_in(reply: Reply) -> str:
    (secret,) = re.findall(r"lw_[0-9a-f]{64}", reply.text)
    return secret


def test_a_system_administrator_sets_up_and_suspends_a_tenant(site: Site) -> None:
    admin = site.http(site.admin)
    assert "No users yet" in admin.post("/tenants", {"slug": "onboarded"}).text
    assert admin.post("/tenants", {"slug": "onboarded"}).status == 409
    assert admin.get("/tables").status == 403
    # A form keeps its tenant when another tab selects a different one.
    (action,) = re.findall(r'action="(/users[^"]*)"', admin.get("/users").text)
    admin.post("/select-tenant", {"slug": "system"})
    admin.post(action, {"email": "first@onboarded.example", "role": "analyst"})
    assert "first@" not in admin.get("/users").text
    admin.post("/select-tenant", {"slug": "onboarded"})
    user = site.http(secret_in(admin.post("/tokens", {"user": "first@onboarded.example"})))
    assert "Nothing needs attention" in user.get("/").text
    assert user.get("/runs?tenant=system").status == 404
    assert user.post("/select-tenant", {"slug": "system"}).status == 404
    for path in ("/tenants", "/tenants/onboarded", "/users", "/cluster/backups"):
        assert user.post(path, {"role": "admin"}).status == 403
    assert ">first@onboarded.example</code>" in admin.get("/audit").text
    assert "Suspended tenant" in admin.post("/tenants/onboarded", {"status": "suspended"}).text
    assert user.get("/").path == "/login"


def test_changes_to_a_user_apply_to_their_open_session(site: Site) -> None:
    admin = site.http(site.tenant("staff"))
    user, path = site.http(site.user("staff", "analyst")), "/users/analyst@staff.example"
    assert user.get("/audit").status == 403
    assert admin.post(path, {"name": "No role"}).status == 400
    assert "Saved analyst@" in admin.post(path, {"role": ["admin", "analyst"]}).text
    assert "Saved analyst@" not in admin.get("/users").text
    assert user.get("/audit").status == 200
    admin.post(path, {"role": "analyst", "suspended": "on"})
    assert user.get("/").path == "/login"
    admin.post(path + "/delete")
    assert admin.get(path).status == 404


def test_tokens_are_shown_once_paged_and_revoked(site: Site) -> None:
    token = site.tenant("keys")
    client = site.http(token)
    for wrong in ("", site.admin):
        assert client.post("/tokens", {"days": 0, "confirmation": wrong}).status == 400
    created = client.post("/tokens", {"name": "reports", "days": 0, "confirmation": token})
    assert "Does not expire" in created.text
    listed = client.get("/tokens").text
    assert secret_in(created) not in listed
    client.post(re.findall(r'(?s)>reports<.*?action="([^"]+)"', listed)[0])
    assert "revoked" in client.post("/login", {"token": secret_in(created)}).text
    for n in range(50):
        client.post("/tokens", {"name": f"batch-{n}"})
    first = client.get("/tokens").text
    second = client.get(html.unescape(re.findall(r'href="([^"]+)">Next page', first)[0])).text
    assert sorted(map(int, re.findall(r">batch-(\d+)<", first + second))) == list(range(50))


def test_a_backup_is_created_and_listed(site: Site) -> None:
    admin = site.http(site.admin)
    assert "1 of 1" in admin.get("/cluster").text
    (backup,) = re.findall(r"Created backup (\S+)\.<", admin.post("/cluster/backups").text)
    assert backup in admin.get("/cluster/backups").text
    assert backup in site.cli(site.admin, "backup", "list")
