"""People build, share and edit their own reports from an uploaded table."""

import re
from concurrent.futures import ThreadPoolExecutor

import pytest
from analysis_pages import find, ok, rows
from console_inbox import receiving
from console_review import review
from console_setup import press
from console_site import PAYLOAD, Client, Site, Visit
from ingestion_pages import submit, upload, words
from playwright.sync_api import Page, expect

ORDERS = """Day,Region,Amount
2025-01-03,north,100
2025-01-04,north,300
2025-01-05,south,57
2025-06-06,,10
"""
TOTAL = "/metrics?metric=silver:orders.sum_of_amount"


@pytest.fixture(scope="module")
def token(site: Site) -> str:
    client = site.http(token := site.tenant("builder"))
    submit(client, upload(client, {"orders.csv": ORDERS}), "load")
    return token


def create(client: Client, title: str) -> str:
    """Returns the path of a new report that has the total of the orders."""
    form = {"address": TOTAL + "&by=(total)", "title": "Total", "show": "figure"}
    reply = client.post("/add-to-report", form | {"report_title": title})
    assert "467" in ok(reply)
    return reply.path


def headings(client: Client, path: str) -> list[str]:
    return find(r'name="title\.\d+" value="(.*?)"', ok(client.get(path + "/edit")))


def add(page: Page, heading: str, form: str) -> None:
    page.get_by_label("Heading").fill(heading)
    page.get_by_label("Show as").select_option(label=form)
    press(page, "Add")


def test_a_report_is_built_from_a_question_a_query_and_a_table(
    site: Site, token: str, visit: Visit
) -> None:
    page = visit(token)
    page.goto(TOTAL + "&by=month")
    press(page, "Add to report")
    page.get_by_label("Add to").select_option(label="A new report")
    page.get_by_label("Title of the new report").fill("Sales")
    review(page, "report-add")
    add(page, "By month", "Lines")
    page.wait_for_url("**/reports/*")
    path = page.url.removeprefix(site.url)

    page.goto("/sql")
    page.get_by_role("textbox", name="SQL").fill(
        "SELECT region, max(amount) * 11 AS largest\nFROM orders GROUP BY 1 ORDER BY 2 DESC; -- end"
    )
    page.get_by_role("button", name="Run", exact=True).click()
    press(page, "Add to report")
    page.get_by_label("Add to").select_option(label="Sales")
    expect(page.get_by_label("Title of the new report")).to_be_hidden()
    add(page, PAYLOAD, "List")
    expect(page.locator("main tbody tr")).to_contain_text(["north", "south", "110"])

    page.goto("/tables/silver.orders")
    page.get_by_role("link", name="Add to report").click()
    page.get_by_label("Add to").select_option(label="Sales")
    add(page, "Orders", "List")

    page.get_by_role("link", name="Edit").click()
    blocks = page.locator(".block-editor > li")
    page.get_by_label("Title", exact=True).fill("Regional sales")
    page.get_by_role("checkbox", name="Region").check()
    blocks.first.get_by_label("Show as").select_option(label="Headline figure")
    blocks.last.get_by_label("Sort by").select_option(label="Amount, descending")
    blocks.last.get_by_label("Rows").fill("2")
    with page.expect_navigation():
        blocks.last.get_by_role("button", name="Move up").click()
    press(page, "Preview")
    expect(page.locator("#preview")).to_contain_text("467")
    review(page, "report-editor")
    assert headings(site.http(token), path) == ["By month", PAYLOAD, "Orders"]
    press(page, "Save")
    expect(page.locator("h1")).to_have_text("Regional sales")
    expect(page.locator("main table").first.locator("tbody tr")).to_contain_text(["300", "100"])
    assert headings(site.http(token), path) == ["By month", "Orders", PAYLOAD]
    review(page, "report-own")

    south = words(site.http(token).get(path + "?f=region=south"))
    assert "57" in south and "627" in south and "300" not in south and "467" not in south
    page.goto("/reports")
    review(page, "report-list")


def test_the_second_of_two_editors_keeps_both_versions(
    site: Site, token: str, visit: Visit
) -> None:
    client = site.http(token)
    path, tabs = create(client, "Contested"), [visit(token), visit(token, javascript=False)]
    for tab, heading in zip(tabs, ("First", "Second"), strict=True):
        tab.goto(path + "/edit")
        tab.get_by_label("Heading").fill(heading)
    for tab in tabs:
        press(tab, "Save")
    expect(tabs[1].get_by_role("alert")).to_contain_text("was changed or deleted after you began")
    press(tabs[1], "Delete report")
    assert headings(client, path) == ["First"]

    tabs[1].goto(path + "/edit")
    tabs[1].get_by_label("Heading").fill("Second")
    ok(
        client.post(
            "/add-to-report",
            {
                "table": "silver.orders",
                "title": "Rows",
                "show": "list",
                "report": path.split("/")[2],
            },
        )
    )
    press(tabs[1], "Save")
    press(tabs[1], "Save as a new report")
    expect(tabs[1].locator("h1")).to_have_text("Contested (copy)")
    assert headings(client, tabs[1].url) == ["Second"]
    assert headings(client, path) == ["First", "Rows"]


