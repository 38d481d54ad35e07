"""The console's charts, metrics and marts on the demo's data."""

import json
from decimal import Decimal
from urllib.parse import urlencode

import pytest
import report_blocks
from analysis_pages import click, exact, find, marks, ok, records, rows, run, traced_value
from console_site import Client, Site, Visit, axe
from playwright.sync_api import expect


@pytest.fixture(scope="module")
def token(site: Site) -> str:
    return site.node.demo("analysis-demo")


@pytest.fixture(scope="module")
def client(site: Site, token: str) -> Client:
    return site.http(token)


def test_the_home_charts_agree_with_the_metrics(client: Client) -> None:
    charts = report_blocks.blocks(ok(client.get("/")))
    *steps, closing = (
        Decimal(text.translate(str.maketrans("\N{MINUS SIGN}", "-", "$,")))
        for text in report_blocks.marks(charts["MRR bridge"]).values()
    )
    [[mrr]] = rows(run(client, "SELECT MEASURE(mrr) FROM metrics.revenue"))
    assert sum(steps) == closing == Decimal(mrr) > 0
    reached = "SELECT MEASURE(stages_reached) FROM metrics.pipeline WHERE lifecycle_stage = "
    [[qualified]] = rows(run(client, reached + "'qualified'"))
    assert report_blocks.marks(charts["Pipeline funnel"])["Qualified"] == qualified


def test_every_metric_has_values(client: Client) -> None:
    links = find('href="(/metrics[?].*?)"', ok(client.get("/metrics")))
    assert len(links) > 20
    pages = {link: ok(client.get(link)) for link in links}
    assert {
        link: find('role="alert">(.*?)</p>', page)
        for link, page in pages.items()
        if 'class="cells"' not in page and "Pivot of" not in page
    } == {}


@pytest.mark.parametrize(
    "choice",
    [
        {"metric": "mrr"},
        {"metric": "win_rate", "by": "(total)"},
        {"metric": "opportunity_count", "by": "year", "split": "outcome", "layout": "list"},
        {"metric": "won_value", "by": "quarter", "where": "outcome = 'won'"},
        {"metric": "mrr", "where": "month > '2000-01-01'"},
    ],
)
def test_a_metric_value_leads_to_records(client: Client, choice: dict[str, str]) -> None:
    page = ok(client.get(f"/metrics?{urlencode(choice)}"))
    column = find('<th scope="col".*?title="(.*?)"', page).index(choice["metric"])
    trace = ok(click(client, page, -1, column))
    assert Decimal(traced_value(trace)) == Decimal(exact(page, -1, column))
    assert records(trace)


def test_a_metric_as_known_earlier(client: Client) -> None:
    [[now]] = rows(run(client, "SELECT now()"))
    page = ok(client.get("/metrics?" + urlencode({"metric": "opportunity_count", "known_at": now})))
    assert traced_value(ok(click(client, page, 0, 1))) == rows(page)[0][1]


def test_a_condition_cannot_add_a_statement(client: Client) -> None:
    choice = {"metric": "mrr", "where": "true); SELECT (1", "by": "(total)"}
    assert 'class="cells"' not in ok(client.get(f"/metrics?{urlencode(choice)}"))


def test_every_mart_can_be_traced(client: Client) -> None:
    listed = ok(client.get("/tables?layer=gold")) + ok(client.get("/tables?layer=platinum"))
    failures, traced = {}, 0
    for link in find(r'href="(/tables/\w+\..*?)"', listed):
        page = ok(client.get(link))
        if rows(page):
            reply, traced = click(client, page, 0, 1), traced + 1
            if reply.status != 200 or "the trace stopped" in reply.text:
                failures[link] = find("<main.*</main>", reply.text)
    assert failures == {}
    assert traced >= 4


def test_a_computed_column_marks_its_inputs(client: Client) -> None:
    cell = "table=silver.partner_central_opportunity&key=O1000001&column=expected_revenue_usd"
    assert '"USD"' in marks(ok(client.get(f"/explain?{cell}")))


def test_a_quality_requirement_names_the_remedy(client: Client) -> None:
    page = run(client, "SET require_quality = 1; SELECT count(*) FROM partner_central_opportunity")
    assert "require_quality" in find('role="alert">(.*?)</p>', page)[0]


@pytest.mark.parametrize("theme", ["light", "dark"])
def test_results_are_accessible(visit: Visit, token: str, theme: str) -> None:
    page = visit(token, color_scheme=theme)
    findings = {}
    for path in ["/", "/metrics?metric=mrr", "/lineage?depth=3", "/search?q=fraud"]:
        page.goto(path)
        findings[path] = axe(page)
    page.goto("/sql")
    editor = page.get_by_role("textbox", name="SQL")
    editor.fill("SELECT outcome, count(*) FROM partner_central_opportunity GROUP BY 1 ")
    editor.press("Control+Enter")
    page.locator(".chart").wait_for()
    editor.press("Control+Space")
    findings["result"] = axe(page)
    page.locator(".cells button").first.click()
    page.locator("dialog #trace").wait_for()
    findings["trace"] = axe(page)
    assert {name: violations for name, violations in findings.items() if violations} == {}


def test_a_run_can_be_cancelled_or_replaced(visit: Visit, token: str) -> None:
    page = visit(token)
    page.goto("/sql")
    editor = page.get_by_role("textbox", name="SQL")
    editor.fill("SELECT sum(n % 7) FROM generate_series(1, 900000000000) AS s(n)")
    editor.press("Control+Enter")
    page.get_by_role("button", name="Cancel").click()
    expect(page.locator("#result")).to_have_text("The query was cancelled.")
    editor.press("Control+Enter")
    editor.fill("SELECT 42")
    editor.press("Control+Enter")
    assert page.locator(".cells td").text_content() == "42"


def test_a_query_and_its_trace_need_no_script(visit: Visit, token: str) -> None:
    page = visit(token, javascript=False)
    page.goto("/sql")
    page.get_by_role("textbox", name="SQL").fill(
        "SELECT min(pc_opportunity_id)\nFROM partner_central_opportunity"
    )
    page.get_by_role("button", name="Run").click()
    page.locator(".cells button").click()
    assert page.locator("mark").first.inner_text().startswith('"O')


def test_a_key_in_several_scopes(site: Site) -> None:
    token, folder = site.tenant("analysis-scopes"), site.node.dir / "scopes"
    entity = {
        "name": "Note",
        "table": "note",
        "streams": ["notes"],
        "key": {"path": "$.id", "scope": "$.team"},
        "fields": [{"name": "team", "type": "string", "from": "$.team"}],
    }
    lines = [json.dumps({"id": "a&b=c", "team": team}) for team in "xy"]
    files = {
        "pack/entities.yaml": json.dumps({"pack": "notes", "entities": [entity]}),
        "data/notes.jsonl": "\n".join([*lines, ""]),
    }
    for name, text in files.items():
        (folder / name).parent.mkdir(parents=True)
        (folder / name).write_text(text)
    config = json.dumps({"url": str(folder / "data"), "stream": "notes"})
    site.cli(token, "pack", "load", folder / "pack", "--pin")
    site.cli(token, "connector", "create", "--name=notes", "--kind=files", "--config", config)
    site.cli(token, "run", "start", "notes", "--follow")
    client = site.http(token)
    for path in ["/tables/silver.note", "/explain?table=silver.note&key=a%26b%3Dc"]:
        page = ok(client.get(path))
        at = [row[0] for row in rows(page)].index("y")
        assert records(ok(click(client, page, at, 0))) == [lines[1]]
