"""Connecting a source and repairing its login, in a browser and with the least privileges."""

import json
import uuid
from collections.abc import Iterator

import psycopg
import pytest
import servers
from console_review import review
from console_site import Site, Visit
from ingestion_pages import directory
from playwright.sync_api import Page, expect


@pytest.fixture
def shop(database: servers.Database) -> Iterator[tuple[str, psycopg.Connection]]:
    """The URL of a database whose user `guarded` needs a password, and a superuser's connection."""
    url, connection = database.create()
    with connection:
        connection.execute("""CREATE TABLE orders (id int PRIMARY KEY, total int);
            INSERT INTO orders VALUES (1001, 5), (2, 6);
            CREATE PUBLICATION lakewright FOR ALL TABLES""")
        try:
            yield url.replace("postgres@", "guarded@"), connection
        finally:
            connection.execute("ALTER USER guarded PASSWORD 'sesame-open'")


def press(page: Page, name: str) -> None:
    page.get_by_role("button", name=name).click()


def connect(page: Page, kind: str, **fields: str) -> None:
    page.goto(f"/new-connector?kind={kind}")
    for name, value in fields.items():
        page.fill(f"[name={name}]", value)
    press(page, "Test and connect")


def expect_heading(page: Page, text: str) -> None:
    expect(page.locator("h1")).to_contain_text(text)


def test_a_database_gets_the_table_that_the_form_shows(
    site: Site, visit: Visit, shop: tuple[str, psycopg.Connection]
) -> None:
    token = site.tenant("chooser")
    site.cli(
        token, "load", directory(site, {"orders.csv": "id,n\n1001,1\n1002,2\n"}) / "orders.csv"
    )
    page = visit(site.user("chooser", "operator", "engineer"))
    connect(page, "postgres", name="shop", url=shop[0], password="sesame-open")
    table = page.get_by_label("Table for orders")
    expect(table).to_have_value("shop_orders")
    page.reload()
    review(page, "choose-tables")
    assert site.node.json("run", "list", "--connector", "shop", token=token) == []

    table.fill("orders")
    press(page, "Read these tables")
    expect(page.get_by_role("alert")).to_contain_text("orders already exists")
    expect(table).to_have_value("orders")
    table.fill("sales")
    press(page, "Read these tables")
    expect_heading(page, "Your data is ready")
    assert site.node.sql("SELECT id, total FROM sales ORDER BY id", token) == [(2, 6), (1001, 5)]
    assert site.node.sql("SELECT id, n FROM orders ORDER BY id", token) == [(1001, 1), (1002, 2)]
    page.go_back()
    page.reload()
    expect_heading(page, "shop Active")
    site.cli(token, "connector", "delete", "shop", "--yes")


def test_a_folder_is_saved_only_if_it_can_be_read(site: Site, visit: Visit) -> None:
    token = site.tenant("folders")
    page = visit(site.user("folders", "operator", "engineer"))
    root = directory(site, {"seats/1.csv": "id,n\na,1\n", "leads/1.csv": "name,city\nx,y\n"})
    (root / "empty").mkdir()
    for folder, cause in (("missing", "does not exist"), ("empty", "has no data file")):
        connect(page, "files", name=folder, url=str(root / folder))
        expect(page.locator(".notice.bad")).to_contain_text(cause)
    review(page, "failed-test")
    assert site.node.json("connector", "list", token=token) == []

    connect(page, "files", name="seats", url=str(root / "seats"))
    expect(page.get_by_label("Table for seats")).to_have_value("seats")
    press(page, "Read these tables")
    expect_heading(page, "Your data is ready")

    connect(page, "files", name="leads", url=str(root / "leads"), stream="seats")
    expect(page.get_by_text("Existing table")).to_be_visible()
    review(page, "existing-table")
    page.go_back()
    page.fill("[name=name]", "leads")
    page.fill("[name=url]", str(root / "leads"))
    page.fill("[name=stream]", "")
    press(page, "Test and connect")
    expect(page.get_by_label("Table for leads")).to_have_value("leads")
    connect(page, "files", name="leads", url=str(root / "leads"), stream="seats")
    press(page, "Read these tables")
    expect_heading(page, "Some records are not in your tables")
    review(page, "not-ready")

    page.goto("/connectors/seats")
    press(page, "Pause")
    expect(page.get_by_text("Not while paused")).to_be_visible()
    schedules = site.node.json("schedule", "list", token=token)
    assert [schedule["next_at"] is None for schedule in schedules] == [False, True]


def test_a_changed_password_is_reported_and_replaced(
    site: Site, visit: Visit, shop: tuple[str, psycopg.Connection]
) -> None:
    url, database = shop
    token = site.tenant("rotation")
    login = json.dumps({"password": "sesame-open"})
    site.cli(token, "connect", "postgres", f"url={url}", "--name=shop", "--config", login)

    def states() -> tuple[str, bool]:
        (connector,) = site.node.json("connector", "list", token=token)
        (tenant,) = site.node.json("tenant", "status", token=token)
        assert connector["status"] == "active"
        return connector["state"], tenant["failing_connectors"] == ["shop"]

    def change_password() -> str:
        password = uuid.uuid4().hex
        database.execute(f"ALTER USER guarded PASSWORD '{password}'")
        return password

    password = change_password()
    refused = site.node.cli("run", "start", "shop", token=token, check=False)
    assert "connector set-secret shop" in refused.stderr
    assert states() == ("failing", True)
    page = visit(site.user("rotation", "operator"))
    page.goto("/connectors")
    expect(page.locator("main .badge")).to_have_text("Failing")
    page.get_by_role("link", name="shop").click()
    expect_heading(page, "shop Failing")
    review(page, "failing")
    page.get_by_role("link", name="Change the credentials").click()
    page.get_by_label("Password").fill("hunter2")
    press(page, "Test and save")
    expect(page.get_by_role("alert")).to_contain_text("nothing was changed")
    review(page, "credentials")
    assert "hunter2" not in page.content()
    assert site.node.json("connector", "show", "shop", token=token)["version"] == 1
    page.reload()
    page.get_by_label("Password").fill(password)
    press(page, "Test and save")
    expect_heading(page, "shop Active")
    assert password not in page.content() and states() == ("active", False)

    password = change_password()
    changed = site.node.cli("connector", "set-secret", "shop", token=token, stdin=password)
    assert password not in changed.stdout + changed.stderr
    database.execute("INSERT INTO orders VALUES (3, 7)")
    site.cli(token, "sync", "shop")
    assert site.node.sql("SELECT sum(total) FROM orders", token) == [(18,)]
    site.cli(token, "connector", "delete", "shop", "--yes")
