"""Reports by e-mail reach each recipient with what that recipient may read, and nobody else."""

import json
import ssl
from collections.abc import Iterator
from datetime import UTC, datetime, timedelta
from pathlib import Path

import pytest
import yaml
from admin_api.client import Api
from lake import Node, wait_until
from outbound.company import issue_certificates, server_tls

from .conftest import SETTINGS
from .mail_server import PASSWORD, USERNAME, MailServer, sheets_of, text_of
from .shop import Shop

TOTAL = {"title": "Total", "show": "figure", "sql": "SELECT sum(amount) AS total FROM silver.sale"}
ROWS = {"title": "Rows", "sql": "SELECT id, buyer FROM silver.sale WHERE id < 5 ORDER BY id"}


@pytest.fixture(scope="module")
def certificates(tmp_path_factory: pytest.TempPathFactory) -> Path:
    return issue_certificates(tmp_path_factory.mktemp("certificates") / "trusted")


@pytest.fixture(scope="module")
def shop(tmp_path_factory: pytest.TempPathFactory, certificates: Path) -> Iterator[Shop]:
    settings = [*SETTINGS, f"network.ca={certificates / 'ca.pem'}"]
    with Node(tmp_path_factory.mktemp("mail"), settings) as node:
        yield Shop(node)


@pytest.fixture
def server(shop: Shop, certificates: Path) -> Iterator[MailServer]:
    with MailServer("starttls", server_tls(certificates)) as server:
        assert connect(shop, server, "--allow-outside=auditor.example") == ""
        yield server


def connect(shop: Shop, server: MailServer, *flags: str, password: str = PASSWORD) -> str:
    """Returns the error of `mail set`, if any."""
    file = shop.directory({"password": password}) / "password"
    login = [f"--username={USERNAME}", f"--password-file={file}"]
    done = shop.run("mail", "set", *server.flags(), *login, *flags, check=False)
    return done.stderr if done.returncode else ""


def schedule(shop: Shop, report: str, *recipients: str) -> str:
    """Returns the error of `mail schedule`, if any. The first occurrence is days away."""
    day = (datetime.now(UTC) + timedelta(days=3)).strftime("%A")
    flags = ["--every=week", f"--day={day}", *(f"--to={address}" for address in recipients)]
    done = shop.run("mail", "schedule", report, *flags, check=False)
    return done.stderr if done.returncode else ""


def send(shop: Shop, report: str) -> dict[str, str]:
    """Returns the reason or state by recipient."""
    shop.run("mail", "send", report, check=False)
    (mailing,) = (entry for entry in shop.json("mail", "list") if entry["report"] == report)
    return {
        result["recipient"]: result["reason"] or result["state"] for result in mailing["results"]
    }


def open_alerts(shop: Shop) -> int:
    kinds = [alert["kind"] for alert in shop.json("quality", "alerts")]
    return kinds.count("mail_failed") - kinds.count("mail_restored")


def test_a_server_is_saved_only_if_it_is_encrypted_and_accepts_the_password(
    shop: Shop, certificates: Path, tmp_path: Path
) -> None:
    assert "lakewright mail set" in schedule(shop, "shop", shop.email)
    untrusted: ssl.SSLContext = server_tls(issue_certificates(tmp_path / "other"))
    for security in ("starttls", "tls"):
        with MailServer(security, untrusted) as server:
            assert "trusted certificate" in connect(shop, server)
    with MailServer() as plain:
        plain.security = "starttls"
        assert "encryption" in connect(shop, plain)
    assert "cannot be reached" in connect(shop, plain)
    with MailServer("tls", server_tls(certificates)) as server:
        assert "password" in connect(shop, server, password="wrong")
        assert shop.run("mail", "show", check=False).returncode == 1
        assert connect(shop, server) == ""
        shop.run("mail", "set", *server.flags(), f"--username={USERNAME}")
        shop.run("mail", "test")
        assert server.take(1)[shop.email]["From"] == "Reports <reports@lake.example>"
        # The stored password goes to no other server or user.
        other = shop.run("mail", "set", *server.flags(), "--username=other", check=False)
        assert "enter the password" in other.stderr
    shown = [shop.run("mail", "show").stdout, shop.run("audit").stdout, str(shop.export())]
    assert all(PASSWORD not in text for text in (*shown, shop.node.logged()))
    operator = shop.user("operator", "operator")
    assert "not allowed" in shop.node.cli("mail", "delete", token=operator, check=False).stderr


def test_each_recipient_gets_what_they_may_read(shop: Shop, server: MailServer) -> None:
    viewer = f"north@{shop.slug}.example"
    shop.user("north", "viewer")
    rules = f"""GRANT USAGE ON SCHEMA silver TO "{viewer}";
        GRANT SELECT ON silver.sale TO "{viewer}";
        ALTER TABLE sale ENABLE ROW LEVEL SECURITY;
        CREATE POLICY north ON sale TO "{viewer}" USING (reseller = 'North');"""
    shop.run("sql", "--file", str(shop.directory({"r.sql": rules}) / "r.sql"))
    report = shop.save({"title": "Sales", "blocks": [TOTAL, ROWS]})
    auditor = "ann@auditor.example"
    for address in ("ann@other.example", "ann@sub.auditor.example"):
        assert "no administrator has allowed" in schedule(shop, report, address)
    assert schedule(shop, report, shop.email, viewer.upper(), auditor) == ""
    assert set(send(shop, report).values()) == {"sent"}
    messages = server.take(3)
    for address, total, ids in (
        (shop.email, 222.1, [1, 2, 3, 4]),
        (auditor, 222.1, [1, 2, 3, 4]),
        (viewer, 85, [2, 4]),
    ):
        sheets = sheets_of(messages[address])
        assert [row[0] for row in sheets["Rows"][1:]] == ids
        assert total in sheets["Total"][-1]
        assert f"Total: {total}" in text_of(messages[address])
        assert messages[address]["To"] == address
        # A reply would quote what was computed with another user's rights.
        assert messages[address]["Reply-To"] == (None if address == viewer else shop.email)

    shop.run("sql", f'REVOKE SELECT ON silver.sale FROM "{viewer}"')
    assert connect(shop, server) == ""
    results = send(shop, report)
    assert "no access" in results[viewer] and "no administrator" in results[auditor]
    assert list(server.take(1)) == [shop.email] and open_alerts(shop) == 1
    shop.run("user", "update", viewer, "--status=suspended")
    assert "suspended" in send(shop, report)[viewer]
    server.take(1)
    shop.run("report", "delete", report)
    assert shop.json("mail", "list") == [] and open_alerts(shop) == 0