def test_blocks_that_are_added_at_once_all_arrive(site: Site, token: str) -> None:
    path = create(site.http(token), "Crowded")
    clients = {name: site.http(token) for name in "abcd"}

    def append(name: str) -> None:
        form = {"q": "SELECT 1 AS one", "title": name, "show": "figure"}
        ok(clients[name].post("/add-to-report", form | {"report": path.split("/")[2]}))

    with ThreadPoolExecutor(4) as pool:
        list(pool.map(append, clients))
    assert sorted(headings(clients["a"], path)) == ["Total", *"abcd"]


def test_what_a_report_cannot_hold_is_refused(site: Site, token: str) -> None:
    client = site.http(token)
    for source, why in [
        ({"q": "SET timezone = 'Asia/Tokyo'; SELECT now()"}, "one query"),
        ({"q": "DROP VIEW v"}, "must be a query"),
        ({"q": "SELECT absent FROM orders"}, "absent"),
        ({"address": TOTAL + "&known_at=2025-01-01"}, "earlier instant"),
        ({"address": TOTAL + "&by=region&split=month", "show": "figure"}, "requires no"),
    ]:
        form = {"title": "Refused", "show": "list", "report_title": "Refused"} | source
        reply = client.post("/add-to-report", form)
        assert reply.status == 400 and why in words(reply), source
    assert "Refused" not in words(client.get("/reports"))


def test_a_colleague_reads_with_their_rights_and_copies(site: Site, token: str) -> None:
    owner, path = site.http(token), create(site.http(token), "Shared total")
    analyst, viewer = (site.http(site.user("builder", role)) for role in ("analyst", "viewer"))
    assert "467" in words(analyst.get(path)) and "467" not in words(viewer.get(path))
    assert "Shared total" not in words(analyst.get("/reports"))
    assert "/invite?next=" + path in ok(owner.get(path))

    fields = find(r'name="(?:definition|etag)" value="(.*?)"', ok(owner.get(path + "/edit")))
    form = {"definition": fields[0], "etag": fields[1], "title": "Shared total", "do": "save"}
    assert analyst.post(path + "/edit", form | {"title": "Taken"}).status >= 400
    assert analyst.post(path + "/delete").status >= 400
    ok(owner.post(path + "/edit", form | {"shared": "on"}))
    assert "Shared with you Shared total" in words(analyst.get("/reports"))
    assert f'href="{path}"' in analyst.get("/find?q=shared+tot").text

    copy = analyst.post(path + "/copy").path.removesuffix("/edit")
    ok(owner.post(path + "/delete"))
    assert analyst.get(path).status == 404 and "467" in words(analyst.get(copy))


def test_a_watched_report_sends_its_figures(site: Site, token: str, visit: Visit) -> None:
    client, page = site.http(token), visit(token)
    with receiving() as inbox:
        form = {"do": "create", "name": "sales", "url": inbox.url, "topic": "Watched questions"}
        ok(client.post("/alerts/destinations", form))
        inbox.next()
        page.goto(create(client, "Weekly"))
        page.get_by_role("button", name="Watch").click()
        press(page, "Start watching")
        assert "467" in " ".join(inbox.next())

        page.get_by_role("button", name="Watching").click()
        press(page, "Watch this figure")
        expect(page.get_by_text("choose a threshold")).to_be_visible()
        page.get_by_label("When above").fill("400")
        review(page, "report-watch")
        press(page, "Watch this figure")
        assert inbox.next()[-1].endswith("467, which is above 400")
    page.reload()
    page.get_by_role("button", name="Watching").click()
    expect(page.get_by_text("when a figure is above 400")).to_be_visible()
    page.get_by_role("button", name=re.compile("Stop watching .")).click()
    expect(page.get_by_text("Stopped watching.")).to_be_visible()
    page.get_by_role("button", name="Watching").click()
    press(page, "Stop watching")
    expect(page.get_by_role("button", name="Watch", exact=True)).to_be_visible()


def test_a_pivot_replaces_the_list_and_names_null(site: Site, token: str) -> None:
    client = site.http(token)
    page = ok(client.get(TOTAL + "&by=month&split=region"))
    assert page.count("<table") == 2 and 'class="cells"' not in page, "a pivot and the sources"
    [trace] = find('href="([^"]*)">400<', page)
    assert find('class="traced-value.*?>(.*?)<', ok(client.get(trace))) == ["400"]
    [listed] = find('href="([^"]*)">Show as a list', page)
    assert rows(ok(client.get(listed)))[-1] == ["Jun 2025", "(none)", "10"]
    assert "NULL" not in words(client.get(listed))


def test_the_author_of_a_query_decides_whether_its_bars_are_stacked(
    site: Site, token: str, visit: Visit
) -> None:
    query = "SELECT region, min(amount) AS least, max(amount) AS most FROM orders GROUP BY 1"
    form = {"q": query, "title": "Range", "show": "bars", "report_title": "Ranges"}
    path, page = site.http(token).post("/add-to-report", form).path, visit(token)
    page.goto(path)
    review(page, "report-side-by-side")
    expect(page.locator(".chart .value")).to_contain_text(["100", "300"])
    page.goto(path + "/edit")
    page.get_by_label("Series").select_option(label="Stacked")
    press(page, "Save")
    expect(page.locator(".chart .value").first).to_have_text("400")
