"""A scheduled start that cannot sign in is reported everywhere until the password is replaced."""

import json
import uuid

import servers
from console_review import review
from console_site import Site, Visit
from lake import wait_until
from playwright.sync_api import expect


def test_home_leads_from_a_failed_start_to_the_password(
    site: Site, visit: Visit, database: servers.Database
) -> None:
    node = site.node
    token = site.tenant("nightly")
    user = f"reader_{uuid.uuid4().hex[:8]}"
    url, connection = database.create()
    with connection:
        connection.execute(f"""CREATE USER {user} SUPERUSER;
            CREATE TABLE orders (id int PRIMARY KEY); INSERT INTO orders VALUES (7);
            CREATE PUBLICATION lakewright FOR ALL TABLES""")
        settings = (f"url={url.replace('postgres@', f'{user}@')}", "--name=shop", "--schedule=none")
        site.cli(token, "connect", "postgres", *settings, "--config", json.dumps({"password": "a"}))
        connection.execute(f"ALTER USER {user} NOLOGIN; INSERT INTO orders VALUES (8)")
        site.cli(token, "schedule", "set", "shop", "* * * * *")

        def failed_runs() -> list[dict[str, object]]:
            return node.json("run", "list", "--status", "failed", token=token)

        (run,) = wait_until("the start fails", failed_runs, 120)
        assert "not permitted to log in" in str(run["error"])
        page = visit(site.user("nightly", "operator"))
        page.goto("/runs?status=failed")
        expect(page.get_by_text("Scheduled start")).to_be_visible()
        review(page, "failed-starts")
        page.goto(f"/runs/{run['id']}")
        review(page, "failed-start")
        page.goto("/connectors")
        expect(page.locator("main .badge")).to_have_text("Failing")
        page.goto("/")
        expect(page.locator("#attention li")).to_have_count(1)
        review(page, "failed-start-home")
        page.get_by_role("link", name="Change the credentials").first.click()
        connection.execute(f"ALTER USER {user} LOGIN")
    page.get_by_label("Password").fill("b")
    page.get_by_role("button", name="Test and save").click()
    expect(page.locator("h1")).to_contain_text("shop Active")
    count = "SELECT count(*) FROM orders"
    wait_until("the start is retried", lambda: node.sql(count, token) == [(2,)], 30)
    page.goto("/")
    expect(page.locator("#attention")).to_contain_text("Nothing needs attention")
    assert len(failed_runs()) == 1
    site.cli(token, "connector", "delete", "shop", "--yes")
