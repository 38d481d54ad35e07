"""A problem comes with a button, or names who can act. No page speaks to a terminal."""

import html
import json
import re
from urllib.parse import urlencode

import pytest
from console_crawl import crawl
from console_setup import press
from console_site import Reply, Site, Visit
from lake import wait_until
from playwright.sync_api import expect

FORBIDDEN = {
    "command": r"\blakewright [a-z]+",
    "flag": r"(?<![\w-])--[a-z][\w-]+",
    "UUID": r"\b[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}\b",
    "hash": r"\b[0-9a-f]{32,}\b",
    "raw timestamp": r"\d{4}-\d\d-\d\dT\d\d:\d\d",
    "library error": r"(Arrow|Parser|Cast|Execution|External) error|DataFusion|Utf8|os error",
}
SHORT_ID = r"\b(?:[0-9a-f]{8}|[0-9a-f]{12})\b"
MARTS = """marts:
  - {name: share, description: Share, sql: share.sql, grain: [n], columns: {n: Share}}
  - {name: slow_a, description: A, sql: count.sql, debounce_seconds: 3600}
  - {name: slow_b, description: B, sql: count.sql, debounce_seconds: 3600}
  - {name: unbuilt, description: C, sql: count.sql, debounce_seconds: 3600}
"""
UNBUILT = "SELECT n FROM gold.unbuilt"
METRICS = """models:
  - {name: stock, table: silver.parts, dimensions: [{name: id}]}
metrics:
  - {name: units, model: stock, expression: SUM(n)}
"""
REPORT = """title: Counts
blocks:
  - {title: A, show: figure, table: gold.slow_a, headline: [home]}
  - {title: B, show: figure, table: gold.slow_b, headline: [home]}
"""


def visible(reply: Reply) -> str:
    """Returns a page's text, without stored rows, definitions and code snippets."""
    main = reply.text[reply.text.index("<main") : reply.text.index("</main>")]
    main = re.sub(r"(?s)<(pre|textarea|script)\b.*?</\1>", " ", main)
    main = re.sub(r'(?s)<table class="data".*?</table>', " ", main)
    return " ".join(html.unescape(re.sub("<[^>]*>", " ", main)).split())


@pytest.fixture(scope="module")
def token(site: Site) -> str:
    """Creates a tenant with failed and outdated marts, bad files and a paused connector."""
    token = site.tenant("troubled")
    (folder := site.node.source / "troubled").mkdir()
    (folder / "a.csv").write_text("id,n\n1,0\n")
    config = json.dumps({"url": str(folder), "stream": "parts", "settle_ms": 0})
    for name in ("feed", "idle"):
        flags = ["--name", name, "--kind", "files", "--config", config]
        site.cli(token, "connector", "create", *flags)
    site.cli(token, "connector", "pause", "idle")

    inferred = site.node.cli("pack", "infer", "--connector", "feed", token=token, as_json=False)
    files = {
        "entities.yaml": inferred.stdout,
        "marts.yaml": MARTS,
        "metrics/stock.yaml": METRICS,
        "reports/counts.yaml": REPORT,
        "share.sql": "SELECT 6 / sum(n) AS n FROM parts HAVING count(*) > 0",
        "count.sql": "SELECT count(*) AS n FROM parts",
    }
    for name, text in files.items():
        (path := site.node.dir / "troubled" / name).parent.mkdir(exist_ok=True)
        path.write_text(text)
    site.cli(token, "pack", "load", site.node.dir / "troubled", "--pin")
    site.cli(token, "run", "start", "feed", "--follow")
    for mart in ("slow_a", "slow_b"):
        site.cli(token, "mart", "rebuild", mart)

    (folder / "b.csv").write_text("id,n\n2,0\n")
    (folder / "c.csv").write_bytes(b"id,n\n3,0\n" + "東京,0\n".encode("shift_jis"))
    site.node.cli("run", "start", "feed", "--follow", token=token, check=False)
    home = site.http(token)
    wait_until("the build fails", lambda: "Mart failed" in home.get("/").text, 60)
    return token


@pytest.mark.parametrize("role", ["analyst", "operator", "admin"])
def test_no_page_shows_text_for_a_terminal(site: Site, token: str, role: str) -> None:
    client = site.http(site.user("troubled", role))
    refused = ["/deleted-tables", "/metrics?metric=units&known_at=yesterday+noon"]
    pages = crawl(client, *refused)
    pages["start"] = client.post("/connectors/idle", {"do": "start"})
    assert {"/alerts", "/runs"} <= pages.keys()
    faults = [
        f"{link}: {kind}: {text[max(match.start() - 60, 0) : match.end() + 30]}"
        for link, text in ((link, visible(page)) for link, page in pages.items())
        for kind, pattern in FORBIDDEN.items()
        if not link.startswith("/help") and (match := re.search(pattern, text))
    ]
    assert not faults, "\n".join(faults)
    for link, page in pages.items():
        if link.startswith(("/runs", "/packs")):
            assert not re.findall(SHORT_ID, visible(page)), link


def test_the_cli_gets_a_command_and_the_console_a_button(
    site: Site, token: str, visit: Visit
) -> None:
    refusal = site.node.cli("run", "start", "idle", token=token, check=False).stderr
    assert 'connector "idle" is paused; run `lakewright connector resume idle`' in refusal

    refusal = site.node.cli("sql", UNBUILT, token=token, check=False).stderr
    assert "`lakewright mart rebuild unbuilt` builds it now" in refusal
    tab = visit(site.user("troubled", "operator", "engineer"))
    tab.goto("/sql?" + urlencode({"q": UNBUILT}))
    tab.get_by_role("button", name="Run", exact=True).click()
    expect(tab.get_by_role("alert")).not_to_contain_text("lakewright")
    tab.get_by_role("link", name="Build it now").click()
    press(tab, "Rebuild")
    assert site.node.sql(UNBUILT, token) == [(2,)]


def test_a_reader_who_cannot_act_is_told_who_can(site: Site, token: str) -> None:
    analyst = site.http(site.user("troubled", "analyst"))
    assert "a user with the role operator can do this" in visible(analyst.get("/alerts"))
    refusal = visible(analyst.get("/deleted-tables"))
    assert "restore deleted tables. A user with the role engineer can do this." in refusal
    stored = site.cli(token, "quality", "alerts")
    assert "utf-16le with --encoding" in stored


def test_outdated_marts_share_one_notice(site: Site, token: str) -> None:
    home = visible(site.http(site.user("troubled", "analyst")).get("/"))
    assert home.count("These figures are being updated") == 1 and "slow_a" not in home