def test_a_failure_on_rows_that_the_owner_cannot_read_stays_with_the_recipient(
    shop: Shop, server: MailServer
) -> None:
    analyst = f"ana@{shop.slug}.example"
    shop.user("ana", "analyst")
    block = {"title": "Zero", "sql": "SELECT 1 / (id - 1) FROM silver.sale"}
    report = shop.save({"title": "Failing", "blocks": [block]})
    assert schedule(shop, report, shop.email, analyst) == ""
    results = send(shop, report)
    assert results[analyst] == "sent" and "cannot be computed" in results[shop.email]
    assert "could not be computed" in text_of(server.take(1)[analyst])
    shop.run("mail", "stop", report)


def test_titles_and_addresses_stay_text(shop: Shop, server: MailServer) -> None:
    title = "Größe <img src=x> & more\r\nBcc: eve@auditor.example"
    report = shop.save({"title": title, "blocks": [TOTAL | {"title": "<b>Total</b>"}]})
    assert "not an e-mail address" in schedule(
        shop, report, "a@auditor.example\r\nBcc: e@x.example"
    )
    assert schedule(shop, report, shop.email) == ""
    send(shop, report)
    message = server.take(1)[shop.email]
    assert message["Subject"].startswith(title.replace("\r\n", "  ")) and "Bcc" not in message
    page = text_of(message, "html")
    assert "<img" not in page and "&lt;b&gt;Total&lt;/b&gt;" in page and sheets_of(message)
    shop.run("mail", "stop", report)


def test_only_a_message_that_was_not_accepted_is_retried(shop: Shop, server: MailServer) -> None:
    busy = "busy@auditor.example"
    gone = "gone@auditor.example"
    server.refusals = {busy: "451 Try later", gone: "550 No such user"}
    assert schedule(shop, "shop", busy, gone, shop.email) == ""
    assert "451" in send(shop, "shop")[busy]
    del server.refusals[busy]
    assert set(server.take(2)) == {busy, shop.email}
    wait_until("the round ends", lambda: "queued" not in json.dumps(shop.json("mail", "list")))
    assert "550" in shop.json("mail", "list")[0]["status"] and open_alerts(shop) == 1
    assert schedule(shop, "shop", shop.email) == ""
    assert open_alerts(shop) == 0

    server.password = "changed"
    assert "password" in send(shop, "shop")[shop.email] and open_alerts(shop) == 1
    assert connect(shop, server, password="changed") == ""
    server.take(1)
    wait_until("the alert ends", lambda: open_alerts(shop) == 0)
    shop.run("mail", "stop", "shop")


def test_a_user_sends_on_request_only_20_times_a_day(shop: Shop, server: MailServer) -> None:
    address = f"eager@{shop.slug}.example"
    token = shop.user("eager", "viewer")
    goal = shop.file({"title": "Goal", "blocks": [{"title": "Goal", "sql": "SELECT 1"}]})
    report = shop.node.json("report", "save", goal, token=token)["id"]
    shop.node.cli("mail", "schedule", report, "--every=month", f"--to={address}", token=token)
    with Api(shop.node, token) as api:
        for _ in range(20):
            api("SendMailing", id=report)
            server.take(1)
            wait_until("the round ends", lambda: "queued" not in str(api("ListMailings")))
    refusal = shop.node.cli("mail", "send", report, token=token, check=False).stderr
    assert "only 20 times in 24 hours" in refusal
    shop.node.cli("mail", "stop", report, token=token)
    assert schedule(shop, "shop", shop.email) == ""
    assert send(shop, "shop") == {shop.email: "sent"}
    shop.run("mail", "stop", "shop")


def test_files_declare_the_server_and_the_schedules(shop: Shop, server: MailServer) -> None:
    shop.run("mail", "schedule", "shop", "--every=month", "--day=last", f"--to={shop.email}")
    exported = shop.export()
    files = {name: yaml.safe_load(exported[name]) for name in ("mail.yaml", "questions.yaml")}
    declared = files["questions.yaml"]["Shop report"]["mail"]
    assert declared == {"every": "month", "day": "last", "time": "08:00", "to": [shop.email]}
    assert shop.apply(files) == []
    shop.run("mail", "stop", "shop")
    shop.run("mail", "delete")
    declared |= {"day": 15, "time": "17:30"}
    assert len(shop.apply(files, mail_password=PASSWORD)) == 2
    assert shop.json("mail", "list")[0]["schedule"] == "on day 15 of every month at 17:30 (UTC)"
    assert send(shop, "shop") == {shop.email: "sent"}
    assert "Revenue: $215" in text_of(server.take(1)[shop.email])
    declared["day"] = 31
    assert "1 to 28" in shop.refused(files)
