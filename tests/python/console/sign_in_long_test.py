"""Credentials through password changes, restarts, restores and address rules."""

from pathlib import Path

from console_logins import PASSWORD, accept, begin, invite, is_signed_in, with_password
from console_site import Client, Site
from lake import Node, clock, free_ports
from mock_provider import mock_provider
from outbound.company import Proxy, issue_certificates, running, server_tls
from transactions.server import Server

EMAIL, NEW = "pat@both.example", PASSWORD + "2"
CHANGE = {"method": "change", "new_password": NEW, "repeated": NEW}


def test_passwords_are_changed_and_reset_in_one_tenant(site: Site) -> None:
    north, south = site.tenant("north"), site.tenant("south")
    old, other, client = (Client(site.url) for _ in range(3))
    accept(old, invite(site, north, EMAIL, "--role=analyst"))
    accept(other, invite(site, south, EMAIL, "--role=analyst"))
    assert "several tenants" in with_password(client, EMAIL).text
    assert with_password(client, EMAIL, tenant="north", **CHANGE).status == 200
    assert list(map(is_signed_in, (old, other, client))) == [False, True, True]
    assert with_password(old, EMAIL, tenant="north").status == 401
    token = site.node.json("token", "create", token=client.session().value)["secret"]
    invite(site, north, EMAIL, "--reset")
    assert "revoked" in site.node.cli("status", token=token, check=False).stderr
    assert not is_signed_in(client)
    assert with_password(client, EMAIL, NEW, tenant="north").status == 401
    with mock_provider() as provider:
        site.cli(south, "sso", "set", *provider.flags)
    assert "instead of passwords" in with_password(client, EMAIL).text
    site.cli(south, "sso", "delete")
    site.cli(south, "user", "update", EMAIL, "--status=suspended")
    assert "suspended" in with_password(client, EMAIL).text


def test_a_password_outlasts_sessions_and_invitations(tmp_path: Path) -> None:
    with Node(tmp_path) as node:
        site = Site(node)
        admin = site.tenant("acme")
        accept(Client(site.url), invite(site, admin, EMAIL, "--role=analyst"))
        unused = invite(site, admin, EMAIL)
        before = node.json("token", "list", "--tenant=acme")[0]
        node.stop()
        node.env = clock(8 * 86_400)
        node.start()
        client = Client(Site(node).url)
        assert accept(client, unused).status == 401
        assert with_password(client, EMAIL).path == "/find"
        first, session = node.json("token", "list", "--tenant=acme")
        assert first == before and first["last_used_at"] and session["kind"] == "session"
        statuses = [client.post("/login", {"token": "mistyped"}).status for _ in range(50)]
        assert statuses == [401] * 49 + [429]
        Site(node).http(admin)


def test_a_restore_does_not_revive_old_credentials(tmp_path: Path) -> None:
    with Server(tmp_path, "catalog.backup_every=0s") as node, mock_provider() as provider:
        site, file = Site(node), str(tmp_path / "early.backup")
        accept(Client(site.url), invite(site, node.admin, EMAIL, "--role=analyst"))
        site.cli(node.admin, "sso", "set", *provider.flags)
        site.cli(node.admin, "backup", "create", "--to", file)
        site.cli(node.admin, "sso", "delete")
        assert with_password(Client(site.url), EMAIL, **CHANGE).status == 200
        node.restore("--from", file)
        client = Client(Site(node).url)
        assert [with_password(client, EMAIL, text).status for text in (PASSWORD, NEW)] == [401, 200]


def test_a_sign_in_uses_the_proxy_and_ca_and_survives_a_restart(tmp_path: Path) -> None:
    certs = issue_certificates(tmp_path / "certs")
    with running(Proxy()) as proxy, mock_provider(tls=server_tls(certs)) as provider:
        settings = [f"network.proxy={proxy.url}", f"network.ca={certs / 'ca.pem'}"]
        node = Node(tmp_path, [*settings, f"console.listen=127.0.0.1:{free_ports(1)[0]}"])
        node.env = {"NO_PROXY": "", "no_proxy": ""}
        with node:
            node.cli("sso", "set", *provider.flags, "--default-role=viewer")
            client = Client(Site(node).url)
            back = begin(client, "system", provider)
            node.kill()
            node.start()
            proxy.targets.clear()
            client.get(back)
            assert is_signed_in(client)
            assert set(proxy.targets) == {provider.url.removeprefix("https://")}


def test_calls_to_a_provider_obey_the_address_rules(tmp_path: Path) -> None:
    with mock_provider() as provider:
        allowed = "network.private_addresses=near=127.0.0.1"
        with Node(tmp_path, ["sources.private_endpoints=false", allowed]) as node:
            site = Site(node)
            command = ["sso", "set", *provider.flags, "--default-role=viewer"]
            assert (
                "private_addresses"
                in node.cli(*command, token=site.tenant("far"), check=False).stderr
            )
            site.cli(site.tenant("near"), *command)
            client = Client(site.url)
            client.get(begin(client, "", provider))
            assert is_signed_in(client)
            with mock_provider("127.0.0.2") as unlisted:
                provider.metadata["token_endpoint"] = unlisted.metadata["token_endpoint"]
                assert "private_addresses" in client.get(begin(client, "near", provider)).text
                assert not unlisted.forms
