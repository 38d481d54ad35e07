"""Open pages follow their marts, and Month end follows the checks of closed months."""

import re
import time
from pathlib import Path

from console_review import review
from console_site import Site, Visit
from lake import Node, clock, wait_until
from metric_history.sales_lake import Sales, deal
from playwright.sync_api import Page, expect

CHART = "/metrics?metric=months.monthly_total&by=month"
CLOSE = ["metric", "close", "--metric", "monthly_total"]


def seller(node: Node) -> Sales:
    """Returns a tenant with 100 in March, 20 in April and 3 in May."""
    node.token = None
    sales = Sales(node)
    later = deal("april", 20, closes="2024-04-10"), deal("may", 3, closes="2024-05-10")
    sales.ingest(deal("march", 100), *later)
    node.token = None
    sales.json("mart", "rebuild", "running")
    return sales


def deliver(sales: Sales, key: str, amount: int, closes: str = "2024-03-10") -> None:
    sales.ingest(deal(key, amount, closes=closes))
    sales.node.token = None


def requests_of(page: Page) -> list[str]:
    paths: list[str] = []
    page.on("request", lambda request: paths.append(request.url.split("/", 3)[3].split("?")[0]))
    return paths


def test_a_chart_follows_its_mart_and_keeps_what_the_user_did(site: Site, visit: Visit) -> None:
    sales = seller(site.node)
    page = visit(sales.token)
    page.goto(CHART)
    amounts = page.locator("#values .cells td:last-child")
    page.locator("#values .cells th").last.get_by_role("button").click()
    page.locator("#values .passport summary").click()
    page.get_by_label("Filter rows").fill("> 10")
    expect(amounts).to_have_text([re.compile("^20"), re.compile("^100")])

    paths = requests_of(page)
    sales.accounts({"id": "unread"})
    site.node.token = None
    for _ in range(2):
        with page.expect_response("**/changes?*"):
            pass
    assert set(paths) == {"changes"}

    deliver(sales, "more", 400, "2024-05-11")
    expect(amounts).to_have_text([re.compile(f"^{n}") for n in (20, 100, 403)])
    expect(page.get_by_label("Filter rows")).to_be_focused()
    expect(page.locator("#values .passport")).to_have_attribute("open", "")
    expect(page.locator("#values .chart")).to_contain_text("403")
    expect(page.locator("#currency")).to_have_text(re.compile("Updated .*, checked .*"))
    review(page, "live-chart")


def test_a_viewer_of_a_pinned_metric_gets_updates_until_the_session_ends(
    site: Site, visit: Visit
) -> None:
    sales = seller(site.node)
    flags = ["--tenant", sales.slug, "--email", "boss@live.example", "--role", "admin"]
    site.node.cli("user", "create", *flags)
    admin = site.node.json("token", "create", "--tenant", sales.slug, "--user", flags[3])["secret"]
    viewer = site.user(sales.slug, "viewer")
    to = f'TO "viewer@{sales.slug}.example"'
    site.cli(
        admin, "sql", f"GRANT USAGE ON SCHEMA metrics {to}; GRANT SELECT ON metrics.months {to}"
    )
    saved = site.http(viewer).post("/saved", {"address": CHART, "title": "Due", "pinned": "on"})
    assert saved.status == 200, saved.text
    page = visit(viewer)
    page.goto("/")
    expect(page.get_by_role("region", name="Due")).to_contain_text("100")
    deliver(sales, "more", 677)
    expect(page.get_by_role("region", name="Due")).to_contain_text("777")
    review(page, "live-home")

    brief = site.node.json("token", "create", "--ttl=15s", token=viewer)["secret"]
    page = visit(brief)
    page.goto(CHART)
    expect(page.locator("#outdated")).to_contain_text("your session has ended")


def checked_at(node: Node, sales: Sales, month: str) -> str | None:
    text = Site(node).http(sales.token).get(f"/close?month={month}").text
    match = re.search(r'Last compared with the current figures <time datetime="([^"]+)"', text)
    return match and match[1]


def test_a_restart_repeats_no_check(tmp_path: Path) -> None:
    with Node(tmp_path) as node:
        sales = seller(node)
        sales.json(*CLOSE, "2024-03")
        first = wait_until("the month is checked", lambda: checked_at(node, sales, "2024-03"), 120)
        time.sleep(1)
        deliver(sales, "late", 50)
        assert "from 100.00 to 150.00" in sales.alerts(1)[0][1]
        wait_until("the check is shown", lambda: checked_at(node, sales, "2024-03") != first, 120)
        last = checked_at(node, sales, "2024-03")
        node.kill()
        time.sleep(1)
        node.start()
        # Newer months are checked first, so March has had its turn when February has.
        sales.json(*CLOSE, "2024-02")
        wait_until("February is checked", lambda: checked_at(node, sales, "2024-02"), 120)
        assert checked_at(node, sales, "2024-03") == last
        assert len(sales.alerts(1)) == 1


def close_balance(sales: Sales) -> None:
    """Closes a figure of the second mart of a chain, and waits for its first check."""
    sales.ingest(deal("d", 100))
    sales.json("mart", "rebuild", "running")
    sales.json("metric", "close", "2024-03", "--metric", "balance")
    wait_until("the month is checked", lambda: checked_at(sales.node, sales, "2024-03"), 120)


def test_a_long_debounce_does_not_delay_a_restatement(node: Node) -> None:
    sales = Sales(node)
    sales.edit("marts.yaml", "sql: monthly.sql,", "sql: monthly.sql, debounce_seconds: 86400,")
    sales.pin()
    close_balance(sales)
    sales.ingest(deal("late", 50))
    [(kind, message)] = sales.alerts(1)
    assert kind == "metric_restated" and "from 100.00 to 150.00" in message
    assert sales.sql("SELECT booked FROM running") == [(100,)]


def test_a_failing_mart_does_not_hide_a_restatement(node: Node) -> None:
    sales = Sales(node)
    sales.edit("marts.yaml", "grain: [month, account_id]", "grain: [month]")
    sales.pin()
    close_balance(sales)
    sales.ingest(deal("late", 50, account="b"))
    failed = "SELECT 1 FROM system.alerts WHERE kind = 'mart_failed'"
    wait_until("the mart fails", lambda: sales.sql(failed), 120)
    node.kill()
    node.env = clock(2 * 3_600)
    node.start()
    [(kind, message)] = sales.alerts(1)
    assert kind == "metric_restated" and "from 100.00 to 150.00" in message


def test_with_many_rows_the_causes_follow_the_alert(site: Site, visit: Visit) -> None:
    sales = seller(site.node)
    sales.ingest(*(deal(f"d{n}", 1, closes="2024-01-10") for n in range(50_000)))
    site.node.token = None
    sales.json(*CLOSE, "2024-03")
    page = visit(sales.token)
    page.goto("/close?month=2024-03")
    expect(page.get_by_text("Last compared with the current figures")).to_be_visible()
    deliver(sales, "late", 50)
    assert "changed by +50.00 from 100.00 to 150.00. List" in sales.alerts(1)[0][1]
    expect(page.get_by_role("region", name="Restated")).to_contain_text("+50.00", timeout=240_000)

    def why() -> str:
        return sales.json("metric", "closed", "2024-03")["figures"][0]["why"]

    wait_until("the causes are stored", lambda: why() == "source +50.00", 240)
    assert len(sales.alerts(1)) == 1
    review(page, "live-month-end")
